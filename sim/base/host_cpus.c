/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the affinity mask and the cgroups' quotas. See cgroups(7) and proc_pid_mountinfo(5). */
#include "sim/base/host_cpus.h"

#include <limits.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static FILE *open_in(const char *directory, const char *name)
{
    char path[PATH_MAX];
    const int length = snprintf(path, sizeof(path), "%s/%s", directory, name);
    return length < PATH_MAX ? fopen(path, "re") : NULL;
}

/* Reads a number of the file's first line. Returns 0 if it is missing or is "max". */
static long long read_number(const char *directory, const char *name, bool is_second)
{
    char line[64] = "";
    FILE *file = open_in(directory, name);
    const bool is_read = file != NULL && fgets(line, sizeof(line), file) != NULL;
    if (file != NULL) {
        fclose(file);
    }
    return is_read ? strtoll(line + (is_second ? strcspn(line, " ") : 0), NULL, 10) : 0;
}

/* Lowers `cpus` to the quotas of a cgroup and its ancestors, up to the mount point. */
static uint32_t apply_quotas(uint32_t cpus, const char *mount, const char *group, bool is_v2)
{
    char path[2 * PATH_MAX];
    snprintf(path, sizeof(path), "%s%s", mount, group);
    for (char *end = strchr(path, '\0'); end != NULL; end = strrchr(path + strlen(mount), '/')) {
        *end = '\0';
        const long long quota = read_number(path, is_v2 ? "cpu.max" : "cpu.cfs_quota_us", false);
        const long long period = read_number(path, is_v2 ? "cpu.max" : "cpu.cfs_period_us", is_v2);
        if (quota > 0 && period > 0 && (quota - 1) / period < cpus) {
            cpus = (uint32_t)((quota - 1) / period + 1);
        }
    }
    return cpus;
}

/* Does a comma-separated list of controllers or mount options have the controller "cpu"? */
static bool has_cpu(const char *list)
{
    char framed[300];
    snprintf(framed, sizeof(framed), ",%.255s,", list);
    return strstr(framed, ",cpu,") != NULL;
}

/* Applies the quotas in each mount that shows `group`. A container may mount only a subtree. */
static uint32_t apply_mounts(uint32_t cpus, const char *process, const char *group, bool is_v2)
{
    char line[2 * PATH_MAX];
    FILE *mounts = open_in(process, "mountinfo");
    while (mounts != NULL && fgets(line, sizeof(line), mounts) != NULL) {
        char root[PATH_MAX];
        char mount[PATH_MAX];
        char options[256];
        const char *type = strstr(line, is_v2 ? " - cgroup2 " : " - cgroup ");
        if (type == NULL || sscanf(type, " - %*s %*s %255s", options) != 1 ||
            sscanf(line, "%*s %*s %*s %4095s %4095s", root, mount) != 2) {
            continue;
        }
        const size_t length = strcmp(root, "/") == 0 ? 0 : strlen(root);
        if ((is_v2 || has_cpu(options)) && strncmp(group, root, length) == 0 &&
            (group[length] == '/' || group[length] == '\0')) {
            cpus = apply_quotas(cpus, mount, group + length, is_v2);
        }
    }
    if (mounts != NULL) {
        fclose(mounts);
    }
    return cpus;
}

uint32_t host_cpus_quota(const char *process)
{
    uint32_t cpus = UINT32_MAX;
    char line[PATH_MAX];
    FILE *groups = open_in(process, "cgroup");
    while (groups != NULL && fgets(line, sizeof(line), groups) != NULL) {
        char *group = line; /* after the hierarchy's number and the controllers */
        (void)strsep(&group, ":");
        const char *controllers = strsep(&group, ":");
        if (group != NULL && (*controllers == '\0' || has_cpu(controllers))) {
            group[strcspn(group, "\n")] = '\0';
            cpus = apply_mounts(cpus, process, group, *controllers == '\0');
        }
    }
    if (groups != NULL) {
        fclose(groups);
    }
    return cpus;
}

uint32_t host_cpus_usable(uint32_t maximum)
{
    cpu_set_t mask[8]; /* Linux supports up to 8,192 CPUs */
    const long count = sched_getaffinity(0, sizeof(mask), mask) == 0
                           ? CPU_COUNT_S(sizeof(mask), mask)
                           : sysconf(_SC_NPROCESSORS_ONLN);
    const uint32_t quota = host_cpus_quota("/proc/self");
    const uint32_t limit = quota < maximum ? quota : maximum;
    return count < 1 ? 1 : count < limit ? (uint32_t)count : limit;
}
