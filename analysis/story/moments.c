/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Converts between stories and rows. Row order is event order. The position of an event's end among
 * the rows follows from its time. The rows after an event say more about it, and have kinds of
 * their own, which older releases skip. */
#include "analysis/story/moments.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char lane_kind[] = "lane";
static const char rest_kind[] = "left-out";
static const char explanation_kind[] = "explanation";
static const char more_kind[] = "more";     /* continues the event's text */
static const char target_kind[] = "target"; /* of a fault; marked: it is the leader */
static const char proof_kind[] = "proof";   /* `who` is the place in a cycle, if there is one */
static const char detail_kind[] = "detail";

#define TEXT_ROWS_MAX 3

static struct result_moment *push(struct vec *moments, const char *kind)
{
    if (moments->count == RESULT_MOMENTS_MAX) {
        return NULL;
    }
    struct result_moment *moment = vec_push(moments);
    result_copy_text(moment->kind, sizeof(moment->kind), kind);
    return moment;
}

/* Copies the whole characters that fit, and returns the rest. The last row says if it is cut. */
static const char *fill_text(struct result_moment *moment, const char *text, bool is_last)
{
    static const char ellipsis[] = "\xe2\x80\xa6";
    size_t length = strlen(text);
    const bool is_cut = length >= sizeof(moment->text);
    if (is_cut) {
        length = sizeof(moment->text) - sizeof(ellipsis);
        while (length > 1 && ((unsigned char)text[length] & 0xc0) == 0x80) {
            length--;
        }
    }
    (void)snprintf(moment->text, sizeof(moment->text), "%.*s%s", (int)length, text,
                   is_cut && is_last ? ellipsis : "");
    return text + length;
}

/* Adds a row about an event, unless the rows must be saved for the `reserved` later events. */
static struct result_moment *push_about(struct vec *moments, const char *kind,
                                        const struct story_event *event, uint32_t reserved)
{
    struct result_moment *moment =
        moments->count + reserved < RESULT_MOMENTS_MAX ? push(moments, kind) : NULL;
    if (moment != NULL) {
        moment->start_ns = event->start_ns;
        moment->end_ns = event->start_ns;
    }
    return moment;
}

static void push_event(const struct story *story, uint32_t index, struct vec *moments)
{
    const struct story_event *event = story_at(story, index);
    const uint32_t later = story->events.count - index - 1;
    struct result_moment *moment = push(moments, story_kind_name(event->kind));
    if (moment == NULL) {
        return;
    }
    moment->start_ns = event->start_ns;
    moment->end_ns = event->end_ns;
    moment->is_marked = event->is_lost;
    result_copy_text(moment->who, sizeof(moment->who), story_lane_name(story, event->who));
    result_copy_text(moment->whom, sizeof(moment->whom), story_lane_name(story, event->whom));
    const char *rest = fill_text(moment, story_text(story, event), false);
    for (uint32_t row = 2; row <= TEXT_ROWS_MAX && *rest != '\0' &&
                           (moment = push_about(moments, more_kind, event, later)) != NULL;
         row++) {
        rest = fill_text(moment, rest, row == TEXT_ROWS_MAX);
    }
    for (uint32_t i = 0; i < event->target_count &&
                         (moment = push_about(moments, target_kind, event, later)) != NULL;
         i++) {
        result_copy_text(moment->who, sizeof(moment->who),
                         story_lane_name(story, event->targets[i]));
        moment->is_marked = event->hits_leader;
    }
    if (event->relevance != STORY_CONTEXT) {
        const char *kind = event->relevance == STORY_PROOF ? proof_kind : detail_kind;
        moment = push_about(moments, kind, event, later);
        if (moment != NULL && event->cycle_place > 0) {
            (void)snprintf(moment->who, sizeof(moment->who), "%u", event->cycle_place);
        }
    }
}

/* The lines of the preface are stored as marked lines of the explanation. */
static void push_explanation(const struct text *lines, bool is_preface, struct vec *moments)
{
    struct text line;
    text_init(&line);
    for (const char *rest = text_of(lines); text_next_line(&rest, &line);) {
        struct result_moment *moment = push(moments, explanation_kind);
        if (moment != NULL) {
            result_copy_text(moment->text, sizeof(moment->text), text_of(&line));
            moment->is_marked = is_preface;
        }
    }
    text_release(&line);
}

void moments_of(const struct story *story, struct vec *moments)
{
    for (uint32_t i = 0; i < story->lanes.count; i++) {
        const struct story_lane *lane = vec_at(&story->lanes, i);
        struct result_moment *moment = push(moments, lane_kind);
        if (moment != NULL) {
            result_copy_text(moment->who, sizeof(moment->who), lane->name);
            moment->is_marked = lane->is_client;
        }
    }
    for (uint32_t i = 0; i < STORY_KIND_COUNT; i++) {
        struct result_moment *moment = story->left_out[i] > 0 ? push(moments, rest_kind) : NULL;
        if (moment != NULL) {
            result_copy_text(moment->who, sizeof(moment->who), story_kind_name((enum story_kind)i));
            moment->start_ns = story->left_out[i];
        }
    }
    push_explanation(&story->preface, true, moments);
    push_explanation(&story->explanation, false, moments);
    for (uint32_t i = 0; i < story->events.count; i++) {
        push_event(story, i, moments);
    }
}

static uint32_t lane_of(struct story *story, const char *name)
{
    return name[0] == '\0' ? STORY_NOBODY : story_lane_of(story, name, false);
}

/* NULL: the row is not as it was written. */
static struct story_event *read_event(const struct result_moment *moment, enum story_kind kind,
                                      struct story *story)
{
    const uint32_t who = lane_of(story, moment->who);
    const uint32_t whom = lane_of(story, moment->whom);
    const bool is_drawn = kind == STORY_FAULT || kind == STORY_FINDING || who != STORY_NOBODY;
    if (!is_drawn || (kind == STORY_MESSAGE && whom == STORY_NOBODY)) {
        return NULL;
    }
    struct story_event *event = story_add(story, kind, who, moment->start_ns);
    if (event != NULL) {
        event->whom = whom;
        event->end_ns = moment->end_ns;
        event->is_lost = moment->is_marked;
        event->start_order = 2 * (uint64_t)story->events.count;
        story_set_text(story, event, moment->text);
    }
    return event;
}

static void read_about(const struct result_moment *moment, struct story_event *event,
                       struct story *story)
{
    if (strcmp(moment->kind, more_kind) == 0) {
        struct text whole;
        text_init(&whole);
        text_printf(&whole, "%s%s", story_text(story, event), moment->text);
        story_set_text(story, event, text_of(&whole));
        text_release(&whole);
    } else if (strcmp(moment->kind, target_kind) == 0 && event->target_count < STORY_TARGETS_MAX) {
        event->targets[event->target_count++] = story_lane_of(story, moment->who, false);
        event->hits_leader = moment->is_marked;
    } else if (strcmp(moment->kind, proof_kind) == 0) {
        event->relevance = STORY_PROOF;
        event->cycle_place = (uint32_t)strtoul(moment->who, NULL, 10);
    } else if (strcmp(moment->kind, detail_kind) == 0) {
        event->relevance = STORY_DETAIL;
    }
}

/* Among the events of the same instant what ends does so last, but before it is found wrong. */
static void place_ends(struct story *story)
{
    for (uint32_t i = 0; i < story->events.count; i++) {
        struct story_event *event = story_at(story, i);
        uint32_t last = i;
        while (last + 1 < story->events.count && story_at(story, last + 1)->kind != STORY_FINDING &&
               story_at(story, last + 1)->start_ns <= event->end_ns) {
            last++;
        }
        event->end_order =
            event->end_ns == STORY_OPEN ? UINT64_MAX : story_at(story, last)->start_order + 1;
    }
}

void moments_read(const struct vec *moments, struct story *story)
{
    struct story_event *last = NULL;
    story_clear(story);
    for (uint32_t i = 0; i < moments->count; i++) {
        const struct result_moment *moment = vec_at(moments, i);
        enum story_kind kind;
        if (strcmp(moment->kind, lane_kind) == 0) {
            story_add_lane(story, moment->who, moment->is_marked);
        } else if (strcmp(moment->kind, rest_kind) == 0) {
            if (story_kind_find(moment->who, &kind)) {
                story->left_out[kind] = (uint32_t)moment->start_ns;
            }
        } else if (strcmp(moment->kind, explanation_kind) == 0) {
            text_printf(moment->is_marked ? &story->preface : &story->explanation, "%s\n",
                        moment->text);
        } else if (story_kind_find(moment->kind, &kind)) {
            last = read_event(moment, kind, story);
        } else if (last != NULL) {
            read_about(moment, last, story);
        }
    }
    place_ends(story);
}
