# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts OpenLDAP providers that replicate from each other, and calls them with the OpenLDAP tools."""
import os
import re
import shutil
import signal
import time
from pathlib import Path

import harness

SETTLE_S = 5  # five times the interval between a consumer's retries
CONFIGURATION = '''
serverID {number}
moduleload back_mdb
moduleload syncprov
objectclass (1.1.2.2.1 NAME 'item' STRUCTURAL MUST cn MAY description)
database mdb
suffix cn=top
rootdn cn=admin,cn=top
rootpw secret
directory {directory}
index objectClass,entryCSN,entryUUID eq
{consumers}
multiprovider on
overlay syncprov
syncprov-checkpoint 100 10
{more}
'''
CONSUMER = ('syncrepl rid={number} provider=ldap://127.0.0.1:{port} searchbase=cn=top type=refreshAndPersist '
            'retry="1 +" bindmethod=simple binddn=cn=admin,cn=top credentials=secret')


def can_run():
    if slapd := shutil.which('slapd'):
        # A Debian package that is unpacked outside /usr must be told where its modules are.
        libraries = Path(slapd).resolve().parents[1] / 'lib'
        os.environ.setdefault('LTDL_LIBRARY_PATH', f'{libraries}/ldap')
        os.environ.setdefault('LD_LIBRARY_PATH', f'{libraries}/{os.uname().machine}-linux-gnu')
    return harness.can_run(['slapd', '-VV'], ['2.5.13', '2.6.14'], tools=['ldapmodify', 'ldapsearch'])


class Provider:
    def __init__(self, parent, name):
        self.name, self.number, self.directory = name, 'ABC'.index(name) + 1, parent / name
        self.port, self.process = harness.free_port(), None
        self.directory.mkdir()

    def configure(self, peer_ports, more=''):
        consumers = '\n'.join(CONSUMER.format(number=number, port=port) for number, port in enumerate(peer_ports, 1))
        text = CONFIGURATION.format(number=self.number, directory=self.directory, consumers=consumers, more=more)
        (self.directory / 'slapd.conf').write_text(text)

    def start(self):
        self.process = harness.Process('slapd', '-f', self.directory / 'slapd.conf', '-d', 'sync', '-s', '0',
                                       '-h', f'ldap://127.0.0.1:{self.port}').listening(self.port)

    def stop(self, number=signal.SIGTERM):
        self.process.stop(number)

    def call(self, tool, *arguments, **options):
        login = ('-x', '-H', f'ldap://127.0.0.1:{self.port}', '-D', 'cn=admin,cn=top', '-w', 'secret')
        return harness.run(tool, *login, *arguments, **options)

    def change(self, entry, kind, lines=''):
        name = 'cn=top' if entry == 'top' else f'cn={entry},cn=top'
        self.call('ldapmodify', input=f'dn: {name}\nchangetype: {kind}\n{lines}')
        print(f'  acknowledged by {self.name}: {kind} {entry}')

    def add(self, entry):
        self.change(entry, 'add', f'objectClass: item\ncn: {entry}\ndescription: old\n')

    def modify(self, entry):
        self.change(entry, 'modify', 'replace: description\ndescription: new\n')

    def delete(self, entry):
        self.change(entry, 'delete')

    def entries(self):
        """Returns the description of each entry below cn=top."""
        text = self.call('ldapsearch', '-LLL', '-b', 'cn=top', '-s', 'one', 'description', check=False)
        return dict(sorted(re.findall(r'dn: cn=(\w+),cn=top\ndescription: (\w+)', text)))

    def context(self):
        text = self.call('ldapsearch', '-LLL', '-b', 'cn=top', '-s', 'base', 'contextCSN', check=False)
        return sorted(re.findall(r'contextCSN: (.*)', text))


def wait_until_in_sync(*providers):
    """Equal values of contextCSN are how OpenLDAP says that replication is complete."""
    harness.wait_for('equal contextCSNs', lambda: len({tuple(provider.context()) for provider in providers}) == 1)


def settle(*providers):
    """Also gives each consumer time to reconnect."""
    wait_until_in_sync(*providers)
    time.sleep(SETTLE_S)
    wait_until_in_sync(*providers)


def final_entries(*providers):
    """Prints and returns each provider's entries once replication has finished, and stops the providers."""
    settle(*providers)
    results = [provider.entries() for provider in providers]
    for provider, entries in zip(providers, results):
        print(f'  with equal contextCSNs, {provider.name} has {entries}')
        provider.stop(signal.SIGKILL)
    return results
