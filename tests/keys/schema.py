"""Lists every key of the scenario format and every model option, with values to try, from what squall prints."""

import json
import re
import subprocess
from collections import deque
from dataclasses import dataclass
from typing import Any

import yaml

# Values by the form of a key's example or default. They are small, because the runs are short.
VALUES: list[tuple[str, list[Any]]] = [
    (r'true|false', [True, False]),
    (r'-?[0-9.]+(ps|ns|us|ms|s|m|h|d)', ['30ms', '1ms', '170ms', '10us']),
    (r'[0-9.]+%', ['50%', '5%', '100%', '0%']),
    (r'[0-9.]+[KMG]?i?B', ['1KiB', '64KiB', '16B']),
    (r'[0-9.]+([kmg]bit|[KMG]i?B/s)', ['100KB/s']),
    (r'[0-9.]+/s', ['20/s', '300/s']),
    (r'[0-9.]+x', ['3x']),
    (r'[0-9]+\.[0-9]+', [0.3, 3]),
    (r'[0-9]+', [1, 2, 0, 5, 50]),
]

DISK = 'DISK'  # a pseudo-option of every model: `disk.default` in a scenario with that model


@dataclass
class Key:
    path: str  # "faults[].at", "load.*.rate", "model.raft.preVote"
    default: Any
    values: list[Any]


def values_like(samples: list[Any]) -> list[Any]:
    for sample in samples:
        for pattern, values in VALUES:
            if re.fullmatch(pattern, str(sample).lower() if isinstance(sample, bool) else str(sample)):
                return values
    return []


def forms(schema: dict[str, Any], suffix: str = '') -> list[tuple[str, dict[str, Any]]]:
    """The alternatives of a JSON Schema, each with the path suffix that leads to it."""
    if 'model' in schema.get('propertyNames', {}).get('enum', []):
        return []  # changes to the groups of a base scenario, which cli/extends tests
    if schema.get('type') == 'null':  # it only removes the key of a base
        return []
    if 'allOf' in schema or 'anyOf' in schema:
        return [form for part in schema.get('allOf', schema.get('anyOf')) for form in forms(part, suffix)]
    if schema.get('type') == 'array' and 'items' in schema:
        return forms(schema['items'], suffix + '[]')
    if isinstance(schema.get('additionalProperties'), dict):
        return forms(schema['additionalProperties'], suffix + '.*')
    return [(suffix, schema)]


def key_of(path: str, schema: dict[str, Any]) -> Key:
    examples = schema.get('examples', [])
    choices = [[choice] if suffix else choice for suffix, form in forms(schema) for choice in form.get('enum', [])
               if choice not in (0, '0')]
    is_boolean = any(form.get('type') == 'boolean' for _, form in forms(schema))
    values = choices or values_like([True] if is_boolean else [*examples, schema.get('default')]) + examples
    return Key(path, schema.get('default'), values)


def scenario_keys(squall: str, homes: dict[str, list[str]]) -> list[Key]:
    """An object that occurs at several paths has its keys listed at its homes, by default at its shortest path.
    Elsewhere the whole object is one key."""
    root = json.loads(subprocess.run([squall, 'check', '--schema'], check=True, capture_output=True).stdout)
    homes = dict(homes)
    keys = []
    pending = deque([('', root)])
    while pending:
        prefix, owner = pending.popleft()
        for name, schema in owner['properties'].items():
            path = prefix + name
            is_expanded = False
            objects = [(suffix, form['$ref'].split('/')[-1]) for suffix, form in forms(schema) if '$ref' in form]
            for suffix, definition in objects[-1:]:
                is_expanded = path + suffix in homes.setdefault(definition, [path + suffix])
                if is_expanded:
                    pending.append((f'{path}{suffix}.', root['$defs'][definition]))
            if not is_expanded or len(objects) < len(forms(schema)):
                keys.append(key_of(path, schema))
    return keys


def option_keys(squall: str) -> list[Key]:
    def output(*arguments: str) -> str:
        return subprocess.run([squall, *arguments], check=True, capture_output=True, text=True).stdout

    keys = []
    for model in re.findall(r'^[a-z][a-z-]*', output('list', 'models'), re.M):
        keys.append(Key(f'model.{model}.{DISK}', None, [{'write': '1ms', 'fsync': '3ms'}]))
        for name, kind, text in re.findall(r'^options\.([\w.]+): (.*)\n((?: .*\n)*)',
                                           output('explain', f'model.{model}'), re.M):
            found = re.search(r'^ +default: (.*)', text, re.M)
            default = found[1] if found else ''
            if kind.startswith('one of '):
                keys.append(Key(f'model.{model}.{name}', default, kind[len('one of '):].split(', ')))
            else:
                keys.append(Key(f'model.{model}.{name}', yaml.safe_load(default), values_like([default])))
    return keys
