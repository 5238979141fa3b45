/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes quantities with their units. */
#include "sim/base/units.h"

#include "sim/base/base.h"
#include "sim/base/lookalike.h"
#include "sim/base/mistakes.h"
#include "sim/base/number.h"
#include "sim/base/rng.h"
#include "sim/base/text.h"
#include "sim/base/units_words.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* Writes magnitude / unit with its decimals; the number is at least 1. */
static void write_decimal(uint64_t magnitude, const struct unit *unit, char *out, size_t size)
{
    uint64_t rest = magnitude % unit->multiplier;
    char decimals[24] = "";
    if (rest != 0) {
        int width = 0;
        for (uint64_t power = unit->multiplier; power > 1; power /= 10) {
            width++;
        }
        int length = snprintf(decimals, sizeof(decimals), ".%0*" PRIu64, width, rest);
        while (decimals[length - 1] == '0') {
            length--;
            decimals[length] = '\0';
        }
    }
    snprintf(out, size, "%" PRIu64 "%s%s", magnitude / unit->multiplier, decimals, unit->name);
}

const char *units_format_duration(int64_t ns, char *out, size_t size)
{
    ASSERT(out != NULL);
    ASSERT(size >= 32);
    if (ns == 0) {
        memcpy(out, "0s", sizeof("0s"));
        return out;
    }
    bool is_negative = ns < 0;
    uint64_t magnitude = is_negative ? 0 - (uint64_t)ns : (uint64_t)ns;
    char best[64] = "";
    const struct family *family = &units_families[UNITS_DURATION];
    /* Years are read but never written, so that older versions can read the text. */
    for (uint32_t index = 1; index < family->unit_count; index++) {
        const struct unit *unit = &family->units[index];
        /* Minutes and longer are not decimal: only whole ones are written. */
        bool is_whole = magnitude % unit->multiplier == 0;
        if (magnitude < unit->multiplier || (unit->multiplier > NS_PER_S && !is_whole)) {
            continue;
        }
        char text[64];
        write_decimal(magnitude, unit, text, sizeof(text));
        if (*best == '\0' || strlen(text) < strlen(best)) {
            memcpy(best, text, sizeof(best));
        }
    }
    ASSERT(*best != '\0');
    snprintf(out, size, "%s%s", is_negative ? "-" : "", best);
    return out;
}

const char *units_format_instant(int64_t ns, char *out, size_t size)
{
    ASSERT(size >= 32);
    const uint64_t magnitude = ns < 0 ? 0 - (uint64_t)ns : (uint64_t)ns;
    int length = snprintf(out, size, "%s%" PRIu64 ".%09" PRIu64, ns < 0 ? "-" : "",
                          magnitude / NS_PER_S, magnitude % NS_PER_S);
    while (out[length - 1] == '0') {
        length--;
    }
    length -= out[length - 1] == '.' ? 1 : 0;
    out[length] = 's';
    out[length + 1] = '\0';
    return out;
}

/* n / 10^decimals of a unit, without zeros at the end. */
static void write_steps(uint64_t steps, uint32_t decimals, const char *unit, char *out, size_t size)
{
    char digits[NUMBER_BYTES];
    struct number number = {.digits = steps};
    number_shift(&number, -(int32_t)decimals);
    snprintf(out, size, "%s%s", number_write(&number, digits, sizeof(digits)), unit);
}

const char *units_format(enum units_family family, int64_t value, char *out, size_t size)
{
    ASSERT(size >= 64);
    const struct family *own = &units_families[family];
    if (family == UNITS_DURATION || (family == UNITS_FINE && value % 1000 == 0)) {
        return units_format_duration(family == UNITS_FINE ? value / 1000 : value, out, size);
    }
    const char *sign = value < 0 ? "-" : "";
    const uint64_t magnitude = value < 0 ? 0 - (uint64_t)value : (uint64_t)value;
    char best[64];
    if (family == UNITS_PERCENT) {
        /* Eight decimals tell all shares apart. */
        const wide share =
            ((wide)magnitude * UINT64_C(10000000000) + (RNG_ALWAYS / 2)) / RNG_ALWAYS;
        write_steps((uint64_t)share, 8, "%", best, sizeof(best));
    } else {
        write_steps(magnitude, own->step_decimals, own->step_unit, best, sizeof(best));
    }
    for (uint32_t index = 0; own->step_decimals == 0 && index < own->unit_count; index++) {
        const struct unit *unit = &own->units[index];
        const wide steps = (wide)magnitude * unit->divisor;
        char text[64];
        if (steps == 0 || steps % unit->multiplier != 0 || family == UNITS_PERCENT) {
            continue;
        }
        write_steps((uint64_t)(steps / unit->multiplier), 0, unit->name, text, sizeof(text));
        if (strlen(text) < strlen(best)) {
            memcpy(best, text, sizeof(best));
        }
    }
    snprintf(out, size, "%s%s", sign, best);
    return out;
}
