/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the results of the built-in checks mean, in words. */
#ifndef SQUALL_ANALYSIS_CHECK_PHRASES_H
#define SQUALL_ANALYSIS_CHECK_PHRASES_H

/* Each is a clause: "no acknowledged write was lost". */
struct check_phrases {
    const char *passed;
    const char *failed;
    const char *runs; /* follows "runs" in the title of a column of failures */
};

/* NULL: the check is not built in. */
const struct check_phrases *check_phrases_find(const char *name);
/* The order in which checks are named: what clients can see comes before a protocol's rules. */
enum check_rank { CHECK_RANK_LOSS, CHECK_RANK_VISIBLE, CHECK_RANK_INTERNAL, CHECK_RANK_COUNT };
enum check_rank check_rank_of(const char *name);

/* Replaces the `failed` phrase of a check of recovery if total goodput recovered. */
#define PARTIAL_RECOVERY_PHRASE "some requests or calls did not recover in time"

#endif
