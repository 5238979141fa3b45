/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/replay/replay_stories.h"

#include "reports/story/write_story.h"
#include "sim/base/units.h"
#include "sim/cli/cli.h"
#include "sim/cli/run_doubts.h"
#include "sim/worker/run/rerun.h"

#include <string.h>

uint32_t replay_stories_parse_reruns(struct argp_state *state, const char *text)
{
    return strcmp(text, "0") == 0 ? 0 : (uint32_t)parse_count(state, text, UINT16_MAX);
}

static void add_story(const struct seed_request *telling, const struct result_violation *violation,
                      struct cause_search search, const char *doubt, struct text *out)
{
    struct story story;
    story_init(&story);
    failure_trace_make(telling, violation, search, &story);
    story.withdrawn_by = doubt;
    text_printf(out, "  events %s the failure of %s:\n",
                failure_trace_is_command(telling->spec, violation->check) ? "before"
                                                                          : "that led to",
                violation->check);
    story_write_text(&story, out);
    story_release(&story);
    if (violation->other_order != 0) {
        struct run_spec other = *telling->spec;
        struct result_violation later = *violation; /* answers may come a little later there */
        other.delivery_order = violation->other_order - 1;
        later.event = RESULT_EVENT_NONE;
        later.time_ns += 10 * NS_PER_MS;
        story_init(&story);
        struct seed_request reordered = *telling;
        reordered.spec = &other;
        failure_trace_make(&reordered, &later, search, &story);
        text_printf(out, "  the same events in delivery order %llu (--order)\n",
                    (unsigned long long)other.delivery_order);
        story_write_text(&story, out);
        story_release(&story);
    }
}

void replay_stories_write(const struct seed_request *telling, const struct run_result *result,
                          struct replay_arguments *arguments, struct text *out)
{
    const struct result_violation *first = result_first_violation(result);
    const struct result_violation *seen = NULL;
    const char *doubt = first != NULL ? run_doubts_find(&telling->cell->spec, result) : NULL;
    struct cause_search search = {.reruns_max = arguments->reruns, .json = &arguments->disk_cause};
    struct story of_fault;
    struct text later;
    text_init(&later);
    for (uint32_t i = 0; i < result->violations.count && seen == NULL; i++) {
        const struct result_violation *violation = vec_at(&result->violations, i);
        seen = violation->operation_count > 0 && !violation->is_known ? violation : NULL;
    }
    if (seen != NULL && seen != first) {
        add_story(telling, seen, search, doubt, &later);
    }
    if (first != NULL) {
        if (later.length > 0 && failure_trace_is_command(telling->spec, first->check)) {
            rerun(telling);
        }
        story_init(&of_fault);
        search.faults = first->other_order == 0 ? &result->faults : NULL;
        search.fault_reruns_max = arguments->reruns;
        search.fault_json = &arguments->guilty_fault;
        search.fault_story = &of_fault;
        add_story(telling, first, search, doubt, out);
        of_fault.withdrawn_by = doubt;
        text_add(out, of_fault.events.count > 0 ? "  events around the guilty fault:\n" : "");
        story_write_text(&of_fault, out);
        story_release(&of_fault);
    }
    text_add(out, text_of(&later));
    text_release(&later);
}
