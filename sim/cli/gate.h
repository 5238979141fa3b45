/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Shared code of `gate` and `compare`: reevaluates stored results, optionally against a
 * baseline. */
#ifndef SQUALL_CLI_GATE_H
#define SQUALL_CLI_GATE_H

#include "reports/outputs.h"

#include <argp.h>

struct gate_arguments {
    const char *results;
    const char *baseline; /* NULL: none */
    const char *seeds;
    uint64_t runs_min;
    bool is_quiet;
    bool has_details;
    struct outputs outputs;
};

/* The options, for a parser with this one as its child; its input is a struct gate_arguments. */
extern const struct argp gate_argp;
/* Gives the exit status. */
int gate_results(struct gate_arguments *arguments);

#endif
