/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A program for tests/cli/kernel/holes.sh. Without an argument, it checks the space of sparse
 * files, under squall and on Linux itself. With one, it punches a hole before a power loss, and
 * prints what it finds afterwards. */
#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define PAGE  4096L
#define PAGES 16
#define PUNCH (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE)

#define MUST(condition) must(condition, __LINE__)

static char data[PAGES * PAGE];

static void must(bool holds, int line)
{
    if (!holds) {
        (void)fprintf(stderr, "line %d: errno %d\n", line, errno);
        _exit(1);
    }
}

static long pages_of(int file)
{
    struct stat status;
    MUST(fstat(file, &status) == 0);
    return status.st_blocks * 512 / PAGE;
}

static int create(const char *path)
{
    const int file = open(path, O_RDWR | O_CREAT | O_TRUNC, 0600);
    memset(data, 'x', sizeof(data));
    MUST(write(file, data, sizeof(data)) == sizeof(data) && fsync(file) == 0);
    return file;
}

static void check_space(void)
{
    const int file = create("sparse");
    const char *view = mmap(NULL, sizeof(data), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    MUST(view != MAP_FAILED && fallocate(file, PUNCH, PAGE + 1, 4 * PAGE) == 0);
    MUST(fsync(file) == 0 && pages_of(file) == PAGES - 3);
    MUST(lseek(file, 0, SEEK_HOLE) == 2 * PAGE && lseek(file, 2 * PAGE, SEEK_DATA) == 5 * PAGE);
    MUST(view[PAGE] == 'x' && view[PAGE + 1] == 0 && view[3 * PAGE] == 0);
    MUST(view[5 * PAGE] == 0 && view[5 * PAGE + 1] == 'x');
    MUST(pwrite(file, "y", 1, 3 * PAGE) == 1 && view[3 * PAGE] == 'y');
    MUST(fsync(file) == 0 && pages_of(file) == PAGES - 2);

    /* A store may reserve space behind the end of a file, and return the rest when it closes it. */
    const int log = create("log");
    MUST(fallocate(log, FALLOC_FL_KEEP_SIZE, 0, 3 * sizeof(data)) == 0);
    MUST(pages_of(log) == 3L * PAGES);
    MUST(ftruncate(log, sizeof(data)) == 0 && pages_of(log) == PAGES);
}

static void check_removal(const char *path)
{
    const int file = create(path);
    char *view = mmap(NULL, 8 * PAGE, PROT_READ | PROT_WRITE, MAP_SHARED, file, 4 * PAGE);
    view[PAGE] = 's';
    MUST(madvise(view + PAGE, 2 * PAGE, MADV_REMOVE) == 0);
    MUST(fsync(file) == 0 && pages_of(file) == PAGES - 2 && lseek(file, 0, SEEK_HOLE) == 5 * PAGE);
    MUST(view[PAGE - 1] == 'x' && view[PAGE] == 0 && view[3 * PAGE] == 'x');
    MUST(close(file) == 0 && unlink(path) == 0);
    MUST(madvise(view, PAGE, MADV_REMOVE) == 0 && view[0] == 0);
}

/* ext4 takes the pages in its cache for data, so the cache must be empty. */
static void check_reserved(void)
{
    const int file = open("reserved", O_RDWR | O_CREAT | O_TRUNC, 0600);
    MUST(fallocate(file, 0, 0, sizeof(data)) == 0 && ftruncate(file, sizeof(data) - 1) == 0);
    MUST(lseek(file, 0, SEEK_HOLE) == 0 && lseek(file, 0, SEEK_DATA) == -1 && errno == ENXIO);
    MUST(pwrite(file, data, 3 * PAGE, 2 * PAGE) == 3 * PAGE && fsync(file) == 0);
    MUST(lseek(file, 0, SEEK_DATA) == 2 * PAGE && lseek(file, 2 * PAGE, SEEK_HOLE) == 5 * PAGE);
    MUST(fallocate(file, FALLOC_FL_ZERO_RANGE, 0, 3 * PAGE + 1) == 0 && pages_of(file) == PAGES);
    MUST(fsync(file) == 0 && posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED) == 0);
    MUST(lseek(file, 0, SEEK_DATA) == 3 * PAGE);
}

static void punch_and_wait(const char *mode)
{
    int file = open("kept", O_RDWR);
    if (file >= 0) {
        MUST(pread(file, data, PAGE, PAGE) == PAGE);
        dprintf(1, "found %c in %ld pages\n", data[0] != 0 ? data[0] : '0', pages_of(file));
    } else {
        file = create("kept");
        MUST(syncfs(file) == 0);
        MUST(pwrite(file, "y", 1, PAGE) == 1 && ftruncate(file, 8 * PAGE + 1) == 0);
        MUST(fallocate(file, PUNCH, 0, sizeof(data)) == 0 && pages_of(file) == 0);
        MUST(strcmp(mode, "synced") != 0 || fsync(file) == 0);
    }
    pause();
}

int main(int count, char **arguments)
{
    if (count > 1) {
        punch_and_wait(arguments[1]);
    }
    check_space();
    check_removal("removed");
    check_removal("/dev/shm/removed");
    check_reserved();
    return 0;
}
