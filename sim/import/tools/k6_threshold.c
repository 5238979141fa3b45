/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/import/tools/k6_threshold.h"

#include "sim/base/base.h"
#include "sim/base/units.h"

#include <string.h>

enum metric_kind { REQUEST_TIME, ITERATION_TIME, FAILURES, RATE, ITERATION_RATE, DROPS };

static const struct metric {
    const char *theirs;
    const char *ours;
    enum metric_kind kind;
} metrics[] = {{"http_req_duration", "latency", REQUEST_TIME},
               {"grpc_req_duration", "latency", REQUEST_TIME},
               {"iteration_duration", "latency", ITERATION_TIME},
               {"http_req_failed", "failures", FAILURES},
               {"http_reqs", "goodput", RATE},
               {"iterations", "goodput", ITERATION_RATE},
               {"dropped_iterations", "dropped", DROPS}};

/* "p(95)", "<" and "500" */
struct limit {
    const char *aggregate;
    const char *sign;
    const char *number;
};

static bool split_limit(struct import *import, const char *text, struct limit *limit)
{
    text += strspn(text, " ");
    const char *sign = text + strcspn(text, "<>=!");
    const size_t length = strspn(sign, "<>=!");
    const char *number = sign + length + strspn(sign + length, " ");
    const size_t digits = strcspn(number, " ");
    limit->aggregate = arena_strndup(import->arena, text, strcspn(text, " <>=!"));
    limit->sign = arena_strndup(import->arena, sign, length < 2 ? length : 2); /* "===" is "==" */
    limit->number =
        import_convert(import, arena_strndup(import->arena, number, digits), IMPORT_DECIMAL);
    return *limit->aggregate != '\0' && length > 0 && limit->number != NULL &&
           number[digits + strspn(number + digits, " ")] == '\0';
}

/* Why the limit has no equivalent, or NULL. Adds the unit to its number. */
static const char *convert(struct import *import, enum metric_kind kind, struct limit *limit,
                           const struct k6_traits *traits)
{
    const bool is_rate = strcmp(limit->aggregate, "rate") == 0;
    int64_t ns = 0;
    switch (kind) {
    case ITERATION_TIME:
    case REQUEST_TIME:
        limit->number = arena_printf(import->arena, "%sms", limit->number);
        if (kind == ITERATION_TIME && traits->has_long_iterations) {
            return "an iteration includes sleeps or several requests, but squall measures requests";
        }
        return *limit->sign == '<' && units_duration(limit->number, &ns, NULL) &&
                       ns > traits->timeout_ns
                   ? "it cannot fail, because requests time out earlier"
                   : NULL;
    case FAILURES:
        limit->number = import_convert(import, limit->number, IMPORT_SHARE);
        return is_rate && limit->number != NULL ? NULL : "this metric has only a 'rate' of 0 to 1";
    case ITERATION_RATE:
    case RATE:
        if (kind == ITERATION_RATE && traits->has_several_requests) {
            return "an iteration has several requests, but squall counts requests";
        }
        limit->number = arena_printf(import->arena, "%s/s", limit->number);
        return !is_rate               ? "squall limits the 'rate' of requests, not their 'count'"
               : traits->has_duration ? NULL
                                      : "no load runs long enough to have a rate";
    case DROPS:
        return is_rate
                   ? "squall limits the 'count' of dropped iterations, not their rate per second"
               : traits->can_drop
                   ? NULL
                   : "it cannot fail, because no load has an arrival rate and maxVUs";
    }
    UNREACHABLE();
}

static void read_limit(struct import *import, const struct metric *metric,
                       const struct yaml_node *item, const struct k6_traits *traits)
{
    const struct yaml_node *node =
        item->kind == YAML_SCALAR ? item : import_find(item, "threshold");
    const char *text = import_value(import, node, IMPORT_TEXT);
    struct limit limit;
    if (text == NULL) {
        return;
    }
    const char *problem = split_limit(import, text, &limit)
                              ? convert(import, metric->kind, &limit, traits)
                              : "it does not have the form 'p(95)<500'";
    if (problem != NULL) {
        import_miss(import, node, "'%s': %s", text, problem);
        return;
    }
    const char *own =
        arena_printf(import->arena, "%s %s %s", limit.aggregate, limit.sign, limit.number);
    struct outline *list = outline_list(outline_at(import->draft, "thresholds"), metric->ours);
    import_put(import, list, NULL, outline_quote(import->arena, own), node);
    if (metric->kind == RATE || metric->kind == ITERATION_RATE || metric->kind <= ITERATION_TIME) {
        list->remark = "squall counts only successful requests here";
    }
}

/* Converts the key of a threshold, such as "http_req_duration{name:login}". Returns the reason why
 * it has no equivalent, or NULL. */
static const char *read_metric(struct k6_requests *requests, const char *key, struct metric *metric)
{
    static const char successes[] = "expected_response:true";
    struct arena *arena = requests->import->arena;
    const char *open = key + strcspn(key, "{");
    const char *name = arena_strndup(arena, key, (size_t)(open - key));
    const char *close = strrchr(open, '}');
    const char *problem = "squall has no such metric or tag";
    for (uint32_t row = 0; row < ARRAY_COUNT(metrics); row++) {
        *metric = text_is_same_word(metrics[row].theirs, name) ? metrics[row] : *metric;
    }
    if (metric->ours == NULL || *open == '\0') {
        return metric->ours == NULL ? problem : NULL;
    }
    if (close == NULL || !text_glob("http_*", name)) {
        return problem;
    }
    char *selector = arena_strndup(arena, open + 1, (size_t)(close - open - 1));
    char *implied = metric->kind == FAILURES ? NULL : strstr(selector, successes);
    if (implied != NULL) {
        const char *rest = implied + strlen(successes);
        rest += strspn(rest, ", ");
        memmove(implied, rest, strlen(rest) + 1);
    }
    if (*selector == '\0') {
        return NULL;
    }
    const char *tag = k6_request_select(requests, selector, &problem);
    if (tag != NULL) {
        metric->ours = arena_printf(arena, "\"%s{request:%s}\"", metric->ours, tag);
    }
    return problem;
}

void k6_threshold_read(struct import *import, const struct yaml_node *thresholds,
                       const struct k6_traits *traits, struct k6_requests *requests)
{
    if (thresholds != NULL && thresholds->kind == YAML_SCALAR) {
        (void)import_value(import, thresholds, IMPORT_COUNT);
    }
    for (uint32_t i = 0; i < import_length(thresholds) && thresholds->kind == YAML_MAPPING; i++) {
        const struct yaml_node *list = thresholds->items[i];
        const bool is_list = list->kind == YAML_SEQUENCE;
        struct metric metric = {0};
        const char *problem = read_metric(requests, thresholds->keys[i]->text, &metric);
        if (problem != NULL) {
            import_miss(import, list, "%s", problem);
        }
        for (uint32_t j = 0; problem == NULL && j < (is_list ? list->count : 1); j++) {
            read_limit(import, &metric, is_list ? list->items[j] : list, traits);
        }
    }
}
