/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports a Spring Boot configuration of resilience4j (CommonCircuitBreakerConfigurationProperties
 * and related classes). Each module has 'instances', which override the 'baseConfig' that they
 * name, or else 'default'. Fields unset in both keep resilience4j's defaults, which the preset
 * supplies. Each instance becomes the client of a load with its name. A single instance applies to
 * all loads. */
#include "sim/import/kinds.h"

#include "sim/base/base.h"

#include <string.h>

static const char prefix[] = "resilience4j";

enum module { RETRY, BREAKER, LIMITER, BULKHEAD, RATES, MODULES };

static const char *const modules[MODULES] = {[RETRY] = "retry",
                                             [BREAKER] = "circuitbreaker",
                                             [LIMITER] = "timelimiter",
                                             [BULKHEAD] = "bulkhead",
                                             [RATES] = "ratelimiter"};

/* What stands under "resilience4j: {retry: ...}", or "resilience4j.retry: ...". */
static const struct yaml_node *module_of(const struct yaml_node *document, enum module module)
{
    char key[40];
    snprintf(key, sizeof(key), "%s.%s", prefix, modules[module]);
    const struct yaml_node *node = import_find(document, key);
    return node != NULL ? node : import_find(import_find(document, prefix), modules[module]);
}

bool resilience4j_is(const struct yaml_node *document)
{
    for (enum module module = 0; module < MODULES; module++) {
        if (module_of(document, module) != NULL) {
            return true;
        }
    }
    return false;
}

/* What holds for an instance; NULL: the module does not know it. */
static const struct yaml_node *settings_of(struct import *import, const struct yaml_node *module,
                                           const char *name)
{
    const struct yaml_node *instances = import_take(import, module, "instances");
    const struct yaml_node *own = yaml_find(instances, name);
    if (own == NULL) {
        return NULL;
    }
    map_put(&import->taken, (uintptr_t)own, 1);
    const struct yaml_node *configs = import_take(import, module, "configs");
    const char *base = import_take_text(import, own, "baseConfig");
    const struct yaml_node *usual = import_take(import, configs, base == NULL ? "default" : base);
    return yaml_overlay(import->arena, usual, own, NULL);
}

static bool is_true(const char *text)
{
    return text != NULL && strcasecmp(text, "true") == 0;
}

static void put_retry(struct import *import, const struct yaml_node *from, struct outline *client)
{
    static const struct import_field fields[] = {
        {"maxRetryAttempts", "maxAttempts", IMPORT_COUNT}, /* before 1.7 */
        {"maxAttempts", "maxAttempts", IMPORT_COUNT},
        {"waitDuration", "initialBackoff", IMPORT_MS}};
    static const struct import_field growth[] = {
        {"exponentialMaxWaitDuration", "maxBackoff", IMPORT_MS},
        {"exponentialBackoffMultiplier", "backoffMultiplier", IMPORT_DECIMAL}};
    struct outline *retry = outline_at(client, "retry");
    if (from == NULL) {
        outline_put(retry, "maxAttempts", "1", NULL);
        return;
    }
    import_skip(import, from, "eventConsumerBufferSize|registerHealthIndicator");
    import_fields(import, from, retry, fields, ARRAY_COUNT(fields));
    const bool is_growing = is_true(import_take_text(import, from, "enableExponentialBackoff"));
    if (is_growing) {
        outline_put(retry, "backoff", "exponential", NULL);
        outline_put(retry, "backoffMultiplier", "1.5", NULL);
        outline_put(retry, "maxBackoff", "1d", NULL);
        import_fields(import, from, retry, growth, ARRAY_COUNT(growth));
    } else if (outline_find(retry, "initialBackoff") != NULL) {
        outline_put(retry, "maxBackoff", outline_find(retry, "initialBackoff")->value, NULL);
    }
    const bool is_random = is_true(import_take_text(import, from, "enableRandomizedWait"));
    const struct yaml_node *factor = import_take(import, from, "randomizedWaitFactor");
    const char *share = factor == NULL ? "50%" : import_value(import, factor, IMPORT_SHARE, NULL);
    if (is_random && share != NULL) {
        outline_put(retry, "jitter", arena_printf(import->arena, "proportional(%s)", share), NULL);
    }
}

static void put_breaker(struct import *import, const struct yaml_node *from, struct outline *client)
{
    static const struct import_field fields[] = {
        {"ringBufferSizeInClosedState", "slidingWindowSize", IMPORT_COUNT}, /* before 1.0 */
        {"slidingWindowSize", "slidingWindowSize", IMPORT_COUNT},
        {"minimumNumberOfCalls", "minimumNumberOfCalls", IMPORT_COUNT},
        {"failureRateThreshold", "failureRateThreshold", IMPORT_PERCENT},
        {"slowCallRateThreshold", "slowCallRateThreshold", IMPORT_PERCENT},
        {"slowCallDurationThreshold", "slowCallDurationThreshold", IMPORT_MS},
        {"waitDurationInOpenState", "waitDurationInOpenState", IMPORT_MS},
        {"ringBufferSizeInHalfOpenState", "permittedNumberOfCallsInHalfOpenState", IMPORT_COUNT},
        {"permittedNumberOfCallsInHalfOpenState", "permittedNumberOfCallsInHalfOpenState",
         IMPORT_COUNT}};
    struct outline *breaker = outline_at(client, "circuitBreaker");
    if (from == NULL) {
        outline_put(breaker, "enabled", "false", NULL);
        return;
    }
    import_skip(import, from,
                "eventConsumerBufferSize|registerHealthIndicator|allowHealthIndicatorToFail|"
                "automaticTransitionFromOpenToHalfOpenEnabled");
    const char *type = import_take_text(import, from, "slidingWindowType");
    if (type != NULL) {
        outline_put(breaker, "slidingWindowType",
                    strcasecmp(type, "TIME_BASED") == 0 ? "time" : "count", NULL);
    }
    import_fields(import, from, breaker, fields, ARRAY_COUNT(fields));
}

static void put_limits(struct import *import, const struct yaml_node *limiter,
                       const struct yaml_node *bulkhead, struct outline *client)
{
    static const struct import_field times[] = {{"timeoutDuration", "timeout", IMPORT_MS}};
    static const struct import_field waits[] = {{"maxWaitDuration", "timeout", IMPORT_MS}};
    static const struct import_field calls[] = {
        {"maxConcurrentCalls", "maxConcurrency", IMPORT_COUNT}};
    if (limiter == NULL) {
        outline_put(client, "timeout", "none", "no time limiter");
        outline_put(client, "deadline", "30s", "placeholder");
    } else {
        import_skip(import, limiter, "eventConsumerBufferSize|cancelRunningFuture");
        import_fields(import, limiter, client, times, ARRAY_COUNT(times));
    }
    if (bulkhead != NULL) {
        import_skip(import, bulkhead, "eventConsumerBufferSize");
        outline_put(client, "maxConcurrency", "25", NULL);
        import_fields(import, bulkhead, client, calls, ARRAY_COUNT(calls));
        struct outline *queue = outline_new(import->arena);
        import_fields(import, bulkhead, queue, waits, ARRAY_COUNT(waits));
        const struct outline *wait = outline_find(queue, "timeout");
        if (wait != NULL && strcmp(wait->value, "0s") != 0) {
            outline_put(outline_at(client, "queue"), "limit", "unlimited", NULL);
            outline_put(outline_at(client, "queue"), "timeout", wait->value, wait->remark);
        }
    }
}

void resilience4j_read(struct import *import, const struct yaml_node *document)
{
    const struct yaml_node *found[MODULES];
    struct vec names;
    vec_init(&names, sizeof(const char *), YAML_NODES_MAX);
    for (enum module module = 0; module < MODULES; module++) {
        found[module] = module_of(document, module);
        const struct yaml_node *instances = import_take(import, found[module], "instances");
        import_skip(import, found[module], "metrics|circuitBreakerAspectOrder|retryAspectOrder");
        for (uint32_t i = 0; instances != NULL && i < instances->count; i++) {
            const char *name = instances->kind == YAML_MAPPING ? instances->keys[i]->text : "";
            bool is_known = false;
            for (uint32_t j = 0; j < names.count; j++) {
                is_known = is_known || strcmp(*(const char **)vec_at(&names, j), name) == 0;
            }
            if (!is_known) {
                vec_append(&names, &name);
            }
        }
        if (found[module] != NULL) {
            import_watch(import, found[module]);
        }
    }
    for (uint32_t i = 0; i < names.count; i++) {
        const char *name = *(const char **)vec_at(&names, i);
        const struct yaml_node *settings[MODULES];
        for (enum module module = 0; module < MODULES; module++) {
            settings[module] = module == RATES ? NULL : settings_of(import, found[module], name);
        }
        struct outline *client =
            import_client(import, names.count == 1 ? NULL : import_name(import, name, "client"));
        outline_put(outline_at(client, "retry"), "preset", prefix, NULL);
        put_retry(import, settings[RETRY], client);
        put_breaker(import, settings[BREAKER], client);
        put_limits(import, settings[LIMITER], settings[BULKHEAD], client);
    }
    vec_release(&names);
}
