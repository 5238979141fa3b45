/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The signature of a violation: a line of text that all violations with the same cause share. It is
 * a function of the check's name and the message, so stored results have signatures too.
 *
 *     a failed check   raft.log-matching
 *     an anomaly       watch missed-event
 *     a crash          crash:SIGABRT assertion index > N in termOf (libraft.so) from replicate
 *     a program        process.runs exited with status 2: panic: index N is out of range
 *     an SDK assertion antithesis balances add up
 *
 * Words with digits become N, so times, addresses and node names do not split a cause. A function
 * without a symbol is named by letters derived from its offset in its file. That name is stable for
 * one build of the file. */
#ifndef SQUALL_ANALYSIS_SIGNATURE_H
#define SQUALL_ANALYSIS_SIGNATURE_H

#include "sim/base/vec.h"
#include "sim/spec/judging.h"

#include <stdbool.h>

#define SIGNATURE_SIZE 320
/* Starts the end of a message that names an episode. That end is no part of the signature. */
#define SIGNATURE_EPISODE_HINT "; replay it with --episode "

void signature_of(const char *check, const char *message, char signature[SIGNATURE_SIZE]);
/* Does one of the violations (struct result_violation) have this one's signature? An accepted
 * violation does not stand for one that is not accepted. */
bool signature_is_among(const struct vec *violations, const char *check, const char *message,
                        bool is_known);
/* Can a run keep one more violation? The last slot is for one that is not accepted. */
bool signature_has_room(const struct vec *violations, bool is_known);
/* In a pattern, * matches any text and ? matches any byte. */
bool signature_matches(const char *pattern, const char *signature);
/* Does the known bug list this signature as a consequence? */
bool signature_is_consequence(const struct spec_known *known, const char *signature);

#endif
