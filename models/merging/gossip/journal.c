/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "journal.h"

#include "../../shared/checksum.h"
#include "store.h"

#define FILE_NAME "gossip"
#define NEW_NAME  "gossip.new"
#define SIZE_MIN  65536 /* smaller files are not compacted */

struct record {
    uint64_t size;
    /* Checksum of the body, chained to the previous record, so that leftovers of an earlier process
     * are never read as the next record. */
    uint64_t checksum;
};

/* Applies the complete records. */
static void replay(struct gossip_journal *journal, const char *data, uint64_t size)
{
    struct record record;
    while (size - journal->size >= sizeof(record)) {
        const char *at = data + journal->size;
        const uint64_t left = size - journal->size - sizeof(record);
        memcpy(&record, at, sizeof(record));
        const struct merge_bytes body = {at + sizeof(record), record.size};
        if (record.size > left ||
            record.checksum != checksum_bytes(journal->checksum, body.data, body.size) ||
            gossip_join(journal->gossip, body) == GOSSIP_GAP) {
            return;
        }
        journal->size += sizeof(record) + record.size;
        journal->checksum = record.checksum;
    }
}

static void note_written(struct gossip_journal *journal)
{
    journal->written.size = 0;
    gossip_write_context(journal->gossip, &journal->written);
    journal->heard = journal->gossip->heard;
}

enum sq_status gossip_journal_open(struct gossip_journal *journal, struct gossip *gossip,
                                   bool syncs)
{
    struct sq_env *env = gossip->env;
    uint64_t size = 0;
    size_t got = 0;
    *journal = (struct gossip_journal){.gossip = gossip, .syncs = syncs, .written = {.env = env}};
    if (!env->disk->exists(env, FILE_NAME)) {
        journal->needs_file = true;
        return SQ_OK;
    }
    enum sq_status status = env->disk->open(env, FILE_NAME, 0, &journal->file);
    if (status == SQ_OK) {
        status = env->disk->size(env, journal->file, &size);
    }
    char *data = env->mem->alloc(env, size + 1);
    if (status == SQ_OK) {
        status = env->disk->read(env, journal->file, data, size, 0, &got);
    }
    if (status == SQ_OK) {
        replay(journal, data, got);
        journal->first_size = journal->size;
        note_written(journal);
    }
    env->mem->free(env, data);
    return status;
}

static enum sq_status append(struct gossip_journal *journal, struct merge_bytes body)
{
    struct sq_env *env = journal->gossip->env;
    const struct record record = {body.size,
                                  checksum_bytes(journal->checksum, body.data, body.size)};
    struct merge_buffer bytes = {.env = env};
    merge_buffer_append(&bytes, &record, sizeof(record));
    merge_buffer_append(&bytes, body.data, body.size);
    enum sq_status status =
        env->disk->write(env, journal->file, bytes.data, bytes.size, journal->size);
    journal->size += bytes.size;
    journal->checksum = record.checksum;
    if (status == SQ_OK && journal->syncs) {
        status = env->disk->sync(env, journal->file);
    }
    merge_buffer_release(&bytes);
    return status;
}

/* The old file remains until the new one is complete. */
static enum sq_status begin_anew(struct gossip_journal *journal, struct merge_bytes body)
{
    struct sq_env *env = journal->gossip->env;
    const uint32_t flags = SQ_OPEN_CREATE | SQ_OPEN_TRUNCATE;
    if (journal->file != 0) {
        env->disk->close(env, journal->file);
        journal->file = 0;
    }
    enum sq_status status = env->disk->open(env, NEW_NAME, flags, &journal->file);
    journal->size = 0;
    journal->checksum = 0;
    if (status == SQ_OK) {
        status = append(journal, body);
    }
    if (status == SQ_OK) {
        status = env->disk->rename(env, NEW_NAME, FILE_NAME);
    }
    if (status == SQ_OK && journal->syncs) {
        status = env->disk->sync_dir(env);
    }
    journal->first_size = journal->size;
    return status;
}

enum sq_status gossip_journal_write(struct gossip_journal *journal)
{
    struct merge_buffer delta = {.env = journal->gossip->env};
    const bool is_large =
        !journal->only_grows && journal->size > 2 * journal->first_size + SIZE_MIN;
    const bool is_new = journal->needs_file || is_large;
    const struct merge_bytes written =
        is_new ? (struct merge_bytes){0} : merge_buffer_bytes(&journal->written);
    gossip_write_delta(journal->gossip, written, &delta);
    note_written(journal);
    const enum sq_status status = is_new ? begin_anew(journal, merge_buffer_bytes(&delta))
                                         : append(journal, merge_buffer_bytes(&delta));
    journal->needs_file = status != SQ_OK;
    merge_buffer_release(&delta);
    return status;
}

/* ------------------------------------------------------------------------------------ responses */

struct gossip_answer {
    struct gossip_answer *next;
    struct sq_reply_to to;
    size_t size;
    uint8_t data[];
};

static void write_all(struct sq_env *env, void *argument)
{
    struct gossip_journal *journal = argument;
    for (;;) {
        while (journal->waiting == NULL && !journal->is_woken) {
            env->fiber->park(env);
        }
        struct gossip_answer *waiting = journal->waiting;
        journal->waiting = NULL;
        journal->is_woken = false;
        const bool is_good = gossip_journal_write(journal) == SQ_OK;
        if (is_good && journal->on_written != NULL) {
            journal->on_written(env);
        }
        while (waiting != NULL) {
            struct gossip_answer *next = waiting->next;
            env->call->reply(env, waiting->to, is_good ? SQ_OK : SQ_E_IO, SQ_NODE_NONE,
                             waiting->data, is_good ? waiting->size : 0);
            env->mem->free(env, waiting);
            waiting = next;
        }
    }
}

void gossip_journal_start(struct gossip_journal *journal)
{
    struct sq_env *env = journal->gossip->env;
    journal->writer = env->fiber->spawn(env, write_all, journal);
}

void gossip_journal_wake(struct gossip_journal *journal)
{
    struct sq_env *env = journal->gossip->env;
    if (journal->gossip->heard != journal->heard) {
        journal->is_woken = true;
        env->fiber->unpark(env, journal->writer);
    }
}

void gossip_journal_answer(struct gossip_journal *journal, struct sq_reply_to to,
                           const void *answer, size_t size)
{
    struct sq_env *env = journal->gossip->env;
    struct gossip_answer *waiting = env->mem->alloc(env, sizeof(*waiting) + size);
    *waiting = (struct gossip_answer){.next = journal->waiting, .to = to, .size = size};
    memcpy(waiting->data, answer, size);
    journal->waiting = waiting;
    env->fiber->unpark(env, journal->writer);
}
