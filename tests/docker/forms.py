# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the keys, and the forms of keys, that no project uses.

A path is written as in map_keys.def, after its section. `[]` stands for the items of a list. A form is `scalar`, `list`
or `map`. The forms come from the JSON schema in Compose's executable, which has them for all keys, also for those that
squall does not apply yet."""
import json
import re
from pathlib import Path
from typing import Iterator

HERE = Path(__file__).resolve().parent
TABLE = HERE.parents[1] / 'sim/input/compose/map_keys.def'
RECORDING = HERE / 'recorded/compose-schema.json'
SECTIONS = ('services', 'networks', 'volumes', 'configs', 'secrets')
OF_TYPE = {'array': 'list', 'object': 'map', 'null': None}
NAMED = ('services.networks', 'services.depends_on')  # maps whose keys the user chooses
Use = tuple[str, str]  # a path and its form


def of_schema(executable: Path) -> dict[str, str]:
    """The paths that have several forms."""
    data = executable.read_bytes()
    start = data.rindex(b'{', 0, data.index(b'"$id": "compose_spec.json"'))
    schema = json.JSONDecoder().raw_decode(data[start:start + 2**20].decode(errors='replace'))[0]

    def walk(node: dict, path: str) -> Iterator[Use]:
        if '$ref' in node:
            _, group, name = node['$ref'].split('/')
            yield from walk(schema[group][name], path)
        for choice in node.get('oneOf', []):
            yield from walk(choice, path)
        types = node.get('type', [])
        yield from ((path, OF_TYPE.get(kind, 'scalar')) for kind in ([types] if isinstance(types, str) else types))
        for key, child in node.get('properties', {}).items():
            yield from walk(child, f'{path}.{key}')
        for child in node.get('patternProperties', {}).values():
            yield from walk(child, path if path in SECTIONS else f'{path}.*')
        if 'items' in node:
            yield from walk(node['items'], f'{path}[]')

    forms: dict[str, set[str]] = {}
    for section in SECTIONS:
        for path, form in walk(schema['properties'][section], section):
            forms.setdefault(path, set()).update({form} - {None})
    return {path: ' '.join(sorted(own)) for path, own in forms.items() if len(own) > 1}


def uses(value: object, path: str) -> Iterator[Use]:
    yield path, {list: 'list', dict: 'map'}.get(type(value), 'scalar')
    if isinstance(value, list):
        for item in value:
            yield from uses(item, f'{path}[]')
    elif isinstance(value, dict):
        for key, item in value.items():
            yield from uses(item, f'{path}.{"*" if path in NAMED else key}')


def uses_of(model: dict, facts: dict[str, str]) -> set[Use]:
    """A service counts only if it has printed a fact on Docker."""
    heard = {fact.partition('/')[0] for fact in facts}
    return {use for section in SECTIONS for name, value in model.get(section, {}).items()
            if section != 'services' or name in heard for use in uses(value, section)}


def promised(table: str) -> Iterator[str]:
    """The paths of the applied and harmless keys."""
    sections: tuple[str, ...] = ()
    for macro, name, support in re.findall(r'^COMPOSE_(SECTION|KEY)\("(.*?)", (\w*)', table, re.M):
        if macro == 'SECTION':
            sections = (name, 'secrets') if name == 'configs' else (name,)
        elif support in ('APPLIED', 'HARMLESS'):
            # Compose's schema gives secrets no `content`.
            yield from (f'{section}.{name}' for section in sections if (section, name) != ('secrets', 'content'))


def missing(key: str, used: set[Use], forms: dict[str, str]) -> list[str]:
    """What the projects lack: the key itself, or a form of it or of a key above it."""
    lacks = [] if any(path.replace('[]', '') == key for path, _ in used) else [key]
    return lacks + [f'{path} as a {form}' for path, own in forms.items() for form in own.split()
                    if f'{key}.'.startswith(path.replace('[]', '') + '.') and (path, form) not in used]
