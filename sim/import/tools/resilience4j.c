/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports a Spring Boot or Micronaut configuration of Resilience4j. Each instance becomes the
 * client of a load with its name, and a single instance applies to all loads. A module that has a
 * default configuration but no instances applies to every client. Class names in the comments are
 * those of Resilience4j. */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/import/tools/spring.h"

#include <string.h>

#define LAYERS_MAX 16

static const char prefix[] = "resilience4j";

enum module { RETRY, BREAKER, LIMITER, BULKHEAD, POOL, MODULES };

static const char *const modules[MODULES] = {[RETRY] = "retry",
                                             [BREAKER] = "circuitbreaker",
                                             [LIMITER] = "timelimiter",
                                             [BULKHEAD] = "bulkhead",
                                             [POOL] = "thread-pool-bulkhead"};

/* An instance, followed by the configurations that it inherits from. */
struct layers {
    const struct yaml_node *items[LAYERS_MAX];
    uint32_t count; /* 0: the module does not apply */
};

bool resilience4j_fits(const struct yaml_node *document)
{
    bool is_fit = false;
    for (uint32_t i = 0; document->kind == YAML_MAPPING && i < document->count; i++) {
        const char *key = document->keys[i]->text;
        is_fit = is_fit || (strncasecmp(key, prefix, strlen(prefix)) == 0 &&
                            (key[strlen(prefix)] == '.' || document->items[i]->count > 0));
    }
    return is_fit;
}

/* -------------------------------------------------------------------------------------- layers */

static const struct yaml_node *instances_of(const struct yaml_node *module)
{
    const struct yaml_node *instances = import_find(module, "instances");
    instances = instances != NULL ? instances : import_find(module, "backends");
    return instances != NULL && instances->kind == YAML_MAPPING ? instances : NULL;
}

/* As createRetryConfig does: a layer without a baseConfig inherits from 'default'. A circuit
 * breaker first looks for a configuration with its own name (createCircuitBreakerConfig). */
static struct layers layers_of(struct import *import, const struct yaml_node *module,
                               enum module kind, const char *name)
{
    const struct yaml_node *configs = import_find(module, "configs");
    const struct yaml_node *usual = import_find(configs, "default");
    const struct yaml_node *own = kind == BREAKER ? import_find(configs, name) : NULL;
    const struct yaml_node *layer =
        import_length(instances_of(module)) == 0 ? usual : yaml_find(instances_of(module), name);
    for (uint32_t i = 0; layer == NULL && i < import_length(instances_of(module)); i++) {
        const struct yaml_node *all = instances_of(module);
        layer = text_is_same_word(all->keys[i]->text, name) ? all->items[i] : NULL;
    }
    struct layers layers = {0};
    while (layer != NULL && layers.count < LAYERS_MAX) {
        const struct yaml_node *link = import_find(layer, "baseConfig");
        const char *base = import_value(import, link, IMPORT_TEXT);
        const struct yaml_node *next = layer == usual || layer == own ? NULL : usual;
        layers.items[layers.count++] = layer;
        if (layer->count == 0) {
            account_ignore(&import->account, layer);
        }
        if (base != NULL) {
            next = import_find(configs, base);
        } else if (layers.count == 1 && own != NULL && own != layer) {
            next = own;
        }
        if (base != NULL && next == NULL) {
            import_miss(import, link, "the file has no configuration '%s'", base);
        }
        layer = next == layer ? NULL : next;
    }
    return layers;
}

/* The value of the first layer from `first` on that has the key. */
static const struct yaml_node *find_from(const struct layers *layers, uint32_t first,
                                         const char *key)
{
    const struct yaml_node *node = NULL;
    for (uint32_t i = first; i < layers->count && node == NULL; i++) {
        node = import_find(layers->items[i], key);
    }
    return node;
}

/* Fields with the same target are older names of each other; the first that is present wins. */
static void put_fields(struct import *import, const struct layers *layers, struct outline *to,
                       const struct import_field *fields, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        const struct outline *earlier = outline_find(to, fields[i].to);
        if (earlier == NULL || earlier->origin == NULL) {
            import_copy(import, to, fields[i].to, find_from(layers, 0, fields[i].from),
                        fields[i].form);
        }
    }
}

static void miss_all(struct import *import, const struct layers *layers, const char *key,
                     const char *reason)
{
    for (uint32_t i = 0; i < layers->count; i++) {
        import_miss(import, import_find(layers->items[i], key), "%s", reason);
    }
}

/* ------------------------------------------------------------------------------------- modules */

static bool is_on(struct import *import, const struct yaml_node *flag)
{
    return import_number(import, flag, IMPORT_FLAG) == 1;
}

/* Follows configureRetryIntervalFunction. The first layer with a waitDuration decides. It inherits
 * the switches, the multiplier and the maximum (ConfigUtils), but not the random factor. */
static void put_backoff(struct import *import, const struct layers *layers, struct outline *retry)
{
    uint32_t first = 0;
    while (first < layers->count && import_find(layers->items[first], "waitDuration") == NULL) {
        first++;
    }
    outline_put(retry, "initialBackoff", "500ms", "Resilience4j's default (RetryConfig)");
    for (uint32_t i = 0; i < first; i++) {
        static const char reason[] =
            "Resilience4j applies it only together with waitDuration in the same block";
        import_miss(import, import_find(layers->items[i], "enableExponentialBackoff"), reason);
        import_miss(import, import_find(layers->items[i], "enableRandomizedWait"), reason);
    }
    const struct outline *wait = import_copy(import, retry, "initialBackoff",
                                             find_from(layers, first, "waitDuration"), IMPORT_MS);
    if (wait == NULL) {
        return;
    }
    const bool is_growing = is_on(import, find_from(layers, first, "enableExponentialBackoff"));
    const bool is_random = is_on(import, find_from(layers, first, "enableRandomizedWait"));
    const struct yaml_node *growth = find_from(layers, first, "exponentialBackoffMultiplier");
    const struct yaml_node *most = find_from(layers, first, "exponentialMaxWaitDuration");
    const struct yaml_node *factor = import_find(layers->items[first], "randomizedWaitFactor");
    factor = is_growing && growth == NULL ? NULL : factor;
    outline_put(retry, "maxBackoff", is_growing ? "1d" : wait->value, NULL);
    if (is_growing) {
        outline_put(retry, "backoff", "exponential", NULL);
        outline_put(retry, "backoffMultiplier", "1.5", "Resilience4j's default (IntervalFunction)");
        import_copy(import, retry, "backoffMultiplier", growth, IMPORT_DECIMAL);
        if (growth != NULL && (!is_random || factor != NULL)) {
            import_copy(import, retry, "maxBackoff", most, IMPORT_MS);
        } else {
            import_miss(import, most,
                        "Resilience4j applies it only if the multiplier is set, and "
                        "with a randomized wait also the factor");
        }
    }
    const char *share = is_random ? import_value(import, factor, IMPORT_SHARE) : NULL;
    if (is_random) {
        outline_put(retry, "jitter", "proportional(50%)",
                    "Resilience4j's default (IntervalFunction)");
    }
    if (share != NULL) {
        import_put(import, retry, "jitter", arena_printf(import->arena, "proportional(%s)", share),
                   factor);
    }
}

static void put_retry(struct import *import, const struct layers *layers, struct outline *client)
{
    static const struct import_field fields[] = {{"maxAttempts", "maxAttempts", IMPORT_COUNT},
                                                 {"maxRetryAttempts", "maxAttempts", IMPORT_COUNT}};
    struct outline *retry = outline_at(client, "retry");
    if (layers->count == 0) {
        outline_put(retry, "preset", prefix, NULL);
        outline_put(retry, "maxAttempts", "1", "no retry is configured");
        return;
    }
    outline_put(retry, "preset", prefix, NULL)->origin = layers->items[0];
    outline_put(retry, "maxAttempts", "3", "Resilience4j's default (RetryConfig)");
    put_fields(import, layers, retry, fields, ARRAY_COUNT(fields));
    put_backoff(import, layers, retry);
    miss_all(import, layers, "retryExceptions", "the scenario retries every error");
    miss_all(import, layers, "ignoreExceptions", "the scenario retries every error");
}

static void put_breaker(struct import *import, const struct layers *layers, struct outline *client)
{
    static const struct import_field fields[] = {
        {"slidingWindowSize", "slidingWindowSize", IMPORT_COUNT},
        {"ringBufferSizeInClosedState", "slidingWindowSize", IMPORT_COUNT},
        {"minimumNumberOfCalls", "minimumNumberOfCalls", IMPORT_COUNT},
        {"failureRateThreshold", "failureRateThreshold", IMPORT_PERCENT},
        {"slowCallRateThreshold", "slowCallRateThreshold", IMPORT_PERCENT},
        {"slowCallDurationThreshold", "slowCallDurationThreshold", IMPORT_MS},
        {"waitDurationInOpenState", "waitDurationInOpenState", IMPORT_MS},
        {"permittedNumberOfCallsInHalfOpenState", "permittedNumberOfCallsInHalfOpenState",
         IMPORT_COUNT},
        {"ringBufferSizeInHalfOpenState", "permittedNumberOfCallsInHalfOpenState", IMPORT_COUNT}};
    struct outline *breaker = outline_at(client, "circuitBreaker");
    if (layers->count == 0) {
        outline_put(breaker, "enabled", "false", NULL);
        return;
    }
    const struct yaml_node *type = find_from(layers, 0, "slidingWindowType");
    const int32_t choice = import_choice(import, type, "COUNT_BASED|TIME_BASED");
    breaker->origin = layers->items[0];
    breaker->remark = "the preset has the other defaults (CircuitBreakerConfig)";
    if (choice >= 0) {
        import_put(import, breaker, "slidingWindowType", choice == 1 ? "time" : "count", type);
    }
    put_fields(import, layers, breaker, fields, ARRAY_COUNT(fields));
    if (outline_is_empty(breaker)) {
        outline_put(breaker, "enabled", "true", NULL);
    }
    miss_all(import, layers, "recordExceptions", "every error counts as a failure");
    miss_all(import, layers, "ignoreExceptions", "every error counts as a failure");
}

static void put_limiter(struct import *import, const struct layers *layers, struct outline *client)
{
    outline_put(client, "deadline", "none", "Resilience4j limits attempts, not whole calls");
    if (layers->count == 0) {
        outline_put(client, "timeout", "none", "no time limiter; set your HTTP client's timeout");
        return;
    }
    outline_put(client, "timeout", "1s", "Resilience4j's default (TimeLimiterConfig)");
    import_copy(import, client, "timeout", find_from(layers, 0, "timeoutDuration"), IMPORT_MS);
}

/* @Bulkhead uses the semaphore, unless the code asks for the thread pool. */
static void put_bulkhead(struct import *import, const struct layers *semaphore,
                         const struct layers *pool, struct outline *client)
{
    struct outline *queue = outline_at(client, "queue");
    if (semaphore->count > 0) {
        const struct yaml_node *wait = find_from(semaphore, 0, "maxWaitDuration");
        outline_put(client, "maxConcurrency", "25", "Resilience4j's default (BulkheadConfig)");
        import_copy(import, client, "maxConcurrency", find_from(semaphore, 0, "maxConcurrentCalls"),
                    IMPORT_COUNT);
        if (import_number(import, wait, IMPORT_MS) > 0) {
            outline_put(queue, "limit", "unlimited", NULL);
            import_copy(import, queue, "timeout", wait, IMPORT_MS);
        }
        import_miss(import, pool->items[0], "the scenario uses the bulkhead of the same name");
    } else if (pool->count > 0) {
        outline_put(client, "maxConcurrency", "8",
                    "placeholder: the default is the number of CPUs (ThreadPoolBulkheadConfig)");
        outline_put(queue, "limit", "100", "Resilience4j's default (ThreadPoolBulkheadConfig)");
        import_copy(import, client, "maxConcurrency", find_from(pool, 0, "maxThreadPoolSize"),
                    IMPORT_COUNT);
        import_copy(import, queue, "limit", find_from(pool, 0, "queueCapacity"), IMPORT_COUNT);
        miss_all(import, pool, "coreThreadPoolSize", "all threads run before calls are queued");
    }
    if (semaphore->count > 0 || pool->count > 0) {
        outline_put(client, "dropped", "failed", "a full bulkhead throws an exception");
    }
}

/* ----------------------------------------------------------------------------------- instances */

static void add_names(const struct yaml_node *instances, struct vec *names)
{
    for (uint32_t i = 0; i < import_length(instances); i++) {
        bool is_known = false;
        for (uint32_t j = 0; j < names->count && !is_known; j++) {
            is_known =
                text_is_same_word(*(const char **)vec_at(names, j), instances->keys[i]->text);
        }
        if (!is_known) {
            vec_append(names, &instances->keys[i]->text);
        }
    }
}

void resilience4j_read(struct import *import, const struct yaml_node *documents)
{
    const struct yaml_node *tree = spring_resolve(import, documents);
    const struct yaml_node *root = import_find(tree, prefix);
    const struct yaml_node *found[MODULES];
    struct vec names;
    vec_init(&names, sizeof(const char *), UINT32_MAX);
    for (enum module module = 0; module < MODULES; module++) {
        found[module] = import_find(root, modules[module]);
        if (import_number(import, import_find(found[module], "enabled"), IMPORT_FLAG) == 0) {
            import_miss(import, found[module], "the module is not enabled");
            found[module] = NULL;
        }
        add_names(instances_of(found[module]), &names);
    }
    for (uint32_t i = 0; i == 0 || i < names.count; i++) {
        const char *name = names.count == 0 ? "default" : *(const char **)vec_at(&names, i);
        struct layers layers[MODULES];
        for (enum module module = 0; module < MODULES; module++) {
            layers[module] = layers_of(import, found[module], module, name);
        }
        struct outline *client = import_client(import, names.count <= 1 ? NULL : name);
        put_limiter(import, &layers[LIMITER], client);
        put_retry(import, &layers[RETRY], client);
        put_breaker(import, &layers[BREAKER], client);
        put_bulkhead(import, &layers[BULKHEAD], &layers[POOL], client);
    }
    if (names.count > 1) {
        import_note(import, "Each instance name is a load. If one method combines instances with "
                            "different names, merge their clients.");
    }
    import_miss(import, import_find(root, "ratelimiter"),
                "squall has no limiter with a fixed rate");
    import_ignore(import, tree, "management|logging|server|info|endpoints");
    import_ignore(import, import_find(tree, "spring"), "application|profiles|config");
    import_ignore_below(
        import, root,
        "eventConsumerBufferSize|registerHealthIndicator|allowHealthIndicatorToFail|"
        "automaticTransitionFromOpenToHalfOpenEnabled|cancelRunningFuture|metrics|"
        "writableStackTraceEnabled|subscribeForEvents");
    vec_release(&names);
}
