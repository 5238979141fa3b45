/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lists the cases of an outage test, and writes the fault of a case into the scenario's tree. */
#include "sim/input/outages.h"

#include "sim/base/node_set.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/base/vec.h"
#include "sim/input/convert.h"
#include "sim/input/mix.h"
#include "sim/input/seeds.h"
#include "sim/input/yaml_text.h"
#include "sim/spec/verdict.h"

#include <inttypes.h>
#include <string.h>

/* A power loss and a recreation test the data, so the service need not stay away for long. */
#define BRIEF         "5s"
#define RESTART_NS    (2 * NS_PER_S) /* long enough for an attempt to reconnect to fail */
#define SMOKE_NS      (10 * NS_PER_S)
#define NO_SEED       UINT64_MAX      /* no scenario can name it as its full seed */
#define GRACE_NS      (10 * NS_PER_S) /* Docker's default */
#define GRACE_NS_MAX  (86400 * NS_PER_S)
#define REPEAT_NS_MIN (4 * NS_PER_S)
/* At a whole second, a fault would always meet a request in flight, and never an idle connection.
 */
#define OFF_BEAT_NS (263 * NS_PER_MS)
/* It begins where the cases stop sharing their past (spec_case_start_ns). */
#define AIM_WINDOW_NS (NS_PER_S - OFF_BEAT_NS)
/* Kubernetes needs less than this to notice a lost machine. */
#define NOTICE_NS (60 * NS_PER_S)
/* The fault of OUTAGE_FRESH must come before the kernel's writeback, which starts after 30 s. */
#define FRESH_SETTLE_NS (5 * NS_PER_S)

/* A power loss discards all unsynced data, so that one seed decides. The random case tears it. */
static const struct kind {
    const char *key; /* below `outages` */
    const char *prefix;
    const char *fault;
    bool hits_all; /* every node of a service or cluster simultaneously, and briefly */
} kinds[] = {
    [OUTAGE_KILL] = {"kill", "kill", "kind: NodeChaos, action: kill", false},
    [OUTAGE_PARTITION] = {"partition", "partition",
                          "kind: NetworkChaos, action: partition, clients: true", false},
    [OUTAGE_POWER_LOSS] = {"powerLoss", "power-loss",
                           "kind: NodeChaos, action: power-loss, unsynced: lost", true},
    [OUTAGE_RECREATE] = {"recreate", "recreate", "kind: NodeChaos, action: kill, recreate: true",
                         true},
    [OUTAGE_RESTART] = {"restart", "restart", "kind: NodeChaos, action: kill", false},
    [OUTAGE_FAILOVER] = {"failover", "failover", "kind: NodeChaos, action: kill", false},
    [OUTAGE_DELETE] = {"delete", "delete", "kind: NodeChaos, action: delete, mode: all", false},
    [OUTAGE_ROLLOUT] = {"rollout", "rollout", "kind: NodeChaos, action: rollout", false},
    [OUTAGE_DRAIN] = {"drain", "drain",
                      "kind: NodeChaos, action: drain, mode: rolling, interval: 0s", false},
    [OUTAGE_NODE_LOSS] = {"nodeLoss", "node-loss", "kind: NodeChaos, action: node-loss", false},
    [OUTAGE_RESET] = {"reset", "reset",
                      "kind: NetworkChaos, action: reset, clients: true, when: {message: '*', "
                      "step: in-use, meanWait: 250ms, again: true}",
                      false},
    [OUTAGE_FRESH] = {"freshPowerLoss", "fresh-power-loss",
                      "kind: NodeChaos, action: power-loss, unsynced: lost", true},
};

/* ------------------------------------------------------------------------------ reading the tree
 */

static const char *option_of(const struct yaml_node *group, const char *key)
{
    return yaml_text_at(yaml_find(group, "options"), key);
}

/* The value of a key of `mapping`, or the schema's default. */
static int64_t number_at(const struct schema_object *object, const struct yaml_node *mapping,
                         const char *name)
{
    const struct schema_key *key = schema_key_of(object, name);
    int64_t number = 0;
    if (!schema_read(key, yaml_text_at(mapping, name), &number, NULL) &&
        (key->initial == NULL || !schema_read(key, key->initial, &number, NULL))) {
        return 0;
    }
    return number;
}

static int64_t setting_of(const struct yaml_node *tree, const char *name)
{
    return number_at(&outages_object, yaml_find(tree, "outages"), name);
}

static bool is_smoke(const struct yaml_node *tree)
{
    return setting_of(tree, "smoke") != 0;
}

/* The key is `minDuration` or `maxDuration`. */
static int64_t duration_ns(const struct yaml_node *tree, const char *key)
{
    return min_i64(setting_of(tree, key), is_smoke(tree) ? SMOKE_NS : INT64_MAX);
}

static int64_t resets_ns(const struct yaml_node *tree)
{
    return min_i64(setting_of(tree, "maxDuration"), is_smoke(tree) ? OUTAGES_RESETS_NS : INT64_MAX);
}

static bool is_automatic(const struct yaml_node *tree)
{
    return setting_of(tree, "within") == SCHEMA_WORD;
}

static int64_t outages_within_ns(const struct yaml_node *tree)
{
    return is_automatic(tree) ? VERDICT_WITHIN_NS : setting_of(tree, "within");
}

static int64_t start_ns(const struct yaml_node *tree)
{
    return number_at(schema_key_of(schema_root(), "time")->object, yaml_find(tree, "time"),
                     "warmup") +
           OUTAGES_CALM_NS;
}

static bool may_end_early(const struct yaml_node *tree)
{
    return convert_at(tree, "outages.fullSeed") != NULL &&
           setting_of(tree, "fullSeed") != SCHEMA_WORD;
}

/* With `fullSeed: all`, every seed runs until the limit, and seed 1 has the longest outage. */
static uint64_t full_seed_of(const struct yaml_node *tree)
{
    const int64_t seed = setting_of(tree, "fullSeed");
    return seed == SCHEMA_WORD ? 1 : (uint64_t)seed;
}

/* The length of a run whose service is away for that long. */
static int64_t length_ns(const struct yaml_node *tree, int64_t away_ns)
{
    return start_ns(tree) + away_ns + outages_within_ns(tree) + OUTAGES_CALM_NS;
}

static const struct yaml_node *groups_of(const struct yaml_node *tree)
{
    const struct yaml_node *groups = yaml_find(yaml_find(tree, "system"), "groups");
    return groups != NULL && groups->kind == YAML_SEQUENCE && groups->count > 0 ? groups : NULL;
}

static bool is_pod(const struct yaml_node *group)
{
    return *option_of(group, "pod") != '\0';
}

/* The group of the main container, if this group is a container of a pod. */
static const char *pod_or_name(const struct yaml_node *group)
{
    return is_pod(group) ? option_of(group, "pod") : yaml_text_at(group, "name");
}

/* False for jobs and clients, which are not expected to survive a fault. A pod's main container
 * stands for the others. */
static bool is_service(const struct yaml_node *group)
{
    const char *one_shot = option_of(group, "oneShot");
    return strcasecmp(one_shot, "true") != 0 && strcasecmp(one_shot, "setup") != 0 &&
           strcmp(pod_or_name(group), yaml_text_at(group, "name")) == 0 &&
           strcmp(option_of(group, "protocol"), "client") != 0 &&
           strcmp(yaml_text_at(group, "nodes"), "0") != 0 && *yaml_text_at(group, "name") != '\0';
}

static const char *cluster_or_name(const struct yaml_node *group)
{
    const struct yaml_node *cluster = yaml_find(group, "cluster");
    const bool has_cluster = cluster != NULL && cluster->kind == YAML_SCALAR;
    return has_cluster && !yaml_is_null(cluster) ? cluster->text : yaml_text_at(group, "name");
}

static bool is_named(const struct yaml_node *group, const char *name)
{
    return strcmp(yaml_text_at(group, "name"), name) == 0 ||
           strcmp(cluster_or_name(group), name) == 0;
}

/* How a load's values may end up on a group's disks. The writes of an HTTP service or of a client
 * program can end up in any service. */
enum writes { WRITES_NONE, WRITES_INDIRECT, WRITES_DIRECT };

static enum writes writes_of(const struct yaml_node *load, const struct yaml_node *groups,
                             const struct yaml_node *group)
{
    const char *name = yaml_text_at(load, "target");
    const struct yaml_node *target = groups->items[0];
    for (uint32_t i = groups->count; i > 0; i--) {
        target = is_named(groups->items[i - 1], name) ? groups->items[i - 1] : target;
    }
    const char *protocol = option_of(target, "protocol");
    if (strcmp(yaml_text_at(yaml_find(load, "workload"), "readProportion"), "100%") == 0) {
        return WRITES_NONE;
    }
    if (strcmp(protocol, "http") != 0) {
        const char *service = is_pod(target) ? pod_or_name(target) : cluster_or_name(target);
        return is_named(group, service)          ? WRITES_DIRECT
               : strcmp(protocol, "client") == 0 ? WRITES_INDIRECT
                                                 : WRITES_NONE;
    }
    const struct yaml_node *requests = yaml_find(load, "requests");
    bool writes = false;
    for (uint32_t i = 0; requests != NULL && i < requests->count; i++) {
        const char *operation = yaml_text_at(requests->items[i], "operation");
        writes |= strcmp(operation, "write") == 0 || strcmp(operation, "insert") == 0;
    }
    return writes ? WRITES_INDIRECT : WRITES_NONE;
}

static enum writes writes_to(const struct yaml_node *tree, const struct yaml_node *group)
{
    const struct yaml_node *loads = yaml_find(tree, "load");
    enum writes most = WRITES_NONE;
    for (uint32_t i = 0; loads != NULL && i < loads->count; i++) {
        const enum writes writes = writes_of(loads->items[i], groups_of(tree), group);
        most = writes > most ? writes : most;
    }
    return most;
}

static bool is_store(const struct yaml_node *tree, const struct yaml_node *group)
{
    return writes_to(tree, group) != WRITES_NONE;
}

/* ------------------------------------------------------------------------------------- the cases
 */

static void add_case(struct vec *cases, struct spec_outage outage)
{
    for (uint32_t i = 0; i < cases->count; i++) {
        if (strcmp(((const struct spec_outage *)vec_at(cases, i))->name, outage.name) == 0) {
            return;
        }
    }
    vec_append(cases, &outage);
}

static bool is_for_pods(enum spec_outage_kind kind)
{
    return kind >= OUTAGE_DELETE && kind <= OUTAGE_NODE_LOSS;
}

/* The members of a cluster of several groups each have their own kill. */
static bool promises_failover(const struct yaml_node *group)
{
    const struct yaml_node *options = yaml_find(group, "options");
    const struct yaml_node *model = yaml_find(group, "faultModel");
    const bool is_etcd = strcmp(option_of(group, "protocol"), "etcd") == 0;
    const struct yaml_node *roles = yaml_find(options, "roles");
    const bool has_roles =
        is_etcd || (roles != NULL && roles->count > 0) || *option_of(group, "roleCommand") != '\0';
    const bool is_promised = *yaml_text_at(model, "failover") == '\0'
                                 ? is_etcd
                                 : number_at(&fault_model_object, model, "failover") != 0;
    uint64_t count = 1;
    (void)units_u64(yaml_text_at(group, "nodes"), &count, NULL);
    return has_roles && is_promised && count > 1;
}

/* Does a word such as `all` give the group a case of this kind? */
static bool suits(enum spec_outage_kind kind, const struct yaml_node *group)
{
    const struct yaml_node *node = convert_at(group, "options.controller.kind");
    /* The schema turns each value of such an option into a list. */
    const char *controller =
        convert_text(node != NULL && node->count > 0 ? node->items[0] : node, "");
    if (is_for_pods(kind)) {
        return strcasecmp(controller, "Deployment") == 0 ||
               strcasecmp(controller, "StatefulSet") == 0;
    }
    if (kind == OUTAGE_FAILOVER) {
        return promises_failover(group);
    }
    return kind != OUTAGE_RECREATE || (*option_of(group, "image") != '\0' && !is_pod(group));
}

/* Adds the cases that one word in the list of a kind stands for. */
static void add_word(struct vec *cases, const struct yaml_node *tree, enum spec_outage_kind kind,
                     const char *word, struct arena *arena)
{
    const struct yaml_node *groups = groups_of(tree);
    bool is_name = false;
    for (uint32_t i = 0; i < groups->count; i++) {
        is_name |= is_named(groups->items[i], word);
    }
    for (uint32_t i = 0; i < groups->count; i++) {
        const struct yaml_node *group = groups->items[i];
        const bool is_meant =
            is_name ? is_named(group, word)
                    : is_service(group) && (strcmp(word, "all") == 0 ||
                                            (strcmp(word, "stores") == 0 && is_store(tree, group)));
        const bool can_apply = is_name || suits(kind, group);
        const char *service = !kinds[kind].hits_all ? yaml_text_at(group, "name")
                              : is_name             ? word
                                                    : cluster_or_name(group);
        if (is_meant && can_apply) {
            const char *name = arena_printf(arena, "%s-%s", kinds[kind].prefix, service);
            add_case(cases, (struct spec_outage){.kind = kind, .name = name, .service = service});
        }
    }
}

/* The default is a list of one word, which is how a complete scenario prints it. */
static const char *default_word(enum spec_outage_kind kind, struct arena *arena)
{
    const char *list = schema_key_of(&outages_object, kinds[kind].key)->initial;
    ASSERT(list[0] == '[');
    return arena_strndup(arena, list + 1, strlen(list) - 2);
}

static void add_kind(struct vec *cases, const struct yaml_node *tree, enum spec_outage_kind kind,
                     struct arena *arena)
{
    const struct yaml_node *words = yaml_find(yaml_find(tree, "outages"), kinds[kind].key);
    if (words == NULL || words->kind == YAML_SCALAR) {
        add_word(cases, tree, kind, words != NULL ? words->text : default_word(kind, arena), arena);
    }
    for (uint32_t i = 0; words != NULL && i < words->count; i++) {
        if (words->items[i]->kind == YAML_SCALAR) {
            add_word(cases, tree, kind, words->items[i]->text, arena);
        }
    }
}

/* For a key that is a flag or a mapping. */
static bool is_on(const struct yaml_node *tree, const char *key)
{
    const struct yaml_node *node = yaml_find(tree, key);
    if (node == NULL || node->kind == YAML_SCALAR) {
        return number_at(schema_root(), tree, key) != 0;
    }
    return number_at(schema_key_of(schema_root(), key)->object, node, "enabled") != 0;
}

struct outage_cases outages_cases(const struct yaml_node *tree, struct arena *arena)
{
    if (yaml_find(tree, "outages") == NULL || groups_of(tree) == NULL) {
        return (struct outage_cases){0};
    }
    struct vec cases;
    vec_init(&cases, sizeof(struct spec_outage), UINT32_MAX);
    for (enum spec_outage_kind kind = OUTAGE_KILL; kind < OUTAGE_RANDOM; kind++) {
        if (is_smoke(tree) &&
            (kind == OUTAGE_RESTART || kind == OUTAGE_FAILOVER || kind == OUTAGE_FRESH)) {
            continue;
        }
        if (kind < OUTAGE_RESET) {
            add_kind(&cases, tree, kind, arena);
        } else if (setting_of(tree, kinds[kind].key) != 0) {
            add_case(&cases, (struct spec_outage){.kind = kind, .name = kinds[kind].prefix});
        }
    }
    const struct yaml_node *faults = yaml_find(tree, "faults");
    const bool is_random = is_on(tree, "faultMix") || is_on(tree, "swarm");
    if (!is_smoke(tree) && (is_random || (faults != NULL && faults->count > 0))) {
        add_case(&cases, (struct spec_outage){.kind = OUTAGE_RANDOM,
                                              .name = is_random ? "random" : "faults"});
    }
    const struct outage_cases result = {
        arena_alloc_array(arena, cases.count + 1, sizeof(struct spec_outage)), cases.count};
    struct spec_outage common = {.within_ns = outages_within_ns(tree),
                                 .may_end_early = may_end_early(tree),
                                 .has_extra_seed = convert_at(tree, "outages.extraSeed") != NULL,
                                 .extra_seed = (uint64_t)setting_of(tree, "extraSeed"),
                                 .is_smoke = is_smoke(tree),
                                 .full_ns_min = length_ns(tree, setting_of(tree, "maxDuration")),
                                 .is_automatic = is_automatic(tree)};
    for (uint32_t i = 0; i < cases.count; i++) {
        const struct spec_outage *own = vec_at(&cases, i);
        common.kind = own->kind;
        common.name = own->name;
        common.service = own->service;
        /* The service's kill already shows a late crash. */
        common.full_seed =
            common.is_smoke || own->kind == OUTAGE_RESTART ? NO_SEED : full_seed_of(tree);
        result.items[i] = common;
    }
    vec_release(&cases);
    return result;
}

const struct spec_outage *outages_case(const struct yaml_node *tree, struct arena *arena)
{
    return outages_find(outages_cases(tree, arena), convert_text(tree, OUTAGES_CASE_PATH));
}

const struct spec_outage *outages_find(struct outage_cases cases, const char *name)
{
    for (uint32_t i = 0; i < cases.count; i++) {
        if (*name == '\0' || strcmp(cases.items[i].name, name) == 0) {
            return &cases.items[i];
        }
    }
    return NULL;
}

/* ------------------------------------------------------------------------------ writing the tree
 */

static const struct yaml_node *with(struct arena *arena, const struct yaml_node *mapping,
                                    const char *key, const struct yaml_node *value)
{
    const struct yaml_node *name = yaml_find_key(mapping, key);
    if ((mapping != NULL && mapping->kind != YAML_MAPPING) || (name == NULL && value == NULL)) {
        return mapping;
    }
    return yaml_with(arena, mapping, name != NULL ? name : yaml_parse_own(key, arena), value);
}

static const char *duration_text(struct arena *arena, int64_t ns)
{
    char text[UNITS_BYTES];
    return arena_strdup(arena, units_format_duration(ns, text, sizeof(text)));
}

/* The longest `stopGracePeriod` of the service. */
static int64_t grace_ns(const struct yaml_node *tree, const struct spec_outage *outage)
{
    const struct yaml_node *groups = groups_of(tree);
    int64_t longest_ns = 0;
    for (uint32_t i = 0; i < groups->count; i++) {
        int64_t ns = 0;
        if (!units_duration(option_of(groups->items[i], "stopGracePeriod"), &ns, NULL)) {
            ns = GRACE_NS;
        }
        longest_ns =
            is_named(groups->items[i], outage->service) && ns > longest_ns ? ns : longest_ns;
    }
    return longest_ns;
}

/* The time for replacing a workload's pods one after the other. Each may use its grace period, and
 * a third of the time for recovery. */
static int64_t turnover_ns(const struct yaml_node *tree, const struct spec_outage *outage)
{
    const struct yaml_node *groups = groups_of(tree);
    uint64_t count = 1;
    for (uint32_t i = 0; i < groups->count && outage->kind != OUTAGE_DELETE; i++) {
        if (is_named(groups->items[i], outage->service)) {
            (void)units_u64(yaml_text_at(groups->items[i], "nodes"), &count, NULL);
        }
    }
    return (int64_t)min_u64(count, NODE_SET_MAX) *
           (min_i64(grace_ns(tree, outage), GRACE_NS_MAX) + outages_within_ns(tree) / 3);
}

int64_t outages_limit_ns(const struct yaml_node *tree, struct arena *arena)
{
    const struct outage_cases cases = outages_cases(tree, arena);
    int64_t away_ns = resets_ns(tree); /* no kill lasts longer */
    for (uint32_t i = 0; i < cases.count; i++) {
        if (cases.items[i].kind == OUTAGE_RECREATE) {
            away_ns = max_i64(away_ns, grace_ns(tree, &cases.items[i]));
        } else if (cases.items[i].kind == OUTAGE_NODE_LOSS) {
            away_ns = max_i64(away_ns, NOTICE_NS + duration_ns(tree, "maxDuration"));
        } else if (is_for_pods(cases.items[i].kind)) {
            away_ns = max_i64(away_ns, turnover_ns(tree, &cases.items[i]));
        }
    }
    return length_ns(tree, away_ns);
}

static bool has_programs(const struct yaml_node *tree)
{
    const struct yaml_node *groups = groups_of(tree);
    bool has_any = false;
    for (uint32_t i = 0; groups != NULL && i < groups->count; i++) {
        has_any |= strcmp(yaml_text_at(groups->items[i], "model"), "process") == 0;
    }
    return has_any;
}

/* A threshold is about the whole run, so a shorter run would change its figure. */
const struct yaml_node *outages_with_full_seed(const struct yaml_node *tree, const char *seeds,
                                               struct arena *arena)
{
    const struct yaml_node *outages = yaml_find(tree, "outages");
    const struct yaml_node *thresholds = yaml_find(tree, "thresholds");
    struct seed_range *ranges = NULL;
    uint32_t range_count = 0;
    uint64_t count = 0;
    struct err err = {0};
    if (outages == NULL || yaml_find(outages, "fullSeed") != NULL || !has_programs(tree)) {
        return tree;
    }
    const bool has_one = convert_at(tree, "time.limit") == NULL &&
                         (thresholds == NULL || thresholds->count == 0) && seeds != NULL &&
                         seeds_parse(seeds, arena, &ranges, &range_count, &count, &err) &&
                         ranges[0].first <= INT64_MAX;
    const char *seed = has_one ? arena_printf(arena, "%" PRIu64, ranges[0].first) : "all";
    return with(arena, tree, "outages",
                with(arena, outages, "fullSeed", yaml_parse_own(seed, arena)));
}

/* The limit is part of each run's identity, so it should not depend on the choice of cases. */
static int64_t any_case_limit_ns(const struct yaml_node *tree, struct arena *arena)
{
    const struct yaml_node *outages = yaml_find(tree, "outages");
    for (enum spec_outage_kind kind = OUTAGE_DELETE; is_for_pods(kind); kind++) {
        outages = with(arena, outages, kinds[kind].key, yaml_parse_own("all", arena));
    }
    return outages_limit_ns(with(arena, tree, "outages", outages), arena);
}

const struct yaml_node *outages_with_limit(const struct yaml_node *tree, struct arena *arena)
{
    const struct yaml_node *time = yaml_find(tree, "time");
    if (yaml_find(tree, "outages") == NULL || yaml_find(time, "limit") != NULL) {
        return tree;
    }
    const char *limit =
        duration_text(arena, max_i64(outages_limit_ns(tree, arena),
                                     may_end_early(tree) ? any_case_limit_ns(tree, arena) : 0));
    return with(arena, tree, "time", with(arena, time, "limit", yaml_parse_own(limit, arena)));
}

/* A job with `oneShot: true` that nothing awaits is a workload. */
static bool is_set_up_job(const struct yaml_node *groups, const struct yaml_node *group)
{
    bool is_found = strcasecmp(option_of(group, "oneShot"), "setup") == 0;
    for (uint32_t i = 0; i < groups->count; i++) {
        const struct yaml_node *after = yaml_find(yaml_find(groups->items[i], "options"), "after");
        is_found |= strcasecmp(yaml_text_at(after, yaml_text_at(group, "name")), "completed") == 0;
    }
    return is_found && strcmp(yaml_text_at(group, "nodes"), "0") != 0;
}

/* The groups that the fault of a case selects. */
static const struct yaml_node *victims_of(const struct yaml_node *tree,
                                          const struct spec_outage *outage, struct arena *arena)
{
    const struct yaml_node *groups = groups_of(tree);
    const struct spec_place place = yaml_find(tree, "outages")->place;
    const struct yaml_node **names =
        arena_alloc_array(arena, groups->count, sizeof(const struct yaml_node *));
    uint32_t count = 0;
    for (uint32_t i = 0; i < groups->count; i++) {
        const struct yaml_node *group = groups->items[i];
        if (outage->service != NULL ? is_named(group, outage->service)
                                    : is_service(group) || (outage->kind == OUTAGE_FRESH &&
                                                            is_set_up_job(groups, group))) {
            names[count++] = yaml_scalar_new(arena, place, yaml_text_at(group, "name"));
        }
    }
    return yaml_sequence_new(arena, place, names, count);
}

/* A store loses power just after it has acknowledged a write. That is repeated, because a store
 * that syncs on a timer may just have done so. The loads of other programs acknowledge writes on
 * nodes that the fault does not select. */
static const struct yaml_node *with_start(const struct yaml_node *fault,
                                          const struct yaml_node *tree,
                                          const struct spec_outage *outage, struct arena *arena)
{
    const struct yaml_node *groups = groups_of(tree);
    const struct yaml_node *store = NULL;
    for (uint32_t i = 0; i < groups->count && outage->kind == OUTAGE_POWER_LOSS; i++) {
        const struct yaml_node *group = groups->items[i];
        store = is_named(group, outage->service) && is_store(tree, group) ? group : store;
    }
    if (store == NULL) {
        const char *at = duration_text(arena, start_ns(tree) - OFF_BEAT_NS);
        if (outage->kind == OUTAGE_KILL && has_programs(tree)) {
            fault = with(arena, fault, "aimWindow",
                         yaml_parse_own(duration_text(arena, AIM_WINDOW_NS), arena));
        }
        return with(arena, fault, "at", yaml_parse_own(at, arena));
    }
    const char *start = duration_text(arena, start_ns(tree));
    const struct yaml_node *when =
        yaml_parse_own("{event: acknowledged, again: true, ignoreFor: {min: 1s, max: 3s}}", arena);
    const char *protocol = option_of(store, "protocol");
    if (*protocol != '\0' && strcmp(protocol, "none") != 0 &&
        writes_to(tree, store) == WRITES_DIRECT) {
        when = with(arena, when, "selector", yaml_find(fault, "selector"));
    }
    const char *end =
        duration_text(arena, start_ns(tree) + REPEAT_NS_MIN + duration_ns(tree, "maxDuration") / 3);
    return with(arena, with(arena, fault, "when", when), "between",
                yaml_parse_own(arena_printf(arena, "[%s, %s]", start, end), arena));
}

static const struct yaml_node *fault_of(const struct yaml_node *tree,
                                        const struct spec_outage *outage, struct arena *arena)
{
    const struct kind *kind = &kinds[outage->kind];
    const int64_t extra_ns = outage->kind == OUTAGE_NODE_LOSS ? NOTICE_NS : 0;
    const int64_t most_ns = min_i64(extra_ns + duration_ns(tree, "maxDuration"),
                                    outage->kind == OUTAGE_RESTART ? RESTART_NS : INT64_MAX);
    const int64_t least_ns = extra_ns + duration_ns(tree, "minDuration");
    const char *duration = kind->hits_all        ? BRIEF ", mode: all"
                           : least_ns >= most_ns ? duration_text(arena, most_ns)
                                                 : arena_printf(arena, "{min: %s, max: %s}",
                                                                duration_text(arena, least_ns),
                                                                duration_text(arena, most_ns));
    char name[SCHEMA_NAME_BYTES];
    schema_make_name(outage->name, name);
    const struct yaml_node *fault = yaml_parse_own(
        arena_printf(arena, "{name: %s, %s, duration: %s}", name, kind->fault, duration), arena);
    const struct yaml_node *role =
        outage->kind == OUTAGE_FAILOVER ? yaml_parse_own("{role: leader}", arena) : NULL;
    fault =
        with(arena, fault, "selector", with(arena, role, "group", victims_of(tree, outage, arena)));
    if (outage->kind == OUTAGE_RESET) {
        const char *period = arena_printf(arena, "[%s, %s]", duration_text(arena, start_ns(tree)),
                                          duration_text(arena, start_ns(tree) + resets_ns(tree)));
        return with(arena, with(arena, fault, "duration", NULL), "between",
                    yaml_parse_own(period, arena));
    }
    if (is_for_pods(outage->kind) && outage->kind != OUTAGE_NODE_LOSS) {
        fault = with(arena, fault, "duration", NULL);
    }
    if (outage->kind == OUTAGE_RECREATE) {
        fault = with(arena, fault, "gracePeriod",
                     yaml_parse_own(duration_text(arena, grace_ns(tree, outage)), arena));
    }
    return with_start(fault, tree, outage, arena);
}

/* Messages about the generated fault point to the key `outages`. */
/* NOLINTNEXTLINE(misc-no-recursion): a fault has three levels */
static const struct yaml_node *placed(const struct yaml_node *node, struct spec_place place,
                                      struct arena *arena)
{
    struct yaml_node *copy = arena_memdup(arena, node, sizeof(*node));
    const size_t size = sizeof(const struct yaml_node *);
    const struct yaml_node **items = arena_alloc_array(arena, node->count + 1, size);
    const struct yaml_node **keys = arena_alloc_array(arena, node->count + 1, size);
    for (uint32_t i = 0; i < node->count; i++) {
        items[i] = placed(node->items[i], place, arena);
        keys[i] = node->kind == YAML_MAPPING ? placed(node->keys[i], place, arena) : NULL;
    }
    copy->place = place;
    copy->is_converted = true;
    copy->items = items;
    copy->keys = node->kind == YAML_MAPPING ? keys : NULL;
    return copy;
}

static const struct yaml_node *with_races(const struct yaml_node *tree, struct arena *arena)
{
    const struct yaml_node *groups = groups_of(tree);
    for (uint32_t i = 0; i < groups->count; i++) {
        const struct yaml_node *group = groups->items[i];
        const struct yaml_node *options = yaml_find(group, "options");
        const struct yaml_node *names =
            yaml_find(convert_at(tree, "outages.startRaces"), yaml_text_at(group, "name"));
        for (uint32_t k = 0; names != NULL && k < max_u64(names->count, 1); k++) {
            const char *name = convert_text(names->count > 0 ? names->items[k] : names, "");
            const struct yaml_node *after = yaml_find(options, "after");
            if (yaml_find(after, name) != NULL) {
                options = with(arena, options, "after",
                               with(arena, after, name, yaml_parse_own("started", arena)));
                groups = yaml_with_item(arena, groups, i, with(arena, group, "options", options));
            }
        }
    }
    return with(arena, tree, "system", with(arena, yaml_find(tree, "system"), "groups", groups));
}

/* Leaves the files of the first boot unsynced until the fault. */
static const struct yaml_node *with_fresh_disks(const struct yaml_node *tree, struct arena *arena)
{
    const struct yaml_node *system = yaml_find(tree, "system");
    const struct yaml_node *groups = groups_of(tree);
    for (uint32_t i = 0; i < groups->count; i++) {
        const struct yaml_node *group = groups->items[i];
        if ((*option_of(group, "image") != '\0' && !is_pod(group)) ||
            *option_of(group, "cacheFirstBoot") != '\0') {
            const struct yaml_node *options =
                with(arena, yaml_find(group, "options"), "cacheFirstBoot",
                     yaml_parse_own("false", arena));
            groups = yaml_with_item(arena, groups, i, with(arena, group, "options", options));
        }
    }
    if (*yaml_text_at(system, "settle") != '\0' &&
        number_at(schema_key_of(schema_root(), "system")->object, system, "settle") >
            FRESH_SETTLE_NS) {
        system = with(arena, system, "settle",
                      yaml_parse_own(duration_text(arena, FRESH_SETTLE_NS), arena));
    }
    return with(arena, tree, "system", with(arena, system, "groups", groups));
}

const struct yaml_node *outages_expand(const struct yaml_node *tree, struct arena *arena)
{
    const struct spec_outage *outage = outages_case(tree, arena);
    return outage == NULL || outage->kind == OUTAGE_RANDOM ? tree
                                                           : outages_with_case(tree, outage, arena);
}

const struct yaml_node *outages_with_case(const struct yaml_node *tree,
                                          const struct spec_outage *outage, struct arena *arena)
{
    const struct yaml_node **faults = arena_alloc_array(arena, 1, sizeof(const struct yaml_node *));
    faults[0] = placed(fault_of(tree, outage, arena), yaml_find(tree, "outages")->place, arena);
    tree = with(arena, with(arena, tree, "faultMix", NULL), "swarm", NULL);
    tree = with(arena, tree, "faults", yaml_sequence_new(arena, faults[0]->place, faults, 1));
    return outage->kind == OUTAGE_FRESH ? with_fresh_disks(with_races(tree, arena), arena) : tree;
}

const struct yaml_node *outages_keep_case(const struct yaml_node *before,
                                          const struct yaml_node *after, struct arena *arena)
{
    const struct yaml_node *name = yaml_find(yaml_find(before, "outages"), "case");
    const struct yaml_node *outages = yaml_find(after, "outages");
    return name == NULL || outages == NULL || yaml_find(outages, "case") != NULL
               ? after
               : with(arena, after, "outages", with(arena, outages, "case", name));
}
