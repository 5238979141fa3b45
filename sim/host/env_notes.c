/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Notes and inputs go to the world (sim/core/notes.h), which hands them to the run's result. */
#include "sim/host/env_notes.h"

#include "sim/base/base.h"
#include "sim/fault/fault.h"
#include "sim/host/node.h"

void env_note(struct sq_env *env, enum sq_note kind, const char *subject, const char *text)
{
    const struct node *node = node_of(env);
    ASSERT((unsigned)kind < SQ_NOTE_COUNT);
    if (kind == SQ_NOTE_REJECTED_SIGNAL) {
        subject =
            node->last_signal == NULL ? NULL : fault_refuse(node->world->faults, node->last_signal);
    }
    notes_add(&node->world->notes, kind, node->index, subject == NULL ? "" : subject,
              text == NULL ? "" : text);
}

void env_input(struct sq_env *env, enum sq_input kind, const char *path)
{
    notes_add_input(&node_of(env)->world->notes, kind, path);
}

void env_host_error(struct sq_env *env, const char *text)
{
    (void)env;
    machine_refused("%s", text);
}
