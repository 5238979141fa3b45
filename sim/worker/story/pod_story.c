/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/story/pod_story.h"

#include "sim/base/base.h"
#include "sim/host/node.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/log_topic.h"

#define FAILURES_SHOWN 3
#define LATEST_SHOWN   4
#define IN_STARTUP     0x100 /* in the value of an event, with its topic */

static bool is_of_pod(uint64_t topic)
{
    return topic == LOG_EXIT || topic == LOG_FAILED_PROBE || topic == LOG_KUBELET_KILL ||
           topic == LOG_KUBELET;
}

static void on_record(struct trace_sink *sink, uint64_t, const struct trace_record *record,
                      const void *subject)
{
    struct pod_story *pods = CONTAINER_OF(sink, struct pod_story, sink);
    if (record->kind != TRACE_LOG || subject == NULL || record->node >= pods->world->node_count ||
        !pod_has(&pods->world->nodes[record->node]) || !is_of_pod(record->extra)) {
        return;
    }
    struct story_event *event = story_add(&pods->lines, STORY_NOTE, record->node, record->time_ns);
    if (event != NULL) {
        event->value = (int64_t)record->extra | (pods->world->startup != NULL ? IN_STARTUP : 0);
        story_set_text(&pods->lines, event, subject);
    }
}

void pod_story_begin(struct pod_story *pods, struct world *world)
{
    *pods = (struct pod_story){.sink = {.on_record = on_record}, .world = world};
    story_init(&pods->lines);
    for (uint32_t i = 0; i < world->node_count; i++) {
        story_add_lane(&pods->lines, world->nodes[i].env.name, false);
    }
    trace_sink_add(&world->trace, &pods->sink);
}

void pod_story_end(struct pod_story *pods)
{
    trace_sink_remove(&pods->world->trace, &pods->sink);
}

void pod_story_release(struct pod_story *pods)
{
    story_release(&pods->lines);
}

static enum log_topic topic_at(const struct pod_story *pods, uint32_t index)
{
    return (enum log_topic)(story_at(&pods->lines, index)->value & ~IN_STARTUP);
}

/* The lines of the startup phase explain only a failure of that phase. */
static bool is_relevant(const struct pod_story *pods, uint32_t index, const struct node_set *nodes,
                        int64_t until_ns)
{
    const struct story_event *event = story_at(&pods->lines, index);
    const struct node *node = &pods->world->nodes[event->who];
    bool is_member = false;
    for (uint32_t i = 0; i < pod_container_count(node); i++) {
        is_member |= node_set_has(nodes, pod_container(node, i)->index);
    }
    return is_member && event->start_ns <= until_ns &&
           ((event->value & IN_STARTUP) == 0 || until_ns == 0);
}

void pod_story_write(const struct pod_story *pods, const struct node_set *nodes, int64_t until_ns,
                     struct story *story)
{
    uint32_t chosen[LATEST_SHOWN + 1 + FAILURES_SHOWN]; /* the latest first */
    uint32_t count = 0;
    uint32_t failures = 0;
    uint32_t killed = STORY_NOBODY;
    for (uint32_t i = pods->lines.events.count; i-- > 0 && failures < FAILURES_SHOWN;) {
        const bool is_kill = topic_at(pods, i) == LOG_KUBELET_KILL;
        const bool is_killed = story_at(&pods->lines, i)->who == killed;
        if (!is_relevant(pods, i, nodes, until_ns)) {
            continue;
        }
        if (is_kill && is_killed) {
            break;
        }
        if (killed == STORY_NOBODY && (is_kill || count < LATEST_SHOWN)) {
            killed = is_kill ? story_at(&pods->lines, i)->who : killed;
            chosen[count++] = i;
        } else if (is_killed && topic_at(pods, i) == LOG_FAILED_PROBE) {
            chosen[count++] = i;
            failures++;
        }
    }
    while (count > 0) {
        const struct story_event *event = story_at(&pods->lines, chosen[--count]);
        story_insert(story, event, story_text(&pods->lines, event));
    }
}
