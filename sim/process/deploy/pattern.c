/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compiled patterns are cached for all runs of a worker, because a crashed node frees nothing.
 * squall never sets a locale, so patterns match bytes on every host. */
#include "sim/process/deploy/pattern.h"

#include <regex.h>
#include <stdlib.h>
#include <string.h>

#define CACHE_SIZE 256
#define FLAGS      (REG_EXTENDED | REG_NOSUB)

struct compiled {
    char *pattern; /* NULL: the entry is unused */
    bool is_valid;
    regex_t regex;
};

static const struct compiled *compile(const char *pattern)
{
    static struct compiled cache[CACHE_SIZE];
    static size_t oldest;
    for (size_t i = 0; i < CACHE_SIZE && cache[i].pattern != NULL; i++) {
        if (strcmp(cache[i].pattern, pattern) == 0) {
            return &cache[i];
        }
    }
    struct compiled *entry = &cache[oldest];
    oldest = (oldest + 1) % CACHE_SIZE;
    if (entry->is_valid) {
        regfree(&entry->regex);
    }
    free(entry->pattern);
    entry->pattern = strdup(pattern);
    entry->is_valid = regcomp(&entry->regex, pattern, FLAGS) == 0;
    return entry;
}

bool pattern_matches(const char *pattern, const char *line)
{
    const struct compiled *compiled = compile(pattern);
    return compiled->is_valid && regexec(&compiled->regex, line, 0, NULL, 0) == 0;
}
