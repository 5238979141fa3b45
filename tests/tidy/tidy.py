"""Layers, symbols, sizes and lints, as a test."""

import os
import re
import subprocess
import sys

import layers
import lint
import wording

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import report  # noqa: E402

LINE_LENGTH = 100
FUNCTION_LENGTH = 70
FILE_LENGTH = 850

# Symbols that engine and models must not ask the system for. interpose.c answers them, so it is left out.
BANNED = re.compile(
    r'^(clock_gettime|gettimeofday|time|getrandom|getentropy|random|rand|srand|drand48|lrand48|nanosleep|usleep|sleep|'
    r'getenv|secure_getenv|setlocale|pthread_create|localtime|localtime_r|gmtime|exp|log|log2|log10|pow|sin|cos|'
    r'log1p|expm1|exp2|gsl_ran_.*|qsort|system|popen|strtod|setenv|putenv)(@.*)?$')
# Where a program is that a node will run is a question to the system, before anything runs.
# The directory of gdb's socket has no effect on a run.
ASKED = {('sim/process/host/requires.o', 'getenv'), ('sim/process/debug/remote.o', 'getenv')}
SYMBOL_LAYERS = ['sim/', 'sim/run.', 'sim/base/', 'sim/spec/', 'models/']
# Calls that create, change or replace a file of the host. Commands use sim/base/outfile.h instead.
WRITES = re.compile(
    r'\b(?:fopen|freopen)\((?![^;]*?,\s*"r[be]*"\s*[,)])|\b(?:O_WRONLY|O_RDWR|O_CREAT|O_TRUNC|O_APPEND)\b|'
    r'(?<![\w>.])(?:creat|truncate|rename|renameat2?)\(')
# The engine and the models use these names for simulated disks.
WRITES_SIMULATED = ('sim/core/', 'sim/host/', 'sim/client/', 'sim/fault/', 'sim/process/', 'sim/include/', 'models/')
# Exceptions: the file, the calls that it may use, and why.
WRITERS = {
    'sim/base/outfile.c': r'.*',  # the implementation
    'sim/campaign/folder.c': r'O_RDWR|O_CREAT',  # the empty lock file
    'sim/cli/doctor/cmd_doctor.c': r'O_WRONLY|O_CREAT|O_TRUNC',  # its own temporary directory
    'sim/debug/disk_history.c': r'rename\(',  # a finished directory, which replaces at most an empty one
    'sim/debug/copy_files.c': r'O_WRONLY|O_CREAT',  # with O_EXCL, so it replaces nothing
    'sim/image/run_bundle_read.c': r'O_WRONLY|O_CREAT',  # with O_EXCL, in its own temporary directory
    'sim/cache/cache.c': r'O_RDWR|O_CREAT',  # the empty lock file
    'analysis/results/freeze.c': r'O_WRONLY|O_CREAT',  # a private copy of a results file
    'sim/cli/doctor/doctor_host.c': r'O_WRONLY|O_RDWR|O_CREAT',  # doctor's temporary directory and id maps
    'reports/outputs.c': r'fopen\(',  # appends to GITHUB_STEP_SUMMARY
    'reports/plot/draw.c': r'renameat\(',  # a plot that gnuplot wrote
}
PROTOCOLS = 'sim/spec/protocols.def'
WORDS = re.compile(r'\b(TODO|FIXME|XXX)\b')


def files():
    out = subprocess.run(['git', 'ls-files', '-co', '--exclude-standard', '*.c', '*.h'], check=True,
                         capture_output=True, text=True).stdout
    return [name for name in out.split() if os.path.exists(name) and not name.startswith('tests/')]


def check_protocols(texts):
    """Outside sim/process/protocol/, the model names no client protocol and includes only the interface."""
    protocols = re.findall(r'^PROTOCOL\(\w+, +(\w+),', open(PROTOCOLS, encoding='utf-8').read(), re.M)
    if not protocols:
        yield f'{PROTOCOLS}: no protocol found'
    # "none" and "client" are also ordinary words, and redis-server is a program.
    # The kubelet uses the HTTP client for every protocol.
    words = '|'.join(f'protocol_{word}' if word in ('none', 'client') else word for word in protocols)
    named = re.compile(rf'(?<![a-z])(?:{words})(?![a-z]|-server)|protocol/(?!protocol\.h|kubelet\.h)\w+\.h', re.I)
    for name, text in texts.items():
        if name.startswith('sim/process/') and not name.startswith('sim/process/protocol/'):
            for number, line in enumerate(text.split('\n'), 1):
                for found in named.findall(line):
                    yield f'{name}:{number}: names {found}: use struct protocol_ops'


def check_program_options(name: str, text: str) -> list[str]:
    """Only the parser finds a program's options by name or in the plugin interface. Others read struct spec_program."""
    if name.startswith(('sim/input/', 'sim/spec/program.')):
        return []
    pattern = r'spec_program_options\[|spec_program_fields|SPEC_ROW_'
    if name.startswith(('sim/process/', 'sim/host/program/', 'sim/worker/setup/', 'sim/worker/software/')):
        pattern += r'|struct sq_value|\b(?:env|group|part|model)(?:->|\.)options\b'
    return [f'{name}:{number}: {found[0]}: read the option from struct spec_program'
            for number, line in enumerate(text.split('\n'), 1) if (found := re.search(pattern, line))]


def check_failures(texts: dict[str, str]) -> list[str]:
    """A caller must not overlook that a function has failed. The functions that set an error always return false."""
    exempt = lint.read(lint.EXEMPT).decode().split()
    unmarked = re.compile(r'^bool (?!err_|store_fail)(\w+)\([^;{]*struct err \*\w*\);', re.M)
    return [f'{name}: {function} can fail, so it needs [[nodiscard]]'
            for name, text in texts.items() if name.endswith('.h') and name not in exempt
            for function in unmarked.findall(text)]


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
    if name.startswith((*WRITES_SIMULATED, 'scenarios/')):
        return
    code = re.sub(r'/\*.*?\*/', lambda comment: '\n' * comment.group().count('\n'), text, flags=re.S)
    lines = code.split('\n')
    for match in WRITES.finditer(code):
        number = code.count('\n', 0, match.start()) + 1
        if '"/dev/null"' not in lines[number - 1] and not re.fullmatch(WRITERS.get(name, ''), match.group()):
            yield f'{name}:{number}: {match.group().rstrip("(")} writes a file: use sim/base/outfile.h'


def check_symbols(build):
    objects = []
    for root, _, names in os.walk(build):
        for name in sorted(names):
            path = os.path.join(root, name)
            source = os.path.relpath(path, build)
            layer = 'sim/' if source.startswith(layers.PROCESS) else layers.layer_of(source, layers.LAYERS)
            if not name.endswith('.o') or layer not in SYMBOL_LAYERS or source.startswith('sim/host/plugin/interpose'):
                continue
            if os.path.exists(source[:-1] + 'c'):  # otherwise it has moved
                objects.append(source)
    out = subprocess.run(['nm', '-A', '-u', *objects], cwd=build, check=True, capture_output=True, text=True).stdout
    for source, symbol in re.findall(r'^(\S+): +U (\S+)$', out, re.M):
        if BANNED.match(symbol) and (source, symbol) not in ASKED:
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
    sources = ('models/', 'sim/process/', 'sim/host/program/operator_compare.c', 'sim/fault/membership.c',
               'sim/host/program/program_values.c')
    said, shown = set(), set()
    constants = dict(re.findall(r'#define (\w+) +("process\.\w+")', texts['sim/spec/check_kind.h']))
    for name, written in {**texts, PROTOCOLS: open(PROTOCOLS, encoding='utf-8').read()}.items():
        if name.startswith((*sources, PROTOCOLS)) and not name.startswith('models/example/'):
            text = re.sub(r'\bSPEC_\w+', lambda word: constants.get(word[0], word[0]), written)
            said |= set(re.findall(r'SQ_NAME_\w+,[\s\\]*' + literal, text))
            shown |= {found for call in showing.findall(text) for found in re.findall(literal, call)}
    for found in sorted(shown - said):
        yield f"{found}: shown, but in no model's names"
    for found in sorted(said - shown):
        yield f'{found}: in the names of a model, but never shown'


def check_headers(names):
    """Each header compiles alone. Those of plugins also compile as C17, which released plugins use."""
    flags = ('-D_GNU_SOURCE', '-fsyntax-only', '-iquote', '.', '-Isim/include', '-x', 'c', 'FILES')
    headers = [name for name in names if name.endswith('.h')]
    own = [((*(('clang-22', *lint.ARM64_FLAGS) if 'aarch64' in name else ('cc',)), '-std=c23', *flags), name)
           for name in headers]
    public = [(('cc', '-std=c17', *flags), name) for name in headers if name.startswith('sim/include/')]
    return lint.run(own + public)


def main():
    build = sys.argv[1]
    names = files()
    texts = {name: open(name, encoding='utf-8').read() for name in names}
    checks = {
        'layers': lambda: [found for name in names for found in layers.check_includes(name, texts[name])] +
        [found for name in names for found in layers.check_cpu(name, texts[name])] + list(check_protocols(texts)) +
        [found for name in names for found in layers.check_reserved(name, texts[name])] +
        [found for name in names for found in layers.check_death_names(name, texts[name])] +
        [found for name in names for found in layers.check_age(name, texts[name])] +
        [found for name in names for found in check_program_options(name, texts[name])] + check_failures(texts),
        'layer-checker': lambda: list(layers.check_checker()),
        'cycles': lambda: list(layers.check_cycles(build, names)),
        'runs': lambda: list(layers.check_runs(build, names)),
        'sizes': lambda: [found for name in names for found in check_sizes(name, texts[name])],
        'writes': lambda: [found for name in names for found in check_writes(name, texts[name])],
        'symbols': lambda: list(check_symbols(build)),
        'top': lambda: list(check_top()),
        'names': lambda: list(check_names(texts)),
        'wording': lambda: list(wording.offences()),
        'headers': lambda: check_headers(names),
        'lints': lambda: lint.offences(build),
    }
    wanted = sys.argv[2:] or list(checks)
    for what in wanted:
        found = checks[what]()
        place = re.match(r'[^\s:]+(:\d+)?(?=:)', found[0]) if found else None
        report.check(not found, '\n'.join(f'{what}: {text}' for text in found), place and place[0])
    return report.finish()


sys.exit(main())
