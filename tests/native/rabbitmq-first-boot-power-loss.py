#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""RabbitMQ cannot recover a durable queue after a power cut soon after the creation of its virtual host.

Version: 3.10.8 (Debian 12's package rabbitmq-server).
Cause:   rabbit_vhost:ensure_config_file writes the virtual host's .config without fsync, and an empty one lacks the
         settings that the recovery of a classic queue needs.
Bug:     The power fails when a new node has created a durable queue and accepts connections.
Control: sync runs before the power fails."""
import json
import os
import re
import shutil
import sys
from pathlib import Path

import harness
import power_cut
from harness import report

# Debian's wrappers in /usr/sbin work only for the users root and rabbitmq.
os.environ['PATH'] = f'/usr/lib/rabbitmq/bin:{os.environ["PATH"]}'
NODE = 'rabbit@localhost'
DEFINITIONS = {'vhosts': [{'name': '/'}],
               'queues': [{'vhost': '/', 'name': 'orders', 'durable': True, 'auto_delete': False, 'arguments': {}}]}


def installed(program):
    return Path(shutil.which(program)).resolve()


def start(directory, erlang_options=''):
    port = harness.free_port()
    settings = {'NODENAME': NODE, 'NODE_PORT': port, 'MNESIA_BASE': directory, 'LOGS': '-', 'LOG_BASE': harness.WORK,
                'ENABLED_PLUGINS_FILE': harness.WORK / 'plugins',
                'SERVER_ADDITIONAL_ERL_ARGS': f'+S 1 +sbwt none +sbwtdcpu none +sbwtdio none {erlang_options}'}
    variables = {f'RABBITMQ_{name}': str(value) for name, value in settings.items()}
    return harness.Process(installed('rabbitmq-server'), env={**os.environ, **variables}), port


def workload():
    Path('/etc').mkdir(exist_ok=True)
    Path('/etc/hosts').write_text('127.0.0.1 localhost\n')
    definitions = harness.WORK / 'definitions.json'
    definitions.write_text(json.dumps(DEFINITIONS))
    process, port = start(power_cut.DISK, f'-rabbit load_definitions "{definitions}"')
    with process.listening(port):
        power_cut.cut()
    print('  the node has created the durable queue "orders", and accepts connections')


def restart(directory):
    """Returns the state of the queue, and the crash in the log if there is one."""
    for path in [*directory.glob('*-feature_flags'), *directory.glob('*/msg_stores/vhosts/*/.config')]:
        print(f'  {path.name} has {path.stat().st_size} bytes')
    process, port = start(directory)
    with process:
        state = harness.run(installed('rabbitmqctl'), '-n', NODE, '-s', 'list_queues', 'name', 'state',
                            check=False).split() if process.starts(port) else ['BOOT FAILED']
    crash = re.search(r'\{badmatch,#\{\}\}|$', process.log())[0]
    print('  a restart gives:', *state[:20], crash)
    return state, crash


def main():
    # The server's path contains its version. `rabbitmqctl version` would create a cookie in the user's home.
    path = shutil.which('rabbitmq-server')
    if not power_cut.can_run(['realpath', path] if path else ['rabbitmq-server'], ['3.10.8'], ['rabbitmqctl', 'erl']):
        return
    harness.isolate(1800)
    erlang = installed('erl').parents[1]
    files = ['/bin/sh', erlang, installed('rabbitmq-server').parents[1], *erlang.glob('erts-*/bin/*'),
             *erlang.glob('lib/*/priv/lib/*.so')]
    bug, control = map(restart, power_cut.Recording(workload, ['erl', 'rabbitmq-server'], files).cases())
    report.check(bug[0] != ['orders', 'running'] and bug[1], 'the recovery of the queue did not crash')
    report.check(control == (['orders', 'running'], ''), 'the control did not recover the queue')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
