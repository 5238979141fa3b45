/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns the CPU limits of a service into the options `cpus` and `cpuQuota`. */
#include "sim/input/compose/map.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/cpu_quota.h"

#include <stdlib.h>
#include <string.h>

#define CPUS_MAX      (CPU_QUOTA_NS_MAX / CPU_QUOTA_PERIOD_NS)
#define PERIOD_US     (CPU_QUOTA_PERIOD_NS / NS_PER_US)
#define CPU_INDEX_MAX 8191 /* in Linux */

/* The key's value; 0: it is absent, not positive or refused. */
static int64_t read_integer(struct compose_map *map, const struct yaml_node *service,
                            const char *key)
{
    const struct yaml_node *node = convert_at(service, key);
    char *end = NULL;
    const int64_t value = strtoll(convert_text(node, ""), &end, 10);
    if (node != NULL && (node->kind != YAML_SCALAR || *end != '\0')) {
        compose_refuse(map, node, key, "It must be an integer.");
        return 0;
    }
    return min_i64(max_i64(value, 0), INT32_MAX);
}

/* The quota for a decimal number of CPUs, or -1. */
static int64_t read_fraction(const char *text)
{
    const size_t digits = strspn(text, "0123456789");
    const char *at = text + digits + (text[digits] == '.');
    int64_t ns = digits > 0 ? min_i64(strtoll(text, NULL, 10), CPUS_MAX) * CPU_QUOTA_PERIOD_NS : 0;
    for (int64_t unit_ns = CPU_QUOTA_PERIOD_NS / 10; *at >= '0' && *at <= '9'; unit_ns /= 10) {
        ns += (*at++ - '0') * unit_ns;
    }
    return *at == '\0' ? ns : -1;
}

/* `cpu_quota`, scaled to squall's period. A longer period would stall the service for longer. */
static int64_t read_quota(struct compose_map *map, const struct yaml_node *service)
{
    const int64_t quota_us = read_integer(map, service, "cpu_quota");
    const int64_t period_us = read_integer(map, service, "cpu_period");
    const char *reason = "The period is always 100 ms, and the quota is scaled to it.";
    if (quota_us > 0 && period_us > PERIOD_US) {
        compose_refuse(map, convert_at(service, "cpu_period"), "cpu_period", reason);
    } else if (quota_us > 0 && period_us > 0 && period_us < PERIOD_US) {
        compose_warn(map, convert_at(service, "cpu_period"), "cpu_period", reason);
    }
    return quota_us * CPU_QUOTA_PERIOD_NS / (period_us > 0 ? period_us : PERIOD_US);
}

/* The number of CPUs in a list such as "0-3,8", or -1. */
static int64_t count_cpus(const char *text)
{
    bool is_listed[CPU_INDEX_MAX + 1] = {false};
    int64_t count = 0;
    while (*text != '\0') {
        char *end = NULL;
        const int64_t first = strtoll(text, &end, 10);
        const int64_t last = *end == '-' ? strtoll(end + 1, &end, 10) : first;
        if (end == text || first < 0 || last < first || last > CPU_INDEX_MAX ||
            (*end != ',' && *end != '\0')) {
            return -1;
        }
        for (int64_t cpu = first; cpu <= last; cpu++) {
            count += is_listed[cpu] ? 0 : 1;
            is_listed[cpu] = true;
        }
        text = end + (*end == ',');
    }
    return count;
}

/* 0: the service does not say how many CPUs it has. */
static int64_t read_cpus(struct compose_map *map, const struct yaml_node *service)
{
    const int64_t listed = count_cpus(convert_text(service, "cpuset"));
    if (listed < 0) {
        compose_warn(map, convert_at(service, "cpuset"), "cpuset",
                     "It must be a list of CPUs, such as 0-3,8.");
    }
    return min_i64(max_i64(listed, 0), CPUS_MAX);
}

const struct yaml_node *compose_add_cpus(struct compose_map *map, const struct yaml_node *service,
                                         const struct yaml_node *options)
{
    const struct yaml_node *limit = convert_at(service, "deploy.resources.limits.cpus");
    limit = limit != NULL ? limit : convert_at(service, "cpus");
    const int64_t limit_ns = read_fraction(convert_text(limit, ""));
    if (limit_ns < 0) {
        return convert_with(map->arena, options, "cpus", limit); /* the option's type reports it */
    }
    int64_t ns = read_quota(map, service);
    if (ns > 0 && limit_ns > 0) {
        compose_refuse(map, convert_at(service, "cpu_quota"), "cpu_quota",
                       "Docker does not accept it together with `cpus`.");
    }
    ns = limit_ns > 0 ? limit_ns : ns;
    const struct convert_cpus cpus = {ns, read_cpus(map, service)};
    return convert_with_cpus(map->arena, options, limit != NULL ? limit : service, cpus);
}
