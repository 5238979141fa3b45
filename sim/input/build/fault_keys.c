/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The schema of a fault: its keys, types and descriptions. build_fault.c reads them. */
#include "sim/input/language.h"

static const struct schema_key bandwidth_keys[] = {
    {.name = "rate",
     .type = SCHEMA_BANDWIDTH,
     .is_required = true,
     .min = 1,
     .max = INT64_MAX - 1,
     .description = "Bandwidth limit during the fault",
     .example = "1mbit"},
};
static const struct schema_object bandwidth_object =
    OBJECT_SHORT("bandwidth", bandwidth_keys, "rate");

/* Each word with a '|' before it. */
static const char fault_kinds[] =
#define FAULT_KIND(kind, name, actions, is_usual) "|" name
#include "sim/spec/fault.def"
    ;
static const char fault_actions[] =
#define FAULT(action, kind, word, ...) "|" word
#include "sim/spec/fault.def"
    ;

/* What each kind of fault does. */
#define DOES_NODE_CHAOS    "stops or restarts nodes"
#define DOES_NETWORK_CHAOS "disrupts the network"
#define DOES_IO_CHAOS      "disrupts disks"
#define DOES_TIME_CHAOS    "shifts clocks, makes them jump back and forth, or halts them"
#define DOES_STRESS_CHAOS  "puts nodes under stress"
#define DOES_APP_CHAOS     "sends a command to the application"
#define DOES_LOAD_CHAOS    "multiplies the rate of client requests"
#define DOES_CLIENT_CHAOS  "changes client settings such as retries"
#define DOES_DNS_CHAOS     "disrupts the name lookups of real programs"
static const char fault_actions_by_kind[] =
    "Action of the fault. The default is 'clock' for TimeChaos and 'cpu' for StressChaos. If a "
    "kind of fault has only one action, 'action' may be omitted"
#define FAULT_KIND(kind, name, actions, is_usual)                                                  \
    ".\n      For a fault that " DOES_##kind " (kind " name "), 'action' can be: " actions
#include "sim/spec/fault.def"
#define FAULT_HELP(text) text
#include "sim/spec/fault.def"
    ;

static const struct schema_key fault_keys[] = {
    {.name = "name",
     .type = SCHEMA_NAME,
     .is_required = true,
     .description = "Unique name of the fault",
     .example = "leader-stall"},
    {.name = "kind",
     .type = SCHEMA_CHOICE,
     .is_required = true,
     .example = "NodeChaos",
     .choices = fault_kinds + 1,
     .description = "Kind of fault, named as in Chaos Mesh"},
    {.name = "action",
     .type = SCHEMA_CHOICE,
     .example = "pause",
     .choices = fault_actions + 1,
     .description = fault_actions_by_kind},
    {.name = "mode",
     .type = SCHEMA_CHOICE,
     .initial = "one",
     .example = "all",
     .choices = "one|all|each|fixed|fixed-percent|random-max-percent|minority|majority|rolling",
     .description = "How many of the nodes that match 'selector' the fault affects. With 'each', "
                    "every node gets the fault independently, at its own times. With 'rolling', "
                    "the fault affects all nodes, one batch at a time"},
    {.name = "value",
     .type = SCHEMA_SHARE,
     .description =
         "Number of nodes that the fault affects with 'mode: fixed', or percentage of the nodes "
         "with the modes 'fixed-percent' and 'random-max-percent'. An AppChaos fault, which sends "
         "a command to the simulated application, uses 'value' differently: as the argument of "
         "that command (default: 0)",
     .example = "20%"},
    {.name = "count",
     .type = SCHEMA_SHARE,
     .description = "Number of nodes that receive an application command, such as 'flush', from a "
                    "fault of the kind AppChaos. For example, 'mode: fixed' with 'count: 2' sends "
                    "the command to 2 nodes. With 'mode: fixed-percent', 'count: 50%' sends it to "
                    "half of the nodes. With 'mode: random-max-percent', 'count: 50%' sends it to "
                    "a random share of the nodes, up to half",
     .example = "2"},
    {.name = "selector",
     .form = SCHEMA_OBJECT,
     .object = &selector_object,
     .initial = "{}",
     .description = "Nodes that the fault can affect. Default: all nodes",
     .example = "{role: leader}"},
    {.name = "target",
     .form = SCHEMA_OBJECT,
     .object = &selector_object,
     .description = "Nodes at the other end of the network links that the fault affects "
                    "(NetworkChaos). Default: all other nodes",
     .example = "{zone: c}"},
    {.name = "direction",
     .type = SCHEMA_CHOICE,
     .choices = "both|to|from",
     .description =
         "Direction of the traffic that a network fault affects (NetworkChaos). 'to' means from "
         "the nodes in 'selector' to those in 'target', and 'from' is the reverse. The default is "
         "'to', as in Chaos Mesh. The actions partition and reset default to 'both', because "
         "blocking one direction of a connection breaks the whole connection",
     .example = "to"},
    {.name = "shape",
     .type = SCHEMA_CHOICE,
     .choices = "halves|bridge|majorities-ring",
     .description = "Partition topology (action partition). The shape determines which of the "
                    "selected nodes can still reach each other, as in Jepsen. With 'halves', the "
                    "nodes split into two halves.\n      With 'bridge', the nodes split into two "
                    "halves, but one node reaches both.\n      With 'majorities-ring', the nodes "
                    "form a ring in which each node reaches a different majority",
     .example = "bridge"},
    {.name = "clients",
     .type = SCHEMA_BOOLEAN,
     .description = "Whether the network fault also affects the links between nodes and clients "
                    "(NetworkChaos). Default: false",
     .example = "true"},
    {.name = "ports",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .description = "Ports and ranges of ports to which a network fault is limited (NetworkChaos "
                    "with real programs). A TCP connection matches by its listening port, in both "
                    "directions. A UDP datagram matches by its source or destination port. "
                    "Default: all traffic",
     .example = "[2380, 7000-7010]"},
    {.name = "at",
     .type = SCHEMA_DURATION,
     .max = 365 * DAY,
     .description = "Simulated time of a single injection of the fault",
     .example = "30s"},
    {.name = "every",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_DURATION,
     .object = &law_object,
     .max = 365 * DAY,
     .example = "{mean: 30s, distribution: exponential}",
     .description = "Interval between repeated injections"},
    {.name = "everyFrom",
     .type = SCHEMA_CHOICE,
     .choices = "start|end",
     .description =
         "Moment from which the interval between repeated injections of a fault ('every') is "
         "measured. With 'start', the interval begins when the previous injection starts, and an "
         "injection is skipped if the previous one is still active. If 'every' is a fixed "
         "duration, the default is 'start', as in Chaos Mesh schedules.\n      With 'end', the "
         "interval begins when the previous injection ends. If the interval is drawn from a random "
         "distribution, the default is 'everyFrom: end'. The interval is then the healthy time "
         "between two injections",
     .example = "end"},
    {.name = "when",
     .form = SCHEMA_OBJECT,
     .object = &event_object,
     .description = "Event that triggers the injection. By default, a fault that waits for an "
                    "event is injected only once",
     .example = "{event: leader, after: 50ms}"},
    {.name = "crashAt",
     .type = SCHEMA_CHOICE,
     .choices = "every-io|every-state|every-step|every-site",
     .description =
         "Systematic crash testing (action power-loss). Each run cuts the power once, right after "
         "a chosen I/O operation (the crash point). Successive seeds move the crash point through "
         "all I/O operations in the fault's time range ('between'). The report shows how many of "
         "the tested crash points the system survived.\n      With 'every-io', 4 seeds test each "
         "crash point: one run loses the unsynced data, one keeps it, and two keep only some of "
         "its sectors. Message timing and other random events still differ between seeds.\n      "
         "With 'every-state', all seeds repeat the execution of seed 1, and each seed tests a "
         "different disk state after the crash. The disk states differ in which unsynced writes "
         "and directory changes survive: all, none, exactly one, or all but one. Once every disk "
         "state has been tested, squall does not cut the power in the remaining runs. To be sure "
         "that every disk state was tested, add seeds until the last run has no power loss.\n      "
         "With 'every-step', all seeds also repeat seed 1, and each injects the fault at a "
         "different step of a real program: just before or after it sends or receives one kind of "
         "message. This value also works with the actions kill, pause and reset.\n      "
         "With 'every-site', all seeds also repeat seed 1, and each crashes a node at a different "
         "disk site: the first time that one kind of call on one kind of file follows another. A "
         "power loss then discards the unsynced data by default. This value also works with the "
         "action kill",
     .example = "every-io"},
    {.name = "unsynced",
     .type = SCHEMA_CHOICE,
     .choices = "random|lost|kept|partly",
     .description = "What a power loss does to unsynced data (action power-loss). With 'partly', a "
                    "random subset survives, and writes can be torn. The default, 'random', "
                    "chooses one of the other three for each disk",
     .example = "lost"},
    {.name = "between",
     .form = SCHEMA_LIST,
     .type = SCHEMA_DURATION,
     .max = 365 * DAY,
     .description = "Time range of the fault. A repeating fault ('every') is injected only within "
                    "this time range, and a fault that waits for an event ('when') ignores events "
                    "outside it. A fault that sets neither 'every' nor 'when' lasts for the whole "
                    "time range",
     .example = "[40s, 60s]"},
    {.name = "duration",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_DURATION,
     .object = &law_object,
     .word = "forever",
     .max = 365 * DAY,
     .description =
         "Time for which the fault lasts each time it is injected. For a random time, give a "
         "probability distribution, such as {mean: 4s, distribution: exponential}",
     .example = "4s"},
    {.name = "delay",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_DURATION,
     .object = &delay_object,
     .max = HOUR,
     .description =
         "Latency that the fault adds to each message, disk call or DNS lookup (actions delay, "
         "latency and slow)",
     .example = "{latency: 90ms, jitter: 20ms}"},
    {.name = "loss",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_PERCENT,
     .object = &fault_loss_object,
     .description = "Percentage of messages lost (action loss)",
     .example = "10%"},
    {.name = "corrupt",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_PERCENT,
     .object = &corrupt_object,
     .example = "1%",
     .description = "Percentage of messages with a flipped bit (action corrupt). A checksum "
                    "detects the flipped bit, as in TCP or UDP, so the message is lost"},
    {.name = "duplicate",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_PERCENT,
     .object = &fault_duplicate_object,
     .example = "5%",
     .description = "Percentage of messages duplicated (action duplicate)"},
    {.name = "bandwidth",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_BANDWIDTH,
     .object = &bandwidth_object,
     .min = 1,
     .max = INT64_MAX - 1,
     .example = "{rate: 1mbit}",
     .description = "Bandwidth limit (action bandwidth)"},
    {.name = "methods",
     .form = SCHEMA_LIST,
     .type = SCHEMA_CHOICE,
     .choices = "read|write|fsync|open|directory",
     .example = "[write, fsync]",
     .description = "Affected I/O calls (IOChaos). Default: read, write and fsync. The action "
                    "'short-io' has only read and write"},
    {.name = "path",
     .type = SCHEMA_TEXT,
     .description =
         "Pattern of the affected files' paths, including their directories (IOChaos). The pattern "
         "supports * and ?. Default: all files",
     .example = "log*"},
    {.name = "patterns",
     .form = SCHEMA_LIST,
     .type = SCHEMA_TEXT,
     .description = "Patterns of the names whose lookups are affected (DNSChaos). A pattern "
                    "supports * and ?. Default: all names",
     .example = "[\"db-*\"]"},
    {.name = "errno",
     .type = SCHEMA_CHOICE,
     .choices = "EIO|ENOSPC",
     .description = "Error to return (action fault). On ext4 and xfs, ENOSPC spares a real "
                    "program's truncations, and its writes to space that the file already has. "
                    "Default: EIO",
     .example = "ENOSPC"},
    {.name = "percent",
     .type = SCHEMA_PERCENT,
     .description =
         "Percentage of operations that the fault affects. An IOChaos fault affects this "
         "percentage of disk calls, and a DNSChaos fault this percentage of queries. "
         "With the action 'malloc', this percentage of memory "
         "allocations fails. With 'stall', a thread is delayed after this percentage of system "
         "calls. The action 'short-io' cuts this percentage of socket calls short. "
         "The action 'reset' closes this percentage of connections with a TCP reset, like "
         "the setting 'toxicity' of Toxiproxy's reset_peer. Default: 100%",
     .example = "0.1%"},
    {.name = "pauses",
     .type = SCHEMA_BOOLEAN,
     .description = "Also let threads wait inside computation: at calls, memory accesses and locks "
                    "that the seed chooses (action stall). Default: true",
     .example = "false"},
    {.name = "pauseAt",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .description = "The only places at which threads wait (action stall), each as the name of an "
                    "executable or library and an offset. `squall shrink` writes this key",
     .example = "[server+0x1a2b]"},
    {.name = "timeOffset",
     .type = SCHEMA_DURATION,
     .min = -365 * DAY,
     .max = 365 * DAY,
     .description = "Size of the clock jump (TimeChaos). The clock jumps back when the fault ends",
     .example = "-300ms"},
    {.name = "clockIds",
     .form = SCHEMA_LIST,
     .type = SCHEMA_CHOICE,
     .choices = "CLOCK_REALTIME|CLOCK_MONOTONIC",
     .description = "Clocks that jump (TimeChaos). Default: CLOCK_REALTIME, the wall clock. Timers "
                    "and sleeps use CLOCK_MONOTONIC, and expire immediately if that clock jumps "
                    "past their expiry time",
     .example = "[CLOCK_REALTIME, CLOCK_MONOTONIC]"},
    {.name = "period",
     .type = SCHEMA_DURATION,
     .min = 1000,
     .max = 365 * DAY,
     .description = "Time between clock jumps (action strobe). The clock alternates between "
                    "jumping by 'timeOffset' and jumping back, as in Jepsen",
     .example = "100ms"},
    {.name = "catchUp",
     .type = SCHEMA_CHOICE,
     .choices = "jump|slew|none",
     .description =
         "How the wall clock catches up after the clocks were stopped (actions suspend and stop). "
         "No timer runs while the clocks are stopped, and the wall clock is behind afterwards. "
         "With 'jump' (the default), the wall clock jumps to the correct time.\n      With 'slew', "
         "the wall clock and the monotonic clock run about 8% (1/12) faster until the wall clock "
         "has caught up, as with the time daemon chrony.\n      With 'none', the wall clock stays "
         "behind",
     .example = "slew"},
    {.name = "drift",
     .type = SCHEMA_PPM,
     .min = -100000,
     .max = 100000,
     .description = "Clock drift (TimeChaos). A positive value makes the clock run faster, and a "
                    "negative one slower",
     .example = "50ppm"},
    {.name = "slowdown",
     .type = SCHEMA_FACTOR,
     .min = 1001,
     .max = 1000000,
     .description = "Factor by which CPU work takes longer (StressChaos)",
     .example = "3x"},
    {.name = "limit",
     .type = SCHEMA_COUNT,
     .min = 0,
     .max = 100000000,
     .description = "Maximum number of connections per node (action connections). Client "
                    "connections (see client.connection) above the limit are refused",
     .example = "10"},
    {.name = "batch",
     .type = SCHEMA_SHARE,
     .description = "Number or percentage of nodes that a fault with 'mode: rolling' affects at "
                    "a time. Default: 1",
     .example = "25%"},
    {.name = "interval",
     .type = SCHEMA_DURATION,
     .max = 365 * DAY,
     .description = "Pause between two batches of nodes in a fault with 'mode: rolling'",
     .example = "5s"},
    {.name = "factor",
     .type = SCHEMA_RATIO,
     .max = 100000000,
     .description = "Factor by which the fault multiplies the CPU speed or the offered load "
                    "(actions capacity and scale). For the action 'capacity', the factor is the "
                    "fraction of the normal CPU speed that remains, and applies even to work in "
                    "progress. For the action 'scale', the factor is the offered load relative to "
                    "normal",
     .example = "20%"},
    {.name = "recordCount",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = 16777216,
     .description =
         "Number of data keys to which the fault confines the loads (action scale), so "
         "that their operations conflict. Reads reveal conflicts, so a confined load "
         "lowers an 'updateProportion' between 50% and 100% to 50%. Inserts and access "
         "logs keep their keys. To avoid an overload, 'factor' then adds no arrivals while "
         "8 operations are in flight or the last one has failed. Default: all keys",
     .example = "2"},
    {.name = "loads",
     .form = SCHEMA_LIST,
     .type = SCHEMA_NAME,
     .description = "Affected loads (LoadChaos, ClientChaos). A load is a named stream of client "
                    "requests. Default: all loads. However, a ClientChaos fault that sets 'groups' "
                    "and omits 'loads' affects no load. That fault changes only how the servers in "
                    "those groups call other servers",
     .example = "[steady]"},
    {.name = "groups",
     .form = SCHEMA_LIST,
     .type = SCHEMA_HOST,
     .description =
         "Groups of nodes whose outgoing calls the fault affects (ClientChaos). A node that calls "
         "other nodes acts as a client, with settings such as timeouts and retries. The fault "
         "replaces those settings with the ones in its 'client' section",
     .example = "[web]"},
    {.name = "client",
     .form = SCHEMA_OBJECT,
     .object = &client_object,
     .is_overlay = true,
     .description = "Client policy during the fault (ClientChaos). The fault changes only the "
                    "client settings that you list here",
     .example = "{retry: {preset: aws-standard}}"},
    {.name = "signal",
     .type = SCHEMA_NAME,
     .description = "Name of the command to send to the affected nodes (AppChaos). The simulated "
                    "application defines its commands, which are not Unix signals",
     .example = "flush"},
    {.name = "command",
     .type = SCHEMA_NAME,
     .description = "Name of a shell command from the option 'commands' (actions join and leave). "
                    "A member runs it before the node starts or stops. $SQUALL_MEMBER is that "
                    "node's name. If the command fails, the membership stays unchanged",
     .example = "add-member"},
    {.name = "runOn",
     .form = SCHEMA_OBJECT,
     .object = &selector_object,
     .description = "Nodes that may run 'command' (actions join and leave). The first one that is "
                    "up and ready runs it. Default: the other members of the node's group",
     .example = "{role: leader}"},
#define FAULT_KEY(field, key, ...) {.name = (key), __VA_ARGS__},
#include "sim/spec/fault.def"
    {.name = "swarm",
     .type = SCHEMA_BOOLEAN,
     .description =
         "Let each seed decide at random whether this fault is enabled. By default, a fault "
         "follows the scenario's top-level 'swarm' setting",
     .example = "false"},
};
const struct schema_object fault_object = OBJECT("fault", fault_keys);
