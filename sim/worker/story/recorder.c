/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Attributes messages to operations. A message belongs to an operation if it is a request or
 * response of its calls, or if its bytes contain the operation's key and value side by side, as in
 * struct sq_kv_request and struct sq_step. This also matches logs that replicate requests. Models
 * that store the two apart name the key in their description (sq_model.describe), which counts
 * while the operation is in flight. */
#include "sim/worker/story/recorder.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/host/program/log_topic.h"
#include "sim/spec/program.h"
#include "sim/worker/story/message_text.h"
#include "sim/worker/story/surroundings.h"
#include "sim/worker/trace_format.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define EARLIER_FAULTS   3 /* kept from before the first operation of a violation */
#define EARLIER_LEADERS  4 /* leader changes kept from that time */
#define OUTPUT_LINE_SIZE 160

/* -------------------------------------------------------------------------------------- events */

static bool is_heard(const struct recorder *recorder, int64_t time_ns)
{
    return time_ns >= recorder->from_ns && time_ns <= recorder->until_ns;
}

/* Adds an event, unless it is too early or unrelated to the focus. */
static struct story_event *add(struct recorder *recorder, enum story_kind kind,
                               enum story_weight weight, uint32_t who, int64_t time_ns)
{
    if (!is_heard(recorder, time_ns) || (recorder->focus != NULL && weight == STORY_ASIDE)) {
        return NULL;
    }
    /* Without a focus, all events of the window are shown if they fit. */
    static const enum story_weight usual[STORY_KIND_COUNT] = {
        [STORY_OPERATION] = STORY_SHOWS, [STORY_MESSAGE] = STORY_CARRIES,
        [STORY_LIFE] = STORY_AROUND,     [STORY_FAULT] = STORY_AROUND,
        [STORY_DISK] = STORY_NEAR,       [STORY_NOTE] = STORY_NEAR};
    struct story_event *event = story_add(recorder->story, kind, who, time_ns);
    if (event != NULL) {
        event->weight = recorder->focus != NULL ? weight : usual[kind];
        event->start_order = recorder->order;
        event->end_order = recorder->order;
    }
    return event;
}

/* A node's lifecycle is context for the violation, unless the node is in another shard. */
static enum story_weight weight_of_node(const struct recorder *recorder, uint32_t node)
{
    const bool is_other = recorder->focus != NULL && node_set_has(&recorder->focus->others, node);
    return is_other ? STORY_ASIDE : STORY_AROUND;
}

static void set_words(struct recorder *recorder, struct story_event *event)
{
    story_set_text(recorder->story, event, text_of(&recorder->words));
}

/* Keeps the event open until finish. */
static uint32_t keep_open(const struct recorder *recorder, struct story_event *event)
{
    event->end_ns = STORY_OPEN;
    event->end_order = UINT64_MAX;
    return recorder->story->events.count - 1;
}

static struct story_event *finish(struct recorder *recorder, uint32_t index, int64_t time_ns)
{
    struct story_event *event = story_at(recorder->story, index);
    event->end_ns = time_ns;
    event->end_order = recorder->order;
    return event;
}

/* -------------------------------------------------------------------------------- operations */

/* The lanes of the loads follow those of the nodes. The final reads of all loads share the last
 * lane. */
static uint32_t lane_of(const struct recorder *recorder, uint32_t who)
{
    const uint32_t last = recorder->story->lanes.count - 1;
    return who < last ? who : last;
}

/* Checkers of multi-step operations refer to operations by number. */
static void add_operation(struct recorder *recorder, const struct sq_operation *operation)
{
    if (operation->kind == SQ_KV_STEPS) {
        text_printf(&recorder->words, "#%" PRIu64 " ", operation->id);
    }
    trace_add_operation(&recorder->words, recorder->world, operation);
}

static void set_operation(struct recorder *recorder, struct story_event *event,
                          const struct sq_operation *operation)
{
    add_operation(recorder, operation);
    set_words(recorder, event);
}

static void on_invoke(struct recorder *recorder, const struct trace_record *record,
                      const struct sq_operation *operation)
{
    const enum story_weight weight =
        recorder->focus == NULL ? STORY_ASIDE : focus_weight(recorder->focus, operation);
    struct story_event *event =
        add(recorder, STORY_OPERATION, weight, lane_of(recorder, record->node), record->time_ns);
    if (event != NULL) {
        event->operation = (uint32_t)operation->id;
        if (weight == STORY_SHOWS) {
            event->relevance = STORY_PROOF;
            event->cycle_place = focus_cycle_place(recorder->focus, operation);
        }
        set_operation(recorder, event, operation);
        map_put(&recorder->operations, operation->id, keep_open(recorder, event));
        recorder->shown += weight == STORY_SHOWS ? 1 : 0;
    }
}

static void on_complete(struct recorder *recorder, const struct trace_record *record,
                        const struct sq_operation *operation)
{
    const uint64_t *index = map_find(&recorder->operations, operation->id);
    if (index != NULL) {
        struct story_event *event = finish(recorder, (uint32_t)*index, record->time_ns);
        set_operation(recorder, event, operation);
        recorder->shown -= event->weight == STORY_SHOWS ? 1 : 0;
        map_remove(&recorder->operations, operation->id);
    }
}

/* ---------------------------------------------------------------------------------- messages */

static uint32_t lane_at(const struct recorder *recorder, const struct packet *packet, uint32_t end)
{
    const bool is_audit = end >= recorder->world->node_count && packet->slot == 1;
    return is_audit ? recorder->story->lanes.count - 1 : lane_of(recorder, end);
}

static uint64_t call_of(const struct packet *packet)
{
    return hash_mix(packet->reply_to.call, packet->reply_to.caller);
}

/* Returns the client operation that the message serves, or NOBODY. */
static uint32_t operation_of(struct recorder *recorder, const struct packet *packet)
{
    if (packet->kind == PACKET_REQUEST && recorder->attempted != 0 &&
        packet->from >= recorder->world->node_count) {
        map_put(&recorder->calls, call_of(packet), recorder->attempted - 1);
        recorder->attempted = 0;
    }
    const uint64_t *id = packet->kind == PACKET_REQUEST || packet->kind == PACKET_REPLY
                             ? map_find(&recorder->calls, call_of(packet))
                             : NULL;
    return id != NULL ? (uint32_t)*id : STORY_NOBODY;
}

static bool shows(const struct recorder *recorder, uint32_t operation)
{
    for (uint32_t i = 0; recorder->focus != NULL && i < recorder->focus->operation_count; i++) {
        if (recorder->focus->operations[i] == operation) {
            return true;
        }
    }
    return false;
}

/* True if no operation shows the violation, but a real program. Its output then tells more than its
 * TCP segments do. */
static bool is_about_program(const struct recorder *recorder)
{
    const struct focus *focus = recorder->focus;
    return focus != NULL && focus->operation_count == 0 &&
           focus->node < recorder->world->node_count &&
           spec_runs_programs(recorder->world->nodes[focus->node].group);
}

/* `words` is the packet's description. */
static enum story_weight weigh(const struct recorder *recorder, const struct packet *packet,
                               uint32_t operation)
{
    const struct focus *focus = recorder->focus;
    if (focus == NULL) {
        return STORY_ASIDE;
    }
    if (focus->operation_count == 0) {
        const bool is_own = packet->kind == PACKET_MESSAGE &&
                            (packet->from == focus->node || packet->to == focus->node);
        return is_own && !is_about_program(recorder) ? STORY_CARRIES : STORY_ASIDE;
    }
    const bool is_between = packet->kind == PACKET_MESSAGE ||
                            (operation == STORY_NOBODY && packet->kind == PACKET_REQUEST);
    const bool is_theirs =
        shows(recorder, operation) ||
        (is_between &&
         (focus_is_carried(focus, packet) ||
          (recorder->shown > 0 && focus_is_named(focus, packet, text_of(&recorder->words)))));
    return is_theirs ? STORY_CARRIES : STORY_ASIDE;
}

static void on_send(struct recorder *recorder, const struct trace_record *record,
                    const struct packet *packet)
{
    const uint32_t operation = operation_of(recorder, packet);
    if (!is_heard(recorder, record->time_ns)) {
        return;
    }
    trace_add_packet(&recorder->words, recorder->world, packet);
    const struct sq_operation *asks = packet->kind == PACKET_REQUEST && operation != STORY_NOBODY
                                          ? vec_at(&recorder->world->history.operations, operation)
                                          : NULL;
    /* The packet's description has no room for it. */
    if (asks != NULL && asks->kind == SQ_KV_STEPS) {
        text_add(&recorder->words, ": ");
        add_operation(recorder, asks);
    }
    struct story_event *event = add(recorder, STORY_MESSAGE, weigh(recorder, packet, operation),
                                    lane_at(recorder, packet, packet->from), record->time_ns);
    if (event != NULL) {
        event->whom = lane_at(recorder, packet, packet->to);
        event->operation = operation;
        set_words(recorder, event);
        map_put(&recorder->messages, packet->number, keep_open(recorder, event));
    }
    if (packet->kind == PACKET_REPLY && packet->from < recorder->world->node_count &&
        shows(recorder, operation) && recorder->serving[packet->from] > 0) {
        recorder->serving[packet->from]--;
    }
}

static void on_arrival(struct recorder *recorder, const struct trace_record *record,
                       const struct packet *packet)
{
    const uint64_t *index = map_find(&recorder->messages, packet->number);
    const bool is_lost = record->kind == TRACE_DROP;
    if (index == NULL) {
        return;
    }
    struct story_event *event = story_at(recorder->story, (uint32_t)*index);
    if (event->end_ns == STORY_OPEN || event->is_lost) { /* not a second copy */
        finish(recorder, (uint32_t)*index, record->time_ns);
        event->is_lost = is_lost;
    }
    if (!is_lost && packet->kind == PACKET_REQUEST && packet->to < recorder->world->node_count &&
        shows(recorder, event->operation)) {
        recorder->serving[packet->to]++;
    }
}

/* ------------------------------------------------------------------------------------- nodes */

static void show_inbox(struct recorder *recorder, const struct trace_record *record)
{
    const uint32_t waiting = recorder->world->nodes[record->node].inbox_count;
    if (recorder->focus != NULL || waiting == recorder->waiting[record->node]) {
        return;
    }
    struct story_event *event =
        add(recorder, STORY_VALUE, STORY_ASIDE, record->node, record->time_ns);
    if (event != NULL) {
        recorder->waiting[record->node] = waiting;
        event->value = waiting;
        story_set_text(recorder->story, event, "inbox");
    }
}

static void stop_handling(struct recorder *recorder, const struct trace_record *record)
{
    uint32_t *handling = &recorder->handling[record->node];
    if (*handling != STORY_NOBODY) {
        finish(recorder, *handling, record->time_ns);
        *handling = STORY_NOBODY;
    }
}

static void on_begin(struct recorder *recorder, const struct trace_record *record,
                     const struct item *item)
{
    show_inbox(recorder, record);
    struct story_event *event =
        add(recorder, STORY_HANDLING, STORY_ASIDE, record->node, record->time_ns);
    if (event == NULL) {
        return;
    }
    trace_add_words(&recorder->words, recorder->world, record, item);
    set_words(recorder, event);
    recorder->handling[record->node] = keep_open(recorder, event);
    const uint64_t *message =
        item->packet != NULL ? map_find(&recorder->messages, item->packet->number) : NULL;
    if (message != NULL) {
        struct story_event *sent = story_at(recorder->story, (uint32_t)*message);
        sent->handling =
            sent->handling == STORY_NOBODY ? recorder->handling[record->node] : sent->handling;
    }
}

/* A call of the startup phase has a start time from before the time was set back to 0. */
static int64_t start_of(const struct disk_call *call, const struct trace_record *record)
{
    return call->began_ns < record->time_ns ? call->began_ns : record->time_ns;
}

/* A transaction writes a file repeatedly. One event shows these writes, with their count and first
 * offset. */
static void add_write(struct recorder *recorder, const struct trace_record *record,
                      const struct disk_call *call)
{
    struct story *story = recorder->story;
    struct text *words = &recorder->words;
    const char *path = call->path != NULL ? call->path : "a file";
    text_printf(words, "write %s at offset ", path);
    struct story_event *last =
        story->events.count > 0 ? story_at(story, story->events.count - 1) : NULL;
    if (last != NULL && last->kind == STORY_DISK && last->who == record->node && last->value > 0 &&
        recorder->write_path == hash_text(path)) {
        last->value++;
        text_printf(words, "%" PRIu64 ", the first of %" PRId64 " writes", recorder->write_offset,
                    last->value);
        finish(recorder, story->events.count - 1, record->time_ns);
        set_words(recorder, last);
        return;
    }
    struct story_event *event =
        add(recorder, STORY_DISK, STORY_NEAR, record->node, record->time_ns);
    if (event != NULL) {
        text_printf(words, "%" PRIu64, call->offset);
        recorder->write_path = hash_text(path);
        recorder->write_offset = call->offset;
        event->value = 1;
        event->start_ns = start_of(call, record);
        set_words(recorder, event);
    }
}

/* Is the node serving an operation of the focus? */
static bool is_serving(const struct recorder *recorder, uint32_t node)
{
    const struct focus *focus = recorder->focus;
    return focus != NULL &&
           (focus->operation_count > 0 ? recorder->serving[node] > 0 : focus->node == node);
}

static uint64_t file_key(uint32_t node, const char *name)
{
    return hash_mix(hash_text(name != NULL ? name : ""), node);
}

/* Does the call remove, for the first time, data that an operation of the focus wrote? Even synced
 * data can be removed. Renaming a file keeps its data. */
static bool takes_away(struct recorder *recorder, uint32_t node, const struct disk_call *call)
{
    if (call->status != SQ_OK || recorder->written.count == 0) {
        return false;
    }
    const uint64_t file = file_key(node, call->method == DISK_TRUNCATE ? call->path : call->name);
    const uint64_t *at = map_find(&recorder->written, file);
    if (call->method == DISK_RENAME) {
        const uint64_t target = file_key(node, call->name_to);
        const bool is_replaced = map_remove(&recorder->written, target);
        if (at != NULL) {
            map_put(&recorder->written, target, *map_find(&recorder->written, file));
            map_remove(&recorder->written, file);
        }
        return is_replaced;
    }
    const bool is_gone = call->method == DISK_REMOVE ||
                         (call->method == DISK_TRUNCATE && at != NULL && call->offset <= *at);
    return is_gone && map_remove(&recorder->written, file);
}

static void on_disk(struct recorder *recorder, const struct trace_record *record,
                    const struct disk_call *call)
{
    const bool is_change = call->method == DISK_WRITE || call->method == DISK_SYNC ||
                           call->method == DISK_TRUNCATE || call->method == DISK_REMOVE ||
                           call->method == DISK_RENAME || call->method == DISK_SYNC_DIR;
    const bool is_near = is_change && is_serving(recorder, record->node);
    if (is_near && call->method == DISK_WRITE && call->status == SQ_OK) {
        map_put(&recorder->written, file_key(record->node, call->path), call->offset);
        add_write(recorder, record, call);
        return;
    }
    const enum story_weight usual = is_near ? STORY_NEAR : STORY_ASIDE;
    struct story_event *event =
        add(recorder, STORY_DISK,
            takes_away(recorder, record->node, call) && !is_near ? STORY_AROUND : usual,
            record->node, record->time_ns);
    if (event != NULL) {
        trace_add_words(&recorder->words, recorder->world, record, call);
        set_words(recorder, event);
        event->start_ns = start_of(call, record);
    }
}

/* A node that was found booting is ready: that is no event of its own. */
static void end_boot(struct recorder *recorder, const struct trace_record *record)
{
    char when[32];
    struct story_event *event = story_at(recorder->story, recorder->booting[record->node]);
    if (spec_runs_programs(recorder->world->nodes[record->node].group)) {
        return; /* its program has only been started, and may never become ready */
    }
    text_add(&recorder->words, story_text(recorder->story, event));
    text_printf(&recorder->words, ", ready at %s",
                units_format_instant(record->time_ns, when, sizeof(when)));
    set_words(recorder, event);
}

/* A reset by a watchdog explains a later violation as a fault does, also from before the focus. */
static struct story_event *add_life(struct recorder *recorder, const struct trace_record *record,
                                    enum story_weight weight)
{
    if (weight == STORY_ASIDE || !trace_is_reset(recorder->world, record)) {
        return add(recorder, STORY_LIFE, weight, record->node, record->time_ns);
    }
    struct story_event *event =
        story_add(recorder->story, STORY_LIFE, record->node, record->time_ns);
    if (event != NULL) {
        event->weight = STORY_CAUSE;
        event->start_order = event->end_order = recorder->order;
    }
    return event;
}

static void on_life(struct recorder *recorder, const struct trace_record *record)
{
    const bool is_end = record->word == SQ_LIFE_CRASH || record->word == SQ_LIFE_POWER ||
                        record->word == SQ_LIFE_EXIT || record->word == SQ_LIFE_WIPE;
    /* Every story begins with nodes that start. */
    const bool is_beginning = !is_end && record->extra == 1;
    if (is_end) {
        stop_handling(recorder, record);
        recorder->serving[record->node] = 0;
    }
    if (recorder->focus != NULL && record->word == SQ_LIFE_READY &&
        recorder->booting[record->node] != STORY_NOBODY) {
        end_boot(recorder, record);
        return;
    }
    const enum story_weight weight =
        is_beginning ? STORY_ASIDE : weight_of_node(recorder, record->node);
    struct story_event *event = add_life(recorder, record, weight);
    if (event != NULL) {
        trace_add_words(&recorder->words, recorder->world, record, NULL);
        set_words(recorder, event);
        event->is_lost = is_end;
    }
    recorder->booting[record->node] = event != NULL && record->word == SQ_LIFE_BOOT
                                          ? recorder->story->events.count - 1
                                          : STORY_NOBODY;
}

/* Finds the named node, starting at `first` because most names are in node order. Returns the node
 * count for the name of a load. */
static uint32_t find_node(const struct world *world, uint32_t first, const char *name,
                          size_t length)
{
    for (uint32_t i = 0; i < world->node_count; i++) {
        const uint32_t node = (first + i) % world->node_count;
        const char *own = world->nodes[node].env.name;
        if (strlen(own) == length && memcmp(own, name, length) == 0) {
            return node;
        }
    }
    return world->node_count;
}

/* Adds the node names of one side of a fault. Nodes of other shards are only counted. Returns false
 * if the side has no other nodes. */
static bool add_side(struct recorder *recorder, const char *side, const char *end)
{
    const struct world *world = recorder->world;
    struct text own;
    uint32_t other_count = 0;
    uint32_t node = 0;
    text_init(&own);
    for (const char *name = side; name < end;) {
        const size_t length = strcspn(name, ", ");
        node = find_node(world, node, name, length);
        if (node < world->node_count && node_set_has(&recorder->focus->others, node)) {
            other_count++;
        } else {
            text_printf(&own, "%s%.*s", own.length > 0 ? "," : "", (int)length, name);
        }
        name += length + 1;
    }
    const bool has_own = own.length > 0;
    trace_add_target(&recorder->words, text_of(&own));
    if (other_count > 0) {
        text_printf(&recorder->words, "%s%u %s", has_own ? " and " : "", other_count,
                    other_count == 1 ? "other" : "others");
    }
    text_release(&own);
    return has_own;
}

/* Adds the fault's targets. With many shards, it names only the nodes that the violation concerns.
 * Returns false if there are none. */
static bool add_target(struct recorder *recorder, const char *target)
{
    static const char bar[] = " | ";
    if (recorder->focus == NULL || node_set_is_empty(&recorder->focus->others)) {
        trace_add_target(&recorder->words, target);
        return true;
    }
    const char *end = strstr(target, bar);
    if (end == NULL) {
        return add_side(recorder, target, target + strlen(target));
    }
    const char *other = end + strlen(bar);
    const bool has_own = add_side(recorder, target, end);
    text_add(&recorder->words, bar);
    return add_side(recorder, other, other + strlen(other)) || has_own;
}

static void on_fault(struct recorder *recorder, const struct trace_record *record,
                     const struct sq_fault_event *fault)
{
    const uint64_t *index = map_find(&recorder->faults, fault->id);
    if (index != NULL) {
        finish(recorder, (uint32_t)*index, record->time_ns);
        return;
    }
    /* A fault that began earlier and is still active is relevant too. */
    struct story_event *event =
        record->time_ns <= recorder->until_ns
            ? story_add(recorder->story, STORY_FAULT, STORY_NOBODY, record->time_ns)
            : NULL;
    if (event != NULL) {
        event->start_order = recorder->order;
        surroundings_set_targets(recorder->world, fault, event);
        trace_add_action(&recorder->words, fault);
        event->weight = add_target(recorder, fault->target) ? STORY_CAUSE : STORY_ASIDE;
        if (fault->step != NULL) {
            text_printf(&recorder->words, " just %s", fault->step);
        }
        set_words(recorder, event);
        map_put(&recorder->faults, fault->id, keep_open(recorder, event));
    }
}

/* A leader change explains a later violation too, so it is recorded before the focus begins. It
 * replaces the node's note of the same instant, because a model may report both a role and a term.
 */
static void add_leader_change(struct recorder *recorder, const struct trace_record *record,
                              enum sq_role role)
{
    struct story *story = recorder->story;
    const bool is_other = weight_of_node(recorder, record->node) == STORY_ASIDE;
    if (is_other || (recorder->focus == NULL && !is_heard(recorder, record->time_ns))) {
        return;
    }
    struct story_event *event =
        story->events.count > 0 ? story_at(story, story->events.count - 1) : NULL;
    if (event == NULL || event->kind != STORY_NOTE || event->weight != STORY_CAUSE ||
        event->who != record->node || event->start_ns != record->time_ns ||
        record->kind != TRACE_SEEN || recorder->roles[record->node] != SQ_ROLE_LEADER) {
        event = story_add(story, STORY_NOTE, record->node, record->time_ns);
    }
    if (event != NULL) {
        event->value = role;
        event->weight = STORY_CAUSE;
        event->start_order = recorder->order;
        event->end_order = recorder->order;
        set_words(recorder, event);
    }
}

/* Roles are not in the trace, whose digest is fixed. A new role is noticed at the node's next
 * record, at the latest when its handler ends. The note's `value` is the new role. */
static void watch_role(struct recorder *recorder, const struct trace_record *record)
{
    static const char *const names[] = {"", "follower", "candidate", "leader"};
    if (record->node >= recorder->world->node_count) {
        return;
    }
    const enum sq_role role = recorder->world->nodes[record->node].role;
    const enum sq_role before = (enum sq_role)recorder->roles[record->node];
    recorder->roles[record->node] = (uint8_t)role;
    /* A crash resets the role, and has an event of its own. */
    if (role == before || role == SQ_ROLE_NONE || role >= ARRAY_COUNT(names) ||
        before >= ARRAY_COUNT(names)) {
        return;
    }
    text_printf(&recorder->words, "is now %s", names[role]);
    if (before != SQ_ROLE_NONE) {
        text_printf(&recorder->words, " (was %s)", names[before]);
    }
    if (role == SQ_ROLE_LEADER || before == SQ_ROLE_LEADER) {
        /* The only node of a group leads it whenever it is up. */
        if (recorder->world->nodes[record->node].group->count > 1) {
            add_leader_change(recorder, record, role);
        }
    } else {
        const enum story_weight weight = weight_of_node(recorder, record->node);
        struct story_event *event =
            add(recorder, STORY_NOTE, weight == STORY_ASIDE ? weight : STORY_NEAR, record->node,
                record->time_ns);
        if (event != NULL) {
            event->value = role;
            event->relevance = recorder->focus != NULL ? STORY_DETAIL : STORY_CONTEXT;
            set_words(recorder, event);
        }
    }
    text_clear(&recorder->words);
    recorder->order++;
}

static void on_seen(struct recorder *recorder, const struct trace_record *record, const char *name)
{
    const uint64_t what = record->word >> 48;
    if (what == SQ_SEE_LEADER) {
        trace_add_words(&recorder->words, recorder->world, record, name);
        add_leader_change(recorder, record, SQ_ROLE_NONE);
        return;
    }
    const bool is_value = what == SQ_SEE_GAUGE;
    const bool is_around = record->word == (uint64_t)SQ_SEE_INTEGRITY << 48;
    struct story_event *event =
        add(recorder, is_value ? STORY_VALUE : STORY_NOTE,
            is_around ? weight_of_node(recorder, record->node) : STORY_ASIDE, record->node,
            record->time_ns);
    if (event == NULL) {
        return;
    }
    if (is_value && name != NULL) {
        event->value = (int64_t)(record->word & ((UINT64_C(1) << 48) - 1));
        text_add(&recorder->words, name);
    } else {
        trace_add_words(&recorder->words, recorder->world, record, name);
    }
    set_words(recorder, event);
}

static void on_log(struct recorder *recorder, const struct trace_record *record, const char *line)
{
    const bool is_near =
        record->extra == LOG_SHORT_IO && weight_of_node(recorder, record->node) != STORY_ASIDE;
    if (record->extra == LOG_FAILOVER && recorder->focus != NULL) { /* it has no fault's event */
        story_pin(recorder->story,
                  &(struct story_event){.kind = STORY_NOTE,
                                        .who = record->node,
                                        .start_ns = record->time_ns,
                                        .end_ns = record->time_ns,
                                        .start_order = recorder->order,
                                        .end_order = recorder->order},
                  line);
        return;
    }
    const bool is_own_output =
        record->word == TRACE_OUTPUT && record->extra == LOG_OTHER && is_about_program(recorder) &&
        record->node == recorder->focus->node && !text_glob("[compare] *", line);
    char output[OUTPUT_LINE_SIZE] = "log: ";
    if (is_own_output) {
        message_text_excerpt(output + strlen(output), sizeof(output) - strlen(output), line);
    }
    struct story_event *event =
        add(recorder, STORY_NOTE, is_near || is_own_output ? STORY_NEAR : STORY_ASIDE, record->node,
            record->time_ns);
    if (event != NULL) {
        event->relevance =
            is_own_output ? focus_line_relevance(recorder->focus, line) : STORY_CONTEXT;
        story_set_text(recorder->story, event, is_own_output ? output : line);
    }
}

static void on_record(struct trace_sink *sink, uint64_t, const struct trace_record *record,
                      const void *subject)
{
    struct recorder *recorder = (struct recorder *)sink;
    if (record->time_ns > recorder->until_ns) {
        *recorder->is_over = true;
        return;
    }
    recorder->order++;
    text_clear(&recorder->words);
    watch_role(recorder, record);
    if (record->kind == TRACE_LIFE) {
        on_life(recorder, record);
    } else if (record->kind == TRACE_SEEN) {
        on_seen(recorder, record, subject);
    } else if (record->kind == TRACE_END) {
        stop_handling(recorder, record);
    } else if (subject == NULL) {
        return; /* other records have the same information */
    } else if (record->kind == TRACE_INVOKE) {
        on_invoke(recorder, record, subject);
    } else if (record->kind == TRACE_ATTEMPT) {
        recorder->attempted = record->word + 1;
    } else if (record->kind == TRACE_COMPLETE) {
        on_complete(recorder, record, subject);
    } else if (record->kind == TRACE_SEND) {
        on_send(recorder, record, subject);
    } else if (record->kind == TRACE_DELIVER || record->kind == TRACE_DROP) {
        on_arrival(recorder, record, subject);
    } else if (record->kind == TRACE_BEGIN) {
        on_begin(recorder, record, subject);
    } else if (record->kind == TRACE_DISK) {
        on_disk(recorder, record, subject);
    } else if (record->kind == TRACE_FAULT) {
        on_fault(recorder, record, subject);
    } else if (record->kind == TRACE_LOG) {
        on_log(recorder, record, subject);
    }
}

void recorder_begin(struct recorder *recorder, struct world *world, struct story *story,
                    const struct focus *focus)
{
    ASSERT(world->node_count <= NODE_SET_MAX);
    *recorder = (struct recorder){.sink = {.on_record = on_record},
                                  .world = world,
                                  .story = story,
                                  .focus = focus,
                                  .until_ns = INT64_MAX};
    if (focus != NULL) {
        recorder->from_ns = focus->from_ns;
        recorder->until_ns = focus->until_ns;
    }
    map_init(&recorder->messages);
    map_init(&recorder->calls);
    map_init(&recorder->operations);
    map_init(&recorder->faults);
    map_init(&recorder->written);
    recorder->is_over = &world->stop_asked;
    text_init(&recorder->words);
    story_clear(story);
    surroundings_add_lanes(world, story);
    for (uint32_t i = 0; i < world->node_count; i++) {
        recorder->handling[i] = STORY_NOBODY;
        recorder->booting[i] = STORY_NOBODY;
    }
    trace_sink_add(&world->trace, &recorder->sink);
}

static bool is_earlier(const struct recorder *recorder, const struct story_event *event)
{
    return event->weight == STORY_CAUSE && event->end_ns < recorder->from_ns;
}

/* The cause of a violation can precede its first operation: a deposed leader may accept writes long
 * after a partition has healed. The last few faults before the focus are therefore kept, and the
 * last leader changes that followed a fault. */
static void choose_earlier(const struct recorder *recorder)
{
    const struct story *story = recorder->story;
    /* The story of a program has no messages, which leaves room for more of its past. */
    uint32_t faults = recorder->focus == NULL      ? 0
                      : is_about_program(recorder) ? 2 * EARLIER_FAULTS
                                                   : EARLIER_FAULTS;
    uint32_t leaders = EARLIER_LEADERS;
    int64_t first_fault_ns = INT64_MAX;
    for (uint32_t i = story->events.count; i > 0; i--) {
        struct story_event *event = story_at(story, i - 1);
        if (event->kind == STORY_FAULT && is_earlier(recorder, event)) {
            event->weight = faults > 0 ? STORY_AROUND : STORY_ASIDE;
            faults -= faults > 0 ? 1 : 0;
        }
        if (event->kind == STORY_FAULT && event->weight != STORY_ASIDE) {
            first_fault_ns = event->start_ns;
        }
    }
    for (uint32_t i = story->events.count; i > 0; i--) {
        struct story_event *event = story_at(story, i - 1);
        if (is_earlier(recorder, event)) {
            const bool is_kept = leaders > 0 && event->start_ns >= first_fault_ns;
            event->weight = is_kept ? STORY_AROUND : STORY_ASIDE;
            leaders -= is_kept ? 1 : 0;
        }
    }
}

/* If the run ended before the recorder stopped it, its in-flight operations never complete. */
static void mark_cut_off(const struct recorder *recorder)
{
    const enum world_end end = recorder->world->end;
    if (end == WORLD_RUNNING || end == WORLD_STOPPED) {
        return;
    }
    for (uint32_t i = 0; i < recorder->story->events.count; i++) {
        struct story_event *event = story_at(recorder->story, i);
        if (event->kind == STORY_OPERATION && event->end_ns == STORY_OPEN) {
            event->is_lost = true;
        }
    }
}

void recorder_end(struct recorder *recorder, struct world *world)
{
    trace_sink_remove(&world->trace, &recorder->sink);
    choose_earlier(recorder);
    mark_cut_off(recorder);
    map_release(&recorder->messages);
    map_release(&recorder->calls);
    map_release(&recorder->operations);
    map_release(&recorder->faults);
    map_release(&recorder->written);
    text_release(&recorder->words);
}
