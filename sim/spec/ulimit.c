/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The resource limits that a node can start with. A limit that squall does not enforce is accepted
 * only if no program could reach it. */
#include "sim/spec/ulimit.h"

#include "sim/base/base.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

#define ANY  0, RLIM_INFINITY, NULL
#define ZERO 0, 0, "only 0 is simulated"

static const struct row {
    const char *name;
    int resource;
    uint64_t least;
    uint64_t most;
    const char *reason; /* for a value outside that range */
} rows[] = {
    {"as", RLIMIT_AS, ANY},
    {"core", RLIMIT_CORE, ANY},
    {"cpu", RLIMIT_CPU, ANY},
    {"data", RLIMIT_DATA, ANY},
    {"fsize", RLIMIT_FSIZE, ANY},
    {"locks", RLIMIT_LOCKS, ANY},
    {"memlock", RLIMIT_MEMLOCK, ANY},
    {"msgqueue", RLIMIT_MSGQUEUE, ANY},
    {"nice", RLIMIT_NICE, ZERO},
    {"nofile", RLIMIT_NOFILE, 32, INT32_MAX, "only a number from 32 to 2147483647 is simulated"},
    {"nproc", RLIMIT_NPROC, ANY},
    {"rss", RLIMIT_RSS, ANY},
    {"rtprio", RLIMIT_RTPRIO, ZERO},
    {"rttime", RLIMIT_RTTIME, ANY},
    {"sigpending", RLIMIT_SIGPENDING, 1024, RLIM_INFINITY, "a limit below 1024 is not simulated"},
    {"stack", RLIMIT_STACK, 262144, RLIM_INFINITY, "a limit below 262144 bytes is not simulated"},
};

/* Returns the rest of the text; NULL: it does not begin with a limit. */
static const char *read_value(const char *text, uint64_t *value)
{
    static const char *const words[] = {"-1", "unlimited", "infinity"};
    for (uint32_t i = 0; i < ARRAY_COUNT(words); i++) {
        if (strncmp(text, words[i], strlen(words[i])) == 0) {
            *value = RLIM_INFINITY;
            return text + strlen(words[i]);
        }
    }
    char *end = NULL;
    errno = 0;
    *value = strtoull(text, &end, 10);
    return *text >= '0' && *text <= '9' && errno == 0 ? end : NULL;
}

const char *ulimit_read(const char *name, const char *text, struct ulimit *limit)
{
    const struct row *row = rows;
    while (row < rows + ARRAY_COUNT(rows) && strcmp(row->name, name) != 0) {
        row++;
    }
    if (row == rows + ARRAY_COUNT(rows)) {
        return "the names are as, core, cpu, data, fsize, locks, memlock, msgqueue, nice, nofile, "
               "nproc, rss, rtprio, rttime, sigpending and stack";
    }
    limit->resource = row->resource;
    text = read_value(text, &limit->soft);
    limit->hard = limit->soft;
    text = text != NULL && *text == ':' ? read_value(text + 1, &limit->hard) : text;
    if (text == NULL || *text != '\0') {
        return "write a number without a unit, 'unlimited' or SOFT:HARD";
    }
    if (limit->soft > limit->hard) {
        return "the soft limit exceeds the hard limit";
    }
    return limit->soft < row->least || limit->hard > row->most ? row->reason : NULL;
}
