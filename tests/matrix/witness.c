/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checker plugin that never fails. It shows whether a breakage changed what clients saw, without
 * relying on the checks under test. Its number of comparisons is a fingerprint of all responses;
 * the lowest bit is set if the run had final reads. The scenario has one load. */
#include "squall_check.h"

#include <stdlib.h>

struct witness {
    const struct sq_judge *judge;
    uint64_t fingerprint; /* a sum, so the order of responses does not matter */
    bool has_final_reads;
};

static uint64_t mix(uint64_t hash, uint64_t word)
{
    hash = (hash ^ word) * UINT64_C(0x9e3779b97f4a7c15);
    return hash ^ hash >> 29;
}

static void on_invoke(void *context, const struct sq_operation *operation)
{
    struct witness *witness = context;
    witness->has_final_reads = witness->has_final_reads || operation->load > 0;
}

static void on_complete(void *context, const struct sq_operation *operation)
{
    struct witness *witness = context;
    uint64_t hash = mix(mix(mix(1, operation->id), operation->status), operation->result);
    for (uint32_t i = 0; i < operation->word_count; i++) {
        hash = mix(hash + 1, operation->words[i]);
    }
    witness->fingerprint += hash;
}

static void begin(const struct sq_checked_run *run, struct sq_observer *observer)
{
    struct witness *witness = calloc(1, sizeof(*witness));
    if (witness == NULL) {
        abort();
    }
    witness->judge = run->judge;
    observer->context = witness;
    observer->on_invoke = on_invoke;
    observer->on_complete = on_complete;
}

static void end(void *context, const struct sq_look *look)
{
    struct witness *witness = context;
    (void)look;
    witness->judge->compare(witness->judge->context,
                            2 * (1 + (witness->fingerprint >> 24)) + witness->has_final_reads);
    free(witness);
}

const struct sq_checker *squall_checker_v1(void);

const struct sq_checker *squall_checker_v1(void)
{
    static const struct sq_checker checker = {
        .abi_version = SQ_ABI_VERSION,
        .size = sizeof(checker),
        .description = "fingerprint of the responses",
        .begin = begin,
        .end = end,
    };
    return &checker;
}
