/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The schema of the scenario key `outages`, and the rules that the schema cannot express. */
#include "sim/input/build/build_outages.h"

#include "sim/base/units.h"
#include "sim/input/convert.h"
#include "sim/input/language.h"
#include "sim/input/outages.h"
#include "sim/spec/cluster.h"

#include <string.h>

static const struct schema_key outages_keys[] = {
    {.name = "kill",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .initial = "[all]",
     .description = "Services of which one node is killed, each in its own case. The word 'all' "
                    "means every group that is neither a job nor a client. The word 'stores' means "
                    "the groups in which the writes of a load can end up",
     .example = "[api, db]"},
    {.name = "partition",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .initial = "[all]",
     .description = "Services of which one node is cut off from all other nodes and the clients",
     .example = "[db]"},
    {.name = "powerLoss",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .initial = "[stores]",
     .description = "Services or clusters whose nodes all lose power for 5 s",
     .example = "[stores, queue]"},
    {.name = "recreate",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .initial = "[stores]",
     .description = "Services or clusters whose containers are all replaced, as by 'docker compose "
                    "up --force-recreate --no-deps SERVICE'",
     .example = "[stores, api]"},
    {.name = "restart",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .initial = "[]",
     .description = "Services of which one node is killed for only 2 s. A client that waits long "
                    "before it reconnects then stands out",
     .example = "[db]"},
    {.name = "failover",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .initial = "[all]",
     .description = "Services whose leader is killed, and restarts after another node has had time "
                    "to take over. Here 'all' means every group of several nodes that has roles "
                    "and 'faultModel.failover: true', or is etcd",
     .example = "[db]"},
    {.name = "delete",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .initial = "[all]",
     .description =
         "Workloads whose pods are all deleted simultaneously. For this key and the next "
         "three, 'all' means every Deployment and StatefulSet",
     .example = "[db]"},
    {.name = "rollout",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .initial = "[all]",
     .description = "Workloads that replace their pods, as after 'kubectl rollout restart'",
     .example = "[api]"},
    {.name = "drain",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .initial = "[all]",
     .description = "Workloads whose pods' machines are drained one after the other",
     .example = "[]"},
    {.name = "nodeLoss",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .initial = "[all]",
     .description =
         "Workloads of which one pod's machine is lost for 1 minute, plus the time of a kill",
     .example = "[db]"},
    {.name = "reset",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description =
         "Whether one case keeps resetting the connections of all services while they are "
         "in use, for 'maxDuration'. Some resets cut a message",
     .example = "true"},
    {.name = "freshPowerLoss",
     .type = SCHEMA_BOOLEAN,
     .initial = "true",
     .description = "Whether one case cuts the power of all services just after their first boot, "
                    "before the kernel has written back their files",
     .example = "false"},
    {.name = "startRaces",
     .form = SCHEMA_MAP_OF_LISTS,
     .type = SCHEMA_TEXT,
     .description = "For each service, the entries of its option 'after' that count as 'started' "
                    "in the case fresh-power-loss. A race at the start then fails only that case",
     .example = "{api: [db]}"},
    {.name = "minDuration",
     .type = SCHEMA_DURATION,
     .initial = "30s",
     .min = NS_PER_S,
     .max = DAY,
     .description = "Shortest time for which a kill or partition lasts",
     .example = "10s"},
    {.name = "maxDuration",
     .type = SCHEMA_DURATION,
     .initial = "1m",
     .min = NS_PER_S,
     .max = DAY,
     .description = "Longest time for which a kill or partition lasts. The seed chooses the time",
     .example = "2m"},
    {.name = "within",
     .type = SCHEMA_DURATION,
     .initial = "auto",
     .word = "auto",
     .min = NS_PER_S,
     .max = DAY,
     .description =
         "Time after the end of a fault within which requests must succeed again. 'auto' "
         "allows 75 s, and more for the starts, restart backoffs and grace periods that a run "
         "shows. It can prolong the run by up to 20 minutes",
     .example = "30s"},
    {.name = "fullSeed",
     .type = SCHEMA_COUNT,
     .word = "all",
     .max = INT64_MAX,
     .description =
         "The seed whose cases run at full length. With other seeds, a case ends once the system "
         "has worked for 20 s. The default is the scenario's first seed. It is 'all' if the "
         "scenario has 'time.limit' or thresholds, so every run lasts until the limit",
     .example = "all"},
    {.name = "extraSeed",
     .type = SCHEMA_COUNT,
     .max = INT64_MAX,
     .description =
         "If this seed is the last of several, only the cases that depend much on chance "
         "run it: 'random', and those of a group with several nodes, except web servers "
         "without roles",
     .example = "2"},
    {.name = "smoke",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description =
         "Omits the cases 'random', 'faults' and 'fresh-power-loss', the short restarts, the "
         "failovers, "
         "kills and partitions over 10 s, and the wait for late crashes. `squall run --smoke` "
         "sets it",
     .example = "true"},
    {.name = "case",
     .type = SCHEMA_TEXT,
     .description = "The only case to run. By default, each case is a configuration with the label "
                    "'outage=CASE'",
     .example = "kill-db"},
};
const struct schema_object outages_object = OBJECT("outages", outages_keys);

static void check_services(struct build *build, struct view view, const char *key)
{
    for (uint32_t i = 0; i < view_count(view, key); i++) {
        const char *name = view_item_text(view, key, i);
        if (strcmp(name, "all") != 0 && strcmp(name, "stores") != 0 &&
            build_named_groups(build, name).count == 0 &&
            spec_find_part(build->spec, name) == NULL) {
            build_complain(build, view, key, build_unknown_group_kind(build, name), "%s",
                           build_unknown_group(build, name));
        }
    }
}

static void check_races(struct build *build, struct view view)
{
    const struct yaml_node *races = yaml_find(view.node, "startRaces");
    const struct yaml_node *groups = convert_at(build->root.node, "system.groups");
    for (uint32_t i = 0; races != NULL && i < races->count; i++) {
        const struct yaml_node *after = NULL;
        for (uint32_t k = 0; groups != NULL && k < groups->count; k++) {
            if (strcmp(convert_text(groups->items[k], "name"), races->keys[i]->text) == 0) {
                after = convert_at(groups->items[k], "options.after");
            }
        }
        for (uint32_t k = 0; k < races->items[i]->count; k++) {
            const char *name = races->items[i]->items[k]->text;
            if (yaml_find(after, name) == NULL) {
                build_complain(build, view, "startRaces", MISTAKE_INCONSISTENT_VALUES,
                               "there is no group '%s' whose option 'after' names '%s'",
                               races->keys[i]->text, name);
            }
        }
    }
}

static void refuse_case(struct build *build, struct view view)
{
    const struct outage_cases cases = outages_cases(build->root.node, build->arena);
    if (cases.count == 0) {
        build_complain(build, view, NULL, MISTAKE_INCONSISTENT_VALUES,
                       "'outages' has no case: it needs a service in 'system.groups', "
                       "'system.compose' or 'system.kubernetes', and a fault for it");
        return;
    }
    struct text names;
    text_init(&names);
    for (uint32_t i = 0; i < cases.count; i++) {
        text_printf(&names, "%s%s", i == 0 ? "" : ", ", cases.items[i].name);
    }
    build_complain(build, view, "case", MISTAKE_UNKNOWN_VALUE,
                   "there is no case '%s': the cases are %s", view_text(view, "case"),
                   text_of(&names));
    text_release(&names);
}

void build_outages(struct build *build)
{
    const struct view view = view_at(build->root, "outages");
    if (view.node == NULL) {
        return;
    }
    check_services(build, view, "kill");
    check_services(build, view, "partition");
    check_services(build, view, "powerLoss");
    check_services(build, view, "recreate");
    check_services(build, view, "restart");
    check_services(build, view, "failover");
    check_services(build, view, "delete");
    check_services(build, view, "rollout");
    check_services(build, view, "drain");
    check_services(build, view, "nodeLoss");
    check_races(build, view);
    if (view_number(view, "minDuration", 0) > view_number(view, "maxDuration", 0)) {
        build_complain(build, view, "maxDuration", MISTAKE_INCONSISTENT_VALUES,
                       "'maxDuration' must not be shorter than 'minDuration', whose default is %s",
                       schema_key_of(&outages_object, "minDuration")->initial);
    }
    const int64_t limit_ns = outages_limit_ns(build->root.node, build->arena);
    if (build->spec->limit_ns < limit_ns) {
        char text[UNITS_BYTES];
        build_complain(build, view_at(build->root, "time"), "limit", MISTAKE_RUN_TOO_SHORT,
                       "the cases of 'outages' need a limit of at least %s: raise or remove it",
                       units_format_duration(limit_ns, text, sizeof(text)));
    }
    build->spec->outage = outages_case(build->root.node, build->arena);
    if (build->spec->outage == NULL && build->diag->count == 0) {
        refuse_case(build, view);
    }
}

void build_outages_check_question(struct build *build)
{
    const struct run_spec *spec = build->spec;
    if (spec->outage != NULL && (spec->metastability.is_asked || spec->fleet.is_asked)) {
        build_complain(build, build->root, "outages", MISTAKE_INCONSISTENT_VALUES,
                       "%s chooses its own runs, so it cannot have 'outages': remove one of them",
                       spec->fleet.is_asked ? "an availability estimate" : "a recovery test");
    }
}
