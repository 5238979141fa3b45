/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall list: the names that scenarios and command lines can use. */
#include "sim/cli/cli.h"

#include "reports/formats.h"
#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/text.h"
#include "sim/cli/help/reference.h"
#include "sim/cli/help/search.h"
#include "sim/cli/terminal.h"
#include "sim/spec/status.h"

#include <argp.h>
#include <string.h>
#include <unistd.h>

#define KINDS "models|checks|probes|metrics|gauges|counters|errors|doubts|formats|commands|pages"
#define NAME_COLUMNS 28 /* at most, for scenarios */
#define HINTS                                                                                      \
    "Search: squall list scenarios WORD   Read: squall explain NAME   Run: squall run NAME\n"

static const char doc[] =
    "Lists example scenarios, or the names that scenarios and commands accept.\v"
    "What can be listed:\n"
    "  scenarios   examples; with WORD, those whose name or description has it\n"
    "  models      values of system.model\n"
    "  checks      names for 'always' in checks\n"
    "  probes      coverage probes, for 'sometimes' in checks\n"
    "  metrics     keys of thresholds\n"
    "  gauges      names for the metric gauge{name:...}\n"
    "  counters    names for the metric counter{name:...}\n"
    "  errors      the ways in which an operation can fail\n"
    "  doubts      values of accept, which are the causes of UNKNOWN\n"
    "  formats     values of --format\n"
    "  commands    the commands of squall\n"
    "  pages       values of `squall explain --page`\n\n"
    "A terminal gets the gallery, about 20 recommended examples with their summaries. --table "
    "adds the others by topic. A pipe gets the paths of all examples. WORD also finds related "
    "terms, and the examples for Compose and Kubernetes, "
    "whose images you must build first. The exit status is 2 if no scenario matches WORD.\n\n"
    "Examples:\n"
    "  squall list scenarios retry storm\n"
    "  squall list scenarios --table | less";

enum { KEY_TABLE = 256, KEY_PATHS };

static const struct argp_option options[] = {
    {"table", KEY_TABLE, NULL, 0, "print the summaries of all scenarios, even to a pipe", 0},
    {"paths", KEY_PATHS, NULL, 0, "print the paths of scenarios, even to a terminal", 0},
    {0}};

struct arguments {
    const char *what;
    struct text query;
    int layout; /* KEY_TABLE, KEY_PATHS, or 0 */
};

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case KEY_TABLE:
    case KEY_PATHS:
        arguments->layout = key;
        return 0;
    case ARGP_KEY_ARG:
        if (state->arg_num == 0) {
            arguments->what = argument;
        } else {
            text_printf(&arguments->query, "%s%s", state->arg_num > 1 ? " " : "", argument);
        }
        return 0;
    case ARGP_KEY_NO_ARGS:
        argp_usage(state);
        return 0;
    case ARGP_KEY_END:
        if ((state->arg_num > 1 || arguments->layout != 0) &&
            strcmp(arguments->what, "scenarios") != 0) {
            usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                        "WORD, --table and --paths apply only to `squall list scenarios`; "
                        "`squall explain WORD` searches everything");
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* ------------------------------------------------------------------------------- scenarios */

/* Prints the recommended examples or, under their topics, the others. */
static void print_table(const struct vec *examples, bool is_recommended, uint32_t name_columns)
{
    const char *heading = "";
    for (uint32_t i = 0; i < examples->count; i++) {
        const struct example *example = vec_at(examples, i);
        const char *title = is_recommended ? "Recommended" : examples_title(example->topic);
        if (example->is_recommended != is_recommended) {
            continue;
        }
        if (strcmp(title, heading) != 0) {
            printf("%s%s\n", *heading != '\0' ? "\n" : "", title);
            heading = title;
        }
        terminal_row(&(struct terminal_row){example->name, name_columns, example->summary, 2});
    }
    printf("%s", *heading != '\0' ? "\n" : "");
}

static void print_examples(struct vec *examples)
{
    uint32_t columns = 0;
    for (uint32_t i = 0; i < examples->count; i++) {
        const size_t length = strlen(((const struct example *)vec_at(examples, i))->name);
        columns = length > columns && length <= NAME_COLUMNS ? (uint32_t)length : columns;
    }
    examples_sort_by_topic(examples);
    print_table(examples, true, columns);
    print_table(examples, false, columns);
    printf(HINTS);
}

/* Prints the recommended examples in one screen. False: there are none, and nothing was printed. */
static bool print_gallery(struct vec *examples)
{
    uint32_t columns = 0;
    uint32_t count = 0;
    examples_sort_by_topic(examples);
    for (uint32_t i = 0; i < examples->count; i++) {
        const struct example *example = vec_at(examples, i);
        const uint32_t length = example->is_recommended ? (uint32_t)strlen(example->name) : 0;
        columns = length > columns ? length : columns;
        count += example->is_recommended;
    }
    if (count == 0) {
        return false;
    }
    for (uint32_t i = 0; i < examples->count; i++) {
        const struct example *example = vec_at(examples, i);
        if (example->is_recommended) {
            terminal_row(&(struct terminal_row){example->name, columns, example->summary, 1});
        }
    }
    printf("\nThese are %u of %u examples. List all: squall list scenarios --table\n" HINTS, count,
           examples->count);
    return true;
}

static int list_scenarios(const struct arguments *arguments)
{
    struct arena arena;
    struct vec examples;
    const bool is_search = arguments->query.length > 0;
    const bool is_table =
        arguments->layout == KEY_TABLE || (arguments->layout == 0 && isatty(STDOUT_FILENO));
    arena_init(&arena);
    examples_read(&examples, &arena);
    if (is_search) {
        examples_add_deployments(&examples, &arena);
        search_examples(&examples, text_of(&arguments->query));
    }
    const int status = is_search && examples.count == 0 ? EXIT_USAGE : EXIT_HELD;
    if (status != EXIT_HELD) {
        diagnostics_error(MISTAKE_NO_MATCH,
                          "no scenario matches '%s'; `squall list scenarios --table` lists all",
                          text_of(&arguments->query));
    } else if (is_table) {
        const bool wants_all = is_search || arguments->layout == KEY_TABLE;
        if (wants_all || !print_gallery(&examples)) {
            print_examples(&examples);
        }
    }
    for (uint32_t i = 0; !is_table && i < examples.count; i++) {
        printf("%s\n", ((const struct example *)vec_at(&examples, i))->path);
    }
    vec_release(&examples);
    arena_release(&arena);
    return status;
}

/* ------------------------------------------------------------------------------- names */

static void print_entry(const struct index_entry *entry)
{
    const int columns = entry->kind == INDEX_MODEL || entry->kind == INDEX_COMMAND ? 16 : 34;
    printf("%-*s %s", columns, entry->name, entry->description);
    if (entry->kind == INDEX_CHECK) {
        printf(" [evidence: %s]", entry->detail);
    } else if (*entry->detail != '\0') {
        printf("\n%-*s (%s)", columns, "", entry->detail);
    }
    if (*entry->owner != '\0') {
        printf(" (%s)", entry->owner);
    }
    printf("\n");
}

static void list_entries(enum index_kind kind)
{
    struct index index;
    const struct index_entry *entry = NULL;
    index_init(&index);
    for (uint32_t at = 0; (entry = index_next(&index, kind, &at)) != NULL;) {
        print_entry(entry);
    }
    index_release(&index);
}

static void list_formats(void)
{
    for (uint32_t i = 0; format_at(i) != NULL; i++) {
        printf("%-16s %s\n", format_at(i)->name, format_at(i)->summary);
    }
}

static void list_errors(void)
{
    for (uint32_t i = 0; i < SQ_STATUS_COUNT; i++) {
        printf("%s\n", status_failure_name(i));
    }
    printf("%s\n", status_failure_name(STATUS_WRONG_CONTENT));
    printf("%s\n", status_failure_name(STATUS_CHANGED_CONTENT));
}

static void list_pages(void)
{
    for (uint32_t i = 0; reference_page_at(i) != NULL; i++) {
        printf("%-16s %s\n", reference_page_at(i)->name, reference_page_at(i)->title);
    }
}

static const struct {
    const char *name;
    enum index_kind kind;
    void (*list)(void); /* NULL: the entries of `kind` */
} kinds[] = {
    {"models", .kind = INDEX_MODEL},     {"checks", .kind = INDEX_CHECK},
    {"probes", .kind = INDEX_PROBE},     {"metrics", .kind = INDEX_METRIC},
    {"gauges", .kind = INDEX_GAUGE},     {"counters", .kind = INDEX_COUNTER},
    {"errors", .list = list_errors},     {"formats", .list = list_formats},
    {"commands", .kind = INDEX_COMMAND}, {"pages", .list = list_pages},
    {"doubts", .kind = INDEX_DOUBT},
};

static int list_names(const char *what)
{
    const char *names[ARRAY_COUNT(kinds) + 1] = {"scenarios"};
    for (uint32_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        names[i + 1] = kinds[i].name;
        if (strcmp(what, kinds[i].name) != 0) {
            continue;
        }
        if (kinds[i].list != NULL) {
            kinds[i].list();
        } else {
            list_entries(kinds[i].kind);
        }
        return EXIT_HELD;
    }
    const char *nearest = text_nearest(what, names, ARRAY_COUNT(names));
    diagnostics_error(err_suggest(MISTAKE_UNKNOWN_VALUE, nearest), "cannot list '%s'%s%s%s", what,
                      nearest != NULL ? "; did you mean '" : "; try ",
                      nearest != NULL ? nearest : "scenarios|" KINDS, nearest != NULL ? "'?" : "");
    return EXIT_USAGE;
}

int cmd_list(int argc, char **argv)
{
    static const struct argp argp = {options, parse, "scenarios [WORD...]\n" KINDS, doc, NULL,
                                     NULL,    NULL};
    struct arguments arguments = {0};
    text_init(&arguments.query);
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    const int status = strcmp(arguments.what, "scenarios") == 0 ? list_scenarios(&arguments)
                                                                : list_names(arguments.what);
    text_release(&arguments.query);
    return status;
}
