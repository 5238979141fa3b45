/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `presence`: tracks online users like Phoenix Tracker (phoenix_pubsub 2), with no single
 * source of truth and no single point of failure. A user is a key. An update connects the user to
 * the receiving node for `stay`, and the user is online while any of their connections lasts. A
 * read asks whether a user is online, and each node responds from its own memory.
 *
 * Only the node that owns a connection announces its joins and leaves. Every `broadcastPeriod` it
 * broadcasts its changes with its version vector. Without changes, it stays silent for
 * `maxSilentPeriods`. A node that sees from these vectors that it missed changes requests them
 * (models/merging/gossip). A node that is silent for `downPeriod` is down: its users are hidden
 * until it is heard from again. After `permdownPeriod` it is forgotten permanently. A new process
 * on the same node replaces the old one immediately, and the old one's users are removed.
 *
 * A node's users are accepted from third parties only while that node has been heard from directly.
 * So peers that keep forgotten users slightly longer cannot bring them back.
 *
 * GUARANTEES. If all nodes are connected and no user joins or leaves, all nodes show the same users
 * after two periods, and those users are online.
 *
 * NOT GUARANTEED. The users of a dead node are ghosts (shown, but offline) until the node is marked
 * down. Users across a partition are first ghosts, then missing. */
#include "../../models.h"
#include "../../plant.h"
#include "../gossip/gossip.h"

#include <stdio.h>

enum {
    OPTION_BROADCAST,
    OPTION_SILENT,
    OPTION_DOWN,
    OPTION_PERMDOWN,
    OPTION_SAMPLE,
    OPTION_DELTAS,
    OPTION_STAY,
    OPTION_COUNT,
};

static const struct sq_option options[OPTION_COUNT] = {
    [OPTION_BROADCAST] =
        {"broadcastPeriod", SQ_OPTION_DURATION, "1500ms", "1ms..<downPeriod",
         "time between two broadcasts in which a node announces which users joined or left"},
    [OPTION_SILENT] = {"maxSilentPeriods", SQ_OPTION_COUNT, "10", "0..1000000",
                       "number of broadcast periods for which a node without changes may stay "
                       "silent before it must send a heartbeat"},
    [OPTION_DOWN] = {"downPeriod", SQ_OPTION_DURATION, "0s", "0s..<permdownPeriod",
                     "time without a message from a node after which that node's users are shown "
                     "as offline. The value 0s selects 2 x `broadcastPeriod` x `maxSilentPeriods`, "
                     "the default of the presence library Phoenix Tracker"},
    [OPTION_PERMDOWN] =
        {"permdownPeriod", SQ_OPTION_DURATION, "20m", "1ms..365d",
         "time without a message from a node after which its peers remove that node permanently"},
    [OPTION_SAMPLE] = {"clockSamplePeriods", SQ_OPTION_COUNT, "2", "1..1000000",
                       "how often a node requests the updates that it has missed, as a multiple of "
                       "the option `broadcastPeriod`. In between, the node collects its peers' "
                       "version vectors, which show what it has missed"},
    [OPTION_DELTAS] = {"maxDeltaSize", SQ_OPTION_COUNT, "10000", "0..1073741824",
                       "number of recent user disconnections that a node keeps so that it can send "
                       "them to a peer that missed them. A peer that missed older disconnections "
                       "gets the full list of online users instead"},
    [OPTION_STAY] = {"stay", SQ_OPTION_DURATION, "1m", "1ms..365d",
                     "how long a user stays online after connecting to a node. Each key is a user, "
                     "and a write to the key connects that user"},
};

enum { TIMER_HEARTBEAT, TIMER_PEOPLE }; /* tags from TIMER_PEOPLE on name a user's key */

/* These numbers follow those of models/merging/gossip. */
enum message { HEARTBEAT = 16, FAREWELL };

/* The header is followed by the sender's new events and its clocks. */
struct header {
    uint32_t kind;
    uint32_t news; /* bytes */
    uint64_t process;
};

enum status { STATUS_UNKNOWN, STATUS_UP, STATUS_DOWN };

/* This node's view of another node. */
struct replica {
    uint64_t process;
    sq_time heard_at;
    enum status status;
};

/* The clocks of a node that has seen more events than this one. */
struct pending {
    sq_node node;
    struct merge_buffer clocks;
};

struct person {
    uint32_t shown; /* connections to nodes that are up */
    uint32_t here;  /* connections to this node */
    sq_time until;  /* when these end */
    bool told_here; /* the last state reported to the checkers */
    bool told_shown;
};

struct node {
    struct sq_env *env;
    struct gossip *gossip;
    struct replica *replicas; /* by their place in the group */
    struct pending *pending;  /* none of them covers another one */
    uint32_t pending_count;
    uint64_t told; /* the last event that was broadcast */
    int64_t silent_periods;
    int64_t sample_periods;
    uint64_t online;
};

static int64_t option(const struct sq_env *env, uint32_t index)
{
    return env->options[index].number;
}

/* Phoenix's default. It is never less than two broadcast periods, which is Phoenix's minimum. */
static sq_time down_period(const struct sq_env *env)
{
    const int64_t periods = option(env, OPTION_SILENT) > 0 ? 2 * option(env, OPTION_SILENT) : 2;
    const sq_time period = option(env, OPTION_BROADCAST);
    if (option(env, OPTION_DOWN) > 0) {
        return option(env, OPTION_DOWN);
    }
    return period > INT64_MAX / periods ? INT64_MAX : period * periods;
}

static struct replica *replica_of(const struct node *node, uint64_t process)
{
    return &node->replicas[gossip_node_of(process) - node->env->group_first];
}

/* --------------------------------------------------------------------------------------- people */

static bool is_shown(const struct node *node, const struct gossip_entry *entry)
{
    return entry->dot.actor == gossip_actor(node->gossip) ||
           replica_of(node, entry->dot.actor)->status == STATUS_UP;
}

static struct person *person_of(struct sq_env *env, struct gossip_key *key)
{
    if (key->note == NULL) {
        struct person *person = env->mem->alloc(env, sizeof(*person));
        *person = (struct person){0};
        key->note = person;
    }
    return key->note;
}

/* Counts a user's connection that becomes visible or invisible. */
static void count_shown(struct sq_env *env, struct gossip_key *key, bool is_more)
{
    struct node *node = env->state;
    struct person *person = person_of(env, key);
    person->shown += is_more ? 1 : UINT32_MAX;
    const bool is_here = person->here > 0;
    const bool is_online = person->shown > 0;
    if (is_online != person->told_shown) {
        node->online += is_online ? 1 : UINT64_MAX;
    }
    if (is_online != person->told_shown || is_here != person->told_here) {
        env->trace->see(env, SQ_SEE_PRESENT, key->key, is_here, is_online, NULL);
        person->told_shown = is_online;
        person->told_here = is_here;
    }
}

static void on_change(struct sq_env *env, struct gossip_key *key, const struct gossip_entry *entry,
                      bool is_added)
{
    const struct node *node = env->state;
    if (entry->dot.actor == gossip_actor(node->gossip)) {
        person_of(env, key)->here += is_added ? 1 : UINT32_MAX;
    }
    if (is_shown(node, entry)) {
        count_shown(env, key, is_added);
    }
}

/* Returns the user's connection to this node, or NULL. */
static struct gossip_entry *connection_of(const struct node *node, uint64_t who)
{
    struct gossip_entry *entry = gossip_find(node->gossip, who)->first;
    while (entry != NULL && entry->dot.actor != gossip_actor(node->gossip)) {
        entry = entry->next;
    }
    return entry;
}

/* The new connection is added before the old one is removed, so the user stays online. */
static void connect_person(struct node *node, uint64_t who, uint64_t value)
{
    struct sq_env *env = node->env;
    struct gossip_entry *before = connection_of(node, who);
    gossip_add(node->gossip, who, &value, sizeof(value));
    if (before != NULL) {
        gossip_remove(node->gossip, before);
    }
    gossip_show(node->gossip);
    person_of(env, gossip_find(node->gossip, who))->until =
        env->clock->monotonic(env) + option(env, OPTION_STAY);
    env->clock->start(env, option(env, OPTION_STAY), TIMER_PEOPLE + who);
}

/* Disconnects the user, unless the user has been seen again. */
static void disconnect_person(struct node *node, uint64_t who)
{
    struct sq_env *env = node->env;
    struct gossip_entry *entry = connection_of(node, who);
    if (entry != NULL &&
        env->clock->monotonic(env) >= person_of(env, gossip_find(node->gossip, who))->until) {
        gossip_remove(node->gossip, entry);
        gossip_show(node->gossip);
    }
}

/* Returns the value of the user's latest visible connection. 0: the user is offline. */
static uint64_t look_up(const struct node *node, uint64_t who)
{
    struct sq_env *env = node->env;
    uint64_t latest = 0;
    const struct gossip_entry *entry = gossip_find(node->gossip, who)->first;
    for (; entry != NULL; entry = entry->next) {
        uint64_t value = 0;
        memcpy(&value, entry->data, sizeof(value));
        latest = is_shown(node, entry) && value > latest ? value : latest;
        env->trace->always(env,
                           entry->dot.actor == gossip_actor(node->gossip) ||
                               replica_of(node, entry->dot.actor)->process == entry->dot.actor,
                           "presence.no-ghost-of-old-process",
                           "a user is still listed although their node has restarted");
    }
    return latest;
}

/* ------------------------------------------------------------------------------------- replicas */

static void show_entry(struct sq_env *env, struct gossip_key *key, const struct gossip_entry *)
{
    count_shown(env, key, true);
}

static void hide_entry(struct sq_env *env, struct gossip_key *key, const struct gossip_entry *)
{
    count_shown(env, key, false);
}

static void set_status(struct node *node, struct replica *replica, enum status status)
{
    const bool was_up = replica->status == STATUS_UP;
    replica->status = status;
    if (was_up != (status == STATUS_UP)) {
        gossip_visit(node->gossip, replica->process, was_up ? hide_entry : show_entry);
    }
}

static void forget(struct node *node, struct replica *replica)
{
    set_status(node, replica, STATUS_DOWN);
    gossip_forget(node->gossip, replica->process);
    gossip_show(node->gossip);
    *replica = (struct replica){0};
}

static void hear_of(struct node *node, uint64_t process)
{
    struct replica *replica = replica_of(node, process);
    if (replica->status != STATUS_UNKNOWN && replica->process != process) {
        if (!PLANTED(node->env, OLD_PROCESS_STAYS)) {
            forget(node, replica);
        }
    }
    replica->process = process;
    replica->heard_at = node->env->clock->monotonic(node->env);
    set_status(node, replica, STATUS_UP);
}

static void detect_downs(struct node *node)
{
    struct sq_env *env = node->env;
    const sq_time now = env->clock->monotonic(env);
    for (uint32_t i = 0; i < env->group_size; i++) {
        struct replica *replica = &node->replicas[i];
        const sq_time silence = now - replica->heard_at;
        if (replica->status == STATUS_UNKNOWN) {
            continue;
        }
        if (silence > option(env, OPTION_PERMDOWN)) {
            forget(node, replica);
        } else if (silence > down_period(env)) {
            set_status(node, replica, STATUS_DOWN);
        }
    }
}

/* Only a user's own node reports the user, so a response covers the users of the nodes that are
 * up. */
static void show_harvest(const struct node *node)
{
    struct sq_env *env = node->env;
    uint64_t up = 1; /* this node */
    uint64_t all = 1;
    for (uint32_t i = 0; i < env->group_size; i++) {
        if (env->group_first + i != env->self) {
            up += node->replicas[i].status == STATUS_UP;
            all++;
        }
    }
    env->trace->see(env, SQ_SEE_GAUGE, up * 1000 / all, 0, 0, "harvest");
}

/* gossip_options.takes */
static bool takes(struct sq_env *env, uint64_t process)
{
    const struct node *node = env->state;
    const uint64_t place = gossip_node_of(process) - (uint64_t)env->group_first;
    return place < env->group_size &&
           (process == gossip_actor(node->gossip) || node->replicas[place].process == process);
}

/* ---------------------------------------------------------------------------- nodes that are ahead
 */

static void drop_pending(struct node *node, uint32_t index)
{
    merge_buffer_release(&node->pending[index].clocks);
    node->pending[index] = node->pending[--node->pending_count];
}

/* Records that the node is ahead, unless another pending node has all its events. */
static void note_clocks(struct node *node, sq_node from, struct merge_bytes clocks)
{
    struct sq_env *env = node->env;
    if (!gossip_is_behind(node->gossip, clocks)) {
        return;
    }
    for (uint32_t i = node->pending_count; i-- > 0;) {
        const struct merge_bytes known = merge_buffer_bytes(&node->pending[i].clocks);
        if (node->pending[i].node == from || gossip_covers(clocks, known)) {
            drop_pending(node, i);
        } else if (gossip_covers(known, clocks)) {
            return;
        }
    }
    struct pending *pending = &node->pending[node->pending_count++];
    *pending = (struct pending){.node = from, .clocks = {.env = env}};
    merge_buffer_append(&pending->clocks, clocks.data, clocks.size);
}

static void ask_those_who_know_more(struct node *node)
{
    if (--node->sample_periods > 0) {
        return;
    }
    node->sample_periods = option(node->env, OPTION_SAMPLE);
    while (node->pending_count > 0) {
        const struct pending *last = &node->pending[node->pending_count - 1];
        if (gossip_is_behind(node->gossip, merge_buffer_bytes(&last->clocks))) {
            gossip_ask(node->gossip, last->node);
        }
        drop_pending(node, node->pending_count - 1);
    }
}

/* ----------------------------------------------------------------------------------- heartbeats */

static void broadcast(struct node *node, enum message kind, struct merge_bytes news,
                      struct merge_bytes clocks)
{
    struct sq_env *env = node->env;
    const struct header header = {(uint32_t)kind, (uint32_t)news.size, gossip_actor(node->gossip)};
    const struct sq_buffer buffers[] = {
        {&header, sizeof(header)}, {news.data, news.size}, {clocks.data, clocks.size}};
    for (uint32_t i = 0; i < env->group_size; i++) {
        if (env->group_first + i != env->self) {
            env->net->send(env, env->group_first + i, buffers, 3);
            env->trace->see(env, SQ_SEE_COUNTER, sizeof(header) + news.size + clocks.size, 0, 0,
                            "gossip.sent-bytes");
        }
    }
}

static void broadcast_heartbeat(struct node *node)
{
    struct sq_env *env = node->env;
    struct merge_buffer news = {.env = env};
    struct merge_buffer clocks = {.env = env};
    const uint64_t last = gossip_write_own(node->gossip, node->told, &news);
    if (last != node->told || node->silent_periods >= option(env, OPTION_SILENT)) {
        gossip_write_context(node->gossip, &clocks);
        broadcast(node, HEARTBEAT, merge_buffer_bytes(&news), merge_buffer_bytes(&clocks));
        node->told = last;
        node->silent_periods = 0;
    } else {
        node->silent_periods++;
    }
    merge_buffer_release(&news);
    merge_buffer_release(&clocks);
}

static void on_heartbeat(struct node *node, sq_node from, const struct header *header,
                         struct merge_bytes body)
{
    const char *bytes = body.data;
    const struct merge_bytes news = {bytes, header->news};
    const struct merge_bytes clocks = {bytes + header->news, body.size - header->news};
    hear_of(node, header->process);
    (void)gossip_join(node->gossip, news); /* after a gap, its clocks show the missing events */
    note_clocks(node, from, clocks);
}

static void deliver(struct sq_env *env, sq_node from, const void *data, size_t size)
{
    struct node *node = env->state;
    struct header header = {0};
    if (size > 0 && *(const uint8_t *)data < HEARTBEAT) {
        (void)gossip_receive(node->gossip, from, data, size);
        return;
    }
    if (size < sizeof(header)) {
        return;
    }
    memcpy(&header, data, sizeof(header));
    const struct merge_bytes body = {(const char *)data + sizeof(header), size - sizeof(header)};
    if (gossip_node_of(header.process) != from || header.news > body.size) {
        return;
    }
    if (header.kind == HEARTBEAT) {
        env->cpu->charge(env, 1, size);
        on_heartbeat(node, from, &header, body);
    } else if (replica_of(node, header.process)->process == header.process) {
        forget(node, replica_of(node, header.process));
    }
}

/* ------------------------------------------------------------------------------ model callbacks */

static void on_timer(struct sq_env *env, uint64_t tag)
{
    struct node *node = env->state;
    if (tag >= TIMER_PEOPLE) {
        disconnect_person(node, tag - TIMER_PEOPLE);
        return;
    }
    broadcast_heartbeat(node);
    ask_those_who_know_more(node);
    detect_downs(node);
    env->trace->see(env, SQ_SEE_GAUGE, node->online, 0, 0, "presence.online");
    env->clock->start(env, option(env, OPTION_BROADCAST), TIMER_HEARTBEAT);
}

static void on_request(struct sq_env *env, const struct sq_request *request)
{
    struct node *node = env->state;
    const struct sq_reply_to to = request->reply_to;
    struct sq_kv_request kv;
    struct sq_kv_reply reply = {0};
    const bool is_good = sq_kv_decode(request->data, request->size, &kv);
    env->cpu->charge(env, 1, 0);
    if (is_good && kv.kind == SQ_KV_UPDATE) {
        connect_person(node, kv.key, kv.value);
    } else if (is_good) {
        reply.value = look_up(node, kv.key);
        show_harvest(node);
    }
    env->call->reply(env, to, is_good ? SQ_OK : SQ_E_MALFORMED, SQ_NODE_NONE, &reply,
                     is_good ? sizeof(reply) : 0);
}

static void on_signal(struct sq_env *env, const char *name, int64_t)
{
    const struct merge_bytes nothing = {0};
    if (strcmp(name, "stop") == 0) {
        broadcast(env->state, FAREWELL, nothing, nothing);
        env->fiber->exit(env);
    }
}

static enum sq_status boot(struct sq_env *env)
{
    struct node *node = env->mem->alloc(env, sizeof(*node));
    const struct gossip_options gossip = {
        .removals_max = (uint32_t)option(env, OPTION_DELTAS),
        .on_change = on_change,
        .takes = takes,
    };
    *node = (struct node){
        .env = env,
        .gossip = gossip_new(env, &gossip),
        .replicas = env->mem->alloc(env, env->group_size * sizeof(struct replica)),
        .pending = env->mem->alloc(env, env->group_size * sizeof(struct pending)),
        .silent_periods = option(env, OPTION_SILENT),
        .sample_periods = option(env, OPTION_SAMPLE),
    };
    memset(node->replicas, 0, env->group_size * sizeof(struct replica));
    env->state = node;
    env->clock->start(
        env, (sq_time)env->rand->below(env, (uint64_t)option(env, OPTION_BROADCAST) / 4 + 1),
        TIMER_HEARTBEAT);
    return SQ_OK;
}

static void describe(const void *data, size_t size, char *text, size_t room)
{
    struct header header = {0};
    memcpy(&header, data, size < sizeof(header) ? size : sizeof(header));
    if (header.kind == HEARTBEAT) {
        (void)snprintf(text, room, "Heartbeat, %s, %u bytes",
                       header.news > 1 ? "with news" : "nothing new", (unsigned)size);
    } else if (header.kind == FAREWELL) {
        (void)snprintf(text, room, "Farewell");
    } else {
        gossip_describe(data, size, text, room);
    }
}

static const struct sq_signal signals[] = {
    {"stop", "the node notifies its peers and exits. It restarts after the fault's `duration`",
     NULL, NULL},
};

static const struct sq_name names[] = {
    GOSSIP_NAMES,
    {SQ_NAME_GAUGE, "presence.online", "number of users that a node shows as online"},
    {SQ_NAME_GAUGE, "harvest",
     "fraction of the nodes that the node serving a read considers alive, in thousandths"},
    {SQ_NAME_INVARIANT, "presence.no-ghost-of-old-process",
     "no node lists a user who was connected to a process that has since been restarted"},
};

const struct sq_model model_presence = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "presence",
    .version = "1",
    .description =
        "Tracks which users are online through heartbeats and deltas, like Phoenix Tracker. Each "
        "key is a user. A write connects that user to a node, and a read asks any node whether "
        "that user is online. While all nodes are connected, they agree on who is online within "
        "two broadcast periods of the last join or leave. Users of a crashed node are still shown "
        "as online until `downPeriod` has passed.",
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
    .describe = describe,
    .fault_model = "{mayLoseWrites: true}",
};
