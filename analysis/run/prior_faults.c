/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/run/prior_faults.h"

#include "analysis/run/fact.h"

#include <stdio.h>
#include <string.h>

static bool is(const char *word, const char *other)
{
    return strcmp(word, other) == 0;
}

uint32_t prior_faults_of(const char *kind, const char *action)
{
    const bool is_crash = is(kind, "NodeChaos") && !is(action, "pause") && !is(action, "suspend");
    const bool is_power_loss = is(action, "power-loss") || is(action, "node-loss");
    const bool is_of_disk = is(action, "wipe") || (is(kind, "IOChaos") && !is(action, "latency"));
    return (is_crash ? PRIOR_CRASH : 0) | (is_power_loss ? PRIOR_POWER_LOSS : 0) |
           (is_of_disk ? PRIOR_DISK_FAULT : 0);
}

void prior_faults_keep(const struct run_result *spoiled, int64_t time_ns,
                       struct run_result *repetition)
{
    uint32_t bits = 0;
    for (uint32_t i = 0; i < spoiled->faults.count; i++) {
        const struct result_fault *fault = vec_at(&spoiled->faults, i);
        bits |= fault->start_ns <= time_ns ? prior_faults_of(fault->kind, fault->action) : 0;
    }
    char time[24];
    (void)snprintf(time, sizeof(time), "%lld", (long long)time_ns);
    fact_set(repetition, FACT_SPOILED_FAULTS, time, 1 + (size_t)bits);
}
