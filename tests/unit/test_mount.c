/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The search in the mount table of a node that runs programs. */
#include "sim/process/preload/fs/mount.h"
#include "tests/unit/harness.h"

#include <string.h>

/* The operations run only inside a program. The search needs just their addresses. */
const struct mount_ops node_mount_ops;
const struct mount_ops overlay_mount_ops;
const struct mount_ops run_mount_ops;
const struct mount_ops host_mount_ops;
const struct mount_ops system_mount_ops;
const struct mount_ops device_mount_ops;
const struct mount_ops descriptor_mount_ops;

static int64_t mount_of(const char *text)
{
    return mount_find(text, NULL) - mounts;
}

TEST(mount, no_mount_hides_the_mount_point_of_another)
{
    for (int64_t id = MOUNT_ROOT; id < MOUNTS; id++) {
        CHECK_EQUAL(mount_of(mounts[id].point), id);
    }
}

TEST(mount, a_mount_point_matches_whole_components)
{
    CHECK_EQUAL(mount_of("/tmp/"), MOUNT_TMP);
    CHECK_EQUAL(mount_of("/tmpfile"), MOUNT_ROOT);
    CHECK_EQUAL(mount_of("/tm"), MOUNT_ROOT);
    CHECK_EQUAL(mount_of("/var/tmp"), MOUNT_ROOT);
    CHECK_EQUAL(mount_of("/process"), MOUNT_ROOT);
    CHECK_EQUAL(mount_of("/dev/shmem"), MOUNT_DEV);
    CHECK_EQUAL(mount_of("/devshm"), MOUNT_ROOT);
    CHECK_EQUAL(mount_of("//./dev/.//shm/a"), MOUNT_SHM);
    CHECK_EQUAL(mount_of(""), MOUNT_ROOT);
    CHECK(strcmp(mount_rest(&mounts[MOUNT_SHM], "//./dev/.//shm/a/b"), "/a/b") == 0);
}

/* A file system of squall resolves `..` itself, because a component may be a symbolic link. */
TEST(mount, only_system_files_are_found_through_parents)
{
    CHECK_EQUAL(mount_of("/usr/../proc/cpuinfo"), MOUNT_PROC);
    CHECK_EQUAL(mount_of("/proc/../etc/hosts"), MOUNT_ETC);
    CHECK_EQUAL(mount_of("/../../sys"), MOUNT_SYS);
    CHECK_EQUAL(mount_of("/proc/../usr"), MOUNT_ROOT);
    CHECK_EQUAL(mount_of("/usr/../tmp/a"), MOUNT_ROOT);
    CHECK_EQUAL(mount_of(HOME "/../etc/hosts"), MOUNT_HOME);
}

TEST(mount, a_path_passes_down_to_the_root)
{
    const struct mount *mount = mount_find("/dev/shm/a", NULL);
    CHECK(mount->ops == &node_mount_ops);
    mount = mount_find("/dev/shm/a", mount);
    CHECK(mount->ops == &device_mount_ops);
    CHECK(mount_find("/dev/shm/a", mount)->ops == &host_mount_ops);
    CHECK(mount_find("/tmp/a/../../proc", &mounts[MOUNT_TMP])->ops == &system_mount_ops);
}

TEST(mount, a_description_names_its_mount)
{
    for (uint32_t mount = 0; mount < FS_MOUNTS; mount++) {
        CHECK_EQUAL(mount_of_file(fs_root_of(mount) + 7)->root, fs_root_of(mount));
    }
    CHECK(strcmp(mount_of_file(FS_ROOT)->point, HOME) == 0);
}

TEST(mount, a_long_path_is_cut_at_a_component)
{
    char text[FS_PATH_SIZE] = "/proc/";
    char name[MOUNT_NAME_SIZE];
    memset(text + strlen(text), 'a', MOUNT_NAME_SIZE - sizeof("/proc/"));
    mount_simplify(text, name);
    CHECK(strcmp(name, text) == 0);
    text[strlen(text)] = 'a';
    mount_simplify(text, name);
    CHECK(strcmp(name, "/proc") == 0);
}
