/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each worker is a child with one socket. The parent keeps orders ahead at every worker, so many as
 * are done in AHEAD_NS: a worker with short runs never waits for the parent, and long runs are not
 * queued behind each other while another worker has nothing to do. The child answers them in order.
 * Code under test that crashes or exits ends its node and not the child (fatal_signal.h); as it may
 * leave damage behind, the child ends by itself after that order. When a child dies all the same,
 * the first unanswered order is the one that killed it: it becomes a result with verdict `error`,
 * and the others go to a new child. What a checker finds in the run as the scenario has it goes to
 * the parent at once, as a result of its own with one violation in it: if the process dies later,
 * the error keeps what was found before. Runs that violate nothing send nothing.
 *
 * Crash, exit and hang are findings about the code under test; what the real machine does to a
 * worker is not. A worker that is refused memory says so before it ends (machine_refused), and one
 * that a signal from outside has ended, such as the SIGKILL of a kernel that is short of memory,
 * was not ended by its code: the order is given once more, and then the campaign fails.
 *
 * Two watches end a run that does not come back to the event loop, where time.cpuLimit is looked
 * at; both send SIGPROF, which the parent reads as "hang". A timer of the child kills it when one
 * event continues well beyond the limit (cpu_alarm.h). The parent looks at children that owe an
 * answer: one that is blocked in a system call would sleep for ever (patience.h). */
#include "sim/worker/pool.h"

#include "analysis/outcome/asked.h"
#include "analysis/run/result_flat.h"
#include "sim/base/base.h"
#include "sim/base/mistakes.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/spec/judging.h"
#include "sim/spec/program.h"
#include "sim/worker/catalog.h"
#include "sim/worker/fork_point.h"
#include "sim/worker/run/limit_note.h"
#include "sim/worker/machine.h"
#include "sim/worker/order_queue.h"
#include "sim/worker/patience.h"
#include "sim/worker/reorder_buffer.h"
#include "sim/worker/socket.h"
#include "sim/worker/work.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#define AHEAD_MAX 8                 /* orders at a worker */
#define AHEAD_NS  (100 * NS_PER_MS) /* of work that may wait at one */
#define HELD_MAX  1000              /* results that may wait for that of an earlier order */
#define IDLE_MS   100

struct worker {
    pid_t pid; /* 0: not there */
    int socket;
    struct order orders[AHEAD_MAX]; /* unanswered, oldest first */
    uint32_t order_count;
    struct text input;          /* bytes of answers, not whole yet */
    struct vec seen;            /* struct result_violation: of the oldest order, so far */
    char refusal[REFUSAL_SIZE]; /* what the machine refused it, just before it ended; "" */
    bool is_retired;            /* it has answered for the last time */
    struct patience patience;   /* over its oldest order */
};

struct pool {
    const struct pool_options *options;
    struct worker workers[JOBS_MAX];
    struct ledger *ledger;
    struct order_queue waiting;
    struct reorder_buffer held; /* with options->is_in_order */
    uint64_t next_order;        /* its number */
    struct run_result result;
    struct vec recording; /* bytes, of the latest order */
    bool sends_recordings;
    bool is_exhausted;
    int64_t order_ns;  /* what a long order takes, of those lately done; INT64_MAX: none is done */
    int64_t looked_ns; /* when the workers were looked at */
};

/* ----------------------------------------------------------------------------------- the parent */

static bool hire(struct pool *pool, struct worker *worker, struct err *err)
{
    int pair[2];
    if (socketpair(AF_UNIX, SOCK_STREAM, 0, pair) != 0) {
        return err_set(err, ERR_SYSTEM, "cannot create a socket for a worker: %s", strerror(errno));
    }
    fflush(stdout);
    fflush(stderr);
    const pid_t parent = getpid();
    /* A SIGTERM for the new worker must not reach the handler that it inherits. */
    sigset_t term;
    sigset_t mask;
    sigemptyset(&term);
    sigaddset(&term, SIGTERM);
    sigprocmask(SIG_BLOCK, &term, &mask);
    pid_t pid = fork();
    if (pid == 0) {
        signal(SIGTERM, SIG_DFL);
    }
    sigprocmask(SIG_SETMASK, &mask, NULL);
    if (pid < 0) {
        close(pair[0]);
        close(pair[1]);
        return err_set(err, ERR_SYSTEM, "cannot start a worker: %s", strerror(errno));
    }
    if (pid == 0) {
        close(pair[0]);
        for (uint32_t i = 0; i < pool->options->jobs; i++) {
            if (pool->workers[i].pid != 0) {
                close(pool->workers[i].socket);
            }
        }
        work_serve(pool->options, pool->ledger, pair[1], parent);
    }
    close(pair[1]);
    worker->pid = pid;
    worker->socket = pair[0];
    worker->order_count = 0;
    worker->patience = (struct patience){0};
    worker->refusal[0] = '\0';
    worker->is_retired = false;
    text_clear(&worker->input);
    vec_clear(&worker->seen);
    return true;
}

/* Is there work for one more? */
static bool has_order(struct pool *pool)
{
    struct order order;
    while (pool->waiting.orders.count < pool->waiting.wanted && !pool->is_exhausted &&
           pool->held.items.count < HELD_MAX) {
        pool->is_exhausted = !pool->options->next(pool->options->context, &order);
        if (!pool->is_exhausted) {
            order.number = pool->next_order++;
            order.is_repeated = false;
            order_queue_add(&pool->waiting, &order);
        }
    }
    return pool->waiting.orders.count > 0;
}

static bool give_order(struct pool *pool, struct worker *worker, struct err *err)
{
    const struct pool_options *options = pool->options;
    struct order order = order_queue_take(&pool->waiting, (uint32_t)(worker - pool->workers));
    vec_clear(&pool->recording);
    if (pool->sends_recordings && spec_measures_cpu(&options->plan->cells[order.cell].spec) &&
        !options->find_recording(options, &order, &pool->recording, err)) {
        return false;
    }
    order.recording_size = pool->recording.count;
    worker->orders[worker->order_count++] = order;
    /* If it died, its end of file comes next. */
    socket_write(worker->socket, &order, sizeof(order));
    socket_write(worker->socket, pool->recording.items, pool->recording.count);
    return true;
}

/* Is the worker there, now at least? A machine that gives fewer processes than --jobs says is no
 * reason to stop, as long as there is one. False with `err` set: there is none. */
static bool is_there(struct pool *pool, struct worker *worker, struct err *err)
{
    struct err refused = {0};
    if (worker->pid != 0 || hire(pool, worker, &refused)) {
        return true;
    }
    for (uint32_t i = 0; i < pool->options->jobs; i++) {
        if (pool->workers[i].pid != 0) {
            return false;
        }
    }
    *err = refused;
    return false;
}

/* How many orders a worker may have, including the current one. A busy worker would not read a
 * recording, which may not fit into its socket. */
static uint32_t orders_ahead(const struct pool *pool)
{
    if (pool->sends_recordings) {
        return 1;
    }
    uint32_t most = pool->options->ahead == 0 ? AHEAD_MAX : pool->options->ahead;
    int64_t ahead = 1 + AHEAD_NS / pool->order_ns;
    return ahead < most ? (uint32_t)ahead : most;
}

/* Nobody gets a second order before everybody has a first one. */
static bool feed(struct pool *pool, struct err *err)
{
    const uint32_t ahead = orders_ahead(pool);
    for (uint32_t count = 0; count < ahead; count++) {
        for (uint32_t i = 0; i < pool->options->jobs; i++) {
            struct worker *worker = &pool->workers[i];
            if (worker->order_count > count) {
                continue;
            }
            if (!has_order(pool)) {
                return true;
            }
            if (is_there(pool, worker, err) ? !give_order(pool, worker, err)
                                            : err->code != ERR_NONE) {
                return false;
            }
        }
    }
    return true;
}

/* The longest order fades away over the next ones: cells of a sweep take different times, and
 * several long runs must not wait at one worker because short ones came before. */
static void learn_time(struct pool *pool, int64_t took_ns)
{
    ASSERT(took_ns > 0);
    const int64_t faded_ns = pool->order_ns == INT64_MAX ? 0 : pool->order_ns - pool->order_ns / 16;
    pool->order_ns = took_ns > faded_ns ? took_ns : faded_ns;
}

static void hand_over(struct pool *pool, const struct delivery *delivery)
{
    pool->is_exhausted = false;
    pool->options->on_delivery(pool->options->context, delivery);
    pool->is_exhausted = false; /* what waited for this may go on */
}

static void hand_over_held(struct pool *pool, bool is_last)
{
    struct delivery delivery;
    while (reorder_buffer_take(&pool->held, is_last, &pool->result, &delivery)) {
        hand_over(pool, &delivery);
    }
}

/* Takes the oldest order from its worker. */
static struct order finish_order(struct worker *worker)
{
    ASSERT(worker->order_count > 0);
    const struct order order = worker->orders[0];
    worker->order_count--;
    worker->patience.blocked_ticks = 0;
    vec_clear(&worker->seen);
    memmove(worker->orders, worker->orders + 1, worker->order_count * sizeof(worker->orders[0]));
    return order;
}

/* pool->result is that of the worker's oldest order. */
static void deliver(struct pool *pool, struct worker *worker, const struct answer *answer)
{
    const struct delivery delivery = {finish_order(worker), &pool->result, answer->digest_again,
                                      answer->account};
    if (!pool->options->is_in_order) {
        hand_over(pool, &delivery);
        return;
    }
    reorder_buffer_put(&pool->held, &delivery);
    hand_over_held(pool, false);
}

/* Has the machine ended this worker, and not the code that it ran? Then worker->refusal says how.
 */
static bool is_refused(struct worker *worker, int status)
{
    static const int crashes[] = {SIGSEGV, SIGBUS, SIGFPE,  SIGILL,
                                  SIGABRT, SIGSYS, SIGTRAP, SIGPROF};
    bool is_crash = !WIFSIGNALED(status);
    for (uint32_t i = 0; i < ARRAY_COUNT(crashes); i++) {
        is_crash = is_crash || WTERMSIG(status) == crashes[i];
    }
    if (!is_crash) {
        snprintf(worker->refusal, sizeof(worker->refusal),
                 "its process was killed by an external SIG%s%s", sigabbrev_np(WTERMSIG(status)),
                 WTERMSIG(status) == SIGKILL ? ", possibly because memory ran out" : "");
    }
    return worker->refusal[0] != '\0';
}

/* The machine has failed the worker's oldest order: once more, and no more than that. */
static bool repeat_order(struct pool *pool, struct worker *worker, struct err *err)
{
    struct order order = finish_order(worker);
    const struct cell *cell = &pool->options->plan->cells[order.cell];
    if (order.is_repeated) {
        return err_system(
            err, MISTAKE_RUN_NOT_POSSIBLE,
            "cannot run seed 0x%016llx of '%s'%s%s after 2 attempts: %s. Fix the cause, "
            "then rerun the same command to resume. If the host is short of memory or "
            "processes, use fewer --jobs",
            (unsigned long long)order.seed, cell->spec.name, cell->label[0] == '\0' ? "" : " with ",
            cell->label, worker->refusal);
    }
    order.is_repeated = true;
    order_queue_add(&pool->waiting, &order);
    return true;
}

/* Only code that runs inside the worker can hang it. */
static bool can_hang(const struct run_spec *spec)
{
    bool has_checker = false;
    for (uint32_t i = 0; i < spec->check_count; i++) {
        has_checker = has_checker || spec->checks[i].checker != NULL;
    }
    return !asked_is_estimate(spec) && (has_checker || !spec_runs_only_programs(spec));
}

static void set_death(struct run_result *result, const struct run_spec *spec,
                      const struct worker *worker, int status)
{
    char reason[RESULT_NAME_SIZE];
    if (WIFSIGNALED(status) && WTERMSIG(status) == SIGPROF) {
        if (!can_hang(spec) && worker->seen.count == 0) {
            limit_note_set_killed(result, spec, worker->orders[0].seed);
            return;
        }
        snprintf(reason, sizeof(reason), "hang");
    } else if (WIFSIGNALED(status)) {
        snprintf(reason, sizeof(reason), "crash:SIG%s", sigabbrev_np(WTERMSIG(status)));
    } else {
        snprintf(reason, sizeof(reason), "exit:%d", WEXITSTATUS(status));
    }
    result_set_error(result, worker->orders[0].seed, reason);
    for (uint32_t i = 0; i < worker->seen.count; i++) {
        vec_append(&result->violations, vec_at(&worker->seen, i));
    }
    result_mark_violated(result);
}

/* Its other orders wait for a new worker; the repeated one comes first. */
static bool bury(struct pool *pool, struct worker *worker, struct err *err)
{
    int status = 0;
    close(worker->socket);
    while (waitpid(worker->pid, &status, 0) < 0 && errno == EINTR) {
    }
    worker->pid = 0;
    if (worker->order_count == 0) {
        return true;
    }
    bool is_repeated = !worker->is_retired && is_refused(worker, status);
    if (is_repeated && worker->orders[0].is_repeated && pool->options->delivers_failures) {
        is_repeated = false;
        result_set_error(&pool->result, worker->orders[0].seed, MISTAKE_RUN_NOT_POSSIBLE.id);
        deliver(pool, worker, &(struct answer){0});
    } else if (!is_repeated && !worker->is_retired) {
        set_death(&pool->result, &pool->options->plan->cells[worker->orders[0].cell].spec, worker,
                  status);
        deliver(pool, worker, &(struct answer){0});
    }
    while (worker->order_count > (is_repeated ? 1 : 0)) {
        order_queue_add(&pool->waiting, &worker->orders[--worker->order_count]);
    }
    return !is_repeated || repeat_order(pool, worker, err);
}

static void remember(struct worker *worker, const struct run_result *early)
{
    for (uint32_t i = 0; i < early->violations.count; i++) {
        if (worker->seen.count < RESULT_VIOLATIONS_MAX) {
            vec_append(&worker->seen, vec_at(&early->violations, i));
        }
    }
}

/* Bytes of the whole answer that begins there; 0: nonsense. */
static size_t answer_size(const struct worker *worker, const struct answer *answer,
                          const char *bytes)
{
    if (answer->kind == ANSWER_REFUSAL ||
        answer->kind == ANSWER_BUG) { /* perhaps before the worker has read an order */
        return sizeof(*answer) + REFUSAL_SIZE;
    }
    if (worker->order_count == 0 || answer->number != worker->orders[0].number) {
        return 0;
    }
    const size_t size = result_encoded_size(bytes + sizeof(*answer));
    return size == 0 ? 0 : sizeof(*answer) + size;
}

/* Another attempt would fail in the same way. */
static bool fail_with_bug(const struct pool *pool, const struct worker *worker, struct err *err)
{
    if (worker->order_count == 0) {
        return err_system(err, MISTAKE_INTERNAL_ERROR, "%s", worker->refusal);
    }
    const struct cell *cell = &pool->options->plan->cells[worker->orders[0].cell];
    return err_system(err, MISTAKE_INTERNAL_ERROR, "seed 0x%016llx of '%s'%s%s: %s",
                      (unsigned long long)worker->orders[0].seed, cell->spec.name,
                      cell->label[0] == '\0' ? "" : " with ", cell->label, worker->refusal);
}

/* `bytes` hold the whole answer. */
static bool take_answer(struct pool *pool, struct worker *worker, const struct answer *answer,
                        const char *bytes, size_t size, struct err *err)
{
    bytes += sizeof(*answer);
    size -= sizeof(*answer);
    if (answer->kind == ANSWER_REFUSAL || answer->kind == ANSWER_BUG) {
        memcpy(worker->refusal, bytes, size);
        worker->refusal[size - 1] = '\0';
        return answer->kind == ANSWER_REFUSAL ||
               (pool->options->delivers_failures && worker->order_count > 0) ||
               fail_with_bug(pool, worker, err);
    }
    if (!result_decode(&pool->result, bytes, size, err)) {
        return false;
    }
    if (answer->kind == ANSWER_VIOLATION) {
        remember(worker, &pool->result);
        return true;
    }
    const struct order *order = &worker->orders[0];
    fork_point_warn(answer->obstacle, pool->options->plan->cells[order->cell].spec.name,
                    order->seed);
    worker->is_retired = answer->is_last;
    learn_time(pool, answer->took_ns);
    deliver(pool, worker, answer);
    return true;
}

/* Takes whole answers out of the input; false when the worker sent nonsense. */
static bool digest_input(struct pool *pool, struct worker *worker, struct err *err)
{
    size_t at = 0;
    const char *bytes = text_of(&worker->input);
    while (worker->input.length - at >= sizeof(struct answer) + RESULT_HEADER_SIZE) {
        struct answer answer;
        memcpy(&answer, bytes + at, sizeof(answer));
        const size_t size = answer_size(worker, &answer, bytes + at);
        if (size == 0) {
            return err_set(err, ERR_SYSTEM, "a worker sent a malformed response");
        }
        if (worker->input.length - at < size) {
            break;
        }
        if (!take_answer(pool, worker, &answer, bytes + at, size, err)) {
            return false;
        }
        at += size;
    }
    if (at > 0) {
        memmove(worker->input.data, bytes + at, worker->input.length - at);
        worker->input.length -= at;
    }
    return true;
}

static bool listen_to(struct pool *pool, struct worker *worker, struct err *err)
{
    uint8_t chunk[65536];
    ssize_t got = recv(worker->socket, chunk, sizeof(chunk), 0);
    if (got < 0 && errno == EINTR) {
        return true;
    }
    if (got <= 0) {
        return bury(pool, worker, err);
    }
    text_add_bytes(&worker->input, chunk, (size_t)got);
    return digest_input(pool, worker, err);
}

static bool is_busy(const struct pool *pool)
{
    for (uint32_t i = 0; i < pool->options->jobs; i++) {
        if (pool->workers[i].order_count > 0) {
            return true;
        }
    }
    return pool->waiting.orders.count > 0 || !pool->is_exhausted;
}

/* ------------------------------------------------------------------------------ blocked workers */

/* Kills it when it has slept for too long over its oldest order. */
static void look_at(const struct pool *pool, struct worker *worker)
{
    if (worker->pid == 0 || worker->order_count == 0) {
        return;
    }
    const struct cell *cell = &pool->options->plan->cells[worker->orders[0].cell];
    if (patience_is_over(&worker->patience, worker->pid, cell->spec.cpu_limit_ns)) {
        kill(worker->pid, SIGPROF);
    }
}

static void look_around(struct pool *pool)
{
    int64_t now_ns = real_wall_ns();
    if (now_ns - pool->looked_ns < PATIENCE_TICK_NS) {
        return;
    }
    pool->looked_ns = now_ns;
    for (uint32_t i = 0; i < pool->options->jobs; i++) {
        look_at(pool, &pool->workers[i]);
    }
}

static bool turn(struct pool *pool, struct err *err)
{
    if (!feed(pool, err)) {
        return false;
    }
    struct pollfd polls[JOBS_MAX];
    uint32_t of[JOBS_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < pool->options->jobs; i++) {
        if (pool->workers[i].order_count > 0) {
            polls[count] = (struct pollfd){pool->workers[i].socket, POLLIN, 0};
            of[count++] = i;
        }
    }
    if (count > 0 && poll(polls, count, IDLE_MS) > 0) {
        for (uint32_t i = 0; i < count; i++) {
            if (polls[i].revents != 0 && !listen_to(pool, &pool->workers[of[i]], err)) {
                return false;
            }
        }
    }
    return true;
}

bool pool_run(const struct pool_options *options, struct err *err)
{
    ASSERT(options->jobs >= 1);
    ASSERT(options->jobs <= JOBS_MAX);
    ASSERT(options->ahead <= AHEAD_MAX);
    struct pool *pool = calloc(1, sizeof(*pool));
    ASSERT(pool != NULL);
    pool->options = options;
    pool->order_ns = INT64_MAX;
    pool->ledger = ledger_new();
    order_queue_init(&pool->waiting, options->plan, options->jobs);
    reorder_buffer_init(&pool->held);
    result_init(&pool->result);
    vec_init(&pool->recording, 1, UINT32_MAX);
    for (uint32_t i = 0; i < options->plan->cell_count && options->find_recording != NULL; i++) {
        pool->sends_recordings |= spec_measures_cpu(&options->plan->cells[i].spec);
    }
    for (uint32_t i = 0; i < options->jobs; i++) {
        text_init(&pool->workers[i].input);
        vec_init(&pool->workers[i].seen, sizeof(struct result_violation), RESULT_VIOLATIONS_MAX);
    }
    pool->looked_ns = real_wall_ns();
    bool is_fine = true;
    while (is_fine && is_busy(pool) && !options->is_cancelled(options->context)) {
        is_fine = turn(pool, err);
        look_around(pool);
        if (options->on_idle != NULL) {
            options->on_idle(options->context);
        }
    }
    hand_over_held(pool, true);
    for (uint32_t i = 0; i < options->jobs; i++) {
        struct worker *worker = &pool->workers[i];
        if (worker->pid != 0) {
            close(worker->socket);
            if (worker->order_count > 0) {
                kill(worker->pid, SIGKILL);
            }
            waitpid(worker->pid, NULL, 0);
        }
        text_release(&worker->input);
        vec_release(&worker->seen);
    }
    order_queue_release(&pool->waiting);
    reorder_buffer_release(&pool->held);
    result_release(&pool->result);
    vec_release(&pool->recording);
    ledger_free(pool->ledger);
    free(pool);
    return is_fine;
}
