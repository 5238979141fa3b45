/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The frame of the build: what belongs to no part, and the order of the parts. */
#include "sim/input/build.h"

#include "sim/input/language.h"
#include "sim/input/no_effect.h"
#include "sim/input/unmet.h"
#include "sim/input/version.h"

/* ------------------------------------------------------------------------------- the words */

static const struct schema_key seeds_keys[] = {
    {.name = "count",
     .type = SCHEMA_COUNT,
     .is_required = true,
     .min = 1,
     .max = 1000000000000,
     .description = "number of seeds",
     .example = "1000"},
    {.name = "first",
     .type = SCHEMA_COUNT,
     .initial = "1",
     .description = "the first one",
     .example = "1"},
};
static const struct schema_object seeds_object = {
    .name = "seeds", .keys = seeds_keys, .key_count = ARRAY_COUNT(seeds_keys)};

static const struct schema_key time_keys[] = {
    {.name = "warmup",
     .type = SCHEMA_DURATION,
     .initial = "5s",
     .max = 365 * DAY,
     .description = "time at the start that is not measured",
     .example = "10s"},
    {.name = "limit",
     .type = SCHEMA_DURATION,
     .initial = "1m",
     .min = 1,
     .max = 365 * DAY,
     .description = "simulated time of a run",
     .example = "120s"},
    {.name = "cpuLimit",
     .type = SCHEMA_DURATION,
     .initial = "1m",
     .min = 1000000,
     .max = DAY,
     .description = "real processor time of a run; a run that needs more is 'unknown'",
     .example = "20s"},
    {.name = "eventLimit",
     .type = SCHEMA_COUNT,
     .initial = "50000000",
     .min = 1,
     .max = 1000000000000,
     .description = "events of a run; a run that has more is 'unknown'",
     .example = "50000000"},
    {.name = "window",
     .type = SCHEMA_DURATION,
     .initial = "100ms",
     .min = 1000,
     .max = DAY,
     .description = "bin of the time series",
     .example = "100ms"},
};
static const struct schema_object time_object = OBJECT("time", time_keys);

static const struct schema_key root_keys[] = {
    {.name = "squall",
     .is_usual = true,
     .type = SCHEMA_COUNT,
     .is_required = true,
     .min = 1,
     .max = VERSION_NEWEST,
     .description =
         "version of the language, which decides what all other words mean; 2 is a draft "
         "until the next release",
     .example = "2"},
    {.name = "extends",
     .type = SCHEMA_TEXT,
     .description = "another scenario, relative to this one, whose keys hold where this one has "
                    "none; lists are replaced, not joined. Files of measured times ('samples') and "
                    "of requests "
                    "('replay') are read as well",
     .example = "base.yaml"},
    {.name = "name",
     .is_usual = true,
     .type = SCHEMA_NAME,
     .is_required = true,
     .description = "name of the scenario, unique in a results file",
     .example = "metastable-retry-storm"},
    {.name = "formerName",
     .type = SCHEMA_NAME,
     .description = "name of the scenario before it was renamed. A symbolic link with this name "
                    "runs the scenario under it, and --baseline finds results stored under it",
     .example = "retry-storm"},
    {.name = "summary",
     .type = SCHEMA_TEXT,
     .description = "one line for lists and reports. The default is the first sentence of "
                    "'description'",
     .example = "Does the cluster recover from a 10 s stall?"},
    {.name = "description",
     .type = SCHEMA_TEXT,
     .initial = "",
     .description = "what the scenario asks",
     .example = "Does the cluster come back by itself?"},
    {.name = "labels",
     .form = SCHEMA_MAP,
     .type = SCHEMA_TEXT,
     .description = "for choosing scenarios: squall run --label tier=pr",
     .example = "{class: metastable, tier: pr}"},
    {.name = "time",
     .is_usual = true,
     .form = SCHEMA_OBJECT,
     .object = &time_object,
     .initial = "{}",
     .description = "how long a run is"},
    {.name = "system",
     .is_usual = true,
     .form = SCHEMA_OBJECT,
     .object = &system_object,
     .is_required = true,
     .description = "what is simulated",
     .example = "{model: raft, nodes: 5}"},
    {.name = "regions",
     .form = SCHEMA_MAP,
     .object = &region_object,
     .description = "places, by name, where nodes and clients stand. Between two of them a message "
                    "takes what 'network.links' says, {between: [virginia, ireland], latency: "
                    "34ms}, or else twice as long as light in fibre along the great circle; what "
                    "is measured must not be faster than light. Where neither says anything of "
                    "any of them they are in one place, as racks are: {rack-1: {}, rack-2: {}}. "
                    "Results are told apart by the "
                    "place of the clients",
     .example = "{virginia: {at: [38.9, -77.4]}, ireland: {at: [53.3, -6.3]}}"},
    {.name = "network",
     .is_usual = true,
     .form = SCHEMA_OBJECT,
     .object = &network_object,
     .initial = "{}",
     .description = "links between nodes, and to clients"},
    {.name = "disk",
     .is_usual = true,
     .form = SCHEMA_OBJECT,
     .object = &disk_object,
     .initial = "{}",
     .description = "disks of hosts"},
    {.name = "load",
     .is_usual = true,
     .form = SCHEMA_MAP,
     .object = &load_object,
     .description = "what clients do, by name",
     .example = "{steady: {rate: 200/s}}"},
    {.name = "client",
     .is_usual = true,
     .form = SCHEMA_OBJECT,
     .object = &client_object,
     .initial = "{}",
     .description = "policy of all clients: time-outs, routing, retries"},
    {.name = "presets",
     .type = SCHEMA_CHOICE,
     .choices = "1|2",
     .initial = "2",
     .description = "version of the language whose retry presets are meant: in 1 the AWS SDKs have "
                    "their numbers of 2020, and what is retried is nearly the same for all; see "
                    "'preset'",
     .example = "2"},
    {.name = "faults",
     .is_usual = true,
     .form = SCHEMA_LIST,
     .object = &fault_object,
     .description = "what goes wrong"},
    {.name = "swarm",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_BOOLEAN,
     .object = &swarm_object,
     .initial = "false",
     .description = "for each seed a coin decides which faults are on; 'squall replay' says what a "
                    "seed has drawn",
     .example = "{faults: [kill, partition, loss], quorum: true}"},
    {.name = "checks",
     .is_usual = true,
     .form = SCHEMA_LIST,
     .object = &check_object,
     .description = "what must hold",
     .example = "[{always: {consistency: linearizable}}]"},
    {.name = "expect",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_CHOICE,
     .choices = "pass",
     .object = &expect_object,
     .initial = "pass",
     .description = "what the campaign should find",
     .example = "{violated: [no-lost-acked-write]}"},
    {.name = "knownDefects",
     .form = SCHEMA_LIST,
     .object = &known_object,
     .description = "violations that are counted apart and do not fail the run"},
    {.name = "accept",
     .form = SCHEMA_LIST,
     .type = SCHEMA_TEXT,
     .has_pairs = true,
     .description = "requests that may go unmet without making the campaign unknown; the summary "
                    "still lists them. An entry is KIND or 'KIND: SUBJECT', and a subject may "
                    "contain '*'. Kinds and their subjects"
#define UNMET(kind, word, description) "; " word ": " description
#include "sim/spec/unmet.def"
     ,
     .example = "[refused-lookup, \"past-end: load.replay\"]"},
    {.name = "metastability",
     .form = SCHEMA_OBJECT,
     .object = &metastability_object,
     .description = "run four arms on every seed and judge whether the system comes back by "
                    "itself; what does not violates the check metastable, permanent, degraded or "
                    "unstable",
     .example = "{probe: retries-off, within: 30s}"},
    {.name = "availability",
     .form = SCHEMA_OBJECT,
     .object = &availability_object,
     .initial = "{}",
     .description = "when the system counts as up"},
    {.name = "thresholds",
     .is_usual = true,
     .form = SCHEMA_MAP_OF_LISTS,
     .type = SCHEMA_TEXT,
     .description =
         "limits of metrics, as in k6; 'squall list metrics' says what each is and how it is "
         "asked. 'failures' is the share of operations that were not answered, as "
         "http_req_failed, and failures{status:timeout} that of those which ended with this error "
         "('squall list errors'); 'violations' is the share of seeds that violate a check. '@ "
         "95%' judges the end of the interval. The tag {cell:TEXT} limits a threshold to cells "
         "whose label contains the text, and {cell:TEXT,than:TEXT} judges what those have more "
         "than another cell on the same seeds, of availability, unavailability and downtime "
         "(\"downtime{service:x,cell:failover=10s,than:failover=30s}\": \"value < 0s @ 95%\"). "
         "{region:ireland} is what clients there saw. "
         "What a model shows is gauge{name:x} or counter{name:x}, with node:, from: and until: to "
         "look closer; estimates of the fleet are unavailability{service:x} and "
         "downtime{service:x}, with machines:, cell:, method: and against:exact, and "
         "loss{service:x} that of a placement",
     .example = "{latency: [\"p(99) < 250ms\"], availability: [\"rate >= 99.9% @ 95%\"]}"},
    {.name = "baseline",
     .form = SCHEMA_OBJECT,
     .object = &baseline_object,
     .description =
         "how much worse than an earlier campaign ('--baseline') measured values may be; "
         "checks may not be violated more often at all",
     .example = "{latency: 5%, recovery: any}"},
    {.name = "seeds",
     .is_usual = true,
     .form = SCHEMA_EITHER,
     .type = SCHEMA_SEEDS,
     .object = &seeds_object,
     .description = "seeds to run: '42', '1..1000', '1000@1' (count@first), lists with commas; "
                    "1..100 when absent",
     .example = "1..1000"},
    {.name = "sweep",
     .form = SCHEMA_SWEEP,
     .type = SCHEMA_TEXT,
     .description = "paths of keys, each with values to try; every combination is a cell; labels "
                    "show the end of the path, or of WORDS in 'WORDS=PATH'",
     .example = "{system.nodes: [1, 3, 5]}"},
    {.name = "zip",
     .form = SCHEMA_MAP_OF_LISTS,
     .type = SCHEMA_TEXT,
     .description = "names for paths of the sweep that go hand in hand: their first values "
                    "together, their second values together, and so on; a key of 'labels' among "
                    "them names the cells",
     .example = "{patience: [client.timeout, client.deadline]}"},
};
static const struct schema_object root_object = OBJECT("scenario", root_keys);

const struct schema_object *schema_root(void)
{
    return &root_object;
}

/* ------------------------------------------------------------------------------- the reader */

static void build_time(struct build *build)
{
    struct view time = view_at(build->root, "time");
    struct run_spec *spec = build->spec;
    spec->warmup_ns = view_number(time, "warmup", 0);
    spec->limit_ns = view_number(time, "limit", 0);
    spec->cpu_limit_ns = view_number(time, "cpuLimit", 0);
    spec->event_limit = (uint64_t)view_number(time, "eventLimit", 0);
    spec->window_ns = view_number(time, "window", 0);
    if (spec->warmup_ns >= spec->limit_ns) {
        build_complain(build, time, "warmup", "the warm-up is not shorter than the run");
    }
    if (spec->limit_ns / spec->window_ns > 10000000) {
        build_complain(build, time, "window", "the window is too short: more than 10000000 bins");
    }
}

bool build_spec(const struct yaml_node *tree, const struct catalog *catalog, const char *folder,
                struct arena *arena, struct run_spec *spec, struct diag *diag)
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
    build_regions(&build);
    build_network(&build);
    build_disk(&build);
    build_loads(&build);
    no_effect_check_groups(&build);
    build_faults(&build);
    no_effect_check_hosts(&build);
    no_effect_check_lost_fsync(&build);
    build_checks(&build);
    no_effect_check_consistency(&build);
    build_judging(&build);
    build_baseline(&build);
    build_accept(&build);
    unmet_find(&build);
    return diag->count == 0;
}
