/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports k6 options, from JSON (--config, `k6 inspect`) or from a script (script.h). Each request
 * of an iteration becomes an operation, with an equal part of the iteration's sleeps. Source paths
 * in the comments refer to github.com/grafana/k6. */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/import/script.h"
#include "sim/import/tools/k6_request.h"
#include "sim/import/tools/k6_threshold.h"

#include <inttypes.h>
#include <string.h>

#define USUAL_DURATION_NS (30 * NS_PER_S)
#define TIMEOUT_NS        (60 * NS_PER_S)
#define RUN_MAX_NS        (NS_PER_S * 86400 * 365)

enum executor { CONSTANT_RATE, RAMPING_RATE, CONSTANT_VUS, RAMPING_VUS, SHARED, PER_VU };

static const char executors[] = "constant-arrival-rate|ramping-arrival-rate|constant-vus|"
                                "ramping-vus|shared-iterations|per-vu-iterations";

struct k6 {
    struct import *import;
    const struct yaml_node *functions;
    struct k6_traits traits;
    struct k6_requests requests;
    bool is_single; /* there is one load */
};

/* One scenario of k6. */
struct load {
    struct import *import;
    const struct yaml_node *from;
    const struct yaml_node *actions; /* of its function */
    struct outline *to;
    struct outline *client;
    bool is_shortcut; /* written as top-level options */
    int64_t start_ns;
    int64_t think_ns; /* per iteration */
    int64_t requests; /* likewise; at least 1 */
};

static bool has_options(const struct yaml_node *options)
{
    const struct yaml_node *scenarios = import_find(options, "scenarios");
    const struct yaml_node *stages = import_find(options, "stages");
    const struct yaml_node *thresholds = import_find(options, "thresholds");
    const bool has_length =
        *import_peek(options, "duration") != '\0' || *import_peek(options, "iterations") != '\0';
    return (import_length(scenarios) > 0 && import_find(scenarios->items[0], "executor") != NULL) ||
           (import_length(stages) > 0 && import_find(stages->items[0], "target") != NULL) ||
           (import_length(thresholds) > 0 && thresholds->kind == YAML_MAPPING &&
            thresholds->items[0]->kind == YAML_SEQUENCE && !import_find(options, "squall")) ||
           *import_peek(options, "vus") != '\0' ||
           (has_length && options->count <= 2 && import_find(options, "iterations") != NULL);
}

bool k6_fits(const struct yaml_node *document)
{
    const struct yaml_node *inner = import_find(document, "options");
    return script_is_tree(document) || has_options(document) || has_options(inner);
}

/* -------------------------------------------------------------------------------------- values */

/* The 10 of "__ENV.VUS || 10" or "a ? b : 10", converted; NULL: there is none. */
static const char *last_operand(struct import *import, const struct yaml_node *node,
                                enum import_form form)
{
    if (node == NULL || !node->is_bad) {
        return NULL;
    }
    const char *at = node->text + strlen(node->text);
    while (at > node->text && strchr("|?:", at[-1]) == NULL) {
        at--;
    }
    const bool has_operator = at > node->text;
    at += strspn(at, " '\"`");
    const size_t length = strcspn(at, " '\"`),");
    const bool is_last = at[length + strspn(at + length, " '\"`)")] == '\0';
    return has_operator && is_last
               ? import_convert(import, arena_strndup(import->arena, at, length), form)
               : NULL;
}

/* Sets a key that the load needs: to the file's value, or else to a placeholder. Returns it. */
static const char *put_required(struct import *import, const struct yaml_node *from,
                                struct outline *to, struct import_field field, const char *usual)
{
    const struct yaml_node *node = import_find(from, field.from);
    const char *guess = last_operand(import, node, field.form);
    outline_put(to, field.to, guess != NULL ? guess : usual,
                node == NULL ? "placeholder"
                             : arena_printf(import->arena, "placeholder for line %" PRIu32,
                                            node->place.line));
    import_copy(import, to, field.to, node, field.form);
    return outline_find(to, field.to)->value;
}

static void put_optional(const struct load *load, struct import_field field, const char *usual)
{
    if (import_find(load->from, field.from) != NULL) {
        put_required(load->import, load->from, load->to, field, usual);
    }
}

static int64_t ns_of(const char *duration)
{
    int64_t ns = 0;
    return units_duration(duration, &ns, NULL) && ns > 0 && ns < RUN_MAX_NS ? ns : 0;
}

/* Turns a number of iterations that `to` has into one of requests. */
static void count_requests(const struct load *load, struct outline *to, const char *key)
{
    struct outline *own = outline_find(to, key) != NULL ? outline_at(to, key) : NULL;
    uint64_t iterations = 0;
    if (load->requests > 1 && own != NULL && units_u64(own->value, &iterations, NULL) &&
        iterations <= UINT32_MAX) {
        own->value =
            arena_printf(load->import->arena, "%" PRIu64, iterations * (uint64_t)load->requests);
        own->remark =
            arena_printf(load->import->arena, "%s%s%" PRIu64 " iterations of %" PRId64 " requests",
                         own->remark != NULL ? own->remark : "", own->remark != NULL ? ": " : "",
                         iterations, load->requests);
    }
}

static void put_duration(const struct load *load)
{
    const struct import_field field = {"duration", "duration", IMPORT_MS};
    const char *duration = put_required(load->import, load->from, load->to, field, "30s");
    import_until(load->import, load->start_ns + ns_of(duration));
}

static void put_stages(const struct load *load, bool has_rates)
{
    struct import *import = load->import;
    const struct yaml_node *stages = import_list(import, load->from, "stages");
    const struct import_field target = {"target", "target", IMPORT_COUNT};
    const struct import_field duration = {"duration", "duration", IMPORT_MS};
    int64_t end_ns = load->start_ns;
    if (stages == NULL) {
        (void)import_value(import, import_find(load->from, "stages"), IMPORT_COUNT);
    }
    for (uint32_t i = 0; i == 0 || i < import_length(stages); i++) {
        const struct yaml_node *from = i < import_length(stages) ? stages->items[i] : NULL;
        struct outline *stage = outline_item(outline_list(load->to, "stages"));
        if (from != NULL && from->is_bad) {
            (void)import_value(import, from, IMPORT_COUNT);
        }
        put_required(import, from, stage, target, "10");
        if (has_rates) {
            count_requests(load, stage, "target");
        }
        end_ns += ns_of(put_required(import, from, stage, duration, "30s"));
        end_ns = end_ns < RUN_MAX_NS ? end_ns : RUN_MAX_NS;
    }
    import_until(import, end_ns);
}

/* ----------------------------------------------------------------------------------- functions */

static void put_think_time(struct load *load)
{
    struct import *import = load->import;
    const struct yaml_node *sleep = import_find(load->actions, "sleep");
    const struct yaml_node *unknown = yaml_find(load->actions, "unknownSleep");
    const struct yaml_node *parallel = yaml_find(load->actions, "parallel");
    const int64_t least_ns = sleep ? import_number(import, sleep->items[0], IMPORT_DURATION) : 0;
    const int64_t most_ns = sleep ? import_number(import, sleep->items[1], IMPORT_DURATION) : 0;
    if (unknown != NULL) {
        k6_request_refuse(import, unknown, unknown->text);
    } else if (parallel != NULL && most_ns <= 0) {
        k6_request_refuse(import, parallel,
                          "these requests run in parallel and no sleep limits their rate, but a "
                          "virtual user of squall sends one at a time");
    }
    if (most_ns <= 0) {
        return;
    }
    const char *least = import_format_ns(import, least_ns / load->requests);
    const char *most = import_format_ns(import, most_ns / load->requests);
    load->think_ns = (least_ns + most_ns) / 2;
    import_put(import, load->to, "thinkTime",
               least_ns == most_ns ? least
                                   : arena_printf(import->arena, "{min: %s, max: %s}", least, most),
               sleep)
        ->remark = load->requests > 1 ? "the sleeps of an iteration, per request" : NULL;
}

/* The timeout that all requests have, or else k6's default. */
static int64_t read_timeout(const struct load *load)
{
    struct import *import = load->import;
    const struct yaml_node *timeouts = import_find(load->actions, "timeout");
    bool is_common = import_length(timeouts) == load->requests;
    for (uint32_t i = 1; i < import_length(timeouts); i++) {
        is_common = is_common && yaml_is_same(timeouts->items[0], timeouts->items[i]);
    }
    if (!is_common) {
        import_miss(import, timeouts, "all requests of a load have the same timeout in squall");
        return TIMEOUT_NS;
    }
    const struct outline *own =
        import_copy(import, load->client, "timeout", timeouts->items[0], IMPORT_MS);
    for (uint32_t i = 1; i < timeouts->count; i++) {
        (void)import_value(import, timeouts->items[i], IMPORT_MS);
    }
    return own != NULL && ns_of(own->value) > 0 ? ns_of(own->value) : TIMEOUT_NS;
}

static void read_actions(struct k6 *k6, struct load *load, const char *name)
{
    struct import *import = load->import;
    const struct yaml_node *refusal = yaml_find(load->actions, "refusal");
    const bool has_sleep = yaml_find(load->actions, "sleep") != NULL ||
                           yaml_find(load->actions, "unknownSleep") != NULL;
    if (refusal != NULL) {
        k6_request_refuse(import, refusal, refusal->text);
        return;
    }
    import_miss(import, yaml_find(load->actions, "parallel"),
                "squall sends these requests one after the other, and k6 in parallel");
    import_miss(import, yaml_find(load->actions, "abort"),
                "squall continues an iteration after this failure");
    import_ignore(import, load->actions, "request");
    if (import->is_http) {
        k6_request_read(&k6->requests, import_find(load->actions, "http"),
                        &(struct k6_scenario){.name = name != NULL ? name : "default",
                                              .tags = import_find(load->from, "tags")},
                        load->to != NULL
                            ? load->to
                            : outline_at(outline_at(import->draft, "load"), "application"));
    }
    k6->traits.timeout_ns = max_i64(read_timeout(load), k6->traits.timeout_ns);
    k6->traits.has_several_requests |= load->requests > 1;
    k6->traits.has_long_iterations |= load->requests > 1 || has_sleep;
}

static void find_actions(const struct k6 *k6, struct load *load, const char *function)
{
    load->actions = yaml_find(k6->functions, function);
    load->requests = max_i64(import_length(import_find(load->actions, "request")), 1);
}

/* ----------------------------------------------------------------------------------- executors */

/* k6 drops an iteration when no VU is free (lib/executor/constant_arrival_rate.go). */
static void read_arrivals(struct k6 *k6, const struct load *load, enum executor executor)
{
    struct import *import = load->import;
    const bool has_most = import_find(load->from, "maxVUs") != NULL;
    const struct import_field limit = {has_most ? "maxVUs" : "preAllocatedVUs", "maxConcurrency",
                                       IMPORT_COUNT};
    if (executor == CONSTANT_RATE) {
        put_duration(load);
        put_required(import, load->from, load->to,
                     (struct import_field){"rate", "rate", IMPORT_COUNT}, "10");
        outline_put(load->to, "timeUnit", "1s", NULL);
    } else {
        put_optional(load, (struct import_field){"startRate", "startRate", IMPORT_COUNT}, "0");
        put_stages(load, true);
    }
    count_requests(load, load->to, executor == CONSTANT_RATE ? "rate" : "startRate");
    put_optional(load, (struct import_field){"timeUnit", "timeUnit", IMPORT_MS}, "1s");
    if (import_find(load->from, limit.from) != NULL) {
        put_required(import, load->from, load->client, limit, "100");
        struct outline *own = outline_at(load->client, limit.to);
        if (own->remark == NULL) {
            own->remark = arena_printf(import->arena, "%s: k6 drops an iteration if no VU is free",
                                       limit.from);
        }
        outline_put(load->client, "callers", "1", "all VUs share that limit");
        k6->traits.can_drop = true;
    }
    static const char reason[] =
        "with an arrival rate, a sleep occupies a VU in k6, but not in squall";
    import_miss(import, yaml_find(load->actions, "sleep"), reason);
    import_miss(import, yaml_find(load->actions, "unknownSleep"), reason);
}

/* squall has no load that ends after a number of iterations, except for one per VU. */
static void read_iterations(struct k6 *k6, struct load *load, enum executor executor)
{
    struct import *import = load->import;
    const char *limit_key = load->is_shortcut ? "duration" : "maxDuration";
    const struct yaml_node *count = import_find(load->from, "iterations");
    const struct yaml_node *users = import_find(load->from, "vus");
    const int64_t vus = users == NULL ? 1 : import_number(import, users, IMPORT_COUNT);
    const int64_t usual = load->is_shortcut ? vus : 1;
    const int64_t iterations = count == NULL ? usual : import_number(import, count, IMPORT_COUNT);
    if (vus > 0 && iterations == (executor == SHARED ? vus : 1)) {
        import_put(import, load->to, "operations", arena_printf(import->arena, "%" PRId64, vus),
                   load->from)
            ->remark = "each VU runs 1 iteration (lib/executor/execution_config_shortcuts.go)";
        count_requests(load, load->to, "operations");
        import_ignore(import, load->from, limit_key);
        import_until(import, load->start_ns + NS_PER_S);
        return;
    }
    outline_put(load->to, "vus", "1", NULL);
    put_optional(load, (struct import_field){"vus", "vus", IMPORT_COUNT}, "10");
    put_think_time(load);
    if (load->think_ns == 0 && count != NULL && yaml_find(load->actions, "request") != NULL) {
        k6_request_refuse(import, count,
                          "a load ends after a duration, and no sleep tells how long these "
                          "iterations take");
    }
    const int64_t each = executor == SHARED && vus > 0 ? (iterations + vus - 1) / vus : iterations;
    const __int128 paced_ns = (__int128)each * load->think_ns;
    const int64_t limit_ns = import_number(import, import_find(load->from, limit_key), IMPORT_MS);
    const int64_t most_ns = limit_ns > 0 ? limit_ns : 600 * NS_PER_S;
    const __int128 guess_ns = paced_ns > 0 ? paced_ns : (__int128)USUAL_DURATION_NS;
    const int64_t duration_ns = guess_ns < most_ns ? (int64_t)guess_ns : most_ns;
    outline_put(load->to, "duration", import_format_ns(import, duration_ns),
                arena_printf(import->arena, "placeholder: the time for the iterations, at most %s",
                             import_format_ns(import, most_ns)));
    import_miss(import, count, "a load ends after a duration, not after a number of iterations");
    import_until(import, load->start_ns + duration_ns);
    k6->traits.has_duration = true;
}

/* The executor that top-level options stand for (lib/executor/execution_config_shortcuts.go). */
static enum executor shortcut_of(const struct yaml_node *options)
{
    if (import_find(options, "iterations") != NULL) {
        return SHARED;
    }
    if (import_find(options, "duration") != NULL) {
        return CONSTANT_VUS;
    }
    return import_find(options, "stages") != NULL ? RAMPING_VUS : SHARED;
}

static void read_executor(struct k6 *k6, struct load *load, enum executor executor)
{
    static const char *const names[] = {"constant-arrival-rate", "ramping-arrival-rate",
                                        "constant-vus", "ramping-vus"};
    if (executor <= RAMPING_VUS && (!load->is_shortcut || executor == RAMPING_VUS)) {
        outline_put(load->to, "executor", names[executor], NULL);
    }
    k6->traits.has_duration = k6->traits.has_duration || executor <= RAMPING_VUS;
    switch (executor) {
    case CONSTANT_RATE:
    case RAMPING_RATE:
        read_arrivals(k6, load, executor);
        return;
    case CONSTANT_VUS:
        outline_put(load->to, "vus", "1", "k6's default (lib/executor/constant_vus.go)");
        put_optional(load, (struct import_field){"vus", "vus", IMPORT_COUNT}, "10");
        put_duration(load);
        put_think_time(load);
        return;
    case RAMPING_VUS:
        put_optional(
            load,
            (struct import_field){load->is_shortcut ? "vus" : "startVUs", "startVUs", IMPORT_COUNT},
            "1");
        put_stages(load, false);
        put_think_time(load);
        return;
    case SHARED:
    case PER_VU:
        read_iterations(k6, load, executor);
        return;
    }
    UNREACHABLE();
}

static void read_load(struct k6 *k6, const struct yaml_node *from, const char *name)
{
    struct import *import = k6->import;
    struct load load = {.import = import, .from = from, .is_shortcut = name == NULL};
    const int32_t executor = name == NULL
                                 ? (int32_t)shortcut_of(from)
                                 : import_choice(import, import_find(from, "executor"), executors);
    if (executor < 0) {
        import_miss(import, from,
                    from->is_bad ? "the script computes this scenario when it runs"
                                 : "the scenario has no executor that squall imports");
        return;
    }
    const struct yaml_node *exec = import_find(from, "exec");
    find_actions(k6, &load, exec == NULL ? "default" : import_peek(from, "exec"));
    if (load.actions == NULL) {
        import_miss(import, exec, "squall found no requests or sleeps in this function");
    }
    load.to = outline_at(outline_at(import->draft, "load"),
                         import_name(import, name == NULL ? "users" : name, "load"));
    load.to->origin = from;
    load.client = outline_at(k6->is_single ? import->draft : load.to, "client");
    if (import_find(from, "startTime") != NULL) {
        const struct import_field start = {"startTime", "startTime", IMPORT_MS};
        load.start_ns = ns_of(put_required(import, from, load.to, start, "0s"));
    }
    read_executor(k6, &load, (enum executor)executor);
    read_actions(k6, &load, name);
    import_ignore(import, from, "exec|tags|env|preAllocatedVUs|gracefulStop|gracefulRampDown");
}

/* ------------------------------------------------------------------------------------- options */

static void put_defaults(struct import *import)
{
    struct outline *client = outline_at(import->draft, "client");
    import->is_stateless = true;
    outline_put(outline_at(import->draft, "time"), "warmup", "0s",
                "k6 measures from the first request");
    outline_put(client, "timeout", "60s", "k6's default (js/modules/k6/http/request.go)");
    outline_put(client, "deadline", "none", NULL);
    outline_put(outline_at(client, "retry"), "maxAttempts", "1", "k6 does not retry");
}

/* k6 calls setup and teardown once, and another exported function only for a scenario. */
static void leave_other_functions(const struct k6 *k6, const struct yaml_node *scenarios)
{
    for (uint32_t i = 0; i < import_length(k6->functions); i++) {
        const char *name = k6->functions->keys[i]->text;
        const struct yaml_node *actions = k6->functions->items[i];
        bool is_used = strcmp(name, "default") == 0 && import_length(scenarios) == 0;
        for (uint32_t k = 0; k < import_length(scenarios); k++) {
            const char *exec = import_peek(scenarios->items[k], "exec");
            is_used = is_used || strcmp(name, *exec != '\0' ? exec : "default") == 0;
        }
        if (k6->import->is_http && (strcmp(name, "setup") == 0 || strcmp(name, "teardown") == 0)) {
            const struct yaml_node *refusal = yaml_find(actions, "refusal");
            import_miss(
                k6->import, refusal != NULL ? refusal : yaml_find(actions, "request"),
                "squall sends only the requests of iterations. For a login, add the key 'login'");
        }
        if (!is_used) {
            account_ignore(&k6->import->account, actions);
        }
    }
}

void k6_read(struct import *import, const struct yaml_node *documents)
{
    const struct yaml_node *document = documents->items[0];
    const struct yaml_node *inner = import_mapping(import, document, "options");
    const struct yaml_node *options = inner == NULL ? document : inner;
    const struct yaml_node *scenarios = import_mapping(import, options, "scenarios");
    const struct yaml_node *thresholds = import_find(options, "thresholds");
    struct k6 k6 = {.import = import,
                    .functions = inner == NULL ? NULL : import_find(document, "functions"),
                    .requests = {.import = import, .tags = import_find(options, "tags")},
                    .is_single = import_length(scenarios) <= 1};
    put_defaults(import);
    for (uint32_t i = 0; i < import_length(scenarios); i++) {
        read_load(&k6, scenarios->items[i], scenarios->keys[i]->text);
    }
    if (scenarios == NULL && import_find(options, "scenarios") != NULL) {
        (void)import_value(import, import_find(options, "scenarios"), IMPORT_COUNT);
    } else if (import_length(scenarios) == 0 &&
               (shortcut_of(options) != SHARED || import_find(options, "vus") != NULL ||
                import_find(options, "iterations") != NULL)) {
        read_load(&k6, options, NULL);
    } else if (import_length(scenarios) == 0) {
        import_note(import,
                    "The options define no load. k6 would run 1 iteration, or take the load "
                    "from its command line.");
    }
    if (outline_is_empty(outline_at(import->draft, "load"))) {
        struct load placeholder = {.import = import, .client = outline_at(import->draft, "client")};
        find_actions(&k6, &placeholder, "default");
        read_actions(&k6, &placeholder, NULL);
        k6.traits.has_duration = true;
    }
    const struct yaml_node *limit = import_find(options, "rps");
    limit = limit != NULL ? limit : import_find(options, "minIterationDuration");
    if (limit != NULL && k6.functions != NULL) {
        k6_request_refuse(import, limit, "squall has no equivalent of this limit on the rate");
    }
    k6_threshold_read(import, thresholds, &k6.traits, &k6.requests);
    import_miss(import, inner == NULL ? NULL : import_find(document, "assignment"),
                "the script changes its options when it runs");
    leave_other_functions(&k6, scenarios);
    import_ignore(import, options, "ext|cloud|tags|summaryTrendStats|summaryTimeUnit|systemTags");
}
