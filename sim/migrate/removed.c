/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/migrate/removed.h"

#include "sim/base/base.h"
#include "sim/base/mistakes.h"

#include <string.h>

/* A word without a dash counts only as the first argument. */
static const struct {
    const char *command;
    const char *word;
    const char *step;
} removed[] = {
    {"check", "--upgrade", "Convert a scenario with `squall: 1` by using squall 0.9.0"},
    {"predict", "--beside", "Write --simulate"},
    {"new", "comes-back", "Write 'overload-recovery'"},
    {"new", "gate", "Write 'ci-gate'"},
};

bool migrate_check_words(char *const *words, struct err *err)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(removed); i++) {
        const bool is_option = removed[i].word[0] == '-';
        for (uint32_t k = 1; words[k] != nullptr && (is_option || k == 1); k++) {
            if (strcmp(words[0], removed[i].command) == 0 &&
                strcmp(words[k], removed[i].word) == 0) {
                return err_input(err, is_option ? MISTAKE_INVALID_USAGE : MISTAKE_UNKNOWN_VALUE,
                                 "`squall %s %s` was removed in 0.10.0. %s", words[0], words[k],
                                 removed[i].step);
            }
        }
    }
    return true;
}
