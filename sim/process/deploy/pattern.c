/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compiled patterns are cached for all runs of a worker, because a crashed node frees nothing.
 * squall never sets a locale, so patterns match bytes on every host. */
#include "sim/process/deploy/pattern.h"

#include <regex.h>
#include <stdio.h>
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

/* Options are checked before their placeholders are expanded, so each one becomes a letter. */
static void hide_placeholders(char *pattern)
{
    for (char *at = strstr(pattern, "${{"); at != NULL; at = strstr(at + 1, "${{")) {
        const char *end = strstr(at, "}}");
        if (end != NULL) {
            *at = 'x';
            memmove(at + 1, end + 2, strlen(end + 2) + 1);
        }
    }
}

const char *pattern_error(const char *pattern)
{
    static char reason[128];
    regex_t regex;
    if (pattern[0] == '\0') {
        return "it is empty";
    }
    /* regcomp accepts Perl's \d, but reads it as the letter. */
    for (const char *at = strchr(pattern, '\\'); at != NULL && at[1] != '\0';
         at = strchr(at + 2, '\\')) {
        if (at[1] == 'd') {
            return "POSIX patterns have no \\d; write [0-9]";
        }
    }
    char *plain = strdup(pattern);
    if (plain == NULL) {
        return "memory is short";
    }
    hide_placeholders(plain);
    const int error = regcomp(&regex, plain, FLAGS);
    free(plain);
    if (error == 0) {
        regfree(&regex);
        return NULL;
    }
    (void)regerror(error, &regex, reason, sizeof(reason));
    return reason;
}

bool pattern_matches(const char *pattern, const char *line)
{
    const struct compiled *compiled = compile(pattern);
    return compiled->is_valid && regexec(&compiled->regex, line, 0, NULL, 0) == 0;
}
