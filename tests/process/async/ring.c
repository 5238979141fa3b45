/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Implements ring.h. */
#include "ring.h"

#include <sys/mman.h>

static int ring;
static struct io_uring_params layout;
static char *queues;
static struct io_uring_sqe *entries;
static aio_context_t context;

void require(bool holds, const char *text)
{
    if (!holds) {
        printf("error: %s\n", text);
        exit(1);
    }
}

long result_of(long result)
{
    return result < 0 ? -errno : result;
}

static volatile uint32_t *word_at(uint32_t offset)
{
    return (volatile uint32_t *)(queues + offset);
}

long ring_open(uint32_t flags)
{
    layout = (struct io_uring_params){.flags = flags};
    ring = (int)result_of(syscall(SYS_io_uring_setup, RING_ENTRIES, &layout));
    if (ring >= 0) {
        queues = mmap(NULL, layout.sq_off.array + (RING_ENTRIES * sizeof(uint32_t)),
                      PROT_READ | PROT_WRITE, MAP_SHARED, ring, IORING_OFF_SQ_RING);
        entries = mmap(NULL, RING_ENTRIES * sizeof(*entries), PROT_READ | PROT_WRITE, MAP_SHARED,
                       ring, IORING_OFF_SQES);
        require(queues != MAP_FAILED && entries != MAP_FAILED, "mmap");
    }
    return ring;
}

void ring_add(const struct io_uring_sqe *entry)
{
    const uint32_t tail = *word_at(layout.sq_off.tail);
    entries[tail % RING_ENTRIES] = *entry;
    word_at(layout.sq_off.array)[tail % RING_ENTRIES] = tail % RING_ENTRIES;
    __atomic_store_n(word_at(layout.sq_off.tail), tail + 1, __ATOMIC_RELEASE);
}

long ring_enter(uint32_t completions)
{
    const uint32_t count = *word_at(layout.sq_off.tail) - *word_at(layout.sq_off.head);
    const bool sleeps = (*word_at(layout.sq_off.flags) & IORING_SQ_NEED_WAKEUP) != 0;
    const uint32_t flags =
        (completions > 0 ? IORING_ENTER_GETEVENTS : 0) | (sleeps ? IORING_ENTER_SQ_WAKEUP : 0);
    return result_of(syscall(SYS_io_uring_enter, ring, count, completions, flags, NULL, 0L));
}

bool ring_peek(struct completion *completion)
{
    const uint32_t head = *word_at(layout.cq_off.head);
    if (head == __atomic_load_n(word_at(layout.cq_off.tail), __ATOMIC_ACQUIRE)) {
        return false;
    }
    *completion = ((struct completion *)(queues + layout.cq_off.cqes))[head % layout.cq_entries];
    __atomic_store_n(word_at(layout.cq_off.head), head + 1, __ATOMIC_RELEASE);
    return true;
}

struct completion ring_wait(void)
{
    struct completion completion;
    do {
        require(ring_enter(1) >= 0, "io_uring_enter");
    } while (!ring_peek(&completion));
    return completion;
}

long ring_register(uint32_t opcode, const void *data, uint32_t count)
{
    return result_of(syscall(SYS_io_uring_register, ring, opcode, data, count));
}

aio_context_t aio_open(void)
{
    context = 0;
    require(syscall(SYS_io_setup, RING_ENTRIES, &context) == 0, "io_setup");
    return context;
}

long aio_submit(struct iocb *control)
{
    return result_of(syscall(SYS_io_submit, context, 1L, &control));
}

struct io_event aio_wait(void)
{
    struct io_event event = {0};
    require(syscall(SYS_io_getevents, context, 1L, 1L, &event, NULL) == 1, "io_getevents");
    return event;
}
