/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Interposed libc functions. Frequent calls are here because a SIGSYS trap costs more than the
 * call. Clocks are here because libc reads them through vdso(7), without a system call. The
 * others would read host files or start another program. */
#include "preload.h"

#include <dlfcn.h>
#include <link.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

/* The dynamic linker finds these symbols before those of libc. */
ssize_t own_read(int file, void *data, size_t size) AS(read);
ssize_t own_write(int file, const void *data, size_t size) AS(write);
ssize_t own_readv(int file, const struct iovec *parts, int count) AS(readv);
ssize_t own_writev(int file, const struct iovec *parts, int count) AS(writev);
ssize_t own_recv(int file, void *data, size_t size, int flags) AS(recv);
ssize_t own_send(int file, const void *data, size_t size, int flags) AS(send);
int own_close(int file) AS(close);
int own_epoll_wait(int epoll, struct epoll_event *events, int room, int timeout) AS(epoll_wait);
int own_epoll_ctl(int epoll, int operation, int file, struct epoll_event *event) AS(epoll_ctl);
int own_epoll_pwait(int epoll, struct epoll_event *events, int room, int timeout,
                    const sigset_t *mask) AS(epoll_pwait);
int own_poll(struct pollfd *files, nfds_t count, int timeout) AS(poll);
int own_ppoll(struct pollfd *files, nfds_t count, const struct timespec *timeout,
              const sigset_t *mask) AS(ppoll);
int own_sched_yield(void) AS(sched_yield);
int own_nanosleep(const struct timespec *wanted, struct timespec *rest) AS(nanosleep);
int own_clock_nanosleep(clockid_t clock, int flags, const struct timespec *wanted,
                        struct timespec *rest) AS(clock_nanosleep);
int own_usleep(useconds_t wanted_us) AS(usleep);
unsigned own_sleep(unsigned wanted_s) AS(sleep);
pid_t own_getpid(void) AS(getpid);
int own_clock_gettime(clockid_t clock, struct timespec *result) AS(clock_gettime);
int own_gettimeofday(struct timeval *restrict result, void *restrict zone) AS(gettimeofday);
time_t own_time(time_t *result) AS(time);
long own_sysconf(int name) AS(sysconf);
int own_sched_getcpu(void) AS(sched_getcpu);
int own_getcpu(unsigned *processor, unsigned *memory) AS(getcpu);
int own_mallctl(const char *name, void *old, size_t *old_size, void *new, size_t new_size)
    AS(mallctl);
int own_getaddrinfo(const char *restrict name, const char *restrict service,
                    const struct addrinfo *restrict hints, struct addrinfo **restrict result)
    AS(getaddrinfo);
struct hostent *own_gethostbyname(const char *name) AS(gethostbyname);
struct hostent *own_gethostbyname2(const char *name, int family) AS(gethostbyname2);
int own_gethostbyname_r(const char *name, struct hostent *entry, char *buffer, size_t size,
                        struct hostent **found, int *why) AS(gethostbyname_r);
int own_posix_spawn(pid_t *restrict pid, const char *restrict path,
                    const posix_spawn_file_actions_t *actions,
                    const posix_spawnattr_t *restrict attributes, char *const arguments[restrict],
                    char *const environment[restrict]) AS(posix_spawn);
int own_posix_spawnp(pid_t *restrict pid, const char *restrict file,
                     const posix_spawn_file_actions_t *actions,
                     const posix_spawnattr_t *restrict attributes, char *const arguments[restrict],
                     char *const environment[restrict]) AS(posix_spawnp);
unsigned int own_random_device(void *device) AS(_ZNSt13random_device9_M_getvalEv);
int own_system(const char *command) AS(system);
FILE *own_popen(const char *command, const char *type) AS(popen);
pid_t own_vfork(void) AS(vfork);

static long say(long result)
{
    if (result < 0 && result > -4096) {
        errno = (int)-result;
        return -1;
    }
    return result;
}

#define DISPATCH(number, ...) say(syscall_dispatch(number, &(struct syscall_args){{__VA_ARGS__}}))

/* ------------------------------------------------------------------------------ frequent calls */

ssize_t own_read(int file, void *data, size_t size)
{
    return DISPATCH(SYS_read, file, ARG(data), (long)size);
}

ssize_t own_write(int file, const void *data, size_t size)
{
    return DISPATCH(SYS_write, file, ARG(data), (long)size);
}

ssize_t own_readv(int file, const struct iovec *parts, int count)
{
    return DISPATCH(SYS_readv, file, ARG(parts), count);
}

ssize_t own_writev(int file, const struct iovec *parts, int count)
{
    return DISPATCH(SYS_writev, file, ARG(parts), count);
}

ssize_t own_recv(int file, void *data, size_t size, int flags)
{
    return DISPATCH(SYS_recvfrom, file, ARG(data), (long)size, flags);
}

ssize_t own_send(int file, const void *data, size_t size, int flags)
{
    return DISPATCH(SYS_sendto, file, ARG(data), (long)size, flags);
}

int own_close(int file)
{
    return (int)DISPATCH(SYS_close, file);
}

int own_epoll_wait(int epoll, struct epoll_event *events, int room, int timeout)
{
    return (int)DISPATCH(SYS_epoll_wait, epoll, ARG(events), room, timeout);
}

int own_epoll_ctl(int epoll, int operation, int file, struct epoll_event *event)
{
    return (int)DISPATCH(SYS_epoll_ctl, epoll, operation, file, ARG(event));
}

int own_poll(struct pollfd *files, nfds_t count, int timeout)
{
    return (int)DISPATCH(SYS_poll, ARG(files), (long)count, timeout);
}

int own_epoll_pwait(int epoll, struct epoll_event *events, int room, int timeout,
                    const sigset_t *mask)
{
    return (int)DISPATCH(SYS_epoll_pwait, epoll, ARG(events), room, timeout, ARG(mask));
}

int own_ppoll(struct pollfd *files, nfds_t count, const struct timespec *timeout,
              const sigset_t *mask)
{
    return (int)DISPATCH(SYS_ppoll, ARG(files), (long)count, ARG(timeout), ARG(mask));
}

int own_sched_yield(void)
{
    return (int)DISPATCH(SYS_sched_yield, 0);
}

pid_t own_getpid(void)
{
    return (pid_t)DISPATCH(SYS_getpid, 0);
}

/* -------------------------------------------------------------------------------------- clocks */

int own_clock_gettime(clockid_t clock, struct timespec *result)
{
    return (int)DISPATCH(SYS_clock_gettime, clock, ARG(result));
}

int own_gettimeofday(struct timeval *restrict result, void *restrict zone)
{
    return (int)DISPATCH(SYS_gettimeofday, ARG(result), ARG(zone));
}

time_t own_time(time_t *result)
{
    return DISPATCH(SYS_time, ARG(result));
}

/* As in libc, this is a cancellation point, and it returns an error number instead of -1. */
int own_clock_nanosleep(clockid_t clock, int flags, const struct timespec *wanted,
                        struct timespec *rest)
{
    pthread_testcancel();
    const long result = syscall_dispatch(
        SYS_clock_nanosleep, &(struct syscall_args){{clock, flags, ARG(wanted), ARG(rest)}});
    pthread_testcancel();
    return (int)-result;
}

int own_nanosleep(const struct timespec *wanted, struct timespec *rest)
{
    return (int)say(-own_clock_nanosleep(CLOCK_REALTIME, 0, wanted, rest));
}

int own_usleep(useconds_t wanted_us)
{
    return own_nanosleep(&(struct timespec){wanted_us / 1000000, wanted_us % 1000000 * NS_PER_US},
                         NULL);
}

unsigned own_sleep(unsigned wanted_s)
{
    struct timespec rest = {wanted_s, 0};
    return own_nanosleep(&rest, &rest) == 0 ? 0 : (unsigned)rest.tv_sec;
}

/* ------------------------------------------------------------------------------------ the host */

/* The next definition of an interposed function (RTLD_NEXT), or NULL. */
#define REAL_OF(own, name)                                                                         \
    __extension__({                                                                                \
        static __typeof__(&(own)) function;                                                        \
        if (function == NULL) {                                                                    \
            void *const symbol = dlsym(RTLD_NEXT, name);                                           \
            memcpy(&function, &symbol, sizeof(function));                                          \
        }                                                                                          \
        function;                                                                                  \
    })

long own_sysconf(int name)
{
    const bool is_count = name == _SC_NPROCESSORS_CONF || name == _SC_NPROCESSORS_ONLN;
    return shm != NULL && is_count ? 1 : REAL_OF(own_sysconf, "sysconf")(name);
}

int own_sched_getcpu(void)
{
    return 0;
}

int own_getcpu(unsigned *processor, unsigned *memory)
{
    if (processor != NULL) {
        *processor = 0;
    }
    if (memory != NULL) {
        *memory = 0;
    }
    return 0;
}

/* C++'s std::random_device uses a CPU instruction, which seccomp cannot trap. */
unsigned int own_random_device(void *device)
{
    unsigned int drawn = 0;
    if (shm != NULL) {
        random_fill(&drawn, sizeof(drawn));
        return drawn;
    }
    return REAL_OF(own_random_device, "_ZNSt13random_device9_M_getvalEv")(device);
}

/* jemalloc would create its background thread without the interposed pthread_create. That thread
 * would hold locks while others have the turn, so it stays disabled. jemalloc frees memory
 * without it. */
int own_mallctl(const char *name, void *old, size_t *old_size, void *new, size_t new_size)
{
    const bool is_thread = strcmp(name, "background_thread") == 0;
    __typeof__(&own_mallctl) real = REAL_OF(own_mallctl, "mallctl");
    if (real == NULL) {
        return ENOENT;
    }
    return is_thread ? real(name, old, old_size, NULL, 0)
                     : real(name, old, old_size, new, new_size);
}

/* Resolves the names of the nodes, localhost and numeric addresses. */
int own_getaddrinfo(const char *restrict name, const char *restrict service,
                    const struct addrinfo *restrict hints, struct addrinfo **restrict result)
{
    __typeof__(&own_getaddrinfo) real = REAL_OF(own_getaddrinfo, "getaddrinfo");
    char address[] = "10.000.000.000";
    struct addrinfo asked = hints != NULL ? *hints : (struct addrinfo){0};
    if (shm == NULL || name == NULL) {
        return real(name, service, hints, result);
    }
    asked.ai_flags = (asked.ai_flags | AI_NUMERICHOST) & ~AI_ADDRCONFIG;
    const char *node = shm->names;
    for (uint32_t i = 0; i < shm->nodes; i++, node += strlen(node) + 1) {
        if (strcmp(name, node) == 0) {
            const uint32_t number = shm->first + i;
            snprintf(address, sizeof(address), "10.%u.%u.%u", number >> 16 & 255, number >> 8 & 255,
                     number & 255);
            return real(address, service, &asked, result);
        }
    }
    const int error =
        real(strcmp(name, "localhost") == 0 ? "127.0.0.1" : name, service, &asked, result);
    if (error == EAI_NONAME && self >= 0) {
        const bool is_parse = hints != NULL && (hints->ai_flags & AI_NUMERICHOST) != 0;
        outbox_refuse(is_parse ? REFUSAL_PARSE : REFUSAL_LOOKUP, name, 0);
    }
    return error;
}

/* gethostbyname and its variants query DNS, whose socket is refused. Their failure is reported
 * as a lookup. */
static void check_lookup(const char *name, const struct hostent *found)
{
    if (found == NULL && shm != NULL && self >= 0) {
        outbox_refuse(REFUSAL_RESOLVE, name, 0);
    }
}

struct hostent *own_gethostbyname(const char *name)
{
    struct hostent *found = REAL_OF(own_gethostbyname, "gethostbyname")(name);
    check_lookup(name, found);
    return found;
}

struct hostent *own_gethostbyname2(const char *name, int family)
{
    struct hostent *found = REAL_OF(own_gethostbyname2, "gethostbyname2")(name, family);
    check_lookup(name, found);
    return found;
}

int own_gethostbyname_r(const char *name, struct hostent *entry, char *buffer, size_t size,
                        struct hostent **found, int *why)
{
    const int error =
        REAL_OF(own_gethostbyname_r, "gethostbyname_r")(name, entry, buffer, size, found, why);
    if (error != ERANGE) { /* the caller tries again with a larger buffer */
        check_lookup(name, *found);
    }
    return error;
}

/* libc also reads clocks internally through vdso(7), for example to name temporary files.
 * Clearing its pointer to the vDSO function makes it use the system call. */
void libc_begin(void)
{
    void *const kernel = dlopen("linux-vdso.so.1", RTLD_LAZY | RTLD_NOLOAD);
    void *const clock = kernel != NULL ? dlsym(kernel, "__vdso_clock_gettime") : NULL;
    void **entry =
        dlsym(RTLD_DEFAULT, "_rtld_global_ro"); /* the dynamic linker's table of pointers */
    void *found = NULL;
    Dl_info place;
    if (clock == NULL || entry == NULL || dladdr1(entry, &place, &found, RTLD_DL_SYMENT) == 0 ||
        found == NULL) {
        return;
    }
    const Elf64_Sym *symbol = found;
    const uintptr_t start = (uintptr_t)entry & ~(uintptr_t)4095;
    const size_t size = (uintptr_t)entry + symbol->st_size - start;
    for (void **end = entry + symbol->st_size / sizeof(*entry); entry < end; entry++) {
        if (*entry == clock && mprotect((void *)start, size, PROT_READ | PROT_WRITE) == 0) {
            *entry = NULL;
            mprotect((void *)start, size, PROT_READ);
        }
    }
}

/* ------------------------------------------------------------------------------ other programs */

static int refuse_program(const char *name)
{
    if (shm != NULL && self >= 0) {
        shm->call = SYS_execve;
        outbox_refuse(REFUSAL_PROGRAM, name, EACCES);
    }
    errno = EACCES;
    return EACCES;
}

int own_posix_spawn(pid_t *restrict pid, const char *restrict path,
                    const posix_spawn_file_actions_t *actions,
                    const posix_spawnattr_t *restrict attributes, char *const arguments[restrict],
                    char *const environment[restrict])
{
    (void)pid, (void)actions, (void)attributes, (void)arguments, (void)environment;
    return refuse_program(path);
}

int own_posix_spawnp(pid_t *restrict pid, const char *restrict file,
                     const posix_spawn_file_actions_t *actions,
                     const posix_spawnattr_t *restrict attributes, char *const arguments[restrict],
                     char *const environment[restrict])
{
    return posix_spawn(pid, file, actions, attributes, arguments, environment);
}

int own_system(const char *command)
{
    return command == NULL ? 0 : (refuse_program(command), -1);
}

FILE *own_popen(const char *command, const char *type)
{
    (void)type;
    refuse_program(command);
    return NULL;
}

/* vfork becomes fork. The child's execve is refused later, with the name of the program. */
pid_t own_vfork(void)
{
    return fork();
}
