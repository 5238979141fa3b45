/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A table says for each metric which aggregations it has, how its values are written and whether it
 * has an interval. Equality has no worse end and takes no `@`. */
#include "analysis/measure/threshold.h"

#include "analysis/statistics/statistics.h"
#include "sim/base/base.h"
#include "sim/base/lookalike.h"
#include "sim/base/mistakes.h"
#include "sim/base/text.h"
#include "sim/base/units.h"

#include <assert.h>
#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#define DIGITS_MAX        15 /* significant ones of a double */
#define SECONDS_IN_A_YEAR (365.25 * 86400)

#define BIT(aggregation) (1u << (aggregation))

#define RATE   BIT(THRESHOLD_RATE)
#define VALUE  BIT(THRESHOLD_VALUE)
#define LAST   BIT(THRESHOLD_LAST)
#define COUNT  BIT(THRESHOLD_COUNT)
#define MIDDLE (BIT(THRESHOLD_AVG) | BIT(THRESHOLD_MED) | BIT(THRESHOLD_PERCENTILE))
#define ENDS   (BIT(THRESHOLD_MIN) | BIT(THRESHOLD_MAX))
#define WORST  (RATE | BIT(THRESHOLD_MIN))

static const struct metric_rule rules[THRESHOLD_METRIC_COUNT] = {
#define METRIC(symbol, ...) [THRESHOLD_##symbol] = {__VA_ARGS__},
#include "sim/spec/threshold.def"
#undef METRIC
};

/* Metrics whose difference between cells compare.h knows. */
#define COMPARED                                                                                   \
    (BIT(THRESHOLD_AVAILABILITY) | BIT(THRESHOLD_UNAVAILABILITY) | BIT(THRESHOLD_DOWNTIME))
static_assert(THRESHOLD_METRIC_COUNT <= 32, "a bit for each metric");

/* In the order of enum threshold_aggregation. */
static const char *const aggregation_names[] = {"avg",  "min",   "max",  "med",  "p",
                                                "rate", "value", "last", "count"};
/* Longer ones before their beginnings; in the order of `operators`. */
static const char *const operator_texts[] = {"<=", ">=", "==", "!=", "<", ">"};
static const enum threshold_comparison operators[] = {
    THRESHOLD_LESS_EQUAL, THRESHOLD_GREATER_EQUAL, THRESHOLD_EQUAL,
    THRESHOLD_NOT_EQUAL,  THRESHOLD_LESS,          THRESHOLD_GREATER,
};

/* -------------------------------------------------------------------------------------- parsing */

static const char *skip_blanks(const char *at)
{
    while (*at == ' ' || *at == '\t') {
        at++;
    }
    return at;
}

/* "(99)", "99.9": thousandths; at most three decimals. */
static bool parse_percentile(const char **at, uint32_t *milli, struct err *err)
{
    const char *start = skip_blanks(*at);
    const bool has_bracket = *start == '(';
    char digits[16];
    start += has_bracket ? 1 : 0;
    const size_t length = has_bracket ? strcspn(start, ")") : strspn(start, "0123456789.");
    if ((has_bracket && start[length] != ')') || length == 0 || length >= sizeof(digits) - 1) {
        return err_input(err, MISTAKE_INVALID_CONDITION, "percentile has no number: write 'p(99)'");
    }
    memcpy(digits, start, length);
    memcpy(digits + length, "%", 2);
    int64_t millionths = 0;
    if (!units_ratio(digits, &millionths, NULL) || millionths <= 0 || millionths >= 1000000 ||
        millionths % 10 != 0) {
        return err_input(err, MISTAKE_OUT_OF_RANGE,
                         "percentile in '%s' is not between 0 and 100 with at most three decimals",
                         start);
    }
    *milli = (uint32_t)(millionths / 10);
    *at = start + length + (has_bracket ? 1 : 0);
    return true;
}

/* "avg, min or p(N)": what thresholds of a metric begin with. */
static const char *choices(const struct metric_rule *rule, char *out, size_t size)
{
    uint32_t left = rule->aggregations;
    size_t length = 0;
    for (uint32_t i = 0; i < ARRAY_COUNT(aggregation_names); i++) {
        if ((left >> i & 1) == 0) {
            continue;
        }
        bool is_first = left == rule->aggregations;
        left &= ~BIT(i);
        length += (size_t)snprintf(out + length, size - length, "%s%s%s",
                                   is_first    ? ""
                                   : left == 0 ? " or "
                                               : ", ",
                                   aggregation_names[i], i == THRESHOLD_PERCENTILE ? "(N)" : "");
        ASSERT(length < size);
    }
    return out;
}

static bool parse_aggregation(const char **at, struct threshold *threshold, struct err *err)
{
    const char *start = skip_blanks(*at);
    size_t length = 0;
    while (isalpha((unsigned char)start[length])) {
        length++;
    }
    const struct metric_rule *rule = &rules[threshold->metric];
    for (uint32_t i = 0; i < ARRAY_COUNT(aggregation_names); i++) {
        if (strlen(aggregation_names[i]) != length ||
            strncasecmp(aggregation_names[i], start, length) != 0) {
            continue;
        }
        if ((rule->aggregations >> i & 1) == 0) {
            break;
        }
        threshold->aggregation = (enum threshold_aggregation)i;
        *at = start + length;
        return threshold->aggregation != THRESHOLD_PERCENTILE ||
               parse_percentile(at, &threshold->percentile_milli, err);
    }
    char allowed[64];
    return err_input(err, MISTAKE_INVALID_AGGREGATE, "threshold of %s begins with %s, not '%.*s'",
                     rule->name, choices(rule, allowed, sizeof(allowed)),
                     (int)(length > 0 ? length : strcspn(start, " ")), start);
}

static bool parse_operator(const char **at, struct threshold *threshold, struct err *err)
{
    const char *start = skip_blanks(*at);
    for (uint32_t i = 0; i < ARRAY_COUNT(operator_texts); i++) {
        size_t length = strlen(operator_texts[i]);
        if (strncmp(start, operator_texts[i], length) == 0) {
            threshold->comparison = operators[i];
            *at = start + length;
            return true;
        }
    }
    return err_input(err, MISTAKE_INVALID_CONDITION,
                     "threshold needs an operator (< <= > >= == !=) at '%s'", start);
}

static bool parse_number(const char *text, double *value, struct err *err)
{
    char *end = NULL;
    *value = strtod(text, &end);
    bool is_plain = text[0] != '\0' && text[strspn(text, "0123456789.")] == '\0';
    if (!is_plain || end == text || *end != '\0' || !isfinite(*value)) {
        return err_input(err, MISTAKE_INVALID_NUMBER, "'%s' is not a number such as '1.5'", text);
    }
    return true;
}

/* "1.5", and behind it the rest: how many significant digits are written. */
static uint32_t significant(const char *text, const char **rest)
{
    uint32_t digits = 0;
    bool has_begun = false;
    for (; isdigit((unsigned char)*text) || *text == '.'; text++) {
        has_begun = has_begun || (*text != '0' && *text != '.');
        digits += has_begun && *text != '.' ? 1 : 0;
    }
    *rest = text;
    return digits == 0 ? 1 : digits;
}

/* "9.8506e-06" */
static bool parse_small(const char *text, struct threshold *threshold, struct err *err)
{
    const char *rest = text;
    char *end = NULL;
    threshold->digits = significant(text, &rest);
    size_t length = rest[0] == 'e' && rest[1] == '-' ? strspn(rest + 2, "0123456789") : 0;
    bool is_plain = isdigit((unsigned char)text[0]) && threshold->digits <= DIGITS_MAX &&
                    (*rest == '\0' || (length >= 1 && length <= 3 && rest[2 + length] == '\0'));
    threshold->value = strtod(text, &end);
    return (is_plain && *end == '\0') ||
           err_input(err, MISTAKE_INVALID_NUMBER,
                     *rest == '%' ? "'%s' is not a number such as '9.85e-6': write 0.01 for 1%%"
                                  : "'%s' is not a number such as '9.85e-6'",
                     text);
}

/* "315.6fs": seconds */
static bool parse_downtime(const char *text, struct threshold *threshold, struct err *err)
{
    static const struct {
        const char *name;
        double s;
    } units[] = {{"d", 86400}, {"h", 3600},  {"min", 60},  {"m", 60},     {"s", 1},
                 {"ms", 1e-3}, {"us", 1e-6}, {"ns", 1e-9}, {"ps", 1e-12}, {"fs", 1e-15}};
    const char *rest = text;
    char *end = NULL;
    threshold->digits = significant(text, &rest);
    double number = strtod(text, &end);
    for (uint32_t i = 0; i < ARRAY_COUNT(units); i++) {
        if (strcmp(skip_blanks(rest), units[i].name) == 0 && isdigit((unsigned char)text[0]) &&
            end == rest && threshold->digits <= DIGITS_MAX) {
            threshold->value = number * units[i].s;
            threshold->unit = units[i].s;
            return true;
        }
    }
    return err_input(err, MISTAKE_INVALID_VALUE,
                     "'%s' is not a downtime such as '5.181min', '31.56s' or '315.6fs'", text);
}

/* Of the value that is compared: the rate of a metric of durations is a share of runs, and a count
 * is no share. */
static enum value_kind kind_of(const struct threshold *threshold)
{
    const enum value_kind kind = rules[threshold->metric].kind;
    if (threshold->aggregation == THRESHOLD_COUNT) {
        return VALUE_NUMBER;
    }
    return threshold->aggregation == THRESHOLD_RATE && kind == VALUE_DURATION ? VALUE_SHARE : kind;
}

/* Out of 2^32. */
static bool read_share(const char *text, const struct threshold *threshold, int64_t *share,
                       struct err *err)
{
    const bool is_least = threshold->comparison == THRESHOLD_GREATER ||
                          threshold->comparison == THRESHOLD_GREATER_EQUAL;
    const bool is_most =
        threshold->comparison == THRESHOLD_LESS || threshold->comparison == THRESHOLD_LESS_EQUAL;
    const struct units_limits limits = {.max = INT64_C(1) << 32,
                                        .gate = is_least  ? '>'
                                                : is_most ? '<'
                                                          : '\0'};
    return units_read(UNITS_PERCENT, text, &limits, share, NULL, err);
}

static bool parse_value(const char *text, struct threshold *threshold, struct err *err)
{
    int64_t whole = 0;
    int64_t probability = 0;
    switch (kind_of(threshold)) {
    case VALUE_DURATION:
        if (!units_duration_like(threshold->metric == THRESHOLD_RECOVERY ? "5s" : "50ms", text,
                                 &whole, err)) {
            return false;
        }
        threshold->value = (double)whole;
        return true;
    case VALUE_SHARE:
        if (!read_share(text, threshold, &probability, err)) {
            return false;
        }
        if (units_ratio(text, &whole, NULL)) {
            threshold->value = (double)whole / 1000000;
            if (fabs(threshold->value - (double)probability / 4294967296.0) < 1e-9) {
                return true;
            }
        }
        threshold->value = (double)probability / 4294967296.0;
        return true;
    case VALUE_RATE:
        if (!units_rate(text, &whole, err)) {
            return false;
        }
        threshold->value = (double)whole / 1000;
        return true;
    case VALUE_NUMBER:
        return parse_number(text, &threshold->value, err);
    case VALUE_SMALL:
        return parse_small(text, threshold, err);
    case VALUE_DOWNTIME:
        return parse_downtime(text, threshold, err);
    }
    UNREACHABLE();
}

static bool parse_confidence(const char *text, struct threshold *threshold, struct err *err)
{
    const struct units_limits limits = {.min = 500000, .max = 999999};
    int64_t millionths = 0;
    if (!units_read(UNITS_RATIO, text, &limits, &millionths, NULL, err)) {
        return false;
    }
    if (millionths < 500000 || millionths >= 1000000) {
        return err_input(err, MISTAKE_OUT_OF_RANGE, "confidence '%s' is not between 50%% and 100%%",
                         text);
    }
    bool is_equality =
        threshold->comparison == THRESHOLD_EQUAL || threshold->comparison == THRESHOLD_NOT_EQUAL;
    if (is_equality || (rules[threshold->metric].intervals >> threshold->aggregation & 1) == 0) {
        return err_input(err, MISTAKE_NO_INTERVAL,
                         "this threshold has no confidence interval: remove '@ %s'", text);
    }
    threshold->confidence = (double)millionths / 1000000;
    return true;
}

/* Copies [from, until) without blanks at its ends; false when it is empty or too long. */
static bool cut(const char *from, const char *until, char *out, size_t size)
{
    from = skip_blanks(from);
    while (until > from && (until[-1] == ' ' || until[-1] == '\t')) {
        until--;
    }
    size_t length = until > from ? (size_t)(until - from) : 0;
    if (length == 0 || length >= size) {
        return false;
    }
    memcpy(out, from, length);
    out[length] = '\0';
    return true;
}

/* Reports the name that another tool has for a metric. False: it is no such name. */
static bool report_foreign_metric(const char *name, struct err *err)
{
    static const struct {
        const char *names[7];
        const char *metric;
        const char *example;
    } rows[] = {
        {{"errorRate", "errors", "error", "failureRate", "successRate", "http_req_failed"},
         "success",
         "rate > 99%"},
        {{"p50", "p95", "p99", "responseTime", "duration", "http_req_duration"},
         "latency",
         "p(99) < 200ms"},
        {{"throughput", "rps", "qps", "tps", "http_reqs"}, "goodput", "rate > 40/s"},
        {{"uptime", "slo", "sla"}, "availability", "rate > 99%"},
        {{"rto", "recoveryTime", "timeToRecover", "mttr"}, "recovery", "max < 10s"},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        for (uint32_t k = 0; rows[i].names[k] != NULL; k++) {
            if (text_is_same_word(name, rows[i].names[k])) {
                err_input(err, err_suggest(MISTAKE_UNKNOWN_METRIC, rows[i].metric),
                          "unknown metric '%s'; write '%s', as in '%s: [%s]'", name, rows[i].metric,
                          rows[i].metric, rows[i].example);
                return true;
            }
        }
    }
    return false;
}

static bool parse_metric(const char *name, struct threshold *threshold, struct err *err)
{
    const char *names[THRESHOLD_METRIC_COUNT];
    char all[768];
    size_t length = 0;
    for (uint32_t i = 0; i < THRESHOLD_METRIC_COUNT; i++) {
        names[i] = rules[i].name;
        if (strcmp(names[i], name) == 0) {
            threshold->metric = (enum threshold_metric)i;
            return true;
        }
        length += (size_t)snprintf(all + length, sizeof(all) - length, "%s%s%s",
                                   i == 0                            ? ""
                                   : i == THRESHOLD_METRIC_COUNT - 1 ? " or "
                                                                     : ", ",
                                   names[i], rules[i].tags);
        ASSERT(length < sizeof(all));
    }
    if (report_foreign_metric(name, err)) {
        return false;
    }
    const char *nearest = text_nearest(name, names, THRESHOLD_METRIC_COUNT);
    return nearest != NULL
               ? err_input(err, err_suggest(MISTAKE_UNKNOWN_METRIC, nearest),
                           "unknown metric '%s'; did you mean '%s'?", name, nearest)
               : err_input(err, MISTAKE_UNKNOWN_METRIC, "unknown metric '%s': write %s", name, all);
}

/* May the difference between cells be judged? */
static bool check_difference(const struct threshold *threshold, struct err *err)
{
    if (!threshold->is_difference || (COMPARED >> threshold->metric & 1) != 0) {
        return true;
    }
    char all[128] = "";
    size_t length = 0;
    uint32_t left = COMPARED;
    for (uint32_t i = 0; i < THRESHOLD_METRIC_COUNT; i++) {
        if ((left >> i & 1) == 0) {
            continue;
        }
        const bool is_first = left == COMPARED;
        left &= ~BIT(i);
        length += (size_t)snprintf(all + length, sizeof(all) - length, "%s%s%s",
                                   is_first    ? ""
                                   : left == 0 ? " or "
                                               : ", ",
                                   rules[i].name, rules[i].tags);
        ASSERT(length < sizeof(all));
    }
    return err_input(err, MISTAKE_INVALID_COMPARISON,
                     "%s cannot be compared between configurations: 'than:' supports only %s",
                     rules[threshold->metric].name, all);
}

/* A value of the metric, with a sign where it may have one. */
static bool parse_signed(const char *text, struct threshold *threshold, struct err *err)
{
    const bool is_negative = text[0] == '-';
    if (is_negative && !threshold->is_difference) {
        return err_input(err, MISTAKE_TOO_SMALL,
                         "'%s' is negative, and only a difference ('than:') can be", text);
    }
    if (!parse_value(text + (is_negative ? 1 : 0), threshold, err)) {
        return false;
    }
    threshold->value = is_negative ? -threshold->value : threshold->value;
    return true;
}

/* What no value of the metric exceeds. */
static double highest_of(const struct threshold *threshold)
{
    switch (kind_of(threshold)) {
    case VALUE_SHARE:
    case VALUE_SMALL:
        return 1;
    case VALUE_DOWNTIME:
        return SECONDS_IN_A_YEAR;
    case VALUE_DURATION:
    case VALUE_RATE:
    case VALUE_NUMBER:
        return INFINITY;
    }
    UNREACHABLE();
}

/* Is every value that the metric can have within the limit? None is below zero, and an answer takes
 * some time. A difference has no such ends, nor has what a model shows. */
static bool is_void(const struct threshold *threshold)
{
    const bool is_latency = threshold->metric == THRESHOLD_LATENCY;
    if (threshold->is_difference || threshold->metric == THRESHOLD_GAUGE) {
        return false;
    }
    switch (threshold->comparison) {
    case THRESHOLD_GREATER_EQUAL:
        return threshold->value <= 0;
    case THRESHOLD_GREATER:
    case THRESHOLD_NOT_EQUAL:
        return is_latency && threshold->value <= 0;
    case THRESHOLD_LESS_EQUAL:
        return threshold->value >= highest_of(threshold);
    case THRESHOLD_LESS:
        return threshold->value > highest_of(threshold);
    case THRESHOLD_EQUAL:
        return false;
    }
    UNREACHABLE();
}

/* The rest; is_difference is set. */
static bool parse(const char *metric, const char *expression, struct threshold *threshold,
                  struct err *err)
{
    ASSERT(metric != NULL);
    ASSERT(expression != NULL);
    if (!parse_metric(metric, threshold, err) || !check_difference(threshold, err)) {
        return false;
    }
    char tidied[256];
    const char *at = lookalike_tidy(expression, tidied, sizeof(tidied));
    if (!parse_aggregation(&at, threshold, err) || !parse_operator(&at, threshold, err)) {
        return false;
    }
    char value[64];
    char confidence[64];
    const char *sign = strchr(at, '@');
    if (!cut(at, sign != NULL ? sign : at + strlen(at), value, sizeof(value))) {
        return err_input(err, MISTAKE_MISSING_VALUE, "threshold '%s' has no value", expression);
    }
    if (!parse_signed(value, threshold, err)) {
        return false;
    }
    threshold->is_void = is_void(threshold);
    if (sign == NULL) {
        return true;
    }
    if (!cut(sign + 1, sign + strlen(sign), confidence, sizeof(confidence))) {
        return err_input(err, MISTAKE_MISSING_VALUE,
                         "confidence after '@' is missing, as in '@ 95%%'");
    }
    return parse_confidence(confidence, threshold, err);
}

bool threshold_parse(const char *metric, const char *expression, struct threshold *threshold,
                     struct err *err)
{
    *threshold = (struct threshold){.metric = THRESHOLD_METRIC_COUNT, .unit = 1};
    return parse(metric, expression, threshold, err);
}

bool threshold_read(struct spec_threshold *asked, struct err *err)
{
    ASSERT(asked != NULL);
    asked->limit = (struct threshold){
        .metric = THRESHOLD_METRIC_COUNT, .unit = 1, .is_difference = asked->than != NULL};
    const bool is_read = parse(asked->metric, asked->expression, &asked->limit, err);
    asked->limit.is_void &= !asked->estimate.is_ratio;
    return is_read;
}

/* ------------------------------------------------------- names and formats */

bool threshold_metric_at(uint32_t index, struct threshold_metric_row *row)
{
    if (index >= THRESHOLD_METRIC_COUNT) {
        return false;
    }
    const struct metric_rule *rule = &rules[index];
    row->name = rule->name;
    row->tags = rule->tags;
    row->description = rule->description;
    choices(rule, row->aggregations, sizeof(row->aggregations));
    return true;
}

const struct metric_rule *threshold_rule(const struct threshold *threshold)
{
    ASSERT(threshold->metric < THRESHOLD_METRIC_COUNT);
    return &rules[threshold->metric];
}

bool threshold_is_share(const struct threshold *threshold)
{
    return rules[threshold->metric].kind == VALUE_SHARE && kind_of(threshold) == VALUE_SHARE;
}

void threshold_metric_name(const struct threshold *threshold, const char *text, char *out,
                           size_t size)
{
    if (threshold->aggregation == THRESHOLD_PERCENTILE) {
        snprintf(out, size, "%s p(%g)", text, (double)threshold->percentile_milli / 1000);
        return;
    }
    snprintf(out, size, "%s %s", text, aggregation_names[threshold->aggregation]);
}

void threshold_mcr_name(int64_t window_ns, char *out, size_t size)
{
    char window[64];
    ASSERT(window_ns > 0);
    snprintf(out, size, "mcr_%s", units_format_duration(window_ns, window, sizeof(window)));
}

bool threshold_metric_of(const struct spec_threshold *asked, char *out, size_t size)
{
    const struct threshold *threshold = &asked->limit;
    const struct metric_rule *rule = threshold_rule(threshold);
    if (rule->source != SOURCE_RUN_METRIC) {
        return false;
    }
    if (rule->stored_as != NULL) {
        snprintf(out, size, "%s", rule->stored_as);
    } else if (threshold->metric == THRESHOLD_MCR) {
        threshold_mcr_name(asked->window_ns, out, size);
    } else {
        ASSERT(threshold->metric == THRESHOLD_GAUGE || threshold->metric == THRESHOLD_COUNTER);
        threshold_metric_name(threshold, asked->text, out, size);
    }
    return true;
}

const char *threshold_format(const struct threshold *threshold, double value, char *out,
                             size_t size)
{
    ASSERT(size >= 32);
    const enum value_kind kind = kind_of(threshold);
    if (isnan(value)) {
        snprintf(out, size, threshold->is_difference ? "no two seeds in common" : "nothing");
    } else if (isinf(value)) {
        snprintf(out, size, "never");
    } else if (kind == VALUE_DOWNTIME) {
        out[0] = '-';
        downtime_format(fabs(value), out + (value < 0 ? 1 : 0), size - 1);
    } else if (kind == VALUE_DURATION) {
        bool is_seconds = value >= 1e9;
        bool is_millis = value >= 1e6;
        double unit = is_seconds ? 1e9 : is_millis ? 1e6 : value >= 1e3 ? 1e3 : 1;
        snprintf(out, size, "%.3g%s", value / unit,
                 is_seconds     ? "s"
                 : is_millis    ? "ms"
                 : value >= 1e3 ? "us"
                                : "ns");
    } else if (kind == VALUE_SHARE) {
        bool is_near_one = value > 0.999 && value < 1;
        snprintf(out, size, "%.*g%%", is_near_one ? 7 : 4, value * 100);
    } else if (kind == VALUE_RATE) {
        snprintf(out, size, "%.4g/s", value);
    } else {
        snprintf(out, size, threshold->metric == THRESHOLD_AMPLIFICATION ? "%.3g" : "%.7g", value);
    }
    return out;
}
