/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A check starts one interval after the previous one has ended. In the start period, the interval
 * is `startInterval` and failures do not count, until a check has succeeded. */
#include "sim/process/deploy/health.h"

#include "sim/base/units.h"
#include "sim/host/program/backlog.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/services.h"
#include "sim/host/program/program.h"
#include "sim/process/deploy/shell.h"
#include "sim/process/host/images.h"
#include "sim/process/shm/shm_container.h"
#include "sim/spec/readiness.h"

#include <stdio.h>

struct health {
    const char **words; /* the argv, up to a NULL */
    int64_t values[SPEC_HEALTH_TEST];
    enum health_status status;
    int64_t failures; /* in a row */
    sq_time booted_ns;
    sq_time probed_ns; /* the start of the latest check */
    char failure[200];
};

/* -------------------------------------------------------------------------------------- options */

static bool has_test(const struct pack_config *image)
{
    const char *form = image->health_test.text;
    return image->health_test.count > 1 &&
           (strcmp(form, "CMD") == 0 || strcmp(form, "CMD-SHELL") == 0);
}

const char *health_refuse_image(const struct spec_program *options)
{
    const struct pack *image = images_root(options);
    const struct spec_health *option = &options->healthcheck;
    if (image == NULL || !option->is_declared || option->test.count > 0 ||
        has_test(&image->config)) {
        return NULL;
    }
    return "healthcheck: the group needs a health check, but its image has no HEALTHCHECK; add "
           "'healthcheck: {test: ...}', or let other groups wait for 'started'";
}

/* Returns the argv. */
static const char **make_words(struct sq_env *env, struct spec_texts own,
                               const struct pack_config *image)
{
    const uint32_t count = own.count > 0 ? own.count : image->health_test.count;
    const char *word = own.count > 0 ? own.items[0] : image->health_test.text;
    const char **words = env->mem->alloc(env, ((size_t)count + 3) * sizeof(*words));
    uint32_t used = 0;
    if (strcmp(word, "CMD") != 0) {
        words[used++] = CONTAINER_SHELL;
        words[used++] = "-c";
    }
    if (count == 1) {
        words[used++] = word;
    }
    for (uint32_t i = 1; i < count; i++) {
        word = own.count > 0 ? own.items[i] : next_text(word);
        words[used++] = word;
    }
    words[used] = NULL;
    return words;
}

static void complete_values(struct health *health, const struct spec_health *option,
                            const struct pack_config *image)
{
    static const int64_t defaults[SPEC_HEALTH_TEST] = {[SPEC_HEALTH_INTERVAL] = 30 * NS_PER_S,
                                                       [SPEC_HEALTH_TIMEOUT] = 30 * NS_PER_S,
                                                       [SPEC_HEALTH_START_INTERVAL] = 5 * NS_PER_S,
                                                       [SPEC_HEALTH_RETRIES] = 3};
    const int64_t inherited[SPEC_HEALTH_TEST] = {
        [SPEC_HEALTH_INTERVAL] = image->health_interval_ns,
        [SPEC_HEALTH_TIMEOUT] = image->health_timeout_ns,
        [SPEC_HEALTH_START_PERIOD] = image->health_start_period_ns,
        [SPEC_HEALTH_START_INTERVAL] = image->health_start_interval_ns,
        [SPEC_HEALTH_RETRIES] = image->health_retries};
    for (uint32_t i = 0; i < SPEC_HEALTH_TEST; i++) {
        const int64_t least = i == SPEC_HEALTH_RETRIES ? 1 : NS_PER_MS;
        const int64_t most =
            i == SPEC_HEALTH_RETRIES ? SPEC_HEALTH_RETRIES_MAX : SPEC_HEALTH_NS_MAX;
        const int64_t value = option->numbers[i] != 0 ? option->numbers[i] : inherited[i];
        health->values[i] = value < least ? defaults[i] : value < most ? value : most;
    }
}

/* --------------------------------------------------------------------------------------- checks */

static bool is_in_start_period(const struct health *health, sq_time now_ns)
{
    return health->status == HEALTH_STARTING &&
           now_ns - health->booted_ns < health->values[SPEC_HEALTH_START_PERIOD];
}

static void schedule(struct process *process)
{
    struct sq_env *env = process->env;
    const struct health *health = process->health;
    const bool is_early = is_in_start_period(health, env->clock->monotonic(env));
    env->clock->start(env,
                      health->values[is_early ? SPEC_HEALTH_START_INTERVAL : SPEC_HEALTH_INTERVAL],
                      TIMER_HEALTH);
}

static void set_status(struct process *process, enum health_status status)
{
    struct health *health = process->health;
    const bool is_healthy = status == HEALTH_HEALTHY;
    char line[sizeof(health->failure) + 64];
    if (health->status == status) {
        return;
    }
    health->status = status;
    (void)snprintf(line, sizeof(line), "[healthcheck] the node is %s%s",
                   is_healthy ? "healthy" : "unhealthy: the check ",
                   is_healthy ? "" : health->failure);
    program_print(process->env, line);
    lifecycle_on_health(process->env, is_healthy);
}

static void report_success(struct sq_env *env, const struct health *health)
{
    const int64_t *values = health->values;
    const bool is_healthy = health->status == HEALTH_HEALTHY;
    const struct backlog_probe success = {
        .kind = is_healthy                          ? BACKLOG_PROBE_LATER
                : health->status == HEALTH_STARTING ? BACKLOG_PROBE_STARTUP
                                                    : BACKLOG_PROBE_READY,
        .grace_ns = is_in_start_period(health, health->probed_ns)
                        ? health->booted_ns + values[SPEC_HEALTH_START_PERIOD] - health->probed_ns
                        : 0,
        .failures_left = values[SPEC_HEALTH_RETRIES] - health->failures - 1,
        .period_ns = values[SPEC_HEALTH_INTERVAL] + (is_healthy ? values[SPEC_HEALTH_TIMEOUT] : 0),
        .timeout_ns = values[SPEC_HEALTH_TIMEOUT]};
    backlog_on_probe(env, &success);
}

static void on_done(struct process *process, void *context, const struct shell_result *result)
{
    struct health *health = context;
    services_on_probe(process->env, result->failure == NULL);
    if (result->failure == NULL) {
        report_success(process->env, health);
        health->failures = 0;
        set_status(process, HEALTH_HEALTHY);
    } else {
        (void)snprintf(health->failure, sizeof(health->failure), "%s",
                       result->has_timed_out ? PHRASE_HEALTH_TIMEOUT : result->failure);
        health->failures += is_in_start_period(health, health->probed_ns) ? 0 : 1;
        if (health->failures >= health->values[SPEC_HEALTH_RETRIES]) {
            set_status(process, HEALTH_UNHEALTHY);
        }
    }
    schedule(process);
}

void health_probe(struct process *process)
{
    struct health *health = process->health;
    SHM_ASSERT(health != NULL);
    health->probed_ns = process->env->clock->monotonic(process->env);
    shell_start(process, &(struct shell_options){.words = health->words,
                                                 .timeout_ns = health->values[SPEC_HEALTH_TIMEOUT],
                                                 .on_done = on_done,
                                                 .context = health});
}

void health_begin(struct process *process)
{
    static const struct pack_config no_image = {.health_test = {0, ""}};
    struct sq_env *env = process->env;
    const struct spec_program *options = program_options(env);
    const struct pack *pack = images_root(options);
    const struct pack_config *image = pack != NULL ? &pack->config : &no_image;
    SHM_ASSERT(process->health == NULL);
    /* A client node has no server, so the test of its image does not apply. */
    if (!spec_has_health_check(options, !process->is_client && has_test(image))) {
        return;
    }
    struct health *health = env->mem->alloc(env, sizeof(*health));
    *health = (struct health){.words = make_words(env, options->healthcheck.test, image),
                              .status = HEALTH_STARTING,
                              .booted_ns = env->clock->monotonic(env)};
    complete_values(health, &options->healthcheck, image);
    const int64_t *values = health->values;
    lifecycle_allow(env, values[SPEC_HEALTH_START_PERIOD] + values[SPEC_HEALTH_START_INTERVAL] +
                             values[SPEC_HEALTH_TIMEOUT] +
                             (values[SPEC_HEALTH_RETRIES] *
                              (values[SPEC_HEALTH_INTERVAL] + values[SPEC_HEALTH_TIMEOUT])));
    process->health = health;
    schedule(process);
}

enum health_status health_status(const struct process *process)
{
    return process->health != NULL ? process->health->status : HEALTH_NONE;
}

const char *health_failure(const struct process *process)
{
    const struct health *health = process->health;
    return health != NULL && health->failure[0] != '\0' ? health->failure : NULL;
}
