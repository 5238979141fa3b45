/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The keys are those that Linux prints on x86-64 and on arm64. */
#include "sim/worker/software/host_cpu.h"

#include "analysis/results/software_rows.h"
#include "sim/base/base.h"

#include <fcntl.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>
#ifdef __x86_64__
#include <asm/prctl.h>
#endif

/* Returns the value of a line "KEY\t: VALUE" before the first empty line, or NULL. */
static const char *find_value(const char *cpuinfo, const char *key, struct arena *arena)
{
    for (const char *line = cpuinfo; *line != '\0' && *line != '\n';) {
        const char *end = line + strcspn(line, "\n");
        if (strncmp(line, key, strlen(key)) == 0) {
            const char *colon = line + strlen(key) + strspn(line + strlen(key), " \t");
            if (*colon == ':') {
                const char *value = colon + 1 + strspn(colon + 1, " \t");
                return arena_strndup(arena, value, (size_t)(end - value));
            }
        }
        line = *end == '\n' ? end + 1 : end;
    }
    return NULL;
}

const char *host_cpu_describe(const char *cpuinfo, struct arena *arena)
{
    static const struct {
        const char *key;
        const char *label;
    } fields[] = {{"vendor_id", ""},
                  {"model name", ""},
                  {"cpu family", "family "},
                  {"model", "model "},
                  {"CPU implementer", "implementer "},
                  {"CPU part", "part "}};
    const char *text = NULL;
    for (uint32_t i = 0; i < ARRAY_COUNT(fields); i++) {
        const char *value = find_value(cpuinfo, fields[i].key, arena);
        if (value != NULL) {
            text = arena_printf(arena, "%s%s%s%s", text != NULL ? text : "",
                                text != NULL ? ", " : "", fields[i].label, value);
        }
    }
    return text;
}

/* The call leaves cpuid enabled. It fails if the host, or a seccomp filter, cannot disable it. */
bool host_cpu_exposes_cpuid(void)
{
#ifdef __x86_64__
    return syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1) != 0;
#else
    return false;
#endif
}

const char *host_cpu_read(struct arena *arena)
{
    char start[1024];
    const int file = open("/proc/cpuinfo", O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        return NULL;
    }
    const ssize_t size = read(file, start, sizeof(start) - 1);
    close(file);
    start[size > 0 ? size : 0] = '\0';
    const char *model = host_cpu_describe(start, arena);
    return model != NULL && host_cpu_exposes_cpuid()
               ? arena_printf(arena, "%s" HOST_CPU_UNTRAPPED, model)
               : model;
}
