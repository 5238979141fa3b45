/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rules for lost machines are those of Kubernetes' nodelifecycle and tainteviction controllers.
 * The log lines "pod NAME (revision N) is STATE" are what tests/controllers compares with them. */
#include "sim/host/pod/controller_state.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/fault/membership.h"
#include "sim/fault/pods.h"
#include "sim/host/node.h"
#include "sim/host/pod/pod.h"
#include "sim/host/pod/pod_events.h"
#include "sim/host/program/operator.h"

#include <stdio.h>

#define REACTION_NS (20 * NS_PER_MS) /* from a change until a controller has acted on it */

struct controllers {
    struct pod_slot **slots; /* by main container */
    struct workload_state *workloads;
    uint32_t workload_count;
    uint32_t machine_count;
};

struct pod_slot *slot_of(const struct node *node)
{
    struct pod_slot *slot = node->world->controllers->slots[pod_main(node)->index];
    ASSERT(slot != NULL);
    return slot;
}

int64_t workload_now(const struct workload_state *workload)
{
    return world_now(workload->world) + workload->world->startup_ns;
}

/* ---------------------------------------------------------------------------------------- names */

/* Kubernetes' generated names have no vowels. */
static void write_suffix(uint64_t hash, char *text, size_t size)
{
    static const char letters[] = "bcdfghjklmnpqrstvwxz2456789";
    for (size_t i = 0; i + 1 < size; i++) {
        text[i] = letters[hash % (sizeof(letters) - 1)];
        hash /= sizeof(letters) - 1;
    }
    text[size - 1] = '\0';
}

/* The name of the slot's pod that follows `earlier` others. It does not depend on the seed. */
static const char *name_pod(const struct pod_slot *slot, uint32_t earlier)
{
    const struct workload_state *workload = slot->workload;
    struct arena *arena = &workload->world->arena;
    const char *name = workload->spec.name;
    const uint32_t index = (uint32_t)(slot - workload->slots);
    const uint64_t revision = 2 * (uint64_t)slot->revision.restarts + slot->revision.is_upgraded;
    char set[11];
    char own[6];
    write_suffix(hash_mix(hash_text(name), revision), set, sizeof(set));
    write_suffix(hash_mix(hash_text(slot->node->env.name), earlier), own, sizeof(own));
    switch (workload->spec.kind) {
    case SPEC_DEPLOYMENT:
        return arena_printf(arena, "%.46s-%s-%s", name, set, own);
    case SPEC_JOB:
        return arena_printf(arena, "%.57s-%s", name, own);
    case SPEC_BARE_POD:
        return workload->slot_count == 1 ? name : arena_printf(arena, "%s-%u", name, index);
    case SPEC_STATEFUL_SET:
        return arena_printf(arena, "%s-%u", name, index);
    }
    UNREACHABLE();
}

static void log_state(const struct pod_slot *slot, const char *state, const char *reason)
{
    struct sq_env *env = &slot->node->env;
    env->trace->log(env, "pod %s (revision %u%s) is %s%s%s", slot->name,
                    slot->revision.restarts + 1, slot->revision.is_upgraded ? ", upgraded" : "",
                    state, reason != NULL ? ", because " : "", reason != NULL ? reason : "");
}

/* ----------------------------------------------------------------------------------------- pods */

static void set_membership(const struct pod_slot *slot, enum node_membership membership)
{
    for (uint32_t i = 0; i < pod_container_count(slot->node); i++) {
        membership_set(pod_container(slot->node, i), membership);
    }
}

static void set_ready(struct pod_slot *slot, bool is_ready, const char *reason)
{
    if (slot->is_ready == is_ready) {
        return;
    }
    slot->is_ready = is_ready;
    slot->ready_ns = workload_now(slot->workload);
    if (!slot->is_terminating) {
        log_state(slot, is_ready ? "ready" : "unready", reason);
    }
}

bool slot_is_available(const struct pod_slot *slot)
{
    const struct workload_state *workload = slot->workload;
    return slot_is_active(slot) && slot->is_ready &&
           workload_now(workload) - slot->ready_ns >= workload->spec.min_ready_ns;
}

bool slot_is_free(const struct pod_slot *slot)
{
    return !slot->has_pod && pod_is_machine_up(slot->node) && !pods_is_cordoned(slot->node);
}

void slot_create(struct pod_slot *slot, struct revision revision)
{
    struct workload_state *workload = slot->workload;
    struct node *node = slot->node;
    ASSERT(slot_is_free(slot));
    if (pod_generation(node) > 0 &&
        (slot->is_drained || workload->spec.kind != SPEC_STATEFUL_SET)) {
        slot->machine = ++workload->world->controllers->machine_count;
    }
    slot->has_pod = true;
    slot->is_drained = slot->has_ended = false;
    slot->revision = revision;
    slot->created_ns = workload_now(workload);
    slot->name = name_pod(slot, pod_generation(node));
    workload->replaced_count += revision_equals(revision, workload->update) ? 1 : 0;
    for (uint32_t i = 0; i < pod_container_count(node); i++) {
        struct node *container = pod_container(node, i);
        (void)operator_set_upgraded(container,
                                    revision.is_upgraded && spec_has_upgrade(container->group));
    }
    if (node->membership == NODE_SPARE) {
        set_membership(slot, NODE_JOINING);
    }
    log_state(slot, "created", NULL);
    pod_create(node);
}

static void forget_pod(struct pod_slot *slot)
{
    slot->has_pod = slot->is_ready = slot->is_terminating = false;
    slot->freed_ns = workload_now(slot->workload);
}

void slot_clear(struct pod_slot *slot)
{
    forget_pod(slot);
    pod_remove(slot->node);
}

void slot_delete(struct pod_slot *slot, int64_t grace_ns, const char *reason)
{
    const enum spec_controller_kind kind = slot->workload->spec.kind;
    ASSERT(slot->has_pod);
    if (!slot->is_terminating) {
        slot->is_terminating = true;
        log_state(slot, "terminating", reason);
    }
    if (kind == SPEC_DEPLOYMENT || kind == SPEC_BARE_POD) {
        set_membership(slot, NODE_LEAVING);
    }
    if (grace_ns == 0) {
        pod_remove(slot->node);
    } else {
        pod_terminate(slot->node, grace_ns);
    }
    pod_events_on_change(slot->node);
}

/* ---------------------------------------------------------------------------------------- syncs */

/* A change of the membership reaches running programs, so it needs an event of its own. */
static void update_membership(const struct pod_slot *slot)
{
    const enum node_membership membership = slot->node->membership;
    if (membership == NODE_JOINING && slot->is_ready) {
        set_membership(slot, NODE_MEMBER);
    } else if (membership == NODE_LEAVING && !slot->has_pod) {
        set_membership(slot, slot->workload->spec.kind == SPEC_DEPLOYMENT ? NODE_SPARE : NODE_LEFT);
    }
}

static void watch_machine(struct pod_slot *slot)
{
    struct workload_state *workload = slot->workload;
    if (!slot->has_pod || slot->down_ns == INT64_MAX) {
        return;
    }
    const int64_t noticed_ns = slot->down_ns + SPEC_MACHINE_GRACE_NS;
    const int64_t evicted_ns = time_add(noticed_ns, workload->spec.toleration_ns);
    if (workload_now(workload) < noticed_ns) {
        workload_sync_at(workload, noticed_ns);
        return;
    }
    if (slot->is_ready) {
        set_ready(slot, false, "its machine does not respond");
        pod_events_on_change(slot->node);
    }
    if (slot->node->world->spec->injected != NULL) {
        return; /* in the validation of an estimate, the repair stands for the replacement */
    }
    if (workload_now(workload) < evicted_ns) {
        workload_sync_at(workload, evicted_ns);
    } else if (!slot->is_terminating && pod_phase(slot->node) != POD_SUCCEEDED) {
        slot_delete(slot, POD_OWN_GRACE, "its machine is still lost");
    }
}

static void sync_workload(void *context, struct sched_event *)
{
    struct workload_state *workload = context;
    workload->sync = 0;
    for (uint32_t i = 0; i < workload->slot_count; i++) {
        struct pod_slot *slot = &workload->slots[i];
        update_membership(slot);
        watch_machine(slot);
        if (slot_is_active(slot) && slot->is_ready && !slot_is_available(slot)) {
            const int64_t available_ns = slot->ready_ns + workload->spec.min_ready_ns;
            workload->awaited_ns = max_i64(workload->awaited_ns, available_ns);
            workload_sync_at(workload, available_ns);
        }
    }
    if (workload->has_started) {
        workload_reconcile(workload);
    }
    pods_advance(workload->world->faults);
}

void workload_sync_at(struct workload_state *workload, int64_t at_ns)
{
    struct world *world = workload->world;
    if (at_ns == INT64_MAX || (workload->sync != 0 && workload->sync_ns <= at_ns)) {
        return;
    }
    if (workload->sync != 0) {
        sched_cancel(&world->sched, workload->sync);
    }
    struct sched_event *event =
        sched_push(&world->sched, at_ns - world->startup_ns, &workload->sync);
    event->fire = sync_workload;
    event->context = workload;
    workload->sync_ns = at_ns;
}

static void sync_soon(struct workload_state *workload)
{
    const int64_t at_ns = workload_now(workload) + REACTION_NS;
    workload->awaited_ns = max_i64(workload->awaited_ns, at_ns);
    workload_sync_at(workload, at_ns);
}

/* ------------------------------------------------------------------------------- for the engine */

static void add_workload(struct world *world, const struct spec_group *part)
{
    struct controllers *controllers = world->controllers;
    struct workload_state *workload = &controllers->workloads[controllers->workload_count++];
    *workload = (struct workload_state){
        .world = world,
        .spec = spec_controller_of(part),
        .group = part->name,
        .slots = arena_alloc_array(&world->arena, part->count, sizeof(*workload->slots)),
        .slot_count = part->count,
    };
    for (uint32_t i = 0; i < part->count; i++) {
        struct pod_slot *slot = &workload->slots[i];
        *slot = (struct pod_slot){.workload = workload,
                                  .node = &world->nodes[part->first + i],
                                  .machine = ++controllers->machine_count,
                                  .down_ns = INT64_MAX};
        slot->name = name_pod(slot, 0);
        controllers->slots[part->first + i] = slot;
    }
}

void controller_begin(struct world *world)
{
    struct arena *arena = &world->arena;
    if (world->pods == NULL) {
        return;
    }
    world->controllers = arena_alloc(arena, sizeof(*world->controllers));
    *world->controllers = (struct controllers){
        .slots = arena_alloc_array(arena, world->node_count, sizeof(struct pod_slot *)),
        .workloads = arena_alloc_array(arena, world->node_count, sizeof(struct workload_state))};
    for (struct spec_parts at = {.spec = world->spec}; spec_next_part(&at);) {
        if (spec_is_pod(at.part)) {
            add_workload(world, at.part);
        }
    }
}

void controller_start(struct node *node)
{
    struct workload_state *workload = slot_of(node)->workload;
    if (!workload->has_started) {
        workload->has_started = true;
        workload_sync_at(workload, workload_now(workload));
    }
}

void controller_on_change(struct node *node)
{
    struct pod_slot *slot = slot_of(node);
    const bool is_up = pod_is_machine_up(node);
    slot->down_ns = is_up ? INT64_MAX : min_i64(slot->down_ns, workload_now(slot->workload));
    if (slot->has_pod && slot->is_terminating && pod_phase(node) == POD_ABSENT) {
        log_state(slot, "gone", NULL);
        forget_pod(slot);
    } else if (slot->has_pod && is_up) {
        set_ready(slot, pod_is_ready(node), NULL);
    }
    sync_soon(slot->workload);
}

bool controller_is_busy(const struct world *world)
{
    const struct controllers *controllers = world->controllers;
    for (uint32_t i = 0; controllers != NULL && i < controllers->workload_count; i++) {
        const struct workload_state *workload = &controllers->workloads[i];
        if (workload->sync != 0 && workload->sync_ns <= workload->awaited_ns) {
            return true;
        }
    }
    return false;
}

/* ------------------------------------------------------------------------ the API server's view */

bool controller_has_pod(const struct node *node)
{
    return slot_of(node)->has_pod;
}

bool controller_is_ready(const struct node *node)
{
    return slot_of(node)->is_ready;
}

bool controller_is_terminating(const struct node *node)
{
    return slot_of(node)->is_terminating;
}

const char *controller_pod_name(const struct node *node)
{
    return slot_of(node)->name;
}

uint32_t controller_machine_number(const struct node *node)
{
    return slot_of(node)->machine;
}

/* ----------------------------------------------------------------------------------- for faults */

const struct spec_controller *controller_spec(const struct node *node)
{
    return &slot_of(node)->workload->spec;
}

struct node_set controller_nodes(const struct node *node)
{
    const struct workload_state *workload = slot_of(node)->workload;
    return node_set_range(workload->slots[0].node->index, workload->slot_count);
}

void controller_delete(struct node *node, int64_t grace_ns)
{
    slot_delete(slot_of(node), grace_ns, "a fault has deleted it");
}

void controller_wake(struct node *node)
{
    sync_soon(slot_of(node)->workload);
}

void controller_roll_out(struct node *node, enum spec_rollout_version version)
{
    struct workload_state *workload = slot_of(node)->workload;
    if (version == SPEC_ROLLOUT_CURRENT) {
        workload->update.restarts++;
    } else {
        workload->update.is_upgraded = version == SPEC_ROLLOUT_UPGRADE;
    }
    workload->replaced_count = 0;
    sync_soon(workload);
}

uint32_t controller_replaced_count(const struct node *node)
{
    return slot_of(node)->workload->replaced_count;
}

/* As in `kubectl rollout status`. It also waits for terminating pods, unless they are stranded. */
const char *controller_rollout_obstacle(const struct node *node, char *text, size_t size)
{
    const struct workload_state *workload = slot_of(node)->workload;
    const struct spec_controller *spec = &workload->spec;
    const struct pod_slot *old = NULL;
    uint32_t active = 0;
    for (uint32_t i = workload->slot_count; i-- > 0;) {
        const struct pod_slot *slot = &workload->slots[i];
        const bool is_stranded =
            spec->kind == SPEC_DEPLOYMENT && slot->down_ns != INT64_MAX && slot->is_terminating;
        if (slot->has_pod && !slot_is_available(slot) && !is_stranded) {
            (void)snprintf(text, size, "the pod %s was %s", slot->name,
                           slot->is_terminating ? "still terminating"
                           : slot->is_ready     ? "within minReadySeconds"
                                                : "not ready");
            return text;
        }
        active += slot_is_active(slot) ? 1 : 0;
        if (slot_is_active(slot) && i >= spec->partition &&
            !revision_equals(slot->revision, workload->update)) {
            old = slot;
        }
    }
    if (old != NULL) {
        (void)snprintf(text, size, "the pod %s had not been replaced", old->name);
    } else {
        (void)snprintf(text, size, "%u of %u pods existed", active, spec->replicas);
    }
    return old != NULL || active != spec->replicas ? text : NULL;
}
