#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests what `system.kubernetes` makes of the fields of manifests, and which ones it reports.

    tests/kubernetes/fields.py SQUALL"""
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import yaml

sys.path.append(str(Path(__file__).resolve().parent.parent))
from report import check, finish  # noqa: E402

SQUALL = Path(sys.argv[1]).resolve()
DATA = '''---
{apiVersion: v1, kind: ConfigMap, metadata: {name: map}, data: {A: one, page: "{{name}}"}, binaryData: {raw: AAE=}}
---
{apiVersion: v1, kind: Secret, metadata: {name: secret}, data: {A: dHdv, B: b2xk}, stringData: {B: new}}
---
{apiVersion: v1, kind: Service, metadata: {name: my-db}, spec: {selector: {app: web},
            ports: [{name: a-b, port: 5, targetPort: own}]}}
'''


def workload(container: str = '', pod: str = '', spec: str = '', kind: str = 'Deployment',
             metadata: str = 'name: web') -> str:
    """Each argument but `kind` has members of a flow mapping. `container` may close its mapping and open another."""
    version = 'batch/v1' if kind == 'Job' else 'apps/v1'
    selector = '' if kind == 'Job' else 'selector: {matchLabels: {app: web}},'
    return (f'---\n{{apiVersion: {version}, kind: {kind}, metadata: {{{metadata}}}, spec: {{{selector} template: {{'
            f'metadata: {{labels: {{app: web}}}}, spec: {{containers: [{{name: app, image: box, {container}}}], '
            f'{pod}}}}}, {spec}}}}}\n')


def hook(name: str, phase: str, weight: int = 0, container: str = '') -> str:
    return workload(container, 'restartPolicy: Never', kind='Job',
                    metadata=f'name: {name}, annotations: {{helm.sh/hook: "{phase}", helm.sh/hook-weight: "{weight}"}}')


def run(manifests: str, groups: str, *options: str) -> subprocess.CompletedProcess[str]:
    Path(WORK, 'm.yaml').write_text(manifests)
    system = f'system: {{kubernetes: m.yaml, groups: {{{groups}}}}}\n'
    Path(WORK, 's.yaml').write_text('squall: 2\nname: s\nseeds: 1\n' + system)
    return subprocess.run([SQUALL, 'check', 's.yaml', *options], cwd=WORK, capture_output=True, text=True, check=False)


def scenario(manifests: str, groups: str = '', *options: str) -> Any:
    result = run(manifests, groups, '--normalise', *options)
    assert result.returncode == 0, result.stderr
    return yaml.load(result.stdout, yaml.BaseLoader)


def options_of(manifests: str, groups: str = '', *options: str) -> Any:
    return {group['name']: {**group['options'], 'nodes': group['nodes']}
            for group in scenario(manifests, groups, *options)['system']['groups']}


def flat(value: Any) -> Any:
    """A normalized scenario has a list for each entry of some options."""
    if isinstance(value, dict):
        return {key: flat(item) for key, item in value.items()}
    return value[0] if isinstance(value, list) and len(value) == 1 else value


def has(actual: Any, wanted: dict[str, Any]) -> None:
    for key, value in wanted.items():
        check(flat(actual.get(key)) == value, f'{key} is {actual.get(key)!r}, not {value!r}')


def reports(identifier: str, manifests: str, groups: str = '', status: int = 2) -> None:
    result = run(manifests, groups, '--format', 'json')
    found = re.findall(r'"id": *"([a-z-]+)"', result.stdout)
    check(result.returncode == status and identifier in found,
          f'{identifier}: {found} {result.stderr}\n{manifests[:400]}')


def test_variables() -> None:
    web = options_of(workload('''ports: [{name: own, containerPort: 6}],
            resources: {limits: {cpu: 1500m, memory: 1.5Gi}},
        envFrom: [{configMapRef: {name: map}}, {prefix: S_, secretRef: {name: secret}},
            {secretRef: {name: none, optional: true}}],
        command: [run, "$(LATE)", "$$(A)", "$(NONE)", "$(A", "$(S_B)$(S_A)", "${{name}}"], args: ["$(URL)"],
        livenessProbe: {exec: {command: [echo, "$(A)$(LATE)$(POD)$$"]}},
            lifecycle: {postStart: {exec: {command: [echo, "$(LATE)"]}}},
        env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}},
            {name: URL, value: "$(POD):$(MY_DB_SERVICE_PORT)$(LATE)"},
              {name: LATE, value: late}, {name: MY_DB_PORT, value: mine},
              {name: KEY, valueFrom: {secretKeyRef: {name: secret, key: A}}},
              {name: UNSET, valueFrom: {configMapKeyRef: {name: map, key: none, optional: true}}},
              {name: APP, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}},
              {name: CPUS, valueFrom: {resourceFieldRef: {resource: limits.cpu}}},
              {name: MIB, valueFrom: {resourceFieldRef: {resource: requests.memory, divisor: 1Mi}}}]''') + DATA)['web']
    has(web, {'entrypoint': ['run', 'late', '$(A)', '$(NONE)', '$(A', 'newtwo', '$${{name}}'],
              'command': '${{pod}}:5$(LATE)',
              'cpus': '2', 'cpuQuota': '150ms', 'memoryLimit': '1610612736B',
              'postStart': {'hook': ['echo', '$(LATE)']}})
    has(web['livenessProbe'], {'command': ['echo', '$(A)late$']})
    has(web['environment'], {'A': 'one', 'raw': None, 'UNSET': None, 'KEY': 'two', 'APP': 'web', 'CPUS': '2',
                             'MIB': '1536', 'MY_DB_PORT': 'mine',
                             'MY_DB_SERVICE_PORT_A_B': '5', 'MY_DB_PORT_5_TCP': 'tcp://10.247.0.10:5',
                             'KUBERNETES_SERVICE_PORT': '443'})
    has(options_of(workload(pod='enableServiceLinks: false') + DATA)['web']['environment'], {'MY_DB_PORT': None})


def test_volumes() -> None:
    web = options_of(workload('''securityContext: {runAsUser: 7, readOnlyRootFilesystem: true},
            env: [{name: X, value: x}], volumeMounts: [
        {name: data, mountPath: /data/, subPathExpr: "./a/$(X)"}, {name: tmp, mountPath: /tmp, readOnly: true},
        {name: map, mountPath: /map}, {name: both, mountPath: /both}]''',
                              '''securityContext: {runAsUser: 1, runAsGroup: 8, fsGroup: 9}, volumes: [
        {name: data, emptyDir: {}}, {name: tmp, emptyDir: {medium: Memory, sizeLimit: 1Mi}},
            {name: map, configMap: {name: map}},
        {name: unused, hostPath: {path: /}}, {name: both, projected: {defaultMode: 0440, sources: [
            {secret: {name: secret, items: [{key: A, path: d/a, mode: 256}]}},
            {downwardAPI: {items: [{path: who, fieldRef: {fieldPath: metadata.name}}]}}]}}]''',
                              'volumeClaimTemplates: [{metadata: {name: data}, '
                              'spec: {resources: {requests: {storage: 1G}}}}]',
                              'StatefulSet') + DATA)['web']
    has(web, {'user': '7:8', 'fsGroup': '9', 'readOnly': ['/', '/tmp'], 'unconfined': 'true',
              'serviceAccount': 'default',
              'mounts': {'/data': 'claim:data', '/tmp': 'pod:tmp', '/map': 'projected:map', '/both': 'projected:both'},
              'mountOptions': {'/data': 'size=1000000000,subpath=a/x', '/tmp': 'tmpfs,size=1048576'},
              'volumeFiles': {'map/A': 'one', 'map/page': 'e3tuYW1lfX0=', 'map/raw': 'AAE=', 'both/d/a': 'dHdv',
                              'both/who': '${{pod}}'},
              'volumeFileOptions': {'map': 'mode=0644', 'map/page': 'base64', 'map/raw': 'base64', 'both': 'mode=0440',
                                    'both/d/a': 'mode=0400,base64'}})


def test_workloads() -> None:
    manifests = (workload('}, {name: log, image: box',
                          '''initContainers: [{name: b, image: box, restartPolicy: Always}, {name: a, image: box}],
                          tolerations: [{operator: Exists}]''', 'replicas: 2') +
                 workload(spec='serviceName: peers', kind='StatefulSet') +
                 workload(spec='replicas: 0', metadata='name: idle') + hook('late', 'post-upgrade,post-install', -9) +
                 hook('x', 'pre-install', 10) + hook('z', 'pre-install', 9) + hook('probe', 'test'))
    groups = options_of(manifests)
    check(list(groups) == ['web.2', 'web', 'late', 'x', 'z', 'web.2-b', 'web.2-a', 'web.2-log'], str(list(groups)))
    check([groups[f'web.2-{name}']['container'] for name in ('b', 'a', 'log')] == ['sidecar', 'init', 'app'], 'roles')
    check([list(groups[name]['after']) for name in ('z', 'x', 'web', 'late')] == [[], ['z'], ['x'], ['x']],
          'the order of hooks')
    has(groups['web.2']['controller'], {'name': 'web', 'maxSurge': '25%', 'tolerationSeconds': 'forever'})
    has(groups['web'], {'subdomain': 'peers', 'labels': {'app': 'web'}, 'stopGracePeriod': '30s'})
    groups = options_of(manifests, 'idle: {nodes: 4}, x: null, web.2-log: null', '--set', 'system.groups.web=null')
    check('web' not in groups and 'web.2-log' not in groups and groups['idle']['nodes'] == '4' and
          list(groups['late']['after']) == ['z'],
          str(list(groups)))
    old = workload(kind='StatefulSet').replace('apps/v1', 'apps/v1beta1')
    old = old.replace('selector: {matchLabels: {app: web}},', '')
    has(options_of(old)['web']['controller'], {'strategy': 'OnDelete'})
    has(options_of(workload().replace('apps/v1', 'extensions/v1beta1'))['web']['controller'],
        {'maxSurge': '1', 'maxUnavailable': '1'})


def test_services_and_probes() -> None:
    manifests = workload('''ports: [{name: own, containerPort: 6}], startupProbe: {grpc: {port: 1}, periodSeconds: 7},
        readinessProbe: {httpGet: {port: own, path: up, httpHeaders: [{name: A, value: b}]}}''') + DATA + '''---
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: all}, spec: {selector: {}, minAvailable: 50%}}'''
    whole = scenario(manifests, 'web: {options: {startupProbe: {port: 1}}}', '--set',
                     'system.kubernetes.namespace=shop')
    web = whole['system']['groups'][0]['options']
    has(web['startupProbe'], {'port': '1', 'period': '7s'})
    has(web['readinessProbe'], {'port': '6', 'path': '/up', 'headers': 'A: b'})
    check(len(whole['services']) == 1, 'a second expansion repeats no Service')
    has(whole['services'][0], {'name': 'my-db', 'namespace': 'shop', 'selector': {'app': 'web'}})
    has(whole['services'][0]['ports'][0], {'targetPorts': {'web': '6'}})
    has(whole['system']['disruptionBudgets'][0], {'minAvailable': '50%'})
    reports('unsupported-manifest-key', manifests)


def test_cluster_dump() -> None:
    def owned(kind: str, name: str, owner: str) -> str:
        return (f'---\n{{apiVersion: {"v1" if kind == "Pod" else "apps/v1"}, kind: {kind}, metadata: {{name: {name}, '
                f'ownerReferences: [{{{owner}, controller: true}}]}}, '
                'spec: {containers: [{name: a, image: box}]}}\n')
    pod = owned('Pod', 'web-1-a', 'kind: ReplicaSet, name: web-1')
    dump = (pod + owned('ReplicaSet', 'web-1', 'kind: Deployment, name: web') + workload() +
            '---\n{apiVersion: v1, kind: Service, metadata: {name: kubernetes}, spec: {ports: [{port: 443}]}}')
    check(list(options_of(dump)) == ['web'], 'only the Deployment runs')
    check('missing-object' not in run(dump, '', '--format', 'json').stdout, 'each owner is found')
    reports('missing-object', pod + workload(), status=0)


def test_autoscalers() -> None:
    for spec, namespace, nodes in [('', 'default', '3'), ('replicas: 4', 'default', '4'),
                                   ('replicas: 9', 'default', '5'), ('', 'other', '1')]:
        scaler = {'apiVersion': 'autoscaling/v2', 'kind': 'HorizontalPodAutoscaler',
                  'metadata': {'name': 'scaler', 'namespace': namespace},
                  'spec': {'scaleTargetRef': {'kind': 'Deployment', 'name': 'web'}, 'minReplicas': 3, 'maxReplicas': 5}}
        has(options_of(json.dumps(scaler) + '\n' + workload(spec=spec))['web'], {'nodes': nodes})


def test_json() -> None:
    arguments = ['\U0001F680"}', r'\ud83d\ude80']
    web = yaml.safe_load(workload('args: ' + json.dumps(arguments, ensure_ascii=False)))
    owned = {'apiVersion': 'apps/v1', 'kind': 'ReplicaSet', 'spec': ['a && b'] * 30,
             'metadata': {'name': 'a', 'ownerReferences': [{'kind': 'Deployment', 'name': 'web', 'controller': True}]}}
    export = {'apiVersion': 'v1', 'kind': 'List', 'items': [owned] * 3000 + [web]}
    for text in (json.dumps(web), json.dumps(owned, indent=1) + json.dumps(web), json.dumps(export)):
        has(options_of(text)['web'], {'command': arguments})
    definition = 'apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: a}\nspec: '
    has(options_of(definition + '[' * 99 + ']' * 99 + '\n' + workload())['web'], {'nodes': '1'})
    reports('file-too-large', json.dumps(export).replace('true', 'false'))


def test_edges() -> None:
    for first, wanted in ('', 'web-app'), ('lifecycle: {postStart: {sleep: {seconds: 1}}}', 'web-main'):
        manifests = workload(first + '}, {name: main, image: box').replace(
            '{labels:', '{annotations: {kubectl.kubernetes.io/default-container: main}, labels:')
        check(list(options_of(manifests)) == ['web', wanted], f'default-container with {first!r}')
    mount = 'volumeMounts: [{name: v, mountPath: /v}]'
    claim = 'spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}'
    manifests = workload(mount + ', livenessProbe: {tcpSocket: {port: 1}, failureThreshold: 2147483647}',
                         'terminationGracePeriodSeconds: 604800, '
                         f'volumes: [{{name: v, ephemeral: {{volumeClaimTemplate: {{{claim}}}}}}}]')
    web = options_of(manifests)['web']
    has(web, {'stopGracePeriod': '1d', 'mountOptions': {'/v': 'mode=0755,size=1048576'}})
    has(web['livenessProbe'], {'failures': '1000000'})
    reports('unenforced-manifest-key', manifests, status=0)
    budget = '---\n{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: all}, spec: {selector: {}}}'
    has(scenario(workload() + budget)['system']['disruptionBudgets'][0], {'maxUnavailable': '0'})
    shared = (workload(mount, 'volumes: [{name: v, persistentVolumeClaim: {claimName: c}}]', 'replicas: 2') +
              f'---\n{{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {{name: c}}, {claim}}}')
    reports('unsupported-manifest-key', shared)
    has(options_of(shared.replace('replicas: 2', ''))['web'], {'exclusiveClaims': 'c.default'})
    has(options_of(shared.replace('Once', 'Many'))['web'], {'exclusiveClaims': []})
    has(options_of(shared, '', '--set', 'system.kubernetes.ignore=accessModes')['web'], {'exclusiveClaims': []})
    data = mount.replace('/v', '/var/lib/db')
    for container, host in (data, 'path: /mnt/a/'), (mount, 'path: /mnt/a, type: DirectoryOrCreate'):
        manifests = workload(container, f'volumes: [{{name: v, hostPath: {{{host}}}}}]')
        check(list(options_of(manifests)['web']['mounts'].values()) == [['shared-claim:host_mnt_a']], host)
        reports('unenforced-manifest-key', manifests, status=0)
    for container, host in [(mount, 'path: /mnt/a'), (data, 'path: /var/lib/docker'), (data, 'path: /a, type: File'),
                            (data.replace('}', ', readOnly: true}'), 'path: /mnt/a')]:
        reports('unsupported-manifest-key', workload(container, f'volumes: [{{name: v, hostPath: {{{host}}}}}]'))
    confined = workload('securityContext: {capabilities: {drop: [ALL]}}', 'securityContext: {runAsNonRoot: yes}')
    has(options_of(confined)['web'], {'droppedCapabilities': 'ALL', 'runAsNonRoot': 'true'})
    has(options_of(confined, '', '--set', 'system.kubernetes.ignore=[drop, runAsNonRoot]')['web'],
        {'droppedCapabilities': [], 'runAsNonRoot': 'false'})
    for allows, expected in (('false', 'true'), ('no', 'true'), ('true', 'false')):
        has(options_of(workload('securityContext: {allowPrivilegeEscalation: ' + allows + '}'))['web'],
            {'noNewPrivileges': expected})


def test_reports() -> None:
    mount = 'volumeMounts: [{name: v, mountPath: /v}]'
    doubling = ', '.join(['{name: A, value: x}'] + ['{name: A, value: "$(A)$(A)"}'] * 40)
    for identifier, manifests in [
            ('unsupported-manifest-key', workload(pod='hostNetwork: true')),
            ('unsupported-manifest-key', workload('securityContext: {privileged: true}')),
            ('unsupported-manifest-key', workload('livenessProbe: {httpGet: {port: 1, scheme: HTTPS}}')),
            ('unsupported-manifest-key', workload(mount, 'volumes: [{name: v, hostPath: {path: /}}]')),
            ('unsupported-manifest-key', workload('wholly-new: 1')),
            ('unsupported-manifest-key', workload() + workload(kind='DaemonSet')),
            ('unsupported-manifest-key', workload() + workload(kind='deployment')),
            ('unknown-key', workload('livenesProbe: {}')),
            ('wrong-type', workload('env: [{name: A, value: 1}]')),
            ('wrong-type', workload('args: [no]')),
            ('wrong-type', workload(spec='replicas: "3"')),
            ('wrong-type', workload('resources: {limits: {memory: 1GB}}')),
            ('wrong-type', workload('ports: 80')),
            ('unknown-value', workload(mount)),
            ('unknown-value', workload('livenessProbe: {tcpSocket: {port: none}}')),
            ('missing-object', workload(mount, 'volumes: [{name: v, persistentVolumeClaim: {claimName: none}}]')),
            ('missing-object', workload('env: [{name: A, valueFrom: {secretKeyRef: {name: secret, key: C}}}]') + DATA),
            ('missing-object', hook('early', 'pre-install', 0, 'envFrom: [{secretRef: {name: secret}}]') + DATA),
            ('missing-key', '{apiVersion: example.com/v1, kind: Deployment, metadata: {name: custom}}'),
            ('inconsistent-values', workload().replace('{matchLabels: {app: web}}', '{matchLabels: {app: other}}')),
            ('inconsistent-values', workload(kind='Job')),
            ('duplicate-name', workload() + workload(spec='replicas: 2')),
            ('invalid-value', workload() + DATA.replace('dHdv', 'plain text!')),
            ('unrendered-template', 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: {{ .Release.Name }}\n'),
            ('unrendered-template', workload().replace('box', '"{{ .Values.image }}"')),
            ('unrendered-template', '{apiVersion: kustomize.config.k8s.io/v1beta1, kind: Kustomization}'),
            ('wrong-file-kind', 'services: {web: {image: box}}'),
            ('file-too-large', workload(f'env: [{doubling}]')),
            ('file-too-large', workload() + '#' * (64 << 20)),
            ('too-many', workload('args: ' + '[' * 100 + ']' * 100)),
            ('too-many', workload('args: ' + json.dumps(['a'] * 2001))),
            ('too-many', ''.join(workload(metadata=f'name: w{number}') for number in range(201)))]:
        reports(identifier, manifests)
    for manifests in [workload() + '---\n{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy}',
                      workload(pod='hostUsers: false')]:
        reports('unenforced-manifest-key', manifests, status=0)
    result = run(workload(pod='hostNetwork: true, hostPID: false'), '', '--set', 'system.kubernetes.ignore=hostNetwork')
    check(result.returncode == 0 and 'hostNetwork' not in result.stderr, result.stderr)
    mounts = json.dumps([{'name': 'v', 'mountPath': f'/{number}', 'subPath': f'{number}'} for number in range(25)])
    result = run(workload(f'volumeMounts: {mounts}', 'volumes: [{name: v, emptyDir: {}}]'), '')
    check(result.returncode == 2 and "'web'" in result.stderr, result.stderr)
    Path(WORK, 'chart').mkdir()
    Path(WORK, 'chart/Chart.yaml').touch()
    result = run(workload(), '', '--format', 'json', '--set', 'system.kubernetes=chart')
    check(result.returncode == 2 and 'helm template RELEASE chart' in result.stdout, result.stdout)


with tempfile.TemporaryDirectory() as WORK:
    test_variables()
    test_volumes()
    test_workloads()
    test_services_and_probes()
    test_cluster_dump()
    test_autoscalers()
    test_json()
    test_edges()
    test_reports()
sys.exit(finish())
