/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * CRDT values. The last writer is the one with the latest timestamp. A timestamp comes from the
 * writer's clock, but is always later than that of the write that it replaces. So a node with a
 * slow clock loses against writes that it did not see, but never against those that it did. */
#include "values.h"

#include "../../plant.h"
#include "../../shared/checksum.h"
#include "../../shared/request.h"

#define LEVELS 32 /* levels of a merge of up to 2^32 entries */

static const struct merge_type *type_of(enum values_kind kind)
{
    static const char *const names[] = {
        [VALUES_COUNTER] = "counter",
        [VALUES_GROW_ONLY_SET] = "set",
        [VALUES_SET] = "set",
        [VALUES_LOG] = "log",
        [VALUES_QUEUE] = "queue",
        [VALUES_LAST_WRITER] = "register",
        [VALUES_MULTI_VALUE] = "register",
    };
    return merge_type_find(names[kind]);
}

bool values_allow(enum values_kind kind, const struct sq_kv_request *request, const void *steps)
{
    bool is_allowed = true;
    for (uint32_t i = 0; i < request_step_count(request); i++) {
        is_allowed = is_allowed &&
                     (kind != VALUES_GROW_ONLY_SET || request_step(steps, i).kind != SQ_STEP_TAKE);
    }
    return is_allowed;
}

/* -------------------------------------------------------------------------------------- reading */

/* Caches the last value read, until an entry is added or removed. */
struct note {
    struct merge_buffer value;
    bool is_stale;
};

void values_on_change(struct sq_env *, struct gossip_key *key, const struct gossip_entry *, bool)
{
    struct note *note = key->note;
    if (note != NULL) {
        note->is_stale = true;
    }
}

static struct merge_buffer merge_two(const struct merge_type *type, struct merge_buffer left,
                                     struct merge_buffer right)
{
    const struct merge_bytes nothing = {0};
    struct merge_buffer merged = {.env = left.env};
    (void)merge_lawfully(type, &merged, nothing, merge_buffer_bytes(&left),
                         merge_buffer_bytes(&right));
    merge_buffer_release(&left);
    merge_buffer_release(&right);
    return merged;
}

/* States of about the same size meet, so that many entries do not take the square of their number:
 * level i has the merge of 2^i entries, or nothing. */
static struct merge_buffer merge_entries(const struct merge_type *type, struct sq_env *env,
                                         const struct gossip_entry *entry)
{
    struct merge_buffer levels[LEVELS];
    struct merge_buffer all = {.env = env};
    for (uint32_t i = 0; i < LEVELS; i++) {
        levels[i] = (struct merge_buffer){.env = env};
    }
    for (; entry != NULL; entry = entry->next) {
        struct merge_buffer state = {.env = env};
        uint32_t level = 0;
        merge_buffer_append(&state, entry->data, entry->size);
        for (; levels[level].size > 0; level++) {
            state = merge_two(type, levels[level], state);
            levels[level] = (struct merge_buffer){.env = env};
        }
        levels[level] = state;
    }
    for (uint32_t i = 0; i < LEVELS; i++) {
        if (levels[i].size > 0) {
            all = all.size == 0 ? levels[i] : merge_two(type, all, levels[i]);
        }
    }
    return all;
}

/* The last line is the latest write. */
static void keep_winner(struct merge_buffer *value)
{
    size_t begin = value->size == 0 ? 0 : value->size - 1;
    while (begin > 0 && value->data[begin - 1] != '\n') {
        begin--;
    }
    if (begin > 0) {
        value->size -= begin;
        memmove(value->data, value->data + begin, value->size);
    }
}

static enum sq_status read_value(void *store, uint64_t name, struct object *value)
{
    const struct values *values = store;
    struct sq_env *env = values->env;
    struct gossip_key *key = gossip_find(values->gossip, name);
    struct note *note = key->note;
    if (note == NULL) {
        note = env->mem->alloc(env, sizeof(*note));
        *note = (struct note){.value = {.env = env}, .is_stale = true};
        key->note = note;
    }
    if (note->is_stale) {
        merge_buffer_release(&note->value);
        note->value = merge_entries(type_of(values->kind), env, key->first);
        if (values->kind == VALUES_LAST_WRITER) {
            keep_winner(&note->value);
        }
        note->is_stale = false;
    }
    object_append(env, value, note->value.data, note->value.size);
    return SQ_OK;
}

struct cells values_cells(struct values *values)
{
    return (struct cells){
        .type = type_of(values->kind), .env = values->env, .read = read_value, .store = values};
}

/* -------------------------------------------------------------------------------------- writing */

static void add_entry(struct values *values, uint64_t key, struct merge_bytes line)
{
    gossip_add(values->gossip, key, line.data, (uint32_t)line.size);
}

/* Adds the value's increment to this process's sum. The sum starts as a zero that is unique to the
 * process, so the sums of two processes are never confused. */
static void write_counter(struct values *values, const struct cell *cell)
{
    struct sq_env *env = values->env;
    struct merge_buffer own = {.env = env};
    struct merge_buffer sum = {.env = env};
    const uint64_t self = gossip_actor(values->gossip);
    struct gossip_entry *entry = gossip_find(values->gossip, cell->key)->first;
    while (entry != NULL && entry->dot.actor != self) {
        entry = entry->next;
    }
    if (entry != NULL) {
        merge_buffer_append(&own, entry->data, entry->size);
    } else {
        merge_buffer_append(&own, "0 ", 2);
        merge_buffer_append_number(&own, checksum_mix(self, 0));
        merge_buffer_append(&own, "\n", 1);
    }
    (void)type_of(VALUES_COUNTER)
        ->merge(&sum, cells_bytes(&cell->before), cells_bytes(&cell->value),
                merge_buffer_bytes(&own));
    if (entry != NULL && !PLANTED(env, ADDED_TWICE)) {
        gossip_remove(values->gossip, entry);
    }
    add_entry(values, cell->key, merge_buffer_bytes(&sum));
    merge_buffer_release(&own);
    merge_buffer_release(&sum);
}

/* Removes the next line from `rest`, and returns it. */
static struct merge_bytes next_line(struct merge_bytes *rest)
{
    const char *begin = rest->data;
    const char *end = memchr(begin, '\n', rest->size);
    const struct merge_bytes line = {begin, (size_t)(end + 1 - begin)};
    *rest = (struct merge_bytes){end + 1, rest->size - line.size};
    return line;
}

/* Returns "3.17" for "12 3.17 5" and for "3.17 5". */
static struct merge_bytes name_of(struct merge_bytes line)
{
    const char *begin = line.data;
    const char *end = memchr(begin, ' ', line.size);
    if (memchr(begin, '.', (size_t)(end - begin)) == NULL) {
        begin = end + 1;
        end = memchr(begin, ' ', line.size - (size_t)(begin - (const char *)line.data));
    }
    return (struct merge_bytes){begin, (size_t)(end - begin)};
}

static bool has_name(struct merge_bytes lines, struct merge_bytes name)
{
    bool has = false;
    while (lines.size > 0 && !has) {
        const struct merge_bytes other = name_of(next_line(&lines));
        has = other.size == name.size && memcmp(other.data, name.data, name.size) == 0;
    }
    return has;
}

/* Removes the common first and last lines. */
static void strip(struct merge_bytes *left, struct merge_bytes *right)
{
    const char *one = left->data;
    const char *other = right->data;
    const size_t size = left->size < right->size ? left->size : right->size;
    size_t begin = 0;
    size_t end = 0;
    for (size_t i = 0; i < size && one[i] == other[i]; i++) {
        begin = one[i] == '\n' ? i + 1 : begin;
    }
    for (size_t i = 1; i <= size - begin && one[left->size - i] == other[right->size - i]; i++) {
        const bool is_first = i == left->size - begin || one[left->size - i - 1] == '\n';
        const bool is_other = i == right->size - begin || other[right->size - i - 1] == '\n';
        end = is_first && is_other ? i : end;
    }
    *left = (struct merge_bytes){one + begin, left->size - begin - end};
    *right = (struct merge_bytes){other + begin, right->size - begin - end};
}

static void write_line(struct values *values, struct sq_env *env, uint64_t key,
                       struct merge_bytes line)
{
    if (values->kind != VALUES_LAST_WRITER) {
        add_entry(values, key, line);
        return;
    }
    const char *text = line.data;
    const char *rest = memchr(text, ' ', line.size);
    uint64_t height = 0;
    for (const char *at = text; at < rest; at++) {
        height = height * 10 + (uint64_t)(*at - '0');
    }
    struct merge_buffer timed = {.env = env};
    const uint64_t now = (uint64_t)env->clock->realtime(env);
    merge_buffer_append_number(&timed, now > height ? now : height);
    merge_buffer_append(&timed, rest, line.size - (size_t)(rest - text));
    add_entry(values, key, merge_buffer_bytes(&timed));
    merge_buffer_release(&timed);
}

static void write_lines(struct values *values, const struct cell *cell)
{
    struct merge_bytes before = cells_bytes(&cell->before);
    struct merge_bytes after = cells_bytes(&cell->value);
    struct gossip_entry *entry = gossip_find(values->gossip, cell->key)->first;
    if (before.size > 0 && after.size > 0) {
        strip(&before, &after);
    }
    if (values->kind == VALUES_GROW_ONLY_SET && before.size > 0) {
        return; /* an existing member is unchanged */
    }
    while (entry != NULL) {
        struct gossip_entry *next = entry->next;
        const struct merge_bytes line = {entry->data, entry->size};
        const bool is_loser = values->kind == VALUES_LAST_WRITER && after.size > 0;
        if (is_loser || has_name(before, name_of(line))) {
            gossip_remove(values->gossip, entry);
        }
        entry = next;
    }
    while (after.size > 0) {
        write_line(values, values->env, cell->key, next_line(&after));
    }
}

void values_write(struct values *values, const struct cells *cells)
{
    for (uint32_t i = 0; i < cells->count; i++) {
        const struct cell *cell = &cells->items[i];
        if (cell->is_changed && values->kind == VALUES_COUNTER) {
            write_counter(values, cell);
        } else if (cell->is_changed) {
            write_lines(values, cell);
        }
    }
}
