/* SPDX-License-Identifier: MIT
 *
 * Tree: values keyed by path, each merged by its own type. A nested tree is a longer path.
 *
 *     company/about/ceo register
 *         3 7.12 88417
 *     company/visits counter
 *         17 881237
 *
 * Each path is followed by the value's state, indented with a tab. A value with an empty state is
 * omitted. A value that got a different type on each side is kept with both types, which is a
 * conflict. The next write replaces both. */
#include "../../plant.h"
#include "types.h"

struct entry {
    struct merge_bytes path; /* data NULL: there is none */
    struct merge_bytes type;
    struct merge_bytes state; /* behind its tabs */
    struct merge_bytes lines; /* all of its lines */
};

struct merger {
    struct merge_buffer *out;
    struct merge_buffer states[SIDE_COUNT]; /* without tabs */
    struct merge_buffer merged;
    uint64_t conflicts;
    struct merge_bytes last_path; /* the last path written, and a bit for each side that had it */
    uint32_t last_sides;
};

static int compare(struct merge_bytes left, struct merge_bytes right)
{
    const size_t size = left.size < right.size ? left.size : right.size;
    const int order = size == 0 ? 0 : memcmp(left.data, right.data, size);
    return order != 0 ? order : left.size < right.size ? -1 : left.size > right.size;
}

static int compare_entries(const struct entry *left, const struct entry *right)
{
    const int order = compare(left->path, right->path);
    return order != 0 ? order : compare(left->type, right->type);
}

/* Moves the next entry from `rest` to *entry. Returns false if it is malformed. */
static bool next_entry(struct merge_bytes *rest, struct entry *entry)
{
    const struct entry last = *entry;
    *entry = (struct entry){0};
    if (rest->size == 0) {
        return true;
    }
    const char *begin = rest->data;
    const char *end = begin + rest->size;
    const char *feed = memchr(begin, '\n', rest->size);
    const char *space = feed == NULL ? NULL : memchr(begin, ' ', (size_t)(feed - begin));
    if (space == NULL) {
        return false;
    }
    const char *state = feed + 1;
    while (feed != NULL && feed + 1 < end && feed[1] == '\t') {
        feed = memchr(feed + 1, '\n', (size_t)(end - feed - 1));
    }
    if (feed == NULL || feed + 1 == state) {
        return false;
    }
    entry->path = (struct merge_bytes){begin, (size_t)(space - begin)};
    entry->type = (struct merge_bytes){space + 1, (size_t)(state - 1 - (space + 1))};
    entry->state = (struct merge_bytes){state, (size_t)(feed + 1 - state)};
    entry->lines = (struct merge_bytes){begin, (size_t)(feed + 1 - begin)};
    *rest = (struct merge_bytes){feed + 1, (size_t)(end - feed - 1)};
    return last.path.data == NULL || compare_entries(&last, entry) < 0;
}

/* Returns NULL if the type is unknown or cannot be inside a tree. */
static const struct merge_type *find_type(struct merge_bytes name)
{
    const struct merge_type *type;
    for (uint32_t i = 0; (type = merge_type_at(i)) != NULL; i++) {
        if (compare(name, (struct merge_bytes){type->name, strlen(type->name)}) == 0) {
            return type == &merge_tree ? NULL : type;
        }
    }
    return NULL;
}

/* Appends the state without its tabs, or with them. */
static void shift(struct merge_buffer *out, struct merge_bytes state, bool is_inwards)
{
    const char *at = state.data;
    const char *end = state.size == 0 ? at : at + state.size;
    while (at != end) {
        const char *next = (const char *)memchr(at, '\n', (size_t)(end - at)) + 1;
        merge_buffer_append(out, "\t", is_inwards);
        at += !is_inwards;
        merge_buffer_append(out, at, (size_t)(next - at));
        at = next;
    }
}

static void write_entry(struct merge_buffer *out, struct merge_bytes path, const char *type,
                        struct merge_bytes state)
{
    if (state.size > 0) {
        merge_buffer_append(out, path.data, path.size);
        merge_buffer_append(out, " ", 1);
        merge_buffer_append(out, type, strlen(type));
        merge_buffer_append(out, "\n", 1);
        shift(out, state, true);
    }
}

/* The three entries have the same path and type, or are absent. */
static bool merge_entries(struct merger *merger, const struct entry *entries,
                          const struct entry *any)
{
    const struct merge_type *type = find_type(any->type);
    const struct merge_bytes states[SIDE_COUNT] = {
        entries[SIDE_OLD].lines, entries[SIDE_LEFT].lines, entries[SIDE_RIGHT].lines};
    if (type == NULL) {
        return false;
    }
    if (merge_is_settled(merger->out, states) ||
        (PLANTED(merger->out->env, REMOVAL_WINS) && states[SIDE_OLD].size > 0 &&
         (states[SIDE_LEFT].size == 0 || states[SIDE_RIGHT].size == 0))) {
        return true;
    }
    struct merge_bytes inner[SIDE_COUNT];
    for (uint32_t side = 0; side < SIDE_COUNT; side++) {
        merger->states[side].size = 0;
        shift(&merger->states[side], entries[side].state, false);
        inner[side] = merge_buffer_bytes(&merger->states[side]);
    }
    merger->merged.size = 0;
    if (type->merge(&merger->merged, inner[SIDE_OLD], inner[SIDE_LEFT], inner[SIDE_RIGHT]) ==
        MERGE_MALFORMED) {
        return false;
    }
    write_entry(merger->out, any->path, type->name, merge_buffer_bytes(&merger->merged));
    return true;
}

/* Counts a path that has one type on the left and another one on the right. */
static void compare_types(struct merger *merger, const struct entry *entries,
                          const struct entry *any)
{
    const uint32_t sides = (uint32_t)(entries[SIDE_LEFT].path.data != NULL) |
                           (uint32_t)(entries[SIDE_RIGHT].path.data != NULL) << 1;
    merger->conflicts += merger->last_path.data != NULL && (sides & merger->last_sides) == 0 &&
                         compare(merger->last_path, any->path) == 0;
    merger->last_path = any->path;
    merger->last_sides = sides;
}

static bool merge_all(struct merger *merger, const struct merge_bytes *states)
{
    struct merge_bytes rest[SIDE_COUNT] = {states[0], states[1], states[2]};
    struct entry next[SIDE_COUNT] = {0};
    for (uint32_t side = 0; side < SIDE_COUNT; side++) {
        if (!next_entry(&rest[side], &next[side])) {
            return false;
        }
    }
    for (;;) {
        struct entry least = {0};
        struct entry same[SIDE_COUNT] = {0};
        for (uint32_t side = 0; side < SIDE_COUNT; side++) {
            if (next[side].path.data != NULL &&
                (least.path.data == NULL || compare_entries(&next[side], &least) < 0)) {
                least = next[side];
            }
        }
        if (least.path.data == NULL) {
            return true;
        }
        for (uint32_t side = 0; side < SIDE_COUNT; side++) {
            if (next[side].path.data != NULL && compare_entries(&next[side], &least) == 0) {
                same[side] = next[side];
                if (!next_entry(&rest[side], &next[side])) {
                    return false;
                }
            }
        }
        const size_t size = merger->out->size;
        if (!merge_entries(merger, same, &least)) {
            return false;
        }
        if (merger->out->size > size) {
            compare_types(merger, same, &least);
        }
    }
}

static enum merge_outcome merge(struct merge_buffer *out, struct merge_bytes old,
                                struct merge_bytes left, struct merge_bytes right)
{
    const struct merge_bytes states[SIDE_COUNT] = {old, left, right};
    const size_t begin = out->size;
    struct merger merger = {.out = out, .merged = {.env = out->env}};
    if (merge_is_settled(out, states)) {
        return MERGE_SAME;
    }
    for (uint32_t side = 0; side < SIDE_COUNT; side++) {
        merger.states[side].env = out->env;
    }
    const bool is_good = merge_all(&merger, states);
    const uint64_t conflicts = merger.conflicts + merger.merged.conflicts;
    for (uint32_t side = 0; side < SIDE_COUNT; side++) {
        merge_buffer_release(&merger.states[side]);
    }
    merge_buffer_release(&merger.merged);
    if (!is_good) {
        out->size = begin;
        return MERGE_MALFORMED;
    }
    out->conflicts += conflicts;
    return conflicts > 0 ? MERGE_CONFLICT : merge_judge(out, begin, states);
}

/* ---------------------------------------------------------------------------------------- steps */

/* The type that a new value gets by its first step. */
static const struct merge_type *type_for(uint32_t step)
{
    static const struct merge_type *const usual[] = {&merge_register, &merge_counter, &merge_queue,
                                                     &merge_set};
    for (uint32_t i = 0; i < sizeof(usual) / sizeof(usual[0]); i++) {
        if (step < 32 && (usual[i]->steps & MERGE_STEP(step)) != 0) {
            return usual[i];
        }
    }
    return NULL;
}

static bool is_path(struct merge_bytes path)
{
    return path.size > 0 && memchr(path.data, ' ', path.size) == NULL &&
           memchr(path.data, '\n', path.size) == NULL && *(const char *)path.data != '\t';
}

/* Finds the entry of the path that has the step. SQ_E_NOT_SUPPORTED: there are only others. */
static enum sq_status find_entry(struct merge_bytes state, struct merge_bytes path, uint32_t step,
                                 struct entry *found)
{
    struct entry entry = {0};
    enum sq_status status = SQ_OK;
    *found = (struct entry){0};
    do {
        if (!next_entry(&state, &entry)) {
            return SQ_E_MALFORMED;
        }
        if (entry.path.data != NULL && found->path.data == NULL && compare(entry.path, path) == 0) {
            const struct merge_type *type = find_type(entry.type);
            const bool has_step =
                type != NULL && step < 32 && (type->steps & MERGE_STEP(step)) != 0;
            *found = has_step ? entry : *found;
            status = has_step ? SQ_OK : SQ_E_NOT_SUPPORTED;
        }
    } while (entry.path.data != NULL);
    return status;
}

/* Writes the tree with a new state of one value. A write replaces values of other types, too. */
static void replace(struct merge_buffer *out, struct merge_bytes tree, const struct entry *changed,
                    bool is_write)
{
    struct entry entry = {0};
    bool is_written = false;
    const char *type = changed->type.data;
    do {
        (void)next_entry(&tree, &entry);
        const bool is_last = entry.path.data == NULL;
        const int order = is_last ? 1 : compare_entries(&entry, changed);
        if (order >= 0 && !is_written) {
            write_entry(out, changed->path, type, changed->state);
            is_written = true;
        }
        if (!is_last && order != 0 && !(is_write && compare(entry.path, changed->path) == 0)) {
            merge_buffer_append(out, entry.lines.data, entry.lines.size);
        }
    } while (entry.path.data != NULL);
}

static enum sq_status apply(struct merge_buffer *out, struct merge_buffer *answer,
                            struct merge_bytes state, const struct merge_update *update)
{
    const uint32_t step = update->step.kind;
    struct merge_digits digits;
    const struct merge_bytes path =
        update->path.data != NULL ? update->path : merge_print(&digits, update->step.key);
    struct entry found;
    enum sq_status status = is_path(path) ? find_entry(state, path, step, &found) : SQ_E_MALFORMED;
    if (status == SQ_E_NOT_SUPPORTED && step == SQ_STEP_WRITE) {
        status = SQ_OK;
    }
    if (status != SQ_OK) {
        return status;
    }
    const struct merge_type *type = found.path.data != NULL ? find_type(found.type)
                                    : update->type != NULL  ? update->type
                                                            : type_for(step);
    if (type == NULL || type == &merge_tree) {
        return SQ_E_NOT_SUPPORTED;
    }
    struct merge_buffer before = {.env = out->env};
    struct merge_buffer after = {.env = out->env};
    shift(&before, found.state, false);
    status = type->apply(&after, answer, merge_buffer_bytes(&before), update);
    const bool only_looks = step == SQ_STEP_READ || step == SQ_STEP_LIST;
    if (status == SQ_OK && !only_looks) {
        const struct entry changed = {.path = path,
                                      .type = {type->name, strlen(type->name)},
                                      .state = merge_buffer_bytes(&after)};
        replace(out, state, &changed, step == SQ_STEP_WRITE);
    }
    merge_buffer_release(&before);
    merge_buffer_release(&after);
    return status;
}

const struct merge_type merge_tree = {
    .name = "tree",
    .description = "each value is merged by its own type",
    .steps = MERGE_STEP(SQ_STEP_READ) | MERGE_STEP(SQ_STEP_WRITE) | MERGE_STEP(SQ_STEP_COMPARE) |
             MERGE_STEP(SQ_STEP_ADD) | MERGE_STEP(SQ_STEP_APPEND) | MERGE_STEP(SQ_STEP_LIST) |
             MERGE_STEP(SQ_STEP_TAKE) | MERGE_STEP(SQ_STEP_INCLUDE),
    .keys = 10,
    .is_order_free = true,
    .merge = merge,
    .apply = apply,
};
