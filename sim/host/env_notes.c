/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Notes and inputs go to the world (sim/core/notes.h), which hands them to the run's result. */
#include "sim/host/env_notes.h"

#include "sim/base/base.h"
#include "sim/base/host_view.h"
#include "sim/fault/fault.h"
#include "sim/host/node.h"
#include "sim/host/program/program_load.h"
#include "sim/spec/program_paths.h"

#include <stdio.h>

void env_note(struct sq_env *env, enum sq_note kind, const char *subject, const char *text)
{
    const struct node *node = node_of(env);
    ASSERT((unsigned)kind < SQ_NOTE_COUNT);
    if (kind == SQ_NOTE_REJECTED_SIGNAL) {
        subject =
            node->last_signal == NULL ? NULL : fault_refuse(node->world->faults, node->last_signal);
    }
    /* A model on libraft reports this doubt as an error of its server (models/raft/stall.c). */
    if (kind == SQ_NOTE_SERVER_ERROR && subject != NULL && text != NULL &&
        strcmp(subject, interference_row_of(INTERFERENCE_COMMIT_STALL)->word) == 0) {
        program_interfere(env, INTERFERENCE_COMMIT_STALL, text);
        return;
    }
    notes_add(&node->world->notes, kind, node->index, subject == NULL ? "" : subject,
              text == NULL ? "" : text);
}

void env_check_bundle(struct sq_env *env)
{
    const char *path = host_view_take_lacking();
    char text[NOTES_TEXT_SIZE];
    if (path != NULL) {
        (void)snprintf(text, sizeof(text),
                       "the bundle lacks '%.256s', which is needed by the group", path);
        program_interfere(env, INTERFERENCE_INCOMPLETE_BUNDLE, text);
    }
}

static void note_use(struct sq_env *env, enum host_record use, const char *path)
{
    char room[PATH_MAX];
    host_view_note(use, spec_paths_locate(spec_paths_of(node_of(env)->world->spec), path, room));
}

void env_input(struct sq_env *env, enum sq_input kind, const char *path)
{
    notes_add_input(&node_of(env)->world->notes, kind, path);
    note_use(env, kind == SQ_INPUT_FILE ? HOST_READ : HOST_LISTED, path);
    env_check_bundle(env);
}

void env_input_status(struct sq_env *env, const char *path)
{
    notes_add_input(&node_of(env)->world->notes, SQ_INPUT_FILE, path);
    note_use(env, HOST_EXAMINED, path);
    env_check_bundle(env);
}

void env_host_error(struct sq_env *, const char *text)
{
    machine_refused("%s", text);
}

bool env_has_spare_notes(struct sq_env *env, enum sq_note kind)
{
    return node_of(env)->world->notes.counts[kind] < NOTES_PER_KIND / 4;
}
