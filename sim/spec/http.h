/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The HTTP requests of a load (`protocol: http`), and their form on the simulated network.
 *
 * An operation travels as a struct sq_kv_request whose padding starts with a struct spec_http_wire.
 * The target node looks up the request and fills in its placeholders. A request without `operation`
 * is recorded as a read of a key that no load writes, so it cannot affect a check. */
#ifndef SQUALL_SPEC_HTTP_H
#define SQUALL_SPEC_HTTP_H

#include "squall.h"

#define SPEC_HTTP_PORT        80
#define SPEC_HTTP_TLS_PORT    443
#define SPEC_HTTP_STATUS_MIN  100
#define SPEC_HTTP_STATUS_END  600
#define SPEC_HTTP_MAGIC       UINT32_C(0x70747468) /* "http" */
#define SPEC_HTTP_UNUSED_KEYS (UINT64_C(1) << 31)  /* no load writes keys above half of this */

/* These stand for the status of a response that fails a check of its content. No response has them.
 * The second one is for a guessed check, unless the body is empty. */
#define SPEC_HTTP_WRONG_CONTENT   1000
#define SPEC_HTTP_CHANGED_CONTENT 1001

/* A set of status codes. A zeroed set is empty. */
struct spec_http_statuses {
    uint64_t bits[(SPEC_HTTP_STATUS_END + 63) / 64];
};

static inline bool spec_http_has(const struct spec_http_statuses *set, uint32_t code)
{
    return code < SPEC_HTTP_STATUS_END && (set->bits[code / 64] >> code % 64 & 1) != 0;
}

/* Adds the codes from `first` to `last`, inclusive. */
static inline void spec_http_add(struct spec_http_statuses *set, uint32_t first, uint32_t last)
{
    for (uint32_t code = first; code <= last && code < SPEC_HTTP_STATUS_END; code++) {
        set->bits[code / 64] |= UINT64_C(1) << code % 64;
    }
}

/* The error that a status stands for in client policies, such as `retryOn` and `failureOn`. */
static inline enum sq_status spec_http_error(uint32_t code)
{
    return code == 429 || code == 503   ? SQ_E_OVERLOADED
           : code >= 500                ? SQ_E_CRASH
           : code == 404 || code == 410 ? SQ_E_KEY_NOT_FOUND
           : code == 408                ? SQ_E_UNAVAILABLE
           : code == 409                ? SQ_E_CONFLICT
           : code >= 400                ? SQ_E_MALFORMED
                                        : SQ_E_ABORT;
}

/* For a redirect from a plain connection to an https URL. An edge redirects permanently, or to the
 * same page. Any other redirect is the application's own answer, which names its public address. */
static inline bool spec_http_is_upgrade(uint32_t code, bool is_same_page)
{
    return code == 301 || code == 308 || (is_same_page && (code == 302 || code == 307));
}

enum spec_http_operation {
    SPEC_HTTP_OTHER,
    SPEC_HTTP_READ,
    SPEC_HTTP_WRITE,
};

struct spec_http_texts {
    const char *const *items;
    uint32_t count;
};

struct spec_http_request {
    const char *name;
    struct spec_http_texts tags;
    const char *method;
    const char *path;
    const char *headers;     /* lines that end with CR LF; "": none */
    const char *body;        /* NULL: none */
    const char *value_field; /* of a read: JSON members, separated by dots; NULL: the whole body */
    const char *const *contains; /* texts that the body of the response must have */
    uint32_t contains_count;
    struct spec_http_texts missing; /* a body with one of them says that the key does not exist */
    struct spec_http_texts failed;  /* a body with one of them reports an error */
    uint64_t size_min;              /* of the body of the response */
    uint64_t size_max;              /* 0: any */
    uint64_t weight_end;            /* the sum of the weights up to and including this request */
    uint32_t bytes;                 /* of method, path, headers and body */
    bool is_literal;                /* {key} and {value} are ordinary text */
    bool is_guessed;                /* a correct response might fail the checks of the content */
    bool has_own_success;           /* the scenario lists the statuses */
    bool doubts_redirects; /* a redirect is a failure if the page had none before the first fault */
    enum spec_http_operation operation;
    struct spec_http_statuses success;
    struct spec_http_statuses not_leader; /* the request had no effect, and needs another node */
    const struct spec_http_capture *captures; /* sim/spec/http_session.h */
    uint32_t capture_count;
};

/* Is this the request's name, or one of its tags? */
static inline bool spec_http_is_called(const struct spec_http_request *request, const char *name)
{
    bool is_called = request->name != NULL && strcmp(request->name, name) == 0;
    for (uint32_t i = 0; i < request->tags.count; i++) {
        is_called = is_called || strcmp(request->tags.items[i], name) == 0;
    }
    return is_called;
}

struct spec_http_wire {
    uint32_t magic; /* SPEC_HTTP_MAGIC; 0: the operation is no HTTP request */
    uint32_t load;
    uint64_t request; /* index in the load's `requests` */
    uint64_t key;     /* for {key} */
    uint64_t value;   /* for {value} */
};

/* The data of an error response that an HTTP status caused. */
struct spec_http_failure {
    uint32_t magic;
    uint32_t code;
};

/* The status in the data of an error response; 0: it has none. */
static inline uint32_t spec_http_failure_code(const void *data, size_t size)
{
    struct spec_http_failure failure = {0};
    if (size == sizeof(failure)) {
        memcpy(&failure, data, size);
    }
    const bool is_known =
        failure.code == SPEC_HTTP_WRONG_CONTENT || failure.code == SPEC_HTTP_CHANGED_CONTENT ||
        (failure.code >= SPEC_HTTP_STATUS_MIN && failure.code < SPEC_HTTP_STATUS_END);
    return failure.magic == SPEC_HTTP_MAGIC && is_known ? failure.code : 0;
}

#endif
