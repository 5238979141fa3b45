/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/deploy/log_checks.h"
#include "sim/host/program/assertions.h"
#include "sim/host/program/program.h"
#include "sim/process/deploy/pattern.h"

#include <stdio.h>

#define NAME_LENGTH_MAX 63

static const char *refuse_option(const char *option, const struct sq_value *map)
{
    static char reason[512];
    const char *name = map->text;
    for (int64_t i = 0; i < map->number; i += 2, name = next_text(next_text(name))) {
        const char *error = pattern_error(next_text(name));
        if (name[0] == '\0' || strlen(name) > NAME_LENGTH_MAX || strchr(name, ':') != NULL) {
            (void)snprintf(reason, sizeof(reason),
                           "%s: the name '%.100s' must have 1 to %d bytes and no colon", option,
                           name, NAME_LENGTH_MAX);
            return reason;
        }
        if (error != NULL) {
            (void)snprintf(reason, sizeof(reason), "%s: the pattern '%.200s' is invalid: %s",
                           option, next_text(name), error);
            return reason;
        }
    }
    return NULL;
}

const char *log_checks_refuse(const struct sq_value *values)
{
    const char *reason = refuse_option("probes", &values[OPTION_PROBES]);
    return reason != NULL ? reason : refuse_option("forbiddenLog", &values[OPTION_FORBIDDEN_LOG]);
}

void log_checks_begin(struct process *process)
{
    const struct sq_value *probes = &process->env->options[OPTION_PROBES];
    const char *name = probes->text;
    for (int64_t i = 0; i < probes->number; i += 2, name = next_text(next_text(name))) {
        assertions_declare_probe(process->env, name);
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
    const struct sq_value *probes = &env->options[OPTION_PROBES];
    const struct sq_value *forbidden = &env->options[OPTION_FORBIDDEN_LOG];
    SHM_ASSERT(probes->number % 2 == 0 && forbidden->number % 2 == 0);
    const char *name = probes->text;
    for (int64_t i = 0; i < probes->number; i += 2, name = next_text(next_text(name))) {
        if (matches(next_text(name), line, split)) {
            (process->has_ended_log ? program_count_probe : env->trace->sometimes)(env, name);
        }
    }
    name = forbidden->text;
    for (int64_t i = 0; i < forbidden->number; i += 2, name = next_text(next_text(name))) {
        char text[1024] = "";
        const bool is_match = matches(next_text(name), line, split);
        if (is_match) {
            (void)snprintf(text, sizeof(text), "%s logged: %.900s", env->name, line);
        }
        env->trace->always(env, !is_match, name, text);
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
