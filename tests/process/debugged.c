/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The program that tests/cli/kernel/gdb.sh debugs. Its argument selects how it fails. */
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define WORKERS 2

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static _Thread_local long own_number;
static const char *mode = "";
static volatile int is_released;
static long total;
static char received[8];
static int *volatile nowhere;

static long add(long amount)
{
    pthread_mutex_lock(&mutex);
    total += amount;
    const long sum = total;
    pthread_mutex_unlock(&mutex);
    return sum;
}

#ifdef __x86_64__
#define READ_COUNTER()                                                                             \
    ({                                                                                             \
        unsigned leaf = 0;                                                                         \
        __asm__ volatile("cpuid" : "+a"(leaf) : : "rbx", "rcx", "rdx");                            \
        __builtin_ia32_rdtsc() + leaf;                                                             \
    })
#else
#define READ_COUNTER()                                                                             \
    ({                                                                                             \
        unsigned long long value;                                                                  \
        __asm__ volatile("mrs %0, cntvct_el0" : "=r"(value));                                      \
        value;                                                                                     \
    })
#endif

/* Each line enters the node's kernel in another way. */
static void observe(void)
{
    struct timespec now;
    const unsigned long long ticks = READ_COUNTER();
    clock_gettime(CLOCK_MONOTONIC, &now);
    usleep(10000);
    printf("%ld %llu %ld\n", own_number, ticks, now.tv_nsec);
}

static void write_nowhere(void)
{
    *nowhere = 1;
}

static void loop_forever(void)
{
    for (volatile unsigned long i = 0;; i = 3 * i + 1) {
    }
}

static void fail(void)
{
    if (strcmp(mode, "crash") == 0 || strcmp(mode, "handled") == 0) {
        write_nowhere();
    } else if (strcmp(mode, "abort") == 0) {
        abort();
    } else if (strcmp(mode, "exit") == 0) {
        exit(3);
    } else if (strcmp(mode, "hang") == 0) {
        loop_forever();
    }
}

static void *work(void *number)
{
    own_number = *(long *)number;
    for (int round = 0;; round++) {
        add(own_number);
        observe();
        if (round == 50 && own_number == WORKERS) {
            fail();
        }
        is_released = round > 60;
    }
    return NULL;
}

static void on_fault(int signal)
{
    sleep(0);
    _exit(signal);
}

/* The child must not inherit a breakpoint in `add`. */
static void ask_child(void)
{
    int ends[2];
    int status = 0;
    if (pipe(ends) != 0) {
        abort();
    }
    if (fork() == 0) {
        pthread_mutex_init(&mutex, NULL);
        _exit(add(0) > 0 && write(ends[1], "child", 5) == 5 ? 0 : 1);
    }
    if (read(ends[0], received, sizeof(received) - 1) != 5 || wait(&status) < 0 || status != 0) {
        abort();
    }
}

int main(int argc, char **argv)
{
    static long numbers[WORKERS] = {1, 2};
    mode = argc > 1 ? argv[1] : "";
    setvbuf(stdout, NULL, _IOLBF, 0);
    if (strcmp(mode, "handled") == 0) {
        signal(SIGSEGV, on_fault);
    }
    for (int i = 0; i < WORKERS; i++) {
        pthread_t thread;
        pthread_create(&thread, NULL, work, &numbers[i]);
    }
    usleep(300000);
    ask_child();
    usleep(318000);
    while (!is_released) {
    }
    for (;;) {
        pause();
    }
}
