/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report section: runs that did not pass, and known bugs, each with a description and a replay
 * command. Failures come from the outcome. An experiment has no outcome, so its failures are read
 * from the results file. */
#include "reports/html/page.h"

#include "analysis/outcome/findings.h"
#include "analysis/tables/outages.h"
#include "analysis/story/moments.h"
#include "reports/html/figures_draw.h"
#include "reports/html/svg.h"
#include "reports/story/write_story.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#define FAILURES_OPEN 5 /* the others are in a fold */

static const char known_heading[] =
    "<h2 id=\"known\">Known bugs</h2>\n"
    "<p>The scenario lists these violations under <code>knownDefects</code>, so they do not fail a "
    "run. Each command replays the shortest affected run.</p>\n";

/* The column of cells is there when there is more than one. */
static bool has_cells(const struct page *page)
{
    return page->data->cell_count > 1;
}

static void begin(struct page *page, const char *before)
{
    table_begin(page, before,
                has_cells(page) ? "reason|configuration|#time|details and replay command"
                                : "reason|#time|details and replay command");
}

/* Adds the failure and the command that reproduces it. */
static void add_command(struct page *page, const char *message, const char *command)
{
    table_field_begin(page, "long");
    html_escape(&page->text, message);
    text_add(&page->text, *message == '\0' ? "<code class=\"run\">" : "<br><code class=\"run\">");
    html_escape(&page->text, command);
    text_add(&page->text, "</code>");
    table_field_end(page);
}

static void add_failure(struct page *page, const char *label, const struct outcome_failure *failure)
{
    table_row_begin(page);
    table_field(page, failure->standing.kind == STANDING_HOLDS ? "no" : "",
                standing_marked(page->arena, failure->reason, failure->standing));
    if (has_cells(page)) {
        table_field(page, "", page_label(label));
    }
    table_field(page, "n", number_seconds(page->arena, failure->at_s));
    add_command(page,
                failure->filesystem == NULL ? failure->message
                                            : arena_printf(page->arena, "%s (%s)", failure->message,
                                                           failure->filesystem_text),
                failure->replay);
    table_row_end(page);
}

/* The lines that follow a heading keep their breaks. */
static void add_explanation(struct text *text, const struct text *lines)
{
    struct text line;
    bool has_heading = false;
    const char *before = "<p class=\"cause\">";
    text_init(&line);
    for (const char *rest = text_of(lines); text_next_line(&rest, &line);) {
        text_add(text, before);
        html_escape(text, text_of(&line));
        has_heading = has_heading || (line.length > 0 && line.data[line.length - 1] == ':');
        before = has_heading ? "<br>" : " ";
    }
    text_add(text, lines->length > 0 ? "</p>\n" : "");
    text_release(&line);
}

/* The diagram as an SVG element. Its title names the run, and `has_figures` puts the figures of all
 * configurations above that. */
static const char *draw_story(struct page *page, const struct story *story, enum story_form form,
                              const char *title, bool has_figures)
{
    const uint32_t width = story_width(form);
    struct text body;
    struct text whole;
    text_init(&body);
    text_init(&whole);
    uint32_t top = has_figures ? figures_draw(page->context, width, &body) : 0;
    if (top > 0) {
        text_printf(&body, "<path class=\"lane\" d=\"M0 %uH%u\"/>\n", top, width);
        top += 10;
    }
    top += 6 + 17 * svg_label_wrap(&body,
                                   (struct svg_label){"title", title, 0, top + 14, 14, width}, 17);
    text_printf(&body, "<g transform=\"translate(0 %u)\">\n", top);
    top += story_draw(story, form, &body);
    svg_begin(&whole, &(struct svg_frame){"story", STORY_LABEL, width, top});
    text_printf(&whole, "%s</g></svg>\n", text_of(&body));
    text_release(&body);
    return text_finish(&whole, page->arena);
}

/* True if the story ends in the check's bare name. Other stories quote their own run, which may be
 * a shortened one. */
static bool lacks_message(const struct story *story, const struct outcome_failure *failure)
{
    bool is_bare = false;
    for (uint32_t i = 0; i < story->events.count; i++) {
        const struct story_event *event = story_at(story, i);
        is_bare |=
            event->kind == STORY_FINDING && strcmp(story_text(story, event), failure->reason) == 0;
    }
    return is_bare && story->preface.length == 0;
}

/* Adds the events before the failure, if the campaign stored them. */
static void add_story(struct page *page, const struct outcome_failure *failure, bool has_figures)
{
    struct text *text = &page->text;
    struct story story;
    if (failure->moments == NULL) {
        return;
    }
    story_init(&story);
    moments_read(failure->moments, &story);
    story.withdrawn_by = failure->standing.doubt;
    story.message = lacks_message(&story, failure) ? failure->message : NULL;
    const char *title =
        arena_printf(page->arena, "Events before the failure of %s (%s%sseed 0x%" PRIx64 ")",
                     standing_marked(page->arena, failure->reason, failure->standing),
                     has_cells(page) ? page_name(page, &page->outcome->cells[failure->cell]) : "",
                     has_cells(page) ? ", " : "", failure->seed);
    const struct first_picture picture = {
        .diagram = draw_story(page, &story, STORY_WIDE, title, has_figures),
        .phone = draw_story(page, &story, STORY_NARROW, title, has_figures)};
    page_note_picture(page, picture);
    text_printf(text,
                "<figure><div class=\"wide\">%s</div><div class=\"narrow\">%s</div><figcaption>",
                picture.diagram, picture.phone);
    html_escape(text, story.message == NULL ? failure->message : "");
    add_explanation(text, &story.preface);
    add_explanation(text, &story.explanation);
    text_add(text, "</figcaption></figure>\n");
    story_release(&story);
}

/* An outage test and a failed recovery open with their charts. */
const struct outcome_failure *page_lead_failure(const struct page *page)
{
    const struct outcome *outcome = page->outcome;
    const struct outcome_failure *lead = outcome->answer.failure;
    const bool has_story = lead != NULL && lead->moments != NULL &&
                           outcome->answer.question == OUTCOME_ASKS_CORRECTNESS &&
                           outcome_table_of(outcome, &outages_table)->row_count == 0;
    return has_story ? lead : NULL;
}

void page_lead_story(struct page *page)
{
    text_add(&page->text, "<section id=\"story\">");
    add_story(page, page_lead_failure(page), page->lead == NULL);
    page->has_figures |= page->lead == NULL && figures_are_whole(page->context);
    text_add(&page->text, "</section>\n");
    page->has_story = true;
}

static void add_failures(struct page *page)
{
    const struct outcome *outcome = page->outcome;
    begin(page, "<h2 id=\"failing\">Runs that did not pass</h2>\n");
    page->table.open = FAILURES_OPEN;
    for (uint32_t i = 0; i < outcome->failure_count; i++) {
        const struct outcome_failure *failure = &outcome->failures[i];
        add_failure(page, page_name(page, &outcome->cells[failure->cell]), failure);
    }
    if (!table_end(page)) {
        return;
    }
    if (outcome->failing > outcome->failure_count) {
        text_printf(&page->text,
                    "<p>The %u shortest of %s runs are shown. The view <code>v_failure</code> of "
                    "the results file has all of them.</p>\n",
                    outcome->failure_count, number_grouped(page->arena, outcome->failing));
    }
    text_add(
        &page->text,
        "<p>Each command reproduces its run exactly and prints the events that led to the failure. "
        "That list also has the events that a diagram omits. For a diagram, replace "
        "<code>replay</code> with <code>trace --to svg</code>.</p>\n");
}

/* label, reason, message, at_s, command */
static bool on_failing(void *context, const struct results_row *row)
{
    const struct results_value *values = row->values;
    const struct outcome_failure failure = {
        .reason = values[1].text,
        .message = values[2].text,
        .at_s = values[3].type == RESULTS_NULL ? NAN : values[3].real,
        .replay = values[4].text,
    };
    add_failure(context, values[0].text, &failure);
    return true;
}

static bool ask_failures(struct page *page, struct err *err)
{
    static const char sql[] =
        "SELECT c.label, r.reason, coalesce(v.message, ''), v.sim_ns / 1e9, coalesce(p.command, "
        "'squall replay ' || s.name) || ' --seed ' || r.seed FROM run r JOIN cell c USING(cell_id) "
        "JOIN scenario s USING(scenario_id) LEFT JOIN cell_replay p USING(cell_id) LEFT JOIN "
        "violation v ON v.run_id = r.run_id AND v.ord = 0 WHERE r.verdict <> 'pass' AND r.cell_id "
        "IN %s ORDER BY r.events, r.seed LIMIT 50";
    begin(page, "<h2 id=\"failing\">Runs that did not pass, shortest first</h2>\n");
    const bool is_fine = page_ask(page, sql, on_failing, err);
    table_end(page);
    return is_fine;
}

/* invariant, runs, message, command */
static bool on_known(void *context, const struct results_row *row)
{
    const struct results_value *values = row->values;
    struct page *page = context;
    table_row_begin(page);
    table_field(page, "name", values[0].text);
    table_number(page, values[1].integer);
    add_command(page, values[2].text, values[3].text);
    table_row_end(page);
    return true;
}

static bool add_known(struct page *page, struct err *err)
{
    static const char sql[] =
        "SELECT v.invariant, count(DISTINCT v.run_id), v.message, coalesce(p.command, 'squall "
        "replay ' || s.name) || ' --seed ' || r.seed, min(r.events) FROM violation v JOIN run r "
        "USING(run_id) JOIN cell c USING(cell_id) JOIN scenario s USING(scenario_id) LEFT JOIN "
        "cell_replay p USING(cell_id) WHERE v.known = 1 AND r.cell_id IN %s GROUP BY v.invariant "
        "ORDER BY 2 DESC, 1";
    table_begin(page, known_heading, "check|#runs|details and replay command");
    const bool is_fine = page_ask(page, sql, on_known, err);
    table_end(page);
    return is_fine;
}

static void add_findings(struct page *page, bool is_accepted, const char *before)
{
    const struct outcome_findings *findings = page->outcome->findings;
    table_begin(page, before, "signature|#runs|#as first failure|details and replay command");
    for (uint32_t i = 0; findings != NULL && findings->is_informative && i < findings->count; i++) {
        const struct outcome_finding *finding = &findings->items[i];
        const struct outcome_failure *example = &finding->example;
        if (finding->is_accepted != is_accepted) {
            continue;
        }
        table_row_begin(page);
        table_field(page, is_accepted || example->standing.kind != STANDING_HOLDS ? "" : "no",
                    standing_marked(page->arena, finding->signature, example->standing));
        table_number(page, finding->runs);
        table_number(page, finding->first_in);
        const char *remark = is_accepted
                                 ? arena_printf(page->arena, "known bug: %s", finding->reason)
                                 : finding->conditions;
        add_command(page,
                    remark[0] == '\0'
                        ? example->message
                        : arena_printf(page->arena, "%s (%s)", example->message, remark),
                    example->replay);
        table_row_end(page);
    }
    table_end(page);
    const bool has_advice = is_accepted && findings != NULL && findings->may_be_fixed;
    for (uint32_t i = 0; has_advice && i < findings->unmatched_count; i++) {
        text_add(&page->text, "<p>No run showed the known bug <code>");
        html_escape(&page->text, findings->unmatched[i]);
        text_add(&page->text,
                 "</code>. If it is fixed, remove it from <code>knownDefects</code>.</p>\n");
    }
}

/* The run with the worst value of each crossed threshold. */
static void add_crossings(struct page *page)
{
    const struct outcome *outcome = page->outcome;
    uint32_t count = 0;
    table_begin(page, "<h2 id=\"crossings\">Worst runs of the crossed thresholds</h2>\n",
                has_cells(page) ? "threshold|configuration|replay command"
                                : "threshold|replay command");
    for (uint32_t i = 0; i < outcome->claim_count && count < OUTCOME_FAILURES_MAX; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (outcome_is_crossing(claim)) {
            table_row_begin(page);
            table_field(page, "no", claim->name);
            if (has_cells(page)) {
                table_field(page, "", page_name(page, &outcome->cells[claim->cell]));
            }
            add_command(page, "", claim->replay);
            table_row_end(page);
            count++;
        }
    }
    table_end(page);
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_failure example = outcome_example_of(&outcome->claims[i]);
        add_story(page, &example, false);
    }
}

bool section_failures(struct page *page, struct err *err)
{
    if (page->outcome == NULL) {
        return ask_failures(page, err) && add_known(page, err);
    }
    add_findings(page, false,
                 "<h2 id=\"findings\">Failures by cause</h2>\n<p>Failures with the same signature "
                 "probably have the same cause. A failure that is never the first in its run may "
                 "be a consequence of another one. Each command replays the shortest run in which "
                 "the failure came first, if there is such a run.</p>\n");
    add_failures(page);
    for (uint32_t i = 0; i < page->outcome->failure_count; i++) {
        if (!page->has_story || !outcome_is_lead(page->outcome, &page->outcome->failures[i])) {
            add_story(page, &page->outcome->failures[i], false);
        }
    }
    add_crossings(page);
    add_findings(page, true, known_heading);
    return true;
}
