/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/deploy/log_checks.h"
#include "sim/base/secrets.h"
#include "sim/host/program/assertions.h"
#include "sim/host/program/program.h"
#include "sim/process/deploy/pattern.h"

#include <stdio.h>

void log_checks_begin(struct process *process)
{
    const struct spec_entries probes = program_options(process->env)->probes;
    for (uint32_t i = 0; i < probes.count; i++) {
        assertions_declare_probe(process->env, probes.items[i].name);
    }
}

/* `split`: see log_checks_read_seam; 0: any match counts. */
static bool matches(const char *pattern, const char *line, size_t split)
{
    char before[LOG_SEAM_BYTES + 1];
    SHM_ASSERT(split <= LOG_SEAM_BYTES);
    if (!pattern_matches(pattern, line)) {
        return false;
    }
    (void)snprintf(before, sizeof(before), "%.*s", (int)split, line);
    return split == 0 ||
           (!pattern_matches(pattern, before) && !pattern_matches(pattern, line + split));
}

static void read_text(struct process *process, const char *line, size_t split)
{
    struct sq_env *env = process->env;
    const struct spec_entries probes = program_options(env)->probes;
    const struct spec_entries forbidden = program_options(env)->forbidden_log;
    for (uint32_t i = 0; i < probes.count; i++) {
        if (matches(probes.items[i].text, line, split)) {
            (process->has_ended_log ? program_count_probe
                                    : env->trace->sometimes)(env, probes.items[i].name);
        }
    }
    for (uint32_t i = 0; i < forbidden.count; i++) {
        char text[1024] = "";
        const bool is_match = matches(forbidden.items[i].text, line, split);
        if (is_match) {
            (void)snprintf(text, sizeof(text), "%s logged: %.900s", env->name, secrets_mask(line));
        }
        env->trace->always(env, !is_match, forbidden.items[i].name, text);
    }
}

void log_checks_read_line(struct process *process, const char *line)
{
    read_text(process, line, 0);
}

void log_checks_read_seam(struct process *process, const char *text, size_t split)
{
    SHM_ASSERT(split > 0);
    read_text(process, text, split);
}
