/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Options that several commands take, read the same way by each. */
#include "reports/outputs.h"
#include "sim/base/diagnostics.h"
#include "sim/base/units.h"
#include "sim/cli/cli.h"
#include "sim/worker/pool.h"

#include <argp.h>
#include <stdarg.h>
#include <string.h>
#include <unistd.h>

enum { KEY_NO_PLUGINS = 0x4000, KEY_ALLOW_PROCESSES };

static error_t parse_trust(int key, char *argument, struct argp_state *state)
{
    (void)argument;
    (void)state;
    switch (key) {
    case KEY_NO_PLUGINS:
        catalog_refuse_plugins();
        return 0;
    case KEY_ALLOW_PROCESSES:
        catalog_allow_programs();
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static const struct argp_option trust[] = {
    {"no-plugins", KEY_NO_PLUGINS, NULL, 0,
     "reject scenarios that load a plugin, without running its code", 0},
    {"allow-processes", KEY_ALLOW_PROCESSES, NULL, 0,
     "allow scenarios to run programs on this machine (model 'process')", 0},
    {0}};
static const struct argp trust_argp = {trust, parse_trust, NULL, NULL, NULL, NULL, NULL};
const struct argp_child trust_options[] = {{&trust_argp, 0, NULL, 0}, {0}};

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

void add_setting(struct argp_state *state, const char **sets, uint32_t limit, uint32_t *count,
                 const char *setting)
{
    if (*count == limit) {
        usage_error(state, MISTAKE_TOO_MANY_ARGUMENTS, "too many --set options");
    }
    sets[(*count)++] = setting;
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

int64_t parse_deadline(struct argp_state *state, const char *text)
{
    struct err err = {0};
    int64_t budget_ns = 0;
    if (!units_duration_like("10m", text, &budget_ns, &err)) {
        usage_error(state, err_kind_or(&err, MISTAKE_INVALID_VALUE), "--time-budget: %s", err.text);
    }
    int64_t now_ns = real_wall_ns();
    return budget_ns < INT64_MAX - now_ns ? now_ns + budget_ns : INT64_MAX;
}

void parse_format(struct argp_state *state, const char *text, struct outputs *outputs)
{
    struct err err = {0};
    if (!outputs_add(outputs, text, &err)) {
        usage_error(state, err_kind_or(&err, MISTAKE_UNKNOWN_FORMAT), "%s", err.text);
    }
}

uint32_t jobs_usual(void)
{
    long processors = sysconf(_SC_NPROCESSORS_ONLN);
    return processors < 1 ? 1 : processors > JOBS_MAX ? JOBS_MAX : (uint32_t)processors;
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
