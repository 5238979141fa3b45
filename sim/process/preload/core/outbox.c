/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Appends records to the outbox (shm.h), and reports refused calls, inputs and host errors. */
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/preload.h"
#include "sim/process/shm/shm_neighbor.h"

#include <sys/resource.h>

/* The horizon that a record allows. Most records may affect the node immediately. */
static int64_t first_effect_ns(const struct shm_record *record)
{
    if (record->kind == RECORD_SEND) {
        return record->send.is_plain ? shm->now_ns + shm->send_quiet_ns : 0;
    }
    const bool is_note = record->kind == RECORD_CALL || record->kind == RECORD_STEP ||
                         record->kind == RECORD_INPUT || record->kind == RECORD_PAUSE ||
                         record->kind == RECORD_RESUME || record->kind == RECORD_SHORT_IO;
    return is_note ? SHM_NEVER : 0;
}

void outbox_add(const struct shm_record *record, const void *data)
{
    const uint32_t size = shm_record_bytes(record);
    SHM_ASSERT(has_turn());
    SHM_ASSERT(size <= SHM_OUTBOX);
    if (shm->outbox_size + size > SHM_OUTBOX) {
        scheduler_flush_outbox();
    }
    SHM_ASSERT(shm->outbox_size + size <= SHM_OUTBOX);
    uint8_t *at = shm->outbox + shm->outbox_size;
    memcpy(at, record, sizeof(*record));
    if (record->size > 0) {
        memcpy(at + sizeof(*record), data, record->size);
    }
    shm->outbox_size += size;
    const int64_t effect_ns = first_effect_ns(record);
    shm->has_effects |= effect_ns == 0 && record->kind != RECORD_DISK;
    shm->horizon_ns = effect_ns < shm->horizon_ns ? effect_ns : shm->horizon_ns;
}

long outbox_refuse(enum shm_refusal reason, const char *argument, int error)
{
    SHM_ASSERT(reason < REFUSAL_COUNT && error >= 0);
    const struct shm_record_refused refused = {
        .number = (uint16_t)(shm->call < UINT16_MAX ? shm->call : UINT16_MAX),
        .reason = (uint8_t)reason,
        .error = (uint8_t)error,
        .pid = own_process()->pid,
        .group = own_process()->group,
        .calls = (uint32_t)shm->calls};
    outbox_add(&(struct shm_record){.kind = RECORD_REFUSED,
                                    .size = (uint32_t)strnlen(argument, SHM_NAME - 1),
                                    .refused = refused},
               argument);
    return -error;
}

void outbox_input(const char *path, bool is_listed)
{
    if (!path_begins(path, "/proc/") && !path_begins(path, "/sys/") &&
        !path_begins(path, "/dev/")) {
        outbox_add(&(struct shm_record){.kind = RECORD_INPUT,
                                        .size = (uint32_t)strlen(path) + 1,
                                        .input = {is_listed}},
                   path);
    }
}

long host_checked(long result)
{
    const bool is_shortage = result == -ENOSPC || result == -EDQUOT || result == -EROFS ||
                             result == -EIO || result == -ENFILE || result == -ENOMEM ||
                             result == -EFBIG;
    if (is_shortage && shm != NULL) {
        shm->host_errno = (int32_t)-result;
    }
    if (result == -EMFILE && shm != NULL && shm->is_file_limit_own &&
        own_process()->limit[RLIMIT_NOFILE].soft >= shm->file_limit) {
        shm->lacks_files = true;
    }
    return result;
}

long neighbor_ask(struct shm_neighbor_request request)
{
    request.thread = (uint32_t)self;
    outbox_add(&(struct shm_record){.kind = RECORD_ADDRESSES, .size = sizeof(request)}, &request);
    scheduler_flush_outbox();
    return shm->files.disk[self].result;
}
