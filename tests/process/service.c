/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A server for tests/cli/kernel/operate.sh. Its arguments are steps:
 *
 *   out:TEXT, err:TEXT   writes to a stream; | is a line break
 *   long:N               writes a line of N bytes, in small pieces
 *   sleep:MS             sleeps
 *   fork, end            the steps between these run in a child process
 *   term:STATUS          exits with this status 300 ms after SIGTERM or SIGINT
 *   deaf                 ignores SIGTERM
 *   exit:STATUS, abort   ends the program
 *   race                 runs two threads with a race that needs a stall
 *
 * After the last step it waits forever. */
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define ROUNDS 20

static int term_status;
static atomic_int committed;

static void put(int file, const char *text, size_t size)
{
    if (write(file, text, size) != (ssize_t)size) {
        _exit(99);
    }
}

static void put_lines(int file, char *text)
{
    for (char *at = strchr(text, '|'); at != NULL; at = strchr(at, '|')) {
        *at = '\n';
    }
    put(file, text, strlen(text));
}

static void on_term(int signal)
{
    put(1, signal == SIGINT ? "got INT\n" : "got TRM\n", strlen("got INT\n"));
    const struct timespec pause = {0, 300000000};
    nanosleep(&pause, NULL); /* NOLINT(bugprone-signal-handler,cert-sig30-c): it is safe */
    _exit(term_status);
}

/* The bug: a write is acknowledged before it is visible. */
static void *acknowledge(void *argument)
{
    for (int i = 1; i <= ROUNDS; i++) {
        put(*(const int *)argument, "x", 1);
        committed = i;
        usleep(10000);
    }
    return NULL;
}

/* The reader looks 1 ms after each acknowledgment, so no order of the threads alone shows the bug.
 */
static void race(void)
{
    static int ends[2];
    pthread_t thread;
    char byte = 0;
    if (pipe(ends) != 0 || pthread_create(&thread, NULL, acknowledge, &ends[1]) != 0) {
        _exit(99);
    }
    for (int i = 1; i <= ROUNDS && read(ends[0], &byte, 1) == 1; i++) {
        usleep(1000);
        if (committed < i) {
            put(1, "stale read\n", strlen("stale read\n"));
            _exit(1);
        }
    }
}

static void run_step(char *step)
{
    char *colon = strchr(step, ':');
    const int number = colon != NULL ? (int)strtol(colon + 1, NULL, 10) : 0;
    if (strncmp(step, "out:", 4) == 0 || strncmp(step, "err:", 4) == 0) {
        put_lines(step[0] == 'o' ? 1 : 2, step + 4);
    } else if (strncmp(step, "long:", 5) == 0) {
        for (int i = 0; i < number; i += 50) {
            put(1, "01234567890123456789012345678901234567890123456789", 50);
        }
        put(1, "\n", 1);
    } else if (strncmp(step, "sleep:", 6) == 0) {
        usleep((useconds_t)number * 1000);
    } else if (strncmp(step, "term:", 5) == 0) {
        term_status = number;
        sigaction(SIGTERM, &(struct sigaction){.sa_handler = on_term}, NULL);
        sigaction(SIGINT, &(struct sigaction){.sa_handler = on_term}, NULL);
    } else if (strcmp(step, "deaf") == 0) {
        sigaction(SIGTERM, &(struct sigaction){.sa_handler = SIG_IGN}, NULL);
    } else if (strncmp(step, "exit:", 5) == 0 || strcmp(step, "end") == 0) {
        _exit(number);
    } else if (strcmp(step, "abort") == 0) {
        abort();
    } else if (strcmp(step, "race") == 0) {
        race();
    }
}

int main(int count, char **steps)
{
    for (int i = 1; i < count; i++) {
        if (strcmp(steps[i], "fork") == 0 && fork() != 0) {
            while (i + 1 < count && strcmp(steps[i], "end") != 0) {
                i++;
            }
        } else {
            run_step(steps[i]);
        }
    }
    for (;;) {
        pause();
    }
}
