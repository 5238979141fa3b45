/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Programs without a race that breakpoints or pauses can disturb. Usage: pause_victims MODE. */
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define WORKERS 3
#define ROUNDS  30
#define PAGE    4096

static const char *mode;

/* These functions contain constants, which decode as instructions that access memory. */
int look_up(long index);
__attribute__((visibility("hidden"))) int look_up_from(const int *table, long index);
/* On arm64, the linker cannot put a local label into the global offset table. */
extern const int distant_table[] __attribute__((visibility("hidden")));
#ifdef __x86_64__
#define SPIN_HINT() __builtin_ia32_pause()
#define TABLE_BASE  0
#define ORIGINAL    "\x8b\x04\xb7\xc3" /* look_up_from */
#define TRAP        "\xcc\x0f\x0b\xf4"
__asm__(".pushsection .text\n"
        "look_up: .cfi_startproc\n"
        "    lea 1f(%rip), %rax\n"
        "    jmp 2f\n"
        "1:  .long 1, 2, 3\n"
        "2:  mov (%rax,%rdi,4), %eax\n"
        "    ret\n"
        "    .cfi_endproc\n"
        "look_up_from: .cfi_startproc\n"
        "    mov (%rdi,%rsi,4), %eax\n"
        "    ret\n"
        "distant_table: .long 1, 2, 3\n"
        "    .cfi_endproc\n"
        ".popsection");
#else
#define SPIN_HINT() __asm__ volatile("yield")
#define TABLE_BASE  (int)0xb9400000 /* ldr w0, [x0] */
#define ORIGINAL    "\x00\x78\x61\xb8\xc0\x03\x5f\xd6"
#define TRAP        "\x00\x00\x20\xd4\xc0\x03\x5f\xd6"
__asm__(".pushsection .text\n"
        "look_up: .cfi_startproc\n"
        "    adr x1, 1f\n"
        "    b 2f\n"
        "1:  .long 0xb9400001, 0xb9400002, 0xb9400003\n"
        "2:  ldr w0, [x1, x0, lsl 2]\n"
        "    ret\n"
        "    .cfi_endproc\n"
        "look_up_from: .cfi_startproc\n"
        "    ldr w0, [x0, x1, lsl 2]\n"
        "    ret\n"
        "distant_table: .long 0xb9400001, 0xb9400002, 0xb9400003\n"
        "    .cfi_endproc\n"
        ".popsection");
#endif

static void read_tables(void)
{
    for (int i = 0; i < 3; i++) {
        if (look_up(i) != TABLE_BASE + i + 1 ||
            look_up_from(distant_table, i) != TABLE_BASE + i + 1) {
            exit(1);
        }
    }
}

static bool is(const char *name)
{
    return strcmp(mode, name) == 0;
}

/* squall cannot prove that this loop is endless, because it compares a counter. */
static void take_spin_lock(long tries_max, bool backs_off)
{
    static int is_locked;
    unsigned draw = 1;
    for (long tries = 0; __atomic_exchange_n(&is_locked, 1, __ATOMIC_SEQ_CST) != 0; tries++) {
        if (tries == tries_max) {
            (void)raise(is("crash") ? SIGSEGV : SIGABRT);
        }
        draw = (draw * 69069) + 1;
        for (unsigned left = backs_off ? draw >> 24 : 0; left > 0; left--) {
            SPIN_HINT();
        }
    }
    if (!is("spin")) { /* the call can stall, and the digest covers the length of the wait */
        dprintf(STDOUT_FILENO, "%u\n", draw);
    }
    __atomic_store_n(&is_locked, 0, __ATOMIC_SEQ_CST);
}

static void *work(void *unused)
{
    for (int round = 0; round < ROUNDS; round++) {
        usleep(1000);
        if (is("tables")) {
            read_tables();
        } else if (is("spin") || is("backoff") || is("watchdog") || is("crash")) {
            take_spin_lock(is("watchdog") || is("crash") ? 50000000 : 1000000000000, is("backoff"));
        } else if (is("impatient")) { /* it gives up after about 100 ms */
            take_spin_lock(15000000, false);
        }
    }
    return unused;
}

/* The function has never run, so it has its breakpoints. */
static bool has_original_code(void)
{
    return memcmp((const void *)(size_t)look_up_from, ORIGINAL, sizeof(ORIGINAL) - 1) == 0;
}

static int run_copy(const void *code)
{
    static const int table[] = {0};
    int (*copy)(const int *, long) = NULL;
    void *page =
        mmap(NULL, PAGE, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    *(void **)&copy = memcpy(page, code, sizeof(ORIGINAL) - 1);
    __builtin___clear_cache(page, (char *)page + PAGE);
    return copy(table, 0);
}

int main(int argc, char **argv)
{
    pthread_t threads[WORKERS];
    mode = argc > 1 ? argv[1] : "";
    for (int i = 0; i < WORKERS; i++) {
        pthread_create(&threads[i], NULL, work, NULL);
    }
    for (int i = 0; i < WORKERS; i++) {
        pthread_join(threads[i], NULL);
    }
    if (is("verify")) {
        return has_original_code() ? 0 : 1;
    }
    if (is("copy")) { /* the original has never run, so it has its breakpoint */
        return run_copy((const void *)(size_t)look_up_from);
    }
    return is("trap") ? run_copy(TRAP) : 0;
}
