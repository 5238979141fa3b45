/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall trace: writes a run's events as a diagram, or as a file for external tools. */
#include "sim/cli/cli.h"
#include "sim/base/diagnostics.h"
#include "sim/cli/failure.h"
#include "sim/cli/replay/replay_stories.h"

#include "analysis/figures/crossing.h"
#include "reports/story/write_story.h"
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/cli/run_doubts.h"
#include "sim/worker/run/rerun.h"
#include "sim/worker/run/seed_run.h"
#include "sim/worker/story/request_story.h"
#include "sim/worker/story/recorder.h"

#include <string.h>

#define DRAWN_MAX 60 /* events of a window that a diagram shows */

static const char doc[] =
    "Runs one seed and writes a trace of its events.\v"
    "SCENARIO is a file or the name of an example. RESULTS is a results.sqlite, its directory, or "
    "the name of a scenario that was run.\n\n"
    "Without --window, the formats text, mermaid and svg show the events that led to the first "
    "violation, or to the violation of --check. They include the operations involved, their "
    "messages, the faults, and node crashes and restarts. A lost write also gets its cause on "
    "disk.\n\n"
    "The formats perfetto and shiviz contain all events. Open them at https://ui.perfetto.dev and "
    "https://bestchai.bitbucket.io/shiviz.\n\n"
    "Exit status: 0 on success; 3 if no check fails, so there is nothing to show.";

enum { KEY_TO = 256, KEY_WINDOW, KEY_RERUNS };

static const struct argp_option options[] = {
    {"to", KEY_TO, "FORMAT", 0, "text (default), mermaid, svg, perfetto or shiviz", 0},
    {"window", KEY_WINDOW, "FROM..TO", 0, "show all events in this time range, such as 30s..35s",
     0},
    {"reruns", KEY_RERUNS, "N", 0,
     "use at most N reruns to find a failure's guilty fault or its cause on disk (default: 24)", 0},
    {0},
};

enum form { FORM_TEXT, FORM_MERMAID, FORM_SVG, FORM_PERFETTO, FORM_SHIVIZ, FORM_COUNT };
static const char *const form_names[FORM_COUNT] = {"text", "mermaid", "svg", "perfetto", "shiviz"};

struct arguments {
    struct failure_options failure;
    enum form form;
    int64_t from_ns;
    int64_t until_ns;
    bool has_window;
    uint32_t reruns;
};

static void parse_form(struct argp_state *state, const char *text)
{
    struct arguments *arguments = state->input;
    uint32_t i = 0;
    while (i < FORM_COUNT && strcmp(form_names[i], text) != 0) {
        i++;
    }
    if (i == FORM_COUNT) {
        usage_error(state, MISTAKE_UNKNOWN_FORMAT,
                    "--to takes text, mermaid, svg, perfetto or shiviz, not '%s'", text);
    }
    arguments->form = (enum form)i;
}

static void parse_window(struct argp_state *state, const char *text)
{
    struct arguments *arguments = state->input;
    const char *dots = strstr(text, "..");
    char from[64];
    struct err err = {0};
    if (dots == NULL || dots - text >= (ptrdiff_t)sizeof(from)) {
        usage_error(state, MISTAKE_INVALID_VALUE,
                    "--window takes two times, as in 30s..35s, not '%s'", text);
        return;
    }
    (void)snprintf(from, sizeof(from), "%.*s", (int)(dots - text), text);
    if (!units_duration_like("30s", from, &arguments->from_ns, &err) ||
        !units_duration_like("35s", dots + 2, &arguments->until_ns, &err)) {
        usage_error(state, err_kind_or(&err, MISTAKE_INVALID_VALUE), "--window: %s", err.text);
    }
    if (arguments->until_ns < arguments->from_ns) {
        usage_error(state, MISTAKE_REVERSED_RANGE, "--window ends before it begins: '%s'", text);
    }
    arguments->has_window = true;
}

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case ARGP_KEY_INIT:
        state->child_inputs[0] = &arguments->failure;
        return 0;
    case KEY_TO:
        parse_form(state, argument);
        return 0;
    case KEY_WINDOW:
        parse_window(state, argument);
        return 0;
    case KEY_RERUNS:
        arguments->reruns = replay_stories_parse_reruns(state, argument);
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* --------------------------------------------------------------------------------- the story */

/* Records all events in the window. */
static void record(const struct seed_request *telling, const struct arguments *arguments,
                   struct story *story)
{
    struct world *world = telling->runner->world;
    struct recorder recorder;
    rerun_begin(telling);
    recorder_begin(&recorder, world, story, NULL);
    recorder.from_ns = arguments->from_ns;
    recorder.until_ns = arguments->until_ns;
    world_run(world, INT64_MAX, UINT64_MAX); /* the recorder ends it */
    recorder_end(&recorder, world);
    rerun_stop(telling);
}

/* Finds the events that led to the violation of --check, or else to the first violation.
 * Without one, the story is about a crossed threshold. Returns false if there is neither. */
static bool tell(const struct seed_request *telling, const struct arguments *arguments,
                 const char *threshold, struct story *story)
{
    struct run_result result;
    result_init(&result);
    seed_run(telling, (struct seed_options){.extent = SEED_FINAL}, &result);
    const struct result_violation *first = result_find_violation(&result, arguments->failure.check);
    const char *check = arguments->failure.check;
    const struct spec_threshold *crossed =
        crossing_find(telling->spec, &result, check != NULL ? check : threshold);
    if ((result.arms.count > 0 || result.is_suspect) && (first != NULL || crossed != NULL)) {
        rerun(telling); /* the other arms have replaced the run */
    }
    if (first != NULL) {
        failure_trace_make(telling, first,
                           (struct cause_search){.reruns_max = arguments->reruns,
                                                 .faults = &result.faults,
                                                 .fault_reruns_max = arguments->reruns},
                           story);
    } else if (crossed != NULL) {
        request_story_of_threshold(telling, &result, crossed, story);
    }
    story->withdrawn_by = run_doubts_report(telling->spec, &result);
    result_release(&result);
    return first != NULL || crossed != NULL;
}

static void write_form(const struct arguments *arguments, const struct story *story,
                       struct text *out)
{
    uint32_t events = 0;
    switch (arguments->form) {
    case FORM_TEXT:
        story_write_text(story, out);
        return;
    case FORM_MERMAID:
        story_write_mermaid(story, out);
        return;
    case FORM_SVG:
        story_write_svg(story, out);
        return;
    case FORM_PERFETTO:
        story_write_perfetto(story, out);
        return;
    case FORM_SHIVIZ:
        events = story_write_shiviz(story, out);
        if (events > STORY_SHIVIZ_MAX) {
            diagnostics_warn(MISTAKE_TRUNCATED_OUTPUT,
                             "showing the first %d of %u events; use --window to select others",
                             STORY_SHIVIZ_MAX, events);
        }
        return;
    case FORM_COUNT:
        break;
    }
    UNREACHABLE();
}

static int trace(const struct arguments *arguments, const struct failure *failure)
{
    const struct cell *cell = failure->cell;
    struct runner runner;
    struct story whole;
    struct story shown;
    struct text text;
    const bool is_drawn = arguments->form <= FORM_SVG;
    runner_init_watched(&runner, arguments->failure.sets, arguments->failure.set_count,
                        RUNNER_CLOCK_OFF);
    story_init(&whole);
    story_init(&shown);
    text_init(&text);
    const struct seed_request telling = runner_request(&runner, cell, failure->seed);
    int status = EXIT_HELD;
    if (!is_drawn || arguments->has_window) {
        record(&telling, arguments, &whole);
        story_choose(&whole, DRAWN_MAX, &shown);
    } else if (!tell(&telling, arguments, failure->threshold, &shown)) {
        diagnostics_warn(MISTAKE_NO_FAILURE,
                         "%s with seed 0x%llx; use --window 30s..35s to show all events in a time "
                         "range",
                         arguments->failure.check != NULL ? "that check does not fail"
                                                          : "no check fails",
                         (unsigned long long)failure->seed);
        status = EXIT_UNKNOWN;
    }
    if (status == EXIT_HELD) {
        write_form(arguments, is_drawn ? &shown : &whole, &text);
        status = failure_write(&arguments->failure, &text);
    }
    runner_release(&runner);
    story_release(&whole);
    story_release(&shown);
    text_release(&text);
    if (status == EXIT_UNKNOWN) {
        failure_explain_pass(failure, &arguments->failure);
    }
    return status;
}

int cmd_trace(int argc, char **argv)
{
    static const struct argp_child children[] = {{&failure_output_argp, 0, NULL, 0}, {0}};
    static const struct argp argp = {options, parse, "SCENARIO|RESULTS|BUNDLE", doc, children,
                                     NULL,    NULL};
    struct arguments arguments = {
        .failure = {.takes_any = true}, .until_ns = INT64_MAX, .reruns = FAILURE_TRACE_RERUNS};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    struct failure failure;
    int status = failure_open(&failure, &arguments.failure);
    if (status == EXIT_HELD) {
        status = trace(&arguments, &failure);
        failure_close(&failure);
    }
    return status;
}
