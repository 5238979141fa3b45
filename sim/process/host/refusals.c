/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reports what the node's kernel saw a program do outside the simulation: refused calls and input
 * files. Also reports host errors and failed assertions. */
#include "sim/base/bug.h"
#include "sim/base/secrets.h"
#include "sim/host/env_notes.h"
#include "sim/host/program/log_topic.h"
#include "sim/process/arch/arch.h"
#include "sim/process/host/blame.h"
#include "sim/process/host/net/tcp_ignored.h"
#include "sim/process/host/paths.h"
#include "sim/process/host/process.h"
#include "sim/host/program/dns_zone.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>

/* The names of the instructions are identifiers in stored notes, which differences.c reads. */
#ifdef __aarch64__
#define BREAKPOINT_SIGNAL "SIGILL"
#define QUERY_NAME        "mrs of an identification register"
#define ENTROPY_NAME      "mrs of the counter or of random numbers"
#else
#define BREAKPOINT_SIGNAL "SIGTRAP"
#define QUERY_NAME        "cpuid"
#define ENTROPY_NAME      "rdrand or rdseed"
#endif

static const struct {
    const char *action; /* for the trace: "refused ACTION ARGUMENT" */
    const char *reason; /* for the summary */
    bool is_counted;    /* counted by process.refused, which is part of the digest */
} refusals[REFUSAL_COUNT] = {
    [REFUSAL_CONNECT] = {"to connect to", NULL, true},
    [REFUSAL_PROGRAM] = {"to run the program", "setuid or not for " ARCH_TITLE, true},
    [REFUSAL_WRITE] = {"to write the file", "outside the node's directory", true},
    [REFUSAL_CHANGE] = {"to change", "outside the node's directory", false},
    [REFUSAL_HIDDEN] = {"to read", "this part of /proc or /sys is not simulated", false},
    [REFUSAL_ADDRESS] = {"the call", "invalid address (EFAULT)", false},
    [REFUSAL_UNSUPPORTED] = {"the call", "squall does not simulate this call, so it failed", false},
    [REFUSAL_ENTROPY] =
        {NULL,
         "the file seems to read the CPU's random numbers, and squall cannot replace the "
         "instruction. If the program executes it, runs are not repeatable",
         false},
    [REFUSAL_CPU_QUERY] =
        {NULL,
         "the file seems to ask for the CPU's features, and squall cannot replace the instruction. "
         "If the program executes it, it sees the host's CPU, and runs may differ on other "
         "machines",
         false},
    [REFUSAL_NO_EFFECT] = {"the call", "the call succeeded, but this setting has no effect", false},
    [REFUSAL_DEVICE] = {"the device", NULL, false},
};

/* The node that a host name, or an "ADDRESS:PORT", denotes; SQ_NODE_NONE: there is none. */
static sq_node find_node(const struct sq_env *env, const char *target)
{
    char host[SHM_NAME];
    struct in_addr address;
    struct in6_addr ipv6;
    const bool is_ipv6 = target[0] == '[';
    (void)snprintf(host, sizeof(host), "%.*s", (int)strcspn(target + is_ipv6, is_ipv6 ? "]" : ":"),
                   target + is_ipv6);
    if (is_ipv6 && inet_pton(AF_INET6, host, &ipv6) == 1) {
        shm_address_text(shm_address_ipv4_of(shm_address_from_in6(&ipv6)), host);
    }
    const bool is_numeric = inet_pton(AF_INET, host, &address) == 1;
    for (sq_node node = 0; program_node_name(env, node) != NULL; node++) {
        if (is_numeric ? ntohl(address.s_addr) == shm_address_to_ipv4(shm_node_address(node))
                       : strcmp(host, program_node_name(env, node)) == 0) {
            return node;
        }
    }
    return SQ_NODE_NONE;
}

static void note_unreachable(struct sq_env *env, bool is_lookup, const char *target)
{
    const sq_node node = find_node(env, target);
    const char *model = node != SQ_NODE_NONE ? program_other_model(env, node) : NULL;
    char text[SHM_NAME + 160];
    if (model != NULL) {
        (void)snprintf(text, sizeof(text),
                       "node `%s` has the model `%s`, and programs can reach only programs",
                       program_node_name(env, node), model);
    } else if (!is_lookup) {
        (void)snprintf(text, sizeof(text), "address `%s` is not a node", target);
    } else {
        (void)snprintf(text, sizeof(text), "host `%s` is unknown", target);
    }
    env->trace->note(env, is_lookup ? SQ_NOTE_REFUSED_LOOKUP : SQ_NOTE_REFUSED_CONNECTION, target,
                     text);
}

void note_refused_lookup(struct process *process, const char *name)
{
    struct sq_env *env = process->env;
    log_topic_say(env, LOG_REFUSAL, "refused to look up %s", name);
    env->trace->see(env, SQ_SEE_COUNTER, 1, 0, 0, "process.refused");
    note_unreachable(env, true, name);
}

/* True if "ADDRESS:PORT" has an address that a fault gave out as a wrong DNS answer. */
static bool is_injected(struct sq_env *env, const char *target)
{
    char host[INET_ADDRSTRLEN];
    struct in_addr address;
    (void)snprintf(host, sizeof(host), "%.*s", (int)strcspn(target, ":"), target);
    return inet_pton(AF_INET, host, &address) == 1 &&
           dns_zone_is_random(env, ntohl(address.s_addr));
}

/* Calls that newer runtimes try before older ones, and calls that copy optional metadata. */
static bool is_probe(const char *call, const char *argument)
{
    return strcmp(call, "openat2") == 0 || strncmp(call, "pidfd_", strlen("pidfd_")) == 0 ||
           strstr(call, "xattr") != NULL || strcmp(argument, "CLONE_PIDFD") == 0;
}

/* Programs test whether an optional device exists. */
static bool is_lookup(const char *call)
{
    return strstr(call, "stat") != NULL || strstr(call, "access") != NULL;
}

static void suspect(struct process *process, const struct shm_record_refused *refused,
                    const char *call, const char *argument)
{
    const enum shm_refusal reason = refused->reason;
    const bool is_call = reason == REFUSAL_UNSUPPORTED;
    const bool has_detail = argument[0] != '\0';
    char what[SHM_NAME + 96];
    if (is_call) {
        (void)snprintf(what, sizeof(what), "the call %s%s%s%s", call, has_detail ? " (" : "",
                       argument, has_detail ? ")" : "");
    } else if (reason == REFUSAL_PROGRAM || reason == REFUSAL_WRITE || reason == REFUSAL_CHANGE ||
               reason == REFUSAL_HIDDEN || reason == REFUSAL_DEVICE) {
        (void)snprintf(what, sizeof(what), "%s %s", refusals[reason].action, argument);
    } else {
        return;
    }
    const bool is_optional = reason == REFUSAL_HIDDEN || is_probe(call, argument) ||
                             (reason == REFUSAL_DEVICE && is_lookup(call));
    blame_on_refusal(process, &(struct blame_refusal){.what = what,
                                                      .path = is_call ? NULL : argument,
                                                      .error = refused->error,
                                                      .is_probe = is_optional,
                                                      .pid = refused->pid,
                                                      .group = refused->group,
                                                      .calls = refused->calls});
}

/* The program has run a copy of its code that has a breakpoint of squall. */
static void suspect_copied_breakpoint(struct process *process,
                                      const struct shm_record_refused *refused)
{
    static const char what[] = "to run a copy of code that has its breakpoints (omit --coverage, "
                               "and set a stall's 'pauses: false' or faultMix's 'skip: [races]')";
    blame_on_refusal(process, &(struct blame_refusal){.what = what,
                                                      .path = BREAKPOINT_SIGNAL,
                                                      .pid = refused->pid,
                                                      .group = refused->group,
                                                      .calls = refused->calls});
}

/* Names the file, with N for the number of a process or a thread. */
static void note_hidden_file(struct sq_env *env, const char *call, const char *path)
{
    char subject[SHM_NAME + 64];
    char text[SHM_NAME + 96];
    size_t size = (size_t)snprintf(subject, sizeof(subject), "%s (", call);
    for (const char *at = path; *at != '\0' && size + sizeof("N)") < sizeof(subject); at++) {
        const size_t digits = at > path && at[-1] == '/' ? strspn(at, "0123456789") : 0;
        const bool is_number = digits > 0 && (at[digits] == '/' || at[digits] == '\0');
        subject[size++] = (char)(is_number ? 'N' : *at);
        at += is_number ? digits - 1 : 0;
    }
    memcpy(subject + size, ")", sizeof(")"));
    (void)snprintf(text, sizeof(text), "%s (the first call was for `%s`)",
                   refusals[REFUSAL_HIDDEN].reason, path);
    env->trace->note(env, SQ_NOTE_REFUSED_CALL, subject, text);
}

static void note_unreplaced(struct sq_env *env, const struct shm_record_refused *refused,
                            const char *path)
{
    const bool is_query = refused->reason == REFUSAL_CPU_QUERY;
    char subject[SHM_NAME + 64];
    (void)snprintf(subject, sizeof(subject), "%s in %s", is_query ? QUERY_NAME : ENTROPY_NAME,
                   path);
    if (!is_query || refused->error != 0) {
        env->trace->note(env, SQ_NOTE_REFUSED_CALL, subject, refusals[refused->reason].reason);
    }
}

void note_refusal(struct process *process, const struct shm_record *record, const char *data)
{
    struct sq_env *env = process->env;
    const uint32_t reason = record->refused.reason;
    SHM_ASSERT(reason < REFUSAL_COUNT);
    if (reason == REFUSAL_COPIED_BREAKPOINT) {
        suspect_copied_breakpoint(process, &record->refused);
        return;
    }
    char name[SYSCALL_NAME_SIZE];
    const char *call = syscall_name(record->refused.number, name);
    char argument[SHM_NAME];
    char subject[SHM_NAME + 64];
    char text[SHM_NAME + 96];
    (void)snprintf(argument, sizeof(argument), "%.*s", (int)record->size, data);
    const char *restored = paths_restore(process, argument);
    if (restored != argument) {
        (void)snprintf(argument, sizeof(argument), "%s", restored);
    }
    suspect(process, &record->refused, call, argument);
    if (reason == REFUSAL_DEVICE || (reason == REFUSAL_CONNECT && is_injected(env, argument))) {
        return;
    }
    if (reason == REFUSAL_THREAD_LIMIT) {
        static_assert(SHM_THREADS == 1024 && SHM_PROCESSES == 128, "messages state the limits");
        log_topic_say(env, LOG_REFUSAL, "refused the call %s (too many threads or processes)",
                      call);
        program_reach_thread_limit(env);
        return;
    }
    if (reason == REFUSAL_IGNORED_OPTION) {
        tcp_ignored_report(process, argument);
        return;
    }
    if (reason == REFUSAL_LEAK_CHECK) {
        program_interfere(env, INTERFERENCE_UNCHECKED_LEAKS,
                          "squall cannot run LeakSanitizer, so it has not checked for memory leaks "
                          "in the group");
        return;
    }
    if (reason == REFUSAL_ENTROPY || reason == REFUSAL_CPU_QUERY) {
        note_unreplaced(env, &record->refused, argument);
        return;
    }
    if (reason == REFUSAL_UNSUPPORTED || reason == REFUSAL_ADDRESS || reason == REFUSAL_NO_EFFECT) {
        const bool has_detail = argument[0] != '\0';
        (void)snprintf(subject, sizeof(subject), "%s%s%s%s", call, has_detail ? " (" : "", argument,
                       has_detail ? ")" : "");
        log_topic_say(env, LOG_REFUSAL, "refused %s %s", refusals[reason].action, subject);
        env->trace->note(env, SQ_NOTE_REFUSED_CALL, subject, refusals[reason].reason);
        return;
    }
    log_topic_say(env, LOG_REFUSAL, "refused %s %s", refusals[reason].action, argument);
    if (refusals[reason].is_counted) {
        env->trace->see(env, SQ_SEE_COUNTER, 1, 0, 0, "process.refused");
    }
    if (reason == REFUSAL_CONNECT) {
        note_unreachable(env, false, argument);
    } else if (reason == REFUSAL_HIDDEN && env_has_spare_notes(env, SQ_NOTE_REFUSED_CALL)) {
        note_hidden_file(env, call, argument);
    } else {
        (void)snprintf(subject, sizeof(subject), "%s (%s)", call, refusals[reason].reason);
        (void)snprintf(text, sizeof(text), "refused (the first call was for `%s`)", argument);
        env->trace->note(env, SQ_NOTE_REFUSED_CALL, subject, text);
    }
}

/* Python lists the script's directory once, to look for modules. Only modules count in that
 * listing, or every new log or report next to the script would discard the stored runs. */
void note_command(struct process *process, const char *program, const char *operand)
{
    const char *name = strrchr(program, '/');
    if (process->shm->has_image) { /* its digest covers the program */
        return;
    }
    char directory[PATH_SIZE];
    process->env->trace->input(process->env, SQ_INPUT_FILE,
                               paths_show_input(process, program, directory));
    if (strncmp(name == NULL ? program : name + 1, "python", strlen("python")) != 0 ||
        operand == NULL || operand[0] != '/') {
        return;
    }
    (void)snprintf(directory, sizeof(directory), "%.*s", (int)(strrchr(operand, '/') - operand),
                   operand);
    if (strcmp(directory, process->script_directory) != 0) {
        memcpy(process->script_directory, directory, sizeof(directory));
        process->script_listings = 0;
    }
    process->script_listings++;
}

void note_input(struct process *process, const struct shm_record *record, const char *path)
{
    enum sq_input kind = record->input.is_listed ? SQ_INPUT_LISTING : SQ_INPUT_FILE;
    if (kind == SQ_INPUT_LISTING && process->script_listings > 0 &&
        strcmp(path, process->script_directory) == 0) {
        kind = SQ_INPUT_PYTHON_MODULES;
        process->script_listings--;
    }
    process->env->trace->input(process->env, kind, path);
}

void note_host_error(struct process *process, const char *what, const char *why)
{
    char text[512];
    struct rlimit addresses;
    const bool is_limited = strcmp(why, strerror(ENOMEM)) == 0 &&
                            getrlimit(RLIMIT_AS, &addresses) == 0 &&
                            addresses.rlim_cur != RLIM_INFINITY;
    (void)snprintf(text, sizeof(text), "%s: %s: %s%s", process->env->name, what, why,
                   is_limited
                       ? ". Raise `ulimit -v`, because each node reserves about 0.6 GB of addresses"
                       : "");
    launch_stop(process);
    process->env->trace->host_error(process->env, secrets_mask(text));
    abort();
}

void note_assertion(struct process *process, const struct shm_assertion *failed)
{
    launch_stop(process);
    bug_report("%.63s:%u: assertion `%.100s` failed", failed->file, failed->line,
               failed->condition);
}

void shm_assert_failed(const char *condition, const char *file, uint32_t line)
{
    const struct sq_env *env = sq_env_current();
    struct process *process = env != NULL ? process_of(env) : NULL;
    struct shm_assertion failed = {.line = line};
    if (process == NULL) { /* outside a run, as in unit tests */
        (void)fprintf(stderr, "%s:%u: assertion `%s` failed\n", file, line, condition);
        abort();
    }
    (void)snprintf(failed.file, sizeof(failed.file), "%s", file);
    (void)snprintf(failed.condition, sizeof(failed.condition), "%s", condition);
    note_assertion(process, &failed);
}
