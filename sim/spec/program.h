/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options of a group of the model `process`, as sim/input/build/build_program.c has parsed
 * them. Their texts still have placeholders, until a node gets its own copy (program_pod.h). */
#ifndef SQUALL_SPEC_PROGRAM_H
#define SQUALL_SPEC_PROGRAM_H

#include "sim/base/arena.h"
#include "sim/base/placeholder.h"
#include "sim/spec/program_cost.h"
#include "sim/spec/run.h"

#include <string.h>

/* ---------------------------------------------------------------------------- values of options */

/* The columns of protocols.def. */
struct protocol_traits {
    uint16_t port;        /* the default for simulated clients; 0: their requests use no port */
    bool applies_repeats; /* the server would apply a repeated update again */
    bool has_roles;       /* squall learns from it which node is the leader */
    bool has_sockets;     /* the nodes have addresses; otherwise they are fixed, and use pipes */
    bool runs_in_pods;
    bool coordinates; /* it has the operations of watches, leases and locks */
};

/* By enum spec_protocol. */
extern const struct protocol_traits protocol_traits[];
extern const uint32_t protocol_traits_count;

/* These enums have the order of their option's choices. */
enum spec_protocol {
#define PROTOCOL(id, name, ...) SPEC_PROTOCOL_##id,
#include "sim/spec/protocols.def"
};
enum spec_cpu_model { SPEC_CPU_VIRTUAL, SPEC_CPU_HOST };
enum spec_fs_group_policy { SPEC_FS_GROUP_ALWAYS, SPEC_FS_GROUP_ON_ROOT_MISMATCH };
enum spec_on_timeout { SPEC_ON_TIMEOUT_CLOSE, SPEC_ON_TIMEOUT_WAIT, SPEC_ON_TIMEOUT_CANCEL };
enum spec_reads { SPEC_READS_PRIMARY, SPEC_READS_ANY };
enum spec_isolation {
    SPEC_ISOLATION_AUTO,
    SPEC_ISOLATION_READ_COMMITTED,
    SPEC_ISOLATION_REPEATABLE_READ,
    SPEC_ISOLATION_SERIALIZABLE,
};
enum spec_one_shot {
    SPEC_ONE_SHOT_FALSE,
    SPEC_ONE_SHOT_TRUE,
    SPEC_ONE_SHOT_AUTO,
    SPEC_ONE_SHOT_SETUP
};
enum spec_first_boot { SPEC_FIRST_BOOT_FALSE, SPEC_FIRST_BOOT_TRUE, SPEC_FIRST_BOOT_AUTO };

struct spec_texts {
    uint32_t count;
    const char **items; /* a NULL follows them, unless the count is 0 */
};

/* One value of a map. A name with a list of values has an entry for each. */
struct spec_entry {
    const char *name;
    const char *text;
    uint32_t kind;  /* if the map has fixed keys: the key, as one of the enums below */
    int64_t number; /* the meaning of the text, if it has one */
};

/* The entries are in the order of the scenario. */
struct spec_entries {
    uint32_t count;
    struct spec_entry *items;
};

/* The keys of `ready` and `readyAfterRestart`. A port with a placeholder has the number 0. */
enum spec_condition { SPEC_CONDITION_PORT, SPEC_CONDITION_LOG, SPEC_CONDITION_COMMAND };
#define SPEC_CONDITIONS_MAX 64

/* The keys of `expectedExit`. The number is a status as from wait(2), or an enum spec_cause. */
enum spec_exit { SPEC_EXIT_STATUS, SPEC_EXIT_LOG, SPEC_EXIT_AFTER };
enum spec_cause { SPEC_CAUSE_DISK_ERROR, SPEC_CAUSE_OUT_OF_MEMORY };

/* The numbers of the entries of `after`. The kinds of those of `roles` are an enum sq_role. */
enum spec_after { SPEC_AFTER_STARTED, SPEC_AFTER_READY, SPEC_AFTER_COMPLETED };

enum spec_health_key {
    SPEC_HEALTH_INTERVAL,
    SPEC_HEALTH_TIMEOUT,
    SPEC_HEALTH_START_PERIOD,
    SPEC_HEALTH_START_INTERVAL,
    SPEC_HEALTH_RETRIES,
    SPEC_HEALTH_TEST, /* the keys before it have a number */
};

#define SPEC_HEALTH_NS_MAX      INT64_C(86400000000000)
#define SPEC_HEALTH_RETRIES_MAX 10000

/* The image's HEALTHCHECK supplies what is 0 or empty. */
struct spec_health {
    bool is_declared; /* the scenario sets a key, or another group waits for the image's check */
    struct spec_texts test;
    int64_t numbers[SPEC_HEALTH_TEST];
};

/* -------------------------------------------------------------------------- the table of options
 */

/* The types of program.def: the suffix of enum spec_option_type, the member's type, and the nearest
 * type of the plugin interface. MAP and all types after it have entries. build_program.c has the
 * keys and the checks of each kind of map. */
#define SPEC_OPTION_TYPES(ROW)                                                                     \
    ROW(DURATION, int64_t, SQ_OPTION_DURATION)                                                     \
    ROW(SIZE, int64_t, SQ_OPTION_SIZE)                                                             \
    ROW(COUNT, uint32_t, SQ_OPTION_COUNT)                                                          \
    ROW(BOOLEAN, bool, SQ_OPTION_BOOLEAN)                                                          \
    ROW(CHOICE, uint32_t, SQ_OPTION_CHOICE)                                                        \
    ROW(WORD, const char *, SQ_OPTION_CHOICE)                                                      \
    ROW(TEXT, const char *, SQ_OPTION_TEXT)                                                        \
    ROW(GROUP, const char *, SQ_OPTION_GROUP)                                                      \
    ROW(LIST, struct spec_texts, SQ_OPTION_LIST)                                                   \
    ROW(HEALTH, struct spec_health, SQ_OPTION_MAP)                                                 \
    ROW(MAP, struct spec_entries, SQ_OPTION_MAP)                                                   \
    ROW(SETTINGS, struct spec_entries, SQ_OPTION_MAP) /* one value per name */                     \
    ROW(COMMANDS, struct spec_entries, SQ_OPTION_MAP)                                              \
    ROW(NETWORKS, struct spec_entries, SQ_OPTION_MAP)                                              \
    ROW(PATTERNS, struct spec_entries, SQ_OPTION_MAP)                                              \
    ROW(DEPENDENCIES, struct spec_entries, SQ_OPTION_MAP)                                          \
    ROW(CONDITIONS, struct spec_entries, SQ_OPTION_MAP)                                            \
    ROW(CREDENTIALS, struct spec_entries, SQ_OPTION_MAP)                                           \
    ROW(SYSCTLS, struct spec_entries, SQ_OPTION_MAP)                                               \
    ROW(ULIMITS, struct spec_entries, SQ_OPTION_MAP)                                               \
    ROW(PROBE, struct spec_entries, SQ_OPTION_MAP)                                                 \
    ROW(ROLES, struct spec_entries, SQ_OPTION_MAP)                                                 \
    ROW(CONTROLLER, struct spec_entries, SQ_OPTION_MAP)                                            \
    ROW(REPLICAS, struct spec_entries, SQ_OPTION_MAP)                                              \
    ROW(EXITS, struct spec_entries, SQ_OPTION_MAP)

#define SPEC_TYPE_NAME(name, member, plugin)   SPEC_OPTION_##name,
#define SPEC_TYPE_MEMBER(name, member, plugin) typedef member spec_member_##name;
enum spec_option_type { SPEC_OPTION_TYPES(SPEC_TYPE_NAME) SPEC_OPTION_TYPE_COUNT };
SPEC_OPTION_TYPES(SPEC_TYPE_MEMBER)

enum spec_option_trait {
    SPEC_IN_CONTAINER = 1 << 0, /* with an image, "./file" is a file of the container */
    SPEC_NEEDS_IMAGE = 1 << 1,
    SPEC_HOST_PATHS = 1 << 2,   /* a relative path is relative to the scenario, even if missing */
    SPEC_PER_CLUSTER = 1 << 3,  /* the groups of a cluster must have the same value */
    SPEC_RUN_ONLY = 1 << 4,     /* neither `setup` nor a cached first boot depends on it */
    SPEC_NOT_IN_SETUP = 1 << 5, /* a cached first boot depends on it, but `setup` does not */
};

#define SPEC_SPEED_ONE 1000000

/* An unset text is "". */
struct spec_program {
#define OPTION(type, member, ...) spec_member_##type member;
#include "sim/spec/program.def"
    int64_t cost_ns[COST_COUNT];
    /* The keys `settle` and `healedExits` of `system`, which are the same for all programs. */
    int64_t settle_ns;
    bool tolerates_healed_exits;
    /* The keys `cpuTime`, `cpuSpeed` and `cpuReference` of `system`. Clients are never measured. */
    bool measures_cpu;
    bool has_derived_costs;   /* `cost_ns` comes from a measurement, and no user has written it */
    const char *group_name;   /* in the scenario, which is the same for all copies */
    uint64_t cpu_speed;       /* out of SPEC_SPEED_ONE; 0: the costs are not scaled */
    int64_t cpu_reference_ns; /* 0: production machines are as fast as the host */
};

enum {
#define OPTION(type, member, ...) SPEC_ROW_##member,
#include "sim/spec/program.def"
    SPEC_ROW_COSTS,
    SPEC_PROGRAM_OPTIONS = SPEC_ROW_COSTS + COST_COUNT,
};

struct spec_program_field {
    enum spec_option_type type;
    uint32_t traits;
    size_t offset;
};

/* Both have the rows of program.def and then those of program_cost.def. */
extern const struct sq_option spec_program_options[SPEC_PROGRAM_OPTIONS];
extern const struct spec_program_field spec_program_fields[SPEC_PROGRAM_OPTIONS];

/* ------------------------------------------------------------------------------------ functions */

/* Returns true for the name of the model whose nodes are real programs. `name` may be NULL. */
static inline bool spec_is_process_model(const char *name)
{
    return name != NULL && strcmp(name, "process") == 0;
}

static inline bool spec_runs_programs(const struct spec_group *group)
{
    return group->model != NULL && spec_is_process_model(group->model_name);
}

static inline bool spec_has_programs(const struct run_spec *spec)
{
    uint32_t i = 0;
    while (i < spec->group_count && !spec_runs_programs(&spec->groups[i])) {
        i++;
    }
    return i < spec->group_count;
}

/* True if no code under test runs inside squall's own process. */
static inline bool spec_runs_only_programs(const struct run_spec *spec)
{
    uint32_t i = 0;
    while (i < spec->group_count && spec_runs_programs(&spec->groups[i])) {
        i++;
    }
    return i == spec->group_count;
}

/* For a group of another model, all options are empty and the protocol is `none`. */
const struct spec_program *spec_program_of(const struct spec_group *group);

static inline bool spec_has_image(const struct spec_program *program)
{
    return program->image[0] != '\0';
}

static inline uint32_t spec_cpus(const struct spec_program *program)
{
    return program->cpus > 0 ? program->cpus : 1;
}

/* True if the program is known to be a job, which `oneShot: auto` is not. */
static inline bool spec_is_job(const struct spec_program *program)
{
    return program->one_shot == SPEC_ONE_SHOT_TRUE || program->one_shot == SPEC_ONE_SHOT_SETUP;
}

/* The cost at the program's CPU speed. */
int64_t spec_cost_ns(const struct spec_program *program, int cost);
/* Measured CPU time counts as a cost. */
bool spec_has_cpu_costs(const struct spec_program *program);
/* True if any program of the run has CPU costs. */
bool spec_charges_cpu(const struct run_spec *spec);
bool spec_has_derived_costs(const struct run_spec *spec);
/* The CPU costs of a group's host and program that are neither 0 nor the default (cpu_cost.h). */
uint32_t spec_written_costs(const struct spec_group *group);
/* True if any program of the run has measured CPU time. */
bool spec_measures_cpu(const struct run_spec *spec);
/* The text of the first entry with this name, or NULL. */
const char *spec_find_entry(struct spec_entries entries, const char *name);

/* True if the option `commands` has this name. */
static inline bool spec_has_command(const struct spec_group *group, const char *name)
{
    return spec_find_entry(spec_program_of(group)->commands, name) != NULL;
}

/* The next functions take the index of an option in the tables. */

/* Sets a single value, or appends to a list or map. Copies of the program stay unchanged. */
void spec_program_add(struct spec_program *program, uint32_t option, struct spec_entries values,
                      struct arena *arena);
/* False if the value is 0 or empty. */
bool spec_program_has(const struct spec_program *program, uint32_t option);
/* The index-th text of a list or map option of any model, or of a program's text option. A map's
 * names count too. NULL: there are no more. */
const char *spec_option_text(const struct spec_group *group, uint32_t option, uint32_t index);

/* Returns a copy without the options that its `setup`, or else its first boot, cannot depend on. */
struct spec_program *spec_program_for_setup(const struct spec_program *program,
                                            struct arena *arena);
uint64_t spec_program_hash(const struct spec_program *program);

#endif
