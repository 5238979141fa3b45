/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Copies the repository on a simulated disk into a temporary directory and runs git on it. */
#ifndef SQUALL_TESTS_UNIT_GIT_LAB_H
#define SQUALL_TESTS_UNIT_GIT_LAB_H

#include "sim/base/base.h"
#include "sim/debug/git_bare.h"
#include "tests/unit/harness.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

struct git_lab {
    char folder[64]; /* the repository is in r.git below it */
    char output[1 << 16];
};

/* Disables files that these repositories lack, for which `git fsck` would start two more
 * programs. */
#define GIT_LAB_CONFIG                                                                             \
    "GIT_CONFIG_COUNT=2 GIT_CONFIG_KEY_0=core.commitGraph GIT_CONFIG_VALUE_0=false "               \
    "GIT_CONFIG_KEY_1=core.multiPackIndex GIT_CONFIG_VALUE_1=false"

/* Runs a printf-formatted command, captures both output streams, and returns its exit status. */
__attribute__((format(printf, 2, 3))) static inline int git_lab_run(struct git_lab *lab,
                                                                    const char *format, ...)
{
    char command[1024];
    char line[1600];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(command, sizeof(command), format, arguments);
    va_end(arguments);
    snprintf(line, sizeof(line),
             "cd %s && export HOME=%s GIT_CONFIG_NOSYSTEM=1 LC_ALL=C " GIT_LAB_CONFIG
             " && { %s; } 2>&1",
             lab->folder, lab->folder, command);
    FILE *pipe = popen(line, "r");
    ASSERT(pipe != NULL);
    size_t size = fread(lab->output, 1, sizeof(lab->output) - 1, pipe);
    lab->output[size] = '\0';
    return pclose(pipe);
}

/* Copies all files of another disk next to r.git. */
static inline void git_lab_add(const struct git_lab *lab, struct disk *disk, const char *name)
{
    struct err err = {0};
    char path[80];
    snprintf(path, sizeof(path), "%s/%s", lab->folder, name);
    CHECK(git_bare_copy(disk, path, &err));
}

/* Copies all files of the disk. They are many and small, so /dev/shm is used if possible. */
static inline void git_lab_open(struct git_lab *lab, struct disk *disk)
{
    snprintf(lab->folder, sizeof(lab->folder), "%s/squall-git-XXXXXX",
             access("/dev/shm", W_OK) == 0 ? "/dev/shm" : "/tmp");
    ASSERT(mkdtemp(lab->folder) != NULL);
    git_lab_add(lab, disk, "r.git");
}

static inline void git_lab_close(struct git_lab *lab)
{
    CHECK_EQUAL(git_lab_run(lab, "rm -rf %s", lab->folder), 0);
}

/* True if `git fsck` passes without any output. */
static inline bool git_lab_is_sound(struct git_lab *lab)
{
    bool is_sound = git_lab_run(lab, "git -C r.git fsck --strict --no-progress --no-dangling") == 0;
    if (!is_sound || lab->output[0] != '\0') {
        fprintf(stderr, "%s", lab->output);
    }
    return is_sound && lab->output[0] == '\0';
}

#endif
