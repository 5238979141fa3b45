/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Names for probes that stand for something in the code under test, such as a function. */
#ifndef SQUALL_BASE_PROBE_NAME_H
#define SQUALL_BASE_PROBE_NAME_H

#define PROBE_NAME_SIZE     64 /* size of a name in the results */
#define PROBE_NAME_FUNCTION "function:"
/* Every assertion hits this probe. A scenario that requires it requires all of their probes. */
#define PROBE_NAME_ASSERTIONS "antithesis.all"
#define PROBE_NAME_WATCHDOG   "process.watchdog-reset"

/* Joins the two texts. A name that is too long ends in "..." and a hash, so it stays unique. */
void probe_name_make(const char *prefix, const char *text, char name[PROBE_NAME_SIZE]);

/* With the probe `leader.several-at-end`, a run has this metric. The group's name follows. */
#define PROBE_LEADERS_METRIC "several_leaders "

#endif
