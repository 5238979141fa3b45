/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/run/limit_note.h"

#include "analysis/recovery/storm.h"
#include "analysis/run/fact.h"
#include "analysis/run/own_limits.h"
#include "analysis/run/run_verdict.h"
#include "sim/base/units.h"
#include "sim/client/load.h"
#include "sim/client/stub.h"
#include "sim/core/request_flows.h"
#include "sim/host/node.h"
#include "sim/host/program/pauses.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/services.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/interference.h"
#include "sim/spec/operation_kind.h"
#include "sim/worker/crash/stack_text.h"

#include <inttypes.h>
#include <stdio.h>

static struct result_note cpu_note(const struct run_spec *spec, const char *detail)
{
    struct result_note note = {.kind = interference_note(INTERFERENCE_CPU_LIMIT), .count = 1};
    char limit[32];
    (void)snprintf(note.text, sizeof(note.text), "a run used up its %s of real CPU time%s",
                   units_format_duration(spec->cpu_limit_ns, limit, sizeof(limit)), detail);
    return note;
}

/* The node whose programs used the most CPU time; NULL: no program ran. */
static const struct sq_env *busiest_node(const struct world *world)
{
    const struct sq_env *node = NULL;
    int64_t most_ns = 0;
    for (uint32_t i = 0; world->node_cpu_ns != NULL && i < world->node_count; i++) {
        if (world->node_cpu_ns[i] > most_ns) {
            most_ns = world->node_cpu_ns[i];
            node = &world->nodes[i].env;
        }
    }
    return node;
}

static const struct stack_report *find_running(const struct world *world)
{
    const struct stack_report *report = stacks_find(world, STACK_STANDSTILL);
    return report != NULL ? report : stacks_find(world, STACK_CPU_LIMIT);
}

void limit_note_collect_stack(struct world *world)
{
    const struct sq_env *node = world->end == WORLD_CPU_LIMIT ? busiest_node(world) : NULL;
    if (node != NULL && find_running(world) == NULL) {
        stacks_collect(world, node->self, STACKS_OF_BUSIEST);
    }
}

/* A pause of the node that has not ended, or NULL. A killed thread never ends its pause. */
static const struct pause *find_active_pause(const struct world *world, sq_node node)
{
    const struct pause *pause = world->pauses != NULL ? world->pauses->latest : NULL;
    while (pause != NULL && (pause->node != node || pause->has_ended ||
                             pause->time_ns + pause->length_ns < world_now(world))) {
        pause = pause->earlier;
    }
    return pause;
}

/* Names the busiest node or its thread, and returns that node; NULL: no program ran. A storm of
 * connections keeps its server busy, so its caller is named instead. */
static const char *add_cause(const struct world *world, const struct run_result *result,
                             struct text *detail)
{
    const struct result_note *storm = storm_largest(result);
    if (storm != NULL) {
        text_printf(detail, ", after %s", storm->text);
        return storm->node;
    }
    const struct sq_env *busiest = busiest_node(world);
    const struct stack_report *running = find_running(world);
    const struct stack_report *report =
        running != NULL ? running : stacks_find(world, STACK_BUSIEST);
    if (busiest == NULL) {
        return NULL;
    }
    const struct pause *pause = running != NULL ? find_active_pause(world, running->node) : NULL;
    if (pause != NULL) {
        text_printf(detail,
                    ", while a stall paused thread %d at %.32s+0x%" PRIx64 " (if others spin on "
                    "it, set the stall's 'pauses: false' or faultMix's 'skip: [races]')",
                    pause->thread.tid, pause->place.file, pause->place.offset);
    } else if (report == NULL || report->node != busiest->self) {
        text_printf(detail, ", and the busiest node was %.63s", busiest->name);
    } else {
        text_add(detail, running != NULL ? ", while it ran " : ", and the busiest was ");
        stack_text_add_place(world, report, detail);
    }
    return busiest->name;
}

/* Rewords the note if one computation has used up the time. A paused thread may have caused that.
 */
static void describe_hang(const struct world *world, struct result_note *note)
{
    const struct stack_report *report = stacks_find(world, STACK_STANDSTILL);
    if (report == NULL || find_active_pause(world, report->node) != NULL) {
        return;
    }
    char now[32];
    struct text text;
    text_init(&text);
    text_printf(&text, "a program probably hangs: virtual time stalled at %s in ",
                world->is_startup_cut ? "the start"
                                      : units_format_instant(report->time_ns, now, sizeof(now)));
    stack_text_add_place(world, report, &text);
    if (world->is_startup_cut && world->startup_wait[0] != '\0') {
        text_printf(&text, " (%s)", world->startup_wait);
    }
    stack_text_add_callers(report, &text);
    result_copy_text(note->text, sizeof(note->text), text_of(&text));
    text_release(&text);
}

static void doubt_checks(struct run_result *result)
{
    for (uint32_t i = 0; i < result->checks.count; i++) {
        struct result_check *row = vec_at(&result->checks, i);
        if (!row->is_violated) {
            row->comparisons = 0;
            row->is_unknown = true;
            result_copy_text(row->why, sizeof(row->why),
                             "a limit ended the run before all nodes were ready");
            fact_set(result, FACT_MISSING_EVIDENCE, row->name, 0);
        }
    }
}

bool limit_note_has_full_recording(const struct world *world)
{
    return notes_has(&world->notes, interference_note(INTERFERENCE_RECORDING_LIMIT), SQ_NODE_NONE,
                     "");
}

void limit_note_add(const struct world *world, struct run_result *result)
{
    if ((world->end != WORLD_CPU_LIMIT && world->end != WORLD_EVENT_LIMIT) ||
        limit_note_has_full_recording(world)) {
        return;
    }
    char now[32];
    struct text detail;
    text_init(&detail);
    text_printf(&detail, " %s%s",
                world->is_startup_cut ? "before all nodes were ready" : "at virtual time ",
                world->is_startup_cut ? ""
                                      : units_format_instant(world_now(world), now, sizeof(now)));
    const char *node = world->end == WORLD_CPU_LIMIT ? add_cause(world, result, &detail) : NULL;
    if (world->is_startup_cut && world->startup_wait[0] != '\0') {
        text_printf(&detail, " (%s)", world->startup_wait);
    }
    struct result_note note = cpu_note(world->spec, text_of(&detail));
    if (world->end == WORLD_EVENT_LIMIT) {
        note.kind = interference_note(INTERFERENCE_EVENT_LIMIT);
        (void)snprintf(note.text, sizeof(note.text), "a run used up its %" PRIu64 " events%.200s",
                       world->spec->event_limit, text_of(&detail));
    }
    text_release(&detail);
    result_copy_text(note.node, sizeof(note.node), node);
    describe_hang(world, &note);
    result_add_note(result, &note);
    if (world->is_startup_cut) {
        doubt_checks(result);
    }
}

/* A user may have the right to read but not to write, or to delete but not to compact. A failed
 * precondition is a reply too. */
static bool is_each_kind_served(const struct request_flow *flow)
{
    const struct flow_request *requests = flow->requests.items;
    uint32_t sent = 0;
    uint32_t served = 0;
    for (uint32_t i = 0; i < flow->requests.count; i++) {
        const uint32_t kind = 1U << (requests[i].labels[FLOW_KIND] % OPERATION_KIND_COUNT);
        sent |= kind;
        served |=
            flow_is_success(&requests[i]) || requests[i].error == SQ_E_PRECONDITION ? kind : 0;
    }
    return sent != 0 && served == sent && flow->served_steps == flow->ended_steps;
}

uint32_t limit_note_kind_of(const struct world *world, const struct notes_item *note)
{
    if (note->kind != interference_note(INTERFERENCE_REJECTED_LOGIN)) {
        return note->kind;
    }
    bool has_load = false;
    bool are_served = true;
    for (uint32_t i = 0; i < world->load_count; i++) {
        const struct request_flow *flow = flows_at(&world->flows, i);
        if (world->spec->loads[i].client.target_group == world->nodes[note->node].group_index &&
            flow->requests.count > 0) {
            has_load = true;
            are_served &= is_each_kind_served(flow);
        }
    }
    return has_load && are_served ? SQ_NOTE_SERVER_ERROR : note->kind;
}

static enum interference_reach reach_of(uint32_t note_kind)
{
    return interference_reach_of(note_kind_name(note_kind));
}

bool limit_note_has_lost_program(const struct world *world)
{
    for (uint32_t i = 0; i < world->notes.items.count; i++) {
        const struct notes_item *note = vec_at(&world->notes.items, i);
        const char *word = note_kind_name(limit_note_kind_of(world, note));
        if (interference_reach_of(word) != REACH_SERVICE) {
            continue;
        }
        const bool is_limit = interference_row_of(interference_find(word))->family == FAMILY_LIMIT;
        if (!is_limit || !spec_accepts(world->spec, word, note->subject)) {
            return true;
        }
    }
    return false;
}

const char *limit_note_lacking(const struct run_result *result)
{
    for (uint32_t i = 0; i < result->notes.count; i++) {
        const struct result_note *note = vec_at(&result->notes, i);
        if (note->kind == interference_note(INTERFERENCE_INCOMPLETE_BUNDLE)) {
            return note->text;
        }
    }
    return NULL;
}

/* A run that `io-limit` has stopped is incomplete, whatever the scenario accepts. */
static bool voids_run(const struct world *world, const struct result_note *note)
{
    const enum interference_reach reach = reach_of(note->kind);
    return reach == REACH_LOST ||
           (reach == REACH_VOID &&
            !spec_accepts(world->spec, note_kind_name(note->kind), note->subject)) ||
           (world->stop_asked && note->kind == interference_note(INTERFERENCE_IO_LIMIT));
}

void limit_note_blame_threads(struct world *world)
{
    const struct run_spec *spec = world->spec;
    bool has_failed_request = false;
    for (uint32_t i = 0; world->services != NULL && i < spec->load_count; i++) {
        const struct spec_client *client = &spec->loads[i].client;
        const struct stub_count *count = &world_calls(world, i)[client->target_group];
        has_failed_request |= count->ok < count->sent;
    }
    for (uint32_t i = 0; has_failed_request && i < world->node_count; i++) {
        (void)program_blame_thread_limit(&world->nodes[i].env, "requests failed");
    }
}

/* The first violation of a check that follows the event, or NULL. */
static const struct result_violation *find_late_violation(const struct run_result *result,
                                                          uint64_t event)
{
    const struct result_violation *violations = result->violations.items;
    for (uint32_t i = 0; i < result->violations.count; i++) {
        bool is_late = !violations[i].is_known && violations[i].event >= event &&
                       strcmp(violations[i].check, SPEC_AGREES_CHECK) != 0;
        for (uint32_t k = 0; k < i; k++) {
            is_late = is_late && strcmp(violations[k].check, violations[i].check) != 0;
        }
        if (is_late) {
            return &violations[i];
        }
    }
    return NULL;
}

/* Without the limit, the program would have kept its memory, and its callers their server. */
static void withdraw_consequences(const struct world *world, struct run_result *result)
{
    const uint64_t event = services_limit_failure_event(world);
    const struct result_violation *late = NULL;
    while (event != UINT64_MAX && (late = find_late_violation(result, event)) != NULL) {
        char check[RESULT_NAME_SIZE];
        result_copy_text(check, sizeof(check), late->check);
        run_verdict_withdraw(result, check, "it failed after squall's limit made a program fail");
    }
}

void limit_note_discard(const struct world *world, struct run_result *result)
{
    withdraw_consequences(world, result);
    uint32_t first = NOTE_KIND_COUNT;
    for (uint32_t i = 0; i < result->notes.count; i++) {
        const struct result_note *note = vec_at(&result->notes, i);
        first = note->kind < first && voids_run(world, note) ? note->kind : first;
    }
    if (first < NOTE_KIND_COUNT) {
        limit_note_void(result, interference_find(note_kind_name(first)));
    }
}

void limit_note_void(struct run_result *result, enum interference_kind cause)
{
    ASSERT(interference_row_of(cause)->reach >= REACH_CUT);
    struct run_result whole = *result;
    result_init(result);
    run_verdict_void(result, whole.seed, interference_row_of(cause)->word);
    result->digest = whole.digest;
    result->events = whole.events;
    result->sim_ns = whole.sim_ns;
    result->cpu_ns = whole.cpu_ns;
    result->programs_cpu_ns = whole.programs_cpu_ns;
    limit_note_adopt(&whole, result);
    for (uint32_t i = 0; i < whole.notes.count; i++) {
        const struct result_note *note = vec_at(&whole.notes, i);
        if (reach_of(note->kind) == REACH_SERVICE) {
            result_add_note(result, note);
        }
    }
    result_release(&whole);
}

void limit_note_adopt(const struct run_result *from, struct run_result *result)
{
    for (uint32_t i = 0; from != result && i < from->notes.count; i++) {
        const struct result_note *note = vec_at(&from->notes, i);
        if (reach_of(note->kind) >= REACH_CUT) {
            result_add_note(result, note);
        }
    }
}

/* A trigger that restarts a node can hide a leak, which the other arms then show. */
void limit_note_adopt_of_arm(const struct run_spec *spec, const struct run_result *arm, bool is_cut,
                             struct run_result *result)
{
    for (uint32_t i = 0; i < arm->notes.count; i++) {
        const struct result_note *note = vec_at(&arm->notes, i);
        const bool explains_cut = is_cut && own_limits_effect_of(spec, note_kind_name(note->kind),
                                                                 note->subject) != OWN_LIMITS_NONE;
        if (explains_cut || reach_of(note->kind) >= REACH_CUT ||
            note->kind == interference_note(INTERFERENCE_EXCEEDED_MEMORY)) {
            result_add_note(result, note);
        }
    }
}

void limit_note_set_killed(struct run_result *result, const struct run_spec *spec, uint64_t seed)
{
    const struct result_note note = cpu_note(spec, "");
    run_verdict_void(result, seed, interference_row_of(INTERFERENCE_CPU_LIMIT)->word);
    result_add_note(result, &note);
}
