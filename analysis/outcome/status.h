/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Exit statuses of all commands. They are also the verdicts of a campaign. */
#ifndef SQUALL_ANALYSIS_STATUS_H
#define SQUALL_ANALYSIS_STATUS_H

/* Precedence when several apply: 2 > 4 > 5 > 130 > 1 > 99 > 3 > 0. */
enum exit_status {
    EXIT_HELD = 0,
    EXIT_CHECK_FAILED = 1,
    EXIT_USAGE = 2,
    EXIT_UNKNOWN = 3,
    EXIT_NONDETERMINISM = 4,
    EXIT_INTERNAL = 5,
    EXIT_THRESHOLD = 99,
    EXIT_INTERRUPTED = 130,
};

/* The worse of two exit statuses by the precedence above. */
int exit_worse(int left, int right);
/* "PASS", "FAIL", "UNKNOWN", "THRESHOLDS CROSSED", ...: as the last line of a campaign has it. */
const char *exit_word(int status);

#endif
