/* SPDX-License-Identifier: MIT
 *
 * Example of a custom checker: no successful response takes longer than the scenario allows.
 *
 *     cc -std=c23 -O2 -fPIC -shared -Isim/include -o late.so models/example/late.c
 *
 *     checks:
 *       - always: {plugin: ./late.so, options: 250}    # milliseconds */
#include "squall_check.h"

#include <stdio.h>
#include <stdlib.h>

/* The state of one run. */
struct late {
    const struct sq_judge *judge;
    sq_time limit;
};

static void on_complete(void *context, const struct sq_operation *operation)
{
    const struct late *late = context;
    const sq_time took = sq_latency(operation);
    if (operation->outcome != SQ_OUTCOME_OK) {
        return;
    }
    late->judge->compare(late->judge->context, 1);
    if (took > late->limit) {
        char text[96];
        snprintf(text, sizeof(text), "the response for key %llu took %lld ms",
                 (unsigned long long)operation->key, (long long)(took / 1000000));
        late->judge->violate(late->judge->context, operation->completed, operation->replied_by,
                             text);
    }
}

static const char *refuse(const char *options)
{
    return strtol(options, NULL, 10) > 0 ? NULL : "specify the maximum latency in milliseconds";
}

static void begin(const struct sq_checked_run *run, struct sq_observer *observer)
{
    struct late *late = malloc(sizeof(*late));
    late->judge = run->judge;
    late->limit = (sq_time)strtol(run->options, NULL, 10) * 1000000;
    observer->context = late;
    observer->on_complete = on_complete;
}

static void end(void *context, const struct sq_look *look)
{
    (void)look;
    free(context);
}

const struct sq_checker *squall_checker_v1(void)
{
    static const struct sq_checker checker = {
        .abi_version = SQ_ABI_VERSION,
        .size = sizeof(checker),
        .description = "no successful response takes longer than the given number of milliseconds",
        .refuse = refuse,
        .begin = begin,
        .end = end,
    };
    return &checker;
}
