/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/results/sql_functions.h"

#include "sim/spec/check_kind.h"

#include <stddef.h>

static void has_trait(sqlite3_context *context, int, sqlite3_value **values)
{
    const char *name = (const char *)sqlite3_value_text(values[0]);
    const char *word = (const char *)sqlite3_value_text(values[1]);
    const uint32_t trait = word != NULL ? check_trait_named(word) : 0;
    if (trait == 0) {
        sqlite3_result_error(context, "check_has: unknown trait", -1);
        return;
    }
    sqlite3_result_int(context, name != NULL && check_has(name, trait));
}

bool sql_functions_add(sqlite3 *db)
{
    const int flags = SQLITE_UTF8 | SQLITE_DETERMINISTIC | SQLITE_DIRECTONLY;
    return sqlite3_create_function(db, "check_has", 2, flags, NULL, has_trait, NULL, NULL) ==
           SQLITE_OK;
}
