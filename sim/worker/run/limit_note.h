/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Records that time.cpuLimit or time.eventLimit has ended a run, or that it has needed a file
 * that its bundle lacks. */
#ifndef SQUALL_WORKER_LIMIT_NOTE_H
#define SQUALL_WORKER_LIMIT_NOTE_H

#include "analysis/run/result.h"
#include "sim/core/world.h"
#include "sim/spec/interference.h"

/* Call it before world_finish. If time.cpuLimit has ended the run while no program was running, it
 * adds the stack of the busiest thread. */
void limit_note_collect_stack(struct world *world);
/* Adds the note to the result of a finished run, if a limit ended it. If the nodes were not ready
 * by then, no check has passed. */
void limit_note_add(const struct world *world, struct run_result *result);
/* The text that names a file that the run's bundle lacks, or NULL. */
const char *limit_note_lacking(const struct run_result *result);
/* Call it before the final checks. A program at the limit on threads may refuse requests without
 * failing a check, so this adds the doubt if any request has failed. */
void limit_note_blame_threads(struct world *world);
/* Withdraws the violations that follow a program's failure at a limit. Voids the result if the
 * reach of one of its notes demands that. */
void limit_note_discard(const struct world *world, struct run_result *result);
/* Makes a run UNKNOWN that says nothing about the program. It keeps only its digest, its length,
 * its costs and the notes whose reach is at least REACH_SERVICE, which may explain `cause`. */
void limit_note_void(struct run_result *result, enum interference_kind cause);
/* Copies the notes whose reach is at least REACH_CUT from another run of the same seed. */
void limit_note_adopt(const struct run_result *from, struct run_result *result);
/* The same for an arm, with the limits that have left it without an outcome. */
void limit_note_adopt_of_arm(const struct run_spec *spec, const struct run_result *arm, bool is_cut,
                             struct run_result *result);
/* The result of a run whose worker was killed for its CPU time, although it ran only squall's code.
 */
void limit_note_set_killed(struct run_result *result, const struct run_spec *spec, uint64_t seed);
/* The kind under which the results list a note. A rejected login is only an error of the server if
 * its group has served a load in this run, because the credentials are then right. */
uint32_t limit_note_kind_of(const struct world *world, const struct notes_item *note);
/* True if a refusal or a limit of squall has hit a program, or if its clients could not log in. */
bool limit_note_has_lost_program(const struct world *world);
/* True if the run has ended because its recording of CPU time is full. */
bool limit_note_has_full_recording(const struct world *world);

#endif
