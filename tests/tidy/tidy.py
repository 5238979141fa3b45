"""Layers, symbols, sizes and lints, as a test. The tables below are the architecture (docs/internals/)."""

import os
import re
import subprocess
import sys

import lint
import wording

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import report  # noqa: E402

LINE_LENGTH = 100
FUNCTION_LENGTH = 70
FILE_LENGTH = 900

WORKER = ['sim/base/', 'sim/spec/', 'sim/core/', 'sim/client/', 'sim/host/', 'sim/fault/', 'sim/input/', 'sim/run.h',
          'sim/worker/', 'analysis/', 'models/models.h', 'squall']
CAMPAIGN = [*WORKER, 'sim/campaign/', 'reports/report.h']
# Files (by prefix, the longest wins) and the prefixes of what they may include with quotes.
LAYERS = {
    'sim/include/': ['squall.h'],
    'sim/base/': ['sim/base/'],
    'sim/spec/': ['sim/base/', 'sim/spec/', 'squall.h'],
    'sim/spec/coordination.h': ['sim/spec/', 'squall_check.h'],  # for struct sq_operation
    'sim/input/': ['sim/base/', 'sim/spec/', 'sim/input/', 'squall.h'],
    'sim/input/lint/effect.c': ['sim/base/', 'sim/spec/', 'sim/input/', 'sim/process/protocol/protocols.def'],
    'sim/': ['sim/base/', 'sim/spec/run.h', 'sim/spec/client.h', 'sim/spec/fault', 'sim/spec/fleet.h',
             'sim/spec/judging.h', 'sim/spec/threshold.h', 'sim/spec/model.h', 'sim/spec/program.h',
             'sim/spec/client_group.h', 'sim/spec/coordination.h', 'sim/spec/mix.h',
             'sim/core/', 'sim/client/', 'sim/host/', 'sim/fault/', 'squall'],
    'sim/run.': ['sim/run.h', 'sim/base/', 'sim/core/', 'sim/client/', 'sim/host/', 'sim/fault/'],
    'sim/process/': ['sim/base/', 'sim/spec/program_cost.', 'sim/host/', 'sim/process/', 'models/models.h', 'squall.h'],
    'sim/worker/': WORKER,
    'sim/campaign/': CAMPAIGN,
    'sim/search/': [*CAMPAIGN, 'sim/search/'],
    'sim/debug/': [*CAMPAIGN, 'sim/debug/'],
    'sim/import/': ['sim/base/', 'sim/spec/', 'sim/input/', 'sim/import/'],
    'sim/cli/': ['sim/', 'analysis/', 'reports/', 'models/models.h', 'squall'],
    'models/': ['squall.h', './'],
    'models/example/': ['squall'],
    'models/example/highest.c': ['../merging/merge/merge.h', '../models.h'],  # built together with models/merging/branch
    'analysis/result.': ['sim/base/', 'sim/spec/', 'analysis/result.', 'squall'],
    'analysis/statistics.': ['sim/base/', 'analysis/statistics.h'],
    'analysis/measure/': ['sim/base/', 'sim/spec/', 'analysis/measure/', 'analysis/result.h', 'analysis/statistics.h',
                          'squall'],
    'analysis/history/': ['sim/base/', 'sim/spec/', 'analysis/history/', 'squall'],
    'analysis/check/': ['sim/base/', 'sim/spec/', 'analysis/check/', 'analysis/history/', 'analysis/measure/',
                        'analysis/result.h', 'squall'],
    'analysis/': ['sim/base/', 'sim/spec/', 'sim/fault/fleet.h', 'analysis/', 'squall'],
    'reports/text/': ['sim/base/', 'sim/spec/', 'analysis/', 'reports/text/'],
    'reports/': ['sim/base/', 'analysis/results/results.h', 'analysis/statistics.h', 'analysis/fleet/estimate.h',
                 'analysis/fleet/estimate_store.h', 'analysis/fleet/fleet_store.h', 'analysis/outcome/compare.h',
                 'analysis/outcome/outcome.h', 'analysis/outcome/downtime.h', 'analysis/outcome/tally_load.h',
                 'analysis/outcome/findings.h', 'analysis/outcome/reach.h',
                 'analysis/story/', 'analysis/tally.h', 'analysis/usage_names.h', 'sim/spec/program.h', 'reports/'],
}
# Headers of libraries, and the only places that may include them.
LIBRARIES = {
    'yaml.h': ['sim/input/', 'reports/html/canonical.c'],
    'sqlite3.h': ['analysis/', 'models/sqlite/', 'models/raft/', 'models/primary-backup/'],
    'gsl/': ['analysis/'],
    'raft.h': ['models/raft/'],
    'raft/': ['models/raft/'],
    'xxhash.h': ['sim/base/', 'sim/process/preload/core/dispatch.c'],
    'sha2.h': ['sim/base/'],
    'http_parser.h': ['sim/process/protocol/http.c'],
    'argp.h': ['sim/cli/'],
    'dlfcn.h': ['models/raft/heap.c',
                'sim/host/plugin/plugin.c', 'sim/host/plugin/interpose_stream.c', 'sim/worker/code_hash.c',
                'sim/worker/symbol.c', 'sim/worker/function_coverage.c', 'sim/process/preload/', 'sim/process/arch/'],
    'math.h': ['analysis/', 'reports/'],
    'pthread.h': ['sim/host/plugin/interpose_wait.c', 'sim/host/plugin/interpose_thread.c', 'sim/process/preload/', 'sim/process/arch/'],
    'threads.h': [],
}
# Symbols that engine and models must not ask the system for. interpose.c answers them, so it is left out.
BANNED = re.compile(
    r'^(clock_gettime|gettimeofday|time|getrandom|getentropy|random|rand|srand|drand48|lrand48|nanosleep|usleep|sleep|'
    r'getenv|secure_getenv|setlocale|pthread_create|localtime|localtime_r|gmtime|exp|log|log2|log10|pow|sin|cos|'
    r'log1p|expm1|exp2|gsl_ran_.*|qsort|system|popen|strtod|setenv|putenv)(@.*)?$')
# Where a program is that a node will run is a question to the system, before anything runs.
ASKED = {('sim/process/host/requires.o', 'getenv')}
SYMBOL_LAYERS = ['sim/', 'sim/run.', 'sim/base/', 'sim/spec/', 'sim/process/', 'models/']
# Calls that create, change or replace a file of the host. Commands use sim/base/outfile.h instead.
WRITES = re.compile(
    r'\b(?:fopen|freopen)\((?![^;]*?,\s*"r[be]*"\s*[,)])|\b(?:O_WRONLY|O_RDWR|O_CREAT|O_TRUNC|O_APPEND)\b|'
    r'(?<![\w>.])(?:creat|truncate|rename|renameat2?)\(')
# The engine and the models use these names for simulated disks.
WRITES_LAYERS = ('sim/base/', 'sim/spec/', 'sim/input/', 'sim/import/', 'sim/campaign/', 'sim/cli/',
                 'analysis/', 'reports/')
# Exceptions: the file, the calls that it may use, and why.
WRITERS = {
    'sim/base/outfile.c': r'.*',  # the implementation
    'sim/campaign/folder.c': r'O_RDWR|O_CREAT',  # the empty lock file
    'sim/cli/cmd_doctor.c': r'O_WRONLY|O_CREAT|O_TRUNC',  # its own temporary directory
    'sim/debug/disk_history.c': r'rename\(',  # a finished directory, which replaces at most an empty one
    'analysis/results/freeze.c': r'O_WRONLY|O_CREAT',  # a private copy of a results file
    'sim/cli/doctor_host.c': r'O_WRONLY|O_RDWR|O_CREAT',  # doctor's temporary directory and id maps
    'reports/outputs.c': r'fopen\(',  # appends to GITHUB_STEP_SUMMARY
    'reports/plot/draw.c': r'renameat\(',  # a plot that gnuplot wrote
}
PROTOCOLS = 'sim/process/protocol/protocols.def'
WORDS = re.compile(r'\b(TODO|FIXME|XXX)\b')


def files():
    out = subprocess.run(['git', 'ls-files', '-co', '--exclude-standard', '*.c', '*.h'], check=True,
                         capture_output=True, text=True).stdout
    return [name for name in out.split() if os.path.exists(name) and not name.startswith('tests/')]


def layer_of(name, table):
    best = ''
    for prefix in table:
        if name.startswith(prefix) and len(prefix) > len(best):
            best = prefix
    return best


def check_includes(name, text):
    layer = layer_of(name, LAYERS)
    for number, line in enumerate(text.split('\n'), 1):
        match = re.match(r'#include "([^"]+)"', line)
        if match:
            target = match.group(1)
            allowed = LAYERS[layer]
            local = './' in allowed and os.path.exists(os.path.join(os.path.dirname(name), target))
            fine = local or any(target.startswith(prefix) for prefix in allowed)
            if not fine:
                yield f'{name}:{number}: {layer} must not include "{target}"'
        match = re.match(r'#include <([^>]+)>', line)
        if match:
            for header, places in LIBRARIES.items():
                if match.group(1).startswith(header) and not any(name.startswith(place) for place in places):
                    yield f'{name}:{number}: <{match.group(1)}> may be included only in {places}'


def check_protocols(texts):
    """Outside sim/process/protocol/, the model names no client protocol and includes only the interface."""
    protocols = re.findall(r'^PROTOCOL\((\w+)\)', open(PROTOCOLS, encoding='utf-8').read(), re.M)
    if not protocols:
        yield f'{PROTOCOLS}: no protocol found'
    # "none" and "client" are also ordinary words, and redis-server is a program.
    words = '|'.join(f'protocol_{word}' if word in ('none', 'client') else word for word in protocols)
    named = re.compile(rf'(?<![a-z])(?:{words})(?![a-z]|-server)|protocol/(?!protocol\.h|protocols\.def)\w+\.h', re.I)
    for name, text in texts.items():
        if name.startswith('sim/process/') and not name.startswith(os.path.dirname(PROTOCOLS)):
            for number, line in enumerate(text.split('\n'), 1):
                for found in named.findall(line):
                    yield f'{name}:{number}: names {found}: use struct protocol_ops'


def check_sizes(name, text):
    length = text.count('\n')
    if length > FILE_LENGTH:
        yield f'{name}: {length} lines: split it by what it does'
    start = 0
    for number, line in enumerate(text.split('\n'), 1):
        if len(line) > LINE_LENGTH:
            yield f'{name}:{number}: {len(line)} columns'
        if WORDS.search(line):
            yield f'{name}:{number}: a note to ourselves'
        if line == '{':
            start = number
        elif line == '}' and start:
            if number - start - 1 > FUNCTION_LENGTH:
                yield f'{name}:{start}: a function of {number - start - 1} lines'
            start = 0


def check_writes(name, text):
    if not name.startswith(WRITES_LAYERS):
        return
    code = re.sub(r'/\*.*?\*/', lambda comment: '\n' * comment.group().count('\n'), text, flags=re.S)
    lines = code.split('\n')
    for match in WRITES.finditer(code):
        number = code.count('\n', 0, match.start()) + 1
        if '"/dev/null"' not in lines[number - 1] and not re.fullmatch(WRITERS.get(name, ''), match.group()):
            yield f'{name}:{number}: {match.group().rstrip("(")} writes a file: use sim/base/outfile.h'


def check_symbols(build):
    for root, _, names in os.walk(build):
        for name in sorted(names):
            path = os.path.join(root, name)
            source = os.path.relpath(path, build)
            if not name.endswith('.o') or layer_of(source, LAYERS) not in SYMBOL_LAYERS or source.startswith('sim/host/plugin/interpose'):
                continue
            out = subprocess.run(['nm', '-u', path], check=True, capture_output=True, text=True).stdout
            for line in out.split('\n'):
                symbol = line.strip()[2:] if line.strip().startswith('U ') else ''
                if symbol and BANNED.match(symbol) and (source, symbol) not in ASKED:
                    yield f'{source}: asks for {symbol}'


def check_top():
    allowed = {'docs', 'sim', 'models', 'scenarios', 'analysis', 'reports', 'tests', 'Makefile', 'README.md', 'LICENSE',
               'CONTRIBUTING.md', 'CHANGELOG.md'}
    out = subprocess.run(['git', 'ls-files'], check=True, capture_output=True, text=True).stdout
    for top in sorted({name.split('/')[0] for name in out.split('\n') if name}):
        if top not in allowed and not top.startswith('.'):
            yield f'{top}: not one of the fixed top-level names'


def check_names(texts):
    """What models show is what they say that they show (sq_model.names)."""
    literal = r'"([a-z-]+\.[a-z-]+|harvest)"'
    showing = re.compile(r'(?:sometimes\(|always\(|SQ_SEE_GAUGE,|SQ_SEE_COUNTER,|\b(?:[a-z]+_)?(?:show|count)\()[^;{]*;')
    said, shown = set(), set()
    said |= set(re.findall(r'SQ_NAME_\w+,\s*' + literal, open(PROTOCOLS, encoding='utf-8').read()))
    for name, text in texts.items():
        if name.startswith(('models/', 'sim/process/', 'sim/host/operator_compare.c')) and not name.startswith('models/example/'):
            said |= set(re.findall(r'SQ_NAME_\w+,[\s\\]*' + literal, text))
            shown |= {found for call in showing.findall(text) for found in re.findall(literal, call)}
    for found in sorted(shown - said):
        yield f"{found}: shown, but in no model's names"
    for found in sorted(said - shown):
        yield f'{found}: in the names of a model, but never shown'


def check_headers(names):
    for name in names:
        if name.endswith('.h'):
            command = ['cc', '-std=c17', '-D_GNU_SOURCE', '-fsyntax-only', '-iquote', '.', '-Isim/include', '-x', 'c', name]
            if subprocess.run(command, capture_output=True).returncode != 0:
                yield f'{name}: does not compile alone'


def main():
    build = sys.argv[1]
    names = files()
    texts = {name: open(name, encoding='utf-8').read() for name in names}
    checks = {
        'layers': lambda: [found for name in names for found in check_includes(name, texts[name])] +
        list(check_protocols(texts)),
        'sizes': lambda: [found for name in names for found in check_sizes(name, texts[name])],
        'writes': lambda: [found for name in names for found in check_writes(name, texts[name])],
        'symbols': lambda: list(check_symbols(build)),
        'top': lambda: list(check_top()),
        'names': lambda: list(check_names(texts)),
        'wording': lambda: list(wording.offences()),
        'headers': lambda: list(check_headers(names)),
        'lints': lambda: lint.offences(build),
    }
    wanted = sys.argv[2:] or list(checks)
    for what in wanted:
        found = checks[what]()
        place = re.match(r'[^\s:]+(:\d+)?(?=:)', found[0]) if found else None
        report.check(not found, '\n'.join(f'{what}: {text}' for text in found), place and place[0])
    return report.finish()


sys.exit(main())
