/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/deploy/roles.h"
#include "sim/host/program/log_topic.h"
#include "sim/host/program/peer.h"
#include "sim/process/deploy/log.h"
#include "sim/process/deploy/pattern.h"
#include "sim/process/deploy/shell.h"
#include "sim/host/program/program.h"

#include <stdio.h>
#include <strings.h>

/* What `roleCommand` may print. The log shows the first word of each role. */
static const struct {
    const char *word;
    enum sq_role role;
} words[] = {{"leader", SQ_ROLE_LEADER},       {"follower", SQ_ROLE_FOLLOWER},
             {"candidate", SQ_ROLE_CANDIDATE}, {"none", SQ_ROLE_NONE},
             {"primary", SQ_ROLE_LEADER},      {"master", SQ_ROLE_LEADER},
             {"standby", SQ_ROLE_FOLLOWER},    {"replica", SQ_ROLE_FOLLOWER},
             {"slave", SQ_ROLE_FOLLOWER},      {"secondary", SQ_ROLE_FOLLOWER}};

static bool find_word(const char *word, enum sq_role *role)
{
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        if (strcasecmp(word, words[i].word) == 0) {
            *role = words[i].role;
            return true;
        }
    }
    return false;
}

/* The first pattern that matches sets `role`. */
static bool match_patterns(struct spec_entries roles, const char *line, enum sq_role *role)
{
    for (uint32_t i = 0; i < roles.count; i++) {
        if (pattern_matches(roles.items[i].text, line)) {
            *role = (enum sq_role)roles.items[i].kind;
            return true;
        }
    }
    return false;
}

static bool has_probe(const struct process *process)
{
    return program_options(process->env)->role_command[0] != '\0';
}

void roles_suggest(struct process *process, enum sq_role role)
{
    if (!has_probe(process) && program_options(process->env)->roles.count == 0) {
        peer_set_role(process->env, role);
    }
}

void roles_read_line(struct process *process, const char *line)
{
    enum sq_role role = SQ_ROLE_NONE;
    if (strstr(line, "+monitor master ") != NULL) { /* whatever the node's protocol is */
        peer_on_sentinel(process->env);
    }
    if (!has_probe(process) && match_patterns(program_options(process->env)->roles, line, &role)) {
        peer_set_role(process->env, role);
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
    const struct spec_entries roles = program_options(process->env)->roles;
    struct probe_answer *answer = context;
    char word[16];
    if (answer->is_found) {
        return;
    }
    if (roles.count > 0) {
        answer->is_found = match_patterns(roles, line, &answer->role);
    } else if (sscanf(line, "%15s", word) == 1) {
        answer->is_found = find_word(word, &answer->role);
    }
}

/* A probe fails while the server starts, so a failure only clears the role. The log shows each
 * change of the result. */
static void on_probe_done(struct process *process, void *, const struct shell_result *result)
{
    struct sq_env *env = process->env;
    struct probe_answer answer = {false, SQ_ROLE_NONE};
    struct log_splitter lines = {.on_line = read_probe_line, .context = &answer};
    char text[sizeof(process->probe_result)];
    if (result->failure == NULL) {
        log_split(process, &lines, result->output, result->size);
        log_split_end(process, &lines);
    }
    size_t index = 0;
    while (words[index].role != answer.role) {
        index++;
    }
    (void)snprintf(text, sizeof(text), "[roleCommand] %s",
                   result->failure != NULL ? result->failure
                   : answer.is_found       ? words[index].word
                                           : "printed no role");
    if (strcmp(text, process->probe_result) != 0) {
        memcpy(process->probe_result, text, sizeof(text));
        log_topic_print(env, LOG_ROLE, text);
    }
    peer_set_role(env, answer.role);
    roles_begin(process);
}

void roles_probe(struct process *process)
{
    SHM_ASSERT(has_probe(process));
    shell_start(process,
                &(struct shell_options){.command = program_options(process->env)->role_command,
                                        .collects = true,
                                        .on_done = on_probe_done});
}

void roles_begin(struct process *process)
{
    struct sq_env *env = process->env;
    if (has_probe(process)) {
        env->clock->start(env, program_options(env)->role_interval_ns, TIMER_ROLE);
    }
}
