/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The types of plain scalars follow resolve.go of go-yaml 2, and quantities follow quantity.go of
 * Kubernetes' apimachinery. */
#include "sim/input/kubernetes/value.h"

#include "sim/base/base.h"
#include "sim/input/convert.h"

#include <errno.h>
#include <resolv.h>
#include <stdlib.h>
#include <string.h>

#define DIGITS       "0123456789"
#define NUMBER_SIZE  72
#define EXPONENT_MAX 100

bool kubernetes_is_one_of(const char *word, const char *words)
{
    for (const char *at = words;; at++) {
        const size_t length = strcspn(at, "|");
        if (strncmp(at, word, length) == 0 && word[length] == '\0') {
            return true;
        }
        at += length;
        if (*at == '\0') {
            return false;
        }
    }
}

static bool is_plain(const struct yaml_node *node)
{
    return node->kind == YAML_SCALAR && node->is_plain;
}

bool kubernetes_boolean(const struct yaml_node *node, bool *value)
{
    *value = is_plain(node) &&
             kubernetes_is_one_of(node->text, "true|True|TRUE|y|Y|yes|Yes|YES|on|On|ON");
    return *value ||
           (is_plain(node) &&
            kubernetes_is_one_of(node->text, "false|False|FALSE|n|N|no|No|NO|off|Off|OFF"));
}

/* Copies a possible number without its underscores. */
static bool copy_number(const struct yaml_node *node, char number[NUMBER_SIZE])
{
    if (!is_plain(node) || strspn(node->text, DIGITS "+-.") == 0 ||
        strlen(node->text) >= NUMBER_SIZE) {
        return false;
    }
    size_t length = 0;
    for (const char *at = node->text; *at != '\0'; at++) {
        number[length] = *at;
        length += *at != '_';
    }
    number[length] = '\0';
    return true;
}

/* The end of the digits and the fraction at `text`. NULL: there is no digit. */
static const char *skip_decimal(const char *text)
{
    const size_t whole = strspn(text, DIGITS);
    const size_t fraction = text[whole] == '.' ? strspn(text + whole + 1, DIGITS) : 0;
    return whole + fraction == 0 ? NULL : text + whole + (text[whole] == '.') + fraction;
}

static bool is_exponent(const char *text)
{
    if (*text != 'e' && *text != 'E') {
        return false;
    }
    text += 1 + (text[1] == '+' || text[1] == '-');
    return *text != '\0' && text[strspn(text, DIGITS)] == '\0';
}

static bool is_float(const char *number)
{
    const char *end = skip_decimal(number + (*number == '+' || *number == '-'));
    return end != NULL && (*end == '\0' || is_exponent(end));
}

bool kubernetes_integer(const struct yaml_node *node, int64_t *value)
{
    char number[NUMBER_SIZE];
    if (!copy_number(node, number)) {
        return false;
    }
    const int base = text_glob("0o?*", number) ? 8 : text_glob("0b?*", number) ? 2 : 0;
    char *end = NULL;
    errno = 0;
    *value = strtoll(number + (base != 0 ? 2 : 0), &end, base);
    if (*end == '\0' && errno == 0) {
        return true;
    }
    /* Helm prints large integers with an exponent. */
    int64_t thousandths = 0;
    const bool is_whole =
        is_float(number) && kubernetes_quantity(number, &thousandths) && thousandths % 1000 == 0;
    *value = thousandths / 1000;
    return is_whole;
}

bool kubernetes_is_string(const struct yaml_node *node)
{
    char number[NUMBER_SIZE];
    bool flag = false;
    int64_t value = 0;
    return node->kind == YAML_SCALAR && !kubernetes_boolean(node, &flag) &&
           !kubernetes_integer(node, &value) && !(copy_number(node, number) && is_float(number));
}

/* A quantity is `mantissa` * 10^`tens` * 2^`twos`. */
struct quantity {
    int64_t mantissa;
    int64_t tens;
    int64_t twos;
};

static bool read_suffix(const char *suffix, struct quantity *quantity)
{
    static const char decimal[] = "num kMGTPE";
    static const char binary[] = "KMGTPE";
    if (is_exponent(suffix)) {
        const int64_t exponent = strtoll(suffix + 1, NULL, 10);
        const bool is_valid = exponent >= -EXPONENT_MAX && exponent <= EXPONENT_MAX;
        quantity->tens += is_valid ? exponent : 0;
        return is_valid;
    }
    if (*suffix == '\0' || *suffix == ' ') {
        return *suffix == '\0';
    }
    const bool is_binary = strcmp(suffix + 1, "i") == 0;
    const char *found = strchr(is_binary ? binary : decimal, *suffix);
    if (found == NULL || (!is_binary && suffix[1] != '\0')) {
        return false;
    }
    quantity->twos = is_binary ? 10 * (found - binary + 1) : 0;
    quantity->tens += is_binary ? 0 : 3 * (found - decimal - 3);
    return true;
}

bool kubernetes_quantity(const char *text, int64_t *thousandths)
{
    text += *text == '+';
    const char *end = skip_decimal(text);
    struct quantity value = {.tens = 3};
    if (end == NULL || !read_suffix(end, &value)) {
        return false;
    }
    bool is_fraction = false;
    for (const char *at = text; at < end; at++) {
        if (*at == '.') {
            is_fraction = true;
        } else if (value.mantissa < INT64_MAX / 20) {
            value.mantissa = 10 * value.mantissa + (*at - '0');
            value.tens -= is_fraction;
        } else {
            value.tens += !is_fraction;
        }
    }
    while (value.twos > 0 || value.tens != 0) {
        const int64_t factor = value.twos > 0 ? 2 : 10;
        const bool overflows = value.mantissa > INT64_MAX / factor;
        if (value.tens < 0 && (value.twos == 0 || overflows)) {
            value.mantissa = value.mantissa / 10 + (value.mantissa % 10 != 0);
            value.tens++;
        } else {
            value.mantissa = overflows ? INT64_MAX : value.mantissa * factor;
            *(value.twos > 0 ? &value.twos : &value.tens) -= 1;
        }
    }
    *thousandths = value.mantissa;
    return true;
}

int64_t kubernetes_units_at(const struct yaml_node *node, const char *path)
{
    int64_t thousandths = 0;
    (void)kubernetes_quantity(convert_text(node, path), &thousandths);
    return thousandths / 1000 + (thousandths % 1000 != 0);
}

const char *kubernetes_decode(struct arena *arena, const char *text, size_t *size)
{
    const size_t room = strlen(text) + 1;
    unsigned char *bytes = arena_alloc(arena, room);
    const int count = b64_pton(text, bytes, room);
    *size = count < 0 ? 0 : (size_t)count;
    return count < 0 ? NULL : (const char *)bytes;
}

const char *kubernetes_encode(struct arena *arena, const char *text)
{
    const size_t room = 4 * (strlen(text) / 3) + 8;
    char *encoded = arena_alloc(arena, room);
    const int length = b64_ntop((const unsigned char *)text, strlen(text), encoded, room);
    ASSERT(length >= 0);
    return encoded;
}

const char *kubernetes_without_blanks(struct arena *arena, const char *text)
{
    char *joined = arena_alloc(arena, strlen(text) + 1);
    for (char *end = joined; *text != '\0'; text++) {
        *end = *text;
        *(end += strchr(" \t\r\n", *text) == NULL) = '\0';
    }
    return joined;
}
