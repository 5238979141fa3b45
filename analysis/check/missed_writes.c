/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A read that misses an acknowledged write fails no-lost-acked-write. The write may be lost, or the
 * read may only be stale. The reads look stale if more missed writes reappeared in a later read
 * than are still missing at the end, and no read returned a value that no client wrote. This
 * changes only the explanation, and never the verdict.
 *
 * Example: reads from a slow replica miss a write on each of 10 keys. Later reads return 9 of those
 * writes, and 1 key is not read again. 9 is more than 1, so the reads look stale. */
#include "analysis/check/missed_writes.h"

#define UNPARSED_READS_MIN 5
#define BY_CHANCE_ONE_IN   10 /* misread values, which may equal a written one */

void missed_writes_init(struct missed_writes *missed)
{
    map_init(&missed->behind);
}

void missed_writes_release(struct missed_writes *missed)
{
    map_release(&missed->behind);
}

void missed_writes_begin(struct missed_writes *missed)
{
    map_clear(&missed->behind);
    missed->behind_count = 0;
    missed->reappeared = 0;
    missed->unwritten = missed->written = 0;
}

void missed_writes_on_read(struct missed_writes *missed, const struct kv_history *history,
                           const struct kv_operation *read, struct freshness_verdict verdict)
{
    const uint64_t *entry = map_find(&missed->behind, read->object);
    const bool was_behind = entry != NULL && *entry != 0;
    const uint64_t update = was_behind ? *entry - 1 : 0;
    if (verdict.is_stale) {
        missed->behind_count += was_behind ? 0 : 1;
        map_put(&missed->behind, read->object, verdict.update + 1);
    } else if (was_behind && verdict.update >= update) {
        const bool is_later_delete = read->value == 0 && verdict.update != update;
        missed->reappeared +=
            read->value == kv_history_at(history, update)->value && !is_later_delete;
        missed->behind_count--;
        map_put(&missed->behind, read->object, 0);
    }
}

bool missed_writes_look_stale(const struct missed_writes *missed)
{
    return missed->reappeared > missed->behind_count && missed->unwritten == 0;
}

bool missed_writes_look_unparsed(const struct missed_writes *missed)
{
    return missed->unwritten >= UNPARSED_READS_MIN &&
           missed->written * BY_CHANCE_ONE_IN <= missed->unwritten;
}
