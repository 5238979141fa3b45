/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Tests of a program's address space. The argument selects one. A failed test prints its line and
 * exits with 1. `calls` and `shuffle` also pass on Linux itself. */
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define PAGE      4096UL
#define MIB       (1UL << 20)
#define WRITABLE  (PROT_READ | PROT_WRITE)
#define ANONYMOUS (MAP_PRIVATE | MAP_ANONYMOUS)
#define BLOCKS    64

#define CHECK(condition) check(condition, __LINE__)

static void check(bool condition, int line)
{
    if (!condition) {
        printf("failed at line %d, errno %d\n", line, errno);
        exit(1);
    }
}

static char *map(void *address, size_t size, int flags)
{
    return mmap(address, size, WRITABLE, ANONYMOUS | flags, -1, 0);
}

static bool fails(const void *result, int error)
{
    return result == MAP_FAILED && errno == error;
}

static void *own_stack(void *unused)
{
    (void)unused;
    return __builtin_frame_address(0);
}

/* Prints every kind of address, and the whole map. */
static void addresses(char **words)
{
    char line[512];
    pthread_t thread;
    void *stack = NULL;
    CHECK(pthread_create(&thread, NULL, own_stack, NULL) == 0 && pthread_join(thread, &stack) == 0);
    void *small = malloc(1);
    void *large = malloc(4 * MIB);
    void *file = mmap(NULL, 4 * MIB, PROT_READ, MAP_PRIVATE, open("/usr/bin/env", O_RDONLY), 0);
    printf("%p %p %p %p %p %p %p %p\n", (void *)line, (void *)words[0], small, large, file, stack,
           (void *)map(NULL, 2 * MIB, 0), dlopen("libz.so.1", RTLD_NOW));
    FILE *maps = fopen("/proc/self/maps", "r");
    while (maps != NULL && fgets(line, sizeof(line), maps) != NULL) {
        CHECK(strtoul(line, NULL, 16) < 0x6f0000000000); /* the kernel's range */
        printf("%.*s\n", (int)strcspn(line, "/\n"), line);
    }
    free(small);
    free(large);
}

static void remap_calls(void)
{
    char *first = map(NULL, 4 * PAGE, 0);
    first[0] = 'a';
    CHECK(fails(mremap(first, PAGE, 2 * PAGE, 0), ENOMEM));
    CHECK(mremap(first, 4 * PAGE, 2 * PAGE, 0) == first);
    CHECK(mremap(first, 2 * PAGE, 3 * PAGE, 0) == first);
    CHECK(map(first + 3 * PAGE, PAGE, MAP_FIXED_NOREPLACE) == first + 3 * PAGE);
    char *moved = mremap(first, 3 * PAGE, MIB, MREMAP_MAYMOVE);
    CHECK(moved != MAP_FAILED && moved != first && moved[0] == 'a');
    CHECK(fails(mremap(first, PAGE, PAGE, 0), EFAULT));
    CHECK(mremap(moved, PAGE, PAGE, MREMAP_MAYMOVE | MREMAP_FIXED, first) == first);
    CHECK(first[0] == 'a' && fails(mremap(first, PAGE, PAGE, MREMAP_FIXED, moved), EINVAL));
    char *shared = mmap(NULL, PAGE, WRITABLE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    char *copy = mremap(shared, 0, PAGE, MREMAP_MAYMOVE);
    shared[0] = 'b';
    CHECK(copy != MAP_FAILED && copy != shared && copy[0] == 'b');
}

/* Uses about 6 MiB of stack. */
static int descend(int depth) /* NOLINT(misc-no-recursion) */
{
    volatile char frame[PAGE] = {1};
    return depth == 0 ? 0 : descend(depth - 1) + frame[0];
}

static void calls(void)
{
    char *const hint = (char *)0x200000000;
    CHECK(mmap(NULL, 1UL << 40, PROT_NONE, ANONYMOUS, -1, 0) !=
          MAP_FAILED); /* brk keeps its room */
    CHECK(map(hint, PAGE, 0) == hint && map(hint, PAGE, 0) != hint);
    CHECK(fails(map(hint, PAGE, MAP_FIXED_NOREPLACE), EEXIST));
    CHECK(munmap(hint, 1) == 0 && map(hint, PAGE, 0) == hint);
    CHECK(munmap(hint + 1, PAGE) == -1 && errno == EINVAL);
    CHECK(fails(map(NULL, 0, 0), EINVAL) && fails(map(hint + 1, PAGE, MAP_FIXED), EINVAL));
    CHECK(fails(map(NULL, SIZE_MAX - PAGE, 0), ENOMEM) && fails(map(NULL, 1UL << 47, 0), ENOMEM));
#ifdef MAP_32BIT
    CHECK((uintptr_t)map(NULL, PAGE, MAP_32BIT) < 1UL << 31);
#endif
    char *reserved = mmap(NULL, 1UL << 44, PROT_NONE, ANONYMOUS, -1, 0);
    CHECK(reserved != MAP_FAILED && munmap(reserved, 1UL << 44) == 0);
    CHECK(mmap(NULL, PAGE, PROT_READ, MAP_SHARED_VALIDATE, open("/bin/sh", O_RDONLY), 0) !=
          MAP_FAILED);
    char *growing = map(NULL, PAGE, MAP_GROWSDOWN);
    CHECK(growing != MAP_FAILED && map(NULL, PAGE, MAP_GROWSDOWN) != MAP_FAILED);
    remap_calls();
    char *end = sbrk(0);
    CHECK(sbrk(MIB) == end && memset(end, 1, MIB) != NULL && brk(end) == 0 && sbrk(0) == end);
    CHECK(sbrk(MIB) == end && end[MIB - 1] == 0 && brk(end) == 0);
    pthread_attr_t attributes;
    void *stack = NULL;
    size_t size = 0;
    CHECK(pthread_getattr_np(pthread_self(), &attributes) == 0);
    CHECK(pthread_attr_getstack(&attributes, &stack, &size) == 0);
    CHECK((uintptr_t)&size - (uintptr_t)stack < size && descend(1500) == 1500);
}

/* Random calls. A mapping that overlaps another one would destroy its contents. */
static void shuffle(void)
{
    static struct {
        char *start;
        size_t pages;
    } block[BLOCKS];
    unsigned state = 1;
    for (int step = 0; step < 5000; step++) {
        const int i = rand_r(&state) % BLOCKS;
        const size_t pages = 1 + (size_t)rand_r(&state) % 16;
        const int action = rand_r(&state) % 3;
        for (size_t page = 0; page < block[i].pages; page++) {
            CHECK(block[i].start[page * PAGE] == i + 1);
        }
        if (block[i].pages == 0) {
            block[i].start = map(action == 0 ? block[pages].start : NULL, pages * PAGE, 0);
            block[i].pages = pages;
        } else if (action == 0) {
            block[i].start =
                mremap(block[i].start, block[i].pages * PAGE, pages * PAGE, MREMAP_MAYMOVE);
            block[i].pages = pages;
        } else {
            const size_t removed = pages < block[i].pages ? pages : block[i].pages;
            block[i].pages -= removed;
            CHECK(munmap(block[i].start + (action == 1 ? 0 : block[i].pages * PAGE),
                         removed * PAGE) == 0);
            block[i].start += action == 1 ? removed * PAGE : 0;
        }
        CHECK(block[i].start != MAP_FAILED);
        for (size_t page = 0; page < block[i].pages; page++) {
            block[i].start[page * PAGE] = (char)(i + 1);
        }
    }
}

/* These failures belong to the program, and not to the host. */
static void limits(void)
{
    CHECK(fails(map(NULL, 2 * MIB, MAP_HUGETLB), ENOMEM) && fails(map(NULL, 1UL << 40, 0), ENOMEM));
    CHECK(fails(mremap(map(NULL, PAGE, 0), PAGE, 1UL << 42, MREMAP_MAYMOVE), ENOMEM));
    CHECK(setrlimit(RLIMIT_AS, &(struct rlimit){64 * MIB, RLIM_INFINITY}) == 0);
    for (int i = 0; i < 20; i++) {
        CHECK(munmap(map(NULL, PAGE, MAP_GROWSDOWN), PAGE) == 0);
    }
    char *first = map(NULL, 40 * MIB, 0);
    CHECK(first != MAP_FAILED && fails(map(NULL, 40 * MIB, 0), ENOMEM));
    CHECK(fails(mremap(first, 40 * MIB, 80 * MIB, MREMAP_MAYMOVE), ENOMEM));
    CHECK(map(first, 40 * MIB, MAP_FIXED) == first && sbrk(40 * MIB) == MAP_FAILED);
    CHECK(munmap(first, 40 * MIB) == 0 && map(NULL, 40 * MIB, 0) != MAP_FAILED);
    CHECK(setrlimit(RLIMIT_AS, &(struct rlimit){RLIM_INFINITY, RLIM_INFINITY}) == 0);
    CHECK(setrlimit(RLIMIT_DATA, &(struct rlimit){64 * MIB, RLIM_INFINITY}) == 0);
    CHECK(fails(map(NULL, 64 * MIB, 0), ENOMEM));
    DIR *directory = opendir("/usr");
    const struct dirent *entry = directory != NULL ? readdir(directory) : NULL;
    struct stat status;
    CHECK(entry != NULL && fstatat(dirfd(directory), entry->d_name, &status, 0) == 0 &&
          status.st_ino == entry->d_ino);
}

/* libc has its own ways to the kernel's clocks and entropy. Then it prints what earlier calls have
 * left on the stack, as a program does that writes a struct with padding. */
static void leftovers(void)
{
    char name[] = "/tmp/XXXXXX";
    uint64_t words[3] = {arc4random()};
    struct timespec now;
    CHECK(getrandom(&words[1], sizeof(*words), 0) == sizeof(*words) && mkstemp(name) >= 0);
    CHECK(getentropy(&words[2], sizeof(*words)) == 0 && timespec_get(&now, TIME_UTC) == TIME_UTC);
    printf("%lx %lx %lx %s %ld %ld %lx\n", words[0], words[1], words[2], name, now.tv_nsec, clock(),
           *(uint64_t *)getauxval(AT_RANDOM));
    CHECK(dlopen("libz.so.1", RTLD_NOW) != NULL && usleep(1000) == 0);
    const char *below = (const char *)__builtin_frame_address(0) - 16 * PAGE;
    CHECK(write(open("stack", O_WRONLY | O_CREAT, 0600), below, 15 * PAGE) == 15 * PAGE);
}

/* Another process sees a title that this one has written over its arguments. */
static void title(char **words)
{
    char path[64];
    char line[64] = "";
    const pid_t child = fork();
    if (child == 0) {
        memcpy(words[1], "TITLE", sizeof("TITLE"));
        pause();
    }
    (void)snprintf(path, sizeof(path), "/proc/%d/cmdline", child);
    CHECK(usleep(100000) == 0 && kill(child, 0) == 0);
    const off_t start = words[1] - words[0];
    CHECK(pread(open(path, O_RDONLY), line, sizeof(line) - 1, start) > 0);
    CHECK(strcmp(line, "TITLE") == 0 && kill(child, SIGKILL) == 0 && wait(NULL) == child);
}

/* Passes on one byte of a host file, whose reading is not in the digest. */
static void output(const char *how, const char *path)
{
    char byte = 0;
    int ends[2];
    CHECK(read(open(path, O_RDONLY), &byte, 1) == 1 &&
          socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0);
    struct iovec parts[] = {{ends, 1}, {&byte, 1}};
    const struct msghdr message = {.msg_iov = parts, .msg_iovlen = 2};
    CHECK(strcmp(how, "sendmsg") != 0 || sendmsg(ends[0], &message, 0) == 2);
    CHECK(strcmp(how, "pipe") != 0 || (pipe(ends) == 0 && writev(ends[1], parts, 2) == 2));
    CHECK(strcmp(how, "file") != 0 || pwrite(creat("file", 0600), &byte, 1, 7) == 1);
    CHECK(strcmp(how, "log") != 0 || putchar(byte) == byte);
}

int main(int count, char **words)
{
    const char *test = count > 1 ? words[1] : "";
    if (strcmp(test, "addresses") == 0) {
        addresses(words);
    } else if (strcmp(test, "calls") == 0) {
        calls();
    } else if (strcmp(test, "shuffle") == 0) {
        shuffle();
    } else if (strcmp(test, "limits") == 0) {
        limits();
    } else if (strcmp(test, "leftovers") == 0) {
        leftovers();
    } else if (strcmp(test, "title") == 0) {
        title(words);
    } else {
        CHECK(count == 3);
        output(test, words[2]);
    }
    printf("\npassed\n");
    return 0;
}
