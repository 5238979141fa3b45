/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The line of a role change is the node's last line before it that names a role. A line that the
 * option `roles` matched comes at the instant of the change, whatever its words. Where squall knows
 * no roles, the node's last lines that name a role stand in for them. Only what follows the first
 * fault is kept, since every run begins with an election. */
#include "sim/worker/story/role_lines.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/host/program/log_topic.h"
#include "sim/worker/story/failure_trace.h"

#include <stdlib.h>
#include <string.h>

#define LINE_BYTES   200
#define KEPT_MAX     3              /* changes and lines of a node */
#define NODES_MAX    8              /* whose changes are shown */
#define DELAY_NS_MAX (2 * NS_PER_S) /* between a line and a probe that sees the new role */

struct role_line {
    int64_t at_ns;
    char text[LINE_BYTES]; /* "": none */
};

struct role_change {
    int64_t at_ns;
    enum sq_role role;
    struct role_line line;
};

struct role_node {
    enum sq_role role;
    bool has_role; /* at some time */
    struct role_line last;
    struct role_line named[KEPT_MAX]; /* a ring of the lines that name a role */
    uint32_t named_count;
    struct role_change changes[KEPT_MAX]; /* a ring */
    uint32_t change_count;
};

static bool names_role(const char *line)
{
    static const char *const words[] = {"leader",    "leading",   "follow",       "candidate",
                                        "elect",     "primary",   "master",       "standby",
                                        "replica ",  "promot",    "demot",        "failover",
                                        "secondary", "step down", "stepping down"};
    for (uint32_t i = 0; i < ARRAY_COUNT(words); i++) {
        for (const char *at = line; (at = strcasestr(at, words[i])) != NULL; at++) {
            if (at == line || (unsigned)((at[-1] | ' ') - 'a') >= 26) { /* not "select" */
                return true;
            }
        }
    }
    return false;
}

static void on_line(struct role_node *node, int64_t at_ns, const char *text)
{
    size_t length = 0;
    while (text[length] != '\0' && length + 4 < LINE_BYTES) {
        const size_t bytes = text_character(text + length);
        length += bytes > 0 ? bytes : 1;
    }
    node->last.at_ns = at_ns;
    (void)snprintf(node->last.text, LINE_BYTES, "%.*s", (int)length, text);
    if (names_role(text)) {
        node->named[node->named_count++ % KEPT_MAX] = node->last;
    }
}

static void on_change(struct role_node *node, int64_t at_ns)
{
    struct role_change *change = &node->changes[node->change_count++ % KEPT_MAX];
    const struct role_line *named = &node->named[(node->named_count + KEPT_MAX - 1) % KEPT_MAX];
    *change = (struct role_change){.at_ns = at_ns, .role = node->role};
    if (node->last.at_ns == at_ns) {
        change->line = node->last;
    } else if (at_ns - named->at_ns <= DELAY_NS_MAX) {
        change->line = *named;
    }
    /* A line explains one change only. */
    memset(node->named, 0, sizeof(node->named));
    node->last.text[0] = '\0';
}

static void on_record(struct trace_sink *sink, uint64_t, const struct trace_record *record,
                      const void *subject)
{
    struct role_lines *lines = (struct role_lines *)sink;
    const struct world *world = lines->world;
    if (record->kind == TRACE_FAULT) {
        lines->first_fault_ns = min_i64(lines->first_fault_ns, record->time_ns);
    }
    if (record->node >= world->node_count || record->time_ns > lines->focus->until_ns ||
        world->nodes[record->node].group->count == 1 ||
        node_set_has(&lines->focus->others, record->node)) {
        return;
    }
    struct role_node *node = &lines->nodes[record->node];
    const bool is_new = node->role != world->nodes[record->node].role;
    node->role = world->nodes[record->node].role;
    node->has_role = node->has_role || node->role != SQ_ROLE_NONE;
    if (record->time_ns < lines->first_fault_ns) {
        return;
    }
    if (is_new && node->role != SQ_ROLE_NONE) {
        on_change(node, record->time_ns);
    }
    /* squall's own lines about roles explain no change. */
    if (record->kind == TRACE_LOG && subject != NULL && record->word != TRACE_DETAIL &&
        record->extra != LOG_ROLE && record->extra != LOG_FAILOVER &&
        !failure_trace_is_check_line(world->spec, subject)) {
        on_line(node, record->time_ns, subject);
    }
}

void role_lines_begin(struct role_lines *lines, struct world *world, const struct focus *focus)
{
    *lines = (struct role_lines){.sink = {.on_record = on_record},
                                 .world = world,
                                 .focus = focus,
                                 .nodes = calloc(world->node_count, sizeof(*lines->nodes)),
                                 .first_fault_ns = INT64_MAX};
    ASSERT(lines->nodes != NULL);
    trace_sink_add(&world->trace, &lines->sink);
}

static void add_line(struct story *story, uint32_t who, const struct role_line *line,
                     enum story_relevance relevance)
{
    char text[LINE_BYTES + 8];
    if (line->text[0] != '\0') {
        (void)snprintf(text, sizeof(text), "log: %s", line->text);
        story_insert(
            story,
            &(struct story_event){
                .kind = STORY_NOTE, .who = who, .start_ns = line->at_ns, .relevance = relevance},
            text);
    }
}

/* The recorder has the change already, unless it precedes the operations of the violation. */
static void add_change(struct story *story, uint32_t who, const struct role_change *change)
{
    static const char *const texts[] = {"", "is now follower", "is now candidate", "is now leader"};
    add_line(story, who, &change->line, STORY_DETAIL);
    for (uint32_t i = 0; i < story->events.count; i++) {
        struct story_event *event = story_at(story, i);
        if (event->kind == STORY_NOTE && event->who == who && event->start_ns == change->at_ns &&
            event->value != SQ_ROLE_NONE) {
            event->is_pinned = true;
            return;
        }
    }
    if (change->role < ARRAY_COUNT(texts)) {
        story_insert(story,
                     &(struct story_event){.kind = STORY_NOTE,
                                           .who = who,
                                           .start_ns = change->at_ns,
                                           .relevance = change->role == SQ_ROLE_LEADER
                                                            ? STORY_CONTEXT
                                                            : STORY_DETAIL},
                     texts[change->role]);
    }
}

static void end(struct role_lines *lines, bool has_changes, struct story *story)
{
    uint32_t shown = 0;
    trace_sink_remove(&lines->world->trace, &lines->sink);
    for (uint32_t i = 0; i < lines->world->node_count && shown < NODES_MAX; i++) {
        const struct role_node *node = &lines->nodes[i];
        const uint32_t before = story->events.count;
        for (uint32_t k = 0; k < KEPT_MAX; k++) { /* from the oldest */
            const struct role_change *change = &node->changes[(node->change_count + k) % KEPT_MAX];
            if (!node->has_role) {
                const struct role_line *line = &node->named[(node->named_count + k) % KEPT_MAX];
                /* The recorder has a line that is a proof already. */
                const bool is_drawn =
                    k + 1 == KEPT_MAX &&
                    (i != lines->focus->node ||
                     focus_line_relevance(lines->focus, line->text) != STORY_PROOF);
                add_line(story, i, line, is_drawn ? STORY_CONTEXT : STORY_DETAIL);
            } else if (has_changes && change->line.text[0] != '\0') {
                add_change(story, i, change);
            }
        }
        shown += story->events.count > before ? 1 : 0;
    }
    free(lines->nodes);
}

void role_lines_end(struct role_lines *lines, struct story *story)
{
    end(lines, true, story);
}

void role_lines_end_unknown(struct role_lines *lines, struct story *story)
{
    end(lines, false, story);
}
