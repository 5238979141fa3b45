/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * One pass of each kind of controller. Each section names the source in Kubernetes' pkg/controller
 * whose rules it follows. A pass that changes a pod causes another pass. */
#include "sim/host/pod/controller_state.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/host/node.h"
#include "sim/host/pod/pod.h"
#include "sim/spec/interference.h"

#define JOB_BACKOFF_NS     (10 * NS_PER_S)
#define JOB_BACKOFF_NS_MAX (600 * NS_PER_S)
#define FOR_ROLLOUT        "a rollout replaces it"

/* Kubernetes would have started the pod on another machine. */
static void note_lack_of_slot(struct workload_state *workload)
{
    struct world *world = workload->world;
    if (!workload->has_lacked_slot) {
        notes_add(&world->notes, interference_note(INTERFERENCE_POD_LIMIT),
                  workload->slots[0].node->index, workload->group,
                  arena_printf(&world->arena, "a new pod of %s found no free node among %u",
                               workload->spec.name, workload->slot_count));
    }
    workload->has_lacked_slot = true;
}

/* The scheduler can still bind a pod to a lost machine until Kubernetes has noticed the loss. */
static void wait_for_machine(const struct pod_slot *slot)
{
    if (slot->down_ns == INT64_MAX) {
        return;
    }
    const int64_t noticed_ns = slot->down_ns + SPEC_MACHINE_GRACE_NS;
    if (workload_now(slot->workload) < noticed_ns) {
        workload_sync_at(slot->workload, noticed_ns);
    } else {
        note_lack_of_slot(slot->workload);
    }
}

static uint32_t count_active(const struct workload_state *workload, struct revision revision)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < workload->slot_count; i++) {
        const struct pod_slot *slot = &workload->slots[i];
        count += slot_is_active(slot) && revision_equals(slot->revision, revision) ? 1 : 0;
    }
    return count;
}

static uint32_t count_available(const struct workload_state *workload, struct revision revision)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < workload->slot_count; i++) {
        const struct pod_slot *slot = &workload->slots[i];
        count += slot_is_available(slot) && revision_equals(slot->revision, revision) ? 1 : 0;
    }
    return count;
}

/* --------------------------------------------------------- statefulset/stateful_set_control.go */

static struct revision revision_for(const struct workload_state *workload, uint32_t ordinal)
{
    const uint32_t boundary = workload->spec.has_moving_partition
                                  ? count_active(workload, workload->current)
                                  : workload->spec.partition;
    return ordinal < boundary ? workload->current : workload->update;
}

static void sync_stateful_set(struct workload_state *workload)
{
    const struct spec_controller *spec = &workload->spec;
    if (count_available(workload, workload->update) == spec->replicas) {
        workload->current = workload->update;
    }
    for (uint32_t i = 0; i < spec->replicas; i++) {
        struct pod_slot *slot = &workload->slots[i];
        if (slot_is_free(slot)) {
            slot_create(slot, revision_for(workload, i));
        } else if (!slot->has_pod) {
            wait_for_machine(slot);
        }
        if (spec->is_ordered && !slot_is_available(slot)) {
            return;
        }
    }
    if (spec->strategy == SPEC_STRATEGY_ON_DELETE) {
        return;
    }
    /* With `Parallel`, an unavailable pod with a lower ordinal does not hold up the rollout. */
    for (uint32_t i = spec->replicas; i-- > spec->partition;) {
        struct pod_slot *slot = &workload->slots[i];
        if (slot_is_active(slot) && !revision_equals(slot->revision, workload->update)) {
            slot_delete(slot, POD_OWN_GRACE, FOR_ROLLOUT);
        }
        if (!slot_is_available(slot)) {
            return;
        }
    }
}

/* ------------------------------------------------------------------- replicaset/replica_set.go */

/* Unready pods go first, and then the youngest. Among pods of a similar age, ActivePodsWithRanks in
 * controller_utils.go chooses by the random UID instead. */
static bool is_deleted_before(const struct pod_slot *a, const struct pod_slot *b)
{
    return a->is_ready != b->is_ready ? !a->is_ready
           : a->is_ready              ? a->ready_ns > b->ready_ns
                                      : a->created_ns > b->created_ns;
}

static void delete_replica(struct workload_state *workload, struct revision revision)
{
    struct pod_slot *victim = NULL;
    for (uint32_t i = 0; i < workload->slot_count; i++) {
        struct pod_slot *slot = &workload->slots[i];
        if (slot_is_active(slot) && revision_equals(slot->revision, revision) &&
            (victim == NULL || is_deleted_before(slot, victim))) {
            victim = slot;
        }
    }
    ASSERT(victim != NULL);
    slot_delete(victim, POD_OWN_GRACE, FOR_ROLLOUT);
}

static void create_replica(struct workload_state *workload, struct revision revision)
{
    struct pod_slot *oldest = NULL;
    for (uint32_t i = 0; i < workload->slot_count; i++) {
        struct pod_slot *slot = &workload->slots[i];
        if (slot_is_free(slot) && slot->node->membership != NODE_LEAVING &&
            (oldest == NULL || slot->freed_ns < oldest->freed_ns)) {
            oldest = slot;
        }
    }
    if (oldest != NULL) {
        slot_create(oldest, revision);
    } else {
        note_lack_of_slot(workload);
    }
}

/* Terminating pods do not count, so their replacements start immediately. */
static void sync_replica_set(struct workload_state *workload, const struct replica_set *set)
{
    const uint32_t active = count_active(workload, set->revision);
    for (uint32_t i = set->size; i < active; i++) {
        delete_replica(workload, set->revision);
    }
    for (uint32_t i = active; i < set->size; i++) {
        create_replica(workload, set->revision);
    }
}

/* ------------------------------------------------------- deployment/rolling.go and recreate.go */

static struct replica_set *newest_set(struct workload_state *workload)
{
    struct replica_set **link = &workload->sets;
    while (*link != NULL && !revision_equals((*link)->revision, workload->update)) {
        link = &(*link)->next;
    }
    if (*link == NULL) {
        *link = arena_alloc(&workload->world->arena, sizeof(**link));
        **link = (struct replica_set){.revision = workload->update};
    }
    return *link;
}

static uint32_t total_size(const struct workload_state *workload)
{
    uint32_t total = 0;
    for (const struct replica_set *set = workload->sets; set != NULL; set = set->next) {
        total += set->size;
    }
    return total;
}

/* Removes up to `most` replicas, and returns how many. */
static int64_t shrink(struct replica_set *set, int64_t most)
{
    const int64_t count = max_i64(min_i64(most, set->size), 0);
    set->size -= (uint32_t)count;
    return count;
}

static void scale_down_old_sets(struct workload_state *workload, const struct replica_set *newest)
{
    const int64_t needed = workload->spec.replicas - workload->spec.unavailable_max;
    const int64_t starting = (int64_t)newest->size - count_available(workload, newest->revision);
    int64_t removable = total_size(workload) - needed - starting;
    int64_t surplus = -needed;
    if (removable <= 0) {
        return;
    }
    for (struct replica_set *set = workload->sets; set != NULL; set = set->next) {
        const int64_t available = count_available(workload, set->revision);
        surplus += available;
        removable -= set != newest ? shrink(set, min_i64(removable, set->size - available)) : 0;
    }
    for (struct replica_set *set = workload->sets; set != NULL; set = set->next) {
        surplus -= set != newest ? shrink(set, surplus) : 0;
    }
}

static void scale_up(struct workload_state *workload, struct replica_set *newest)
{
    const struct spec_controller *spec = &workload->spec;
    const int64_t room = (int64_t)spec->replicas + spec->surge_max - total_size(workload);
    newest->size += (uint32_t)max_i64(min_i64(room, spec->replicas - newest->size), 0);
}

static void recreate(struct workload_state *workload, struct replica_set *newest)
{
    for (struct replica_set *set = workload->sets; set != NULL; set = set->next) {
        set->size = set == newest ? set->size : 0;
    }
    for (uint32_t i = 0; i < workload->slot_count; i++) {
        const struct pod_slot *slot = &workload->slots[i];
        if (slot->has_pod && !revision_equals(slot->revision, newest->revision)) {
            return;
        }
    }
    newest->size = workload->spec.replicas;
}

static void sync_deployment(struct workload_state *workload)
{
    struct replica_set *newest = newest_set(workload);
    if (workload->spec.strategy == SPEC_STRATEGY_RECREATE) {
        recreate(workload, newest);
    } else {
        scale_up(workload, newest);
        scale_down_old_sets(workload, newest);
        scale_up(workload, newest);
    }
    for (struct replica_set **link = &workload->sets; *link != NULL;) {
        struct replica_set *set = *link;
        sync_replica_set(workload, set);
        if (set->size == 0 && set != newest) {
            *link = set->next;
        } else {
            link = &set->next;
        }
    }
}

/* ----------------------------------------------------------------------- job/job_controller.go */

/* A pod that is deleted counts as failed too. */
static void count_end(struct pod_slot *slot)
{
    struct workload_state *workload = slot->workload;
    const enum pod_phase phase = pod_phase(slot->node);
    if (pod_generation(slot->node) == 0 || slot->has_ended ||
        (slot_is_active(slot) && phase != POD_SUCCEEDED && phase != POD_FAILED)) {
        return;
    }
    slot->has_ended = true;
    slot->has_succeeded = phase == POD_SUCCEEDED;
    workload->failures += slot->has_succeeded ? 0 : 1;
    workload->failures_in_row = slot->has_succeeded ? 0 : workload->failures_in_row + 1;
    const int64_t delay_ns = (JOB_BACKOFF_NS << min_i64(workload->failures_in_row, 8)) / 2;
    workload->retry_ns =
        slot->has_succeeded ? 0 : workload_now(workload) + min_i64(delay_ns, JOB_BACKOFF_NS_MAX);
    workload->culprit = slot->has_succeeded ? workload->culprit : slot;
}

static bool is_running(const struct pod_slot *slot)
{
    return slot_is_active(slot) && !slot->has_ended;
}

static void fail_job(struct workload_state *workload)
{
    workload->has_failed = true;
    pod_report_failure(workload->culprit->node);
    for (uint32_t i = 0; i < workload->slot_count; i++) {
        if (is_running(&workload->slots[i])) {
            slot_delete(&workload->slots[i], POD_OWN_GRACE, "its Job has reached backoffLimit");
        }
    }
}

static void start_job_pods(struct workload_state *workload, uint32_t running)
{
    for (uint32_t i = 0; i < workload->slot_count && running < workload->spec.parallelism; i++) {
        struct pod_slot *slot = &workload->slots[i];
        if (slot->has_succeeded || is_running(slot)) {
            continue;
        }
        if (slot_is_active(slot)) {
            slot_clear(slot);
        }
        if (slot_is_free(slot)) {
            slot_create(slot, workload->update);
        } else {
            wait_for_machine(slot);
        }
        running++;
    }
}

static void sync_job(struct workload_state *workload)
{
    const uint32_t limit = workload->spec.backoff_limit;
    uint32_t running = 0;
    uint32_t restarts = 0; /* with `restartPolicy: OnFailure` */
    for (uint32_t i = 0; i < workload->slot_count && !workload->has_failed; i++) {
        struct pod_slot *slot = &workload->slots[i];
        count_end(slot);
        running += is_running(slot) ? 1 : 0;
        if (is_running(slot) && pod_restart_count(slot->node) > 0 &&
            spec_program_of(slot->node->group)->restart_policy == SPEC_RESTART_ON_FAILURE) {
            restarts += pod_restart_count(slot->node);
            workload->culprit = slot;
        }
    }
    if (workload->has_failed) {
        return;
    }
    if (workload->failures > limit || (restarts > 0 && restarts >= limit)) {
        fail_job(workload);
    } else if (workload_now(workload) < workload->retry_ns) {
        workload->awaited_ns = max_i64(workload->awaited_ns, workload->retry_ns);
        workload_sync_at(workload, workload->retry_ns);
    } else {
        start_job_pods(workload, running);
    }
}

/* ------------------------------------------------------------------------------------ bare pods */

static void sync_bare_pods(struct workload_state *workload)
{
    for (uint32_t i = 0; i < workload->slot_count; i++) {
        struct pod_slot *slot = &workload->slots[i];
        if (pod_generation(slot->node) == 0 && slot_is_free(slot)) {
            slot_create(slot, workload->update);
        } else if (pod_phase(slot->node) == POD_FAILED && !slot->has_ended) {
            slot->has_ended = true;
            pod_report_failure(slot->node);
        }
    }
}

void workload_reconcile(struct workload_state *workload)
{
    switch (workload->spec.kind) {
    case SPEC_STATEFUL_SET:
        sync_stateful_set(workload);
        return;
    case SPEC_DEPLOYMENT:
        sync_deployment(workload);
        return;
    case SPEC_JOB:
        sync_job(workload);
        return;
    case SPEC_BARE_POD:
        sync_bare_pods(workload);
        return;
    }
}
