/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/deploy/closing_line.h"

#include "sim/host/program/recurring.h"

#include <strings.h>

#define RECENT_NS INT64_C(1000000000)
#define LETTERS   "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define WORD_MIN  3  /* letters */
#define LEVEL_MAX 64 /* a line's level starts within this many bytes */

/* Each word is followed by a space. */
static const char farewells[] =
    "abort aborted aborting bye exit exited exiting goodbye quit quitting "
    "shutdown shutting stopped stopping terminated terminating ";
static const char fillers[] =
    "and application because code crit critical down due err error errors failed failure fatal "
    "level msg now previous process program server status the time warn warning with ";
static const char routine_levels[] = "debug inf info note notice trace ";

enum rank { RANK_NOTHING, RANK_STATEMENT, RANK_ERROR };

struct words {
    uint32_t own_count; /* that are in none of the lists */
    bool has_farewell;
    bool is_routine;
};

static bool is_among(const char *list, const char *word, size_t length)
{
    for (; *list != '\0'; list += strcspn(list, " ") + 1) {
        if (strncasecmp(list, word, length) == 0 && list[length] == ' ') {
            return true;
        }
    }
    return false;
}

/* A date may have the name of its month, so the words before a time of day do not count. */
static struct words read_words(const char *line)
{
    struct words words = {0};
    for (const char *at = line; *at != '\0';) {
        const size_t length = strspn(at, LETTERS);
        const bool is_early = at - line < LEVEL_MAX;
        if (is_early && strspn(at, "0123456789:") >= strlen("00:00:00")) {
            words.own_count = 0;
        } else if (length >= WORD_MIN && is_among(farewells, at, length)) {
            words.has_farewell = true;
        } else if (length >= WORD_MIN && is_early && is_among(routine_levels, at, length)) {
            words.is_routine |= words.own_count <= 1;
        } else if (length >= WORD_MIN && !is_among(fillers, at, length)) {
            words.own_count++;
        }
        at += length > 0 ? length : 1;
    }
    return words;
}

static bool starts_usage(const char *line)
{
    return strncasecmp(line, "usage", strlen("usage")) == 0;
}

static enum rank rank_of(const char *line)
{
    const struct words words = read_words(line);
    if (*line == ' ' || *line == '\t' || starts_usage(line) || strstr(line, "--help") != NULL ||
        words.is_routine || words.own_count == 0) {
        return RANK_NOTHING;
    }
    if (recurring_is_error(line)) {
        return RANK_ERROR;
    }
    return words.has_farewell ? RANK_NOTHING : RANK_STATEMENT;
}

static const struct closing_line *line_at(const struct closing_lines *lines, uint32_t back)
{
    return &lines->lines[(lines->count - 1 - back) % CLOSING_LINES];
}

const char *closing_lines_at(const struct closing_lines *lines, uint32_t back)
{
    return line_at(lines, back)->text;
}

char *closing_lines_add(struct closing_lines *lines, sq_time now)
{
    struct closing_line *line = &lines->lines[lines->count++ % CLOSING_LINES];
    line->time = now;
    return line->text;
}

const char *closing_lines_explain(const struct closing_lines *lines, sq_time now)
{
    uint32_t count = 0;
    uint32_t usage_count = 0; /* of the last lines */
    while (count < lines->count && count < CLOSING_LINES &&
           now - line_at(lines, count)->time <= RECENT_NS) {
        usage_count = starts_usage(closing_lines_at(lines, count)) ? count + 1 : usage_count;
        count++;
    }
    const char *found = NULL;
    enum rank best = RANK_NOTHING;
    for (uint32_t back = 0; back < count; back++) {
        const enum rank rank = rank_of(closing_lines_at(lines, back));
        if (rank <= best || (rank == RANK_STATEMENT && back < usage_count)) {
            continue;
        }
        if (back == 0) {
            return NULL;
        }
        best = rank;
        found = closing_lines_at(lines, back);
    }
    return found;
}
