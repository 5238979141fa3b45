/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The search uses the node's file system, so it also finds commands in mounts and behind links. */
#include "sim/process/deploy/test_commands.h"
#include "sim/process/deploy/shell.h"
#include "sim/process/host/memory.h"
#include "sim/process/host/spawn.h"
#include "sim/host/fs/fs.h"
#include "sim/host/program/program.h"
#include "sim/host/program/templates.h"
#include "sim/spec/templates.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>

#define LISTING_SIZE 4096

static void print_event(struct process *process, const struct template_job *job, const char *event)
{
    char line[512];
    (void)snprintf(line, sizeof(line), "[%.300s] %.200s", job->name, event);
    program_print(process->env, line);
}

static void on_done(struct process *process, void *context, const struct shell_result *result)
{
    struct template_job *job = context;
    struct template_result end = {TEMPLATE_FAILED, result->ending, result->tail, result->error};
    if (result->failure == NULL) {
        end.end = TEMPLATE_SUCCEEDED;
    } else if (result->is_unstarted) {
        end = (struct template_result){TEMPLATE_UNSTARTED, result->failure, "", ""};
    } else if (memory_explains_exit(process, result->status)) {
        end.end = TEMPLATE_INTERRUPTED;
    } else if (result->excuse != NULL) {
        end = (struct template_result){TEMPLATE_UNSTARTED, result->excuse, "", ""};
    }
    job->pid = 0;
    print_event(process, job, result->failure == NULL ? "succeeded" : end.ending);
    templates_job_done(process->env, job, &end);
}

static void start_command(struct sq_env *env, void *argument)
{
    struct process *process = process_of(env);
    struct template_job *job = argument;
    const char *const words[] = {job->path, NULL};
    print_event(process, job, "started");
    job->pid = shell_start(process, &(struct shell_options){.words = words,
                                                            .timeout_ns = SHELL_NO_TIMEOUT,
                                                            .label = job->name,
                                                            .on_done = on_done,
                                                            .context = job});
    run_until_idle(process);
}

static void kill_command(struct sq_env *env, void *argument)
{
    struct process *process = process_of(env);
    const struct template_job *job = argument;
    if (job->pid > 0) {
        launch_signal(process, job->pid, SIGKILL); /* it may have left its group */
        launch_signal(process, -job->pid, SIGKILL);
        run_until_idle(process);
    }
}

/* Follows links. 0: there is no such file. */
static uint32_t mode_of(struct sq_env *env, const char *path)
{
    struct stat status;
    char rest[FS_PATH_SIZE];
    const struct fs_call call = {.op = FS_STAT, .path = path, .data = &status, .rest = rest};
    return fs_call(env, &call) == 0 ? status.st_mode : 0;
}

typedef void entry_visitor(struct sq_env *env, const char *directory, const char *name);

static void visit_entries(struct sq_env *env, const char *path, entry_visitor *visit)
{
    alignas(struct dirent64) char listing[LISTING_SIZE];
    char rest[FS_PATH_SIZE];
    if (!S_ISDIR(mode_of(env, path))) {
        return;
    }
    const int64_t file = fs_call(
        env,
        &(struct fs_call){
            .op = FS_OPEN, .path = path, .flags = O_DIRECTORY, .rest = rest, .is_immediate = true});
    SHM_ASSERT(file >= 0); /* the caller is root, and no fault is active */
    const struct fs_call list = {
        .op = FS_LIST, .file = (uint32_t)file, .data = listing, .size = sizeof(listing)};
    for (int64_t size = fs_call(env, &list); size > 0; size = fs_call(env, &list)) {
        for (int64_t at = 0; at < size; at += ((const struct dirent64 *)&listing[at])->d_reclen) {
            const char *name = &listing[at + (int64_t)offsetof(struct dirent64, d_name)];
            if (name[0] != '.') {
                visit(env, path, name);
            }
        }
    }
    fs_call(env, &(struct fs_call){.op = FS_CLOSE, .file = (uint32_t)file});
}

static void visit_file(struct sq_env *env, const char *directory, const char *name)
{
    static const struct template_ops ops = {start_command, kill_command};
    char path[FS_PATH_SIZE];
    (void)snprintf(path, sizeof(path), "%s/%s", directory, name);
    const uint32_t mode = mode_of(env, path);
    if (!S_ISDIR(mode)) {
        templates_add(env,
                      &(struct template_file){.template_name = strrchr(directory, '/') + 1,
                                              .name = name,
                                              .is_executable = S_ISREG(mode) && (mode & 0111) != 0,
                                              .ops = &ops});
    }
}

static void visit_template(struct sq_env *env, const char *directory, const char *name)
{
    char path[FS_PATH_SIZE];
    (void)snprintf(path, sizeof(path), "%s/%s", directory, name);
    visit_entries(env, path, visit_file);
}

void test_commands_find(struct process *process)
{
    struct sq_env *env = process->env;
    if (spec_has_image(program_options(env)) && templates_are_wanted(env)) {
        visit_entries(env, SPEC_TEMPLATES_DIRECTORY, visit_template);
    }
}
