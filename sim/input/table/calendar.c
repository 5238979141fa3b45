/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/table/calendar.h"

#include "sim/base/base.h"
#include "sim/base/units.h"

#include <ctype.h>
#include <string.h>
#include <time.h>

#define NO_CLOCK  CALENDAR_NO_ZONE
#define MINUTE_NS (60 * NS_PER_S)

static const char digits[] = "0123456789";

/* A number of one or two digits; -1: there is none. */
static int64_t take_pair(const char **at)
{
    int64_t number = -1;
    for (uint32_t i = 0; i < 2 && isdigit((unsigned char)**at); i++, (*at)++) {
        number = (i == 0 ? 0 : 10 * number) + (**at - '0');
    }
    return number;
}

/* Minutes east of UTC. Abbreviations with several meanings (CST, IST, BST) are not accepted. */
static int64_t zone_of(const char *at)
{
    static const struct {
        const char *name;
        int64_t hours;
    } zones[] = {{"", 0},     {"Z", 0},    {"UTC", 0},  {"GMT", 0},   {"CET", 1},   {"CEST", 2},
                 {"EET", 2},  {"EEST", 3}, {"JST", 9},  {"AEST", 10}, {"AEDT", 11}, {"EST", -5},
                 {"EDT", -4}, {"CDT", -5}, {"MST", -7}, {"MDT", -6},  {"PST", -8},  {"PDT", -7}};
    for (uint32_t i = 0; i < ARRAY_COUNT(zones); i++) {
        if (strcasecmp(at, zones[i].name) == 0) {
            return 60 * zones[i].hours;
        }
    }
    at += strncasecmp(at, "UTC", 3) == 0 || strncasecmp(at, "GMT", 3) == 0 ? 3 : 0;
    if (*at != '+' && *at != '-') {
        return NO_CLOCK;
    }
    const int64_t sign = *at++ == '+' ? 1 : -1;
    const int64_t hours = take_pair(&at);
    at += *at == ':' ? 1 : 0;
    const int64_t minutes = isdigit((unsigned char)*at) ? take_pair(&at) : 0;
    const bool is_over = *at == '\0' || *at == ' ' || *at == '['; /* the zone's name may follow */
    return hours < 0 || hours > 23 || minutes > 59 || !is_over ? NO_CLOCK
                                                               : sign * (60 * hours + minutes);
}

/* "13:55:36.5 +0200" in ns. The zone may move it below 0 or beyond a day. */
static int64_t clock_of(const char *at)
{
    int64_t parts[3] = {take_pair(&at), -1, 0};
    for (uint32_t i = 1; i < 3 && *at == ':'; i++) {
        at++;
        parts[i] = take_pair(&at);
    }
    if (parts[0] < 0 || parts[0] > 24 || parts[1] < 0 || parts[1] > 59 || parts[2] < 0 ||
        parts[2] > 60) {
        return NO_CLOCK;
    }
    int64_t ns = parts[1] * MINUTE_NS + parts[2] * NS_PER_S;
    if (*at == '.' || *at == ',') {
        at++;
        for (int64_t unit = NS_PER_S / 10; isdigit((unsigned char)*at); at++, unit /= 10) {
            ns += (*at - '0') * unit;
        }
    }
    at += strncmp(at, "\xe2\x80\xaf", 3) == 0 ? 3 : strspn(at, " "); /* narrow no-break space */
    if (strncasecmp(at, "AM", 2) == 0 || strncasecmp(at, "PM", 2) == 0) {
        if (parts[0] > 12) {
            return NO_CLOCK;
        }
        parts[0] = parts[0] % 12 + (tolower(*at) == 'p' ? 12 : 0);
        at += 2 + strspn(at + 2, " ");
    }
    const int64_t zone = zone_of(at);
    return zone == NO_CLOCK ? NO_CLOCK : ns + (60 * parts[0] - zone) * MINUTE_NS;
}

bool calendar_is_clock(const char *text)
{
    return clock_of(text) != NO_CLOCK;
}

int64_t calendar_zone(const char *text)
{
    const char *at = text + strcspn(text, ":");
    at += strspn(at, "0123456789:., \xe2\x80\xaf");
    if (strncasecmp(at, "AM", 2) == 0 || strncasecmp(at, "PM", 2) == 0) {
        at += 2 + strspn(at + 2, " ");
    }
    return *at == '\0' ? CALENDAR_NO_ZONE : zone_of(at);
}

/* Only capitals count, because "est" may stand for "estimated". */
int64_t calendar_zone_of_name(const char *name)
{
    static const char gaps[] = " _,()[]";
    int64_t zone = CALENDAR_NO_ZONE;
    for (const char *at = name; *at != '\0' && zone == CALENDAR_NO_ZONE; at += strspn(at, gaps)) {
        char word[16] = "";
        const size_t length = strcspn(at, gaps);
        if (length >= 3 && length < sizeof(word) && !islower((unsigned char)at[1])) {
            memcpy(word, at, length);
            zone = zone_of(word);
        }
        at += length;
    }
    return zone;
}

/* `rest` follows the date: nothing, or a time of day. */
static int64_t instant_of(struct tm *date, const char *rest)
{
    const int day = date->tm_mday;
    date->tm_year += date->tm_year < 100 - 1900 ? 2000 : 0;
    if (*rest != '\0' && strchr("Tt :,", *rest) == NULL) {
        return CELL_NO_TIME;
    }
    rest += strspn(rest, "Tt :,-");
    rest += strncmp(rest, "at ", 3) == 0 ? 3 : 0;
    const int64_t clock_ns = *rest == '\0' ? 0 : clock_of(rest);
    if (date->tm_year < 70 || date->tm_year > 300 || clock_ns == NO_CLOCK) {
        return CELL_NO_TIME;
    }
    const int64_t ns = (int64_t)timegm(date) * NS_PER_S + clock_ns;
    return date->tm_mday == day && ns >= 0 ? ns : CELL_NO_TIME; /* timegm moves 30 February */
}

/* Reads the first two numbers of "01/02/2024" or "01-02-24". False: it has another form. */
static bool split_numeric(const char *at, int64_t parts[2], char *sign)
{
    parts[0] = take_pair(&at);
    *sign = *at;
    if (parts[0] < 0 || (*sign != '/' && *sign != '-')) {
        return false;
    }
    at++;
    parts[1] = take_pair(&at);
    return parts[1] >= 0 && *at == *sign && strspn(at + 1, digits) >= 2;
}

enum cell_order calendar_order(const char *text)
{
    int64_t parts[2];
    char sign = '\0';
    if (!split_numeric(text, parts, &sign) || (parts[0] > 12) == (parts[1] > 12)) {
        return CELL_ORDER_UNKNOWN;
    }
    return parts[0] > 12 ? CELL_DAY_FIRST : CELL_MONTH_FIRST;
}

static int64_t read_as(const char *text, const char *format)
{
    struct tm date = {0};
    const char *rest = strptime(text, format, &date);
    return rest == NULL ? CELL_NO_TIME : instant_of(&date, rest);
}

static int64_t read_numeric(const char *text, enum cell_order order, char sign)
{
    const int64_t day_first = read_as(text, sign == '/' ? "%d/%m/%Y" : "%d-%m-%Y");
    const int64_t month_first = read_as(text, sign == '/' ? "%m/%d/%Y" : "%m-%d-%Y");
    if (sign == '-' && read_as(text, "%y-%m-%d") != CELL_NO_TIME) {
        return CELL_AMBIGUOUS; /* "24-01-15" may begin with the year */
    }
    if (order != CELL_ORDER_UNKNOWN) {
        return order == CELL_DAY_FIRST ? day_first : month_first;
    }
    return day_first == month_first ? day_first : CELL_AMBIGUOUS;
}

int64_t calendar_read(const char *text, enum cell_order order)
{
    static const char *const year_first[] = {"%Y-%m-%d", "%Y/%m/%d", "%Y.%m.%d", NULL};
    static const char *const others[] = {
        "%d/%b/%Y", "%d.%m.%Y",     "%d %b %Y",    "%d-%b-%Y",      "%b %d, %Y",      "%b %d %T %Y",
        "%b %d %Y", "%a, %d %b %Y", "%a %d %b %Y", "%a, %b %d, %Y", "%a %b %d %T %Y", "%a %b %d %Y",
        NULL};
    int64_t parts[2];
    char sign = '\0';
    if (split_numeric(text, parts, &sign)) {
        return read_numeric(text, order, sign);
    }
    int64_t ns = CELL_NO_TIME;
    for (const char *const *format = strspn(text, digits) == 4 ? year_first : others;
         *format != NULL && ns == CELL_NO_TIME; format++) {
        ns = read_as(text, *format);
    }
    return ns;
}
