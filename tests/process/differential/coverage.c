/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Records which simulated calls and flags of squall's tables the sequences have used. A new row is
 * reported as missing until calls.c generates it, and a new set of flags also needs a place here.
 */
#include "differential.h"

#include <linux/fs.h>
#include <linux/sockios.h>
#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>
#include <sys/uio.h>

static struct row {
    const char *set;
    const char *name;
    long value;
    bool is_covered;
} rows[] = {
#define SECTION(title)
#define SIMULATED(name, handler, note) {"", #name, SYS_##name, false},
#define IGNORED(name, note)
#define REFUSED(name, error, note)
#define REFUSED_BY(name, handler, error, note)
#define FLAG_BITS(set, error, title)
#define FLAG_VALUES(set, error, title)
#define FLAG(set, constant, class, note) FLAG_##class(#set, #constant, constant)
#define FLAG_SIMULATED(set, name, value) {set, name, value, false},
#define FLAG_PASSED(set, name, value)
#define FLAG_IGNORED(set, name, value)
#define FLAG_REFUSED(set, name, value)
#include "../../../sim/process/shm/syscalls_file.def"
#include "../../../sim/process/shm/syscalls_net.def"
};

/* The argument of a call that holds the flags of a set. */
static const struct place {
    const char *set;
    long number;
    int index;
    bool is_bits;
    int level; /* of a socket option */
} places[] = {
    {"ADVICE", SYS_fadvise64, 3, false, 0},
    {"RWF", SYS_preadv2, 5, true, 0},
    {"RWF", SYS_pwritev2, 5, true, 0},
    {"FCNTL", SYS_fcntl, 1, false, 0},
    {"IOCTL", SYS_ioctl, 1, false, 0},
    {"PIPE", SYS_pipe2, 1, true, 0},
    {"SPLICE", SYS_splice, 5, true, 0},
    {"EVENTFD", SYS_eventfd2, 1, true, 0},
    {"TIMERFD", SYS_timerfd_create, 1, true, 0},
    {"TIMERFD_SET", SYS_timerfd_settime, 1, true, 0},
    {"SIGNALFD", SYS_signalfd4, 3, true, 0},
    {"MSG", SYS_sendto, 3, true, 0},
    {"MSG", SYS_recvfrom, 3, true, 0},
    {"MSG", SYS_recvmmsg, 3, true, 0},
    {"SOCKET_OPTION", SYS_getsockopt, 2, false, SOL_SOCKET},
    {"SOCKET_OPTION", SYS_setsockopt, 2, false, SOL_SOCKET},
    {"TCP_OPTION", SYS_getsockopt, 2, false, SOL_TCP},
    {"TCP_OPTION", SYS_setsockopt, 2, false, SOL_TCP},
    {"IP_OPTION", SYS_getsockopt, 2, false, SOL_IP},
    {"IP_OPTION", SYS_setsockopt, 2, false, SOL_IP},
    {"IPV6_OPTION", SYS_getsockopt, 2, false, SOL_IPV6},
    {"IPV6_OPTION", SYS_setsockopt, 2, false, SOL_IPV6},
};

void cover(long number, const long *arg)
{
    static bool is_known[512];
    for (size_t i = 0; !is_known[number] && i < COUNT(rows); i++) {
        rows[i].is_covered |= rows[i].set[0] == '\0' && rows[i].value == number;
    }
    is_known[number] = true;
    for (const struct place *place = places; place < places + COUNT(places); place++) {
        if (place->number != number || (strstr(place->set, "OPTION") && place->level != arg[1])) {
            continue;
        }
        for (struct row *row = rows; row < rows + COUNT(rows); row++) {
            const long value = arg[place->index] & (place->is_bits ? row->value : -1);
            row->is_covered |= value == row->value && strcmp(row->set, place->set) == 0;
        }
    }
}

void show_coverage(void)
{
    for (const struct row *row = rows; row < rows + COUNT(rows); row++) {
        fprintf(stderr, "%s %s%s%s\n",
                row->is_covered || (row->set[0] == '\0' && row->value < 0) ? "covered" : "missing",
                row->set, row->set[0] != '\0' ? ":" : "", row->name);
    }
}
