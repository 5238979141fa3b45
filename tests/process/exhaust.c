/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A program for tests/cli/kernel/programs_memory.sh. The argument selects a behavior. The
 * scenario's fault lasts from 1 s to 2 s. Each behavior prints "ok" if it gets the results that it
 * expects. */
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define MIB     (1L << 20)
#define PRIVATE (MAP_PRIVATE | MAP_ANONYMOUS)
#define WRITE   (PROT_READ | PROT_WRITE)

#define CHECK(condition) check(condition, __LINE__)

static void check(int condition, int line)
{
    if (!condition) {
        dprintf(1, "failed: line %d, errno %d\n", line, errno);
        raise(SIGILL);
    }
}

static char *map(long bytes, int protection, int flags)
{
    return mmap(NULL, (size_t)bytes, protection, flags, -1, 0);
}

static long committed(void)
{
    char text[2048] = "";
    FILE *file = fopen("/proc/meminfo", "r");
    CHECK(file != NULL && fread(text, 1, sizeof(text) - 1, file) > 0 && fclose(file) == 0);
    return strtol(strstr(text, "Committed_AS:") + strlen("Committed_AS:"), NULL, 10) * 1024;
}

/* A child with this much more memory than its parent. */
static pid_t start_child(long bytes)
{
    const pid_t pid = fork();
    if (pid == 0) {
        map(bytes, WRITE, PRIVATE);
        pause();
    }
    usleep(1000);
    return pid;
}

static int was_killed(pid_t pid)
{
    int status = 0;
    usleep(1000);
    return waitpid(pid, &status, WNOHANG) == pid && WTERMSIG(status) == SIGKILL;
}

static void count(void)
{
    committed(); /* creates the heap */
    const long base = committed();
    char *area = map(64 * MIB, PROT_NONE, PRIVATE | MAP_NORESERVE);
    char *shared = map(8 * MIB, PROT_READ, MAP_SHARED | MAP_ANONYMOUS);
    CHECK(mprotect(shared, 8 * MIB, WRITE) == 0 && committed() == base);
    CHECK(mprotect(area + MIB, 2 * MIB, WRITE) == 0 && committed() == base + 2 * MIB);
    CHECK(mprotect(area, 4 * MIB, WRITE) == 0 && committed() == base + 4 * MIB);
    CHECK(mprotect(area, 4 * MIB, PROT_NONE) == 0 && committed() == base + 4 * MIB);
    CHECK(mmap(area, MIB, PROT_NONE, PRIVATE | MAP_FIXED, -1, 0) == area);
    CHECK(committed() == base + 3 * MIB);
    CHECK(munmap(area, 64 * MIB) == 0 && committed() == base);
    area = mremap(map(MIB, WRITE, PRIVATE | MAP_NORESERVE), MIB, 5 * MIB, MREMAP_MAYMOVE);
    CHECK(committed() == base + 5 * MIB);
    CHECK(mremap(area, 5 * MIB, MIB, 0) == area && committed() == base + MIB);
    sbrk(MIB);
    CHECK(committed() == base + 2 * MIB);
    const pid_t child = start_child(MIB);
    CHECK(committed() == 2 * (base + 2 * MIB) + MIB);
    CHECK(kill(child, SIGKILL) == 0 && was_killed(child) && committed() == base + 2 * MIB);
}

static void *idle(void *unused)
{
    return unused;
}

/* The headroom is 4 MiB. */
static void fail(void)
{
    char *own = map(8 * MIB, WRITE, PRIVATE);
    pthread_t thread;
    pid_t pid = 0;
    int status = 0;
    usleep(1100000);
    char *reserved = map(1024 * MIB, PROT_NONE, PRIVATE);
    CHECK(reserved != MAP_FAILED);
    CHECK(map(4 * MIB + 1, WRITE, PRIVATE) == MAP_FAILED && errno == ENOMEM);
    CHECK(mprotect(reserved, 5 * MIB, WRITE) < 0 && errno == ENOMEM);
    CHECK(mremap(own, 8 * MIB, 13 * MIB, MREMAP_MAYMOVE) == MAP_FAILED && errno == ENOMEM);
    CHECK(brk((char *)sbrk(0) + 5 * MIB) < 0 && errno == ENOMEM);
    CHECK(fork() < 0 && errno == ENOMEM);
    CHECK(pthread_create(&thread, NULL, idle, NULL) == EAGAIN);
    CHECK(posix_spawn(&pid, "/bin/true", NULL, NULL, (char *[]){"true", NULL}, NULL) == 0);
    CHECK(waitpid(pid, &status, 0) == pid && status == 0);
    CHECK(mmap(own, 8 * MIB, WRITE, PRIVATE | MAP_FIXED, -1, 0) == own);
    CHECK(munmap(own, 8 * MIB) == 0 && map(11 * MIB, WRITE, PRIVATE) != MAP_FAILED);
    usleep(899000);
    while (map(64 * MIB, WRITE, PRIVATE) == MAP_FAILED) { /* until the fault ends */
    }
}

/* The headroom is 4 MiB. The caller's allocation kills another process. */
static void kill_other(void)
{
    const pid_t large = start_child(32 * MIB);
    const pid_t small = start_child(16 * MIB);
    usleep(1100000);
    CHECK(map(3 * MIB, WRITE, PRIVATE) != MAP_FAILED && !was_killed(large));
    CHECK(map(3 * MIB, WRITE, PRIVATE) != MAP_FAILED && was_killed(large) && !was_killed(small));
}

/* The fault kills without any allocation. */
static void await_kill(void)
{
    const pid_t large = start_child(32 * MIB);
    const pid_t small = start_child(16 * MIB);
    usleep(1100000);
    CHECK(was_killed(large) && !was_killed(small));
}

/* Allocates during the fault, and reacts to a failure as `how` says. */
static void grow(const char *how)
{
    usleep(1100000);
    if (map(64 * MIB, WRITE, PRIVATE) == MAP_FAILED) {
        sleep(strcmp(how, "late") == 0 ? 6 : 0);
        raise(strcmp(how, "segv") == 0 ? SIGSEGV : SIGABRT);
    }
}

int main(int argc, char **argv)
{
    const char *behavior = argv[argc - 1];
    if (strcmp(behavior, "count") == 0) {
        count();
    } else if (strcmp(behavior, "fail") == 0) {
        fail();
    } else if (strcmp(behavior, "kill-other") == 0) {
        kill_other();
    } else if (strcmp(behavior, "await-kill") == 0) {
        await_kill();
    } else {
        grow(behavior);
    }
    CHECK(write(1, "ok\n", 3) == 3); /* stdio would allocate */
    pause();
}
