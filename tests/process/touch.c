/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A program for tests/cli/pods.sh. It maps and writes as many MiB as its second argument says. The
 * first one selects a behavior. */
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define HUGE_BYTES (2L << 20)

/* "memfd-written" keeps only a descriptor, "memfd-mapped" only a mapping, "memfd-both" both. */
static int fill_memfd(const char *behavior, size_t size)
{
    const int file = memfd_create("touch", 0);
    if (strcmp(behavior, "memfd-written") == 0) {
        static const char page[4096] = {1};
        for (size_t at = 0; at < size; at += sizeof(page)) {
            if (write(file, page, sizeof(page)) < 0) {
                return 1;
            }
        }
        return pause();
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

int main(int argc, char **argv)
{
    if (argc != 3) {
        return 2;
    }
    const char *behavior = argv[1];
    const size_t size = strtoul(argv[2], NULL, 10) << 20;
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
