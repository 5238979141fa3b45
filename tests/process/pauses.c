/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loses updates only if a thread stops between two instructions. Usage: pauses MODE [LIBRARY]. The
 * variable FIXED repairs the races. The file is also the library that the mode `library` loads
 * repeatedly.
 */
#include <dlfcn.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define WORKERS 3
#define ROUNDS  30
#define PAGE    4096
#define LONG_MS 60

typedef void deposit_function(volatile long *balance, bool is_fixed);
deposit_function deposit;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static deposit_function *chosen;
static volatile long *account;
static bool wants_fix;
static volatile sig_atomic_t traps;
static volatile int half_count = 2; /* the compiler cannot unroll a loop over the halves */
static bool has_output;
static volatile bool is_closed;

static void require(bool condition, const char *what)
{
    if (!condition) {
        puts(what);
        exit(1);
    }
}

void deposit(volatile long *balance, bool is_fixed)
{
    if (is_fixed) {
        __atomic_add_fetch(balance, 1, __ATOMIC_SEQ_CST);
    } else {
        long sum = *balance;
        __asm__("" : "+r"(sum)); /* else the compiler can load and store in one instruction */
        *balance = sum + 1;      /* the race */
    }
}

static void deposit_with_lock(volatile long *balance, bool is_fixed)
{
    pthread_mutex_lock(&lock);
    const long before = *balance;
    if (!is_fixed) {
        pthread_mutex_unlock(&lock);
        pthread_mutex_lock(&lock);
    }
    *balance = before + 1;
    pthread_mutex_unlock(&lock);
}

/* The halves differ only if a thread stops in the second iteration of the loop. */
static void deposit_with_loop(volatile long *balance, bool is_fixed)
{
    static volatile union {
        uint64_t whole;
        uint32_t halves[2];
    } copies;
    const uint64_t seen = copies.whole;
    require((uint32_t)seen == seen >> 32, "wrong balance");
    for (int i = 0, count = half_count; i < count && !is_fixed; i++) {
        copies.halves[i] = (uint32_t)seen + 1;
    }
    deposit(balance, true);
}

static long now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* A pause in `deposit` holds up all threads. The first turns show squall the rate of the output. */
static void deposit_in_turn(volatile long *balance, bool is_fixed)
{
    static int turns;
    for (long i = 0, unused = 0; i < ROUNDS; i++) {
        usleep(1000);
        pthread_mutex_lock(&lock);
        const long start_ms = now_ms();
        if (++turns > ROUNDS) {
            deposit(&unused, is_fixed);
        }
        require(now_ms() - start_ms < LONG_MS, "a long pause");
        require(!has_output || write(STDOUT_FILENO, "", 0) == 0, "write");
        pthread_mutex_unlock(&lock);
    }
    deposit(balance, true);
}

static void deposit_and_trap(volatile long *balance, bool is_fixed)
{
#ifdef __x86_64__
    __asm__ volatile("int3");
#else
    __asm__ volatile("brk 0");
#endif
    deposit(balance, is_fixed);
}

static void count_trap(int signal, siginfo_t *info, void *context)
{
    (void)info, (void)context;
#ifdef __aarch64__
    ((ucontext_t *)context)->uc_mcontext.pc += 4;
#endif
    __atomic_add_fetch(&traps, signal == SIGTRAP, __ATOMIC_SEQ_CST);
}

static void *work(void *unused)
{
    for (int round = 0; round < ROUNDS; round++) {
        usleep(1000);
        chosen(account, wants_fix);
    }
    return unused;
}

static void *watch(void *unused)
{
    while (!is_closed) {
        usleep(100);
    }
    require(wants_fix, "wrong balance");
    return unused;
}

/* Without pause points, the other thread runs only if the exit itself is delayed. */
static void run_until_exit(void)
{
    pthread_t thread;
    require(pthread_create(&thread, NULL, watch, NULL) == 0, "pthread_create");
    is_closed = true;
    _exit(0);
}

static void check_balance(void)
{
    require(*account == (long)WORKERS * ROUNDS, "wrong balance");
    *account = 0;
}

static void run_threads(deposit_function *function)
{
    pthread_t threads[WORKERS];
    chosen = function;
    for (int i = 0; i < WORKERS; i++) {
        require(pthread_create(&threads[i], NULL, work, NULL) == 0, "pthread_create");
    }
    for (int i = 0; i < WORKERS; i++) {
        pthread_join(threads[i], NULL);
    }
    check_balance();
}

static void run_processes(void)
{
    int status = 0;
    account = mmap(NULL, PAGE, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    chosen = deposit;
    for (int i = 0; i < WORKERS; i++) {
        if (fork() == 0) {
            work(NULL);
            _exit(0);
        }
    }
    while (wait(&status) > 0) {
        require(status == 0, "a child has failed");
    }
    check_balance();
}

static void run_library(const char *path)
{
    const bool is_fixed = wants_fix;
    for (int i = 0; i < 3; i++) {
        deposit_function *function = NULL;
        void *library = dlopen(path, RTLD_NOW);
        require(library != NULL, "dlopen");
        *(void **)&function = dlsym(library, "deposit");
        wants_fix = is_fixed || i < 2; /* only code that has replaced other code has the race */
        run_threads(function);
        dlclose(library);
    }
}

/* Breakpoints must leave the code unwritable, and must be gone when the program changes that. */
static void run_with_own_code(void)
{
    static char before[PAGE];
    char line[512];
    char *page = (char *)((size_t)deposit / PAGE * PAGE);
    memcpy(before, page, PAGE);
    const struct sigaction action = {.sa_sigaction = count_trap, .sa_flags = SA_SIGINFO};
    require(sigaction(SIGTRAP, &action, NULL) == 0, "sigaction");
    run_threads(deposit_and_trap);
    require(traps == WORKERS * ROUNDS, "the program has missed its own traps");
    require(memcmp(before, page, PAGE) != 0, "the code has no breakpoints");
    FILE *maps = fopen("/proc/self/maps", "r");
    while (maps != NULL && fgets(line, sizeof(line), maps) != NULL) {
        require(strstr(line, " rwx") == NULL, "code is writable");
    }
    require(maps != NULL && fclose(maps) == 0, "/proc/self/maps");
    require(mprotect(page, PAGE, PROT_READ | PROT_WRITE | PROT_EXEC) == 0, "mprotect");
    require(memcmp(before, page, PAGE) == 0, "writable code has breakpoints");
}

int main(int argc, char **argv)
{
    static long balance;
    const char *mode = argc > 1 ? argv[1] : "";
    account = &balance;
    wants_fix = getenv("FIXED") != NULL;
    if (strcmp(mode, "threads") == 0) {
        run_threads(deposit);
    } else if (strcmp(mode, "locks") == 0) {
        run_threads(deposit_with_lock);
    } else if (strcmp(mode, "loop") == 0) {
        run_threads(deposit_with_loop);
    } else if (strcmp(mode, "writing") == 0 || strcmp(mode, "silent") == 0) {
        has_output = strcmp(mode, "writing") == 0;
        run_threads(deposit_in_turn);
    } else if (strcmp(mode, "exit") == 0) {
        run_until_exit();
    } else if (strcmp(mode, "processes") == 0) {
        run_processes();
    } else if (strcmp(mode, "library") == 0 && argc > 2) {
        run_library(argv[2]);
    } else {
        run_with_own_code();
    }
    return 0;
}
