/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Workloads against a store that implements the steps of squall.h, and against themselves: the
 * requests, their frequencies and values, and the recorded history. */
#include "tests/unit/scripted_model.h"
#include "sim/spec/judging.h"

#define MS       NS_PER_MS
#define KEYS_MAX 1024
#define LIST_MAX 512

/* ------------------------------------------------------------------------------------ the store */

struct entry {
    bool has_value;
    uint64_t value;
    uint64_t list[LIST_MAX];
    uint32_t first;
    uint32_t end;
};

static struct entry store[KEYS_MAX];
static uint64_t last_id;
static uint64_t refused; /* requests with a condition that did not hold */
static bool is_mute;     /* first attempts are not answered */

static uint32_t find_in(const struct entry *entry, uint64_t value)
{
    uint32_t at = entry->first;
    while (at < entry->end && entry->list[at] != value) {
        at++;
    }
    return at;
}

static uint32_t scan(uint64_t from, uint64_t count, uint64_t *results)
{
    uint32_t found = 0;
    for (uint64_t key = from; key < KEYS_MAX && found < 2 * count; key++) {
        if (store[key].has_value) {
            results[found++] = key;
            results[found++] = store[key].value;
        }
    }
    return found;
}

static uint32_t read_list(const struct entry *entry, const struct sq_step *step, uint64_t *results)
{
    uint32_t count = 0;
    for (uint64_t at = entry->first + step->value; at < entry->end; at++) {
        if (step->other == 0 || count < step->other) {
            results[count++] = entry->list[at];
        }
    }
    return count;
}

/* How many results there are; UINT32_MAX: it cannot be done. */
static uint32_t do_step(const struct sq_step *step, uint64_t *results)
{
    CHECK(step->key < KEYS_MAX);
    struct entry *entry = &store[step->key];
    const bool is_there = find_in(entry, step->value) < entry->end;
    const uint64_t old = entry->has_value ? entry->value : 0;
    results[0] = old;
    switch ((enum sq_step_kind)step->kind) {
    case SQ_STEP_READ:
        return entry->has_value;
    case SQ_STEP_COMPARE:
    case SQ_STEP_WRITE:
        if (step->kind == SQ_STEP_COMPARE && old != step->other) {
            return UINT32_MAX;
        }
        entry->value = step->value;
        entry->has_value = true;
        return 0;
    case SQ_STEP_ADD:
        if (step->other == 1 && (int64_t)(old + step->value) < 0) {
            return UINT32_MAX;
        }
        entry->value = old + step->value;
        entry->has_value = true;
        return 0;
    case SQ_STEP_INCLUDE:
    case SQ_STEP_APPEND:
        results[0] = entry->end;
        CHECK(entry->end < LIST_MAX);
        if (step->kind == SQ_STEP_APPEND || !is_there) {
            entry->list[entry->end++] = step->value;
        }
        return step->kind == SQ_STEP_APPEND;
    case SQ_STEP_LIST:
        return read_list(entry, step, results);
    case SQ_STEP_TAKE:
        results[0] = entry->list[entry->first];
        return entry->first < entry->end ? (entry->first++, 1) : 0;
    case SQ_STEP_SCAN:
        return scan(step->key, step->value, results);
    case SQ_STEP_ID:
        results[0] = ++last_id;
        return 1;
    }
    return UINT32_MAX;
}

/* Only the first step of what the workloads ask for has a condition: there is nothing to undo. */
static void answer(struct sq_env *env, const struct sq_request *request)
{
    static uint64_t words[1 + SQ_STEPS_MAX * (1 + LIST_MAX)];
    struct sq_kv_request kv = {0};
    const uint32_t count = sq_steps_count(request->data, request->size, &kv);
    uint32_t at = 1;
    if (count == 0) {
        CHECK(sq_kv_decode(request->data, request->size, &kv));
        const struct sq_step step = {.kind = kv.kind == SQ_KV_READ ? SQ_STEP_READ : SQ_STEP_WRITE,
                                     .key = kv.key,
                                     .value = kv.value};
        words[0] = 0;
        (void)do_step(&step, words);
    }
    for (uint32_t i = 0; i < count; i++) {
        const struct sq_step step = sq_steps_at(request->data, i);
        const uint32_t results = do_step(&step, &words[at + 1]);
        if (results == UINT32_MAX) {
            CHECK_EQUAL(i, 0);
            refused++;
            if (is_mute && request->reply_to.attempt == 1) {
                return;
            }
            env->call->reply(env, request->reply_to, SQ_E_PRECONDITION, SQ_NODE_NONE, NULL, 0);
            return;
        }
        words[at] = results;
        at += 1 + results;
        words[0] = at - 1;
    }
    if (!is_mute || request->reply_to.attempt > 1) {
        env->call->reply(env, request->reply_to, SQ_OK, SQ_NODE_NONE, words, at * sizeof(words[0]));
    }
}

/* ------------------------------------------------------------------------------------ the bench */

static struct spec_check wanted = {.word = SPEC_ALWAYS, .name = "any"};

static void empty_store(void)
{
    memset(store, 0, sizeof(store));
    last_id = 0;
    refused = 0;
    is_mute = false;
}

/* 500 operations a second for two seconds, one half of them updates; then all is read back. */
static struct world *begin_workload(struct world_fixture *fixture, enum spec_workload type)
{
    struct world *world = begin(fixture, 1, (struct script){.request = answer});
    fixture->spec.limit_ns = 2 * NS_PER_S;
    fixture->spec.load_count = 1;
    fixture->spec.checks = &wanted;
    fixture->spec.check_count = 1;
    fixture->load.rate_per_1000s = 500000;
    fixture->load.workload = type;
    fixture->load.record_count = 8;
    fixture->load.writes_per_key =
        spec_workload_row(type)->writes < 100 ? spec_workload_row(type)->writes : 100;
    fixture->load.scan_max = 20;
    fixture->load.steps_min = 2;
    fixture->load.steps_max = 5;
    empty_store();
    return world;
}

static const struct sq_operation *at(const struct world *world, uint32_t index)
{
    return vec_at(&world->history.operations, index);
}

/* Results of a step in the answer's words. */
static const uint64_t *results_of(const struct sq_operation *operation, uint32_t step,
                                  uint32_t *count)
{
    const uint64_t *word = operation->words;
    for (uint32_t i = 0; i < step; i++) {
        word += 1 + word[0];
    }
    *count = (uint32_t)word[0];
    return word + 1;
}

static bool is_new_value(uint32_t kind)
{
    return kind == SQ_STEP_WRITE || kind == SQ_STEP_COMPARE || kind == SQ_STEP_APPEND ||
           kind == SQ_STEP_INCLUDE;
}

/* What the load asked is of the kinds that its row names, one half of it updates, and no value is
 * written twice. */
static void check_mix(const struct world *world, enum spec_workload type)
{
    struct map values;
    uint32_t steps = 0;
    uint32_t updates = 0;
    map_init(&values);
    for (uint32_t i = 0; i < world->history.operations.count; i++) {
        const struct sq_operation *operation = at(world, i);
        CHECK_EQUAL(operation->kind, SQ_KV_STEPS);
        CHECK_EQUAL(operation->attempts, 1);
        CHECK(sq_is_answered(operation));
        for (uint32_t k = 0; k < operation->step_count && operation->load == 0; k++) {
            const struct sq_step *step = &operation->steps[k];
            const struct spec_workload_row *row = spec_workload_row_of(type, step->key);
            CHECK(step->kind == row->read || step->kind == row->update || step->kind == row->other);
            steps++;
            updates += step->kind != row->read;
            if (is_new_value(step->kind)) {
                CHECK(step->value != 0);
                CHECK(map_find(&values, step->value) == NULL);
                map_put(&values, step->value, 1);
            }
        }
    }
    map_release(&values);
    CHECK(steps > 900);
    if (type != SPEC_WORKLOAD_BANK && type != SPEC_WORKLOAD_UNIQUE_IDS) {
        CHECK(updates > steps * 4 / 10);
        CHECK(updates < steps * 6 / 10);
    }
}

TEST(workload, each_type_asks_for_its_steps_and_writes_every_value_once)
{
    for (uint32_t type = SPEC_WORKLOAD_COMPARE_AND_SET; type < SPEC_WORKLOAD_COUNT; type++) {
        if (spec_workload_is_coordination((enum spec_workload)type)) {
            continue; /* they need valid responses: tests/cli/verdicts/coordination.sh */
        }
        struct world_fixture fixture;
        struct world *world = begin_workload(&fixture, (enum spec_workload)type);
        run(world, &fixture, 1, INT64_MAX);
        CHECK_EQUAL(world->end, WORLD_TIME_LIMIT);
        check_mix(world, (enum spec_workload)type);
        const uint64_t digest = world_digest(world);
        empty_store();
        run(world, &fixture, 1, INT64_MAX);
        CHECK_EQUAL(world_digest(world), digest);
        empty_store();
        run(world, &fixture, 2, INT64_MAX);
        CHECK(world_digest(world) != digest);
        world_free(world);
    }
}

/* The history has the whole of an answer, and a different answer is a different run. */
TEST(workload, answers_are_kept_and_covered_by_the_digest)
{
    struct world_fixture fixture;
    struct world *world = begin_workload(&fixture, SPEC_WORKLOAD_UNIQUE_IDS);
    run(world, &fixture, 1, INT64_MAX);
    const uint64_t digest = world_digest(world);
    for (uint32_t i = 0; i < world->history.operations.count; i++) {
        uint32_t count = 0;
        CHECK_EQUAL(at(world, i)->word_count, 2);
        CHECK_EQUAL(*results_of(at(world, i), 0, &count), i + 1);
        CHECK_EQUAL(count, 1);
    }
    last_id = 1000;
    run(world, &fixture, 1, INT64_MAX);
    CHECK(world_digest(world) != digest);
    world_free(world);
}

/* ------------------------------------------------------------------------------- each for itself
 */

TEST(workload, comparisons_hold_and_fail)
{
    struct world_fixture fixture;
    struct world *world = begin_workload(&fixture, SPEC_WORKLOAD_COMPARE_AND_SET);
    run(world, &fixture, 1, INT64_MAX);
    uint32_t counts[SQ_STATUS_COUNT] = {0};
    for (uint32_t i = 0; i < world->history.operations.count; i++) {
        const struct sq_operation *operation = at(world, i);
        counts[operation->status] += operation->steps->kind == SQ_STEP_COMPARE;
        CHECK_EQUAL(operation->outcome,
                    operation->status == SQ_OK ? SQ_OUTCOME_OK : SQ_OUTCOME_FAIL);
    }
    CHECK(counts[SQ_OK] > 50);
    CHECK(counts[SQ_E_PRECONDITION] > 50);
    CHECK_EQUAL(counts[SQ_E_PRECONDITION], refused);
    CHECK_EQUAL(counts[SQ_OK] + counts[SQ_E_PRECONDITION] > 200, true);
    world_free(world);
}

/* Here the first attempt has set the value, so the second is refused: nobody can tell the client.
 */
TEST(workload, a_refusal_after_a_lost_answer_says_nothing)
{
    struct world_fixture fixture;
    struct world *world = begin_workload(&fixture, SPEC_WORKLOAD_COMPARE_AND_SET);
    fixture.load.client.timeout_ns = 50 * MS;
    is_mute = true;
    run(world, &fixture, 1, INT64_MAX);
    uint32_t count = 0;
    for (uint32_t i = 0; i < world->history.operations.count; i++) {
        const struct sq_operation *operation = at(world, i);
        if (operation->status == SQ_E_PRECONDITION) {
            CHECK_EQUAL(operation->outcome, SQ_OUTCOME_INFO);
            CHECK_EQUAL(operation->attempts, 2);
            count++;
        }
    }
    CHECK(count > 50);
    world_free(world);
}

TEST(workload, a_banks_accounts_sum_up_to_nothing)
{
    struct world_fixture fixture;
    struct world *world = begin_workload(&fixture, SPEC_WORKLOAD_BANK);
    run(world, &fixture, 1, INT64_MAX);
    uint32_t reads = 0;
    uint32_t transfers = 0;
    for (uint32_t i = 0; i < world->history.operations.count; i++) {
        const struct sq_operation *operation = at(world, i);
        const bool is_read = operation->steps->kind == SQ_STEP_READ;
        int64_t sum = 0;
        CHECK_EQUAL(operation->step_count, is_read ? 8 : 2);
        for (uint32_t k = 0; k < operation->step_count; k++) {
            uint32_t count = 0;
            const uint64_t *balance = is_read ? results_of(operation, k, &count) : NULL;
            CHECK(count == 0 || k == 0 || (int64_t)*balance >= 0);
            sum +=
                is_read ? (count > 0 ? (int64_t)*balance : 0) : (int64_t)operation->steps[k].value;
        }
        CHECK_EQUAL(sum, 0);
        reads += is_read;
        transfers += !is_read && operation->outcome == SQ_OUTCOME_OK;
        CHECK(is_read || operation->steps[0].key != operation->steps[1].key);
    }
    CHECK(reads > 400);
    CHECK(transfers > 200);
    CHECK_EQUAL(at(world, world->history.operations.count - 1)->load,
                1); /* the audit's only read */
    CHECK_EQUAL(at(world, world->history.operations.count - 2)->load, 0);
    world_free(world);
}

TEST(workload, polls_of_a_log_find_records_and_are_limited)
{
    struct world_fixture fixture;
    struct world *world = begin_workload(&fixture, SPEC_WORKLOAD_LOG);
    run(world, &fixture, 1, INT64_MAX);
    uint32_t longest = 0;
    uint32_t later = 0;
    for (uint32_t i = 0; i < world->history.operations.count; i++) {
        const struct sq_operation *operation = at(world, i);
        uint32_t count = 0;
        (void)results_of(operation, 0, &count);
        if (operation->load == 0 && operation->steps->kind == SQ_STEP_LIST) {
            longest = count > longest ? count : longest;
            later += operation->steps->value > 0 && count > 0;
        }
    }
    CHECK_EQUAL(longest, 20);
    CHECK(later > 100);
    world_free(world);
}

/* Keys get a limited number of writes, and transactions have a limited number of steps. */
TEST(workload, transactions_keep_to_their_limits)
{
    struct world_fixture fixture;
    struct world *world = begin_workload(&fixture, SPEC_WORKLOAD_LIST_APPEND);
    run(world, &fixture, 1, INT64_MAX);
    uint32_t lengths[SQ_STEPS_MAX + 1] = {0};
    uint32_t writes[KEYS_MAX] = {0};
    uint32_t full = 0;
    for (uint32_t i = 0; i < world->history.operations.count; i++) {
        const struct sq_operation *operation = at(world, i);
        lengths[operation->step_count] += operation->load == 0;
        for (uint32_t k = 0; k < operation->step_count; k++) {
            writes[operation->steps[k].key] += operation->steps[k].kind == SQ_STEP_APPEND;
        }
    }
    for (uint32_t length = 0; length <= SQ_STEPS_MAX; length++) {
        CHECK_EQUAL(lengths[length] > 150, length >= 2 && length <= 5);
    }
    for (uint32_t key = 0; key < KEYS_MAX; key++) {
        CHECK(writes[key] <= 32);
        full += writes[key] == 32;
    }
    CHECK(full > 30);
    world_free(world);
}

/* ---------------------------------------------------------------------------------------- audit */

/* Whatever was acknowledged is in an answer: that of the audit, or of whoever took it. */
TEST(workload, every_acknowledged_element_is_read_back)
{
    static const enum spec_workload types[] = {SPEC_WORKLOAD_APPEND, SPEC_WORKLOAD_SET,
                                               SPEC_WORKLOAD_QUEUE, SPEC_WORKLOAD_LOG,
                                               SPEC_WORKLOAD_LIST_APPEND};
    for (uint32_t type = 0; type < ARRAY_COUNT(types); type++) {
        struct world_fixture fixture;
        struct world *world = begin_workload(&fixture, types[type]);
        struct map seen;
        uint32_t written = 0;
        map_init(&seen);
        run(world, &fixture, 3, INT64_MAX);
        for (uint32_t i = world->history.operations.count; i > 0; i--) {
            const struct sq_operation *operation = at(world, i - 1);
            for (uint32_t k = 0; k < operation->step_count; k++) {
                uint32_t count = 0;
                const uint64_t *results = results_of(operation, k, &count);
                const struct sq_step *step = &operation->steps[k];
                if (step->kind == SQ_STEP_APPEND || step->kind == SQ_STEP_INCLUDE) {
                    written++;
                    map_put(&seen, step->value, map_find(&seen, step->value) != NULL);
                } else if (operation->load == 1 || step->kind == SQ_STEP_TAKE) {
                    for (uint32_t n = 0; n < count; n++) {
                        map_put(&seen, results[n], 1);
                    }
                }
            }
        }
        const struct map_entry *entry;
        for (uint32_t index = 0; (entry = map_next(&seen, &index)) != NULL;) {
            CHECK_EQUAL(entry->value, 1);
        }
        CHECK(written > 400);
        CHECK_EQUAL(seen.count, written);
        map_release(&seen);
        world_free(world);
    }
}

/* ----------------------------------------------------------------------------------------- YCSB */

TEST(workload, inserts_are_new_keys_and_the_latest_are_hot)
{
    struct world_fixture fixture;
    struct world *world = begin_workload(&fixture, SPEC_WORKLOAD_REGISTER);
    fixture.load.record_count = 100;
    fixture.load.zipf_theta_milli = 990;
    fixture.load.is_latest = true;
    fixture.load.update_proportion = 0;
    fixture.load.insert_proportion = RNG_ALWAYS / 10;
    run(world, &fixture, 1, INT64_MAX);
    uint64_t newest = 99;
    uint32_t reads = 0;
    uint32_t hot = 0;
    for (uint32_t i = 0; i < world->history.operations.count; i++) {
        const struct sq_operation *operation = at(world, i);
        if (operation->kind == SQ_KV_UPDATE) {
            newest++;
            CHECK_EQUAL(operation->key, newest);
        } else {
            CHECK(operation->key <= newest);
            reads++;
            hot += operation->key == newest;
        }
    }
    CHECK(newest > 99 + 60);
    CHECK(newest < 99 + 140);
    CHECK(hot > reads / 8);
    CHECK(hot < reads / 3);
    world_free(world);
}

TEST(workload, scans_are_of_different_lengths)
{
    struct world_fixture fixture;
    struct world *world = begin_workload(&fixture, SPEC_WORKLOAD_REGISTER);
    fixture.load.record_count = 100;
    fixture.load.update_proportion = RNG_ALWAYS / 2;
    fixture.load.scan_proportion = RNG_ALWAYS / 4;
    run(world, &fixture, 1, INT64_MAX);
    uint32_t kinds[SQ_KV_STEPS + 1] = {0};
    uint32_t lengths[21] = {0};
    for (uint32_t i = 0; i < world->history.operations.count; i++) {
        const struct sq_operation *operation = at(world, i);
        kinds[operation->kind]++;
        if (operation->kind == SQ_KV_STEPS) {
            uint32_t count = 0;
            CHECK(operation->steps->value <= 20);
            lengths[operation->steps->value]++;
            (void)results_of(operation, 0, &count);
            CHECK(count <= 2 * operation->steps->value);
        }
    }
    CHECK(kinds[SQ_KV_UPDATE] > 400);
    CHECK(kinds[SQ_KV_READ] > 200);
    CHECK(kinds[SQ_KV_STEPS] > 200);
    CHECK_EQUAL(lengths[0], 0);
    for (uint32_t length = 1; length <= 20; length++) {
        CHECK(lengths[length] > 0);
    }
    world_free(world);
}

TEST(workload, what_is_read_and_modified_is_written_back_by_the_same_client)
{
    struct world_fixture fixture;
    struct world *world = begin_workload(&fixture, SPEC_WORKLOAD_REGISTER);
    fixture.load.update_proportion = 0;
    fixture.load.modify_proportion = RNG_ALWAYS / 2;
    fixture.load.executor = SPEC_CONSTANT_VUS;
    fixture.load.vus = 3;
    run(world, &fixture, 1, INT64_MAX);
    const struct sq_operation *last[3] = {NULL};
    uint32_t updates = 0;
    for (uint32_t i = 0; i < world->history.operations.count; i++) {
        const struct sq_operation *operation = at(world, i);
        if (operation->load == 0 && operation->kind == SQ_KV_UPDATE) {
            const struct sq_operation *read = last[operation->user];
            CHECK_EQUAL(read->kind, SQ_KV_READ);
            CHECK_EQUAL(read->key, operation->key);
            CHECK_EQUAL(read->process, operation->process);
            CHECK_EQUAL(read->completed, operation->intended);
            updates++;
        }
        last[operation->user] = operation;
    }
    CHECK(updates > world->history.operations.count / 4);
    CHECK(updates < world->history.operations.count * 5 / 12);
    world_free(world);
}
