/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * With --shell and --exec, standard output belongs to the command, and squall's text goes to
 * standard error. */
#include "sim/cli/replay/replay_inspect.h"

#include "analysis/outcome/status.h"
#include "sim/base/diagnostics.h"
#include "sim/base/units.h"
#include "sim/cli/replay/bisect.h"
#include "sim/cli/replay/replay_arguments.h"
#include "sim/debug/copy_files.h"
#include "sim/debug/log_lines.h"
#include "sim/debug/shell_session.h"
#include "sim/host/node.h"
#include "sim/spec/node_names.h"
#include "sim/spec/program.h"
#include "sim/worker/run/rerun.h"

#include "sim/cli/cli.h" /* last, because sim/spec/program.h would shadow its `commands` */

#include <inttypes.h>
#include <sys/wait.h>
#include <unistd.h>

#define TIMEOUT_NS    (60 * NS_PER_S)
#define NAMES_MAX     8   /* nodes that a message lists */
#define SIGNAL_STATUS 128 /* plus the signal, as in a shell */
#define TIMED_OUT     124 /* as timeout(1) exits */

/* ------------------------------------------------------------------------------------- options */

enum { KEY_SHELL = 0x5100, KEY_EXEC, KEY_TIMEOUT, KEY_COPY, KEY_DURABLE };

static const struct argp_option options[] = {
    {"shell", KEY_SHELL, NULL, 0,
     "open a shell on --node where the replay stops. Virtual time advances only while a command "
     "needs it",
     0},
    {"exec", KEY_EXEC, "COMMAND", 0,
     "run a shell command on --node where the replay stops, and exit with its status", 0},
    {"exec-timeout", KEY_TIMEOUT, "TIME", 0,
     "end --exec or --shell after this much virtual time (default: 60s, and none on a terminal)",
     0},
    {"copy-files", KEY_COPY, "DIR", 0,
     "copy the files of --node to a new directory where the replay stops. Without --node, each "
     "node gets a subdirectory",
     0},
    {"durable", KEY_DURABLE, NULL, 0,
     "with --copy-files: copy only what is certain to survive a power loss", 0},
    {0},
};

static void choose(struct argp_state *state, struct replay_inspection *inspection,
                   const char *option)
{
    if (inspection->option != NULL) {
        usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                    "%s cannot follow %s; use one --shell, --exec or --copy-files", option,
                    inspection->option);
    }
    inspection->option = option;
}

static void check_together(struct argp_state *state, struct replay_arguments *arguments)
{
    struct replay_inspection *inspection = &arguments->inspection;
    const bool runs_command = inspection->option != NULL && inspection->directory == NULL;
    const char *other = arguments->is_debugged             ? "--gdb"
                        : arguments->json != NULL          ? "--format"
                        : bisect_is_asked(arguments->argv) ? "--bisect"
                                                           : NULL;
    if (inspection->option != NULL && other != NULL) {
        usage_error(state, MISTAKE_CONFLICTING_OPTIONS, "%s cannot be combined with %s",
                    inspection->option, other);
    }
    if (inspection->is_durable && inspection->directory == NULL) {
        usage_error(state, MISTAKE_MISSING_PREREQUISITE, "--durable needs --copy-files");
    }
    if (inspection->timeout_ns != 0 && !runs_command) {
        usage_error(state, MISTAKE_MISSING_PREREQUISITE, "--exec-timeout needs --exec or --shell");
    }
    if (arguments->node != NULL && inspection->option == NULL && !arguments->is_debugged) {
        usage_error(state, MISTAKE_MISSING_PREREQUISITE,
                    "--node needs --shell, --exec, --copy-files or --gdb");
    }
    inspection->needs_failure = arguments->is_stopping;
    if (runs_command) {
        stdout = stderr;
    }
}

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct replay_arguments *arguments = state->input;
    struct err err = {0};
    switch (key) {
    case KEY_SHELL:
        choose(state, &arguments->inspection, "--shell");
        return 0;
    case KEY_EXEC:
        choose(state, &arguments->inspection, "--exec");
        arguments->inspection.command = argument;
        if (argument[strspn(argument, " \t\n")] == '\0') {
            usage_error(state, MISTAKE_MISSING_ARGUMENT, "--exec needs a command, such as 'ls -l'");
        }
        return 0;
    case KEY_TIMEOUT:
        if (!units_duration_like("10s", argument, &arguments->inspection.timeout_ns, &err)) {
            usage_error(state, err_kind_or(&err, MISTAKE_INVALID_VALUE), "%s", err.text);
        } else if (arguments->inspection.timeout_ns <= 0) {
            usage_error(state, MISTAKE_TOO_SMALL, "--exec-timeout must be longer than 0s");
        }
        return 0;
    case KEY_COPY:
        choose(state, &arguments->inspection, "--copy-files");
        arguments->inspection.directory = argument;
        if (!copy_files_check(argument, &err)) {
            usage_error(state, err_kind_or(&err, MISTAKE_INVALID_VALUE), "%s", err.text);
        }
        return 0;
    case KEY_DURABLE:
        arguments->inspection.is_durable = true;
        return 0;
    case ARGP_KEY_END:
        check_together(state, arguments);
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

const struct argp replay_inspect_argp = {options, parse, NULL, NULL, NULL, NULL, NULL};

/* ---------------------------------------------------------------------------------- the node */

struct node_list {
    struct text names;
    uint32_t count;
    sq_node last;
};

static void list_node(struct node_list *list, sq_node node, const char *name)
{
    if (list->count <= NAMES_MAX) {
        text_printf(&list->names, "%s%s", list->count > 0 ? ", " : "",
                    list->count < NAMES_MAX ? name : "...");
    }
    list->count++;
    list->last = node;
}

/* Lists the nodes that the option applies to. Returns the group of --node, or NULL. */
static const struct spec_group *find_node(struct replay_arguments *arguments,
                                          const struct run_spec *spec, struct node_list *list)
{
    const struct spec_group *found = NULL;
    for (const struct spec_group *group = spec->groups; group < spec->groups + spec->group_count;
         group++) {
        for (sq_node node = group->first; node < group->first + group->count; node++) {
            char name[SPEC_NODE_NAME_SIZE];
            spec_node_name(spec, group, node, name);
            if (arguments->inspection.directory != NULL || spec_runs_programs(group)) {
                list_node(list, node, name);
            }
            if (arguments->node != NULL && strcmp(arguments->node, name) == 0) {
                arguments->inspection.node = node;
                found = group;
            }
        }
    }
    return found;
}

int replay_inspect_prepare(struct replay_arguments *arguments, const struct run_spec *spec,
                           bool is_estimate)
{
    struct replay_inspection *inspection = &arguments->inspection;
    struct node_list list = {0};
    int status = EXIT_USAGE;
    if (inspection->option == NULL) {
        return EXIT_HELD;
    }
    text_init(&list.names);
    inspection->node = SQ_NODE_NONE;
    const struct spec_group *group = find_node(arguments, spec, &list);
    const bool runs_command = inspection->directory == NULL;
    if (is_estimate) {
        diagnostics_error(MISTAKE_UNSUPPORTED_SCENARIO, "'%s' runs no code, so %s has no nodes",
                          arguments->scenario, inspection->option);
    } else if (list.count == 0 || (runs_command && group != NULL && !spec_runs_programs(group))) {
        diagnostics_error(MISTAKE_UNSUPPORTED_BY_MODEL,
                          "%s needs a node of the model 'process', because built-in models and "
                          "plugins run no programs. Use --copy-files to see their files",
                          inspection->option);
    } else if (arguments->node != NULL && group == NULL) {
        diagnostics_error(MISTAKE_UNKNOWN_NODE, "no node is named '%s'; choose one of %s",
                          arguments->node, text_of(&list.names));
    } else if (arguments->node == NULL && runs_command && list.count > 1) {
        diagnostics_error(MISTAKE_MISSING_ARGUMENT, "%s needs --node; choose one of %s",
                          inspection->option, text_of(&list.names));
    } else {
        inspection->node = group == NULL && runs_command ? list.last : inspection->node;
        status = EXIT_HELD;
    }
    text_release(&list.names);
    return status;
}

/* Completes "NODE ...". NULL: a command can run there. */
static const char *find_obstacle(const struct node *node)
{
    return !node_is_member(node)      ? "is not a member of its cluster"
           : node->state == NODE_DOWN ? "is down"
           : node->is_paused          ? "is paused"
                                      : NULL;
}

static int refuse_node(const struct node *node, const char *moment)
{
    const struct world *world = node->world;
    struct node_list list = {0};
    text_init(&list.names);
    for (sq_node i = 0; i < world->node_count; i++) {
        if (spec_runs_programs(world->nodes[i].group) && find_obstacle(&world->nodes[i]) == NULL) {
            list_node(&list, i, world->nodes[i].env.name);
        }
    }
    diagnostics_error(MISTAKE_NO_MATCH,
                      "%s %s at %s, so it cannot run a command. Use --copy-files for its files, or "
                      "choose another time%s%s",
                      node->env.name, find_obstacle(node), moment,
                      list.count > 0 ? " or one of " : "", text_of(&list.names));
    text_release(&list.names);
    return EXIT_USAGE;
}

/* --------------------------------------------------------------------------------- the actions */

static int report_end(const struct shell_session_result *result, const char *subject,
                      const char *node, const char *elapsed)
{
    switch (result->end) {
    case SHELL_SESSION_EXITED: {
        const bool has_exited = WIFEXITED(result->status);
        const int number = has_exited ? WEXITSTATUS(result->status) : WTERMSIG(result->status);
        printf("%s %s %d after %s of virtual time\n", subject,
               has_exited ? "exited with status" : "was killed by signal", number, elapsed);
        return has_exited ? number : SIGNAL_STATUS + number;
    }
    case SHELL_SESSION_UNSTARTED:
        diagnostics_error(MISTAKE_MISSING_PROGRAM, "%s cannot start on %s, because %s", subject,
                          node, result->failure);
        return EXIT_USAGE;
    case SHELL_SESSION_TIMED_OUT:
        diagnostics_error(MISTAKE_STOPPED_EARLY,
                          "%s did not end within %s of virtual time. Raise --exec-timeout", subject,
                          elapsed);
        return TIMED_OUT;
    case SHELL_SESSION_CPU_LIMIT:
        diagnostics_error(MISTAKE_STOPPED_EARLY,
                          "%s did not end, because it or another program exceeded time.cpuLimit "
                          "after %s of virtual time. Raise the limit with --set",
                          subject, elapsed);
        return TIMED_OUT;
    case SHELL_SESSION_NODE_DOWN:
        diagnostics_error(MISTAKE_STOPPED_EARLY,
                          "%s did not end, because %s went down after %s of virtual time", subject,
                          node, elapsed);
        return EXIT_UNKNOWN;
    case SHELL_SESSION_INTERRUPTED:
        printf("%s was interrupted after %s of virtual time\n", subject, elapsed);
        return EXIT_INTERRUPTED;
    }
    UNREACHABLE();
}

static int run_command(struct node *node, const struct replay_arguments *arguments,
                       const char *moment)
{
    const struct replay_inspection *inspection = &arguments->inspection;
    struct world *world = node->world;
    if (find_obstacle(node) != NULL) {
        return refuse_node(node, moment);
    }
    const bool has_terminal =
        inspection->command == NULL && isatty(STDIN_FILENO) && isatty(STDOUT_FILENO);
    const struct shell_session_options session = {.node = node,
                                                  .command = inspection->command,
                                                  .has_terminal = has_terminal,
                                                  .timeout_ns = inspection->timeout_ns != 0
                                                                    ? inspection->timeout_ns
                                                                : has_terminal ? INT64_MAX
                                                                               : TIMEOUT_NS};
    const char *subject = inspection->command != NULL ? "the command" : "the shell";
    printf("%s starts on %s at %s. From here on, this is not the original run:\n"
           "  no fault begins or ends, the loads start no request, and nothing is checked.\n",
           subject, node->env.name, moment);
    if (has_terminal) {
        puts("  Virtual time pauses while the shell waits for you. Ctrl-D ends the replay.");
    }
    struct log_lines log;
    const int64_t start_ns = world_now(world);
    log_lines_begin(&log, world, arguments->logged);
    log.hides_syscalls = arguments->hides_syscalls;
    const struct shell_session_result result = shell_session_run(&session);
    log.nodes = NULL; /* the replay has warned of unknown names */
    log_lines_end(&log, world);
    char elapsed[32];
    units_format_duration(result.end == SHELL_SESSION_TIMED_OUT ? session.timeout_ns
                                                                : world_now(world) - start_ns,
                          elapsed, sizeof(elapsed));
    return report_end(&result, subject, node->env.name, elapsed);
}

static bool copy(struct world *world, const struct replay_inspection *inspection,
                 const char *moment, struct err *err)
{
    struct node *node = inspection->node != SQ_NODE_NONE ? &world->nodes[inspection->node] : NULL;
    struct copy_files_count count = {0};
    if (!copy_files(
            world,
            &(struct copy_files_options){inspection->directory, node, inspection->is_durable},
            &count, err)) {
        return false;
    }
    printf("copied %" PRIu64 " file%s (%" PRIu64 " bytes) of %s to %s, as %s at %s\n", count.files,
           count.files == 1 ? "" : "s", count.bytes, node != NULL ? node->env.name : "all nodes",
           inspection->directory,
           inspection->is_durable ? "they would survive a power loss" : "programs see them",
           moment);
    if (count.special > 0) {
        printf("  sockets, FIFOs and devices that were not copied: %" PRIu64 "\n", count.special);
    }
    return true;
}

/* Returns EXIT_HELD if the rerun has reached the same point. */
static int reach_point(const struct seed_request *run, const struct replay_arguments *arguments,
                       uint64_t digest)
{
    struct world *world = run->runner->world;
    rerun_begin(run);
    world_run(world, arguments->until_ns, arguments->until_event);
    rerun_stop(run);
    if (world->is_cpu_spent || (world->is_spinning && arguments->inspection.directory == NULL)) {
        diagnostics_error(MISTAKE_NO_MATCH,
                          "the run hangs or exceeds time.cpuLimit before %s can act. Stop it "
                          "earlier with --until",
                          arguments->inspection.option);
        return EXIT_USAGE;
    }
    if (world_digest(world) != digest) {
        diagnostics_error(MISTAKE_DIFFERENT_DIGEST,
                          "the rerun for %s has another digest than the replay. Find the "
                          "nondeterminism with `squall doctor`",
                          arguments->inspection.option);
        return EXIT_NONDETERMINISM;
    }
    return EXIT_HELD;
}

int replay_inspect(const struct seed_request *run, const struct replay_arguments *arguments,
                   uint64_t digest, int status)
{
    const struct replay_inspection *inspection = &arguments->inspection;
    struct world *world = run->runner->world;
    if (inspection->option == NULL) {
        return status;
    }
    if (status != EXIT_HELD && status != EXIT_CHECK_FAILED && status != EXIT_UNKNOWN) {
        printf("%s was skipped, because the replay is incomplete or is not the original run\n",
               inspection->option);
        return status;
    }
    if (inspection->needs_failure && !arguments->is_stopping) {
        diagnostics_error(MISTAKE_NO_FAILURE,
                          "%s has no failure to stop before. Choose a time with --until",
                          inspection->option);
        return EXIT_USAGE;
    }
    const int rerun_status = reach_point(run, arguments, digest);
    if (rerun_status != EXIT_HELD) {
        return rerun_status;
    }
    char time[32];
    char moment[96];
    struct err err = {0};
    (void)snprintf(moment, sizeof(moment), "%s%s (event %" PRIu64 ")",
                   units_format_instant(world_now(world), time, sizeof(time)),
                   world->startup != NULL ? " of the startup" : "", world_event(world));
    world_hold(world);
    if (inspection->directory == NULL) {
        return run_command(&world->nodes[inspection->node], arguments, moment);
    }
    return copy(world, inspection, moment, &err) ? status : fail(&err);
}
