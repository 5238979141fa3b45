/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes without retry, like libraft's own backend. It does not continue after a short write: for
 * the log it reports a full disk (uv_writer.c), and for other files it fails (uv_fs.c). */
#ifndef SQUALL_MODELS_RAFT_WRITE_ONCE_H
#define SQUALL_MODELS_RAFT_WRITE_ONCE_H

#include "squall.h"

/* `cut_short` is the status to return for a short write. */
static inline enum sq_status write_once(struct sq_env *env, sq_file file, struct sq_buffer what,
                                        uint64_t offset, enum sq_status cut_short)
{
    size_t wrote = 0;
    enum sq_status status = env->disk->write_some(env, file, what.data, what.size, offset, &wrote);
    return status == SQ_OK && wrote < what.size ? cut_short : status;
}

/* Writes a new file from several buffers. */
static inline enum sq_status write_parts(struct sq_env *env, sq_file file,
                                         const struct sq_buffer *parts, size_t count)
{
    enum sq_status status = SQ_OK;
    uint64_t offset = 0;
    for (size_t i = 0; status == SQ_OK && i < count; i++) {
        if (parts[i].size > 0) {
            status = write_once(env, file, parts[i], offset, SQ_E_IO);
        }
        offset += parts[i].size;
    }
    return status;
}

#endif
