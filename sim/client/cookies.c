/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A jar has a line "EXPIRY;PATH;NAME=VALUE" for each cookie, in the order of their creation. No
 * part of a cookie can contain a semicolon. */
#include "sim/client/cookies.h"

#include "sim/base/time.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#define JAR_BYTES_MAX 65536
#define DIGITS        "0123456789"
#define BLANKS        " \t"
#define DELIMITERS    "\t !\"#$%&'()*+,-./;<=>?@[\\]^_`{|}~" /* of the tokens of a date */

struct span {
    const char *text;
    size_t length;
};

struct cookie {
    int64_t expiry_s;
    struct span path, name, value;
};

static struct span trimmed(const char *text, size_t length)
{
    while (length > 0 && strchr(BLANKS, *text) != NULL) {
        text++;
        length--;
    }
    while (length > 0 && strchr(BLANKS, text[length - 1]) != NULL) {
        length--;
    }
    return (struct span){text, length};
}

static bool is_same(struct span left, struct span right)
{
    return left.length == right.length && memcmp(left.text, right.text, left.length) == 0;
}

/* Removes "NAME=VALUE" and its semicolon from `*rest`. False: it has no equals sign. */
static bool take_pair(const char **rest, struct span *name, struct span *value)
{
    const char *start = *rest;
    const size_t length = strcspn(start, ";\n");
    const size_t name_length = strcspn(start, "=;\n");
    const bool has_value = name_length < length;
    *name = trimmed(start, name_length);
    *value = trimmed(start + name_length + has_value, length - name_length - has_value);
    *rest = start + length + (start[length] != '\0');
    return has_value;
}

/* Reads the next line of a jar. False: there is none. */
static bool take_cookie(const char **rest, struct cookie *cookie)
{
    if (**rest == '\0') {
        return false;
    }
    char *end = NULL;
    cookie->expiry_s = strtoll(*rest, &end, 10);
    cookie->path = (struct span){end + 1, strcspn(end + 1, ";")};
    *rest = cookie->path.text + cookie->path.length + 1;
    return take_pair(rest, &cookie->name, &cookie->value);
}

/* ---------------------------------------------------------------------------------------- dates */

/* The number at the start of a token, or -1 unless it has `least` to `most` digits. */
static int number_of(const char *token, size_t least, size_t most)
{
    const size_t digits = strspn(token, DIGITS);
    return digits >= least && digits <= most ? (int)strtol(token, NULL, 10) : -1;
}

static bool read_time(const char *token, struct tm *date)
{
    int fields[3];
    for (size_t i = 0; i < 3; i++) {
        fields[i] = number_of(token, 1, 2);
        token += strspn(token, DIGITS);
        if (fields[i] < 0 || (i < 2 && *token++ != ':')) {
            return false;
        }
    }
    date->tm_hour = fields[0];
    date->tm_min = fields[1];
    date->tm_sec = fields[2];
    return true;
}

static int month_of(const char *token)
{
    static const char names[] = "janfebmaraprmayjunjulaugsepoctnovdec";
    int month = 11;
    while (month >= 0 && strncasecmp(token, names + ((size_t)month * 3), 3) != 0) {
        month--;
    }
    return month;
}

/* Section 5.1.1. An invalid date leaves `*seconds` as it is. */
static void read_date(struct span text, int64_t *seconds)
{
    struct tm date = {.tm_hour = -1, .tm_mday = -1, .tm_mon = -1};
    int year = -1;
    for (const char *at = text.text; (at += strspn(at, DELIMITERS)) < text.text + text.length;
         at += strcspn(at, DELIMITERS)) {
        if (date.tm_hour < 0 && read_time(at, &date)) {
            continue;
        }
        if (date.tm_mday < 0 && number_of(at, 1, 2) >= 0) {
            date.tm_mday = number_of(at, 1, 2);
        } else if (date.tm_mon < 0 && month_of(at) >= 0) {
            date.tm_mon = month_of(at);
        } else if (year < 0) {
            year = number_of(at, 2, 4);
        }
    }
    year += year < 0 || year > 99 ? 0 : year >= 70 ? 1900 : 2000;
    if (year < 1601 || date.tm_mon < 0 || date.tm_hour < 0 || date.tm_hour > 23 ||
        date.tm_min > 59 || date.tm_sec > 59) {
        return;
    }
    const int day = date.tm_mday;
    date.tm_year = year - 1900;
    const int64_t found = timegm(&date); /* it moves a day that does not exist to another month */
    *seconds = date.tm_mday == day ? found : *seconds;
}

/* -------------------------------------------------------------------------------------- storing */

/* Section 5.1.4 */
static struct span default_path(const char *target)
{
    const char *slash = memrchr(target, '/', strcspn(target, "?#;\n"));
    return slash != NULL && slash > target ? (struct span){target, (size_t)(slash - target)}
                                           : (struct span){"/", 1};
}

static bool is_attribute(struct span name, const char *word)
{
    return name.length == strlen(word) && strncasecmp(name.text, word, name.length) == 0;
}

static bool is_integer(struct span text)
{
    const size_t sign = *text.text == '-';
    return text.length > sign && sign + strspn(text.text + sign, DIGITS) == text.length;
}

/* Section 5.2. The last valid attribute of a name counts, and Max-Age comes before Expires. */
static void read_attributes(const char *rest, struct cookies_request request, struct cookie *cookie)
{
    bool has_max_age = false;
    cookie->expiry_s = INT64_MAX;
    cookie->path = default_path(request.target);
    while (*rest != '\0') {
        struct span name;
        struct span value;
        (void)take_pair(&rest, &name, &value);
        if (is_attribute(name, "path")) {
            const bool is_absolute = value.length > 0 && *value.text == '/';
            cookie->path = is_absolute ? value : default_path(request.target);
        } else if (is_attribute(name, "max-age") && is_integer(value)) {
            has_max_age = true;
            cookie->expiry_s = time_add(request.now_s, strtoll(value.text, NULL, 10));
        } else if (is_attribute(name, "expires") && !has_max_age) {
            read_date(value, &cookie->expiry_s);
        }
    }
}

static void add_line(struct text *jar, const struct cookie *cookie, int64_t now_s)
{
    const size_t size = cookie->path.length + cookie->name.length + cookie->value.length;
    if (cookie->expiry_s > now_s && jar->length + size < JAR_BYTES_MAX) {
        text_printf(jar, "%" PRId64 ";%.*s;%.*s=%.*s\n", cookie->expiry_s, (int)cookie->path.length,
                    cookie->path.text, (int)cookie->name.length, cookie->name.text,
                    (int)cookie->value.length, cookie->value.text);
    }
}

void cookies_store(struct text *jar, const char *line, struct cookies_request request)
{
    struct cookie fresh;
    if (!take_pair(&line, &fresh.name, &fresh.value) || fresh.name.length == 0) {
        return;
    }
    read_attributes(line, request, &fresh);
    struct text kept;
    struct cookie old;
    bool is_new = true;
    text_init(&kept);
    for (const char *rest = text_of(jar); take_cookie(&rest, &old);) {
        const bool is_replaced = is_same(old.name, fresh.name) && is_same(old.path, fresh.path);
        add_line(&kept, is_replaced ? &fresh : &old, request.now_s);
        is_new = is_new && !is_replaced;
    }
    if (is_new) {
        add_line(&kept, &fresh, request.now_s);
    }
    text_release(jar);
    *jar = kept;
}

/* -------------------------------------------------------------------------------------- sending */

static bool is_sent(const struct cookie *cookie, struct cookies_request request)
{
    const struct span path = cookie->path;
    return cookie->expiry_s > request.now_s &&
           (request.target == NULL || (strncmp(request.target, path.text, path.length) == 0 &&
                                       (path.text[path.length - 1] == '/' ||
                                        strchr("/?", request.target[path.length]) != NULL)));
}

static bool has_name(const char *jar, struct span name, struct cookies_request request)
{
    struct cookie cookie;
    while (take_cookie(&jar, &cookie)) {
        if (is_same(cookie.name, name) && is_sent(&cookie, request)) {
            return true;
        }
    }
    return false;
}

static void add_pair(struct text *out, size_t start, struct span name, struct span value)
{
    text_printf(out, "%s%.*s=%.*s", out->length > start ? "; " : "", (int)name.length, name.text,
                (int)value.length, value.text);
}

/* Section 5.4: longer paths come first, and otherwise older cookies. */
void cookies_add_header(struct text *out, const char *jar, const char *written,
                        struct cookies_request request)
{
    const size_t start = out->length;
    struct cookie cookie;
    while (*written != '\0') {
        if (take_pair(&written, &cookie.name, &cookie.value) &&
            !has_name(jar, cookie.name, request)) {
            add_pair(out, start, cookie.name, cookie.value);
        }
    }
    for (size_t length = SIZE_MAX; length > 0;) {
        size_t shorter = 0;
        for (const char *rest = jar; take_cookie(&rest, &cookie);) {
            if (cookie.path.length == length && is_sent(&cookie, request)) {
                add_pair(out, start, cookie.name, cookie.value);
            } else if (cookie.path.length < length && cookie.path.length > shorter) {
                shorter = cookie.path.length;
            }
        }
        length = shorter;
    }
}

void cookies_add_value(struct text *out, const char *jar, const char *name)
{
    struct span value = {"", 0};
    for (struct cookie cookie; take_cookie(&jar, &cookie);) {
        value = is_same(cookie.name, (struct span){name, strlen(name)}) ? cookie.value : value;
    }
    text_add_bytes(out, value.text, value.length);
}
