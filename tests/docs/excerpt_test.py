#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests how the manual's console blocks are updated."""
import sys
from pathlib import Path

import docs
import excerpt

sys.path.append(str(Path(__file__).resolve().parents[1]))
import report  # noqa: E402

# The old excerpt, the new output, and the new excerpt.
UPDATES = (
    ("a\n…\nd\n", "a\nb\nc\nd\n", "a\n…\nd\n"),
    ("lost 3 writes\n", "3 writes\nwere lost\n", "3 writes\nwere lost\n"),
    ("…\n  failed in 3 of 20 runs\n…\n", "title\n\n  3 of 20 runs failed\n  seed 7\n", "…\n  3 of 20 runs failed\n…\n"),
    ("store (sqlite …)  1 configuration\n", "store (sqlite 3.40.1)  1 variant\n", "store (sqlite …)  1 variant\n"),
    ("done in about …\n", "finished in 0.3s\n", "finished in …\n"),
    ("Created a.yaml. …\n…\n", "Wrote a.yaml. Run it.\nnext\n", "Wrote a.yaml. …\n…\n"),
)
for old, output, new in UPDATES:
    updated = excerpt.update(old, output)
    report.check(updated == new and excerpt.matches(updated, output), f"{old!r} became {updated!r}, not {new!r}")

report.check(docs.may_update("lost\nFAIL (exit 1)\n", "gone\nFAIL (status 1)\n", 1), "a reworded failure")
report.check(docs.may_update("a.yaml: error: old\n", "a.yaml: error: new\n", 2), "a reworded error")
report.check(not docs.may_update("FAIL (exit 1)\n", "PASS (exit 0)\n", 0), "another verdict")
report.check(not docs.may_update("a.yaml: valid\n", "a.yaml: error: new\n", 2), "a new error")
report.check(not docs.may_update("done\n", "Aborted\n", 134), "a crash")
report.check(not docs.may_update("done\n", "", 0), "no output")
sys.exit(report.finish())
