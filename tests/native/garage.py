# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts a Garage node that syncs its data and metadata, and calls its S3 API."""
import os

import harness
import s3

VERSION = (['garage', '--version'], ['2.2.0', '23647ad'])  # conda-forge's 2.2.0 prints only a commit
CONFIGURATION = '''
metadata_dir = "{directory}/meta"
data_dir = "{directory}/data"
db_engine = "lmdb"
lmdb_map_size = "64MiB"
metadata_fsync = true
data_fsync = true
replication_factor = 1
rpc_bind_addr = "127.0.0.1:{rpc_port}"
rpc_public_addr = "127.0.0.1:{rpc_port}"
rpc_secret = "{secret}"
s3_api = {{s3_region = "us-east-1", api_bind_addr = "127.0.0.1:{port}"}}
'''


class Node(harness.Process):
    def __init__(self, directory):
        self.port = harness.free_port()
        self.configuration = harness.WORK / f'garage-{self.port}.toml'
        self.configuration.write_text(CONFIGURATION.format(directory=directory, port=self.port, secret=s3.SECRET,
                                                           rpc_port=harness.free_port()))
        super().__init__('garage', '-c', self.configuration, 'server', env={**os.environ, 'NO_COLOR': '1'})

    def administer(self, *words):
        return harness.run('garage', '-c', self.configuration, *words, env={**os.environ, 'RUST_LOG': 'error'})

    def create_bucket(self):
        self.listening(self.port)
        self.administer('layout', 'assign', '-z', 'zone', '-c', '1G', self.administer('node', 'id', '-q')[:16])
        self.administer('layout', 'apply', '--version', '1')
        self.administer('key', 'import', '--yes', s3.KEY_ID, s3.SECRET)
        self.administer('bucket', 'create', 'bucket')
        self.administer('bucket', 'allow', '--read', '--write', '--key', s3.KEY_ID, 'bucket')

    def s3(self, method, name, body=None):
        return s3.request(self.port, method, f'/bucket/{name}', body)
