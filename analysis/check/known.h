/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Known bugs of the code under test (run_spec.known), which do not fail a run. */
#ifndef SQUALL_ANALYSIS_KNOWN_H
#define SQUALL_ANALYSIS_KNOWN_H

#include "analysis/check/check.h"
#include "analysis/check/probes.h"

struct known_violation {
    const char *check;
    const char *alias; /* a second name under which it may be listed, or NULL */
    const char *signature;
    sq_node node;              /* or SQ_NODE_NONE */
    sq_time time;              /* when it became evident, which may be long before its report */
    const struct vec *earlier; /* struct result_violation: those of this run so far */
    const struct probes *probes;
};

/* A violation is known when an entry names its check or matches its signature, and the entry
 * applies to the tested version. That is the version of a required program, or of the model of the
 * violation's node. Any group's model counts when no single node caused it.
 *
 * Several checks may see one bug in turn, so after a known bug a violation is known whenever its
 * check is listed. It is also known if it is a listed consequence of an earlier known violation.
 * Nothing else follows from a known bug. An entry with `after` takes no part until the run has hit
 * that probe. "Earlier" and "until" compare the times of the violations, not of their reports. */
bool known_covers(const struct check_run *run, const struct known_violation *violation);

#endif
