/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Pauses and coverage put breakpoints into a program's code. A program that verifies a checksum of
 * its code sees them, and may give up. Control runs tell that from a failure of its own.
 *
 * Two runs that differ only in their breakpoints are equal unless a program reads its code. A run
 * without pauses differs in more, so it is compared with one whose breakpoints never pause. */
#include "sim/worker/run/control/controls.h"

#include "sim/base/units.h"
#include "sim/host/program/pauses.h"
#include "sim/spec/check_kind.h"
#include "sim/worker/run/control/control_run.h"

#include <stdio.h>
#include <string.h>

struct control {
    const struct world *world;
    const struct result_violation *failure;
    enum pauses_control kind;
    bool has_failed;
    bool is_whole;
};

static void on_always(void *context, sq_node, sq_time, uint64_t, const char *, const char *)
{
    struct control *control = context;
    const struct signature *signature = control->world->signature;
    control->has_failed |=
        signature != NULL && strcmp(signature->text, control->failure->signature.text) == 0;
}

enum answer {
    ANSWER_FAILS, /* with the same signature */
    ANSWER_HOLDS,
    ANSWER_NONE, /* the control run was cut */
};

/* Without stalls, the failure may come at another time. */
static void repeat(const struct runner *runner, struct world *world, void *context)
{
    struct control *control = context;
    const struct sq_observer observer = {.context = control, .on_always = on_always};
    control->world = world;
    world_reset(world, runner->world->spec, runner->seed, &observer);
    pauses_log(world)->control = control->kind;
    const enum world_end end =
        world_run(world, (2 * control->failure->time_ns) + NS_PER_S, UINT64_MAX);
    world_finish(world);
    control->is_whole = end != WORLD_CPU_LIMIT && end != WORLD_EVENT_LIMIT;
}

static enum answer run_control(struct runner *runner, const struct result_violation *failure,
                               enum pauses_control kind)
{
    struct control control = {.failure = failure, .kind = kind};
    control_run(runner, repeat, &control);
    return control.has_failed ? ANSWER_FAILS : control.is_whole ? ANSWER_HOLDS : ANSWER_NONE;
}

static bool is_needed(const struct control_subject *subject)
{
    const struct result_violation *failure = result_first_violation(subject->result);
    return subject->runner->world->pauses != NULL && failure != NULL &&
           strcmp(failure->check, SPEC_RUNS_CHECK) == 0;
}

static bool compare(const struct control_subject *subject, struct control_finding *finding)
{
    struct runner *runner = subject->runner;
    const struct pause_log *log = runner->world->pauses;
    const struct result_violation *failure = result_first_violation(subject->result);
    const bool is_of_coverage =
        log->has_coverage && run_control(runner, failure, PAUSES_NO_COVERAGE) == ANSWER_HOLDS;
    const bool is_of_pauses = !is_of_coverage && log->has_pause_points &&
                              run_control(runner, failure, PAUSES_INERT) == ANSWER_FAILS &&
                              run_control(runner, failure, PAUSES_NO_BREAKPOINTS) == ANSWER_HOLDS;
    if (!is_of_coverage && !is_of_pauses) {
        return false;
    }
    struct result_note *note = &finding->note;
    *note = (struct result_note){.kind = interference_note(INTERFERENCE_VISIBLE_BREAKPOINTS),
                                 .count = 1};
    result_copy_text(note->node, sizeof(note->node), failure->node_name);
    (void)snprintf(note->text, sizeof(note->text),
                   "%.64s failed only with the breakpoints of %s, so a program reads its own code",
                   failure->node_name, is_of_coverage ? "--coverage" : "pauses");
    /* Earlier runs decide which functions still have a breakpoint. */
    finding->voids_digest = is_of_coverage;
    return true;
}

const struct control_ops breakpoint_control = {is_needed, compare};
