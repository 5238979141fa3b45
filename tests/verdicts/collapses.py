#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""The collapse matrix: a system that has collapsed never passes, whatever its scenario asks.

A number decides a system, a temporary trouble, a client and questions. The truth comes from the time series of a much
longer run of the same seed. For example, a server whose requests all still fail 6 minutes after a spike, and which is
healthy without that spike, has collapsed. The laws are:

1. A collapse never passes, and nearly always fails. A timely recovery passes, without a finding about recovery.
2. A check or a threshold turns no other verdict into PASS, unless it explicitly allows the final state.
3. A model, a plugin and a program that behave alike get the same verdict. So do a fault and stages with the same load.
4. A system that keeps relapsing does not pass, and a queue without retries is never metastable.
5. A longer time limit turns no recovery into a failure. A key without a deadline or tolerance changes no recovery time.
"""
import argparse
import collections
import contextlib
import dataclasses
import json
import os
import shlex
import shutil
import sqlite3
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
import overloads  # noqa: E402
import report  # noqa: E402
from verdicts import CROSSED, FAIL, PASS, ROOT, UNKNOWN, VERDICTS, has_programs, parse_numbers, write  # noqa: E402

COLLAPSE, RECOVERY, NEITHER = 'collapse', 'recovery', 'neither'
RELAPSES = 'relapses'  # that recur until the end, and that the short run shows
LATE = 'late'  # a recovery that clearly misses a written deadline
PERIOD_S = 5  # of the time series
WARMUP_S = 5
TAIL_S = 100  # the end of the long run, which shows the final state
COLLAPSED_SHARE_MAX = 0.05  # lower than every drawn threshold, so none of them allows a collapse
SLOW_RECOVERY_S_MAX = 120
MARGIN_S = 10  # between a recovery and a deadline that it clearly meets or misses
ADDED_S = 45  # to the time limit, for law 5
FAILED_PERCENT_MIN = 95
DRAWS_WITH_BOTH_TRUTHS = 15  # so many must include a collapse and a recovery
RECOVERY_FINDINGS = {'metastable', 'permanent', 'degraded', 'unstable', 'did-not-recover', 'recovers',
                     'untested-load', 'untested-request', 'untested-service'}
MISTAKES = {'error': 'runs got no verdict',
            'other-run': 'runs differ from the start of their long run',
            'wrong-pass': 'collapses passed',
            'false-finding': 'timely recoveries got a finding about recovery',
            'false-alarm': 'timely recoveries did not pass',
            'passed-relapses': 'systems with relapses passed',
            'false-loop': 'queues without retries were metastable',
            'limit-differs': 'recoveries did not pass with a longer time limit',
            'time-differs': 'recovery times changed with a key that has no deadline or tolerance',
            'turned-pass': 'questions turned another verdict into PASS',
            'system-differs': 'verdicts differ between a model, a plugin and a program',
            'load-differs': 'verdicts differ between a fault and stages'}

Period = collections.namedtuple('Period', 'start_s offered ok failed latency_ms_p99')


@dataclasses.dataclass
class Run:
    status: int
    objections: list  # the claims that failed or are unknown
    series: list
    fault_ends_s: list  # with None for a fault that never ended, other than the lasting ones
    recovery_ns: int = None


@dataclasses.dataclass
class Truth:
    kind: str
    final_share: float = 0  # of the requests that succeed
    recovery_s: float = None  # from the end of the trouble, rounded up to the end of a period

    def __str__(self):
        return f'{self.kind} {self.recovery_s:.0f}s' if self.kind == RECOVERY else self.kind


@dataclasses.dataclass
class Answer:
    """What squall said to one question about a draw or one of its twins."""
    drawn: overloads.Draw
    question: str
    run: Run
    truth: Truth
    laws: dict = dataclasses.field(default_factory=dict)  # whether each mistake that was possible was made

    def expected(self):
        """COLLAPSE, RECOVERY if that was timely, LATE, RELAPSES or NEITHER."""
        if self.truth.kind != RECOVERY:
            return self.truth.kind
        deadline_s = self.drawn.deadline_s(self.question)
        if self.truth.recovery_s <= (deadline_s - MARGIN_S if deadline_s else SLOW_RECOVERY_S_MAX):
            return RECOVERY
        return LATE if deadline_s and self.truth.recovery_s >= deadline_s + 2 * MARGIN_S else NEITHER

    def findings(self):
        return [claim for claim in self.run.objections if {claim['name'], claim['topic']} & RECOVERY_FINDINGS]

    def is_unsafe(self):
        return any(claim['kind'] == 'check' and claim['status'] == FAIL and claim not in self.findings()
                   for claim in self.run.objections)

    def is_excused(self):
        """A recovery need not pass if the trouble lowered the average too far, or broke the data."""
        return (self.question, self.run.status) == ('threshold', CROSSED) or self.is_unsafe()

    def is_missed_collapse(self):
        return self.expected() == COLLAPSE and self.run.status != FAIL

    def mistakes(self):
        return [name for name, is_made in self.laws.items() if is_made]


def success_share(series):
    return sum(period.ok for period in series) / max(1, sum(period.offered for period in series))


def is_sick(drawn, period):
    """A period is sick if it has a failure, a stall or a response that took as long as the timeout."""
    return period.failed > 0 or 2 * period.ok < period.offered or period.latency_ms_p99 >= drawn.timeout_ms


def sick_until_s(drawn, series):
    return max((period.start_s + PERIOD_S for period in series if is_sick(drawn, period)), default=0)


def find_truth(drawn, long_run, control):
    final_share = success_share([period for period in long_run.series if period.start_s >= overloads.LONG_S - TAIL_S])
    if (not long_run.series or not control.series or None in long_run.fault_ends_s
            or sick_until_s(drawn, control.series) > WARMUP_S):
        return Truth(NEITHER, final_share)
    end_s = max([drawn.end_s, *long_run.fault_ends_s])
    # The short run cannot show a collapse that follows a healthy period.
    if final_share < COLLAPSED_SHARE_MAX and all(is_sick(drawn, period) for period in long_run.series
                                                 if period.start_s >= end_s):
        return Truth(COLLAPSE, final_share)
    healthy_s = sick_until_s(drawn, long_run.series)
    if healthy_s <= overloads.LONG_S - TAIL_S:
        return Truth(RECOVERY, final_share, max(0, healthy_s - end_s))
    shows_relapse = drawn.twist == 'relapse' and end_s + drawn.twist_s <= drawn.steady_s
    return Truth(RELAPSES if shows_relapse else NEITHER, final_share)


def read_results(path):
    """Omits the last period, in which the end of the run fails the in-flight requests."""
    with contextlib.closing(sqlite3.connect(path)) as results:
        series = results.execute(
            'SELECT t_ns / :ns * :s, sum(offered), sum(ok), sum(failed), coalesce(max(p99_ns), 0) / 1e6 '
            'FROM window GROUP BY 1 ORDER BY 1', {'ns': PERIOD_S * 10**9, 's': PERIOD_S}).fetchall()
        ends = results.execute('SELECT end_ns / 1e9 FROM fault WHERE name NOT IN (?, ?) ORDER BY ord',
                               [overloads.LASTING_DELAY['name'], overloads.LOST_FOLLOWER['name']]).fetchall()
        recovery_ns, = results.execute('SELECT recovery_ns FROM run').fetchone()
        return [Period(*row) for row in series[:-1]], [end_s for end_s, in ends], recovery_ns


def simulate(squall, directory, name, drawn, document):
    write(directory / f'{name}.yaml', document)
    if drawn.trouble == 'trace':
        (directory / f'{name}.log').write_text(overloads.access_log(drawn))
    command = [squall, 'run', f'{name}.yaml', '--allow-processes', '--jobs=1', '--recheck=0%', '--keep-series=all',
               f'--out=out/{name}', f'--format=json={name}.json']
    done = subprocess.run(command, cwd=directory, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          env={**os.environ, 'XDG_CACHE_HOME': str(directory.parents[1] / 'tools/cache')})
    (directory / f'{name}.txt').write_text(f'$ {shlex.join(command)}\n{done.stderr}{done.stdout}')
    if done.returncode not in VERDICTS:
        return Run(done.returncode, [], [], [])
    claims = json.loads((directory / f'{name}.json').read_text())['outcomes'][0]['claims']
    return Run(done.returncode, [claim for claim in claims if claim['status'] != PASS],
               *read_results(directory / 'out' / name / 'results.sqlite'))


def ask(squall, directory, drawn, questions):
    """Returns the answers to the questions, with the laws applied that concern one system."""
    def observe(name, own, question='none'):
        document = overloads.scenario(own, question, name)
        # An accepted failure needs no diagnosis.
        document['accept'] = [*document.get('accept', []), 'untested-load: users']
        document['time']['window'] = '1s'
        return simulate(squall, directory, name, own, document)

    directory.mkdir(exist_ok=True)
    prolonged = overloads.prolonged(drawn)
    control, plain = observe('control', overloads.untroubled(prolonged)), observe('long', prolonged)
    answers = {}
    for question in questions:
        long_run = observe(f'long-{question}', prolonged, question) if overloads.changes_run(drawn, question) else plain
        run = simulate(squall, directory, question, drawn, overloads.scenario(drawn, question, question))
        # A few seeds of the mix have one long fault whose times depend on the length of the run.
        is_witness = question != 'faultMix' or run.fault_ends_s == long_run.fault_ends_s
        truth = find_truth(drawn, long_run, control) if is_witness else Truth(NEITHER)
        answer = answers[question] = Answer(drawn, question, run, truth)
        answer.laws['error'] = any(not own.series for own in (run, long_run, control))
        if is_witness and not answer.laws['error']:
            shared = drawn.steady_s // PERIOD_S - 1
            answer.laws['other-run'] = ([period.ok for period in run.series[:shared]]
                                        != [period.ok for period in long_run.series[:shared]])
        apply_truth(answer)
        compare_questions(answer, answers['none'])
    return answers


def apply_truth(answer):
    if answer.expected() == COLLAPSE:
        answer.laws['wrong-pass'] = answer.run.status == PASS
    if answer.expected() == RECOVERY:
        answer.laws['false-finding'] = bool(answer.findings())
        answer.laws['false-alarm'] = answer.run.status != PASS and not answer.is_excused()
    share = answer.drawn.demanded_share(answer.question)
    if answer.expected() == RELAPSES and (share is None or answer.truth.final_share < share):
        answer.laws['passed-relapses'] = answer.run.status == PASS
    if answer.drawn.policy == 'none' and answer.drawn.system in overloads.QUEUES and answer.drawn.twist != 'relapse':
        answer.laws['false-loop'] = any('metastable' in (claim['name'], claim['topic']) for claim in answer.findings())


def compare_questions(answer, unasked):
    """The mix is no check: its kills, for example, can end a collapse."""
    share = answer.drawn.demanded_share(answer.question)
    is_allowed = share is not None and answer.truth.final_share >= share
    if (answer.question not in ('none', 'faultMix') and answer.truth.kind == unasked.truth.kind
            and unasked.run.status != PASS and not is_allowed):
        answer.laws['turned-pass'] = answer.run.status == PASS
    is_neutral = (answer.question in ('safety', 'metastability') and not answer.drawn.deadline_s(answer.question)
                  and not overloads.changes_run(answer.drawn, answer.question))
    if is_neutral and answer.run.status == unasked.run.status == PASS:
        answer.laws['time-differs'] = answer.run.recovery_ns != unasked.run.recovery_ns


def compare_limits(squall, directory, unasked):
    if unasked.truth.kind == RECOVERY and unasked.run.status == PASS:
        longer = overloads.lengthened(unasked.drawn, ADDED_S)
        run = simulate(squall, directory, 'longer', longer, overloads.scenario(longer, 'none', 'longer'))
        unasked.laws['limit-differs'] = run.status != PASS


def compare_twins(answer, twin):
    """The twins' averages can lie on both sides of a threshold, and only some of them keep their data in a kill."""
    if answer.expected() == twin.expected() != NEITHER and not any(
            own.is_unsafe() or (own.is_excused() and own.expected() != COLLAPSE) for own in (answer, twin)):
        law = 'load-differs' if answer.drawn.system == twin.drawn.system else 'system-differs'
        twin.laws[law] = answer.run.status != twin.run.status


def label(drawn):
    return f'{drawn.system}-{drawn.trouble}'


def examine(squall, directory, drawn):
    """Returns the draw's answers, and then those of each twin."""
    report.clear(directory)
    answers = ask(squall, directory / label(drawn), drawn, drawn.questions)
    compare_limits(squall, directory / label(drawn), answers['none'])
    # The mix draws other faults for another system.
    shared = [question for question in drawn.questions if question != 'faultMix']
    twins = [ask(squall, directory / label(twin), twin, shared) for twin in drawn.twins()]
    for twin in twins:
        for question in shared:
            compare_twins(answers[question], twin[question])
    return [list(own.values()) for own in (answers, *twins)]


def build(tools):
    tools.mkdir(exist_ok=True)
    compiler = ['cc', '-std=c23', '-D_GNU_SOURCE', '-Isim/include', '-O1', '-s']
    for command in ([*compiler, '-static', '-o', tools / 'queue', 'tests/verdicts/queue_program.c'],
                    [*compiler, '-shared', '-fPIC', '-o', tools / 'queue.so', 'tests/verdicts/queue_plugin.c']):
        done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
        if done.returncode:
            sys.exit(done.stderr)


def describe(drawn):
    traits = ['ramp'] if drawn.ramps_down else []
    traits += [drawn.twist] if drawn.twist else []
    if drawn.lasting_delay_s is not None:
        traits.append(f'1ms@{drawn.lasting_delay_s}')
    times = f'{drawn.at_s}..{drawn.end_s}/{drawn.limit_s}s'
    return f'{drawn.number:4} {drawn.system:14} {drawn.trouble:6} {times:11} {drawn.policy:7} {" ".join(traits):11}'


def describe_answers(answers):
    words = [f'{answers[0].truth}:']
    for answer in answers:
        own_truth = f'({answer.truth})' if overloads.changes_run(answer.drawn, answer.question) else ''
        words += [f'{answer.question}{own_truth}={answer.run.status}', *map(str.upper, answer.mistakes())]
    return ' '.join(words)


def print_matrix(answers):
    print(f'\n{"":14}{"collapses that":>45} | timely recoveries that')
    print(f'{"question":14}{"fail":>9}{"unknown":>9}{"cross":>9}{"pass":>9}{"other":>9} |{"pass":>12}{"excused":>9}')
    for question in (*overloads.QUESTIONS, 'all'):
        own = [answer for answer in answers if question in (answer.question, 'all')]
        counts = collections.Counter(answer.run.status if answer.run.status in VERDICTS else 'other'
                                     for answer in own if answer.expected() == COLLAPSE)
        timely = [answer for answer in own if answer.expected() == RECOVERY]
        passed = f'{sum(answer.run.status == PASS for answer in timely)} of {len(timely)}'
        print(f'{question:14}{"".join(f"{counts[column]:9}" for column in (FAIL, UNKNOWN, CROSSED, PASS, "other"))} |'
              f'{passed:>12}{sum(answer.is_excused() for answer in timely):9}')
    draws = [answer for answer in answers if answer.question == 'none']
    print()
    for kind in (COLLAPSE, RECOVERY, RELAPSES, NEITHER):
        own = [answer.drawn for answer in draws if answer.truth.kind == kind]
        print(f'{kind}: {len(own)} draws')
        for names, values in ((overloads.SYSTEMS, [drawn.system for drawn in own]),
                              (overloads.TROUBLES, [drawn.trouble for drawn in own])):
            print('   ', ', '.join(f'{name} {values.count(name)}' for name in names))
    print()


def check_laws(answers):
    def limit(text, among, wrong, percent_max=0):
        numbers = ','.join(map(str, sorted({answer.drawn.number for answer in wrong})))
        if among:
            report.measured(100 * len(wrong) <= percent_max * len(among),
                            f'{len(wrong)} of {len(among)} {text} (limit: {percent_max}%) {numbers}')

    for mistake, text in MISTAKES.items():
        among = [answer for answer in answers if mistake in answer.laws]
        limit(text, among, [answer for answer in among if answer.laws[mistake]])
    collapses = [answer for answer in answers if answer.expected() == COLLAPSE]
    limit('collapses did not fail', collapses, [answer for answer in collapses if answer.is_missed_collapse()],
          100 - FAILED_PERCENT_MIN)
    # A change of the engine or of a fixture must not leave the laws without a subject.
    if len({answer.drawn.number for answer in answers}) >= DRAWS_WITH_BOTH_TRUTHS:
        for kind in (COLLAPSE, RECOVERY):
            report.check(any(answer.expected() == kind for answer in answers), f'no draw is a {kind}')


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('squall', type=os.path.abspath)
    parser.add_argument('numbers', type=parse_numbers, help='such as 1..300 or 7,20..29')
    parser.add_argument('--keep', metavar='DIR', help='keep the scenarios and their output in DIR/NUMBER')
    parser.add_argument('--list', action='store_true', help='print the draws, and run nothing')
    return parser.parse_args()


def main():
    arguments = parse_arguments()
    draws = [overloads.draw(number) for number in report.part_of(arguments.numbers)]
    if arguments.list:
        for drawn in draws:
            print(describe(drawn), *drawn.questions, *(f'| {label(twin)}' for twin in drawn.twins()))
        return 0
    if not has_programs(arguments.squall):
        return report.finish()
    own_answers, twin_answers = [], []
    is_kept = arguments.keep or report.STORE
    with tempfile.TemporaryDirectory() as temporary, report.workspace(arguments.keep, report.MEMORY) as work:
        tools = work / 'tools'
        if not is_kept:
            tools.symlink_to(temporary)  # the place in memory may forbid execution
        build(tools)
        for drawn in draws:
            own, *twins = examine(arguments.squall, work / str(drawn.number), drawn)
            own_answers += own
            twin_answers += [answer for twin in twins for answer in twin]
            print(describe(drawn), describe_answers(own),
                  *(f'| {label(twin[0].drawn)} {describe_answers(twin)}' for twin in twins), flush=True)
            if not is_kept:
                shutil.rmtree(work / str(drawn.number))
    print_matrix(own_answers)
    check_laws(own_answers + twin_answers)
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
