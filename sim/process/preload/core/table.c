/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The tables from syscalls.def: the handler of each call, and the classes of flags. */
#include "sim/process/preload/core/fd.h"
#include "sim/process/shm/syscall_values.h"

#include <asm/termbits.h>
#include <fcntl.h>
#include <linux/falloc.h>
#include <linux/fs.h>
#include <linux/futex.h>
#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sched.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/resource.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/wait.h>

static long ignore(const long *)
{
    return 0;
}

static long refuse(const long *)
{
    static const uint8_t errors[SYSCALL_COUNT] = {
#define REFUSED(name, error, note) [SYS_##name] = (error),
#include "sim/process/shm/syscalls.def"
    };
    return outbox_refuse(REFUSAL_UNSUPPORTED, "", errors[shm->call]);
}

syscall_handler *const syscall_handlers[SYSCALL_COUNT] = {
#define SIMULATED(name, handler, note)         [SYS_##name] = (handler),
#define IGNORED(name, note)                    [SYS_##name] = ignore,
#define REFUSED(name, error, note)             [SYS_##name] = refuse,
#define REFUSED_BY(name, handler, error, note) [SYS_##name] = (handler),
#include "sim/process/shm/syscalls.def"
};

/* --------------------------------------------------------------------------------------- flags */

static const struct {
    bool is_bits;
    int error;
    const char *title;
} sets[FLAGS_COUNT + 1] = {
#define FLAG_BITS(set, error, title)   [FLAGS_##set] = {true, error, title},
#define FLAG_VALUES(set, error, title) [FLAGS_##set] = {false, error, title},
#include "sim/process/shm/syscalls.def"
    [FLAGS_COUNT] = {false, 0, ""},
};

static const struct flag {
    enum flag_set set;
    enum call_class class;
    uint32_t value;
    const char *name;
} flags[] = {
#define FLAG(set, constant, class, note)                                                           \
    {FLAGS_##set, CLASS_##class, (uint32_t)(constant), #constant},
#include "sim/process/shm/syscalls.def"
    {FLAGS_COUNT, CLASS_REFUSED, 0, NULL},
};

/* The first row of a set. The rows of a set are consecutive. */
static const struct flag *first_flag(enum flag_set set)
{
    static const struct flag *first[FLAGS_COUNT + 1];
    if (first[set] == NULL) {
        const struct flag *flag = flags;
        while (flag->set != set && flag->name != NULL) {
            flag++;
        }
        first[set] = flag;
    }
    return first[set];
}

static const struct flag *find_value(enum flag_set set, uint32_t value)
{
    for (const struct flag *flag = first_flag(set); flag->set == set; flag++) {
        if (flag->value == value) {
            return flag;
        }
    }
    return NULL;
}

enum call_class flag_class(enum flag_set set, long value)
{
    const struct flag *flag = find_value(set, (uint32_t)value);
    return flag != NULL ? flag->class : CLASS_REFUSED;
}

static long refuse_unknown(enum flag_set set, uint32_t value)
{
    char text[SHM_NAME];
    size_t length = strnlen(sets[set].title, sizeof(text) - 16);
    memcpy(text, sets[set].title, length);
    memcpy(text + length, ": 0x", 4);
    length += 4;
    for (int shift = (31 - __builtin_clz(value | 1)) / 4 * 4; shift >= 0; shift -= 4) {
        text[length++] = "0123456789abcdef"[value >> shift & 15];
    }
    text[length] = '\0';
    return outbox_refuse(REFUSAL_UNSUPPORTED, text, sets[set].error);
}

static long check_bits(enum flag_set set, uint32_t bits)
{
    uint32_t unknown = bits;
    for (const struct flag *flag = first_flag(set); bits != 0 && flag->set == set; flag++) {
        if (flag->class != CLASS_REFUSED) {
            unknown &= ~flag->value;
        } else if ((bits & flag->value) == flag->value) {
            return outbox_refuse(REFUSAL_UNSUPPORTED, flag->name, sets[set].error);
        }
    }
    return unknown == 0 ? 0 : refuse_unknown(set, unknown);
}

long flag_check(enum flag_set set, long value)
{
    if (sets[set].is_bits) {
        return check_bits(set, (uint32_t)value);
    }
    const struct flag *flag = find_value(set, (uint32_t)value);
    if (flag == NULL) {
        return refuse_unknown(set, (uint32_t)value);
    }
    return flag->class == CLASS_REFUSED
               ? outbox_refuse(REFUSAL_UNSUPPORTED, flag->name, sets[set].error)
               : 0;
}
