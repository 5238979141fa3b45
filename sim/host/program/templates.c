/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A node that goes down does not report the end of its commands, so each step first compares the
 * life of each job with that of its node. */
#include "sim/host/program/templates.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/probe_name.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/fault/fault.h"
#include "sim/host/program/assertions.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/program.h"
#include "sim/host/program/startup.h"
#include "sim/spec/part.h"
#include "sim/spec/program.h"
#include "sim/spec/templates.h"

#include <string.h>

#define DRIVERS_MAX    8 /* at one time */
#define ANYTIME_MAX    4
#define JOBS_MAX       (DRIVERS_MAX + ANYTIME_MAX)
#define COMMANDS_MAX   4096 /* of all nodes and templates */
#define SERIAL_TURNS   8    /* for which a serial driver waits for the other drivers to end */
#define BURST_DIVISOR  64   /* of the interval, between commands that are meant to overlap */
#define POLL_NS        (100 * NS_PER_MS)
#define DRAIN_NS       (30 * NS_PER_S)
#define FILE_NAME_SIZE 512 /* TEMPLATE/FILE */

enum kind {
    KIND_FIRST = 1 << 0,
    KIND_PARALLEL = 1 << 1,
    KIND_SERIAL = 1 << 2,
    KIND_SINGLETON = 1 << 3,
    KIND_ANYTIME = 1 << 4,
    KIND_EVENTUALLY = 1 << 5,
    KIND_FINALLY = 1 << 6,
    KIND_HELPER = 1 << 7,
};
#define KIND_DRIVERS (KIND_PARALLEL | KIND_SERIAL | KIND_SINGLETON)
#define KIND_ALL     UINT32_MAX

enum phase {
    PHASE_BOOTING, /* the nodes report their commands */
    PHASE_SETUP,   /* setup_complete is missing */
    PHASE_FIRST,
    PHASE_DRIVING,
    PHASE_DRAINING,
    PHASE_DRAINED,
    PHASE_LAST,
    PHASE_OVER,
};

/* The executions of a command that ran to their end. */
struct runs {
    int64_t count;
    int64_t longest_ns;
};

struct command {
    struct command *next; /* by template, file and node */
    struct node *node;
    const char *template_name;
    const char *name; /* TEMPLATE/FILE, escaped */
    const char *path;
    uint32_t kind;
    struct runs *runs;
};

struct job {
    struct template_job shared;    /* first */
    const struct command *command; /* NULL: the slot is free */
    uint32_t life;
    int64_t started_ns;
    bool is_killed;
};

struct templates {
    struct world *world;
    const struct template_ops *ops;
    struct command *commands;
    uint32_t command_count;
    const char *chosen; /* the template of this run */
    enum phase phase;
    struct rng rng;
    struct job jobs[JOBS_MAX];
    sched_handle event;
    int64_t deadline_ns;          /* of the phase */
    int64_t quiet_until_ns;       /* as requested in the startup phase */
    const struct command *next;   /* the singleton, serial or last command that waits to start */
    const struct command *ending; /* the eventually_ or finally_ command of this run */
    uint32_t turns_left;          /* of a waiting serial driver */
    uint32_t repeated;            /* the kinds that start repeatedly in this run */
    uint32_t drivers_max;
    uint32_t started; /* kinds */
    uint32_t finished;
    bool is_set_up;
    bool has_interrupted; /* a command has not ended by itself */
};

static void step(void *context, struct sched_event *event);

static void step_at(struct templates *all, int64_t time_ns)
{
    if (all->event != 0) {
        sched_cancel(&all->world->sched, all->event);
    }
    struct sched_event *event = sched_push(&all->world->sched, time_ns, &all->event);
    event->fire = step;
    event->context = all;
}

static void note_unmet(const struct node *node, const char *subject, const char *text)
{
    notes_add(&node->world->notes, SQ_NOTE_FAILED_COMMAND, node->index, subject, text);
}

static void note_command(const struct command *command, const char *reason)
{
    note_unmet(command->node, command->name,
               arena_printf(&command->node->world->arena, "the test command %s", reason));
}

/* ------------------------------------------------------------------------------------ discovery */

static uint32_t kind_of(const char *name)
{
    static const char *const prefixes[] = {
        "first_",   "parallel_driver_", "serial_driver_", "singleton_driver_",
        "anytime_", "eventually_",      "finally_",       "helper_"};
    for (uint32_t i = 0; i < ARRAY_COUNT(prefixes); i++) {
        if (strncmp(name, prefixes[i], strlen(prefixes[i])) == 0) {
            return 1U << i;
        }
    }
    return 0;
}

bool templates_are_wanted(struct sq_env *env)
{
    const struct world *world = node_of(env)->world;
    return world->spec->templates != NULL && world->setup_group == NULL && env->incarnation == 1;
}

static bool precedes(const struct command *left, const struct command *right)
{
    const int by_template = strcmp(left->template_name, right->template_name);
    const int order = by_template != 0 ? by_template : strcmp(left->name, right->name);
    return order != 0 ? order < 0 : left->node->index < right->node->index;
}

void templates_add(struct sq_env *env, const struct template_file *file)
{
    struct world *world = node_of(env)->world;
    struct templates *all = world->templates;
    const char *wanted = world->spec->templates->name;
    const char *name = arena_printf(&world->arena, "%s/%s", file->template_name, file->name);
    char escaped[PROGRAM_ESCAPED_SIZE(FILE_NAME_SIZE)];
    char probe[PROBE_NAME_SIZE];
    program_escape(name, strnlen(name, FILE_NAME_SIZE), escaped);
    const struct command command = {
        .node = node_of(env),
        .template_name = arena_strdup(&world->arena, file->template_name),
        .name = arena_strdup(&world->arena, escaped),
        .path = arena_printf(&world->arena, SPEC_TEMPLATES_DIRECTORY "/%s", name),
        .kind = kind_of(file->name)};
    if (command.kind == KIND_HELPER ||
        (wanted != NULL && strcmp(wanted, file->template_name) != 0)) {
        return;
    }
    if (command.kind == 0) {
        probe_name_make(SPEC_TEMPLATES_IGNORED, escaped, probe);
        program_count_probe(env, probe);
    } else if (!file->is_executable) {
        note_command(&command, "is not an executable file; run `chmod +x` on it");
    } else if (all->command_count == COMMANDS_MAX) {
        note_unmet(command.node, "testTemplates",
                   "the containers have more than 4096 test commands; choose one template");
    } else {
        struct command **link = &all->commands;
        while (*link != NULL && precedes(*link, &command)) {
            link = &(*link)->next;
        }
        struct command *copy = arena_memdup(&world->arena, &command, sizeof(command));
        copy->runs = arena_alloc(&world->arena, sizeof(*copy->runs));
        copy->next = *link;
        *link = copy;
        all->command_count++;
        all->ops = file->ops;
        probe_name_make(SPEC_TEMPLATES_COMMAND, escaped, probe);
        assertions_declare_probe(env, probe);
    }
}

/* Counts the templates that can run, and makes the one with this index the run's. */
static uint32_t list_templates(struct templates *all, uint32_t index)
{
    uint32_t count = 0;
    uint32_t kinds = 0;
    for (const struct command *command = all->commands; command != NULL; command = command->next) {
        kinds |= command->kind;
        if (command->next != NULL &&
            strcmp(command->next->template_name, command->template_name) == 0) {
            continue;
        }
        if ((kinds & (KIND_DRIVERS | KIND_ANYTIME)) != 0) {
            all->chosen = count++ == index ? command->template_name : all->chosen;
        } else if (index == UINT32_MAX) {
            note_command(command, "cannot run, because its template has no driver and no anytime_ "
                                  "command");
        }
        kinds = 0;
    }
    return count;
}

/* ----------------------------------------------------------------------------------------- jobs */

static uint32_t count_jobs(const struct templates *all, uint32_t kinds)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < JOBS_MAX; i++) {
        count += all->jobs[i].command != NULL && (all->jobs[i].command->kind & kinds) != 0;
    }
    return count;
}

static void forget_lost_jobs(struct templates *all)
{
    for (struct job *job = all->jobs; job < all->jobs + JOBS_MAX; job++) {
        if (job->command != NULL && job->command->node->life != job->life) {
            if (all->phase == PHASE_FIRST || all->phase == PHASE_LAST) {
                note_command(job->command, "did not finish, because its container went down");
            }
            job->command = NULL;
            all->has_interrupted = true;
        }
    }
}

static bool can_start(const struct command *command)
{
    struct node *node = command->node;
    return node->state == NODE_UP && !node->is_paused && !operator_is_stopping(node);
}

static bool is_candidate(const struct templates *all, const struct command *command, uint32_t kinds)
{
    return (command->kind & kinds) != 0 && strcmp(command->template_name, all->chosen) == 0 &&
           (all->phase != PHASE_DRIVING || can_start(command));
}

/* A random command of the run's template. NULL: it has none of these kinds. */
static const struct command *draw_command(struct templates *all, uint32_t kinds)
{
    uint32_t count = 0;
    const struct command *command = NULL;
    for (command = all->commands; command != NULL; command = command->next) {
        count += is_candidate(all, command, kinds);
    }
    uint64_t left = count > 0 ? rng_below(&all->rng, count) : 0;
    command = all->commands;
    while (command != NULL && (!is_candidate(all, command, kinds) || left-- > 0)) {
        command = command->next;
    }
    return command;
}

static void start_job(struct templates *all, const struct command *command)
{
    struct job *job = all->jobs;
    char probe[PROBE_NAME_SIZE];
    while (job->command != NULL) {
        job++;
        ASSERT(job < all->jobs + JOBS_MAX);
    }
    *job = (struct job){.shared = {.name = command->name, .path = command->path},
                        .command = command,
                        .life = command->node->life,
                        .started_ns = world_now(all->world)};
    all->started |= command->kind;
    probe_name_make(SPEC_TEMPLATES_COMMAND, command->name, probe);
    program_count_probe(&command->node->env, probe);
    node_post(command->node,
              (struct item){.kind = ITEM_POST, .run = all->ops->start, .argument = job});
}

/* Starts the waiting command, if its node or another node with that command allows it. */
static void start_next(struct templates *all)
{
    const struct command *command = all->next;
    if (command != NULL && !can_start(command)) {
        command = all->commands;
        while (command != NULL &&
               (strcmp(command->name, all->next->name) != 0 || !can_start(command))) {
            command = command->next;
        }
    }
    if (command != NULL) {
        all->next = NULL;
        start_job(all, command);
    }
}

static void kill_jobs(struct templates *all)
{
    for (struct job *job = all->jobs; job < all->jobs + JOBS_MAX; job++) {
        if (job->command != NULL && !job->is_killed && job->command->node->life == job->life) {
            job->is_killed = true;
            all->has_interrupted = true;
            node_post(job->command->node,
                      (struct item){.kind = ITEM_POST, .run = all->ops->kill, .argument = job});
        }
    }
}

static void report_failure(const struct command *command, const struct template_result *result)
{
    struct node *node = command->node;
    struct arena *arena = &node->world->arena;
    const struct signature_command cause = {command->name, result->ending, result->error};
    const struct signature signature = signature_of_command(SPEC_TEMPLATES_CHECK, &cause);
    const char *text =
        arena_printf(arena, "%s on %s %s%s%s", command->name, node->env.name, result->ending,
                     result->tail[0] != '\0' ? PHRASE_OUTPUT : "", result->tail);
    node_violate(node, (struct node_death){SPEC_TEMPLATES_CHECK, text, &signature});
}

static void count_run(const struct job *job, const struct command *command)
{
    const int64_t length_ns = world_now(command->node->world) - job->started_ns;
    command->runs->count++;
    command->runs->longest_ns = max_i64(command->runs->longest_ns, length_ns);
}

/* The command's name in the results, which is that of its probe without the prefix. */
static const char *part_name(const struct command *command, char probe[PROBE_NAME_SIZE])
{
    probe_name_make(SPEC_TEMPLATES_COMMAND, command->name, probe);
    return probe + strlen(SPEC_TEMPLATES_COMMAND);
}

/* A command that was quick before, and has now outlasted the time without faults, hangs. */
static void note_hanging_jobs(const struct templates *all)
{
    for (const struct job *job = all->jobs; job < all->jobs + JOBS_MAX; job++) {
        const struct command *command = job->command;
        char probe[PROBE_NAME_SIZE];
        if (command != NULL && !job->is_killed && command->runs->count > 0 &&
            command->runs->longest_ns < DRAIN_NS / 2) {
            notes_add(
                &all->world->notes, interference_note(INTERFERENCE_UNTESTED_COMMAND),
                command->node->index, part_name(command, probe),
                arena_printf(&all->world->arena,
                             "the test command '%s' did not finish after the faults had ended",
                             command->name));
        }
    }
}

void templates_job_done(struct sq_env *env, struct template_job *job,
                        const struct template_result *result)
{
    struct templates *all = node_of(env)->world->templates;
    struct job *slot = (struct job *)job;
    const struct command *command = slot->command;
    ASSERT(command != NULL && command->node == node_of(env));
    slot->command = NULL;
    /* An orderly stop takes away the server in the command's own container. */
    const bool is_excused = result->end != TEMPLATE_SUCCEEDED && operator_is_stopping(node_of(env));
    if (slot->is_killed || is_excused || result->end == TEMPLATE_INTERRUPTED) {
        all->has_interrupted = true;
    } else if (result->end == TEMPLATE_UNSTARTED) {
        note_command(command,
                     arena_printf(&all->world->arena, "cannot be executed: it %s", result->ending));
    } else if (result->end == TEMPLATE_FAILED) {
        report_failure(command, result);
        count_run(slot, command);
        all->finished |= command->kind == KIND_FIRST ? 0 : command->kind;
    } else {
        env->trace->always(env, true, SPEC_TEMPLATES_CHECK, NULL);
        count_run(slot, command);
        all->finished |= command->kind;
    }
    if (all->phase == PHASE_DRAINING || all->phase == PHASE_LAST) {
        step_at(all, world_now(all->world));
    }
}

/* Reports the first_ or last command, which has exceeded its time limit. */
static void give_up(struct templates *all)
{
    if (all->next != NULL) {
        note_command(all->next, "did not start, because its container is down");
    }
    for (const struct job *job = all->jobs; job < all->jobs + JOBS_MAX; job++) {
        if (job->command != NULL) {
            note_command(job->command, "did not finish in time; raise testTemplates.timeout");
        }
    }
    all->next = NULL;
    all->phase = PHASE_OVER;
    kill_jobs(all);
}

/* -------------------------------------------------------------------------------------- startup */

struct templates *templates_new(struct world *world)
{
    const struct run_spec *spec = world->spec;
    for (uint32_t i = 0; i < spec->group_count; i++) {
        if (spec_runs_programs(&spec->groups[i])) {
            struct templates *all = arena_alloc(&world->arena, sizeof(*all));
            all->world = world;
            all->rng = rng_stream(world->seed, "templates", 0, "schedule");
            return all;
        }
    }
    return NULL;
}

bool templates_exist(const struct world *world)
{
    return world->templates != NULL && world->templates->commands != NULL;
}

void templates_complete_setup(struct sq_env *env)
{
    struct templates *all = node_of(env)->world->templates;
    if (all != NULL) {
        all->is_set_up = true;
    }
}

static void begin_phase(struct templates *all, enum phase phase)
{
    all->phase = phase;
    all->deadline_ns = time_add(world_now(all->world), all->world->spec->templates->timeout_ns);
    step_at(all, all->deadline_ns);
}

static void note_missing_setup(const struct templates *all)
{
    char time[32];
    note_unmet(all->commands->node, "setup_complete",
               arena_printf(&all->world->arena,
                            "no container reported setup_complete within %s, so no test command "
                            "ran; report it, raise testTemplates.timeout, or write "
                            "'testTemplates: none'",
                            units_format_instant(world_now(all->world) + all->world->startup_ns,
                                                 time, sizeof(time))));
}

static void begin_first(struct templates *all)
{
    const uint32_t count = list_templates(all, UINT32_MAX);
    all->phase = PHASE_OVER;
    if (count > 0) {
        const uint64_t boot = spec_boot_number(all->world->spec, all->world->number);
        list_templates(all, (uint32_t)((boot + count - 1) % count));
        begin_phase(all, PHASE_FIRST);
        all->next = draw_command(all, KIND_FIRST);
        all->finished = all->next == NULL ? KIND_FIRST : 0;
    }
}

bool templates_hold_startup(struct world *world)
{
    struct templates *all = world->templates;
    if (!templates_exist(world)) {
        return false;
    }
    if (all->phase == PHASE_BOOTING) {
        begin_phase(all, PHASE_SETUP);
        if (!all->is_set_up) { /* a workload may be the container that reports it */
            startup_boot_late(world);
        }
    }
    if (all->phase == PHASE_SETUP && all->is_set_up) {
        begin_first(all);
    }
    if (all->phase == PHASE_FIRST) {
        start_next(all);
        forget_lost_jobs(all);
    }
    return all->phase == PHASE_SETUP ||
           (all->phase == PHASE_FIRST && (all->next != NULL || count_jobs(all, KIND_ALL) > 0));
}

int64_t templates_deadline_ns(const struct world *world)
{
    return templates_exist(world) ? world->templates->deadline_ns : 0;
}

/* -------------------------------------------------------------------------------------- driving */

/* Half of the gaps are short, so that even quick commands overlap. */
static int64_t draw_gap_ns(struct templates *all)
{
    const uint64_t interval_ns = (uint64_t)all->world->spec->templates->interval_ns;
    const bool is_burst = rng_below(&all->rng, 2) == 0;
    return 1 +
           (int64_t)rng_below(&all->rng, is_burst ? interval_ns / BURST_DIVISOR : 4 * interval_ns);
}

static void drive(struct templates *all)
{
    if (all->next != NULL && all->next->kind == KIND_SERIAL && all->turns_left-- == 0) {
        all->next = NULL; /* a driver that never ends must not block all others */
    }
    const uint32_t drivers = count_jobs(all, KIND_DRIVERS);
    uint32_t kinds = all->repeated;
    if (all->next != NULL || drivers >= all->drivers_max || count_jobs(all, KIND_SERIAL) > 0) {
        kinds &= ~(uint32_t)KIND_DRIVERS;
    }
    if (count_jobs(all, KIND_ANYTIME) == ANYTIME_MAX) {
        kinds &= ~(uint32_t)KIND_ANYTIME;
    }
    const struct command *command = draw_command(all, kinds);
    if (command != NULL && command->kind == KIND_SERIAL) {
        all->next = command;
        all->turns_left = SERIAL_TURNS;
    } else if (command != NULL) {
        start_job(all, command);
    }
    if (count_jobs(all, KIND_DRIVERS) == 0) {
        start_next(all);
    }
    step_at(all, time_add(world_now(all->world), draw_gap_ns(all)));
}

static void fire_quiet(void *context, struct sched_event *event)
{
    fault_stop_until(((struct world *)context)->faults, (int64_t)event->words[0]);
}

void templates_stop_faults(struct sq_env *env, int64_t duration_ns)
{
    struct world *world = node_of(env)->world;
    const int64_t until_ns = time_add(world_now(world), duration_ns);
    if (world->startup == NULL) { /* a fault cannot end while a node runs */
        struct sched_event *event = sched_push(&world->sched, world_now(world), NULL);
        event->fire = fire_quiet;
        event->context = world;
        event->words[0] = (uint64_t)until_ns;
    } else if (world->templates != NULL) {
        world->templates->quiet_until_ns = max_i64(world->templates->quiet_until_ns, until_ns);
    }
}

void templates_start(struct world *world)
{
    struct templates *all = world->templates;
    if (all == NULL) {
        return;
    }
    if (all->quiet_until_ns > world->startup_ns) {
        fault_stop_until(world->faults, all->quiet_until_ns - world->startup_ns);
    }
    if (all->commands == NULL && world->spec->templates != NULL &&
        world->spec->templates->name != NULL) {
        note_unmet(&world->nodes[0], "testTemplates",
                   arena_printf(&world->arena,
                                "no container has a test command in " SPEC_TEMPLATES_DIRECTORY
                                "/%s; correct 'testTemplates'",
                                world->spec->templates->name));
    }
    if (all->phase != PHASE_FIRST || (all->finished & KIND_FIRST) == 0) {
        all->phase = PHASE_OVER; /* the reason is reported, and drivers could only repeat it */
        return;
    }
    const struct command *driver = draw_command(all, KIND_DRIVERS);
    all->next = driver != NULL && driver->kind == KIND_SINGLETON ? driver : NULL;
    all->repeated = KIND_ANYTIME | (all->next != NULL ? 0 : KIND_PARALLEL | KIND_SERIAL);
    all->drivers_max = 2 + (uint32_t)rng_below(&all->rng, DRIVERS_MAX - 1);
    all->ending = draw_command(all, KIND_EVENTUALLY | KIND_FINALLY);
    all->phase = PHASE_DRIVING;
    step_at(all, 0);
}

void templates_renew_chance(struct world *world, uint64_t chance)
{
    if (world->templates != NULL) {
        rng_renew(&world->templates->rng, chance);
    }
}

/* --------------------------------------------------------------------------- the end of the run */

static void step(void *context, struct sched_event *)
{
    struct templates *all = context;
    const int64_t now_ns = world_now(all->world);
    const bool is_late = now_ns >= all->deadline_ns;
    all->event = 0;
    forget_lost_jobs(all);
    switch (all->phase) {
    case PHASE_SETUP:
        note_missing_setup(all);
        all->phase = PHASE_OVER;
        return;
    case PHASE_FIRST:
        give_up(all);
        return;
    case PHASE_DRIVING:
        if (!all->world->is_auditing) {
            drive(all);
        }
        return;
    case PHASE_DRAINING:
        if (is_late && (all->ending == NULL || all->ending->kind != KIND_EVENTUALLY)) {
            note_hanging_jobs(all);
        }
        if (is_late) {
            kill_jobs(all);
        }
        all->phase = count_jobs(all, KIND_ALL) == 0 ? PHASE_DRAINED : PHASE_DRAINING;
        break;
    case PHASE_LAST:
        start_next(all);
        if (all->next == NULL && count_jobs(all, KIND_ALL) == 0) {
            all->phase = PHASE_OVER;
        } else if (is_late) {
            give_up(all);
        }
        break;
    case PHASE_BOOTING:
    case PHASE_DRAINED:
    case PHASE_OVER:
        return;
    }
    if (!templates_are_idle(all->world)) {
        step_at(all, time_add(now_ns, POLL_NS));
    }
}

static void begin_closing(struct templates *all, enum phase phase, int64_t duration_ns)
{
    struct world *world = all->world;
    const int64_t start_ns = max_i64(world_now(world), world->limit_ns);
    all->phase = phase;
    all->deadline_ns = time_add(start_ns, duration_ns);
    world->closing_ns = time_add(all->deadline_ns, NS_PER_S);
    step_at(all, start_ns);
}

bool templates_begin_draining(struct world *world)
{
    struct templates *all = world->templates;
    if (all == NULL || all->phase != PHASE_DRIVING) {
        return false;
    }
    const bool kills = all->ending != NULL && all->ending->kind == KIND_EVENTUALLY;
    all->next = NULL;
    begin_closing(all, PHASE_DRAINING, kills ? 0 : DRAIN_NS);
    return true;
}

bool templates_begin_last(struct world *world)
{
    struct templates *all = world->templates;
    if (all == NULL || all->phase != PHASE_DRAINED || (all->started & KIND_DRIVERS) == 0) {
        return false;
    }
    const bool is_complete = !all->has_interrupted && (all->finished & KIND_DRIVERS) != 0;
    all->next = all->ending != NULL && all->ending->kind == KIND_FINALLY && !is_complete
                    ? draw_command(all, KIND_EVENTUALLY)
                    : all->ending;
    if (all->next == NULL) {
        return false;
    }
    begin_closing(all, PHASE_LAST, world->spec->templates->timeout_ns);
    return true;
}

bool templates_are_idle(const struct world *world)
{
    return world->templates->phase != PHASE_DRAINING && world->templates->phase != PHASE_LAST;
}

void templates_finish(struct world *world)
{
    const struct templates *all = world->templates;
    if (!templates_exist(world)) {
        return;
    }
    if (all->phase == PHASE_SETUP && world->end != WORLD_STOPPED) {
        note_missing_setup(all);
    }
    if (world->end == WORLD_TIME_LIMIT && all->deadline_ns == 0) {
        note_command(all->commands, "did not run, because its container started after time 0; "
                                    "remove the option 'oneShot'");
    }
    if (world->end == WORLD_TIME_LIMIT && all->repeated != 0 && all->finished == KIND_FIRST) {
        note_unmet(all->commands->node, "testTemplates",
                   arena_printf(&world->arena,
                                "no driver or check of the template '%s' finished; raise "
                                "time.limit, or keep the faults away from its container",
                                all->chosen));
    }
}

/* Several nodes may have the same command. Its entries are adjacent. */
void templates_observe(const struct world *world, const struct part_observer *observer)
{
    int64_t ends = 0;
    for (const struct command *command = world->templates->commands; command != NULL;
         command = command->next) {
        ends += command->runs->count;
        if (command->next == NULL || strcmp(command->next->name, command->name) != 0) {
            char probe[PROBE_NAME_SIZE];
            observer->observe(observer->context, PART_UNTESTED_COMMAND, part_name(command, probe),
                              ends);
            ends = 0;
        }
    }
}
