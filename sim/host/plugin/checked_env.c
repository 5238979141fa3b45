/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A pointer is checked by touching its memory while the node's last words name the call. The
 * handler of fatal signals then blames the plugin, although the fault is in squall's code.
 *
 * An argument for which the engine returns an error, such as an unknown file, needs no check. */
#include "sim/host/plugin/checked_env.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/host/disk/disk.h"
#include "sim/host/disk/disk_inode.h"
#include "sim/host/node.h"
#include "sim/migrate/plugin.h"

#include <limits.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <unistd.h>

#define CALL              "made an invalid call of env->" /* signatures contain it */
#define PAGE_BYTES        4096
#define LOG_LINE_BYTES    512
#define MESSAGE_BYTES_MAX ((size_t)1 << 30)
#define BLOCK_BYTES_MAX   ((size_t)7 << 29) /* the largest size class that fits a heap's part */

/* A call in progress. */
struct checked {
    struct node *node;
    const char *phrase;
};

/* --------------------------------------------------------------------------------------- checks */

[[noreturn]] __attribute__((cold)) static void reject(const char *phrase, const char *reason)
{
    struct node *node = node_current();
    if (node == NULL) { /* there is no node to crash, and the run may be over */
        (void)fprintf(stderr, "squall: a plugin %s (%s)\n", phrase, reason);
        _exit(1);
    }
    node->last_words.phrase = arena_printf(&node->world->arena, "%s (%s)", phrase, reason);
    abort();
}

static void require(struct checked call, bool holds, const char *reason)
{
    if (!holds) {
        reject(call.phrase, reason);
    }
}

static bool is_node_of(const struct world *world, const struct sq_env *env)
{
    const uintptr_t offset = (uintptr_t)env - (uintptr_t)world->nodes;
    return offset % sizeof(struct node) == 0 && offset / sizeof(struct node) < world->node_count;
}

/* squall and the callback `end` make such calls too, while another node or none is running. */
static struct checked begin(struct sq_env *env, const char *phrase)
{
    const struct node *current = node_current();
    const struct checked call = {node_of(env), phrase};
    require(call,
            current != NULL ? call.node == current || is_node_of(current->world, env) : env != NULL,
            "'env' is not the pointer that squall has passed");
    return call;
}

static struct checked begin_on_fiber(struct sq_env *env, const char *phrase)
{
    const struct checked call = begin(env, phrase);
    require(call, call.node == node_current(), "the node of 'env' is not running");
    return call;
}

/* Until it is called with NULL, a fault is the plugin's. */
static void blame(struct checked call, const char *phrase)
{
    atomic_signal_fence(memory_order_seq_cst);
    call.node->last_words.phrase = phrase;
    atomic_signal_fence(memory_order_seq_cst);
}

static size_t to_next_page(const void *data, size_t offset)
{
    return PAGE_BYTES - (((uintptr_t)data + offset) % PAGE_BYTES);
}

static void check_input(struct checked call, const void *data, size_t size)
{
    require(call, data != NULL || size == 0, "a pointer is NULL");
    blame(call, call.phrase);
    for (size_t at = 0; at < size; at += to_next_page(data, at)) {
        (void)((const volatile char *)data)[at];
    }
    blame(call, NULL);
}

static void check_output(struct checked call, void *data, size_t size)
{
    volatile char *bytes = data;
    require(call, data != NULL || size == 0, "a pointer is NULL");
    blame(call, call.phrase);
    for (size_t at = 0; at < size; at += to_next_page(data, at)) {
        const char byte = bytes[at];
        bytes[at] = byte;
    }
    blame(call, NULL);
}

static void check_optional_text(struct checked call, const char *text)
{
    blame(call, call.phrase);
    const volatile size_t length = text != NULL ? strlen(text) : 0;
    (void)length;
    blame(call, NULL);
}

static void check_text(struct checked call, const char *text)
{
    require(call, text != NULL, "a string is NULL");
    check_optional_text(call, text);
}

static void check_message(struct checked call, const void *data, size_t size)
{
    require(call, size <= MESSAGE_BYTES_MAX, "the size exceeds 1 GiB");
    check_input(call, data, size);
}

/* ---------------------------------------------------------------------------------------- clock */

/* Any other number may name an event of the engine, or of another node. */
static bool has_timer(const struct node *node, sq_timer timer)
{
    const struct sched *sched = &node->world->sched;
    if (timer >> SCHED_SLOT_BITS == 0 || !sched_is_pending(sched, timer)) {
        return false;
    }
    const struct sched_event *event = &sched->events[sched_key_slot(timer)];
    return event->kind == TRACE_TIMER && event->context == node;
}

static sq_time checked_monotonic(struct sq_env *env)
{
    begin(env, CALL "clock->monotonic");
    return env_unchecked.clock->monotonic(env);
}

static sq_time checked_realtime(struct sq_env *env)
{
    begin(env, CALL "clock->realtime");
    return env_unchecked.clock->realtime(env);
}

static sq_time checked_epoch(struct sq_env *env)
{
    begin(env, CALL "clock->epoch");
    return env_unchecked.clock->epoch(env);
}

static sq_timer checked_start(struct sq_env *env, sq_time delay, uint64_t tag)
{
    begin(env, CALL "clock->start");
    return env_unchecked.clock->start(env, delay, tag);
}

static bool checked_rearm(struct sq_env *env, sq_timer timer, sq_time delay)
{
    const struct checked call = begin(env, CALL "clock->rearm");
    return env_unchecked.clock->rearm(env, has_timer(call.node, timer) ? timer : 0, delay);
}

static bool checked_cancel(struct sq_env *env, sq_timer timer)
{
    const struct checked call = begin(env, CALL "clock->cancel");
    return has_timer(call.node, timer) && env_unchecked.clock->cancel(env, timer);
}

static void checked_sleep(struct sq_env *env, sq_time delay)
{
    begin_on_fiber(env, CALL "clock->sleep");
    env_unchecked.clock->sleep(env, delay);
}

/* -------------------------------------------------------------------------------------- network */

/* Most plugins ignore the result, so an error would hide a wrong address. */
static enum sq_status checked_send(struct sq_env *env, sq_node to, const struct sq_buffer *buffers,
                                   uint32_t count)
{
    const struct checked call = begin_on_fiber(env, CALL "net->send");
    require(call, to < call.node->world->node_count, "the node 'to' does not exist");
    check_input(call, buffers, count * sizeof(*buffers));
    size_t size = 0;
    for (uint32_t i = 0; i < count; i++) {
        check_message(call, buffers[i].data, buffers[i].size);
        size += buffers[i].size;
        require(call, size <= MESSAGE_BYTES_MAX, "the size exceeds 1 GiB");
    }
    return env_unchecked.net->send(env, to, buffers, count);
}

/* ----------------------------------------------------------------------------------------- disk */

static enum sq_status checked_open(struct sq_env *env, const char *name, uint32_t flags,
                                   sq_file *file)
{
    const struct checked call = begin_on_fiber(env, CALL "disk->open");
    check_optional_text(call, name);
    check_output(call, file, sizeof(*file));
    return env_unchecked.disk->open(env, name, flags, file);
}

static void checked_close(struct sq_env *env, sq_file file)
{
    begin_on_fiber(env, CALL "disk->close");
    env_unchecked.disk->close(env, file);
}

/* The buffer need only hold what the file has. */
static enum sq_status checked_read(struct sq_env *env, sq_file file, void *data, size_t size,
                                   uint64_t offset, size_t *got)
{
    const struct checked call = begin_on_fiber(env, CALL "disk->read");
    const struct disk_inode *inode = disk_file_inode(call.node->disk, file);
    const uint64_t rest = inode != NULL && inode->size > offset ? inode->size - offset : 1;
    check_output(call, data, min_u64(size, rest));
    check_output(call, got, sizeof(*got));
    return env_unchecked.disk->read(env, file, data, size, offset, got);
}

static enum sq_status checked_write(struct sq_env *env, sq_file file, const void *data, size_t size,
                                    uint64_t offset)
{
    check_input(begin_on_fiber(env, CALL "disk->write"), data, size);
    return env_unchecked.disk->write(env, file, data, size, offset);
}

static enum sq_status checked_write_some(struct sq_env *env, sq_file file, const void *data,
                                         size_t size, uint64_t offset, size_t *wrote)
{
    const struct checked call = begin_on_fiber(env, CALL "disk->write_some");
    check_input(call, data, size);
    check_output(call, wrote, sizeof(*wrote));
    return env_unchecked.disk->write_some(env, file, data, size, offset, wrote);
}

static enum sq_status checked_sync(struct sq_env *env, sq_file file)
{
    begin_on_fiber(env, CALL "disk->sync");
    return env_unchecked.disk->sync(env, file);
}

static enum sq_status checked_truncate(struct sq_env *env, sq_file file, uint64_t size)
{
    begin_on_fiber(env, CALL "disk->truncate");
    return env_unchecked.disk->truncate(env, file, size);
}

static enum sq_status checked_file_size(struct sq_env *env, sq_file file, uint64_t *size)
{
    check_output(begin_on_fiber(env, CALL "disk->size"), size, sizeof(*size));
    return env_unchecked.disk->size(env, file, size);
}

static enum sq_status checked_remove(struct sq_env *env, const char *name)
{
    check_optional_text(begin_on_fiber(env, CALL "disk->remove"), name);
    return env_unchecked.disk->remove(env, name);
}

static enum sq_status checked_rename(struct sq_env *env, const char *from, const char *to)
{
    const struct checked call = begin_on_fiber(env, CALL "disk->rename");
    check_optional_text(call, from);
    check_optional_text(call, to);
    return env_unchecked.disk->rename(env, from, to);
}

static bool checked_exists(struct sq_env *env, const char *name)
{
    check_optional_text(begin(env, CALL "disk->exists"), name);
    return env_unchecked.disk->exists(env, name);
}

static enum sq_status checked_sync_dir(struct sq_env *env)
{
    begin_on_fiber(env, CALL "disk->sync_dir");
    return env_unchecked.disk->sync_dir(env);
}

static const char *checked_list(struct sq_env *env, uint32_t index)
{
    begin(env, CALL "disk->list");
    return env_unchecked.disk->list(env, index);
}

/* ---------------------------------------------------------------------------------- CPU, fibers */

static void checked_work(struct sq_env *env, sq_time ns)
{
    begin_on_fiber(env, CALL "cpu->work");
    env_unchecked.cpu->work(env, ns);
}

static void checked_charge(struct sq_env *env, uint32_t operations, size_t bytes)
{
    begin_on_fiber(env, CALL "cpu->charge");
    env_unchecked.cpu->charge(env, operations, bytes);
}

static void checked_pass(struct sq_env *env, sq_time ns)
{
    begin_on_fiber(env, CALL "cpu->pass");
    env_unchecked.cpu->pass(env, ns);
}

static sq_fiber checked_spawn(struct sq_env *env, void (*entry)(struct sq_env *env, void *argument),
                              void *argument)
{
    require(begin_on_fiber(env, CALL "fiber->spawn"), entry != NULL, "'entry' is NULL");
    return env_unchecked.fiber->spawn(env, entry, argument);
}

static sq_fiber checked_self(struct sq_env *env)
{
    begin_on_fiber(env, CALL "fiber->self");
    return env_unchecked.fiber->self(env);
}

static void checked_park(struct sq_env *env)
{
    begin_on_fiber(env, CALL "fiber->park");
    env_unchecked.fiber->park(env);
}

static void checked_unpark(struct sq_env *env, sq_fiber fiber)
{
    begin(env, CALL "fiber->unpark");
    env_unchecked.fiber->unpark(env, fiber);
}

static void checked_post(struct sq_env *env, void (*run)(struct sq_env *env, void *argument),
                         void *argument)
{
    require(begin_on_fiber(env, CALL "fiber->post"), run != NULL, "'run' is NULL");
    env_unchecked.fiber->post(env, run, argument);
}

static void checked_exit(struct sq_env *env)
{
    begin_on_fiber(env, CALL "fiber->exit");
    env_unchecked.fiber->exit(env);
}

static void checked_fail(struct sq_env *env, const char *name, const char *text)
{
    const struct checked call = begin_on_fiber(env, CALL "fiber->fail");
    check_text(call, name);
    check_optional_text(call, text);
    require(call, *name != '\0', "'name' is empty");
    env_unchecked.fiber->fail(env, name, text != NULL ? text : "");
}

static void checked_rest(struct sq_env *env)
{
    const struct checked call = begin_on_fiber(env, CALL "fiber->rest");
    require(call, call.node->running->slot > 0, "the main fiber cannot rest");
    env_unchecked.fiber->rest(env);
}

/* ----------------------------------------------------------------------- random numbers, memory */

static uint64_t checked_u64(struct sq_env *env)
{
    begin(env, CALL "rand->u64");
    return env_unchecked.rand->u64(env);
}

static uint64_t checked_below(struct sq_env *env, uint64_t bound)
{
    require(begin(env, CALL "rand->below"), bound > 0, "'bound' is zero");
    return env_unchecked.rand->below(env, bound);
}

static void checked_fill(struct sq_env *env, void *data, size_t size)
{
    const struct checked call = begin(env, CALL "rand->fill");
    require(call, size <= BLOCK_BYTES_MAX, "no block has this size");
    check_output(call, data, size);
    env_unchecked.rand->fill(env, data, size);
}

/* Above the node's own memory limit, that limit decides. */
static bool exceeds_heap(struct checked call, size_t size)
{
    return size > BLOCK_BYTES_MAX && (call.node->group->host.memory_bytes == 0 ||
                                      size <= (uint64_t)call.node->group->host.memory_bytes);
}

static void *checked_alloc(struct sq_env *env, size_t size)
{
    const struct checked call = begin(env, CALL "mem->alloc");
    require(call, !exceeds_heap(call, size), "the size exceeds 3.5 GiB");
    return env_unchecked.mem->alloc(env, size);
}

static void *checked_realloc(struct sq_env *env, void *pointer, size_t size)
{
    const struct checked call = begin(env, CALL "mem->realloc");
    require(call, !exceeds_heap(call, size), "the size exceeds 3.5 GiB");
    return env_unchecked.mem->realloc(env, pointer, size);
}

static void checked_free(struct sq_env *env, void *pointer)
{
    begin(env, CALL "mem->free");
    env_unchecked.mem->free(env, pointer);
}

static size_t checked_block_size(struct sq_env *env, const void *pointer)
{
    const struct checked call = begin(env, CALL "mem->size");
    require(call, pointer != NULL && heap_look(&call.node->heap, pointer) == HEAP_BLOCK_LIVE,
            "'pointer' is not an allocated block");
    return env_unchecked.mem->size(env, pointer);
}

static void **checked_slot(struct sq_env *env, const void *key)
{
    begin(env, CALL "mem->slot");
    return env_unchecked.mem->slot(env, key);
}

static void *checked_try_alloc(struct sq_env *env, size_t size)
{
    const struct checked call = begin(env, CALL "mem->try_alloc");
    return exceeds_heap(call, size) ? NULL : env_unchecked.mem->try_alloc(env, size);
}

static void *checked_try_realloc(struct sq_env *env, void *pointer, size_t size)
{
    const struct checked call = begin(env, CALL "mem->try_realloc");
    return exceeds_heap(call, size) ? NULL : env_unchecked.mem->try_realloc(env, pointer, size);
}

/* ---------------------------------------------------------------------------------------- calls */

/* The parts of `caller` are in net_call.c. A zeroed address gets no reply, and only the engine's
 * own handshakes have the attempt 0. */
static bool is_return_address(const struct node *node, struct sq_reply_to to)
{
    const struct world *world = node->world;
    const endpoint caller = to.caller & 0xffff;
    if (caller < world->node_count) {
        return to.attempt > 0 || to.caller == 0;
    }
    if (caller - world->node_count >= world->load_count || to.attempt == 0) {
        return false;
    }
    const struct spec_client *client = &world->spec->loads[caller - world->node_count].client;
    const uint32_t number = packet_client(&(struct packet){.reply_to = to});
    const bool is_reader = (to.caller >> 16 & 1) != 0;
    return node->group_index - client->target_group < spec_copies(client) &&
           (is_reader ? number != SPEC_READER_RESTART || world->read_back != NULL
                      : number < spec_callers(client));
}

static void check_reply(struct checked call, const struct sq_reply_options *options)
{
    require(call, is_return_address(call.node, options->to),
            "'to' is not the 'reply_to' of a request to this group");
    require(call, (unsigned)options->status < SQ_STATUS_COUNT, "'status' is no enum sq_status");
    check_message(call, options->data, options->size);
}

static void checked_reply(struct sq_env *env, struct sq_reply_to to, enum sq_status status,
                          sq_node leader, const void *data, size_t size)
{
    check_reply(begin_on_fiber(env, CALL "call->reply"),
                &(struct sq_reply_options){.to = to, .status = status, .data = data, .size = size});
    env_unchecked.call->reply(env, to, status, leader, data, size);
}

static void checked_reply_with(struct sq_env *env, const struct sq_reply_options *options)
{
    const struct checked call = begin_on_fiber(env, CALL "call->reply_with");
    check_input(call, options, sizeof(*options));
    check_reply(call, options);
    env_unchecked.call->reply_with(env, options);
}

static void check_request(struct checked call, const struct sq_call_options *options)
{
    check_text(call, options->group);
    check_message(call, options->data, options->size);
    require(call, options->on_reply != NULL, "'on_reply' is NULL");
}

static void checked_call(struct sq_env *env, const char *group, const void *data, size_t size,
                         void (*on_reply)(struct sq_env *env, void *argument, enum sq_status status,
                                          const void *data, size_t size),
                         void *argument)
{
    check_request(begin_on_fiber(env, CALL "call->call"),
                  &(struct sq_call_options){group, data, size, .on_reply = on_reply});
    env_unchecked.call->call(env, group, data, size, on_reply, argument);
}

static void
checked_call_before(struct sq_env *env, const char *group, const void *data, size_t size,
                    void (*on_reply)(struct sq_env *env, void *argument, enum sq_status status,
                                     const void *data, size_t size),
                    void *argument, sq_time deadline)
{
    check_request(begin_on_fiber(env, CALL "call->call_before"),
                  &(struct sq_call_options){group, data, size, .on_reply = on_reply});
    env_unchecked.call->call_before(env, group, data, size, on_reply, argument, deadline);
}

static void checked_call_with(struct sq_env *env, const struct sq_call_options *options)
{
    const struct checked call = begin_on_fiber(env, CALL "call->call_with");
    const bool knows_priority = migrate_has_priority(call.node->model);
    check_input(call, options,
                knows_priority ? sizeof(*options) : offsetof(struct sq_call_options, has_priority));
    check_request(call, options);
    require(call,
            !knows_priority || !options->has_priority ||
                (options->priority >= SQ_PRIORITY_SHEDDABLE &&
                 options->priority <= SQ_PRIORITY_CRITICAL_PLUS),
            "'priority' is no enum sq_priority");
    env_unchecked.call->call_with(env, options);
}

static uint32_t checked_group_size(struct sq_env *env, const char *group)
{
    check_text(begin(env, CALL "call->group_size"), group);
    return env_unchecked.call->group_size(env, group);
}

/* --------------------------------------------------------------------------------------- traces */

/* The checkers count up to the indexes of a log, so an index of -1 would never let them end. */
static bool has_valid_indexes(enum sq_see what, uint64_t a, uint64_t b)
{
    const bool has_index = what == SQ_SEE_APPEND || what == SQ_SEE_DURABLE ||
                           what == SQ_SEE_COMMIT || what == SQ_SEE_SNAPSHOT ||
                           what == SQ_SEE_LOADED;
    return !has_index || (a <= INT64_MAX && (what != SQ_SEE_LOADED || b <= INT64_MAX));
}

static void checked_see(struct sq_env *env, enum sq_see what, uint64_t a, uint64_t b, uint64_t c,
                        const char *text)
{
    const struct checked call = begin(env, CALL "trace->see");
    require(call, (unsigned)what < SQ_SEE_COUNT, "'what' is no enum sq_see");
    require(call, has_valid_indexes(what, a, b), "the index of a log is negative");
    check_optional_text(call, text);
    env_unchecked.trace->see(env, what, a, b, c, text);
}

static void checked_role(struct sq_env *env, enum sq_role role)
{
    require(begin(env, CALL "trace->role"), (unsigned)role <= SQ_ROLE_LEADER,
            "'role' is no enum sq_role");
    env_unchecked.trace->role(env, role);
}

static void checked_always(struct sq_env *env, bool holds, const char *name, const char *text)
{
    const struct checked call = begin(env, CALL "trace->always");
    check_optional_text(call, name);
    check_optional_text(call, holds ? NULL : text);
    require(call, holds || (name != NULL && *name != '\0'), "'name' is NULL or empty");
    env_unchecked.trace->always(env, holds, name, text);
}

static void checked_sometimes(struct sq_env *env, const char *name)
{
    check_text(begin(env, CALL "trace->sometimes"), name);
    env_unchecked.trace->sometimes(env, name);
}

__attribute__((format(printf, 2, 3))) static void checked_log(struct sq_env *env,
                                                              const char *format, ...)
{
    const struct checked call = begin(env, CALL "trace->log");
    check_text(call, format);
    if (call.node->world->trace.sinks != NULL) {
        char line[LOG_LINE_BYTES];
        va_list arguments;
        va_start(arguments, format);
        blame(call, call.phrase);
        (void)vsnprintf(line, sizeof(line), format, arguments);
        blame(call, NULL);
        va_end(arguments);
        env_unchecked.trace->log(env, "%s", line);
    }
}

static void checked_refuse(struct sq_env *env)
{
    begin(env, CALL "trace->refuse");
    env_unchecked.trace->refuse(env);
}

static bool checked_detail(struct sq_env *env, const char *text)
{
    check_optional_text(begin(env, CALL "trace->detail"), text);
    return env_unchecked.trace->detail(env, text);
}

static void checked_note(struct sq_env *env, enum sq_note kind, const char *subject,
                         const char *text)
{
    const struct checked call = begin(env, CALL "trace->note");
    require(call, (unsigned)kind < SQ_NOTE_COUNT, "'kind' is no enum sq_note");
    check_optional_text(call, subject);
    check_optional_text(call, text);
    env_unchecked.trace->note(env, kind, subject, text);
}

static void checked_input(struct sq_env *env, enum sq_input kind, const char *path)
{
    const struct checked call = begin(env, CALL "trace->input");
    require(call, (unsigned)kind < SQ_INPUT_COUNT, "'kind' is no enum sq_input");
    check_text(call, path);
    require(call, *path == '/' && strlen(path) < PATH_MAX, "'path' is no absolute path");
    env_unchecked.trace->input(env, kind, path);
}

static void checked_host_error(struct sq_env *env, const char *text)
{
    check_text(begin(env, CALL "trace->host_error"), text);
    env_unchecked.trace->host_error(env, text);
}

static bool checked_buggify(struct sq_env *env, const char *name)
{
    check_optional_text(begin(env, CALL "trace->buggify"), name);
    return env_unchecked.trace->buggify(env, name);
}

/* Without designators, the compiler reports a function of squall.h that lacks its check. */
const struct sq_env checked_env = {
    .clock =
        &(const struct sq_clock_ops){checked_monotonic, checked_realtime, checked_start,
                                     checked_rearm, checked_cancel, checked_sleep, checked_epoch},
    .net = &(const struct sq_net_ops){checked_send},
    .disk = &(const struct sq_disk_ops){checked_open, checked_close, checked_read, checked_write,
                                        checked_sync, checked_truncate, checked_file_size,
                                        checked_remove, checked_rename, checked_exists,
                                        checked_sync_dir, checked_list, checked_write_some},
    .cpu = &(const struct sq_cpu_ops){checked_work, checked_charge, checked_pass},
    .fiber = &(const struct sq_fiber_ops){checked_spawn, checked_self, checked_park, checked_unpark,
                                          checked_post, checked_exit, checked_fail, checked_rest},
    .rand = &(const struct sq_rand_ops){checked_u64, checked_below, checked_fill},
    .mem =
        &(const struct sq_mem_ops){checked_alloc, checked_realloc, checked_free, checked_block_size,
                                   checked_slot, checked_try_alloc, checked_try_realloc},
    .call = &(const struct sq_call_ops){checked_reply, checked_call, checked_call_before,
                                        checked_call_with, checked_group_size, checked_reply_with},
    .trace =
        &(const struct sq_trace_ops){checked_see, checked_role, checked_always, checked_sometimes,
                                     checked_log, checked_refuse, checked_detail, checked_note,
                                     checked_input, checked_host_error, checked_buggify},
};
