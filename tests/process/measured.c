/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Prints how long patterns of computation take, for tests/cli/kernel/measured_cpu.sh. Each line is
 * a name and microseconds. Every pattern does the same work, so that its time can be compared. */
#include <err.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define STEPS   40000000
#define THREADS 4
#define PIECES  1000
#define WAIT_US 200

static int ends[2];
static atomic_int is_released;

static long microseconds(clockid_t clock)
{
    struct timespec now;
    clock_gettime(clock, &now);
    return (now.tv_sec * 1000000) + (now.tv_nsec / 1000);
}

static void work(long steps)
{
    uint64_t state = 1;
    for (long i = 0; i < steps; i++) {
        state = state * 3 + (state >> 7);
        __asm__ volatile("" : "+r"(state));
    }
}

static void once(void)
{
    work(STEPS);
}

/* Each piece is shorter than a quantum of the recording. */
static void pieces(void)
{
    for (int i = 0; i < 10 * PIECES; i++) {
        work(STEPS / 10 / PIECES);
        (void)getppid();
    }
}

static void *do_share(void *unused)
{
    work(STEPS / THREADS);
    return unused;
}

static void threads(void)
{
    pthread_t thread[THREADS];
    for (int i = 0; i < THREADS; i++) {
        pthread_create(&thread[i], NULL, do_share, NULL);
    }
    for (int i = 0; i < THREADS; i++) {
        pthread_join(thread[i], NULL);
    }
}

/* The parent must not get the byte before the child has done its work. */
static void piped(void)
{
    char byte = 0;
    if (fork() == 0) {
        work(STEPS);
        _exit(write(ends[1], &byte, 1) != 1);
    }
    if (read(ends[0], &byte, 1) != 1) {
        err(1, "read");
    }
}

static void killed(void)
{
    const pid_t child = fork();
    if (child == 0) {
        work(4L * STEPS);
        _exit(0);
    }
    usleep(1000);
    kill(child, SIGTERM);
    waitpid(child, NULL, 0);
}

static void executed(void)
{
    const pid_t child = fork();
    if (child == 0) {
        execl("/proc/self/exe", "measured", "work", NULL);
        _exit(1);
    }
    waitpid(child, NULL, 0);
}

static void *release(void *unused)
{
    usleep(1000);
    is_released = 1;
    return unused;
}

static void spin_after(long steps)
{
    pthread_t thread;
    is_released = 0;
    pthread_create(&thread, NULL, release, NULL);
    work(steps);
    while (!is_released) {
    }
    pthread_join(thread, NULL);
}

static void spin(void)
{
    spin_after(0);
}

static void work_and_spin(void)
{
    spin_after(4L * STEPS);
}

/* A thread that has been busy for long must still see its clock advance in small steps. */
static void watch_clock(void)
{
    for (int i = 0; i < PIECES / 10; i++) {
        const long end_us = microseconds(CLOCK_MONOTONIC) + WAIT_US;
        while (microseconds(CLOCK_MONOTONIC) < end_us) {
        }
    }
}

static void report(const char *name, clockid_t clock, void (*pattern)(void))
{
    const long start_us = microseconds(clock);
    pattern();
    printf("%s %ld\n", name, microseconds(clock) - start_us);
}

int main(int argc, char **argv)
{
    (void)argv;
    if (argc > 1) {
        once();
        return 0;
    }
    if (pipe(ends) != 0) {
        err(1, "pipe");
    }
    report("once", CLOCK_MONOTONIC, once);
    report("clock", CLOCK_MONOTONIC, watch_clock);
    report("cputime", CLOCK_PROCESS_CPUTIME_ID, once);
    report("pieces", CLOCK_MONOTONIC, pieces);
    report("threads", CLOCK_MONOTONIC, threads);
    report("pipe", CLOCK_MONOTONIC, piped);
    report("killed", CLOCK_MONOTONIC, killed);
    report("exec", CLOCK_MONOTONIC, executed);
    report("spin", CLOCK_MONOTONIC, spin);
    report("workspin", CLOCK_MONOTONIC, work_and_spin);
    (void)fflush(stdout);
    pause();
    return 0;
}
