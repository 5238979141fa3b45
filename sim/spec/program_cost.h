/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The CPU costs of real programs, and the readings from which `squall calibrate` derives them. The
 * kernel that runs inside programs includes this file too. */
#ifndef SQUALL_SPEC_PROGRAM_COST_H
#define SQUALL_SPEC_PROGRAM_COST_H

#include <stdint.h>
#include <string.h>

#define COST_KIB_BYTES 1024

#define SPEC_COST_NS_MAX       INT64_C(1000000000)
#define SPEC_START_NS_MAX      (600 * SPEC_COST_NS_MAX)
#define SPEC_DERIVED_COSTS_KEY "derivedCosts"

enum program_cost {
#define COST(id, ...) COST_##id,
#include "sim/spec/program_cost.def"
    COST_COUNT,
};

/* What a node has done in some interval. */
struct meter_totals {
    int64_t count[COST_COUNT]; /* of the events that each cost applies to; COST_KIB counts bytes */
    int64_t own_ns;            /* real CPU time of the program's code, without squall's */
    int64_t starts;            /* forked processes that have read a request */
    int64_t start_ns;          /* the part of own_ns in which they were starting */
    int64_t start_requests;    /* the requests that they served meanwhile */
};

/* The option of model `process` that sets the cost. */
static inline const char *program_cost_name(int cost)
{
    static const char *const names[] = {
#define COST(id, name, description) name,
#include "sim/spec/program_cost.def"
    };
    return names[cost];
}

static inline bool program_is_cost(const char *option)
{
    int cost = 0;
    while (cost < COST_COUNT && strcmp(program_cost_name(cost), option) != 0) {
        cost++;
    }
    return cost < COST_COUNT;
}

#endif
