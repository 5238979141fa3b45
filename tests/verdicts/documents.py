# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns a system of behaviors.py into the files that its user would write."""

GRACE_S = 60  # of a service that drains slowly
HTTP_PROBE = {'httpGet': {'path': '/health', 'port': 80}}
DURABILITY = [{'always': {'invariant': 'no-lost-acked-write'}}]
TCP_PROBE = {'tcpSocket': {'port': 80}}
LASTING_DELAY = {'name': 'far', 'kind': 'NetworkChaos', 'action': 'delay', 'delay': '1ms', 'mode': 'all',
                 'clients': True, 'at': '0s', 'duration': 'forever'}
WRITTEN_FAULTS = ('kill', 'partition', 'power-loss')  # the cases of an outage test that `fault` can write


def upstreams(service):
    return service.settings.get('upstream', '').split()


def environment(service):
    return {name.upper(): str(value) for name, value in service.settings.items()}


def compose_file(system):
    services = {}
    for name, service in system.services.items():
        entry = services[name] = {'image': 'service', 'command': [system.program, service.role], 'restart': 'always',
                                  'environment': environment(service), 'depends_on': upstreams(service)}
        if name == system.front:
            entry['ports'] = ['80']
        if service.replicas > 1:
            entry['deploy'] = {'replicas': service.replicas}
        if service.has_health_check:
            entry['healthcheck'] = {'test': ['CMD', 'service', 'check'], 'interval': '10s', 'retries': 2}
            if 'start_ms' in service.settings:
                entry['healthcheck']['start_period'] = '90s'
        if service.memory_mib:
            entry['mem_limit'] = f'{service.memory_mib}m'
        if service.millicores:
            entry['cpus'] = service.millicores / 1000
    return {'name': 'shop', 'services': services}


def pod(service):
    container = {'name': 'main', 'image': 'service', 'command': ['service', service.role],
                 'env': [{'name': name, 'value': value} for name, value in environment(service).items()],
                 'volumeMounts': [{'name': 'tmp', 'mountPath': '/tmp'}]}
    if service.role != 'worker':
        # `import` sends its load to the path of an HTTP probe, and /health shows no defect of the pages.
        container['readinessProbe'] = {**(HTTP_PROBE if service.role == 'store' else TCP_PROBE), 'periodSeconds': 5}
    if service.has_liveness_probe:
        container['livenessProbe'] = {**TCP_PROBE, 'periodSeconds': 2}
    if 'start_ms' in service.settings:
        container['startupProbe'] = {**TCP_PROBE, 'periodSeconds': 5, 'failureThreshold': 24}
    limits = {name: f'{value}{unit}' for name, value, unit
              in (('memory', service.memory_mib, 'Mi'), ('cpu', service.millicores, 'm')) if value}
    if limits:
        container['resources'] = {'limits': limits}
    grace = {'terminationGracePeriodSeconds': GRACE_S} if 'drain_ms' in service.settings else {}
    return {'containers': [container], 'volumes': [{'name': 'tmp', 'emptyDir': {}}], **grace}


def manifests(system):
    items = []
    for name, service in system.services.items():
        labels = {'app': name}
        items.append({'apiVersion': 'apps/v1', 'kind': 'Deployment', 'metadata': {'name': name},
                      'spec': {'replicas': service.replicas, 'selector': {'matchLabels': labels},
                               'template': {'metadata': {'labels': labels}, 'spec': pod(service)}}})
        if service.role != 'worker':
            # The proxy needs the address of each replica.
            internal = {'clusterIP': 'None'} if service.replicas > 1 else {}
            kind = {'type': 'NodePort'} if name == system.front else internal
            items.append({'apiVersion': 'v1', 'kind': 'Service', 'metadata': {'name': name},
                          'spec': {'selector': labels, 'ports': [{'port': 80}], **kind}})
    return {'apiVersion': 'v1', 'kind': 'List', 'items': items}


def programs(system):
    front = system.services[system.front]
    options = {'protocol': 'http', 'ready': {'port': 80}}
    if 'start_ms' in front.settings:
        options['readyTimeout'] = '2m'
    exits = {'healedExits': 'tolerate'} if 'fail_fast' in front.settings else {}
    return {'compose': {'files': './deployment.yaml', 'imagePath': '../images'},
            'groups': {system.front: {'options': options}}, **exits}


def fault(system):
    entry = {'name': 'outage', 'kind': 'NodeChaos', 'action': system.fault, 'at': f'{system.at_s}s'}
    if system.victim:
        entry['selector'] = {'group': system.victim}
    if system.fault == 'restart':
        return {**entry, 'gracePeriod': f'{GRACE_S}s'}
    if system.fault == 'power-loss':
        entry['unsynced'] = 'lost'
    if system.fault == 'partition':
        entry['kind'] = 'NetworkChaos'
    return {**entry, 'duration': f'{system.away_s}s'}


def written_scenario(system):
    target = {} if system.model else {'target': system.front}
    scenario = {'squall': 2, 'name': system.behavior.name, 'system': system.model or programs(system),
                'time': {'limit': f'{system.at_s + system.away_s + system.after_s}s'},
                'load': {'users': {**target, 'rate': f'{system.rate}/s', **system.load}}, 'client': system.client}
    if system.fault:
        scenario['faults'] = [fault(system)]
    if system.removed:
        scenario['faults'].append({**fault(system), 'name': 'removal', 'selector': {'group': system.removed},
                                   'at': f'{system.at_s + system.away_s + 2}s', 'duration': 'forever'})
    if system.has_data:
        scenario['checks'] = DURABILITY
    if system.thresholds:
        scenario['thresholds'] = system.thresholds
    within = f'{system.within_s}s'
    if system.mode == 'eventually':
        predicate = f'goodput >= {system.goodput} * baseline'
        scenario['checks'] = [{'eventually': {'predicate': predicate, 'within': within}}]
    if system.mode == 'recovery':
        scenario['metastability'] = {'within': within}
        if not system.model:
            scenario['accept'] = ['no-cpu-cost']
    return scenario


def estimate(system):
    scenario = {**written_scenario(system), 'time': {'warmup': '5s', 'limit': '10s'}, 'faults': [],
                'thresholds': {'downtime{service:majority}': ['value < 300d']}, 'accept': ['never-fails'],
                'availability': {'mttf': '90d', 'mttr': '4h', 'up': system.up, 'episodes': {'count': 2, 'pilot': 0}}}
    if system.model:
        scenario['availability']['estimator'] = 'decompose'
    if system.required_s:
        scenario['availability']['episodes']['window'] = f'{system.required_s}s'
    if system.victim:
        scenario['availability']['firstGroup'] = system.victim
    return scenario


def outage_test(system, imported):
    """Selects the case in what `import` wrote, and makes the user's changes."""
    imported['outages']['case'] = f'{system.fault}-{system.victim}' if system.victim else system.fault
    if system.required_s:
        imported['outages']['within'] = f'{system.required_s}s'
    if system.has_data:
        imported['checks'], imported['outages']['powerLoss'] = DURABILITY, 'all'
    if system.load:
        imported['load'][system.front].update(system.load)
    return imported


def with_written_fault(system, test):
    """Only the case `faults` of an outage test has the scenario's own faults."""
    others = {key: value for key, value in test.items() if key != 'faultMix'}
    return {**others, 'outages': {**test['outages'], 'case': 'faults'}, 'faults': [fault(system)]}


def with_lasting_delay(scenario):
    return {**scenario, 'faults': [LASTING_DELAY, *scenario.get('faults', [])]}
