/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs a group's `setup` command or the trial of a node's first boot
 * (sim/host/program/first_boot.h), and encodes its result as one block of bytes. The result depends
 * only on setup_run_key and on the host files that the command read. */
#ifndef SQUALL_WORKER_SETUP_RUN_H
#define SQUALL_WORKER_SETUP_RUN_H

#include "sim/core/world.h"
#include "sim/host/program/startup.h"
#include "sim/worker/setup/setup_cache.h"

/* A mapped result. */
struct setup_result {
    void *mapping; /* NULL: none */
    size_t size;
    struct startup_image image;
    const uint8_t *notes; /* struct notes_item, unaligned */
    uint64_t note_count;
    const char *inputs;    /* as in struct notes */
    const uint8_t *states; /* an unaligned uint64_t for each input: its inputs_state */
    uint64_t input_count;
    int draft_error; /* not 0: the result is in memory, because the draft met this errno */
};

/* The functions below take the node of a first boot, or the first node of a group with `setup`. */
bool setup_run_is_trial(const struct node *node);
/* Hashes the scenario's part of the setup. It reads no files. */
uint64_t setup_run_key(const struct node *node);
/* Hashes the parts of squall and the installed programs. */
uint64_t setup_run_code(const struct node *node);
/* Runs the command in a child process, on a copy of the world, in which no node may be running.
 * Returns a descriptor of the encoded result, which is in the draft if possible. A host error does
 * not return. */
int setup_run(struct node *node, const struct setup_draft *draft);

/* Maps an encoded result, and closes `file`, which may be -1. False: it is damaged. */
bool setup_result_open(struct setup_result *result, int file);
void setup_result_close(struct setup_result *result);

#endif
