/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "reports/formats.h"
#include "reports/outputs.h"
#include "reports/text/recovery_summary.h"
#include "sim/base/base.h"
#include "tests/unit/harness.h"
#include "tests/unit/snapshot.h"

#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

/* Texts that mean something to one of the formats, or are none. */
#define HOSTILE                                                                                    \
    "a\"b'c<d>&e ]]> ::error::%0A # SKIP | `x` \\ \n...\n```\x01\x1b[31m\xff\xef\xbf\xbe\xc3\xa9"

/* An outcome of one cell, whose second claim has this status; the first one holds. */
struct made {
    struct outcome_cell cells[1];
    struct outcome_claim claims[2];
    struct outcome_failure failures[1];
    struct outcome outcome;
};

static struct outcome_claim claim_of(const char *name, int status)
{
    return (struct outcome_claim){
        .kind = OUTCOME_CHECK,
        .name = name,
        .topic = "always",
        .observed = status == EXIT_HELD ? "held in 20 runs" : "violated in 3 of 20 runs",
        .value = NAN,
        .status = status,
        .line = 12,
        .message = status == EXIT_HELD ? "" : "n1 lost a write",
        .replay = status == EXIT_HELD ? "" : "squall replay a.yaml --seed 0x0000000000000002",
    };
}

static void make(struct made *made, int status)
{
    *made = (struct made){
        .cells = {{.id = -7222222222222222222,
                   .label = "nodes=5",
                   .name = "nodes=5",
                   .plain_name = "nodes=5",
                   .status = status,
                   .runs = 20,
                   .recovery_s = NAN,
                   .recovery_s_max = 1.5,
                   .success = {0.1, NAN, INFINITY, false}}},
        .claims = {claim_of("linearizable", EXIT_HELD), claim_of("no-lost-acked-write", status)},
        .failures = {{.seed = 2,
                      .verdict = "fail",
                      .reason = "linearizable",
                      .message = "",
                      .replay = "squall replay a.yaml --seed 0x0000000000000002",
                      .struck = "",
                      .at_s = NAN}},
    };
    made->outcome = (struct outcome){
        .scenario = "retry-storm",
        .gone = "2 processes",
        .file = "a.yaml",
        .answer = {.headline = "Writes were lost.",
                   .text = "Writes were lost.",
                   .cell = OUTCOME_WHOLE,
                   .remark = ""},
        .summary = "",
        .description = "",
        .seeds = "1..20",
        .digest = "0123456789abcdef",
        .status = status,
        .cells = made->cells,
        .cell_count = 1,
        .claims = made->claims,
        .claim_count = 2,
        .failures = made->failures,
        .failure_count = status == EXIT_HELD ? 0 : 1,
        .runs = 20,
    };
}

/* What a format writes of one outcome; to be released. */
static struct text document(const char *format, const struct outcome *outcomes, uint32_t count)
{
    struct text text;
    text_init(&text);
    format_add(format_find(format, NULL), outcomes, count, &text);
    return text;
}

static bool has(const struct text *text, const char *part)
{
    return strstr(text_of(text), part) != NULL;
}

static uint32_t count_of(const struct text *text, const char *part)
{
    uint32_t count = 0;
    for (const char *at = strstr(text_of(text), part); at != NULL; at = strstr(at + 1, part)) {
        count++;
    }
    return count;
}

/* Writes json, junit and tap to files, and asks Debian's readers of them for differences. */
static void check_readers(const struct outcome *outcomes, uint32_t count)
{
    static const char *const names[] = {"json", "junit", "tap"};
    char folder[] = "/tmp/squall-formats-XXXXXX";
    REQUIRE(mkdtemp(folder) != NULL);
    const char *paths[3];
    char arguments[3][64];
    char command[256];
    struct outputs outputs = {0};
    struct err err = {0};
    for (uint32_t i = 0; i < 3; i++) {
        snprintf(arguments[i], sizeof(arguments[i]), "%s=%s/a.%s", names[i], folder, names[i]);
        paths[i] = strchr(arguments[i], '=') + 1;
        CHECK(outputs_add(&outputs, arguments[i], &err));
    }
    CHECK(outputs_open(&outputs, &err));
    CHECK(outputs_write(&outputs, outcomes, count, &err));
    outputs_release(&outputs);
    CHECK_TEXT(err.text, "");
    snprintf(command, sizeof(command), "/usr/bin/python3 tests/formats/formats.py %s %s %s",
             paths[0], paths[1], paths[2]);
    CHECK_EQUAL(system(command), 0);
    for (uint32_t i = 0; i < 3; i++) {
        unlink(paths[i]);
    }
    CHECK_EQUAL(rmdir(folder), 0);
}

TEST(formats, are_found_by_name)
{
    struct err err = {0};
    CHECK_TEXT(format_at(0)->name, "text");
    CHECK(format_at(0)->write == NULL);
    CHECK(format_find("junit", &err)->write == junit_write);
    CHECK(format_find("junitt", &err) == NULL);
    CHECK_EQUAL(err.code, ERR_INPUT);
    CHECK_SNAPSHOT(err.text, "'junitt' ... 'junit'");
    CHECK(format_find("sarif", &err) == NULL);
    CHECK_SNAPSHOT(err.text, "'sarif'", "text, json, junit, tap, tap13, github, markdown");
}

TEST(formats, every_exit_status_is_shown_by_every_format)
{
    static const struct {
        int status;
        const char *junit;
        const char *github;
    } rows[] = {
        {EXIT_HELD, "failures=\"0\" errors=\"0\" skipped=\"0\"", ""},
        {EXIT_CHECK_FAILED, "failures=\"1\" errors=\"0\" skipped=\"0\"", "::error "},
        {EXIT_THRESHOLD, "failures=\"1\" errors=\"0\" skipped=\"0\"", "::error "},
        {EXIT_UNKNOWN, "failures=\"0\" errors=\"1\" skipped=\"0\"", "::warning "},
        {EXIT_NONDETERMINISM, "failures=\"0\" errors=\"1\" skipped=\"0\"", "::error "},
        {EXIT_INTERNAL, "failures=\"0\" errors=\"1\" skipped=\"0\"", "::error "},
        {EXIT_INTERRUPTED, "failures=\"0\" errors=\"1\" skipped=\"0\"", "::error "},
    };
    struct made made[ARRAY_COUNT(rows)];
    struct outcome outcomes[ARRAY_COUNT(rows)];
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        make(&made[i], rows[i].status);
        outcomes[i] = made[i].outcome;
        char status[32];
        snprintf(status, sizeof(status), "{\"format\":1,\"status\":%d,", rows[i].status);
        struct text json = document("json", &outcomes[i], 1);
        struct text junit = document("junit", &outcomes[i], 1);
        struct text tap = document("tap", &outcomes[i], 1);
        struct text github = document("github", &outcomes[i], 1);
        struct text markdown = document("markdown", &outcomes[i], 1);
        CHECK(has(&json, status));
        CHECK(has(&junit, rows[i].junit));
        CHECK_EQUAL(count_of(&tap, "not ok"), rows[i].status == EXIT_HELD ? 0 : 2);
        CHECK(strncmp(text_of(&github), rows[i].github, strlen(rows[i].github)) == 0);
        CHECK_EQUAL(count_of(&github, "\n"), rows[i].status == EXIT_HELD ? 0 : 1);
        CHECK(has(&markdown, "\n\n2 processes"));
        CHECK(has(&markdown, exit_word(rows[i].status)));
        CHECK_EQUAL(has(&markdown, "squall replay"), rows[i].status != EXIT_HELD);
        text_release(&json);
        text_release(&junit);
        text_release(&tap);
        text_release(&github);
        text_release(&markdown);
    }
    check_readers(outcomes, ARRAY_COUNT(rows));
}

/* The campaign was interrupted, or a results file could not be written, after all was judged. */
TEST(formats, a_status_that_no_claim_has_is_shown_all_the_same)
{
    struct made made;
    make(&made, EXIT_HELD);
    made.outcome.status = EXIT_INTERNAL;
    struct text junit = document("junit", &made.outcome, 1);
    CHECK(has(&junit, "tests=\"3\" failures=\"0\" errors=\"1\""));
    CHECK(has(&junit, "ERROR (exit 5)"));
    text_release(&junit);
    CHECK_EQUAL(made.outcome.claim_count, 2);
}

/* The only claim of the outcome is reported as skipped or as not passed. */
static void check_not_passed(const struct outcome *outcome)
{
    const bool is_skipped = outcome->status == EXIT_HELD;
    struct text junit = document("junit", outcome, 1);
    struct text tap = document("tap", outcome, 1);
    struct text tap13 = document("tap13", outcome, 1);
    CHECK_EQUAL(count_of(&junit, "<testcase"), 1);
    CHECK_EQUAL(count_of(&junit, is_skipped ? "<skipped" : "<error"), 1);
    CHECK(has(&tap, is_skipped ? " # SKIP " : "    not ok 1"));
    CHECK(has(&tap13, is_skipped ? " # SKIP " : "\nnot ok 1"));
    text_release(&junit);
    text_release(&tap);
    text_release(&tap13);
}

TEST(formats, an_undecided_claim_of_any_kind_is_never_a_passed_test)
{
    enum { OPEN = 1, IDLE = 2, UNKNOWN = 4, EXPECTED = 8, WAYS = 16 };
    for (uint32_t kind = 0; kind < OUTCOME_KIND_COUNT; kind++) {
        for (uint32_t way = 0; way < WAYS; way++) {
            struct made made;
            make(&made, (way & UNKNOWN) != 0 ? EXIT_UNKNOWN : EXIT_HELD);
            made.outcome.claims = &made.claims[1];
            made.outcome.claim_count = 1;
            made.claims[1].kind = (enum outcome_kind)kind;
            made.claims[1].is_open = (way & OPEN) != 0;
            made.claims[1].is_idle = (way & IDLE) != 0;
            made.claims[1].is_expected = (way & EXPECTED) != 0;
            if ((way & (OPEN | IDLE | UNKNOWN)) != 0) {
                check_not_passed(&made.outcome);
            }
        }
    }
}

TEST(formats, what_was_not_judged_is_no_pass)
{
    struct made made;
    make(&made, EXIT_HELD);
    made.claims[1].is_open = true;
    struct text junit = document("junit", &made.outcome, 1);
    struct text tap = document("tap", &made.outcome, 1);
    CHECK(has(&junit, "skipped=\"1\""));
    CHECK(has(&tap, "# SKIP held in 20 runs"));
    text_release(&junit);
    text_release(&tap);
    made.outcome.cell_count = 0;
    made.outcome.claim_count = 0;
    made.outcome.runs = 0;
    junit = document("junit", &made.outcome, 1);
    tap = document("tap", &made.outcome, 1);
    struct text markdown = document("markdown", &made.outcome, 1);
    CHECK(has(&junit, "tests=\"1\" failures=\"0\" errors=\"0\" skipped=\"1\""));
    CHECK_EQUAL(count_of(&tap, "# SKIP "), 2);
    CHECK(!has(&markdown, "PASS"));
    text_release(&junit);
    text_release(&tap);
    text_release(&markdown);
    check_readers(&made.outcome, 1);
}

TEST(formats, any_text_stays_a_text)
{
    struct made made;
    make(&made, EXIT_CHECK_FAILED);
    made.outcome.scenario = HOSTILE;
    made.outcome.file = HOSTILE;
    made.outcome.seeds = HOSTILE;
    made.cells[0].label = HOSTILE;
    made.claims[1].name = HOSTILE;
    made.claims[1].observed = HOSTILE;
    made.claims[1].message = HOSTILE;
    made.claims[1].replay = HOSTILE;
    check_readers(&made.outcome, 1);
    struct text github = document("github", &made.outcome, 1);
    CHECK_EQUAL(count_of(&github, "\n"), 1);
    CHECK(has(&github, "title=a\"b'c<d>&e ]]> %3A%3Aerror%3A%3A%250A # SKIP"));
    CHECK(!has(&github, "\x1b"));
    text_release(&github);
    struct text markdown = document("markdown", &made.outcome, 1);
    CHECK(!has(&markdown, "<d>") && !has(&markdown, "`") && !has(&markdown, "\x1b"));
    CHECK(has(&markdown, "<code>a\"b'c&lt;d&gt;&amp;e &#93;&#93;&gt; &#58;&#58;error"));
    text_release(&markdown);
}

TEST(formats, numbers_are_exact_or_null)
{
    struct made made;
    make(&made, EXIT_CHECK_FAILED);
    struct text json = document("json", &made.outcome, 1);
    CHECK(has(&json, "\"id\":\"-7222222222222222222\""));
    CHECK(has(&json, "\"success\":{\"value\":0.1,\"low\":null,\"high\":null,\"bound\":false}"));
    CHECK(has(&json, "\"recovery_s\":null,\"recovery_s_max\":1.5"));
    CHECK(has(&json, "\"seed\":\"0x0000000000000002\""));
    text_release(&json);
}

TEST(formats, github_gets_ten_annotations_and_a_path_of_the_checkout)
{
    char workspace[4096];
    struct made made;
    make(&made, EXIT_CHECK_FAILED);
    struct outcome_claim claims[25];
    for (uint32_t i = 0; i < 25; i++) {
        claims[i] = claim_of("linearizable", i < 12 ? EXIT_CHECK_FAILED : EXIT_UNKNOWN);
    }
    made.outcome.claims = claims;
    made.outcome.claim_count = 22;
    made.outcome.file = "tests/unit/../unit/test_formats.c";
    REQUIRE(getcwd(workspace, sizeof(workspace)) != NULL);
    setenv("GITHUB_WORKSPACE", workspace, 1);
    struct text github = document("github", &made.outcome, 1);
    unsetenv("GITHUB_WORKSPACE");
    CHECK_EQUAL(count_of(&github, "::error "), 10);
    CHECK_EXCERPT(text_of(&github), "::error title=squall:: ... 3");
    CHECK_EQUAL(count_of(&github, "::warning file=tests/unit/test_formats.c,line=12,"), 10);
    text_release(&github);
}

/* Ten thousand cells with two claims each, all of which fail. */
LONG_TEST(formats, large_campaigns_are_written_whole_but_for_the_summary)
{
    enum { CELLS = 10000, CLAIMS = 20000 };
    struct made made;
    make(&made, EXIT_CHECK_FAILED);
    static struct outcome_cell cells[CELLS];
    static struct outcome_claim claims[CLAIMS];
    for (uint32_t i = 0; i < CLAIMS; i++) {
        cells[i / 2] = made.cells[0];
        claims[i] = made.claims[1];
        claims[i].cell = i / 2;
    }
    made.outcome.cells = cells;
    made.outcome.cell_count = CELLS;
    made.outcome.claims = claims;
    made.outcome.claim_count = CLAIMS;
    struct text junit = document("junit", &made.outcome, 1);
    struct text json = document("json", &made.outcome, 1);
    struct text markdown = document("markdown", &made.outcome, 1);
    CHECK_EQUAL(count_of(&junit, "<testcase "), CLAIMS);
    CHECK_EQUAL(count_of(&json, "\"kind\":"), CLAIMS);
    CHECK(markdown.length <= 1048576);
    const char *last_row = strrchr(text_of(&markdown), '|');
    REQUIRE(last_row != NULL);
    CHECK(strtol(last_row + 1, NULL, 10) > 0); /* the number of omitted rows */
    text_release(&junit);
    text_release(&json);
    text_release(&markdown);
}

/* --------------------------------------------------------------------------- outputs */

static void check_refused(const char *first, const char *second, const char *expected)
{
    struct outputs outputs = {0};
    struct err err = {0};
    CHECK(first == NULL || outputs_add(&outputs, first, &err));
    CHECK(!outputs_add(&outputs, second, &err));
    CHECK_EQUAL(err.code, ERR_INPUT);
    CHECK_SNAPSHOT(err.text, expected);
}

static void check_recovery(const struct recovery_summary *recovery, const char *expected)
{
    struct text text;
    text_init(&text);
    recovery_summary_add(&text, recovery);
    CHECK_SNAPSHOT(text_of(&text), expected);
    text_release(&text);
}

TEST(formats, runs_that_never_recover_are_told_with_those_that_do)
{
    check_recovery(&(struct recovery_summary){3, 0, 0, "2.10s", NULL}, "2.10s");
    check_recovery(&(struct recovery_summary){0, 3, 0, "nan", NULL}, "3 ... 3");
    check_recovery(&(struct recovery_summary){0, 3, 0, "nan", "95s"}, "3 ... 3 ... 95s");
    check_recovery(&(struct recovery_summary){2, 1, 0, "2.10s", NULL}, "1 ... 3 ... 2.10s");
    check_recovery(&(struct recovery_summary){2, 1, 4, "2.10s", NULL}, "1 ... 3 ... 2.10s ... 4");
    check_recovery(&(struct recovery_summary){0, 0, 4, "nan", NULL}, "");
    check_recovery(&(struct recovery_summary){0, 0, 0, "nan", NULL}, "-");
}

TEST(formats, the_summary_of_a_job_and_programs_count_what_never_recovers)
{
    struct made made;
    make(&made, EXIT_HELD);
    made.cells[0].struck = 3;
    made.cells[0].recovered = 1;
    made.cells[0].recovery_s = 2.1;
    struct text text = document("markdown", &made.outcome, 1);
    CHECK_EXCERPT(text_of(&text), "2 ... 3 ... 2.1 s ... |");
    text_release(&text);
    text = document("json", &made.outcome, 1);
    CHECK(has(&text, "\"never_recovered\":2") || has(&text, "\"never_recovered\": 2"));
    text_release(&text);
}

TEST(formats, places_are_refused_that_cannot_be)
{
    check_refused(NULL, "jsn=a", "'jsn' ... 'json'");
    check_refused(NULL, "json=", "'json=' ... json=FILE");
    check_refused("text", "json=-", "json=FILE");
    check_refused("tap=a", "json=a", "'a'");
    check_refused("text", "text=a", "");
}

TEST(formats, text_is_printed_unless_another_format_is)
{
    struct outputs outputs = {0};
    struct err err = {0};
    CHECK(outputs_open(&outputs, &err));
    CHECK(outputs.text == stdout);
    outputs_release(&outputs);
    CHECK(outputs_add(&outputs, "junit=/dev/null", &err));
    CHECK(outputs_open(&outputs, &err));
    CHECK(outputs.text == stdout);
    outputs_release(&outputs);
    CHECK(outputs_add(&outputs, "json", &err));
    CHECK(outputs_open(&outputs, &err));
    CHECK(outputs.text != NULL && outputs.text != stdout);
    outputs_release(&outputs);
}

TEST(formats, files_are_whole_or_as_they_were)
{
    char folder[] = "/tmp/squall-formats-XXXXXX";
    REQUIRE(mkdtemp(folder) != NULL);
    char argument[96];
    struct stat status;
    struct outputs outputs = {0};
    struct err err = {0};
    struct made made;
    make(&made, EXIT_HELD);
    snprintf(argument, sizeof(argument), "json=%s/a", folder);
    CHECK(outputs_add(&outputs, argument, &err) && outputs_open(&outputs, &err));
    CHECK(stat(argument + 5, &status) != 0);
    outputs_release(&outputs);
    CHECK(stat(argument + 5, &status) != 0);
    CHECK(outputs_add(&outputs, argument, &err) && outputs_open(&outputs, &err));
    CHECK(outputs_write(&outputs, &made.outcome, 1, &err));
    outputs_release(&outputs);
    CHECK(stat(argument + 5, &status) == 0);
    CHECK_EQUAL(unlink(argument + 5) + rmdir(folder), 0);
}

TEST(formats, errors_of_writing_are_errors_of_the_system)
{
    struct outputs outputs = {0};
    struct err err = {0};
    struct made made;
    make(&made, EXIT_HELD);
    CHECK(outputs_add(&outputs, "json=/no/such/folder/a", &err));
    CHECK(!outputs_open(&outputs, &err));
    CHECK_EQUAL(err.code, ERR_SYSTEM);
    CHECK_SNAPSHOT(err.text, "'/no/such/folder/a'", strerror(ENOENT));
    outputs_release(&outputs);
    CHECK(outputs_add(&outputs, "json=/dev/full", &err));
    CHECK(outputs_open(&outputs, &err));
    CHECK(!outputs_write(&outputs, &made.outcome, 1, &err));
    CHECK_SNAPSHOT(err.text, "'/dev/full'", strerror(ENOSPC));
    outputs_release(&outputs);
}

TEST(formats, github_gets_a_summary_by_itself)
{
    char path[] = "/tmp/squall-summary-XXXXXX";
    const int file = mkstemp(path);
    REQUIRE(file >= 0 && write(file, "before\n", 7) == 7);
    close(file);
    struct outputs outputs = {0};
    struct err err = {0};
    struct made made;
    make(&made, EXIT_HELD);
    setenv("GITHUB_ACTIONS", "true", 1);
    setenv("GITHUB_STEP_SUMMARY", path, 1);
    CHECK(outputs_add(&outputs, "json=/dev/null", &err) && outputs_open(&outputs, &err));
    CHECK(outputs_write(&outputs, &made.outcome, 1, &err));
    outputs_release(&outputs);
    unsetenv("GITHUB_ACTIONS");
    unsetenv("GITHUB_STEP_SUMMARY");
    char text[64] = "";
    FILE *summary = fopen(path, "re");
    REQUIRE(summary != NULL);
    CHECK(fread(text, 1, sizeof(text) - 1, summary) > 0);
    fclose(summary);
    CHECK(strncmp(text, "before\n### retry-storm: PASS\n", 29) == 0);
    unlink(path);
}
