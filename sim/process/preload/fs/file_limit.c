/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rules follow Linux's generic_write_check_limits and inode_newsize_ok. */
#include "sim/process/preload/fs/file_limit.h"

#include "sim/process/preload/core/kernel.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

static long refuse(void)
{
    signal_raise(SIGXFSZ);
    return -EFBIG;
}

/* Returns the offset of the first byte, or -errno. */
static int64_t start_of(const struct fs_call *call)
{
    const uint32_t file = call->op == FS_COPY ? call->other_file : call->file;
    const int64_t offset = call->op == FS_COPY ? call->other_offset : call->offset;
    if ((call->flags & O_APPEND) != 0) {
        const long error = file_call(&(struct fs_call){.op = FS_STAT, .file = file});
        return error != 0 ? error : ((const struct stat *)file_data())->st_size;
    }
    return offset != FS_AT_POSITION
               ? offset
               : file_call(&(struct fs_call){.op = FS_SEEK, .file = file, .flags = SEEK_CUR});
}

int64_t file_limit_write(const struct fs_call *call)
{
    const uint64_t limit = own_process()->limit[RLIMIT_FSIZE].soft;
    const int64_t start = limit <= INT64_MAX && call->size > 0 ? start_of(call) : -1;
    if (start < 0) { /* the call itself reports any error */
        return call->size;
    }
    const int64_t room = (int64_t)limit - start;
    return room <= 0 ? refuse() : room < call->size ? room : call->size;
}

bool file_limit_is_exceeded(int64_t size)
{
    return size > 0 && (uint64_t)size > own_process()->limit[RLIMIT_FSIZE].soft;
}

long file_limit_resize(const struct stat *status, int64_t size)
{
    SHM_ASSERT(file_limit_is_exceeded(size));
    return S_ISREG(status->st_mode) && size > status->st_size ? refuse() : 0;
}
