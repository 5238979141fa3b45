/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall explain: describes a key or a scenario, searches for a word, prints reference pages, and
 * estimates the number of possible runs. */
#include "sim/cli/cli.h"

#include "analysis/evaluate/evaluate.h"
#include "analysis/outcome/outcome.h"
#include "analysis/results/freeze.h"
#include "analysis/theory/exploration.h"
#include "sim/base/base.h"
#include "sim/campaign/open.h"
#include "sim/campaign/stored.h"
#include "sim/cli/help/doubts.h"
#include "sim/cli/help/reference.h"
#include "sim/cli/help/search.h"
#include "sim/cli/terminal.h"
#include "sim/input/schema.h"
#include "sim/worker/run/runner.h"

#include <argp.h>
#include <string.h>
#include <unistd.h>

static const char doc[] =
    "Describes a scenario key, a model, a retry preset, a file system or a scenario. Any other "
    "WORD is searched, with its synonyms, in keys, faults, checks, metrics, models, options, "
    "presets, commands and example scenarios.\v"
    "On a terminal, the answer fits one screen. With --all, or in a pipe, it is complete. The exit "
    "status is 2 if nothing matches.\n\n"
    "Examples:\n"
    "  squall explain                 the most common keys\n"
    "  squall explain client.retry    a key and its subkeys\n"
    "  squall explain split brain     the best matches of a term\n"
    "  squall explain hello-raft      the description of a scenario\n"
    "  squall explain model.raft      a model's options and signals\n"
    "  squall explain file-limit      a cause of UNKNOWN\n"
    "  squall explain preset          the values of client.retry.preset\n"
    "  squall explain preset.envoy    one preset's settings and source\n"
    "  squall explain filesystem      what each file system keeps in a crash\n"
    "  squall explain runs            how the number of possible runs grows\n"
    "  squall explain runs out/x      that number for stored results";

enum { KEY_MANUAL = 256, KEY_PAGE };

static const struct argp_option options[] = {
    {"all", 'a', NULL, 0, "print every subkey or match in full", 0},
    {"markdown", 'm', NULL, 0, "print the reference of the scenario format as Markdown", 0},
    {"manual", KEY_MANUAL, NULL, 0, "print the manual page squall-scenario(5)", 0},
    {"page", KEY_PAGE, "NAME", 0, "print a reference page as Markdown (see `squall list pages`)",
     0},
    {0}};

struct arguments {
    struct text words;
    const char *results; /* NULL: none */
    const char *page;    /* NULL: none */
    bool is_whole;
    bool is_manual;
};

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case ARGP_KEY_ARG:
        if (arguments->results != NULL) {
            argp_usage(state);
        } else if (strcmp(text_of(&arguments->words), "runs") == 0) {
            arguments->results = argument;
        } else {
            text_printf(&arguments->words, "%s%s", state->arg_num > 0 ? " " : "", argument);
        }
        return 0;
    case 'a':
        arguments->is_whole = true;
        return 0;
    case 'm':
    case KEY_PAGE:
    case KEY_MANUAL:
        arguments->page = key == 'm' ? "scenario" : argument;
        arguments->is_manual = key == KEY_MANUAL;
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static void explain_runs(void)
{
    static const struct {
        const char *what;
        struct exploration exploration;
    } examples[] = {
        {"5 messages of 32 bits, in order", {5, 32, 0, 1}},
        {"6 that may be lost and arrive in any order", {6, 32, 6, 1}},
        {"the same 6 at 2 receivers", {6, 32, 6, 2}},
    };
    struct text text;
    text_init(&text);
    text_add(&text, "The number of possible runs is the possible inputs times their possible "
                    "arrival orders.\n");
    for (uint32_t i = 0; i < ARRAY_COUNT(examples); i++) {
        text_printf(&text, "  %-44s", examples[i].what);
        exploration_add(&text, examples[i].exploration);
        text_add(&text, "\n");
    }
    text_add(&text, "`squall predict --law runs numbers=6 loose=6` computes it for other inputs.\n"
                    "`squall explain runs RESULTS` computes it for a campaign.\n");
    fputs(text_of(&text), stdout);
    text_release(&text);
}

static bool explain_explored(struct results *results, struct err *err)
{
    struct stored stored;
    struct outcome outcome;
    if (!results_freeze(results, err) || !stored_open(&stored, results, NULL, err)) {
        return false;
    }
    const bool is_fine = outcome_judge(results, &stored.asked, &outcome, err);
    if (is_fine) {
        printf("%s.\n", outcome.explored[0] == '\0' ? "No run in these results makes random choices"
                                                    : outcome.explored);
        outcome_release(&outcome);
    }
    stored_close(&stored);
    return is_fine;
}

static bool explain_results(const char *name, struct err *err)
{
    struct text path;
    text_init(&path);
    struct results *results = NULL;
    const bool is_fine = find_results(name, &path, err) &&
                         (results = results_open(text_of(&path), RESULTS_READ, err)) != NULL &&
                         explain_explored(results, err);
    results_close(results, NULL); /* nothing was written */
    text_release(&path);
    return is_fine;
}

static void print_paragraphs(const char *text, struct arena *arena)
{
    /* In a folded YAML scalar, only the ends of paragraphs are line breaks. */
    for (const char *at = text + strspn(text, "\n"); *at != '\0'; at += strspn(at, "\n")) {
        const size_t length = strcspn(at, "\n");
        terminal_row(&(struct terminal_row){.name = "", .text = arena_strndup(arena, at, length)});
        at += length;
    }
}

/* False, with no output, if `name` is not a scenario. */
static bool explain_scenario(const char *name, struct arena *arena)
{
    char room[4096];
    const char *path =
        strpbrk(name, "*?[") == NULL ? find_scenario(name, room, sizeof(room)) : NULL;
    if (path == NULL || !(text_glob("*.yaml", path) || text_glob("*.yml", path))) {
        return false;
    }
    const struct example example = example_read(path, arena);
    printf("scenario %s (%s)\n", example.name, path);
    if (*example.summary == '\0') {
        printf("  It has no description.\n");
    } else if (!example.is_summary_derived) {
        print_paragraphs(example.summary, arena);
        printf("%s", *example.description != '\0' ? "\n" : "");
    }
    print_paragraphs(example.description, arena);
    printf("\nTo run it: squall run ");
    print_quoted(stdout, name);
    printf("\n");
    return true;
}

/* True if an entry other than a scenario has the name, or has it at the end of its path. */
static bool is_also_a_name(const struct index *index, const char *name)
{
    for (uint32_t i = 0; i < index->entries.count; i++) {
        const char *own = ((const struct index_entry *)vec_at(&index->entries, i))->name;
        const char *dot = strrchr(own, '.');
        if (strcmp(dot != NULL ? dot + 1 : own, name) == 0) {
            return true;
        }
    }
    return false;
}

/* A path is explained. Other words name a scenario or are searched. */
static bool explain_words(const char *words, bool is_whole, struct err *err)
{
    if (doubts_explain(words) ||
        (is_whole ? schema_explain : schema_brief)(words, catalog_get(), stdout, err)) {
        return true;
    }
    struct index index;
    index_init(&index);
    const bool is_ambiguous = is_also_a_name(&index, words);
    bool is_found = explain_scenario(words, &index.arena);
    if (is_found && is_ambiguous && !is_whole) {
        printf("Other entries have this name too. Add --all to see them.\n");
    } else if (!is_found || is_ambiguous) {
        printf("%s", is_found ? "\n" : "");
        index_add_scenarios(&index);
        is_found = search_print(&index, words, is_whole) || is_found;
    }
    index_release(&index);
    if (!is_found && strchr(words, '.') == NULL && err->suggestion[0] == '\0') {
        *err = (struct err){0};
        err_input(err, MISTAKE_NO_MATCH,
                  "nothing matches '%.200s'; `squall explain` lists the keys, `squall list "
                  "scenarios` the examples, and docs/README.md the pages of the manual",
                  words);
    }
    return is_found;
}

static bool explain(const struct arguments *arguments, struct err *err)
{
    if (arguments->is_manual) {
        schema_manual(stdout);
        return true;
    }
    if (arguments->page != NULL) {
        return reference_print(arguments->page, err);
    }
    if (arguments->results != NULL) {
        return explain_results(arguments->results, err);
    }
    if (strcmp(text_of(&arguments->words), "runs") == 0) {
        explain_runs();
        return true;
    }
    /* A script needs the complete output. */
    const bool is_whole = arguments->is_whole || !isatty(STDOUT_FILENO);
    return explain_words(text_of(&arguments->words), is_whole, err);
}

int cmd_explain(int argc, char **argv)
{
    static const struct argp argp = {
        options, parse, "[PATH|SCENARIO|WORD...]\nruns [RESULTS]", doc, NULL, NULL, NULL};
    struct arguments arguments = {0};
    struct err err = {0};
    text_init(&arguments.words);
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    const bool is_fine = explain(&arguments, &err);
    text_release(&arguments.words);
    return is_fine ? EXIT_HELD : fail(&err);
}
