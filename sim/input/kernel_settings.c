/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The texts that describe the rows of sysctl.def to users. */
#include "sim/input/kernel_settings.h"

#include "sim/base/text.h"

#include <string.h>

static const char *name_of(const struct sysctl_row *row, struct arena *arena)
{
    char *name = arena_strdup(arena, row->path);
    for (char *slash = strchr(name, '/'); slash != NULL; slash = strchr(slash, '/')) {
        *slash = '.';
    }
    return name;
}

static const char *values_of(const struct sysctl_row *row, struct arena *arena)
{
    const char *range = row->most == INT32_MAX
                            ? arena_printf(arena, "of at least %d", row->least)
                            : arena_printf(arena, "from %d to %d", row->least, row->most);
    switch (row->type) {
    case SYSCTL_NUMBER:
        return arena_printf(arena, "a number %s", range);
    case SYSCTL_RANGE:
        return arena_printf(arena, "two ascending numbers %s", range);
    case SYSCTL_SIZES:
        return arena_printf(arena, "three numbers %s", range);
    case SYSCTL_PORTS:
        return "ports and ranges, separated by commas";
    case SYSCTL_FIXED:
        break;
    }
    return arena_printf(arena, "only %s", row->initial);
}

static const char *explain_name(const char *name, struct arena *arena)
{
    const char *names[SYSCTL_ROWS];
    const char *nearest = NULL;
    for (uint32_t i = 0; i < SYSCTL_ROWS; i++) {
        names[i] = name_of(&sysctl_rows[i], arena);
        nearest =
            nearest == NULL && strcmp(strrchr(names[i], '.') + 1, name) == 0 ? names[i] : nearest;
    }
    nearest = nearest != NULL ? nearest : text_nearest(name, names, SYSCTL_ROWS);
    return nearest != NULL
               ? arena_printf(arena, "this setting is not simulated, and the nearest is '%s'",
                              nearest)
               : "this setting is not simulated";
}

const char *kernel_settings_apply(struct sysctls *settings, const char *name, const char *text,
                                  struct arena *arena)
{
    const uint32_t index = sysctl_find(name);
    if (index == SYSCTL_ROWS) {
        return explain_name(name, arena);
    }
    if (sysctl_write(settings, index, text)) {
        return NULL;
    }
    const struct sysctl_row *row = &sysctl_rows[index];
    const bool is_coupled =
        index == SYSCTL_ROW_ip_local_port_range || index == SYSCTL_ROW_ip_unprivileged_port_start;
    return arena_printf(arena, row->type == SYSCTL_FIXED ? "%s is simulated%s" : "write %s%s",
                        values_of(row, arena),
                        is_coupled ? ", such that no ephemeral port is privileged" : "");
}
