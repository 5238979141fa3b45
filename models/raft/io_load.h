/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The raft_io methods that read the store at boot, or write its first configuration. */
#ifndef SQUALL_MODELS_RAFT_IO_LOAD_H
#define SQUALL_MODELS_RAFT_IO_LOAD_H

#include "io.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "../plant.h"
#include "../shared/bytes.h"
#include "heap.h"
#include "store_bolt.h"
#include "transport.h"
#include "wire.h"

int io_error_of(struct io *io, enum sq_status status);
/* The file that holds an entry of the log on the disk; good until the next call. */
const char *io_file_of(struct io *io, uint64_t index);
int io_load_snapshot(const struct store_snapshot *stored, struct raft_snapshot **result);
int io_load(struct raft_io *raft_io, raft_term *term, raft_id *voted_for,
            struct raft_snapshot **snapshot, raft_index *start_index, struct raft_entry *entries[],
            size_t *n_entries);
int io_bootstrap(struct raft_io *raft_io, const struct raft_configuration *configuration);
/* What an operator does on the disk of a node that is stopped. */
int io_recover(struct raft_io *raft_io, const struct raft_configuration *configuration);

static inline struct io *io_of(const struct raft_io *raft_io)
{
    return raft_io->impl;
}

#endif
