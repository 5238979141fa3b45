/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Completion treats every map among the options as a map of lists, and keeps its order and its
 * spellings. That text is a part of a stored run's identity. The keys and values inside the maps
 * are therefore checked here, and a list of one value stands for that value. */
#include "sim/input/build/build_program.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/input/build/build_replicas.h"
#include "sim/spec/cpu_quota.h"
#include "sim/base/vec.h"
#include "sim/input/build/build_pod.h"
#include "sim/input/build/build_controller.h"
#include "sim/input/build/build_derived_costs.h"
#include "sim/input/kernel_settings.h"
#include "sim/input/option.h"
#include "sim/spec/ulimit.h"

#include <regex.h>
#include <signal.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/wait.h>

#define STATUS_MAX      255
#define NAME_LENGTH_MAX 63

/* --------------------------------------------------------------------------------------- schema */

#define TEXTS .form = SCHEMA_ONE_OR_MANY, .type = SCHEMA_TEXT

static const struct schema_key condition_keys[] = {
    [SPEC_CONDITION_PORT] = {.name = "port",
                             .form = SCHEMA_ONE_OR_MANY,
                             .type = SCHEMA_COUNT,
                             .min = 1,
                             .max = UINT16_MAX,
                             .has_placeholders = true,
                             .description = "TCP port on which the node must listen",
                             .example = "5432"},
    [SPEC_CONDITION_LOG] =
        {.name = "log",
         TEXTS,
         .description =
             "POSIX extended regular expression that a line of the node's log must match",
         .example = "listening on port"},
    [SPEC_CONDITION_COMMAND] =
        {.name = "command",
         TEXTS,
         .description =
             "Shell command that squall repeats on the node until it succeeds. The commands "
             "of a list run one at a time, after the other conditions have held",
         .example = "pg_isready"},
};

#define HEALTH_TIME .type = SCHEMA_DURATION, .max = SPEC_HEALTH_NS_MAX

static const struct schema_key health_keys[] = {
    [SPEC_HEALTH_INTERVAL] = {.name = "interval",
                              HEALTH_TIME,
                              .initial = "30s",
                              .description =
                                  "Time from the end of one check to the start of the next",
                              .example = "1s"},
    [SPEC_HEALTH_TIMEOUT] = {.name = "timeout",
                             HEALTH_TIME,
                             .initial = "30s",
                             .description =
                                 "Time after which a check is killed and counts as failed",
                             .example = "5s"},
    [SPEC_HEALTH_START_PERIOD] =
        {.name = "startPeriod",
         HEALTH_TIME,
         .initial = "0s",
         .description =
             "Time after each start in which failed checks do not count. It ends early when "
             "a check succeeds",
         .example = "1m"},
    [SPEC_HEALTH_START_INTERVAL] = {.name = "startInterval",
                                    HEALTH_TIME,
                                    .initial = "5s",
                                    .description = "Time between two checks during 'startPeriod'",
                                    .example = "1s"},
    [SPEC_HEALTH_RETRIES] = {.name = "retries",
                             .type = SCHEMA_COUNT,
                             .max = SPEC_HEALTH_RETRIES_MAX,
                             .initial = "3",
                             .description =
                                 "Number of consecutive failures that make the node unhealthy",
                             .example = "10"},
    [SPEC_HEALTH_TEST] =
        {.name = "test",
         TEXTS,
         .description = "The check, as a shell command, [CMD, PROGRAM, ARGUMENT...] or [CMD-SHELL, "
                        "TEXT]. [NONE] disables the image's check",
         .example = "[CMD, pg_isready]"},
};

#define ROLE(word, text) {.name = (word), TEXTS, .description = "Pattern of the lines " text}

static const struct schema_key role_keys[] = {
    [SQ_ROLE_NONE] = ROLE("none", "after which the node has no role"),
    [SQ_ROLE_FOLLOWER] = ROLE("follower", "that make the node a follower"),
    [SQ_ROLE_CANDIDATE] = ROLE("candidate", "that make the node a candidate"),
    [SQ_ROLE_LEADER] = ROLE("leader", "that make the node the leader"),
};

static const struct schema_key exit_keys[] = {
    [SPEC_EXIT_STATUS] =
        {.name = "status",
         TEXTS,
         .description = "Allowed exit status from 0 to 255, or the signal that may end the program",
         .example = "[1, SIGABRT]"},
    [SPEC_EXIT_LOG] =
        {.name = "log",
         TEXTS,
         .description =
             "Pattern that a line must have matched since the program started. One pattern "
             "of a list is enough",
         .example = "PANIC"},
    [SPEC_EXIT_AFTER] =
        {.name = "after",
         .form = SCHEMA_ONE_OR_MANY,
         .type = SCHEMA_CHOICE,
         .choices = "disk-error|out-of-memory",
         .description =
             "Event that a fault must have caused since the program started. One event of a "
             "list is enough",
         .example = "disk-error"},
};

static const struct schema_key credential_keys[] = {
    {.name = "user",
     .type = SCHEMA_TEXT,
     .description = "The PostgreSQL role or Redis ACL user. The default is 'postgres' or 'default'",
     .example = "shop"},
    {.name = "password",
     .type = SCHEMA_TEXT,
     .description = "The user's password. By default, clients have none",
     .example = "secret"},
    {.name = "database",
     .type = SCHEMA_TEXT,
     .description = "The name of the PostgreSQL database, or the number of the Redis database. The "
                    "default is the user's name, or 0",
     .example = "orders"},
};

#define OBJECT(title, table)                                                                       \
    {.name = (title), .keys = (table), .key_count = ARRAY_COUNT(table), .has_options = true}

static const struct schema_object condition_object = OBJECT("readiness", condition_keys);
static const struct schema_object health_object = OBJECT("healthcheck", health_keys);
static const struct schema_object credential_object = OBJECT("credentials", credential_keys);
static const struct schema_object role_object = OBJECT("roles", role_keys);
static const struct schema_object exit_object = OBJECT("expectedExit", exit_keys);

/* --------------------------------------------------------------------------------------- values */

/* These functions set entry->number, and return NULL or the reason why the entry is invalid. `key`
 * describes the value. */
typedef const char *entry_reader(const struct schema_key *key, struct spec_entry *entry,
                                 struct arena *arena);

static const char *read_pattern(const struct schema_key *, struct spec_entry *entry,
                                struct arena *arena)
{
    char *plain = arena_strdup(arena, entry->text);
    char reason[128];
    regex_t regex;
    if (plain[0] == '\0') {
        return "it is empty";
    }
    /* regcomp accepts Perl's \d, but reads it as the letter. */
    for (const char *at = strchr(plain, '\\'); at != NULL && at[1] != '\0';
         at = strchr(at + 2, '\\')) {
        if (at[1] == 'd') {
            return "POSIX patterns have no \\d; write [0-9]";
        }
    }
    /* Placeholders are not expanded yet, so each one becomes a letter. */
    for (char *at = strstr(plain, "${{"); at != NULL; at = strstr(at + 1, "${{")) {
        const char *end = strstr(at, "}}");
        if (end != NULL) {
            *at = 'x';
            memmove(at + 1, end + 2, strlen(end + 2) + 1);
        }
    }
    const int error = regcomp(&regex, plain, REG_EXTENDED | REG_NOSUB);
    if (error == 0) {
        regfree(&regex);
        return NULL;
    }
    (void)regerror(error, &regex, reason, sizeof(reason));
    return arena_strdup(arena, reason);
}

static const char *read_named_pattern(const struct schema_key *key, struct spec_entry *entry,
                                      struct arena *arena)
{
    const size_t length = strlen(entry->name);
    return length == 0 || length > NAME_LENGTH_MAX || strchr(entry->name, ':') != NULL
               ? "the name must have 1 to 63 bytes and no colon"
               : read_pattern(key, entry, arena);
}

static const char *read_command(const struct schema_key *, struct spec_entry *entry, struct arena *)
{
    return strcmp(entry->name, "tell") == 0 ? "'tell' is a built-in signal; use another name"
           : entry->text[0] == '\0'         ? "it is empty; write a shell command"
                                            : NULL;
}

static const char *read_dependency(const struct schema_key *key, struct spec_entry *entry,
                                   struct arena *)
{
    return schema_read(key, entry->text, &entry->number, NULL)
               ? NULL
               : "write 'started', 'ready' or 'completed'";
}

/* Reads all of the text as strtol does. -1: it is no such number from 0 to `most`. */
static int64_t read_decimal(const char *text, int64_t most)
{
    char *end = NULL;
    const long number = strtol(text, &end, 10);
    return end != text && *end == '\0' && number >= 0 && number <= most ? number : -1;
}

static const char *read_condition(const struct schema_key *key, struct spec_entry *entry,
                                  struct arena *arena)
{
    if (entry->kind == SPEC_CONDITION_COMMAND || strstr(entry->text, "${{") != NULL) {
        return NULL;
    }
    if (entry->kind == SPEC_CONDITION_LOG) {
        return read_pattern(key, entry, arena);
    }
    entry->number = read_decimal(entry->text, key->max);
    return entry->number > 0 || schema_read(key, entry->text, &entry->number, NULL)
               ? NULL
               : "write a port from 1 to 65535";
}

static const char *read_health(const struct schema_key *key, struct spec_entry *entry,
                               struct arena *)
{
    int64_t *number = &entry->number;
    if (entry->kind == SPEC_HEALTH_TEST) {
        return NULL;
    }
    const bool is_count = key->type == SCHEMA_COUNT;
    const bool is_valid =
        units_read(is_count ? UNITS_COUNT : UNITS_DURATION, entry->text, NULL, number, NULL,
                   NULL) &&
        (*number == 0 || (*number >= (is_count ? 1 : NS_PER_MS) && *number <= key->max));
    return is_valid   ? NULL
           : is_count ? "write a number up to 10000"
                      : "write a duration from 1ms to 24h";
}

static const char *read_exit(const struct schema_key *key, struct spec_entry *entry,
                             struct arena *arena)
{
    if (entry->kind == SPEC_EXIT_LOG) {
        return read_pattern(key, entry, arena);
    }
    if (entry->kind == SPEC_EXIT_AFTER) {
        return schema_read(key, entry->text, &entry->number, NULL)
                   ? NULL
                   : "write 'disk-error' or 'out-of-memory'";
    }
    const int64_t status = read_decimal(entry->text, STATUS_MAX);
    const char *name = entry->text + (strncasecmp(entry->text, "SIG", 3) == 0 ? 3 : 0);
    entry->number = status >= 0 ? W_EXITCODE(status, 0) : -1;
    for (int signal = 1; signal <= SIGSYS; signal++) {
        entry->number = strcasecmp(name, sigabbrev_np(signal)) == 0 ? signal : entry->number;
    }
    return entry->number >= 0 ? NULL : "write a number from 0 to 255, or a signal such as SIGABRT";
}

static const char *read_sysctl(const struct schema_key *, struct spec_entry *entry,
                               struct arena *arena)
{
    struct sysctls settings;
    sysctl_init(&settings);
    return kernel_settings_apply(&settings, entry->name, entry->text, arena);
}

static const char *read_ulimit(const struct schema_key *, struct spec_entry *entry, struct arena *)
{
    struct ulimit limit;
    return ulimit_read(entry->name, entry->text, &limit);
}

/* A type of map without a row has any names, and a list of any texts for each. */
static const struct map_type {
    const struct schema_object *object; /* its keys; NULL: the user chooses the names */
    bool has_single_values;             /* without an object */
    const char *choices;                /* likewise */
    entry_reader *read;
} map_types[SPEC_OPTION_TYPE_COUNT] = {
    [SPEC_OPTION_SETTINGS] = {.has_single_values = true},
    [SPEC_OPTION_COMMANDS] = {.has_single_values = true, .read = read_command},
    [SPEC_OPTION_PATTERNS] = {.read = read_named_pattern},
    [SPEC_OPTION_DEPENDENCIES] = {.choices = "started|ready|completed", .read = read_dependency},
    [SPEC_OPTION_CONDITIONS] = {.object = &condition_object, .read = read_condition},
    [SPEC_OPTION_HEALTH] = {.object = &health_object, .read = read_health},
    [SPEC_OPTION_CREDENTIALS] = {.object = &credential_object},
    [SPEC_OPTION_SYSCTLS] = {.has_single_values = true, .read = read_sysctl},
    [SPEC_OPTION_ULIMITS] = {.has_single_values = true, .read = read_ulimit},
    [SPEC_OPTION_PROBE] = {.object = &build_probe_object, .read = build_probe_entry},
    [SPEC_OPTION_ROLES] = {.object = &role_object, .read = read_pattern},
    [SPEC_OPTION_CONTROLLER] = {.object = &build_controller_object, .read = build_controller_entry},
    [SPEC_OPTION_REPLICAS] = {.object = &build_replicas_object, .read = build_replicas_entry},
    [SPEC_OPTION_EXITS] = {.object = &exit_object, .read = read_exit},
};

struct schema_key build_program_key(uint32_t option)
{
    const struct map_type *type = &map_types[spec_program_fields[option].type];
    struct schema_key key = option_key(&spec_program_options[option]);
    key.object = type->object;
    key.form = type->object != NULL      ? SCHEMA_OBJECT
               : type->has_single_values ? SCHEMA_MAP
                                         : key.form;
    if (type->choices != NULL) {
        key.type = SCHEMA_CHOICE;
        key.choices = type->choices;
    }
    return key;
}

const struct schema_object *build_program_object(void)
{
    static struct schema_key keys[SPEC_PROGRAM_OPTIONS];
    static const struct schema_object object = OBJECT("program", keys);
    for (uint32_t i = 0; i < SPEC_PROGRAM_OPTIONS && keys[i].name == NULL; i++) {
        keys[i] = build_program_key(i);
    }
    return &object;
}

/* ----------------------------------------------------------------------------------------- maps */

/* Finds the description of the values under a name. Returns false after reporting an unknown key.
 * Roles may have any case. */
static bool find_key(struct build *build, uint32_t option, const struct yaml_node *name,
                     struct schema_key *key, uint32_t *kind)
{
    *key = build_program_key(option);
    const struct schema_object *object = key->object;
    for (*kind = 0; object != NULL && *kind < object->key_count; ++*kind) {
        if ((object == &role_object ? strcasecmp : strcmp)(object->keys[*kind].name, name->text) ==
            0) {
            *key = object->keys[*kind];
            return true;
        }
    }
    if (object != NULL) {
        schema_report_unknown(object, yaml_with(build->arena, NULL, name, name),
                              arena_printf(build->arena, "options.%s", key->name), build->arena,
                              build->diag);
    }
    return object == NULL;
}

bool build_program_entry(struct build *build, uint32_t option, const struct yaml_node *name,
                         const struct yaml_node *value, struct spec_entry *entry)
{
    entry_reader *read = map_types[spec_program_fields[option].type].read;
    struct schema_key key;
    if (!find_key(build, option, name, &key, &entry->kind)) {
        return false;
    }
    const char *wrong = read != NULL ? read(&key, entry, build->arena) : NULL;
    return wrong == NULL ||
           diag_error(build->diag, value->place, value->width, MISTAKE_INVALID_OPTION,
                      "%s: '%.100s: %.200s' is invalid: %s", spec_program_options[option].name,
                      entry->name, entry->text, wrong);
}

/* Older releases accepted several values for one key. A stored scenario may therefore have them.
 * In a map of settings they cause only a warning, so that released scenarios still run. */
static bool check_count(struct build *build, uint32_t option, const struct yaml_node *name,
                        const struct yaml_node *values)
{
    struct schema_key key;
    uint32_t kind = 0;
    if (!find_key(build, option, name, &key, &kind)) {
        return false;
    }
    if (values->count <= 1 || (key.form != SCHEMA_ONE && key.form != SCHEMA_MAP) ||
        build->diag->ignores_demands) {
        return true;
    }
    const bool is_setting = spec_program_fields[option].type == SPEC_OPTION_SETTINGS;
    (void)(is_setting ? diag_warn : diag_error)(
        build->diag, values->place, values->width, MISTAKE_INVALID_OPTION,
        "%s: '%.100s' is a list, but takes a single value; %s", spec_program_options[option].name,
        name->text,
        spec_program_fields[option].type == SPEC_OPTION_SYSCTLS
            ? "separate its numbers by spaces"
            : "write one value, or use 'sweep' to try several");
    return is_setting;
}

/* Appends the items of a list to `entries`. `name` is the list's key in a map, or NULL. */
static void read_items(struct build *build, uint32_t option, const struct yaml_node *name,
                       const struct yaml_node *list, const char *folder, struct vec *entries)
{
    for (uint32_t i = 0; i < list->count; i++) {
        struct spec_entry entry = {
            .name = name != NULL ? name->text : NULL,
            .text = option_resolve_file(folder, list->items[i]->text, build->arena)};
        if (name == NULL || build_program_entry(build, option, name, list->items[i], &entry)) {
            vec_append(entries, &entry);
        }
    }
    /* A network without aliases still counts. */
    if (list->count == 0 && name != NULL &&
        spec_program_fields[option].type == SPEC_OPTION_NETWORKS) {
        vec_append(entries, &(struct spec_entry){.name = name->text, .text = ""});
    }
    /* An entry without a name removes the variable that its text names. */
    if (list->count == 0 && name != NULL &&
        strcmp(spec_program_options[option].name, "environment") == 0) {
        vec_append(entries, &(struct spec_entry){.name = "", .text = name->text});
    }
}

/* -------------------------------------------------------------------------------------- options */

static void check_health(struct build *build, struct view view, const struct spec_program *program)
{
    const struct spec_texts test = program->healthcheck.test;
    if (test.count == 0) {
        if (program->healthcheck.is_declared && !spec_has_image(program)) {
            build_complain(build, view, "healthcheck", MISTAKE_INVALID_OPTION,
                           "healthcheck: 'test' is missing; for example, write 'test: [CMD, "
                           "pg_isready]'");
        }
        return;
    }
    /* A single string is a shell command, as in Compose. */
    const bool has_form =
        strcmp(test.items[0], "CMD") == 0 || strcmp(test.items[0], "CMD-SHELL") == 0;
    if (strcmp(test.items[0], "NONE") != 0 && has_form != (test.count > 1)) {
        build_complain(build, view, "healthcheck", MISTAKE_INVALID_OPTION,
                       "healthcheck: 'test' is invalid; write [CMD, PROGRAM, ARGUMENT...], "
                       "[CMD-SHELL, TEXT] or [NONE]");
    }
}

static void check_image(struct build *build, struct view view, const struct spec_program *program)
{
    for (uint32_t i = 0; i < SPEC_PROGRAM_OPTIONS && !spec_has_image(program); i++) {
        const char *name = spec_program_options[i].name;
        if ((spec_program_fields[i].traits & SPEC_NEEDS_IMAGE) != 0 &&
            spec_program_has(program, i)) {
            build_complain(build, view, name, MISTAKE_INVALID_OPTION,
                           "%s: this option applies only to a container. Set 'image', or remove it",
                           name);
        }
    }
}

static void check_quota(struct build *build, struct view view, const struct spec_program *program)
{
    const int64_t ns = program->cpu_quota_ns;
    if (ns != 0 && (ns < CPU_QUOTA_NS_MIN || ns > CPU_QUOTA_NS_MAX)) {
        build_complain(build, view, "cpuQuota", MISTAKE_INVALID_OPTION,
                       "cpuQuota: write the CPU time per 100 ms, from 1ms to 6.4s; for example, "
                       "half a CPU is 50ms");
    } else if (ns > spec_cpus(program) * CPU_QUOTA_PERIOD_NS) {
        const struct yaml_node *node = view_node(view, "cpuQuota");
        diag_warn(build->diag, node->place, node->width, MISTAKE_NO_EFFECT,
                  "'cpuQuota' never throttles this program, because its CPUs cannot use that much "
                  "in 100 ms; raise 'cpus'");
    }
}

/* Each entry is valid alone, but one can contradict another. */
static void check_sysctls(struct build *build, struct view view, const struct spec_program *program)
{
    struct sysctls settings;
    sysctl_init(&settings);
    for (uint32_t i = 0; i < program->sysctls.count; i++) {
        const struct spec_entry *entry = &program->sysctls.items[i];
        const char *wrong =
            kernel_settings_apply(&settings, entry->name, entry->text, build->arena);
        if (wrong != NULL) {
            build_complain(build, view, "sysctls", MISTAKE_INVALID_OPTION,
                           "sysctls: '%.100s' is invalid: %s", entry->name, wrong);
        }
    }
}

/* The kernel's work is simulated, so it cannot be measured. The defaults describe a machine with
 * cheap system calls. `squall calibrate` measures the host's. */
const int64_t build_program_kernel_ns[COST_COUNT] = {
    [COST_CALL] = 500, [COST_SEND] = 2500,       [COST_WAKEUP] = 5000,
    [COST_KIB] = 70,   [COST_CONNECTION] = 5000,
};

static void read_cpu_time(struct view system, struct spec_program *program)
{
    if (program->protocol == SPEC_PROTOCOL_CLIENT) {
        return;
    }
    program->cpu_speed = (uint64_t)view_number(system, "cpuSpeed", SPEC_SPEED_ONE);
    if (view_number(system, "cpuTime", 0) == 0) {
        return;
    }
    program->measures_cpu = true;
    program->cpu_reference_ns = view_number(system, "cpuReference", 0);
    for (int cost = 0; cost < COST_COUNT; cost++) {
        program->cost_ns[cost] =
            program->cost_ns[cost] > 0 ? program->cost_ns[cost] : build_program_kernel_ns[cost];
    }
}

void build_program(struct build *build, const struct yaml_node *options, struct spec_group *group)
{
    const struct view view = view_of(build_program_object(), options);
    const struct view system = view_at(build->root, "system");
    const struct yaml_node *program_path = view_node(system, "programPath");
    const uint32_t errors = build->diag->count;
    struct spec_program *program =
        arena_memdup(build->arena, spec_program_of(group), sizeof(*program));
    struct vec entries;
    vec_init(&entries, sizeof(struct spec_entry), UINT32_MAX);
    if (program_path != NULL && view_count(view, "programPath") == 0) {
        options =
            yaml_with(build->arena, options, yaml_find_key(options, "programPath"), program_path);
    }
    for (uint32_t i = 0; i < SPEC_PROGRAM_OPTIONS; i++) {
        const char *name = spec_program_options[i].name;
        const struct yaml_node *node = yaml_find(options, name);
        const char *folder = option_is_in_container(options, name) ? NULL : build->folder;
        vec_clear(&entries);
        if (node->kind == YAML_SCALAR) {
            vec_append(&entries, &(struct spec_entry){.text = node->text,
                                                      .number = group->options[i].number});
        } else if (node->kind == YAML_SEQUENCE) {
            read_items(build, i, NULL, node, folder, &entries);
        }
        for (uint32_t k = 0; node->kind == YAML_MAPPING && k < node->count; k++) {
            if (check_count(build, i, node->keys[k], node->items[k])) {
                read_items(build, i, node->keys[k], node->items[k], folder, &entries);
            }
        }
        if (spec_program_fields[i].type == SPEC_OPTION_CONDITIONS &&
            entries.count > SPEC_CONDITIONS_MAX) {
            build_complain(build, view, name, MISTAKE_INVALID_OPTION,
                           "%s: there are more than 64 conditions; combine some in one command",
                           name);
        }
        spec_program_add(program, i, (struct spec_entries){entries.count, entries.items},
                         build->arena);
    }
    vec_release(&entries);
    program->settle_ns = view_number(system, "settle", 0);
    program->tolerates_healed_exits = view_number(system, "healedExits", 0) != 0;
    read_cpu_time(system, program);
    build_derived_costs(system, group, program);
    if (build->diag->count == errors && !options->is_bad) {
        check_health(build, view, program);
        check_image(build, view, program);
        check_quota(build, view, program);
        check_sysctls(build, view, program);
    }
    group->program = program;
}
