/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The guarantees of `transport: tcp`, exact to the millisecond where no timer runs. One-way latency
 * is 1 ms, so after the first acknowledgement the timeout is 204 ms: SRTT 2 ms plus Linux's minimum
 * of 200 ms, in ticks of 4 ms. Timers expire late: by a tick, from 252 ms on by up to 32 ms, from 2
 * s on by up to 256 ms, and from 16 s on by up to 2 s. */
#include "tests/unit/scripted_model.h"

#include "sim/core/tcp_state.h"
#include "sim/spec/judging.h"

#define MS       NS_PER_MS
#define REFUSED  1000 /* + number: the connection had broken, the message was not sent */
#define EVERY_MS UINT32_MAX

/* When n1 sends the messages 1, 2, 3, ... to n2; ends with 0. EVERY_MS: one each ms for 3 s. */
static const uint32_t *sends_ms;

static enum sq_status boot_sends(struct sq_env *env)
{
    for (uint32_t i = 0; env->self == 0 && sends_ms[i] != 0; i++) {
        env->clock->start(env, sends_ms[i] == EVERY_MS ? MS : sends_ms[i] * MS, i + 1);
    }
    return SQ_OK;
}

static void timer_sends(struct sq_env *env, uint64_t tag)
{
    const struct sq_buffer buffer = {&tag, sizeof(tag)};
    if (env->net->send(env, 1, &buffer, 1) != SQ_OK) {
        note(env, REFUSED + tag);
    }
    if (sends_ms[0] == EVERY_MS && tag < 3000) {
        env->clock->start(env, MS, tag + 1);
    }
}

static void note_number(struct sq_env *env, sq_node, const void *data, size_t size)
{
    uint64_t number = 0;
    memcpy(&number, data, size);
    note(env, number);
}

static const struct script numbers = {
    .boot = boot_sends, .timer = timer_sends, .deliver = note_number};

/* Messages at these times, with these faults and tcp_retries2. */
static void send_with(uint32_t retries, const uint32_t *times_ms, struct spec_fault *list,
                      uint32_t count, int64_t until_ms)
{
    struct world_fixture fixture;
    struct world *world = begin(&fixture, 2, numbers);
    sends_ms = times_ms;
    fixture.spec.link_default.is_tcp = true;
    fixture.spec.link_default.tcp_retries = retries;
    fixture.spec.limit_ns = until_ms * MS;
    fixture.spec.faults = list;
    fixture.spec.fault_count = count;
    run(world, &fixture, 1, until_ms * MS);
    world_free(world);
}

static void send_at(const uint32_t *times_ms, struct spec_fault *list, uint32_t count,
                    int64_t until_ms)
{
    send_with(15, times_ms, list, count, until_ms);
}

static struct spec_fault cut_of(int64_t at_ms, int64_t ms)
{
    return fault_of(SPEC_NETWORK_CHAOS, SPEC_ACTION_PARTITION, 1, at_ms, ms);
}

struct expected {
    uint64_t what;
    int64_t ms;
    int64_t late_ms; /* at most, by timers */
};

static void check_notes(const struct expected *expected, uint32_t count)
{
    CHECK_EQUAL(note_count, count);
    for (uint32_t i = 0; i < note_count && i < count; i++) {
        CHECK_EQUAL(notes[i].what, expected[i].what);
        CHECK(notes[i].time / MS >= expected[i].ms);
        CHECK(notes[i].time / MS <= expected[i].ms + expected[i].late_ms);
    }
}

#define CHECK_NOTES(...)                                                                           \
    check_notes((const struct expected[]){__VA_ARGS__},                                            \
                sizeof((const struct expected[]){__VA_ARGS__}) / sizeof(struct expected))

TEST(tcp, messages_arrive_in_order_and_once_whatever_the_link_does)
{
    static const uint32_t all[] = {EVERY_MS, 0};
    struct spec_fault list[] = {fault_of(SPEC_NETWORK_CHAOS, SPEC_ACTION_DUPLICATE, 1, 0, 60000),
                                fault_of(SPEC_NETWORK_CHAOS, SPEC_ACTION_LOSS, 1, 0, 60000),
                                fault_of(SPEC_NETWORK_CHAOS, SPEC_ACTION_DELAY, 1, 0, 60000),
                                cut_of(1500, 300)};
    list[1].probability = RNG_ALWAYS / 5;
    list[2].delay = (struct dist){.kind = DIST_UNIFORM, .a = 0, .b = 30 * MS};
    send_at(all, list, 4, 60000);
    CHECK_EQUAL(note_count, 3000);
    for (uint32_t i = 0; i < note_count; i++) {
        CHECK_EQUAL(notes[i].what, i + 1);
    }
}

TEST(tcp, a_lost_message_is_sent_again_after_the_time_out_and_those_behind_it_wait)
{
    static const uint32_t times[] = {100, 300, 320, 0};
    struct spec_fault cut = cut_of(299, 2);
    send_at(times, &cut, 1, 5000);
    CHECK_NOTES({1, 101, 0}, {2, 505, 4}, {3, 505, 4});
}

/* Sent again after 1, 2, 3, 4, 5, 7 and 11 s. */
TEST(tcp, a_connection_is_made_by_a_timer_that_doubles_after_five_times)
{
    static const uint32_t times[] = {100, 200, 0};
    struct spec_fault cut = cut_of(99, 2);
    send_at(times, &cut, 1, 5000);
    CHECK_NOTES({1, 1101, 32}, {2, 1103, 32});
    cut = cut_of(99, 8000);
    send_at(times, &cut, 1, 20000);
    CHECK_NOTES({1, 11101, 448}, {2, 11103, 448});
}

/* Sent again for the tenth time after 67 s, and given up after 131 s. */
TEST(tcp, a_connection_that_cannot_be_made_is_given_up)
{
    static const uint32_t times[] = {100, 131000, 137000, 138000, 0};
    struct spec_fault cut = cut_of(99, 137800);
    send_at(times, &cut, 1, 150000);
    CHECK_NOTES({REFUSED + 3, 137000, 0}, {4, 138001, 0});
}

TEST(tcp, three_later_messages_tell_of_a_lost_one)
{
    static const uint32_t times[] = {100, 300, 310, 320, 330, 0};
    struct spec_fault cut = cut_of(299, 2);
    send_at(times, &cut, 1, 5000);
    CHECK_NOTES({1, 101, 0}, {2, 333, 0}, {3, 333, 0}, {4, 333, 0}, {5, 333, 0});
}

static uint64_t transmissions_of_second_gap;

/* Message 3 waits behind message 2, which was lost twice. While the sender handles a second gap,
 * message 3 is marked as missing. A scan from the oldest message would retransmit it. */
static void timer_marks(struct sq_env *env, uint64_t tag)
{
    struct tcp *tcp = net_tcp(node_of(env)->world->net, (struct net_way){.from = 0, .to = 1});
    if (tag == 8) {
        tcp->first->next->has_arrived = false;
        transmissions_of_second_gap = tcp->transmissions;
    } else if (tag == 12) {
        tcp->first->next->has_arrived = true;
        transmissions_of_second_gap = tcp->transmissions - transmissions_of_second_gap;
    }
    timer_sends(env, tag);
}

TEST(tcp, a_gap_does_not_rescan_the_backlog)
{
    static const uint32_t times[] = {100, 300, 310, 320, 330, 340, 350, 360, 370, 380, 390, 400, 0};
    struct spec_fault cuts[] = {cut_of(299, 2), cut_of(332, 2), cut_of(359, 2)};
    struct world_fixture fixture;
    struct script marking = numbers;
    marking.timer = timer_marks;
    struct world *world = begin(&fixture, 2, marking);
    sends_ms = times;
    fixture.spec.link_default.is_tcp = true;
    fixture.spec.link_default.tcp_retries = 15;
    fixture.spec.faults = cuts;
    fixture.spec.fault_count = 3;
    run(world, &fixture, 1, 1000 * MS);
    world_free(world);
    CHECK_EQUAL(transmissions_of_second_gap, 5); /* messages 8 to 11, and message 8 again */
    CHECK_EQUAL(note_count, 12);
}

/* Time-outs 204, 408, 816, 1632, 3264 and 6528 ms after the message: the first one doubles nothing.
 */
TEST(tcp, what_a_cut_holds_leaves_when_the_doubled_timer_runs_out_after_it)
{
    static const uint32_t times[] = {100, 1000, 1300, 6500, 0};
    struct spec_fault cut = cut_of(999, 5000);
    send_at(times, &cut, 1, 20000);
    CHECK_NOTES({1, 101, 0}, {2, 7529, 360}, {3, 7531, 360}, {4, 7531, 360});
}

TEST(tcp, a_cut_of_the_way_back_alone_stops_a_connection_too)
{
    static const uint32_t times[] = {100, 1000, 1100, 1300, 8000, 0};
    struct spec_fault cut = cut_of(999, 5000);
    cut.direction = SPEC_DIRECTION_FROM;
    send_at(times, &cut, 1, 20000);
    CHECK_NOTES({1, 101, 0}, {2, 1001, 0}, {3, 1101, 0}, {4, 7531, 360}, {5, 8001, 0});
}

/* The first retransmission after the probe is at 1.4 s, the first time-out 924.6 s after it at
 * 929.9 s and up to 19 s later. */
TEST(tcp, a_connection_is_given_up_after_tcp_retries2)
{
    static const uint32_t times[] = {100, 1000, 929800, 950000, 952000, 0};
    struct spec_fault cut = cut_of(999, 950000);
    send_at(times, &cut, 1, 960000);
    CHECK_NOTES({1, 101, 0}, {REFUSED + 4, 950000, 0}, {5, 952001, 0});
}

/* 12.6 s after the first retransmission, and the next time-out after that. */
TEST(tcp, fewer_retries_give_up_sooner)
{
    static const uint32_t times[] = {100, 1000, 13000, 30000, 61000, 0};
    struct spec_fault cut = cut_of(999, 59000);
    send_with(5, times, &cut, 1, 70000);
    CHECK_NOTES({1, 101, 0}, {REFUSED + 4, 30000, 0}, {5, 61001, 0});
}

TEST(tcp, the_death_of_a_process_closes_its_connections_at_once)
{
    static const uint32_t times[] = {100, 250, 260, 270, 350, 0};
    struct spec_fault kill = fault_of(SPEC_NODE_CHAOS, SPEC_ACTION_KILL, 2, 200, 100);
    send_at(times, &kill, 1, 5000);
    CHECK_NOTES({1, 101, 0}, {REFUSED + 2, 250, 0}, {REFUSED + 4, 270, 0}, {5, 351, 0});
}

static struct spec_fault reset_of(int64_t at_ms)
{
    struct spec_fault fault = fault_of(SPEC_NETWORK_CHAOS, SPEC_ACTION_RESET, 1, at_ms, 0);
    fault.probability = RNG_ALWAYS;
    return fault;
}

/* An RST on the way: the next write fails, and the one after it makes a new connection. */
TEST(tcp, who_sends_over_a_connection_that_was_reset_learns_it)
{
    static const uint32_t times[] = {100, 250, 260, 0};
    struct spec_fault reset = reset_of(200);
    send_at(times, &reset, 1, 5000);
    CHECK_NOTES({1, 101, 0}, {REFUSED + 2, 250, 0}, {3, 261, 0});
}

/* Sent again at 454 ms to nobody, and at 658 ms to a machine that knows of no connection. */
TEST(tcp, a_power_loss_is_silent_until_something_is_sent_again)
{
    static const uint32_t times[] = {100, 250, 600, 900, 950, 0};
    struct spec_fault dark = fault_of(SPEC_NODE_CHAOS, SPEC_ACTION_POWER_LOSS, 2, 200, 300);
    send_at(times, &dark, 1, 5000);
    CHECK_NOTES({1, 101, 0}, {REFUSED + 4, 900, 0}, {5, 951, 0});
}

static void answer(struct sq_env *env, const struct sq_request *request)
{
    const struct sq_kv_reply reply = {0};
    env->call->reply(env, request->reply_to, SQ_OK, SQ_NODE_NONE, &reply, sizeof(reply));
}

static void answer_for_29s(struct sq_env *env, const struct sq_request *request)
{
    if (env->clock->monotonic(env) < 29 * NS_PER_S) {
        answer(env, request);
    }
}

/* The run lasts 30 s, and then written keys are read back, which nobody answers. The timer would
 * run out at 52.5 s. */
TEST(tcp, the_closing_audit_waits_for_no_doubled_timer)
{
    static const uint32_t times[] = {100, 1000, 0};
    struct spec_fault cut = cut_of(999, 100000);
    struct world_fixture fixture;
    struct spec_check wanted = {.word = SPEC_ALWAYS, .name = "no-lost-acked-write"};
    struct script what = numbers;
    what.request = answer_for_29s;
    struct world *world = begin(&fixture, 2, what);
    sends_ms = times;
    fixture.spec.link_default.is_tcp = true;
    fixture.spec.link_default.tcp_retries = 15;
    fixture.spec.load_count = 1;
    fixture.spec.limit_ns = 30 * NS_PER_S;
    fixture.spec.checks = &wanted;
    fixture.spec.check_count = 1;
    fixture.spec.faults = &cut;
    fixture.spec.fault_count = 1;
    run(world, &fixture, 1, 40 * NS_PER_S);
    world_free(world);
    REQUIRE(note_count == 2);
    CHECK(notes[1].time > 30 * NS_PER_S);
    CHECK(notes[1].time < 30 * NS_PER_S + 210 * MS);
}

/* ------------------------------------------------------------------------------------- clients */

static struct sq_operation done[NOTES_MAX];
static uint32_t done_count;

static void keep_done(void *, const struct sq_operation *operation)
{
    if (done_count < NOTES_MAX) {
        done[done_count++] = *operation;
    }
}

static const struct sq_observer watcher = {.on_complete = keep_done};

static void note_request(struct sq_env *env, const struct sq_request *)
{
    note(env, 0);
}

/* A load of ten operations a second, from 50 ms on for 950 ms, each sent once. `request`: NULL
 * answers nothing. */
static void ask(void (*request)(struct sq_env *env, const struct sq_request *request),
                struct spec_fault *fault)
{
    struct world_fixture fixture;
    struct world *world = begin(&fixture, 1, (struct script){.request = request});
    fixture.spec.link_clients.is_tcp = true;
    fixture.spec.link_clients.tcp_retries = 15;
    fixture.spec.load_count = 1;
    fixture.spec.faults = fault;
    fixture.spec.fault_count = 1;
    fixture.load.rate_per_1000s = 10000;
    fixture.load.arrivals = SPEC_ARRIVALS_UNIFORM;
    fixture.load.duration_ns = 950 * MS;
    fixture.load.client.timeout_ns = 5 * NS_PER_S;
    fixture.load.client.attempts_max = 1;
    done_count = 0;
    note_count = 0;
    world_reset(world, &fixture.spec, 1, &watcher);
    world_run(world, 9 * NS_PER_S, UINT64_MAX);
    world_free(world);
}

TEST(tcp, a_request_that_is_lost_delays_no_other)
{
    struct spec_fault loss = fault_of(SPEC_NETWORK_CHAOS, SPEC_ACTION_LOSS, 1, 0, 9000);
    loss.targets_clients = true;
    loss.probability = RNG_ALWAYS / 3;
    ask(answer, &loss);
    CHECK(done_count >= 9);
    uint32_t at_once = 0;
    for (uint32_t i = 0; i < done_count; i++) {
        const int64_t took_ns = done[i].completed - done[i].invoked;
        CHECK_EQUAL(done[i].status, SQ_OK);
        CHECK(took_ns == 2 * MS || took_ns >= 204 * MS);
        at_once += took_ns == 2 * MS ? 1 : 0;
    }
    CHECK(at_once > 0);
    CHECK(at_once < done_count);
}

TEST(tcp, nobody_sends_a_request_again_that_nobody_waits_for)
{
    struct spec_fault dark = fault_of(SPEC_NODE_CHAOS, SPEC_ACTION_POWER_LOSS, 1, 0, 5990);
    ask(note_request, &dark);
    CHECK(done_count >= 9);
    CHECK_EQUAL(note_count, 0);
    dark.duration.a = 2000 * MS;
    ask(note_request, &dark);
    CHECK(note_count >= 9);
}

TEST(tcp, a_caller_learns_at_once_of_a_reset)
{
    struct spec_fault reset = reset_of(960);
    reset.targets_clients = true;
    ask(NULL, &reset);
    CHECK(done_count >= 9);
    for (uint32_t i = 0; i < done_count; i++) {
        CHECK_EQUAL(done[i].completed, 960 * MS);
        CHECK_EQUAL(done[i].status, SQ_E_UNAVAILABLE);
        CHECK_EQUAL(done[i].outcome, SQ_OUTCOME_INFO);
    }
    const uint32_t all = done_count;
    uint32_t hit = 0;
    reset.probability = RNG_ALWAYS / 2; /* each request has a connection of its own */
    ask(NULL, &reset);
    for (uint32_t i = 0; i < done_count; i++) {
        hit += done[i].completed == 960 * MS;
    }
    CHECK(hit > 0);
    CHECK(hit < all);
}

TEST(tcp, a_caller_learns_at_once_that_the_process_died)
{
    struct spec_fault kill = fault_of(SPEC_NODE_CHAOS, SPEC_ACTION_KILL, 1, 960, 5000);
    ask(NULL, &kill);
    CHECK(done_count >= 9);
    for (uint32_t i = 0; i < done_count; i++) {
        CHECK_EQUAL(done[i].completed, 961 * MS);
        CHECK_EQUAL(done[i].status, SQ_E_UNAVAILABLE);
        CHECK_EQUAL(done[i].outcome, SQ_OUTCOME_INFO);
    }
}
