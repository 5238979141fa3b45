#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests squall's verdicts on programs with real client libraries, and on their broken twins.

Each program is imported from a Compose file, and its server is killed, restarted and partitioned. Its busy connections
are reset too. A program must pass if its work resumes on Linux, and must fail otherwise. If squall cannot parse the
broken hop, it may name it as not tested instead. programs/programs.yml describes how to add a program."""
import argparse
import concurrent.futures
import json
import os
import re
import subprocess
import sys
from pathlib import Path

import yaml

import deployment
import images
import native

sys.path.append(str(deployment.HERE.parent))
import report  # noqa: E402

PASS, FAIL, UNKNOWN = 0, 1, 3
FORMS = ('correct', 'twin')
TRUTH_HEADER = f'''\
# Written by `libraries.py --native`: the seconds from a server's restart to the next work, after an outage of \
{native.OUTAGE_S} s.
# null means that the work had not resumed after {native.WATCHED_S} s.
'''


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('names', nargs='*', metavar='PROGRAM', help='the default is all programs')
    parser.add_argument('--squall', type=os.path.abspath, default=images.ROOT / 'build/release/squall')
    parser.add_argument('--programs', type=Path, default=deployment.HERE / 'programs', metavar='DIRECTORY')
    parser.add_argument('--only', choices=FORMS)
    parser.add_argument('--seeds', type=int, default=1, metavar='N')
    parser.add_argument('--all-cases', action='store_true', help='run every case that import writes')
    parser.add_argument('--as-native', action='store_true', help='only kill the server, for as long as --native does')
    parser.add_argument('--work', type=Path, metavar='DIRECTORY', help='keep the projects and their results here')
    parser.add_argument('--reuse', action='store_true', help='keep the imported scenarios of --work')
    parser.add_argument('--native', action='store_true',
                        help='run on Linux instead, and update truth.yml beside the programs. This needs root, and '
                             '--work must be on the file system of build/')
    options = parser.parse_intermixed_args()
    options.forms = [options.only] if options.only else FORMS
    programs = {program.name: program for program in deployment.read_programs(options.programs)}
    if unknown := set(options.names) - set(programs):
        parser.error(f'unknown programs: {" ".join(sorted(unknown))}. Choose from: {" ".join(programs)}')
    if options.reuse and not options.work:
        parser.error('--reuse needs --work')
    return options, [programs[name] for name in options.names or report.part_of(list(programs))]


def available_projects(programs, work):
    for program in programs:
        try:
            yield program, work / program.name, deployment.write_project(program, work / program.name)
        except images.Unavailable as error:
            report.skip(f'{program.name} was not run', f'its packages are unavailable ({error})')


def call_squall(options, project, *arguments):
    """Returns the completed process and its CPU seconds."""
    before = os.times()
    result = subprocess.run([options.squall, *arguments, '--allow-processes'], cwd=project, capture_output=True,
                            text=True, env=os.environ | {'DOCKER_HOST': 'unix:///dev/null'})
    after = os.times()
    return result, after.children_user + after.children_system - before.children_user - before.children_system


def import_project(options, project, trees):
    """Returns whether the project has a scenario. The twin shares it, because it differs only after a fault."""
    paths = [f'--image-path={images.image(tree)}' for tree in trees.values()]
    if options.reuse and (project / 'scenario.yaml').exists():
        return True
    result, _ = call_squall(options, project, 'import', 'compose.yml', *paths)
    (project / 'import.log').write_text(result.stderr)
    report.check(result.returncode == 0, f'{project.name}: import exited with {result.returncode}\n{result.stderr}')
    if result.returncode == 0:
        (project / 'scenario.yaml').write_text(result.stdout)
    return result.returncode == 0


def names_hop(program, outcome):
    """Returns whether an entry of NOT TESTED names the broken hop."""
    hop = re.compile(rf'\b{program.caller}(/| -> | to ){program.callee}\b')
    return any(claim['kind'] == 'untested' and hop.search(f'{claim["name"]} {claim["observed"]}')
               for claim in outcome['claims'])


def simulate(options, program, project, form, recovers):
    settings = [f'system.compose.variables.BROKEN={int(form == "twin")}']
    if not options.all_cases:
        settings += [f'outages.kill=[{program.callee}]', f'outages.partition=[{program.callee}]', 'faultMix=false',
                     f'outages.restart=[{program.callee}]', 'outages.powerLoss=[]', 'outages.recreate=[]',
                     'outages.freshPowerLoss=false']
    if options.as_native:
        settings += ['outages.partition=[]', 'outages.restart=[]', 'outages.reset=false',
                     f'outages.maxDuration={native.OUTAGE_S}s']
    report.clear(project / form)
    result, cpu_s = call_squall(options, project, 'run', 'scenario.yaml', f'--out={form}', '--format=json', '--jobs=1',
                                f'--seeds=1..{options.seeds}', *(f'--set={setting}' for setting in settings))
    (project / f'{form}.json').write_text(result.stdout)
    if result.returncode not in (PASS, FAIL, UNKNOWN):
        report.check(False, f'{program.name} {form}: squall exited with {result.returncode}\n{result.stderr}')
        return
    document = json.loads(result.stdout)
    outcome, = document['outcomes']
    is_named = names_hop(program, outcome)
    if recovers:
        is_right = result.returncode == PASS
    elif result.returncode == FAIL:
        is_right = any(finding['check'] == 'requests-recover' for finding in outcome['findings'])
    else:
        is_right = is_named and not program.parsed
    row = next((row for row in outcome['outages'] if row['service'] == program.callee), {})
    recovery = f'{row["recovery_s"]:.1f}' if row.get('recovery_s') is not None else row.get('recovery')
    print(program.name, program.version(), form, 'PASS' if recovers else 'FAIL', document['result'],
          'named' if is_named else '-', recovery, f'{cpu_s:.1f}', sep='\t', flush=True)
    defect = f' ({program.defect})' if form == 'twin' else ''
    report.check(is_right and document['status'] == result.returncode,
                 f'{program.name} {form}{defect} got {document["result"]}: {outcome["answer"]["text"]}')


def check_verdicts(options, projects):
    truths = deployment.read_yaml(options.programs / 'truth.yml')
    print('program', 'version', 'form', 'expected', 'verdict', 'not_tested', 'recovery_s', 'cpu_s', sep='\t')
    for program, project, trees in projects:
        truth = truths.get(program.name, {})
        if not truth.keys() >= set(options.forms):
            report.check(False, f'{program.name} is not in truth.yml. Run it with --native')
        elif truth['version'] != program.version():
            report.skip(f'{program.name} was not run',
                        f'it needs another version of {program.library}, {truth["version"]}, or a run with --native')
        elif import_project(options, project, trees):
            for form in options.forms:
                simulate(options, program, project, form, recovers=truth[form] is not None)


def record_truths(options, projects):
    # The runs mostly sleep, so all run at once. The builds come first, because they would delay them.
    projects = list(projects)
    with concurrent.futures.ThreadPoolExecutor(max(1, len(projects) * len(FORMS))) as pool:
        runs = [(program, form, pool.submit(native.measure, program, project, trees, form == 'twin'))
                for program, project, trees in projects for form in options.forms]
    path = options.programs / 'truth.yml'
    truths = deployment.read_yaml(path)
    for program, form, run in runs:
        if run.exception() or (form == 'twin' and run.result() is not None):
            report.check(False, f'{program.name} {form}: {run.exception() or "its work resumed, so it is not broken"}')
            continue
        if truths.get(program.name, {}).get('version') != program.version():
            truths[program.name] = {'library': program.library, 'version': program.version()}
        seconds = truths[program.name][form] = run.result()
        text = 'did not resume' if seconds is None else f'resumed after {seconds} s'
        report.measured(True, f'{program.name} {form}: the work {text}')
    path.write_text(TRUTH_HEADER + yaml.safe_dump(dict(sorted(truths.items())), default_flow_style=None,
                                                  sort_keys=False, width=140))


def main():
    options, programs = parse_arguments()
    os.umask(0o022)  # some servers read their images as `nobody`
    images.CACHE.mkdir(parents=True, exist_ok=True)
    with report.workspace(options.work, images.CACHE) as work:
        projects = available_projects(programs, work)
        (record_truths if options.native else check_verdicts)(options, projects)
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
