/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Interposed queries about the machine. While a plugin's node code runs, they describe the node:
 * the environment is empty, the time zone is UTC, and the CPU count comes from the scenario.
 * std::random_device reads entropy from the CPU, which only interposing its own symbol prevents. */
#include "sim/base/units.h"
#include "sim/host/program/assertions.h"
#include "sim/host/node.h"
#include "sim/host/plugin/interpose.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>
#include <time.h>
#include <unistd.h>

char *call_getenv(const char *name) AS(getenv);
pid_t call_getpid(void) AS(getpid);
int call_gethostname(char *name, size_t size) AS(gethostname);
int call_uname(struct utsname *name) AS(uname);
long call_sysconf(int name) AS(sysconf);
int call_get_nprocs(void) AS(get_nprocs);
clock_t call_clock(void) AS(clock);
struct tm *call_localtime(const time_t *date) AS(localtime);
struct tm *call_localtime_r(const time_t *restrict date, struct tm *restrict result)
    AS(localtime_r);
time_t call_mktime(struct tm *date) AS(mktime);
unsigned int call_random_device(void *device) AS(_ZNSt13random_device9_M_getvalEv);

ALSO(secure_getenv, getenv);

char *call_getenv(const char *name)
{
    const size_t length = strlen(name);
    const struct sq_env *env = node_hosted();
    for (const char *const *at = env != NULL ? assertions_variables(env) : NULL;
         at != NULL && *at != NULL; at += 2) {
        if (strcmp(at[0], name) == 0) {
            return (char *)(uintptr_t)at[1];
        }
    }
    for (char **at = node_hosted() == NULL ? environ : NULL; at != NULL && *at != NULL; at++) {
        if (strncmp(*at, name, length) == 0 && (*at)[length] == '=') {
            return *at + length + 1;
        }
    }
    return NULL;
}

/* Each process of a node has another number. */
pid_t call_getpid(void)
{
    const struct sq_env *env = node_hosted();
    return env == NULL ? (pid_t)syscall(SYS_getpid) : (pid_t)(1000 + env->incarnation);
}

int call_gethostname(char *name, size_t size)
{
    const struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(gethostname)(name, size);
    }
    if (strlen(env->name) >= size) {
        errno = ENAMETOOLONG;
        return -1;
    }
    memcpy(name, env->name, strlen(env->name) + 1);
    return 0;
}

int call_uname(struct utsname *name)
{
    const struct sq_env *env = node_hosted();
    if (env == NULL) {
        return (int)syscall(SYS_uname, name);
    }
    *name = (struct utsname){.sysname = "Linux", .release = "6.1.0", .machine = "x86_64"};
    snprintf(name->nodename, sizeof(name->nodename), "%s", env->name);
    return 0;
}

int call_get_nprocs(void)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? REAL(get_nprocs)() : (int)node_of(env)->group->host.cores;
}

long call_sysconf(int name)
{
    const bool is_count = name == _SC_NPROCESSORS_ONLN || name == _SC_NPROCESSORS_CONF;
    return is_count && node_hosted() != NULL ? call_get_nprocs() : REAL(sysconf)(name);
}

clock_t call_clock(void)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? REAL(clock)() : env->clock->monotonic(env) / (NS_PER_S / CLOCKS_PER_SEC);
}

struct tm *call_localtime(const time_t *date)
{
    return node_hosted() == NULL ? REAL(localtime)(date) : gmtime(date);
}

struct tm *call_localtime_r(const time_t *restrict date, struct tm *restrict result)
{
    return node_hosted() == NULL ? REAL(localtime_r)(date, result) : gmtime_r(date, result);
}

time_t call_mktime(struct tm *date)
{
    return node_hosted() == NULL ? REAL(mktime)(date) : timegm(date);
}

unsigned int call_random_device(void *)
{
    unsigned int word = 0;
    return getrandom(&word, sizeof(word), 0) == sizeof(word) ? word : 0;
}
