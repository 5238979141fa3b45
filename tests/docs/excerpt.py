# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares a command's output with an excerpt in the manual, and updates the excerpt.

In an excerpt, `…` matches any part of a line or, alone on a line, any number of lines."""
import re
from collections.abc import Callable
from difflib import SequenceMatcher

ELISION = "…"
TOKEN = re.compile(r"\d[\w.,%]*\w|\w+|\.+|\s+|.")
# Adding or dropping an item costs more than any replacement, so a reworded line next to an elision is kept.
GAP_COST = 1.1


def matches(excerpt: str, output: str) -> bool:
    """True if the output is what the excerpt shows, apart from the elisions."""
    pattern = re.sub(r"^(?:\\ )*…\\\n", r"(?:.*\\n)*?", re.escape(excerpt), flags=re.M)
    return re.fullmatch(pattern.replace(ELISION, ".*"), output) is not None


def align(old: list[str], new: list[str], cost: Callable[[str, str], float]) -> list[tuple[str, str]]:
    """Pairs the old items with the new ones at the least edit distance. An elision absorbs any new items for free.

    An elision is paired with itself, an added item with "", and a dropped item is left out."""
    # best[i][j] holds the cost of aligning old[i:] with new[j:], the next i and j, and the pairs that this step yields.
    best = [[(0.0, 0, 0, [])] * (len(new) + 1) for _ in range(len(old) + 1)]
    for i in reversed(range(len(old) + 1)):
        for j in reversed(range(len(new) + 1)):
            steps = []
            if i < len(old) and old[i].strip() == ELISION:
                steps.append((0.0, i + 1, j, [(old[i], old[i])]))
                steps += [(0.0, i, j + 1, [])] if j < len(new) else []
            else:
                if i < len(old) and j < len(new):
                    steps.append((cost(old[i], new[j]), i + 1, j + 1, [(old[i], new[j])]))
                steps += [(GAP_COST, i + 1, j, [])] if i < len(old) else []
                steps += [(GAP_COST, i, j + 1, [("", new[j])])] if j < len(new) else []
            if steps:
                totals = [(price + best[to_i][to_j][0], to_i, to_j, pairs) for price, to_i, to_j, pairs in steps]
                best[i][j] = min(totals, key=lambda step: round(step[0], 6))
    aligned = []
    i = j = 0
    while i < len(old) or j < len(new):
        _, i, j, pairs = best[i][j]
        aligned += pairs
    return aligned


def token_cost(old: str, new: str) -> float:
    """A token replaces only one of its kind, so a word never uncovers an elided number of this host."""
    kinds = [(token[0].isalpha(), token[0].isdigit(), token.isspace()) for token in (old, new)]
    return 0 if old == new else 1 if kinds[0] == kinds[1] else 3 * GAP_COST


def line_cost(old: str, new: str) -> float:
    """0 for a line that still matches, and up to 1 for one that has nothing in common with the new line."""
    if matches(old, new):
        return 0
    shown = TOKEN.findall(old.replace(ELISION, ""))
    printed = TOKEN.findall(new)
    common = sum(block.size for block in SequenceMatcher(None, shown, printed, autojunk=False).get_matching_blocks())
    return 1 - 0.9 * common / max(len(shown), 1 if ELISION in old else len(printed), 1)


def update_line(old: str, new: str) -> str:
    """The new line, with the elisions of the old one."""
    if matches(old, new):
        return old
    if ELISION not in old:
        return new
    line = "".join(token for _, token in align(TOKEN.findall(old[:-1]), TOKEN.findall(new[:-1]), token_cost)) + "\n"
    return new if line.strip() == ELISION else line


def update(excerpt: str, output: str) -> str:
    """An excerpt of the output that differs least from the old excerpt. The output must end with a newline."""
    pairs = align(re.findall(r".*\n", excerpt), re.findall(r".*\n", output), line_cost)
    return "".join(update_line(old, new) for old, new in pairs)
