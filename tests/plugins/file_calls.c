/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * One sequence of file calls for both interposition layers. With -DPLUGIN it is a plugin, and
 * otherwise a program. It reports each call whose result differs from that of Linux, as
 * "name=result". A failed call has the result -errno. tests/cli/kernel/file_calls.sh lists the
 * intended differences. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

static char differences[160];
static int calls;

static void compare(const char *name, long returned, long on_linux)
{
    const long result = returned < 0 ? -errno : returned;
    const size_t used = strlen(differences);
    calls++;
    if (result != on_linux) {
        (void)snprintf(differences + used, sizeof(differences) - used, " %s=%ld", name, result);
    }
}

/* Descriptor numbers differ, so a successful open counts as 0. */
static long try_open(const char *path, int flags)
{
    const int file = open(path, flags, 0600);
    return file < 0 ? -1 : close(file);
}

static long size_of(const char *path)
{
    struct stat status;
    return stat(path, &status) != 0 ? -1 : status.st_size;
}

static void try_data(void)
{
    char text[8] = "";
    char first[] = "ab";
    char second[] = "cde";
    const struct iovec parts[] = {{first, 2}, {second, 3}};
    compare("open-missing", try_open("a", O_RDONLY), -ENOENT);
    const int file = open("a", O_CREAT | O_EXCL | O_RDWR, 0600);
    compare("open-excl", try_open("a", O_CREAT | O_EXCL | O_RDWR), -EEXIST);
    compare("writev", writev(file, parts, 2), 5);
    compare("pwrite", pwrite(file, "X", 1, 1), 1);
    compare("lseek", lseek(file, -4, SEEK_END), 1);
    compare("read", read(file, text, sizeof(text)), 4);
    compare("data", memcmp(text, "Xcde", 4) == 0, 1);
    compare("eof", read(file, text, 1), 0);
    compare("ftruncate", ftruncate(file, 7), 0);
    compare("hole", pread(file, text, 8, 5) == 2 && text[0] == 0 && text[1] == 0, 1);
    compare("fsync", fsync(file), 0);
    compare("rename", rename("a", "b"), 0);
    compare("old-name", size_of("a"), -ENOENT);
    compare("new-name", size_of("b"), 7);
    compare("unlink", unlink("b"), 0);
    compare("read-unlinked", pread(file, text, 3, 0), 3);
    compare("close", close(file), 0);
    compare("close-twice", close(file), -EBADF);
}

static void try_append(void)
{
    const int file = open("log", O_CREAT | O_WRONLY | O_APPEND, 0600);
    compare("append", write(file, "1", 1), 1);
    compare("rewind", lseek(file, 0, SEEK_SET), 0);
    compare("append-again", write(file, "2", 1), 1);
    compare("appended", size_of("log"), 2);
    compare("close-log", close(file), 0);
}

static void try_names(void)
{
    compare("mkdir", mkdir("d", 0700), 0);
    compare("mkdir-twice", mkdir("d", 0700), -EEXIST);
    compare("create-inside", try_open("d/f", O_CREAT | O_WRONLY), 0);
    compare("rmdir-full", rmdir("d"), -ENOTEMPTY);
    compare("unlink-inside", unlink("d/f"), 0);
    compare("rmdir", rmdir("d"), 0);
    compare("no-parent", try_open("missing/f", O_CREAT | O_WRONLY), -ENOENT);
    compare("link", link("log", "hard"), 0);
    compare("symlink", symlink("log", "soft"), 0);
    compare("host-file", try_open("/bin/sh", O_RDONLY), 0);
    compare("proc", try_open("/proc/cpuinfo", O_RDONLY), 0);
}

static const char *try_all(void)
{
    static char summary[200];
    try_data();
    try_append();
    try_names();
    (void)snprintf(summary, sizeof(summary), "%d calls, differences:%s.", calls, differences);
    return summary;
}

#ifdef PLUGIN
#include "squall.h"

/* Fails the run, so that squall prints the summary. */
static enum sq_status boot(struct sq_env *env)
{
    env->trace->always(env, false, "file-calls", try_all());
    return SQ_OK;
}

static void request(struct sq_env *env, const struct sq_request *asked)
{
    env->call->reply(env, asked->reply_to, SQ_E_NOT_SUPPORTED, SQ_NODE_NONE, NULL, 0);
}

__attribute__((visibility("default"))) const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    static const struct sq_model model = {.abi_version = SQ_ABI_VERSION,
                                          .size = sizeof(struct sq_model),
                                          .name = "file-calls",
                                          .version = "1",
                                          .description = "compares file calls with Linux",
                                          .boot = boot,
                                          .request = request};
    return &model;
}
#else
/* The exit fails the run, and squall prints the last line of output. */
int main(void)
{
    return puts(try_all()) < 0;
}
#endif
