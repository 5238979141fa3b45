/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A server with each kind of state that fork(2) shares or omits. After its boot, it keeps changing
 * that state at random and prints hashes of it. State that leaks between seeds changes the digest.
 *
 *   forked HOST-DIRECTORY [vfork|truncate|seal|remap|crash|spin]
 *
 * Each boot opens the directory and its file `early`. The file `late` is read after time 0. */
#include <assert.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/shm.h>
#include <sys/wait.h>
#include <unistd.h>

#define PAGE    4096L
#define SIZE    (8 * PAGE)
#define BOTH    (PROT_READ | PROT_WRITE)
#define TICK_US 100000

enum { SHARED, GUARDED, UNNAMED, NAMED, DISK, UNLINKED, SEGMENT, PRIVATE, OMITTED, WIPED, AREAS };

static uint8_t *areas[AREAS];
static int files[AREAS];
static int host_file;
static uint8_t *halves; /* one mapping that is split at time 0 */

static void require(int condition)
{
    assert(condition);
}

static uint32_t draw(uint32_t bound)
{
    uint32_t number = 0;
    require(getrandom(&number, sizeof(number), 0) == sizeof(number));
    return number % bound;
}

static uint8_t *map(int file, int flags)
{
    require(file < 0 || ftruncate(file, SIZE) == 0);
    uint8_t *area = mmap(NULL, SIZE, BOTH, flags | (file < 0 ? MAP_ANONYMOUS : 0), file, 0);
    require(area != MAP_FAILED);
    return area;
}

static void make_areas(void)
{
    memset(files, -1, sizeof(files));
    files[UNNAMED] = memfd_create("unnamed", 0);
    files[NAMED] = memfd_create("named", MFD_ALLOW_SEALING);
    files[DISK] = open("disk", O_RDWR | O_CREAT, 0600);
    files[UNLINKED] = open("unlinked", O_RDWR | O_CREAT, 0600);
    files[PRIVATE] = open("private", O_RDWR | O_CREAT, 0600);
    for (int i = 0; i < AREAS; i++) {
        areas[i] = i == SEGMENT ? shmat(shmget(IPC_PRIVATE, SIZE, 0600), NULL, 0)
                                : map(files[i], i < PRIVATE ? MAP_SHARED : MAP_PRIVATE);
        areas[i][PAGE] = (uint8_t)(1 + draw(255)); /* the other pages stay holes */
    }
    require(close(files[UNNAMED]) == 0 && close(files[UNLINKED]) == 0 && unlink("unlinked") == 0);
    require(mprotect(areas[GUARDED], SIZE, PROT_NONE) == 0);
    require(madvise(areas[OMITTED], SIZE, MADV_DONTFORK) == 0);
    require(madvise(areas[WIPED], SIZE, MADV_WIPEONFORK) == 0);
}

static void print_hash(const uint8_t *bytes, long size)
{
    uint32_t hash = 0;
    for (long i = 0; i < size; i++) {
        hash = hash * 31 + bytes[i];
    }
    dprintf(1, "%08x ", hash);
}

static void print_file(int file, size_t size)
{
    static uint8_t bytes[SIZE];
    print_hash(bytes, read(file, bytes, size));
}

static void *scribble(void *unused)
{
    while (usleep(TICK_US) == 0) {
        areas[SHARED][draw(SIZE)]++;
    }
    return unused;
}

/* The program's own children must still lack the two areas. */
static void run_child(void)
{
    int status = 0;
    const pid_t pid = fork();
    if (pid == 0) {
        require(areas[WIPED][PAGE] == 0 && madvise(areas[OMITTED], SIZE, MADV_NORMAL) != 0);
        execl("/bin/true", "true", NULL);
    }
    require(waitpid(pid, &status, 0) == pid && status == 0);
}

static void tick(void)
{
    require(mprotect(areas[GUARDED], SIZE, BOTH) == 0);
    for (int i = 0; i < AREAS; i++) {
        print_hash(areas[i], SIZE);
        areas[i][draw(SIZE)]++;
        areas[i][PAGE + 1]++;
    }
    print_file(host_file, 1);
    print_file(files[DISK], SIZE / 4);
    dprintf(1, "%d %ld ", fcntl(host_file, F_GETFL), (long)lseek(files[NAMED], 0, SEEK_END));
    require(fcntl(host_file, F_SETFL, O_NONBLOCK) == 0 && write(files[NAMED], "x", 1) == 1);
    require(msync(areas[DISK], SIZE, MS_SYNC) == 0);
    map(open("late", O_RDWR | O_CREAT, 0600), MAP_SHARED)[0]++;
    /* Linux does not merge new mappings with inherited ones. */
    *(char *)sbrk(SIZE) = 1;
    *map(-1, MAP_PRIVATE) = 1;
    print_file(open("/proc/self/maps", O_RDONLY), SIZE);
    dprintf(1, "\n");
}

static int borrow_memory(void *unused)
{
    dprintf(1, "ready\n");
    usleep(TICK_US);
    areas[PRIVATE][0]++;
    return unused != NULL;
}

static void misbehave(const char *mode)
{
    if (strcmp(mode, "truncate") == 0) {
        require(ftruncate(files[PRIVATE], 0) == 0);
    } else if (strcmp(mode, "seal") == 0) {
        require(fcntl(files[NAMED], F_ADD_SEALS, F_SEAL_GROW) == 0);
    } else if (strcmp(mode, "remap") == 0) {
        require(mprotect(halves + PAGE, SIZE - PAGE, BOTH) == 0);
        require(mremap(halves, SIZE, 2 * SIZE, MREMAP_MAYMOVE) != MAP_FAILED);
    } else if (strcmp(mode, "crash") == 0 && draw(2) == 0) {
        (void)raise(SIGSEGV);
    }
    for (uint64_t i = 0; strcmp(mode, "spin") == 0; i = 3 * i + 1) {
        __asm__ volatile("" : : "r"(i)); /* squall would let a loop that only counts sleep */
    }
}

int main(int count, char **words)
{
    static char stack[16 * PAGE];
    const char *mode = count > 2 ? words[2] : "";
    pthread_t thread;
    const int directory = open(words[1], O_RDONLY);
    host_file = openat(directory, "early", O_RDONLY);
    require(host_file >= 0);
    make_areas();
    if (fork() == 0) {
        scribble(NULL);
    }
    require(pthread_create(&thread, NULL, scribble, NULL) == 0);
    halves = memset(map(-1, MAP_PRIVATE), 1, SIZE);
    require(mprotect(halves + PAGE, SIZE - PAGE, PROT_READ) == 0);
    *map(-1, MAP_PRIVATE) = 1;
    dprintf(1, "boot drew %u\n", draw(UINT32_MAX));
    if (strcmp(mode, "vfork") == 0) {
        clone(borrow_memory, stack + sizeof(stack), CLONE_VM | CLONE_VFORK | SIGCHLD, NULL);
    }
    dprintf(1, "ready\n");
    for (int i = 0; i < 4; i++) {
        usleep(TICK_US);
        tick();
    }
    dprintf(1, "run drew %u\n", draw(UINT32_MAX));
    print_file(openat(directory, "late", O_RDONLY), SIZE);
    run_child();
    misbehave(mode);
    return pause();
}
