/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Crashes or hangs after 100 ms. tests/cli/kernel/programs_stacks.sh finds the marked lines.
 *   crashing null|handled|abort|overflow|deadlock|spin|idle */
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static pthread_mutex_t accounts = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t journal = PTHREAD_MUTEX_INITIALIZER;
static volatile long counter;
static volatile long *volatile invalid = (volatile long *)16;

static void store(void)
{
    *invalid = 1; /* null */
}

static void on_fault(int signal)
{
    (void)signal;
    abort();
}

static void give_up(void)
{
    abort(); /* abort */
}

static long recurse(long depth) /* NOLINT(misc-no-recursion) */
{
    return counter < 0 ? 0 : recurse(depth + 1) + 1;
}

static void *audit(void *unused)
{
    pthread_mutex_lock(&journal);
    usleep(10000);
    pthread_mutex_lock(&accounts); /* audit */
    return unused;
}

static void transfer(void)
{
    pthread_t thread;
    pthread_mutex_lock(&accounts);
    pthread_create(&thread, NULL, audit, NULL);
    usleep(5000);
    pthread_mutex_lock(&journal); /* transfer */
}

static void spin(void)
{
    (void)!write(STDOUT_FILENO, "last words\n", strlen("last words\n"));
    while (counter >= 0) {
        counter++;
    }
}

int main(int argc, char **argv)
{
    const char *how = argc > 1 ? argv[1] : "";
    usleep(100000);
    if (strcmp(how, "handled") == 0) {
        (void)signal(SIGSEGV, on_fault);
    }
    if (strcmp(how, "null") == 0 || strcmp(how, "handled") == 0) {
        store();
    } else if (strcmp(how, "abort") == 0) {
        give_up();
    } else if (strcmp(how, "overflow") == 0) {
        counter = recurse(0);
    } else if (strcmp(how, "deadlock") == 0) {
        transfer();
    } else if (strcmp(how, "spin") == 0) {
        spin();
    }
    pause();
    return 0;
}
