/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Tables of units and their spellings. A word is compared case-sensitively where case distinguishes
 * two units ("kB" and "kb"), and otherwise in lower case. */
#include "sim/base/units_words.h"

#include "sim/base/base.h"

#include <string.h>

/* A unit's name, without spaces. It is in lower case, unless the case distinguishes two units. */
struct word {
    const char *written;
    const char *unit;
    int32_t zeros; /* zeros that are appended to the number: "10k/s" */
};

#define TABLES(units_, words_)                                                                     \
    .units = (units_), .unit_count = ARRAY_COUNT(units_), .words = (words_),                       \
    .word_count = ARRAY_COUNT(words_)

/* In descending order, as "2m30s" must be. */
#define DURATIONS(ns_)                                                                             \
    {"d", UINT64_C(86400000000000) * (ns_), 1}, {"h", UINT64_C(3600000000000) * (ns_), 1},         \
        {"m", UINT64_C(60000000000) * (ns_), 1}, {"s", UINT64_C(1000000000) * (ns_), 1},           \
        {"ms", UINT64_C(1000000) * (ns_), 1}, {"us", UINT64_C(1000) * (ns_), 1}, {"ns", (ns_), 1}

static const struct unit duration_units[] = {{"y", UINT64_C(31557600000000000), 1}, /* 365.25 d */
                                             DURATIONS(1)};
static const struct unit fine_units[] = {DURATIONS(1000), {"ps", 1, 1}};

static const struct word duration_words[] = {
    {"s", "s", 0},
    {"sec", "s", 0},
    {"secs", "s", 0},
    {"second", "s", 0},
    {"seconds", "s", 0},
    {"min", "m", 0},
    {"mins", "m", 0},
    {"minute", "m", 0},
    {"minutes", "m", 0},
    {"h", "h", 0},
    {"hr", "h", 0},
    {"hrs", "h", 0},
    {"hour", "h", 0},
    {"hours", "h", 0},
    {"d", "d", 0},
    {"day", "d", 0},
    {"days", "d", 0},
    {"y", "y", 0},
    {"yr", "y", 0},
    {"yrs", "y", 0},
    {"year", "y", 0},
    {"years", "y", 0},
    {"ms", "ms", 0},
    {"msec", "ms", 0},
    {"msecs", "ms", 0},
    {"milli", "ms", 0},
    {"millis", "ms", 0},
    {"millisec", "ms", 0},
    {"millisecs", "ms", 0},
    {"millisecond", "ms", 0},
    {"milliseconds", "ms", 0},
    {"us", "us", 0},
    {"usec", "us", 0},
    {"usecs", "us", 0},
    {"micro", "us", 0},
    {"micros", "us", 0},
    {"microsec", "us", 0},
    {"microsecs", "us", 0},
    {"microsecond", "us", 0},
    {"microseconds", "us", 0},
    {"ns", "ns", 0},
    {"nsec", "ns", 0},
    {"nsecs", "ns", 0},
    {"nano", "ns", 0},
    {"nanos", "ns", 0},
    {"nanosecond", "ns", 0},
    {"nanoseconds", "ns", 0},
    {"ps", "ps", 0},
    {"picosecond", "ps", 0},
    {"picoseconds", "ps", 0},
};

static const struct unit percent_units[] = {{"%", UINT64_C(1) << 32, 100}};
static const struct unit ratio_units[] = {{"%", 1000000, 100}};
static const struct word percent_words[] = {{"percent", "%", 0}, {"pct", "%", 0}};

static const struct unit size_units[] = {
    {"B", 1, 1},
    {"KiB", UINT64_C(1) << 10, 1},
    {"MiB", UINT64_C(1) << 20, 1},
    {"GiB", UINT64_C(1) << 30, 1},
    {"TiB", UINT64_C(1) << 40, 1},
    {"KB", 1000, 1},
    {"MB", 1000000, 1},
    {"GB", 1000000000, 1},
    {"TB", UINT64_C(1000000000000), 1},
};

static const struct word size_words[] = {
    {"b", "B", 0},         {"byte", "B", 0},       {"bytes", "B", 0},      {"kB", "KB", 0},
    {"kilobyte", "KB", 0}, {"kilobytes", "KB", 0}, {"megabyte", "MB", 0},  {"megabytes", "MB", 0},
    {"gigabyte", "GB", 0}, {"gigabytes", "GB", 0}, {"terabyte", "TB", 0},  {"terabytes", "TB", 0},
    {"ki", "KiB", 0},      {"kib", "KiB", 0},      {"kibibyte", "KiB", 0}, {"kibibytes", "KiB", 0},
    {"mi", "MiB", 0},      {"mib", "MiB", 0},      {"mebibyte", "MiB", 0}, {"mebibytes", "MiB", 0},
    {"gi", "GiB", 0},      {"gib", "GiB", 0},      {"gibibyte", "GiB", 0}, {"gibibytes", "GiB", 0},
    {"ti", "TiB", 0},      {"tib", "TiB", 0},      {"tebibyte", "TiB", 0}, {"tebibytes", "TiB", 0},
};

static const struct unit bandwidth_units[] = {
    {"bit", 1, 8},
    {"kbit", 1000, 8},
    {"mbit", 1000000, 8},
    {"gbit", 1000000000, 8},
    {"tbit", UINT64_C(1000000000000), 8},
    {"B/s", 1, 1},
    {"KB/s", 1000, 1},
    {"MB/s", 1000000, 1},
    {"GB/s", 1000000000, 1},
    {"TB/s", UINT64_C(1000000000000), 1},
    {"KiB/s", UINT64_C(1) << 10, 1},
    {"MiB/s", UINT64_C(1) << 20, 1},
    {"GiB/s", UINT64_C(1) << 30, 1},
    {"TiB/s", UINT64_C(1) << 40, 1},
};

/* These words may be followed by "/s" or "per second". */
static const struct word bandwidth_words[] = {
    {"bit", "bit", 0},        {"bits", "bit", 0},       {"kbit", "kbit", 0},
    {"kbits", "kbit", 0},     {"kilobit", "kbit", 0},   {"kilobits", "kbit", 0},
    {"mbit", "mbit", 0},      {"mbits", "mbit", 0},     {"megabit", "mbit", 0},
    {"megabits", "mbit", 0},  {"gbit", "gbit", 0},      {"gbits", "gbit", 0},
    {"gigabit", "gbit", 0},   {"gigabits", "gbit", 0},  {"tbit", "tbit", 0},
    {"tbits", "tbit", 0},     {"terabit", "tbit", 0},   {"terabits", "tbit", 0},
    {"byte", "B/s", 0},       {"bytes", "B/s", 0},      {"kilobyte", "KB/s", 0},
    {"kilobytes", "KB/s", 0}, {"megabyte", "MB/s", 0},  {"megabytes", "MB/s", 0},
    {"gigabyte", "GB/s", 0},  {"gigabytes", "GB/s", 0}, {"kib", "KiB/s", 0},
    {"mib", "MiB/s", 0},      {"gib", "GiB/s", 0},      {"tib", "TiB/s", 0},
};

static const struct unit rate_units[] = {{"/s", 1000, 1}, {"/m", 1000, 60}, {"/h", 1000, 3600}};

/* These words may follow the name of the counted items ("requests"). */
static const struct word rate_words[] = {
    {"/s", "/s", 0},      {"/1s", "/s", 0}, {"ps", "/s", 0},   {"rps", "/s", 0},  {"qps", "/s", 0},
    {"tps", "/s", 0},     {"hz", "/s", 0},  {"/m", "/m", 0},   {"/1m", "/m", 0},  {"/min", "/m", 0},
    {"/minute", "/m", 0}, {"rpm", "/m", 0}, {"/h", "/h", 0},   {"/1h", "/h", 0},  {"/hr", "/h", 0},
    {"/hour", "/h", 0},   {"k/s", "/s", 3}, {"krps", "/s", 3}, {"kqps", "/s", 3},
};

static const char *const counted[] = {
    "requests", "request", "reqs",  "req",   "operations", "ops",         "operation",
    "op",       "events",  "event", "calls", "iterations", "iteration",   "iters",
    "messages", "message", "msgs",  "msg",   "queries",    "transactions"};

static const struct unit ppm_units[] = {{"ppm", 1, 1}};
static const struct word ppm_words[] = {{"ppm", "ppm", 0}};

static const struct unit factor_units[] = {{"x", 1000, 1}};
static const struct word factor_words[] = {{"", "x", 0}, {"x", "x", 0}, {"times", "x", 0}};

static const struct unit decimal_units[] = {{"", 1000, 1}};
static const struct word decimal_words[] = {{"", "", 0}};

static const struct unit count_units[] = {{"", 1, 1}};
static const struct word count_words[] = {{"k", "", 3}, {"M", "", 6}};

const struct family units_families[] = {
    [UNITS_DURATION] = {.noun = "duration",
                        .example = "5ms",
                        .usual = {"ms", "s"},
                        .step_unit = "ns",
                        .may_be_negative = true,
                        .has_terms = true,
                        .bare_count = ARRAY_COUNT(duration_units),
                        .rare_count = 4,
                        TABLES(duration_units, duration_words)},
    [UNITS_FINE] = {.noun = "duration",
                    .example = "5ns",
                    .usual = {"ns", "us"},
                    .step_unit = "ps",
                    .may_be_negative = true,
                    .has_terms = true,
                    .bare_count = ARRAY_COUNT(fine_units),
                    TABLES(fine_units, duration_words)},
    [UNITS_PERCENT] = {.noun = "percentage",
                       .example = "5%",
                       .usual = {"%"},
                       .step_unit = "%",
                       TABLES(percent_units, percent_words)},
    [UNITS_RATIO] = {.noun = "percentage",
                     .example = "5%",
                     .usual = {"%"},
                     .step_unit = "%",
                     .step_decimals = 4,
                     TABLES(ratio_units, percent_words)},
    [UNITS_SIZE] = {.noun = "size",
                    .example = "5KiB",
                    .usual = {"KiB", "B"},
                    .step_unit = "B",
                    .bare_count = 5,
                    TABLES(size_units, size_words)},
    [UNITS_BANDWIDTH] = {.noun = "bandwidth",
                         .example = "5mbit",
                         .usual = {"mbit", "MB/s"},
                         .step_unit = "B/s",
                         .bare_count = 5,
                         TABLES(bandwidth_units, bandwidth_words)},
    [UNITS_RATE] = {.noun = "rate",
                    .example = "5/s",
                    .usual = {"/s"},
                    .step_unit = "/s",
                    .step_decimals = 3,
                    .rounds_down = true,
                    TABLES(rate_units, rate_words)},
    [UNITS_PPM] = {.noun = "drift",
                   .example = "5ppm",
                   .usual = {"ppm"},
                   .step_unit = "ppm",
                   .may_be_negative = true,
                   TABLES(ppm_units, ppm_words)},
    [UNITS_FACTOR] = {.noun = "factor",
                      .example = "3x",
                      .usual = {"x"},
                      .step_unit = "x",
                      .step_decimals = 3,
                      TABLES(factor_units, factor_words)},
    [UNITS_DECIMAL] = {.noun = "value",
                       .example = "1.5",
                       .step_unit = "",
                       .step_decimals = 3,
                       TABLES(decimal_units, decimal_words)},
    [UNITS_COUNT] = {.noun = "integer",
                     .example = "42",
                     .step_unit = "",
                     TABLES(count_units, count_words)},
};

/* ------------------------------------------------------------------------------- looking up */

const struct unit *units_find(const struct family *family, const char *name, size_t length)
{
    for (uint32_t index = 0; index < family->unit_count; index++) {
        const char *own = family->units[index].name;
        if (strlen(own) == length && memcmp(own, name, length) == 0) {
            return &family->units[index];
        }
    }
    return NULL;
}

bool units_squeeze(const char *word, size_t length, bool is_lower, char *out)
{
    static const struct {
        const char *written;
        const char *as;
    } times[] = {{"persecond", "/s"}, {"persec", "/s"}, {"/second", "/s"}, {"/sec", "/s"},
                 {"perminute", "/m"}, {"permin", "/m"}, {"perhour", "/h"}};
    size_t count = 0;
    for (size_t at = 0; at < length; at++) {
        const bool is_upper = word[at] >= 'A' && word[at] <= 'Z';
        if (word[at] == ' ' || word[at] == '\t' || (word[at] == '.' && at + 1 == length)) {
            continue;
        }
        if (count + 1 == UNIT_BYTES) {
            return false;
        }
        out[count++] = (char)(word[at] + (is_lower && is_upper ? 'a' - 'A' : 0));
    }
    out[count] = '\0';
    for (uint32_t index = 0; index < ARRAY_COUNT(times); index++) {
        const size_t size = strlen(times[index].written);
        if (count >= size && strcmp(out + count - size, times[index].written) == 0) {
            memcpy(out + count - size, times[index].as, strlen(times[index].as) + 1);
            break;
        }
    }
    return true;
}

/* "/s" of "requests/s" */
static const char *skip_counted(const char *word)
{
    for (uint32_t index = 0; index < ARRAY_COUNT(counted); index++) {
        const size_t size = strlen(counted[index]);
        if (strncmp(word, counted[index], size) == 0) {
            return word + size;
        }
    }
    return word;
}

const struct unit *units_find_word(const struct family *family, const char *word, size_t length,
                                   int32_t *zeros)
{
    char exact[UNIT_BYTES];
    char lower[UNIT_BYTES];
    if (!units_squeeze(word, length, false, exact) || !units_squeeze(word, length, true, lower) ||
        (family->has_terms && strcmp(exact, "M") == 0)) { /* minutes here, months elsewhere */
        return NULL;
    }
    const size_t size = strlen(lower);
    if (family == &units_families[UNITS_BANDWIDTH] && size > 2 &&
        strcmp(lower + size - 2, "/s") == 0) {
        lower[size - 2] = '\0';
    }
    const char *wanted = family == &units_families[UNITS_RATE] ? skip_counted(lower) : lower;
    for (uint32_t index = 0; index < family->word_count; index++) {
        const struct word *row = &family->words[index];
        if (strcmp(row->written, exact) == 0 || strcmp(row->written, wanted) == 0) {
            *zeros = row->zeros;
            return units_find(family, row->unit, strlen(row->unit));
        }
    }
    return units_find(family, exact, strlen(exact));
}
