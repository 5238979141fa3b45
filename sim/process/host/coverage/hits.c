/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The worker that creates the file of hits also copies the code, which may exist only on a node. */
#include "sim/process/host/coverage/hits.h"

#include "sim/base/hash.h"
#include "sim/host/program/pauses.h"
#include "sim/process/host/coverage/coverage.h"
#include "sim/process/host/coverage/functions.h"
#include "sim/process/host/stack/modules.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

struct question {
    struct process *process;
    int error;
};

void coverage_hits_begin(struct process *process)
{
    struct shm_coverage *coverage = &process->shm->coverage;
    if (coverage_directory() != NULL && pauses_control_of(process->env) == PAUSES_NO_CONTROL) {
        pauses_on_coverage(process->env);
        (void)snprintf(coverage->directory, sizeof(coverage->directory), "%s/work/",
                       coverage_directory());
    }
}

static bool is_installed(const char *path)
{
    static const char *const patterns[] = {"/lib*", "/bin/*", "/sbin/*", "/usr/*"};
    bool is_one = false;
    for (size_t i = 0; i < sizeof(patterns) / sizeof(patterns[0]); i++) {
        is_one = is_one || text_glob(patterns[i], path);
    }
    return is_one && !text_glob("/usr/local/*", path) && !text_glob("/usr/src/*", path);
}

/* The system's libraries are not the user's code, and neither are tools such as sh and sleep. */
static bool is_wanted(const struct module *module)
{
    return !is_installed(module->path) ||
           (!text_glob("*.so*", strrchr(module->path, '/')) &&
            coverage_functions_are_named(module->data, module->size));
}

/* Returns 0 or an errno. */
static int save(const char *name, const char *suffix, const void *data, size_t size)
{
    char path[SHM_COVERAGE_PATH + 48];
    (void)snprintf(path, sizeof(path), "%s%s", name, suffix);
    FILE *file = fopen(path, "wxe");
    if (file == NULL) {
        return errno;
    }
    const bool is_written = fwrite(data, 1, size, file) == size;
    return fclose(file) == 0 && is_written ? 0 : errno;
}

static int answer_with(struct shm_coverage *coverage, const struct module *module)
{
    char name[SHM_COVERAGE_PATH + 24];
    const uint64_t number = hash_mix(module->identity, hash_text(module->path)) | 1;
    (void)snprintf(name, sizeof(name), "%s%" PRIu64, coverage->directory, number);
    if (access(name, F_OK) != 0 && !is_wanted(module)) {
        return 0;
    }
    coverage->number = number;
    int error = save(name, "", "", 0);
    error = error != 0 ? error : save(name, ".elf", module->data, module->size);
    error = error != 0 ? error : save(name, ".path", module->path, strlen(module->path));
    return error == EEXIST ? 0 : error;
}

static void answer(void *context)
{
    struct question *question = context;
    struct shm *shm = question->process->shm;
    struct threads threads;
    struct vec modules;
    if (!threads_open(&threads, shm, shm->thread[shm->holder].process)) {
        question->error = errno;
        return;
    }
    question->error = modules_list(&modules, question->process, &threads) ? 0 : errno;
    const struct module *module = modules_find(&modules, shm->coverage.header);
    if (module != NULL) {
        question->error = answer_with(&shm->coverage, module);
    }
    modules_release(&modules);
    threads_close(&threads);
}

void coverage_hits_answer(struct process *process)
{
    struct question question = {.process = process};
    process->shm->coverage.number = 0;
    stacks_call_outside(process->env, answer, &question);
    if (question.error != 0) {
        note_host_error(process, "cannot measure the coverage", strerror(question.error));
    }
}
