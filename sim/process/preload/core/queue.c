/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The program's side of the page lists in shm_net.h. */
#include "sim/process/preload/core/queue.h"

size_t queue_write(struct shm_queue *queue, struct queue_span span)
{
    SHM_ASSERT(span.io != NULL && span.start + span.size <= span.io->size);
    size_t done = 0;
    while (done < span.size) {
        uint8_t *room = NULL;
        const uint32_t count = shm_queue_extend(shm, queue, span.size - done, &room);
        if (count == 0) {
            break;
        }
        done += fd_io_gather(span.io, span.start + done, room, count);
    }
    return done;
}

/* Copies from one page to the span, of which `done` bytes are filled. */
static uint32_t copy_page(uint32_t index, const struct queue_span *span, size_t done)
{
    const struct shm_page *page = &shm->net.page[index];
    SHM_ASSERT(page->kind != PAGE_CONTROL && page->start <= page->end && page->end <= SHM_PAGE);
    const uint32_t unread = page->end - page->start;
    const uint32_t count = span->size - done < unread ? (uint32_t)(span->size - done) : unread;
    if (span->io != NULL) {
        fd_io_scatter(span->io, span->start + done, shm->net.data[index] + page->start, count);
    }
    return count;
}

size_t queue_peek(uint32_t *page, struct queue_span span)
{
    size_t done = 0;
    while (done < span.size && *page != 0 && shm->net.page[*page].kind != PAGE_CONTROL) {
        const struct shm_page *current = &shm->net.page[*page];
        const uint32_t count = copy_page(*page, &span, done);
        done += count;
        *page = current->start + count == current->end ? current->next : *page;
    }
    return done;
}

size_t queue_read(struct shm_queue *queue, struct queue_span span)
{
    size_t done = 0;
    while (done < span.size && queue->first != 0) {
        struct shm_page *page = &shm->net.page[queue->first];
        const uint32_t kind = page->kind;
        if (kind == PAGE_CONTROL) {
            break;
        }
        const uint32_t count = copy_page(queue->first, &span, done);
        SHM_ASSERT(count <= queue->size);
        done += count;
        page->start += count;
        queue->size -= count;
        if (page->start == page->end || kind == PAGE_PACKET) {
            shm_queue_pop(shm, queue);
        }
        if (kind == PAGE_PACKET) {
            break;
        }
    }
    return done;
}
