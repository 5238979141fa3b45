/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A plugin that uses directories, links, locks and mappings at its first boot, and checks what is
 * left at the second. With -DSYNCED='"other"' it syncs the wrong directory. */
#include "squall.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#ifndef SYNCED
#define SYNCED "db"
#endif
#define HOLDS(condition) env->trace->always(env, (condition), "file-system", #condition)

static bool has_text(const char *path)
{
    char text[4] = "";
    return read(open(path, O_RDONLY), text, 4) == 4 && memcmp(text, "kept", 4) == 0;
}

static void work(struct sq_env *env)
{
    HOLDS(mkdir("new", 0700) == 0 && mkdir("other", 0700) == 0 && rename("new", "db") == 0);
    HOLDS(fsync(open(".", O_RDONLY)) == 0);
    const int file = open("db/data", O_CREAT | O_RDWR, 0640);
    HOLDS(posix_fallocate(file, 0, 4096) == 0);
    memcpy(mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0), "kept", 4);
    HOLDS(link("db/data", "db/hard") == 0 && symlink("../db/hard", "db/soft") == 0);
    HOLDS(renameat2(AT_FDCWD, "db/hard", AT_FDCWD, "db/soft", RENAME_NOREPLACE) == -1);
    HOLDS(flock(file, LOCK_EX) == 0);
    HOLDS(flock(open("db/hard", O_RDONLY), LOCK_SH | LOCK_NB) == -1 && errno == EWOULDBLOCK);
    HOLDS(fsync(file) == 0 && fsync(open(SYNCED, O_RDONLY)) == 0);
}

static enum sq_status boot(struct sq_env *env)
{
    struct stat status;
    if (env->incarnation == 1) {
        work(env);
    }
    HOLDS(has_text("db/soft"));
    HOLDS(stat("db/data", &status) == 0 && status.st_nlink == 2 && status.st_mode % 01000 == 0640);
    return SQ_OK;
}

__attribute__((visibility("default"))) const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    static const struct sq_model model = {.abi_version = SQ_ABI_VERSION,
                                          .size = sizeof(struct sq_model),
                                          .name = "file-system",
                                          .version = "1",
                                          .description = "uses directories, links and mappings",
                                          .boot = boot};
    return &model;
}
