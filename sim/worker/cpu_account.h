/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Where the CPU time of squall and of the programs went. It depends on the host. */
#ifndef SQUALL_WORKER_CPU_ACCOUNT_H
#define SQUALL_WORKER_CPU_ACCOUNT_H

#include <stdint.h>

enum cpu_purpose {
    CPU_RUNS,
    CPU_BOOTS,       /* the pasts that several runs share */
    CPU_REFERENCES,  /* runs without faults, and longer runs */
    CPU_CONTROLS,    /* whether squall itself has caused a result */
    CPU_REPETITIONS, /* confirmations, rechecks and stories */
    CPU_OTHER,       /* the rest of what the kernel has counted; it has no runs */
    CPU_PURPOSES
};

struct cpu_account {
    int64_t ns[CPU_PURPOSES];
    uint32_t counts[CPU_PURPOSES];
};

static inline void cpu_account_add(struct cpu_account *sum, const struct cpu_account *part)
{
    for (uint32_t i = 0; i < CPU_PURPOSES; i++) {
        sum->ns[i] += part->ns[i];
        sum->counts[i] += part->counts[i];
    }
}

static inline int64_t cpu_account_total_ns(const struct cpu_account *account)
{
    int64_t ns = 0;
    for (uint32_t i = 0; i < CPU_PURPOSES; i++) {
        ns += account->ns[i];
    }
    return ns;
}

#endif
