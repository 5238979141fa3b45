/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The schema of `faultMix` and `faultModel`. */
#include "sim/input/language.h"
#include "sim/input/mix.h"

/* Each word with a '|' before it. */
static const char kinds[] =
#define MIX_KIND(word, ...) "|" word
#include "sim/input/mix.def"
    ;

static const char tolerates_description[] =
    "Kinds of faults under which the system claims to stay correct. The default is kill, "
    "power-loss, pause, partition, delay, loss, duplicate, slow-disk, slow-cpu, load, buggify and "
    "races"
#define MIX_KIND(word, is_default, description) ".\n      With '" word "', " description
#include "sim/input/mix.def"
    ;

static const struct schema_key action_keys[] = {
    {.name = "signal",
     .type = SCHEMA_NAME,
     .is_required = true,
     .description = "Administrative command to send to a node (not a Unix signal). A built-in "
                    "model or plugin declares its own commands. For a real program, name a shell "
                    "command defined under 'options.commands'",
     .example = "transfer"},
    {.name = "name",
     .type = SCHEMA_NAME,
     .description = "Name of this operator action, an administrative command that squall sends at "
                    "random times. Each run uses a random subset of the actions. Actions with the "
                    "same name are used or left out together. Default: the value of 'signal'",
     .example = "membership"},
    {.name = "role",
     .type = SCHEMA_CHOICE,
     .choices = "follower|candidate|leader",
     .description = "Role of the node that receives the command. Default: any node",
     .example = "leader"},
    {.name = "value",
     .type = SCHEMA_COUNT,
     .word = "node",
     .description = "Integer argument of the command. If the argument is a node's number, such as "
                    "the target of a leadership transfer, write 'value: node'. squall then sends "
                    "the command with the argument 1 at random times, and independently with 2, 3 "
                    "and so on. Only the group's first 5 nodes are used as arguments",
     .example = "node"},
    {.name = "every",
     .type = SCHEMA_COUNT,
     .initial = "10",
     .min = 1,
     .max = 10000,
     .description = "Mean interval between two sends of this administrative command, as a multiple "
                    "of the time that the system needs to detect a failure. For example, if that "
                    "time ('faultModel.timeout') is 1s, 'every: 5' means about every 5s. For "
                    "variety, each run randomly uses 1, 2 or 4 times that interval: here 5s, 10s "
                    "or 20s. With real programs, some runs repeat each command about three times "
                    "as often, and put a fault inside it",
     .example = "5"},
    {.name = "unless",
     .type = SCHEMA_TEXT,
     .description = "Configuration of the tested system in which this administrative command is "
                    "unsafe, written as OPTION=VALUE. squall does not send the command in runs in "
                    "which the system's option has that value",
     .example = "reads=lease"},
};
static const struct schema_object action_object = OBJECT("operatorAction", action_keys);

static const struct schema_key fault_model_keys[] = {
    {.name = "tolerates",
     .form = SCHEMA_LIST,
     .type = SCHEMA_CHOICE,
     .choices = kinds + 1,
     .description = tolerates_description,
     .example = "[kill, partition, disk-error]"},
    {.name = "timeout",
     .type = SCHEMA_TEXT,
     .description = "Time that the system needs to detect a failure. Give a duration, or the name "
                    "of the system's option that sets it, such as electionTimeout. A longer time "
                    "makes the random faults of 'faultMix' longer and rarer. Default: 1s",
     .example = "200ms"},
    {.name = "aimsAtStorage",
     .type = SCHEMA_BOOLEAN,
     .description = "Whether 'faultMix' also aims faults at critical moments of storage code, such "
                    "as just after a rename or an acknowledgement, and during recovery. Turn this "
                    "off to spend more runs on the protocol, as the Raft models do. Default: true",
     .example = "false"},
    {.name = "failover",
     .type = SCHEMA_BOOLEAN,
     .description = "Whether another member takes over by itself when the leader of these real "
                    "programs stays down. Some seeds of 'faultMix' then test that. With false, no "
                    "seed deposes one leader after another. Default: true for etcd, Redis Cluster "
                    "and Redis with Sentinel, and otherwise no promise",
     .example = "true"},
    {.name = "mayLoseWrites",
     .type = SCHEMA_BOOLEAN,
     .description =
         "Whether the store loses acknowledged writes by design, as one in memory does. A run "
         "without a check of durability then reports lost writes, and does not fail. The episodes "
         "of an availability estimate never fail 'no-lost-acked-write' if the first group has it. "
         "Default: false, unless the group's model declares it",
     .example = "true"},
    {.name = "writeCopies",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = NODE_SET_MAX,
     .description =
         "Number of members, including the leader, that must be up to acknowledge a write. With "
         "fewer, a failover owes a new leader but no writes. Default: the option 'wait' plus 1",
     .example = "3"},
    {.name = "neverLeads",
     .form = SCHEMA_LIST,
     .type = SCHEMA_TEXT,
     .description = "Names of the nodes that cannot take over in a failover, such as a learner or "
                    "a replica with priority 0",
     .example = "[n3]"},
    {.name = "actions",
     .form = SCHEMA_LIST,
     .object = &action_object,
     .description = "Operator actions that are safe at any time, such as a leadership transfer or "
                    "a compaction. If 'faultMix' is on, squall performs them at random times",
     .example = "[{signal: transfer, role: leader}]"},
    {.name = "options",
     .form = SCHEMA_MAP_OF_LISTS,
     .type = SCHEMA_TEXT,
     .description = "Options of the tested system that get a random value in each run, from a list "
                    "or a range. The values of a range double until they reach its upper bound: "
                    "4..20 means 4, 8, 16 or 20. To vary an environment variable of a real "
                    "program, write environment.NAME. squall does not randomize an option that the "
                    "scenario has already changed from its default",
     .example = "{snapshotThreshold: 4..64, preVote: [false, true]}"},
};
const struct schema_object fault_model_object = OBJECT("faultModel", fault_model_keys);

static const struct schema_key mix_keys[] = {
    {.name = "enabled",
     .type = SCHEMA_BOOLEAN,
     .initial = "true",
     .description = "Whether squall injects a random mix of the faults that the system claims to "
                    "tolerate",
     .example = "false"},
    {.name = "add",
     .form = SCHEMA_LIST,
     .type = SCHEMA_CHOICE,
     .choices = kinds + 1,
     .description = "Kinds of faults to inject although the system does not claim to tolerate "
                    "them. 'squall explain system.faultModel.tolerates' describes the kinds",
     .example = "[suspend]"},
    {.name = "skip",
     .form = SCHEMA_LIST,
     .type = SCHEMA_TEXT,
     .description = "Exclusions from random fault testing. By default, squall injects random "
                    "faults, sends administrative commands such as a leadership transfer, and "
                    "randomizes configuration options of the system. Each entry excludes a kind of "
                    "fault (partition), a single fault (kill-leader), a command or an option. The "
                    "entry 'actions' excludes all commands, and the entry 'options' stops all "
                    "options from being randomized. The entries 'sites', 'operations', "
                    "'rotations', 'failovers' and 'upgrades' exclude those kinds of seed",
     .example = "[partition, kill-leader]"},
    {.name = "timeout",
     .type = SCHEMA_DURATION,
     .min = 100000,
     .max = HOUR,
     .description = "Base time from which squall derives the durations of randomly injected faults "
                    "and the intervals between them. With a lower value, faults come more often "
                    "and end sooner. Default: the longest time that any group of nodes needs to "
                    "detect a failure, as declared in 'faultModel.timeout'. squall caps the base "
                    "time at a tenth of the period in which it injects faults. That period lasts "
                    "from the end of the warm-up until the run's final fault-free time ('quiet')",
     .example = "500ms"},
    {.name = "quiet",
     .type = SCHEMA_DURATION,
     .max = 365 * DAY,
     .description = "Time without faults at the end of each run, in which the system can recover "
                    "before the liveness checks are evaluated. The default is a third of the run "
                    "or 25 times 'faultMix.timeout', whichever is shorter. The setting "
                    "'faultMix.timeout' is normally the time that the system needs to detect a "
                    "failure",
     .example = "2s"},
};
const struct schema_object mix_object = OBJECT_SHORT("faultMix", mix_keys, "enabled");
