/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The work that each program has done over time, and how far each replica was behind. The engine
 * records it (sim/host/program/work.h) in recovery tests and under the fault mix. It is not stored,
 * and does not enter the digest. */
#ifndef SQUALL_SIM_WORK_LOG_H
#define SQUALL_SIM_WORK_LOG_H

#include "sim/base/vec.h"
#include "squall.h"

#define WORK_TEXT_SIZE 256

/* An earlier kind describes a loop better. */
enum work_kind {
    WORK_RESTARTS,
    WORK_ELECTIONS,
    WORK_CONNECTIONS, /* that the peer has accepted */
    WORK_PROBE,
    WORK_ERROR_LINE, /* or a warning */
    WORK_BYTES,      /* from the peer */
    WORK_DISK,       /* bytes written */
    WORK_LINE,
    WORK_LAG, /* each point is a sample, in milliseconds; 0: the replica was up to date */
    WORK_KIND_COUNT
};

struct work_node {
    sq_node index;
    uint32_t group;
    bool has_role;
};

struct work_subject {
    enum work_kind kind;
    struct work_node node;
    struct work_node peer; /* the node itself if the kind has none */
    uint64_t shape;        /* of a line or of a probe's name; else 0 */
    /* These describe the latest line or probe. */
    char text[WORK_TEXT_SIZE];
    int64_t silence_ns; /* since the node's previous line */
    bool is_probed;     /* the line matches a probe */
};

struct work_point {
    int64_t time_ns;
    uint64_t amount;
};

struct work_series {
    struct work_subject subject;
    struct vec points; /* struct work_point, in order of time */
};

#endif
