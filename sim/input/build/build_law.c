/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads duration distributions, which are accepted wherever a time is random. */
#include "sim/input/build/build.h"

#include "sim/input/language.h"

#include <string.h>

#define DELAY_STEPS 64 /* quantiles of a delay distribution; its tail has as many */

/* ------------------------------------------------------------------------------- the words */

static const struct schema_key point_keys[] = {
    {.name = "at",
     .type = SCHEMA_PERCENT,
     .is_required = true,
     .example = "99%",
     .description = "Percentile of this point: the percentage of samples that are at most the "
                    "duration given in 'value'"},
    {.name = "value",
     .type = SCHEMA_DURATION,
     .is_required = true,
     .max = CENTURY,
     .example = "5ms",
     .description =
         "Duration at the percentile 'at'. For example, {at: 99%, value: 5ms} sets the p99 to 5ms"},
};
static const struct schema_object point_object = OBJECT("point", point_keys);

static const struct schema_key law_keys[] = {
    {.name = "distribution",
     .type = SCHEMA_CHOICE,
     .example = "lognormal",
     .choices = "constant|uniform|exponential|lognormal|pareto|empirical|weibull|gamma",
     .description = "Type of distribution. If 'distribution' is omitted, the parameters that are "
                    "given select the distribution: 'p99' selects lognormal, 'min' with 'max' "
                    "selects uniform, 'mean' selects exponential, and 'points' selects empirical"},
    {.name = "value",
     .type = SCHEMA_DURATION,
     .max = CENTURY,
     .example = "5ms",
     .description = "Duration that a constant distribution always returns"},
    {.name = "latency",
     .type = SCHEMA_DURATION,
     .max = CENTURY,
     .example = "800us",
     .description = "Constant latency or, if 'p99' is also set, the median latency"},
    {.name = "median",
     .type = SCHEMA_DURATION,
     .max = CENTURY,
     .example = "800us",
     .description = "Median of a lognormal distribution"},
    {.name = "mean",
     .type = SCHEMA_DURATION,
     .max = MTTF_MAX,
     .example = "30s",
     .description = "Mean of an exponential, Weibull or gamma distribution. Together with 'p99', "
                    "the mean can also define a lognormal distribution"},
    {.name = "min",
     .type = SCHEMA_DURATION,
     .max = CENTURY,
     .example = "1ms",
     .description = "Minimum of a uniform or pareto distribution"},
    {.name = "max",
     .type = SCHEMA_DURATION,
     .max = CENTURY,
     .example = "10ms",
     .description = "Maximum of a uniform distribution, or upper limit on the values of a Pareto "
                    "distribution"},
    {.name = "p99",
     .type = SCHEMA_DURATION,
     .max = CENTURY,
     .example = "6ms",
     .description = "99th percentile of a lognormal distribution"},
    {.name = "shape",
     .type = SCHEMA_DECIMAL,
     .min = 100,
     .max = 100000,
     .example = "1.5",
     .description = "Shape parameter (pareto, weibull, gamma). For a Pareto distribution, the "
                    "shape is the tail exponent (default: 1.5)"},
    {.name = "points",
     .form = SCHEMA_LIST,
     .object = &point_object,
     .example = "[{at: 0%, value: 1ms}, {at: 100%, value: 9ms}]",
     .description =
         "Quantiles that define an empirical distribution, from 0% to 100%. Values between the "
         "quantiles are interpolated linearly"},
    {.name = "samples",
     .type = SCHEMA_TEXT,
     .example = "ping.csv",
     .description = "CSV file of measured durations that define an empirical distribution, as an "
                    "alternative to listing quantiles under 'points'. The path is relative to the "
                    "scenario file. In the CSV file, give the time unit after each value or in the "
                    "column header, as in 'rtt_ms'. The CSV results of JMeter and k6 need no unit"},
    {.name = "roundTrip",
     .type = SCHEMA_BOOLEAN,
     .example = "true",
     .description = "Treat the values as round-trip times, as ping reports. A one-way trip then "
                    "takes half of the given value. The key 'roundTrip' is allowed only in the "
                    "latency distribution of a network link"},
};
const struct schema_object law_object = OBJECT_SHORT("law", law_keys, "value");
const struct schema_object mean_law_object = OBJECT_SHORT("meanLaw", law_keys, "mean");

/* ------------------------------------------------------------------------------- the reader */

/* A gamma distribution is converted to an empirical one. */
#define DIST_GAMMA_AS_EMPIRICAL ((enum dist_kind)(DIST_WEIBULL + 1))

struct law_row {
    enum dist_kind kind;
    const char *name;
    const char *keys; /* the distribution's keys */
};

/* The rows are in the order of the choices of the key `distribution`. */
static const struct law_row law_rows[] = {
    {DIST_CONSTANT, "constant", " value latency "},
    {DIST_UNIFORM, "uniform", " min max "},
    {DIST_EXPONENTIAL, "exponential", " mean "},
    {DIST_LOGNORMAL, "lognormal", " median latency mean p99 "},
    {DIST_PARETO, "pareto", " min max shape "},
    {DIST_EMPIRICAL, "empirical", " points "},
    {DIST_WEIBULL, "weibull", " mean shape "},
    {DIST_GAMMA_AS_EMPIRICAL, "gamma", " mean shape "},
};

/* Returns the row that `distribution` names, or that the other keys imply. */
static const struct law_row *find_law(struct view law)
{
    int64_t stated = view_number(law, "distribution", -1);
    if (stated >= 0) {
        ASSERT(stated < (int64_t)ARRAY_COUNT(law_rows));
        return &law_rows[stated];
    }
    enum dist_kind kind = view_has(law, "points")  ? DIST_EMPIRICAL
                          : view_has(law, "shape") ? DIST_PARETO
                          : view_has(law, "p99")   ? DIST_LOGNORMAL
                          : view_has(law, "min")   ? DIST_UNIFORM
                          : view_has(law, "mean")  ? DIST_EXPONENTIAL
                                                   : DIST_CONSTANT;
    for (uint32_t index = 0; index < ARRAY_COUNT(law_rows); index++) {
        if (law_rows[index].kind == kind) {
            return &law_rows[index];
        }
    }
    UNREACHABLE();
}

/* The state for reading one distribution. */
struct law_reader {
    struct build *build;
    struct view law;
    const struct law_row *row;
    bool allows_round_trip; /* `roundTrip` is allowed */
    bool has_failed;        /* an error was reported */
};

/* Reports the first key that does not belong to the distribution. */
static bool check_law_keys(const struct law_reader *reader)
{
    const struct view law = reader->law;
    for (uint32_t index = 0; index < law.object->key_count; index++) {
        const char *key = law.object->keys[index].name;
        char spaced[64];
        snprintf(spaced, sizeof(spaced), " %s ", key);
        const bool is_way = strcmp(key, "roundTrip") == 0;
        const bool belongs = strcmp(key, "distribution") == 0 ||
                             (is_way && reader->allows_round_trip) ||
                             strstr(reader->row->keys, spaced) != NULL;
        if (!belongs && view_has(law, key)) {
            build_complain(
                reader->build, law, key, MISTAKE_INAPPLICABLE_KEY,
                is_way ? "'%s' is valid only for the latency of a link"
                : strcmp(key, "samples") == 0
                    ? "'%s' cannot be set alone: set the whole distribution, '{samples: ping.csv}'"
                    : "'%s' is not valid for the %s distribution",
                key, reader->row->name);
            return false;
        }
    }
    return true;
}

/* Returns the first of two keys that is present. Reports an error if both are absent. */
static int64_t need_either(struct law_reader *reader, const char *first, const char *second)
{
    struct view law = reader->law;
    bool has_both = strcmp(first, second) != 0 && view_has(law, first) && view_has(law, second);
    const char *key = view_has(law, first) ? first : second;
    if (!view_has(law, key)) {
        build_complain(reader->build, law, NULL, MISTAKE_MISSING_KEY,
                       "the %s distribution needs '%s'", reader->row->name, first);
        reader->has_failed = true;
    } else if (has_both) {
        build_complain(reader->build, law, second, MISTAKE_CONFLICTING_KEYS,
                       "write '%s' or '%s', not both", first, second);
        reader->has_failed = true;
    }
    return view_number(law, key, 0);
}

static void read_points(struct build *build, struct view law, struct dist *dist)
{
    uint32_t count = view_count(law, "points");
    struct dist_point *points = arena_alloc_array(build->arena, count + 1, sizeof(*points));
    for (uint32_t index = 0; index < count; index++) {
        struct view point = view_item(law, "points", index);
        points[index].cumulative = (uint64_t)view_number(point, "at", 0);
        points[index].value = view_number(point, "value", 0);
    }
    dist->points = points;
    dist->point_count = count;
}

static void read_lognormal(struct law_reader *reader, struct dist *dist)
{
    struct view law = reader->law;
    dist->b = need_either(reader, "p99", "p99");
    if (!view_has(law, "mean")) {
        dist->a = need_either(reader, "median", "latency");
        return;
    }
    struct err err = {0};
    int64_t mean = view_number(law, "mean", 0);
    if (view_has(law, "median") || view_has(law, "latency")) {
        build_complain(reader->build, law, "mean", MISTAKE_CONFLICTING_KEYS,
                       "write the mean or the median, not both");
        reader->has_failed = true;
    } else if (!reader->has_failed && !dist_lognormal_of_mean(dist, mean, dist->b, &err)) {
        build_complain(reader->build, law, "mean", MISTAKE_INVALID_DISTRIBUTION, "%s", err.text);
        reader->has_failed = true;
    }
}

/* Reads the mean and shape of a Weibull or gamma distribution. */
static void read_shaped(struct law_reader *reader, struct dist *dist)
{
    struct err err = {0};
    int64_t mean = need_either(reader, "mean", "mean");
    int64_t shape = need_either(reader, "shape", "shape");
    if (reader->has_failed) {
        return;
    }
    bool is_fine;
    if (reader->row->kind == DIST_WEIBULL) {
        is_fine = dist_weibull_of_mean(dist, mean, shape, &err);
    } else {
        struct dist_point *points =
            arena_alloc_array(reader->build->arena, DIST_GAMMA_POINTS, sizeof(*points));
        is_fine = dist_gamma_of_mean(dist, mean, shape, points, &err);
    }
    if (!is_fine) {
        build_complain(reader->build, reader->law, "mean", MISTAKE_INVALID_DISTRIBUTION, "%s",
                       err.text);
        reader->has_failed = true;
    }
}

static void read_law(struct law_reader *reader, struct dist *dist)
{
    if (reader->row->kind >= DIST_WEIBULL) {
        read_shaped(reader, dist);
        return;
    }
    dist->kind = reader->row->kind;
    switch (dist->kind) {
    case DIST_CONSTANT:
        dist->a = need_either(reader, "value", "latency");
        return;
    case DIST_UNIFORM:
        dist->a = need_either(reader, "min", "min");
        dist->b = need_either(reader, "max", "max");
        return;
    case DIST_EXPONENTIAL:
        dist->a = need_either(reader, "mean", "mean");
        return;
    case DIST_LOGNORMAL:
        read_lognormal(reader, dist);
        return;
    case DIST_PARETO:
        dist->a = need_either(reader, "min", "min");
        dist->b = view_number(reader->law, "max", 0);
        dist->c = view_number(reader->law, "shape", 1500);
        return;
    case DIST_EMPIRICAL:
        read_points(reader->build, reader->law, dist);
        return;
    case DIST_WEIBULL:
        break;
    }
    UNREACHABLE();
}

/* Returns false if an error was reported now or earlier. */
static bool read_and_check(struct law_reader *reader, const char *key, struct dist *dist)
{
    struct err err = {0};
    reader->row = find_law(reader->law);
    if (reader->law.node->is_bad || !check_law_keys(reader)) {
        return false;
    }
    read_law(reader, dist);
    if (!reader->has_failed && !dist_check(dist, &err)) {
        build_complain(reader->build, reader->law, NULL, MISTAKE_INVALID_DISTRIBUTION, "%s: %s",
                       key, err.text);
        reader->has_failed = true;
    }
    return !reader->has_failed;
}

static bool check_mean(struct build *build, struct view law, const char *key)
{
    const bool is_life = strcmp(key, "mttf") == 0 || strcmp(key, "life") == 0;
    const bool is_exponential = !view_has(law, "shape") && !view_has(law, "p99");
    if (view_number(law, "mean", 0) > CENTURY && !(is_life && is_exponential)) {
        build_complain(build, law, "mean", MISTAKE_TOO_LARGE,
                       "only an exponential time to failure may have a mean above '36500d'");
        return false;
    }
    return true;
}

bool build_law(struct build *build, struct view view, const char *key, int64_t otherwise,
               struct dist *dist)
{
    const struct dist fallback = {.kind = DIST_CONSTANT, .a = otherwise};
    struct law_reader reader = {.build = build, .law = view_at(view, key)};
    *dist = fallback;
    if (reader.law.node == NULL ||
        (check_mean(build, reader.law, key) && read_and_check(&reader, key, dist))) {
        return true;
    }
    *dist = fallback;
    return false;
}

/* The rows are in the order of the choices of link.distribution. */
enum jitter_kind {
    JITTER_NONE,
    JITTER_UNIFORM,
    JITTER_EXPONENTIAL,
    JITTER_LOGNORMAL,
    JITTER_PARETO,
};

void build_jitter(struct build *build, struct view view, int64_t *latency_ns, struct dist *jitter)
{
    const int64_t latency = *latency_ns;
    int64_t size = view_number(view, "jitter", 0);
    enum jitter_kind kind = (enum jitter_kind)view_number(view, "distribution", JITTER_UNIFORM);
    *jitter = (struct dist){.kind = DIST_CONSTANT};
    if (size == 0) {
        return;
    }
    switch (kind) {
    case JITTER_NONE:
        build_complain(build, view, "jitter", MISTAKE_MISSING_PREREQUISITE,
                       "'jitter' needs a distribution other than none");
        return;
    case JITTER_UNIFORM:
        *latency_ns = latency > size ? latency - size : 0;
        *jitter = (struct dist){.kind = DIST_UNIFORM, .b = latency + size - *latency_ns};
        break;
    case JITTER_EXPONENTIAL:
        *jitter = (struct dist){.kind = DIST_EXPONENTIAL, .a = size};
        break;
    case JITTER_LOGNORMAL:
        *jitter = (struct dist){.kind = DIST_LOGNORMAL, .a = size, .b = 4 * size};
        break;
    case JITTER_PARETO:
        *jitter = (struct dist){
            .kind = DIST_PARETO, .a = size > 1 ? size / 2 : 1, .b = 100 * size, .c = 1500};
        break;
    }
    struct err err = {0};
    if (!dist_check(jitter, &err)) {
        build_complain(build, view, "jitter", MISTAKE_INVALID_DISTRIBUTION, "jitter: %s", err.text);
    }
}

/* Halves each value, rounding up. */
static void halve(struct arena *arena, struct dist *law)
{
    struct dist_point *points = arena_alloc_array(arena, law->point_count + 1, sizeof(*points));
    for (uint32_t index = 0; index < law->point_count; index++) {
        points[index].cumulative = law->points[index].cumulative;
        points[index].value = (law->points[index].value + 1) / 2;
    }
    law->points = points;
    law->a = (law->a + 1) / 2;
    law->b = (law->b + 1) / 2;
}

/* Reads a distribution that replaces a latency and its jitter. With a median and a p99, only the
 * time above the travel time of light is lognormal. Both quantiles hold, and no sample is faster
 * than light. */
static void read_measured(struct build *build, struct view view, int64_t floor_ns,
                          struct spec_link *link)
{
    struct law_reader reader = {
        .build = build, .law = view_at(view, "latency"), .allows_round_trip = true};
    struct dist law = {.kind = DIST_CONSTANT};
    link->latency_ns = 0;
    link->jitter = law;
    if (!read_and_check(&reader, "latency", &law)) {
        link->latency_ns = floor_ns;
        return;
    }
    if (view_number(view, "jitter", 0) != 0) {
        build_complain(build, view, "jitter", MISTAKE_CONFLICTING_KEYS,
                       "'latency' is already a distribution: remove 'jitter'");
    }
    if (view_number(reader.law, "roundTrip", 0) == 1) {
        halve(build->arena, &law);
    }
    if (law.kind == DIST_CONSTANT) {
        link->latency_ns = law.a;
        return;
    }
    if (law.kind == DIST_LOGNORMAL && law.a > floor_ns) {
        link->latency_ns = floor_ns;
        law.a -= floor_ns;
        law.b -= floor_ns;
    }
    link->jitter = law;
}

void build_latency(struct build *build, struct view view, int64_t floor_ns, struct spec_link *link)
{
    const struct yaml_node *latency = view_node(view, "latency");
    if (latency != NULL && latency->kind == YAML_MAPPING) {
        read_measured(build, view, floor_ns, link);
        return;
    }
    link->latency_ns = view_number(view, "latency", 0);
    if (link->latency_ns == SCHEMA_WORD) {
        link->latency_ns = 2 * floor_ns;
        if (floor_ns == 0) {
            build_complain(build, view, "latency", MISTAKE_UNKNOWN_DISTANCE,
                           "the distance is unknown: write a latency, or the coordinates of both "
                           "regions ('regions.NAME.at')");
        }
    }
    build_jitter(build, view, &link->latency_ns, &link->jitter);
}

/* The sum of a constant and an unbounded distribution is represented by its quantiles. They are
 * evenly spaced at first. Later ones halve the distance to 1, so the tail is as exact as the
 * middle. */
void build_delay(struct build *build, struct view view, struct dist *law)
{
    int64_t latency = view_number(view, "latency", 0);
    build_jitter(build, view, &latency, law);
    if (law->kind == DIST_CONSTANT || law->kind == DIST_UNIFORM) {
        law->a += latency;
        law->b += law->kind == DIST_UNIFORM ? latency : 0;
        return;
    }
    uint32_t count = DELAY_STEPS + 26;
    struct dist_point *points = arena_alloc_array(build->arena, count, sizeof(*points));
    const uint64_t one = UINT64_C(1) << 32;
    for (uint32_t index = 0; index < count; index++) {
        uint64_t at = index < DELAY_STEPS ? index * (one / DELAY_STEPS)
                                          : one - (one >> (index - DELAY_STEPS + 7));
        points[index].cumulative = at;
        points[index].value = latency + dist_quantile(law, at);
    }
    points[count - 1].cumulative = one;
    *law = (struct dist){.kind = DIST_EMPIRICAL, .points = points, .point_count = count};
    ASSERT(dist_check(law, NULL));
}
