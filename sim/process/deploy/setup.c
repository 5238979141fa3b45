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
#include "sim/process/host/blame.h"
#include "sim/process/host/requires.h"
#include "sim/process/host/root.h"
#include "sim/process/host/spawn.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>

#define NS_PER_MINUTE INT64_C(60000000000)

const char *setup_refuse(const struct spec_program *options)
{
    return executable_refuse(options, "setup", options->setup);
}

uint64_t setup_hash(const struct spec_program *options, uint64_t hash)
{
    hash = options->setup.count > 0 ? (hash * 3) + executable_hash(options, options->setup) : hash;
    return requires_hash(options, hash);
}

static void on_exit_of_command(struct process *process, void *, int status)
{
    SHM_ASSERT(startup_is_setup(process->env));
    char how[64];
    char text[96];
    if (status == 0) {
        startup_ready(process->env);
        return;
    }
    spawn_describe_status(status, how, sizeof(how));
    (void)snprintf(text, sizeof(text), "setup %s", how);
    ready_fail(process, text, spawn_sign_status(status, how), blame_command(process, 0));
}

static void await_limit(struct sq_env *env, void *)
{
    char phrase[80];
    char text[96];
    env->clock->sleep(env, startup_limit_ns(env));
    (void)snprintf(phrase, sizeof(phrase), PHRASE_SETUP_LATE,
                   (int)(startup_limit_ns(env) / NS_PER_MINUTE));
    (void)snprintf(text, sizeof(text), "setup %s", phrase);
    ready_fail(process_of(env), text, (struct signature_program){.phrase = phrase},
               blame_wait(process_of(env), startup_limit_ns(env)));
}

void setup_start(struct process *process)
{
    struct sq_env *env = process->env;
    const char *const *words = program_options(env)->setup.items;
    SHM_ASSERT(startup_is_setup(env) && words != NULL);
    if (launch_spawn(process,
                     &(struct spawn_options){.words = words, .on_exit = on_exit_of_command}) < 0) {
        note_host_error(process, "cannot start the program", words[0]);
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
        return image == NULL &&
               (env->incarnation == 1 ? !first_boot_install(env) : disk_image_is_blank(env));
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

/* Decides whether a new disk gets the index-th entry of `files`. */
static bool is_initial(struct sq_env *env, uint32_t index)
{
    if (program_options(env)->setup.count == 0) {
        return true;
    }
    const struct spec_entry *file = &program_node_options(env, env->self)->files.items[index];
    const bool varies =
        program_options_vary(env, file->name) || program_options_vary(env, file->text);
    return startup_is_setup(env) ? !varies : varies;
}

/* A file that is due replaces an existing one. Returns 0 or -errno. */
static int install_file(struct sq_env *env, const struct spec_entry *entry, bool is_due,
                        bool is_container)
{
    const char *text = spec_paths_show(program_paths(env), entry->text);
    const struct fs_content file = {.path = entry->name,
                                    .mode = S_IFREG | (is_container ? 0444 : 0600),
                                    .data = text,
                                    .size = strlen(text),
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
    const struct spec_entries files = program_options(env)->files;
    const bool is_new = install_image(process);
    const struct spec_program *written =
        is_new ? program_options_initial(env) : operator_previous_options(env);
    const struct spec_entry *old = written != NULL ? written->files.items : files.items;
    const bool is_container = spec_has_image(program_options(env));
    disk_mount(process);
    const bool has_new_layer = is_container && root_mount(process) && !startup_is_setup(env);
    for (uint32_t i = 0; i < files.count; i++) {
        const char *name = files.items[i].name;
        const bool is_outdated =
            strcmp(name, old[i].name) != 0 || strcmp(files.items[i].text, old[i].text) != 0;
        const bool is_due = is_outdated || has_new_layer || (is_new && is_initial(env, i));
        if (!is_container && (is_outdated || (is_due && startup_image_of(env) != NULL))) {
            disk_image_remove(env, name);
        }
        const int error = install_file(env, &files.items[i], is_due, is_container);
        if (error != 0) {
            char phrase[2 * SHM_NAME];
            char text[sizeof(phrase) + 16];
            (void)snprintf(phrase, sizeof(phrase), PHRASE_NO_FILE, name, strerror(-error));
            (void)snprintf(text, sizeof(text), "files: %s", phrase);
            program_violate(env, text,
                            signature_of_program(&(struct signature_program){.phrase = phrase}));
            return false;
        }
    }
    return true;
}
