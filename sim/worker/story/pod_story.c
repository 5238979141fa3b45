/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/story/pod_story.h"

#include "sim/base/base.h"
#include "sim/host/node.h"
#include "sim/host/pod/pod.h"
#include "sim/host/pod/pod_log.h"

#define FAILURES_SHOWN 3
#define LATEST_SHOWN   4
#define EXIT_LINE      "[squall] the program "

static bool starts_with(const char *line, const char *start)
{
    return strncmp(line, start, strlen(start)) == 0;
}

static void on_record(struct trace_sink *sink, uint64_t number, const struct trace_record *record,
                      const void *subject)
{
    struct pod_story *pods = CONTAINER_OF(sink, struct pod_story, sink);
    (void)number;
    if (record->kind != TRACE_LOG || subject == NULL || record->node >= pods->world->node_count ||
        !pod_has(&pods->world->nodes[record->node]) ||
        !(starts_with(subject, POD_LOG_PREFIX) || starts_with(subject, EXIT_LINE))) {
        return;
    }
    struct story_event *event = story_add(&pods->lines, STORY_NOTE, record->node, record->time_ns);
    if (event != NULL) {
        event->value = pods->world->startup != NULL;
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

static bool says(const struct pod_story *pods, uint32_t index, const char *part)
{
    return strstr(story_text(&pods->lines, story_at(&pods->lines, index)), part) != NULL;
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
    return is_member && event->start_ns <= until_ns && (event->value == 0 || until_ns == 0);
}

void pod_story_write(const struct pod_story *pods, const struct node_set *nodes, int64_t until_ns,
                     struct story *story)
{
    uint32_t chosen[LATEST_SHOWN + 1 + FAILURES_SHOWN]; /* the latest first */
    uint32_t count = 0;
    uint32_t failures = 0;
    uint32_t killed = STORY_NOBODY;
    for (uint32_t i = pods->lines.events.count; i-- > 0 && failures < FAILURES_SHOWN;) {
        const bool is_kill = says(pods, i, POD_LOG_KILL);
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
        } else if (is_killed && says(pods, i, POD_LOG_FAILURE) && !says(pods, i, "the readiness")) {
            chosen[count++] = i;
            failures++;
        }
    }
    while (count > 0) {
        const struct story_event *event = story_at(&pods->lines, chosen[--count]);
        story_insert(story, event, story_text(&pods->lines, event));
    }
}
