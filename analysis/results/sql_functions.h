/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The SQL functions of squall's own queries. Other programs read the stored views, so SQLite
 * refuses these functions there.
 *
 *     check_has(NAME, TRAIT)     1 if the check has the trait (check_trait_named), else 0 */
#ifndef SQUALL_ANALYSIS_SQL_FUNCTIONS_H
#define SQUALL_ANALYSIS_SQL_FUNCTIONS_H

#include <sqlite3.h>

/* If it fails, the connection has the error. */
bool sql_functions_add(sqlite3 *db);

#endif
