/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The memory that the workers of a pool share. */
#include "sim/worker/ledger.h"

#include "tests/unit/harness.h"

#include <sys/wait.h>
#include <unistd.h>

TEST(ledger, a_fork_adds_for_all)
{
    struct ledger *ledger = ledger_new();
    const pid_t pid = fork();
    if (pid == 0) {
        _exit(ledger_add(ledger, LEDGER_CONFIRMED, 7) ? 0 : 1);
    }
    int status = -1;
    waitpid(pid, &status, 0);
    CHECK_EQUAL(status, 0);
    CHECK(ledger_has(ledger, LEDGER_CONFIRMED, 7) && !ledger_add(ledger, LEDGER_CONFIRMED, 7));
    CHECK(!ledger_has(ledger, LEDGER_REPEATED, 7) && !ledger_has(ledger, LEDGER_CONFIRMED, 8));
    ledger_free(ledger);
}

TEST(ledger, overwritten_bytes_are_missing)
{
    struct ledger *ledger = ledger_new();
    struct vec bytes;
    vec_init(&bytes, 1, UINT32_MAX);
    for (uint8_t key = 1; key <= 40; key++) {
        static uint8_t megabyte[1000000];
        megabyte[0] = key;
        vec_clear(&bytes);
        vec_append_all(&bytes, megabyte, sizeof(megabyte));
        ledger_put_bytes(ledger, key, &bytes);
    }
    CHECK(!ledger_get_bytes(ledger, 3, &bytes));
    CHECK(!ledger_get_bytes(ledger, 41, &bytes));
    CHECK(ledger_get_bytes(ledger, 39, &bytes) && *(uint8_t *)bytes.items == 39);
    vec_release(&bytes);
    ledger_free(ledger);
}
