/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/deploy/roles.h"
#include "sim/process/deploy/log.h"
#include "sim/process/deploy/pattern.h"
#include "sim/process/deploy/shell.h"
#include "sim/host/program/program.h"

#include <stdio.h>
#include <strings.h>

/* The first four are the keys of the option `roles`. `roleCommand` may print any of them. */
#define KEY_COUNT 4
static const struct {
    const char *word;
    enum sq_role role;
} words[] = {{"leader", SQ_ROLE_LEADER},       {"follower", SQ_ROLE_FOLLOWER},
             {"candidate", SQ_ROLE_CANDIDATE}, {"none", SQ_ROLE_NONE},
             {"primary", SQ_ROLE_LEADER},      {"master", SQ_ROLE_LEADER},
             {"standby", SQ_ROLE_FOLLOWER},    {"replica", SQ_ROLE_FOLLOWER},
             {"slave", SQ_ROLE_FOLLOWER},      {"secondary", SQ_ROLE_FOLLOWER}};

/* Looks among the first `count` words. */
static bool find_word(const char *word, size_t count, enum sq_role *role)
{
    SHM_ASSERT(count <= sizeof(words) / sizeof(words[0]));
    for (size_t i = 0; i < count; i++) {
        if (strcasecmp(word, words[i].word) == 0) {
            *role = words[i].role;
            return true;
        }
    }
    return false;
}

/* The first pattern that matches sets `role`. */
static bool match_patterns(const struct sq_value *roles, const char *line, enum sq_role *role)
{
    const char *name = roles->text;
    for (int64_t i = 0; i < roles->number; i += 2, name = next_text(next_text(name))) {
        if (pattern_matches(next_text(name), line)) {
            return find_word(name, KEY_COUNT, role);
        }
    }
    return false;
}

const char *roles_refuse(const struct sq_value *values)
{
    static char reason[512];
    const char *name = values[OPTION_ROLES].text;
    for (int64_t i = 0; i < values[OPTION_ROLES].number;
         i += 2, name = next_text(next_text(name))) {
        enum sq_role role = SQ_ROLE_NONE;
        const char *error = pattern_error(next_text(name));
        if (!find_word(name, KEY_COUNT, &role)) {
            (void)snprintf(
                reason, sizeof(reason),
                "roles: '%.64s' is not a role; write leader, follower, candidate or none", name);
            return reason;
        }
        if (error != NULL) {
            (void)snprintf(reason, sizeof(reason), "roles: the pattern '%.200s' is invalid: %s",
                           next_text(name), error);
            return reason;
        }
    }
    return NULL;
}

static bool has_probe(const struct process *process)
{
    return process->env->options[OPTION_ROLE_COMMAND].text[0] != '\0';
}

void roles_suggest(struct process *process, enum sq_role role)
{
    if (!has_probe(process) && process->env->options[OPTION_ROLES].number == 0) {
        process->env->trace->role(process->env, role);
    }
}

void roles_read_line(struct process *process, const char *line)
{
    enum sq_role role = SQ_ROLE_NONE;
    if (!has_probe(process) && match_patterns(&process->env->options[OPTION_ROLES], line, &role)) {
        process->env->trace->role(process->env, role);
    } else if (process->read_roles != NULL) {
        process->read_roles(process, line);
    }
}

/* --------------------------------------------------------------------------- the probe command */

struct probe_answer {
    bool is_found;
    enum sq_role role;
};

static void read_probe_line(struct process *process, void *context, const char *line)
{
    const struct sq_value *roles = &process->env->options[OPTION_ROLES];
    struct probe_answer *answer = context;
    char word[16];
    if (answer->is_found) {
        return;
    }
    if (roles->number > 0) {
        answer->is_found = match_patterns(roles, line, &answer->role);
    } else if (sscanf(line, "%15s", word) == 1) {
        answer->is_found = find_word(word, sizeof(words) / sizeof(words[0]), &answer->role);
    }
}

/* A probe fails while the server starts, so a failure only clears the role. The log shows each
 * change of the result. */
static void on_probe_done(struct process *process, void *context, const struct shell_result *result)
{
    struct sq_env *env = process->env;
    struct probe_answer answer = {false, SQ_ROLE_NONE};
    struct log_splitter lines = {.on_line = read_probe_line, .context = &answer};
    char text[sizeof(process->probe_result)];
    (void)context;
    if (result->failure == NULL) {
        log_split(process, &lines, result->output, result->size);
        log_split_end(process, &lines);
    }
    size_t index = 0;
    while (words[index].role != answer.role) {
        index++;
    }
    SHM_ASSERT(index < KEY_COUNT);
    (void)snprintf(text, sizeof(text), "[roleCommand] %s",
                   result->failure != NULL ? result->failure
                   : answer.is_found       ? words[index].word
                                           : "printed no role");
    if (strcmp(text, process->probe_result) != 0) {
        memcpy(process->probe_result, text, sizeof(text));
        program_print(env, text);
    }
    env->trace->role(env, answer.role);
    roles_begin(process);
}

void roles_probe(struct process *process)
{
    SHM_ASSERT(has_probe(process));
    shell_start(process,
                &(struct shell_options){.command = process->env->options[OPTION_ROLE_COMMAND].text,
                                        .collects = true,
                                        .on_done = on_probe_done});
}

void roles_begin(struct process *process)
{
    struct sq_env *env = process->env;
    if (has_probe(process)) {
        env->clock->start(env, env->options[OPTION_ROLE_INTERVAL].number, TIMER_ROLE);
    }
}
