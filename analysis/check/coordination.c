/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Operations are copied. Their steps and results belong to the run's history. */
#include "analysis/check/coordination.h"

#include "sim/base/base.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/spec/lookup.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define AFTERMATH_NS (2 * NS_PER_S) /* of a fault, in which an unreported election may follow */

struct period {
    sq_time from;
    sq_time until;
};

struct violation {
    uint64_t order;  /* of the response that made it evident */
    uint64_t number; /* breaks ties: the pass that found it first wins */
    struct check_place place;
    uint32_t ids[2];
    char message[RESULT_MESSAGE_SIZE];
};

static bool has_duplicates(const struct run_spec *spec)
{
    bool has = spec->link_clients.duplicate > 0;
    for (uint32_t i = 0; i < spec->link_rule_count; i++) {
        has = has || spec->link_rules[i].link.duplicate > 0;
    }
    return has || spec_has_action(spec, SPEC_ACTION_DUPLICATE);
}

void coordination_release(struct check *check)
{
    struct coordination *state = check->state;
    vec_release(&state->operations);
    vec_release(&state->clock_faults);
    vec_release(&state->disturbances);
    vec_release(&state->violations);
}

void coordination_begin(struct check *check)
{
    struct coordination *state = check->state;
    coordination_release(check);
    *state = (struct coordination){.has_duplicates = has_duplicates(check->run->spec)};
    vec_init(&state->operations, sizeof(struct sq_operation), UINT32_MAX);
    vec_init(&state->clock_faults, sizeof(struct period), UINT32_MAX);
    vec_init(&state->disturbances, sizeof(struct period), UINT32_MAX);
    vec_init(&state->violations, sizeof(struct violation), UINT32_MAX);
}

/* Begins the period of a fault, or ends it at `until`. */
static void note_fault(struct vec *periods, const struct sq_fault_event *event, sq_time until)
{
    for (uint32_t i = periods->count; i > 0 && event->end != INT64_MAX; i--) {
        struct period *period = vec_at(periods, i - 1);
        if (period->from == event->start && period->until == INT64_MAX) {
            period->until = until;
            return;
        }
    }
    vec_append(periods, &(struct period){event->start, until});
}

static void disturb(struct check *check, sq_time from, sq_time until)
{
    struct coordination *state = check->state;
    vec_append(&state->disturbances, &(struct period){from, until});
}

static bool moves_only_wall_clock(const struct spec_fault *fault)
{
    return fault->action == SPEC_ACTION_CLOCK && !fault->jumps_monotonic &&
           fault->clock_drift_ppm == 0;
}

/* A clock that slews runs fast for an unknown time after the fault. */
void coordination_on_fault(struct check *check)
{
    struct coordination *state = check->state;
    const struct sq_fault_event *event = check->run->fault;
    const struct run_spec *spec = check->run->spec;
    if (event->fault >= spec->fault_count) {
        return;
    }
    const struct spec_fault *fault = &spec->faults[event->fault];
    if (fault->kind == SPEC_TIME_CHAOS || fault->action == SPEC_ACTION_SUSPEND) {
        note_fault(&state->clock_faults, event,
                   fault->catch_up == SPEC_CATCH_UP_SLEW ? INT64_MAX : event->end);
    }
    if (fault->action == SPEC_ACTION_SIGNAL) {
        disturb(check, event->start, event->end == INT64_MAX ? event->start : event->end);
    } else if (!moves_only_wall_clock(fault)) {
        note_fault(&state->disturbances, event, time_add(event->end, AFTERMATH_NS));
    }
}

void coordination_on_life(struct check *check, const struct sq_life_event *life)
{
    disturb(check, life->time, life->time);
}

void coordination_on_role(struct check *check, sq_node, sq_time time, enum sq_role)
{
    disturb(check, time, time);
}

static bool overlaps(const struct vec *periods, sq_time from, sq_time until)
{
    for (uint32_t i = 0; i < periods->count; i++) {
        const struct period *period = vec_at(periods, i);
        if (period->from <= until && period->until >= from) {
            return true;
        }
    }
    return false;
}

bool coordination_has_clock_fault(const struct check *check, sq_time from, sq_time until)
{
    return overlaps(&((const struct coordination *)check->state)->clock_faults, from, until);
}

bool coordination_has_clock_step(const struct check *check, sq_time from, sq_time until)
{
    const struct coordination *state = check->state;
    for (uint32_t i = 0; i < state->clock_faults.count; i++) {
        const struct period *period = vec_at(&state->clock_faults, i);
        if ((period->from >= from && period->from <= until) ||
            (period->until >= from && period->until <= until)) {
            return true;
        }
    }
    return false;
}

bool coordination_is_disturbed(const struct check *check, sq_time from, sq_time until)
{
    return overlaps(&((const struct coordination *)check->state)->disturbances, from, until);
}

static void record(struct check *check, const struct sq_operation *operation, uint32_t kinds)
{
    struct coordination *state = check->state;
    if (spec_is_coordination(operation) && (kinds >> operation->steps[0].kind & 1) != 0) {
        vec_append(&state->operations, operation);
    }
}

void coordination_record_watch(struct check *check, const struct sq_operation *operation)
{
    record(check, operation, SQ_REVISION_STEPS);
}

/* etcd does not respond to the renewal of an overdue lease. That must not excuse other leases. */
static bool is_expiry_test(const struct sq_step *step)
{
    return step->kind == SQ_STEP_RENEW && step->key >= SPEC_EXPIRY_LOCKS;
}

void coordination_record_lock(struct check *check, const struct sq_operation *operation)
{
    record(check, operation, SQ_LEASE_STEPS);
    if (spec_is_coordination(operation) && !sq_is_answered(operation) &&
        !is_expiry_test(&operation->steps[0])) {
        disturb(check, operation->invoked, operation->completed);
    }
}

uint32_t coordination_hidden_effects(const struct check *check,
                                     const struct sq_operation *operation)
{
    const struct coordination *state = check->state;
    if (state->has_duplicates) {
        return UINT32_MAX;
    }
    if (operation->outcome == SQ_OUTCOME_FAIL || operation->attempts == 0) {
        return 0;
    }
    return operation->attempts - (spec_has_results(operation) ? 1 : 0);
}

struct coordination_text coordination_name(const struct check *check,
                                           const struct sq_operation *operation)
{
    const bool has_node = operation->replied_by != SQ_NODE_NONE;
    struct coordination_text name;
    (void)snprintf(name.text, sizeof(name.text), "#%" PRIu64 "%s%s", operation->id,
                   has_node ? " on " : "",
                   has_node ? check_node_name(check, operation->replied_by) : "");
    return name;
}

void coordination_violate(struct check *check, const char *anomaly,
                          const struct sq_operation *operation, const struct sq_operation *other,
                          const char *format, ...)
{
    struct coordination *state = check->state;
    const bool has_other = other != NULL && other != operation;
    const struct sq_operation *last =
        has_other && other->complete_order > operation->complete_order ? other : operation;
    struct violation found = {
        .order = last->complete_order,
        .number = state->reported++,
        .place = {.time = last->completed,
                  .event = RESULT_EVENT_NONE,
                  .node = operation->replied_by,
                  .operation_count = has_other ? 2 : 1,
                  .anomaly = anomaly},
        .ids = {(uint32_t)(has_other ? other : operation)->id, (uint32_t)operation->id}};
    va_list arguments;
    va_start(arguments, format);
    const int length = vsnprintf(found.message, sizeof(found.message), format, arguments);
    va_end(arguments);
    ASSERT(length >= 0);
    for (uint32_t i = 0; i < state->violations.count; i++) {
        struct violation *kept = vec_at(&state->violations, i);
        if (strcmp(kept->place.anomaly, anomaly) == 0) {
            *kept = found.order < kept->order ? found : *kept;
            return;
        }
    }
    vec_append(&state->violations, &found);
}

static int compare_violations(const void *left, const void *right)
{
    const struct violation *a = left;
    const struct violation *b = right;
    return a->order != b->order ? compare_u64(&a->order, &b->order)
                                : compare_u64(&a->number, &b->number);
}

void coordination_conclude(struct check *check)
{
    struct coordination *state = check->state;
    if (state->violations.count > 0) {
        vec_sort(&state->violations, compare_violations);
        const uint32_t count = check->run->spec->known_count > 0 ? state->violations.count : 1;
        for (uint32_t i = 0; i < count; i++) {
            struct violation *violation = vec_at(&state->violations, i);
            violation->place.operations = violation->ids;
            check->is_violated = false; /* or check_violate would ignore it */
            check_violate(check, &violation->place, "%s: %s", violation->place.anomaly,
                          violation->message);
        }
        return;
    }
    for (uint32_t i = 0; i < state->operations.count; i++) {
        const struct sq_operation *operation = coordination_at(check, i);
        if (operation->outcome == SQ_OUTCOME_OK && !spec_has_results(operation)) {
            check_lacks_evidence(check, "the response to %s does not fit its steps",
                                 coordination_name(check, operation).text);
            return;
        }
    }
}
