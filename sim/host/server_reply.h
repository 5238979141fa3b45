/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stores a server's own words with the note that quotes them. An outage test prints them without
 * the note's advice, which would blame the credentials for a login that only the outage broke. */
#ifndef SQUALL_HOST_SERVER_REPLY_H
#define SQUALL_HOST_SERVER_REPLY_H

#include "squall.h"

/* Any error of a server may explain why the final reads got no value. */
void server_reply_keep(struct sq_env *env, const char *reply, size_t size);
/* `subject` is that of the SQ_NOTE_SERVER_ERROR, or NULL for the note of a rejected login. */
void server_reply_note(struct sq_env *env, const char *subject, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

#endif
