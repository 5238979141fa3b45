/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/fleet/episode_choice.h"

#include "analysis/results/facts.h"

#include <stdio.h>
#include <string.h>

#define OPTION " --episode "

const char *episode_label_in(const char *command)
{
    const char *last = strrchr(command, ' ');
    const size_t length = strlen(OPTION);
    return last != NULL && (size_t)(last + 1 - command) >= length &&
                   strncmp(last + 1 - length, OPTION, length) == 0
               ? last + 1
               : NULL;
}

bool episode_class_in(const char *command, struct decompose_class *class_)
{
    const char *label = command != NULL ? episode_label_in(command) : NULL;
    char name[DECOMPOSE_NAME_SIZE];
    if (label == NULL) {
        return false;
    }
    (void)snprintf(name, sizeof(name), "%.*s", (int)strcspn(label, "#"), label);
    return decompose_class_parse(name, class_);
}

const char *episode_event_of(const struct decompose_class *class_)
{
    static const char *const failures[SPEC_FAILURE_COUNT] = {
        "a node's power loss", "a node's pause", "a node's partition", "a lost disk"};
    if (decompose_is_planned(class_->kind)) {
        return class_->kind == DECOMPOSE_ROLLOUT ? "a rollout" : "a drain";
    }
    const bool is_joint = class_->before > class_->after + 1 || class_->after > class_->before + 1;
    return is_joint ? "a power loss of several nodes at once" : failures[class_->failure];
}

static bool take_episode(void *context, const struct results_row *row)
{
    struct episode_choice *choice = context;
    (void)snprintf(choice->label, sizeof(choice->label), "%s", row->values[0].text);
    (void)snprintf(choice->digest, sizeof(choice->digest), "%s", row->values[1].text);
    return false;
}

bool episode_choose(struct results *results, int64_t run_id, const char *label,
                    struct episode_choice *choice, struct err *err)
{
    static const char sql[] =
        "SELECT class||'#'||number AS label, trace_hash FROM episode WHERE run_id=CAST(?1 AS "
        "INTEGER) AND iif(?2<>'', label=?2, 1+ord=CAST(?3 AS INTEGER))";
    *choice = (struct episode_choice){0};
    size_t failed = 0;
    if (!facts_read(results, (struct fact_key){run_id, FACT_FAILED_EPISODE, ""}, &failed, err)) {
        return false;
    }
    char id[24];
    char position[24];
    (void)snprintf(id, sizeof(id), "%lld", (long long)run_id);
    (void)snprintf(position, sizeof(position), "%zu", failed);
    const char *const parameters[] = {id, label != NULL ? label : "", position};
    return results_query(results, sql, parameters, 3, take_episode, choice, err);
}
