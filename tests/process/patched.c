/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Makes frequent system calls from the sites that preload/patch.c knows. They must behave as on
 * Linux before and after they are patched. With an argument, the program then prints its clock
 * between short sleeps for ever. */
#include <errno.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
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
extern const uint8_t by_constant_site[], by_load_site[], by_moves_site[];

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
    setitimer(ITIMER_REAL, &(struct itimerval){.it_value = {0, 100000}}, NULL);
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

int main(int count, char **words)
{
    const uint8_t jump = 0xe9;
    (void)words;
    CHECK(setvbuf(stdout, NULL, _IOLBF, 0) == 0 && signal(SIGALRM, on_alarm) != SIG_ERR);
    check_site(by_constant);
    check_site(by_load);
    check_site(by_moves);
    printf("as on Linux, %d sites patched\n", (by_constant_site[-5] == jump) +
                                                  (by_load_site[-5] == jump) +
                                                  (by_moves_site[-6] == jump));
    if (count == 1) {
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
