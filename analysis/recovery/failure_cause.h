/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The cause of a failure, as fields. call_trail.c, storm.c and judge_loss.c find causes, and
 * failure_cause.c words them. The report compares causes by their fields, never by their sentences.
 *
 * Example: the form FORM_NO_CALLS with the service "api", the peer "db2" and the time 14 s reads
 * "api gets requests, but has not called db2 since 14s". */
#ifndef SQUALL_ANALYSIS_FAILURE_CAUSE_H
#define SQUALL_ANALYSIS_FAILURE_CAUSE_H

#include "analysis/recovery/recovery_review.h"

#define FAILURE_CAUSE_NO_TIME (-1)

enum failure_cause_form {
    /* The service has stopped. */
    FORM_EXITED, /* the violation of process.runs says how */
    FORM_BROKEN, /* `error` says how */
    FORM_DOWN,
    /* The failing requests lead to the hop between the service and its peer. */
    FORM_FAILS_ITSELF,
    FORM_SLOW_ITSELF,
    FORM_NO_CALLS,
    FORM_NO_REPLY,
    FORM_IS_REJECTED,
    FORM_ANSWERS_ERRORS,
    FORM_REFUSES,
    /* Nothing more is known than `finding`. */
    FORM_CALLS_ENDED,
    FORM_CALLS_DECREASED,
    FORM_REQUESTS_FAIL,
    FORM_REQUESTS_SLOW,
    /* The service has lost writes. */
    FORM_POWER_LOSS,
    FORM_FINAL_RESTART,
    FORM_RESTART,
    FORM_NEW_POD,
    FORM_NEW_CONTAINER,
    FORM_KILL,
    FORM_NEVER_STORED,
    /* The service reconnects without a pause. */
    FORM_STORM,
    /* The service repeats the same work. */
    FORM_LOOP,
    FORM_COUNT
};

enum failure_cause_loss { LOST_SOME_WRITES, LOST_LATEST_WRITES, LOST_ALL_WRITES };

/* A member that does not apply is NULL, 0 or "". The pointers borrow from the run. */
struct failure_cause {
    enum failure_cause_form form;
    uint32_t group;      /* the service at fault */
    sq_node node;        /* of that group; SQ_NODE_NONE: no single one is known */
    int64_t time_ns;     /* when it began, or FAILURE_CAUSE_NO_TIME */
    int64_t duration_ns; /* of the storm, or of the period whose writes were lost */
    const char *peer;    /* the service or load at the other end */
    uint32_t port;       /* of the callee */
    const struct call_kind *call;
    char error[RESULT_WORDS_SIZE];
    int64_t attempts; /* of a storm */
    const char *loop; /* its description */
    enum failure_cause_loss loss;
    const struct recovery_finding *finding;
};

/* Adds the notes of sim/spec/cause_note.h: the sentence and the fields, with secrets masked. */
void failure_cause_add(const struct run_spec *spec, const struct failure_cause *cause,
                       struct run_result *result);

/* Removes the cause, with its fields and quoted lines. Storms stay. */
void failure_cause_remove(struct run_result *result);

#endif
