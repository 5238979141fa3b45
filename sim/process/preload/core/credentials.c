/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * User ids, group ids and capabilities, by the rules of credentials(7) and capabilities(7). They do
 * not depend on the host's user. All threads of a process share them. */
#include "sim/image/pack.h"
#include "sim/process/preload/core/kernel.h"

#include <fcntl.h>
#include <linux/securebits.h>
#include <sys/prctl.h>
#include <sys/stat.h>

#define UNCHANGED UINT32_MAX
#define LOCK_BITS 0xaaU /* of the securebits: each one locks the next lower bit */
#define FILE_CAPABILITIES                                                                          \
    (CAPABILITY(CAP_CHOWN) | CAPABILITY(CAP_DAC_OVERRIDE) | CAPABILITY(CAP_DAC_READ_SEARCH) |      \
     CAPABILITY(CAP_FOWNER) | CAPABILITY(CAP_FSETID) | CAPABILITY(CAP_LINUX_IMMUTABLE) |           \
     CAPABILITY(CAP_MKNOD) | CAPABILITY(CAP_MAC_OVERRIDE))

static struct shm_user *own_user(void)
{
    return &own_process()->user;
}

bool credentials_can(int capability)
{
    return (own_user()->privileges.capabilities & CAPABILITY(capability)) != 0;
}

bool credentials_may_signal(const struct shm_process *target)
{
    const struct shm_ids *own = &own_user()->users;
    const struct shm_ids *other = &target->user.users;
    return own->effective == other->saved || own->effective == other->real ||
           own->real == other->saved || own->real == other->real || credentials_can(CAP_KILL);
}

/* ----------------------------------------------------------------------------------------- ids */

static bool is_one_of(const struct shm_ids *ids, uint32_t id)
{
    return id == ids->real || id == ids->effective || id == ids->saved;
}

static bool may_change(const struct shm_ids *ids)
{
    return credentials_can(ids == &own_user()->users ? CAP_SETUID : CAP_SETGID);
}

bool credentials_may_claim(struct credentials claimed)
{
    const struct shm_user *user = own_user();
    return (is_one_of(&user->users, claimed.user) || may_change(&user->users)) &&
           (is_one_of(&user->groups, claimed.group) || may_change(&user->groups));
}

/* A change of the user ids from or to root changes the capabilities. */
static void adjust_capabilities(struct shm_user *user, const struct shm_ids *old)
{
    uint64_t *effective = &user->privileges.capabilities;
    if (is_one_of(old, 0) && !is_one_of(&user->users, 0)) {
        if ((user->secure_bits & SECBIT_KEEP_CAPS) == 0) {
            user->permitted = *effective = 0;
        }
        user->ambient = 0;
    }
    if ((old->effective == 0) != (user->users.effective == 0)) {
        *effective = user->users.effective == 0 ? user->permitted : 0;
    }
}

/* The file system id follows the effective one. */
static long commit(struct shm_ids *ids, struct shm_ids new)
{
    struct shm_user *user = own_user();
    const struct shm_ids old = *ids;
    *ids = new;
    ids->file = new.effective;
    if (ids == &user->users && (user->secure_bits & SECBIT_NO_SETUID_FIXUP) == 0) {
        adjust_capabilities(user, &old);
    }
    if (ids == &user->users && old.real != ids->real) {
        limits_on_user();
    }
    if (old.effective != ids->effective || old.file != ids->file) {
        own_process()->is_undumpable = true;
        own_process()->orphan_signal = 0;
    }
    return 0;
}

static long set_id(struct shm_ids *ids, uint32_t id)
{
    if (id == UNCHANGED) {
        return -EINVAL;
    }
    if (may_change(ids)) {
        return commit(ids, (struct shm_ids){id, id, id, id});
    }
    return id == ids->real || id == ids->saved
               ? commit(ids, (struct shm_ids){ids->real, id, ids->saved, id})
               : -EPERM;
}

static uint32_t or_else(long argument, uint32_t old)
{
    return (uint32_t)argument != UNCHANGED ? (uint32_t)argument : old;
}

static long set_two_ids(struct shm_ids *ids, const long *arg)
{
    struct shm_ids new = {or_else(arg[0], ids->real), or_else(arg[1], ids->effective), ids->saved,
                          0};
    if (!may_change(ids) &&
        ((new.real != ids->real && new.real != ids->effective) || !is_one_of(ids, new.effective))) {
        return -EPERM;
    }
    if ((uint32_t)arg[0] != UNCHANGED || or_else(arg[1], ids->real) != ids->real) {
        new.saved = new.effective;
    }
    return commit(ids, new);
}

static long set_three_ids(struct shm_ids *ids, const long *arg)
{
    const struct shm_ids new = {or_else(arg[0], ids->real), or_else(arg[1], ids->effective),
                                or_else(arg[2], ids->saved), 0};
    const bool are_own =
        is_one_of(ids, new.real) && is_one_of(ids, new.effective) && is_one_of(ids, new.saved);
    if (new.real == ids->real && new.saved == ids->saved && (uint32_t)arg[1] == UNCHANGED) {
        return 0; /* the file system id stays too */
    }
    return are_own || may_change(ids) ? commit(ids, new) : -EPERM;
}

static long get_three_ids(const struct shm_ids *ids, const long *arg)
{
    *POINTER(uint32_t, arg[0]) = ids->real;
    *POINTER(uint32_t, arg[1]) = ids->effective;
    *POINTER(uint32_t, arg[2]) = ids->saved;
    return 0;
}

/* Returns the previous id, even if it fails. */
static long set_file_id(struct shm_ids *ids, uint32_t id)
{
    struct shm_user *user = own_user();
    const uint32_t old = ids->file;
    if (id == UNCHANGED || !(is_one_of(ids, id) || may_change(ids))) {
        return old;
    }
    ids->file = id;
    if (ids == &user->users && (old == 0) != (id == 0) &&
        (user->secure_bits & SECBIT_NO_SETUID_FIXUP) == 0) {
        user->privileges.capabilities &= ~FILE_CAPABILITIES;
        user->privileges.capabilities |= id == 0 ? user->permitted & FILE_CAPABILITIES : 0;
    }
    return old;
}

long sys_getuid(const long *)
{
    return own_user()->users.real;
}

long sys_geteuid(const long *)
{
    return own_user()->users.effective;
}

long sys_getresuid(const long *arg)
{
    return get_three_ids(&own_user()->users, arg);
}

long sys_setuid(const long *arg)
{
    return set_id(&own_user()->users, (uint32_t)arg[0]);
}

long sys_setreuid(const long *arg)
{
    return set_two_ids(&own_user()->users, arg);
}

long sys_setresuid(const long *arg)
{
    return set_three_ids(&own_user()->users, arg);
}

long sys_setfsuid(const long *arg)
{
    return set_file_id(&own_user()->users, (uint32_t)arg[0]);
}

long sys_getgid(const long *)
{
    return own_user()->groups.real;
}

long sys_getegid(const long *)
{
    return own_user()->groups.effective;
}

long sys_getresgid(const long *arg)
{
    return get_three_ids(&own_user()->groups, arg);
}

long sys_setgid(const long *arg)
{
    return set_id(&own_user()->groups, (uint32_t)arg[0]);
}

long sys_setregid(const long *arg)
{
    return set_two_ids(&own_user()->groups, arg);
}

long sys_setresgid(const long *arg)
{
    return set_three_ids(&own_user()->groups, arg);
}

long sys_setfsgid(const long *arg)
{
    return set_file_id(&own_user()->groups, (uint32_t)arg[0]);
}

/* ------------------------------------------------------------------------ supplementary groups */

long sys_getgroups(const long *arg)
{
    const struct privileges *own = &own_user()->privileges;
    if ((int)arg[0] != 0) {
        if ((int)arg[0] < (int)own->group_count) {
            return -EINVAL;
        }
        memcpy(POINTER(void, arg[1]), own->groups, own->group_count * sizeof(own->groups[0]));
    }
    return own->group_count;
}

/* Linux sorts the list. */
long sys_setgroups(const long *arg)
{
    struct privileges new = {.capabilities = own_user()->privileges.capabilities};
    /* A daemon of the host may select its own group, as it could as root. keepalived would
     * otherwise skip its scripts, and count them as successful. */
    if (!credentials_can(CAP_SETGID) &&
        (shm->has_image || (uint32_t)arg[0] != 1 ||
         *POINTER(const uint32_t, arg[1]) != own_user()->groups.effective)) {
        return -EPERM;
    }
    if ((uint32_t)arg[0] > GROUPS_MAX) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "too many groups", EINVAL);
    }
    for (; new.group_count < (uint32_t)arg[0]; new.group_count++) {
        const uint32_t group = POINTER(const uint32_t, arg[1])[new.group_count];
        uint32_t at = new.group_count;
        if (group == UNCHANGED) {
            return -EINVAL;
        }
        for (; at > 0 && new.groups[at - 1] > group; at--) {
            new.groups[at] = new.groups[at - 1];
        }
        new.groups[at] = group;
    }
    own_user()->privileges = new;
    return 0;
}

/* -------------------------------------------------------------------------------- capabilities */

/* The number of data blocks for the version in the header of capget(2), or -errno. */
static long capability_blocks(struct __user_cap_header_struct *header)
{
    if (header->version == _LINUX_CAPABILITY_VERSION_1) {
        return 1;
    }
    if (header->version == _LINUX_CAPABILITY_VERSION_2 ||
        header->version == _LINUX_CAPABILITY_VERSION_3) {
        return 2;
    }
    header->version = _LINUX_CAPABILITY_VERSION_3;
    return -EINVAL;
}

long sys_capget(const long *arg)
{
    struct __user_cap_header_struct *header = POINTER(struct __user_cap_header_struct, arg[0]);
    const long blocks = capability_blocks(header);
    if (arg[1] == 0 || blocks < 0 || header->pid < 0) {
        return arg[1] == 0 ? 0 : -EINVAL;
    }
    const uint32_t index = task_find_process(header->pid);
    if (index == SHM_PROCESSES && header->pid != INIT_PID) {
        return -ESRCH;
    }
    static const struct shm_user without_any;
    const struct shm_user *user = index != SHM_PROCESSES ? &shm->process[index].user : &without_any;
    for (long i = 0; i < blocks; i++) {
        POINTER(struct __user_cap_data_struct, arg[1])
        [i] = (struct __user_cap_data_struct){
            .effective = (uint32_t)(user->privileges.capabilities >> 32 * i),
            .permitted = (uint32_t)(user->permitted >> 32 * i),
            .inheritable = (uint32_t)(user->inheritable >> 32 * i)};
    }
    return 0;
}

long sys_capset(const long *arg)
{
    struct __user_cap_header_struct *header = POINTER(struct __user_cap_header_struct, arg[0]);
    const struct __user_cap_data_struct *data = POINTER(struct __user_cap_data_struct, arg[1]);
    const long blocks = capability_blocks(header);
    struct shm_user *user = own_user();
    uint64_t effective = 0;
    uint64_t permitted = 0;
    uint64_t inheritable = 0;
    if (blocks < 0 || (header->pid != 0 && header->pid != thread_self()->tid)) {
        return blocks < 0 ? blocks : -EPERM;
    }
    for (long i = 0; i < blocks; i++) {
        effective |= (uint64_t)data[i].effective << 32 * i & ALL_CAPABILITIES;
        permitted |= (uint64_t)data[i].permitted << 32 * i & ALL_CAPABILITIES;
        inheritable |= (uint64_t)data[i].inheritable << 32 * i & ALL_CAPABILITIES;
    }
    const uint64_t may_add =
        user->bounding & (credentials_can(CAP_SETPCAP) ? ALL_CAPABILITIES : user->permitted);
    if ((inheritable & ~(user->inheritable | may_add)) != 0 ||
        (permitted & ~user->permitted) != 0 || (effective & ~permitted) != 0) {
        return -EPERM;
    }
    user->privileges.capabilities = effective;
    user->permitted = permitted;
    user->inheritable = inheritable;
    user->ambient &= permitted & inheritable;
    return 0;
}

/* 0: there is no such capability. */
static uint64_t bit_of(long capability)
{
    return (unsigned long)capability <= CAP_CHECKPOINT_RESTORE ? CAPABILITY(capability) : 0;
}

static long control_ambient_set(struct shm_user *user, const long *arg)
{
    const uint64_t bit = bit_of(arg[2]);
    if (arg[1] == PR_CAP_AMBIENT_CLEAR_ALL && arg[2] == 0) {
        user->ambient = 0;
    } else if (arg[1] == PR_CAP_AMBIENT_IS_SET && bit != 0) {
        return (user->ambient & bit) != 0;
    } else if (arg[1] == PR_CAP_AMBIENT_LOWER && bit != 0) {
        user->ambient &= ~bit;
    } else if (arg[1] != PR_CAP_AMBIENT_RAISE || bit == 0) {
        return -EINVAL;
    } else if ((user->permitted & user->inheritable & bit) == 0 ||
               (user->secure_bits & SECBIT_NO_CAP_AMBIENT_RAISE) != 0) {
        return -EPERM;
    } else {
        user->ambient |= bit;
    }
    return 0;
}

static long set_secure_bits(struct shm_user *user, uint64_t bits)
{
    const uint32_t locks = user->secure_bits & LOCK_BITS;
    if (bits > (LOCK_BITS | LOCK_BITS >> 1) ||
        ((bits ^ user->secure_bits) & (locks | locks >> 1)) != 0) {
        return -EPERM;
    }
    user->secure_bits = (uint32_t)bits;
    return 0;
}

long credentials_control(const long *arg)
{
    struct shm_user *user = own_user();
    switch ((int)arg[0]) {
    case PR_CAPBSET_READ:
        return bit_of(arg[1]) != 0 ? (user->bounding & bit_of(arg[1])) != 0 : -EINVAL;
    case PR_CAPBSET_DROP:
        if (!credentials_can(CAP_SETPCAP)) {
            return -EPERM;
        }
        user->bounding &= ~bit_of(arg[1]);
        return bit_of(arg[1]) != 0 ? 0 : -EINVAL;
    case PR_CAP_AMBIENT:
        return control_ambient_set(user, arg);
    case PR_GET_SECUREBITS:
        return user->secure_bits;
    case PR_SET_SECUREBITS:
        return credentials_can(CAP_SETPCAP) ? set_secure_bits(user, (uint64_t)arg[1]) : -EPERM;
    case PR_GET_KEEPCAPS:
        return (user->secure_bits & SECBIT_KEEP_CAPS) != 0;
    case PR_SET_KEEPCAPS:
        if ((unsigned long)arg[1] > 1) {
            return -EINVAL;
        }
        return set_secure_bits(user, (user->secure_bits & ~(uint32_t)SECBIT_KEEP_CAPS) |
                                         (arg[1] != 0 ? SECBIT_KEEP_CAPS : 0));
    case PR_GET_NO_NEW_PRIVS:
        return user->has_no_new_privileges;
    case PR_SET_NO_NEW_PRIVS:
        user->has_no_new_privileges |= arg[1] == 1;
        return arg[1] == 1 ? 0 : -EINVAL;
    default:
        return -EPERM;
    }
}

/* -------------------------------------------------------------------------------- execve, chroot
 */

bool credentials_may_exec(uint32_t capabilities)
{
    return (capabilities & PACK_EFFECTIVE) == 0 ||
           (capabilities & ~PACK_EFFECTIVE & ~own_user()->bounding) == 0;
}

void credentials_exec(const struct stat *program, uint32_t capabilities, struct handoff *handoff)
{
    struct shm_user *user = own_user();
    struct shm_ids *users = &user->users;
    struct shm_ids *groups = &user->groups;
    const uint32_t mode = program->st_mode;
    users->effective = (mode & S_ISUID) != 0 ? program->st_uid : users->effective;
    groups->effective = (~mode & (S_ISGID | S_IXGRP)) == 0 ? program->st_gid : groups->effective;
    if (user->has_no_new_privileges) {
        users->effective = users->real;
        groups->effective = groups->real;
    }
    users->saved = users->file = users->effective;
    groups->saved = groups->file = groups->effective;
    const bool is_set_id = users->effective != users->real || groups->effective != groups->real;
    const bool is_root =
        (user->secure_bits & SECBIT_NOROOT) == 0 && (users->real == 0 || users->effective == 0);
    const uint64_t limit = user->has_no_new_privileges ? user->permitted : ALL_CAPABILITIES;
    const uint64_t granted = is_root ? user->inheritable | user->bounding
                                     : capabilities & ~PACK_EFFECTIVE & user->bounding;
    const bool is_effective =
        (is_root && users->effective == 0) || (capabilities & PACK_EFFECTIVE) != 0;
    user->ambient = is_set_id || capabilities != 0 ? 0 : user->ambient;
    user->permitted = (granted & limit) | user->ambient;
    user->privileges.capabilities = is_effective ? user->permitted : user->ambient;
    user->secure_bits &= ~(uint32_t)SECBIT_KEEP_CAPS;
    own_process()->is_undumpable = is_set_id;
    handoff->credentials = (struct credentials){users->real, groups->real};
    handoff->effective = (struct credentials){users->effective, groups->effective};
}

/* `chroot --userspec=USER /` is a common way to drop privileges. */
long sys_chroot(const long *arg)
{
    struct stat root;
    struct stat wanted;
    if (!credentials_can(CAP_SYS_CHROOT)) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "", EPERM);
    }
    long error = sys_newfstatat((const long[]){AT_FDCWD, arg[0], ARG(&wanted), 0});
    error = error != 0 ? error : sys_newfstatat((const long[]){AT_FDCWD, ARG("/"), ARG(&root), 0});
    if (error != 0 || (wanted.st_dev == root.st_dev && wanted.st_ino == root.st_ino)) {
        return error;
    }
    return outbox_refuse(REFUSAL_UNSUPPORTED, "another directory than /", EPERM);
}
