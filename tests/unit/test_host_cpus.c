/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The number of usable CPUs. A temporary directory stands in for /proc/self and the cgroups. */
#include "sim/base/directory.h"
#include "sim/base/host_cpus.h"
#include "sim/base/outfile.h"
#include "tests/unit/harness.h"

#include <sched.h>
#include <stdlib.h>
#include <unistd.h>

static void put(const char *path, const char *text)
{
    CHECK(outfile_write(path, OUTFILE_OUTPUT, text, strlen(text), NULL));
}

static void in_temporary_directory(void (*run)(void))
{
    char root[] = "/tmp/squall-cpus-XXXXXX";
    char *before = getcwd(NULL, 0);
    const bool is_ready = mkdtemp(root) != NULL && chdir(root) == 0;
    CHECK(is_ready && directory_create("top/mount/pod/box", 0700, NULL));
    if (is_ready) {
        run();
    }
    CHECK(before != NULL && chdir(before) == 0);
    free(before);
    directory_remove(root);
    CHECK(access(root, F_OK) != 0);
}

static void check_version_2(void)
{
    CHECK_EQUAL(host_cpus_quota("."), UINT32_MAX);
    put("cgroup", "0::/pod/box\n");
    put("mountinfo", "22 1 8:1 / top rw - ext4 /dev/sda1 rw\n"
                     "30 22 0:26 / top/mount rw shared:4 - cgroup2 cgroup2 rw,nsdelegate\n");
    put("top/cpu.max", "100000 100000\n"); /* outside the mount */
    put("top/mount/pod/box/cpu.max", "max 100000\n");
    CHECK_EQUAL(host_cpus_quota("."), UINT32_MAX);
    put("top/mount/pod/box/cpu.max", "400000 50000\n");
    CHECK_EQUAL(host_cpus_quota("."), 8);
    put("top/mount/pod/cpu.max", "250000 100000\n");
    CHECK_EQUAL(host_cpus_quota("."), 3);
    put("top/mount/cpu.max", "1000 100000\n");
    put("cgroup", "0::/\n"); /* as in a cgroup namespace */
    CHECK_EQUAL(host_cpus_quota("."), 1);
}

static void check_version_1(void)
{
    put("cgroup", "5:cpuset:/docker/pod/box\n4:cpu,cpuacct:/docker/pod\n0::/\n");
    put("mountinfo", "31 22 0:27 /docker top rw - cgroup cgroup rw,cpuset\n"
                     "32 22 0:28 /docker top/mount ro - cgroup cgroup rw,cpu,cpuacct\n");
    put("top/cpu.cfs_period_us", "100000\n"); /* of another controller */
    put("top/cpu.cfs_quota_us", "100000\n");
    put("top/mount/pod/cpu.cfs_period_us", "100000\n");
    put("top/mount/pod/cpu.cfs_quota_us", "-1\n");
    CHECK_EQUAL(host_cpus_quota("."), UINT32_MAX);
    put("top/mount/pod/cpu.cfs_quota_us", "200000\n");
    CHECK_EQUAL(host_cpus_quota("."), 2);
}

TEST(host_cpus, the_smallest_quota_of_a_cgroup_and_its_ancestors_applies)
{
    in_temporary_directory(check_version_2);
    in_temporary_directory(check_version_1);
}

TEST(host_cpus, the_affinity_mask_limits_the_count)
{
    cpu_set_t all;
    cpu_set_t one;
    REQUIRE(sched_getaffinity(0, sizeof(all), &all) == 0);
    const uint32_t quota = host_cpus_quota("/proc/self");
    const uint32_t count = (uint32_t)CPU_COUNT(&all);
    CHECK_EQUAL(host_cpus_usable(UINT32_MAX), quota < count ? quota : count);
    CHECK_EQUAL(host_cpus_usable(1), 1);
    CPU_ZERO(&one);
    CPU_SET((size_t)sched_getcpu(), &one);
    REQUIRE(sched_setaffinity(0, sizeof(one), &one) == 0);
    CHECK_EQUAL(host_cpus_usable(UINT32_MAX), 1);
    CHECK_EQUAL(sched_setaffinity(0, sizeof(all), &all), 0);
}
