/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Operations cut off by the end of a run, per load. */
#include "analysis/measure/cut_off.h"

#include "sim/base/units.h"
#include "tests/unit/harness.h"

#define END (100 * NS_PER_S)

static struct spec_load loads[2];
static const struct run_spec spec = {.loads = loads, .load_count = 2};
static struct cut_off cut_off;

static void begin(void)
{
    loads[0].client.timeout_ns = 3 * NS_PER_S;
    loads[1].client.timeout_ns = 7 * NS_PER_S;
    cut_off_init(&cut_off);
    cut_off_begin(&cut_off, &spec);
}

static void answer(uint32_t load, uint32_t count, int64_t latency_ns)
{
    for (uint32_t i = 0; i < count; i++) {
        cut_off_on_answer(&cut_off, load, END - latency_ns, END);
    }
}

static uint64_t finish(void)
{
    struct histogram all;
    cut_off_end(&cut_off, END, &all);
    return all.count;
}

/* Nothing is known of how long answers take but how long a client would have waited. */
TEST(cut_off, before_the_first_answer_the_time_out_decides)
{
    begin();
    CHECK_EQUAL(finish(), 0);
    CHECK(cut_off_has(&cut_off, 0, END - 3 * NS_PER_S + 1));
    CHECK(!cut_off_has(&cut_off, 0, END - 3 * NS_PER_S)); /* that was its own time-out */
    CHECK(cut_off_has(&cut_off, 1, END - 7 * NS_PER_S + 1));
    cut_off_release(&cut_off);
}

TEST(cut_off, a_fast_load_does_not_speak_for_a_slow_one)
{
    begin();
    answer(0, 1000, NS_PER_MS);
    answer(1, 10, 2 * NS_PER_S);
    CHECK_EQUAL(finish(), 1010);
    CHECK(cut_off_has(&cut_off, 0, END - NS_PER_MS));
    CHECK(!cut_off_has(&cut_off, 0, END - 2 * NS_PER_MS));
    CHECK(cut_off_has(&cut_off, 1, END - 2 * NS_PER_S));
    CHECK(!cut_off_has(&cut_off, 1, END - 3 * NS_PER_S));
    cut_off_release(&cut_off);
}

/* One answer in two hundred that took ten seconds excuses nobody, three do. */
TEST(cut_off, the_slowest_answers_count_from_one_percent_on)
{
    for (uint32_t slow = 1; slow <= 3; slow += 2) {
        begin();
        answer(0, 200 - slow, NS_PER_MS);
        answer(0, slow, 10 * NS_PER_S);
        finish();
        CHECK_EQUAL(cut_off_has(&cut_off, 0, END - 5 * NS_PER_S), slow == 3);
        cut_off_release(&cut_off);
    }
}

/* Half of the responses took 4 s. They excuse a wait of 2 s only while responses still arrive. */
TEST(cut_off, an_earlier_stall_does_not_excuse_silence_at_the_end)
{
    for (int64_t silence_s = 0; silence_s <= 3; silence_s += 3) {
        const int64_t last_ns = END - silence_s * NS_PER_S;
        begin();
        for (uint32_t i = 0; i < 5000; i++) {
            cut_off_on_answer(&cut_off, 0, 0, 4 * NS_PER_S);
            cut_off_on_answer(&cut_off, 0, last_ns - NS_PER_MS, last_ns);
        }
        finish();
        CHECK(cut_off_has(&cut_off, 0, END - NS_PER_MS));
        CHECK_EQUAL(cut_off_has(&cut_off, 0, END - 2 * NS_PER_S), silence_s == 0);
        cut_off_release(&cut_off);
    }
}

/* One closed-loop client: every 50th operation takes 300 ms, and the run ends during one. */
TEST(cut_off, a_recurring_slow_operation_is_not_silence)
{
    begin();
    int64_t now = END - 250 * NS_PER_MS - 200 * (349 * NS_PER_MS);
    for (uint32_t i = 0; i < 200 * 50; i++) {
        const int64_t latency_ns = i % 50 == 0 ? 300 * NS_PER_MS : NS_PER_MS;
        cut_off_on_answer(&cut_off, 0, now, now + latency_ns);
        now += latency_ns;
    }
    finish();
    CHECK_EQUAL(END - now, 250 * NS_PER_MS);
    CHECK(cut_off_has(&cut_off, 0, now));
    cut_off_release(&cut_off);
}
