/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * `protocol: client`: the node runs copies of the user's client, which perform the operations of
 * the loads with a real driver. A copy reads a request from stdin and writes a response to stdout,
 * each as one line of JSON (client_operations.c). The copies start at the first request, or
 * before time 0 with the option `initialCopies`.
 *
 * A copy stays busy until it responds, exits or exceeds `stuckTimeout`, even if its caller has
 * given up. A response therefore always belongs to the copy's last request. Without that option,
 * squall kills a hung copy only for its final reads, because nothing would do so in production.
 *
 * Unless the scenario sets `copies`, a request of a load that finds all copies busy starts another.
 * Otherwise it waits for a free copy during the first half of its caller's timeout. After that it
 * is rejected, early enough for the caller to learn that it had no effect. That is interference,
 * except for squall's own requests, which are repeated.
 *
 * A free copy restarts when an address or a member in its command line or environment has changed,
 * as after a rollout of new configuration. A pinned copy does not, because it would lose state that
 * the checks rely on. */
#include "sim/host/program/program.h"
#include "sim/process/host/blame.h"
#include "sim/process/protocol/client_operations.h"
#include "sim/base/json.h"
#include "sim/process/protocol/protocol.h"
#include "sim/process/deploy/log.h"
#include "sim/process/host/spawn.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/program_options.h"
#include "sim/host/program/startup.h"
#include "sim/host/program/services.h"
#include "sim/spec/check_kind.h"

#include <signal.h>
#include <stdio.h>

#define TIMER_CLIENT   (TIMER_PROGRAM + 1)
#define NEVER          INT64_MAX
#define MILLISECOND    INT64_C(1000000)
#define FLUSH_TEST_NS  (2000 * MILLISECOND) /* the latest start of test_flush after a request */
#define PREPARE_NS     (500 * MILLISECOND)  /* time 0 waits no longer for the initial copies */
#define FINAL_STUCK_NS (30000 * MILLISECOND)
#define START_ATTEMPTS 3 /* of a copy, while no copy has ever responded */
#define LINE_MAX_SIZE  (1U << 24)
#define SHOWN          120 /* bytes of a line in a message */
#define STDERR_HEAD    80  /* bytes of stderr in a message */
#define STDERR_TAIL    200
#define ERROR_KINDS    12 /* that the summary lists separately */
#define ERROR_SIZE     96
#define COPIES_FIRST   4 /* without the option `copies` */
#define COPIES_MAX     64
#define RECENT_COUNT   1024 /* requests whose duplicates are recognized */

/* A request that waits for a copy or for its response. */
struct job {
    struct job *next;
    uint64_t id;
    struct sq_reply_to reply_to;
    sq_time deadline; /* of the caller */
    sq_time start_by;
    bool is_own;   /* program_is_own_request */
    bool is_noted; /* as interference, or it needs no note */
    struct client_request request;
};

enum copy_state {
    COPY_DOWN,   /* due: its start */
    COPY_FREE,   /* it may still be starting */
    COPY_BUSY,   /* due: its stuckTimeout */
    COPY_KILLED, /* its output is ignored */
};

struct copy {
    enum copy_state state;
    uint32_t number; /* from 1 */
    int32_t pid;
    uint32_t exits;      /* since its last response */
    uint32_t late_exits; /* those of them that followed the end of the faults */
    sq_time due;
    sq_time busy_since;
    const struct spec_program *options; /* with which it started */
    bool is_pinned;                     /* it has served a watch, a lease or a checked session */
    bool has_input;                     /* stdin is open */
    struct job *job;                    /* COPY_BUSY */
    char *line;                         /* the incomplete line on stdout */
    size_t line_size;
    size_t line_capacity;
    char errors[STDERR_HEAD + STDERR_TAIL + 1]; /* the start and the end of stderr */
    uint64_t error_size;                        /* all bytes on stderr since its last response */
};

struct client {
    struct job *first; /* waiting, oldest first */
    struct job **end;
    uint64_t last_id;
    bool needs_sessions;
    bool has_responded;
    bool is_testing_flush;
    sq_time started_at;
    sq_time flush_test_at; /* 0: not scheduled yet */
    sq_timer timer;
    sq_time timer_at;
    struct client_results results;
    uint32_t error_count;
    char errors[ERROR_KINDS][ERROR_SIZE];
    struct sq_reply_to recent[RECENT_COUNT]; /* by ID */
    uint32_t turn;                           /* the search for a free copy starts here */
    uint32_t pin_count;                      /* the first copies, which serve pinned requests */
    uint32_t copy_count_max;
    uint32_t copy_count;
    struct copy copies[];
};

static struct client *client_of(const struct process *process)
{
    return process->protocol_state;
}

static sq_time now_of(struct process *process)
{
    return process->env->clock->monotonic(process->env);
}

static void finish(struct process *process, struct job *job, enum sq_status status)
{
    struct sq_env *env = process->env;
    const struct client_results *results = &client_of(process)->results;
    SHM_ASSERT(status != SQ_OK || results->count > 0);
    env->call->reply(env, job->reply_to, status, SQ_NODE_NONE, results->words,
                     status == SQ_OK ? results->count * sizeof(uint64_t) : 0);
    env->mem->free(env, job);
}

static void kill_copy(struct process *process, struct copy *copy)
{
    SHM_ASSERT(copy->pid > 0);
    copy->state = COPY_KILLED;
    launch_signal(process, -copy->pid, SIGKILL);
    launch_signal(process, copy->pid, SIGKILL); /* it may have left its process group */
}

/* ------------------------------------------------------------------------------------ messages */

/* Replaces control characters, and a multibyte character that was cut, in a text for a message. */
static void make_printable(char *text)
{
    for (unsigned char *at = (unsigned char *)text; *at != '\0';) {
        const uint32_t size = *at >= 0xf0 ? 4 : *at >= 0xe0 ? 3 : *at >= 0xc2 ? 2 : 1;
        uint32_t found = 1;
        while (found < size && (at[found] & 0xc0) == 0x80) {
            found++;
        }
        if (found < size || (size == 1 && (*at < ' ' || *at > '~'))) {
            *at = *at == '\n' || *at == '\t' || *at == '\r' ? ' ' : '?';
            found = 1;
        }
        at += found;
    }
}

/* Ends the node with a violation of process.replies. */
static void reject_line(struct process *process, const struct copy *copy, const char *reason)
{
    SHM_ASSERT(copy->line != NULL);
    const char *request = "none";
    char text[640];
    if (copy->job != NULL) {
        request = client_request_write(process->env, &copy->job->request, copy->job->id);
    }
    (void)snprintf(text, sizeof(text), "the client on %s wrote `%.*s%s`: %s. Request: %.*s%s",
                   process->env->name, SHOWN, copy->line, copy->line_size > SHOWN ? "..." : "",
                   reason, SHOWN, request, strlen(request) > SHOWN ? "..." : "");
    make_printable(text);
    process->env->fiber->fail(process->env, SPEC_REPLIES_CHECK, text);
}

static void describe_stderr(const struct copy *copy, char *text, size_t room)
{
    const bool is_cut = copy->error_size >= sizeof(copy->errors);
    int size = (int)(is_cut ? sizeof(copy->errors) - 1 : copy->error_size);
    while (size > 0 && copy->errors[size - 1] == '\n') {
        size--;
    }
    const int head = size < STDERR_HEAD ? size : STDERR_HEAD;
    (void)snprintf(text, room, "%s%.*s%s%.*s", size == 0 ? PHRASE_NO_STDERR : PHRASE_STDERR, head,
                   copy->errors, is_cut ? " ... " : "", size - head, copy->errors + head);
    make_printable(text);
}

/* Counts an error in the summary. Texts that differ only in numbers after their first word are one
 * kind, because drivers put addresses and IDs there. */
static void note_error(struct process *process, const char *error, const char *text)
{
    struct client *client = client_of(process);
    SHM_ASSERT(client->error_count <= ERROR_KINDS);
    char kind[ERROR_SIZE];
    size_t size = 0;
    for (const char *at = error; *at != '\0' && size + 1 < sizeof(kind);) {
        const size_t digits = memchr(kind, ' ', size) != NULL ? strspn(at, "0123456789") : 0;
        kind[size++] = *(digits > 0 ? "N" : at);
        at += digits > 0 ? digits : 1;
    }
    kind[size] = '\0';
    make_printable(kind);
    uint32_t index = 0;
    while (index < client->error_count && strcmp(client->errors[index], kind) != 0) {
        index++;
    }
    if (index == client->error_count && index < ERROR_KINDS) {
        memcpy(client->errors[client->error_count++], kind, sizeof(kind));
    }
    process->env->trace->note(process->env, SQ_NOTE_SERVER_ERROR,
                              index < ERROR_KINDS ? kind : "(others)", text);
}

/* ----------------------------------------------------------------------------------- responses */

/* An error that is the name of a status selects it, if that agrees with the type. */
static enum sq_status status_of(bool is_definite, const char *error)
{
#define ROW(status, number, name, definite)                                                        \
    if ((status) != SQ_OK && (definite) == is_definite && json_is(error, name)) {                  \
        return status;                                                                             \
    }
    SQ_STATUS_MAP(ROW)
#undef ROW
    return is_definite ? SQ_E_UNAVAILABLE : SQ_E_CRASH;
}

static enum sq_status read_failure(struct process *process, const struct copy *copy,
                                   bool is_definite)
{
    SHM_ASSERT(copy->state == COPY_BUSY && copy->job != NULL);
    const struct client_request *request = &copy->job->request;
    const char *error = json_find(copy->line, "error");
    const char *type = is_definite ? "fail" : "info";
    const enum sq_status status = status_of(is_definite, error);
    char shown[2 * SHOWN] = "";
    char text[3 * SHOWN];
    if (status == SQ_E_PRECONDITION && !request->is_plain) {
        return status;
    }
    if (error != NULL && *error != 'n') {
        json_display(error, shown, sizeof(shown));
    }
    if (shown[0] != '\0') {
        (void)snprintf(text, sizeof(text),
                       "the client returned `type: %s` with an error such as `%s`", type, shown);
    } else if (is_definite && request->steps[0].kind == SQ_STEP_COMPARE) {
        (void)snprintf(shown, sizeof(shown), "cas");
        (void)snprintf(text, sizeof(text),
                       "a cas failed without an error text, which counts as an error (for a "
                       "mismatch, add \"error\":\"precondition-failed\")");
    } else {
        (void)snprintf(shown, sizeof(shown), "%s", type);
        (void)snprintf(text, sizeof(text), "the client reported %s without an error text", type);
    }
    make_printable(text);
    note_error(process, shown, text);
    return status == SQ_E_PRECONDITION ? SQ_E_ABORT : status;
}

/* Returns NULL, or what is wrong with the line apart from its value. */
static const char *check_line(const struct client *client, const struct copy *copy)
{
    SHM_ASSERT((copy->job != NULL) == (copy->state == COPY_BUSY));
    const char *line = copy->line + strspn(copy->line, " \t");
    const char *type = json_find(line, "type");
    uint64_t id = 0;
    if (strlen(copy->line) != copy->line_size || *line != '{' || !json_is_valid(line)) {
        return "this is not a JSON object on one line. Write all other output to stderr";
    }
    if (client->is_testing_flush) {
        return "this response came only when stdin was closed. Flush stdout after each line";
    }
    if (copy->job == NULL) {
        return "no request awaits a response. Write all other output to stderr";
    }
    if (!json_integer(json_find(line, "id"), &id) || id != copy->job->id) {
        return "\"id\" must be that of the request";
    }
    return json_is(type, "ok") || json_is(type, "fail") || json_is(type, "info")
               ? NULL
               : "\"type\" must be \"ok\", \"fail\" or \"info\"";
}

static void read_line(struct process *process, struct copy *copy)
{
    struct client *client = client_of(process);
    struct job *job = copy->job;
    const char *type = json_find(copy->line, "type");
    const char *wrong = check_line(client, copy);
    if (wrong == NULL && json_is(type, "ok")) {
        wrong = client_response_read(&job->request, copy->line, &client->results);
    }
    if (wrong != NULL) {
        reject_line(process, copy, wrong);
        return;
    }
    SHM_ASSERT(job != NULL);
    const enum sq_status status =
        json_is(type, "ok") ? SQ_OK : read_failure(process, copy, json_is(type, "fail"));
    process->env->trace->always(process->env, true, SPEC_REPLIES_CHECK, NULL);
    process->env->trace->log(process->env, "copy %u responds %.200s", copy->number, copy->line);
    client->has_responded = true;
    copy->state = COPY_FREE;
    copy->job = NULL;
    copy->exits = copy->late_exits = 0;
    services_on_client_response(process->env);
    copy->error_size = 0;
    finish(process, job, status);
    if (!copy->has_input) { /* test_flush has closed it */
        kill_copy(process, copy);
    }
}

/* ---------------------------------------------------------------------------------- the queue */

/* Requests with the same pin go to the same copy; 0: any copy will do. */
static uint64_t pin_of(const struct client *client, const struct client_request *request)
{
    return request->pin != 0 ? request->pin : client->needs_sessions ? request->session : 0;
}

static bool entries_differ(struct spec_entries one, struct spec_entries other)
{
    bool differs = false;
    for (uint32_t i = 0; i < one.count; i++) {
        differs = differs || strcmp(one.items[i].name, other.items[i].name) != 0 ||
                  strcmp(one.items[i].text, other.items[i].text) != 0;
    }
    return differs;
}

/* Both are expansions of the same options, so their lists have the same lengths. */
static bool is_outdated(const struct copy *copy, const struct spec_program *options)
{
    const struct spec_program *old = copy->options;
    if (old == options) {
        return false;
    }
    SHM_ASSERT(old->command.count == options->command.count);
    bool differs = entries_differ(old->arguments, options->arguments) ||
                   entries_differ(old->environment, options->environment);
    for (uint32_t i = 0; i < old->command.count; i++) {
        differs = differs || strcmp(old->command.items[i], options->command.items[i]) != 0;
    }
    return differs;
}

static void kill_outdated_copies(struct process *process)
{
    struct client *client = client_of(process);
    for (uint32_t i = 0; i < client->copy_count; i++) {
        struct copy *copy = &client->copies[i];
        if (copy->state == COPY_FREE && !copy->is_pinned &&
            is_outdated(copy, program_options(process->env))) {
            process->env->trace->log(process->env, "copy %u restarts with the new servers",
                                     copy->number);
            kill_copy(process, copy);
        }
    }
}

/* Copies take turns, so that every driver has a share of the operations. */
static struct copy *choose_copy(struct client *client, const struct client_request *request)
{
    SHM_ASSERT(client->pin_count > 0 && client->copy_count >= client->pin_count);
    const uint64_t pin = pin_of(client, request);
    for (uint32_t i = 0; i < (pin != 0 ? 1 : client->copy_count); i++) {
        const uint32_t index = pin != 0 ? (uint32_t)(pin % client->pin_count)
                                        : (client->turn + i) % client->copy_count;
        if (client->copies[index].state == COPY_FREE) {
            client->turn = index + 1;
            return &client->copies[index];
        }
    }
    return NULL;
}

/* A client that cannot create a thread or a process would fail for squall's sake. A quarter of each
 * table stays free, because the newest copies may still be starting. */
static bool has_room_for_copy(const struct process *process)
{
    const struct shm *shm = process->shm;
    const uint32_t copies = client_of(process)->copy_count;
    uint32_t processes = 0;
    uint32_t threads = 0;
    for (uint32_t i = 0; shm_has_process(shm, i); i++) {
        processes += shm->process[i].state != PROCESS_FREE;
    }
    for (uint32_t i = 0; i < shm->threads; i++) {
        threads += shm->thread[i].state != THREAD_FREE;
    }
    return processes + processes / copies <= SHM_PROCESSES * 3 / 4 &&
           threads + threads / copies <= SHM_THREADS * 3 / 4;
}

static void start_copy(struct process *process, struct copy *copy);

/* NULL: the request has to wait. So it does while a copy restarts, because a new one would probably
 * exit as well. */
static struct copy *add_copy(struct process *process, const struct job *job)
{
    struct client *client = client_of(process);
    if (client->copy_count == client->copy_count_max || job->is_own ||
        pin_of(client, &job->request) != 0 || !has_room_for_copy(process)) {
        return NULL;
    }
    for (uint32_t i = 0; i < client->copy_count; i++) {
        if (client->copies[i].state != COPY_BUSY) {
            return NULL;
        }
    }
    struct copy *copy = &client->copies[client->copy_count++];
    copy->number = client->copy_count;
    start_copy(process, copy);
    return copy;
}

static void note_busy(struct process *process, struct job *job)
{
    if (!job->is_own && !job->is_noted) {
        char text[128];
        (void)snprintf(text, sizeof(text),
                       "squall %s requests that found no free client process, of %u per node, in "
                       "the group",
                       program_is_recovery_test(process->env) ? "delayed or rejected" : "rejected",
                       client_of(process)->copy_count);
        program_interfere(process->env, INTERFERENCE_BUSY_CLIENTS, text);
        job->is_noted = true;
    }
}

static sq_time stuck_at(struct process *process, const struct copy *copy)
{
    const sq_time timeout = program_options(process->env)->stuck_timeout_ns;
    return timeout > 0                               ? copy->busy_since + timeout
           : program_have_faults_ended(process->env) ? copy->busy_since + FINAL_STUCK_NS
                                                     : NEVER;
}

static void start_job(struct process *process, struct copy *copy, struct job *job)
{
    SHM_ASSERT(copy->state == COPY_FREE && copy->job == NULL);
    struct client *client = client_of(process);
    const sq_time now = now_of(process);
    char *line = client_request_write(process->env, &job->request, job->id);
    const size_t size = strlen(line);
    process->env->trace->log(process->env, "copy %u receives %.200s", copy->number, line);
    line[size] = '\n';
    launch_write(process, copy->pid, line, size + 1);
    process->env->mem->free(process->env, line);
    copy->state = COPY_BUSY;
    copy->is_pinned |= pin_of(client, &job->request) != 0;
    copy->job = job;
    copy->busy_since = now;
    copy->due = stuck_at(process, copy);
    if (client->flush_test_at == 0 && copy->number == 1) {
        client->flush_test_at =
            job->deadline < now + FLUSH_TEST_NS ? job->deadline : now + FLUSH_TEST_NS;
    }
}

static void set_timer(struct process *process, sq_time next)
{
    struct sq_env *env = process->env;
    struct client *client = client_of(process);
    if (!client->has_responded && client->flush_test_at != 0 && client->flush_test_at < next) {
        next = client->flush_test_at;
    }
    for (uint32_t i = 0; i < client->copy_count; i++) {
        const struct copy *copy = &client->copies[i];
        if ((copy->state == COPY_DOWN || copy->state == COPY_BUSY) && copy->due < next) {
            next = copy->due;
        }
    }
    if (next < client->timer_at) { /* a timer that is too early only sets the next one */
        const sq_time now = now_of(process);
        if (client->timer != 0) {
            env->clock->cancel(env, client->timer);
        }
        client->timer = env->clock->start(env, next > now ? next - now : 0, TIMER_CLIENT);
        client->timer_at = next;
    }
}

/* Starts or rejects the waiting requests, and sets the timer. */
static void dispatch(struct process *process)
{
    struct client *client = client_of(process);
    const sq_time now = now_of(process);
    sq_time next = NEVER;
    struct job **link = &client->first;
    kill_outdated_copies(process);
    while (*link != NULL) {
        struct job *job = *link;
        struct copy *copy = now < job->start_by ? choose_copy(client, &job->request) : NULL;
        copy = copy == NULL && now < job->start_by ? add_copy(process, job) : copy;
        if (copy != NULL) {
            *link = job->next;
            start_job(process, copy, job);
        } else if (now >= job->start_by) {
            *link = job->next;
            note_busy(process, job);
            finish(process, job, SQ_E_OVERLOADED);
        } else {
            if (program_is_recovery_test(process->env)) { /* waiting also shields the server */
                note_busy(process, job);
            }
            next = job->start_by < next ? job->start_by : next;
            link = &job->next;
        }
    }
    client->end = link;
    set_timer(process, next);
}

/* -------------------------------------------------------------------------------------- copies */

static void on_stdout(struct process *process, void *context, const char *data, size_t size)
{
    struct sq_env *env = process->env;
    struct copy *copy = context;
    SHM_ASSERT(copy->state != COPY_DOWN);
    if (copy->line_size + size >= copy->line_capacity) {
        copy->line_capacity = 2 * (copy->line_size + size) + 256;
        copy->line = env->mem->realloc(env, copy->line, copy->line_capacity);
    }
    for (size_t i = 0; i < size && copy->state != COPY_KILLED; i++) {
        if (data[i] != '\n') {
            copy->line[copy->line_size++] = data[i];
            continue;
        }
        copy->line[copy->line_size] = '\0';
        if (strspn(copy->line, " \t\r") < copy->line_size) {
            read_line(process, copy);
        }
        copy->line_size = 0;
    }
    copy->line[copy->line_size] = '\0';
    if (copy->line_size > LINE_MAX_SIZE) {
        reject_line(process, copy, "a line may have at most 16 MiB");
    }
    dispatch(process);
}

static void on_stderr(struct process *process, void *context, const char *data, size_t size)
{
    struct copy *copy = context;
    const size_t room = sizeof(copy->errors) - 1;
    char *tail = copy->errors + STDERR_HEAD;
    log_write(process, (struct shm_writer){.pid = copy->pid}, false, data, size);
    for (size_t i = 0; i < size; i++, copy->error_size++) {
        if (copy->error_size >= room) {
            memmove(tail, tail + 1, STDERR_TAIL - 1);
        }
        copy->errors[copy->error_size < room ? copy->error_size : room - 1] = data[i];
    }
}

/* False: nothing shows yet that the client works. An outage may also keep it from starting, so a
 * node that has restarted gets the benefit of the doubt. */
static bool is_proven(struct process *process)
{
    bool is_found = process->env->incarnation > 1;
    for (uint32_t i = 0; i < process->env->group_size && !is_found; i++) {
        const struct process *peer = program_peer_state(process->env, i);
        is_found = peer != NULL && client_of(peer) != NULL && client_of(peer)->has_responded;
    }
    return is_found;
}

/* Crashes the node. The message is `subject` and `phrase`. */
[[noreturn]] static void fail_client(struct process *process, const char *subject,
                                     const char *phrase, const char *refusal)
{
    char text[704];
    (void)snprintf(text, sizeof(text), "%s %s", subject, phrase);
    const struct signature signature =
        refusal != NULL ? program_sign_refusal("lost its clients", refusal)
                        : signature_of_program(&(struct signature_program){.phrase = phrase});
    while (startup_awaits(process->env)) { /* a crash would add a second failure */
        startup_fail(process->env, text, signature);
        process->env->fiber->park(process->env);
    }
    program_fail(process->env, text, signature);
}

/* True if all copies exit at every start, and neither a fault nor a server explains that. */
static bool has_broken_down(struct process *process)
{
    const struct client *client = client_of(process);
    bool is_looping = true;
    bool is_late = true;
    for (uint32_t i = 0; i < client->copy_count; i++) {
        is_looping &= client->copies[i].exits >= START_ATTEMPTS;
        is_late &= client->copies[i].late_exits >= START_ATTEMPTS;
    }
    return is_looping && services_on_client_loop(process->env) && is_late;
}

static void report_exit(struct process *process, const struct copy *copy, int status)
{
    char how[64];
    char errors[sizeof(copy->errors) + 32];
    char text[640];
    spawn_describe_status(status, how, sizeof(how));
    describe_stderr(copy, errors, sizeof(errors));
    if (copy->exits >= START_ATTEMPTS && !is_proven(process)) {
        (void)snprintf(text, sizeof(text), PHRASE_CLIENT_ENDED, process->env->name, how,
                       copy->exits, errors);
        fail_client(process, "the", text, blame_command(process, 0));
    }
    if (has_broken_down(process)) {
        (void)snprintf(text, sizeof(text), "%s" PHRASE_EVERY_START "; %s", how, errors);
        fail_client(process, process->env->name, text, blame_command(process, 0));
    }
    (void)snprintf(text, sizeof(text), "the client %s and was restarted; %s", how, errors);
    process->env->trace->log(process->env, "copy %u %s", copy->number, how);
    process->env->trace->note(process->env, SQ_NOTE_SERVER_ERROR, "client exit", text);
}

static void abandon_job(struct process *process, struct copy *copy, enum sq_status status)
{
    if (copy->job != NULL) {
        finish(process, copy->job, status);
        copy->job = NULL;
    }
}

static void on_copy_exit(struct process *process, void *context, int status)
{
    struct copy *copy = context;
    SHM_ASSERT(copy->state != COPY_DOWN && copy->pid > 0);
    if (copy->state != COPY_KILLED && copy->has_input) {
        copy->exits++;
        copy->late_exits += program_have_faults_ended(process->env);
        report_exit(process, copy, status);
    }
    launch_signal(process, -copy->pid, SIGKILL); /* its descendants */
    log_flush(process, copy->pid);
    abandon_job(process, copy, SQ_E_CRASH);
    copy->state = COPY_DOWN;
    const sq_time longest =
        services_are_waiting(process->env) ? SERVICES_CLIENT_DELAY_NS : 1000 * MILLISECOND;
    copy->due = now_of(process) + (copy->exits < 2   ? 10 * MILLISECOND
                                   : copy->exits < 3 ? 100 * MILLISECOND
                                                     : longest);
    dispatch(process);
}

static void start_copy(struct process *process, struct copy *copy)
{
    SHM_ASSERT(copy->state == COPY_DOWN && copy->job == NULL);
    char variable[32];
    (void)snprintf(variable, sizeof(variable), "SQUALL_COPY=%u", copy->number);
    copy->pid = launch_spawn(process, &(struct spawn_options){
                                          .variables = (const char *const[]){variable, NULL},
                                          .has_input = true,
                                          .on_stdout = on_stdout,
                                          .on_stderr = on_stderr,
                                          .on_exit = on_copy_exit,
                                          .context = copy,
                                      });
    if (copy->pid < 0) {
        char text[256];
        (void)snprintf(text, sizeof(text), PHRASE_NO_CLIENT, copy->number, process->env->name,
                       strerror(-copy->pid));
        fail_client(process, "copy", text, NULL);
    }
    copy->state = COPY_FREE;
    copy->options = program_options(process->env);
    copy->is_pinned = false;
    copy->has_input = true;
    copy->line_size = 0;
    copy->error_size = 0;
}

static void kill_stuck(struct process *process, struct copy *copy)
{
    SHM_ASSERT(copy->state == COPY_BUSY);
    process->env->trace->log(process->env, "copy %u is stuck and is killed", copy->number);
    program_interfere(process->env, INTERFERENCE_STUCK_CLIENT,
                      "squall killed a client process that hung in the group");
    abandon_job(process, copy, SQ_E_TIMEOUT);
    kill_copy(process, copy);
}

/* A client that reads on without a first response has probably not flushed stdout. Closing stdin
 * makes it exit, which flushes. A response at that very instant proves the mistake. */
static void test_flush(struct process *process, struct copy *copy)
{
    struct client *client = client_of(process);
    SHM_ASSERT(!client->is_testing_flush);
    run_until_idle(process);
    if (client->has_responded || copy->state != COPY_BUSY ||
        !launch_awaits_input(process, copy->pid)) {
        client->flush_test_at = now_of(process) + FLUSH_TEST_NS / 8;
        return;
    }
    client->is_testing_flush = true;
    copy->has_input = false;
    launch_close_input(process, copy->pid);
    run_until_idle(process);
    client->is_testing_flush = false;
    if (copy->line_size > 0) {
        reject_line(process, copy, "this line does not end. Write a newline, then flush stdout");
    }
}

/* ------------------------------------------------------------------------------------ protocol */

static void client_timer(struct process *process, uint64_t)
{
    struct client *client = client_of(process);
    const sq_time now = now_of(process);
    if (client->timer != 0) { /* this call may be for an older timer */
        process->env->clock->cancel(process->env, client->timer);
    }
    client->timer = 0;
    client->timer_at = NEVER;
    if (!client->has_responded && client->flush_test_at != 0 && client->flush_test_at <= now) {
        client->flush_test_at = NEVER;
        test_flush(process, &client->copies[0]);
    }
    for (uint32_t i = 0; i < client->copy_count; i++) {
        struct copy *copy = &client->copies[i];
        if (copy->state == COPY_DOWN && copy->due <= now) {
            start_copy(process, copy);
        } else if (copy->state == COPY_BUSY && copy->due <= now) {
            kill_stuck(process, copy);
        }
    }
    dispatch(process);
    run_until_idle(process);
}

static void start_copies(struct process *process)
{
    struct sq_env *env = process->env;
    const uint32_t fixed = program_options(env)->copies;
    const uint32_t initial = program_options(env)->initial_copies;
    const uint32_t count = fixed > 0 ? fixed : initial > 0 ? initial : COPIES_FIRST;
    const uint32_t count_max = fixed > 0 ? fixed : COPIES_MAX;
    SHM_ASSERT(client_of(process) == NULL && count_max <= COPIES_MAX);
    const size_t size = sizeof(struct client) + count_max * sizeof(struct copy);
    struct client *client = memset(env->mem->alloc(env, size), 0, size);
    client->end = &client->first;
    client->needs_sessions = program_needs_sessions(env);
    client->timer_at = NEVER;
    client->started_at = now_of(process);
    client->results.env = env;
    client->pin_count = count;
    client->copy_count_max = count_max;
    client->copy_count = count;
    process->protocol_state = client;
    for (uint32_t i = 0; i < count; i++) {
        client->copies[i].number = i + 1;
        start_copy(process, &client->copies[i]);
    }
}

/* A client may connect as it starts, so it waits for the servers. A client that reads stdin with
 * epoll never seems to await input, so the wait for the copies has a limit. */
static bool client_prepare(struct process *process)
{
    if (program_options(process->env)->initial_copies == 0) {
        return true;
    }
    if (client_of(process) == NULL) {
        if (startup_admits_clients(process->env, PREPARE_NS)) {
            start_copies(process);
            run_until_idle(process);
        }
        return false;
    }
    const struct client *client = client_of(process);
    bool are_waiting = true;
    for (uint32_t i = 0; i < client->copy_count && are_waiting; i++) {
        const struct copy *copy = &client->copies[i];
        are_waiting = copy->state == COPY_FREE && launch_awaits_input(process, copy->pid);
    }
    return are_waiting || now_of(process) >= client->started_at + PREPARE_NS;
}

/* A link that carries datagrams may deliver a request twice. */
static bool is_duplicate(const struct client *client, struct sq_reply_to to)
{
    for (uint32_t i = 0; i < RECENT_COUNT; i++) {
        const struct sq_reply_to *known = &client->recent[i];
        if (known->call == to.call && known->caller == to.caller && known->attempt == to.attempt) {
            return true;
        }
    }
    return false;
}

static void client_request(struct process *process, const struct sq_request *request)
{
    struct sq_env *env = process->env;
    if (client_of(process) == NULL) {
        start_copies(process);
    }
    struct client *client = client_of(process);
    if (is_duplicate(client, request->reply_to)) {
        return;
    }
    struct job *job = env->mem->alloc(env, sizeof(*job));
    const sq_time now = now_of(process);
    job->next = NULL;
    job->id = ++client->last_id;
    job->reply_to = request->reply_to;
    client->recent[job->id % RECENT_COUNT] = request->reply_to;
    job->is_own = program_is_own_request(env, request->reply_to);
    job->is_noted = request->deadline <= now; /* it expired while this node was paused */
    job->deadline = request->deadline;
    job->start_by = request->deadline == NEVER ? NEVER : now + (request->deadline - now) / 2;
    if (!client_request_decode(env, request, &job->request)) {
        finish(process, job, SQ_E_NOT_SUPPORTED);
        return;
    }
    for (uint32_t i = 0; i < client->copy_count; i++) {
        struct copy *copy = &client->copies[i];
        copy->due = copy->state == COPY_BUSY ? stuck_at(process, copy) : copy->due;
    }
    SHM_ASSERT(*client->end == NULL);
    *client->end = job;
    dispatch(process);
}

const struct protocol_ops protocol_client = {
    .name = "client",
    .transport = TRANSPORT_TCP,
    .spawns_command = true,
    .prepare = client_prepare,
    .request = client_request,
    .timer = client_timer,
};
