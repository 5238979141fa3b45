/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Options that several commands take, read the same way by each. */
#include "reports/outputs.h"
#include "sim/base/diagnostics.h"
#include "sim/base/host_cpus.h"
#include "sim/base/units.h"
#include "sim/cli/cli.h"
#include "sim/worker/pool.h"

#include <argp.h>
#include <stdarg.h>
#include <string.h>

enum { KEY_NO_PLUGINS = 0x4000, KEY_ALLOW_PROCESSES, KEY_SET, KEY_TIME_BUDGET };

struct shared_options shared_options = {.deadline_ns = INT64_MAX};

void add_setting(struct argp_state *state, const char *setting)
{
    if (shared_options.set_count == SETS_MAX) {
        usage_error(state, MISTAKE_TOO_MANY_ARGUMENTS, "too many --set options");
    }
    shared_options.sets[shared_options.set_count++] = setting;
}

static int64_t parse_deadline(struct argp_state *state, const char *text)
{
    struct err err = {0};
    int64_t budget_ns = 0;
    if (!units_duration_like("10m", text, &budget_ns, &err)) {
        usage_error(state, err_kind_or(&err, MISTAKE_INVALID_VALUE), "--time-budget: %s", err.text);
    }
    int64_t now_ns = real_wall_ns();
    return budget_ns < INT64_MAX - now_ns ? now_ns + budget_ns : INT64_MAX;
}

static error_t parse(int key, char *argument, struct argp_state *state)
{
    switch (key) {
    case KEY_NO_PLUGINS:
        catalog_refuse_plugins();
        return 0;
    case KEY_ALLOW_PROCESSES:
        catalog_allow_programs();
        return 0;
    case KEY_SET:
        add_setting(state, argument);
        return 0;
    case KEY_TIME_BUDGET:
        shared_options.deadline_ns = parse_deadline(state, argument);
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static error_t parse_workers(int key, char *argument, struct argp_state *state)
{
    if (key == 'j') {
        shared_options.jobs = parse_jobs(state, argument);
    } else if (key == ARGP_KEY_SUCCESS && shared_options.jobs == 0) {
        shared_options.jobs = host_cpus_usable(JOBS_MAX);
    } else {
        return ARGP_ERR_UNKNOWN;
    }
    return 0;
}

static const struct argp_option trust_rows[] = {
    {"no-plugins", KEY_NO_PLUGINS, NULL, 0,
     "reject scenarios that load a plugin, without running its code", 0},
    {"allow-processes", KEY_ALLOW_PROCESSES, NULL, 0,
     "allow scenarios to run programs on this machine (model 'process')", 0},
    {0}};
static const struct argp_option set_rows[] = {
    {"set", KEY_SET, "PATH=VALUE", 0, "override a key of the scenario", 0}, {0}};
static const struct argp_option jobs_rows[] = {
    {"jobs", 'j', "N", 0, "number of worker processes (default: one per available CPU)", 0}, {0}};
static const struct argp_option budget_rows[] = {
    {"time-budget", KEY_TIME_BUDGET, "DURATION", 0, "stop after this wall-clock time", 0}, {0}};

const struct argp trust_argp = {.options = trust_rows, .parser = parse};
const struct argp set_argp = {.options = set_rows, .parser = parse};
const struct argp jobs_argp = {.options = jobs_rows, .parser = parse_workers};
static const struct argp_child jobs_child[] = {{.argp = &jobs_argp}, {0}};
const struct argp workers_argp = {.options = budget_rows, .parser = parse, .children = jobs_child};
const struct argp_child scenario_options[] = {{.argp = &set_argp}, {.argp = &trust_argp}, {0}};

void usage_error(const struct argp_state *state, struct err_kind kind, const char *format, ...)
{
    char message[2 * sizeof(((struct err *)NULL)->text)];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(message, sizeof(message), format, arguments);
    va_end(arguments);
    diagnostics_record(
        &(struct diagnostic){.id = kind.id, .message = message, .suggestion = kind.suggestion});
    argp_error(state, "%s", message);
}

uint64_t parse_count(struct argp_state *state, const char *text, uint64_t maximum)
{
    struct err err = {0};
    uint64_t value = 0;
    if (!units_u64(text, &value, &err)) {
        usage_error(state, err_kind_or(&err, MISTAKE_INVALID_NUMBER), "%s", err.text);
    }
    if (value < 1 || value > maximum) {
        usage_error(state, MISTAKE_OUT_OF_RANGE, "'%s' is not in 1 .. %llu", text,
                    (unsigned long long)maximum);
    }
    return value;
}

const char *parse_digest(struct argp_state *state, const char *text)
{
    if (strspn(text, "0123456789abcdef") != 16 || text[16] != '\0') {
        usage_error(state, MISTAKE_INVALID_VALUE,
                    "--expect-hash takes 16 hexadecimal digits, not '%s'", text);
    }
    return text;
}

uint32_t parse_jobs(struct argp_state *state, const char *text)
{
    return (uint32_t)parse_count(state, text, JOBS_MAX);
}

void parse_format(struct argp_state *state, const char *text, struct outputs *outputs)
{
    struct err err = {0};
    if (!outputs_add(outputs, text, &err)) {
        usage_error(state, err_kind_or(&err, MISTAKE_UNKNOWN_FORMAT), "%s", err.text);
    }
}

int choose_cell(const struct plan *plan, const char *whose, const char *label, uint32_t *cell)
{
    *cell = 0;
    if (label == NULL) {
        if (plan->cell_count > 1) {
            diagnostics_warn(MISTAKE_DEFAULT_CONFIGURATION,
                             "'%s' has %u configurations; using the first, --cell '%s'", whose,
                             plan->cell_count, plan->cells[0].label);
        }
        return EXIT_HELD;
    }
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        if (strcmp(plan->cells[i].label, label) == 0) {
            *cell = i;
            return EXIT_HELD;
        }
    }
    diagnostics_error(MISTAKE_UNKNOWN_CONFIGURATION,
                      "no configuration '%s' in '%s'; the cell labels are:", label, whose);
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        fprintf(stderr, "  %s\n", plan->cells[i].label);
    }
    return EXIT_USAGE;
}

void add_command_line(struct text *text, const char *command, char **argv)
{
    text_printf(text, "squall %s", command);
    for (uint32_t i = 1; argv[i] != NULL; i++) {
        text_printf(text, " %s", argv[i]);
    }
}
