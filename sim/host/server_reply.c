/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/server_reply.h"

#include "sim/core/world.h"
#include "sim/host/node.h"
#include "sim/spec/cause_note.h"

#include <stdarg.h>
#include <stdio.h>

void server_reply_note(struct sq_env *env, const char *subject, const char *format, ...)
{
    const struct node *node = node_of(env);
    if (node->world->spec->outage == NULL) {
        return;
    }
    char reply[NOTES_TEXT_SIZE];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(reply, sizeof(reply), format, arguments);
    va_end(arguments);
    notes_add(&node->world->notes, NOTE_REPLY, node->index,
              subject != NULL ? subject : node->group->name, reply);
}
