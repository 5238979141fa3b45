/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The explanation says only when and where a fault was active. It does not call the fault a cause.
 */
#include "sim/worker/story/surroundings.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/worker/trace_format.h"

#include <string.h>

#define FAULTS_SHOWN  3
#define LIVES_SHOWN   4
#define LEADERS_SHOWN 2
#define VALUE_BITS    48 /* of the word of a TRACE_SEEN record; the rest is its kind */

/* ----------------------------------------------------------------------------------- recording */

static struct story_event *add(struct surroundings *surroundings, enum story_kind kind,
                               uint32_t who, int64_t time_ns)
{
    struct story_event *event = story_add(&surroundings->all, kind, who, time_ns);
    if (event != NULL) {
        event->start_order = surroundings->world->trace.count;
        event->end_order = event->start_order;
        story_set_text(&surroundings->all, event, text_of(&surroundings->words));
    }
    return event;
}

static bool lists(const char *target, const char *name)
{
    for (const char *at = target; *at != '\0'; at += strspn(at, ", |")) {
        const size_t length = strcspn(at, ", |");
        if (length == strlen(name) && memcmp(at, name, length) == 0) {
            return true;
        }
        at += length;
    }
    return false;
}

void surroundings_set_targets(const struct world *world, const struct sq_fault_event *fault,
                              struct story_event *event)
{
    struct text side;
    uint32_t count = 0;
    text_init(&side);
    text_add_bytes(&side, fault->target, strcspn(fault->target, "|"));
    for (uint32_t i = 0; i < world->node_count && count <= STORY_TARGETS_MAX; i++) {
        const struct node *node = &world->nodes[i];
        if ((lists(text_of(&side), node->env.name) || lists(text_of(&side), node->group->name)) &&
            count++ < STORY_TARGETS_MAX) {
            event->targets[count - 1] = i;
            event->hits_leader = node->role == SQ_ROLE_LEADER && node->group->count > 1;
        }
    }
    event->target_count = count <= STORY_TARGETS_MAX ? count : 0;
    event->hits_leader = event->hits_leader && count == 1;
    text_release(&side);
}

static void on_fault(struct surroundings *surroundings, const struct trace_record *record,
                     const struct sq_fault_event *fault)
{
    const struct world *world = surroundings->world;
    const uint64_t *index = map_find(&surroundings->faults, fault->id);
    if (index != NULL) {
        struct story_event *begun = story_at(&surroundings->all, (uint32_t)*index);
        begun->end_ns = record->time_ns;
        begun->end_order = world->trace.count;
        return;
    }
    trace_add_action(&surroundings->words, fault);
    trace_add_target(&surroundings->words, fault->target);
    if (fault->step != NULL) {
        text_printf(&surroundings->words, " just %s", fault->step);
    }
    struct story_event *event = add(surroundings, STORY_FAULT, STORY_NOBODY, record->time_ns);
    if (event == NULL) {
        return;
    }
    event->end_ns = STORY_OPEN;
    event->end_order = UINT64_MAX;
    event->value = surroundings->targets.count;
    surroundings_set_targets(world, fault, event);
    map_put(&surroundings->faults, fault->id, surroundings->all.events.count - 1);
    *(uint64_t *)vec_push(&surroundings->names) = hash_text(fault->name);
    struct node_set *nodes = vec_push(&surroundings->targets);
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (lists(fault->target, world->nodes[i].env.name) ||
            lists(fault->target, world->nodes[i].group->name)) {
            node_set_add(nodes, i);
        }
    }
}

/* A pause has the line of its fault, and every run begins with the first boots. */
static void on_life(struct surroundings *surroundings, const struct trace_record *record)
{
    const bool is_end = record->word == SQ_LIFE_CRASH || record->word == SQ_LIFE_POWER ||
                        record->word == SQ_LIFE_EXIT || record->word == SQ_LIFE_WIPE;
    if (is_end || (record->word == SQ_LIFE_BOOT && record->extra > 1)) {
        trace_add_words(&surroundings->words, surroundings->world, record, NULL);
        struct story_event *event = add(surroundings, STORY_LIFE, record->node, record->time_ns);
        if (event != NULL) {
            event->is_lost = is_end;
        }
    }
}

/* Roles are not in the trace. A new one is noticed at the node's next record. */
static void watch_role(struct surroundings *surroundings, const struct trace_record *record)
{
    const struct node *node = &surroundings->world->nodes[record->node];
    if (node->role != SQ_ROLE_LEADER) {
        node_set_remove(&surroundings->leaders, record->node);
    } else if (!node_set_has(&surroundings->leaders, record->node) && node->group->count > 1) {
        node_set_add(&surroundings->leaders, record->node);
        text_add(&surroundings->words, "is now leader");
        add(surroundings, STORY_NOTE, record->node, record->time_ns);
        text_clear(&surroundings->words);
    }
}

static void on_seen(struct surroundings *surroundings, const struct trace_record *record,
                    const char *name)
{
    const struct spec_threshold *watched = surroundings->watched;
    const struct spec_gauge *gauge = &watched->gauge;
    const bool is_counter = watched->limit.metric == THRESHOLD_COUNTER;
    const uint64_t value = record->word & ((UINT64_C(1) << VALUE_BITS) - 1);
    struct surroundings_sample *sample = &surroundings->sample;
    if (record->word >> VALUE_BITS != (is_counter ? SQ_SEE_COUNTER : SQ_SEE_GAUGE) ||
        strcmp(name, gauge->name) != 0 || record->time_ns < gauge->from_ns ||
        record->time_ns >= gauge->until_ns || (is_counter && value == 0) ||
        (gauge->node != NULL &&
         strcmp(gauge->node, trace_who(surroundings->world, record->node)) != 0)) {
        return;
    }
    const bool wants_lowest = watched->limit.comparison == THRESHOLD_GREATER ||
                              watched->limit.comparison == THRESHOLD_GREATER_EQUAL;
    if (!sample->is_seen ||
        (!is_counter && (wants_lowest ? value < sample->value : value > sample->value))) {
        *sample = (struct surroundings_sample){true, record->node, record->time_ns,
                                               surroundings->world->trace.count, value};
    }
}

static void on_record(struct trace_sink *sink, uint64_t, const struct trace_record *record,
                      const void *subject)
{
    struct surroundings *surroundings = CONTAINER_OF(sink, struct surroundings, sink);
    struct world *world = surroundings->world;
    if (record->time_ns > surroundings->until_ns) {
        world->stop_asked = true;
        return;
    }
    text_clear(&surroundings->words);
    if (record->kind == TRACE_FAULT && subject != NULL) {
        on_fault(surroundings, record, subject);
    } else if (record->node < world->node_count) {
        watch_role(surroundings, record);
        if (record->kind == TRACE_LIFE) {
            on_life(surroundings, record);
        } else if (record->kind == TRACE_SEEN && subject != NULL && surroundings->watched != NULL) {
            on_seen(surroundings, record, subject);
        }
    }
}

void surroundings_add_lanes(const struct world *world, struct story *story)
{
    for (uint32_t i = 0; i < world->node_count; i++) {
        story_add_lane(story, world->nodes[i].env.name, false);
    }
    for (uint32_t i = 0; i < world->spec->load_count; i++) {
        story_add_lane(story, world->spec->loads[i].name, true);
    }
    story_add_lane(story, "audit", true);
}

void surroundings_begin(struct surroundings *surroundings, struct world *world)
{
    *surroundings = (struct surroundings){
        .sink = {.on_record = on_record}, .world = world, .until_ns = INT64_MAX};
    story_init(&surroundings->all);
    surroundings_add_lanes(world, &surroundings->all);
    vec_init(&surroundings->targets, sizeof(struct node_set), STORY_EVENTS_MAX);
    vec_init(&surroundings->names, sizeof(uint64_t), STORY_EVENTS_MAX);
    map_init(&surroundings->faults);
    text_init(&surroundings->words);
    trace_sink_add(&world->trace, &surroundings->sink);
    pod_story_begin(&surroundings->pods, world);
}

void surroundings_end(struct surroundings *surroundings)
{
    trace_sink_remove(&surroundings->world->trace, &surroundings->sink);
    pod_story_end(&surroundings->pods);
}

void surroundings_release(struct surroundings *surroundings)
{
    story_release(&surroundings->all);
    vec_release(&surroundings->targets);
    vec_release(&surroundings->names);
    map_release(&surroundings->faults);
    text_release(&surroundings->words);
    pod_story_release(&surroundings->pods);
}

/* ------------------------------------------------------------------------------------ choosing */

static void show(const struct surroundings *surroundings, const struct story_event *event,
                 struct story *story)
{
    story_pin(story, event, story_text(&surroundings->all, event));
}

static bool touches(const struct surroundings *surroundings, const struct story_event *fault,
                    const struct node_set *nodes)
{
    const struct node_set *targets = vec_at(&surroundings->targets, (uint32_t)fault->value);
    for (uint32_t i = 0; i < surroundings->world->node_count; i++) {
        if (node_set_has(targets, i) && node_set_has(nodes, i)) {
            return true;
        }
    }
    return false;
}

/* Shows the active faults that touch the subject's nodes, or those that do not. */
static uint32_t show_active(const struct surroundings *surroundings,
                            const struct surroundings_subject *subject, bool is_touching,
                            struct story *story)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < surroundings->all.events.count && count < FAULTS_SHOWN; i++) {
        const struct story_event *event = story_at(&surroundings->all, i);
        if (event->kind == STORY_FAULT && event->start_ns <= subject->until_ns &&
            event->end_ns >= subject->from_ns &&
            touches(surroundings, event, &subject->nodes) == is_touching) {
            show(surroundings, event, story);
            if (count++ == 0) {
                text_printf(&story->explanation, "Active %s%s: ", subject->noun,
                            is_touching ? "" : ", on other nodes");
            }
            text_printf(&story->explanation, "%s'%s'", count > 1 ? ", " : "",
                        story_text(&surroundings->all, event));
        }
    }
    text_add(&story->explanation, count > 0 ? ".\n" : "");
    return count;
}

static void show_faults(const struct surroundings *surroundings,
                        const struct surroundings_subject *subject, struct story *story)
{
    const uint32_t touching = show_active(surroundings, subject, true, story);
    if (touching + show_active(surroundings, subject, false, story) > 0) {
        return;
    }
    const struct story_event *last = NULL;
    for (uint32_t i = 0; i < surroundings->all.events.count; i++) {
        const struct story_event *event = story_at(&surroundings->all, i);
        if (event->kind == STORY_FAULT && event->end_ns < subject->from_ns &&
            (last == NULL || event->end_ns >= last->end_ns)) {
            last = event;
        }
    }
    text_printf(&story->explanation, "No fault was active %s.", subject->noun);
    if (last != NULL) {
        show(surroundings, last, story);
        story_add_span(&story->explanation, " The last one had ended ",
                       subject->from_ns - last->end_ns);
        text_add(&story->explanation, " earlier.");
    }
    text_add(&story->explanation, "\n");
}

/* Shows the changes of the subject's nodes, and then why any node was down already. */
static void show_lives(const struct surroundings *surroundings,
                       const struct surroundings_subject *subject, struct story *story)
{
    const struct story *all = &surroundings->all;
    struct node_set settled = {{0}};
    uint32_t count = 0;
    for (uint32_t i = 0; i < all->events.count && count < LIVES_SHOWN; i++) {
        const struct story_event *event = story_at(all, i);
        if (event->kind == STORY_LIFE && event->start_ns >= subject->from_ns &&
            event->start_ns <= subject->until_ns && node_set_has(&subject->nodes, event->who)) {
            show(surroundings, event, story);
            count++;
        }
    }
    for (uint32_t i = all->events.count; i > 0 && count < LIVES_SHOWN; i--) {
        const struct story_event *event = story_at(all, i - 1);
        if (event->kind == STORY_LIFE && event->start_ns < subject->from_ns &&
            !node_set_has(&settled, event->who)) {
            node_set_add(&settled, event->who);
            if (event->is_lost) {
                show(surroundings, event, story);
                count++;
            }
        }
    }
}

void surroundings_write(const struct surroundings *surroundings,
                        const struct surroundings_subject *subject, struct story *story)
{
    show_faults(surroundings, subject, story);
    surroundings_write_nodes(surroundings, subject, story);
}

void surroundings_write_nodes(const struct surroundings *surroundings,
                              const struct surroundings_subject *subject, struct story *story)
{
    uint32_t leaders = 0;
    show_lives(surroundings, subject, story);
    pod_story_write(&surroundings->pods, &subject->nodes, subject->until_ns, story);
    for (uint32_t i = surroundings->all.events.count; i > 0 && leaders < LEADERS_SHOWN; i--) {
        const struct story_event *event = story_at(&surroundings->all, i - 1);
        if (event->kind == STORY_NOTE && event->start_ns <= subject->until_ns) {
            show(surroundings, event, story);
            leaders = event->start_ns < subject->from_ns ? LEADERS_SHOWN : leaders + 1;
        }
    }
}
