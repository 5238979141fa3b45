/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/ledger.h"

#include "sim/base/hash.h"

#include <stdatomic.h>
#include <sys/mman.h>

#define SLOTS  65536
#define PROBES 16

struct ledger {
    _Atomic uint64_t slots[SLOTS]; /* 0: free */
};

struct ledger *ledger_new(void)
{
    void *memory = mmap(NULL, sizeof(struct ledger), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    return memory != MAP_FAILED ? memory : NULL;
}

void ledger_free(struct ledger *ledger)
{
    if (ledger != NULL) {
        munmap(ledger, sizeof(*ledger));
    }
}

static uint64_t entry_of(enum ledger_fact fact, uint64_t key)
{
    return hash_mix(hash_mix(0, fact), key) | (UINT64_C(1) << 63);
}

bool ledger_add(struct ledger *ledger, enum ledger_fact fact, uint64_t key)
{
    const uint64_t entry = entry_of(fact, key);
    uint64_t found = 0;
    for (uint32_t i = 0; ledger != NULL && i < PROBES && found != entry; i++) {
        found = 0;
        if (atomic_compare_exchange_strong(&ledger->slots[(entry + i) % SLOTS], &found, entry)) {
            return true;
        }
    }
    return false;
}

bool ledger_has(const struct ledger *ledger, enum ledger_fact fact, uint64_t key)
{
    const uint64_t entry = entry_of(fact, key);
    for (uint32_t i = 0; ledger != NULL && i < PROBES; i++) {
        if (ledger->slots[(entry + i) % SLOTS] == entry) {
            return true;
        }
    }
    return false;
}
