/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Version declarations: parsing of ranges and comparison by number. */
#include "sim/spec/versions.h"

#include <stdlib.h>
#include <string.h>

struct span {
    const char *start;
    const char *end;
};

struct range {
    struct span name;
    struct span low;
    struct span high;
};

static bool is_digit(char character)
{
    return character >= '0' && character <= '9';
}

static size_t length_of(struct span span)
{
    return (size_t)(span.end - span.start);
}

static const char *find(struct span span, const char *text)
{
    return memmem(span.start, length_of(span), text, strlen(text));
}

/* Numbers that are separated by single dots, or nothing. */
static bool is_bound(struct span span)
{
    for (const char *at = span.start; at < span.end; at++) {
        const bool is_separator =
            *at == '.' && at > span.start && at + 1 < span.end && at[1] != '.';
        if (!is_digit(*at) && !is_separator) {
            return false;
        }
    }
    return true;
}

static bool parse_range(struct span alternative, struct range *range)
{
    const char *space = find(alternative, " ");
    const char *dots = find(alternative, "..");
    if (space == NULL || space == alternative.start || dots == NULL || dots < space) {
        return false;
    }
    *range =
        (struct range){{alternative.start, space}, {space + 1, dots}, {dots + 2, alternative.end}};
    return is_bound(range->low) && is_bound(range->high) &&
           length_of(range->low) + length_of(range->high) > 0;
}

/* Compares as many numbers as `bound` has. A number that `version` lacks is 0. */
static int compare(const char *version, struct span bound)
{
    for (const char *at = bound.start; at < bound.end; at++) {
        char *end = NULL;
        const unsigned long long wanted = strtoull(at, &end, 10);
        unsigned long long found = 0;
        at = end;
        if (is_digit(*version)) {
            found = strtoull(version, &end, 10);
            version = *end == '.' ? end + 1 : end;
        }
        if (found != wanted) {
            return found < wanted ? -1 : 1;
        }
    }
    return 0;
}

/* The version in the first entry of this name at or after `from`, or NULL. */
static const char *version_of(const char *from, struct span name)
{
    const size_t length = length_of(name);
    while (from != NULL) {
        if (strncmp(from, name.start, length) == 0 && from[length] == ' ' &&
            is_digit(from[length + 1])) {
            return from + length + 1;
        }
        from = strstr(from, ", ");
        from = from == NULL ? NULL : from + 2;
    }
    return NULL;
}

static enum versions_result compare_range(const char *versions, const struct range *range)
{
    const char *version = version_of(versions, range->name);
    if (version == NULL) {
        return VERSIONS_UNKNOWN;
    }
    for (; version != NULL; version = version_of(version, range->name)) {
        if (compare(version, range->low) >= 0 && compare(version, range->high) <= 0) {
            return VERSIONS_MATCH;
        }
    }
    return VERSIONS_DIFFER;
}

static enum versions_result compare_alternative(const char *versions, struct span alternative)
{
    struct range range;
    if (parse_range(alternative, &range)) {
        return compare_range(versions, &range);
    }
    if (memmem(versions, strlen(versions), alternative.start, length_of(alternative)) != NULL) {
        return VERSIONS_MATCH;
    }
    /* A plugin's version may be a bare number. Then the declaration has no name either. */
    const char *space = find(alternative, " ");
    if (space == NULL) {
        return is_digit(*alternative.start) ? VERSIONS_DIFFER : VERSIONS_UNKNOWN;
    }
    return version_of(versions, (struct span){alternative.start, space}) != NULL ? VERSIONS_DIFFER
                                                                                 : VERSIONS_UNKNOWN;
}

bool versions_is_valid(const char *alternative)
{
    const struct span span = {alternative, alternative + strlen(alternative)};
    struct range range;
    if (find(span, "..") == NULL) {
        return true;
    }
    /* strtoull stops at the dots, so the lower bound can stand for a version. */
    return parse_range(span, &range) && compare(range.low.start, range.high) <= 0;
}

enum versions_result versions_compare(const char *versions, const char *declared)
{
    enum versions_result result = VERSIONS_DIFFER;
    const char *start = declared;
    while (start != NULL) {
        const char *separator = strstr(start, VERSIONS_OR);
        const struct span alternative = {start,
                                         separator != NULL ? separator : start + strlen(start)};
        const enum versions_result one = compare_alternative(versions, alternative);
        if (one == VERSIONS_MATCH) {
            return one;
        }
        result = one == VERSIONS_UNKNOWN ? one : result;
        start = separator != NULL ? separator + strlen(VERSIONS_OR) : NULL;
    }
    return result;
}

const char *versions_upstream(const char *version, struct arena *arena)
{
    const char *epoch = strchr(version, ':');
    const char *really = strstr(version, "really"); /* a downgrade, as in 2.0+really1.9 */
    version = really != NULL ? really + strlen("really") : epoch != NULL ? epoch + 1 : version;
    size_t length = strspn(version, "0123456789.");
    length -= length > 0 && version[length - 1] == '.' ? 1 : 0;
    return arena_strndup(arena, version, length);
}
