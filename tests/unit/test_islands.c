/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The checker for one side of a partition: handwritten histories, random ones against a checker
 * written from the definition, and islands derived from faults. */
#include "analysis/history/islands.h"
#include "tests/unit/judge_fixture.h"
#include "tests/unit/scribe.h"
#include "tests/unit/snapshot.h"

#define ACTS   8U
#define ROUNDS 3000

/* 'x' broken, '-' kept, '0' nothing was compared. `nodes`: who answered each operation, 1 or 2; the
 * island is node 1, from the start of the operation `from` to the end of `until`. */
static const char *judge(struct op_history *op_history, const char *nodes, uint32_t from,
                         uint32_t until)
{
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        struct op_history_operation *operation = op_history_at(op_history, i);
        operation->answered_by = (sq_node)(nodes[i] - '1');
        operation->invoked = (sq_time)operation->start;
        operation->completed = (sq_time)operation->finish;
    }
    const struct island island = {.nodes = {{1}},
                                  .from = op_history_at(op_history, from)->invoked,
                                  .until = op_history_at(op_history, until)->completed};
    struct finding finding;
    finding_init(&finding);
    island_judge(op_history, &island, &finding);
    const char *verdict = finding.verdict == FINDING_VIOLATED  ? "x"
                          : finding.verdict == FINDING_UNKNOWN ? "?"
                          : finding.compared == 0              ? "0"
                                                               : "-";
    finding_release(&finding);
    return verdict;
}

TEST(islands, count_what_their_own_nodes_have_answered_while_they_were_cut_off)
{
    static const struct {
        const char *history;
        const char *nodes;
        uint32_t from;
        uint32_t until;
        const char *verdict;
    } rows[] = {
        {"1wx1; >1rx1", "11", 0, 1, "-"},
        {"1wx1; >1rx", "11", 0, 1, "x"},
        {"1wx1; >1rx", "12", 0, 1, "0"},          /* another side answered the read */
        {"1wx1; >1rx", "21", 0, 1, "0"},          /* or the write */
        {"1wx1; >1rx", "11", 1, 1, "x"},          /* the write may be older than the cut */
        {"1wx1; >1rx; >2wy1", "111", 2, 2, "0"},  /* the read may not, */
        {"2wy1; >1wx1; >1rx", "111", 0, 1, "0"},  /* nor may it come later */
        {"1wx1; >2wx2; >1rx2", "121", 0, 2, "0"}, /* nobody here knows what theirs rests on */
        {"1wx1; >1wx2; >1rx1", "111", 0, 2, "x"},
        {"1wx1; >2rx1; >2wy1; >3ry1; >3rx", "11111", 0, 4, "x"},
        {"1wx1; >2rx1; >2wy1; >3ry1; >3rx", "11211", 0, 4, "-"},
        {"1ax1; >1lx1", "11", 0, 1, "-"},
        {"1ax1; >1lx", "11", 0, 1, "x"},
        {"1ax1; >2ax2; >1lx2", "121", 0, 2, "x"},
        {"1ax1; >2ax2; >1lx12", "121", 0, 2, "-"},
        {"1px1; >1rx", "11", 0, 1, "0"},         /* no register */
        {"1ix1; >2tx1; >1lx", "121", 0, 2, "0"}, /* no set that only grows */
    };
    for (uint32_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct op_history op_history;
        op_history_init(&op_history);
        scribe_write(&op_history, rows[i].history);
        unit_check_text(judge(&op_history, rows[i].nodes, rows[i].from, rows[i].until),
                        rows[i].verdict, rows[i].history, __FILE__, __LINE__);
        op_history_release(&op_history);
    }
}

TEST(islands, leave_out_answers_that_make_no_sense)
{
    struct op_history op_history;
    op_history_init(&op_history);
    scribe_write(&op_history, "1wx1; >1rx");
    op_history_step_at(&op_history, op_history_at(&op_history, 1), 0)->count = OP_HISTORY_UNKNOWN;
    CHECK_TEXT(judge(&op_history, "11", 0, 1), "0");
    op_history_release(&op_history);
}

/* -------------------------------------------------------------------------------- side by side */

struct act {
    uint32_t client;
    int64_t key;
    int64_t value; /* of a read: 0 = nothing */
    bool is_write;
};

struct acts {
    struct act items[ACTS];
    char nodes[ACTS + 1];
    uint32_t from;
    uint32_t until;
};

static void draw(struct acts *acts, struct rng *rng)
{
    *acts = (struct acts){0};
    for (uint32_t i = 0; i < ACTS; i++) {
        struct act *act = &acts->items[i];
        const uint32_t seen = (uint32_t)rng_below(rng, i + 1);
        act->client = (uint32_t)rng_below(rng, 3);
        act->key = (int64_t)rng_below(rng, 2);
        act->is_write = rng_below(rng, 2) == 0;
        const bool can_see = acts->items[seen].is_write && acts->items[seen].key == act->key;
        act->value = act->is_write ? i + 1 : can_see ? acts->items[seen].value : 0;
        acts->nodes[i] = rng_below(rng, 4) == 0 ? '2' : '1';
    }
    acts->from = (uint32_t)rng_below(rng, ACTS / 2);
    acts->until = ACTS - 1 - (uint32_t)rng_below(rng, ACTS / 2);
}

static bool is_own(const struct acts *acts, uint32_t index)
{
    const struct act *act = &acts->items[index];
    const bool is_here = acts->nodes[index] == '1' && index <= acts->until;
    const bool has_source = act->value == 0 || (acts->nodes[act->value - 1] == '1');
    return is_here && (act->is_write || (index >= acts->from && has_source));
}

/* By the words of islands.h: who can have known of what, and did a read miss it? */
static bool is_kept(const struct acts *acts)
{
    bool comes_before[ACTS][ACTS] = {0};
    for (uint32_t j = 0; j < ACTS; j++) {
        const struct act *act = &acts->items[j];
        for (uint32_t i = 0; i < j && is_own(acts, j); i++) {
            const bool is_seen = !act->is_write && act->value == (int64_t)i + 1;
            comes_before[i][j] =
                is_own(acts, i) && (acts->items[i].client == act->client || is_seen);
        }
        for (uint32_t i = 0; i < j; i++) { /* earlier columns are complete */
            for (uint32_t k = i + 1; k < j; k++) {
                comes_before[i][j] =
                    comes_before[i][j] || (comes_before[i][k] && comes_before[k][j]);
            }
        }
    }
    for (uint32_t r = 0; r < ACTS; r++) {
        const struct act *read = &acts->items[r];
        for (uint32_t w = 0; w < r && !read->is_write; w++) {
            const struct act *write = &acts->items[w];
            const bool is_known = write->is_write && write->key == read->key && comes_before[w][r];
            if (is_known && write->value != read->value &&
                (read->value == 0 || comes_before[read->value - 1][w])) {
                return false;
            }
        }
    }
    return true;
}

TEST(islands, agree_with_their_definition_on_random_histories)
{
    struct rng rng = rng_stream(15, "islands", 0, "histories");
    struct op_history op_history;
    uint32_t broken = 0;
    uint32_t wrong = 0;
    op_history_init(&op_history);
    for (uint32_t round = 0; round < ROUNDS; round++) {
        struct acts acts;
        draw(&acts, &rng);
        op_history_clear(&op_history);
        for (uint32_t i = 0; i < ACTS; i++) {
            const struct act *act = &acts.items[i];
            struct op_history_operation *made =
                op_history_add(&op_history, act->client, 2 * (uint64_t)i);
            made->finish = 2 * (uint64_t)i + 1;
            made->outcome = SQ_OUTCOME_OK;
            struct op_history_step *step =
                op_history_add_step(&op_history, act->is_write ? SQ_STEP_WRITE : SQ_STEP_READ,
                                    act->key, act->is_write ? act->value : 0, 0);
            op_history_set_results(&op_history, step, &act->value,
                                   !act->is_write && act->value != 0);
        }
        const bool is_broken = judge(&op_history, acts.nodes, acts.from, acts.until)[0] == 'x';
        broken += is_broken;
        wrong += is_broken == is_kept(&acts);
    }
    CHECK_EQUAL(wrong, 0);
    CHECK(broken > ROUNDS / 20);
    CHECK(broken < ROUNDS / 2);
    op_history_release(&op_history);
}

/* ----------------------------------------------------------------------------------- from faults
 */

static struct fixture f;
static struct spec_fault faults[2];

static void start(enum spec_direction direction, enum spec_shape shape)
{
    fixture_init(&f, 3);
    for (uint32_t i = 0; i < 2; i++) {
        faults[i] = (struct spec_fault){.kind = SPEC_NETWORK_CHAOS,
                                        .action = SPEC_ACTION_PARTITION,
                                        .direction = direction,
                                        .shape = shape};
    }
    f.spec.faults = faults;
    f.spec.fault_count = 2;
    fixture_add_check(&f, SPEC_ALWAYS, "causal-islands");
    fixture_begin(&f);
}

static void cut(uint32_t fault, const char *target, bool is_over)
{
    fixture_tick(&f);
    const struct sq_fault_event event = {.id = fault,
                                         .fault = fault,
                                         .name = "cut",
                                         .kind = "NetworkChaos",
                                         .action = "partition",
                                         .target = target,
                                         .start = is_over ? 1 : f.now,
                                         .end = is_over ? f.now : INT64_MAX};
    f.observer->on_fault(f.observer->context, &event);
}

static uint32_t client = 1;

/* The client asks a node. */
static void ask(sq_node node, uint32_t kind, uint64_t value)
{
    const uint64_t id = f.operation_count;
    fixture_tick(&f);
    f.operation_count++;
    f.operations[id] = (struct sq_operation){.id = id,
                                             .process = client,
                                             .kind = kind,
                                             .key = 7,
                                             .argument = kind == SQ_KV_UPDATE ? value : 0,
                                             .invoked = f.now,
                                             .completed = INT64_MAX,
                                             .invoke_order = f.order++,
                                             .complete_order = UINT64_MAX,
                                             .replied_by = SQ_NODE_NONE};
    f.observer->on_invoke(f.observer->context, &f.operations[id]);
    f.operations[id].replied_by = node;
    fixture_complete(&f, id, SQ_OUTCOME_OK, kind == SQ_KV_READ ? value : 0);
}

TEST(islands, are_nodes_that_reach_each_other_and_no_others)
{
    start(SPEC_DIRECTION_BOTH, SPEC_SHAPE_NONE);
    cut(0, "n1,n2", false);
    ask(0, SQ_KV_UPDATE, 5);
    ask(1, SQ_KV_READ, 0);
    fixture_finish(&f);
    CHECK_SNAPSHOT(fixture_message(&f),
                   "WriteCOInitRead ... #1 ... #0 ... 5 ... 7 ... 2 ... n1 ... 0.001s");
    fixture_release(&f);
    start(SPEC_DIRECTION_BOTH, SPEC_SHAPE_HALVES); /* n2 and n3 see n1, so all reach all */
    cut(0, "n2 | n3", false);
    ask(0, SQ_KV_UPDATE, 5);
    ask(2, SQ_KV_READ, 0);
    ask(1, SQ_KV_READ, 0);
    CHECK_IDLE(&f);
    start(SPEC_DIRECTION_BOTH, SPEC_SHAPE_NONE); /* until something else cuts n1 off */
    cut(0, "n2 | n3", false);
    cut(1, "n1", false);
    ask(1, SQ_KV_UPDATE, 5);
    ask(2, SQ_KV_READ, 0);
    ask(1, SQ_KV_READ, 0);
    CHECK_BROKEN(&f, "causal-islands");
}

TEST(islands, end_with_what_cut_them_off)
{
    start(SPEC_DIRECTION_BOTH, SPEC_SHAPE_NONE);
    cut(0, "n1,n2", false);
    ask(0, SQ_KV_UPDATE, 5);
    cut(0, "n1,n2", true);
    ask(1, SQ_KV_READ, 0);
    CHECK_IDLE(&f);
    start(SPEC_DIRECTION_BOTH,
          SPEC_SHAPE_NONE); /* n1 and n2 stay together when n3 is cut off too */
    cut(0, "n1,n2", false);
    client = 2;
    ask(0, SQ_KV_UPDATE, 5);
    client = 1;
    ask(0, SQ_KV_READ, 5);
    cut(1, "n3", false);
    cut(0, "n1,n2", true);
    ask(1, SQ_KV_READ, 0);
    CHECK_BROKEN(&f, "causal-islands");
}

TEST(islands, end_when_all_faults_heal)
{
    start(SPEC_DIRECTION_BOTH, SPEC_SHAPE_NONE);
    cut(0, "n1,n2", false);
    ask(0, SQ_KV_UPDATE, 5);
    f.spec.limit_ns = f.now;
    ask(1, SQ_KV_READ, 0);
    CHECK_IDLE(&f);
}

TEST(islands, are_none_where_messages_are_slow)
{
    start(SPEC_DIRECTION_BOTH, SPEC_SHAPE_NONE);
    faults[0].action = SPEC_ACTION_DELAY;
    cut(0, "n1,n2", false);
    ask(0, SQ_KV_UPDATE, 5);
    ask(1, SQ_KV_READ, 0);
    CHECK_IDLE(&f);
}

TEST(islands, are_none_where_messages_pass_in_a_direction_or_all_see_a_majority)
{
    start(SPEC_DIRECTION_TO, SPEC_SHAPE_NONE);
    cut(0, "n1,n2", false);
    ask(0, SQ_KV_UPDATE, 5);
    ask(1, SQ_KV_READ, 0);
    CHECK_IDLE(&f);
    start(SPEC_DIRECTION_BOTH, SPEC_SHAPE_RING);
    cut(0, "n1,n2", false);
    ask(0, SQ_KV_UPDATE, 5);
    ask(1, SQ_KV_READ, 0);
    CHECK_IDLE(&f);
}
