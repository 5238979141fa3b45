/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Of the many pauses that a seed chooses, the story cannot know which one matters. It shows those
 * during the violation's operations, and claims no cause. */
#include "sim/worker/story/pause_story.h"

#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/worker/crash/stack_text.h"

#include <inttypes.h>
#include <string.h>

#define UNLISTED_MAX 3 /* pauses that are shown if the seed has chosen the places */
#define CALLERS_MAX  3

static bool lists_all_places(const struct run_spec *spec)
{
    bool is_listed = true;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        is_listed = is_listed && (!fault->has_pauses || fault->pause_place_count > 0);
    }
    return is_listed;
}

static bool is_near(const struct pause *pause, const struct world *world, const struct focus *focus)
{
    const int64_t end_ns = pause->time_ns + pause->length_ns;
    bool overlaps = focus->operation_count == 0 && end_ns >= focus->from_ns;
    for (uint32_t i = 0; i < focus->operation_count; i++) {
        const struct sq_operation *operation =
            vec_at(&world->history.operations, focus->operations[i]);
        overlaps =
            overlaps || (end_ns >= operation->invoked && pause->time_ns <= operation->completed);
    }
    return overlaps && !node_set_has(&focus->others, pause->node);
}

void pause_story_choose(struct pause_story *chosen, struct world *world, const struct focus *focus)
{
    *chosen = (struct pause_story){.is_listed = lists_all_places(world->spec)};
    const uint32_t most = chosen->is_listed ? PAUSES_NAMED : UNLISTED_MAX;
    for (const struct pause *pause = pauses_log(world)->latest; pause != NULL;
         pause = pause->earlier) {
        if (pause->time_ns > focus->until_ns) {
            continue;
        }
        chosen->total++;
        if (chosen->count < most && (chosen->is_listed || is_near(pause, world, focus))) {
            chosen->numbers[chosen->count++] = pause->number;
        }
    }
}

void pause_story_begin(const struct pause_story *chosen, struct world *world)
{
    if (chosen->count > 0) {
        memcpy(pauses_log(world)->named, chosen->numbers, sizeof(chosen->numbers));
    }
}

static void add_thread(const struct pause_thread *thread, struct text *out)
{
    text_printf(out, "thread %" PRId32 " (%s)", thread->tid, thread->name);
}

static void add_place(const struct pause *pause, struct text *out)
{
    const bool has_function = pause->frame_count > 0 && pause->frames[0].function[0] != '\0';
    const bool has_file = pause->place.file[0] != '\0';
    if (has_function) {
        text_add(out, " in ");
        stack_text_add_frame(&pause->frames[0], out);
    }
    if (has_file) {
        text_printf(out, "%s at %s+0x%" PRIx64, has_function ? "," : "", pause->place.file,
                    pause->place.offset);
    } else if (!has_function) {
        text_add(out, " at a lock");
    }
}

static void add_callers(const struct pause *pause, struct text *out)
{
    uint32_t count = 0;
    for (uint32_t i = 1; i < pause->frame_count && count < CALLERS_MAX; i++) {
        if (pause->frames[i].function[0] != '\0' && !pause->frames[i].is_library) {
            text_add(out, count++ == 0 ? "  It was called from " : ", from ");
            stack_text_add_frame(&pause->frames[i], out);
        }
    }
    text_add(out, count > 0 ? ".\n" : "");
}

static void add_others(const struct pause *pause, struct text *out)
{
    if (!pause->has_ended || pause->other_count == 0) {
        text_add(out, pause->has_ended ? "  No other thread of the node made a system call.\n"
                                       : "  It had not continued before the failure or a crash.\n");
        return;
    }
    text_add(out, "  Meanwhile ");
    for (uint32_t i = 0; i < pause->other_count && i < PAUSES_OTHERS; i++) {
        text_add(out, i == 0 ? "" : i + 1 < pause->other_count ? ", " : " and ");
        add_thread(&pause->others[i], out);
    }
    if (pause->other_count > PAUSES_OTHERS) {
        text_printf(out, " and %" PRIu32 " more", pause->other_count - PAUSES_OTHERS);
    }
    text_printf(out, " made %" PRIu64 " system call%s.\n", pause->calls,
                pause->calls == 1 ? "" : "s");
}

static void add_pause(const struct pause *pause, const struct world *world, struct story *story)
{
    struct text *out = &story->explanation;
    struct text words;
    char instant[UNITS_BYTES];
    text_init(&words);
    add_thread(&pause->thread, &words);
    story_add_span(&words, " pauses for ", pause->length_ns);
    add_place(pause, &words);
    story_insert(
        story,
        &(struct story_event){.kind = STORY_NOTE, .who = pause->node, .start_ns = pause->time_ns},
        text_of(&words));
    text_printf(out, "Pause %" PRIu32 ", on %s at %s: %s.\n", pause->number,
                world->nodes[pause->node].env.name,
                units_format_instant(pause->time_ns, instant, sizeof(instant)), text_of(&words));
    add_callers(pause, out);
    add_others(pause, out);
    text_release(&words);
}

void pause_story_end(const struct pause_story *chosen, struct world *world, struct story *story)
{
    struct text *out = &story->explanation;
    if (chosen->total == 0) {
        return;
    }
    text_printf(out, "Pauses inside computation (%" PRIu32 " of %" PRIu32 " shown):\n",
                chosen->count, chosen->total);
    for (uint32_t i = chosen->count; i-- > 0;) {
        const struct pause *pause = pauses_find(world, chosen->numbers[i]);
        if (pause != NULL) {
            add_pause(pause, world, story);
        }
    }
    text_add(out,
             chosen->is_listed ? "" : "squall shrink finds the pauses that the failure needs.\n");
    if (chosen->count > 0) {
        text_printf(out, "To stop in one, replay with --gdb --pause %" PRIu32 ".\n",
                    chosen->numbers[0]);
    }
}
