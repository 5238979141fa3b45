/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The names of operation failures in scenarios and results. Counts by failure have a slot for each
 * enum sq_status, followed by a slot for each HTTP status, and two for wrong and changed content.
 */
#ifndef SQUALL_SPEC_STATUS_H
#define SQUALL_SPEC_STATUS_H

#include "sim/base/base.h"
#include "sim/spec/http.h"
#include "squall_check.h"

#define STATUS_WRONG_CONTENT   (SQ_STATUS_COUNT + SPEC_HTTP_STATUS_END - SPEC_HTTP_STATUS_MIN)
#define STATUS_CHANGED_CONTENT (STATUS_WRONG_CONTENT + 1)
#define STATUS_FAILURE_COUNT   (STATUS_CHANGED_CONTENT + 1)

/* clang-format off */
#define STATUS_HTTP_10(p) p "0", p "1", p "2", p "3", p "4", p "5", p "6", p "7", p "8", p "9"
#define STATUS_HTTP_100(p)                                                                         \
    STATUS_HTTP_10(p "0"), STATUS_HTTP_10(p "1"), STATUS_HTTP_10(p "2"), STATUS_HTTP_10(p "3"),    \
    STATUS_HTTP_10(p "4"), STATUS_HTTP_10(p "5"), STATUS_HTTP_10(p "6"), STATUS_HTTP_10(p "7"),    \
    STATUS_HTTP_10(p "8"), STATUS_HTTP_10(p "9")
/* clang-format on */

/* Name of the reason why an operation failed: its status, or "not-sent" if its client never sent it
 * (queue, circuit breaker, limit). In counts by status, "not-sent" takes the slot of SQ_OK. */
static inline const char *status_failure_name(uint32_t index)
{
    static const char *const names[] = {
#define STATUS_NAME(code, number, name, definite) name,
        SQ_STATUS_MAP(STATUS_NAME)
#undef STATUS_NAME
    };
    static const char http[][sizeof("http-100")] = {
        STATUS_HTTP_100("http-1"), STATUS_HTTP_100("http-2"), STATUS_HTTP_100("http-3"),
        STATUS_HTTP_100("http-4"), STATUS_HTTP_100("http-5")};
    ASSERT(index < STATUS_FAILURE_COUNT);
    return index == SQ_OK                    ? "not-sent"
           : index == STATUS_WRONG_CONTENT   ? "wrong-content"
           : index == STATUS_CHANGED_CONTENT ? "changed-content"
           : index < SQ_STATUS_COUNT         ? names[index]
                                             : http[index - SQ_STATUS_COUNT];
}

/* The same for sentences. The error `crash` does not mean that a node has crashed. */
static inline const char *status_failure_label(uint32_t index)
{
    return index == SQ_E_CRASH ? "unknown outcome" : status_failure_name(index);
}

/* The slot for the last error of a failed operation, whose `result` is its HTTP status or 0. */
static inline uint32_t status_failure_of(const struct sq_operation *operation)
{
    const uint64_t code = operation->result;
    if (code == SPEC_HTTP_WRONG_CONTENT || code == SPEC_HTTP_CHANGED_CONTENT) {
        return code == SPEC_HTTP_WRONG_CONTENT ? STATUS_WRONG_CONTENT : STATUS_CHANGED_CONTENT;
    }
    return code >= SPEC_HTTP_STATUS_MIN && code < SPEC_HTTP_STATUS_END
               ? SQ_STATUS_COUNT + (uint32_t)code - SPEC_HTTP_STATUS_MIN
               : (uint32_t)operation->status;
}

/* The HTTP status of a failed operation, or else its enum sq_status; 0: it succeeded. */
static inline uint16_t status_error_of(const struct sq_operation *operation)
{
    if (sq_is_answered(operation)) {
        return 0;
    }
    const bool is_http = status_failure_of(operation) >= SQ_STATUS_COUNT;
    return (uint16_t)(is_http ? operation->result : operation->status);
}

#endif
