/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The confluence checker, on handwritten pairs of delivery orders, and on random ones against a
 * reference checker that treats responses as numbers or bit sets. */
#include "analysis/history/confluence.h"
#include "tests/unit/harness.h"
#include "tests/unit/scribe.h"
#include "tests/unit/snapshot.h"

#include "sim/base/rng.h"

#define ACTS   7U
#define KEYS   2U
#define ORDERS 2U
#define ROUNDS 3000

static const struct run_spec spec;
static const struct sq_node_info nodes[] = {{.name = "n1"}, {.name = "n2"}};

struct pair {
    struct ordering orders[ORDERS];
    struct finding finding;
};

static void open_pair(struct pair *pair)
{
    for (uint32_t i = 0; i < ORDERS; i++) {
        ordering_init(&pair->orders[i]);
        ordering_begin(&pair->orders[i], &spec);
    }
    finding_init(&pair->finding);
}

static void close_pair(struct pair *pair)
{
    for (uint32_t i = 0; i < ORDERS; i++) {
        ordering_release(&pair->orders[i]);
    }
    finding_release(&pair->finding);
}

/* The client 9 is the audit; `who` answered each operation, 1 or 2. What failed did so for its
 * condition. */
static void complete_order(struct ordering *order, const char *who)
{
    for (uint32_t i = 0; i < order->op_history.operations.count; i++) {
        struct op_history_operation *operation = op_history_at(&order->op_history, i);
        operation->answered_by = who[i] == '2';
        operation->invoked = (sq_time)operation->start;
        operation->completed = (sq_time)operation->finish;
        vec_append(&order->conditions, &(bool){operation->outcome == SQ_OUTCOME_FAIL});
        order->audit = operation->process == 9 ? order->audit : i + 1;
    }
}

static const char *judge(struct pair *pair)
{
    const struct confluence confluence = {pair->orders, ORDERS, nodes, 2};
    confluence_judge(&confluence, &pair->finding);
    return pair->finding.verdict == FINDING_VIOLATED  ? pair->finding.anomaly
           : pair->finding.verdict == FINDING_UNKNOWN ? "unknown"
           : pair->finding.compared == 0              ? "nothing"
                                                      : "";
}

TEST(confluence, each_way_to_depend_on_the_order_has_a_name)
{
    static const struct {
        const char *orders[ORDERS];
        const char *who;
        const char *anomaly;
    } rows[] = {
        {{"1px1; 2px2; >3rx1; >9rx3", "1px1; 2px2; >3rx2; >9rx3"}, "1221", ""},
        {{"1px1; 2px2; >9rx3", "1px1; 2px2; >9rx2"}, "121", "two-answers"},
        {{"1wx1; 2wx2; >9rx1", "1wx1; 2wx2; >9rx2"}, "121", "two-answers"},
        {{"1wx1; >2rx; >9rx1", "1wx1; >2rx1; >9rx1"}, "121", ""},
        {{"1wx1; 2wx2; >3rx1; >9rx2", "1wx1; 2wx2; >3rx2; >9rx2"}, "1221", "taken-back"},
        {{"1wx1; 2wx2; >3rx2; >9rx2", "1wx1; 2wx2; >3rx1; >9rx2"}, "1221", "taken-back"},
        {{"1ix1; 2ix2; >3lx1; >9lx21", "1ix1; 2ix2; >3lx2; >9lx12"}, "1221", ""},
        {{"1ax1; 2ax2; >9lx21", "1ax1; 2ax2; >9lx12"}, "121", "two-answers"}, /* a list has one */
        {{"1ax1; 2ax2; >3lx2; >9lx12", "1ax1; 2ax2; >3lx1; >9lx12"}, "1221", ""},
        {{"1px1; >3rx1; >3rx; >9rx1", "1px1; >3rx1; >3rx1; >9rx1"}, "1111", "shrunk"},
        {{"1px1; >3rx1; >3rx; >9rx1", "1px1; >3rx1; >3rx1; >9rx1"}, "1121", ""},
        {{"1ax1; >2tx1; 3tx", "1ax1; >2tx; 3tx1"}, "112", "first-come"},
        {{"1px1; 2mx1", "1px1; !2mx1"}, "12", "first-come"},
        {{"1px1; 2px2; >9rx3", "1px1; 2py2; >9rx1"}, "121", "unknown"},
        {{"1px1; 2px2; >9rx3", "1px1; >9rx1"}, "121", "unknown"},
        {{"1px1; >9rx1", "1px1; 2px2; >9rx3"}, "121", "unknown"},
        {{"1ax1; 2lx1", "1ax1; 2lx1#1"}, "12", "unknown"},
        {{"1px1; ?2rx; >9rx1", "1px1; ?2rx; >9rx2"}, "121", "two-answers"},
        {{"1px1; >3rx1; 4rx; >9rx1", "1px1; >3rx1; 4rx; >9rx1"}, "1111", ""}, /* at once */
        {{"1px1; ?2px2; >9rx3", "1px1; ?2px2; >9rx1"}, "121", "unknown"},
        {{"1px1; 2px2; >9rx3", "1px1; ?2px2; >9rx1"}, "121", "unknown"},
        {{"1px1; 2px2", "1px1; 2px2"}, "12", "nothing"},
    };
    for (uint32_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct pair pair;
        open_pair(&pair);
        for (uint32_t k = 0; k < ORDERS; k++) {
            scribe_write(&pair.orders[k].op_history, rows[i].orders[k]);
            complete_order(&pair.orders[k], rows[i].who);
        }
        unit_check_text(judge(&pair), rows[i].anomaly, rows[i].orders[0], __FILE__, __LINE__);
        close_pair(&pair);
    }
}

TEST(confluence, a_process_that_began_anew_may_have_less)
{
    struct pair pair;
    open_pair(&pair);
    for (uint32_t k = 0; k < ORDERS; k++) {
        scribe_write(&pair.orders[k].op_history, "1px1; >3rx1; >3rx; >9rx1");
        complete_order(&pair.orders[k], "1111");
        vec_append(&pair.orders[k].lives, &(struct ordering_life){0, 4});
    }
    CHECK_TEXT(judge(&pair), "");
    close_pair(&pair);
}

TEST(confluence, an_order_notes_new_processes_conditions_and_the_audit)
{
    static struct spec_load load;
    static const struct run_spec one_load = {.loads = &load, .load_count = 1};
    struct ordering order;
    ordering_init(&order);
    ordering_begin(&order, &one_load);
    const struct sq_observer *observer = &order.observer;
    for (uint32_t i = 0; i < 2; i++) {
        struct sq_operation operation = {
            .id = i, .load = i, .kind = SQ_KV_READ, .invoke_order = 2 * (uint64_t)i};
        observer->on_invoke(observer->context, &operation);
        operation.outcome = SQ_OUTCOME_FAIL;
        operation.status = i == 0 ? SQ_E_PRECONDITION : SQ_E_OVERLOADED;
        operation.complete_order = 2 * (uint64_t)i + 1;
        observer->on_complete(observer->context, &operation);
        const struct sq_life_event life = {.node = i,
                                           .what = i == 0 ? SQ_LIFE_BOOT : SQ_LIFE_READY};
        observer->on_life(observer->context, &life);
    }
    CHECK_EQUAL(order.audit, 1);
    CHECK(*(bool *)vec_at(&order.conditions, 0));
    CHECK(!*(bool *)vec_at(&order.conditions, 1));
    CHECK_EQUAL(order.lives.count, 1);
    ordering_release(&order);
}

/* n2 gets the writes of both nodes in this order. */
static void arrive(struct ordering *order, uint64_t first, uint64_t second)
{
    const uint64_t numbers[] = {first, second};
    for (uint64_t i = 0; i < 2; i++) {
        const struct sq_operation write = {.id = i, .process = (uint32_t)i + 1};
        spread_on_invoke(&order->spread, &write);
        const struct sq_seen made = {.time = 1,
                                     .incarnation = 1,
                                     .what = SQ_SEE_UPDATED,
                                     .a = i + 1,
                                     .b = 1,
                                     .c = (i + 2) << 32 | 1};
        spread_on_seen(&order->spread, &made);
    }
    for (uint32_t i = 0; i < 2; i++) {
        const struct sq_seen heard = {
            .time = 1, .node = 1, .incarnation = 1, .what = SQ_SEE_HEARD, .a = numbers[i], .b = 1};
        spread_on_seen(&order->spread, &heard);
    }
}

TEST(confluence, shows_two_orders_that_disagree)
{
    struct pair pair;
    open_pair(&pair);
    scribe_write(&pair.orders[0].op_history, "1wx1; 2wx2; >3rx1; >9rx2");
    scribe_write(&pair.orders[1].op_history, "1wx1; 2wx2; >3rx2; >9rx2");
    for (uint32_t k = 0; k < ORDERS; k++) {
        complete_order(&pair.orders[k], "1121");
        arrive(&pair.orders[k], k == 0 ? 2 : 1, k == 0 ? 1 : 2);
    }
    CHECK_TEXT(judge(&pair), "taken-back");
    CHECK_SNAPSHOT(text_of(&pair.finding.text),
                   "n2 ... #2 ... 1 ... #1 ... #0 ... 1 ... n2 ... #2 ... 2 ... #0 ... #1 ... 2");
    close_pair(&pair);
}

TEST(confluence, rather_shows_answers_that_exclude_each_other)
{
    struct pair pair;
    open_pair(&pair);
    scribe_write(&pair.orders[0].op_history, "1wx1; 2wx2; >3rx1; >3rx1; >9rx2");
    scribe_write(&pair.orders[1].op_history, "1wx1; 2wx2; >3rx; >3rx2; >9rx2");
    complete_order(&pair.orders[0], "11111");
    complete_order(&pair.orders[1], "11111");
    CHECK_TEXT(judge(&pair), "taken-back");
    CHECK_SNAPSHOT(text_of(&pair.finding.text), "n1 ... #3 ... 1 ... 1 ... n1 ... #3 ... 2 ... 2");
    close_pair(&pair);
}

/* -------------------------------------------------------------------------------- side by side */

/* Answers are numbers, or sets of the acts that included an element. */
struct acts {
    bool are_sets;
    bool is_read[ACTS];
    uint32_t key[ACTS];
    uint32_t node[ACTS];
    uint32_t answer[ORDERS][ACTS];
    uint32_t ending[ORDERS][KEYS];
};

static bool is_less(const struct acts *acts, uint32_t less, uint32_t more)
{
    return acts->are_sets ? (less & ~more) == 0 : less <= more;
}

static void draw(struct acts *acts, struct rng *rng)
{
    *acts = (struct acts){.are_sets = rng_below(rng, 2) == 0};
    uint32_t all[KEYS] = {0};
    uint32_t had[ORDERS][2][KEYS] = {0}; /* by node */
    for (uint32_t i = 0; i < ACTS; i++) {
        acts->is_read[i] = i > 1 && rng_below(rng, 2) == 0;
        acts->key[i] = i < KEYS ? i : (uint32_t)rng_below(rng, KEYS);
        acts->node[i] = (uint32_t)rng_below(rng, 2);
        uint32_t *whole = &all[acts->key[i]];
        *whole += acts->is_read[i] ? 0 : acts->are_sets ? 1U << i : 1;
        for (uint32_t k = 0; k < ORDERS && acts->is_read[i]; k++) {
            uint32_t *own = &had[k][acts->node[i]][acts->key[i]];
            const uint32_t more = (uint32_t)rng_below(rng, *whole + 1);
            *own = acts->are_sets ? *own | (more & *whole) : more > *own ? more : *own;
            acts->answer[k][i] = rng_below(rng, 12) == 0 ? more & *whole : *own;
        }
    }
    for (uint32_t k = 0; k < ORDERS * KEYS; k++) {
        const bool is_less_than_all = rng_below(rng, 20) == 0;
        acts->ending[k / KEYS][k % KEYS] =
            is_less_than_all ? all[k % KEYS] & (all[k % KEYS] - 1) : all[k % KEYS];
    }
}

/* By the words of confluence.h. */
static bool is_confluent(const struct acts *acts)
{
    for (uint32_t key = 0; key < KEYS; key++) {
        if (acts->ending[0][key] != acts->ending[1][key]) {
            return false;
        }
    }
    for (uint32_t k = 0; k < ORDERS; k++) {
        for (uint32_t i = 0; i < ACTS; i++) {
            for (uint32_t later = i + 1; later < ACTS && acts->is_read[i]; later++) {
                if (acts->is_read[later] && acts->key[later] == acts->key[i] &&
                    acts->node[later] == acts->node[i] &&
                    !is_less(acts, acts->answer[k][i], acts->answer[k][later])) {
                    return false;
                }
            }
            if (acts->is_read[i] &&
                !is_less(acts, acts->answer[k][i], acts->ending[k][acts->key[i]])) {
                return false;
            }
        }
    }
    return true;
}

/* One act, or the read of a key in the end. */
static void write_act(struct ordering *order, const struct acts *acts, uint32_t act, uint32_t key,
                      uint32_t answer)
{
    const uint64_t start = 2 * (uint64_t)order->op_history.operations.count;
    struct op_history_operation *made =
        op_history_add(&order->op_history, act < ACTS ? act : 9, start);
    made->finish = start + 1;
    made->outcome = SQ_OUTCOME_OK;
    if (act < ACTS && !acts->is_read[act]) {
        op_history_add_step(&order->op_history, acts->are_sets ? SQ_STEP_INCLUDE : SQ_STEP_ADD, key,
                            acts->are_sets ? act + 1 : 1, 0);
        return;
    }
    struct op_history_step *step = op_history_add_step(
        &order->op_history, acts->are_sets ? SQ_STEP_LIST : SQ_STEP_READ, key, 0, 0);
    int64_t values[ACTS] = {answer};
    uint32_t count = acts->are_sets ? 0 : answer != 0;
    for (uint32_t i = 0; i < ACTS && acts->are_sets; i++) {
        if ((answer >> i & 1) != 0) {
            values[count++] = i + 1;
        }
    }
    op_history_set_results(&order->op_history, step, values, count);
}

TEST(confluence, agrees_with_its_definition_on_random_orders)
{
    struct rng rng = rng_stream(15, "confluence", 0, "orders");
    uint32_t broken = 0;
    uint32_t wrong = 0;
    for (uint32_t round = 0; round < ROUNDS; round++) {
        struct acts acts;
        struct pair pair;
        char who[ACTS + KEYS + 1] = {0};
        draw(&acts, &rng);
        open_pair(&pair);
        for (uint32_t k = 0; k < ORDERS; k++) {
            for (uint32_t i = 0; i < ACTS; i++) {
                write_act(&pair.orders[k], &acts, i, acts.key[i], acts.answer[k][i]);
                who[i] = acts.node[i] != 0 ? '2' : '1';
            }
            for (uint32_t key = 0; key < KEYS; key++) {
                write_act(&pair.orders[k], &acts, ACTS, key, acts.ending[k][key]);
                who[ACTS + key] = '1';
            }
            complete_order(&pair.orders[k], who);
        }
        const bool is_broken = judge(&pair)[0] != '\0';
        broken += is_broken;
        wrong += is_broken == is_confluent(&acts);
        close_pair(&pair);
    }
    CHECK_EQUAL(wrong, 0);
    CHECK(broken > ROUNDS / 10);
    CHECK(broken < ROUNDS / 4 * 3);
}
