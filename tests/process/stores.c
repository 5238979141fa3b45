/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stores to a mapped file. With -DPLUGIN, it is a plugin. With -DSYNCS=N, it fills a file of MIB
 * mebibytes, and changes one page before each of N syncs. Otherwise it stores in many ways, and
 * checks that read(2) sees each store. */
#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#ifndef MIB
#define MIB 4
#endif
#ifndef USES_MSYNC
#define USES_MSYNC 0
#endif
#define PAGE  4096L
#define BLOCK (16 * PAGE)
#define SIZE  ((long)MIB << 20)
#define BOTH  (PROT_READ | PROT_WRITE)

static int file;
static char *data;

static void must(int holds, int line)
{
    if (!holds) {
        fprintf(stderr, "line %d failed\n", line);
        abort();
    }
}
#define MUST(condition) must(condition, __LINE__)

static char *map(long offset, long size)
{
    char *start = mmap(NULL, (size_t)size, BOTH, MAP_SHARED, file, offset);
    MUST(start != MAP_FAILED);
    return start;
}

static long draw(long limit)
{
    static uint64_t state;
    state = (state * 6364136223846793005U) + 1442695040888963407U;
    return (long)(state >> 33) % limit;
}

#ifdef SYNCS
static void store(void)
{
    memset(data, 1, SIZE);
    for (int i = -4; i < SYNCS; i++) {
        data[draw(SIZE)]++;
        MUST((USES_MSYNC ? msync(data, SIZE, MS_SYNC) : fsync(file)) == 0);
    }
}
#else
static char byte_at(long offset)
{
    char byte = 0;
    MUST(pread(file, &byte, 1, offset) == 1);
    return byte;
}

/* Makes squall protect the open blocks again, and regard them as clean. */
static void settle(void)
{
    for (int i = 0; i < 5; i++) {
        MUST(fsync(file) == 0);
    }
}

static void store_at_random(void)
{
    for (int round = 0; round < 40; round++) {
        const long offset = draw(SIZE / PAGE / 2) * PAGE;
        const long size = (3 + draw(round % 2 == 0 ? 30 : 400)) * PAGE;
        char *view = map(offset, size);
        MUST(munmap(view, PAGE) == 0);
        for (int i = 0; i < 20; i++) {
            const long at = PAGE + draw(size - PAGE);
            const char value = ++*(draw(4) == 0 ? data + offset + at : view + at);
            MUST(draw(2) == 0 || msync(data + (draw(SIZE / PAGE) * PAGE), PAGE, MS_SYNC) == 0);
            MUST(byte_at(offset + (at ^ PAGE)) == data[offset + (at ^ PAGE)]);
            MUST(byte_at(offset + at) == value);
            MUST((draw(2) == 0 ? fsync(file) : msync(data, SIZE, MS_SYNC)) == 0);
        }
        const char value = ++view[size - 1];
        MUST(munmap(view + PAGE, (size_t)(size - PAGE)) == 0 &&
             byte_at(offset + size - 1) == value);
    }
    settle();
    MUST(pwrite(file, "xy", 2, 0) == 2 && pread(file, data + (9 * BLOCK) - 1, 2, 0) == 2);
    MUST(byte_at((9 * BLOCK) - 1) == 'x' && byte_at(9 * BLOCK) == 'y');
    MUST(ftruncate(file, SIZE - 9) == 0);
    data[SIZE - 1] = 'e';
    settle();
    MUST(ftruncate(file, SIZE) == 0 && byte_at(SIZE - 1) == data[SIZE - 1]);
#ifdef USES_MPROTECT
    settle();
    MUST(mprotect(data, SIZE, BOTH) == 0);
    data[7 * BLOCK] = 'p';
    MUST(byte_at(7 * BLOCK) == 'p');
#endif
}

#ifndef PLUGIN
/* The child inherits an open block, and stores after the parent has closed its own. */
static void store_in_children(void)
{
    for (int way = 'a'; way <= 'c'; way++) {
        settle();
        data[BLOCK] = 0;
        const pid_t child = fork();
        if (child == 0) {
            usleep(200000);
            data[BLOCK] = data[5 * BLOCK] = (char)way;
            MUST(way != 'a' || byte_at(BLOCK) == way);
            MUST(way != 'c' || raise(SIGKILL) == 0);
            MUST(way != 'b' || execl("/bin/true", "true", NULL) == 0);
            _exit(0);
        }
        usleep(50000);
        MUST(msync(data + BLOCK, BLOCK, MS_SYNC) == 0);
        int status = 0;
        MUST(waitpid(child, &status, 0) == child && status == (way == 'c' ? SIGKILL : 0));
        MUST(byte_at(BLOCK) == way && byte_at(5 * BLOCK) == way);
    }
}

static void store_with_calls(void)
{
    const int host = open("/bin/sh", O_RDONLY);
    const struct iovec parts[] = {{data + (20 * BLOCK), 2}, {data + (22 * BLOCK) - 1, 2}};
    int ends[2];
    settle();
    MUST(readv(host, parts, 2) == 4 && byte_at(22 * BLOCK) == 'F');
    MUST(pread(host, data + (24 * BLOCK) - (2 * PAGE), 3 * PAGE, 0) == 3 * PAGE);
    MUST(fcntl(host, F_GETLK, data + (61 * BLOCK)) == 0);
    MUST(pipe(ends) == 0 && write(ends[1], "p", 1) == 1);
    MUST(read(ends[0], data + (26 * BLOCK), 1) == 1 && byte_at(26 * BLOCK) == 'p');
    data[28 * BLOCK] = 'd';
    MUST(madvise(data, SIZE, MADV_DONTNEED) == 0 && byte_at(28 * BLOCK) == 'd');
    settle();
    MUST(madvise(data + (28 * BLOCK), PAGE, MADV_REMOVE) == 0 && data[28 * BLOCK] == 0);
    MUST(byte_at(28 * BLOCK) == 0);
}

static sigjmp_buf recovery;

static void recover(int number)
{
    siglongjmp(recovery, number);
}

static int faults(volatile char *address)
{
    if (sigsetjmp(recovery, 1) != 0) {
        return 1;
    }
    *address = 'f';
    return 0;
}

static void store_after_changes(void)
{
    char *view = map(PAGE, 20 * BLOCK);
    view[3 * BLOCK] = 'm';
    view = mremap(view, 20 * BLOCK, 40 * BLOCK, MREMAP_MAYMOVE);
    MUST(view != MAP_FAILED && byte_at(PAGE + (3 * BLOCK)) == 'm');
    MUST(sigaction(SIGSEGV, &(struct sigaction){.sa_handler = recover}, NULL) == 0);
    settle();
    MUST(!faults(view + (30 * BLOCK)) && byte_at(PAGE + (30 * BLOCK)) == 'f');
    char *twin = mremap(view + (31 * BLOCK), 0, 8 * BLOCK, MREMAP_MAYMOVE);
    MUST(!faults(twin + (2 * BLOCK)) && byte_at(PAGE + (33 * BLOCK)) == 'f');
    MUST(mprotect(view + (10 * BLOCK), 9 * BLOCK, PROT_READ) == 0 && faults(view + (12 * BLOCK)));
    MUST(msync(view, 40 * BLOCK, MS_SYNC) == 0 && mprotect(view, 40 * BLOCK, BOTH) == 0);
    settle();
    MUST(!faults(view + (12 * BLOCK)) && byte_at(PAGE + (12 * BLOCK)) == 'f');
    MUST(mmap(view, BLOCK, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0) == view);
    MUST(faults(view) && munmap(view + (20 * BLOCK), PAGE) == 0);
    /* The hole makes it fail halfway. */
    MUST(mprotect(view + BLOCK, 39 * BLOCK, BOTH) != 0 && errno == ENOMEM);
    settle();
    MUST(!faults(view + (15 * BLOCK)) && byte_at(PAGE + (15 * BLOCK)) == 'f');
}

static void check_maps(void)
{
    char line[512];
    char wanted[64];
    FILE *maps = fopen("/proc/self/maps", "r");
    snprintf(wanted, sizeof(wanted), "%lx-%lx rw-s", (long)data, (long)data + SIZE);
    do {
        MUST(maps != NULL && fgets(line, sizeof(line), maps) != NULL);
    } while (strstr(line, wanted) == NULL);
    fclose(maps);
}

/* It opens more blocks, and then makes more mappings, than squall can track. */
static void exceed_limits(void)
{
    file = open("sparse", O_CREAT | O_RDWR, 0600);
    MUST(ftruncate(file, 9000 * BLOCK) == 0);
    char *view = map(0, 9000 * BLOCK);
    for (long i = 0; i < 9000; i += 2) {
        view[i * BLOCK] = 's';
    }
    MUST(byte_at(0) == 's' && byte_at(8998 * BLOCK) == 's' && munmap(view, 9000 * BLOCK) == 0);
    MUST(ftruncate(file, 8 * BLOCK) == 0);
    for (int i = 0; i < 1100; i++) {
        view = map(0, 8 * BLOCK);
    }
    settle();
    view[3 * BLOCK] = 'l';
    MUST(byte_at(3 * BLOCK) == 'l');
}
#endif

/* The node is killed after its first boot. */
static void store(void)
{
    if (access("booted", F_OK) == 0) {
        MUST(byte_at(60 * BLOCK) == 'k');
        return;
    }
    MUST(creat("booted", 0600) >= 0);
    store_at_random();
#ifndef PLUGIN
    store_in_children();
    store_with_calls();
    check_maps();
    settle();
    file = open("changed", O_CREAT | O_RDWR, 0600);
    MUST(ftruncate(file, SIZE) == 0);
    store_after_changes();
    exceed_limits();
#endif
    data[60 * BLOCK] = 'k';
}
#endif

static void work(void)
{
    file = open("data", O_CREAT | O_RDWR, 0600);
    MUST(ftruncate(file, SIZE) == 0);
#ifndef PLUGIN /* InnoDB tests for persistent memory like this */
    MUST(mmap(NULL, SIZE, BOTH, MAP_SHARED_VALIDATE | MAP_SYNC, file, 0) == MAP_FAILED);
#endif
    data = map(0, SIZE);
    store();
    printf("stores are done\n");
    fflush(stdout);
}

#ifdef PLUGIN
#include "squall.h"

static enum sq_status boot(struct sq_env *env)
{
    work();
    env->trace->always(env, true, "stores.done", "");
    return SQ_OK;
}

__attribute__((visibility("default"))) const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    static const struct sq_model model = {.abi_version = SQ_ABI_VERSION,
                                          .size = sizeof(struct sq_model),
                                          .name = "stores",
                                          .version = "1",
                                          .description = "stores to a mapped file",
                                          .boot = boot};
    return &model;
}
#else
int main(void)
{
    work();
    return pause();
}
#endif
