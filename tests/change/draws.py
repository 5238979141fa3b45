#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs fresh draws of a generated test, and fails only for a mistake that the parent commit does not make.

    draws.py SQUALL PARENT KIND COUNT [FIRST]

The commit's hash chooses the first number. A draw with a mistake runs on the parent's build too. For example, a
collapse that passes on both builds is only listed as an old mistake, and one that passes only now fails this test."""
import argparse
import os
import sys
import tempfile
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
sys.path[1:1] = [str(TESTS), str(TESTS / 'verdicts')]
import behaviors  # noqa: E402
import collapses  # noqa: E402
import overloads  # noqa: E402
import printed_commands  # noqa: E402
import report  # noqa: E402
import verdicts  # noqa: E402
from runner import change  # noqa: E402

# The fixed tests use the numbers below 1,000, and those just above 100,000.
SYSTEMS, APPLICATIONS = range(1000, 99000), range(101000, 999000)


def verdict_mistakes(squall, work, number):
    arguments = argparse.Namespace(squall=squall, lasting_delay=False, no_replay=False)
    result = verdicts.examine(behaviors.System(number), work / str(number), arguments)
    # A rare defect can miss a run by chance.
    return set(result.mistakes()) - (set() if result.has_shown else {'not-shown', 'wrong-pass', 'undecided'})


def collapse_mistakes(squall, work, number):
    return {f'{collapses.label(answer.drawn)} {answer.question} {mistake}'
            for answers in collapses.examine(squall, work / str(number), overloads.draw(number)) for answer in answers
            for mistake in answer.mistakes() + ['undecided'] * answer.is_missed_collapse()}


def command_mistakes(squall, work, number):
    """A command is known by its name, because its seeds and paths can differ between the builds."""
    failures = printed_commands.examine(squall, work, number)
    return {' '.join(command.split()[:2]) for command, failure in failures.items() if failure}


# The script, its numbers, and the functions that build its programs and that find the mistakes of a draw
KINDS = {
    'verdicts': ('verdicts.py', SYSTEMS, verdicts.build, verdict_mistakes),
    'data': ('verdicts.py', APPLICATIONS, verdicts.build, verdict_mistakes),
    'collapses': ('collapses.py', SYSTEMS, lambda work: collapses.build(work / 'tools'), collapse_mistakes),
    'commands': ('printed_commands.py', SYSTEMS, printed_commands.build, command_mistakes),
}


def check_draws(squall, parent, kind, count, first=None):
    script, numbers, build, mistakes_of = KINDS[kind]
    first = int(first or numbers[change.number() % len(numbers)])
    print(f'draws {first}..{first + int(count) - 1}')
    with tempfile.TemporaryDirectory() as temporary:
        build(work := Path(temporary))
        for number in range(first, first + int(count)):
            mistakes = mistakes_of(os.path.abspath(squall), work, number)
            old = mistakes & mistakes_of(os.path.abspath(parent), work, number) if mistakes else set()
            command = f'tests/verdicts/{script} {squall} {number} --keep DIR'
            if old:
                report.note(f'the parent has the same mistake: {", ".join(sorted(old))}. See: {command}')
            report.check(mistakes == old, f'new mistake: {", ".join(sorted(mistakes - old))}. See: {command}')


if __name__ == '__main__':
    if verdicts.has_programs(sys.argv[1]):
        check_draws(*sys.argv[1:])
    sys.exit(report.finish())
