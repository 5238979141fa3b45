/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/server_reply.h"

#include "sim/base/order.h"
#include "sim/base/secrets.h"
#include "sim/core/world.h"
#include "sim/host/node.h"
#include "sim/spec/cause_note.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

void server_reply_keep(struct sq_env *env, const char *reply, size_t size)
{
    struct world *world = node_of(env)->world;
    char whole[NOTES_TEXT_SIZE];
    if (world->is_auditing) {
        (void)snprintf(whole, sizeof(whole), "%.*s", (int)min_u64(size, sizeof(whole)), reply);
        (void)snprintf(world->final_error, sizeof(world->final_error), "%.100s",
                       secrets_mask(whole));
    }
}

void server_reply_note(struct sq_env *env, const char *subject, const char *format, ...)
{
    const struct node *node = node_of(env);
    char reply[NOTES_TEXT_SIZE];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(reply, sizeof(reply), format, arguments);
    va_end(arguments);
    server_reply_keep(env, reply, strlen(reply));
    if (node->world->spec->outage != NULL) {
        notes_add(&node->world->notes, NOTE_REPLY, node->index,
                  subject != NULL ? subject : node->group->name, reply);
    }
}
