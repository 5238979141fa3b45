/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall 0.7.0 stored a cause only as a sentence. Two such sentences have the same cause if they
 * differ only in times and counts. Those are the words that begin with a digit, except for error
 * codes. Current results never come here, so rewording a cause does not affect this file.
 *
 * Example: "api has not called db1 since 14s" has the key "api has not called db1 since ". So
 * has the same sentence with "9s", but not the one with "db2". */
#include "analysis/tables/cause_stored.h"

#include "sim/base/text.h"

#include <string.h>

/* True if an error code follows this word. MySQL's codes follow "error". */
static bool introduces_error(const char *word)
{
    return text_glob("HTTP *", word) || text_glob("SQLSTATE *", word) || text_glob("error *", word);
}

const char *cause_stored_key(struct arena *arena, const char *sentence)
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
