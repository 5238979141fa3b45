/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether two failures in results of squall 0.7.0 have the same cause. That release stored
 * a cause only as a sentence, so the sentences are compared without their times and counts. Each
 * word that begins with a digit is dropped, unless it is an error code, as in "HTTP 500".
 *
 * Example: "api has not called db1 since 14s" matches "api has not called db1 since 9s", but not
 * "api has not called db2 since 14s". */
#include "sim/base/text.h"
#include "sim/migrate/steps.h"

#include <string.h>

/* True if an error code follows this word. MySQL's codes follow "error". */
static bool introduces_error(const char *word)
{
    return text_glob("HTTP *", word) || text_glob("SQLSTATE *", word) || text_glob("error *", word);
}

const char *migrate_cause(struct arena *arena, const char *sentence)
{
    char *key = arena_strdup(arena, sentence);
    char *end = key;
    bool is_error = false;
    for (const char *word = sentence; *word != '\0';) {
        size_t length = strcspn(word, " ");
        length += word[length] == ' ';
        if (is_error || *word < '0' || *word > '9') {
            memcpy(end, word, length);
            end += length;
        }
        is_error = introduces_error(word);
        word += length;
    }
    *end = '\0';
    return key;
}
