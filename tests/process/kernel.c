/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks signals, processes and time. It passes on Linux and under squall. With an argument, it
 * keeps running afterwards, as a node must. */
#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <linux/ioprio.h>
#include <linux/membarrier.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/un.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define MUST(condition) must(condition, #condition)

static volatile sig_atomic_t handled;
static volatile uintptr_t handler_frame;

static void must(int holds, const char *condition)
{
    if (!holds) {
        (void)fprintf(stderr, "failed: %s\n", condition);
        _exit(1);
    }
}

static void count(int number)
{
    (void)number;
    handler_frame = (uintptr_t)__builtin_frame_address(0);
    handled++;
}

static void set_action(int number, void (*handler)(int), int flags)
{
    sigaction(number, &(struct sigaction){.sa_handler = handler, .sa_flags = flags}, NULL);
    handled = 0;
}

static void alarm_in_20_ms(void)
{
    setitimer(ITIMER_REAL, &(struct itimerval){.it_value = {0, 20000}}, NULL);
}

/* The alarm comes before the data. */
static ssize_t read_through_alarm(void (*handler)(int), int flags)
{
    int ends[2];
    char byte = 0;
    MUST(pipe(ends) == 0);
    if (fork() == 0) {
        usleep(300000);
        _exit(write(ends[1], "x", 1) != 1);
    }
    set_action(SIGALRM, handler, flags);
    alarm_in_20_ms();
    const ssize_t result = read(ends[0], &byte, 1);
    MUST(wait(NULL) > 0);
    return result;
}

static void masks(void)
{
    sigset_t none;
    sigset_t set;
    sigemptyset(&none);
    sigemptyset(&set);
    sigaddset(&set, SIGCHLD);
    set_action(SIGCHLD, count, 0);
    sigprocmask(SIG_BLOCK, &set, NULL);
    if (fork() == 0) {
        _exit(0);
    }
    MUST(wait(NULL) > 0 && handled == 0 && sigpending(&set) == 0 && sigismember(&set, SIGCHLD));
    MUST(sigsuspend(&none) == -1 && handled == 1);
    MUST(raise(SIGCHLD) == 0 && handled == 1);
    MUST(ppoll(NULL, 0, NULL, &none) == -1 && errno == EINTR && handled == 2);
    set_action(SIGCHLD, SIG_DFL, 0);
}

static void alternate_stack(void)
{
    static char stack[65536];
    MUST(sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = sizeof(stack)}, NULL) == 0);
    set_action(SIGUSR1, count, SA_ONSTACK);
    MUST(raise(SIGUSR1) == 0 && handler_frame - (uintptr_t)stack < sizeof(stack));
}

static _Noreturn void stay(void)
{
    for (;;) {
        pause();
    }
}

static void groups(void)
{
    int status = 0;
    const pid_t child = fork();
    if (child == 0) {
        stay();
    }
    MUST(setpgid(child, child) == 0 && kill(-child, SIGSTOP) == 0);
    MUST(waitpid(child, &status, WUNTRACED) == child && WIFSTOPPED(status));
    MUST(kill(-child, SIGTERM) == 0 && kill(child, SIGCONT) == 0);
    MUST(waitpid(-child, &status, 0) == child && WTERMSIG(status) == SIGTERM);
}

static void *sleep_indefinitely(void *unused)
{
    nanosleep(&(struct timespec){INT64_MAX, 0}, NULL);
    return unused;
}

static void clocks(void)
{
    pthread_t thread;
    void *result = NULL;
    const clock_t used = clock();
    MUST(pthread_create(&thread, NULL, sleep_indefinitely, NULL) == 0 && usleep(300000) == 0);
    MUST(clock() - used < CLOCKS_PER_SEC / 10);
    MUST(pthread_cancel(thread) == 0 && pthread_join(thread, &result) == 0 && result != NULL);
    const time_t start = time(NULL);
    for (int i = 0; i < 100000; i++) {
        MUST(time(NULL) - start <= 1);
    }
    set_action(SIGALRM, count, 0);
    alarm_in_20_ms();
    while (handled == 0) {
    }
}

static void in_child(void (*function)(void))
{
    int status = 0;
    const pid_t child = fork();
    if (child == 0) {
        function();
        _exit(0);
    }
    MUST(waitpid(child, &status, 0) == child && status == 0);
}

static void impossible_requests(void)
{
    MUST(syscall(SYS_rseq, NULL, 32, 0, 0) == -1);
    MUST(prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, 0, 0, 0) == -1 && errno == EPERM);
    MUST(sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){1}) == -1 && errno == EINVAL);
    MUST(getuid() != 65534 || sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){1}) == -1);
    MUST((syscall(SYS_membarrier, MEMBARRIER_CMD_QUERY, 0) & MEMBARRIER_CMD_PRIVATE_EXPEDITED) !=
         0);
    MUST(syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0) == -1 && errno == EPERM);
    MUST(syscall(SYS_membarrier, MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED, 0) == 0);
    MUST(syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0) == 0);
}

static void locks_and_signal_settings(void)
{
    char *pages = mmap(NULL, 3 * 4096UL, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    int ends[2];
    MUST(munmap(pages + 4096, 4096) == 0 && syscall(SYS_munlock, pages + 1, 4095) == 0);
    MUST(syscall(SYS_munlock, pages + 1, 4096) == -1 && errno == ENOMEM);
    MUST(syscall(SYS_mlockall, MCL_ONFAULT) == -1 && errno == EINVAL);
    MUST(setrlimit(RLIMIT_MEMLOCK, &(struct rlimit){0, 0}) == 0);
    MUST(getuid() == 0 || (syscall(SYS_mlock, pages, 1) == -1 && errno == EPERM));
    MUST(pipe(ends) == 0 && fcntl(ends[0], F_SETSIG, SIGUSR2) == 0);
    MUST(fcntl(ends[0], F_SETSIG, 65) == -1 && errno == EINVAL);
    MUST(fcntl(dup(ends[0]), F_GETSIG) == SIGUSR2 && fcntl(ends[1], F_GETSIG) == 0);
}

static void foreign_objects(void)
{
    cpu_set_t cpus;
    MUST(sched_getscheduler(1) >= 0 && sched_getaffinity(1, sizeof(cpus), &cpus) == 0);
    MUST(getpgid(1) >= 0 && getsid(1) >= 0 && syscall(SYS_getpriority, PRIO_PROCESS, 1) > 0);
    MUST(getuid() != 65534 || (setpriority(PRIO_PROCESS, 1, 19) == -1 && errno == EPERM));
    MUST(open("/etc", O_WRONLY) == -1 && errno == EISDIR);
    MUST(open("/usr", O_RDWR | O_CREAT, 0600) == -1 && errno == EISDIR);
    MUST(open("/proc/self", O_RDWR) == -1 && errno == EISDIR);
}

static int last_cpu;

static void inherited_settings(void)
{
    cpu_set_t cpus;
    MUST(sched_getaffinity(0, sizeof(cpus), &cpus) == 0 && CPU_COUNT(&cpus) == 1);
    MUST(sched_getcpu() == last_cpu && sched_getscheduler(0) == SCHED_BATCH);
    MUST(syscall(SYS_ioprio_get, IOPRIO_WHO_PROCESS, 0) == IOPRIO_CLASS_IDLE << IOPRIO_CLASS_SHIFT);
    MUST(prctl(PR_GET_TIMERSLACK) == 7 && prctl(PR_GET_DUMPABLE) == 0);
    MUST(prctl(PR_GET_THP_DISABLE, 0, 0, 0, 0) == 1);
}

static void settings(void)
{
    cpu_set_t cpus;
    MUST(sched_getaffinity(0, sizeof(cpus), &cpus) == 0);
    while (CPU_COUNT(&cpus) > 1 || !CPU_ISSET(last_cpu, &cpus)) {
        CPU_CLR(last_cpu, &cpus);
        last_cpu++;
    }
    MUST(sched_setaffinity(0, sizeof(cpus), &cpus) == 0);
    MUST(sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){0}) == 0);
    MUST(syscall(SYS_ioprio_set, IOPRIO_WHO_PROCESS, 0, IOPRIO_CLASS_IDLE << IOPRIO_CLASS_SHIFT) ==
         0);
    MUST(prctl(PR_SET_TIMERSLACK, 7) == 0 && prctl(PR_SET_DUMPABLE, 0) == 0);
    MUST(prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0) == 0);
    in_child(inherited_settings);
}

static int *map_shared(int file)
{
    int *page = mmap(NULL, 4096, PROT_READ | PROT_WRITE,
                     MAP_SHARED | (file < 0 ? MAP_ANONYMOUS : 0), file, 0);
    MUST(page != MAP_FAILED);
    return page;
}

/* The child keeps waking one word while the parent waits on another for at most `ms`. */
static long wake_from_child(int *waited, int *woken, long ms)
{
    const pid_t child = fork();
    if (child == 0) {
        for (;;) {
            usleep(1000);
            syscall(SYS_futex, woken, FUTEX_WAKE, 1);
        }
    }
    const long result = syscall(SYS_futex, waited, FUTEX_WAIT, 0,
                                &(struct timespec){ms / 1000, ms % 1000 * 1000000});
    MUST(kill(child, SIGKILL) == 0 && waitpid(child, NULL, 0) == child);
    return result;
}

static void shared_futexes(void)
{
    static int word;
    int *anonymous = map_shared(-1);
    const int memory = memfd_create("futex", 0);
    MUST(ftruncate(memory, 4096) == 0);
    MUST(wake_from_child(map_shared(memory), map_shared(memory), 60000) == 0);
    MUST(wake_from_child(anonymous, anonymous, 60000) == 0);
    MUST(wake_from_child(anonymous, map_shared(-1), 20) == -1);
    MUST(wake_from_child(&word, &word, 20) == -1);
}

static void thread_names(void)
{
    char name[16];
    pthread_t thread;
    MUST(pthread_create(&thread, NULL, sleep_indefinitely, NULL) == 0);
    MUST(pthread_setname_np(thread, "worker") == 0);
    MUST(pthread_getname_np(thread, name, sizeof(name)) == 0 && strcmp(name, "worker") == 0);
    MUST(prctl(PR_GET_NAME, name) == 0 && strcmp(name, "kernel") == 0);
}

static void missing_socket_directory(void)
{
    const struct sockaddr_un name = {AF_UNIX, "/no/such/directory/socket"};
    const int file = socket(AF_UNIX, SOCK_STREAM, 0);
    MUST(bind(file, (const struct sockaddr *)&name, sizeof(name)) == -1 && errno == ENOENT);
}

static void mappings_without_descriptors(void)
{
    const int file = open("mapped", O_RDWR | O_CREAT, 0600);
    MUST(ftruncate(file, 4096) == 0 && setrlimit(RLIMIT_NOFILE, &(struct rlimit){32, 32}) == 0);
    while (dup(file) >= 0) {
    }
    MUST(msync(map_shared(file), 4096, MS_SYNC) == 0);
    MUST(dup(file) == -1 && errno == EMFILE);
}

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static int is_done;

static void *finish_later(void *unused)
{
    usleep(1000);
    pthread_mutex_lock(&mutex);
    is_done = 1;
    pthread_mutex_unlock(&mutex);
    return unused;
}

/* The count makes every iteration differ. It is printed, so it must be the same in every run. */
static void polling_loop(void)
{
    pthread_t thread;
    long tries = 0;
    MUST(pthread_create(&thread, NULL, finish_later, NULL) == 0);
    for (int seen = 0; seen == 0; tries++) {
        pthread_mutex_lock(&mutex);
        seen = is_done;
        pthread_mutex_unlock(&mutex);
    }
    MUST(pthread_join(thread, NULL) == 0 && fprintf(stderr, "%ld tries\n", tries) > 0);
}

static int64_t now_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * INT64_C(1000000000) + now.tv_nsec;
}

/* The monotonic clock does not start at 0, and every absolute timeout uses the same origin. */
static void absolute_timeouts(void)
{
    const int file = timerfd_create(CLOCK_MONOTONIC, 0);
    timer_t timer;
    MUST(now_ns() > 1000000000 && timer_create(CLOCK_MONOTONIC, NULL, &timer) == 0);
    set_action(SIGALRM, count, 0);
    for (int kind = 0; kind < 4; kind++) {
        const int64_t due_ns = now_ns() + 100000000;
        const struct itimerspec due = {.it_value = {due_ns / 1000000000, due_ns % 1000000000}};
        uint64_t word = 0;
        if (kind == 0) {
            clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &due.it_value, NULL);
        } else if (kind == 1) {
            syscall(SYS_futex, &word, FUTEX_WAIT_BITSET, 0, &due.it_value, NULL, -1);
        } else if (kind == 2) {
            MUST(timerfd_settime(file, TFD_TIMER_ABSTIME, &due, NULL) == 0);
            MUST(read(file, &word, sizeof(word)) == sizeof(word));
        } else {
            MUST(timer_settime(timer, TIMER_ABSTIME, &due, NULL) == 0 && sleep(9) > 0);
        }
        MUST(now_ns() >= due_ns && now_ns() < due_ns + 5000000000);
    }
}

/* .NET does this at startup. */
static void calibration_loop(void)
{
    for (int trial = 0; trial < 20; trial++) {
        int64_t elapsed_ns = 0;
        for (long rounds = 8; elapsed_ns < 1000; rounds *= 2) {
            MUST(rounds < 1L << 24);
            const int64_t start_ns = now_ns();
            for (volatile long i = 0; i < rounds; i++) {
            }
            elapsed_ns = now_ns() - start_ns;
        }
    }
}

int main(int argc, char **argv)
{
    (void)argv;
    MUST(read_through_alarm(count, 0) == -1 && handled == 1);
    MUST(read_through_alarm(count, SA_RESTART) == 1 && handled == 1);
    MUST(read_through_alarm(SIG_IGN, 0) == 1);
    masks();
    alternate_stack();
    groups();
    clocks();
    in_child(impossible_requests);
    in_child(settings);
    foreign_objects();
    in_child(locks_and_signal_settings);
    in_child(absolute_timeouts);
    polling_loop();
    calibration_loop();
    shared_futexes();
    in_child(thread_names);
    missing_socket_directory();
    in_child(mappings_without_descriptors);
    (void)fputs("as on Linux\n", stderr);
    if (argc > 1) {
        stay();
    }
    return 0;
}
