/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The keys of `availability`, which build_availability.c reads. */
#include "sim/input/language.h"
#include "sim/input/build/build_episodes.h"

#define MTTF_KEY(owner, usual)                                                                     \
    {.name = "mttf",                                                                               \
     .form = SCHEMA_EITHER,                                                                        \
     .type = SCHEMA_DURATION,                                                                      \
     .object = &mean_law_object,                                                                   \
     .max = MTTF_MAX,                                                                              \
     .description = "Mean time to failure (MTTF) of " owner                                        \
                    ". A plain duration gives the mean of an exponential distribution. For "       \
                    "another distribution, write a mapping of its parameters",                     \
     .example = (usual)}
#define MTTR_KEY(owner, usual)                                                                     \
    {.name = "mttr",                                                                               \
     .form = SCHEMA_EITHER,                                                                        \
     .type = SCHEMA_DURATION,                                                                      \
     .object = &mean_law_object,                                                                   \
     .max = CENTURY,                                                                               \
     .description = "Mean time to repair (MTTR) of " owner                                         \
                    ". A plain duration gives the mean of an exponential distribution. For "       \
                    "another distribution, write a mapping of its parameters",                     \
     .example = (usual)}

static const struct schema_key placement_keys[] = {
    {.name = "name",
     .type = SCHEMA_TEXT,
     .description =
         "Name of the replica placement in thresholds and charts. Default: the value of 'policy'",
     .example = "chained"},
    {.name = "policy",
     .type = SCHEMA_CHOICE,
     .choices = "random|window|copysets",
     .is_required = true,
     .description =
         "How the replicas of each data chunk are assigned to nodes.\n      With 'random', the "
         "replicas are on any nodes.\n      With 'window', the nodes form a ring, and a chunk's "
         "other replicas are on the next N nodes after its first replica. The setting 'scatter' "
         "gives N. squall assumes that every possible replica set within such a window holds a "
         "chunk, so the failure of any such set loses data.\n      With 'copysets', each chunk is "
         "on one of a few fixed sets of nodes (Cidon et al., ATC 2013). To form the sets, squall "
         "shuffles the nodes and splits them into sets of 'replicas' nodes each. squall repeats "
         "the shuffle to form more sets. With the default 'replicas: 3', each shuffle puts a node "
         "in a set with 2 partners. The default 'scatter: 10' asks for 10 partners per node, so "
         "there are 10 / 2 = 5 shuffles",
     .example = "copysets"},
    {.name = "nodes",
     .type = SCHEMA_COUNT,
     .initial = "1000",
     .min = 2,
     .max = 100000,
     .description = "Number of nodes that store data",
     .example = "5000"},
    {.name = "lost",
     .type = SCHEMA_PERCENT,
     .initial = "1%",
     .description = "Percentage of the nodes that fail simultaneously, rounded to whole nodes. The "
                    "number of nodes that fail must be at least the number of replicas per chunk",
     .example = "1%"},
    {.name = "replicas",
     .type = SCHEMA_COUNT,
     .initial = "3",
     .min = 2,
     .max = 8,
     .description = "Number of replicas of each chunk",
     .example = "3"},
    {.name = "scatter",
     .type = SCHEMA_COUNT,
     .initial = "10",
     .min = 1,
     .max = 100000,
     .description = "Number of other nodes that hold replicas of any one node's data chunks "
                    "(placement policies 'window' and 'copysets')",
     .example = "10"},
    {.name = "chunks",
     .type = SCHEMA_COUNT,
     .initial = "8000",
     .min = 1,
     .max = 1000000,
     .description = "Number of chunk replicas per node (placement policy 'random')",
     .example = "8000"},
    {.name = "trials",
     .type = SCHEMA_COUNT,
     .initial = "10000",
     .min = 1,
     .max = 10000000,
     .description =
         "Number of random multi-node failures that each run samples to estimate the probability "
         "of data loss. A new random replica placement is drawn after every 100 sampled failures",
     .example = "20000"},
};
static const struct schema_object placement_object = OBJECT("placement", placement_keys);

static const struct schema_key group_shock_keys[] = {
    {.name = "share",
     .type = SCHEMA_PERCENT,
     .is_required = true,
     .description = "Percentage of machine failures that hit a whole failure domain, such as a "
                    "rack. With 1%, 1 in 100 failures of a machine coincides with the failure of "
                    "all other machines in its rack. This percentage changes only how often "
                    "machines fail together, not the availability of a single machine",
     .example = "1%"},
};
static const struct schema_object group_shock_object =
    OBJECT_SHORT("groupShocks", group_shock_keys, "share");

static const struct schema_key fleet_group_keys[] = {
    {.name = "name",
     .type = SCHEMA_NAME,
     .initial = "rack",
     .description = "Kind of failure domain, such as rack or power",
     .example = "rack"},
    {.name = "count",
     .type = SCHEMA_COUNT,
     .is_required = true,
     .min = 1,
     .max = 16,
     .description = "Number of failure domains of this kind. A scenario may have at most 16 "
                    "failure domains, counted over all kinds. Machines are assigned round robin: "
                    "machine i is in failure domain i modulo 'count'. Machines are assigned to "
                    "zones in the same way. A failure domain therefore lies within one zone only "
                    "if 'count' is a multiple of the number of zones. For example, with 3 zones, "
                    "each of 6 racks lies in one zone, but each of 4 racks can span zones",
     .example = "3"},
    MTTF_KEY("a failure domain", "1y"),
    MTTR_KEY("a failure domain", "2h"),
    {.name = "life",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_DURATION,
     .object = &law_object,
     .description = "Distribution of the time to failure of a failure domain, such as a rack. With "
                    "a plain duration, such as 'life: 99h', every failure comes after exactly that "
                    "time. For random times with a given mean, use 'mttf'",
     .example = "{mean: 10000h}"},
    {.name = "repair",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_DURATION,
     .object = &law_object,
     .description =
         "Distribution of the repair time of a failure domain, such as a rack. With a plain "
         "duration, such as 'repair: 4h', every repair takes exactly that time. For random times "
         "with a given mean, use 'mttr'",
     .example = "{mean: 4h}"},
    {.name = "shocks",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_PERCENT,
     .object = &group_shock_object,
     .description = "Events (shocks) in which all machines of a rack or other failure domain fail "
                    "simultaneously. After a shock, each machine must be repaired separately. In "
                    "contrast, one repair ends an outage of the rack itself",
     .example = "1%"},
};
static const struct schema_object fleet_group_object = OBJECT("groups", fleet_group_keys);

static const struct schema_key fleet_zones_keys[] = {
    {.name = "count",
     .type = SCHEMA_COUNT,
     .is_required = true,
     .min = 1,
     .max = 16,
     .description = "Number of zones. Fault selectors and network links refer to the zones as a, "
                    "b, c, and so on. Node n1 is in zone a, n2 in zone b, and so on, round robin",
     .example = "3"},
    MTTF_KEY("a zone", "1y"),
    MTTR_KEY("a zone", "2h"),
};
static const struct schema_object fleet_zones_object = OBJECT("zones", fleet_zones_keys);

static const struct schema_key machine_keys[] = {
    MTTF_KEY("this machine", "90d"),
    MTTR_KEY("this machine", "4h"),
    {.name = "life",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_DURATION,
     .object = &law_object,
     .description = "Distribution of this machine's time to failure. With a plain duration, such "
                    "as 'life: 99h', every failure comes after exactly that time. For random times "
                    "with a given mean, use 'mttf'",
     .example = "{mean: 9999h}"},
    {.name = "repair",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_DURATION,
     .object = &law_object,
     .description = "Distribution of this machine's repair time. With a plain duration, such as "
                    "'repair: 4h', every repair takes exactly that time. For random times with a "
                    "given mean, use 'mttr'",
     .example = "{mean: 1h}"},
};
static const struct schema_object machine_object = OBJECT("each", machine_keys);

static const struct schema_key node_group_keys[] = {
    {.name = "name",
     .type = SCHEMA_NAME,
     .is_required = true,
     .description = "Name of a group in 'system.groups', other than the first",
     .example = "db"},
    {.name = "mttf",
     .type = SCHEMA_DURATION,
     .is_required = true,
     .min = 1,
     .max = MTTF_MAX,
     .description = "Mean time to failure (MTTF) of each node of the group",
     .example = "90d"},
    {.name = "mttr",
     .type = SCHEMA_DURATION,
     .is_required = true,
     .min = 1,
     .max = CENTURY,
     .description = "Mean time to repair (MTTR) of each node of the group",
     .example = "4h"},
    {.name = "needed",
     .type = SCHEMA_TEXT,
     .description = "Number of the group's nodes that every service needs: an integer, any, "
                    "majority or all. Write 0 if the services work without the group. Default: "
                    "what the episodes of 'decompose' show, and majority for the other estimators",
     .example = "any"},
    {.name = "inZones",
     .type = SCHEMA_BOOLEAN,
     .description = "Whether the group's nodes also fail with 'availability.zones', if there are "
                    "any. Its first node is in zone a, its second in zone b, and so on. At most 6 "
                    "zones can be shared. Default: false",
     .example = "true"},
};
static const struct schema_object node_group_object = OBJECT("nodeGroups", node_group_keys);

static const struct schema_key external_keys[] = {
    {.name = "name",
     .type = SCHEMA_HOST,
     .is_required = true,
     .description = "Name of the dependency. It may be that of a group that stands in for it",
     .example = "payments"},
    {.name = "availability",
     .type = SCHEMA_PERCENT,
     .is_required = true,
     .description = "Percentage of the time in which the dependency is up",
     .example = "99.95%"},
    {.name = "mttr",
     .type = SCHEMA_DURATION,
     .initial = "1h",
     .min = 1,
     .max = CENTURY,
     .description = "Mean length of its outages. It affects the chance of missing 'objective', "
                    "but not the downtime",
     .example = "20m"},
};
static const struct schema_object external_object = OBJECT("dependencies", external_keys);

static const struct schema_key objective_keys[] = {
    {.name = "target",
     .type = SCHEMA_PERCENT,
     .initial = "99.9%",
     .description = "Percentage of the requests that must succeed in each period, or of its time "
                    "in which the service must be up",
     .example = "99.95%"},
    {.name = "period",
     .type = SCHEMA_DURATION,
     .initial = "30d",
     .min = DAY,
     .max = CENTURY,
     .description = "Length of a period",
     .example = "90d"},
    {.name = "by",
     .type = SCHEMA_CHOICE,
     .choices = "requests|time",
     .initial = "requests",
     .description = "Whether failed requests or downtime use up the error budget",
     .example = "time"},
};
static const struct schema_object objective_object =
    OBJECT_SHORT("objective", objective_keys, "target");

static const struct schema_key shock_keys[] = {
    {.name = "share",
     .type = SCHEMA_PERCENT,
     .is_required = true,
     .description = "Percentage of a machine's failures in which all other machines fail at the "
                    "same time (the beta factor of reliability engineering). This percentage "
                    "changes only how often machines fail together, not the availability of a "
                    "single machine",
     .example = "1%"},
};
static const struct schema_object shock_object = OBJECT_SHORT("shocks", shock_keys, "share");

static const struct schema_key maintenance_keys[] = {
    {.name = "every",
     .type = SCHEMA_DURATION,
     .is_required = true,
     .min = 1,
     .max = CENTURY,
     .description = "Interval between two maintenance windows of one machine. The machines take "
                    "turns at equal spacing: with 3 machines and 'every: 720h', a window starts "
                    "every 240h. A window is skipped if any machine or failure domain is down when "
                    "it is due",
     .example = "720h"},
    {.name = "duration",
     .type = SCHEMA_DURATION,
     .is_required = true,
     .min = 1,
     .max = CENTURY,
     .description = "Time for which a machine is down during each maintenance window",
     .example = "1h"},
};
static const struct schema_object maintenance_object = OBJECT("maintenance", maintenance_keys);

static const struct schema_key planned_keys[] = {
    {.name = "every",
     .type = SCHEMA_DURATION,
     .is_required = true,
     .min = HOUR,
     .max = CENTURY,
     .description = "Interval between two such operations",
     .example = "7d"},
};
static const struct schema_object planned_object = OBJECT("plannedOutage", planned_keys);

static const struct schema_key service_keys[] = {
    {.name = "name",
     .type = SCHEMA_NAME,
     .is_required = true,
     .description = "Name of the service in tables, charts and thresholds",
     .example = "writes"},
    {.name = "needed",
     .type = SCHEMA_TEXT,
     .description =
         "Number of machines that must be available: an integer, any, majority or all. Default: "
         "what the episodes of 'decompose' show, and majority for the other estimators",
     .example = "majority"},
    {.name = "failover",
     .type = SCHEMA_DURATION,
     .initial = "0s",
     .max = DAY,
     .description = "Mean time to elect a leader after the leader's machine fails or the quorum is "
                    "restored. Use 0s for a leaderless service, which needs no elections",
     .example = "10s"},
};
static const struct schema_object service_object = OBJECT("service", service_keys);

static const struct schema_key precision_keys[] = {
    {.name = "halfWidth",
     .type = SCHEMA_PERCENT,
     .initial = "10%",
     .description = "Target half-width of the confidence interval, as a percentage of the "
                    "estimated value. With the estimator 'decompose', squall prints how many "
                    "episodes the target needs",
     .example = "10%"},
    {.name = "confidence",
     .type = SCHEMA_PERCENT,
     .initial = "95%",
     .description = "Confidence level of the interval",
     .example = "95%"},
    {.name = "minRuns",
     .type = SCHEMA_COUNT,
     .initial = "10",
     .min = 2,
     .max = 1000000,
     .description = "Minimum number of seeds to run, even if the estimate is precise sooner. The "
                    "scenario key 'seeds' sets the maximum number of seeds",
     .example = "10"},
};
static const struct schema_object precision_object =
    OBJECT_SHORT("precision", precision_keys, "halfWidth");

static const struct schema_key episode_keys[] = {
    {.name = "settle",
     .type = SCHEMA_DURATION,
     .min = 1,
     .max = DAY,
     .description = "Time that the system gets to reach a steady state after the warm-up. squall "
                    "then fails or repairs a machine and measures the downtime. Some measurements "
                    "need machines that are already down, such as that of a second failure. squall "
                    "stops those machines at the start of the settling time. Default: 10s, and "
                    "longer if requests still fail then",
     .example = "10s"},
    {.name = "phase",
     .type = SCHEMA_DURATION,
     .initial = "1s",
     .max = DAY,
     .description = "Maximum random delay before squall fails or repairs a machine to measure the "
                    "resulting downtime. The delay starts after the system has had the time "
                    "'settle' to reach a steady state",
     .example = "1s"},
    {.name = "window",
     .type = SCHEMA_DURATION,
     .min = 1,
     .max = DAY,
     .description =
         "Time for which clients are observed after the measured failure or repair. A "
         "system that has not recovered by the end of the observation window fails the "
         "check named 'metastable-candidate', or 'outage-until-repair' if the repair "
         "of the only lost node ends the outage. The confidence interval allows for rare "
         "outages as long as this window, so a shorter window narrows it. Default: 20s, "
         "and longer while a failover, start or rollout is in progress",
     .example = "20s"},
    {.name = "wait",
     .type = SCHEMA_DURATION,
     .initial = "2m",
     .min = 1,
     .max = DAY,
     .description = "Longest failover to wait for if requests still fail at the end of 'window'. "
                    "squall waits for at least 4 windows. An outage that outlasts the wait counts "
                    "until the failed machine is repaired",
     .example = "5m"},
    {.name = "pilot",
     .type = SCHEMA_COUNT,
     .min = 0,
     .max = 1000,
     .description =
         "Number of short trial runs for each kind of failure or repair, such as the failure of "
         "the leader while 3 machines are up. squall then spends more runs on the kinds whose "
         "outages were longest. All seeds share the same trial runs. The value 0 skips the trial "
         "runs, which saves CPU time with real servers. Without trial runs, frequent kinds of "
         "failure or repair get more runs than rare ones. Default: 0 for programs, otherwise 4",
     .example = "4"},
    {.name = "count",
     .type = SCHEMA_COUNT,
     .min = 2,
     .max = SPEC_EPISODES_MAX,
     .description = "Number of episodes (short runs around one failure or repair) per seed. Each "
                    "class of failure or repair, such as the failure of the leader while 3 "
                    "machines are up, gets at least 2 episodes. Each node also gets its turn to "
                    "fail and to return, and each set of nodes that may hold a shard is tried, "
                    "even if that exceeds 'count'. The remaining episodes go where they narrow the "
                    "confidence interval most. Default: 40, but programs stop once the observed "
                    "outages give a standard error of 15%",
     .example = "40"},
};
static const struct schema_object episode_object = OBJECT("episodes", episode_keys);

static const struct schema_key validate_keys[] = {
    {.name = "mttf",
     .type = SCHEMA_DURATION,
     .min = 1,
     .max = CENTURY,
     .description =
         "Mean time to failure of a machine during the validation run (required). The validation "
         "run checks the estimate by making failures far more frequent. Racks and other failure "
         "domains are accelerated by the same factor as machines. For example, if machines fail "
         "100 times as often, squall divides every time to failure by 100",
     .example = "10m"},
    {.name = "mttr",
     .type = SCHEMA_DURATION,
     .min = 1,
     .max = CENTURY,
     .description = "Mean time to repair of a machine during the validation run (required). That "
                    "run checks the downtime estimate by making failures far more frequent",
     .example = "60s"},
    {.name = "life",
     .type = SCHEMA_DURATION,
     .min = 1,
     .max = CENTURY,
     .description = "Alias of 'mttf'",
     .example = "10m"},
    {.name = "repair",
     .type = SCHEMA_DURATION,
     .min = 1,
     .max = CENTURY,
     .description = "Alias of 'mttr'",
     .example = "60s"},
    {.name = "duration",
     .type = SCHEMA_DURATION,
     .is_required = true,
     .min = 1,
     .max = CENTURY,
     .description = "Length of each seed's validation run, in which failures are accelerated",
     .example = "1h"},
};
static const struct schema_object validate_object = OBJECT("validate", validate_keys);

static const struct schema_key detector_keys[] = {
    {.name = "load",
     .type = SCHEMA_NAME,
     .description = "Name of the load (stream of operations) that acts as the failure detector's "
                    "heartbeats or health checks. The operations of the health-check load do not "
                    "count as client traffic",
     .example = "heartbeat"},
    {.name = "failures",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = 1000,
     .description =
         "Number of consecutive failed operations after which the failure detector reports an "
         "outage. The reported outage ends at the next successful operation. Default: 3",
     .example = "3"},
    {.name = "gauge",
     .type = SCHEMA_TEXT,
     .description =
         "Name of the metric (gauge) in which the simulated system reports how many nodes it "
         "considers up. The failure detector reports an outage while the metric is below "
         "'atLeast'. To detect outages from failed health checks instead, omit 'gauge' and name "
         "the stream of health-check requests in 'load'",
     .example = "balancer.available"},
    {.name = "atLeast",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = INT64_MAX,
     .description = "Minimum number of nodes that the simulated system must consider up. The "
                    "system publishes its count in the metric named by 'gauge'. The failure "
                    "detector reports an outage while that count is below the minimum. The failure "
                    "detector reports no outage until the system has published its first count",
     .example = "3"},
};
static const struct schema_object detector_object = OBJECT("detector", detector_keys);

static const struct schema_key availability_keys[] = {
    {.name = "window",
     .type = SCHEMA_DURATION,
     .initial = "1s",
     .min = 1,
     .max = DAY,
     .description = "Length of the windows in which availability is measured",
     .example = "1s"},
    {.name = "up",
     .type = SCHEMA_TEXT,
     .initial = "success_rate >= 99%",
     .description = "Condition under which the system counts as available during a measurement "
                    "window",
     .example = "success_rate >= 99% and p(99) <= 500ms"},
    {.name = "idle",
     .type = SCHEMA_DURATION,
     .min = 1,
     .max = CENTURY,
     .description =
         "Time without a request after which a user counts as inactive. The metric 'user-uptime' "
         "measures availability only while users are active. Default: the 99th percentile of the "
         "time between two operations of one user",
     .example = "30s"},
    {.name = "detector",
     .form = SCHEMA_OBJECT,
     .object = &detector_object,
     .description =
         "Failure detector or health check. squall compares the outages that the detector "
         "reports with those that clients see",
     .example = "{load: heartbeat, failures: 3}"},
    {.name = "placement",
     .form = SCHEMA_OBJECT,
     .object = &placement_object,
     .description =
         "Estimate the probability that data is lost when many nodes fail simultaneously. With "
         "'placement', squall does not estimate downtime. To set a threshold on the probability, "
         "use the metric loss{service:NAME}, where NAME is 'placement.name'",
     .example = "{policy: copysets, nodes: 5000, lost: 1%, scatter: 10}"},
    {.name = "machines",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = 64,
     .description = "Number of machines in the downtime estimate. It may exceed the number of "
                    "simulated nodes, except with 'estimator: decompose', which runs the system's "
                    "code on one node per machine. Default: the number of nodes of the first group",
     .example = "5"},
    MTTF_KEY("a machine. Setting 'mttf' makes squall estimate the downtime per year", "90d"),
    MTTR_KEY("a machine", "4h"),
    {.name = "life",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_DURATION,
     .object = &law_object,
     .description = "Distribution of a machine's time to failure. With a plain duration, such as "
                    "'life: 99h', every failure comes after exactly that time. For random times "
                    "with a given mean, use 'mttf'",
     .example = "{mean: 99h}"},
    {.name = "repair",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_DURATION,
     .object = &law_object,
     .description = "Distribution of a machine's repair time. With a plain duration, such as "
                    "'repair: 4h', every repair takes exactly that time. For random times with a "
                    "given mean, use 'mttr'",
     .example = "{mean: 1h}"},
    {.name = "each",
     .form = SCHEMA_LIST,
     .object = &machine_object,
     .description =
         "Mean time to failure and to repair of each machine, for machines that are not identical. "
         "This list replaces the shared 'mttf' and 'mttr'. It requires the estimator 'exact' or "
         "'decompose'. Machines may still fail together in a zone or rack outage. The settings "
         "'shocks' and 'correlation' cannot be combined with 'each'",
     .example = "[{mttf: 99h, mttr: 1h}, {mttf: 9999h, mttr: 1h}]"},
    {.name = "nodeGroups",
     .form = SCHEMA_LIST,
     .object = &node_group_object,
     .description =
         "Failure rates of the other groups in 'system.groups'. The key 'availability.mttf' "
         "applies only to the first group, and a group without rates never fails. The listed "
         "groups' nodes fail independently. Racks, shocks, crews and maintenance do not "
         "affect them, and zones only with 'inZones'. This list requires the estimator 'exact' or "
         "'decompose'",
     .example = "[{name: db, mttf: 90d, mttr: 4h, needed: any}]"},
    {.name = "dependencies",
     .form = SCHEMA_LIST,
     .object = &external_object,
     .description = "Services that every request needs, and of which only the availability is "
                    "known. They fail independently, and no episode stops them. This list "
                    "requires the estimator 'exact' or 'decompose'",
     .example = "[{name: payments, availability: 99.95%}]"},
    {.name = "objective",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_PERCENT,
     .object = &objective_object,
     .description = "Service level objective (SLO). squall estimates the chance that one period "
                    "misses it. If you state one that no configuration meets, it exits with 99. "
                    "Default: 99.9% of the requests in 30 days",
     .example = "{target: 99.95%, period: 30d}"},
    {.name = "crews",
     .type = SCHEMA_COUNT,
     .word = "unlimited",
     .min = 1,
     .max = 64,
     .description = "Number of repair crews. A failed machine or failure domain stays down while "
                    "it waits for a free repair crew. Default: unlimited",
     .example = "1"},
    {.name = "zones",
     .form = SCHEMA_OBJECT,
     .object = &fleet_zones_object,
     .description =
         "Availability zones, each of which fails and is repaired as a whole. squall assigns the "
         "nodes to the zones round robin. These zones replace 'system.zones'",
     .example = "{count: 3, mttf: 1y, mttr: 2h}"},
    {.name = "groups",
     .form = SCHEMA_ONE_OR_MANY,
     .object = &fleet_group_object,
     .description =
         "Failure domains other than zones, such as racks or power feeds. An outage of a failure "
         "domain takes down all machines in that domain. To define several kinds of failure "
         "domain, write a list. At most 4 kinds are allowed, and 'zones' counts as one. Each "
         "machine belongs to one failure domain of each kind, such as one rack and one power feed",
     .example = "{name: rack, count: 3, mttf: 10000h, mttr: 4h}"},
    {.name = "shocks",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_PERCENT,
     .object = &shock_object,
     .description = "Events (shocks) that make all machines fail at the same time",
     .example = "1%"},
    {.name = "correlation",
     .type = SCHEMA_PERCENT,
     .description = "Correlation between the states (up or down) of any two machines. With a "
                    "correlation, the number of machines that are down has a beta-binomial "
                    "distribution. This setting requires 'estimator: exact'. The other estimators "
                    "need to know when machines fail, and a correlation says only how likely they "
                    "are to be down together",
     .example = "5%"},
    {.name = "pauses",
     .form = SCHEMA_OBJECT,
     .object = &failure_rate_object,
     .description = "How often a machine of the first group hangs, and later continues. This key "
                    "selects the estimator 'decompose'",
     .example = "{mttf: 180d, mttr: 10m}"},
    {.name = "partitions",
     .form = SCHEMA_OBJECT,
     .object = &failure_rate_object,
     .description = "How often a machine of the first group is cut off from all nodes and clients. "
                    "This key selects the estimator 'decompose'",
     .example = "{mttf: 180d, mttr: 10m}"},
    {.name = "lostDisks",
     .form = SCHEMA_OBJECT,
     .object = &failure_rate_object,
     .description = "How often a machine of the first group fails and returns with an empty disk, "
                    "in addition to 'mttf'. This key selects the estimator 'decompose'",
     .example = "{mttf: 5y, mttr: 1d}"},
    {.name = "operator",
     .form = SCHEMA_OBJECT,
     .object = &operator_object,
     .description = "A command that an operator runs during an outage, such as a manual failover. "
                    "This key selects the estimator 'decompose'",
     .example = "{command: promote, after: 15m}"},
    {.name = "maintenance",
     .form = SCHEMA_OBJECT,
     .object = &maintenance_object,
     .description = "Planned maintenance, which takes the machines down one at a time",
     .example = "{every: 720h, duration: 1h}"},
    {.name = "rollouts",
     .form = SCHEMA_OBJECT,
     .object = &planned_object,
     .description = "Rollouts of the first group, which must be a Kubernetes StatefulSet or "
                    "Deployment. The estimator decompose measures the downtime that they cause",
     .example = "{every: 7d}"},
    {.name = "drains",
     .form = SCHEMA_OBJECT,
     .object = &planned_object,
     .description = "Like 'rollouts', for a drain of all the group's machines, one after the "
                    "other, as in an upgrade of a Kubernetes cluster",
     .example = "{every: 30d}"},
    {.name = "services",
     .form = SCHEMA_LIST,
     .object = &service_object,
     .description = "Services whose downtime is estimated. Default: one service, named majority, "
                    "with the default of 'needed'",
     .example = "[{name: any-copy, needed: any}, {name: writes, needed: majority, failover: 10s}]"},
    {.name = "estimator",
     .type = SCHEMA_CHOICE,
     .choices = "auto|exact|crude|is|restart|decompose",
     .description =
         "Method of estimating the availability.\n      With 'exact', squall solves a Markov chain "
         "or a formula.\n      With 'crude', squall runs a plain Monte Carlo simulation.\n      "
         "With 'is', squall simulates more frequent failures and corrects for the bias (importance "
         "sampling).\n      With 'restart', squall clones the simulation as more machines fail, so "
         "that rare outages are sampled more often (RESTART splitting).\n      With 'decompose', "
         "squall runs the system's code in short simulations (episodes) around each failure and "
         "repair.\n      With 'auto' (the default), squall uses 'decompose' for plugins and "
         "programs with a load, given one service without 'failover' or 'correlation'. Programs "
         "also need --allow-processes. "
         "Otherwise it uses 'exact' if a Markov chain or a formula applies, 'is' if the chain is "
         "too large to solve, and 'restart' in all other cases",
     .example = "exact"},
    {.name = "firstGroup",
     .type = SCHEMA_TEXT,
     .description = "Group or cluster that squall moves to the front of 'system.groups'. The "
                    "estimate counts its replicas, and 'mttf' and 'mttr' apply to them",
     .example = "web"},
    {.name = "precision",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_PERCENT,
     .object = &precision_object,
     .description = "Target precision of the availability estimate. Once a configuration's "
                    "estimate is this precise, squall runs no more seeds for it. The estimate must "
                    "also be based on at least 30 outages, and no single outage may contribute "
                    "over 5% of it. Default: run all seeds",
     .example = "{halfWidth: 10%, confidence: 95%}"},
    {.name = "episodes",
     .form = SCHEMA_OBJECT,
     .object = &episode_object,
     .description = "Timing and number of episodes (estimator 'decompose'). An episode is a short "
                    "simulation of the system's code that measures the downtime caused by one "
                    "machine failure or repair",
     .example = "{settle: 5s, window: 20s, count: 40}"},
    {.name = "validate",
     .form = SCHEMA_OBJECT,
     .object = &validate_object,
     .description = "Check the estimate of 'estimator: decompose' against a long run of the real "
                    "code with frequent failures. The downtime that clients observe in that run "
                    "must match the estimate for the same failure rates",
     .example = "{mttf: 10m, mttr: 60s, duration: 1h}"},
};
const struct schema_object availability_object = OBJECT("availability", availability_keys);
