/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads checker plugins. Unlike a model, a checker is an ordinary part of this process: its C
 * library calls are not simulated. */
#include "sim/host/plugin/checker.h"

#include "sim/host/plugin/plugin.h"
#include "sim/migrate/plugin.h"

#include <string.h>

static bool check_table(const struct sq_checker *checker, const char *path, struct err *err)
{
    if (checker == NULL) {
        return err_set(err, ERR_INPUT, "plugin '%s': " SQ_CHECKER_SYMBOL "() returned NULL", path);
    }
    if (!migrate_check_interface(checker->abi_version, path, err)) {
        return false;
    }
    if (checker->size != sizeof(*checker)) {
        return err_set(err, ERR_INPUT,
                       "plugin '%s': its struct sq_checker has %u bytes, expected %zu; rebuild it",
                       path, checker->size, sizeof(*checker));
    }
    return checker->begin != NULL ||
           err_set(err, ERR_INPUT, "plugin '%s': the checker has no begin function", path);
}

const struct sq_checker *checker_load(const char *path, struct err *err)
{
    const struct sq_checker *(*entry)(void) = NULL;
    void *symbol = plugin_open(path, SQ_CHECKER_SYMBOL, err);
    if (symbol == NULL) {
        return NULL;
    }
    static_assert(sizeof(entry) == sizeof(symbol), "POSIX: a function pointer fits a data pointer");
    memcpy(&entry, &symbol, sizeof(entry));
    const struct sq_checker *checker = entry();
    return check_table(checker, path, err) ? checker : NULL;
}
