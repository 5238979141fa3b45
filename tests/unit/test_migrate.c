/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The sentences are those that squall 0.7.0 stored. */
#include "analysis/tables/cause_stored.h"

#include "sim/base/base.h"
#include "tests/unit/harness.h"

#include <string.h>

TEST(cause_stored, only_times_and_counts_may_differ)
{
    static const struct {
        const char *one;
        const char *other;
        bool is_same;
    } pairs[] = {{"has not called db1 since 14s", "has not called db1 since 9s", true},
                 {"has not called db1 since 14s", "has not called db2 since 14s", false},
                 {"7 of 9 requests failed from 1.5s", "80 of 80 requests failed from 20s", true},
                 {"db:80 does not accept", "db:81 does not accept", false},
                 {"from api with HTTP 500", "from api with HTTP 503", false},
                 {"with SQLSTATE 25006", "with SQLSTATE 42P01", false}};
    struct arena arena;
    arena_init(&arena);
    for (size_t i = 0; i < ARRAY_COUNT(pairs); i++) {
        const char *key = cause_stored_key(&arena, pairs[i].one);
        CHECK_EQUAL(strcmp(key, cause_stored_key(&arena, pairs[i].other)) == 0, pairs[i].is_same);
    }
    arena_release(&arena);
}
