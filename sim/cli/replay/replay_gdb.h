/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall replay --gdb. For built-in models and plugins, gdb runs squall itself. For a real program,
 * squall replays the run and serves gdb (sim/process/debug). */
#ifndef SQUALL_CLI_REPLAY_GDB_H
#define SQUALL_CLI_REPLAY_GDB_H

#include "sim/debug/disk_history.h"
#include "sim/process/debug/debugger.h"
#include "sim/worker/story/failure_trace.h"

#include <argp.h>

#define REPLAY_GDB_COMMANDS 256

struct replay_arguments;

struct replay_gdb {
    const char *process;
    const char *commands[REPLAY_GDB_COMMANDS + 1]; /* they end with NULL */
    uint32_t command_count;
    uint32_t pause; /* of --pause; 0: none */
    /* The rest describes the replay that serves gdb. */
    bool is_prepared;
    struct debugger_order order;
    struct disk_history_place moment; /* of DEBUGGER_AT_CALL */
    uint64_t digest;                  /* of the run without gdb */
    char pid[16];                     /* of the process that pauses */
    struct err err;
};

/* Its input is the struct replay_arguments. */
extern const struct argp replay_gdb_argp;

/* Finds where gdb is to stop, and releases the runner. For a real program, it sets `is_prepared`,
 * and the caller must replay again. Otherwise it replaces this process with gdb, or returns the
 * exit status. */
int replay_gdb(const struct seed_request *run, struct replay_arguments *arguments);
/* Begins the prepared run, and runs it to its end. */
void replay_gdb_run(const struct seed_request *run, struct replay_gdb *gdb);
/* Prints whether the prepared run is still the original one, and returns an exit status. */
int replay_gdb_compare(const struct replay_gdb *gdb, const struct run_result *result);
/* Waits until gdb exits. `status` is the replay's exit status, and it returns the new one. */
int replay_gdb_close(const struct replay_gdb *gdb, int status);

#endif
