/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Missing records prove no loss if the find cannot return them, because it is wrong or reads only
 * one page. Neither do those whose insert may have reported a failure in its page.
 */
#include "sim/worker/run/control/controls.h"

#include "analysis/metastability/arm_spec.h"
#include "sim/client/load.h"
#include "sim/client/session.h"
#include "sim/client/workload.h"
#include "sim/spec/check_kind.h"
#include "sim/worker/run/control/control_run.h"

#include <stdio.h>

struct control {
    uint32_t load;
    struct session_findings findings;
};

static struct session_findings findings_in(const struct world *world, uint32_t load)
{
    return session_findings(load_workload(world->loads[load])->session);
}

/* They can destroy records as a fault does. */
static void leave_out_restarts(struct run_spec *spec, struct arena *arena)
{
    struct spec_load *loads = arena_memdup(arena, spec->loads, spec->load_count * sizeof(*loads));
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (loads[i].session != NULL) {
            struct spec_http_session *session =
                arena_memdup(arena, loads[i].session, sizeof(*session));
            session->restarted_count = 0;
            loads[i].session = session;
        }
    }
    spec->loads = loads;
}

static void repeat(const struct runner *runner, struct world *world, void *context)
{
    struct control *control = context;
    struct run_spec *spec = arena_alloc(&runner->world->arena, sizeof(*spec));
    arm_spec_leave_out(runner->world->spec, &runner->world->arena, spec);
    spec->check_count = runner->world->spec->check_count; /* they ask for the final reads */
    spec->counts_writes = runner->world->spec->counts_writes;
    spec->outage = NULL;
    leave_out_restarts(spec, &runner->world->arena);
    world_reset(world, spec, runner->world->own_seed, NULL);
    const enum world_end end = world_run(world, INT64_MAX, UINT64_MAX);
    if (end == WORLD_TIME_LIMIT) {
        control->findings = findings_in(world, control->load);
    }
    world_finish(world);
}

static bool is_needed(const struct control_subject *subject)
{
    return result_find_violation(subject->result, SPEC_LOST_WRITES_CHECK) != NULL;
}

/* Explains why the load's missing records prove no loss. False: they do. */
static bool lacks_proof(const struct control_subject *subject, uint32_t index,
                        struct result_note *note)
{
    const struct spec_load *load = &subject->runner->world->spec->loads[index];
    const struct session_findings own = findings_in(subject->runner->world, index);
    if (own.unusual_page != NULL) {
        (void)snprintf(
            note->text, sizeof(note->text),
            "only unusual pages acknowledged the missing records of the load '%.40s': \"%.84s\". "
            "Give the insert 'contains', with a text of its success",
            load->name, own.unusual_page);
        return true;
    }
    struct control control = {.load = index};
    const bool is_suspect = own.found == 0 || load->session->shape == SPEC_FIND_LIST;
    if (!is_suspect || !control_run(subject->runner, repeat, &control) ||
        control.findings.missing == 0 || control.findings.found != own.found) {
        return false;
    }
    if (own.found == 0) {
        (void)snprintf(note->text, sizeof(note->text),
                       "the find of the load '%s' returns no record, even without faults. Check "
                       "its path, and that "
                       "its response has the 9 digits of {value} within the check's time",
                       load->name);
    } else {
        (void)snprintf(note->text, sizeof(note->text),
                       "the find of the load '%s' lists only %u records, even without faults. "
                       "If the list has pages, give the find '{page}' or 'pages'",
                       load->name, own.found);
    }
    return true;
}

/* A proven loss of another load's records stands. */
static bool compare(const struct control_subject *subject, struct control_finding *finding)
{
    const struct world *world = subject->runner->world;
    for (uint32_t i = 0; i < world->load_count; i++) {
        if (findings_in(world, i).missing > 0) {
            if (!lacks_proof(subject, i, &finding->note)) {
                return false;
            }
            finding->name = SPEC_LOST_WRITES_CHECK;
        }
    }
    return finding->name != NULL;
}

const struct control_ops list_control = {is_needed, compare};
