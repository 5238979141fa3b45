/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Makes frequent system calls from the sites that arch/x86_64/patch.c can patch. They must behave
 * as on Linux before and after they are patched. With an argument, the program then prints its
 * clock between short sleeps for ever. */
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define CALLS 200

#define CHECK(condition)                                                                           \
    ((condition) ? (void)0 : (printf("line %d: not %s\n", __LINE__, #condition), exit(1)))

/* Each returns the result of the call, or 1 if the call has changed a register, the carry flag or
 * the red zone. `by_constant` ignores the number and always sleeps. */
long by_constant(long number, const void *first);
long by_load(long number, const void *first);
long by_moves(long number, const void *first);
long by_branch(long number, const void *first); /* as read(2) in glibc 2.36 */
long by_store(long number, const void *first);  /* as cancellable calls in musl and glibc 2.41 */
extern const uint8_t by_constant_site[], by_load_site[], by_moves_site[], by_branch_site[],
    by_store_site[];

__asm__(".pushsection .text\n"
        ".macro begin name\n"
        "\\name: push %rbx; push %rdi; push %rdi; mov %rdi, %rax; mov %rsi, %rdi; mov %rsi, %rbx\n"
        "    xor %esi, %esi; xor %ecx, %ecx; mov $77, %r8d; mov $77, %r9d\n"
        "    movq %r8, %xmm0; movq %r8, %xmm15; mov %r8, -8(%rsp); stc\n"
        ".endm\n"
        ".macro end name\n"
        "\\name\\()_site: syscall; jnc 1f\n"
        "    movq %xmm0, %rcx; movq %xmm15, %rdx\n"
        "    .irp place, %rcx, %rdx, %r8, %r9, -8(%rsp); cmpq $77, \\place; jne 1f; .endr\n"
        "    cmp %rbx, %rdi; je 2f\n"
        "1:  mov $1, %eax\n"
        "2:  add $16, %rsp; pop %rbx; ret\n"
        ".endm\n"
        "begin by_constant; mov $35, %eax; end by_constant\n"
        "begin by_load; mov 8(%rsp), %rax; end by_load\n"
        "begin by_moves; mov %rsi, %r10; mov %rdi, %rdx; mov %rcx, %rsi; mov %rbx, %rdi\n"
        "end by_moves\n"
        "begin by_branch; cmpb $2, one(%rip); jae 1f; mov %rbx, %rdi; end by_branch\n"
        "begin by_store; mov %r8, 8(%rsp); end by_store\n"
        ".section .rodata; one: .byte 1, 2, 2, 2, 2, 2, 2, 2\n"
        ".popsection\n"
        /* The trampolines need room after the code, wherever the compiler has ended it. */
        ".pushsection .fini, \"ax\"; .balign 4096, 0x90; .popsection");

static volatile sig_atomic_t alarms;

static void on_alarm(int number)
{
    (void)number;
    alarms++;
}

static void check_site(long (*call)(long, const void *))
{
    const struct timespec brief = {0, 1000};
    const struct timespec second = {1, 0};
    int status = -1;
    for (int i = 0; i < CALLS; i++) {
        CHECK(call(SYS_nanosleep, &brief) == 0);
    }
    CHECK(call(SYS_nanosleep, NULL) == -EFAULT);
    alarms = 0;
    setitimer(ITIMER_REAL, &(struct itimerval){.it_value = {0, 50000}}, NULL);
    CHECK(call(SYS_nanosleep, &second) == -EINTR && alarms == 1);
    CHECK(call == by_constant || call(SYS_getpid, NULL) == getpid());
    /* NOLINTNEXTLINE(clang-analyzer-security.insecureAPI.vfork): the child shares the patches */
    const pid_t child = vfork();
    if (child == 0) {
        _exit((int)call(SYS_nanosleep, &brief)); /* NOLINT(clang-analyzer-unix.Vfork) */
    }
    CHECK(call(SYS_nanosleep, &brief) == 0);
    CHECK(waitpid(child, &status, 0) == child && status == 0);
}

/* Sleeps while an AVX register holds the argument. Returns what it holds afterwards. */
static void *keep_vector(void *value)
{
    const struct timespec brief = {0, 1000};
    for (int i = 0; i < CALLS; i++) {
        long number = SYS_nanosleep;
        __asm__ volatile("vmovq %1, %%xmm7; vinsertf128 $1, %%xmm7, %%ymm7, %%ymm7\n"
                         "mov $35, %%eax; syscall\n"
                         "vextractf128 $1, %%ymm7, %%xmm7; vmovq %%xmm7, %1"
                         : "+a"(number), "+r"(value)
                         : "D"(&brief), "S"(0L)
                         : "rcx", "r11", "xmm7", "memory");
    }
    return value;
}

static void *read_for_ever(void *file)
{
    char byte = 0;
    while (read(*(int *)file, &byte, 1) == 1) {
    }
    return NULL;
}

static void check_threads(void)
{
    pthread_t thread;
    void *result = NULL;
    int ends[2];
    if (__builtin_cpu_supports("avx")) {
        CHECK(pthread_create(&thread, NULL, keep_vector, &thread) == 0);
        CHECK(keep_vector(ends) == ends && pthread_join(thread, &result) == 0 && result == &thread);
    }
    CHECK(pipe(ends) == 0 && pthread_create(&thread, NULL, read_for_ever, ends) == 0);
    for (int i = 0; i < CALLS; i++) {
        CHECK(write(ends[1], "", 1) == 1);
    }
    usleep(10000);
    CHECK(pthread_cancel(thread) == 0 && pthread_join(thread, &result) == 0);
    CHECK(result == PTHREAD_CANCELED);
}

/* True if frequent calls have changed the code of a libc function. */
static int patches_libc(void)
{
    const void *code = (const void *)(uintptr_t)getppid;
    uint8_t before[16];
    memcpy(before, code, sizeof(before));
    for (int i = 0; i < CALLS; i++) {
        (void)getppid();
    }
    return memcmp(before, code, sizeof(before)) != 0;
}

int main(int count, char **words)
{
    const uint8_t jump = 0xe9;
    (void)words;
    CHECK(setvbuf(stdout, NULL, _IOLBF, 0) == 0 && signal(SIGALRM, on_alarm) != SIG_ERR);
    check_site(by_constant);
    check_site(by_load);
    check_site(by_moves);
    check_site(by_branch);
    check_site(by_store);
    printf("as on Linux, %d sites patched\n",
           (by_constant_site[-5] == jump) + (by_load_site[-5] == jump) +
               (by_moves_site[-6] == jump) + (by_branch_site[-12] == jump) +
               (by_store_site[-5] == jump));
    printf("libc: %d patched\n", patches_libc());
    if (count == 1) {
        check_threads();
        return 0;
    }
    for (;;) {
        struct timespec now;
        for (int i = 0; i < 7; i++) {
            usleep(120);
        }
        clock_gettime(CLOCK_MONOTONIC, &now);
        printf("clock %ld.%09ld\n", now.tv_sec - 10, now.tv_nsec); /* it starts at 10 s */
    }
}
