/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Programs see the absolute paths of their scripts, so the copy on tmpfs must keep the path of the
 * original. That needs a private mount namespace. */
#include "sim/cli/doctor/doctor_host.h"

#include "sim/campaign/open.h"
#include "sim/cli/doctor/container_filter.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <grp.h>
#include <linux/magic.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <unistd.h>

#define OTHER_USER       65534
#define COPY_LIMITS      "size=256m,nr_inodes=20000,mode=755"
#define OPEN_DIRECTORIES 16
#define GROWTH_BYTES     (1 << 20)

static const char *with_errno(const char *what)
{
    static char text[256];
    (void)snprintf(text, sizeof(text), "%s: %s", what, strerror(errno));
    return text;
}

static bool join(char path[PATH_MAX], const char *directory, const char *name)
{
    return snprintf(path, PATH_MAX, "%s/%s", directory, name) < PATH_MAX;
}

static void parent_of(const char *path, char parent[PATH_MAX])
{
    (void)snprintf(parent, PATH_MAX, "%.*s", (int)(strrchr(path, '/') - path), path);
}

static bool copy_file(const char *from, const char *to, mode_t mode)
{
    const int source = open(from, O_RDONLY | O_CLOEXEC);
    const int target = source < 0 ? -1 : open(to, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
    ssize_t sent = target < 0 ? -1 : 1;
    while (sent > 0) {
        sent = sendfile(target, source, NULL, INT_MAX);
    }
    const int error = errno;
    (void)close(source);
    (void)close(target);
    errno = error;
    return sent == 0;
}

const char *doctor_change_nothing(struct doctor_host *)
{
    return NULL;
}

const char *doctor_change_directory(struct doctor_host *host)
{
    return chdir(host->directory) == 0 ? NULL : with_errno("cannot enter a temporary directory");
}

static cpu_set_t other_cores;

void doctor_keep_core(void)
{
    const int core = sched_getcpu();
    if (core >= 0 && sched_getaffinity(0, sizeof(other_cores), &other_cores) == 0) {
        cpu_set_t own;
        CPU_ZERO(&own);
        CPU_SET((size_t)core, &own);
        CPU_CLR((size_t)core, &other_cores);
        (void)sched_setaffinity(0, sizeof(own), &own);
    }
}

const char *doctor_change_core(struct doctor_host *)
{
    return sched_setaffinity(0, sizeof(other_cores), &other_cores) == 0
               ? NULL
               : "squall can use only one core";
}

const char *doctor_change_filter(struct doctor_host *)
{
    return container_filter_install() ? NULL : with_errno("cannot install a seccomp filter");
}

const char *doctor_change_user(struct doctor_host *host)
{
    if (geteuid() != 0) {
        return "only root can change the user";
    }
    if (chown(host->directory, OTHER_USER, OTHER_USER) != 0 || setgroups(0, NULL) != 0 ||
        setgid(OTHER_USER) != 0 || setuid(OTHER_USER) != 0) {
        return with_errno("cannot become user 65534");
    }
    return access(host->scenario, R_OK) != 0    ? "user 65534 cannot read the scenario"
           : access(host->program, X_OK) != 0   ? "user 65534 cannot run squall"
           : access(host->directory, W_OK) != 0 ? "user 65534 cannot write to TMPDIR"
                                                : NULL;
}

/* --------------------------------------------------------------------------------- file system */

static const char *copy_root; /* nftw(3) passes no context */

/* The working directory is the original. */
static int copy_entry(const char *path, const struct stat *status, int type, struct FTW *place)
{
    char copy[PATH_MAX];
    char target[PATH_MAX] = "";
    const mode_t mode = status->st_mode & 0777;
    if (place->level == 0 || !join(copy, copy_root, path)) {
        return place->level == 0 ? chmod(copy_root, mode | S_IWUSR) : -1;
    }
    if (type == FTW_SL) {
        return readlink(path, target, sizeof(target) - 1) < 0 ? -1 : symlink(target, copy);
    }
    if (type != FTW_F) {
        return type == FTW_D ? mkdir(copy, mode | S_IWUSR) : -1;
    }
    return !S_ISREG(status->st_mode) || copy_file(path, copy, mode) ? 0 : -1;
}

static bool write_text(const char *path, const char *text)
{
    const int file = open(path, O_WRONLY | O_CLOEXEC);
    const bool is_written = file >= 0 && write(file, text, strlen(text)) > 0;
    (void)close(file);
    return is_written;
}

/* A user other than root needs a user namespace too, in which it keeps its ids. */
static bool enter_mount_namespace(void)
{
    char user[32];
    char group[32];
    (void)snprintf(user, sizeof(user), "%u %u 1", geteuid(), geteuid());
    (void)snprintf(group, sizeof(group), "%u %u 1", getegid(), getegid());
    return (unshare(CLONE_NEWNS) == 0 ||
            (unshare(CLONE_NEWUSER | CLONE_NEWNS) == 0 && write_text("/proc/self/uid_map", user) &&
             write_text("/proc/self/setgroups", "deny") &&
             write_text("/proc/self/gid_map", group))) &&
           mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0;
}

const char *doctor_change_file_system(struct doctor_host *host)
{
    static char copy[PATH_MAX];
    char original[PATH_MAX];
    struct statfs status;
    parent_of(host->scenario, original);
    const size_t length = strlen(original);
    if (strncmp(host->directory, original, length) == 0 && host->directory[length] == '/') {
        return "the scenario's directory contains TMPDIR";
    }
    if (statfs(original, &status) == 0 && status.f_type == TMPFS_MAGIC) {
        return "the scenario is on tmpfs already";
    }
    if (!join(copy, host->directory, "copy") || mkdir(copy, S_IRWXU) != 0 ||
        !enter_mount_namespace() || mount("tmpfs", copy, "tmpfs", 0, COPY_LIMITS) != 0) {
        return with_errno("cannot mount a private tmpfs");
    }
    const int start = open(".", O_PATH | O_CLOEXEC);
    copy_root = copy;
    if (chdir(original) != 0 || nftw(".", copy_entry, OPEN_DIRECTORIES, FTW_PHYS) != 0) {
        return errno == ENOSPC ? "the scenario's directory has more than 256 MiB or 20,000 files"
                               : with_errno("cannot copy the scenario's directory");
    }
    return mount(copy, original, NULL, MS_BIND, NULL) == 0 && fchdir(start) == 0
               ? NULL
               : with_errno("cannot mount the copy");
}

/* An overlay without a writable layer needs two layers, so an empty tmpfs is the first. */
const char *doctor_change_to_overlay(struct doctor_host *host)
{
    char empty[PATH_MAX];
    struct statfs status;
    if (statfs("/usr", &status) == 0 && status.f_type == OVERLAYFS_SUPER_MAGIC) {
        return "/usr is on overlayfs already";
    }
    const int start = open(".", O_PATH | O_CLOEXEC);
    if (!join(empty, host->directory, "empty") || mkdir(empty, S_IRWXU) != 0 ||
        !enter_mount_namespace() || mount("tmpfs", empty, "tmpfs", 0, "mode=755") != 0 ||
        chdir(empty) != 0 || mount("overlay", "/usr", "overlay", 0, "lowerdir=.:/usr") != 0 ||
        fchdir(start) != 0) {
        return with_errno("cannot mount a private overlayfs");
    }
    return NULL;
}

/* ------------------------------------------------------------------------------------- library */

/* Enlarges the last segment, which ends with the zeroed variables. */
static bool grow(const char *path)
{
    const int file = open(path, O_RDWR | O_CLOEXEC);
    Elf64_Ehdr header;
    Elf64_Phdr segment = {0};
    off_t at = 0;
    bool is_fine = file >= 0 && pread(file, &header, sizeof(header), 0) == sizeof(header);
    for (uint32_t i = is_fine ? header.e_phnum : 0; is_fine && segment.p_type != PT_LOAD; i--) {
        at = (off_t)(header.e_phoff + (i - 1) * sizeof(segment));
        is_fine = i > 0 && pread(file, &segment, sizeof(segment), at) == sizeof(segment);
    }
    segment.p_memsz += GROWTH_BYTES;
    is_fine = is_fine && pwrite(file, &segment, sizeof(segment), at) == sizeof(segment) &&
              ftruncate(file, lseek(file, 0, SEEK_END) + GROWTH_BYTES) == 0;
    (void)close(file);
    return is_fine;
}

/* The file is next to squall, or where `make install` puts it. */
static bool copy_part(const struct doctor_host *host, const char *name, char copy[PATH_MAX])
{
    char directory[PATH_MAX];
    char path[PATH_MAX];
    parent_of(host->program, directory);
    if (!join(path, directory, name) || access(path, R_OK) != 0) {
        installed_path("../../lib/squall", directory, sizeof(directory));
    }
    return join(path, directory, name) && join(copy, host->directory, name) &&
           copy_file(path, copy, S_IRWXU);
}

const char *doctor_change_library(struct doctor_host *host)
{
    char copy[PATH_MAX];
    if (!copy_part(host, "libvoidstar.so", copy) || !copy_part(host, "squall-load", copy) ||
        !grow(copy) || !join(copy, host->directory, "squall") ||
        !copy_file(host->program, copy, S_IRWXU) || access(copy, X_OK) != 0) {
        return with_errno("cannot make a copy of squall in TMPDIR");
    }
    memcpy(host->program, copy, sizeof(copy));
    return NULL;
}
