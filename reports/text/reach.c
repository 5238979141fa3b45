/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "reports/text/reach.h"

#include "analysis/outcome/reach.h"
#include "sim/base/text.h"

#include <string.h>

#define NAMES_SHOWN 4

static void add_name(struct text *text, uint32_t index, uint32_t count, const char *name)
{
    static const struct text_escape escapes[] = {{'\n', " "}, {0, NULL}};
    if (index < NAMES_SHOWN) {
        text_add(text, index > 0 ? ", '" : "'");
        text_add_escaped(text, name, escapes);
        text_add(text, "'");
    }
    if (index + 1 == count && count > NAMES_SHOWN) {
        text_printf(text, " and %u more (see `squall report`)", count - NAMES_SHOWN);
    }
    text_add(text, index + 1 == count ? ".\n" : "");
}

static void add_missed(struct text *text, const struct outcome_reach *reach, bool is_required)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < reach->probe_count; i++) {
        count += reach->probes[i].runs == 0 && reach->probes[i].is_required == is_required;
    }
    if (count > 0) {
        text_add(text, is_required
                           ? "    Required assertions that no run reached or satisfied: "
                           : "    No run reached these instrumented code points (probes): ");
    }
    for (uint32_t i = 0, index = 0; i < reach->probe_count; i++) {
        if (reach->probes[i].runs == 0 && reach->probes[i].is_required == is_required) {
            add_name(text, index++, count, reach->probes[i].name);
        }
    }
}

static void add_sentence(struct text *text, const char *sentence)
{
    if (sentence[0] != '\0') {
        text_printf(text, "    %s\n", sentence);
    }
}

static void print_commands(const struct outcome_reach *reach, FILE *out)
{
    int width = 0;
    for (uint32_t i = 0; i < reach->command_count; i++) {
        const int length = (int)strlen(reach->commands[i].name);
        width = length > width ? length : width;
    }
    (void)fprintf(out, "\n  %-*s  %6s  %8s\n", width + 2, "TEST COMMANDS", "runs", "starts");
    for (uint32_t i = 0; i < reach->command_count; i++) {
        const struct reach_command *command = &reach->commands[i];
        if (command->is_ignored) {
            (void)fprintf(out, "    %-*s  ignored, because it has no known prefix\n", width,
                          command->name);
        } else {
            (void)fprintf(out, "    %-*s  %6lld  %8lld\n", width, command->name,
                          (long long)command->runs, (long long)command->starts);
        }
    }
}

void text_reach(const struct outcome *outcome, bool is_quiet, FILE *out)
{
    const struct outcome_reach *reach = outcome->reach;
    if (reach == NULL) {
        return;
    }
    if (!is_quiet && reach->command_count > 0) {
        print_commands(reach, out);
    }
    struct text text;
    text_init(&text);
    add_missed(&text, reach, true);
    if (!is_quiet && reach->is_search) {
        add_sentence(&text, reach->events);
        add_missed(&text, reach, false);
        if (reach->function_count > 0) {
            text_printf(&text, "    %s%s", reach->functions,
                        reach->functions_missed_count > 0 ? " They never entered " : "\n");
        }
        for (uint32_t i = 0; i < reach->functions_missed_count; i++) {
            add_name(&text, i, reach->functions_missed_count, reach->functions_missed[i]);
        }
        add_sentence(&text, reach->novelty_text);
    }
    if (text.length > 0) {
        (void)fprintf(out, "%s%s", is_quiet ? "" : "\n  COVERAGE\n", text_of(&text));
    }
    (void)fputs(is_quiet || reach->warning[0] == '\0' ? "" : "\n", out);
    text_reach_warning(outcome, out);
    text_release(&text);
}

void text_missed_assertions(const struct outcome *outcome, FILE *out)
{
    struct text text;
    text_init(&text);
    if (outcome->reach != NULL) {
        add_missed(&text, outcome->reach, true);
    }
    (void)fputs(text_of(&text), out);
    text_release(&text);
}

void text_reach_warning(const struct outcome *outcome, FILE *out)
{
    if (outcome->reach != NULL && outcome->reach->warning[0] != '\0') {
        (void)fprintf(out, "  warning: %s\n", outcome->reach->warning);
    }
}
