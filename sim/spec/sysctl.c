/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of sysctl.def. Values have the syntax of Linux's kernel/sysctl.c. */
#include "sim/spec/sysctl.h"

#include <string.h>

#define BLANKS " \t\n"

const struct sysctl_row sysctl_rows[] = {
#define SYSCTL(type, member, path, initial, least, most, text)                                     \
    {path, initial, offsetof(struct sysctls, member), SYSCTL_##type, least, most},
#include "sim/spec/sysctl.def"
};

static const char *skip_blanks(const char *text)
{
    return text + strspn(text, BLANKS);
}

/* True if the text is the word, apart from blanks around it. A dot stands for a slash. */
static bool spells(const char *text, const char *word)
{
    for (text = skip_blanks(text); *word != '\0'; text++, word++) {
        if (*text != *word && (*text != '.' || *word != '/')) {
            return false;
        }
    }
    return *skip_blanks(text) == '\0';
}

uint32_t sysctl_find(const char *name)
{
    uint32_t row = 0;
    while (row < SYSCTL_ROWS && !spells(name, sysctl_rows[row].path)) {
        row++;
    }
    return row;
}

/* 16: the character is no digit. */
static int32_t digit_of(char character)
{
    const int32_t letter = (character | ' ') - 'a';
    return character >= '0' && character <= '9' ? character - '0'
           : letter >= 0 && letter < 6          ? 10 + letter
                                                : 16;
}

/* Reads a decimal, octal or hexadecimal integer. Returns the rest of the text; NULL: it has no
 * integer in the row's range. */
static const char *read_integer(const struct sysctl_row *row, const char *text, int32_t *value)
{
    const bool is_hex = text[0] == '0' && (text[1] == 'x' || text[1] == 'X');
    const int32_t base = is_hex ? 16 : text[0] == '0' ? 8 : 10;
    const char *first = text + (is_hex ? 2 : 0);
    int64_t number = 0;
    for (text = first; digit_of(*text) < base && number <= row->most; text++) {
        number = number * base + digit_of(*text);
    }
    *value = (int32_t)(number <= row->most ? number : 0);
    return text > first && number >= row->least && number <= row->most ? text : NULL;
}

/* Linux keeps the values that a short list omits. */
static bool read_integers(const struct sysctl_row *row, const char *text, int32_t *values)
{
    uint32_t count = 0;
    for (text = skip_blanks(text); *text != '\0'; text = skip_blanks(text)) {
        text = count < sysctl_count(row->type) ? read_integer(row, text, &values[count++]) : NULL;
        if (text == NULL || (*text != '\0' && skip_blanks(text) == text)) {
            return false;
        }
    }
    return count > 0;
}

/* Reads a list such as "80,8000-8099". With NULL for `bits`, it only checks the text. */
static bool read_ports(const struct sysctl_row *row, const char *text, uint8_t *bits)
{
    for (text = skip_blanks(text); *skip_blanks(text) != '\0'; text += *text == ',') {
        int32_t first = 0;
        text = read_integer(row, text, &first);
        int32_t last = first;
        text = text != NULL && *text == '-' ? read_integer(row, text + 1, &last) : text;
        if (text == NULL || last < first || (*text != ',' && *skip_blanks(text) != '\0')) {
            return false;
        }
        for (int32_t port = first; bits != NULL && port <= last; port++) {
            bits[port / 8] |= (uint8_t)(1U << port % 8);
        }
    }
    return true;
}

static bool write_integers(struct sysctls *settings, const struct sysctl_row *row, const char *text)
{
    char *member = (char *)settings + row->offset;
    const size_t size = sysctl_count(row->type) * sizeof(int32_t);
    const int32_t *range = settings->ip_local_port_range;
    sysctl_member_SIZES old;
    sysctl_member_SIZES values;
    memcpy(old, member, size);
    memcpy(values, member, size);
    if (!read_integers(row, text, values)) {
        return false;
    }
    memcpy(member, values, size);
    if (range[0] > range[1] || range[0] < settings->ip_unprivileged_port_start) {
        memcpy(member, old, size);
        return false;
    }
    return true;
}

static bool write_value(struct sysctls *settings, const struct sysctl_row *row, const char *text)
{
    if (row->type == SYSCTL_FIXED) {
        return spells(text, row->initial);
    }
    if (row->type != SYSCTL_PORTS) {
        return write_integers(settings, row, text);
    }
    uint8_t *bits = (uint8_t *)settings + row->offset;
    return read_ports(row, text, NULL) &&
           read_ports(row, text, memset(bits, 0, sizeof(sysctl_member_PORTS)));
}

bool sysctl_write(struct sysctls *settings, uint32_t row, const char *text)
{
    const bool is_valid = write_value(settings, &sysctl_rows[row], text);
    settings->is_set[row] |= is_valid;
    return is_valid;
}

void sysctl_init(struct sysctls *settings)
{
    memset(settings, 0, sizeof(*settings));
    for (uint32_t row = 0; row < SYSCTL_ROWS; row++) {
        write_value(settings, &sysctl_rows[row], sysctl_rows[row].initial);
    }
}
