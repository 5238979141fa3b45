/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks execve(2) and the ways to start a program. It passes on Linux and under squall, linked
 * dynamically or statically. It starts itself with the name of a role as its argument. */
#include <errno.h>
#include <fcntl.h>
#include <linux/sched.h>
#include <pthread.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define MUST(condition) must(condition, #condition)
#define WORDS(...)      ((char *[]){(char[]){"exec"}, __VA_ARGS__, NULL})
#define WORD(text)      ((char[]){text})
#define KEPT            20 /* descriptors */
#define CLOSED          21
#define PASSED          42 /* the exit status of a role */

static char own_path[4096];

static void must(int holds, const char *condition)
{
    if (!holds) {
        (void)fprintf(stderr, "failed: %s (errno %d)\n", condition, errno);
        _exit(1);
    }
}

static int status_of(pid_t pid)
{
    int status = 0;
    MUST(waitpid(pid, &status, 0) == pid);
    return WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
}

static void write_file(const char *name, mode_t mode, const char *text)
{
    const int file = open(name, O_WRONLY | O_CREAT | O_TRUNC, mode);
    MUST(write(file, text, strlen(text)) == (ssize_t)strlen(text) && close(file) == 0);
}

static int prints(const char *command, const char *expected)
{
    char text[256] = "";
    FILE *output = popen(command, "r"); /* NOLINT(cert-env33-c) */
    MUST(output != NULL && fread(text, 1, sizeof(text) - 1, output) > 0 && pclose(output) == 0);
    return strcmp(text, expected) == 0;
}

static void ignore(int number)
{
    (void)number;
}

/* ------------------------------------------------------------------ what a new program inherits */

static void *replace_program(void *unused)
{
    char pid[16];
    sigset_t set;
    (void)snprintf(pid, sizeof(pid), "%d", getpid());
    sigemptyset(&set);
    sigaddset(&set, SIGUSR2);
    pthread_sigmask(SIG_BLOCK, &set, NULL);
    (void)raise(SIGUSR2);
    execve("/proc/self/exe", WORDS(WORD("heir"), pid), (char *[]){WORD("ONLY=this"), NULL});
    return unused;
}

static _Noreturn void prepare_inheritance(pthread_mutex_t *mutex)
{
    static char stack[65536];
    pthread_t thread;
    timer_t timer;
    const int file = open("locked", O_RDWR | O_CREAT, 0600);
    MUST(dup2(file, KEPT) == KEPT && close(file) == 0);
    MUST(fcntl(KEPT, F_SETLK, &(struct flock){.l_type = F_WRLCK}) == 0);
    MUST(dup3(STDERR_FILENO, CLOSED, O_CLOEXEC) == CLOSED);
    MUST(signal(SIGUSR1, ignore) != SIG_ERR && signal(SIGHUP, SIG_IGN) != SIG_ERR);
    MUST(sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = sizeof(stack)}, NULL) == 0);
    MUST(setitimer(ITIMER_REAL, &(struct itimerval){.it_value = {1000, 0}}, NULL) == 0);
    MUST(timer_create(CLOCK_MONOTONIC, NULL, &timer) == 0);
    MUST(timer_settime(timer, 0, &(struct itimerspec){.it_value = {0, 200000000}}, NULL) == 0);
    MUST(pthread_mutex_lock(mutex) == 0);
    pthread_create(&thread, NULL, replace_program, NULL);
    pthread_join(thread, NULL);
    _exit(2);
}

static int be_heir(const char *pid)
{
    struct itimerval interval;
    stack_t stack;
    sigset_t set;
    MUST(getpid() == strtol(pid, NULL, 10) && gettid() == getpid());
    MUST(strcmp(environ[0], "ONLY=this") == 0 && environ[1] == NULL);
    MUST(strcmp((const char *)getauxval(AT_EXECFN), "/proc/self/exe") == 0);
    MUST(fcntl(KEPT, F_GETFD) == 0 && fcntl(CLOSED, F_GETFD) == -1);
    MUST(signal(SIGUSR1, SIG_DFL) == SIG_DFL && signal(SIGHUP, SIG_DFL) == SIG_IGN);
    MUST(sigpending(&set) == 0 && sigismember(&set, SIGUSR2));
    MUST(sigaltstack(NULL, &stack) == 0 && stack.ss_flags == SS_DISABLE);
    MUST(getitimer(ITIMER_REAL, &interval) == 0 && interval.it_value.tv_sec > 900);
    const pid_t child = fork();
    if (child == 0) {
        _exit(fcntl(KEPT, F_SETLK, &(struct flock){.l_type = F_WRLCK}) == -1 ? PASSED : 1);
    }
    MUST(status_of(child) == PASSED);
    MUST(usleep(300000) == 0); /* the timer of timer_create would end the process */
    return PASSED;
}

static void check_inheritance(void)
{
    pthread_mutexattr_t attributes;
    pthread_mutex_t *mutex = mmap(NULL, sizeof(pthread_mutex_t), PROT_READ | PROT_WRITE,
                                  MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    pthread_mutexattr_init(&attributes);
    pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
    pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
    pthread_mutex_init(mutex, &attributes);
    const pid_t child = fork();
    if (child == 0) {
        prepare_inheritance(mutex);
    }
    MUST(status_of(child) == PASSED);
    MUST(pthread_mutex_trylock(mutex) == EOWNERDEAD);
}

/* -------------------------------------------------------------------------- starting a program */

static int error_of(const char *path, char *const *words)
{
    pid_t child = 0;
    return posix_spawn(&child, path, NULL, NULL, words, environ);
}

static void check_errors(void)
{
    static char huge[200000];
    char *const *words = WORDS(WORD("pass"));
    memset(huge, 'x', sizeof(huge) - 1);
    write_file("plain", 0600, "#!/bin/sh\n");
    write_file("text", 0700, "echo\n");
    write_file("orphan", 0700, "#!/no/such/shell\n");
    write_file("loop", 0700, "#!./loop\n");
    MUST(error_of("missing", words) == ENOENT && error_of("orphan", words) == ENOENT);
    MUST(error_of("plain", words) == EACCES && error_of(".", words) == EACCES);
    MUST(error_of("text", words) == ENOEXEC && error_of("loop", words) == ELOOP);
    MUST(error_of("text/below", words) == ENOTDIR);
    MUST(error_of(own_path, WORDS(huge)) == E2BIG &&
         error_of(own_path, WORDS((char *)8)) == EFAULT);
    MUST(wait(NULL) == -1 && errno == ECHILD);
}

static void check_scripts(void)
{
    write_file("inner", 0700, "#! /bin/echo  one word \n");
    write_file("outer", 0700, "#!./inner two\n");
    MUST(prints("./outer three", "one word ./inner two ./outer three\n"));
    MUST(prints("echo a b | tr ' ' '\\n' | sort -r | head -n 1", "b\n"));
    MUST(prints("cp /bin/readlink copy && basename $(./copy /proc/self/exe)", "copy\n"));
    MUST(system("exit 3") == W_EXITCODE(3, 0)); /* NOLINT(cert-env33-c) */
}

static void check_vfork(void)
{
    static volatile int shared;
    const int file = open(own_path, O_RDONLY | O_CLOEXEC);
    char *const *words = WORDS(WORD("pause"));
    const pid_t child = vfork(); /* NOLINT(clang-analyzer-security.insecureAPI.vfork) */
    if (child == 0) {
        shared = 1; /* NOLINT(clang-analyzer-unix.Vfork) */
        fexecve(file, words, environ);
        _exit(1);
    }
    MUST(shared == 1);
    MUST(kill(child, SIGTERM) == 0 && status_of(child) == -SIGTERM && close(file) == 0);
}

/* A daemon and its child hold a pipe open until a signal ends their process group. */
static void check_daemon(void)
{
    int ends[2];
    pid_t group = 0;
    MUST(pipe(ends) == 0);
    const pid_t child = fork();
    if (child == 0) {
        group = setsid();
        if (fork() == 0) {
            MUST(fork() == 0 || write(ends[1], &group, sizeof(group)) == sizeof(group));
            execv(own_path, WORDS(WORD("pause")));
        }
        _exit(PASSED);
    }
    MUST(close(ends[1]) == 0 && status_of(child) == PASSED);
    MUST(read(ends[0], &group, sizeof(group)) == sizeof(group) && group == child);
    MUST(usleep(10000) == 0 && kill(-group, SIGTERM) == 0);
    MUST(read(ends[0], &group, sizeof(group)) == 0);
}

/* posix_spawn uses this flag from glibc 2.38 on. Containers refuse clone3 with ENOSYS. */
static void check_cleared_handlers(void)
{
    struct clone_args request = {.flags = CLONE_CLEAR_SIGHAND, .exit_signal = SIGCHLD};
    MUST(signal(SIGUSR1, _exit) != SIG_ERR && signal(SIGUSR2, SIG_IGN) != SIG_ERR);
    const long child = syscall(SYS_clone3, &request, sizeof(request));
    if (child == 0) {
        _exit(signal(SIGUSR1, SIG_DFL) == SIG_DFL && signal(SIGUSR2, SIG_DFL) == SIG_IGN ? PASSED
                                                                                         : 1);
    }
    MUST(child > 0 ? status_of((pid_t)child) == PASSED : errno == ENOSYS);
    MUST(signal(SIGUSR1, SIG_DFL) == _exit && signal(SIGUSR2, SIG_DFL) == SIG_IGN);
}

int main(int count, char **words)
{
    const char *role = count > 1 ? words[1] : "";
    struct stat own;
    struct stat named;
    MUST(readlink("/proc/self/exe", own_path, sizeof(own_path) - 1) > 0);
    if (strcmp(role, "heir") == 0) {
        return be_heir(words[2]);
    }
    if (strcmp(role, "addresses") == 0) {
        printf("addresses %p %p %p %p %lx\n", (void *)&own, (void *)own_path, sbrk(0),
               mmap(NULL, 1, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0),
               (unsigned long)pthread_self());
        return 0;
    }
    if (strcmp(role, "pause") != 0) {
        MUST(stat(own_path, &own) == 0 && stat(words[0], &named) == 0 &&
             own.st_ino == named.st_ino);
        check_inheritance();
        check_errors();
        check_scripts();
        check_vfork();
        check_daemon();
        check_cleared_handlers();
        (void)fputs("as on Linux\n", stderr);
    }
    while (role[0] != '\0') {
        pause();
    }
    return 0;
}
