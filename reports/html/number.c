/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Number formatting for the HTML report. */
#include "reports/html/number.h"

#include "sim/base/text.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

const char *number_grouped(struct arena *arena, int64_t number)
{
    char digits[32];
    struct text out;
    text_init(&out);
    snprintf(digits, sizeof(digits), "%lld", (long long)(number < 0 ? -number : number));
    size_t length = strlen(digits);
    text_add(&out, number < 0 ? "-" : "");
    for (size_t i = 0; i < length; i++) {
        if (i > 0 && (length - i) % 3 == 0) {
            text_add(&out, "\xe2\x80\xaf");
        }
        text_add_bytes(&out, &digits[i], 1);
    }
    return text_finish(&out, arena);
}

const char *number_percent(struct arena *arena, double share)
{
    if (isnan(share)) {
        return DASH;
    }
    double missing = fmin(share, 1 - share);
    int digits = missing > 0 ? -(int)floor(log10(missing * 100)) : 0;
    digits = digits < 0 ? 0 : digits > 12 ? 12 : digits;
    return arena_printf(arena, "%.*f%%", digits, 100 * share);
}

/* With a digit behind the point below 10, unless it is zero. */
static const char *short_number(struct arena *arena, double value)
{
    const bool is_whole = value >= 9.95 || fabs(value - round(value)) < 0.05;
    return arena_printf(arena, "%.*f", is_whole ? 0 : 1, value);
}

const char *number_seconds(struct arena *arena, double value)
{
    if (isnan(value)) {
        return DASH;
    }
    if (value >= 0.9995 || value <= 0) {
        return arena_printf(arena, "%s s", short_number(arena, value));
    }
    return value >= 0.0009995
               ? arena_printf(arena, "%s ms", short_number(arena, value * 1e3))
               : arena_printf(arena, "%s \xc2\xb5s", short_number(arena, value * 1e6));
}

const char *number_about(struct arena *arena, int64_t number)
{
    int64_t unit = 1;
    while (number / unit >= 1000 || number / unit <= -1000) {
        unit *= 10;
    }
    const int64_t half = number < 0 ? -unit / 2 : unit / 2;
    return number_grouped(arena, (number + half) / unit * unit);
}

const char *number_short(struct arena *arena, double value)
{
    if (isnan(value)) {
        return DASH;
    }
    return fabs(value) >= 999.5 && fabs(value) < 1e12 ? number_about(arena, llround(value))
                                                      : arena_printf(arena, "%.3g", value);
}

const char *number_rate(struct arena *arena, double per_s)
{
    if (!isfinite(per_s) || fabs(per_s) > 1e15) {
        return DASH;
    }
    return per_s >= 9.95
               ? arena_printf(arena, "%s/s",
                              number_about(arena, per_s < 1000 ? llround(per_s) : (int64_t)per_s))
               : arena_printf(arena, "%.2g/s", per_s);
}
