/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Regions, from scenario text to request arrival: distances, measurements between two regions, and
 * the targets of a regional fault. */
#include "tests/unit/mistake.h"
#include "tests/unit/scripted_model.h"

#include "analysis/measure/threshold.h"
#include "sim/base/globe.h"
#include "sim/input/scenario.h"
#include "tests/unit/text_scenario.h"

#include <unistd.h>

#define LOADS_MAX 4

static const struct catalog catalog = {.find_model = find_scripted,
                                       .read_threshold = threshold_read};

/* False when it is wrong, and then release() is due as well. */
static bool compile_among(const char *regions, const char *body)
{
    char text[4096];
    snprintf(text, sizeof(text),
             "squall: 2\nname: t\ntime: {warmup: 1s, limit: 60s}\nregions: {%s}\n%s", regions,
             body);
    return compile_text(text, &catalog);
}

static bool compile(const char *body)
{
    return compile_among("virginia: {at: [38.9, -77.4]}, ireland: {at: [53.3, -6.3]}, "
                         "tokyo: {at: [35.7, 139.7]}",
                         body);
}

static bool compile_links(const char *links)
{
    char body[2048];
    snprintf(body, sizeof(body), "system: {model: x, nodes: 3}\nnetwork: {links: [%s]}\n", links);
    return compile(body);
}

/* ------------------------------------------------------------------------------- distances */

TEST(region, distances_are_those_of_the_haversine_formula)
{
    static const struct {
        struct globe_point from;
        struct globe_point to;
        int64_t m;
    } rows[] = {
        {{38900000, -77400000}, {53300000, -6300000}, 5464752},
        {{53300000, -6300000}, {35700000, 139700000}, 9589834},
        {{35700000, 139700000}, {-33900000, 151200000}, 7830914},
        {{0, 179900000}, {0, -179900000}, 22239},
        {{90000000, 0}, {-90000000, 77000000}, 20015115},
        {{53300000, -6300000}, {53300010, -6300000}, 1},
        {{53300000, -6300000}, {53300000, -6300000}, 0},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        CHECK_EQUAL(globe_distance_m(&rows[i].from, &rows[i].to), rows[i].m);
        CHECK_EQUAL(globe_distance_m(&rows[i].to, &rows[i].from), rows[i].m);
    }
    CHECK_EQUAL(globe_fibre_ns(5464752), 27343 * NS_PER_US);
}

/* ------------------------------------------------------------------------------- laws */

static int64_t quantile_of(const struct spec_link *link, uint32_t percent)
{
    return link->latency_ns + dist_quantile(&link->jitter, RNG_ALWAYS / 100 * percent);
}

static bool is_near(int64_t value, int64_t wanted)
{
    return value > wanted - wanted / 1000 && value < wanted + wanted / 1000;
}

TEST(region, a_median_and_a_p99_hold_and_nothing_is_faster_than_light)
{
    REQUIRE(compile_links("{between: [virginia, ireland], latency: {median: 76ms, p99: 100ms, "
                          "roundTrip: true}}"));
    REQUIRE(spec.link_rule_count == 3);
    const struct spec_link *link = &spec.link_rules[2].link;
    CHECK(is_near(quantile_of(link, 50), 38 * NS_PER_MS));
    CHECK(is_near(quantile_of(link, 99), 50 * NS_PER_MS));
    CHECK(quantile_of(link, 0) >= 27343 * NS_PER_US);
    release();
}

TEST(region, what_is_not_measured_takes_twice_as_long_as_light)
{
    REQUIRE(compile_links("{between: [region=ireland, virginia], loss: 1%}"));
    REQUIRE(spec.link_rule_count == 3);
    CHECK_EQUAL(spec.link_rules[0].from_regions, 1); /* virginia, tokyo */
    CHECK_EQUAL(spec.link_rules[0].to_regions, 4);
    CHECK_EQUAL(spec.link_rules[2].link.latency_ns, 54686 * NS_PER_US);
    CHECK(spec.link_rules[2].link.loss > 0);
    CHECK_EQUAL(spec.link_rules[1].link.latency_ns, 95964 * NS_PER_US);
    release();
}

TEST(region, links_between_regions_inherit_all_but_the_latency)
{
    REQUIRE(compile("system: {model: x, nodes: 3}\n"
                    "network:\n"
                    "  default: {latency: 3ms, jitter: 1ms, loss: 2%}\n"
                    "  links:\n"
                    "    - {between: [virginia, ireland], duplicate: 1%}\n"
                    "    - {between: [virginia, tokyo], latency: 90ms}\n"
                    "    - {between: [ireland, tokyo], latency: {median: 100ms, p99: 120ms}}\n"
                    "    - {between: [tokyo, region=tokyo], duplicate: 1%}\n"));
    REQUIRE(spec.link_rule_count == 4);
    const struct spec_link_rule *rules = spec.link_rules;
    CHECK_EQUAL(rules[0].link.latency_ns, 53686 * NS_PER_US);
    CHECK_EQUAL(rules[0].link.jitter.b, 2 * NS_PER_MS);
    CHECK_EQUAL(rules[1].link.latency_ns, 89 * NS_PER_MS);
    CHECK_EQUAL(rules[2].link.jitter.kind, DIST_LOGNORMAL);
    CHECK_EQUAL(rules[3].link.latency_ns, 2 * NS_PER_MS);
    for (uint32_t i = 0; i < 4; i++) {
        CHECK_EQUAL(rules[i].link.loss, spec.link_default.loss);
    }
    release();
}

TEST(region, nothing_is_faster_than_light)
{
    static const char *const latencies[] = {
        "27342us",
        "{value: 54ms, roundTrip: true}",
        "{median: 20ms, p99: 90ms}",
        "{points: [{at: 0%, value: 27ms}, {at: 100%, value: 90ms}]}",
        "40ms, jitter: 20ms",
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(latencies); i++) {
        char link[256];
        snprintf(link, sizeof(link), "{between: [virginia, ireland], latency: %s}", latencies[i]);
        CHECK(!compile_links(link));
        REQUIRE(diag.count > 0);
        CHECK_ERROR(&diag, "faster-than-light | 27.343");
        release();
    }
    CHECK(compile_links("{between: [virginia, ireland], latency: 27343us}"));
    release();
    CHECK(!compile_links("{between: [node=n1, node=n2], latency: 1ms}"));
    release();
}

TEST(region, a_place_that_is_nowhere_is_named_once_and_two_may_be_in_one_town)
{
#define THREE_NODES "system: {model: x, nodes: 3}\n"
    CHECK(!compile_among("a: {at: [1, 2]}, b: {at: [3, 4]}, c: {}", THREE_NODES));
    CHECK_EQUAL(diag.count, 1);
    CHECK_ERROR(&diag, "unknown-distance 4:48 | 'c'");
    release();
    CHECK(!compile_among("a: {at: [1, 2]}, b: {at: [300, 4]}", THREE_NODES));
    CHECK_EQUAL(diag.count, 1);
    release();
    CHECK(compile_among("a: {at: [1, 2]}, b: {at: [1, 2]}", THREE_NODES));
    CHECK_EQUAL(spec.link_rule_count, 0);
    release();
    CHECK(compile_among("a: {}, b: {}, c: {}", THREE_NODES)); /* racks */
    CHECK_EQUAL(spec.link_rule_count, 0);
    CHECK_EQUAL(spec.region_count, 3);
    release();
}

TEST(region, nodes_are_shared_out_evenly_or_as_their_group_says)
{
    REQUIRE(compile("system: {groups: [{name: a, model: x, nodes: 5}, {name: b, model: x, nodes: "
                    "2, region: tokyo}, {name: c, model: x, nodes: 3, region: [tokyo, virginia, "
                    "virginia]}]}\n"));
    CHECK_EQUAL(node_set_word(&spec.regions[0].nodes), 0x3 | 0x300);
    CHECK_EQUAL(node_set_word(&spec.regions[1].nodes), 0xc);
    CHECK_EQUAL(node_set_word(&spec.regions[2].nodes), 0x10 | 0x60 | 0x80);
    release();
}

TEST(region, thresholds_of_a_place_need_clients_there)
{
    static const struct {
        const char *threshold;
        const char *wanted; /* NULL: it is fine */
    } rows[] = {
        {"latency{region:ireland}: 'p(99) < 1s'", NULL},
        {"latency{region:tokyo}: 'p(99) < 1s'", "unknown-region 8:3 | 'tokyo'"},
        {"latency{region:irland}: 'p(99) < 1s'", "unknown-region 8:3 | 'irland'"},
        {"user-uptime{region:ireland}: 'rate > 9%'", "invalid-condition 8:3 | 'region:'"},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        char body[512];
        snprintf(body, sizeof(body),
                 "system: {model: x}\nload: {a: {region: ireland, rate: 1/s}}\nthresholds:\n  %s\n",
                 rows[i].threshold);
        CHECK_EQUAL(compile(body), rows[i].wanted == NULL);
        if (rows[i].wanted != NULL) {
            CHECK_ERROR(&diag, rows[i].wanted);
        }
        release();
    }
}

/* ------------------------------------------------------------------------------- samples */

/* One way that people write the same five times. */
static void write_file(const char *path, const char *text)
{
    FILE *file = fopen(path, "wb");
    REQUIRE(file != NULL);
    fputs(text, file);
    fclose(file);
}

static bool compile_samples(const char *text)
{
    char path[64];
    char link[256];
    snprintf(path, sizeof(path), "/tmp/squall-samples-%ld.csv", (long)getpid());
    snprintf(link, sizeof(link),
             "{between: [virginia, ireland], latency: {samples: %s, roundTrip: true}}", path);
    write_file(path, text);
    const bool is_fine = compile_links(link);
    unlink(path);
    return is_fine;
}

TEST(region, samples_mean_the_same_however_they_are_written)
{
    static const char *const texts[] = {
        "70ms\n71.5ms\n72ms\n80ms\n100ms\n",
        "rtt_ms\n100\n80\n72\n71.5\n70",
        "\xef\xbb\xbfRTT [ms]\r\n70\r\n71,5\r\n72,0\r\n80,0\r\n100,0\r\n",
        "\xef\xbb\xbfNr;RTT (ms)\r\n1;70\r\n2;71,5\r\n3;72\r\n4;80\r\n5;100\r\n",
        "#May\n\nat,rttMs,host\n1:0,70,a\n1:1,71.5,a\n1:2,72,b\n1:3,80,b\n1:4,100,b\n",
        "\"0.070 s\"\t1\n\"71500 us\"\t2\n\"72 ms\"\t3\n\"0.08 s\"\t4\n\"100000000ns\"\t5\n",
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(texts); i++) {
        REQUIRE(compile_samples(texts[i]));
        const struct spec_link *link = &spec.link_rules[spec.link_rule_count - 1].link;
        CHECK_EQUAL(quantile_of(link, 0), 35 * NS_PER_MS);
        CHECK(is_near(quantile_of(link, 25), 35750 * NS_PER_US));
        CHECK(is_near(quantile_of(link, 50), 36 * NS_PER_MS));
        CHECK(is_near(quantile_of(link, 75), 40 * NS_PER_MS));
        CHECK(strstr(spec.canonical, "samples") == NULL);
        release();
    }
}

/* `squall import` refuses a table with two readings, but a scenario that uses it still runs. */
TEST(region, samples_that_are_left_out_or_doubtful_give_a_warning)
{
    static const struct {
        const char *text;
        const char *wanted;
    } rows[] = {
        {"host,rtt_ms\na,70\nb,70\nTotal,140\n", "omitted-rows | 4"},
        {"host,rtt_ms\na,\nb,70\n", "omitted-rows | 2"},
        {"added (ms),latency\n70,200\n", "ambiguous-column 1:1 | 'latency'"},
        {"delay_ms,elapsed (seconds)\n70,200\n", "ambiguous-column 1:1 | 'delay_ms'"},
        {"host;rtt_ms\na;70,000\n", "suspicious-value 2:1 | '70,000'"},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        REQUIRE(compile_samples(rows[i].text));
        REQUIRE(diag.warning_count == 1);
        CHECK_WARNING(&diag, rows[i].wanted);
        CHECK(is_near(quantile_of(&spec.link_rules[spec.link_rule_count - 1].link, 99),
                      35 * NS_PER_MS));
        release();
    }
}

TEST(region, samples_that_cannot_be_understood_say_why)
{
    static const struct {
        const char *text;
        const char *wanted;
    } rows[] = {
        {"70\n71\n", "missing-unit 1:1"},
        {"a_ms,b_ms\n70,71\n", "ambiguous-column 1:1"},
        {"rtt_ms\n70\n-\n", "invalid-row 3:1 | '-'"},
        {"rtt_ms\n# a note!\n#DIV/0!\n70\n", "invalid-row 3:1 | '#DIV/0!'"},
        {"rtt_ms,host\n70,a\n#N/A,b\n", "invalid-row 3:1 | '#N/A'"},
        {"rtt_ms\n", "empty-file"},
        {"", "empty-file"},
        {"hello world\nfoo\n", "missing-column 1:1"},
        {"71,5 ms\n72,1 ms\n", "ambiguous-number 1:1 | '71,5 ms'"},
        {"\"71,5 ms\"\n", "ambiguous-number 1:1"},
        {"host,rtt_ms\na,70\na,71,5\n", "ambiguous-number 3:1 | 'a,71,5'"},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        CHECK(!compile_samples(rows[i].text));
        REQUIRE(diag.count > 0);
        CHECK_ERROR(&diag, rows[i].wanted);
        release();
    }
}

/* ------------------------------------------------------------------------------- runs */

/* From the load's first operation on, as each node sees them. */
static struct {
    int64_t first_ns;
    uint32_t while_cut; /* sent between 10 and 20 s, without those on their way at the edges */
} arrivals[LOADS_MAX][3];

static void note_arrival(struct sq_env *env, const struct sq_request *request)
{
    const uint32_t load = (request->reply_to.caller & 0xffff) - spec.node_count;
    const sq_time now = world_now(node_of(env)->world);
    REQUIRE(load < LOADS_MAX);
    if (arrivals[load][env->self].first_ns == 0) {
        arrivals[load][env->self].first_ns = now;
    }
    arrivals[load][env->self].while_cut += now > 10500 * NS_PER_MS && now < 20 * NS_PER_S ? 1 : 0;
    const struct sq_kv_reply reply = {.value = 0};
    env->call->reply(env, request->reply_to, SQ_OK, SQ_NODE_NONE, &reply, sizeof(reply));
}

/* Clients of each place ask the node of each place: 9 groups with one node would be as good, but
 * random routes ask everybody soon enough. */
static void run_places(const char *region, const char *rest)
{
    char body[2048];
    snprintf(body, sizeof(body),
             "system: {model: x, nodes: 3, region: %s, host: {cpu: {perMessage: 0s, perByte: "
             "0s}}}\n"
             "network:\n"
             "  default: {latency: 1ms, bandwidth: unlimited}\n"
             "  links: [{between: [virginia, ireland], latency: 40ms}, "
             "{between: [ireland, tokyo], latency: 120ms}]\n"
             "client: {route: random}\n"
             "load:\n"
             "  none: {rate: 20/s}\n"
             "  virginia: {region: virginia, rate: 20/s}\n"
             "  ireland: {region: ireland, rate: 20/s}\n"
             "  tokyo: {region: tokyo, rate: 20/s}\n%s",
             region, rest);
    memset(arrivals, 0, sizeof(arrivals));
    REQUIRE(compile(body));
    struct world *world = world_new();
    script = (struct script){.request = note_arrival};
    world_reset(world, &spec, 1, &keeper);
    world_run(world, 30 * NS_PER_S, UINT64_MAX);
    world_free(world);
}

TEST(region, clients_are_as_far_from_each_node_as_their_place_is)
{
    static const int64_t ways_us[LOADS_MAX][3] = {
        {1000, 1000, 1000}, {1000, 40000, 108948}, {40000, 1000, 120000}, {108948, 120000, 1000}};
    run_places("[virginia, ireland, tokyo]", "");
    for (uint32_t load = 0; load < LOADS_MAX; load++) {
        for (uint32_t node = 0; node < 3; node++) {
            /* one every 50 ms */
            CHECK_EQUAL((arrivals[load][node].first_ns - ways_us[load][node] * NS_PER_US) %
                            (50 * NS_PER_MS),
                        0);
        }
    }
    release();
}

/* Whom the nodes hear while the fault is there: a bit for each node, and a row for each load. */
static void check_cut(const char *selector, const char *region, const uint32_t open[LOADS_MAX])
{
    char rest[256];
    snprintf(rest, sizeof(rest),
             "faults: [{name: cut, kind: NetworkChaos, action: partition, mode: all, %s, at: 10s, "
             "duration: 10s}]\n",
             selector);
    run_places(region, rest);
    for (uint32_t load = 0; load < LOADS_MAX; load++) {
        uint32_t heard = 0;
        for (uint32_t node = 0; node < 3; node++) {
            heard |= arrivals[load][node].while_cut > 0 ? 1U << node : 0;
        }
        CHECK_EQUAL(heard, open[load]);
    }
    release();
}

TEST(region, a_region_is_cut_off_with_its_clients)
{
    static const char everywhere[] = "[virginia, ireland, tokyo]";
    check_cut("selector: {region: ireland}", everywhere, (const uint32_t[]){7, 5, 2, 5});
    check_cut("selector: {region: ireland}, target: {region: tokyo}", everywhere,
              (const uint32_t[]){7, 7, 3, 5});
    check_cut("selector: {node: n2}", everywhere, (const uint32_t[]){7, 7, 7, 7});
    /* All nodes, and none, stand there. */
    check_cut("selector: {region: ireland}", "ireland", (const uint32_t[]){7, 0, 7, 0});
    check_cut("selector: {region: tokyo}", "ireland", (const uint32_t[]){7, 7, 7, 0});
}
