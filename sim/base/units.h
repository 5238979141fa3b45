/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Values with units, as scenarios and command lines write them. All results are integers. Decimal
 * fractions are exact ("1.5ms"): what is not a whole number of the result's steps is an error, and
 * so is what does not fit. The result is written only on success.
 *
 * Besides the plain spelling ("100/s") whatever else has one reading is taken: "100 per second",
 * "1_000/s", "10 MiB", "PT1S". What has none or two is an error whose text shows what to write, the
 * likelier first, and proposes nothing that would be refused again. */
#ifndef SQUALL_BASE_UNITS_H
#define SQUALL_BASE_UNITS_H

#include "sim/base/err.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define NS_PER_US INT64_C(1000)
#define NS_PER_MS INT64_C(1000000)
#define NS_PER_S  INT64_C(1000000000)

#define UNITS_BYTES 256 /* for any plain spelling */

#define UNITS_RATIO_ONE 1000000 /* 100%, as UNITS_RATIO holds it */

enum units_family {
    UNITS_DURATION,  /* "250us", "2m30s", "0"; may be negative: ns. Units ns, us, ms, s, m, h, d;
                        several of them descend */
    UNITS_FINE,      /* the same in ps, with the unit ps too */
    UNITS_PERCENT,   /* "0.01%": out of 2^32, rounded, but what is neither 0% nor 100% never becomes
                        one of them */
    UNITS_RATIO,     /* any percentage >= 0: millionths */
    UNITS_SIZE,      /* "64KiB", "1MB": bytes */
    UNITS_BANDWIDTH, /* "10gbit" are bits, "2GB/s" bytes: bytes per second */
    UNITS_RATE,      /* "200/s", "30/m", "36/h": events per 1000 seconds, rounded down, but never to
                        0 */
    UNITS_PPM,       /* "-20ppm" */
    UNITS_FACTOR,    /* "1.5x": thousandths */
    UNITS_DECIMAL,   /* "0.99": thousandths */
    UNITS_COUNT,     /* "42" */
};

/* What is known of the value that is asked for, so that a message proposes what fits it. */
struct units_limits {
    const char *usual; /* such a value, or NULL */
    int64_t min;
    int64_t max;
    char gate; /* '>' or '<': the value is such an end of what may be measured; else 0 */
};

/* `limits` (may be NULL) are for messages only. `plain` (may be NULL) has room for UNITS_BYTES and
 * gets the plain spelling, or "" when the text is one. */
bool units_read(enum units_family family, const char *text, const struct units_limits *limits,
                int64_t *value, char *plain, struct err *err);
/* The shortest exact text that reads back as the value. `out` has room for 64 bytes. */
const char *units_format(enum units_family family, int64_t value, char *out, size_t size);

bool units_duration(const char *text, int64_t *ns, struct err *err);
/* The same where values like `usual` are expected, for messages. */
bool units_duration_like(const char *usual, const char *text, int64_t *ns, struct err *err);
bool units_percent(const char *text, uint64_t *probability, struct err *err);
bool units_ratio(const char *text, int64_t *millionths, struct err *err);
bool units_size(const char *text, int64_t *bytes, struct err *err);
bool units_bandwidth(const char *text, int64_t *bytes_per_s, struct err *err);
bool units_rate(const char *text, int64_t *per_1000s, struct err *err);
bool units_ppm(const char *text, int64_t *ppm, struct err *err);
/* A UNITS_COUNT, or hexadecimal behind 0x. */
bool units_u64(const char *text, uint64_t *value, struct err *err);

/* The shortest exact text of a duration: "1.5s", "250us", "0s". `out` has room for 32 bytes. */
const char *units_format_duration(int64_t ns, char *out, size_t size);
/* An instant of a run, exact and always in seconds, so that two can be compared at a glance:
 * "6s", "0.397808326s". The same room. */
const char *units_format_instant(int64_t ns, char *out, size_t size);

#endif
