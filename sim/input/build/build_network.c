/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the links between nodes. */
#include "sim/input/build/build.h"

#include "sim/input/build/build_services.h"
#include "sim/input/language.h"

#include <inttypes.h>
#include <string.h>

#define LINK_RULES_MAX 4096

/* ------------------------------------------------------------------------------- the words */

static const struct schema_key loss_keys[] = {
    {.name = "loss",
     .type = SCHEMA_PERCENT,
     .is_required = true,
     .description = "Probability that a message is lost",
     .example = "1%"},
};
static const struct schema_object loss_object = OBJECT_SHORT("loss", loss_keys, "loss");

static const struct schema_key duplicate_keys[] = {
    {.name = "duplicate",
     .type = SCHEMA_PERCENT,
     .is_required = true,
     .description = "Probability that a message is duplicated",
     .example = "1%"},
};
static const struct schema_object duplicate_object =
    OBJECT_SHORT("duplicate", duplicate_keys, "duplicate");

#define TRANSPORT_TEXT                                                                             \
    "Transport protocol. With 'datagram', lost messages are not retransmitted.\n      With "       \
    "'tcp', messages are delivered once and in order. A lost message is retransmitted after a "    \
    "timeout, which starts at 200ms and doubles up to 120s, as on Linux. It is retransmitted "     \
    "sooner if three later messages arrive (fast retransmit). Later messages wait for the "        \
    "retransmission. A TCP connection is dropped after 924s of failed retransmissions "            \
    "(tcp_retries2). When a process dies, its connections close immediately. When a host loses "   \
    "power, its peers are not notified. Client requests are an exception to in-order delivery: a " \
    "lost request does not delay other requests"

#define RETRIES_TEXT                                                                               \
    "Number of retransmission timeouts before TCP drops a connection. A new connection is then "   \
    "made. As with net.ipv4.tcp_retries2, the value 15 drops a connection after 924s, and 5 "      \
    "(recommended by Elasticsearch) drops it after 12.6s"

#define LINK_KEYS                                                                                  \
    {.name = "latency",                                                                            \
     .form = SCHEMA_EITHER,                                                                        \
     .type = SCHEMA_DURATION,                                                                      \
     .object = &law_object,                                                                        \
     .word = "distance",                                                                           \
     .initial = "500us",                                                                           \
     .max = HOUR,                                                                                  \
     .description = "One-way latency. Give a duration, optionally with 'jitter', or a "            \
                    "distribution such as {median: 76ms, p99: 90ms, roundTrip: true}. For a link " \
                    "between two regions, 'latency: distance' sets the latency to twice the time " \
                    "that light in fiber needs between the regions",                               \
     .example = "1ms"},                                                                            \
        {.name = "jitter",                                                                         \
         .type = SCHEMA_DURATION,                                                                  \
         .initial = "0s",                                                                          \
         .max = HOUR,                                                                              \
         .description = "Amount of random variation in latency. By default, latency varies by up " \
                        "to this much in either direction (see 'distribution')",                   \
         .example = "100us"},                                                                      \
        {.name = "distribution",                                                                   \
         .type = SCHEMA_CHOICE,                                                                    \
         .choices = JITTER_DISTRIBUTIONS,                                                          \
         .initial = "uniform",                                                                     \
         .example = "lognormal",                                                                   \
         .description =                                                                            \
             "Probability distribution of the random variation in latency. With 'uniform', the "   \
             "latency varies by up to 'jitter' in either direction.\n      With 'exponential', "   \
             "an exponentially distributed delay with the mean 'jitter' is added to the "          \
             "latency.\n      With 'lognormal', the added delay has the median 'jitter' and a "    \
             "99th percentile of 4 times 'jitter'.\n      With 'pareto', the added delay is "      \
             "heavy-tailed (Pareto shape 1.5) and lies between half of 'jitter' and 100 times "    \
             "'jitter'"},                                                                          \
        {.name = "loss",                                                                           \
         .form = SCHEMA_EITHER,                                                                    \
         .type = SCHEMA_PERCENT,                                                                   \
         .object = &loss_object,                                                                   \
         .initial = "0%",                                                                          \
         .description = "Probability that a message is lost",                                      \
         .example = "0.01%"},                                                                      \
        {.name = "duplicate",                                                                      \
         .form = SCHEMA_EITHER,                                                                    \
         .type = SCHEMA_PERCENT,                                                                   \
         .object = &duplicate_object,                                                              \
         .initial = "0%",                                                                          \
         .example = "0.01%",                                                                       \
         .description = "Probability that a datagram is duplicated. TCP discards duplicates, "     \
                        "but UDP between real programs does not"},                                 \
        {.name = "bandwidth",                                                                      \
         .type = SCHEMA_BANDWIDTH,                                                                 \
         .word = "unlimited",                                                                      \
         .initial = "10gbit",                                                                      \
         .min = 1,                                                                                 \
         .max = INT64_MAX - 1,                                                                     \
         .description = "Bandwidth between two nodes, per direction",                              \
         .example = "100mbit"},                                                                    \
        {.name = "transport",                                                                      \
         .type = SCHEMA_CHOICE,                                                                    \
         .choices = "tcp|datagram",                                                                \
         .initial = "tcp",                                                                         \
         .example = "datagram",                                                                    \
         .description = TRANSPORT_TEXT},                                                           \
        {.name = "tcpRetries",                                                                     \
         .type = SCHEMA_COUNT,                                                                     \
         .initial = "15",                                                                          \
         .min = 1,                                                                                 \
         .max = 100,                                                                               \
         .description = RETRIES_TEXT,                                                              \
         .example = "5"},                                                                          \
        {.name = "order",                                                                          \
         .type = SCHEMA_CHOICE,                                                                    \
         .choices = "fifo|any",                                                                    \
         .initial = "fifo",                                                                        \
         .description = "Order in which messages between two nodes arrive. With 'fifo', they "     \
                        "arrive in the order sent. With 'any', they can be reordered, and the "    \
                        "link uses datagrams regardless of 'transport'",                           \
         .example = "any"}

static const struct schema_key link_keys[] = {LINK_KEYS};
static const struct schema_object link_object = OBJECT("link", link_keys);

static const struct schema_key rule_keys[] = {
    {.name = "between",
     .form = SCHEMA_LIST,
     .type = SCHEMA_TEXT,
     .is_required = true,
     .description =
         "Both ends of the link. Each end of the link is written as node=NAME, zone=NAME, "
         "group=NAME, region=NAME or a plain region name. The link settings apply to traffic in "
         "both directions. Link settings for a region also apply to the clients in that region",
     .example = "[zone=a, zone=b]"},
    LINK_KEYS,
};
static const struct schema_object rule_object = OBJECT("linkRule", rule_keys);

static const struct schema_key network_queue_keys[] = {
    {.name = "limit",
     .type = SCHEMA_COUNT,
     .word = "unlimited",
     .initial = "10000",
     .min = 1,
     .max = 1000000000,
     .description = "Maximum number of messages queued between two nodes",
     .example = "1000"},
};
static const struct schema_object network_queue_object = OBJECT("networkQueue", network_queue_keys);

static const struct schema_key network_keys[] = {
    {.name = "default",
     .form = SCHEMA_OBJECT,
     .object = &link_object,
     .initial = "{}",
     .description = "Default link between two nodes"},
    {.name = "clients",
     .form = SCHEMA_OBJECT,
     .object = &link_object,
     .initial = "{}",
     .is_inherited = true,
     .description = "Link between clients and nodes. Link settings omitted here are inherited from "
                    "'network.default'"},
    {.name = "links",
     .form = SCHEMA_LIST,
     .object = &rule_object,
     .is_inherited = true,
     .description = "Settings for specific network links, which override the settings in "
                    "'network.default'. The last matching rule wins",
     .example = "[{between: [zone=a, zone=b], latency: 12ms}]"},
    {.name = "endpointDelay",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_DURATION,
     .object = &endpoint_delay_object,
     .description = "Time until 'services' show a change of a pod. Each seed draws one from the "
                    "range. Default: 100ms to 2s",
     .example = "{min: 1s, max: 5s}"},
    {.name = "queue",
     .form = SCHEMA_OBJECT,
     .object = &network_queue_object,
     .initial = "{}",
     .description = "Transmit queue of each link"},
};
const struct schema_object network_object = OBJECT("network", network_keys);

/* ------------------------------------------------------------------------------- the reader */

static void build_link(struct build *build, struct view view, int64_t floor_ns,
                       struct spec_link *link)
{
    struct view queue = view_at(view_at(build->root, "network"), "queue");
    int64_t limit = view_number(queue, "limit", SCHEMA_WORD);
    int64_t bandwidth = view_number(view, "bandwidth", SCHEMA_WORD);
    *link = (struct spec_link){
        .loss = (uint64_t)view_number(view_at(view, "loss"), "loss", 0),
        .duplicate = (uint64_t)view_number(view_at(view, "duplicate"), "duplicate", 0),
        .bandwidth = bandwidth == SCHEMA_WORD ? 0 : bandwidth,
        .queue_limit = limit == SCHEMA_WORD ? 0 : (uint32_t)limit,
        .is_fifo = view_number(view, "order", 0) == 0,
        .is_tcp = view_number(view, "transport", 0) == 0 && view_number(view, "order", 0) == 0,
        .tcp_retries = (uint32_t)view_number(view, "tcpRetries", 0),
    };
    build_latency(build, view, floor_ns, link);
    dist_prepare(&link->jitter);
}

/* Two regions whose nodes or clients a rule connects. */
struct span {
    uint32_t one;
    uint32_t other;
    int64_t floor_ns; /* 0: there are no such regions, or their distance is unknown */
};

static bool has_region(const struct run_spec *spec, uint32_t region, const struct node_set *nodes,
                       uint64_t regions)
{
    return node_set_meets(&spec->regions[region].nodes, nodes) || (regions >> region & 1) != 0;
}

/* Returns the rule's two most distant regions. */
static struct span longest_span(const struct build *build, const struct spec_link_rule *rule)
{
    const struct run_spec *spec = build->spec;
    struct span longest = {0};
    for (uint32_t one = 0; one < spec->region_count; one++) {
        for (uint32_t other = 0; other < spec->region_count; other++) {
            const int64_t floor_ns =
                one != other && has_region(spec, one, &rule->from, rule->from_regions) &&
                        has_region(spec, other, &rule->to, rule->to_regions)
                    ? build_region_floor(build, one, other)
                    : 0;
            longest = floor_ns > longest.floor_ns ? (struct span){one, other, floor_ns} : longest;
        }
    }
    return longest;
}

static void check_floor(struct build *build, struct view view, const struct span *span,
                        const struct spec_link *link)
{
    const struct run_spec *spec = build->spec;
    const bool is_spread = link->jitter.kind == DIST_LOGNORMAL && link->latency_ns == 0;
    const int64_t least_ns =
        link->latency_ns + (is_spread ? link->jitter.a : dist_quantile(&link->jitter, 0));
    if (least_ns < span->floor_ns) {
        build_complain(build, view, "latency", MISTAKE_FASTER_THAN_LIGHT,
                       "a one-way latency of %.8g ms is impossible: light in fiber takes %.8g ms "
                       "from %s to %s",
                       (double)least_ns / NS_PER_MS, (double)span->floor_ns / NS_PER_MS,
                       spec->regions[span->one].name, spec->regions[span->other].name);
    }
}

static void build_rule(struct build *build, struct view view, struct spec_link_rule *rule)
{
    if (view_count(view, "between") != 2) {
        build_complain(build, view, "between", MISTAKE_WRONG_LENGTH,
                       "a link needs two ends, not %" PRIu32, view_count(view, "between"));
        build_link(build, view, 0, &rule->link);
        return;
    }
    struct diag_thing *outer = diag_begin(build->diag, view.node->place);
    const char *const ends[] = {view_item_text(view, "between", 0),
                                view_item_text(view, "between", 1)};
    rule->from = build_nodes(build, view, "between", ends[0]);
    rule->to = build_nodes(build, view, "between", ends[1]);
    rule->from_regions = build_region_bit(build->spec, ends[0]);
    rule->to_regions = build_region_bit(build->spec, ends[1]);
    diag_end(build->diag, outer);
    const struct span span = longest_span(build, rule);
    build_link(build, view, span.floor_ns, &rule->link);
    check_floor(build, view, &span, &rule->link);
}

/* Returns true if a rule connects all of one region to all of the other. */
static bool has_rule(const struct run_spec *spec, uint64_t one, uint64_t other)
{
    for (uint32_t i = 0; i < spec->link_rule_count; i++) {
        const struct spec_link_rule *rule = &spec->link_rules[i];
        if ((rule->from_regions == one && rule->to_regions == other) ||
            (rule->from_regions == other && rule->to_regions == one)) {
            return true;
        }
    }
    return false;
}

/* Returns true if the scenario gives no distance between any regions, as for racks in one
 * room. */
static bool has_no_distances(const struct build *build)
{
    const struct run_spec *spec = build->spec;
    bool is_one = true;
    for (uint32_t i = 0; i < spec->region_count; i++) {
        is_one = is_one && !view_has(view_item(build->root, "regions", i), "at");
    }
    for (uint32_t i = 0; i < spec->link_rule_count; i++) {
        const struct spec_link_rule *rule = &spec->link_rules[i];
        is_one = is_one && (rule->from_regions == 0 || rule->to_regions == 0);
    }
    return is_one;
}

/* Reports regions that have neither coordinates nor a rule between them. Invalid coordinates
 * were already reported. */
static void check_places(struct build *build, uint32_t one, uint32_t other)
{
    const uint32_t both[] = {one, other};
    for (uint32_t i = 0; i < ARRAY_COUNT(both); i++) {
        const struct view region = view_item(build->root, "regions", both[i]);
        if (build->places[both[i]] == NULL && !view_has(region, "at")) {
            build_complain(
                build, region, NULL, MISTAKE_UNKNOWN_DISTANCE,
                "the distance from '%s' to other regions is unknown: write its coordinates, such "
                "as '{at: [53.3, -6.3]}', or add links in 'network.links'",
                build->spec->regions[both[i]].name);
        }
    }
}

/* Adds a rule with the default latency for each pair of regions. These rules come first, so the
 * user's rules override them. Regions at one location are linked like nodes of one region. */
static void build_distances(struct build *build, struct view view)
{
    struct run_spec *spec = build->spec;
    const uint32_t count = spec->region_count;
    const uint32_t room = spec->link_rule_count + count * count / 2;
    if (has_no_distances(build)) {
        return;
    }
    struct spec_link_rule *rules = arena_alloc_array(build->arena, room + 1, sizeof(*rules));
    uint32_t made = 0;
    for (uint32_t one = 0; one < count; one++) {
        for (uint32_t other = one + 1; other < count; other++) {
            struct spec_link_rule rule = {
                .from = spec->regions[one].nodes,
                .to = spec->regions[other].nodes,
                .from_regions = UINT64_C(1) << one,
                .to_regions = UINT64_C(1) << other,
                .link = spec->link_default,
            };
            if (has_rule(spec, rule.from_regions, rule.to_regions)) {
                continue;
            }
            rule.link.latency_ns = 2 * build_region_floor(build, one, other);
            if (rule.link.latency_ns == 0) {
                check_places(build, one, other);
                continue;
            }
            const struct span span = {one, other, rule.link.latency_ns / 2};
            build_jitter(build, view, &rule.link.latency_ns, &rule.link.jitter);
            check_floor(build, view, &span, &rule.link);
            rules[made++] = rule;
        }
    }
    if (spec->link_rule_count > 0) {
        memcpy(rules + made, spec->link_rules, spec->link_rule_count * sizeof(*rules));
    }
    spec->link_rules = rules;
    spec->link_rule_count += made;
}

void build_network(struct build *build)
{
    struct run_spec *spec = build->spec;
    struct view network = view_at(build->root, "network");
    build_link(build, view_at(network, "default"), 0, &spec->link_default);
    build_link(build, view_at(network, "clients"), 0, &spec->link_clients);
    uint32_t count = view_count(network, "links");
    if (count > LINK_RULES_MAX) {
        build_complain(build, network, "links", MISTAKE_TOO_MANY, "more than %d links",
                       LINK_RULES_MAX);
        return;
    }
    spec->link_rules = arena_alloc_array(build->arena, count + 1, sizeof(*spec->link_rules));
    spec->link_rule_count = count;
    for (uint32_t index = 0; index < count; index++) {
        build_rule(build, view_item(network, "links", index), &spec->link_rules[index]);
    }
    if (spec->region_count > 0) {
        build_distances(build, view_at(network, "default"));
    }
}
