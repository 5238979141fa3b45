/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads and changes shm->settings in the formats of proc_sys_net(5). */
#include "sim/process/preload/fs/system_settings.h"

#include "sim/process/preload/core/kernel.h"
#include "sim/process/shm/shm_neighbor.h"

#define TEXT_SIZE 4096

static uint32_t row_of(const char *path)
{
    const uint32_t row = sysctl_find(path + strlen(SYSTEM_SETTINGS));
    SHM_ASSERT(row < SYSCTL_ROWS);
    return row;
}

static void put_number(struct system_text *text, const char *separator, uint32_t value)
{
    char digits[24];
    const char *end = append_decimal(stpcpy(digits, text->size > 0 ? separator : ""), value);
    system_append(text, digits, (size_t)(end - digits));
}

static bool is_reserved(uint32_t port)
{
    return port < SYSCTL_PORT_COUNT && sysctl_is_reserved(&shm->settings, port);
}

static void put_reserved_ports(struct system_text *text)
{
    for (uint32_t port = 0; port < SYSCTL_PORT_COUNT; port++) {
        if (is_reserved(port) && !is_reserved(port - 1)) {
            put_number(text, ",", port);
        } else if (is_reserved(port) && !is_reserved(port + 1)) {
            put_number(text, "-", port);
        }
    }
}

void system_write_setting(struct system_text *text)
{
    const struct sysctl_row *row = &sysctl_rows[row_of(text->path)];
    sysctl_member_SIZES values;
    memcpy(values, (const char *)&shm->settings + row->offset,
           sysctl_count(row->type) * sizeof(values[0]));
    for (uint32_t i = 0; i < sysctl_count(row->type); i++) {
        put_number(text, "\t", (uint32_t)values[i]);
    }
    if (row->type == SYSCTL_PORTS) {
        put_reserved_ports(text);
    } else if (row->type == SYSCTL_FIXED) {
        system_append(text, row->initial, strlen(row->initial));
    }
    system_append(text, "\n", 1);
}

long system_change_setting(const char *path, const struct fd_io *io)
{
    const uint32_t row = row_of(path);
    char text[TEXT_SIZE] = "";
    if (io->size == 0 || io->size >= sizeof(text)) {
        return io->size == 0 ? 0 : outbox_refuse(REFUSAL_UNSUPPORTED, path, EINVAL);
    }
    fd_io_gather(io, 0, text, io->size);
    if (!sysctl_write(&shm->settings, row, text)) {
        return sysctl_rows[row].type == SYSCTL_FIXED
                   ? outbox_refuse(REFUSAL_UNSUPPORTED, path, EINVAL)
                   : -EINVAL;
    }
    shm->has_written_settings = true;
    if (shm->hosts.has_siblings) {
        neighbor_ask((struct shm_neighbor_request){.op = NEIGHBOR_SETTING});
    }
    return (long)io->size;
}
