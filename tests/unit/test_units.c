/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Values with units. The error texts are part of the contract: each must show what to write. */
#include "sim/base/base.h"
#include "sim/base/rng.h"
#include "sim/base/units.h"
#include "tests/unit/harness.h"
#include "tests/unit/snapshot.h"

#include <inttypes.h>
#include <string.h>

struct good {
    const char *text;
    int64_t value;
};

struct bad {
    const char *text;
    const char *id;
    const char *error; /* the data in the message */
};

typedef bool (*reader)(const char *text, int64_t *value, struct err *err);

static void check_good(reader read, const struct good *cases, uint32_t count)
{
    for (uint32_t index = 0; index < count; index++) {
        struct err err = {0};
        int64_t value = -77;
        CHECK(read(cases[index].text, &value, &err));
        CHECK_TEXT(err.text, "");
        CHECK_EQUAL(value, cases[index].value);
    }
}

static void check_bad(reader read, const struct bad *cases, uint32_t count)
{
    for (uint32_t index = 0; index < count; index++) {
        struct err err = {0};
        int64_t value = -77;
        CHECK(!read(cases[index].text, &value, &err));
        CHECK_EQUAL(err.code, ERR_INPUT);
        CHECK_TEXT(err.id, cases[index].id);
        CHECK_SNAPSHOT(err.text, cases[index].error);
        CHECK_EQUAL(value, -77);
        CHECK(!read(cases[index].text, &value, NULL));
    }
}

TEST(units, durations_are_exact_nanoseconds)
{
    const struct good cases[] = {
        {"0", 0},
        {"0.000", 0},
        {"0s", 0},
        {"-0", 0},
        {"5ns", 5},
        {"250us", 250000},
        {"1.5s", 1500000000},
        {"0.1s", 100000000},
        {"0.000000001s", 1},
        {"1.000000000000000000000000000000000ms", 1000000},
        {"0001ms", 1000000},
        {"2m30s", INT64_C(150000000000)},
        {"1h", INT64_C(3600000000000)},
        {"1d2h3m4s5ms6us7ns", INT64_C(93784005006007)},
        {"1h0.5s", INT64_C(3600500000000)},
        {"-20ms", -20000000},
        {"-1m1s", INT64_C(-61000000000)},
        {"0.5d", INT64_C(43200000000000)},
        {"9223372036854775807ns", INT64_MAX},
        {"9223372036.854775807s", INT64_MAX},
    };
    check_good(units_duration, cases, ARRAY_COUNT(cases));
}

TEST(units, bad_durations_are_refused_with_the_fix)
{
    const struct bad cases[] = {
        {"", "missing-value", "'5ms'"},
        {"5", "missing-unit", "'5' ... '5ms' ... '5s'"},
        {"-1.5", "missing-unit", "'-1.5' ... '-1.5ms' ... '-1.5s'"},
        {"1,000s", "ambiguous-number", "'1,000s' ... '1000s' ... '1s'"},
        {"1m1,000ms", "ambiguous-number", "'1m1,000ms' ... '1m1000ms' ... '1m1ms'"},
        {"1.5.2s", "invalid-number", "'1.5.2s' ... '5ms'"},
        {"--5s", "invalid-number", "'--5s' ... '5ms'"},
        {"ms", "invalid-number", "'ms' ... '5ms'"},
        {"5M", "ambiguous-unit", "'5M' ... '5m'"},
        {"P1Y", "invalid-number", "'P1Y' ... '5ms'"},
        {"5lightyears", "unknown-unit", "'5lightyears' ... 'lightyears' ... '5ms'"},
        {"30s2m", "misordered-units", "'30s2m' ... 'm' ... 's' ... '5ms'"},
        {"1s1s", "misordered-units", "'1s1s' ... 's' ... 's' ... '5ms'"},
        {"1.5ns", "too-precise", "'1.5ns' ... 1ns ... '2ns'"},
        {"0.1ns", "too-precise", "'0.1ns' ... 1ns ... '1ns'"},
        {"-0.0000000012s", "too-precise", "'-0.0000000012s' ... 1ns ... '-1ns'"},
        {"9223372036854775808ns", "too-large",
         "'9223372036854775808ns' ... '9223372036.854775807s'"},
        {"100000000000000000000000s", "too-large",
         "'100000000000000000000000s' ... '9223372036.854775807s'"},
        {"0.0000000000000000000000001s", "invalid-number",
         "'0.0000000000000000000000001s' ... 24 ... '5ms'"},
        {"106752d", "too-large", "'106752d' ... '9223372036.854775807s'"},
        {"106751d24h", "too-large", "'106751d24h' ... '9223372036.854775807s'"},
        {"1000000000000000000000000s", "invalid-number",
         "'1000000000000000000000000s' ... 24 ... '5ms'"},
    };
    check_bad(units_duration, cases, ARRAY_COUNT(cases));
}

TEST(units, percentages_are_out_of_two_to_the_32)
{
    const struct {
        const char *text;
        uint64_t value;
    } cases[] = {
        {"0%", 0},
        {"100%", RNG_ALWAYS},
        {"50%", RNG_ALWAYS / 2},
        {"25.0%", RNG_ALWAYS / 4},
        {"0.01%", 429497}, /* 429496.7296 */
        {"0.00000003%", 1},
        {"99.99999998%", RNG_ALWAYS - 1},
    };
    for (uint32_t index = 0; index < ARRAY_COUNT(cases); index++) {
        uint64_t probability = 0;
        struct err err = {0};
        CHECK(units_percent(cases[index].text, &probability, &err));
        CHECK_EQUAL(probability, cases[index].value);
    }
}

static bool read_percent(const char *text, int64_t *value, struct err *err)
{
    uint64_t probability = 0;
    if (!units_percent(text, &probability, err)) {
        return false;
    }
    *value = (int64_t)probability;
    return true;
}

TEST(units, bad_percentages_are_refused_with_the_fix)
{
    const struct bad cases[] = {
        {"5", "missing-unit", "'5' ... '5%'"},
        {"0.05", "missing-unit", "'0.05' ... '5%' ... '0.05%'"},
        {"0.99", "missing-unit", "'0.99' ... '99%' ... '0.99%'"},
        {"1", "missing-unit", "'1' ... '1%' ... '100%'"},
        {"-5%", "too-small", "'-5%' ... '5%'"},
        {"101%", "too-large", "'101%' ... '100%'"},
        {"100.000000001%", "too-large", "'100.000000001%' ... '100%'"},
        {"0.00000001%", "too-precise", "'0.00000001%' ... 1 ... 2^32 ... '0.00000002%'"},
        {"99.999999999%", "too-precise",
         "'99.999999999%' ... 1 ... 2^32 ... '100%' ... '99.99999998%'"},
        {"%", "invalid-number", "'%' ... '5%'"},
    };
    check_bad(read_percent, cases, ARRAY_COUNT(cases));
}

TEST(units, ratios_may_exceed_everything)
{
    const struct good good[] = {{"150%", 1500000}, {"0%", 0}, {"0.0001%", 1}, {"12.5%", 125000}};
    const struct bad bad[] = {
        {"1.5", "missing-unit", "'1.5' ... '150%' ... '1.5%'"},
        {"50", "missing-unit", "'50' ... '50%'"},
        {"0.00001%", "too-precise", "'0.00001%' ... 0.0001% ... '0.0001%'"},
        {"33.33333%", "too-precise", "'33.33333%' ... 0.0001% ... '33.3333%'"},
        {"1000000000000000%", "too-large", "'1000000000000000%' ... '922337203685477.5807%'"},
    };
    check_good(units_ratio, good, ARRAY_COUNT(good));
    check_bad(units_ratio, bad, ARRAY_COUNT(bad));
}

TEST(units, sizes_tell_powers_of_1000_from_powers_of_1024)
{
    const struct good good[] = {
        {"0B", 0},
        {"4096B", 4096},
        {"64KiB", 65536},
        {"1MB", 1000000},
        {"2GiB", INT64_C(2147483648)},
        {"1.5KiB", 1536},
        {"0.5KB", 500},
        {"3TB", INT64_C(3000000000000)},
        {"1TiB", INT64_C(1) << 40},
    };
    const struct bad bad[] = {
        {"64", "missing-unit", "'64' ... '64KiB' ... '64B'"},
        {"64K", "ambiguous-unit", "'64K' ... '64KiB' ... 1024 ... '64KB' ... 1000"},
        {"64kb", "ambiguous-unit", "'64kb' ... '64KiB' ... 1024 ... '64KB' ... 1000"},
        {"1g", "ambiguous-unit", "'1g' ... '1GiB' ... 1024 ... '1GB' ... 1000"},
        {"-1B", "too-small", "'-1B' ... '1B'"},
        {"1.3KiB", "too-precise", "'1.3KiB' ... 1B ... '1331B'"},
        {"8388608TiB", "too-large", "'8388608TiB' ... '9223372036854775807B'"},
        {"5ms", "unknown-unit", "'5ms' ... 'ms' ... KiB ... MiB ... GiB ... TiB ... '5KiB'"},
    };
    check_good(units_size, good, ARRAY_COUNT(good));
    check_bad(units_size, bad, ARRAY_COUNT(bad));
}

TEST(units, bandwidths_are_bytes_per_second)
{
    const struct good good[] = {
        {"10gbit", 1250000000},
        {"100mbit", 12500000},
        {"1kbit", 125},
        {"8bit", 1},
        {"2GB/s", 2000000000},
        {"100MB/s", 100000000},
        {"64KiB/s", 65536},
        {"0B/s", 0},
        {"1tbit", INT64_C(125000000000)},
        {"2.5gbit", 312500000},
    };
    const struct bad bad[] = {
        {"10mbps", "ambiguous-unit", "'10mbps' ... '10mbit' ... '10MB/s'"},
        {"8bps", "ambiguous-unit", "'8bps' ... '8bit' ... '8B/s'"},
        {"1Gb/s", "ambiguous-unit", "'1Gb/s' ... '1gbit' ... '1GB/s'"},
        {"10MB", "ambiguous-unit", "'10MB' ... '10mbit' ... '10MB/s'"},
        {"10", "missing-unit", "'10' ... '10mbit' ... '10MB/s'"},
        {"9bit", "too-precise", "'9bit' ... 1B/s ... '1B/s'"},
    };
    check_good(units_bandwidth, good, ARRAY_COUNT(good));
    check_bad(units_bandwidth, bad, ARRAY_COUNT(bad));
}

/* 100/m is what {rate: 100, timeUnit: 1m} is. */
TEST(units, rates_are_events_in_a_thousand_seconds)
{
    const struct good good[] = {{"200/s", 200000}, {"30/m", 500},   {"1.5/s", 1500},
                                {"0.5/s", 500},    {"0/s", 0},      {"36/h", 10},
                                {"0.001/s", 1},    {"100/m", 1666}, {"1/m", 16}};
    const struct bad bad[] = {
        {"200", "missing-unit", "'200' ... '200/s'"},
        {"200s", "unknown-unit", "'200s' ... 's' ... '200/s'"},
        {"1/h", "too-precise", "'1/h' ... 0.001/s ... '0.001/s'"},
        {"1,000/s", "ambiguous-number", "'1,000/s' ... '1000/s' ... '1/s'"},
        {"1,000", "missing-unit", "'1,000' ... '1000/s' ... '1/s'"},
        {"-1/s", "too-small", "'-1/s' ... '1/s'"},
        {"10/fortnight", "unknown-unit", "'10/fortnight' ... '/fortnight' ... '5/s'"},
        {"99999999999999999/s", "too-large", "'99999999999999999/s' ... '9223372036854775.807/s'"},
    };
    check_good(units_rate, good, ARRAY_COUNT(good));
    check_bad(units_rate, bad, ARRAY_COUNT(bad));
}

TEST(units, drifts_are_parts_per_million)
{
    const struct good good[] = {{"50ppm", 50}, {"-20ppm", -20}, {"0ppm", 0}};
    const struct bad bad[] = {
        {"50", "missing-unit", "'50' ... '50ppm'"},
        {"0.5ppm", "too-precise", "'0.5ppm' ... 1ppm ... '1ppm'"},
        {"1%", "unknown-unit", "'1%' ... '%' ... '10000ppm'"},
        {"", "missing-value", "'5ppm'"},
    };
    check_good(units_ppm, good, ARRAY_COUNT(good));
    check_bad(units_ppm, bad, ARRAY_COUNT(bad));
}

/* What has one reading is taken, and has a plain spelling, or none when it is plain. */
TEST(units, spellings_with_one_reading_are_taken)
{
    static const struct {
        enum units_family family;
        const char *text;
        const char *plain;
    } cases[] = {
        {UNITS_DURATION, "10 ms", "10ms"},
        {UNITS_DURATION, "10 milliseconds", "10ms"},
        {UNITS_DURATION, "500\xc2\xb5s", "500us"},
        {UNITS_DURATION, "500\xce\xbcs", "500us"},
        {UNITS_DURATION, "5min", "5m"},
        {UNITS_DURATION, "5 MS", "5ms"},
        {UNITS_DURATION, ".1s", "0.1s"},
        {UNITS_DURATION, "5.s", "5s"},
        {UNITS_DURATION, "+5s", "5s"},
        {UNITS_DURATION, "1,5s", "1.5s"},
        {UNITS_DURATION, "1_000ms", "1000ms"},
        {UNITS_DURATION, "1e3ms", "1000ms"},
        {UNITS_DURATION, "2m 30s", "2m30s"},
        {UNITS_DURATION, "2mins5s", "2m5s"},
        {UNITS_DURATION, "1 hour, 30 minutes", "1h30m"},
        {UNITS_DURATION, "1h30", "1h30m"},
        {UNITS_DURATION, "1s500", "1s500ms"},
        {UNITS_DURATION, "PT1S", "1s"},
        {UNITS_DURATION, "-pt0.5s", "-0.5s"},
        {UNITS_DURATION, "P1DT2H3M4.5S", "1d2h3m4.5s"},
        {UNITS_DURATION, "@every 30s", "30s"},
        {UNITS_DURATION, "@every30s", "30s"},
        {UNITS_DURATION,
         "\xe2\x88\x92"
         "5\xc2\xa0ms",
         "-5ms"},
        {UNITS_DURATION,
         "\xe2\x80\x9c"
         "5ms\xe2\x80\x9d",
         "5ms"},
        {UNITS_DURATION, "\xef\xbc\x95\xef\xbd\x8d\xef\xbd\x93", "5ms"},
        {UNITS_DURATION, "5ms", ""},
        {UNITS_DURATION, "0", ""},
        {UNITS_FINE, "1.5 ns", "1.5ns"},
        {UNITS_FINE, "250ps", ""},
        {UNITS_PERCENT, "5 %", "5%"},
        {UNITS_PERCENT, "5 percent", "5%"},
        {UNITS_PERCENT, "0", "0%"},
        {UNITS_SIZE, "10 MiB", "10MiB"},
        {UNITS_SIZE, "64Mi", "64MiB"},
        {UNITS_SIZE, "64kB", "64KB"},
        {UNITS_SIZE, "5 bytes", "5B"},
        {UNITS_BANDWIDTH, "10Gbit", "10gbit"},
        {UNITS_BANDWIDTH, "10 Gbit/s", "10gbit"},
        {UNITS_BANDWIDTH, "4KiB", "4KiB/s"},
        {UNITS_BANDWIDTH, "10 MB per second", "10MB/s"},
        {UNITS_RATE, "100/sec", "100/s"},
        {UNITS_RATE, "100 per second", "100/s"},
        {UNITS_RATE, "100 requests/s", "100/s"},
        {UNITS_RATE, "100 rps", "100/s"},
        {UNITS_RATE, "10k/s", "10000/s"},
        {UNITS_RATE, "1,234,567/s", "1234567/s"},
        {UNITS_RATE, "12,500.5/s", "12500.5/s"},
        {UNITS_RATE, "12.500,5/s", "12500.5/s"},
        {UNITS_RATE, "10 000/s", "10000/s"},
        {UNITS_PPM, "50 PPM", "50ppm"},
        {UNITS_FACTOR, "3", "3x"},
        {UNITS_FACTOR, "3\xc3\x97", "3x"},
        {UNITS_DECIMAL, "0,99", "0.99"},
        {UNITS_COUNT, "1,000", "1000"},
        {UNITS_COUNT, "1e6", "1000000"},
        {UNITS_COUNT, "10k", "10000"},
    };
    for (uint32_t index = 0; index < ARRAY_COUNT(cases); index++) {
        struct err err = {0};
        char plain[UNITS_BYTES] = "?";
        int64_t value = 0;
        int64_t again = 1;
        CHECK(units_read(cases[index].family, cases[index].text, NULL, &value, plain, &err));
        CHECK_TEXT(err.text, "");
        CHECK_TEXT(plain, cases[index].plain);
        CHECK(*plain == '\0' || units_read(cases[index].family, plain, NULL, &again, plain, NULL));
        CHECK(cases[index].plain[0] == '\0' || again == value);
        CHECK_TEXT(plain, "");
    }
}

TEST(units, a_missing_unit_is_the_one_that_fits)
{
    static const struct {
        enum units_family family;
        const char *text;
        const char *usual;
        const char *fix;
    } cases[] = {
        {UNITS_DURATION, "60", "1m", "'60s' ... '60m'"},
        {UNITS_DURATION, "500", "1s", "'500ms'"},
        {UNITS_DURATION, "5", "20ms", "'5ms'"},
        {UNITS_DURATION, "1", "20ms", "'1ms' ... '1s'"},
        {UNITS_DURATION, "8", "6h", "'8h' ... '8m'"},
        {UNITS_SIZE, "4096", "4KiB", "'4096B'"},
        {UNITS_BANDWIDTH, "1", "10gbit", "'1gbit' ... '1tbit'"},
        {UNITS_RATIO, "3", "300%", "'300%' ... '3%'"},
    };
    for (uint32_t index = 0; index < ARRAY_COUNT(cases); index++) {
        const struct units_limits limits = {.usual = cases[index].usual, .max = INT64_MAX};
        struct err err = {0};
        int64_t value = 0;
        CHECK(!units_read(cases[index].family, cases[index].text, &limits, &value, NULL, &err));
        CHECK_SNAPSHOT(err.text, cases[index].fix);
        const bool is_only_fix = strstr(cases[index].fix, "...") == NULL;
        CHECK_EQUAL(err.suggestion[0] != '\0', is_only_fix);
    }
    const struct units_limits small = {.usual = "2", .min = 1, .max = 16};
    struct err err = {0};
    int64_t value = 0;
    CHECK(!units_read(UNITS_COUNT, "many", &small, &value, NULL, &err));
    CHECK_SNAPSHOT(err.text, "'many' ... '2'");
    CHECK(!units_read(UNITS_COUNT, "99999999999999999999", &small, &value, NULL, &err));
    CHECK_SNAPSHOT(err.text, "'99999999999999999999' ... '16'");
}

TEST(units, plain_numbers_are_decimal_or_hexadecimal)
{
    const struct {
        const char *text;
        uint64_t value;
    } good[] = {
        {"0", 0},   {"42", 42}, {"010", 10}, {"0x2a", 42},    {"0xFFffFFffFFffFFff", UINT64_MAX},
        {"0X1", 1}, {" 1 ", 1}, {"+1", 1},   {"1_000", 1000}, {"18446744073709551615", UINT64_MAX},
    };
    for (uint32_t index = 0; index < ARRAY_COUNT(good); index++) {
        uint64_t value = 0;
        CHECK(units_u64(good[index].text, &value, NULL));
        CHECK(value == good[index].value);
    }
    const char *const bad[] = {"",
                               "-1",
                               "0x",
                               "1.5",
                               "12a",
                               "0xg",
                               "1.000",
                               "18446744073709551616",
                               "0x10000000000000000"};
    for (uint32_t index = 0; index < ARRAY_COUNT(bad); index++) {
        uint64_t value = 77;
        struct err err = {0};
        CHECK(!units_u64(bad[index], &value, &err));
        CHECK_EQUAL(value, 77);
        CHECK(strstr(err.text, ": write ") != NULL);
    }
}

TEST(units, durations_are_written_short_and_exact)
{
    const struct good cases[] = {
        {"0s", 0},
        {"1ns", 1},
        {"250us", 250000},
        {"100ms", 100000000},
        {"1.5s", 1500000000},
        {"1.5ms", 1500000},
        {"1234567ns", 1234567},
        {"90s", INT64_C(90000000000)},
        {"1m", INT64_C(60000000000)},
        {"2h", INT64_C(7200000000000)},
        {"1d", INT64_C(86400000000000)},
        {"-20ms", -20000000},
        {"9223372036.854775807s", INT64_MAX},
        {"-9223372036.854775808s", INT64_MIN},
    };
    for (uint32_t index = 0; index < ARRAY_COUNT(cases); index++) {
        char out[32];
        CHECK_TEXT(units_format_duration(cases[index].value, out, sizeof(out)), cases[index].text);
    }
}

TEST(units, an_instant_is_in_seconds_and_exact)
{
    static const struct {
        int64_t ns;
        const char *text;
    } cases[] = {{0, "0s"},
                 {6 * NS_PER_S, "6s"},
                 {100 * NS_PER_S, "100s"},
                 {397808326, "0.397808326s"},
                 {-1500 * NS_PER_MS, "-1.5s"},
                 {INT64_MAX, "9223372036.854775807s"}};
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        char out[32];
        int64_t again;
        struct err err = {0};
        CHECK_TEXT(units_format_instant(cases[i].ns, out, sizeof(out)), cases[i].text);
        CHECK(units_duration(out, &again, &err));
        CHECK_EQUAL(again, cases[i].ns);
    }
}

TEST(units, what_is_written_is_read_back)
{
    struct rng rng = rng_keyed(11, 0, 0, 0);
    for (int round = 0; round < 20000; round++) {
        int64_t ns = (int64_t)(rng_u64(&rng) >> (1 + rng_below(&rng, 63)));
        uint64_t power = rng_below(&rng, 12);
        for (uint64_t at = 0; at < power; at++) {
            ns = ns / 10 * 10 > INT64_MAX / 10 ? ns : ns / 10 * 10;
            ns = ns < INT64_MAX / 10 ? ns * 10 : ns;
        }
        char out[32];
        int64_t back = 0;
        units_format_duration(-ns, out, sizeof(out));
        CHECK(units_duration(out, &back, NULL));
        CHECK_EQUAL(back, -ns);
    }
}

/* Random values of every family, written short and then as people write them. */
TEST(units, every_value_is_read_back_in_all_spellings)
{
    static const struct {
        const char *plain;
        const char *written;
    } spellings[] = {{"us", " \xc2\xb5s"},  {"ms", " Milliseconds"},
                     {"/s", " per second"}, {"B/s", " B / sec"},
                     {"%", " percent"},     {"x", "\xc3\x97"},
                     {"ppm", " PPM"},       {"gbit", " Gbit/s"},
                     {"-", "\xe2\x88\x92"}, {".", ","},
                     {"0.", "."},           {"KiB", " kibibytes"}};
    struct rng rng = rng_keyed(13, 0, 0, 0);
    for (int round = 0; round < 20000; round++) {
        const enum units_family family = (enum units_family)(round % (UNITS_COUNT + 1));
        const uint64_t most = family == UNITS_PERCENT ? RNG_ALWAYS : INT64_MAX / 1000;
        int64_t value = (int64_t)((rng_u64(&rng) >> 1 >> rng_below(&rng, 63)) % (most + 1));
        int64_t back = -1;
        char plain[64];
        char text[UNITS_BYTES];
        units_format(family, value, plain, sizeof(plain));
        CHECK(units_read(family, plain, NULL, &back, text, NULL));
        CHECK_EQUAL(back, value);
        CHECK_TEXT(text, "");
        const uint32_t index = (uint32_t)rng_below(&rng, ARRAY_COUNT(spellings));
        const char *at = strstr(plain, spellings[index].plain);
        const char *point = strchr(plain, '.');
        const bool is_grouped = point != NULL && strspn(point + 1, "0123456789") == 3;
        const bool is_inside = at != plain && *spellings[index].plain == '0';
        if (at == NULL || is_inside || (spellings[index].written[0] == ',' && is_grouped)) {
            continue; /* "1,500" has two readings */
        }
        snprintf(text, sizeof(text), "%.*s%s%s", (int)(at - plain), plain, spellings[index].written,
                 at + strlen(spellings[index].plain));
        back = -1;
        CHECK(units_read(family, text, NULL, &back, NULL, NULL));
        CHECK_EQUAL(back, value);
    }
}

/* Whatever is typed, the answer is a value or an error with a fix, never a crash. */
TEST(units, noise_is_refused_with_a_fix_or_read)
{
    const char alphabet[] = "0123456789.-+%msunhdkKMGTiBbptPTS_e/ ,x\xb5";
    const reader readers[] = {units_duration,  read_percent, units_ratio, units_size,
                              units_bandwidth, units_rate,   units_ppm};
    struct rng rng = rng_keyed(12, 0, 0, 0);
    uint32_t read_count = 0;
    for (int round = 0; round < 60000; round++) {
        char text[40];
        uint64_t length = rng_below(&rng, round % 10 == 0 ? sizeof(text) : 6);
        for (uint64_t at = 0; at < length; at++) {
            text[at] = alphabet[rng_below(&rng, sizeof(alphabet) - 1)];
        }
        text[length] = '\0';
        struct err err = {0};
        int64_t value = 0;
        if (readers[round % 7](text, &value, &err)) {
            read_count++;
        } else {
            CHECK(strstr(err.text, "write ") != NULL);
        }
    }
    CHECK(read_count > 100);
}
