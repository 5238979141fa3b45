/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs the scripts of programs.yml, on Linux and in squall. A script has steps such as
 * "write a 0 100 X; fsync a". A step names its operation, file, offset, size and letter.
 *
 *     steps once SCRIPT      runs the script
 *     steps boot SCRIPT...   prints what the last start left, and runs the next script in turn */
#include "tests/disk/state.h"

#include <linux/btrfs.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>

#define WRITE_AND_WAIT                                                                             \
    (SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER)
#define SECTOR_BYTES 512

struct step {
    const char *operation;
    const char *name;
    long offset;
    long size;
};

static int descriptors[FILES];
static _Alignas(4096) char data[FILE_BYTES_MAX];

static bool is(const struct step *step, const char *operation)
{
    return strcmp(step->operation, operation) == 0;
}

static long use_mapping(const struct step *step, int file)
{
    char *bytes = mmap(NULL, FILE_BYTES_MAX, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (bytes == MAP_FAILED) {
        return -1;
    }
    memcpy(bytes + step->offset, data, (size_t)step->size);
    must(is(step, "msync") ? msync(bytes, FILE_BYTES_MAX, MS_SYNC) : 0, "msync");
    return munmap(bytes, FILE_BYTES_MAX);
}

static long change_file(const struct step *step)
{
    int *file = &descriptors[step->name[0] - 'a'];
    const int flags = (is(step, "open-trunc") ? O_TRUNC : 0) |
                      (is(step, "open-dsync") ? O_DSYNC : 0) |
                      (is(step, "open-direct") ? O_DIRECT : 0);
    if (*file == 0) {
        *file = (int)must(open(step->name, O_RDWR | O_CREAT | flags, 0644), step->name);
    }
    if (is(step, "close")) {
        close(*file);
        *file = 0;
        return 0;
    }
    if (is(step, "fallocate") || is(step, "punch")) {
        const int mode = is(step, "punch") ? FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE : 0;
        return fallocate(*file, mode, step->offset, step->size);
    }
    errno = EINVAL;
    return is(step, "write")             ? pwrite(*file, data, (size_t)step->size, step->offset)
           : is(step, "fsync")           ? fsync(*file)
           : is(step, "fdatasync")       ? fdatasync(*file)
           : is(step, "truncate")        ? ftruncate(*file, step->offset)
           : is(step, "sync_file_range") ? sync_file_range(*file, 0, 0, WRITE_AND_WAIT)
           : is(step, "store") || is(step, "msync") ? use_mapping(step, *file)
           : is(step, "open") || flags != 0         ? 0
                                                    : -1;
}

static long sync_path(const char *path, int flags)
{
    const int file = open(path, flags, 0644);
    must(flags == O_RDONLY ? file : write(file, ".", 1), path);
    must(fsync(file), path);
    return close(file);
}

static long settle(void)
{
    for (int i = 0; i < FILES; i++) {
        if (descriptors[i] != 0) {
            change_file(&(struct step){.operation = "close", .name = file_names[i]});
        }
    }
    sync();
    return 0;
}

/* Does what the journal's timer does. On ext4 and XFS, so does the sync of another file. */
static long commit(void)
{
    const int directory = open(".", O_RDONLY);
    unsigned long long transaction = 0;
    const long result = ioctl(directory, BTRFS_IOC_START_SYNC, &transaction) == 0
                            ? ioctl(directory, BTRFS_IOC_WAIT_SYNC, &transaction)
                            : sync_path("../neighbor", O_WRONLY | O_CREAT | O_APPEND);
    close(directory);
    return result;
}

/* Does what the kernel's flusher does. The files stay open, because closing can start writes. */
static long write_back(unsigned int flags)
{
    for (int i = 0; i < FILES; i++) {
        const int file = open(file_names[i], O_RDONLY);
        must(file < 0 ? 0 : sync_file_range(file, 0, 0, flags), "sync_file_range");
    }
    return 0;
}

/* Puts the name into the disk's write log, through a sector beyond the file system. */
static long mark(const struct step *step)
{
    const int disk = open("/dev/vda", O_WRONLY | O_DIRECT);
    snprintf(data, SECTOR_BYTES, "%s", step->name);
    must(pwrite(disk, data, SECTOR_BYTES, step->offset), "mark");
    return close(disk);
}

static long perform(const struct step *step)
{
    return is(step, "rename")            ? rename(step->name, "a")
           : is(step, "unlink")          ? unlink(step->name)
           : is(step, "syncdir")         ? sync_path(".", O_RDONLY)
           : is(step, "sleep")           ? usleep((useconds_t)step->offset * 1000)
           : is(step, "settle")          ? settle()
           : is(step, "commit")          ? commit()
           : is(step, "start-writeback") ? write_back(SYNC_FILE_RANGE_WRITE)
           : is(step, "writeback")       ? write_back(WRITE_AND_WAIT)
           : is(step, "mark")            ? mark(step)
                                         : change_file(step);
}

static const char *next_word(char **text)
{
    return *text != NULL ? strsep(text, " ") : "";
}

static void run(char *script)
{
    while (script != NULL) {
        char *text = strsep(&script, ";");
        struct step step = {.operation = next_word(&text)};
        step.name = next_word(&text);
        step.offset = strtol(next_word(&text), NULL, 10);
        step.size = strtol(next_word(&text), NULL, 10);
        memset(data, next_word(&text)[0], sizeof(data));
        must(perform(&step), step.operation);
    }
}

int main(int count, char **words)
{
    if (count < 3) {
        errx(2, "usage: steps once|boot SCRIPT...");
    }
    if (strcmp(words[1], "once") == 0) {
        run(words[2]);
        return 0;
    }
    const int counter = open("turn", O_RDWR | O_CREAT, 0644);
    long turn = 0;
    if (must(pread(counter, &turn, sizeof(turn), 0), "turn") > 0) {
        print_state(turn);
        turn = (turn + 1) % (count - 2);
    }
    must(pwrite(counter, &turn, sizeof(turn), 0), "turn");
    for (int i = 0; i < FILES; i++) {
        unlink(file_names[i]);
    }
    run(words[2 + turn]);
    return pause();
}
