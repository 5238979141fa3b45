/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/host/blame.h"

#include "sim/base/units.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"

#include <stdio.h>
#include <sys/wait.h>

#define SUSPECTS_MAX 16
/* A process that gives up only cleans up before it ends. keepalived needs 70 calls for that, and
 * fio 20 ms. One that has reported the refusal may take longer. */
#define CLEANUP_CALLS    100
#define CLEANUP_NS       (200 * NS_PER_MS)
#define NAMED_CLEANUP_NS NS_PER_S
#define NAMING_NS        NS_PER_S /* later output is about something else */
#define LAST_LINES       3
#define RETRIES_MIN      3
#define WHAT_SIZE        160

struct suspect {
    char what[WHAT_SIZE]; /* "": the slot is free */
    char path[SHM_NAME];  /* "": none */
    int error;
    bool is_probe;
    bool is_timeout;
    int32_t pid;
    int32_t group;
    /* The latest refusal, and then the end of the latest process that it has caused. */
    uint32_t calls;
    sq_time at;
    uint32_t tries;   /* of this process, at different times */
    uint32_t namings; /* tries that the output has named */
    uint32_t lines;   /* since the latest of those */
    bool is_named;    /* the latest try */
    bool is_outlived;
    bool has_killed;    /* a process has failed because of it */
    bool is_of_command; /* and that was the whole command */
};

struct blame {
    struct suspect suspects[SUSPECTS_MAX];
};

static uint32_t count_of(const struct process *process)
{
    return process->blame != NULL ? SUSPECTS_MAX : 0;
}

static sq_time age_of(const struct process *process, const struct suspect *suspect)
{
    return program_now(process->env) - suspect->at;
}

/* -------------------------------------------------------------------------------------- events */

static bool counts(const struct suspect *suspect)
{
    return suspect->what[0] != '\0' && (!suspect->is_probe || suspect->namings > 0);
}

/* A runtime's many probes must not displace a better suspect. */
static struct suspect *slot_for(struct blame *blame, const char *what, int32_t group)
{
    struct suspect *least = &blame->suspects[0];
    for (struct suspect *at = blame->suspects; at < blame->suspects + SUSPECTS_MAX; at++) {
        if (at->group == group && strcmp(at->what, what) == 0) {
            return at;
        }
        if (counts(at) != counts(least) ? counts(least) : at->calls < least->calls) {
            least = at;
        }
    }
    *least = (struct suspect){.group = group};
    return least;
}

void blame_on_refusal(struct process *process, const struct blame_refusal *refusal)
{
    char what[WHAT_SIZE];
    (void)snprintf(what, sizeof(what), "%s", refusal->what);
    /* After its start, a program may need a call that it only probed during the start. */
    if (!process->has_been_ready && operator_is_harmless(process->env, what)) {
        return;
    }
    if (process->blame == NULL) {
        process->blame = process->env->mem->alloc(process->env, sizeof(struct blame));
        memset(process->blame, 0, sizeof(struct blame));
    }
    struct suspect *suspect = slot_for(process->blame, what, refusal->group);
    const struct suspect old = *suspect;
    const bool is_retry = old.pid == refusal->pid;
    *suspect = (struct suspect){
        .error = refusal->error,
        .is_probe = refusal->is_probe,
        .is_timeout = refusal->is_timeout,
        .pid = refusal->pid,
        .group = refusal->group,
        .calls = refusal->calls,
        .at = program_now(process->env),
        .tries = is_retry ? old.tries + (age_of(process, &old) > 0 ? 1 : 0) : 1,
        .namings = old.namings,
    };
    memcpy(suspect->what, what, sizeof(what));
    (void)snprintf(suspect->path, sizeof(suspect->path), "%s",
                   refusal->path != NULL ? refusal->path : "");
}

/* A message about a device often has only its name, as in "Watchdog device is not usable". */
static bool names(const char *line, const struct suspect *suspect)
{
    const char *path = suspect->path;
    if (path[0] == '\0') {
        return strcasestr(line, strerrordesc_np(suspect->error)) != NULL ||
               strstr(line, strerrorname_np(suspect->error)) != NULL;
    }
    const bool is_device = strncmp(path, "/dev/", strlen("/dev/")) == 0;
    return strcasestr(line, is_device ? path + strlen("/dev/") : path) != NULL;
}

static bool announces_fallback(const char *line)
{
    static const char *const words[] = {"warn",    "fallback", "falling back", "fall back",
                                        "instead", "ignor",    "continuing"};
    bool is_found = false;
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        is_found = is_found || strcasestr(line, words[i]) != NULL;
    }
    return is_found;
}

void blame_on_line(struct process *process, const char *line)
{
    for (uint32_t i = 0; i < count_of(process); i++) {
        struct suspect *suspect = &process->blame->suspects[i];
        suspect->lines++;
        if (suspect->what[0] != '\0' && !suspect->has_killed &&
            age_of(process, suspect) < NAMING_NS && names(line, suspect)) {
            suspect->namings += suspect->is_named ? 0 : 1;
            suspect->is_named = true;
            suspect->is_outlived = announces_fallback(line);
            suspect->lines = 0;
        }
    }
}

void blame_on_progress(struct process *process)
{
    for (uint32_t i = 0; i < count_of(process); i++) {
        struct suspect *suspect = &process->blame->suspects[i];
        suspect->is_outlived = suspect->is_outlived || !suspect->is_of_command;
    }
}

void blame_on_ready(struct process *process)
{
    for (uint32_t i = 0; !process->has_been_ready && i < count_of(process); i++) {
        const struct suspect *suspect = &process->blame->suspects[i];
        /* A timeout depends on the moment, so the next start need not survive it. */
        if (suspect->what[0] != '\0' && !suspect->is_of_command && !suspect->is_timeout) {
            operator_note_harmless(process->env, suspect->what);
        }
    }
    process->has_been_ready = true;
    blame_on_progress(process);
}

/* The connection may be that of a health check, which says nothing about a process that waits. */
void blame_on_connect(struct process *process)
{
    process->connects++;
    for (uint32_t i = 0; i < count_of(process); i++) {
        struct suspect *suspect = &process->blame->suspects[i];
        suspect->is_outlived = suspect->is_outlived ||
                               (!suspect->is_of_command && age_of(process, suspect) < CLEANUP_NS);
    }
}

/* A script that starts a further program has tolerated the failure of the previous one. */
static bool is_outlived(const struct process *process, const struct suspect *suspect)
{
    bool is_found = suspect->is_outlived;
    for (uint32_t i = 0; shm_has_process(process->shm, i); i++) {
        const struct shm_process *other = &process->shm->process[i];
        is_found = is_found || (other->group == suspect->group && other->exec_calls != 0 &&
                                (int32_t)(other->exec_calls - suspect->calls) > 1);
    }
    return is_found;
}

static bool explains_status(const struct suspect *suspect, int status)
{
    return !suspect->is_timeout || !WIFSIGNALED(status) || WTERMSIG(status) == SIGABRT;
}

/* True if a process that ends now, after the node's `calls`, has only cleaned up. */
static bool explains_end(const struct process *process, const struct suspect *suspect,
                         uint32_t calls)
{
    const sq_time age = age_of(process, suspect);
    const bool is_prompt = suspect->is_named
                               ? age < NAMED_CLEANUP_NS
                               : age < CLEANUP_NS && calls - suspect->calls <= CLEANUP_CALLS;
    return counts(suspect) && !suspect->is_of_command && is_prompt &&
           !is_outlived(process, suspect);
}

void blame_on_end(struct process *process, const struct shm_record_ended *ended)
{
    process->ended = *ended;
    for (uint32_t i = 0; i < count_of(process); i++) {
        struct suspect *suspect = &process->blame->suspects[i];
        if (suspect->pid != ended->pid) {
            continue;
        }
        suspect->has_killed = ended->status != 0 && explains_status(suspect, ended->status) &&
                              explains_end(process, suspect, ended->calls);
        if (suspect->has_killed) {
            suspect->calls = ended->calls;
            suspect->at = program_now(process->env);
        } else {
            suspect->what[0] = '\0';
        }
    }
}

/* ------------------------------------------------------------------------------------ verdicts */

/* Later refusals often follow from the first, as msgsnd(2) does from msgget(2). */
static struct suspect *better(struct suspect *best, struct suspect *other)
{
    return best == NULL || (other->is_named != best->is_named ? other->is_named
                                                              : other->calls < best->calls)
               ? other
               : best;
}

/* A program that has opened connections may have failed for want of a peer. */
static const char *describe(struct process *process, const struct suspect *suspect,
                            bool needs_peers)
{
    static thread_local char text[WHAT_SIZE + 96];
    if (program_accepts_refusals(process->env)) {
        return NULL;
    }
    const char *peer = needs_peers ? program_refused_node(process->env) : NULL;
    if (suspect != NULL) {
        (void)snprintf(text, sizeof(text), "squall refused %s", suspect->what);
    } else if (peer != NULL) {
        (void)snprintf(text, sizeof(text), "squall refused what %.64s needs", peer);
    }
    return suspect != NULL || peer != NULL ? text : NULL;
}

const char *blame_exit(struct process *process)
{
    struct suspect *best = NULL;
    for (uint32_t i = 0; i < count_of(process); i++) {
        struct suspect *suspect = &process->blame->suspects[i];
        if ((suspect->pid == process->shm->main_pid || suspect->has_killed) &&
            explains_status(suspect, process->end_status) &&
            explains_end(process, suspect, (uint32_t)process->shm->calls)) {
            best = better(best, suspect);
        }
    }
    return describe(process, best, process->connects > 0 && WIFEXITED(process->end_status));
}

const char *blame_command(struct process *process, uint32_t connects)
{
    struct suspect *best = NULL;
    for (uint32_t i = 0; i < count_of(process); i++) {
        struct suspect *suspect = &process->blame->suspects[i];
        if (suspect->group != process->ended.pid) {
            continue;
        }
        if (suspect->has_killed && explains_end(process, suspect, process->ended.calls)) {
            best = better(best, suspect);
            suspect->is_of_command = true;
        } else {
            suspect->what[0] = '\0';
        }
    }
    return describe(process, best, process->connects != connects);
}

static bool explains_wait(const struct process *process, const struct suspect *suspect,
                          sq_time waited_ns)
{
    const bool is_recent = age_of(process, suspect) < waited_ns / 2;
    if (!counts(suspect) || suspect->is_of_command) {
        return counts(suspect) && is_recent;
    }
    const bool is_retried =
        suspect->namings >= RETRIES_MIN || (!suspect->is_probe && suspect->tries >= RETRIES_MIN);
    const bool is_last = suspect->has_killed || (suspect->is_named && suspect->lines < LAST_LINES);
    return (is_retried && is_recent) || (is_last && !is_outlived(process, suspect));
}

const char *blame_wait(struct process *process, sq_time waited_ns)
{
    struct suspect *best = NULL;
    for (uint32_t i = 0; i < count_of(process); i++) {
        if (explains_wait(process, &process->blame->suspects[i], waited_ns)) {
            best = better(best, &process->blame->suspects[i]);
        }
    }
    return describe(process, best, process->connects > 0);
}
