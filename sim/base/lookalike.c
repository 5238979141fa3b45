/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A table of code point ranges (Unicode 15), searched only for non-ASCII characters. */
#include "sim/base/lookalike.h"

#include "sim/base/base.h"
#include "sim/base/text.h"

#include <string.h>
#include <unistr.h>

struct row {
    uint32_t first;
    uint32_t last;
    const char *ascii; /* NULL: the code less 0xfee0 */
    const char *name;
};

static const struct row rows[] = {
    {0x00a0, 0x00a0, " ", "no-break space"},
    {0x00ad, 0x00ad, "", "invisible hyphen"},
    {0x00b5, 0x00b5, "u", "micro sign"},
    {0x00d7, 0x00d7, "x", "multiplication sign"},
    {0x03bc, 0x03bc, "u", "letter mu"},
    {0x1680, 0x1680, " ", "wide space"},
    {0x2000, 0x200a, " ", "typographic space"},
    {0x200b, 0x200f, "", "invisible character"},
    {0x2010, 0x2015, "-", "dash"},
    {0x2018, 0x201b, "'", "typographic quotation mark"},
    {0x201c, 0x201f, "\"", "typographic quotation mark"},
    {0x2026, 0x2026, "..", "ellipsis"},
    {0x202a, 0x202e, "", "invisible character"},
    {0x202f, 0x202f, " ", "narrow no-break space"},
    {0x2044, 0x2044, "/", "fraction slash"},
    {0x205f, 0x205f, " ", "typographic space"},
    {0x2060, 0x2064, "", "invisible character"},
    {0x2212, 0x2212, "-", "minus sign"},
    {0x2215, 0x2215, "/", "division slash"},
    {0x2260, 0x2260, "!=", "not-equal sign"},
    {0x2264, 0x2264, "<=", "less-or-equal sign"},
    {0x2265, 0x2265, ">=", "greater-or-equal sign"},
    {0x3000, 0x3000, " ", "full-width space"},
    {0xfeff, 0xfeff, "", "byte order mark"},
    {0xff01, 0xff5e, NULL, "full-width character"},
};

bool lookalike_at(const char *at, struct lookalike *found)
{
    ASSERT(at != NULL);
    const size_t size = (unsigned char)*at < 0x80 ? 1 : text_character(at);
    if (size < 2) {
        return false;
    }
    ucs4_t code;
    u8_mbtouc(&code, (const uint8_t *)at, size);
    for (uint32_t index = 0; index < ARRAY_COUNT(rows); index++) {
        const struct row *row = &rows[index];
        if (code < row->first || code > row->last) {
            continue;
        }
        *found = (struct lookalike){.code = code, .size = size, .name = row->name};
        if (row->ascii == NULL) {
            found->ascii[0] = (char)(code - 0xfee0);
        } else {
            memcpy(found->ascii, row->ascii, strlen(row->ascii));
        }
        return true;
    }
    return false;
}

bool lookalike_fold(const char *text, char *out, size_t size)
{
    ASSERT(text != NULL);
    size_t length = 0;
    while (*text != '\0') {
        struct lookalike found;
        const bool is_one = lookalike_at(text, &found);
        const size_t added = is_one ? strlen(found.ascii) : 1;
        if (length + added >= size) {
            return false;
        }
        memcpy(out + length, is_one ? found.ascii : text, added);
        length += added;
        text += is_one ? found.size : 1;
    }
    ASSERT(length < size);
    out[length] = '\0';
    return true;
}

const char *lookalike_tidy(const char *text, char *out, size_t size)
{
    static const char around[] = " \t\r\n\"'";
    const char *at = text;
    while ((unsigned char)*at > ' ' && (unsigned char)*at < 0x80 && *at != '"' && *at != '\'') {
        at++;
    }
    if (*at == '\0' || !lookalike_fold(text, out, size)) {
        return text;
    }
    char *from = out + strspn(out, around);
    size_t length = strlen(from);
    while (length > 0 && strchr(around, from[length - 1]) != NULL) {
        from[--length] = '\0';
    }
    return from;
}
