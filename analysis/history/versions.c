/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Infers versions in four passes over the steps. The first numbers the writes. The second finds
 * each key's longest list read, its trunk. The third compares every other list with the trunk, by
 * one memory comparison if it is a prefix, and inspects the elements of the trunk and of the
 * diverging lists. The fourth follows each transaction through its steps.
 *
 * Versions on which lists disagree get no order, so no cycle depends on them. */
#include "analysis/history/versions.h"

#include "sim/base/hash.h"

#include <inttypes.h>
#include <string.h>

/* The accesses of one transaction to a key so far. */
struct touch {
    uint32_t operation; /* whose it is, plus 1 */
    uint32_t external;  /* the version that it read before it wrote */
    uint32_t written;   /* version that it wrote last */
    uint32_t read;      /* its last step that read */
    uint32_t longest;   /* its step that read the longest list */
    uint32_t since;     /* its writes since that one */
};

struct follower {
    struct versions *versions;
    struct touch *touches; /* by key */
    uint32_t operation;
};

static const struct op_history_step *step_of(const struct versions *versions, uint32_t step)
{
    return vec_at(&versions->op_history->steps, step);
}

static bool is_write(const struct op_history_step *step)
{
    return step->kind == SQ_STEP_APPEND || step->kind == SQ_STEP_WRITE;
}

static bool has_failed(const struct versions *versions, const struct version *version)
{
    return version->writer != VERSIONS_NONE &&
           op_history_at(versions->op_history, version->writer)->outcome == SQ_OUTCOME_FAIL;
}

/* ------------------------------------------------------------------------------------- in words */

static void print_key(struct text *text, const struct versions *versions, uint32_t key)
{
    text_add(text, "key ");
    op_history_print_value(text, versions->op_history,
                           *(int64_t *)vec_at(&versions->op_history->keys, key));
}

void versions_print_operation(struct text *text, const struct versions *versions,
                              uint32_t operation)
{
    text_printf(text, "#%" PRIu64, op_history_at(versions->op_history, operation)->id);
}

void versions_print_write(struct text *text, const struct versions *versions, uint32_t version)
{
    const struct version *written = &versions->items[version];
    text_add(text, versions->op_history->has_elements                ? "added "
                   : versions_is_list(&versions->keys[written->key]) ? "appended "
                                                                     : "wrote ");
    op_history_print_value(text, versions->op_history, written->value);
    text_add(text, " to ");
    print_key(text, versions, written->key);
}

/* "#7 saw that #3 appended 5 to key x" */
static void print_sight(struct text *text, const struct versions *versions, uint32_t operation,
                        uint32_t version)
{
    versions_print_operation(text, versions, operation);
    text_add(text, " saw that ");
    versions_print_operation(text, versions, versions->items[version].writer);
    text_add(text, " ");
    versions_print_write(text, versions, version);
}

/* ---------------------------------------------------------------------------- what was written */

static uint32_t *slot_of(const struct versions *versions, uint32_t key, int64_t value)
{
    uint32_t at = (uint32_t)hash_mix((uint64_t)value, key) & versions->slot_mask;
    while (versions->slots[at] != VERSIONS_NONE) {
        const struct version *version = &versions->items[versions->slots[at]];
        if (version->value == value && version->key == key) {
            break;
        }
        at = (at + 1) & versions->slot_mask;
    }
    return &versions->slots[at];
}

static uint32_t add_version(struct versions *versions, uint32_t key, int64_t value, uint32_t writer)
{
    const uint32_t index = versions->count++;
    versions->items[index] = (struct version){
        .value = value,
        .key = key,
        .writer = writer,
        .before = VERSIONS_NONE,
        .next = VERSIONS_NONE,
        .updater = VERSIONS_NONE,
        .is_final = true,
    };
    uint32_t *slot = slot_of(versions, key, value);
    if (*slot == VERSIONS_NONE) {
        *slot = index;
        return index;
    }
    versions->keys[key].is_unclear = true;
    if (versions->unclear.length == 0) {
        versions_print_operation(&versions->unclear, versions, writer);
        text_add(&versions->unclear, " ");
        versions_print_write(&versions->unclear, versions, index);
        text_add(&versions->unclear,
                 ", which already had that value, so its versions cannot be distinguished");
    }
    return index;
}

static void number_steps(struct versions *versions, uint32_t index)
{
    const struct op_history_operation *operation = op_history_at(versions->op_history, index);
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const uint32_t at = operation->first_step + i;
        const struct op_history_step *step = step_of(versions, at);
        struct version_key *key = &versions->keys[step->key];
        key->kinds |= UINT32_C(1) << step->kind;
        versions->of_step[at] = VERSIONS_NONE;
        if (!is_write(step)) {
            continue;
        }
        const uint32_t made = add_version(versions, step->key, step->value, index);
        if (versions->items[key->last].writer == index) {
            versions->items[key->last].is_final = false;
            versions->items[made].before = key->last;
        }
        key->last = made;
        versions->of_step[at] = made;
    }
}

static void find_unclear_kinds(struct versions *versions)
{
    const uint32_t list = 1 << SQ_STEP_APPEND | 1 << SQ_STEP_LIST;
    const uint32_t of_register = 1 << SQ_STEP_WRITE | 1 << SQ_STEP_READ;
    for (uint32_t i = 0; i < versions->op_history->keys.count; i++) {
        struct version_key *key = &versions->keys[i];
        if ((key->kinds & ~list) == 0 || (key->kinds & ~of_register) == 0) {
            continue;
        }
        key->is_unclear = true;
        if (versions->unclear.length == 0) {
            print_key(&versions->unclear, versions, i);
            text_add(
                &versions->unclear,
                " mixes list operations (append, list) with register operations (write, read)");
        }
    }
}

static void number_versions(struct versions *versions)
{
    const struct op_history *op_history = versions->op_history;
    uint32_t count = op_history->keys.count;
    for (uint32_t i = 0; i < op_history->steps.count; i++) {
        count += is_write(step_of(versions, i)) ? 1 : 0;
    }
    uint32_t slots = 4;
    while (slots / 2 < count) {
        slots *= 2;
    }
    versions->slot_mask = slots - 1;
    versions->slots = arena_alloc_raw(versions->arena, (size_t)slots * sizeof(*versions->slots));
    memset(versions->slots, 0xFF, (size_t)slots * sizeof(*versions->slots));
    versions->items = arena_alloc_raw(versions->arena, (size_t)count * sizeof(*versions->items));
    for (uint32_t i = 0; i < op_history->keys.count; i++) {
        versions->keys[i] = (struct version_key){
            .last = i, .trunk = VERSIONS_NONE, .reader = VERSIONS_NONE, .end = i};
        add_version(versions, i, OP_HISTORY_NIL, VERSIONS_NONE);
    }
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        number_steps(versions, i);
    }
    find_unclear_kinds(versions);
    for (uint32_t i = 0; i < op_history->initials.count; i++) {
        const struct op_history_initial *initial = vec_at(&op_history->initials, i);
        versions->keys[initial->key].is_unclear = true;
        if (versions->unclear.length == 0) {
            print_key(&versions->unclear, versions, initial->key);
            text_add(&versions->unclear, " has an initial value");
        }
    }
}

/* --------------------------------------------------------------------------------------- lists */

/* Does the step say what its key was like? Of a list: all of it? */
static bool is_telling(const struct versions *versions, const struct op_history_step *step)
{
    if (step->count == OP_HISTORY_UNKNOWN || versions->keys[step->key].is_unclear) {
        return false;
    }
    return step->kind == SQ_STEP_READ ||
           (step->kind == SQ_STEP_LIST && step->value <= 0 &&
            (step->other <= 0 || step->count < (uint64_t)step->other));
}

/* Records that a step shows this value. Returns its version, or NONE if it was never written. */
static uint32_t see(struct versions *versions, uint32_t operation, uint32_t at, int64_t value)
{
    const struct op_history_step *step = step_of(versions, at);
    const uint32_t found = *slot_of(versions, step->key, value);
    if (found == VERSIONS_NONE || versions->items[found].writer == VERSIONS_NONE) {
        struct text *text =
            anomalies_add(versions->anomalies, ANOMALY_THIN_AIR, operation, operation);
        if (text != NULL) {
            versions_print_operation(text, versions, operation);
            text_add(text, " read ");
            op_history_print_value(text, versions->op_history, value);
            text_add(text, " in ");
            print_key(text, versions, step->key);
            text_add(text, ", which was never written");
        }
        return VERSIONS_NONE;
    }
    struct version *version = &versions->items[found];
    if (has_failed(versions, version)) {
        struct text *text =
            anomalies_add(versions->anomalies, ANOMALY_G1A, version->writer, operation);
        if (text != NULL) {
            print_sight(text, versions, operation, found);
            text_add(text, ", but that transaction aborted");
        }
    }
    return found;
}

/* Looks at every element. Returns how many there are before the first that is there twice. */
static uint32_t see_list(struct versions *versions, uint32_t operation, uint32_t at)
{
    const struct op_history_step *step = step_of(versions, at);
    const int64_t *values = op_history_results(versions->op_history, step);
    uint32_t clean = step->count;
    for (uint32_t i = 0; i < step->count; i++) {
        const uint32_t found = see(versions, operation, at, values[i]);
        if (found == VERSIONS_NONE) {
            continue;
        }
        struct version *version = &versions->items[found];
        if (version->seen == at + 1) {
            clean = i < clean ? i : clean;
            struct text *text =
                anomalies_add(versions->anomalies, ANOMALY_DUPLICATE, version->writer, operation);
            if (text != NULL) {
                print_sight(text, versions, operation, found);
                text_add(text, " twice");
            }
        }
        version->seen = at + 1;
        if (at == versions->keys[step->key].trunk && version->position == 0) {
            version->position = i + 1;
        }
    }
    return clean;
}

/* How many elements do both lists begin with? */
static uint32_t common_count(const struct op_history *op_history,
                             const struct op_history_step *left,
                             const struct op_history_step *right)
{
    const int64_t *a = op_history_results(op_history, left);
    const int64_t *b = op_history_results(op_history, right);
    const uint32_t count = left->count < right->count ? left->count : right->count;
    if (count == 0 || memcmp(a, b, count * sizeof(*a)) == 0) {
        return count;
    }
    uint32_t same = 0;
    while (a[same] == b[same]) {
        same++;
    }
    return same;
}

static void find_trunk(struct versions *versions, uint32_t operation, uint32_t at)
{
    const struct op_history_step *step = step_of(versions, at);
    struct version_key *key = &versions->keys[step->key];
    if (key->trunk == VERSIONS_NONE || step_of(versions, key->trunk)->count < step->count) {
        key->trunk = at;
        key->reader = operation;
        key->certain = step->count;
    }
}

static void compare_with_trunk(struct versions *versions, uint32_t operation, uint32_t at)
{
    const struct op_history_step *step = step_of(versions, at);
    struct version_key *key = &versions->keys[step->key];
    const uint32_t common = common_count(versions->op_history, step_of(versions, key->trunk), step);
    if (common == step->count) {
        return;
    }
    key->certain = common < key->certain ? common : key->certain;
    see_list(versions, operation, at);
    struct text *text =
        anomalies_add(versions->anomalies, ANOMALY_INCOMPATIBLE, key->reader, operation);
    if (text == NULL) {
        return;
    }
    text_add(text, "of ");
    print_key(text, versions, step->key);
    for (uint32_t i = 0; i < 2; i++) {
        const struct op_history_step *shown = i == 0 ? step_of(versions, key->trunk) : step;
        text_add(text, i == 0 ? " " : ", but ");
        versions_print_operation(text, versions, i == 0 ? key->reader : operation);
        text_add(text, " read ");
        op_history_print_value(text, versions->op_history,
                               op_history_results(versions->op_history, shown)[common]);
    }
    text_printf(text, " after the first %u elements", common);
}

/* Calls for every step that tells of a list, in a transaction that took place. */
static void for_lists(struct versions *versions,
                      void (*visit)(struct versions *versions, uint32_t operation, uint32_t step))
{
    for (uint32_t i = 0; i < versions->op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(versions->op_history, i);
        for (uint32_t j = 0; operation->outcome == SQ_OUTCOME_OK && j < operation->step_count;
             j++) {
            const struct op_history_step *step = step_of(versions, operation->first_step + j);
            if (step->kind == SQ_STEP_LIST && is_telling(versions, step)) {
                visit(versions, i, operation->first_step + j);
            }
        }
    }
}

/* The appends of one transaction to a list must all appear, in the order it issued them. No cycle
 * reveals a breach, because a transaction has no edge to itself. */
static void check_append_order(struct versions *versions, const struct version_key *key,
                               uint32_t found)
{
    const struct version *version = &versions->items[found];
    if (version->before == VERSIONS_NONE || versions->items[version->before].is_placed) {
        return;
    }
    struct text *text =
        anomalies_add(versions->anomalies, ANOMALY_INCOMPATIBLE, version->writer, key->reader);
    if (text != NULL) {
        print_sight(text, versions, key->reader, found);
        text_add(text, ", but that transaction's earlier append of ");
        op_history_print_value(text, versions->op_history, versions->items[version->before].value);
        text_add(text, " does not precede it");
    }
}

/* Links what is certain of a trunk; what failed is left out, as it was never there. */
static void link_trunk(struct versions *versions, struct version_key *key)
{
    const int64_t *values = op_history_results(versions->op_history, step_of(versions, key->trunk));
    uint32_t aborted = VERSIONS_NONE;
    for (uint32_t i = 0; i < key->certain; i++) {
        const uint32_t found = *slot_of(versions, versions->items[key->end].key, values[i]);
        if (found == VERSIONS_NONE || versions->items[found].writer == VERSIONS_NONE) {
            continue;
        }
        struct version *version = &versions->items[found];
        if (has_failed(versions, version)) {
            aborted = found;
            continue;
        }
        const bool is_ok =
            op_history_at(versions->op_history, version->writer)->outcome == SQ_OUTCOME_OK;
        struct text *text = aborted != VERSIONS_NONE && is_ok
                                ? anomalies_add(versions->anomalies, ANOMALY_DIRTY_UPDATE,
                                                versions->items[aborted].writer, version->writer)
                                : NULL;
        if (text != NULL) {
            versions_print_operation(text, versions, version->writer);
            text_add(text, " ");
            versions_print_write(text, versions, found);
            text_add(text, " after an append by ");
            versions_print_operation(text, versions, versions->items[aborted].writer);
            text_add(text, ", which aborted");
        }
        aborted = is_ok ? VERSIONS_NONE : aborted;
        check_append_order(versions, key, found);
        versions->items[key->end].next = found;
        version->is_placed = true;
        key->end = found;
    }
}

static void order_lists(struct versions *versions)
{
    for_lists(versions, find_trunk);
    for_lists(versions, compare_with_trunk);
    for (uint32_t i = 0; i < versions->op_history->keys.count; i++) {
        struct version_key *key = &versions->keys[i];
        if (key->trunk != VERSIONS_NONE) {
            const uint32_t clean = see_list(versions, key->reader, key->trunk);
            key->certain = clean < key->certain ? clean : key->certain;
            link_trunk(versions, key);
        }
    }
}

/* -------------------------------------------------------------------- a transaction by itself */

/* Does the step show what its transaction has read and written before? */
static bool is_consistent(const struct versions *versions, const struct touch *touch,
                          const struct op_history_step *step)
{
    const struct op_history *op_history = versions->op_history;
    const int64_t *values = op_history_results(op_history, step);
    const struct op_history_step *earlier =
        touch->read == VERSIONS_NONE ? NULL : step_of(versions, touch->read);
    if (step->kind == SQ_STEP_READ) {
        const int64_t value = step->count == 0 ? OP_HISTORY_NIL : values[0];
        if (touch->since > 0) {
            return value == versions->items[touch->written].value;
        }
        return earlier == NULL ||
               value == (earlier->count == 0 ? OP_HISTORY_NIL
                                             : *op_history_results(op_history, earlier));
    }
    if (touch->since > step->count ||
        (earlier != NULL && (earlier->count != step->count - touch->since ||
                             common_count(op_history, earlier, step) != earlier->count))) {
        return false;
    }
    uint32_t own = touch->written;
    for (uint32_t i = 0; i < touch->since; i++) {
        if (values[step->count - 1 - i] != versions->items[own].value) {
            return false;
        }
        own = versions->items[own].before;
    }
    return true;
}

static void add_internal(struct versions *versions, uint32_t operation,
                         const struct op_history_step *step)
{
    struct text *text = anomalies_add(versions->anomalies, ANOMALY_INTERNAL, operation, operation);
    if (text != NULL) {
        text_add(text, "in ");
        versions_print_operation(text, versions, operation);
        text_add(text, ", ");
        op_history_print_step(text, versions->op_history, step);
        text_add(text, " contradicts that transaction's earlier steps");
    }
}

/* Returns the newest version that the step shows, or NONE if it was never written. */
static uint32_t version_shown(struct versions *versions, uint32_t operation, uint32_t at)
{
    const struct op_history_step *step = step_of(versions, at);
    if (step->count == 0) {
        return step->key;
    }
    const int64_t *values = op_history_results(versions->op_history, step);
    if (step->kind == SQ_STEP_LIST) {
        const uint32_t found = *slot_of(versions, step->key, values[step->count - 1]);
        return found == step->key ? VERSIONS_NONE : found;
    }
    if (values[0] == OP_HISTORY_NIL || values[0] == 0) {
        return step->key; /* 0 is no value, as in squall.h */
    }
    const uint32_t found = see(versions, operation, at, values[0]);
    if (found != VERSIONS_NONE) {
        versions->items[found].seen = at + 1;
    }
    return found;
}

static void add_future_read(struct versions *versions, uint32_t version)
{
    const uint32_t writer = versions->items[version].writer;
    struct text *text = anomalies_add(versions->anomalies, ANOMALY_FUTURE, writer, writer);
    if (text != NULL) {
        print_sight(text, versions, writer, version);
        text_add(text, " before that write happened");
    }
}

/* Did the transaction read this append before it issued it? is_foreign covers the last element of
 * a list. A list that is no prefix of the trunk is an incompatible order at the same levels. */
static bool was_read_early(const struct versions *versions, const struct touch *touch,
                           const struct version *version)
{
    if (touch->longest == VERSIONS_NONE || version->position == 0) {
        return false;
    }
    const struct op_history_step *read = step_of(versions, touch->longest);
    return version->position < read->count &&
           op_history_results(versions->op_history, read)[version->position - 1] == version->value;
}

/* Does the version give its reader a dependency on another transaction? Records its anomalies. */
static bool is_foreign(const struct follower *follower, const struct touch *touch, uint32_t shown)
{
    struct versions *versions = follower->versions;
    const struct version *version = &versions->items[shown];
    if (version->writer == follower->operation) {
        if (touch->written == VERSIONS_NONE || touch->written < shown) {
            add_future_read(versions, shown);
        }
        return false;
    }
    if (has_failed(versions, version)) {
        return false;
    }
    if (!version->is_final) {
        struct text *text =
            anomalies_add(versions->anomalies, ANOMALY_G1B, version->writer, follower->operation);
        if (text != NULL) {
            print_sight(text, versions, follower->operation, shown);
            text_add(text, ", but not that transaction's next write to the key");
        }
    }
    return version->is_final;
}

static void follow_read(const struct follower *follower, struct touch *touch, uint32_t at)
{
    struct versions *versions = follower->versions;
    const struct op_history_step *step = step_of(versions, at);
    versions->compared++;
    const uint32_t shown = version_shown(versions, follower->operation, at);
    if (!is_consistent(versions, touch, step)) {
        add_internal(versions, follower->operation, step);
    }
    if (touch->longest == VERSIONS_NONE || step_of(versions, touch->longest)->count < step->count) {
        touch->longest = at;
    }
    touch->read = at;
    touch->since = 0;
    if (shown == VERSIONS_NONE || !is_foreign(follower, touch, shown)) {
        return;
    }
    versions->of_step[at] = shown;
    if (touch->written == VERSIONS_NONE && touch->external == VERSIONS_NONE) {
        touch->external = shown;
    }
}

static void follow_write(const struct follower *follower, struct touch *touch, uint32_t at)
{
    struct versions *versions = follower->versions;
    const uint32_t written = versions->of_step[at];
    const bool is_first = touch->written == VERSIONS_NONE;
    if (was_read_early(versions, touch, &versions->items[written])) {
        add_future_read(versions, written);
    }
    touch->written = written;
    touch->since++;
    if (!is_first || touch->external == VERSIONS_NONE) {
        return;
    }
    struct version *read = &versions->items[touch->external];
    if (read->updater == VERSIONS_NONE) {
        read->updater = follower->operation;
        /* A write after a read is the next version. Lists record their own order. */
        if (!versions_is_list(&versions->keys[read->key]) && read->writer != VERSIONS_NONE) {
            read->next = written;
        }
        return;
    }
    struct text *text =
        anomalies_add(versions->anomalies, ANOMALY_LOST_UPDATE, read->updater, follower->operation);
    if (text != NULL) {
        versions_print_operation(text, versions, read->updater);
        text_add(text, " and ");
        versions_print_operation(text, versions, follower->operation);
        text_add(text, " both read ");
        op_history_print_value(text, versions->op_history, read->value);
        text_add(text, " as the latest version of ");
        print_key(text, versions, read->key);
        text_add(text, ", and both then wrote that key");
    }
}

static void follow_operation(const struct follower *follower)
{
    struct versions *versions = follower->versions;
    const struct op_history_operation *operation =
        op_history_at(versions->op_history, follower->operation);
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const uint32_t at = operation->first_step + i;
        const struct op_history_step *step = step_of(versions, at);
        struct touch *touch = &follower->touches[step->key];
        if (touch->operation != follower->operation + 1) {
            *touch = (struct touch){.operation = follower->operation + 1,
                                    .external = VERSIONS_NONE,
                                    .written = VERSIONS_NONE,
                                    .read = VERSIONS_NONE,
                                    .longest = VERSIONS_NONE};
        }
        if (versions->keys[step->key].is_unclear) {
            continue;
        }
        if (is_write(step)) {
            follow_write(follower, touch, at);
        } else if (is_telling(versions, step)) {
            follow_read(follower, touch, at);
        }
    }
}

/* --------------------------------------------------------------------------------------- whole */

static void find_what_happened(struct versions *versions)
{
    for (uint32_t i = 0; i < versions->count; i++) {
        const struct version *version = &versions->items[i];
        if (version->seen != 0 && version->writer != VERSIONS_NONE &&
            !has_failed(versions, version)) {
            versions->has_happened[version->writer] = true;
        }
    }
    for (uint32_t i = 0; i < versions->count; i++) {
        const struct version *version = &versions->items[i];
        versions->keys[version->key].open += versions_is_open(versions, version) ? 1 : 0;
    }
}

void versions_init(struct versions *versions, const struct op_history *op_history,
                   struct arena *arena, struct anomalies *anomalies)
{
    const uint32_t keys = op_history->keys.count;
    const uint32_t operations = op_history->operations.count;
    *versions = (struct versions){
        .op_history = op_history,
        .anomalies = anomalies,
        .arena = arena,
        .keys = arena_alloc_raw(arena, keys * sizeof(struct version_key)),
        .of_step = arena_alloc_raw(arena, op_history->steps.count * sizeof(uint32_t)),
        .has_happened = arena_alloc_array(arena, operations, sizeof(bool)),
    };
    text_init(&versions->unclear);
    number_versions(versions);
    order_lists(versions);
    struct follower follower = {
        .versions = versions,
        .touches = arena_alloc_array(arena, keys, sizeof(struct touch)),
    };
    for (uint32_t i = 0; i < operations; i++) {
        follower.operation = i;
        if (op_history_at(op_history, i)->outcome == SQ_OUTCOME_OK) {
            versions->has_happened[i] = true;
            follow_operation(&follower);
        }
    }
    find_what_happened(versions);
}

void versions_release(struct versions *versions)
{
    text_release(&versions->unclear);
}
