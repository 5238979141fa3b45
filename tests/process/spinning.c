/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loops without system calls. Another thread ends each after 3 ms. The program prints their
 * counters, and exits with 1 if a loop has had an effect that it cannot have on Linux.
 *   spinning [bounded] */
#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define FINITE 60000000

static atomic_int is_busy;
static atomic_int lock;
static atomic_ulong shared;
static _Thread_local volatile uint32_t local;

static void must(int holds)
{
    if (!holds) {
        exit(1);
    }
}

static void take_lock(void)
{
    while (atomic_exchange(&lock, 1) != 0) {
    }
}

static void *release(void *unused)
{
    usleep(3000);
    take_lock();
    is_busy = 0;
    lock = 0;
    return unused;
}

static uint64_t count(void)
{
    uint64_t spins = 0;
    while (is_busy) {
        spins++;
    }
    return spins;
}

static uint64_t count_down(void)
{
    int64_t spins = -5;
    while (is_busy) {
        spins -= 3;
    }
    must(spins < -5 && (spins + 5) % 3 == 0);
    return (uint64_t)-spins;
}

static uint64_t count_twice(void)
{
    const uint64_t before = shared;
    uint64_t own = 0;
    while (is_busy) {
        shared += 2;
        own++;
    }
    must(shared - before == 2 * own);
    return own;
}

static uint64_t back_off(void)
{
    for (int pauses = 1; is_busy; pauses = pauses < 6 ? pauses + 1 : pauses) {
        for (int i = 0; i < pauses; i++) {
#ifdef __x86_64__
            __builtin_ia32_pause();
#else
            __asm__ volatile("yield" : : : "memory");
#endif
            local++;
        }
    }
    return local;
}

/* The thread must not always sleep while it holds the lock. */
static uint64_t poll_under_lock(void)
{
    uint32_t polls = 0;
    for (int is_waiting = 1; is_waiting; polls++) {
        take_lock();
        is_waiting = is_busy;
        lock = 0;
    }
    return polls;
}

/* It ends by itself, so it is a computation, and no virtual time may pass. */
static uint64_t count_to_end(void)
{
    static volatile long done;
    while (is_busy && done != FINITE) {
        done++;
    }
    must(is_busy);
    return (uint64_t)done;
}

static uint64_t count_to_limit(void)
{
    uint64_t spins = 0;
    while (is_busy && spins < UINT64_MAX / 2) {
        spins++;
    }
    return spins;
}

static uint64_t read_counter(void)
{
#ifdef __x86_64__
    return __builtin_ia32_rdtsc();
#else
    uint64_t value = 0;
    __asm__ volatile("mrs %0, cntvct_el0" : "=r"(value));
    return value;
#endif
}

static void run(uint64_t (*loop)(void))
{
    pthread_t thread;
    is_busy = 1;
    must(pthread_create(&thread, NULL, release, NULL) == 0);
    const uint64_t result = loop();
    must(pthread_join(thread, NULL) == 0 && result > 0);
    printf("%llu\n", (unsigned long long)result);
}

int main(int argc, char **argv)
{
    (void)argv;
    if (argc > 1) {
        run(count_to_limit);
    }
    for (int i = 0; i < 100; i++) { /* MySQL divides by such a difference */
        const uint64_t before = read_counter();
        must(read_counter() > before);
    }
    run(count);
    run(count_down);
    run(count_twice);
    run(count_twice);
    run(back_off);
    run(poll_under_lock);
    run(count_to_end);
    return 0;
}
