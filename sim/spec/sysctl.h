/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The values of the kernel settings in sysctl.def, and their syntax. The node's kernel also
 * contains this module, so it uses no libc functions beyond those of the loader. */
#ifndef SQUALL_SPEC_SYSCTL_H
#define SQUALL_SPEC_SYSCTL_H

#include <stddef.h>
#include <stdint.h>

#define SYSCTL_PORT_COUNT 65536

enum sysctl_type {
    SYSCTL_NUMBER,
    SYSCTL_RANGE, /* the first and the last */
    SYSCTL_SIZES, /* indexed by enum sysctl_size */
    SYSCTL_PORTS, /* a bit for each port */
    SYSCTL_FIXED, /* only its default is simulated, so its member is unused */
};

enum sysctl_size { SYSCTL_SIZE_MIN, SYSCTL_SIZE_INITIAL, SYSCTL_SIZE_MAX };

typedef int32_t sysctl_member_NUMBER;
typedef int32_t sysctl_member_RANGE[2];
typedef int32_t sysctl_member_SIZES[3];
typedef uint8_t sysctl_member_PORTS[SYSCTL_PORT_COUNT / 8];
typedef int32_t sysctl_member_FIXED;

enum {
#define SYSCTL(type, member, ...) SYSCTL_ROW_##member,
#include "sim/spec/sysctl.def"
    SYSCTL_ROWS,
};

struct sysctls {
#define SYSCTL(type, member, ...) sysctl_member_##type member;
#include "sim/spec/sysctl.def"
    bool is_set[SYSCTL_ROWS]; /* by sysctl_write */
};

struct sysctl_row {
    const char *path; /* below /proc/sys */
    const char *initial;
    size_t offset;
    enum sysctl_type type;
    int32_t least;
    uint32_t most; /* a member has a value above INT32_MAX in its unsigned form */
};

extern const struct sysctl_row sysctl_rows[SYSCTL_ROWS];

/* Sets the defaults. */
void sysctl_init(struct sysctls *settings);
/* Finds a name that has dots or slashes. SYSCTL_ROWS: it has no row. */
uint32_t sysctl_find(const char *name);
/* Reads the text as Linux reads a write to the setting's file. False: the text is invalid, or
 * differs from a SYSCTL_FIXED value. The settings are then unchanged. */
bool sysctl_write(struct sysctls *settings, uint32_t row, const char *text);

/* The number of integers in a member; 0: it has none. */
static inline uint32_t sysctl_count(enum sysctl_type type)
{
    return type == SYSCTL_NUMBER ? 1 : type == SYSCTL_RANGE ? 2 : type == SYSCTL_SIZES ? 3 : 0;
}

static inline bool sysctl_is_reserved(const struct sysctls *settings, uint32_t port)
{
    return (settings->ip_local_reserved_ports[port / 8] >> port % 8 & 1) != 0;
}

#endif
