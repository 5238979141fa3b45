/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall check: reads scenarios and says what is wrong with them, all at once. */
#include "sim/cli/cli.h"

#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/json_writer.h"
#include "sim/cli/upgrade_files.h"
#include "sim/input/schema.h"
#include "sim/input/upgrade.h"
#include "sim/input/version.h"

#include <argp.h>
#include <string.h>

static const char doc[] =
    "Validates scenarios without running them. Each error names its file, line and column.\v"
    "--upgrade changes only what it must, and keeps comments, order and layout. It removes "
    "settings that have no effect. If a change needs your decision, it reports that and writes "
    "nothing.\n\n"
    "Examples:\n"
    "  squall check --upgrade mine.yaml | diff mine.yaml -\n"
    "  squall check --upgrade --in-place *.yaml\n\n"
    "Exit status: 0 if all scenarios are valid; 2 if one is invalid or cannot be upgraded.";
enum { KEY_UPGRADE = 256, KEY_FORMAT };

static const struct argp_option options[] = {
    {"normalise", 'n', NULL, 0, "print the scenario with all defaults filled in", 0},
    {"upgrade", KEY_UPGRADE, NULL, 0, "print an equivalent scenario in the newest format version",
     0},
    {"in-place", 'i', NULL, 0, "with --upgrade: rewrite the files instead of printing them", 0},
    {"schema", 'S', NULL, 0, "print the JSON Schema of the scenario format", 0},
    {"format", KEY_FORMAT, "text|json", 0,
     "the output format; JSON has an identifier for each error", 0},
    {0},
};

struct arguments {
    bool is_normalised;
    bool is_schema;
    bool is_upgrade;
    bool is_in_place;
    bool is_json;
    char **files;
};

static void check_upgrade(const struct arguments *arguments, struct argp_state *state)
{
    const bool is_printed = arguments->is_upgrade && !arguments->is_in_place;
    if (arguments->is_in_place && !arguments->is_upgrade) {
        usage_error(state, MISTAKE_MISSING_PREREQUISITE, "--in-place requires --upgrade");
    }
    if (arguments->is_upgrade && (arguments->is_normalised || shared_options.set_count > 0)) {
        usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                    "--upgrade cannot be combined with --normalise or --set");
    }
    if (arguments->is_json &&
        (arguments->is_upgrade || arguments->is_normalised || arguments->is_schema)) {
        usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                    "--format json cannot be combined with --upgrade, --normalise or --schema");
    }
    if (is_printed && arguments->files != NULL && arguments->files[1] != NULL) {
        usage_error(state, MISTAKE_TOO_MANY_ARGUMENTS,
                    "--upgrade prints one scenario; add --in-place to change several");
    }
}

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case 'n':
        arguments->is_normalised = true;
        return 0;
    case 'S':
        arguments->is_schema = true;
        return 0;
    case KEY_UPGRADE:
        arguments->is_upgrade = true;
        return 0;
    case 'i':
        arguments->is_in_place = true;
        return 0;
    case KEY_FORMAT:
        if (strcmp(argument, "text") != 0 && strcmp(argument, "json") != 0) {
            usage_error(state, MISTAKE_UNKNOWN_FORMAT, "--format takes 'text' or 'json', not '%s'",
                        argument);
        }
        arguments->is_json = strcmp(argument, "json") == 0;
        return 0;
    case ARGP_KEY_ARGS:
        arguments->files = state->argv + state->next;
        return 0;
    case ARGP_KEY_NO_ARGS:
        if (!arguments->is_schema) {
            usage_error(state, MISTAKE_MISSING_ARGUMENT, "no scenario given");
        }
        return 0;
    case ARGP_KEY_SUCCESS:
        check_upgrade(arguments, state);
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* Prints the upgraded text, or adds it to `batch` if that is not NULL. */
static int upgrade(const struct scenario *scenario, struct upgrade_files *batch)
{
    const char *file = scenario_file(scenario);
    struct text old;
    struct text new;
    struct err err = {0};
    struct diag diag;
    diag_init(&diag);
    text_init(&old);
    text_init(&new);
    bool is_fine = yaml_read(file, &old, &diag);
    if (is_fine && scenario_version(scenario) == VERSION_NEWEST) {
        text_add(&new, text_of(&old));
    } else if (is_fine) {
        is_fine = upgrade_text(file, text_of(&old), catalog_get(), &new, &err);
    }
    if (batch != NULL) {
        upgrade_files_add(batch, file, is_fine ? text_of(&new) : NULL);
    } else if (is_fine) {
        fputs(text_of(&new), stdout);
    }
    diag_print(&diag, stderr);
    diag_release(&diag);
    text_release(&old);
    text_release(&new);
    return is_fine ? EXIT_HELD : err.code == ERR_NONE ? EXIT_USAGE : fail(&err);
}

static void print_plan(const struct opened *opened, const char *file, bool is_normalised)
{
    const struct plan *plan = &opened->plan;
    if (is_normalised) {
        fputs(plan->canonical, stdout);
        return;
    }
    printf("%s: valid; %u %s, %llu %s each\n", file, plan->cell_count,
           plan->cell_count == 1 ? "configuration" : "configurations",
           (unsigned long long)plan->seed_count, plan->seed_count == 1 ? "seed" : "seeds");
}

/* Adds an item to the JSON array `scenarios`. `plan` is NULL if the scenario is invalid. */
static void add_scenario(struct text *list, const char *file, const struct plan *plan)
{
    json_add_line(list, NULL, "{");
    json_add_string(list, "file", file);
    json_add_bool(list, "valid", plan != NULL);
    json_add_optional(list, "configurations", plan != NULL ? plan->cell_count : 0, 0);
    if (plan != NULL) {
        json_add_count(list, "seeds", plan->seed_count);
    } else {
        json_add_raw(list, "seeds", "null");
    }
    text_add(list, "}");
}

int cmd_check(int argc, char **argv)
{
    static const struct argp argp = {options,          parse, "SCENARIO...", doc,
                                     scenario_options, NULL,  NULL};
    struct arguments arguments = {0};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    if (arguments.is_schema) {
        schema_json(catalog_get(), stdout);
        return EXIT_HELD;
    }
    catalog_run_nothing();
    int status = EXIT_HELD;
    struct upgrade_files files;
    struct upgrade_files *batch = arguments.is_in_place ? &files : NULL;
    struct text scenarios;
    text_init(&scenarios);
    upgrade_files_init(&files);
    for (char **file = arguments.files; *file != NULL; file++) {
        struct opened opened;
        struct plan_options plan_options = {.sets = shared_options.sets,
                                            .set_count = shared_options.set_count};
        int one = open_plan(&opened, *file, &plan_options);
        status = exit_worse(status, one);
        add_scenario(&scenarios, *file, one == EXIT_HELD ? &opened.plan : NULL);
        if (one != EXIT_HELD) {
            if (batch != NULL) {
                upgrade_files_add(batch, *file, NULL);
            }
            continue;
        }
        if (arguments.is_upgrade) {
            status = exit_worse(status, upgrade(opened.scenario, batch));
        } else if (!arguments.is_json) {
            print_plan(&opened, *file, arguments.is_normalised);
        }
        close_plan(&opened);
    }
    status = exit_worse(status, upgrade_files_write(&files));
    upgrade_files_release(&files);
    if (arguments.is_json) {
        printf("{\"format\":1,\"status\":%d,\"scenarios\":[%s],\n\"diagnostics\":%s}\n", status,
               text_of(&scenarios), diagnostics_json());
    }
    text_release(&scenarios);
    return status;
}
