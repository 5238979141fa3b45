/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/replay/replay_thresholds.h"

#include "analysis/figures/crossing.h"
#include "reports/story/write_story.h"
#include "sim/base/json_writer.h"
#include "sim/worker/run/rerun.h"
#include "sim/worker/story/request_story.h"

#include <string.h>

#define STORIES_MAX 3

void replay_thresholds_list(const struct run_spec *spec, const struct run_result *result,
                            struct replay_arguments *arguments)
{
    static const struct text_escape escapes[] = {{'\n', " "}, {'\t', " "}, {0, NULL}};
    struct text *json = &arguments->crossed_json;
    struct text name;
    text_init(&name);
    text_clear(&arguments->crossed);
    text_clear(json);
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct spec_threshold *asked = &spec->thresholds[i];
        struct crossing_value observed;
        if (!crossing_is_in(asked, result, &observed)) {
            continue;
        }
        text_clear(&name);
        text_printf(&name, "%s: %s", asked->text, asked->expression);
        text_add(&arguments->crossed, "  CROSSED ");
        text_add_escaped(&arguments->crossed, text_of(&name), escapes);
        text_printf(&arguments->crossed, ", observed %s in this run\n", observed.text);
        text_add(json, json->length > 0 ? ",{" : "{");
        json_add_string(json, "name", text_of(&name));
        json_add_string(json, "observed", observed.text);
        text_add(json, "}");
    }
    text_release(&name);
}

static bool is_told(const struct spec_threshold *const *told, uint32_t count,
                    const struct spec_threshold *asked)
{
    uint32_t i = 0;
    while (i < count && !request_story_is_shared(told[i], asked)) {
        i++;
    }
    return i < count;
}

void replay_thresholds_write_stories(const struct seed_request *run,
                                     const struct run_result *result,
                                     const struct replay_arguments *arguments, struct text *out)
{
    const struct run_spec *spec = &run->cell->spec;
    const struct spec_threshold *told[STORIES_MAX] = {
        crossing_find(spec, result, arguments->threshold)};
    uint32_t count = told[0] != NULL ? 1 : 0;
    for (uint32_t i = 0; i < spec->threshold_count && count < STORIES_MAX; i++) {
        const struct spec_threshold *asked = &spec->thresholds[i];
        if (!is_told(told, count, asked) && crossing_is_in(asked, result, NULL)) {
            told[count++] = asked;
        }
    }
    struct text explained; /* different thresholds may select the same request */
    text_init(&explained);
    for (uint32_t i = 0; i < count; i++) {
        struct story story;
        if (i == 0) {
            rerun_unless_held(run, result->digest);
        } else {
            rerun(run); /* the previous story has used the world */
        }
        story_init(&story);
        request_story_of_threshold(run, result, told[i], &story);
        if (strstr(text_of(&explained), text_of(&story.explanation)) == NULL) {
            text_printf(out, "  an example for the threshold on %s:\n", told[i]->metric);
            story_write_text(&story, out);
            text_add(&explained, text_of(&story.explanation));
        }
        story_release(&story);
    }
    text_release(&explained);
}
