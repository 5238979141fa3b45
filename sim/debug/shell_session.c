/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Input is read only when the command waits for it, so typed-ahead text stays in the user's
 * terminal. That terminal takes the modes that the command sets. It therefore echoes, edits lines
 * and turns Ctrl-C into a signal, which squall passes on. */
#include "sim/debug/shell_session.h"

#include "sim/base/base.h"
#include "sim/base/guard.h"
#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/run.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

/* After a line of input, a command that also waits for a socket gets this long for a response. */
#define RESPONSE_NS NS_PER_S

static const int handled[] = {SIGINT, SIGTERM, SIGHUP, SIGPIPE, SIGQUIT, SIGTSTP, SIGWINCH};
#define PLAIN_SIGNALS 4 /* those of a session without a terminal */

struct driver {
    struct session session; /* first */
    const struct shell_session_options *options;
    struct world *world;
    uint32_t life;
    int64_t response_until_ns;
    FILE *escaped[2]; /* by stream: for a terminal that the command does not own; else NULL */
    struct guard guards[2];
    struct sigaction old[ARRAY_COUNT(handled)];
};

static struct driver *current;
static volatile sig_atomic_t pending_signal; /* for the command */
static volatile sig_atomic_t is_interrupted;

/* A program in a loop without system calls takes no signal. Only the CPU limit can end it. */
static void on_signal(int number)
{
    const bool is_key = number == SIGINT || number == SIGQUIT || number == SIGTSTP;
    if (number == SIGWINCH) {
        pending_signal = pending_signal != 0 ? pending_signal : number;
    } else if (is_key && current->options->has_terminal &&
               (pending_signal != SIGINT || number != SIGINT)) {
        pending_signal = number;
    } else {
        is_interrupted = 1;
        current->world->is_cpu_spent = true;
    }
}

static void write_all(int file, const char *data, size_t size)
{
    while (size > 0 && !is_interrupted) {
        const ssize_t written = write(file, data, size);
        if (written >= 0) {
            data += written;
            size -= (size_t)written;
        } else if (errno == EAGAIN) {
            (void)poll(&(struct pollfd){.fd = file, .events = POLLOUT}, 1, -1);
        } else if (errno != EINTR) {
            is_interrupted = 1;
        }
    }
}

static void on_output(struct session *session, enum session_stream stream, const char *data,
                      size_t size)
{
    const struct driver *driver = (struct driver *)session;
    struct node *node = node_step_aside(); /* these calls are for the host */
    switch (stream) {
    case SESSION_STDOUT:
    case SESSION_STDERR:
        if (driver->escaped[stream] != NULL) {
            (void)fwrite(data, 1, size, driver->escaped[stream]);
        } else {
            write_all(stream == SESSION_STDOUT ? STDOUT_FILENO : STDERR_FILENO, data, size);
        }
        break;
    case SESSION_MODES:
        (void)ioctl(STDIN_FILENO, TCSETS, data);
        break;
    case SESSION_NOTE:
        (void)fprintf(stderr, "squall: %.*s\n", (int)size, data);
        break;
    }
    node_step_back(node);
}

static void post(struct driver *driver)
{
    driver->session.is_posted = true;
    operator_update_session(driver->options->node, &driver->session);
}

/* Waits for a signal, or for one of the files. False: a signal has come first. */
static bool await(struct pollfd *files, nfds_t count)
{
    sigset_t all;
    sigset_t before;
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, &before);
    const bool is_ready =
        pending_signal == 0 && !is_interrupted && ppoll(files, count, NULL, &before) > 0;
    sigprocmask(SIG_SETMASK, &before, NULL);
    return is_ready;
}

static void read_input(struct driver *driver)
{
    struct session *session = &driver->session;
    struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
    if (!await(&input, 1)) {
        return;
    }
    const ssize_t size = read(STDIN_FILENO, session->input, sizeof(session->input));
    if (size < 0 && (errno == EINTR || errno == EAGAIN)) {
        return;
    }
    if (driver->options->has_terminal && (size < 0 || (input.revents & POLLHUP) != 0)) {
        is_interrupted = 1;
        return;
    }
    session->input_size = size > 0 ? (size_t)size : 0;
    session->has_end = size <= 0;
    if (memchr(session->input, '\n', session->input_size) != NULL ||
        memchr(session->input, '\r', session->input_size) != NULL) {
        driver->response_until_ns = time_add(world_now(driver->world), RESPONSE_NS);
    }
    post(driver);
}

static void pass_signal(struct driver *driver)
{
    driver->session.signal = pending_signal;
    pending_signal = 0;
    (void)ioctl(STDIN_FILENO, TIOCGWINSZ, driver->session.window);
    post(driver);
}

/* False: the command needs virtual time beyond the deadline. */
static bool step(struct driver *driver, int64_t deadline_ns)
{
    struct session *session = &driver->session;
    if (driver->options->has_terminal) { /* the user can interrupt all but an endless turn */
        driver->world->programs_cpu_ns = 0;
    }
    if (pending_signal != 0 && !session->is_posted) {
        pass_signal(driver);
        return true;
    }
    const enum session_need need = session->is_posted
                                       ? SESSION_NEEDS_TIME
                                       : operator_session_need(driver->options->node, session);
    if (need == SESSION_NEEDS_TIME) {
        if (world_fire_held(driver->world, deadline_ns)) {
            return true;
        }
        if (deadline_ns != INT64_MAX || !driver->options->has_terminal || session->is_posted) {
            return false;
        }
        (void)await(NULL, 0); /* no event is left */
    } else if (need == SESSION_NEEDS_INPUT ||
               !world_fire_held(driver->world, min_i64(driver->response_until_ns, deadline_ns))) {
        read_input(driver);
    }
    return true;
}

static enum shell_session_end drive(struct driver *driver)
{
    const struct session *session = &driver->session;
    const int64_t deadline_ns = time_add(world_now(driver->world), driver->options->timeout_ns);
    driver->response_until_ns = time_add(world_now(driver->world), RESPONSE_NS);
    (void)operator_session_need(driver->options->node, session); /* keeps the node up */
    post(driver);
    for (;;) {
        if (is_interrupted) {
            return SHELL_SESSION_INTERRUPTED;
        }
        if (session->is_done || session->failure != NULL) {
            return session->is_done ? SHELL_SESSION_EXITED : SHELL_SESSION_UNSTARTED;
        }
        if (driver->world->is_cpu_spent || driver->world->is_spinning) {
            return SHELL_SESSION_CPU_LIMIT;
        }
        if (driver->options->node->life != driver->life) {
            return SHELL_SESSION_NODE_DOWN;
        }
        if (!step(driver, deadline_ns)) {
            return SHELL_SESSION_TIMED_OUT;
        }
    }
}

static void open_streams(struct driver *driver)
{
    struct session *session = &driver->session;
    if (driver->options->has_terminal) {
        const char *term = getenv("TERM");
        session->term = term != NULL ? term : "dumb";
        (void)ioctl(STDIN_FILENO, TCGETS, session->modes);
        (void)ioctl(STDIN_FILENO, TIOCGWINSZ, session->window);
        return;
    }
    for (int i = SESSION_STDOUT; i <= SESSION_STDERR; i++) {
        driver->guards[i].descriptor = STDOUT_FILENO + i;
        driver->escaped[i] =
            isatty(STDOUT_FILENO + i) ? guard_open(&driver->guards[i], _IONBF) : NULL;
    }
}

static void close_streams(const struct driver *driver)
{
    if (driver->options->has_terminal) {
        (void)ioctl(STDIN_FILENO, TCSETS, driver->session.modes);
    }
    for (int i = SESSION_STDOUT; i <= SESSION_STDERR; i++) {
        if (driver->escaped[i] != NULL) {
            (void)fclose(driver->escaped[i]);
        }
    }
}

/* An error of the host ends squall in the middle of an event. */
static void close_at_exit(void)
{
    if (current != NULL) {
        close_streams(current);
    }
}

struct shell_session_result shell_session_run(const struct shell_session_options *options)
{
    static struct driver driver; /* the node refers to it until the world is freed */
    const uint32_t signal_count = options->has_terminal ? ARRAY_COUNT(handled) : PLAIN_SIGNALS;
    ASSERT(driver.options == NULL);
    driver.session.command = options->command;
    driver.session.on_output = on_output;
    driver.options = options;
    driver.world = options->node->world;
    driver.life = options->node->life;
    open_streams(&driver);
    current = &driver;
    (void)atexit(close_at_exit);
    for (uint32_t i = 0; i < signal_count; i++) {
        sigaction(handled[i], &(struct sigaction){.sa_handler = on_signal, .sa_flags = SA_ONSTACK},
                  &driver.old[i]);
    }
    const enum shell_session_end end = drive(&driver);
    close_streams(&driver);
    for (uint32_t i = 0; i < signal_count; i++) {
        sigaction(handled[i], &driver.old[i], NULL);
    }
    current = NULL;
    return (struct shell_session_result){end, driver.session.status, driver.session.failure};
}
