/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A check starts one interval after the previous one has ended. In the start period, the interval
 * is `startInterval` and failures do not count, until a check has succeeded. */
#include "sim/process/deploy/health.h"

#include "sim/base/units.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/program.h"
#include "sim/process/deploy/shell.h"
#include "sim/process/host/images.h"
#include "sim/process/shm/shm_container.h"

#include <stdio.h>

#define DURATION_NS_MAX (86400 * NS_PER_S)
#define RETRIES_MAX     10000

enum setting { INTERVAL, TIMEOUT, START_PERIOD, START_INTERVAL, RETRIES, SETTING_COUNT };

static const struct {
    const char *name;
    int64_t initial;
} settings[SETTING_COUNT] = {
    [INTERVAL] = {"interval", 30 * NS_PER_S},
    [TIMEOUT] = {"timeout", 30 * NS_PER_S},
    [START_PERIOD] = {"startPeriod", 0},
    [START_INTERVAL] = {"startInterval", 5 * NS_PER_S},
    [RETRIES] = {"retries", 3},
};

struct health {
    const char **words; /* the argv, up to a NULL */
    int64_t values[SETTING_COUNT];
    enum health_status status;
    int64_t failures; /* in a row */
    sq_time booted_ns;
    sq_time probed_ns; /* the start of the latest check */
    char failure[200];
};

/* The option, before the image and the defaults complete it. */
struct option {
    const char *test; /* the first value of `test`; later ones follow in every second string */
    uint32_t test_count;
    int64_t values[SETTING_COUNT]; /* 0: unset, as in Docker */
};

/* -------------------------------------------------------------------------------------- options */

static const char *read_setting(struct option *option, const char *key, const char *value)
{
    struct err err = {0};
    enum setting which = 0;
    while (which < SETTING_COUNT && strcmp(settings[which].name, key) != 0) {
        which++;
    }
    if (which == SETTING_COUNT) {
        return "the keys are test, interval, timeout, retries, startPeriod and startInterval";
    }
    int64_t *number = &option->values[which];
    if (which == RETRIES) {
        return units_read(UNITS_COUNT, value, NULL, number, NULL, &err) && *number >= 0 &&
                       *number <= RETRIES_MAX
                   ? NULL
                   : "write a number up to 10000";
    }
    return units_duration(value, number, &err) &&
                   (*number == 0 || (*number >= NS_PER_MS && *number <= DURATION_NS_MAX))
               ? NULL
               : "write a duration from 1ms to 24h";
}

static const char *read_option(const struct sq_value *map, struct option *option)
{
    static char reason[400];
    const char *key = map->text;
    *option = (struct option){0};
    for (int64_t i = 0; i < map->number; i += 2, key = next_text(next_text(key))) {
        const char *value = next_text(key);
        const char *wrong = NULL;
        if (strcmp(key, "test") == 0) {
            option->test = option->test_count++ == 0 ? value : option->test;
        } else if ((wrong = read_setting(option, key, value)) != NULL) {
            (void)snprintf(reason, sizeof(reason), "healthcheck: '%.64s: %.64s' is invalid: %s",
                           key, value, wrong);
            return reason;
        }
    }
    return NULL;
}

static bool is_form(const char *word)
{
    return strcmp(word, "CMD") == 0 || strcmp(word, "CMD-SHELL") == 0;
}

static bool has_test(const struct pack_config *image)
{
    return image->health_test.count > 1 && is_form(image->health_test.text);
}

const char *health_refuse(const struct sq_value *values)
{
    struct option option;
    const char *wrong = read_option(&values[OPTION_HEALTHCHECK], &option);
    if (wrong != NULL || values[OPTION_HEALTHCHECK].number == 0) {
        return wrong;
    }
    if (option.test_count == 0) {
        return values[OPTION_IMAGE].text[0] != '\0'
                   ? NULL
                   : "healthcheck: 'test' is missing; for example, write 'test: [CMD, pg_isready]'";
    }
    /* A single string is a shell command, as in Compose. */
    return strcmp(option.test, "NONE") == 0 || is_form(option.test) == (option.test_count > 1)
               ? NULL
               : "healthcheck: 'test' is invalid; write [CMD, PROGRAM, ARGUMENT...], [CMD-SHELL, "
                 "TEXT] or [NONE]";
}

const char *health_refuse_image(const struct sq_value *values)
{
    const struct pack *image = images_root(values);
    struct option option;
    if (image == NULL || values[OPTION_HEALTHCHECK].number == 0 ||
        read_option(&values[OPTION_HEALTHCHECK], &option) != NULL || option.test_count > 0 ||
        has_test(&image->config)) {
        return NULL;
    }
    return "healthcheck: the group needs a health check, but its image has no HEALTHCHECK; add "
           "'healthcheck: {test: ...}', or let other groups wait for 'started'";
}

/* Returns the argv, or NULL if the node has no check. */
static const char **make_words(struct sq_env *env, const struct option *option,
                               const struct pack_config *image)
{
    const bool is_own = option->test_count > 0;
    const uint32_t count = is_own ? option->test_count : image->health_test.count;
    const char *word = is_own ? option->test : image->health_test.text;
    if (is_own ? strcmp(word, "NONE") == 0 : !has_test(image)) {
        return NULL;
    }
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
        word = is_own ? next_text(next_text(word)) : next_text(word);
        words[used++] = word;
    }
    words[used] = NULL;
    return words;
}

static void complete_values(struct health *health, const struct option *option,
                            const struct pack_config *image)
{
    const int64_t inherited[SETTING_COUNT] = {[INTERVAL] = image->health_interval_ns,
                                              [TIMEOUT] = image->health_timeout_ns,
                                              [START_PERIOD] = image->health_start_period_ns,
                                              [START_INTERVAL] = image->health_start_interval_ns,
                                              [RETRIES] = image->health_retries};
    for (enum setting i = 0; i < SETTING_COUNT; i++) {
        const int64_t least = i == RETRIES ? 1 : NS_PER_MS;
        const int64_t most = i == RETRIES ? RETRIES_MAX : DURATION_NS_MAX;
        const int64_t value = option->values[i] != 0 ? option->values[i] : inherited[i];
        health->values[i] = value < least ? settings[i].initial : value < most ? value : most;
    }
}

/* --------------------------------------------------------------------------------------- checks */

static bool is_in_start_period(const struct health *health, sq_time now_ns)
{
    return health->status == HEALTH_STARTING &&
           now_ns - health->booted_ns < health->values[START_PERIOD];
}

static void schedule(struct process *process)
{
    struct sq_env *env = process->env;
    const struct health *health = process->health;
    const bool is_early = is_in_start_period(health, env->clock->monotonic(env));
    env->clock->start(env, health->values[is_early ? START_INTERVAL : INTERVAL], TIMER_HEALTH);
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

static void on_done(struct process *process, void *context, const struct shell_result *result)
{
    struct health *health = context;
    if (result->failure == NULL) {
        health->failures = 0;
        set_status(process, HEALTH_HEALTHY);
    } else {
        (void)snprintf(health->failure, sizeof(health->failure), "%s",
                       result->has_timed_out ? PHRASE_HEALTH_TIMEOUT : result->failure);
        health->failures += is_in_start_period(health, health->probed_ns) ? 0 : 1;
        if (health->failures >= health->values[RETRIES]) {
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
                                                 .timeout_ns = health->values[TIMEOUT],
                                                 .on_done = on_done,
                                                 .context = health});
}

void health_begin(struct process *process)
{
    static const struct pack_config no_image = {.health_test = {0, ""}};
    struct sq_env *env = process->env;
    const struct pack *pack = images_root(env->options);
    const struct pack_config *image = pack != NULL ? &pack->config : &no_image;
    struct option option;
    const bool is_valid = read_option(&env->options[OPTION_HEALTHCHECK], &option) == NULL;
    SHM_ASSERT(is_valid && process->health == NULL);
    /* A client node has no server, so the check of its image does not apply. */
    const char **words = make_words(env, &option, process->is_client ? &no_image : image);
    if (words == NULL) {
        return;
    }
    struct health *health = env->mem->alloc(env, sizeof(*health));
    *health = (struct health){
        .words = words, .status = HEALTH_STARTING, .booted_ns = env->clock->monotonic(env)};
    complete_values(health, &option, image);
    const int64_t *values = health->values;
    lifecycle_allow(env, values[START_PERIOD] + values[START_INTERVAL] + values[TIMEOUT] +
                             (values[RETRIES] * (values[INTERVAL] + values[TIMEOUT])));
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
