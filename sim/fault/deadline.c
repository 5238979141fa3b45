/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Two rules keep a broken system from moving its own deadline. The waits must follow the faults
 * without a long gap, so a relapse gains no time. A node gets only a few starts after the latest
 * progress, so a restart loop gains little. */
#include "sim/fault/deadline.h"

#include "sim/base/order.h"
#include "sim/fault/episode_watch.h"
#include "sim/fault/process.h"
#include "sim/host/node.h"
#include "sim/host/program/services.h"
#include "sim/host/program/startup.h"
#include "sim/host/traffic/traffic.h"
#include "sim/host/usage.h"
#include "sim/spec/fault_background.h"
#include "sim/spec/fault_step.h"
#include "sim/spec/verdict.h"

#define POLL_NS     NS_PER_S
#define WINDOWS_MAX 1000000 /* that a result can store */

struct watched_node {
    uint32_t incarnation; /* at the latest progress */
    int64_t waited_ns;    /* the end of its latest wait since the faults changed; 0: it had none */
    bool has_returned;    /* since then */
    int64_t backoff_ns;   /* likewise, in total */
};

struct watch {
    struct deadline *deadline;
    struct world *world;
    uint64_t fault_changes; /* starts and ends */
    int64_t busy_ns;        /* when a fault was last active, or a node was waiting */
    int64_t faulty_ns;      /* likewise, without the waits for a backlog */
    uint32_t usual_backlog; /* the largest before the faults */
    uint32_t backlog;       /* the smallest since the faults have built it up */
    int64_t limit_ns_max;
    struct watched_node *nodes;
};

const struct run_spec *deadline_init(struct deadline *deadline, const struct run_spec *spec)
{
    if (episode_watch_is_needed(spec)) {
        struct spec_episode_run *run = &deadline->spec.fleet.episodes.run;
        deadline->spec = *spec;
        deadline->spec.limit_ns += run->saved_ns;
        run->saved_ns = run->operated_ns = 0;
        return &deadline->spec;
    }
    if (spec->outage == NULL || spec->metastability.is_implied) {
        return spec;
    }
    deadline->outage = *spec->outage;
    deadline->spec = *spec;
    deadline->spec.outage = &deadline->outage;
    deadline->spec.limit_ns -= deadline->outage.added_ns;
    if (deadline->outage.is_automatic) {
        deadline->outage.within_ns = VERDICT_WITHIN_NS;
    }
    deadline->outage.added_ns = 0;
    deadline->outage.due_ns = 0;
    deadline->outage.backoff_ns = 0;
    return &deadline->spec;
}

void deadline_set_case(struct deadline *deadline, const struct run_spec *spec)
{
    const int64_t limit_ns = deadline->spec.limit_ns;
    ASSERT(limit_ns - deadline->outage.added_ns == spec->limit_ns);
    ASSERT(deadline->spec.fault_count == spec->fault_count);
    deadline->outage.kind = spec->outage->kind;
    deadline->outage.name = spec->outage->name;
    deadline->outage.service = spec->outage->service;
    deadline->outage.full_seed = spec->outage->full_seed;
    deadline->spec.faults = spec->faults;
    deadline->spec.renewal = spec->renewal;
    deadline->spec.canonical = spec->canonical;
}

int64_t deadline_duration_ns(const struct world *world, const struct spec_fault *fault,
                             struct rng *rng)
{
    const struct spec_outage *outage = world->spec->outage;
    const int64_t drawn_ns = dist_sample(&fault->duration, rng);
    const bool is_longest = outage != NULL && world->own_seed == outage->full_seed &&
                            (outage->kind == OUTAGE_KILL || outage->kind == OUTAGE_PARTITION ||
                             outage->kind == OUTAGE_FAILOVER || outage->kind == OUTAGE_NODE_LOSS);
    return is_longest && fault->duration.kind == DIST_UNIFORM ? fault->duration.b : drawn_ns;
}

void deadline_set_limit(struct deadline *deadline, struct world *world, int64_t limit_ns)
{
    deadline->outage.added_ns += limit_ns - deadline->spec.limit_ns;
    deadline->spec.limit_ns = limit_ns;
    world->limit_ns = limit_ns;
    world->usage->limit_ns = limit_ns;
}

static void prolong(const struct watch *watch, int64_t limit_ns)
{
    limit_ns = min_i64(limit_ns, watch->limit_ns_max);
    if (limit_ns > watch->deadline->spec.limit_ns) {
        deadline_set_limit(watch->deadline, watch->world, limit_ns);
    }
}

/* Each node may have been failing for want of whatever has just returned. */
static void note_progress(struct watch *watch)
{
    for (sq_node i = 0; i < watch->world->node_count; i++) {
        watch->nodes[i].incarnation = watch->world->nodes[i].env.incarnation;
    }
    watch->busy_ns = watch->faulty_ns = world_now(watch->world);
}

/* True if a fault is active. One that the scenario never ends is over once it is injected. */
static bool follow_faults(struct watch *watch)
{
    const struct fault_set *set = watch->world->faults;
    uint32_t active = 0;
    uint64_t injections = fault_injections(set);
    for (uint32_t i = 0; i < set->count; i++) {
        const struct fault_process *process = &set->processes[i];
        const bool is_background = !spec_fault_is_tested(watch->world->spec, process->fault);
        active += process->is_active && !process->fault->has_no_end;
        injections -= process->is_active && is_background;
    }
    const uint64_t changes = (2 * injections) - active;
    if (changes != watch->fault_changes) {
        watch->fault_changes = changes;
        memset(watch->nodes, 0, watch->world->node_count * sizeof(*watch->nodes));
        watch->deadline->outage.backoff_ns = 0;
        note_progress(watch);
    }
    return active > 0;
}

/* True if the node is in a wait that moves the deadline. */
static bool follow_node(struct watch *watch, struct node *node)
{
    struct watched_node *own = &watch->nodes[node->index];
    struct spec_outage *outage = &watch->deadline->outage;
    const int64_t now_ns = world_now(watch->world);
    const enum services_wait wait = services_wait_of(node);
    if (wait == SERVICES_NO_WAIT) {
        if (own->waited_ns != 0 && !own->has_returned && node->state == NODE_UP &&
            now_ns - own->waited_ns >= VERDICT_STABLE_NS) {
            own->has_returned = true;
            note_progress(watch);
        }
        return false;
    }
    own->waited_ns = now_ns;
    own->backoff_ns += wait == SERVICES_BACKING_OFF ? POLL_NS : 0;
    outage->backoff_ns = max_i64(outage->backoff_ns, own->backoff_ns);
    const uint32_t upcoming = wait == SERVICES_STARTING ? 0 : 1;
    return node->env.incarnation - own->incarnation + upcoming <= VERDICT_LOOP_FAILURES;
}

/* True if a backlog has reached a new low. One that grows again therefore gains no time. */
static bool follow_backlog(struct watch *watch)
{
    const uint32_t backlog = traffic_backlog(watch->world);
    const bool is_lower = backlog < watch->backlog;
    if (watch->fault_changes == 0 && backlog > watch->usual_backlog) {
        watch->usual_backlog = backlog;
    }
    if (is_lower || world_now(watch->world) - watch->faulty_ns <= VERDICT_STABLE_NS) {
        watch->backlog = backlog;
    }
    return is_lower &&
           backlog >= (VERDICT_UNUSUAL_FACTOR * watch->usual_backlog) + VERDICT_FAILURES_MIN;
}

/* Only the run shows whether these faults occur, and how long they last. */
static void follow_late_faults(const struct watch *watch)
{
    const struct fault_set *set = watch->world->faults;
    for (uint32_t i = 0; i < set->count; i++) {
        const struct fault_process *process = &set->processes[i];
        if (spec_trigger_has(process->fault, STEP_IN_USE | STEP_OUTLASTS_EXPIRY) &&
            process->began_ns >= 0 && !process->fault->has_no_end) {
            const int64_t end_ns = process->is_active ? world_now(watch->world) : process->began_ns;
            prolong(watch, ((end_ns / POLL_NS) + 1) * POLL_NS + watch->deadline->outage.within_ns +
                               OUTAGES_CALM_NS);
        }
    }
}

static void follow(struct watch *watch)
{
    struct world *world = watch->world;
    struct spec_outage *outage = &watch->deadline->outage;
    const int64_t now_ns = world_now(world);
    const bool has_fault = follow_faults(watch);
    const bool is_draining = follow_backlog(watch) && !has_fault;
    if (!has_fault && (watch->fault_changes == 0 || now_ns - watch->busy_ns > VERDICT_STABLE_NS)) {
        return;
    }
    bool is_waiting = false;
    for (sq_node i = 0; i < world->node_count; i++) {
        is_waiting |= follow_node(watch, &world->nodes[i]);
    }
    watch->faulty_ns = is_waiting ? now_ns : watch->faulty_ns;
    if (is_waiting || is_draining) {
        /* A rollout or drain ends only with its last wait, and the whole time counts from then. */
        const int64_t allowed_ns = is_waiting && world->faults->operations != NULL
                                       ? outage->within_ns
                                       : VERDICT_RECONNECT_NS;
        watch->busy_ns = now_ns;
        prolong(watch, now_ns + allowed_ns + OUTAGES_CALM_NS);
        outage->due_ns = min_i64(now_ns + VERDICT_RECONNECT_NS, world->limit_ns - OUTAGES_CALM_NS);
    }
}

static void poll_nodes(void *context, struct sched_event *event)
{
    struct watch *watch = context;
    struct world *world = watch->world;
    if (world->is_auditing || world_now(world) >= world->limit_ns) {
        return;
    }
    follow_late_faults(watch);
    follow(watch);
    event = sched_push(&world->sched, world_now(world) + POLL_NS, NULL);
    event->fire = poll_nodes;
    event->context = watch;
}

void deadline_start(struct deadline *deadline, struct world *world)
{
    const struct run_spec *spec = world->spec;
    if (spec->outage == NULL || !spec->outage->is_automatic || world->services == NULL) {
        return;
    }
    const int64_t window_ns = min_i64(spec->window_ns, spec->availability.window_ns);
    const int64_t room_ns = (min_i64(window_ns, NS_PER_S) * WINDOWS_MAX) - spec->limit_ns;
    const int64_t patience_ns = min_i64(VERDICT_PATIENCE_NS, max_i64(room_ns, 0));
    struct watch *watch = arena_alloc(&world->arena, sizeof(*watch));
    *watch = (struct watch){
        .deadline = deadline,
        .world = world,
        .limit_ns_max = spec->limit_ns + patience_ns,
        .nodes = arena_alloc_array(&world->arena, world->node_count, sizeof(*watch->nodes))};
    /* A recovery may repeat the whole first start, including its set-up jobs. */
    const int64_t start_ns = startup_duration_ns(world) / NS_PER_S * NS_PER_S;
    prolong(watch, spec->limit_ns + start_ns + VERDICT_RECONNECT_NS - VERDICT_WITHIN_NS);
    deadline->outage.within_ns += deadline->outage.added_ns;
    poll_nodes(watch, NULL);
}
