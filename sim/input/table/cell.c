/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/table/cell.h"

#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/input/table/calendar.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define DIGITS_MAX 19
#define TIME_MAX   (INT64_MAX / 4)
#define MINUTE_NS  (60 * NS_PER_S)

static const char digits[] = "0123456789";

/* --------------------------------------------------------------------------------------- names */

bool cell_is_among(const char *words, const char *text, size_t length)
{
    char own[80];
    char other[80];
    if (length >= sizeof(own)) {
        return false;
    }
    memcpy(own, text, length);
    own[length] = '\0';
    while (*words != '\0') {
        const size_t end = strcspn(words, "|");
        ASSERT(end < sizeof(other));
        memcpy(other, words, end);
        other[end] = '\0';
        if (text_is_same_word(own, other)) {
            return true;
        }
        words += end + (words[end] == '|' ? 1 : 0);
    }
    return false;
}

static bool is_letter(char byte)
{
    return isalpha((unsigned char)byte) || (unsigned char)byte >= 0x80;
}

/* Moves `at` to the next word, and returns its length; 0: there is none. */
static size_t next_word(const char **at)
{
    while (**at != '\0' && (!is_letter(**at) || strncmp(*at, "\xc2\xa0", 2) == 0)) {
        *at += is_letter(**at) ? 2 : 1;
    }
    const char *word = *at;
    size_t length = *word == '\0' ? 0 : 1;
    while (length > 0 && is_letter(word[length]) && strncmp(word + length, "\xc2\xa0", 2) != 0 &&
           !(isupper((unsigned char)word[length]) && islower((unsigned char)word[length - 1]))) {
        length++;
    }
    return length;
}

bool cell_has_word(const char *name, const char *words)
{
    for (size_t length = next_word(&name); length > 0; length = next_word(&name)) {
        if (cell_is_among(words, name, length)) {
            return true;
        }
        name += length;
    }
    return false;
}

static int64_t unit_of(const char *word, size_t length)
{
    static const struct {
        const char *names;
        int64_t ns;
    } units[] = {{"ms|msec|msecs|millis|millisecond|milliseconds", NS_PER_MS},
                 {"s|sec|secs|second|seconds", NS_PER_S},
                 /* with the micro sign, the Greek mu, and the micro sign of Latin-1 */
                 {"us|\xc2\xb5s|\xce\xbcs|\xb5s|usec|micros|microsecond|microseconds", NS_PER_US},
                 {"ns|nsec|nanos|nanosecond|nanoseconds", 1},
                 {"m|min|mins|minute|minutes", MINUTE_NS},
                 {"h|hr|hrs|hour|hours", 60 * MINUTE_NS},
                 {"d|day|days", 1440 * MINUTE_NS}};
    for (uint32_t i = 0; i < ARRAY_COUNT(units); i++) {
        for (const char *at = units[i].names; *at != '\0'; at += *at == '|' ? 1 : 0) {
            const size_t own = strcspn(at, "|");
            if (own == length && strncasecmp(at, word, length) == 0) {
                return units[i].ns;
            }
            at += own;
        }
    }
    return 0;
}

/* Short words such as "s" and "min" are units only at the end of a name or in brackets. The unit in
 * "requests/s" belongs to a rate. */
int64_t cell_unit_of(const char *name, size_t *length)
{
    static const char anywhere[] = "ms|millis|milliseconds|microseconds|seconds|minutes|hours";
    static const char rates[] = "per|req|reqs|requests|ops|kb|mb|gb|bytes|bits|kbit|mbit|gbit";
    const char *at = name;
    const char *found = NULL;
    int64_t unit_ns = 0;
    bool is_rate = false;
    for (size_t size = next_word(&at); size > 0; size = next_word(&at)) {
        const char *rest = at + size;
        const bool is_last = rest[strspn(rest, ")] .*")] == '\0';
        const bool is_bracketed = at > name && strchr("([", at[-1]) && strchr(")]", *rest);
        if (!is_rate && unit_of(at, size) != 0 && (at == name || at[-1] != ':') &&
            (is_bracketed || (unit_ns == 0 && (is_last || cell_is_among(anywhere, at, size))))) {
            unit_ns = unit_of(at, size);
            found = at;
        }
        is_rate = cell_is_among(rates, at, size) && (*rest == '/' || tolower(*at) == 'p');
        at = rest;
    }
    while (found != NULL && found > name && strchr("([ _-/", found[-1]) != NULL) {
        found--;
    }
    if (length != NULL) {
        *length = found != NULL ? (size_t)(found - name) : strlen(name);
    }
    return unit_ns;
}

/* ------------------------------------------------------------------------------------- numbers */

/* A number as written, before its last separator is understood. */
struct number {
    unsigned __int128 value; /* all digits */
    int32_t exponent;        /* of ten */
    uint32_t fraction;       /* digits after the last '.' or ',' */
    char mark;               /* the last '.' or ','; '\0': none */
    char point;              /* the decimal separator that the number proves; '\0': none */
    const char *end;
};

/* The length of a thousands separator that cannot be a decimal one, before three digits. */
static size_t gap_at(const char *at)
{
    static const char *const gaps[] = {" ", "'", "\xc2\xa0", "\xe2\x80\xaf", "\xe2\x80\x99"};
    for (uint32_t i = 0; i < ARRAY_COUNT(gaps); i++) {
        const size_t length = strlen(gaps[i]);
        if (strncmp(at, gaps[i], length) == 0 && strspn(at + length, digits) == 3) {
            return length;
        }
    }
    return 0;
}

/* Appends a run of digits. Digits beyond the precision only scale the value. */
static const char *add_digits(struct number *number, const char *at)
{
    for (; isdigit((unsigned char)*at); at++) {
        if (number->value < (unsigned __int128)UINT64_MAX) {
            number->value = number->value * 10 + (unsigned)(*at - '0');
        } else {
            number->exponent++;
        }
    }
    return at;
}

static char other_mark(char mark)
{
    return mark == '.' ? (char)',' : (char)'.';
}

static bool scan_number(const char *text, struct number *number)
{
    *number = (struct number){0};
    const size_t lead = strspn(text, digits);
    bool may_group = lead >= 1 && lead <= 3 && *text != '0';
    const char *at = add_digits(number, text);
    for (size_t gap = may_group ? gap_at(at) : 0; gap > 0; gap = gap_at(at)) {
        at = add_digits(number, at + gap);
        may_group = false;
    }
    while ((*at == '.' || *at == ',') && isdigit((unsigned char)at[1])) {
        const uint32_t run = (uint32_t)strspn(at + 1, digits);
        if (number->mark != '\0' && (!may_group || (*at == number->mark && run != 3))) {
            return false;
        }
        const bool is_group = *at == number->mark;
        may_group = may_group && run == 3 && (is_group || number->mark == '\0');
        number->point = (char)(is_group ? other_mark(*at) : may_group ? '\0' : *at);
        number->mark = *at;
        number->fraction = run;
        at = add_digits(number, at + 1);
    }
    if (at == text) {
        return false;
    }
    at += number->mark == '\0' && *at == '.' ? 1 : 0;
    if (tolower(*at) == 'e' && isdigit((unsigned char)at[at[1] == '-' || at[1] == '+' ? 2 : 1])) {
        char *end = NULL;
        const long power = strtol(at + 1, &end, 10);
        number->exponent += (int32_t)(power < -99 ? -99 : power > 99 ? 99 : power);
        number->point = number->mark;
        at = end;
    }
    number->end = at;
    return true;
}

static int64_t scale_number(const struct number *number, int64_t unit_ns,
                            const struct cell_style *style)
{
    const char point = (char)(number->point != '\0' ? number->point : style->point);
    const bool is_open = number->mark != '\0' && number->point == '\0';
    if (is_open && (point == '\0' || (number->mark == ',' && style->is_comma_alone))) {
        return CELL_AMBIGUOUS;
    }
    int64_t exponent = number->exponent - (number->mark == point ? (int64_t)number->fraction : 0);
    unsigned __int128 ns = number->value * (uint64_t)unit_ns;
    for (; exponent < 0 && ns > 0; exponent++) {
        ns /= 10;
    }
    for (; exponent > 0 && ns <= TIME_MAX; exponent--) {
        ns *= 10;
    }
    return ns > TIME_MAX ? CELL_NO_TIME : (int64_t)ns;
}

/* ----------------------------------------------------------------------------------- durations */

/* "27:19:05.5", or "27:19" if the column's name has the format. */
static int64_t clock_duration(const char *at, const struct cell_style *style)
{
    const struct cell_style plain = {.point = '.'};
    struct number parts[3];
    uint32_t count = 0;
    do {
        if (count == ARRAY_COUNT(parts) || !scan_number(at + (count > 0 ? 1 : 0), &parts[count])) {
            return CELL_NO_TIME;
        }
        parts[count].point = parts[count].mark;
        at = parts[count++].end;
    } while (*at == ':');
    int64_t unit_ns = count == 3 ? NS_PER_S : style->pair_ns;
    if (*at != '\0' || unit_ns == 0) {
        return *at != '\0' ? CELL_NO_TIME : CELL_AMBIGUOUS;
    }
    int64_t total = 0;
    for (; count > 0; count--, unit_ns *= 60) {
        const int64_t ns = scale_number(&parts[count - 1], unit_ns, &plain);
        if (ns < 0) {
            return ns;
        }
        total += ns;
    }
    return total > TIME_MAX ? CELL_NO_TIME : total;
}

static const char *skip_spaces(const char *at)
{
    while (*at == ' ' || strncmp(at, "\xc2\xa0", 2) == 0) {
        at += *at == ' ' ? 1 : 2;
    }
    return at;
}

int64_t cell_duration(const char *cell, const struct cell_style *style)
{
    int64_t total = 0;
    if (*cell == 'P') {
        return units_duration(cell, &total, NULL) && total >= 0 && total <= TIME_MAX ? total
                                                                                     : CELL_NO_TIME;
    }
    const char *at = cell;
    do {
        struct number number;
        if (!scan_number(at, &number)) {
            return CELL_NO_TIME;
        }
        const char *word = skip_spaces(number.end);
        size_t length = 0;
        while (is_letter(word[length])) {
            length++;
        }
        const bool is_bare = at == cell && *word == '\0';
        const int64_t unit_ns = is_bare ? style->unit_ns : unit_of(word, length);
        int64_t ns = is_bare ? CELL_NO_UNIT : CELL_NO_TIME;
        if (*number.end == ':') {
            ns = clock_duration(at, style);
            word += strlen(word);
        } else if (unit_ns != 0) {
            ns = scale_number(&number, unit_ns, style);
        }
        if (ns < 0 || total + ns > TIME_MAX) {
            return ns < 0 ? ns : CELL_NO_TIME;
        }
        total += ns;
        at = skip_spaces(word + length + (word[length] == ',' ? 1 : 0));
    } while (*at != '\0');
    return total;
}

int64_t cell_instant(const char *cell, const struct cell_style *style)
{
    static const int64_t steps[] = {NS_PER_S, NS_PER_MS, NS_PER_US, 1};
    const size_t count = strspn(cell, digits);
    const int64_t date_ns = count > 4 ? CELL_NO_TIME : calendar_read(cell, style->order);
    if (date_ns != CELL_NO_TIME) {
        return date_ns;
    }
    struct cell_style own = *style;
    if (own.unit_ns == 0 && count >= 10 && count <= DIGITS_MAX && (count - 10) % 3 == 0) {
        own.unit_ns = steps[(count - 10) / 3];
    }
    uint64_t whole = 0;
    if (count == DIGITS_MAX && own.unit_ns == 1 && units_u64(cell, &whole, NULL) &&
        whole < INT64_MAX) {
        return (int64_t)whole;
    }
    return strchr(cell, ':') != NULL ? CELL_NO_TIME : cell_duration(cell, &own);
}

bool cell_is_value(const char *cell)
{
    const struct cell_style style = {0};
    return cell_duration(cell + (*cell == '-' ? 1 : 0), &style) != CELL_NO_TIME ||
           calendar_read(cell, CELL_ORDER_UNKNOWN) != CELL_NO_TIME;
}

const char *cell_explain(struct arena *arena, const char *cell, int64_t error, const char *wanted)
{
    cell = arena_one_line(arena, cell);
    if (error == CELL_NO_UNIT) {
        return arena_printf(
            arena, "'%s' has no unit: add the unit to the header, as in 'duration_s'", cell);
    }
    if (error != CELL_AMBIGUOUS) {
        return arena_printf(arena, "'%s' is not %s", cell, wanted);
    }
    const char *cause = "may have a decimal separator or a thousands separator: write the numbers "
                        "without thousands separators, and not all with 3 decimal places";
    if (calendar_read(cell, CELL_DAY_FIRST) == CELL_AMBIGUOUS) {
        cause = "may begin or end with the year: write dates as '2024-05-31'";
    } else if (calendar_read(cell, CELL_ORDER_UNKNOWN) == CELL_AMBIGUOUS) {
        cause = "may begin with the day or with the month: write dates as '2024-05-31'";
    } else if (strchr(cell, ':') != NULL) {
        cause = "may be hours and minutes, or minutes and seconds: add '(hh:mm)' or '(mm:ss)' to "
                "the header";
    }
    return arena_printf(arena, "'%s' %s", cell, cause);
}

/* -------------------------------------------------------------------------------------- styles */

/* What the cells of some columns prove. */
struct evidence {
    bool has_point;
    bool has_comma;
    bool has_integer;
    bool is_day_first;
    bool is_month_first;
};

static void add_evidence(struct evidence *evidence, const char *cell)
{
    struct number number;
    const enum cell_order order = calendar_order(cell);
    evidence->is_day_first = evidence->is_day_first || order == CELL_DAY_FIRST;
    evidence->is_month_first = evidence->is_month_first || order == CELL_MONTH_FIRST;
    /* Repeated separators prove nothing, because "192.168.100.200" has them too. */
    if (scan_number(cell, &number) && strpbrk(number.end, digits) == NULL &&
        number.point == number.mark) {
        evidence->has_point = evidence->has_point || number.point == '.';
        evidence->has_comma = evidence->has_comma || number.point == ',';
        evidence->has_integer = evidence->has_integer || number.mark == '\0';
    }
}

struct cell_style cell_style_of(const struct sheet *table, uint32_t column)
{
    const uint32_t wide_rows = 1000; /* rows in which other columns are evidence too */
    const char *name = sheet_cell(&table->header, column);
    struct cell_style style = {.unit_ns = cell_unit_of(name, NULL)};
    struct evidence own = {0};
    struct evidence all = {0};
    for (uint32_t i = 0; i < table->rows.count; i++) {
        const struct sheet_row *row = sheet_row(table, i);
        add_evidence(&own, sheet_cell(row, column));
        for (uint32_t other = 0; i < wide_rows && other < row->count; other++) {
            add_evidence(&all, row->cells[other]);
        }
    }
    const struct evidence *marks = own.has_point || own.has_comma ? &own : &all;
    if (marks->has_point != marks->has_comma) {
        style.point = marks->has_point ? '.' : ',';
    } else if (table->separator != ';' && !marks->has_comma) {
        /* Only tables with semicolons are likely to group digits by points. */
        style.point = '.';
        style.is_comma_alone = table->separator != ',' || !own.has_integer;
    }
    const struct evidence *dates = own.is_day_first || own.is_month_first ? &own : &all;
    if (dates->is_day_first != dates->is_month_first) {
        style.order = dates->is_day_first ? CELL_DAY_FIRST : CELL_MONTH_FIRST;
    }
    style.pair_ns = strcasestr(name, "h:m") != NULL   ? MINUTE_NS
                    : strcasestr(name, "m:s") != NULL ? NS_PER_S
                                                      : 0;
    return style;
}
