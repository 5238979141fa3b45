/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Files that are the same on all nodes are created before the command runs, so it can use, change
 * and remove them. Files with a placeholder that differs between nodes are created on top of the
 * image. A file is written again at a boot if an address or a member in its text has changed. */
#include "sim/process/deploy/setup.h"

#include "sim/host/program/first_boot.h"
#include "sim/host/fs/fs.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/program.h"
#include "sim/host/disk/disk_image.h"
#include "sim/host/program/program_options.h"
#include "sim/host/program/startup.h"
#include "sim/process/deploy/ready.h"
#include "sim/process/host/requires.h"
#include "sim/process/host/root.h"
#include "sim/process/host/spawn.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>

#define NS_PER_MINUTE INT64_C(60000000000)

const char *setup_refuse(const struct sq_value *options)
{
    return executable_refuse(options, "setup", &options[OPTION_SETUP]);
}

uint64_t setup_hash(const struct sq_value *options, uint64_t hash)
{
    const struct sq_value *command = &options[OPTION_SETUP];
    hash = command->number > 0 ? (hash * 3) + executable_hash(options, command) : hash;
    return requires_hash(options, hash);
}

static void on_exit_of_command(struct process *process, void *context, int status)
{
    SHM_ASSERT(startup_is_setup(process->env));
    char how[64];
    char text[96];
    (void)context;
    if (status == 0) {
        startup_ready(process->env);
        return;
    }
    spawn_describe_status(status, how, sizeof(how));
    (void)snprintf(text, sizeof(text), "setup %s", how);
    ready_fail(process, text, spawn_sign_status(status, how));
}

static void await_limit(struct sq_env *env, void *unused)
{
    char phrase[80];
    char text[96];
    (void)unused;
    env->clock->sleep(env, startup_limit_ns(env));
    (void)snprintf(phrase, sizeof(phrase), PHRASE_SETUP_LATE,
                   (int)(startup_limit_ns(env) / NS_PER_MINUTE));
    (void)snprintf(text, sizeof(text), "setup %s", phrase);
    ready_fail(process_of(env), text, (struct signature_program){.phrase = phrase});
}

void setup_start(struct process *process)
{
    struct sq_env *env = process->env;
    const struct sq_value *command = &env->options[OPTION_SETUP];
    SHM_ASSERT(startup_is_setup(env) && command->number > 0);
    const char **words = env->mem->alloc(env, ((size_t)command->number + 1) * sizeof(*words));
    const char *word = command->text;
    for (int64_t i = 0; i < command->number; i++, word = next_text(word)) {
        words[i] = word;
    }
    words[command->number] = NULL;
    if (launch_spawn(process,
                     &(struct spawn_options){.words = words, .on_exit = on_exit_of_command}) < 0) {
        note_host_error(process, "cannot start the program", command->text);
    }
    env->fiber->spawn(env, await_limit, NULL);
}

/* Fills a new or wiped disk from the group's image, before it is mounted. Returns true if the
 * option `files` applies to this boot. If the command has failed or its image does not fit, it ends
 * the run and does not return. */
static bool install_image(struct process *process)
{
    struct sq_env *env = process->env;
    const struct startup_image *image = startup_image_of(env);
    if (image == NULL || !disk_image_is_blank(env)) {
        return image == NULL && env->incarnation == 1 && !first_boot_install(env);
    }
    if (image->failure == NULL && disk_image_install(env, image->data, image->size)) {
        return true;
    }
    if (image->failure != NULL) {
        startup_fail(env, image->failure, image->signature);
    } else {
        startup_fail(
            env, "the " PHRASE_SETUP_TOO_BIG,
            signature_of_program(&(struct signature_program){.phrase = PHRASE_SETUP_TOO_BIG}));
    }
    for (;;) {
        env->fiber->park(env);
    }
}

/* Decides whether a new disk gets the file whose name is the index-th string of `files`. */
static bool is_initial(struct sq_env *env, int64_t index)
{
    if (env->options[OPTION_SETUP].number == 0) {
        return true;
    }
    const bool varies = program_options_vary(env, OPTION_FILES, index) ||
                        program_options_vary(env, OPTION_FILES, index + 1);
    return startup_is_setup(env) ? !varies : varies;
}

/* A file that is due replaces an existing one. Returns 0 or -errno. */
static int install_file(struct sq_env *env, const char *name, bool is_due, bool is_container)
{
    const char *content = next_text(name);
    const struct fs_content file = {.path = name,
                                    .mode = S_IFREG | (is_container ? 0444 : 0600),
                                    .data = content,
                                    .size = strlen(content),
                                    .replaces = is_container && is_due};
    if (is_due) {
        return fs_install(env, &file);
    }
    /* It may be in a tmpfs, which is empty at each start. */
    const int error = is_container && !startup_is_setup(env) ? fs_install(env, &file) : 0;
    return error == -EEXIST ? 0 : error;
}

bool setup_disk(struct process *process)
{
    struct sq_env *env = process->env;
    const struct sq_value *files = &env->options[OPTION_FILES];
    const char *name = files->text;
    const bool is_new = install_image(process);
    const struct sq_value *written =
        is_new ? program_options_initial(env) : operator_previous_options(env);
    const char *old_name = written != NULL ? written[OPTION_FILES].text : name;
    const bool is_container = env->options[OPTION_IMAGE].text[0] != '\0';
    disk_mount(process);
    const bool has_new_layer = is_container && root_mount(process) && !startup_is_setup(env);
    for (int64_t i = 0; i < files->number; i += 2, old_name = next_text(next_text(old_name))) {
        const char *content = next_text(name);
        const bool is_outdated =
            strcmp(name, old_name) != 0 || strcmp(content, next_text(old_name)) != 0;
        const bool is_due = is_outdated || has_new_layer || (is_new && is_initial(env, i));
        if (!is_container && (is_outdated || (is_due && startup_image_of(env) != NULL))) {
            disk_image_remove(env, name);
        }
        const int error = install_file(env, name, is_due, is_container);
        if (error != 0) {
            char phrase[2 * SHM_NAME];
            char text[sizeof(phrase) + 16];
            (void)snprintf(phrase, sizeof(phrase), PHRASE_NO_FILE, name, strerror(-error));
            (void)snprintf(text, sizeof(text), "files: %s", phrase);
            program_violate(env, text,
                            signature_of_program(&(struct signature_program){.phrase = phrase}));
            return false;
        }
        name = content + strlen(content) + 1;
    }
    return true;
}
