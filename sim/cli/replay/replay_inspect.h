/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options of `squall replay` that inspect a node where the replay stops: --shell, --exec and
 * --copy-files. They use a rerun, so they cannot affect what the replay reports. */
#ifndef SQUALL_CLI_REPLAY_INSPECT_H
#define SQUALL_CLI_REPLAY_INSPECT_H

#include "sim/worker/story/failure_trace.h"

#include <argp.h>

struct replay_arguments;

struct replay_inspection {
    const char *option;    /* "--shell", "--exec" or "--copy-files"; NULL: none of them */
    const char *command;   /* of --exec */
    const char *directory; /* of --copy-files */
    bool is_durable;
    int64_t timeout_ns; /* 0: the default */
    bool needs_failure;
    sq_node node; /* SQ_NODE_NONE: all nodes */
};

/* Its input is the struct replay_arguments. */
extern const struct argp replay_inspect_argp;

/* Finds the node before anything runs. Returns EXIT_HELD or EXIT_USAGE. */
int replay_inspect_prepare(struct replay_arguments *arguments, const struct run_spec *spec,
                           bool is_estimate);
/* `digest` is the world's digest where the replay stopped, and `status` the replay's exit status.
 * Returns the new exit status. The runner cannot be used afterwards, except to release it. */
int replay_inspect(const struct seed_request *run, const struct replay_arguments *arguments,
                   uint64_t digest, int status);

#endif
