/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall list: what there is to choose from. */
#include "sim/cli/cli.h"

#include "analysis/check/evidence.h"
#include "analysis/check/names.h"
#include "analysis/measure/threshold.h"
#include "analysis/metastability.h"
#include "models/models.h"
#include "reports/formats.h"
#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/spec/model.h"
#include "sim/spec/status.h"

#include <argp.h>
#include <dirent.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char doc[] =
    "Lists what a scenario can name, the shipped scenarios, the formats of an outcome, or "
    "commands. Checks "
    "stand in `always`, probes in `sometimes`; metrics, gauges, counters and errors (how "
    "operations "
    "fail) in `thresholds`.\v"
    "`squall explain model.NAME` shows a model's options, and what it shows of itself.";

struct arguments {
    const char *what;
};

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    if (key == ARGP_KEY_ARG && state->arg_num == 0) {
        arguments->what = argument;
        return 0;
    }
    if (key == ARGP_KEY_NO_ARGS || (key == ARGP_KEY_ARG && state->arg_num > 0)) {
        argp_usage(state);
    }
    return ARGP_ERR_UNKNOWN;
}

static void list_models(void)
{
    for (uint32_t i = 0; models_builtin[i] != NULL; i++) {
        const struct sq_model *model = models_builtin[i];
        /* Only the first sentence: `squall explain model.NAME` prints the whole description. */
        const char *end = strstr(model->description, ". ");
        const size_t length =
            end != NULL ? (size_t)(end + 1 - model->description) : strlen(model->description);
        printf("%-16s %.*s\n%-16s (%s)\n", model->name, (int)length, model->description, "",
               model->version);
    }
}

static bool shows(const struct sq_model *model, const struct sq_name *wanted)
{
    for (uint32_t i = 0; i < spec_name_count(model); i++) {
        if (model->names[i].kind == wanted->kind &&
            strcmp(model->names[i].name, wanted->name) == 0) {
            return true;
        }
    }
    return false;
}

static void print_evidence(uint32_t needs)
{
    char text[64];
    evidence_describe(needs, text, sizeof(text));
    printf("[evidence: %s]", text);
}

/* A name that several models have is listed with the first of them. */
static void list_model_name(uint32_t first, const struct sq_name *name)
{
    for (uint32_t i = 0; i < first; i++) {
        if (shows(models_builtin[i], name)) {
            return;
        }
    }
    printf("%-34s %s ", name->name, name->description);
    if (name->kind == SQ_NAME_INVARIANT) {
        print_evidence(EVIDENCE_OF_INVARIANT);
        printf(" ");
    }
    printf("(");
    for (uint32_t i = first; models_builtin[i] != NULL; i++) {
        if (shows(models_builtin[i], name)) {
            printf("%s%s", i == first ? "" : ", ", models_builtin[i]->name);
        }
    }
    printf(")\n");
}

/* Squall's own, and those of the built-in models. */
static void list_shown(enum sq_name_kind kind)
{
    for (uint32_t i = 0; checks_shown[i].name != NULL; i++) {
        if (checks_shown[i].kind == kind) {
            printf("%-34s %s\n", checks_shown[i].name, checks_shown[i].description);
        }
    }
    for (uint32_t i = 0; models_builtin[i] != NULL; i++) {
        for (uint32_t k = 0; k < spec_name_count(models_builtin[i]); k++) {
            if (models_builtin[i]->names[k].kind == kind) {
                list_model_name(i, &models_builtin[i]->names[k]);
            }
        }
    }
}

static void list_formats(void)
{
    for (uint32_t i = 0; format_at(i) != NULL; i++) {
        printf("%-16s %s\n", format_at(i)->name, format_at(i)->summary);
    }
}

static int compare_names(const void *left, const void *right)
{
    return strcmp(*(char *const *)left, *(char *const *)right);
}

/* Scenario files below `folder`, in order of name; folders nest at most twice. */
static void list_folder(const char *folder, struct arena *arena, uint32_t depth)
{
    DIR *stream = opendir(folder);
    if (stream == NULL) {
        return;
    }
    struct vec names;
    vec_init(&names, sizeof(char *), 100000);
    for (struct dirent *entry = readdir(stream); entry != NULL; entry = readdir(stream)) {
        if (entry->d_name[0] != '.') {
            char *path = arena_printf(arena, "%s/%s", folder, entry->d_name);
            vec_append(&names, &path);
        }
    }
    closedir(stream);
    vec_sort(&names, compare_names);
    for (uint32_t i = 0; i < names.count; i++) {
        const char *path = *(char **)vec_at(&names, i);
        struct stat status;
        if (stat(path, &status) == 0 && S_ISDIR(status.st_mode) && depth < 2) {
            list_folder(path, arena, depth + 1);
        } else if (text_glob("*.yaml", path)) {
            printf("%s\n", path);
        }
    }
    vec_release(&names);
}

static void list_check(const char *name, const char *suffix)
{
    printf("%-34s %s ", name, checks_description(name));
    print_evidence(checks_evidence(name));
    printf("%s\n", suffix);
}

static void list_checks(void)
{
    for (uint32_t i = 0; checks_names[i] != NULL; i++) {
        list_check(checks_names[i], "");
    }
    list_check("recovers", "");
    list_check("sql", "");
    list_check("plugin", " (plug-in)");
    for (uint32_t i = 0; metastability_checks[i] != NULL; i++) {
        printf("%-34s %s [evidence: recovery test] ('metastability')\n", metastability_checks[i],
               metastability_description(metastability_checks[i]));
    }
    list_shown(SQ_NAME_INVARIANT);
}

static void list_probes(void)
{
    list_shown(SQ_NAME_PROBE);
}

static void list_gauges(void)
{
    list_shown(SQ_NAME_GAUGE);
}

static void list_counters(void)
{
    list_shown(SQ_NAME_COUNTER);
}

static void list_metrics(void)
{
    struct threshold_metric_row row;
    for (uint32_t i = 0; threshold_metric_at(i, &row); i++) {
        char name[64];
        snprintf(name, sizeof(name), "%s%s", row.name, row.tags);
        printf("%-34s %s\n%-34s (%s)\n", name, row.description, "", row.aggregations);
    }
}

static void list_errors(void)
{
    for (uint32_t i = 0; i < SQ_STATUS_COUNT; i++) {
        printf("%s\n", status_failure_name(i));
    }
}

static void list_scenarios(void)
{
    struct arena arena;
    arena_init(&arena);
    const bool is_here = access("scenarios", R_OK) == 0;
    list_folder(is_here ? "scenarios" : installed_scenarios(), &arena, 0);
    arena_release(&arena);
}

static void list_commands(void)
{
    for (const struct command *command = commands; command->name != NULL; command++) {
        printf("%-16s %s\n", command->name, command->summary);
    }
}

static const struct {
    const char *name;
    void (*list)(void);
} kinds[] = {
    {"models", list_models},     {"checks", list_checks},       {"probes", list_probes},
    {"metrics", list_metrics},   {"gauges", list_gauges},       {"counters", list_counters},
    {"errors", list_errors},     {"scenarios", list_scenarios}, {"formats", list_formats},
    {"commands", list_commands},
};

int cmd_list(int argc, char **argv)
{
    static const struct argp argp = {
        NULL,
        parse,
        "models|checks|probes|metrics|gauges|counters|errors|scenarios|formats|commands",
        doc,
        NULL,
        NULL,
        NULL};
    const char *names[ARRAY_COUNT(kinds)];
    struct arguments arguments = {0};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    for (uint32_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        names[i] = kinds[i].name;
        if (strcmp(arguments.what, names[i]) == 0) {
            kinds[i].list();
            return EXIT_HELD;
        }
    }
    const char *nearest = text_nearest(arguments.what, names, ARRAY_COUNT(kinds));
    fprintf(stderr, "squall: cannot list '%s'%s%s%s\n", arguments.what,
            nearest != NULL ? "; did you mean '" : "; try ",
            nearest != NULL ? nearest : argp.args_doc, nearest != NULL ? "'?" : "");
    return EXIT_USAGE;
}
