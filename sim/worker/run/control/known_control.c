/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A known bug that takes a program away keeps the run from testing the others. The run is then
 * repeated with faults at other times, and a repetition that passes supplies its checks.
 *
 * No command can replay a repetition. So one that fails makes the run unknown, and says why. */
#include "sim/worker/run/control/controls.h"

#include "sim/base/units.h"
#include "sim/spec/image_defect.h"
#include "sim/spec/mix.h"
#include "sim/spec/outage.h"

#include <stdio.h>

#define REPETITIONS_MAX 3
#define WRITEBACK_NS    (35 * NS_PER_S) /* after which the first boot's files are on disk */

static const struct result_violation *first_known(const struct run_result *result)
{
    return result->violations.count > 0 && result_first_violation(result) == NULL
               ? vec_at(&result->violations, 0)
               : NULL;
}

static bool has_image_defect(const struct run_spec *spec, const struct run_result *result)
{
    for (uint32_t i = 0; i < result->probes.count; i++) {
        const struct result_probe *probe = vec_at(&result->probes, i);
        if (probe->hits > 0 && image_defect_accepted(spec, probe->name) != NULL) {
            return true;
        }
    }
    return false;
}

static bool has_unmade_check(const struct run_result *result)
{
    bool is_found = result->verdict == VERDICT_UNKNOWN;
    for (uint32_t i = 0; i < result->notes.count; i++) {
        const struct result_note *note = vec_at(&result->notes, i);
        is_found |= note->kind == SQ_NOTE_FAILED_COMMAND &&
                    strncmp(note->subject, SPEC_MIX_PREFIX, strlen(SPEC_MIX_PREFIX)) != 0;
    }
    return is_found;
}

/* Without random faults, any other crash would only occur again. */
static bool was_prevented(const struct run_spec *spec, const struct run_result *result)
{
    const struct result_violation *known = first_known(result);
    if (known == NULL || result->is_cut) {
        return false;
    }
    const bool is_random_crash = spec->mix != NULL && strcmp(known->check, "process.runs") == 0;
    return has_image_defect(spec, result) || (is_random_crash && has_unmade_check(result));
}

static bool is_needed(const struct control_subject *subject)
{
    const struct run_spec *spec = subject->runner->world->spec;
    return subject->retest != NULL && !spec->metastability.is_asked && spec->renewal.chance == 0 &&
           was_prevented(spec, subject->result);
}

static struct run_spec *with_other_times(const struct run_spec *own, uint32_t repetition,
                                         struct arena *arena)
{
    struct run_spec *spec = arena_memdup(arena, own, sizeof(*spec));
    spec->renewal = (struct spec_renewal){.chance = repetition};
    if (spec->outage != NULL && spec->outage->kind == OUTAGE_FRESH) {
        ASSERT(spec->fault_count == 1);
        struct spec_fault *fault = arena_memdup(arena, spec->faults, sizeof(*fault));
        fault->at_ns += WRITEBACK_NS;
        spec->faults = fault;
    }
    return spec;
}

static bool compare(const struct control_subject *subject, struct control_finding *finding)
{
    struct runner *runner = subject->runner;
    const struct run_spec *spec = &subject->cell->spec;
    arena_reset(&runner->retest_arena);
    struct run_result *other = arena_alloc(&runner->retest_arena, sizeof(*other));
    result_init(other);
    for (uint32_t i = 1; i <= REPETITIONS_MAX && result_first_violation(other) == NULL; i++) {
        const enum cpu_purpose purpose = runner_count(runner, CPU_CONTROLS);
        subject->retest(subject->context, with_other_times(spec, i, &runner->retest_arena), other);
        runner_charge(runner, purpose);
        if (other->verdict == VERDICT_PASS && !was_prevented(spec, other)) {
            finding->repetition = other;
            return true;
        }
    }
    const struct result_violation *failure = result_first_violation(other);
    const bool is_doubtful = failure != NULL || has_image_defect(spec, subject->result);
    finding->name = first_known(subject->result)->check;
    (void)snprintf(finding->note.text, sizeof(finding->note.text),
                   "a known bug prevented the test, and with other times %s%.180s",
                   failure != NULL ? "it failed: " : "",
                   failure != NULL ? failure->message : "no run passed either. Repair that bug");
    result_release(other);
    return is_doubtful;
}

const struct control_ops known_control = {is_needed, compare};
