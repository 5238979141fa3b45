/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Long histories of a correct store. Each client sends requests sequentially, and keys are retired
 * after a while, as in Jepsen. */
#ifndef SQUALL_TESTS_BENCH_HISTORIES_H
#define SQUALL_TESTS_BENCH_HISTORIES_H

#include "analysis/history/op_history.h"

enum histories_type {
    HISTORIES_REGISTER, /* values are unique */
    HISTORIES_CAS,      /* five values, one of which is often expected */
    HISTORIES_MUTEX,
    HISTORIES_APPEND,
    HISTORIES_SET,
    HISTORIES_COUNTER,
    HISTORIES_QUEUE,
    HISTORIES_TRANSACTIONS, /* reads and writes of three keys together */
    HISTORIES_TYPES
};

struct histories_plan {
    enum histories_type type;
    uint32_t operations;
    uint32_t clients;
    uint32_t keys;     /* at a time */
    uint32_t uses;     /* of a key, before another one takes its place */
    uint32_t lost_ppm; /* lost responses; half of those operations take effect late */
    uint64_t seed;
};

extern const char *const histories_names[HISTORIES_TYPES];
void histories_make(struct op_history *op_history, const struct histories_plan *plan);
/* Replaces one response in the second half with that of another store. */
void histories_spoil(struct op_history *op_history);

#endif
