/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall check: reads scenarios and says what is wrong with them, all at once. */
#include "sim/cli/cli.h"

#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/json_writer.h"
#include "sim/input/schema.h"

#include <argp.h>
#include <string.h>

static const char doc[] =
    "Validates scenarios without running them. Each error names its file, line and column.\v"
    "Exit status: 0 if all scenarios are valid; 2 if one is invalid.";
enum { KEY_FORMAT = 256 };

static const struct argp_option options[] = {
    {"normalise", 'n', NULL, 0, "print the scenario with all defaults filled in", 0},
    {"schema", 'S', NULL, 0, "print the JSON Schema of the scenario format", 0},
    {"format", KEY_FORMAT, "text|json", 0,
     "the output format; JSON has an identifier for each error", 0},
    {0},
};

struct arguments {
    bool is_normalised;
    bool is_schema;
    bool is_json;
    char **files;
};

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
        if (arguments->is_json && (arguments->is_normalised || arguments->is_schema)) {
            usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                        "--format json cannot be combined with --normalise or --schema");
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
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
    struct text scenarios;
    text_init(&scenarios);
    for (char **file = arguments.files; *file != NULL; file++) {
        struct opened opened;
        struct plan_options plan_options = {.sets = shared_options.sets,
                                            .set_count = shared_options.set_count};
        int one = open_plan(&opened, *file, &plan_options);
        status = exit_worse(status, one);
        add_scenario(&scenarios, *file, one == EXIT_HELD ? &opened.plan : NULL);
        if (one != EXIT_HELD) {
            continue;
        }
        if (!arguments.is_json) {
            print_plan(&opened, *file, arguments.is_normalised);
        }
        close_plan(&opened);
    }
    if (arguments.is_json) {
        printf("{\"format\":1,\"status\":%d,\"scenarios\":[%s],\n\"diagnostics\":%s}\n", status,
               text_of(&scenarios), diagnostics_json());
    }
    text_release(&scenarios);
    return status;
}
