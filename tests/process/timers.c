/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks POSIX timers, CPU timers, the vDSO and robust mutexes. It passes on Linux and under
 * squall. */
#include <errno.h>
#include <link.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define MUST(condition) must(condition, #condition)
#define MS              1000000L

static void must(int holds, const char *condition)
{
    if (!holds) {
        (void)fprintf(stderr, "failed: %s\n", condition);
        _exit(1);
    }
}

static long ns_of(struct timespec time)
{
    return time.tv_sec * 1000 * MS + time.tv_nsec;
}

static long now_ns(clockid_t clock)
{
    struct timespec now = {0, 0};
    MUST(syscall(SYS_clock_gettime, clock, &now) == 0);
    return ns_of(now);
}

static sigset_t block(int number)
{
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, number);
    MUST(sigprocmask(SIG_BLOCK, &set, NULL) == 0);
    return set;
}

/* Expirations of a timer whose signal is pending count as overruns. */
static void periodic_timer(void)
{
    const sigset_t set = block(SIGUSR1);
    struct sigevent event = {.sigev_signo = SIGUSR1, .sigev_value.sival_int = 77};
    struct itimerspec setting = {{0, 10 * MS}, {0, 10 * MS}};
    siginfo_t info;
    timer_t timer = NULL;
    const long start_ns = now_ns(CLOCK_MONOTONIC);
    MUST(timer_create(CLOCK_MONOTONIC, &event, &timer) == 0);
    MUST(timer_settime(timer, 0, &setting, NULL) == 0 && usleep(55000) == 0);
    MUST(sigwaitinfo(&set, &info) == SIGUSR1);
    MUST(info.si_code == SI_TIMER && info.si_value.sival_int == 77);
    MUST(info.si_overrun >= 4 && info.si_overrun < (now_ns(CLOCK_MONOTONIC) - start_ns) / 10 / MS);
    MUST(timer_getoverrun(timer) == info.si_overrun);
    MUST(timer_gettime(timer, &setting) == 0 && ns_of(setting.it_interval) == 10 * MS);
    MUST(ns_of(setting.it_value) <= 10 * MS);
    MUST(timer_delete(timer) == 0 && timer_gettime(timer, &setting) == -1 && errno == EINVAL);
}

static void post(union sigval value)
{
    sem_post(value.sival_ptr);
}

static void absolute_timer_with_thread(void)
{
    static sem_t expired;
    struct sigevent event = {.sigev_notify = SIGEV_THREAD,
                             .sigev_notify_function = post,
                             .sigev_value.sival_ptr = &expired};
    const long due_ns = now_ns(CLOCK_REALTIME) + 30 * MS;
    struct itimerspec setting = {.it_value = {due_ns / (1000 * MS), due_ns % (1000 * MS)}};
    timer_t timer = NULL;
    MUST(sem_init(&expired, 0, 0) == 0 && timer_create(CLOCK_REALTIME, &event, &timer) == 0);
    MUST(timer_settime(timer, TIMER_ABSTIME, &setting, NULL) == 0 && sem_wait(&expired) == 0);
    MUST(now_ns(CLOCK_REALTIME) >= due_ns);
    MUST(timer_gettime(timer, &setting) == 0 && ns_of(setting.it_value) == 0);
}

static void cpu_timer(void)
{
    sigset_t set = block(SIGPROF);
    MUST(setitimer(ITIMER_PROF, &(struct itimerval){.it_value = {0, 20000}}, NULL) == 0);
    MUST(usleep(50000) == 0 && sigpending(&set) == 0 && !sigismember(&set, SIGPROF));
    while (!sigismember(&set, SIGPROF)) {
        sigpending(&set);
    }
}

/* Looks a function up in the vDSO's own tables, as runtimes without libc do. */
static void *find_in_vdso(const char *name)
{
    char *base = (char *)getauxval(AT_SYSINFO_EHDR);
    const Elf64_Ehdr *header = (const void *)base;
    const Elf64_Phdr *segment = (const void *)(base + header->e_phoff);
    char *tables[DT_SYMTAB + 1] = {NULL};
    while (segment->p_type != PT_DYNAMIC) {
        segment++;
    }
    for (const Elf64_Dyn *tag = (const void *)(base + segment->p_offset); tag->d_tag != 0; tag++) {
        if (tag->d_tag <= DT_SYMTAB) {
            tables[tag->d_tag] = base + tag->d_un.d_ptr;
        }
    }
    MUST(tables[DT_HASH] != NULL && tables[DT_STRTAB] != NULL && tables[DT_SYMTAB] != NULL);
    const Elf64_Sym *symbols = (const void *)tables[DT_SYMTAB];
    for (Elf64_Word i = 0; i < ((const Elf64_Word *)tables[DT_HASH])[1]; i++) {
        if (strcmp(tables[DT_STRTAB] + symbols[i].st_name, name) == 0) {
            return base + symbols[i].st_value;
        }
    }
    must(0, name);
    return NULL;
}

static void vdso(void)
{
    int (*get_clock)(clockid_t, struct timespec *) = find_in_vdso("__vdso_clock_gettime");
    int (*get_date)(struct timeval *, void *) = find_in_vdso("__vdso_gettimeofday");
    struct timespec uptime = {0, 0};
    struct timeval date = {0, 0};
    const long before_ns = now_ns(CLOCK_MONOTONIC);
    const long before_s = now_ns(CLOCK_REALTIME) / (1000 * MS);
    MUST(get_clock(CLOCK_MONOTONIC, &uptime) == 0 && get_date(&date, NULL) == 0);
    MUST(before_ns <= ns_of(uptime) && ns_of(uptime) <= now_ns(CLOCK_MONOTONIC));
    MUST(before_s <= date.tv_sec && date.tv_sec <= now_ns(CLOCK_REALTIME) / (1000 * MS));
}

static struct {
    pthread_mutex_t mutex;
    sem_t is_locked;
} *shared;

static void *die_with_lock(void *unused)
{
    MUST(pthread_mutex_lock(&shared->mutex) == 0 && sem_post(&shared->is_locked) == 0);
    usleep(20000);
    return unused;
}

static void recover_lock(void)
{
    MUST(sem_wait(&shared->is_locked) == 0 && pthread_mutex_lock(&shared->mutex) == EOWNERDEAD);
    MUST(pthread_mutex_consistent(&shared->mutex) == 0);
    MUST(pthread_mutex_unlock(&shared->mutex) == 0);
}

static void robust_mutex(void)
{
    pthread_mutexattr_t attributes;
    pthread_t thread;
    shared = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    pthread_mutexattr_init(&attributes);
    pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
    pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
    MUST(pthread_mutex_init(&shared->mutex, &attributes) == 0);
    MUST(sem_init(&shared->is_locked, 1, 0) == 0);
    MUST(pthread_create(&thread, NULL, die_with_lock, NULL) == 0);
    recover_lock();
    MUST(pthread_join(thread, NULL) == 0);
    if (fork() == 0) {
        die_with_lock(NULL);
        (void)raise(SIGKILL);
    }
    recover_lock();
    MUST(wait(NULL) > 0);
}

int main(void)
{
    robust_mutex();
    periodic_timer();
    cpu_timer();
    absolute_timer_with_thread();
    vdso();
    (void)fputs("all checks passed\n", stderr);
    return 0;
}
