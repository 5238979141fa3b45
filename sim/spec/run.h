/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * run_spec: everything that decides a run but its seed, as plain data. The input layer makes it
 * from a scenario, the engine and the analysis read it; nobody writes to it afterwards. All memory
 * belongs to the arena of the plan that made it. Durations are ns, probabilities are out of 2^32
 * (RNG_ALWAYS), rates are per 1000 s, sizes are bytes. */
#ifndef SQUALL_SIM_SPEC_H
#define SQUALL_SIM_SPEC_H

#include "sim/base/time.h"
#include "sim/base/dist.h"
#include "sim/base/node_set.h"
#include "sim/base/text.h"
#include "sim/spec/availability.h"
#include "sim/spec/client.h"
#include "sim/spec/expect.h"
#include "sim/spec/fault.h"
#include "sim/spec/fleet.h"
#include "sim/spec/metastability.h"
#include "sim/spec/unmet.h"
#include "sim/spec/workload.h"
#include "sim/spec/regression.h"
#include "squall.h"

/* Defined in judging.h and threshold.h. Most sources include run.h and need neither. */
struct spec_check;
struct spec_checker;
struct spec_known;
struct spec_threshold;
struct spec_program; /* program.h */
struct spec_paths;   /* program_paths.h */
struct spec_mix;     /* mix.h */
struct spec_dns;     /* dns.h */

/* ----------------------------------------------------------------------------- groups and hosts */

enum spec_full {
    SPEC_FULL_DROP,   /* what does not fit is lost silently */
    SPEC_FULL_REJECT, /* a request gets SQ_E_OVERLOADED; a message is lost */
};

/* What starts a process again that has ended by itself. */
struct spec_restart {
    bool is_on;       /* false: nothing does, and the rest is meaningless */
    bool is_never;    /* `policy: never`: the end of the run does not start it either */
    int64_t delay_ns; /* before the first restart in a row; each further one waits twice as ... */
    int64_t delay_max_ns; /* ... long, up to this */
    uint32_t limit;       /* starts in an interval, then it gives up; 0 = none */
    int64_t interval_ns;
    bool is_always;       /* it also restarts a one-shot program that has completed */
    int64_t reset_ns;     /* uptime that resets the delay; 0: twice delay_max_ns */
    uint32_t retries_max; /* restarts in a row, without a start by a fault between; 0: no limit */
};

#define SPEC_QUEUE_MAX 1000000

struct spec_host {
    uint32_t cores;       /* >= 1 */
    uint32_t queue_limit; /* inbox of a node, items; >= 1 */
    bool is_queue_unlimited; /* that limit is SPEC_QUEUE_MAX, and reaching it is a doubt */
    enum spec_full on_full;
    int64_t per_message_ns;   /* processor time to handle one message or request */
    int64_t per_byte_ps;      /* PICOseconds per payload byte, on top */
    int64_t per_operation_ns; /* charged by the model through cpu->charge */
    int64_t per_timer_ns;     /* processor time to handle one timer */
    int64_t per_accept_ns;    /* the same for a connection that a caller makes */
    uint32_t written_costs;   /* those that are neither 0 nor the default (cpu_cost.h) */
    uint32_t shared_costs;    /* those that have the value of `system.host` */
    uint32_t connections_max; /* that callers have made to a node; 0 = no limit */
    int64_t clock_offset_ns;  /* realtime offset of each node: uniform in +-offset */
    int64_t clock_drift_ppm;  /* each node's drift: uniform in +-drift, |drift| <= 100000 */
    uint64_t memory_bytes;    /* that a process may allocate; 0 = no limit */
    bool memory_fails;        /* what exceeds it fails; the process is killed where it cannot */
    struct spec_restart restart;
};

struct spec_group {
    const char *name;
    const struct sq_model *model;
    const char *model_name;         /* as written: "raft", "./mine.so" */
    const struct sq_value *options; /* model->option_count of them */
    /* NULL: it runs no program. Only the parser reads a program's `options`, which lack its lists
     * and maps. */
    const struct spec_program *program;
    sq_node first;
    uint32_t count;       /* including the spares */
    uint32_t spare_count; /* its last nodes, which are not started and not members at first */
    uint32_t nodes_per_host;
    struct spec_host host;
    struct spec_client *clients; /* policies of the calls that this group makes, one for each group
                                    that it calls */
    uint32_t client_count;
    uint32_t part_count;            /* 0: it is no cluster */
    const struct spec_group *parts; /* the scenario's groups that form it (sim/spec/cluster.h) */
};

struct spec_zone {
    const char *name;
    sq_node first; /* zones are runs of nodes */
    uint32_t count;
};

/* Where nodes and clients stand. */
struct spec_region {
    const char *name;
    struct node_set nodes; /* of clients their loads know it */
};

/* -------------------------------------------------------------------------------- network, disk */

struct spec_link {
    int64_t latency_ns;   /* fixed part, one way */
    struct dist jitter;   /* added to it; DIST_CONSTANT 0 = none */
    uint64_t loss;        /* probability of losing a message */
    uint64_t duplicate;   /* probability of a second copy, delivered with its own jitter */
    int64_t bandwidth;    /* bytes/s; 0 = infinite */
    uint32_t queue_limit; /* messages waiting for the wire; 0 = unlimited */
    bool is_fifo;         /* deliver in order of sending (TCP-like), else jitter reorders */
    bool is_tcp;          /* sent over connections: sim/core/tcp.h */
    uint32_t tcp_retries; /* time-outs after which one is given up, as Linux' tcp_retries2 */
};

enum spec_directory {
    SPEC_DIRECTORY_STRICT,  /* POSIX: names are durable only after sync_dir */
    SPEC_DIRECTORY_ORDERED, /* journalled: syncing a file makes all earlier directory changes
                               durable too */
    SPEC_DIRECTORY_OWN,     /* syncing a file makes its own names durable, and what these rest on */
    SPEC_DIRECTORY_JOURNAL, /* as ORDERED, but only if the sync needs the journal */
};

/* When the new size of an appended file can reach the disk. */
enum spec_growth {
    SPEC_GROWTH_ANY_TIME,        /* so the file can end with zeros */
    SPEC_GROWTH_AFTER_ITS_DATA,  /* after the page in which the file then ends */
    SPEC_GROWTH_AFTER_SOME_DATA, /* after any unsynced page of the file */
};

/* Which files the kernel starts to write when they are renamed over another. */
enum spec_replacement {
    SPEC_REPLACEMENT_NONE,
    SPEC_REPLACEMENT_UNALLOCATED, /* those with data that have no blocks yet */
    SPEC_REPLACEMENT_ALL,
};

/* The traits of a journal (sim/host/disk/disk_journal.c). All are zero without one. */
struct spec_journal {
    bool exists;
    bool syncs_name_with_data; /* fdatasync also saves a rename of its file */
    enum spec_growth growth;
    enum spec_replacement replacement;
};

/* What becomes of data whose sync has failed. */
enum spec_failed_sync {
    SPEC_FAILED_CLEAN,    /* still in the page cache, where nobody will write them any more */
    SPEC_FAILED_REVERTED, /* gone: the page cache shows what is on the medium */
    SPEC_FAILED_DIRTY,    /* the next sync covers them */
};

struct spec_disk {
    struct dist read;        /* latency of one read that misses the page cache */
    struct dist write;       /* latency of one write into the page cache, usually 0 */
    struct dist sync;        /* latency of a flush, on top of transferring the dirty bytes */
    int64_t read_bandwidth;  /* bytes/s; 0 = infinite */
    int64_t write_bandwidth; /* at sync; 0 = infinite */
    uint32_t iops;           /* device operations per second; 0 = unlimited */
    int64_t capacity_bytes;  /* INT64_MAX = none */
    enum spec_directory directory;
    enum spec_failed_sync failed_sync;
    struct spec_journal journal;
    bool writes_in_place;   /* an overwrite needs no free space, and can be torn */
    int64_t data_age_ns;    /* older data are written back; 0 = never */
    int64_t name_age_ns;    /* older directory changes are durable; 0 = never */
    uint32_t sector_bytes;  /* 512 or 4096: unit of tearing */
    const char *filesystem; /* its name */
    const struct spec_disk *variants; /* run_spec.filesystem_count, which replace this disk */
};

/* Disks of some nodes that differ from the default. */
struct spec_disk_rule {
    struct node_set nodes;
    struct spec_disk disk;
};

/* Link between two sets of nodes that differs from the default; both directions. The regions (bit =
 * index) are those whose clients have it as well. */
struct spec_link_rule {
    struct node_set from;
    struct node_set to;
    uint64_t from_regions;
    uint64_t to_regions;
    struct spec_link link;
};

/* ----------------------------------------------------------------------------------------- load */

enum spec_executor {
    SPEC_CONSTANT_ARRIVAL_RATE,
    SPEC_RAMPING_ARRIVAL_RATE,
    SPEC_CONSTANT_VUS, /* closed loop: `vus` clients, each with `think` between operations */
    SPEC_RAMPING_VUS,  /* the same, and their number changes */
    SPEC_BURST,        /* `operation_count` operations at the first instant */
    SPEC_REPLAY,       /* `accesses`, each at its time */
};

enum spec_arrivals {
    SPEC_ARRIVALS_POISSON,
    SPEC_ARRIVALS_UNIFORM, /* evenly spaced */
};

#define LOAD_RATE_MAX     (INT64_C(1) << 36) /* per 1000 s: 68 million a second */
#define LOAD_STAGE_NS_MAX (INT64_C(1) << 50) /* of a ramp of rates: 13 days */

struct spec_stage {
    int64_t duration_ns;
    int64_t target_per_1000s; /* reached linearly at the end of the stage; RAMPING_VUS: that many
                                 users, no rate */
};

#define SPEC_ACCESS_ANY UINT32_MAX

/* The time in which stages or a log offer more than they do later on (sim/spec/load_shape.h). */
struct spec_rise {
    int64_t from_ns;
    int64_t until_ns; /* 0: there is none */
};

/* A request of a log. */
struct spec_access {
    int64_t at_ns;    /* since the load's start; in order */
    uint32_t key;     /* SPEC_ACCESS_ANY: as the workload draws it */
    uint32_t size;    /* bytes that an update writes; SPEC_ACCESS_ANY: value_bytes */
    uint32_t kind;    /* SQ_KV_READ, SQ_KV_UPDATE; 0: as the workload draws it */
    uint32_t request; /* 1 + the index in the load's `requests`; 0: as the workload draws it */
};

#define SPEC_READ_BACK_USUAL UINT32_MAX /* it depends on the checks: sim/client/read_back.c */

/* The key `valueFormat`. */
enum spec_value_format {
    SPEC_VALUES_AUTO, /* text for Redis, PostgreSQL and etcd, and otherwise numbers */
    SPEC_VALUES_NUMBER,
    SPEC_VALUES_TEXT,
};

/* What the loss of an acknowledged write means, if the run has `counts_writes`. */
enum spec_loss { SPEC_LOSS_UNCOUNTED, SPEC_LOSS_REPORTED, SPEC_LOSS_FAILS };

struct spec_load {
    const char *name;
    enum spec_executor executor;
    enum spec_arrivals arrivals;
    int64_t start_ns;
    int64_t duration_ns; /* INT64_MAX = to the end */
    int64_t rate_per_1000s;
    /* Millionths; 0: the scenario gives a rate. Otherwise the rate is a placeholder until
     * capacity_resolve has set it and the capacity (sim/worker/capacity.h). */
    int64_t utilization;
    int64_t capacity_per_1000s;
    struct spec_place utilization_place;
    const struct spec_stage *stages; /* RAMPING: from rate_per_1000s, or vus */
    uint32_t stage_count;
    uint32_t vus;
    struct spec_rise rise;              /* if it counts as a fault */
    uint32_t operation_count;           /* BURST */
    const struct spec_access *accesses; /* REPLAY */
    uint32_t access_count;
    const struct spec_http_request *requests; /* NULL: the target does not speak HTTP */
    uint32_t request_count;
    const struct spec_http_session *session; /* NULL: no request depends on an earlier response */
    const bool *must_reach;                  /* by group, from the key `reaches`; NULL: none */
    struct dist think;
    enum spec_workload workload;
    uint32_t record_count;      /* keys */
    uint32_t writes_per_key;    /* before a new key takes its place; 0 = it stays */
    uint32_t zipf_theta_milli;  /* 0 = uniform */
    bool is_scrambled;          /* ranks among 10 billion are hashed to the keys, as in YCSB */
    bool is_permuted;           /* the Zipf law's hot keys lie apart */
    bool is_latest;             /* its hottest key is the one that was inserted last */
    uint64_t update_proportion; /* what this and the next three leave are reads */
    uint64_t insert_proportion;
    uint64_t scan_proportion;
    uint64_t modify_proportion; /* a read, and an update of the same key when it was answered */
    uint32_t scan_max;          /* keys of a scan, records of a poll */
    uint32_t steps_min;         /* of a transaction */
    uint32_t steps_max;
    bool is_paired; /* closed loop: each user updates a key and then reads it, again and again */
    bool is_listed; /* `requests` are sent in their order, each as often as its weight says */
    uint32_t read_back_count; /* latest writes that are read back after a restart */
    enum spec_loss loss;
    uint32_t value_bytes;     /* padding of an update */
    bool is_trigger;          /* of the four arms: the control arm does without it */
    uint32_t region;          /* where its clients stand: index + 1; 0 = nowhere */
    enum spec_value_format value_format;
    uint64_t delete_share; /* of the writes. A delete is a write of the value 0. */
    struct spec_client client;
    struct spec_watch watch;
    struct spec_lock lock;
};

/* Does a user wait for an answer before the next operation? */
static inline bool spec_load_is_closed(const struct spec_load *load)
{
    return load->executor == SPEC_CONSTANT_VUS || load->executor == SPEC_RAMPING_VUS;
}

/* Experiments replace the stages of a load. */
static inline bool spec_load_has_rise(const struct spec_load *load)
{
    return load->rise.until_ns > 0 && load->stage_count + load->access_count > 0;
}

/* The same as spec_workload_steps, with the scans of the load. */
static inline uint32_t spec_load_steps(const struct spec_load *load)
{
    const uint32_t scan = load->scan_proportion > 0 ? UINT32_C(1) << SQ_STEP_SCAN : 0;
    return spec_workload_steps(load->workload) | scan;
}

/* When the load stops by itself, since the start of the run; INT64_MAX: never. */
static inline int64_t spec_load_end(const struct spec_load *load)
{
    int64_t length_ns = load->duration_ns;
    int64_t stages_ns = 0;
    for (uint32_t i = 0; i < load->stage_count; i++) {
        stages_ns += load->stages[i].duration_ns;
    }
    if (load->executor == SPEC_RAMPING_ARRIVAL_RATE && stages_ns < length_ns) {
        length_ns = stages_ns;
    }
    return length_ns < INT64_MAX - load->start_ns ? load->start_ns + length_ns : INT64_MAX;
}

/* Relief of an overloaded system from outside, in [from_ns, until_ns); none where until_ns is 0.
 * Scenarios cannot ask for it: it is how a probe arm is derived. */
struct spec_relief {
    int64_t from_ns;
    int64_t until_ns;
    bool is_retries_off; /* loads send nothing again; what backs off ends as it stands */
    bool is_shed;        /* loads start only shed_to of their operations */
    uint64_t shed_to;    /* out of 2^32 */
};

/* What is drawn from `at_ns` on is drawn otherwise: another way on from where the run is then. */
struct spec_renewal {
    int64_t at_ns;
    uint64_t chance; /* 0: everything is as the seed has it */
};

/* Shown beside the verdicts of cells whose label contains `cells`. */
struct spec_because {
    const char *cells;
    const char *text;
    struct spec_place place;
};

#define SPEC_LOADS_MAX 4096

struct run_spec {
    const char *name;
    const char *description;
    const char *file;               /* path of the scenario, for the replay line */
    uint32_t extends_line;          /* of its key `extends`; 0: it has none */
    const char *canonical;          /* normalised YAML of this cell */
    const struct spec_paths *paths; /* NULL: no group runs programs */
    int64_t warmup_ns;
    int64_t limit_ns;
    int64_t cpu_limit_ns; /* real processor time of a run; exceeding it is "unknown" */
    uint64_t event_limit;
    int64_t window_ns;     /* bin of the time series */
    int64_t date_shift_ns; /* time.date minus its default */

    struct spec_group *groups;
    uint32_t group_count;
    uint32_t node_count; /* of all groups; at most NODE_SET_MAX */
    struct spec_zone *zones;
    uint32_t zone_count;
    struct spec_region *regions;
    uint32_t region_count; /* at most 64 */
    struct spec_link link_default;
    struct spec_link link_clients;     /* between loads and nodes, if no rule has both */
    struct spec_link_rule *link_rules; /* the last one that matches wins */
    uint32_t link_rule_count;
    const struct spec_dns *dns;             /* NULL: the scenario lacks the key */
    const struct spec_templates *templates; /* NULL: no image is searched for test templates */
    const struct spec_disruption_budget *budgets; /* controller.h */
    uint32_t budget_count;
    struct spec_disk disk;
    struct spec_disk_rule *disk_rules; /* the last one that has the node wins */
    uint32_t disk_rule_count;
    uint32_t filesystem_count; /* that the seeds take turns with; 0: the file system is fixed */
    struct spec_load *loads;
    uint32_t load_count; /* at most SPEC_LOADS_MAX */
    struct spec_fault *faults;
    uint32_t fault_count;
    const struct spec_outage *outage; /* NULL: the scenario has no outage test */
    const struct spec_mix *mix;       /* NULL: the scenario has no fault mix */
    bool is_quorum_spared;            /* by faults with a coin: a majority of each group */
    bool has_one_history; /* that of seed 1, up to where a fault with is_every_state strikes */
    /* By group (replicas.h); NULL: the scenario has no real programs. */
    const struct spec_failover *failovers;
    /* 0 or 1: each seed boots by itself. It is above 1 only if spec_can_share_boots (boot.h). */
    uint32_t seeds_per_boot;
    struct spec_check *checks;
    uint32_t check_count;
    bool counts_writes; /* of some loads, although no check asks for that */
    struct spec_known *known;
    uint32_t known_count;
    enum spec_expect expect;
    struct spec_place expect_place; /* line 0: the scenario does not say */
    const char *
        *expect_checks; /* EXPECT_VIOLATED: names, any of which must be violated somewhere */
    uint32_t expect_check_count;
    const char **expect_cells; /* texts; EXPECT_VIOLATED is about cells whose label contains one;
                                  none: all */
    uint32_t expect_cell_count;
    const char *expect_library; /* the expectation holds for this library version only (else the
                                   scenario is skipped) */
    struct spec_verdict_cells expect_verdicts[SPEC_VERDICT_COUNT];
    struct spec_because *because; /* what decides the verdicts, in words */
    uint32_t because_count;
    uint64_t expect_share;      /* of the seeds of a cell, at least, out of 2^32 */
    uint32_t verdicts_expected; /* of this cell, bits (1 << enum spec_verdict), set by the plan; 0:
                                   no expectation is about it, so only `stable` passes */
    struct spec_threshold *thresholds;
    uint32_t threshold_count;
    struct spec_availability availability;
    struct spec_fleet fleet;
    struct spec_metastability metastability;
    struct spec_relief relief;
    struct spec_regression regression;
    struct spec_renewal renewal; /* scenarios cannot ask for it either */
    uint32_t repetition; /* 0: the seed's first run. Else the random choices differ from time 0. */
    /* 0: all comes as the seed has it. Else what nodes tell each other comes in another order,
     * while what they are asked for, and what goes wrong, is the same. Nor can they ask for this.
     */
    uint64_t delivery_order;
    int64_t baseline_allows[SPEC_BASELINE_COUNT];
    /* The machines of the first group fail and come back as this fleet does, from the end of the
     * warm-up on; NULL: they do not. Scenarios cannot ask for it: it is how the run that checks a
     * decomposition is derived. */
    const struct spec_fleet *injected;
    struct spec_unmet *unmet; /* those that are known without a run */
    struct spec_accept *accepted;
    uint32_t unmet_count;
    uint32_t accepted_count;
};

/* The date at which a run's clocks start, in ns since 1970. */
static inline int64_t spec_date_ns(const struct run_spec *spec)
{
    return TIME_EPOCH_NS + spec->date_shift_ns;
}

/* Does the load begin and end within the run, beside other loads? Then it can be a trigger. */
static inline bool spec_load_is_temporary(const struct run_spec *spec, const struct spec_load *load)
{
    return spec->load_count > 1 && load->start_ns > 0 && spec_load_end(load) < spec->limit_ns;
}

/* A surge is a temporary load that takes place. One of no duration is left out of this arm. */
static inline bool spec_load_is_surge(const struct run_spec *spec, uint32_t load)
{
    return spec_load_is_temporary(spec, &spec->loads[load]) && spec->loads[load].duration_ns > 0;
}

static inline bool spec_shares_boots(const struct run_spec *spec)
{
    return spec->seeds_per_boot > 1;
}

/* The seed that a run uses until time 0. With N seeds per boot, seeds 1..N boot as seed 1, and
 * N+1..2N as seed N+1. Seed 0 boots alone, and the last group ends early at UINT64_MAX. */
static inline uint64_t spec_boot_seed(const struct run_spec *spec, uint64_t seed)
{
    return spec_shares_boots(spec) && seed > 0 ? seed - (seed - 1) % spec->seeds_per_boot : seed;
}

/* Counts boots as seeds count runs, for the choices that successive boots take in turn. */
static inline uint64_t spec_boot_number(const struct run_spec *spec, uint64_t seed)
{
    return spec_shares_boots(spec) && seed > 0 ? (seed - 1) / spec->seeds_per_boot + 1 : seed;
}

/* The index of the seed's file system. Each round of seeds starts with the next one, because
 * `crashAt` also has a period of 4 seeds. The file system belongs to the boot. */
static inline uint32_t spec_filesystem_index(const struct run_spec *spec, uint64_t seed)
{
    const uint64_t count = spec->filesystem_count;
    const uint64_t turn = spec_boot_number(spec, seed) - 1;
    return (uint32_t)((turn % count + turn / count) % count);
}

static inline const struct spec_disk *spec_disk_of(const struct run_spec *spec, sq_node node,
                                                   uint64_t seed)
{
    const struct spec_disk *disk = &spec->disk;
    for (uint32_t i = 0; i < spec->disk_rule_count; i++) {
        const struct spec_disk_rule *rule = &spec->disk_rules[i];
        disk = node_set_has(&rule->nodes, node) ? &rule->disk : disk;
    }
    return spec->filesystem_count > 0 ? &disk->variants[spec_filesystem_index(spec, seed)] : disk;
}

/* The name of the file system that the seed selects; NULL: the file system is fixed. */
static inline const char *spec_varied_filesystem(const struct run_spec *spec, uint64_t seed)
{
    return spec->filesystem_count > 0 ? spec_disk_of(spec, 0, seed)->filesystem : NULL;
}

/* The kinds of squall's own reads (sim/client/reader.h). */
enum spec_reader {
    SPEC_READER_FINAL,
    SPEC_READER_RESTART,
    SPEC_READER_REPLICA,
    SPEC_READER_FAILOVER,
    SPEC_READER_SETTINGS,
    SPEC_READER_COUNT
};

/* The `load` of such a read in the history. Modulo load_count, it is the load whose keys it reads.
 */
static inline uint32_t spec_reader_load(const struct run_spec *spec, uint32_t load,
                                        enum spec_reader kind)
{
    return load + (1 + (uint32_t)kind) * spec->load_count;
}

/* Is this the `load` of a final read? */
static inline bool spec_is_final_read(const struct run_spec *spec, uint32_t load)
{
    return spec->load_count > 0 && load / spec->load_count == 1 + SPEC_READER_FINAL;
}

/* Is the load a monitor, and none of the clients? */
static inline bool spec_is_detector(const struct run_spec *spec, uint32_t load)
{
    const struct spec_detector *detector = &spec->availability.detector;
    return detector->is_asked && detector->load == load;
}

/* Does the scenario's `accept` list cover this unmet request or interference? */
static inline bool spec_accepts(const struct run_spec *spec, const char *word, const char *subject)
{
    for (uint32_t i = 0; i < spec->accepted_count; i++) {
        const struct spec_accept *entry = &spec->accepted[i];
        if (strcmp(entry->word, word) == 0 && text_glob(entry->subject, subject)) {
            return true;
        }
    }
    return false;
}

/* Is the fault active for the whole measured time? */
static inline bool spec_fault_is_permanent(const struct spec_fault *fault, int64_t warmup_ns)
{
    return fault->has_at && fault->at_ns <= warmup_ns && fault->has_no_end;
}

/* Can a node get a new address during a run? */
static inline bool spec_has_new_addresses(const struct run_spec *spec)
{
    bool has = false;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        has = has || spec->faults[i].has_new_address != 0;
    }
    return has;
}

/* Does a load share its keys out among copies of a group? */
static inline bool spec_has_shards(const struct run_spec *spec)
{
    bool has = false;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        has = has || spec_copies(&spec->loads[i].client) > 1;
    }
    return has;
}

/* What the roof knows and the input layer asks about: models, names of checks, thresholds. */
struct catalog {
    void *context;
    /* Finds a built-in model by name or loads a plug-in by path (relative to the scenario's folder
     * `base`). NULL: err is set. */
    const struct sq_model *(*find_model)(void *context, const char *name, const char *base,
                                         struct err *err);
    /* Loads a checker by path, as find_model does, and sets all but its options, which it must
     * take. False: err is set. NULL: there are none. */
    bool (*find_checker)(struct spec_checker *checker, const char *path, const char *base,
                         struct err *err);
    /* Names of the calls of a plug-in that are not simulated, NULL-terminated. NULL: nobody looks.
     */
    const char *const *(*foreign_calls)(const struct sq_model *model);
    /* The most nodes that a group of the model may have; 0: it does not say. NULL: none does. */
    uint32_t (*group_limit)(const struct sq_model *model);
    /* Are its nodes programs of this machine, whose memory nobody simulates? NULL: none is. */
    bool (*is_program)(const struct sq_model *model);
    const char *const *model_names; /* NULL-terminated, for did-you-mean and `list` */
    const char *const *check_names; /* always-checks, NULL-terminated */
    /* Sets `limit` from metric, expression and `than`. False: there is no such metric, or no such
     * threshold for it, and err is set. Needed by scenarios with thresholds only. */
    bool (*read_threshold)(struct spec_threshold *asked, struct err *err);
    /* What squall itself shows under a name, and ends with a row without one; NULL: it is not said.
     */
    const struct sq_name *shown;
};

static inline bool spec_has_deletes(const struct run_spec *spec)
{
    bool has_deletes = false;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        has_deletes |= spec->loads[i].delete_share > 0;
    }
    return has_deletes;
}

#endif
