/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * First the loads come to rest: what they had started may still be acknowledged, and whatever was
 * acknowledged is to be read back. A load that does not come to rest is waited for DRAIN_NS, and a
 * terminating pod until it has ended. Then each load's keys are read in ascending order, a few at a
 * time, through stubs of its own with the load's routing, patient time-outs and no end to its
 * retries. The audit has AUDIT_NS, and as much again whenever it was still making progress at the
 * end: many keys, a long queue or a slow link do not leave keys unread.
 *
 * A key is read as the load's own reads do it. So queues are emptied, one element after the other,
 * and a bank's accounts are read all at once. Watchers poll until they have received the last
 * acknowledged change, for at most WATCH_NS. A set that lacks an acknowledged element is read
 * again until a deadline, because a background job may still add it. So is a register that misses
 * a write, unless a check demands fresh reads.
 *
 * Where replicas are to be the same in the end, they are left alone for SETTLE_NS; where it matters
 * what is there then, nobody reads before, and they are left alone once more, as a queue that was
 * emptied is another one. */
#include "sim/client/audit.h"

#include "sim/base/base.h"
#include "sim/base/map.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/client/missing_writes.h"
#include "sim/client/reader.h"
#include "sim/client/request.h"
#include "sim/client/session.h"
#include "sim/client/watchers.h"
#include "sim/core/net.h"
#include "sim/core/world.h"
#include "sim/fault/permanent.h"
#include "sim/host/node.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/final_restart.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/http_session.h"
#include "sim/spec/judging.h"
#include "sim/spec/threshold.h"
#include "sim/spec/verdict.h"
#include "sim/base/vec.h"

#include <stdlib.h>
#include <string.h>

#define AUDIT_WIDTH 32 /* reads at once, of each load */
#define AUDIT_NS    (60 * NS_PER_S)
#define PROGRESS_NS (10 * NS_PER_S) /* without a successful read, the audit has stalled */
#define DRAIN_NS    (10 * NS_PER_S)
#define SETTLE_NS   (10 * NS_PER_S)
#define WATCH_NS    (30 * NS_PER_S)
#define POLL_NS     (100 * NS_PER_MS)
#define TIMEOUT_NS  NS_PER_S
#define REPEAT_NS   (2 * NS_PER_S)

enum audit_turn { TURN_FIRST, TURN_REPEATED, TURN_LAST };

struct audit_load {
    struct reader reader; /* first */
    struct audit *audit;
    uint32_t index;
    struct vec keys; /* uint64_t */
    uint32_t next;
    uint32_t running;
    uint32_t watching; /* operations of watchers in flight, and 1 for their timer */
    int64_t watch_end_ns;
    struct workload_source watch_source;
};

struct audit {
    struct world *world;
    struct audit_load *loads;
    uint32_t load_count;
    uint32_t process;  /* next client identity */
    bool is_reading;   /* the loads are at rest, or were waited for long enough */
    bool is_unsettled; /* replicas may still become the same */
    bool is_waiting;   /* for that, to begin with reading */
    bool is_given_up;  /* its reads count no more */
    sched_handle patience;
    int64_t end_ns;
    int64_t progress_ns; /* of the last read that brought the end nearer */
    uint64_t takes_left; /* that count as progress: a broken queue may never run empty */
    uint64_t takes_max;  /* after so many more, the audit stops draining such a queue */
    struct map elements; /* the acknowledged elements of sets, which are unique, to their keys */
    struct map sizes;    /* keys to the number of those */
    int64_t elements_due_ns;
    struct missing_writes missing;
};

/* Workloads of steps are there to be judged, by whatever check. */
bool audit_is_asked(const struct run_spec *spec)
{
    static const char *const wanting[] = {"no-lost-acked-write",
                                          "linearizable",
                                          "strict-serializable",
                                          "convergence",
                                          "sound-by-type",
                                          "confluence",
                                          "revisions"};
    if (spec->fleet.episodes.measures_loss && spec->fleet.episodes.run.at_ns > 0) {
        return true;
    }
    bool has_steps = false;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        has_steps = has_steps || spec->loads[i].workload != SPEC_WORKLOAD_REGISTER;
    }
    for (uint32_t i = 0; i < spec->check_count * ARRAY_COUNT(wanting); i++) {
        const struct spec_check *check = &spec->checks[i / ARRAY_COUNT(wanting)];
        if (check->word == SPEC_ALWAYS &&
            (has_steps || strcmp(check->name, wanting[i % ARRAY_COUNT(wanting)]) == 0)) {
            return true;
        }
    }
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const char *counter = spec->thresholds[i].gauge.name;
        if (counter != NULL && strcmp(counter, SPEC_LOST_WRITES_COUNTER) == 0) {
            return true;
        }
    }
    return false;
}

bool audit_is_wanted(const struct run_spec *spec)
{
    return spec->counts_writes || audit_is_asked(spec);
}

static void add_key(struct audit *audit, struct map *seen, uint32_t load, uint64_t key)
{
    ASSERT(key <= UINT32_MAX); /* below the number of records and writes */
    const uint64_t name = (uint64_t)load << 32 | key;
    if (map_find(seen, name) == NULL) {
        map_put(seen, name, 1);
        vec_append(&audit->loads[load].keys, &key);
    }
}

static uint64_t size_of_set(const struct audit *audit, uint64_t key)
{
    const uint64_t *size = map_find(&audit->sizes, key);
    return size != NULL ? *size : 0;
}

static void collect_keys(struct audit *audit)
{
    const struct world *world = audit->world;
    const struct history *history = &world->history;
    const bool reads_all = audit_is_asked(world->spec);
    struct map seen;
    map_init(&seen);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct sq_operation *operation = vec_at(&history->operations, i);
        audit->process =
            operation->process >= audit->process ? operation->process + 1 : audit->process;
        /* Each attempt may have added an element, and each replica may return it once. */
        audit->takes_max += (uint64_t)operation->attempts * (world->node_count + 1);
        if (operation->outcome != SQ_OUTCOME_OK || operation->load >= world->load_count ||
            (!reads_all && world->spec->loads[operation->load].loss == SPEC_LOSS_UNCOUNTED)) {
            continue;
        }
        if (operation->kind == SQ_KV_UPDATE) {
            add_key(audit, &seen, operation->load, operation->key);
        }
        const bool is_bank = world->spec->loads[operation->load].workload == SPEC_WORKLOAD_BANK;
        for (uint32_t k = 0; k < operation->step_count; k++) {
            if (spec_step_is_storing(operation->steps[k].kind)) {
                add_key(audit, &seen, operation->load, is_bank ? 0 : operation->steps[k].key);
            }
            const struct sq_step *step = &operation->steps[k];
            if (step->kind == SQ_STEP_INCLUDE &&
                world->spec->loads[operation->load].workload == SPEC_WORKLOAD_SET) {
                map_put(&audit->elements, step->value, step->key);
                map_put(&audit->sizes, step->key, size_of_set(audit, step->key) + 1);
            }
        }
    }
    map_release(&seen);
    for (uint32_t i = 0; i < audit->load_count; i++) {
        vec_sort(&audit->loads[i].keys, compare_u64);
    }
}

static void read_more(struct audit_load *load);

static void read_key(struct audit_load *load, uint64_t key, enum audit_turn turn);

static bool lacks_element(const struct audit *audit, const struct sq_operation *read)
{
    struct map found; /* a duplicate must not make up for another element */
    map_init(&found);
    for (uint32_t i = 1; i < read->word_count; i++) {
        const uint64_t *key = map_find(&audit->elements, read->words[i]);
        if (key != NULL && *key == read->key) {
            map_put(&found, read->words[i], 1);
        }
    }
    const bool lacks = found.count < size_of_set(audit, read->key);
    map_release(&found);
    return lacks;
}

static void read_again(void *context, struct sched_event *event)
{
    struct audit_load *load = context;
    load->running--;
    read_key(load, event->words[0], TURN_REPEATED);
}

static void read_later(struct audit_load *load, uint64_t key, int64_t due_ns)
{
    struct world *world = load->audit->world;
    struct sched_event *event =
        sched_push(&world->sched, min_i64(world_now(world) + REPEAT_NS, due_ns), NULL);
    event->fire = read_again;
    event->context = load;
    event->kind = TRACE_LOAD;
    event->words[0] = key;
    load->running++;
}

/* The session of an HTTP load repeats the reads of its records itself. */
static bool may_settle(const struct run_spec *spec, uint32_t load, const struct sq_operation *read)
{
    return spec->counts_writes && spec->loads[load].loss == SPEC_LOSS_FAILS &&
           read->kind == SQ_KV_READ && read->key < SPEC_RECORD_KEYS;
}

/* Repetition would sooner or later hit a replica that is complete, and hide one that is not. One
 * further read therefore decides, whatever it returns. */
static void await_elements(struct audit_load *load, const struct sq_operation *read,
                           enum audit_turn turn)
{
    const struct audit *audit = load->audit;
    const int64_t now_ns = world_now(audit->world);
    if (!lacks_element(audit, read)) {
        if (turn == TURN_REPEATED) {
            read_key(load, read->key, TURN_LAST);
        }
    } else if (turn != TURN_LAST && now_ns < audit->elements_due_ns) {
        read_later(load, read->key, audit->elements_due_ns);
    }
}

static void on_done(void *context, uint64_t word, const struct stub_result *result)
{
    struct audit_load *load = context;
    struct world *world = load->audit->world;
    request_complete(&world->history, (uint32_t)word, result);
    const struct sq_operation *operation = vec_at(&world->history.operations, (uint32_t)word);
    const bool is_take = operation->step_count > 0 && operation->steps->kind == SQ_STEP_TAKE;
    const bool has_taken = is_take && operation->word_count > 0 && operation->words[0] > 0;
    struct audit *audit = load->audit;
    if (operation->outcome == SQ_OUTCOME_OK && (!has_taken || audit->takes_left > 0)) {
        audit->takes_left -= has_taken ? 1 : 0;
        audit->progress_ns = world_now(world);
    }
    load->running--;
    if (audit->is_given_up) {
        return;
    }
    /* A take with an unknown outcome is not retried for every target (stub.c). */
    if ((has_taken || (is_take && operation->outcome == SQ_OUTCOME_INFO)) && audit->takes_max > 0) {
        audit->takes_max--;
        read_key(load, operation->key, TURN_FIRST);
    } else if (operation->outcome == SQ_OUTCOME_OK &&
               world->spec->loads[load->index].workload == SPEC_WORKLOAD_SET) {
        await_elements(load, operation, (enum audit_turn)(word >> 32));
    } else if (operation->outcome == SQ_OUTCOME_OK &&
               may_settle(world->spec, load->index, operation) &&
               missing_writes_await(&audit->missing, operation, word >> 32 == TURN_REPEATED)) {
        read_later(load, operation->key, audit->missing.due_ns);
    }
    read_more(load);
}

static void send_operation(struct audit_load *load, struct sq_operation operation,
                           struct stub_call_options options)
{
    operation.process = load->audit->process++;
    reader_send(&load->reader, operation, options);
}

static void read_key(struct audit_load *load, uint64_t key, enum audit_turn turn)
{
    struct sq_step steps[SQ_STEPS_MAX];
    load->running++;
    send_operation(load, reader_read_of(&load->audit->world->spec->loads[load->index], key, steps),
                   (struct stub_call_options){.on_done = on_done, .word = (uint64_t)turn << 32});
}

static void on_watcher_done(void *context, uint64_t word, const struct stub_result *result)
{
    struct audit_load *load = context;
    struct world *world = load->audit->world;
    request_complete(&world->history, (uint32_t)word, result);
    watchers_complete(load_watchers(world->loads[load->index]), (uint32_t)(word >> 32),
                      vec_at(&world->history.operations, (uint32_t)word));
    load->watching--;
}

/* A watcher's call has an end, so that the watcher can leave a node that stays down. */
static void poll_watchers(void *context, struct sched_event *event)
{
    struct audit_load *load = context;
    struct world *world = load->audit->world;
    struct watchers *watchers = load_watchers(world->loads[load->index]);
    struct workload *workload = load_workload(world->loads[load->index]);
    const int64_t now = world_now(world);
    if (watchers_are_up_to_date(watchers) || now >= load->watch_end_ns) {
        load->watching--;
        return;
    }
    for (uint32_t actor = 0; actor < workload->spec->watch.watcher_count; actor++) {
        struct workload_call call = workload_begin_call(workload);
        if (watchers_draw_final(watchers, actor, &load->watch_source, &call)) {
            load->watching++;
            send_operation(load, workload_end_call(workload, &call),
                           (struct stub_call_options){.has_end = true,
                                                      .end_ns = now + TIMEOUT_NS,
                                                      .has_index = true,
                                                      .index = call.node,
                                                      .on_done = on_watcher_done,
                                                      .word = (uint64_t)actor << 32});
        }
    }
    event = sched_push(&world->sched, now + POLL_NS, NULL);
    event->fire = poll_watchers;
    event->context = load;
    event->kind = TRACE_LOAD;
}

static void start_watchers(struct audit_load *load)
{
    const struct world *world = load->audit->world;
    load->watching = 1;
    load->watch_end_ns = world_now(world) + WATCH_NS;
    load->watch_source.kinds = rng_stream(world->seed, "audit", load->index, "watch kinds");
    load->watch_source.amounts = rng_stream(world->seed, "audit", load->index, "watch nodes");
    poll_watchers(load, NULL);
}

static void read_more(struct audit_load *load)
{
    while (load->running < AUDIT_WIDTH && load->next < load->keys.count) {
        read_key(load, *(uint64_t *)vec_at(&load->keys, load->next++), TURN_FIRST);
    }
}

static void read_all(struct audit *audit)
{
    collect_keys(audit);
    if (audit->world->spec->counts_writes) {
        missing_writes_init(&audit->missing, audit->world->spec, &audit->world->history);
    }
    audit->takes_left = audit->world->history.count;
    for (uint32_t i = 0; i < audit->load_count; i++) {
        read_more(&audit->loads[i]);
        if (load_watchers(audit->world->loads[i]) != NULL && audit_is_asked(audit->world->spec)) {
            start_watchers(&audit->loads[i]);
        }
    }
}

static void settle(void *context, struct sched_event *event);

static void wait_for_replicas(struct audit *audit)
{
    struct sched_event *event =
        sched_push(&audit->world->sched, world_now(audit->world) + SETTLE_NS, NULL);
    event->fire = settle;
    event->context = audit;
    event->kind = TRACE_LOAD;
    audit->is_unsettled = true;
}

static void settle(void *context, struct sched_event *event)
{
    (void)event;
    struct audit *audit = context;
    audit->is_unsettled = false;
    if (audit->is_waiting) {
        audit->is_waiting = false;
        read_all(audit);
        wait_for_replicas(audit);
    }
}

static bool reads_settled_state(const struct run_spec *spec)
{
    return spec_has_check(spec, "sound-by-type") || spec_has_check(spec, "confluence") ||
           spec_has_check(spec, "bank");
}

/* Nodes that were stopped forever return once the reads have ended or stalled, unless the replicas
 * are compared first. */
static bool restart_lost_nodes(struct audit *audit, bool has_stalled)
{
    struct world *world = audit->world;
    if ((fault_has_kept_losses(world->faults) && !has_stalled) ||
        !fault_end_permanent(world->faults, has_stalled)) {
        return false;
    }
    net_hurry(world->net);
    if (reads_settled_state(world->spec) || spec_has_check(world->spec, "convergence")) {
        wait_for_replicas(audit);
    }
    return true;
}

static void start_reading(struct audit *audit)
{
    ASSERT(!audit->is_reading);
    audit->is_reading = true;
    if (audit->patience != 0) {
        sched_cancel(&audit->world->sched, audit->patience);
        audit->patience = 0;
    }
    const struct run_spec *spec = audit->world->spec;
    audit->is_waiting = reads_settled_state(spec);
    if (audit->is_waiting || spec_has_check(spec, "convergence")) {
        wait_for_replicas(audit);
    }
    if (!audit->is_waiting) {
        read_all(audit);
    }
}

/* Such a pod still serves the data that its end will destroy. */
static bool has_terminating_pod(const struct world *world)
{
    bool is_found = false;
    for (sq_node i = 0; world->pods != NULL && i < world->node_count && !is_found; i++) {
        is_found = pod_has(&world->nodes[i]) && pod_phase(&world->nodes[i]) == POD_TERMINATING;
    }
    return is_found;
}

static bool is_ready_for_reads(struct audit *audit)
{
    if (has_terminating_pod(audit->world)) {
        return false;
    }
    if (final_restart_advance(audit->world)) {
        return true;
    }
    audit->end_ns = max_i64(audit->end_ns, world_now(audit->world) + AUDIT_NS);
    return false;
}

static void lose_patience(void *context, struct sched_event *event);

static void wait_for_rest(struct audit *audit)
{
    struct world *world = audit->world;
    struct sched_event *event =
        sched_push(&world->sched, world_now(world) + DRAIN_NS, &audit->patience);
    event->fire = lose_patience;
    event->context = audit;
    event->kind = TRACE_LOAD;
}

static void lose_patience(void *context, struct sched_event *event)
{
    (void)event;
    struct audit *audit = context;
    audit->patience = 0;
    if (!is_ready_for_reads(audit)) {
        wait_for_rest(audit);
    } else {
        start_reading(audit);
    }
}

static bool is_at_rest(const struct audit *audit)
{
    for (uint32_t i = 0; i < audit->load_count; i++) {
        if (!load_is_at_rest(audit->world->loads[i])) {
            return false;
        }
    }
    return true;
}

static void init_load(struct audit *audit, uint32_t index)
{
    struct world *world = audit->world;
    struct audit_load *load = &audit->loads[index];
    load->audit = audit;
    load->index = index;
    vec_init(&load->keys, sizeof(uint64_t), UINT32_MAX);
    reader_init(&load->reader, world, index, SPEC_READER_FINAL);
    struct spec_client *policy = &load->reader.policy;
    policy->timeout_ns = TIMEOUT_NS;
    policy->attempts_max = UINT32_MAX;
    policy->retry_on = UINT64_MAX;
    policy->has_endings = false;
    spec_http_add(&policy->retry_on_http, SPEC_HTTP_STATUS_MIN, SPEC_HTTP_STATUS_END - 1);
    if (world->spec->loads[index].request_count > 0 && policy->route == SPEC_ROUTE_PICK_FIRST) {
        policy->route = SPEC_ROUTE_LEADER; /* it would never leave a follower */
    }
    /* Each attempt costs a real client CPU time, and its server may never return. */
    policy->backoff = SPEC_BACKOFF_EXPONENTIAL;
    policy->backoff_initial_ns = 50 * NS_PER_MS;
    policy->backoff_multiplier_milli = 1250;
    policy->backoff_max_ns = 2 * NS_PER_S;
}

/* The shortest time that a check has set, or else the default. */
static int64_t elements_within_ns(const struct run_spec *spec)
{
    int64_t within_ns = INT64_MAX;
    for (uint32_t i = 0; i < spec->check_count; i++) {
        if (spec->checks[i].word == SPEC_ALWAYS && spec->checks[i].within_ns > 0) {
            within_ns = min_i64(within_ns, spec->checks[i].within_ns);
        }
    }
    return within_ns != INT64_MAX ? within_ns : VERDICT_RETRY_NS;
}

struct audit *audit_start(struct world *world)
{
    const struct run_spec *spec = world->spec;
    if (!audit_is_wanted(spec)) {
        return NULL;
    }
    struct audit *audit = calloc(1, sizeof(*audit));
    ASSERT(audit != NULL);
    audit->world = world;
    audit->end_ns = spec->limit_ns + AUDIT_NS;
    audit->elements_due_ns = spec->limit_ns + elements_within_ns(spec);
    map_init(&audit->elements);
    map_init(&audit->sizes);
    audit->load_count = world->load_count;
    audit->loads = calloc(audit->load_count, sizeof(*audit->loads));
    ASSERT(audit->loads != NULL || audit->load_count == 0);
    for (uint32_t i = 0; i < audit->load_count; i++) {
        init_load(audit, i);
        session_begin_audit(load_workload(world->loads[i])->session, elements_within_ns(spec));
    }
    wait_for_rest(audit);
    return audit;
}

bool audit_advance(struct audit *audit)
{
    if (!audit->is_reading && is_at_rest(audit) && is_ready_for_reads(audit)) {
        start_reading(audit);
    }
    for (uint32_t i = 0; i < audit->load_count; i++) {
        if (audit->loads[i].running > 0 || audit->loads[i].watching > 0) {
            return false;
        }
    }
    if (audit->is_reading && !audit->is_unsettled && restart_lost_nodes(audit, false)) {
        audit->progress_ns = world_now(audit->world);
    }
    return audit->is_reading && !audit->is_unsettled;
}

uint64_t audit_missing_count(const struct audit *audit)
{
    return audit != NULL ? missing_writes_count(&audit->missing) : 0;
}

int64_t audit_end_ns(const struct audit *audit)
{
    return audit->end_ns;
}

bool audit_extend(struct audit *audit, bool is_recovering)
{
    for (uint32_t i = 0; i < audit->load_count; i++) {
        const struct session *session = load_workload(audit->world->loads[i])->session;
        audit->progress_ns = max_i64(audit->progress_ns, session_busy_ns(session));
    }
    const bool is_asked = audit_is_asked(audit->world->spec);
    const bool is_progressing = is_recovering || audit->progress_ns > audit->end_ns - PROGRESS_NS ||
                                (is_asked && restart_lost_nodes(audit, true));
    /* No check needs a node that was to stay down, and its return could itself lose writes. */
    if (!is_progressing && !is_asked) {
        audit->is_given_up = true;
        (void)restart_lost_nodes(audit, false);
    }
    audit->end_ns += is_progressing ? AUDIT_NS : 0;
    return is_progressing;
}

void audit_free(struct audit *audit)
{
    if (audit == NULL) {
        return;
    }
    for (uint32_t i = 0; i < audit->load_count; i++) {
        reader_release(&audit->loads[i].reader);
        vec_release(&audit->loads[i].keys);
    }
    map_release(&audit->elements);
    map_release(&audit->sizes);
    missing_writes_release(&audit->missing);
    free(audit->loads);
    free(audit);
}

struct stub *audit_stub(struct audit *audit, uint32_t load, uint32_t group)
{
    ASSERT(load < audit->load_count);
    return reader_stub(&audit->loads[load].reader, group);
}
