/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Results that a node publishes to the consumer of its views. The consumer is the node with the
 * same index in another group. It has a continuous query, for the value of a key or the sum over a
 * group of keys, and receives an update when the result changes.
 *
 * The consumer controls the flow. It can limit the results per second, let them time out, reject
 * them, or ignore them all for a while. Changes in the meantime are coalesced into the next result.
 * Nothing waits for the consumer. A result that it missed is resent after a delay, with the value
 * current by then, until the consumer accepts it. */
#ifndef SQUALL_MODELS_LIVING_RESULTS_H
#define SQUALL_MODELS_LIVING_RESULTS_H

#include "view.h"

struct result;

/* A zeroed struct has no consumer. */
struct results {
    struct sq_env *env;
    const struct views *views;
    const char *consumer; /* name of the consumer group */
    uint64_t group_by;    /* keys per result; at least 1 */
    sq_time pause;        /* delay between two results */
    sq_time remind_after;
    uint64_t timer_tag;    /* timer tag for the reminder of result 0; the others follow */
    uint32_t patience;     /* ticks allowed for a reminder before the checker reports it lost */
    struct result **items; /* by key */
    uint32_t count;
    uint32_t room;
    struct result *first;
    struct result *last;
    struct result *missed;
    uint32_t under_way;
    sq_fiber publisher;
    uint32_t ticks;
    bool is_ignored;
};

/* The caller must have set the fields from `env` to `patience`. */
void results_start(struct results *results);
/* views.on_update */
void results_on_update(struct results *results, struct view *view);
/* Handles the reminder timer of a result. */
void results_remind(struct results *results, uint64_t key);
/* Pauses results, or resumes them and sends all missed ones. False: there is no consumer. */
bool results_ignore(struct results *results, bool is_ignored);
/* Periodically checks that the consumer was reminded of each missed result. */
void results_tick(struct results *results);

/* For sq_model.names. */
#define RESULTS_NAMES                                                                              \
    {SQ_NAME_COUNTER, "living.results", "number of query results that a subscriber accepted"},     \
        {SQ_NAME_COUNTER, "living.results-shared",                                                 \
         "number of versions of a query result that a subscriber skipped, because the result "     \
         "changed again before delivery"},                                                         \
        {SQ_NAME_COUNTER, "living.results-missed",                                                 \
         "number of query results that a subscriber rejected or did not acknowledge in time"},     \
        {SQ_NAME_COUNTER, "living.reminders", "number of query results resent to a subscriber"},   \
        {SQ_NAME_GAUGE, "living.result-age-us",                                                    \
         "time from an update until a subscriber receives a query result that includes it, in "    \
         "microseconds. If the result includes several new updates, the time starts at the "       \
         "oldest one"},                                                                            \
        {SQ_NAME_GAUGE, "living.results-waiting",                                                  \
         "number of continuous queries whose latest result the node's subscriber has not yet "     \
         "received"},                                                                              \
        {SQ_NAME_INVARIANT, "living.result-is-sum",                                                \
         "each sum that a node sends to a subscriber equals the total of the values in the "       \
         "summed range of keys"},                                                                  \
        {SQ_NAME_INVARIANT, "living.published-once",                                               \
         "a subscriber to a continuous query never accepts the same version of the query's "       \
         "result twice"},                                                                          \
        {SQ_NAME_INVARIANT, "living.failure-reminded",                                             \
         "if a subscriber rejects a query result or does not acknowledge it in time, the node "    \
         "resends that result"}

#endif
