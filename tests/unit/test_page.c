/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Sections of the page, each written by itself from values made here. */
#include "tests/unit/harness.h"
#include "tests/unit/snapshot.h"

#include "analysis/outcome/reach.h"
#include "reports/html/page.h"
#include "sim/base/base.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

/* A page with an empty results file behind it. */
struct stage {
    struct report_data data;
    struct plot_context context;
    struct page page;
};

static void stage_open(struct stage *stage)
{
    *stage = (struct stage){.data = {.scenario = "s", .yaml = "squall: 2\n"}};
    stage->data.results = results_open(":memory:", RESULTS_APPEND, NULL);
    CHECK(stage->data.results != NULL);
    arena_init(&stage->data.arena);
    vec_init(&stage->context.figures, sizeof(struct plot_figure), 64);
    stage->context.data = &stage->data;
    stage->page = (struct page){
        .context = &stage->context, .data = &stage->data, .arena = &stage->data.arena};
    text_init(&stage->page.text);
}

static void stage_close(struct stage *stage)
{
    text_release(&stage->page.text);
    vec_release(&stage->context.figures);
    arena_release(&stage->data.arena);
    CHECK(results_close(stage->data.results, NULL));
}

static const char *page_of(const struct stage *stage)
{
    return text_of(&stage->page.text);
}

static bool shows(const struct stage *stage, const char *data)
{
    return snapshot_has_excerpt(page_of(stage), data);
}

static void add_timeline(struct stage *stage, const char *name, const struct report_run *run)
{
    struct plot_figure *figure = vec_push(&stage->context.figures);
    *figure = (struct plot_figure){
        .section = PLOT_OF_RUN, .name = name, .title = name, .caption = "", .run = run};
}

TEST(page, opens_with_a_run_that_did_not_pass)
{
    static const struct report_run runs[] = {
        {.verdict = "pass"}, {.verdict = "fail"}, {.verdict = "error"}};
    static const char *const names[] = {"first", "second", "third"};
    struct stage stage;
    stage_open(&stage);
    for (uint32_t i = 0; i < ARRAY_COUNT(runs); i++) {
        add_timeline(&stage, names[i], &runs[i]);
    }
    CHECK(section_clients(&stage.page, NULL));
    CHECK(shows(&stage, "id=\"plot-second\""));
    CHECK(!shows(&stage, "id=\"plot-first\""));
    text_clear(&stage.page.text);
    CHECK(section_timelines(&stage.page, NULL));
    CHECK_EXCERPT(page_of(&stage), "<summary> ... 2 ... </summary>");
    CHECK(shows(&stage, "id=\"plot-first\""));
    CHECK(!shows(&stage, "id=\"plot-second\""));
    CHECK(shows(&stage, "id=\"plot-third\""));
    stage_close(&stage);
}

TEST(page, opens_with_the_first_run_when_all_passed)
{
    static const struct report_run run = {.verdict = "pass"};
    struct stage stage;
    stage_open(&stage);
    CHECK(section_clients(&stage.page, NULL));
    CHECK_TEXT(text_of(&stage.page.text), "");
    add_timeline(&stage, "first", &run);
    add_timeline(&stage, "second", &run);
    CHECK(section_clients(&stage.page, NULL));
    CHECK(shows(&stage, "id=\"plot-first\""));
    stage_close(&stage);
}

TEST(page, leaves_timelines_of_an_experiment_to_it)
{
    static const struct report_run run = {.verdict = "pass"};
    struct stage stage;
    stage_open(&stage);
    stage.page.has_experiment = true;
    add_timeline(&stage, "first", &run);
    CHECK(section_clients(&stage.page, NULL));
    CHECK(section_timelines(&stage.page, NULL));
    CHECK_TEXT(text_of(&stage.page.text), "");
    stage_close(&stage);
}

/* ------------------------------------------------------------------------------- the outcome */

#define HOSTILE "<script>x</script>&\"'\x1b[31m"

/* Two cells; the first claim holds in both, the second has `status` in both. */
struct judged {
    struct outcome_cell cells[2];
    struct outcome_claim claims[4];
    struct outcome outcome;
};

static void judge(struct judged *judged, int status)
{
    *judged = (struct judged){
        .cells = {{.label = "nodes=3", .status = status}, {.label = "nodes=5", .status = status}}};
    for (uint32_t i = 0; i < ARRAY_COUNT(judged->claims); i++) {
        const bool is_second = i >= 2;
        judged->claims[i] = (struct outcome_claim){
            .kind = is_second && status == EXIT_THRESHOLD ? OUTCOME_THRESHOLD : OUTCOME_CHECK,
            .cell = i % 2,
            .name = is_second ? "recovers" : "linearizable",
            .observed = is_second ? "seen so" : "held in 20 runs",
            .status = is_second ? status : EXIT_HELD,
            .message = "",
            .replay = "",
        };
    }
    judged->outcome = (struct outcome){
        .scenario = "s",
        .summary = "",
        .answer = {.headline = "The answer.",
                   .notes = "",
                   .text = "The answer.",
                   .cell = OUTCOME_WHOLE,
                   .remark = ""},
        .seeds = "1..20",
        .unanswered = "",
        .conflicts = "",
        .gone = "",
        .explored = "",
        .status = status,
        .cells = judged->cells,
        .cell_count = 2,
        .claims = judged->claims,
        .claim_count = ARRAY_COUNT(judged->claims),
        .runs = 40,
        .boots = 40,
    };
}

TEST(page, says_what_the_exit_status_says)
{
    static const struct {
        int status;
        const char *word;
        const char *box;
        const char *line;
    } rows[] = {
        {EXIT_HELD, "\xe2\x9c\x93 PASS", "outcome good", ""},
        {EXIT_CHECK_FAILED, "\xe2\x9c\x97 FAIL", "outcome bad", "\xe2\x9c\x97 <b>recovers</b>"},
        {EXIT_UNKNOWN, "? UNKNOWN", "outcome open", "? <b>recovers</b>"},
        {EXIT_NONDETERMINISM, "\xe2\x9c\x97 ", "outcome bad", "\xe2\x9c\x97 <b>recovers</b>"},
        {EXIT_INTERNAL, "\xe2\x9c\x97 ", "outcome bad", "\xe2\x9c\x97 <b>recovers</b>"},
        {EXIT_THRESHOLD, "\xe2\x9c\x97 ", "outcome bad", "\xe2\x9c\x97 <b>recovers</b>"},
        {EXIT_INTERRUPTED, "? ", "outcome open", "<b>recovers</b>"},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        struct stage stage;
        struct judged judged;
        char status[32];
        stage_open(&stage);
        judge(&judged, rows[i].status);
        stage.page.outcome = &judged.outcome;
        CHECK(section_finding(&stage.page, NULL) && section_tested(&stage.page, NULL));
        snprintf(status, sizeof(status), "<small> ... %d</small>", rows[i].status);
        CHECK(shows(&stage, status));
        CHECK(shows(&stage, exit_word(rows[i].status)));
        CHECK(shows(&stage, rows[i].word));
        CHECK(shows(&stage, rows[i].box));
        CHECK(shows(&stage, rows[i].line));
        CHECK(!shows(&stage, "<b>linearizable"));
        CHECK_EQUAL(shows(&stage, "nodes=3 ... 1 ... <"), rows[i].status != EXIT_HELD);
        CHECK(shows(&stage, "1..20 ... 2 ... 40"));
        stage_close(&stage);
    }
}

TEST(page, says_what_is_missing_and_what_was_expected)
{
    struct stage stage;
    struct judged judged;
    stage_open(&stage);
    judge(&judged, EXIT_HELD);
    judged.claims[2].is_expected = true;
    judged.claims[3].is_expected = true;
    judged.outcome.missing = 1234;
    judged.outcome.failing = 3;
    stage.page.outcome = &judged.outcome;
    stage.page.scenario = canonical_read(
        &stage.data.arena, "expect:\n  verdicts:\n    stable: [all]\n  share: 100%\n");
    CHECK(section_finding(&stage.page, NULL) && section_tested(&stage.page, NULL));
    CHECK_EXCERPT(page_of(&stage), "1..20 ... 3 ... <b>1\xe2\x80\xaf"
                                   "234 ... </b>");
    CHECK_EXCERPT(page_of(&stage), "\xe2\x9c\x93 <b>recovers</b>: seen so, ... <");
    CHECK(shows(&stage, "<code>verdicts: stable: [all]; share: 100%</code>"));
    CHECK_EXCERPT(page_of(&stage), "</b> ... : 2 ... </p>");
    stage_close(&stage);
}

TEST(page, shows_texts_of_users_as_texts)
{
    struct stage stage;
    struct judged judged;
    struct outcome_check check = {.topic = "always", .name = HOSTILE, .runs = 2, .violated = 1};
    struct outcome_failure failure = {.reason = HOSTILE, .message = HOSTILE, .replay = HOSTILE};
    stage_open(&stage);
    judge(&judged, EXIT_CHECK_FAILED);
    judged.cells[0].label = HOSTILE;
    judged.claims[2].name = HOSTILE;
    judged.claims[2].observed = HOSTILE;
    judged.cells[1].name = judged.cells[1].plain_name = HOSTILE;
    judged.outcome.seeds = HOSTILE;
    judged.outcome.summary = HOSTILE;
    judged.outcome.answer.headline = HOSTILE;
    judged.outcome.answer.remark = HOSTILE;
    judged.outcome.checks = &check;
    judged.outcome.check_count = 1;
    judged.outcome.failures = &failure;
    judged.outcome.failure_count = 1;
    stage.page.outcome = &judged.outcome;
    stage.page.has_runs = true;
    CHECK(section_finding(&stage.page, NULL) && section_tested(&stage.page, NULL));
    CHECK(section_checks(&stage.page, NULL));
    CHECK(section_cells(&stage.page, NULL));
    CHECK(shows(&stage, "&lt;script&gt;x&lt;/script&gt;&amp;&quot;&#39;"));
    CHECK(!shows(&stage, "<script"));
    CHECK(!shows(&stage, "\x1b"));
    stage_close(&stage);
}

TEST(page, heads_an_expected_or_known_failure_with_the_failure)
{
    for (uint32_t is_known = 0; is_known < 2; is_known++) {
        struct stage stage;
        struct judged judged;
        stage_open(&stage);
        judge(&judged, EXIT_HELD);
        judged.outcome.answer.headline = "Jobs were lost.";
        judged.outcome.answer.rows[TOPIC_KNOWN_BUGS] = is_known ? "queue" : NULL;
        judged.outcome.has_expected_failure = !is_known;
        stage.page.outcome = &judged.outcome;
        CHECK(section_finding(&stage.page, NULL));
        CHECK(shows(&stage, "<div class=\"outcome bad\"><p class=\"finding\">Jobs were lost.</p>"));
        CHECK(!shows(&stage, "PASS"));
        stage_close(&stage);
    }
}

TEST(page, shows_the_warning_about_a_weak_pass_above_the_folds)
{
    struct stage stage;
    struct judged judged;
    const struct outcome_reach reach = {.warning = "<weak>"};
    stage_open(&stage);
    judge(&judged, EXIT_HELD);
    judged.outcome.reach = &reach;
    stage.page.outcome = &judged.outcome;
    CHECK(section_caveats(&stage.page, NULL));
    CHECK(shows(&stage, "&lt;weak&gt;"));
    stage_close(&stage);
}

TEST(page, tells_real_code_from_models)
{
    static const struct software_item programs[] = {
        {.name = "sh", .package = "dash", .version = "0.5.12-2"},
        {.name = "store", .package = "store", .version = "1:2.4.10-3+b1", .is_main = true}};
    struct stage stage;
    struct judged judged;
    stage_open(&stage);
    judge(&judged, EXIT_HELD);
    judged.outcome.software.programs = (struct software_list){programs, ARRAY_COUNT(programs)};
    stage.page.outcome = &judged.outcome;
    stage.data.models = "{\"process\": \"any program\", \"raft\": \"libraft 0.15.0\", \"<own>\": "
                        "\"1\", \"primary-backup\": \"1, sqlite 3.40.1\"}";
    stage.page.scenario = canonical_read(
        &stage.data.arena, "system: {groups: [{model: ./own.so}, {model: raft}]}\n"
                           "sweep: {system.groups.b.model: [raft, primary-backup]}\n");
    CHECK(section_real_code(&stage.page, NULL));
    CHECK(
        shows(&stage, "</b> store 2.4.10, libraft 0.15.0, ... &lt;own&gt; ... sqlite 3.40.1. <b>"));
    CHECK_EXCERPT(page_of(&stage), "</b> &#39;raft&#39; ... primary-backup ... </p>");
    text_clear(&stage.page.text);
    judged.outcome.is_estimate = true;
    CHECK(section_real_code(&stage.page, NULL));
    CHECK(!shows(&stage, "libraft"));
    stage_close(&stage);
}

TEST(page, counts_failures_exactly_and_names_cells)
{
    struct stage stage;
    struct judged judged;
    struct outcome_check check = {
        .topic = "always", .name = "safe", .runs = 20, .violated = 13, .comparisons = 5047};
    stage_open(&stage);
    judge(&judged, EXIT_CHECK_FAILED);
    judged.cells[0] = (struct outcome_cell){.label = "arguments=#1:n1",
                                            .name = "always",
                                            .plain_name = "always",
                                            .runs = 20,
                                            .boots = 20,
                                            .pass = 8,
                                            .fail = 12,
                                            .offered = 21945};
    judged.outcome.checks = &check;
    judged.outcome.check_count = 1;
    judged.outcome.explored = "10^388 different runs";
    stage.page.outcome = &judged.outcome;
    stage.page.has_runs = true;
    CHECK(section_checks(&stage.page, NULL));
    CHECK(section_cells(&stage.page, NULL));
    CHECK_EXCERPT(page_of(&stage), "> ... 13 ... 20 ... <");
    CHECK_EXCERPT(page_of(&stage), "> ... 12 ... 20 ... <");
    CHECK(shows(&stage, ">5\xe2\x80\xaf"
                        "047<"));
    CHECK(shows(&stage, ">21\xe2\x80\xaf"
                        "945<"));
    CHECK(shows(&stage, ">always (arguments=#1:n1)<"));
    CHECK(shows(&stage, "</summary><p>10^388 different runs.</p></details>"));
    stage_close(&stage);
}

/* ------------------------------------------------------------------------------------ tables */

TEST(page, leaves_out_tables_without_rows)
{
    struct stage stage;
    stage_open(&stage);
    table_begin(&stage.page, "<h2>Empty</h2>", "a|#b");
    CHECK(!table_end(&stage.page));
    CHECK_TEXT(text_of(&stage.page.text), "");
    table_begin(&stage.page, "<h2>One</h2>", "a|#b||d");
    table_row_begin(&stage.page);
    table_field(&stage.page, "", "x");
    table_number(&stage.page, 12345);
    table_field(&stage.page, "", "y");
    table_field(&stage.page, "name", "z");
    table_row_end(&stage.page);
    CHECK(table_end(&stage.page));
    CHECK(shows(&stage, "<h2>One</h2>"));
    CHECK(shows(&stage, "<th class=\"n\">b</th>"));
    CHECK(shows(&stage, "<td data-head=\"a\">x</td>"));
    CHECK(shows(&stage, "<td class=\"n\" data-head=\"b\">12\xe2\x80\xaf"
                        "345</td>"));
    CHECK(shows(&stage, "<td>y</td><td class=\"name\" data-head=\"d\">z</td>"));
    stage_close(&stage);
}

/* ----------------------------------------------------------------------------------- numbers */

TEST(page, rounds_numbers_as_people_read_them)
{
    struct arena arena;
    arena_init(&arena);
    CHECK_TEXT(number_grouped(&arena, -1234567), "-1\xe2\x80\xaf"
                                                 "234\xe2\x80\xaf"
                                                 "567");
    CHECK_TEXT(number_about(&arena, 999), "999");
    CHECK_TEXT(number_about(&arena, 12345), "12\xe2\x80\xaf"
                                            "300");
    CHECK_TEXT(number_about(&arena, 99960), "100\xe2\x80\xaf"
                                            "000");
    CHECK_TEXT(number_about(&arena, -12345), "-12\xe2\x80\xaf"
                                             "300");
    CHECK_TEXT(number_percent(&arena, 0.99931), "99.93%");
    CHECK_TEXT(number_percent(&arena, 1), "100%");
    CHECK_TEXT(number_percent(&arena, NAN), DASH);
    CHECK_TEXT(number_seconds(&arena, 1.2345), "1.2 s");
    CHECK_TEXT(number_seconds(&arena, 2.04), "2 s");
    CHECK_TEXT(number_seconds(&arena, 83.6), "84 s");
    CHECK_TEXT(number_seconds(&arena, 0.0153), "15 ms");
    CHECK_TEXT(number_seconds(&arena, 0), "0 s");
    CHECK_TEXT(number_seconds(&arena, NAN), DASH);
    CHECK_TEXT(number_rate(&arena, 1234.5), "1\xe2\x80\xaf"
                                            "230/s");
    CHECK_TEXT(number_short(&arena, 0.026321), "0.0263");
    CHECK_TEXT(number_short(&arena, 7745.16), "7\xe2\x80\xaf"
                                              "750");
    CHECK_TEXT(number_short(&arena, NAN), DASH);
    CHECK_TEXT(number_rate(&arena, 0.25), "0.25/s");
    CHECK_TEXT(number_rate(&arena, INFINITY), DASH);
    arena_release(&arena);
}

/* ------------------------------------------------------------------------------- the verdicts */

static struct outcome_cell cell_of(const char *label, const char *because, int64_t stable,
                                   int64_t metastable)
{
    struct outcome_cell cell = {.label = label, .because = because, .stuck = {.value = NAN}};
    cell.arms.verdicts[OUTCOME_STABLE] = stable;
    cell.arms.verdicts[OUTCOME_METASTABLE] = metastable;
    return cell;
}

TEST(page, colours_the_verdicts_of_a_sweep_beside_what_decides_them)
{
    struct outcome_cell cells[] = {
        cell_of("preset=a store=<one>", "rule of a", 4, 0),
        cell_of("preset=a store=two", "rule of a", 4, 0),
        cell_of("preset=b store=<one>", "rule of b", 1, 3),
        cell_of("preset=b store=two", "it & it", 4, 0),
    };
    struct outcome outcome = {.cells = cells, .cell_count = 4};
    struct stage stage;
    stage_open(&stage);
    stage.data.has_arms = true;
    stage.page.outcome = &outcome;
    CHECK(section_metastability(&stage.page, NULL));
    CHECK(shows(&stage, "<th>preset</th><th>&lt;one&gt;</th><th>two</th><th>reason</th>"));
    CHECK(shows(&stage, "<td class=\"name\">a</td>"));
    CHECK(shows(&stage, "#a9dec9 0% 100%)\">stable</td><td class=\"long\">rule of a</td>"));
    CHECK(shows(&stage, "#a9dec9 0% 25%,#f0a070 25% 100%)\">stable 1, metastable 3</td>"));
    CHECK(shows(&stage, "<b>&lt;one&gt;</b>: rule of b<br><b>two</b>: it &amp; it</td>"));
    CHECK_SNAPSHOT(page_of(&stage)); /* the legend has only the verdicts that occur */
    text_clear(&stage.page.text);
    outcome.cell_count = 2; /* a single row is no table */
    CHECK(section_metastability(&stage.page, NULL));
    CHECK(!shows(&stage, "<th>reason"));
    CHECK(shows(&stage, "preset=a store=two"));
    stage_close(&stage);
}
