/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A program for tests/cli/kernel/pod_memory.sh. It maps and writes as many MiB as its second
 * argument says. The first one selects a behavior, and a third one the kind of shared memory for
 * it. */
#include <fcntl.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/wait.h>
#include <unistd.h>

#define HUGE_BYTES (2L << 20)
#define STEP_BYTES (1L << 20)

/* "memfd-written" keeps only a descriptor, "memfd-mapped" only a mapping, "memfd-both" both, and
 * "memfd-closed" nothing. */
static int fill_memfd(const char *behavior, size_t size)
{
    const int file = memfd_create("touch", 0);
    const bool closes = strcmp(behavior, "memfd-closed") == 0;
    if (closes || strcmp(behavior, "memfd-written") == 0) {
        static const char page[4096] = {1};
        for (size_t at = 0; at < size; at += sizeof(page)) {
            if (write(file, page, sizeof(page)) < 0) {
                return 1;
            }
        }
        return closes ? close(file) : pause();
    }
    /* The second half stays sparse. */
    char *bytes = ftruncate(file, (off_t)size * 2) == 0
                      ? mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0)
                      : MAP_FAILED;
    if (bytes == MAP_FAILED ||
        (strcmp(behavior, "memfd-both") == 0 ? dup(file) : close(file)) < 0) {
        return 1;
    }
    memset(bytes, 1, size);
    return pause();
}

/* The kind is "anonymous", "memfd", "segment", "removed-segment", "unlinked" or a path. */
static char *map_shared(const char *kind, size_t size)
{
    if (strstr(kind, "segment") != NULL) {
        const int id = shmget(IPC_PRIVATE, size, 0600);
        char *bytes = shmat(id, NULL, 0);
        return kind[0] == 'r' && shmctl(id, IPC_RMID, NULL) != 0 ? MAP_FAILED : bytes;
    }
    if (strcmp(kind, "anonymous") == 0) {
        return mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    }
    const int file = strcmp(kind, "memfd") == 0      ? memfd_create("touch", 0)
                     : strcmp(kind, "unlinked") == 0 ? open("/dev/shm", O_RDWR | O_TMPFILE, 0600)
                                                     : open(kind, O_RDWR | O_CREAT, 0600);
    char *bytes = ftruncate(file, (off_t)size) == 0
                      ? mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0)
                      : MAP_FAILED;
    return close(file) == 0 ? bytes : MAP_FAILED;
}

/* Most of the object stays sparse. With "workers", only children that have ended touch it. */
static int fill_shared(const char *behavior, size_t size, const char *kind)
{
    char *bytes = map_shared(kind, size * 4);
    if (bytes == MAP_FAILED) {
        return 1;
    }
    const bool has_workers = strcmp(behavior, "workers") == 0;
    for (size_t at = 0; at < size; at += STEP_BYTES) {
        if (has_workers && fork() != 0) {
            wait(NULL);
            continue;
        }
        memset(bytes + at, 1, STEP_BYTES);
        if (has_workers) {
            _exit(0);
        }
    }
    if (strcmp(behavior, "fork") == 0 && fork() < 0) {
        return 1;
    }
    if (strcmp(behavior, "punch") == 0) {
        return madvise(bytes, size, MADV_REMOVE) != 0;
    }
    return strcmp(behavior, "exit") == 0 ? 0 : pause();
}

int main(int argc, char **argv)
{
    if (argc != 3 && argc != 4) {
        return 2;
    }
    const char *behavior = argv[1];
    const size_t size = strtoul(argv[2], NULL, 10) << 20;
    if (argc == 4) {
        return fill_shared(behavior, size, argv[3]);
    }
    if (strncmp(behavior, "memfd-", strlen("memfd-")) == 0) {
        return fill_memfd(behavior, size);
    }
    const bool is_sparse = strcmp(behavior, "sparse") == 0;
    const int type = strcmp(behavior, "shared") == 0 ? MAP_SHARED : MAP_PRIVATE;
    char *bytes = mmap(NULL, size, PROT_READ | PROT_WRITE, type | MAP_ANONYMOUS, -1, 0);
    if (bytes != MAP_FAILED && is_sparse) { /* as Go commits its heap, which gets huge pages */
        bytes = mmap(bytes + (-(long)bytes & (HUGE_BYTES - 1)), size - HUGE_BYTES,
                     PROT_READ | PROT_WRITE, type | MAP_ANONYMOUS | MAP_FIXED, -1, 0);
    }
    if (bytes == MAP_FAILED) {
        return 1;
    }
    for (size_t at = 0; at < size - (is_sparse ? HUGE_BYTES : 0);
         at += is_sparse ? HUGE_BYTES : 4096) {
        bytes[at] = 1;
    }
    if (strcmp(behavior, "exit") == 0) {
        return 0;
    }
    if (strcmp(behavior, "unmap") == 0) {
        munmap(bytes, size);
    } else if (strcmp(behavior, "advise") == 0) {
        madvise(bytes, size, MADV_FREE);
    } else if (strcmp(behavior, "exec") == 0) {
        execlp("sleep", "sleep", "9999", (char *)NULL);
    }
    for (int i = 0; i < 2 && strcmp(behavior, "fork") == 0; i++) {
        if (fork() < 0) {
            return 1;
        }
    }
    pause();
    return 0;
}
