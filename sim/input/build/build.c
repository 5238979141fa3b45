/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The frame of the build: what belongs to no part, and the order of the parts. */
#include "sim/input/build/build.h"

#include "sim/base/date.h"
#include "sim/input/build/build_controller.h"
#include "sim/input/build/build_dns.h"
#include "sim/input/build/build_outages.h"
#include "sim/input/build/build_paths.h"
#include "sim/input/build/build_replicas.h"
#include "sim/input/build/build_services.h"
#include "sim/input/build/build_templates.h"
#include "sim/input/language.h"
#include "sim/input/mix.h"
#include "sim/input/outages.h"
#include "sim/input/lint/accept_subject.h"
#include "sim/input/lint/no_effect.h"
#include "sim/input/lint/unmet.h"
#include "sim/input/table/calendar.h"
#include "sim/spec/boot.h"

/* ------------------------------------------------------------------------------- the words */

static const struct schema_key seeds_keys[] = {
    {.name = "count",
     .type = SCHEMA_COUNT,
     .is_required = true,
     .min = 1,
     .max = 1000000000000,
     .description = "Number of seeds",
     .example = "1000"},
    {.name = "first",
     .type = SCHEMA_COUNT,
     .initial = "1",
     .description = "First seed",
     .example = "1"},
};
static const struct schema_object seeds_object = {
    .name = "seeds", .keys = seeds_keys, .key_count = ARRAY_COUNT(seeds_keys)};

static const struct schema_key time_keys[] = {
    {.name = "warmup",
     .type = SCHEMA_DURATION,
     .initial = "5s",
     .max = 365 * DAY,
     .description = "Warm-up time at the start, excluded from measurements",
     .example = "10s"},
    {.name = "limit",
     .type = SCHEMA_DURATION,
     .initial = "1m",
     .min = 1,
     .max = 365 * DAY,
     .description = "Simulated duration of a run",
     .example = "120s"},
    {.name = "date",
     .type = SCHEMA_TEXT,
     .description = "Date at which the nodes' clocks start, in ISO 8601, such as 2027-03-01 or "
                    "2027-03-01T12:00:00+01:00. A time without a zone is in UTC. The default is "
                    "2026-01-01",
     .example = "2027-03-01"},
    {.name = "cpuLimit",
     .type = SCHEMA_DURATION,
     .initial = "1m",
     .min = 1000000,
     .max = DAY,
     .description = "Limit on the real CPU time of a run. A run that exceeds it neither passes nor "
                    "fails: its result is 'unknown'",
     .example = "20s"},
    {.name = "eventLimit",
     .type = SCHEMA_COUNT,
     .initial = "50000000",
     .min = 1,
     .max = 1000000000000,
     .description = "Maximum number of simulation events in a run. A run that exceeds it neither "
                    "passes nor fails: its result is 'unknown'",
     .example = "50000000"},
    {.name = "window",
     .type = SCHEMA_DURATION,
     .initial = "100ms",
     .min = 1000,
     .max = DAY,
     .description = "Length of each time bucket in the time series that a run records",
     .example = "100ms"},
};
static const struct schema_object time_object = OBJECT("time", time_keys);

static const struct schema_key root_keys[] = {
    {.name = "squall",
     .is_usual = true,
     .type = SCHEMA_COUNT,
     .is_required = true,
     .min = SCHEMA_VERSION,
     .max = SCHEMA_VERSION,
     .description = "Version of the scenario format. The format version determines the meaning and "
                    "the defaults of all other scenario keys",
     .example = "2"},
    {.name = "extends",
     .type = SCHEMA_TEXT,
     .description =
         "Path of a base scenario to inherit from, relative to this scenario file. The "
         "base scenario supplies every setting that the extending scenario omits. A "
         "list in the extending scenario replaces the corresponding list of the base "
         "scenario. 'system.groups' merges by name instead if it is a mapping, or if one of its "
         "groups lacks 'model'. Paths of latency samples and access logs in the base scenario are "
         "relative to the base scenario's own file",
     .example = "base.yaml"},
    {.name = "name",
     .is_usual = true,
     .type = SCHEMA_NAME,
     .is_required = true,
     .description = "Name of the scenario. No two scenarios in one results file may have the same "
                    "name",
     .example = "metastable-retry-storm"},
    {.name = "formerName",
     .type = SCHEMA_NAME,
     .description =
         "Name of the scenario before it was renamed. The option --baseline, which compares with "
         "earlier results, also finds results stored under this name",
     .example = "retry-storm"},
    {.name = "summary",
     .type = SCHEMA_TEXT,
     .description = "One-line summary of the scenario, shown in lists and reports. The default "
                    "summary is the first sentence of the scenario's description",
     .example = "Does the cluster recover from a 10 s stall?"},
    {.name = "description",
     .type = SCHEMA_TEXT,
     .initial = "",
     .description = "Description of the question that the scenario answers",
     .example = "Does the cluster recover without mitigation?"},
    {.name = "captions",
     .form = SCHEMA_MAP,
     .type = SCHEMA_TEXT,
     .description = "Your words for the summary and the report. A key is one or more adjacent "
                    "settings of a configuration's label, the name of a fault, the key of a "
                    "threshold without its tag 'cell', or the name of its gauge or counter. "
                    "It can also be a check in 'checks' or 'expect', and the caption is then a "
                    "clause for its failure, such as 'two nodes held the address'. "
                    "If some metrics have captions, the answer shows only those, and those that "
                    "cross a threshold. Labels do not change, and 'extends' inherits no captions",
     .example = "{nodes=1: no replication}"},
    {.name = "labels",
     .form = SCHEMA_MAP,
     .type = SCHEMA_TEXT,
     .description =
         "Labels by which a command selects scenarios, as in 'squall run --label tier=pr'",
     .example = "{class: metastable, tier: pr}"},
    {.name = "time",
     .is_usual = true,
     .form = SCHEMA_OBJECT,
     .object = &time_object,
     .initial = "{}",
     .description = "Duration and limits of a run"},
    {.name = "system",
     .is_usual = true,
     .form = SCHEMA_OBJECT,
     .object = &system_object,
     .is_required = true,
     .description = "System under test",
     .example = "{model: raft, nodes: 5}"},
    {.name = "regions",
     .form = SCHEMA_MAP,
     .object = &region_object,
     .description =
         "Named locations of nodes and clients. Latency between two regions comes from "
         "'network.links', as in {between: [virginia, ireland], latency: 34ms}. If no latency is "
         "configured between two regions, squall computes it from their coordinates ('at'). The "
         "one-way latency is then twice the travel time of light in fiber over the great-circle "
         "distance. A configured latency must not be shorter than the travel time of light. If no "
         "region has coordinates or link settings, all regions are in the same place and can "
         "represent racks: {rack-1: {}, rack-2: {}}. squall reports the results of each region's "
         "clients separately",
     .example = "{virginia: {at: [38.9, -77.4]}, ireland: {at: [53.3, -6.3]}}"},
    {.name = "network",
     .is_usual = true,
     .form = SCHEMA_OBJECT,
     .object = &network_object,
     .initial = "{}",
     .description = "Settings of the network, both between nodes and between clients and nodes"},
    {.name = "dns",
     .form = SCHEMA_OBJECT,
     .object = &dns_object,
     .description = "Settings and additional names of the name server that real programs use",
     .example = "{ttl: 5s, downNodes: remove}"},
    {.name = "services",
     .form = SCHEMA_LIST,
     .object = &kubernetes_service_object,
     .description = "Services as in Kubernetes: names and cluster addresses that lead to the pods "
                    "that are ready",
     .example = "[{name: db, selector: {app: db}, ports: [{port: 5432}]}]"},
    {.name = "disk",
     .is_usual = true,
     .form = SCHEMA_OBJECT,
     .object = &disk_object,
     .initial = "{}",
     .description = "Disks of the hosts"},
    {.name = "load",
     .is_usual = true,
     .form = SCHEMA_MAP,
     .object = &load_object,
     .description = "Named loads (streams of operations) that the clients generate",
     .example = "{steady: {rate: 200/s}}"},
    {.name = "testTemplates",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_TEXT,
     .object = &templates_object,
     .description = "Settings for Antithesis test templates. Without this key, squall runs the "
                    "templates that the nodes' images have in /opt/antithesis/test/v1",
     .example = "{name: main, interval: 200ms}"},
    {.name = "client",
     .is_usual = true,
     .form = SCHEMA_OBJECT,
     .object = &client_object,
     .initial = "{}",
     .description = "Default client policy: timeouts, routing and retries"},
    {.name = "presets",
     .type = SCHEMA_CHOICE,
     .choices = "1|2",
     .initial = "2",
     .description =
         "Version of the retry presets. A preset copies the retry policy of a known client "
         "library. With 'presets: 1', nearly all presets share one list of errors to retry, which "
         "includes timeouts, overload and refused connections. In that version, the AWS presets "
         "use the SDK defaults of 2020. With 'presets: 2', each preset retries the errors that its "
         "library retries. See 'squall explain preset'",
     .example = "2"},
    {.name = "faults",
     .is_usual = true,
     .form = SCHEMA_LIST,
     .object = &fault_object,
     .description = "Faults to inject"},
    {.name = "swarm",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_BOOLEAN,
     .object = &swarm_object,
     .initial = "false",
     .description = "Swarm testing: each seed enables a random subset of the faults. 'squall "
                    "replay' shows the faults that a seed enabled",
     .example = "{faults: [kill, partition, loss], quorum: true}"},
    {.name = "faultMix",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_BOOLEAN,
     .object = &mix_object,
     .description =
         "Inject many kinds of random faults in quick succession, to find unknown bugs. Each seed "
         "selects a subset of the faults, with a random frequency and severity. Each seed also "
         "selects administrative commands to send, such as a leadership transfer. The options "
         "listed in 'system.faultModel.options' get random values. The mix injects only the faults "
         "that the system claims to tolerate (see 'system.faultModel'). The faults start after the "
         "warm-up, and each run ends with a period without faults. 'squall replay' prints a seed's "
         "choices",
     .example = "{skip: [clock]}"},
    {.name = "outages",
     .form = SCHEMA_OBJECT,
     .object = &outages_object,
     .description = "Outage test. Each service goes away in turn, and requests must succeed before "
                    "and after that. Each case is a configuration of its own, and so are the "
                    "faults of 'faults', 'swarm' and 'faultMix' together. The default of "
                    "'time.limit' fits the cases",
     .example = "{recreate: [stores, api]}"},
    {.name = "checks",
     .is_usual = true,
     .form = SCHEMA_LIST,
     .object = &check_object,
     .description = "Checks that the runs must pass",
     .example = "[{always: {consistency: linearizable}}]"},
    {.name = "expect",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_CHOICE,
     .choices = "pass",
     .object = &expect_object,
     .initial = "pass",
     .description = "Expected result of the campaign (all runs of the scenario)",
     .example = "{violated: [no-lost-acked-write]}"},
    {.name = "knownDefects",
     .form = SCHEMA_LIST,
     .object = &known_object,
     .description = "Known bugs. Check violations caused by the listed bugs are counted separately "
                    "and do not fail the run"},
    {.name = "accept",
     .form = SCHEMA_LIST,
     .type = SCHEMA_TEXT,
     .has_pairs = true,
     .description =
         "Problems to tolerate. If squall cannot do something that the scenario or a tested "
         "program asks for, or if its own limits could have changed a verdict, the result is "
         "normally 'unknown' instead of pass. A problem "
         "listed under 'accept' is still reported, but does not change the result. Each entry of "
         "'accept' names a kind of problem. To tolerate only some cases, add a colon and a filter, "
         "as in 'refused-lookup: *.example.com'. In a filter, '*' matches any text. "
         "`squall list doubts` lists the kinds, and `squall explain KIND` describes one",
     .example = "[refused-lookup, \"past-end: load.replay\"]"},
    {.name = "metastability",
     .form = SCHEMA_OBJECT,
     .object = &metastability_object,
     .description = "Recovery test for metastable failures. Without this key, only a run that may "
                    "not have recovered gets such a test. The test determines whether the system "
                    "recovers by itself from a temporary fault or load spike. It runs each seed in "
                    "up to four variants, such as with and without the fault. If the system does "
                    "not recover, squall reports one of four failures. 'metastable' means that it "
                    "recovers only after an intervention, such as turning retries off. 'permanent' "
                    "means that even the intervention does not help. 'degraded' means that it "
                    "recovers only in part. 'unstable' means that it is overloaded even without "
                    "the fault or spike",
     .example = "{probe: retries-off, within: 30s}"},
    {.name = "availability",
     .form = SCHEMA_OBJECT,
     .object = &availability_object,
     .initial = "{}",
     .description = "Definition and estimation of availability"},
    {.name = "thresholds",
     .is_usual = true,
     .form = SCHEMA_MAP_OF_LISTS,
     .type = SCHEMA_TEXT,
     .description =
         "Pass/fail limits on metrics, written as in the load testing tool k6. Run 'squall list "
         "metrics' for each metric's meaning and syntax.\n      The metric 'failures' is the "
         "percentage of failed operations, like k6's http_req_failed. To count only one error, "
         "write failures{status:timeout} (see 'squall list errors').\n      The metric "
         "'violations' is the percentage of seeds that violate a check.\n      A condition that "
         "ends in '@ 95%' must hold for the whole 95% confidence interval, not only for the "
         "measured value.\n      The tag {cell:TEXT} limits a threshold to the configurations of a "
         "sweep whose label (such as failover=10s) contains TEXT.\n      The metrics availability, "
         "unavailability and downtime can also compare two configurations on the same seeds. With "
         "the tags {cell:A,than:B}, the condition tests the value in A minus the value in B. For "
         "example, the tags {cell:failover=10s,than:failover=30s} subtract the value with a 30s "
         "failover from the value with a 10s failover. To require less downtime with the 10s "
         "failover, test for a negative difference: "
         "\"downtime{service:x,cell:failover=10s,than:failover=30s}\": \"value < 0s @ 95%\".\n     "
         " The tag {region:ireland} counts only the clients in that region.\n      The tags "
         "{from:api,to:db} select the traffic between two groups of real programs.\n      The "
         "metrics "
         "gauge{name:x} and counter{name:x} are values that a model reports. To limit a gauge or "
         "counter to one node and period, add tags such as {node:n1,from:10s,until:20s}.\n      "
         "The metrics unavailability{service:x} and downtime{service:x} are estimates for the "
         "service named x. Their tags can select a node count ('machines'), a configuration "
         "('cell') or an estimation method ('method'). The metric "
         "unavailability{service:x,against:exact} is the simulated unavailability divided by the "
         "one calculated from a mathematical model, so 1 means that they agree.\n      The metric "
         "loss{service:x} is the probability of data loss when many nodes fail together. Here x "
         "names a policy for assigning replicas to nodes, defined in 'availability.placement'",
     .example = "{latency: [\"p(99) < 250ms\"], availability: [\"rate >= 99.9% @ 95%\"]}"},
    {.name = "baseline",
     .form = SCHEMA_OBJECT,
     .object = &baseline_object,
     .description = "How much worse the results may be than the earlier results given with "
                    "--baseline. No check may fail more often than it did in those earlier results",
     .example = "{latency: 5%, recovery: any}"},
    {.name = "regression",
     .form = SCHEMA_OBJECT,
     .object = &regression_object,
     .description = "Makes the scenario a regression test, and is written by 'squall shrink'. The "
                    "test asks only whether a failure still occurs, so idle and untested parts do "
                    "not make it UNKNOWN. It is UNKNOWN if the system is dead, or if the listed "
                    "faults and requests do not happen",
     .example = "{faults: [crash], loads: [writes]}"},
    {.name = "seeds",
     .is_usual = true,
     .form = SCHEMA_EITHER,
     .type = SCHEMA_SEEDS,
     .object = &seeds_object,
     .description = "Seeds to run. Write the seeds as '42', '1..1000', '1000@1' (1000 seeds, "
                    "starting at 1) or a comma-separated list. Default: 1..100",
     .example = "1..1000"},
    {.name = "seedsPerBoot",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = SPEC_SEEDS_PER_BOOT_MAX,
     .description =
         "Number of consecutive seeds that share one boot of real programs. squall boots "
         "once and forks the simulation at time 0 for each seed, which saves CPU time. "
         "Seeds of one boot have the same options and file system, and are not "
         "independent. Confidence intervals therefore count boots instead of seeds. "
         "Availability estimates and recovery tests never share boots. Default: 1",
     .example = "20"},
    {.name = "sweep",
     .form = SCHEMA_SWEEP,
     .type = SCHEMA_TEXT,
     .description = "Parameter sweep: a mapping from scenario settings (such as client.timeout) to "
                    "the values to try. Every combination of the swept values is one configuration "
                    "to simulate. A configuration's label names each swept setting by the last "
                    "part of its path, so client.timeout appears as 'timeout'. To give a swept "
                    "setting another name in configuration labels, write NAME=PATH instead of the "
                    "path, as in patience=client.timeout. A path selects an item of a list by its "
                    "name or its index, as in faults.crash.at or system.options.command[1]. The "
                    "first item has the index 0",
     .example = "{system.nodes: [1, 3, 5]}"},
    {.name = "zip",
     .form = SCHEMA_MAP_OF_LISTS,
     .type = SCHEMA_TEXT,
     .description =
         "Named groups of swept settings that change together. Normally, squall runs every "
         "combination of the values under 'sweep'. Within a group, the first values of all "
         "settings form one configuration, the second values form the next, and so on. You can "
         "name a group's configurations by sweeping a label too. For example, add "
         "'labels.patience: [low, high]' under 'sweep'. Then add that label to the group, as in "
         "'patience: [client.timeout, client.deadline, labels.patience]'",
     .example = "{patience: [client.timeout, client.deadline]}"},
};
static const struct schema_object root_object = OBJECT("scenario", root_keys);

const struct schema_object *schema_root(void)
{
    return &root_object;
}

/* ------------------------------------------------------------------------------- the reader */

static void build_date(struct build *build, struct view time)
{
    const char *text = view_text(time, "date");
    const bool is_iso = strspn(text, "0123456789") == strlen("YYYY") && text[strlen("YYYY")] == '-';
    const int64_t date_ns = is_iso ? calendar_read(text, CELL_ORDER_UNKNOWN) : CELL_NO_TIME;
    if (date_ns < DATE_MIN_S * NS_PER_S || date_ns >= DATE_END_S * NS_PER_S) {
        build_complain(build, time, "date", MISTAKE_INVALID_VALUE,
                       "'%.40s' is not a fixed date from 2002 to 2199 in ISO 8601. Write it as "
                       "2027-03-01 or 2027-03-01T12:00:00Z",
                       text);
        return;
    }
    build->spec->date_shift_ns = date_ns - TIME_EPOCH_NS;
}

static void build_time(struct build *build)
{
    struct view time = view_at(build->root, "time");
    struct run_spec *spec = build->spec;
    spec->warmup_ns = view_number(time, "warmup", 0);
    spec->limit_ns = view_number(time, "limit", 0);
    spec->cpu_limit_ns = view_number(time, "cpuLimit", 0);
    spec->event_limit = (uint64_t)view_number(time, "eventLimit", 0);
    spec->window_ns = view_number(time, "window", 0);
    if (view_has(time, "date")) {
        build_date(build, time);
    }
    if (spec->warmup_ns >= spec->limit_ns) {
        build_complain(build, time, "warmup", MISTAKE_INCONSISTENT_VALUES,
                       "the warm-up must be shorter than the run, but time.warmup is %s (default: "
                       "%s) and time.limit is %s: raise the limit, or write 'warmup: 0s'",
                       view_text(time, "warmup"), schema_key_of(time.object, "warmup")->initial,
                       view_text(time, "limit"));
    }
    if (spec->limit_ns / spec->window_ns > 10000000) {
        build_complain(build, time, "window", MISTAKE_TOO_MANY,
                       "the window is too short: more than 10000000 bins");
    }
}

static void build_boots(struct build *build)
{
    if (build->diag->count == 0 && spec_can_share_boots(build->spec)) {
        build->spec->seeds_per_boot = (uint32_t)view_number(build->root, "seedsPerBoot", 1);
    }
}

struct build build_begin(const struct yaml_node *tree, const struct catalog *catalog,
                         const char *folder, struct arena *arena, struct run_spec *spec,
                         struct diag *diag)
{
    ASSERT(tree->kind == YAML_MAPPING);
    struct build build = {
        .arena = arena,
        .diag = diag,
        .catalog = catalog,
        .folder = folder,
        .spec = spec,
        .root = view_of(schema_root(), tree),
    };
    *spec = (struct run_spec){0};
    spec->name = view_text(build.root, "name");
    spec->description = view_text(build.root, "description");
    build_time(&build);
    build_system(&build);
    if (diag->count == 0) {
        build_paths(&build);
    }
    build_regions(&build);
    build_controllers(&build);
    build_network(&build);
    build_disk(&build);
    build_loads(&build);
    no_effect_check_groups(&build);
    build_outages(&build);
    return build;
}

void build_finish(struct build build)
{
    build_faults(&build);
    build_mix(&build);
    if (build.spec->dns == NULL) { /* the cases of an outage test share it */
        build_dns(&build);
        build_services(&build);
    }
    build_templates(&build);
    no_effect_check_hosts(&build);
    no_effect_check_lost_fsync(&build);
    build_checks(&build);
    build_replicas(&build);
    no_effect_check_consistency(&build);
    build_judging(&build);
    build_outages_check_question(&build);
    build_check_spares(&build);
    build_boots(&build);
    build_baseline(&build);
    build_regression(&build);
    build_accept(&build);
    unmet_find(&build);
    accept_subject_check(&build);
}
