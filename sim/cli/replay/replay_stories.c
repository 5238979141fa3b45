/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/replay/replay_stories.h"

#include "reports/story/write_story.h"
#include "sim/base/units.h"
#include "sim/cli/cli.h"
#include "sim/cli/run_doubts.h"
#include "sim/worker/run/rerun.h"
#include "analysis/story/moments.h"
#include "sim/worker/story/guilt.h"
#include "sim/spec/program.h"
#include "sim/worker/story/symptom.h"

#include <string.h>
#include <stdlib.h>

uint32_t replay_stories_parse_reruns(struct argp_state *state, const char *text)
{
    return strcmp(text, "0") == 0 ? 0 : (uint32_t)parse_count(state, text, UINT16_MAX);
}

struct telling {
    const struct replay_stories *stories;
    const struct vec *stored; /* NULL: nothing is printed yet */
    const char *doubt;
    struct cause_search search;
    char damaged[STORY_NAME_SIZE]; /* the node whose disk a story is about, or "" */
};

static void flush(const struct telling *telling)
{
    if (telling->stored != NULL) {
        (void)fputs(text_of(telling->stories->out), stdout);
        (void)fflush(stdout);
        text_clear(telling->stories->out);
    }
}

/* Releases the story. */
static void write_story(struct telling *telling, struct story *story, struct text *out)
{
    for (uint32_t i = 0; i < story->events.count && telling->damaged[0] == '\0'; i++) {
        const struct story_event *event = story_at(story, i);
        if (event->kind == STORY_DISK && event->is_lost) {
            result_copy_text(telling->damaged, sizeof(telling->damaged),
                             story_lane_name(story, event->who));
        }
    }
    story->withdrawn_by = telling->doubt;
    story_write_text(story, out);
    story_release(story);
}

static void add_other_order(struct telling *telling, const struct result_violation *violation,
                            struct text *out)
{
    struct seed_request reordered = *telling->stories->run;
    struct run_spec other = *reordered.spec;
    struct result_violation later = *violation; /* answers may come a little later there */
    struct story story;
    other.delivery_order = violation->other_order - 1;
    later.event = RESULT_EVENT_NONE;
    later.time_ns += 10 * NS_PER_MS;
    reordered.spec = &other;
    story_init(&story);
    failure_trace_make(&reordered, &later, telling->search, &story);
    text_printf(out, "  the same events in delivery order %llu (--order)\n",
                (unsigned long long)other.delivery_order);
    write_story(telling, &story, out);
}

/* A campaign of programs finds the guilty fault of a command, except in an outage test. It confirms
 * no cause on disk, and stores no JSON of its search. */
static bool read_stored(const struct telling *telling, const struct result_violation *violation,
                        struct story *story)
{
    const struct replay_arguments *arguments = telling->stories->arguments;
    const struct run_spec *spec = telling->stories->run->spec;
    if (telling->stored == NULL || telling->stored->count == 0 || !spec_has_programs(spec) ||
        violation != result_first_violation(telling->stories->result) || arguments->json != NULL) {
        return false;
    }
    moments_read(telling->stored, story);
    const bool has_no_suspect = !symptom_is_possible(violation) ||
                                (violation->operation_count > 0 && story->explanation.length == 0);
    const bool is_complete =
        failure_trace_is_command(spec, violation->check) ? spec->outage == NULL : has_no_suspect;
    if (is_complete || arguments->reruns == 0) {
        return true;
    }
    story_release(story);
    story_init(story);
    return false;
}

/* True if the story has a cause, or its search has covered the faults. */
static bool add_story(struct telling *telling, const struct result_violation *violation,
                      struct text *out)
{
    const struct seed_request *run = telling->stories->run;
    const bool is_command = failure_trace_is_command(run->spec, violation->check);
    struct story story;
    story_init(&story);
    const bool has_cause = !read_stored(telling, violation, &story) &&
                           failure_trace_make(run, violation, telling->search, &story);
    text_printf(out, "  events %s the failure of %s:\n", is_command ? "before" : "that led to",
                violation->check);
    write_story(telling, &story, out);
    if (violation->other_order != 0) {
        add_other_order(telling, violation, out);
    }
    return has_cause || is_command;
}

static void add_guilty_fault(struct telling *telling, const struct result_violation *violation)
{
    struct text *out = telling->stories->out;
    struct story story;
    story_init(&story);
    failure_trace_blame(telling->stories->run, violation, telling->search, &story);
    text_add(out, story.events.count > 0 ? "  events around the guilty fault:\n" : "");
    write_story(telling, &story, out);
}

static bool is_output(const struct replay_arguments *arguments, const char *word)
{
    bool is_found = false;
    for (uint32_t i = 0; i < arguments->output_count; i++) {
        is_found |= arguments->outputs[i] == word;
    }
    return is_found;
}

/* The damaged files often show the failure without squall. The command stops early, so it must not
 * write the other outputs again. */
static void add_export_command(const struct telling *telling)
{
    const struct replay_arguments *arguments = telling->stories->arguments;
    char *words = NULL;
    size_t size = 0;
    if (telling->damaged[0] == '\0' || arguments->inspection.option != NULL ||
        arguments->is_bisecting || arguments->is_debugged) {
        return;
    }
    FILE *line = open_memstream(&words, &size);
    ASSERT(line != NULL);
    for (char **word = arguments->argv + 1; *word != NULL; word++) {
        if (!is_output(arguments, *word)) {
            (void)fputc(' ', line);
            print_quoted(line, *word);
        }
    }
    (void)fclose(line);
    text_printf(telling->stories->out,
                "  To export the files of %s:\n    squall replay%s --stop-before-failure --node %s "
                "--copy-files damaged-files\n",
                telling->damaged, words, telling->damaged);
    free(words);
}

static const struct result_violation *find_first_seen(const struct run_result *result)
{
    for (uint32_t i = 0; i < result->violations.count; i++) {
        const struct result_violation *violation = vec_at(&result->violations, i);
        if (violation->operation_count > 0 && !violation->is_known) {
            return violation;
        }
    }
    return NULL;
}

static void tell(const struct replay_stories *stories, const struct vec *stored)
{
    const struct seed_request *run = stories->run;
    const struct run_result *result = stories->result;
    const struct result_violation *first = result_first_violation(result);
    const struct result_violation *seen = find_first_seen(result);
    struct replay_arguments *arguments = stories->arguments;
    if (first == NULL) {
        return;
    }
    struct telling telling = {
        stories, stored, run_doubts_find(&run->cell->spec, result),
        .search = {.reruns_max = arguments->reruns, .json = &arguments->disk_cause}};
    struct text later;
    text_init(&later);
    if (seen != NULL && spec_has_programs(run->spec)) {
        guilt_name_concurrent(run->runner->world, seen, &result->faults, stories->out);
    }
    flush(&telling);
    if (result->faults.count > 1 && arguments->reruns > 0 && spec_has_programs(run->spec)) {
        (void)fputs("squall: reruns may now look for the cause. --reruns 0 skips them.\n", stderr);
    }
    if (seen != NULL && seen != first) {
        (void)add_story(&telling, seen, &later);
        if (failure_trace_is_command(run->spec, first->check)) {
            rerun(run);
        }
    }
    telling.search.faults = first->other_order == 0 ? &result->faults : NULL;
    telling.search.fault_reruns_max = arguments->reruns;
    telling.search.fault_json = &arguments->guilty_fault;
    if (!add_story(&telling, first, stories->out)) {
        flush(&telling);
        add_guilty_fault(&telling, first);
    }
    text_add(stories->out, text_of(&later));
    text_release(&later);
    add_export_command(&telling);
}

void replay_stories_write(const struct replay_stories *stories)
{
    tell(stories, NULL);
}

void replay_stories_print(const void *stories, const struct vec *stored)
{
    tell(stories, stored);
}
