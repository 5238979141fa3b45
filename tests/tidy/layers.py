"""The architecture (docs/internals/architecture.md) as tables: what each directory may include and call."""

import os
import re
import subprocess

WORKER = ['sim/base/', 'sim/spec/', 'sim/core/', 'sim/client/', 'sim/host/', 'sim/fault/', 'sim/input/', 'sim/run.h',
          'sim/cache/', 'sim/image/', 'sim/worker/', 'analysis/', 'models/models.h', 'sim/include/']
CAMPAIGN = [*WORKER, 'sim/campaign/', 'reports/report.h']
IMPORT = ['sim/base/', 'sim/spec/', 'sim/input/',
          *(f'sim/import/{name}.h' for name in ('account', 'document', 'draft', 'import', 'kinds', 'outline', 'script',
                                                'iteration', 'survey', 'token'))]
# The directories that evaluate a campaign. Each may include only those before it.
PHASES = [f'analysis/{name}/' for name in ('outcome', 'figures', 'claims', 'doubt', 'tables', 'answer', 'evaluate')]
DECIDING = ('analysis/claims/', 'analysis/doubt/', 'analysis/evaluate/')
ANALYSIS = ['sim/base/', 'sim/spec/', 'sim/fault/fleet.h', 'sim/include/',
            *(f'analysis/{name}/' for name in ('check', 'fleet', 'history', 'measure', 'metastability', 'recovery',
                                               'results', 'run', 'statistics', 'story', 'theory'))]
# Formats show what was decided, so they cannot reach the code that decides.
REPORTS = ['sim/base/', 'sim/spec/', *(phase for phase in PHASES if phase not in DECIDING),
           *(f'analysis/{name}/' for name in ('fleet', 'metastability', 'results', 'run', 'statistics', 'story'))]
# Files (by prefix, the longest wins) and the prefixes of the files that they may include.
LAYERS = {
    'sim/include/': ['sim/include/squall.h'],
    'sim/base/': ['sim/base/'],
    'sim/spec/': ['sim/base/', 'sim/spec/', 'sim/include/squall.h'],
    'sim/spec/coordination.h': ['sim/spec/', 'sim/include/squall_check.h'],  # for struct sq_operation
    'sim/spec/status.h': ['sim/base/', 'sim/spec/', 'sim/include/squall_check.h'],  # likewise
    'sim/spec/operation_kind.h': ['sim/base/', 'sim/include/squall_check.h'],  # likewise
    'sim/input/': ['sim/base/', 'sim/spec/', 'sim/input/', 'sim/include/squall.h'],
    'sim/': ['sim/base/', 'sim/spec/run.h', 'sim/spec/program_paths.h',
             'sim/spec/client.h', 'sim/spec/fault', 'sim/spec/fleet.h',
             'sim/spec/http.h', 'sim/spec/http_aws.h', 'sim/spec/request_flow.h', 'sim/spec/operation_kind.h',
             'sim/spec/status.h', 'sim/spec/verdict.h', 'sim/spec/outage_test.h', 'sim/spec/hop_call.h',
             'sim/spec/judging.h', 'sim/spec/threshold.h', 'sim/spec/model.h', 'sim/spec/program.h',
             'sim/spec/lookup.h', 'sim/spec/http_session.h', 'sim/spec/reached.h', 'sim/spec/step.h',
             'sim/spec/cluster.h', 'sim/spec/node_names.h', 'sim/spec/lifecycle.h', 'sim/spec/traffic.h',
             'sim/spec/readiness.h', 'sim/spec/part.h', 'sim/spec/computation.h', 'sim/spec/outage.h',
             'sim/spec/cpu_quota.h', 'sim/spec/pod.h', 'sim/spec/controller.h', 'sim/spec/program_pod.h',
             'sim/spec/client_group.h', 'sim/spec/coordination.h', 'sim/spec/dns.h', 'sim/spec/service.h',
             'sim/spec/mix.h', 'sim/spec/templates.h', 'sim/spec/interference.', 'sim/image/pack.h',
             'sim/spec/check_kind.h', 'sim/spec/cpu_cost.h', 'sim/spec/group_title.h', 'sim/spec/site.h',
             'sim/spec/replicas.h', 'sim/spec/replica_report.h', 'sim/spec/work_log.h', 'sim/spec/operations.h',
             'sim/spec/cause_note.h', 'sim/migrate/plugin.h',
             'sim/core/', 'sim/client/', 'sim/host/', 'sim/fault/', 'sim/include/'],
    'sim/run.': ['sim/spec/outage_test.h',
                 'sim/spec/cluster.h',
                 'sim/run.h', 'sim/base/', 'sim/core/', 'sim/client/', 'sim/host/', 'sim/fault/'],
    'sim/cache/': ['sim/base/', 'sim/cache/'],
    'sim/image/': ['sim/base/', 'sim/cache/', 'sim/image/'],
    'sim/process/': [],  # see PARTS
    'sim/process/host/images.c': ['sim/base/', 'sim/image/', 'sim/process/host/', 'models/models.h',
                                  'sim/spec/program.h', 'sim/process/shm/shm_device.h'],
    'sim/migrate/': ['sim/base/', 'sim/spec/', 'sim/input/', 'sim/migrate/', 'sim/image/run_bundle.h', 'sim/include/',
                     'analysis/results/', 'analysis/run/', 'analysis/check/signature.h'],
    'sim/worker/': WORKER,
    'sim/campaign/': CAMPAIGN,
    'sim/search/': [*CAMPAIGN, 'sim/search/'],
    'sim/debug/': [*CAMPAIGN, 'sim/debug/'],
    'sim/import/': IMPORT,
    'sim/import/import.c': [*IMPORT, 'sim/import/tools/columns.h'],  # to explain an unknown table
    'sim/import/tools/': [*IMPORT, 'sim/import/tools/'],
    'sim/import/web/': [*IMPORT, 'sim/import/web/', 'sim/client/capture.h', 'sim/client/cookies.h',
                        'sim/client/html.h'],
    'sim/import/deployment/': [*IMPORT, 'sim/import/web/', 'sim/import/deployment/'],
    'sim/cli/': ['sim/', 'analysis/', 'reports/', 'models/models.h', 'sim/include/'],
    'models/': ['sim/include/squall.h', 'models/'],
    'models/example/': ['sim/include/'],
    'models/example/highest.c': ['models/merging/merge/merge.h', 'models/models.h'],  # built with merging/branch
    'analysis/run/result.': ['sim/base/', 'sim/spec/', 'analysis/run/result.', 'sim/include/'],
    'analysis/statistics/statistics.': ['sim/base/', 'analysis/statistics/statistics.h'],
    'analysis/recovery/': ['sim/base/', 'sim/spec/', 'analysis/recovery/', 'analysis/run/result.h',
                           'analysis/run/window_sum.h', 'sim/include/'],
    'analysis/measure/': ['sim/base/', 'sim/spec/', 'analysis/measure/', 'analysis/recovery/', 'analysis/run/result.h',
                          'analysis/statistics/statistics.h', 'sim/include/'],
    'analysis/history/': ['sim/base/', 'sim/spec/', 'analysis/history/', 'sim/include/'],
    'analysis/check/': ['sim/base/', 'sim/spec/', 'analysis/check/', 'analysis/history/', 'analysis/measure/',
                        'analysis/recovery/fault_span.h', 'analysis/run/result.h', 'sim/include/'],
    # It reads the stored scenario.
    'analysis/fleet/savings.c': ['sim/base/', 'sim/spec/', 'analysis/fleet/', 'sim/input/yaml.h'],
    'analysis/results/results.c': [*ANALYSIS, 'sim/migrate/migrate.h'],
    'analysis/': ANALYSIS,
    'reports/text/': [*REPORTS, 'analysis/measure/', 'reports/text/'],
    'reports/': [*REPORTS, 'reports/'],
}
for position, phase in enumerate(PHASES):
    LAYERS[phase] = ANALYSIS + [other for other in PHASES[:position + 1] if phase in DECIDING or other not in DECIDING]
# Code that cannot change a stored run. The long tests keep their runs when it changes (tests/runner/covered.py).
AFTER_RUNS = ('sim/cli/', 'sim/debug/', 'sim/import/', 'sim/search/', 'reports/', *PHASES,
              *(f'sim/campaign/{name}.' for name in ('baseline_load', 'shard_merge', 'stored')))
# These files in those directories can: they decide which controls a seed gets, and when a campaign has enough seeds.
USED_BY_RUNS = ('analysis/doubt/speed_question.',
                *(f'analysis/outcome/{name}.' for name in ('action_nouns', 'asked', 'status')),
                *(f'analysis/figures/{name}' for name in ('compare', 'crossing', 'gate', 'tally_load', 'threshold_')))
# A campaign calls these to show the runs that it has stored.
EVALUATORS = {'downtime_brief', 'outcome_has_story', 'points_judge', 'report_write'}
# Headers of libraries, and the only places that may include them.
LIBRARIES = {
    'yaml.h': ['sim/input/', 'reports/html/canonical.c'],
    'sqlite3.h': ['analysis/', 'models/sqlite/', 'models/raft/', 'models/primary-backup/', 'scenarios/'],
    'gsl/': ['analysis/'],
    'raft.h': ['models/raft/'],
    'raft/': ['models/raft/'],
    'xxhash.h': ['sim/base/', 'sim/process/preload/core/dispatch.c'],
    'gumbo.h': ['sim/client/html.h'],
    'unistr.h': ['sim/base/', 'analysis/history/edn.c'],
    'uniwidth.h': ['sim/base/text.c'],
    'http_parser.h': ['sim/process/protocol/http.c', 'sim/process/protocol/http_upgrade.c', 'sim/import/web/web.c'],
    'archive': ['sim/image/'],
    'openssl/': ['sim/process/host/net/libssl.h'],
    'elfutils/': ['sim/process/host/stack/elfutils.h'],
    'nettle/': ['sim/base/certificate.c', 'sim/base/sha256_sum.', 'sim/process/protocol/postgres_login.c',
                'models/merging/objects/repository.c'],
    'argp.h': ['sim/cli/'],
    'dlfcn.h': ['models/raft/heap.c', 'sim/base/library.c',
                'sim/host/plugin/plugin.c', 'sim/host/plugin/interpose_stream.c', 'sim/worker/software/code_hash.c',
                'sim/worker/crash/symbol.c', 'sim/worker/function_coverage.c'],
    'math.h': ['analysis/', 'reports/'],
    'pthread.h': ['sim/host/plugin/interpose_wait.c', 'sim/host/plugin/interpose_thread.c'],
    'threads.h': [],
}
# The parts of sim/process, and the parts that each may use. check_order proves that they form no cycle.
PROCESS = 'sim/process/'
PARTS = {
    'shm/': [],
    'arch/': ['shm/'],
    'host/': ['shm/', 'arch/'],
    'debug/': ['shm/', 'arch/', 'host/'],
    'deploy/': ['shm/', 'host/'],
    'protocol/': ['shm/', 'host/', 'deploy/'],
    'model.c': ['shm/', 'arch/', 'host/', 'deploy/', 'protocol/'],
    'omitted.c': ['debug/', 'host/'],
    'voidstar/': ['arch/'],
    'loader/': ['shm/', 'arch/'],
    'preload/core/': ['shm/', 'arch/', 'loader/'],
    'preload/fs/': ['shm/', 'arch/', 'loader/', 'preload/core/'],
    'preload/async/': ['shm/', 'arch/', 'loader/', 'preload/core/'],
    'preload/net/': ['shm/', 'arch/', 'loader/', 'preload/core/', 'preload/fs/'],
}
ENGINE = ['sim/base/', 'sim/spec/step.h', 'sim/spec/program', 'sim/spec/protocols.def', 'sim/spec/readiness.h',
          'sim/spec/interference.', 'sim/spec/templates.h', 'sim/spec/ulimit.h', 'sim/spec/sysctl.',
          'sim/spec/replicas.h', 'sim/spec/check_kind.h',
          'sim/host/', 'models/models.h', 'sim/spec/http.h', 'sim/image/pack.h', 'sim/include/squall.h']
SHARED = ['sim/spec/step.h', 'sim/spec/program_cost.', 'sim/spec/cpu_quota.h', 'sim/spec/sysctl.',
          'sim/host/fs/fs_call.h', 'sim/host/fs/credentials.h',  # with programs
          'sim/host/program/assertions_names.h', 'sim/host/fs/host_status.h', 'sim/base/node_address.h',
          'sim/base/rooted_path.h', 'sim/base/fixed_path.h', 'sim/host/fs/fs_guard.h', 'sim/base/cpu_segment.h',
          'sim/base/virtual_cpu.', 'sim/image/pack.h',
          'sim/host/program/short_io.h', 'sim/host/program/watchdog.h']
for part, used in PARTS.items():
    is_in_program = part.startswith(('shm/', 'arch/', 'loader/', 'preload/', 'voidstar/'))
    outside = SHARED if is_in_program else ENGINE
    LAYERS[PROCESS + part] = [PROCESS + name for name in (part, *used)] + outside
LAYERS[PROCESS + 'protocol/'].append('sim/client/session.h')
LAYERS[PROCESS + 'omitted.c'].append('sim/image/run_bundle.h')  # it stands in for sim/image too
# A part may reach a higher one only through these: a table of handlers or operations, or a function that each
# executable defines for itself.
CALLBACKS = re.compile(r'sys_\w+|\w+_ops|shm_assert_failed|loader_main')
CPU_SPECIFIC = re.compile(r'\bREG_[RE][A-Z0-9]{1,2}\b|\bgregs\b|\b(?:EM|AUDIT_ARCH)_X86_64\b|'
                          r'__asm__(?: volatile)?\("[^"]')
# The path from a seed to its verdict: code, the only places that may have it, and what other code does instead.
RUN = 'sim/worker/run/'
RESERVED = [
    # Setup, calibration and the capacity search use a world, but run no seed of the scenario.
    (r'\bworld_reset\b', (RUN, 'sim/run.', 'sim/worker/setup/', 'sim/worker/calibrate/', 'sim/worker/capacity.c'),
     'call seed_run or rerun'),
    (r'\b(?:runner_begin\w*|runner_finish\w*|controls_apply)\b', (RUN,), 'call seed_run or rerun'),
    (r'\bcrash_(?:un)?watch\b', (RUN, 'sim/worker/crash/'), 'call runner_init_watched'),
    # Other structs have a member `verdict` too, so the value or the variable's name must show that this is a run's.
    (r'(?:\.|->)verdict\s*=(?!=)[^;,]*(?<!verdict_name\()\bVERDICT_(?:PASS|FAIL|UNKNOWN|ERROR)\b|'
     r'result(?:\.|->)verdict\s*=(?!=)', ('analysis/run/',), 'call a function of analysis/run/run_verdict.h'),
    (r'\bstruct judging\b', DECIDING, 'read the final claims of `struct outcome`'),
]
# Only the table of checks, the code that makes the names and the readers of old results spell the checks of a death.
DEATH_NAME = re.compile(r"""["'](?:crash:|exit:|process\.runs)""")
DEATH_NAMERS = re.compile(r'sim/spec/check_kind\.h|sim/base/signature\.c|sim/host/env\.c|sim/worker/pool\.c|'
                          r'sim/input/build/\w+_keys\.c|sim/migrate/signature\.c')
# A question about the age of stored data or of a plugin: a probe of its tables, its format's number, or a release.
AGE = re.compile(r'sqlite_(?:schema|master)|pragma_table_info\((?!t\.name)|user_version|\bRESULTS_FORMAT\b|'
                 r"""GLOB '0\.|"0\.\d+\.(?:\*|0[" ])|abi_version\s*[<>]""")
# A model or a check reads the database under test.
AGE_ASKERS = ('sim/migrate/', 'models/', 'analysis/check/', 'sim/worker/machine.h')
QUERY = re.compile(r'\bSELECT\b|\bstruct (?:query|results)\b')


def layer_of(name, table):
    return max((prefix for prefix in table if name.startswith(prefix)), key=len, default='')


def resolve(name, target):
    """The path of an included file from the root. The compiler first looks beside the including file."""
    for directory in (os.path.dirname(name), '.', 'sim/include'):
        path = os.path.normpath(os.path.join(directory, target))
        if os.path.exists(path):
            return path
    return None


def check_includes(name, text):
    layer = layer_of(name, LAYERS)
    for number, line in enumerate(text.split('\n'), 1):
        match = re.match(r'\s*#\s*include\s*([<"])([^>"]+)[>"]', line)
        if not match:
            continue
        target = match[2]
        path = resolve(name, target) if match[1] == '"' else os.path.normpath(os.path.join('sim/include', target))
        if match[1] == '"' or os.path.exists(path):
            if path is None or not path.startswith(tuple(LAYERS[layer])):
                yield f'{name}:{number}: {layer} must not include "{target}"'
        for header, places in LIBRARIES.items():
            if target.startswith(header) and match[1] == '<' and not name.startswith(tuple(places)):
                yield f'{name}:{number}: <{target}> may be included only in {places}'


def check_cpu(name, text):
    if name.startswith(PROCESS) and not name.startswith(PROCESS + 'arch/'):
        for number, line in enumerate(text.split('\n'), 1):
            if CPU_SPECIFIC.search(line):
                yield f'{name}:{number}: registers and assembly belong in {PROCESS}arch/'


def check_reserved(name, text):
    code = re.sub(r'"(?:\\.|[^"\\\n])*"|/\*.*?\*/', lambda skipped: '\n' * skipped[0].count('\n'), text, flags=re.S)
    for pattern, places, remedy in RESERVED:
        for match in () if name.startswith(places) else re.finditer(pattern, code):
            number = code.count('\n', 0, match.start()) + 1
            yield f'{name}:{number}: `{match[0]}` belongs in {places[0]}: {remedy}'
    for match in QUERY.finditer(text) if name.startswith('analysis/answer/') else ():
        number = text.count('\n', 0, match.start()) + 1
        yield f'{name}:{number}: the answer reads no results: load a figure in analysis/figures/'


def without_comments(text):
    return re.sub(r'("(?:\\.|[^"\\\n])*")|/\*.*?\*/', lambda found: found[1] or '\n' * found[0].count('\n'), text,
                  flags=re.S)


def check_age(name, text):
    code = without_comments(text)
    for match in () if name.startswith(AGE_ASKERS) else AGE.finditer(code):
        number = code.count('\n', 0, match.start()) + 1
        yield f'{name}:{number}: `{match[0]}` asks how old stored data is: add a step to sim/migrate/'


def check_death_names(name, text):
    code = without_comments(text)
    for match in () if DEATH_NAMERS.fullmatch(name) else DEATH_NAME.finditer(code):
        number = code.count('\n', 0, match.start()) + 1
        yield f'{name}:{number}: {match[0]} names a check: use a trait or constant of sim/spec/check_kind.h'


def check_order(parts):
    """A part may use only parts that are listed before it."""
    names = list(parts)
    for index, part in enumerate(names):
        for later in sorted(set(parts[part]) - set(names[:index])):
            yield f'{PROCESS}{part}: uses {later}, which may form a cycle'


def check_calls(symbols):
    """`symbols` has (source, symbol, is_defined) for one executable. A shared header can hide a call from the
    check of includes."""
    owners = {symbol: layer_of(source[len(PROCESS):], PARTS) for source, symbol, is_defined in symbols
              if is_defined and source != PROCESS + 'loader/string.c'}  # that file stands in for libc
    for source, symbol, is_defined in symbols:
        part = layer_of(source[len(PROCESS):], PARTS)
        owner = owners.get(symbol, part)
        if not is_defined and owner not in (part, *PARTS[part]) and not CALLBACKS.fullmatch(symbol):
            yield f'{source}: {part} must not use {symbol} of {owner}'


def symbols_of(directory, names):
    """The hidden symbols of the objects in a build directory."""
    sources = {os.path.join(directory, name[:-1] + 'o'): name for name in names
               if name.startswith(PROCESS) and name.endswith('.c')}
    for path, source in sources.items():
        if os.path.exists(path):
            table = subprocess.run(['readelf', '-sW', path], check=True, capture_output=True, text=True).stdout
            for visibility, section, symbol in re.findall(r' GLOBAL +(\w+) +(\w+) (\S+)$', table, re.M):
                if section == 'UND' or visibility == 'HIDDEN':
                    yield source, symbol, section != 'UND'


def check_cycles(build, names):
    yield from check_order(PARTS)
    has_programs = not os.path.exists(f'{build}/{PROCESS}omitted.o') or os.path.exists(f'{build}/squall-load')
    for directory in (build, build + '/preload') if has_programs else (build,):
        symbols = list(symbols_of(directory, names))
        if not any(is_defined for _, _, is_defined in symbols):
            yield f'{directory}: has no objects of {PROCESS} to check'
        yield from check_calls(symbols)


def can_change_run(name):
    is_in_squall = name.startswith(('sim/', 'models/', 'analysis/', 'reports/'))
    return is_in_squall and (name.startswith(USED_BY_RUNS) or not name.startswith(AFTER_RUNS))


def check_run_calls(symbols):
    """`symbols` has (source, symbol, is_defined). Code that can change a run must use no other code."""
    owners = {symbol: source for source, symbol, is_defined in symbols if is_defined and not can_change_run(source)}
    for source, symbol, is_defined in symbols:
        if not is_defined and can_change_run(source) and symbol in owners and symbol not in EVALUATORS:
            yield f'{source}: a run must not use {symbol} of {owners[symbol]}. Move it, or add to USED_BY_RUNS'


def check_runs(build, names):
    sources = {name[:-1] + 'o': name for name in names
               if name.endswith('.c') and not name.startswith('tests/') and os.path.exists(f'{build}/{name[:-1]}o')}
    table = subprocess.run(['nm', '-Ag', *sources], cwd=build, check=True, capture_output=True, text=True).stdout
    return check_run_calls([(sources[path], symbol, kind != 'U')
                            for path, kind, symbol in re.findall(r'^([^:]+):.* (\w) (\S+)$', table, re.M)])


def check_checker():
    """Gives the checks above code that they must reject, and code that they must accept."""
    host, tcp = PROCESS + 'host/run.c', PROCESS + 'preload/net/socket.c'
    includes = [
        ('models/quorum/quorum.c', '"../../reports/report.h"', False),
        ('models/quorum/quorum.c', '"../../sim/host/node.h"', False),
        ('models/quorum/quorum.c', '"../shared/../../sim/base/base.h"', False),
        ('models/quorum/quorum.c', '<../host/node.h>', False),
        ('models/quorum/quorum.c', '"missing.h"', False),
        ('models/quorum/quorum.c', '<yaml.h>', False),
        ('models/quorum/quorum.c', '"../plant.h"', True),
        ('analysis/figures/arms.c', '"analysis/claims/judging.h"', False),
        ('analysis/claims/checks.c', '"analysis/doubt/interference.h"', False),
        ('analysis/tables/hops.c', '"analysis/claims/judging.h"', False),
        ('analysis/tables/hops.c', '"analysis/answer/question.h"', False),
        ('analysis/tables/hops.c', '"analysis/figures/figures.h"', True),
        ('analysis/run/judge.c', '"analysis/outcome/outcome.h"', False),
        ('reports/text/text.c', '"analysis/claims/judging.h"', False),
        ('reports/json.c', '"analysis/evaluate/evaluate.h"', False),
        ('sim/base/text.c', '"sim/base/../host/node.h"', False),
        ('sim/import/web/web.c', '"sim/import/deployment/explore.h"', False),
        ('sim/import/tools/k6.c', '"sim/import/web/web.h"', False),
        (host, '"../deploy/log.h"', False),
        (host, '"sim/process/protocol/protocol.h"', False),
        (host, '"sim/host/program/program.h"', True),
        (tcp, '"sim/host/program/program.h"', False),
        (PROCESS + 'preload/core/task.c', '"sim/process/preload/net/socket.h"', False),
    ]
    cases = [(f'{name} with {target}', check_includes(name, f'#include {target}'), is_allowed)
             for name, target, is_allowed in includes]
    log = PROCESS + 'deploy/log.c'
    cases += [
        ('a call from host/ to deploy/', check_calls([(log, 'f', True), (host, 'f', False)]), False),
        ('a call from deploy/ to host/', check_calls([(host, 'f', True), (log, 'f', False)]), True),
        ('a call from a run to a claim', check_run_calls([('analysis/claims/a.c', 'f', True), (host, 'f', False)]),
         False),
        ('a call from a claim to a run', check_run_calls([('analysis/claims/a.c', 'f', False), (host, 'f', True)]),
         True),
        ('a build without objects', check_cycles('missing', [host]), False),
        ('a cycle of parts', check_order({'a/': ['b/'], 'b/': ['a/']}), False),
        ('a register outside arch/', check_cpu(tcp, 'machine->gregs[REG_RAX] = 0;'), False),
    ]
    cases += [(f'{name} with {code}', check_reserved(name, code), is_allowed) for name, code, is_allowed in [
        ('sim/cli/cmd_trace.c', 'world_reset(world, spec, 1, NULL);', False),
        ('sim/cli/cmd_trace.c', '/* after world_reset */', True),
        ('sim/cli/cmd_trace.c', 'crash_watch(&runner, 1);', False),
        ('analysis/tables/hops.c', 'struct judging;', False),
        ('analysis/doubt/notes.c', 'struct judging *judging;', True),
        ('analysis/answer/answer.c', 'ask("SELECT 1");', False),
        ('sim/worker/work.c', 'runner_begin_untested(&request);', False),
        ('sim/worker/capacity.c', 'runner_finish(runner, 0, result);', False),
        (RUN + 'seed_run.c', 'runner_finish(runner, 0, result);', True),
        (RUN + 'seed_run.c', 'own.verdict =\n is_cut ? VERDICT_UNKNOWN : other;', False),
        (RUN + 'seed_run.c', 'result->verdict = other;', False),
        (RUN + 'seed_run.c', 'return result->verdict == VERDICT_PASS;', True),
        ('analysis/run/judge.c', 'result->verdict = VERDICT_FAIL;', True),
    ]]
    cases += [(f'{name} with {code}', check_death_names(name, code), is_allowed) for name, code, is_allowed in [
        ('sim/search/trials.c', 'text_glob("crash:*", check)', False),
        ('sim/search/trials.c', 'strncmp(check, "exit:", 5)', False),
        ('sim/search/trials.c', 'strcmp(check, "process.runs")', False),
        ('sim/search/trials.c', """ask("WHERE invariant='process.runs'")""", False),
        ('sim/search/trials.c', '/* such as "crash:SIGSEGV" */', True),
        ('sim/migrate/signature.c', 'strcmp(check, "process.runs")', True),
    ]]
    cases += [(f'{name} with {code}', check_age(name, code), is_allowed) for name, code, is_allowed in [
        ('reports/data.c', 'ask("SELECT 1 FROM sqlite_master WHERE name=?1")', False),
        ('reports/data.c', 'ask("PRAGMA user_version")', False),
        ('reports/data.c', 'ask("SELECT 1 FROM pragma_table_info(?1)")', False),
        ('reports/data.c', '''ask("SELECT 1 FROM build WHERE version GLOB '0.[0-7].*'")''', False),
        ('reports/data.c', 'text_glob("0.9.*", version)', False),
        ('reports/data.c', 'if (format < RESULTS_FORMAT)', False),
        ('sim/host/env.c', 'if (model->abi_version >= 5)', False),
        ('sim/host/env.c', 'ask("0.0.0.0"); /* user_version */', True),
        ('sim/migrate/results.c', 'ask("PRAGMA user_version")', True),
    ]]
    for title, found, is_allowed in cases:
        if bool(list(found)) == is_allowed:
            yield f'tests/tidy/layers.py: {"rejects" if is_allowed else "accepts"} {title}'
