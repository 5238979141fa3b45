/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 *   durable buffered|direct|aio|buffered-aio ORDER OFFSET LENGTH
 *
 * Writes the third page of a file, and syncs a range. After a restart, the program fails if the
 * page is lost. ORDER says how the write relates to the sync:
 *
 *   before, during  it completes before the sync, or starts during it; `twice` does both
 *   around          it is in flight when the sync starts
 *   thread          another thread is in pwrite or io_submit when the sync starts
 *   seen            the same, but the syncing thread has already read the data
 *   mapped          like `thread`, but the file is mapped
 *   viewed          the same, and the mapping has shown the data
 *   crash           a child kills itself directly after the submission
 *   exit, landed    a child exits or is killed during its write
 *   killed          the same, and its write must not overwrite a later one
 *   last            there is no sync, and the program prints a line after the submission
 *   crowded         the same, but 70 other writes come first
 *   reused          the program clears the buffer during the write, and then syncs
 *   late            there is no sync, and the write begins after about 900 ms */
#include "ring.h"

#include <pthread.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>

#define BLOCK 4096
#define PLACE 8192
#define CROWD 70

static _Alignas(BLOCK) char block[BLOCK];
static bool is_aio;
static int file;

static void submit_write(void)
{
    if (is_aio) {
        aio_submit(&(struct iocb){.aio_lio_opcode = IOCB_CMD_PWRITE,
                                  .aio_fildes = file,
                                  .aio_buf = ADDRESS(block),
                                  .aio_nbytes = BLOCK,
                                  .aio_offset = PLACE});
    } else {
        RING_ADD(WRITE, .fd = file, .addr = ADDRESS(block), .len = BLOCK, .off = PLACE);
        ring_enter(0);
    }
}

static void start_write(void)
{
    submit_write();
    usleep(2000);
}

static void start_sync(char **range)
{
    if (is_aio) {
        aio_submit(&(struct iocb){.aio_lio_opcode = IOCB_CMD_FSYNC, .aio_fildes = file});
    } else {
        RING_ADD(FSYNC, .fd = file, .off = strtoull(range[0], NULL, 10),
                 .len = (uint32_t)strtoul(range[1], NULL, 10));
        ring_enter(0);
    }
    usleep(2000);
}

static void finish(void)
{
    require((is_aio ? aio_wait().res : ring_wait().res) >= 0, "a request");
}

static void *write_block(void *unused)
{
    if (is_aio) {
        start_write();
        finish();
    } else {
        require(pwrite(file, block, BLOCK, PLACE) == BLOCK, "pwrite");
    }
    return unused;
}

static void kill_writer(char content)
{
    const pid_t child = fork();
    if (child == 0) {
        block[0] = content;
        write_block(NULL);
        _exit(0);
    }
    usleep(2000);
    require(kill(child, SIGKILL) == 0 && wait(NULL) == child, "kill");
}

/* A child has its parent's ring, but no context of Linux AIO. */
static void crash_writer(void)
{
    if (fork() == 0) {
        aio_open();
        submit_write();
        abort();
    }
    require(wait(NULL) > 0 && fsync(file) == 0, "fsync");
}

static void sync_beside_thread(const char *order)
{
    const bool reads = strcmp(order, "seen") == 0;
    const bool views = strcmp(order, "viewed") == 0;
    const volatile char *view = views || strcmp(order, "mapped") == 0
                                    ? mmap(NULL, BLOCK, PROT_READ, MAP_SHARED, file, PLACE)
                                    : NULL;
    pthread_t thread;
    char first = 0;
    require(pthread_create(&thread, NULL, write_block, NULL) == 0, "a thread");
    usleep(2000);
    require(!reads || (pread(file, &first, 1, PLACE) == 1 && first == 'x'), "pread");
    while (views && view[0] != 'x') {
        usleep(1000);
    }
    require(fsync(file) == 0 && pthread_join(thread, NULL) == 0, "fsync");
}

static void submit_last(int others)
{
    usleep(500000);
    for (int i = 0; i <= others; i++) {
        submit_write();
    }
    dprintf(1, "submitted\n");
}

static void reuse_buffer(void)
{
    start_write();
    memset(block, 0, BLOCK);
    finish();
    require(fsync(file) == 0, "fsync");
}

static void store(const char *order, char **range)
{
    if (strcmp(order, "killed") == 0) {
        kill_writer('y');
        file = open("file", O_WRONLY);
        write_block(NULL);
        require(fsync(file) == 0, "fsync");
        return;
    }
    if (strcmp(order, "landed") == 0) {
        kill_writer('x');
        require(fsync(file) == 0, "fsync");
        return;
    }
    if (strcmp(order, "last") == 0 || strcmp(order, "crowded") == 0) {
        submit_last(strcmp(order, "last") == 0 ? 0 : CROWD);
        return;
    }
    if (strcmp(order, "reused") == 0) {
        reuse_buffer();
        return;
    }
    if (strcmp(order, "late") == 0) {
        usleep(850000);
        write_block(NULL);
        return;
    }
    if (strcmp(order, "thread") == 0 || strcmp(order, "seen") == 0 ||
        strcmp(order, "mapped") == 0 || strcmp(order, "viewed") == 0) {
        sync_beside_thread(order);
        return;
    }
    if (strcmp(order, "crash") == 0) {
        crash_writer();
        return;
    }
    if (strcmp(order, "exit") == 0) {
        if (fork() == 0) {
            start_write();
            _exit(0);
        }
        require(wait(NULL) > 0 && fsync(file) == 0, "fsync");
        return;
    }
    if (strcmp(order, "during") == 0 || strcmp(order, "twice") == 0) {
        if (strcmp(order, "twice") == 0) {
            require(pwrite(file, block, BLOCK, PLACE) == BLOCK, "pwrite");
        }
        start_sync(range);
        start_write();
        finish();
    } else {
        start_write();
        if (strcmp(order, "before") == 0) {
            finish();
        }
        start_sync(range);
    }
    if (strcmp(order, "around") == 0) {
        finish();
    }
    finish();
}

int main(int count, char **words)
{
    require(count == 5 && ring_open(0) >= 0, "a ring");
    is_aio = strstr(words[1], "aio") != NULL;
    aio_open();
    const bool is_restart = access("file", F_OK) == 0;
    file = open("file", O_RDWR | O_CREAT | (words[1][0] == 'b' ? 0 : O_DIRECT), 0600);
    if (is_restart) {
        require(pread(file, block, BLOCK, PLACE) == BLOCK && block[0] == 'x', "lost-write");
    } else {
        require(ftruncate(file, 4L * BLOCK) == 0 && syncfs(file) == 0, "the empty file");
        memset(block, 'x', BLOCK);
        store(words[2], words + 3);
    }
    pause();
    return 0;
}
