/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A list of seeds is kept as ranges, so that a million seeds cost nothing. A seed that occurs twice
 * would count twice in every statistic, so that is refused. */
#include "sim/input/seeds.h"

#include "sim/base/base.h"
#include "sim/base/lookalike.h"
#include "sim/base/mistakes.h"
#include "sim/base/units.h"

#include <inttypes.h>
#include <string.h>

#define DOUBT_BYTES 256 /* of a list that looks like a number */

static bool refuse(struct err *err, const char *text)
{
    return err_input(err, MISTAKE_INVALID_SEEDS,
                     "'%s' is not a list of seeds: write for example '42', '1..1000', '1000@1' "
                     "(1000 seeds from 1) or '1,5,7'",
                     text);
}

/* A number between blanks, none of them inside. */
static bool parse_number(char *text, uint64_t *number)
{
    text += strspn(text, " ");
    size_t length = strlen(text);
    while (length > 0 && text[length - 1] == ' ') {
        text[--length] = '\0';
    }
    return strchr(text, ' ') == NULL && units_u64(text, number, NULL);
}

/* "a..b", "a-b", "count@first" or a single seed. */
static bool parse_range(char *part, struct seed_range *range, const char *text, struct err *err)
{
    char *dots = strstr(part, "..");
    char *dash = dots == NULL ? strchr(part, '-') : NULL;
    char *at = strchr(part, '@');
    uint64_t left = 0;
    uint64_t right = 0;
    char *cut = dots != NULL ? dots : dash != NULL ? dash : at;
    if (cut == NULL) {
        range->count = 1;
        return parse_number(part, &range->first) || refuse(err, text);
    }
    *cut = '\0';
    if (!parse_number(part, &left) || !parse_number(cut + (dots != NULL ? 2 : 1), &right)) {
        return refuse(err, text);
    }
    if (cut != at) {
        if (right < left) {
            return err_input(err, MISTAKE_INVALID_SEEDS,
                             "the seed range '%" PRIu64 "..%" PRIu64
                             "' is reversed: write '%" PRIu64 "..%" PRIu64 "'",
                             left, right, right, left);
        }
        *range = (struct seed_range){left, right - left + 1};
        return right - left < INT64_MAX ||
               err_input(err, MISTAKE_INVALID_SEEDS, "'%s' has too many seeds", text);
    }
    if (left == 0 || left > INT64_MAX || right > UINT64_MAX - (left - 1)) {
        return err_input(err, MISTAKE_INVALID_SEEDS, "'%s' has no seeds, or too many", text);
    }
    *range = (struct seed_range){right, left};
    return true;
}

static bool overlap(const struct seed_range *left, const struct seed_range *right)
{
    uint64_t left_last = left->first + (left->count - 1);
    uint64_t right_last = right->first + (right->count - 1);
    return left->first <= right_last && right->first <= left_last;
}

static bool add_range(struct seed_range *ranges, uint32_t *count, struct seed_range range,
                      uint64_t *total, struct err *err)
{
    if (*count == SEEDS_RANGES_MAX) {
        return err_input(err, MISTAKE_INVALID_SEEDS, "more than %d ranges of seeds",
                         SEEDS_RANGES_MAX);
    }
    for (uint32_t index = 0; index < *count; index++) {
        if (overlap(&ranges[index], &range)) {
            uint64_t twice = range.first > ranges[index].first ? range.first : ranges[index].first;
            return err_input(err, MISTAKE_INVALID_SEEDS, "seed %" PRIu64 " is listed twice", twice);
        }
    }
    if (range.count > INT64_MAX - *total) {
        return err_input(err, MISTAKE_INVALID_SEEDS, "too many seeds");
    }
    ranges[(*count)++] = range;
    *total += range.count;
    return true;
}

bool seeds_parse(const char *text, struct arena *arena, struct seed_range **ranges,
                 uint32_t *range_count, uint64_t *seed_count, struct err *err)
{
    ASSERT(text != NULL);
    ASSERT(ranges != NULL);
    *range_count = 0;
    *seed_count = 0;
    uint32_t parts = 1;
    for (const char *at = text; *at != '\0'; at++) {
        parts += *at == ',' || *at == ';' ? 1 : 0;
    }
    parts = parts < SEEDS_RANGES_MAX ? parts : SEEDS_RANGES_MAX;
    *ranges = arena_alloc_array(arena, parts, sizeof(**ranges));
    char *copy = arena_alloc(arena, strlen(text) + 1);
    if (!lookalike_fold(text, copy, strlen(text) + 1)) {
        return refuse(err, text);
    }
    for (char *part = copy; part != NULL;) {
        char *comma = strpbrk(part, ",;");
        if (comma != NULL) {
            *comma = '\0';
        }
        struct seed_range range = {0};
        if (!parse_range(part, &range, text, err) ||
            !add_range(*ranges, range_count, range, seed_count, err)) {
            return false;
        }
        part = comma == NULL ? NULL : comma + 1;
    }
    return true;
}

uint64_t seeds_regressions(const char *text, const struct seed_range *ranges)
{
    const char *end = strchr(text, ';');
    uint64_t count = 0;
    for (const char *at = text; end != NULL && at <= end; at++) {
        count += *at == ',' || at == end ? (ranges++)->count : 0;
    }
    return count;
}

/* "1,000", "1..2,500": does every comma part groups of three digits, and one of them a round
 * number? "1, 500", "100,200" and "7,123" are lists. */
static bool is_grouped(const char *text)
{
    bool is_round = false;
    for (const char *comma = strchr(text, ','); comma != NULL; comma = strchr(comma + 1, ',')) {
        const char *group = comma + 1;
        if (comma == text || comma[-1] < '0' || comma[-1] > '9' ||
            strspn(group, "0123456789") != 3) {
            return false;
        }
        is_round =
            is_round || group[0] == '0' || (comma[-1] != '0' && memcmp(group + 1, "00", 2) == 0);
    }
    return is_round;
}

/* Copies the text with `between` for each comma; `out` has room. */
static void respell(const char *text, const char *between, char *out)
{
    for (; *text != '\0'; text++) {
        const size_t length = *text == ',' ? strlen(between) : 1;
        memcpy(out, *text == ',' ? between : text, length);
        out += length;
    }
    *out = '\0';
}

enum seeds_doubt seeds_doubt(const char *text, struct err *err)
{
    ASSERT(text != NULL);
    char count[DOUBT_BYTES];
    char list[DOUBT_BYTES];
    uint64_t only = 0;
    if (strlen(text) < DOUBT_BYTES / 2 && is_grouped(text)) {
        respell(text, "", count);
        respell(text, ", ", list);
        err_input(err, MISTAKE_AMBIGUOUS_SEEDS,
                  "'%s' is read as a list of seeds: write '%s%s' for that many seeds, or '%s' for "
                  "the list",
                  text, strstr(text, "..") == NULL ? "1.." : "", count, list);
        return SEEDS_GROUPED;
    }
    if (text[0] == '\0' || strpbrk(text, "x,") != NULL || !units_u64(text, &only, NULL) ||
        only < 2) {
        return SEEDS_CLEAR;
    }
    err_input(err, MISTAKE_AMBIGUOUS_SEEDS,
              "this is the single seed %" PRIu64 ": write '1..%" PRIu64
              "' for that many seeds, or '%" PRIu64 "..%" PRIu64 "' for this one",
              only, only, only, only);
    return SEEDS_LONE;
}
