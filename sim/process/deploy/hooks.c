/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/deploy/hooks.h"

#include "sim/base/units.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/startup.h"
#include "sim/process/deploy/shell.h"
#include "sim/process/shm/shm_container.h"

#include <stdio.h>

/* Docker needs about this long to start a hook, and the entrypoint runs meanwhile. */
#define DELAY_NS (100 * NS_PER_MS)

/* The entries NAME.SUFFIX become variables of the hook's process. */
static const struct {
    const char *suffix;
    const char *prefix; /* of the variable */
} settings[] = {{".environment", ""},
                {".user", CONTAINER_EXEC_USER},
                {".workingDirectory", CONTAINER_EXEC_DIRECTORY}};
#define SETTING_COUNT (sizeof(settings) / sizeof(settings[0]))

struct hooks {
    const char *option;
    struct spec_entries entries;
    uint32_t next;    /* entry */
    const char *name; /* of the running hook */
    void (*then)(struct process *process);
};

/* The index in `settings`; SETTING_COUNT: the entry is no setting of the hook `name`. */
static size_t setting_of(const struct spec_entry *entry, const char *name)
{
    const size_t length = strlen(name);
    size_t index = strncmp(entry->name, name, length) == 0 ? 0 : SETTING_COUNT;
    while (index < SETTING_COUNT && strcmp(entry->name + length, settings[index].suffix) != 0) {
        index++;
    }
    return index;
}

static bool is_word(const struct spec_entry *entry)
{
    return strchr(entry->name, '.') == NULL;
}

/* ---------------------------------------------------------------------------------- validation */

static const char *check_setting(const struct spec_entry *entry, struct spec_entries entries,
                                 bool has_image)
{
    size_t index = SETTING_COUNT;
    for (uint32_t i = 0; i < entries.count && index == SETTING_COUNT; i++) {
        index = is_word(&entries.items[i]) ? setting_of(entry, entries.items[i].name) : index;
    }
    if (index == SETTING_COUNT) {
        return "is neither a hook's name, nor such a name followed by '.user', "
               "'.workingDirectory' or '.environment'";
    }
    if (settings[index].prefix[0] == '\0') {
        return strchr(entry->text, '=') == NULL ? "needs the form VARIABLE=VALUE" : NULL;
    }
    if (!has_image) {
        return "applies only to a container. Set 'image', or remove it";
    }
    return strlen(entry->text) >= CONTAINER_NAME_SIZE ? "must have fewer than 256 bytes" : NULL;
}

static const char *check_hooks(const char *option, struct spec_entries entries, bool has_image)
{
    static char reason[256];
    for (uint32_t i = 0; i < entries.count; i++) {
        const struct spec_entry *entry = &entries.items[i];
        const char *wrong = is_word(entry) ? NULL : check_setting(entry, entries, has_image);
        if (wrong != NULL) {
            (void)snprintf(reason, sizeof(reason), "%s: '%.64s' %s", option, entry->name, wrong);
            return reason;
        }
    }
    return NULL;
}

const char *hooks_check_options(const struct spec_program *options)
{
    if (options->pod[0] != '\0') { /* the scenario's parser checks the kubelet's hooks */
        return NULL;
    }
    const char *wrong = check_hooks("postStart", options->post_start, spec_has_image(options));
    return wrong != NULL ? wrong
                         : check_hooks("preStop", options->pre_stop, spec_has_image(options));
}

/* ------------------------------------------------------------------------------------- running */

static void report(struct process *process, const struct hooks *hooks,
                   const struct shell_result *result)
{
    struct sq_env *env = process->env;
    char phrase[256];
    char text[512];
    (void)snprintf(phrase, sizeof(phrase), "%s hook %.200s", hooks->option,
                   result->is_unstarted ? "could not start" : result->ending);
    (void)snprintf(text, sizeof(text), "the %s hook '%.64s' of %.64s %.300s", hooks->option,
                   hooks->name, env->name, result->failure);
    const struct signature signature =
        result->excuse != NULL
            ? program_sign_refusal("failed in a hook", result->excuse)
            : signature_of_program(&(struct signature_program){.phrase = phrase});
    (startup_awaits(env) ? startup_fail : program_violate)(env, text, signature);
}

static void run_next(struct process *process, struct hooks *hooks);

static void on_done(struct process *process, void *context, const struct shell_result *result)
{
    struct hooks *hooks = context;
    if (result->failure != NULL) {
        report(process, hooks, result);
        hooks->next = hooks->entries.count;
    }
    run_next(process, hooks);
}

/* Returns a list up to a NULL, which is allocated together with its texts. */
static const char **variables_of(struct sq_env *env, const struct hooks *hooks)
{
    const struct spec_entries entries = hooks->entries;
    size_t size = (entries.count + 1) * sizeof(char *);
    for (uint32_t i = 0; i < entries.count; i++) {
        size += sizeof(CONTAINER_EXEC_DIRECTORY) + strlen(entries.items[i].text);
    }
    const char **variables = env->mem->alloc(env, size);
    char *end = (char *)(variables + entries.count + 1);
    uint32_t count = 0;
    for (uint32_t i = 0; i < entries.count; i++) {
        const size_t index = setting_of(&entries.items[i], hooks->name);
        if (index < SETTING_COUNT) {
            variables[count++] = end;
            end = stpcpy(stpcpy(end, settings[index].prefix), entries.items[i].text) + 1;
        }
    }
    variables[count] = NULL;
    return variables;
}

/* `hooks` may be freed when this returns. */
static void run_next(struct process *process, struct hooks *hooks)
{
    struct sq_env *env = process->env;
    const struct spec_entries entries = hooks->entries;
    while (hooks->next < entries.count && !is_word(&entries.items[hooks->next])) {
        hooks->next++;
    }
    if (hooks->next == entries.count) {
        hooks->then(process);
        env->mem->free(env, hooks);
        return;
    }
    const char **words = env->mem->alloc(env, (entries.count + 1) * sizeof(*words));
    uint32_t count = 0;
    hooks->name = entries.items[hooks->next].name;
    while (hooks->next < entries.count &&
           strcmp(entries.items[hooks->next].name, hooks->name) == 0) {
        words[count++] = entries.items[hooks->next++].text;
    }
    words[count] = NULL;
    const char **variables = variables_of(env, hooks);
    shell_start(process, &(struct shell_options){.words = words,
                                                 .timeout_ns = lifecycle_ready_timeout_ns(env),
                                                 .label = hooks->option,
                                                 .variables = variables,
                                                 .on_done = on_done,
                                                 .context = hooks});
    env->mem->free(env, variables);
    env->mem->free(env, words);
}

static void run_all(struct process *process, struct hooks wanted)
{
    struct hooks *hooks = process->env->mem->alloc(process->env, sizeof(*hooks));
    *hooks = wanted;
    run_next(process, hooks);
}

static void end_post_start(struct process *process)
{
    lifecycle_on_hooks_done(process->env);
}

static void begin_post_start(struct sq_env *env, void *)
{
    run_all(process_of(env), (struct hooks){.option = "postStart",
                                            .entries = program_options(env)->post_start,
                                            .then = end_post_start});
    run_until_idle(process_of(env));
}

static void delay_post_start(struct sq_env *env, void *)
{
    env->clock->sleep(env, DELAY_NS);
    env->fiber->post(env, begin_post_start, NULL);
}

void hooks_after_start(struct process *process)
{
    if (lifecycle_owes_hooks(process->env)) {
        process->env->fiber->spawn(process->env, delay_post_start, NULL);
    }
}

void hooks_before_stop(struct process *process, void (*then)(struct process *process))
{
    const struct spec_entries entries = program_options(process->env)->pre_stop;
    if (!operator_has_stop_hooks(process->env)) {
        then(process);
    } else {
        run_all(process, (struct hooks){.option = "preStop", .entries = entries, .then = then});
    }
}
