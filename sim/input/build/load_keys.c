/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The schema of loads. build_load.c reads these keys. */
#include "sim/input/build/build_coordination.h"
#include "sim/input/build/build_http.h"
#include "sim/input/language.h"

#define BURST_MAX 1000000

static const struct schema_key stage_keys[] = {
    {.name = "target",
     .type = SCHEMA_RATE,
     .is_required = true,
     .description =
         "Arrival rate at the end of the stage. For the executor 'ramping-vus', the target is a "
         "number of virtual users. The ramp is linear",
     .example = "2000/s"},
    {.name = "duration",
     .type = SCHEMA_DURATION,
     .is_required = true,
     .max = 365 * DAY,
     .description = "Duration of the stage",
     .example = "5s"},
};
static const struct schema_object stage_object = OBJECT("stage", stage_keys);

/* Each word with a '|' before it. */
static const char workload_words[] =
#define WORKLOAD(type, word, ...) "|" word
#include "sim/spec/workload.def"
    ;
static const char workload_meanings[] =
    "Workload type. Default: register. The tested system must support the type's operations. An "
    "operation whose precondition fails counts as successful and is not retried. An example is a "
    "compare-and-set that finds an unexpected value"
#define WORKLOAD(type, word, read, update, other, keys, writes, check, description)                \
    ".\n      Workload '" word "' (use the check '" check "'): " description
#include "sim/spec/workload.def"
    ;

static const struct schema_key workload_keys[] = {
    {.name = "type",
     .type = SCHEMA_CHOICE,
     .choices = workload_words + 1,
     .synonyms = "lin-kv|register|linearizable-register|register|ycsb|register|"
                 "cas|compare-and-set|cas-register|compare-and-set|compare-and-swap|"
                 "compare-and-set|list|append|g-set|set|or-set|members|g-counter|counter|pn-"
                 "counter|counter|"
                 "kafka|log|unique-id|unique-ids|txn-list-append|list-append|"
                 "txn-rw-register|rw-register|wr-register|rw-register|wr|rw-register",
     .description = workload_meanings,
     .example = "list-append"},
    {.name = "recordCount",
     .type = SCHEMA_COUNT,
     .initial = "1000",
     .min = 1,
     .max = 16777216,
     .description = "Number of data keys. The default of 1000 applies to the workload type "
                    "'register'. The other types default to 10 keys or fewer",
     .example = "10000"},
    {.name = "requestDistribution",
     .type = SCHEMA_CHOICE,
     .choices = "uniform|zipfian|latest|ycsb",
     .initial = "ycsb",
     .description = "Distribution of accesses over the data keys. 'zipfian' follows Zipf's law, so "
                    "the most popular of 1000 keys gets 13% of the operations. 'ycsb' is the "
                    "flatter distribution that the YCSB benchmark calls zipfian, in which that key "
                    "gets 4%. It hashes ranks among 10 billion to the keys. With 'latest', the "
                    "distribution is Zipfian and the most recently inserted keys are the most "
                    "popular, as in YCSB's workload D",
     .example = "uniform"},
    {.name = "zipfTheta",
     .type = SCHEMA_DECIMAL,
     .initial = "0.99",
     .min = 0,
     .max = 4000,
     .description = "Skew of the zipfian distribution. A skew of 0 makes all keys equally "
                    "popular",
     .example = "0.99"},
    {.name = "scrambled",
     .type = SCHEMA_BOOLEAN,
     .initial = "true",
     .description =
         "Spread the most popular keys over the whole key range. Without that, key 0 is the most "
         "popular, followed by key 1, and 'ycsb' equals 'zipfian'",
     .example = "false"},
    {.name = "readProportion",
     .type = SCHEMA_PERCENT,
     .description = "Percentage of operations that are reads. The default is 100% minus the other "
                    "proportions. If no proportion is set, 50% of operations are reads",
     .example = "95%"},
    {.name = "updateProportion",
     .type = SCHEMA_PERCENT,
     .description = "Percentage of operations that are updates. All proportions must sum to 100%",
     .example = "5%"},
    {.name = "insertProportion",
     .type = SCHEMA_PERCENT,
     .description = "Percentage of operations that insert (workload type 'register'). An insert "
                    "writes a new data key, numbered after the last existing key",
     .example = "5%"},
    {.name = "scanProportion",
     .type = SCHEMA_PERCENT,
     .description =
         "Percentage of operations that scan (workload type 'register'). A scan reads up to "
         "'maxScanLength' consecutive keys",
     .example = "95%"},
    {.name = "readModifyWriteProportion",
     .type = SCHEMA_PERCENT,
     .description =
         "Percentage of operations that are read-modify-writes (workload type 'register'). A "
         "successful read is followed immediately by an update of the same key, which counts as a "
         "separate operation",
     .example = "50%"},
    {.name = "maxScanLength",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = 10000,
     .description = "Maximum number of keys that a scan reads or, in the workload 'log', of "
                    "records that a poll reads. Default: 100",
     .example = "1000"},
    {.name = "minSteps",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = SQ_STEPS_MAX,
     .description = "Minimum number of operations per transaction, in the workloads 'list-append', "
                    "'rw-register' and 'watch'. Default: 1",
     .example = "2"},
    {.name = "maxSteps",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = SQ_STEPS_MAX,
     .description = "Maximum number of operations per transaction, in the workloads 'list-append', "
                    "'rw-register' and 'watch'. Default: 4",
     .example = "8"},
    {.name = "writesPerKey",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = 1000000000,
     .word = "unlimited",
     .description =
         "Number of writes to a data key after which the workload stops using that key and "
         "switches to a new one. Jepsen's checker Elle calls this limit max-writes-per-key. The "
         "workload types 'register', 'bank', 'watch' and 'lock' do not support 'writesPerKey'",
     .example = "256"},
    {.name = "order",
     .type = SCHEMA_CHOICE,
     .choices = "random|update-then-read|listed",
     .initial = "random",
     .description =
         "Order of operations. With update-then-read, each virtual user updates a key "
         "and then reads it, and the configured read and update proportions are "
         "ignored. With listed, each virtual user, or a load with an arrival rate, goes "
         "through the HTTP 'requests' in order, and sends each 'weight' times. A virtual "
         "user finishes the list even after its load or stage has ended",
     .example = "update-then-read"},
    {.name = "valueSize",
     .type = SCHEMA_SIZE,
     .initial = "100B",
     .min = 0,
     .max = 1048576,
     .description = "Size of a value",
     .example = "1KiB"},
    {.name = "valueFormat",
     .type = SCHEMA_CHOICE,
     .choices = "auto|number|text",
     .description =
         "Form of the values that a real program stores. A text has 'valueSize' bytes, which "
         "follow from its key, number and size. Any other bytes fail the check 'process.values'. "
         "The default, auto, means text for the protocols redis, postgres and etcd, and number for "
         "client and http. The first three pad a number with one repeated letter",
     .example = "text"},
    {.name = "deletes",
     .type = SCHEMA_PERCENT,
     .description = "Percentage of the unconditional updates that delete their key, in the "
                    "workloads 'register' and 'compare-and-set'. The target needs the protocol "
                    "redis, postgres, etcd or client. Default: 0%",
     .example = "20%"},
    {.name = "readBack",
     .type = SCHEMA_COUNT,
     .max = 65536,
     .description =
         "Number of latest acknowledged writes that squall reads back after a node restarts, "
         "before the load can overwrite them. The default is 32 with the checks "
         "'no-lost-acked-write', 'linearizable' and 'strict-serializable'. It is 0 with other "
         "checks, with 'confluence', in a recovery test and in an availability estimate",
     .example = "1000"},
    {.name = "watch",
     .form = SCHEMA_OBJECT,
     .object = &watch_object,
     .description = "Settings for clients that subscribe to changes of keys, as with etcd's "
                    "watches (workload type 'watch'). All loads of this type use the same keys"},
    {.name = "lock",
     .form = SCHEMA_OBJECT,
     .object = &lock_object,
     .description = "Settings of the workload type 'lock'. All loads of this type use the same "
                    "locks"},
};
const struct schema_object workload_object = OBJECT("workload", workload_keys);

static const struct schema_key replay_keys[] = {
    {.name = "file",
     .type = SCHEMA_TEXT,
     .description =
         "Path of the access log, relative to the scenario file. The log is either a CSV file or a "
         "web server log in Common or Combined Log Format, or in HAProxy's HTTP format. In a web "
         "server log, each URL path "
         "becomes a data key. A CSV file needs a header line and a column 'time'. Optional columns "
         "are 'key' (the data key), 'kind' (read, update or an HTTP method) and 'size' (the value "
         "size). The log may have at most 2000000 requests. Timestamps in the access log are taken "
         "relative to the log's first request. If timestamps are whole seconds, the requests with "
         "the same timestamp are spread over that second. Value sizes in the log are capped at "
         "1MiB",
     .example = "access.log"},
    {.name = "requests",
     .type = SCHEMA_TEXT,
     .description = "Requests to replay, as an inline list. You do not need to write this key, "
                    "because squall fills it in from the access log named in 'file'. For example, "
                    "the entry 1500u1+812 means: 1500 microseconds after the previous request, "
                    "update data key 1 with a value of 812 bytes. The letter is r for read, u for "
                    "update or a for any operation. The size is optional",
     .example = "0r0 1500u1+812 20r0"},
    {.name = "http",
     .type = SCHEMA_TEXT,
     .description = "Methods and paths of the replayed requests, for a target with 'protocol: "
                    "http'. squall fills this key in from the access log. Its first word has one "
                    "letter per request: G (GET), H (HEAD), O (OPTIONS), P (POST), U (PUT), A "
                    "(PATCH) or D (DELETE). The paths of the data keys 0, 1, 2 and so on follow",
     .example = "GPG /items /orders"},
    {.name = "speed",
     .type = SCHEMA_FACTOR,
     .initial = "1x",
     .min = 1,
     .max = 1000000,
     .description = "Replay speed relative to the log",
     .example = "10x"},
};
static const struct schema_object replay_object = OBJECT("replay", replay_keys);

static const struct schema_key load_keys[] = {
    {.name = "executor",
     .type = SCHEMA_CHOICE,
     .initial = "constant-arrival-rate",
     .choices = "constant-arrival-rate|ramping-arrival-rate|constant-vus|ramping-vus|burst|replay",
     .description =
         "Load generator. If 'executor' is omitted, squall infers it from the settings 'stages', "
         "'vus', 'operations' and 'replay'. For example, 'vus' selects 'constant-vus'. With "
         "'constant-arrival-rate', operations start at a constant rate, regardless of responses "
         "(open loop).\n      With 'ramping-arrival-rate', operations start at a changing rate, "
         "regardless of responses.\n      With 'constant-vus', a constant number of virtual users "
         "each wait for a response before their next operation (closed loop).\n      With "
         "'ramping-vus', the number of virtual users changes over time.\n      With 'burst', all "
         "operations start at the same instant.\n      With 'replay', the operations come from an "
         "access log",
     .example = "ramping-arrival-rate"},
    {.name = "rate",
     .type = SCHEMA_RATE,
     .example = "200/s",
     .description = "Arrival rate, for the executor 'constant-arrival-rate'. Give a rate such as "
                    "200/s, or a plain number of operations per 'timeUnit'"},
    {.name = "utilization",
     .type = SCHEMA_RATIO,
     .min = 1000,
     .max = 10000000,
     .description = "Arrival rate as a percentage of the system's maximum throughput, instead of "
                    "'rate'. squall first measures that throughput for each configuration by "
                    "running only this load, without faults or retries. If you override or sweep "
                    "either 'utilization' or 'rate', squall ignores the other one",
     .example = "70%"},
    {.name = "timeUnit",
     .type = SCHEMA_DURATION,
     .min = 1000,
     .max = DAY,
     .description = "Time unit of a rate that is written as a plain number, without a unit such as "
                    "/s. Default: 1s",
     .example = "1m"},
    {.name = "arrivals",
     .type = SCHEMA_CHOICE,
     .choices = "poisson|uniform",
     .initial = "uniform",
     .description = "How operations are spaced in time. With 'uniform', operations start at even "
                    "intervals, as in k6. With 'poisson', they start at random times",
     .example = "poisson"},
    {.name = "startTime",
     .type = SCHEMA_DURATION,
     .initial = "0s",
     .max = 365 * DAY,
     .description = "Start time of the load",
     .example = "70s"},
    {.name = "duration",
     .type = SCHEMA_DURATION,
     .word = "forever",
     .min = 1,
     .max = 365 * DAY,
     .description =
         "Duration of the load. Default: until the end of the run. With 'stages', each stage "
         "has its own duration",
     .example = "10s"},
    {.name = "startRate",
     .type = SCHEMA_RATE,
     .description = "Initial rate, for the executor 'ramping-arrival-rate'. Default: 0",
     .example = "0"},
    {.name = "stages",
     .form = SCHEMA_LIST,
     .object = &stage_object,
     .description = "Stages of the ramp. Each stage changes the arrival rate or, with the executor "
                    "'ramping-vus', the number of virtual users",
     .example = "[{target: 2000/s, duration: 2s}, {target: 0, duration: 1s}]"},
    {.name = "startVUs",
     .type = SCHEMA_COUNT,
     .min = 0,
     .max = 1000000,
     .description = "Initial number of virtual users, for the executor 'ramping-vus'. Default: 1",
     .example = "10"},
    {.name = "vus",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = 1000000,
     .description = "Number of virtual users, for the executor 'constant-vus'. Each user runs one "
                    "operation at a time",
     .example = "50"},
    {.name = "operations",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = BURST_MAX,
     .description = "Number of operations in a burst. All start at 'startTime'",
     .example = "500"},
    {.name = "replay",
     .form = SCHEMA_OBJECT,
     .object = &replay_object,
     .description = "Access log to replay. If the access log lacks data keys, operation kinds or "
                    "value sizes, squall generates them from the 'workload' settings",
     .example = "{file: access.log, speed: 2x}"},
    {.name = "thinkTime",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_DURATION,
     .object = &law_object,
     .max = DAY,
     .description = "Pause between two operations of a virtual user, for the executors "
                    "'constant-vus' and 'ramping-vus'. Default: no pause",
     .example = "100ms"},
    {.name = "target",
     .type = SCHEMA_HOST,
     .description = "Group that receives the load. Default: the first group. If the target group "
                    "is split into data shards ('copies'), each operation goes to the shard that "
                    "owns its data key",
     .example = "store"},
    {.name = "service",
     .type = SCHEMA_TEXT,
     .example = "web",
     .description = "NAME or NAME.NAMESPACE of the Service that the load uses, or 'none'"},
    {.name = "region",
     .type = SCHEMA_NAME,
     .description = "Region in which the load's clients run, chosen from the names defined under "
                    "'regions'. If a load has no region, its clients reach every node over the "
                    "link that 'network.clients' defines",
     .example = "ireland"},
    {.name = "requests",
     .form = SCHEMA_LIST,
     .object = &http_request_object,
     .description = "HTTP requests, for a target with 'protocol: http'. Each operation is one of "
                    "them, chosen at random by weight unless 'workload.order' is listed. Default: "
                    "GET /",
     .example = "[{path: /items, weight: 9}, {method: POST, path: /orders}]"},
    {.name = "login",
     .form = SCHEMA_LIST,
     .object = &http_request_object,
     .description =
         "HTTP requests that are sent in order before the load's first request, and again when the "
         "server rejects the session. The load keeps their cookies and captures",
     .example = "[{method: POST, path: /login, body: user=ann}]"},
    {.name = "reaches",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_HOST,
     .description = "Stores on which the target of an HTTP load depends. The verdict is UNKNOWN if "
                    "no HTTP request reaches one of them",
     .example = "db"},
    {.name = "workload",
     .form = SCHEMA_OBJECT,
     .object = &workload_object,
     .initial = "{}",
     .description = "Operation mix and key distribution"},
    {.name = "client",
     .form = SCHEMA_OBJECT,
     .object = &client_object,
     .initial = "{}",
     .is_inherited = true,
     .description =
         "Timeouts, routing and retries of the clients that send this load's requests. Client "
         "settings omitted here are inherited from the scenario's top-level 'client' section"},
};
const struct schema_object load_object = OBJECT("load", load_keys);
