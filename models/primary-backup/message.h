/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Messages between the nodes of model `primary-backup`. */
#ifndef SQUALL_MODELS_PRIMARY_BACKUP_MESSAGE_H
#define SQUALL_MODELS_PRIMARY_BACKUP_MESSAGE_H

#include <stddef.h>
#include <stdint.h>

enum message_kind {
    MESSAGE_APPEND =
        1,        /* primary: `count` entries after (position, position_epoch); none: a heartbeat */
    MESSAGE_DUMP, /* primary: a dump of the database at (position, position_epoch) follows */
    MESSAGE_ACK,  /* backup: joined, and all entries up to `position` are durable here */
    MESSAGE_NEED, /* backup: my log ends at (position, position_epoch), send what follows */
    MESSAGE_ALIVE, /* backup: busy */
};

struct message {
    uint32_t kind; /* enum message_kind */
    uint32_t count;
    uint64_t epoch; /* the sender's epoch */
    uint64_t position;
    uint64_t position_epoch;
    int64_t stamp; /* primary: its clock at sending; backup: the stamp that it echoes */
};

/* The header of each entry of an APPEND. */
struct message_entry {
    uint64_t epoch;
    uint64_t size;
};

/* As sq_model.describe. */
void message_describe(const void *data, size_t size, char *text, size_t room);

#endif
