/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `living`: a living database, as Baron describes it. Each node stores only raw changes, in
 * time order, in an append-only log on its disk. Everything else is a continuous query over the
 * log: per-key views that follow each change (view.h), and the results published to consumers
 * (results.h).
 *
 * Each node is a channel to which the others subscribe. It logs a client's change, responds, and
 * broadcasts the change once: it waits for no peer and never resends unasked. Every `interval` it
 * announces the end of its log, so that peers can request the changes that they missed. So changes
 * travel in both directions, and around a broken link through other nodes (models/merging/gossip).
 *
 * A response comes from the views of the queried node, even when other nodes are unreachable. It
 * reports its coverage (Fox and Brewer's harvest): the fraction of nodes whose changes up to
 * `staleAfter` ago it includes. With `harvestMin`, a node rejects a request rather than cover less.
 *
 * GUARANTEES. An acknowledged change is as durable on its node as `storage` makes it, and
 * eventually appears exactly once in every node's log. A view is the fold of its node's log in time
 * order, so nodes with the same log have the same views. Changes are applied in causal order: each
 * waits for the changes that its author had seen.
 *
 * NOT GUARANTEED. Reads may be stale, which the harvest shows. The nodes' clocks decide the order
 * of concurrent writes to a register, and also which changes count as covered. A retried update
 * counts once, whichever node receives it. But a retried take, at a node that has not seen the
 * first attempt, takes another element. */
#include "../../models.h"
#include "../../shared/request.h"
#include "../gossip/journal.h"
#include "results.h"

#include <stdio.h>

enum {
    OPTION_TYPE,
    OPTION_TOPOLOGY,
    OPTION_INTERVAL,
    OPTION_STALE_AFTER,
    OPTION_HARVEST_MIN,
    OPTION_STORAGE,
    OPTION_CONSUMER,
    OPTION_GROUP_BY,
    OPTION_RESULT_RATE,
    OPTION_REMIND_AFTER,
    OPTION_COUNT,
};

static const struct sq_option options[OPTION_COUNT] = {
    [OPTION_TYPE] = {"type", SQ_OPTION_CHOICE, "register", "register|counter|set|log|queue",
                     "how a node computes a key's value from the logged changes to that key. The "
                     "type `register` keeps the latest value, `counter` keeps the sum, and the "
                     "other types keep the elements that were added and not removed"},
    [OPTION_TOPOLOGY] = {"topology", SQ_OPTION_CHOICE, "all", GOSSIP_TOPOLOGIES,
                         "which nodes subscribe to each other: every pair (all), or only "
                         "neighbours, which forward the changes that they receive"},
    [OPTION_INTERVAL] = {"interval", SQ_OPTION_DURATION, "1s", "1ms..1d",
                         "how often a node announces its log position, so that its peers can "
                         "request the changes that they missed"},
    [OPTION_STALE_AFTER] =
        {"staleAfter", SQ_OPTION_DURATION, "3s", "1ms..365d",
         "how far a node's copy of a peer's updates may lag before it counts as stale. At each "
         "read, the gauge `harvest` records the fraction of nodes for which the copy is not stale"},
    [OPTION_HARVEST_MIN] =
        {"harvestMin", SQ_OPTION_PERCENT, "0%", NULL,
         "a node serves reads only if it is up to date with at least this fraction of the nodes. "
         "Up to date means that it lags by at most `staleAfter`"},
    [OPTION_STORAGE] = {"storage", SQ_OPTION_CHOICE, "synced", "synced|written",
                        "where a change is stored before it is acknowledged: on disk (synced), or "
                        "in the page cache (written), which a power loss discards"},
    [OPTION_CONSUMER] =
        {"consumer", SQ_OPTION_GROUP, "", NULL,
         "group of nodes that subscribe to the results of continuous queries, which are updated "
         "whenever the data changes. The nodes are paired in order: the nth node that runs this "
         "model sends its results to the nth subscriber. If no group is given, results are not "
         "published"},
    [OPTION_GROUP_BY] =
        {"groupBy", SQ_OPTION_COUNT, "1", "1..1073741824",
         "number of consecutive keys whose values a continuous query sums into one result. With "
         "10, keys 0 to 9 form result 0, and keys 10 to 19 form result 1"},
    [OPTION_RESULT_RATE] =
        {"resultRate", SQ_OPTION_RATE, "0/s", NULL,
         "maximum rate at which a node sends query results to its subscriber. If the data changes "
         "faster, the subscriber skips the intermediate versions of a result. The value 0/s means "
         "no limit"},
    [OPTION_REMIND_AFTER] =
        {"remindAfter", SQ_OPTION_DURATION, "1s", "1ms..1d",
         "how long a node waits to resend a query result that its subscriber rejected or did not "
         "acknowledge in time. The node resends the latest version"},
};

enum { TIMER_HEARTBEAT, TIMER_REMINDER }; /* tags from TIMER_REMINDER on name a result */

#define PERCENT_WHOLE (UINT64_C(1) << 32)

/* These numbers follow those of models/merging/gossip. */
enum message { CHANGES = 16, HEARTBEAT };

/* The header is followed by the sender's new events and their prerequisites. A heartbeat also has
 * the time up to which the sender covers each node of the group. */
struct header {
    uint32_t kind;
    uint32_t news;  /* bytes */
    uint32_t needs; /* the same */
    uint32_t reserved;
    uint64_t time; /* sender's wall-clock time; its log has all its earlier changes */
};

/* A message that waits for its prerequisites. */
struct held {
    struct held *next;
    sq_node from;
    bool is_old; /* since the last heartbeat of this node */
    size_t size;
    uint8_t data[];
};

struct node {
    struct sq_env *env;
    struct gossip *gossip;
    struct gossip_journal journal;
    struct views views;
    struct results results;
    uint64_t told;              /* its last own event that it has published */
    struct merge_buffer passed; /* version vector at the last publication */
    uint64_t
        *covered; /* by place in the group: all changes that the node took until then are here */
    struct held *held; /* the latest first */
};

static int64_t option(const struct sq_env *env, uint32_t index)
{
    return env->options[index].number;
}

/* -------------------------------------------------------------------------------------- harvest */

static uint64_t now_of(struct sq_env *env)
{
    return (uint64_t)env->clock->realtime(env);
}

/* Returns the fraction of the data that a response covers now, in permille. */
static uint64_t harvest_of(const struct node *node)
{
    struct sq_env *env = node->env;
    const uint64_t since = now_of(env) - (uint64_t)option(env, OPTION_STALE_AFTER);
    uint64_t covered = 1; /* this node */
    uint64_t all = 1;
    for (uint32_t i = 0; i < env->group_size; i++) {
        if (env->group_first + i != env->self) {
            covered += node->covered[i] >= since;
            all++;
        }
    }
    return covered * 1000 / all;
}

/* Returns the maximum age of the oldest part of the views, in microseconds. */
static uint64_t age_of(const struct node *node)
{
    struct sq_env *env = node->env;
    const uint64_t now = now_of(env);
    uint64_t oldest = now;
    for (uint32_t i = 0; i < env->group_size; i++) {
        const bool is_older = env->group_first + i != env->self && node->covered[i] < oldest;
        oldest = is_older ? node->covered[i] : oldest;
    }
    return (now - oldest) / 1000;
}

static void cover(struct node *node, uint32_t place, uint64_t time)
{
    node->covered[place] = time > node->covered[place] ? time : node->covered[place];
}

/* ------------------------------------------------------------------------------------- channels */

/* In a full mesh, a node publishes only its own events. Otherwise it also forwards the events that
 * it received since its last publication. Returns false if there is nothing new. */
static bool write_news(struct node *node, struct merge_buffer *news, struct merge_buffer *needs)
{
    if (option(node->env, OPTION_TOPOLOGY) == GOSSIP_ALL) {
        node->told = gossip_write_own(node->gossip, node->told, news);
        gossip_write_others(node->gossip, needs);
    } else {
        gossip_write_delta(node->gossip, merge_buffer_bytes(&node->passed), news);
        merge_buffer_append(needs, node->passed.data, node->passed.size);
        node->passed.size = 0;
        gossip_write_context(node->gossip, &node->passed);
    }
    return news->size > 1;
}

static void send_all(const struct node *node, const struct sq_buffer *buffers, uint32_t count)
{
    struct sq_env *env = node->env;
    const enum gossip_topology topology = (enum gossip_topology)option(env, OPTION_TOPOLOGY);
    size_t size = 0;
    for (uint32_t i = 0; i < count; i++) {
        size += buffers[i].size;
    }
    for (uint32_t i = 0; i < gossip_neighbour_count(env, topology); i++) {
        env->net->send(env, gossip_neighbour(env, topology, i), buffers, count);
        env->trace->see(env, SQ_SEE_COUNTER, size, 0, 0, "gossip.sent-bytes");
    }
}

static void publish(struct node *node, enum message kind)
{
    struct sq_env *env = node->env;
    struct merge_buffer news = {.env = env};
    struct merge_buffer needs = {.env = env};
    if (write_news(node, &news, &needs) || kind == HEARTBEAT) {
        const struct header header = {.kind = (uint32_t)kind,
                                      .news = (uint32_t)news.size,
                                      .needs = (uint32_t)needs.size,
                                      .time = now_of(env)};
        const struct sq_buffer buffers[] = {
            {&header, sizeof(header)},
            {news.data, news.size},
            {needs.data, needs.size},
            {node->covered, kind == HEARTBEAT ? env->group_size * sizeof(*node->covered) : 0}};
        node->covered[env->self - env->group_first] = header.time;
        send_all(node, buffers, 4);
    }
    merge_buffer_release(&news);
    merge_buffer_release(&needs);
}

static void on_written(struct sq_env *env)
{
    publish(env->state, CHANGES);
}

/* Applies a publication. This node then covers the same changes as its sender. Returns false if a
 * prerequisite is missing, because effects must not precede their causes. */
static bool take(struct node *node, sq_node from, const void *data, size_t size)
{
    const char *news = (const char *)data + sizeof(struct header);
    struct header header;
    memcpy(&header, data, sizeof(header));
    const char *needs = news + header.news;
    const char *covered = needs + header.needs;
    if (gossip_is_behind(node->gossip, (struct merge_bytes){needs, header.needs})) {
        return false;
    }
    if (gossip_join(node->gossip, (struct merge_bytes){news, header.news}) == GOSSIP_GAP) {
        gossip_ask(node->gossip, from);
        return true;
    }
    cover(node, from - node->env->group_first, header.time);
    for (uint32_t i = 0; covered < (const char *)data + size; i++) {
        uint64_t time;
        memcpy(&time, covered, sizeof(time));
        cover(node, i, time);
        covered += sizeof(time);
    }
    return true;
}

static void hold(struct node *node, sq_node from, const void *data, size_t size)
{
    struct sq_env *env = node->env;
    struct held *held = env->mem->alloc(env, sizeof(*held) + size);
    *held = (struct held){.next = node->held, .from = from, .size = size};
    memcpy(held->data, data, size);
    node->held = held;
}

/* Applies the held messages that are ready, which may make others ready. */
static void take_held(struct node *node)
{
    struct held **link = &node->held;
    while (*link != NULL) {
        struct held *held = *link;
        if (take(node, held->from, held->data, held->size)) {
            *link = held->next;
            node->env->mem->free(node->env, held);
            link = &node->held;
        } else {
            link = &held->next;
        }
    }
}

/* Requests missing prerequisites. One that was in transit arrives by the next heartbeat, or
 * never. */
static void ask_for_the_missing(struct node *node)
{
    for (struct held *held = node->held; held != NULL; held = held->next) {
        if (held->is_old) {
            gossip_ask(node->gossip, held->from);
        }
        held->is_old = true;
    }
}

/* Is the message a complete publication? */
static bool is_publication(const struct sq_env *env, const void *data, size_t size)
{
    struct header header;
    if (size < sizeof(header)) {
        return false;
    }
    memcpy(&header, data, sizeof(header));
    const uint64_t before = sizeof(header) + (uint64_t)header.news + header.needs;
    const uint64_t covered = header.kind == HEARTBEAT ? env->group_size * sizeof(uint64_t) : 0;
    return size == before + covered;
}

static void deliver(struct sq_env *env, sq_node from, const void *data, size_t size)
{
    struct node *node = env->state;
    if (size > 0 && *(const uint8_t *)data < CHANGES) {
        (void)gossip_receive(node->gossip, from, data, size);
    } else if (is_publication(env, data, size)) {
        env->cpu->charge(env, 1, size);
        if (!take(node, from, data, size)) {
            hold(node, from, data, size);
        }
    }
    take_held(node);
    if (views_update(&node->views) && option(env, OPTION_TOPOLOGY) != GOSSIP_ALL) {
        publish(node, CHANGES);
    }
}

/* ------------------------------------------------------------------------------------- requests */

/* Responds to the request, unless it is an update, which must be written first. */
static enum sq_status apply(struct node *node, const struct sq_request *request,
                            struct object *reply, bool *is_change)
{
    const void *steps = (const char *)request->data + sizeof(struct sq_kv_request);
    struct sq_kv_request kv;
    if (!request_decode(request->data, request->size, &kv)) {
        return SQ_E_MALFORMED;
    }
    struct cells cells = views_cells(&node->views);
    const enum sq_status status = cells_apply(&cells, &kv, steps, reply);
    *is_change = status == SQ_OK && !request_only_looks(&kv, steps);
    if (*is_change) {
        const struct views_request change = {&kv, steps, request->previous_attempts > 0};
        views_log(&node->views, &change, reply);
        gossip_tell_update(node->gossip, &kv);
        gossip_show(node->gossip);
        (void)views_update(&node->views);
    }
    cells_release(&cells);
    return status;
}

/* Reports the harvest of a read-only response. */
static enum sq_status show_harvest(const struct node *node)
{
    struct sq_env *env = node->env;
    const uint64_t harvest = harvest_of(node);
    if (harvest * PERCENT_WHOLE < (uint64_t)option(env, OPTION_HARVEST_MIN) * 1000) {
        return SQ_E_UNAVAILABLE;
    }
    env->trace->see(env, SQ_SEE_GAUGE, harvest, 0, 0, "harvest");
    env->trace->see(env, SQ_SEE_GAUGE, age_of(node), 0, 0, "living.view-age-us");
    return SQ_OK;
}

static void on_request(struct sq_env *env, const struct sq_request *request)
{
    struct node *node = env->state;
    const struct sq_reply_to to = request->reply_to;
    struct object reply = {0};
    bool is_change = false;
    enum sq_status status = apply(node, request, &reply, &is_change);
    env->cpu->charge(env, 1, 0); /* invalidates the request */
    if (is_change) {
        gossip_journal_answer(&node->journal, to, reply.data, reply.size);
    } else {
        status = status == SQ_OK ? show_harvest(node) : status;
        env->call->reply(env, to, status, SQ_NODE_NONE, reply.data,
                         status == SQ_OK ? reply.size : 0);
    }
    object_release(env, &reply);
}

/* ------------------------------------------------------------------------------ model callbacks */

static void on_timer(struct sq_env *env, uint64_t tag)
{
    struct node *node = env->state;
    if (tag >= TIMER_REMINDER) {
        results_remind(&node->results, tag - TIMER_REMINDER);
        return;
    }
    publish(node, HEARTBEAT);
    ask_for_the_missing(node);
    gossip_journal_wake(&node->journal); /* received changes are persisted too */
    results_tick(&node->results);
    env->clock->start(env, option(env, OPTION_INTERVAL), TIMER_HEARTBEAT);
}

static void on_signal(struct sq_env *env, const char *name, int64_t value)
{
    struct node *node = env->state;
    if (strcmp(name, "ignore") != 0 || !results_ignore(&node->results, value != 0)) {
        env->trace->refuse(env);
    }
}

static void on_update(struct sq_env *env, struct view *view)
{
    struct node *node = env->state;
    results_on_update(&node->results, view);
}

static void on_change(struct sq_env *env, struct gossip_key *key, const struct gossip_entry *entry,
                      bool is_added)
{
    struct node *node = env->state;
    if (is_added) {
        views_on_change(&node->views, key, entry);
    }
}

static const struct merge_type *type_of(const struct sq_env *env)
{
    static const char *const names[] = {"register", "counter", "set", "log", "queue"};
    return merge_type_find(names[option(env, OPTION_TYPE)]);
}

static void start_results(struct node *node)
{
    struct sq_env *env = node->env;
    const int64_t rate = option(env, OPTION_RESULT_RATE); /* per 1000 s */
    const int64_t remind_after = option(env, OPTION_REMIND_AFTER);
    node->results = (struct results){
        .env = env,
        .views = &node->views,
        .consumer = env->options[OPTION_CONSUMER].text,
        .group_by = (uint64_t)option(env, OPTION_GROUP_BY),
        .pause = rate == 0 ? 0 : 1000 * INT64_C(1000000000) / rate,
        .remind_after = remind_after,
        .timer_tag = TIMER_REMINDER,
        .patience = (uint32_t)(remind_after / option(env, OPTION_INTERVAL)) + 2,
    };
    results_start(&node->results);
}

static enum sq_status boot(struct sq_env *env)
{
    struct node *node = env->mem->alloc(env, sizeof(*node));
    const struct gossip_options gossip = {.patience = option(env, OPTION_INTERVAL),
                                          .on_change = on_change};
    *node = (struct node){
        .env = env,
        .gossip = gossip_new(env, &gossip),
        .views = {.env = env, .type = type_of(env), .on_update = on_update},
        .covered = env->mem->alloc(env, env->group_size * sizeof(*node->covered)),
        .passed = {.env = env},
    };
    node->views.gossip = node->gossip;
    views_init(&node->views);
    for (uint32_t i = 0; i < env->group_size; i++) {
        node->covered[i] = (uint64_t)env->clock->epoch(env); /* there are no earlier changes */
    }
    env->state = node;
    const enum sq_status status =
        gossip_journal_open(&node->journal, node->gossip, option(env, OPTION_STORAGE) == 0);
    node->journal.only_grows = true;
    node->journal.on_written = on_written;
    gossip_journal_start(&node->journal);
    start_results(node);
    (void)views_update(&node->views);
    gossip_show(node->gossip);
    gossip_write_context(node->gossip, &node->passed);
    env->clock->start(env, (sq_time)env->rand->below(env, (uint64_t)option(env, OPTION_INTERVAL)),
                      TIMER_HEARTBEAT);
    return status;
}

static void describe(const void *data, size_t size, char *text, size_t room)
{
    struct header header = {0};
    memcpy(&header, data, size < sizeof(header) ? size : sizeof(header));
    if (header.kind == CHANGES || header.kind == HEARTBEAT) {
        (void)snprintf(text, room, "%s, %u bytes",
                       header.kind == CHANGES ? "Changes" : "How far the log goes", (unsigned)size);
    } else {
        gossip_describe(data, size, text, room);
    }
}

static const struct sq_signal signals[] = {
    {"ignore",
     "simulates an unresponsive subscriber. After a fault with `value: 1`, the node's subscriber "
     "stops accepting query results. After `value: 0`, it resumes and gets the latest result of "
     "each query that changed",
     NULL, NULL},
};

static const struct sq_name names[] = {
    GOSSIP_NAMES,
    VIEWS_NAMES,
    RESULTS_NAMES,
    {SQ_NAME_GAUGE, "harvest",
     "fraction of the nodes with which the node that serves a read is up to date (see "
     "`staleAfter`), in thousandths"},
    {SQ_NAME_GAUGE, "living.view-age-us",
     "upper bound on the staleness of the data in a response, in microseconds"},
};

const struct sq_model model_living = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "living",
    .version = "1",
    .description =
        "A change log on each node, with materialized views that continuous queries keep up to "
        "date. Nodes subscribe to each other's logs and can publish query results to other nodes "
        "(`consumer`). Every acknowledged change eventually appears exactly once in every log, in "
        "causal order, and nodes with the same log have the same views. Reads can be stale, and "
        "the nodes' clocks decide which of two concurrent writes wins.",
    .options = options,
    .option_count = OPTION_COUNT,
    .boot = boot,
    .deliver = deliver,
    .request = on_request,
    .timer = on_timer,
    .signal = on_signal,
    .signals = signals,
    .signal_count = sizeof(signals) / sizeof(signals[0]),
    .roles = 1 << SQ_ROLE_NONE,
    .names = names,
    .name_count = sizeof(names) / sizeof(names[0]),
    .steps = REQUEST_STEPS & ~(1U << SQ_STEP_ID | 1U << SQ_STEP_SCAN),
    .describe = describe,
    .fault_model = "{mayLoseWrites: true}",
};
