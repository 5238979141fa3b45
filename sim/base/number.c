/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Number parsing. Plain numbers, the common case, are read in one pass. Any other number is copied
 * with its separators and classified as a whole. A separator between groups of three digits is a
 * thousands separator, and the last separator may be a decimal mark. If a single separator could be
 * either, both readings are returned. */
#include "sim/base/number.h"

#include "sim/base/base.h"

#include <string.h>

#define TOKEN_BYTES 128

static bool is_digit(char character)
{
    return character >= '0' && character <= '9';
}

/* Reads the digits and skips other characters. Digits from `decimals_from` on are decimals.
 * Trailing zeros after the point are dropped. */
static bool read_digits(const char *text, size_t length, size_t decimals_from,
                        struct number *number)
{
    uint32_t zeros = 0;
    uint32_t count = 0;
    *number = (struct number){0};
    for (size_t at = 0; at < length; at++) {
        const bool is_decimal = at >= decimals_from;
        if (!is_digit(text[at])) {
            continue;
        }
        if (text[at] == '0' && is_decimal) {
            zeros++;
            continue;
        }
        const uint32_t added = zeros + 1;
        count += number->digits == 0 && text[at] == '0' ? 0 : added;
        if (count > NUMBER_DIGITS_MAX || number->decimals + added > NUMBER_DIGITS_MAX) {
            return false;
        }
        for (; zeros > 0; zeros--) {
            number->digits *= 10;
        }
        number->digits = number->digits * 10 + (wide)(text[at] - '0');
        number->decimals += is_decimal ? added : 0;
    }
    return true;
}

bool number_shift(struct number *number, int32_t zeros)
{
    ASSERT(zeros > -1000 && zeros < 1000);
    wide limit = 1;
    for (int digit = 0; digit < NUMBER_DIGITS_MAX; digit++) {
        limit *= 10;
    }
    for (; zeros > 0 && number->digits != 0; zeros--) {
        if (number->decimals > 0) {
            number->decimals--;
        } else if (number->digits < limit / 10) {
            number->digits *= 10;
        } else {
            return false;
        }
    }
    for (; zeros < 0 && number->digits != 0; zeros++) {
        if (number->decimals == 0 && number->digits % 10 == 0) {
            number->digits /= 10;
        } else {
            number->decimals++;
        }
    }
    return number->decimals <= NUMBER_DIGITS_MAX;
}

/* A number with its separators, without underscores. */
struct token {
    char text[TOKEN_BYTES];
    size_t length;
    uint32_t separators;
    size_t last; /* index of the last separator */
};

/* Does the space at `at` separate groups of digits, as in "10 000"? */
static bool separates_thousands(const char *at)
{
    return is_digit(at[1]) && is_digit(at[2]) && is_digit(at[3]) && !is_digit(at[4]);
}

/* Returns false if the token is too long. */
static bool copy_token(const char **from, struct token *token)
{
    const char *at = *from;
    for (;; at++) {
        const bool follows = token->length > 0 && is_digit(token->text[token->length - 1]);
        const bool is_separator = (strchr(".,'", *at) != NULL && *at != '\0' && is_digit(at[1])) ||
                                  (*at == ' ' && follows && separates_thousands(at));
        if (*at == '_' && follows && is_digit(at[1])) {
            continue;
        }
        if (!is_digit(*at) && !is_separator) {
            break;
        }
        if (token->length + 1 >= sizeof(token->text)) {
            return false;
        }
        if (is_separator) {
            token->separators++;
            token->last = token->length;
        }
        token->text[token->length++] = *at;
    }
    *from = at + (*at == '.' && token->length > 0 ? 1 : 0); /* "5." */
    return true;
}

/* Is the text one to three digits, followed by groups of three that begin with `separator`? */
static bool has_thousands(const char *text, size_t length, char separator)
{
    size_t group = 0;
    bool is_first = true;
    for (size_t at = 0; at < length; at++) {
        if (is_digit(text[at])) {
            group++;
            continue;
        }
        if (text[at] != separator || group == 0 || group > 3 || (!is_first && group != 3)) {
            return false;
        }
        is_first = false;
        group = 0;
    }
    return !is_first && group == 3 && text[0] != '0';
}

static enum number_form classify(const struct token *token, struct number *number,
                                 struct number *other)
{
    const char last = (char)(token->separators > 0 ? token->text[token->last] : '\0');
    const char first = token->text[strcspn(token->text, ".,' ")];
    const bool is_grouped = has_thousands(token->text, token->length, last);
    const bool has_decimals = (last == '.' || last == ',') &&
                              (token->separators == 1 ||
                               (first != last && has_thousands(token->text, token->last, first)));
    const size_t point = has_decimals ? token->last : token->length;
    if (token->length == 0 || (token->separators > 0 && !is_grouped && !has_decimals)) {
        return NUMBER_MALFORMED;
    }
    if (!read_digits(token->text, token->length, point, number)) {
        return NUMBER_LONG;
    }
    if (is_grouped && last == ',' && has_decimals) {
        *other = *number;
        return read_digits(token->text, token->length, token->length, number) ? NUMBER_COMMA
                                                                              : NUMBER_LONG;
    }
    return NUMBER_RESPELT;
}

/* Reads an exponent such as "e3" or "E-6". Returns 0 if there is none. */
static int32_t read_exponent(const char **at)
{
    if (**at != 'e' && **at != 'E') {
        return 0;
    }
    const char *digits = *at + 1;
    const bool is_negative = *digits == '-';
    digits += *digits == '-' || *digits == '+' ? 1 : 0;
    if (!is_digit(*digits)) {
        return 0;
    }
    int32_t exponent = 0;
    for (; is_digit(*digits); digits++) {
        exponent = exponent < 100 ? exponent * 10 + (*digits - '0') : exponent;
    }
    *at = digits;
    return is_negative ? -exponent : exponent;
}

enum number_form number_read(const char **at, struct number *number, struct number *other)
{
    ASSERT(*at != NULL);
    const size_t whole = strspn(*at, "0123456789");
    size_t length = whole;
    if (whole > 0 && (*at)[whole] == '.' && is_digit((*at)[whole + 1])) {
        length += 1 + strspn(*at + whole + 1, "0123456789");
    }
    const char next = (*at)[length];
    if (whole > 0 && (next == '\0' || strchr("_., 'eE", next) == NULL)) {
        const char *text = *at;
        if (!read_digits(text, length, whole, number)) {
            return NUMBER_LONG;
        }
        *at += length;
        /* Three decimals that end in a zero may be a group of thousands. */
        const bool is_padded = whole <= 3 && length == whole + 4 && text[length - 1] == '0';
        return is_padded && text[0] != '0' && read_digits(text, length, length, other)
                   ? NUMBER_POINT
                   : NUMBER_PLAIN;
    }
    struct token token = {0};
    const char *behind = *at;
    if (!copy_token(&behind, &token)) {
        return NUMBER_LONG;
    }
    enum number_form form = classify(&token, number, other);
    const int32_t exponent = form < NUMBER_MALFORMED ? read_exponent(&behind) : 0;
    if (exponent != 0 && (!number_shift(number, exponent) ||
                          (form == NUMBER_COMMA && !number_shift(other, exponent)))) {
        return NUMBER_LONG;
    }
    *at = form < NUMBER_MALFORMED ? behind : *at;
    return form;
}

const char *number_write(const struct number *number, char *out, size_t size)
{
    ASSERT(size >= NUMBER_BYTES);
    char reversed[NUMBER_BYTES];
    size_t length = 0;
    wide rest = number->digits;
    for (uint32_t digit = 0; rest != 0 || digit <= number->decimals; digit++) {
        if (digit == number->decimals && digit > 0) {
            reversed[length++] = '.';
        }
        reversed[length++] = (char)('0' + (int)(rest % 10));
        rest /= 10;
    }
    for (size_t at = 0; at < length; at++) {
        out[at] = reversed[length - 1 - at];
    }
    out[length] = '\0';
    return out;
}
