/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The kinds of operation, each of which must recover from a fault. */
#ifndef SQUALL_SPEC_OPERATION_KIND_H
#define SQUALL_SPEC_OPERATION_KIND_H

#include "sim/base/base.h"
#include "squall_check.h"

enum operation_kind {
    OPERATION_READ,
    OPERATION_WRITE,
    OPERATION_SCAN,
    OPERATION_COMPARE,
    OPERATION_REMOVAL,
    OPERATION_WATCH,
    OPERATION_LEASE,
    OPERATION_LOCK,
    OPERATION_KIND_COUNT
};

static inline enum operation_kind operation_kind_of_step(uint32_t kind)
{
    switch (kind) {
    case SQ_STEP_READ:
    case SQ_STEP_LIST:
    case SQ_STEP_GET:
        return OPERATION_READ;
    case SQ_STEP_SCAN:
        return OPERATION_SCAN;
    case SQ_STEP_COMPARE:
        return OPERATION_COMPARE;
    case SQ_STEP_TAKE:
    case SQ_STEP_DELETE:
    case SQ_STEP_COMPACT:
        return OPERATION_REMOVAL;
    case SQ_STEP_WATCH:
    case SQ_STEP_POLL:
    case SQ_STEP_PROGRESS:
    case SQ_STEP_CANCEL:
        return OPERATION_WATCH;
    case SQ_STEP_GRANT:
    case SQ_STEP_RENEW:
    case SQ_STEP_REVOKE:
        return OPERATION_LEASE;
    case SQ_STEP_LOCK:
        return OPERATION_LOCK;
    default:
        return OPERATION_WRITE;
    }
}

/* An operation with several steps has the kind of its first step that is not a read. */
static inline enum operation_kind operation_kind_of(const struct sq_operation *operation)
{
    enum operation_kind kind = operation->kind == SQ_KV_UPDATE ? OPERATION_WRITE : OPERATION_READ;
    for (uint32_t i = 0; i < operation->step_count && kind == OPERATION_READ; i++) {
        kind = operation_kind_of_step(operation->steps[i].kind);
    }
    return kind;
}

static inline const char *operation_kind_name(enum operation_kind kind)
{
    static const char *const names[OPERATION_KIND_COUNT] = {
        [OPERATION_READ] = "reads",           [OPERATION_WRITE] = "writes",
        [OPERATION_SCAN] = "scans",           [OPERATION_COMPARE] = "compare-and-sets",
        [OPERATION_REMOVAL] = "removals",     [OPERATION_WATCH] = "watch requests",
        [OPERATION_LEASE] = "lease requests", [OPERATION_LOCK] = "lock requests",
    };
    ASSERT(kind < OPERATION_KIND_COUNT);
    return names[kind];
}

#endif
