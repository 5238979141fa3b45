/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks the state that each thread has for itself, and the file offset that threads share. It
 * passes on Linux and under squall. With an argument, it keeps running afterwards. */
#include <fcntl.h>
#include <fenv.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>
#ifdef __x86_64__
#include <asm/prctl.h>
#include <xmmintrin.h>
#endif

#define MUST(condition) must(condition, #condition)
#define THREADS         4
#define ROUNDS          50

static const int roundings[THREADS] = {FE_TONEAREST, FE_UPWARD, FE_DOWNWARD, FE_TOWARDZERO};
static _Thread_local const void *local;
static atomic_int is_released;
static int file;

static void must(int holds, const char *condition)
{
    if (!holds) {
        (void)fprintf(stderr, "failed: %s\n", condition);
        _exit(1);
    }
}

#ifdef __x86_64__
/* Sleeps with a `syscall` instruction, which must change only rax, rcx and r11. */
static void sleep_with_registers(long value)
{
    const struct timespec delay = {0, 1000};
    register long r8 __asm__("r8") = value + 1;
    register long r10 __asm__("r10") = value + 2;
    register long r15 __asm__("r15") = value + 3;
    long rbx = value + 4;
    long rdx = value + 5;
    long result = SYS_nanosleep;
    double vector = (double)value;
    char has_carry = 0;
    __asm__ volatile("stc; syscall"
                     : "+a"(result), "+b"(rbx), "+d"(rdx), "+r"(r8), "+r"(r10), "+r"(r15),
                       "+x"(vector), "=@ccc"(has_carry)
                     : "D"(&delay), "S"(0L)
                     : "rcx", "r11", "memory");
    MUST(r8 == value + 1 && r10 == value + 2 && r15 == value + 3 && rbx == value + 4);
    MUST(result == 0 && rdx == value + 5 && vector == (double)value && has_carry);
}

/* x86-64 has a second thread pointer, and a second rounding mode. */
static void set_other_state(void *pointer)
{
    MUST(syscall(SYS_arch_prctl, ARCH_SET_GS, pointer) == 0);
}

static void check_other_state(const void *pointer)
{
    void *base = NULL;
    MUST(_MM_GET_ROUNDING_MODE() == (unsigned)*(const int *)pointer << 3);
    MUST(syscall(SYS_arch_prctl, ARCH_GET_GS, &base) == 0 && base == pointer);
}
#else
/* Sleeps with an `svc` instruction, which must change only x0. */
static void sleep_with_registers(long value)
{
    const struct timespec delay = {0, 1000};
    register long x0 __asm__("x0") = (long)&delay;
    register long x1 __asm__("x1") = 0;
    register long x8 __asm__("x8") = SYS_nanosleep;
    register long x9 __asm__("x9") = value + 1;
    register long x16 __asm__("x16") = value + 2;
    register long x17 __asm__("x17") = value + 3;
    double vector = (double)value;
    long has_carry = 0;
    __asm__ volatile("cmp xzr, xzr; svc 0; cset %0, cs"
                     : "=r"(has_carry), "+r"(x0), "+r"(x1), "+r"(x8), "+r"(x9), "+r"(x16),
                       "+r"(x17), "+w"(vector)
                     :
                     : "cc", "memory");
    MUST(x0 == 0 && x1 == 0 && x8 == SYS_nanosleep && x9 == value + 1 && x16 == value + 2 &&
         x17 == value + 3 && vector == (double)value && has_carry);
}

#define set_other_state(pointer)
#define check_other_state(pointer)
#endif

static int has_name(const char *wanted)
{
    char name[16] = "";
    return prctl(PR_GET_NAME, name) == 0 && strcmp(name, wanted) == 0;
}

static void *keep_state(void *argument)
{
    const int rounding = *(const int *)argument;
    char name[16];
    (void)snprintf(name, sizeof(name), "mode %d", rounding);
    MUST(has_name("parent") && prctl(PR_SET_NAME, name) == 0 && fesetround(rounding) == 0);
    set_other_state(argument);
    local = argument;
    for (int i = 0; i < ROUNDS; i++) {
        usleep(100); /* squall replaces this function, so it does not trap */
        MUST(fegetround() == rounding);
        sleep_with_registers(rounding + i);
        MUST(fegetround() == rounding && local == argument && has_name(name));
        check_other_state(argument);
    }
    return NULL;
}

static void *spin(void *unused)
{
    while (is_released == 0) {
    }
    return unused;
}

static void *append(void *unused)
{
    for (int i = 0; i < ROUNDS; i++) {
        MUST(write(file, "abc", 3) == 3 && lseek(file, 0, SEEK_CUR) >= 3L * (i + 1));
    }
    return unused;
}

static void run_threads(void *(*function)(void *))
{
    pthread_t threads[THREADS];
    is_released = 0;
    for (int i = 0; i < THREADS; i++) {
        MUST(pthread_create(&threads[i], NULL, function, (void *)&roundings[i]) == 0);
    }
    usleep(500);
    is_released = 1;
    for (int i = 0; i < THREADS; i++) {
        MUST(pthread_join(threads[i], NULL) == 0);
    }
}

static void offsets(void)
{
    const long size = 3L * THREADS * ROUNDS;
    char data[8];
    file = open("offsets", O_RDWR | O_CREAT | O_TRUNC, 0600);
    MUST(lseek(file, 0, SEEK_CUR) == 0);
    run_threads(append);
    MUST(lseek(file, 0, SEEK_CUR) == size && lseek(file, -2, SEEK_END) == size - 2);
    MUST(read(file, data, sizeof(data)) == 2 && lseek(file, 0, SEEK_CUR) == size);
    MUST(lseek(file, 1, SEEK_SET) == 1 && pwrite(file, "x", 1, 9) == 1);
    MUST(read(file, data, 2) == 2 && lseek(file, 0, SEEK_CUR) == 3);
    MUST(copy_file_range(file, NULL, file, &(off_t){99}, 4, 0) == 4);
    MUST(lseek(file, 0, SEEK_CUR) == 7);
    if (fork() == 0) {
        _exit(write(file, "y", 1) != 1);
    }
    MUST(wait(NULL) > 0 && lseek(file, 0, SEEK_CUR) == 8 && fcntl(file, F_SETFL, O_APPEND) == 0);
    MUST(write(file, "z", 1) == 1 && lseek(file, 0, SEEK_CUR) == size + 1);
}

/* The main thread ends first. */
static void *outlive(void *stays)
{
    char name[16] = "";
    MUST(prctl(PR_SET_NAME, "a name that is too long") == 0 && has_name("a name that is "));
    usleep(1000);
    MUST(read(open("/proc/self/comm", O_RDONLY), name, sizeof(name) - 1) > 0);
    MUST(strcmp(name, "parent\n") == 0);
    (void)fputs("as on Linux\n", stderr);
    if (stays != NULL) {
        pause();
    }
    return NULL;
}

int main(int argc, char **argv)
{
    pthread_t thread;
    MUST(has_name("threads") && prctl(PR_SET_NAME, "parent") == 0);
    run_threads(keep_state);
    run_threads(spin);
    offsets();
    MUST(pthread_create(&thread, NULL, outlive, argc > 1 ? argv : NULL) == 0);
    pthread_exit(NULL);
}
