/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/story/relevance.h"

#define MESSAGES_MAX 6 /* delivered ones between nodes, which show how a write has spread */

static const struct story_event *find_finding(const struct story *story)
{
    for (uint32_t i = story->events.count; i-- > 0;) {
        if (story_at(story, i)->kind == STORY_FINDING) {
            return story_at(story, i);
        }
    }
    return NULL;
}

static bool is_internal(const struct story_event *event)
{
    return event->kind == STORY_MESSAGE && event->operation == STORY_NOBODY && !event->is_lost &&
           !event->is_pinned;
}

static bool is_proof(const struct story_event *event, const struct story_event *finding)
{
    const bool is_death = event->kind == STORY_LIFE && event->who == finding->who &&
                          event->start_ns == finding->start_ns;
    return event->is_lost && (is_death || event->kind == STORY_FAULT);
}

void relevance_complete(struct story *story)
{
    const struct story_event *finding = find_finding(story);
    bool has_operations = false;
    uint32_t messages = 0;
    for (uint32_t i = 0; i < story->events.count; i++) {
        const struct story_event *event = story_at(story, i);
        has_operations |= event->relevance == STORY_PROOF && event->operation != STORY_NOBODY;
        messages += is_internal(event) ? 1 : 0;
    }
    /* A part of a write's messages would suggest that the others were never sent. A violation
     * without operations follows from the last messages of its node. */
    uint32_t room = !has_operations || messages <= MESSAGES_MAX ? MESSAGES_MAX : 0;
    for (uint32_t i = story->events.count; finding != NULL && i-- > 0;) {
        struct story_event *event = story_at(story, i);
        const bool is_routine = (event->kind == STORY_OPERATION || event->kind == STORY_DISK) &&
                                event->weight == STORY_NEAR && !event->is_pinned;
        if (is_proof(event, finding)) {
            event->relevance = STORY_PROOF;
        } else if (is_routine || (is_internal(event) && room == 0)) {
            event->relevance = STORY_DETAIL;
        } else if (is_internal(event)) {
            room--;
        }
    }
}
