# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts a SeaweedFS master and a volume server with one volume. All uploads ask for an fsync."""
import contextlib

import harness

VERSION = (['weed', 'version'], ['4.18'])


class VolumeServer(harness.Process):
    def __init__(self, directory, master_port):
        self.port = harness.free_port()
        super().__init__('weed', 'volume', '-ip=127.0.0.1', f'-port={self.port}', f'-dir={directory}', '-max=1',
                         f'-master=127.0.0.1:{master_port}', '-preStopSeconds=0')
        self.listening(self.port)

    def put(self, key, content):
        """A file's ID consists of the volume, a key and a cookie."""
        return harness.request(self.port, 'PUT', f'/1,{key:02x}{key:08x}?fsync=true', content)[0]

    def get(self, key):
        return harness.request(self.port, 'GET', f'/1,{key:02x}{key:08x}')


@contextlib.contextmanager
def volume_server(directory):
    port = harness.free_port()
    state = harness.WORK / f'master-{port}'
    state.mkdir()
    with harness.Process('weed', 'master', '-ip=127.0.0.1', f'-port={port}', f'-mdir={state}', '-peers=none',
                         '-telemetry=false', '-volumeSizeLimitMB=10').listening(port):
        with VolumeServer(directory, port) as server:
            if not (directory / '1.dat').exists():
                harness.wait_for('a volume', lambda: harness.request(port, 'GET', '/vol/grow?count=1')[0] == 200)
            yield server
