#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests every row of sim/input/compose/map_keys.def: an applied key gives the expected group, a harmless key changes
nothing, an unenforced key warns, and a refused key is an error. A row without an example fails.

    compose_keys.py SQUALL"""
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
import report  # noqa: E402

ROOT = Path(__file__).resolve().parents[2]
SQUALL = os.path.abspath(sys.argv[1])
# The service `app` gets the key. Every section has an entry `x`, which `app` uses.
BASE = '''
name: shop
services:
  app:
    image: app
    depends_on: {other: {condition: service_started}}
    networks: {x: {}}
    volumes: [{type: volume, source: x, target: /x}]
    configs: [{source: x}]
    secrets: [{source: x}]
  other: {image: other, volumes: [/cache]}
networks: {x: {}}
volumes: {x: {}}
configs: {x: {file: ./file}}
secrets: {x: {file: ./file}}
'''
# KEY: [its value, or the changes to the whole entry; a path in the group of `app`; the value there]
APPLIED = yaml.safe_load('''
services:
  image: [redis, options.image, redis]
  build: [{image: null, build: .}, options.image, shop-app]
  platform: [linux/arm64, error, unsupported-compose-key]
  entrypoint: [[], options.entrypoint, ['']]
  command: [./file 'a b' $$HOME, options.command, [./file, a b, $HOME]]
  environment: [{environment: [A=, B, 'C=$${{name}}', D=null]}, options.environment,
                {A: [''], B: [], C: ['$${{name}}'], D: ['null']}]
  user: ['7:8', options.user, '7:8']
  group_add: [[mail], options.extraGroups, [mail]]
  working_dir: [/w, options.workingDirectory, /w]
  sysctls: [[net/ipv4/ip_local_port_range=1024 2000], options.sysctls, {net/ipv4/ip_local_port_range: [1024 2000]}]
  ulimits: [{ulimits: {nofile: {soft: 99, hard: 200}, memlock: -1}}, options.ulimits,
            {nofile: ['99:200'], memlock: ['-1']}]
  init: [true, options.init, 'true']
  read_only: [true, options.readOnly.0, /]
  stop_signal: [SIGINT, options.stopSignal, SIGINT]
  stop_grace_period: [1m2.5s, options.stopGracePeriod, 62s]
  post_start.command: [{post_start: [{command: a b}]}, options.postStart, {hook-1: [a, b]}]
  post_start.user: [{post_start: [{command: a, user: u}]}, options.postStart, {hook-1: [a], hook-1.user: [u]}]
  post_start.working_dir: [{post_start: [{command: a, working_dir: /w}]},
    options.postStart, {hook-1: [a], hook-1.workingDirectory: [/w]}]
  post_start.environment: [{post_start: [{command: a, environment: {A: b}}]},
    options.postStart, {hook-1: [a], hook-1.environment: [A=b]}]
  pre_stop.command: [{pre_stop: [{command: a b}]}, options.preStop, {hook-1: [a, b]}]
  pre_stop.user: [{pre_stop: [{command: a, user: u}]}, options.preStop, {hook-1: [a], hook-1.user: [u]}]
  pre_stop.working_dir: [{pre_stop: [{command: a, working_dir: /w}]},
    options.preStop, {hook-1: [a], hook-1.workingDirectory: [/w]}]
  pre_stop.environment: [{pre_stop: [{command: a, environment: {A: b}}]},
    options.preStop, {hook-1: [a], hook-1.environment: [A=b]}]
  profiles: [[debug], name, null]
  scale: [2, nodes, '2']
  deploy.replicas: [3, options.mounts./x, ['shared:shop_x']]
  cpus: [1.5, options.cpus, '2']
  deploy.resources.limits.cpus: ['3.0', options.cpus, '3']
  cpu_quota: [150000, options.cpus, '2']
  cpu_period: [{cpu_quota: 50000, cpu_period: 200000}, error, unsupported-compose-key]
  cpuset: ['0-2,5', options.cpus, '4']
  depends_on.*.condition: [service_completed_successfully, options.after, {other: [completed]}]
  depends_on.*.required: [{depends_on: {absent: {condition: service_started, required: false}}}, options.after, {}]
  healthcheck.test: [a | b, options.healthcheck.test, [CMD-SHELL, a | b]]
  healthcheck.interval: [7s, options.healthcheck.interval, [7s]]
  healthcheck.timeout: [7s, options.healthcheck.timeout, [7s]]
  healthcheck.start_period: [7s, options.healthcheck.startPeriod, [7s]]
  healthcheck.start_interval: [7s, options.healthcheck.startInterval, [7s]]
  healthcheck.retries: [7, options.healthcheck.retries, ['7']]
  healthcheck.disable: [true, options.healthcheck.test, [NONE]]
  restart: ['on-failure:4', host.restart.maxRetries, '4']
  deploy.restart_policy.condition: [any, host.restart.policy, always]
  deploy.restart_policy.max_attempts:
    [{deploy: {restart_policy: {condition: on-failure, max_attempts: 2}}}, host.restart.maxRetries, '2']
  hostname: [h, options.hostname, h]
  domainname: [{hostname: h, domainname: example.org}, options.domainName, example.org]
  container_name: [c, options.containerName, c]
  links: [['other:db'], options.links, {db: [other]}]
  ports: [['127.0.0.1:8080:80', '81'], options.ports, ['127.0.0.1:8080:80/tcp']]
  extra_hosts: [['a:10.1.1.1', 'b:host-gateway'], options.extraHosts, {a: [10.1.1.1], b: [host-gateway]}]
  networks.*.aliases: [[a], options.networks, {x: [a, name=shop_x]}]
  networks.*.ipv4_address: [172.20.0.5, options.networks, {x: [172.20.0.5, name=shop_x]}]
  network_mode: [{networks: null, network_mode: none}, options.networks, {none-app: []}]
  volumes.type: [{volumes: [{type: tmpfs, target: /x}]}, options.mounts./x, [tmpfs]]
  volumes.source: [{volumes: ['./directory:/x']}, options.mounts./x, [./directory]]
  volumes.target: [/y, options.mounts./y, [volume]]
  volumes.read_only: [true, options.readOnly.0, /x]
  volumes_from: [[other], other.options.mounts./cache, ['shared:other-cache']]
  volumes.volume.nocopy: [true, options.mountOptions./x, [nocopy]]
  volumes.tmpfs.size:
    [{volumes: [{type: tmpfs, target: /x, tmpfs: {size: 1m}}]}, options.mountOptions./x, ['noexec,mode=image,size=1m']]
  volumes.tmpfs.mode:
    [{volumes: [{type: tmpfs, target: /x, tmpfs: {mode: 448}}]}, options.mountOptions./x,
     ['noexec,mode=image,mode=700']]
  tmpfs: ['/t:nosuid,size=1m', options.mountOptions./t, ['noexec,mode=image,size=1m']]
  shm_size: [1gb, options.mountOptions, {/dev/shm: [size=1gb]}]
  stdin_open: [true, options.stdinOpen, 'true']
  tty: [true, options.stdinOpen, 'true']
  security_opt: [['seccomp:unconfined'], options.unconfined, 'true']
  devices: [['/dev/watchdog0:/dev/watchdog'], options.devices, [/dev/watchdog]]
  cap_drop: [[ALL], options.droppedCapabilities, [ALL]]
  cap_add: [[IPC_LOCK], options.extraCapabilities, [IPC_LOCK]]
  configs.source: [{configs: []}, options.readOnly, [/run/secrets/x]]
  configs.target: [/c, options.mounts./c, [./file]]
  secrets.source: [{secrets: []}, options.mounts./run/secrets/x, null]
  secrets.target: [s, options.mounts./run/secrets/s, [./file]]
networks:
  name: [n, options.networks, {n: []}]
  external: [true, options.networks, {x: []}]
  ipam: [{ipam: {config: [{subnet: 172.20.0.0/24}]}}, options.networks, {x: [172.20.0.0/24, name=shop_x]}]
volumes:
  name: [{name: n, driver: local}, options.mounts./x, [volume]]
  driver: [nfs, error, unsupported-compose-key]
  driver_opts: [{driver_opts: {type: none, o: bind, device: /srv/x}}, options.mounts./x, [/srv/x]]
configs:
  file: [./directory/file, options.mounts./x-config, [./directory/file]]
  content: [{file: null, content: text}, options.files./x-config, [text]]
  environment: [{file: null, environment: VALUE}, options.files./x-config, [five]]
''')
# The values of the other keys, by the key's last part. The default is `true`.
VALUES = yaml.safe_load('''
{expose: [80], labels: {a: b}, label_file: [./file], annotations: {a: b}, logging: {driver: none},
 pull_policy: always, pull_refresh_after: 1h, develop: {watch: []},
 mem_reservation: 1g, mem_swappiness: 1, memswap_limit: 1g, oom_score_adj: 1, cpu_shares: 1,
 cpu_count: 2, cgroup_parent: a, mode: '0440', placement: {constraints: [a]}, endpoint_mode: vip,
 update_config: {parallelism: 1}, pid: host, ipc: host,
 rollback_config: {parallelism: 1}, delay: 1s, window: 1s, cpus: '1', memory: 1g, priority: 1, gw_priority: 1,
 consistency: cached, bind: {propagation: shared}, mem_limit: 1g, pids_limit: 9, pids: 9,
 uid: '1', gid: '1', devices: [/dev/a], gpus: all,
 uts: host, cgroup: host, userns_mode: host, external_links: [a], provider: {type: a}, dns: [10.1.1.1], dns_opt: [a],
 dns_search: [a], mac_address: a, ipv6_address: '::2', subpath: a,
 blkio_config: {weight: 10}, storage_opt: {size: 1g}, driver: bridge, driver_opts: {a: b}, name: n}
''')


def with_key(entry, parts, value):
    """Sets a path in an entry of BASE. `*` and lists stand for the first item."""
    while isinstance(entry, list):
        entry = entry[0]
    key = next(iter(entry)) if parts[0] == '*' else parts[0]
    if len(parts) == 1:
        entry[key] = value
    else:
        with_key(entry.setdefault(key, {}), parts[1:], value)


def compile_project(project, ignore=None):
    """Returns the groups by name, and the severity and identifier of each message."""
    compose = {'files': './compose.yaml', **({'ignore': ignore} if ignore else {})}
    Path('compose.yaml').write_text(json.dumps(project))
    Path('s.yaml').write_text(json.dumps({'squall': 2, 'name': 's', 'system': {'compose': compose}}))
    done = subprocess.run([SQUALL, 'check', '--normalise', 's.yaml'], capture_output=True, text=True, check=False,
                          env={**os.environ, 'SQUALL_DIAGNOSTICS': 'messages.json'})
    messages = [(item['severity'], item['id']) for item in json.loads(Path('messages.json').read_text())['diagnostics']]
    groups = yaml.load(done.stdout, yaml.CBaseLoader)['system']['groups'] if done.returncode == 0 else []
    return {group['name']: group for group in groups}, messages


def project_with(section, key, value, is_entry=False):
    project = yaml.load(BASE, yaml.CSafeLoader)
    project['services']['app']['configs'][0]['target'] = '/x-config'
    entry = next(iter(project[section].values()))
    if key.startswith(('post_start.', 'pre_stop.')):
        entry[key.partition('.')[0]] = [{'command': 'a'}]
    if is_entry:
        entry.update(value)
        for name in [name for name in entry if entry[name] is None]:
            del entry[name]
    else:
        with_key(entry, key.split('.'), value)
    return project


def lookup(groups, path):
    node = groups if path.startswith('other.') else groups.get('app')
    for part in path.split('.'):
        node = None if node is None else node[int(part)] if isinstance(node, list) else node.get(part)
    return node


def observe(section, key, support, plain):
    """Returns what the row's example gives, and what it should give."""
    if support == 'APPLIED':
        value, path, expected = APPLIED[section][key]
        groups, messages = compile_project(project_with(section, key, value, isinstance(value, dict)))
        if path == 'error':
            return messages, [('error', expected)]
        return (lookup(groups, path), bool(groups), messages), (expected, True, [])
    project = project_with(section, key, VALUES.get(key.rpartition('.')[2], True))
    if support == 'HARMLESS':
        return compile_project(project), (plain, [])
    message = ('warning', 'unenforced-compose-key') if support == 'UNENFORCED' else ('error', 'unsupported-compose-key')
    return (compile_project(project)[1], compile_project(project, key)[1]), ([message], [])


def main():
    if not re.search(r'^process ', subprocess.check_output([SQUALL, 'list', 'models'], text=True), re.M):
        return report.skip('Compose keys', 'the build omits the model process')
    table = (ROOT / 'sim/input/compose/map_keys.def').read_text()
    os.mkdir('directory')
    Path('.env').write_text('VALUE=five')
    for name in ('file', 'directory/file'):
        Path(name).write_text('')
    plain = compile_project(project_with('services', 'image', 'app'))[0]
    report.check(set(plain) == {'app', 'other'}, 'the base project has two groups')
    for match in re.finditer(r'^COMPOSE_(?:SECTION\("(\w+)"|KEY\("([^"]+)", (\w+))', table, re.M):
        if match[1]:
            section = match[1]
            continue
        found, expected = observe(section, match[2], match[3], plain)
        report.check(found == expected, f'{section} {match[2]}: {str(found)[:300]} instead of {str(expected)[:300]}')
    for key, error in (('imagee', 'unknown-key'), ('deploy.teleport', 'unsupported-compose-key')):
        report.check(compile_project(project_with('services', key, 'a'))[1] == [('error', error)], f'{key} is refused')
    warning = ('warning', 'unenforced-compose-key')
    groups, messages = compile_project(project_with('services', 'security_opt', ['seccomp=own.json']))
    report.check((lookup(groups, 'options.unconfined'), messages) == ('false', [warning]),
                 'another seccomp profile is reported')
    for suffix, expected in (('', 'true'), (':true', 'true'), ('=false', 'false')):
        groups, messages = compile_project(project_with('services', 'security_opt', ['no-new-privileges' + suffix]))
        report.check((lookup(groups, 'options.noNewPrivileges'), messages) == (expected, []),
                     f'no-new-privileges{suffix} is applied')
    groups = compile_project(project_with('services', 'privileged', True), 'privileged')[0]
    report.check(lookup(groups, 'options.unconfined') == 'true', 'a privileged service has no seccomp profile')
    for key, good, bad in (('sysctls', 'net.core.somaxconn', 'kernel.shmmax'), ('ulimits', 'nofile', 'nice'),
                           ('sysctls', 'net.core.somaxconn', 'net.core.rmem_max')):
        project = project_with('services', key, {good: 99, bad: 9999})
        for ignore, applied, messages in ((None, {good: ['99']}, [('warning', 'unenforced-compose-key')]),
                                          (f'{key}.{bad}', {good: ['99']}, []), (key, {}, [])):
            groups, found = compile_project(project, ignore)
            report.check((lookup(groups, f'options.{key}'), found) == (applied, messages), f'{key} without {ignore}')
    project = project_with('services', 'environment', [f'A{index}' for index in range(2001)])
    report.check(compile_project(project)[1] == [('error', 'too-many')], 'a long list is refused')
    project = project_with('services', 'volumes_from', ['other'] * 100)
    project['services']['other']['volumes'] = [f'/{index}' for index in range(100)]
    report.check(compile_project(project)[1] == [('error', 'too-many')], 'multiplied mounts are refused')


if __name__ == '__main__':
    with tempfile.TemporaryDirectory() as work:
        os.chdir(work)
        main()
    sys.exit(report.finish())
