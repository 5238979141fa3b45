/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options of `squall replay`, and which of them go together. */
#include "sim/cli/replay/replay_arguments.h"

#include "sim/base/outfile.h"
#include "sim/base/units.h"
#include "sim/cli/cli.h"
#include "sim/cli/given_recording.h"
#include "sim/cli/replay/replay_stories.h"
#include "sim/cli/replay/replay_bundle.h"
#include "sim/debug/disk_history.h"
#include "sim/debug/log_lines.h"
#include "sim/worker/run/branches.h"

#include <argp.h>
#include <string.h>

static const char doc[] =
    "Reruns one seed and evaluates its checks. The same seed gives the same run. A run with "
    "measured CPU time also needs its recording.\v"
    "SCENARIO is a file or the name of an example. RESULTS is a results.sqlite, its directory, or "
    "the name of a scenario that was run. BUNDLE is a file from --pack.\n\n"
    "Exit status: 0 if the run passes its checks, even if it crosses a threshold; "
    "1 if a check fails; 3 if the result is unknown; 4 if the "
    "digest differs from the stored or expected one.";

enum {
    KEY_UNTIL = 256,
    KEY_STOP,
    KEY_TRACE,
    KEY_FROM,
    KEY_HASH,
    KEY_RECORD,
    KEY_SLOT,
    KEY_FILL,
    KEY_ARM,
    KEY_SERVICE,
    KEY_EPISODE,
    KEY_GDB,
    KEY_HALT,
    KEY_BISECT,
    KEY_LOG,
    KEY_NO_SYSCALLS,
    KEY_PROGRAM_LOG,
    KEY_GIT,
    KEY_STACKS,
    KEY_ORDER,
    KEY_RERUNS,
    KEY_PACK,
    KEY_NODE,
    KEY_SAVE,
    KEY_FORMAT
};

static const struct argp_option options[] = {
    {"seed", 's', "SEED", 0,
     "the seed, such as 42 or 0x2a. The default is the shortest failing run of results, or the "
     "first seed of a scenario. 42/3/0/1 selects a trajectory of the "
     "estimator 'restart'",
     0},
    {"seeds", 's', NULL, OPTION_ALIAS | OPTION_HIDDEN, NULL, 0},
    {"cell", 'c', "LABEL", 0, "the configuration of a sweep, by its cell label", 0},
    {"arm", KEY_ARM, "ARM", 0,
     "run only this arm of a recovery test: trigger, control, doubled or probe", 0},
    {"episode", KEY_EPISODE, "CLASS[#N]", 0,
     "run only this episode of the estimator 'decompose', such as leader-lost:5-4#2", 0},
    {"service", KEY_SERVICE, "NAME", 0,
     "with a trajectory: the service that it was split for (default: the first)", 0},
    {"order", KEY_ORDER, "N", 0,
     "use this delivery order of the check 'confluence'. Requests and faults stay the same, but "
     "messages between nodes arrive differently",
     0},
    {"reruns", KEY_RERUNS, "N", 0,
     "use at most N reruns to find a failure's guilty fault or its cause on disk (default: 24)", 0},
    {"until", KEY_UNTIL, "TIME|EVENT", 0,
     "stop at a simulated time (12.5s) or after a number of events (120000)", 0},
    {"stop-before-failure", KEY_STOP, "CHECK", OPTION_ARG_OPTIONAL,
     "stop before the event that violates this check (default: the first violation), and show the "
     "last events",
     0},
    {"node", KEY_NODE, "NODE", 0, "the node for --shell, --exec, --copy-files or --gdb", 0},
    {"gdb", KEY_GDB, NULL, 0,
     "open gdb at a crash, in a hang, in the code that causes the failure, or at the point given "
     "by --until",
     0},
    {"halt-at", KEY_HALT, "RECORD", OPTION_HIDDEN, "the point at which gdb stops", 0},
    {"stacks", KEY_STACKS, NULL, 0,
     "print the stack of every thread of the real programs where the replay stops", 0},
    {"trace", KEY_TRACE, "text|none", 0, "print every event", 0},
    {"log", KEY_LOG, "node=NAME,...|all", 0,
     "print the log of these nodes: their output and library logs, such as libraft's. For the "
     "model 'process' it also has a line per system call. Without --log, only the stdout and "
     "stderr of plugins are printed",
     0},
    {"no-syscalls", KEY_NO_SYSCALLS, NULL, 0,
     "with --log: omit the system calls of real programs and print only their output", 0},
    {"program-log", KEY_PROGRAM_LOG, "NODE,...", OPTION_ARG_OPTIONAL,
     "print what real programs write to stdout and stderr, with virtual time and without system "
     "calls. Node names may contain *. Default: all nodes",
     0},
    {"git", KEY_GIT, "DIR", 0,
     "write the disk contents to new git repositories (DIR/n1.git, ...), with a commit per event "
     "that changed a disk. Files may have up to 256 MiB",
     0},
    {"from", KEY_FROM, "TIME", 0, "with --trace or --git: omit earlier events", 0},
    {"expect-hash", KEY_HASH, "DIGEST", 0,
     "exit with status 4 unless the run has this digest (16 hexadecimal digits). Omit it to test "
     "changed code",
     0},
    {"format", KEY_FORMAT, "NAME[=FILE]", 0,
     "with the NAME 'json': also write the verdict and the comparison with the stored run. Without "
     "FILE, JSON goes to stdout and the text to stderr",
     0},
    {"out", 'o', "DIR", 0, "the directory of results.sqlite (default out/NAME)", 0},
    {"bisect", KEY_BISECT, NULL, 0,
     "use the exit statuses of `git bisect run`: 0 pass, 1 fail or crossed threshold, 125 "
     "otherwise",
     0},
    {"pack", KEY_PACK, "FILE", 0,
     "write a bundle: one file with the scenario and all files that the run uses. Another machine "
     "replays it with `squall replay FILE`",
     0},
    {"record", KEY_RECORD, "FILE", 0, "write all trace records to FILE", 0},
    {"save-cpu-recording", KEY_SAVE, "FILE", 0,
     "with `cpuTime: measured`: write the run's CPU times to FILE, for --cpu-recording", 0},
    {"heap-slot", KEY_SLOT, "N", OPTION_HIDDEN, "address range of node memory", 0},
    {"heap-fill", KEY_FILL, "BYTE", OPTION_HIDDEN, "the byte that fills node memory", 0},
    {0},
};

static uint64_t parse_number(struct argp_state *state, const char *text)
{
    struct err err = {0};
    uint64_t value = 0;
    if (!units_u64(text, &value, &err)) {
        usage_error(state, err_kind_or(&err, MISTAKE_INVALID_SEEDS), "%s", err.text);
    }
    return value;
}

static int64_t parse_time(struct argp_state *state, const char *text)
{
    struct err err = {0};
    int64_t ns = 0;
    if (!units_duration_like("10s", text, &ns, &err)) {
        usage_error(state, err_kind_or(&err, MISTAKE_INVALID_VALUE), "%s", err.text);
    }
    return ns;
}

/* A seed, or the path of a trajectory. */
static void parse_seed(struct argp_state *state, struct replay_arguments *arguments,
                       const char *text)
{
    arguments->path = strchr(text, '/') != NULL ? text : NULL;
    arguments->seed = arguments->path == NULL ? parse_number(state, text) : 0;
    arguments->has_seed = arguments->path == NULL;
}

static void parse_arm(struct argp_state *state, const char *text)
{
    struct replay_arguments *arguments = state->input;
    if (!branches_find(text, &arguments->arm)) {
        usage_error(state, MISTAKE_UNKNOWN_VALUE,
                    "--arm takes 'trigger', 'control', 'doubled' or 'probe', not '%s'", text);
    }
    arguments->has_arm = true;
}

static void parse_trace(struct argp_state *state, const char *text)
{
    struct replay_arguments *arguments = state->input;
    if (strcmp(text, "text") != 0 && strcmp(text, "none") != 0) {
        usage_error(state, MISTAKE_UNKNOWN_VALUE, "--trace takes 'text' or 'none', not '%s'", text);
    }
    arguments->is_traced = text[0] == 't';
}

static void parse_episode(struct argp_state *state, const char *text)
{
    struct replay_arguments *arguments = state->input;
    if (!episodes_parse(text, &arguments->episode, &arguments->episode_number)) {
        usage_error(
            state, MISTAKE_INVALID_VALUE,
            "--episode takes a transition class and a number, such as leader-lost:5-4#2, not '%s'",
            text);
    }
    arguments->has_episode = true;
}

static void parse_json(struct argp_state *state, const char *text)
{
    struct replay_arguments *arguments = state->input;
    struct err err = {0};
    if (strcmp(text, "json") != 0 && !text_glob("json=?*", text)) {
        usage_error(state, MISTAKE_UNKNOWN_FORMAT, "--format takes 'json' or 'json=FILE', not '%s'",
                    text);
    }
    arguments->json = strcmp(text, "json") == 0 ? "-" : text + strlen("json=");
    if (strcmp(arguments->json, "-") != 0 &&
        !outfile_check(arguments->json, OUTFILE_OUTPUT, &err)) {
        usage_error(state, err_kind_or(&err, MISTAKE_INVALID_VALUE), "%s", err.text);
    }
}

bool replay_is_partial(const struct replay_arguments *arguments)
{
    return arguments->until_ns != INT64_MAX || arguments->until_event != UINT64_MAX ||
           arguments->is_stopping || arguments->is_debugged || arguments->has_arm ||
           arguments->has_episode || arguments->order != 0 || arguments->path != NULL;
}

/* A trajectory simulates only failure and repair times, so options for the parts of a run do not
 * apply. */
static void check_together(struct argp_state *state, const struct replay_arguments *arguments)
{
    if (arguments->hides_syscalls && arguments->logged == NULL) {
        usage_error(state, MISTAKE_MISSING_PREREQUISITE,
                    "--no-syscalls needs --log, such as --log all");
    }
    if (arguments->hides_syscalls && arguments->is_traced) {
        usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                    "--trace prints every event; omit it with --program-log or --no-syscalls");
    }
    if (arguments->json != NULL && (arguments->is_debugged || arguments->path != NULL)) {
        usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                    "--format cannot be combined with --gdb or a trajectory");
    }
    if (arguments->saved_recording != NULL && replay_is_partial(arguments)) {
        usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                    "--save-cpu-recording takes the whole run. To stop it or select a part, pass "
                    "those options together with --cpu-recording");
    }
    const char *other = arguments->has_episode      ? "--episode"
                        : arguments->has_arm        ? "--arm"
                        : arguments->is_stopping    ? "--stop-before-failure"
                        : arguments->is_debugged    ? "--gdb"
                        : arguments->record != NULL ? "--record"
                        : arguments->wants_stacks   ? "--stacks"
                        : arguments->git != NULL    ? "--git"
                        : arguments->until_ns != INT64_MAX || arguments->until_event != UINT64_MAX
                            ? "--until"
                            : NULL;
    if (arguments->path != NULL && other != NULL) {
        usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                    "--seed %s selects a trajectory of an availability estimate, but %s needs a "
                    "simulated run",
                    arguments->path, other);
    }
}

/* Parses the options that stop the run or attach a debugger. */
static error_t parse_end(int key, char *argument, struct argp_state *state)
{
    struct replay_arguments *arguments = state->input;
    struct err err = {0};
    switch (key) {
    case KEY_UNTIL:
        if (strspn(argument, "0123456789") == strlen(argument)) {
            arguments->until_event = parse_number(state, argument);
        } else {
            arguments->until_ns = parse_time(state, argument);
        }
        return 0;
    case KEY_STOP:
        arguments->is_stopping = true;
        arguments->check = argument;
        return 0;
    case KEY_RERUNS:
        arguments->reruns = replay_stories_parse_reruns(state, argument);
        return 0;
    case KEY_NODE:
        arguments->node = argument;
        return 0;
    case KEY_GDB:
        arguments->is_debugged = true;
        return 0;
    case KEY_GIT:
        if (!disk_history_is_free(argument, &err)) {
            usage_error(state, err_kind_or(&err, MISTAKE_INVALID_VALUE), "%s", err.text);
        }
        arguments->git = argument;
        return 0;
    case KEY_STACKS:
        arguments->wants_stacks = true;
        return 0;
    case KEY_NO_SYSCALLS:
        arguments->hides_syscalls = true;
        return 0;
    case KEY_PROGRAM_LOG:
        arguments->logged = argument != NULL ? argument : "*";
        arguments->hides_syscalls = true;
        return 0;
    case KEY_FORMAT:
        parse_json(state, argument);
        return 0;
    case KEY_HALT:
        arguments->halt = parse_number(state, argument);
        return 0;
    case KEY_PACK:
        replay_bundle_parse(state, argument);
        return 0;
    case KEY_SAVE:
        arguments->saved_recording = argument;
        return 0;
    case KEY_ORDER:
        arguments->order = parse_number(state, argument);
        return 0;
    case ARGP_KEY_INIT:
        state->child_inputs[0] = arguments;
        state->child_inputs[1] = arguments;
        return 0;
    case ARGP_KEY_SUCCESS:
        if (arguments->halt != 0) { /* `halt` replaces the parent's stop condition */
            arguments->is_stopping = false;
            arguments->until_ns = INT64_MAX;
            arguments->until_event = UINT64_MAX;
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* An option may be abbreviated, and its argument may be a word of its own. */
static void note_output(const char *argument, const struct argp_state *state)
{
    struct replay_arguments *arguments = state->input;
    const int word_count = state->argv[state->next - 1] == argument ? 2 : 1;
    for (int i = 1; i <= word_count && arguments->output_count < REPLAY_OUTPUT_WORDS_MAX; i++) {
        arguments->outputs[arguments->output_count++] = state->argv[state->next - i];
    }
}

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct replay_arguments *arguments = state->input;
    if (key == KEY_PACK || key == KEY_SAVE || key == KEY_FORMAT || key == KEY_RECORD ||
        key == KEY_GIT) {
        note_output(argument, state);
    }
    switch (key) {
    case 's':
        parse_seed(state, arguments, argument);
        return 0;
    case KEY_SERVICE:
        arguments->service = argument;
        return 0;
    case 'c':
        arguments->label = argument;
        return 0;
    case KEY_ARM:
        parse_arm(state, argument);
        return 0;
    case KEY_EPISODE:
        parse_episode(state, argument);
        return 0;
    case KEY_TRACE:
        parse_trace(state, argument);
        return 0;
    case KEY_LOG:
        if (!log_lines_parse(argument, &arguments->logged)) {
            usage_error(state, MISTAKE_INVALID_VALUE, "--log takes 'node=n1,n2' or 'all', not '%s'",
                        argument);
        }
        return 0;
    case KEY_FROM:
        arguments->from_ns = parse_time(state, argument);
        return 0;
    case KEY_HASH:
        arguments->expected = parse_digest(state, argument);
        return 0;
    case 'o':
        arguments->out = argument;
        return 0;
    case KEY_RECORD:
        arguments->record = argument;
        return 0;
    case KEY_SLOT:
        arguments->heap_slot = (uint32_t)parse_number(state, argument);
        return 0;
    case KEY_FILL:
        arguments->heap_fill = (int)parse_number(state, argument);
        return 0;
    case ARGP_KEY_ARG:
        if (state->arg_num > 0) {
            argp_usage(state);
        }
        arguments->scenario = argument;
        return 0;
    case ARGP_KEY_NO_ARGS:
        usage_error(state, MISTAKE_MISSING_ARGUMENT, "no scenario given");
        return 0;
    case ARGP_KEY_END:
        arguments->sets = shared_options.sets;
        arguments->set_count = shared_options.set_count;
        check_together(state, arguments);
        replay_bundle_check(state, arguments);
        return 0;
    default:
        return parse_end(key, argument, state);
    }
}

void replay_parse(int argc, char **argv, struct replay_arguments *arguments)
{
    const struct argp_child children[] = {
        {.argp = &replay_inspect_argp}, {.argp = &replay_gdb_argp},      {.argp = &set_argp},
        {.argp = &trust_argp},          {.argp = &given_recording_argp}, {0}};
    const struct argp argp = {options, parse, "SCENARIO|RESULTS|BUNDLE", doc, children, NULL, NULL};
    *arguments = (struct replay_arguments){.until_ns = INT64_MAX,
                                           .until_event = UINT64_MAX,
                                           .heap_fill = -1,
                                           .reruns = FAILURE_TRACE_RERUNS,
                                           .argv = argv};
    argp_parse(&argp, argc, argv, 0, NULL, arguments);
}
