/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads a fault's target selector, and the event that triggers it instead of a time. */
#include "sim/input/build/build.h"

#include "sim/input/language.h"
#include "sim/spec/client_group.h"
#include "sim/spec/model.h"

#include <string.h>

/* The event names of the scenario format, and their engine events. */
#define EVENTS(X)                                                                                  \
    X("follower", SPEC_EVENT_ROLE, SQ_ROLE_FOLLOWER)                                               \
    X("candidate", SPEC_EVENT_ROLE, SQ_ROLE_CANDIDATE)                                             \
    X("leader", SPEC_EVENT_ROLE, SQ_ROLE_LEADER)                                                   \
    X("snapshot", SPEC_EVENT_SEEN, SQ_SEE_SNAPSHOT)                                                \
    X("truncate", SPEC_EVENT_SEEN, SQ_SEE_TRUNCATE)                                                \
    X("config", SPEC_EVENT_SEEN, SQ_SEE_CONFIG)                                                    \
    X("commit", SPEC_EVENT_SEEN, SQ_SEE_COMMIT)                                                    \
    X("apply", SPEC_EVENT_SEEN, SQ_SEE_APPLY)                                                      \
    X("recovered", SPEC_EVENT_SEEN, SQ_SEE_RECOVERED)                                              \
    X("restart", SPEC_EVENT_RESTART, 0)                                                            \
    X("acknowledged", SPEC_EVENT_ACKNOWLEDGED, 0)                                                  \
    X("disk-error", SPEC_EVENT_DISK_ERROR, 0)                                                      \
    X("command", SPEC_EVENT_COMMAND, 0)

#define EVENT_CHOICE(word, kind, what) "|" word
static const char event_choices[] = EVENTS(EVENT_CHOICE);
#undef EVENT_CHOICE

static const struct {
    enum spec_event_kind kind;
    uint32_t what;
} event_rows[] = {
#define EVENT_ROW(word, kind, what) {(kind), (what)},
    EVENTS(EVENT_ROW)
#undef EVENT_ROW
};

static const struct schema_key event_keys[] = {
    {.name = "event",
     .type = SCHEMA_CHOICE,
     .choices = event_choices + 1,
     .description =
         "Event on a node that triggers the fault. squall observes four events itself. With "
         "'restart', the node starts again. With 'acknowledged', a client receives the node's "
         "acknowledgement of an update. With 'disk-error', a fault makes one of the node's disk "
         "calls fail. The event 'command' occurs once at a random moment of each command that a "
         "fault runs on a real program's node. The tested system must report the other events to "
         "squall. The events "
         "'follower', 'candidate' and 'leader' occur when the node takes that "
         "role. With 'snapshot', the node stores a snapshot that it took or received. With "
         "'truncate', the node truncates its log. With 'config', the node learns of a new cluster "
         "membership. With 'commit', the node learns of a new commit index. With 'apply', the node "
         "applies a log entry. With 'recovered', the node finishes recovery after a start",
     .example = "leader"},
    {.name = "probe",
     .type = SCHEMA_TEXT,
     .description = "Coverage probe (a named event, such as a snapshot restore) that triggers the "
                    "fault. The command 'squall explain model.NAME' lists a model's probes",
     .example = "raft.restored-snapshot"},
    {.name = "fsync",
     .type = SCHEMA_TEXT,
     .description = "Inject the fault when an fsync starts on a file whose path matches this "
                    "pattern. The pattern supports * and ?. A disk fault (IOChaos) starts in time "
                    "to affect that same fsync call, unless 'after' delays the fault",
     .example = "log*"},
    {.name = "io",
     .type = SCHEMA_TEXT,
     .description =
         "Inject the fault on any I/O that changes a file whose path matches this pattern. The "
         "path includes directories, so 'log*' misses data/log1, and '*log*' matches it. Such "
         "I/O includes write, truncate, create, rename, remove and the start of an fsync",
     .example = "'*'"},
    {.name = "calls",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_CHOICE,
     .choices = "write|truncate|create|rename|remove|fsync",
     .description = "Kinds of I/O that trigger a fault with the setting 'io'. Default: all",
     .example = "[rename, remove]"},
    {.name = "site",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = INT64_MAX - 1,
     .description =
         "With 'io', inject the fault at the first call at this disk site. A site is a kind of "
         "call on a kind of file, after another such call. squall numbers the sites as they first "
         "occur. A disk fault starts within that call, and without 'path' it affects only that "
         "kind of file",
     .example = "17"},
    {.name = "wrapAt",
     .type = SCHEMA_DURATION,
     .min = 1,
     .max = 365 * DAY,
     .description =
         "Time at which 'site' wraps around if it has not been reached. With 'site: 17' and 12 "
         "sites until then, the fault comes at the next call at site 5. Default: never",
     .example = "4s"},
    {.name = "message",
     .type = SCHEMA_TEXT,
     .description = "Inject the fault when a real program sends or receives a request whose kind "
                    "matches this pattern, or its reply. A kind is a verb and its object, such as "
                    "'POST /orders', 'INSERT orders', 'COMMIT' or 'LPUSH jobs'. Encrypted and "
                    "unknown protocols have the kind 'data'. Only TCP traffic with other nodes and "
                    "with loads counts. The action reset ends only that connection",
     .example = "'INSERT*'"},
    {.name = "step",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_CHOICE,
     .choices = "before-send|after-send|before-receive|after-receive|in-use",
     .description =
         "Moments at which 'message' triggers the fault. A reset before a send or a "
         "receive loses that message. The word 'in-use' means the moments from a "
         "request's send until its response is read. Half of its resets before a receive "
         "deliver a part of the message. Default: all",
     .example = "before-receive"},
    {.name = "peer",
     .type = SCHEMA_TEXT,
     .description =
         "Group at the other end of the connection, for 'message'. Default: any group or load",
     .example = "db"},
    {.name = "meanWait",
     .type = SCHEMA_DURATION,
     .min = 1000,
     .max = 365 * DAY,
     .description = "With 'message', squall picks a random step about once in this time, and picks "
                    "rare steps as often as frequent ones. It prefers programs that call another "
                    "group. With 'io', it likewise picks evenly among kinds of file and call. A "
                    "disk fault then starts within that call, and without 'path' it affects only "
                    "that kind of file. By default, every matching step or I/O counts",
     .example = "500ms"},
    {.name = "outlastExpiry",
     .type = SCHEMA_BOOLEAN,
     .description =
         "With 'message', a node whose Redis or SQL calls have set an expiry time of up to "
         "2 minutes triggers the fault in its other calls. The fault lasts longer by the longest "
         "such time that "
         "passes before the end of 'between'. Meanwhile, no step triggers a fault",
     .example = "true"},
    {.name = "furtherIo",
     .type = SCHEMA_COUNT,
     .max = 1000000,
     .description = "Maximum number of further I/O operations between the event and the injection. "
                    "Each injection waits for a random number of them, from 0 to this maximum, on "
                    "the node of the event. Default: 0",
     .example = "10"},
    {.name = "ignoreFor",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_DURATION,
     .object = &law_object,
     .max = 365 * DAY,
     .description = "Time for which the fault ignores events, at first and after each injection. "
                    "Give a fixed duration or a probability distribution. Default: 0s",
     .example = "{mean: 300ms}"},
    {.name = "count",
     .type = SCHEMA_COUNT,
     .initial = "1",
     .min = 1,
     .max = INT64_MAX - 1,
     .description = "Number of times that the event must occur before the fault is injected. "
                    "Events are counted across all nodes, or per node with 'mode: each'",
     .example = "3"},
    {.name = "after",
     .type = SCHEMA_DURATION,
     .initial = "0s",
     .max = 365 * DAY,
     .description = "Delay between the triggering event and the injection of the fault",
     .example = "50ms"},
    {.name = "again",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description =
         "Repeat the fault. After an injection ends, the event count restarts from zero and the "
         "fault waits for the event again",
     .example = "true"},
    {.name = "selector",
     .form = SCHEMA_OBJECT,
     .object = &selector_object,
     .description = "Nodes whose events are counted. Default: all nodes, or with 'message' the "
                    "nodes that the fault selects",
     .example = "{node: n1}"},
};
const struct schema_object event_object = OBJECT("when", event_keys);

/* ------------------------------------------------------------------------------- selectors */

/* Checks that a selected node can have the role. */
static void check_role(struct build *build, struct view view, const char *key,
                       const struct spec_selector *selector)
{
    const struct run_spec *spec = build->spec;
    const char *name = NULL;
    for (uint32_t i = 0; i < spec->group_count && selector->role != SQ_ROLE_NONE; i++) {
        const struct spec_group *group = &spec->groups[i];
        if (!build_is_selected(selector, group)) {
            continue;
        }
        const uint32_t roles = group->model != NULL ? group->model->roles : 0;
        if (roles == 0 || (roles & (1u << selector->role)) != 0) {
            return;
        }
        name = group->model->name;
    }
    if (name != NULL) {
        build_report(build, view, key, diag_demand, MISTAKE_UNSUPPORTED_BY_MODEL,
                     "nodes of the model '%s' never have the role %s", name, view_text(view, key));
    }
}

/* Reads `as` or `except`, which names another fault or the event. The faults of the mix, which are
 * read last, refer to each other. */
static const char *read_reference(struct build *build, struct view fault, const char *key,
                                  struct view view)
{
    const char *other = view_text(view, key);
    if (other == NULL) {
        return NULL;
    }
    const bool is_event = strcmp(other, SPEC_AS_EVENT) == 0;
    bool is_known = is_event || build->spec->mix != NULL;
    for (uint32_t i = 0; i < view_count(build->root, "faults") && !is_known; i++) {
        const char *name = view_text(view_item(build->root, "faults", i), "name");
        is_known = strcmp(name, other) == 0 && strcmp(name, view_text(fault, "name")) != 0;
    }
    if (is_event && !view_has(fault, "when")) {
        build_complain(
            build, view, key, MISTAKE_MISSING_PREREQUISITE,
            "'%s: event' means the node that triggered 'when', but this fault has no 'when'", key);
    } else if (!is_known) {
        build_complain(build, view, key, MISTAKE_UNKNOWN_FAULT, "no other fault has the name '%s'",
                       other);
    }
    return other;
}

void build_victims(struct build *build, struct view fault, struct view view,
                   struct spec_selector *selector)
{
    build_selector(build, view, selector);
    if (!view_has(view, "node") && !view_has(view, "group") && !view_has(view, "zone") &&
        !view_has(view, "region") && !view_has(view, "as")) {
        spec_spare_clients(build->spec, &selector->nodes);
    }
    check_role(build, view, "role", selector);
    selector->as = read_reference(build, fault, "as", view);
    selector->except = read_reference(build, fault, "except", view);
}

/* ---------------------------------------------------------------------------------------- when */

/* Checks that nodes report the probe. squall derives other probes only after the run. */
static void check_probe(struct build *build, struct view view, const char *name)
{
    const struct sq_name *own = build->catalog->shown;
    const bool is_health =
        strcmp(name, "process.healthy") == 0 || strcmp(name, "process.unhealthy") == 0;
    for (uint32_t i = 0; !is_health && own != NULL && own[i].name != NULL; i++) {
        if (own[i].kind == SQ_NAME_PROBE && strcmp(own[i].name, name) == 0) {
            build_complain(build, view, "probe", MISTAKE_INVALID_TRIGGER,
                           "'%s' is observed by squall, not by a node: a fault can wait only for a "
                           "model's probe or for an 'event'",
                           name);
            return;
        }
    }
    build_check_shown(build, view_node(view, "probe"), SQ_NAME_PROBE, name);
}

static void read_calls(struct build *build, struct view view, struct spec_event *event)
{
    if (view_has(view, "calls") && event->kind != SPEC_EVENT_IO) {
        build_complain(build, view, "calls", MISTAKE_MISSING_PREREQUISITE,
                       "'calls' requires 'io': write for example 'io: \"*\"'");
        return;
    }
    for (uint32_t i = 0; i < view_count(view, "calls"); i++) {
        event->what |= 1u << view_item_number(view, "calls", i);
    }
}

static void read_site(struct build *build, struct view view, struct spec_event *event)
{
    static const char *const others[] = {"meanWait", "again", "count"};
    if (!view_has(view, "site")) {
        if (view_has(view, "wrapAt")) {
            build_complain(build, view, "wrapAt", MISTAKE_MISSING_PREREQUISITE,
                           "'wrapAt' requires 'site'");
        }
        return;
    }
    if (event->kind != SPEC_EVENT_IO) {
        build_complain(build, view, "site", MISTAKE_MISSING_PREREQUISITE,
                       "'site' requires 'io': write for example 'io: \"*\"'");
    }
    const bool is_set[] = {event->mean_wait_ns > 0, event->is_repeated, event->count > 1};
    for (uint32_t i = 0; i < ARRAY_COUNT(others); i++) {
        if (is_set[i]) {
            build_complain(build, view, others[i], MISTAKE_CONFLICTING_KEYS,
                           "write '%s' or 'site', not both", others[i]);
        }
    }
    event->is_distinct = true;
    event->count = (uint64_t)view_number(view, "site", 1);
    event->wrap_ns = view_number(view, "wrapAt", 0);
}

void build_event(struct build *build, struct view fault, struct spec_event *event)
{
    static const char *const words[] = {"event", "probe", "fsync", "io", "message"};
    static const enum spec_event_kind kinds[] = {
        SPEC_EVENT_ROLE, SPEC_EVENT_PROBE, SPEC_EVENT_FSYNC, SPEC_EVENT_IO, SPEC_EVENT_MESSAGE};
    struct view view = view_at(fault, "when");
    uint32_t count = 0;
    *event = (struct spec_event){
        .count = (uint64_t)view_number(view, "count", 1),
        .further_io_max = (uint32_t)view_number(view, "furtherIo", 0),
        .after_ns = view_number(view, "after", 0),
        .mean_wait_ns = view_number(view, "meanWait", 0),
        .is_repeated = view_number(view, "again", 0) == 1,
    };
    build_victims(build, fault, view_at(view, "selector"), &event->selector);
    build_law(build, view, "ignoreFor", 0, &event->ignore_for);
    for (uint32_t i = 0; i < ARRAY_COUNT(words); i++) {
        if (view_has(view, words[i])) {
            event->kind = kinds[i];
            event->name = view_text(view, words[i]);
            count++;
        }
    }
    if (count != 1) {
        build_complain(build, view, NULL, MISTAKE_MISSING_KEY,
                       "'when' needs exactly one condition: write 'event: leader', 'probe: NAME' "
                       "or 'fsync: \"log*\"'");
        return;
    }
    if (event->kind == SPEC_EVENT_PROBE) {
        check_probe(build, view, event->name);
    } else if (event->kind == SPEC_EVENT_ROLE) {
        const int64_t row = view_number(view, "event", 0);
        ASSERT(row < (int64_t)ARRAY_COUNT(event_rows));
        event->kind = event_rows[row].kind;
        event->what = event_rows[row].what;
    }
    read_calls(build, view, event);
    read_site(build, view, event);
    if (event->kind == SPEC_EVENT_ACKNOWLEDGED && !view_has(view, "selector")) {
        event->selector.nodes = node_set_range(0, build->spec->node_count); /* clients too */
    }
    if (event->kind == SPEC_EVENT_ROLE) {
        const struct spec_selector role = {.nodes = event->selector.nodes,
                                           .role = (enum sq_role)event->what};
        check_role(build, view, "event", &role);
    }
}

void build_crash(struct build *build, struct view view, struct spec_fault *fault)
{
    static const char *const others[] = {"at", "every", "when", "swarm", "unsynced"};
    const char *word = view_text(view, "crashAt");
    const bool is_every_site = strcmp(word, "every-site") == 0;
    const bool is_numbered = is_every_site || strcmp(word, "every-step") == 0;
    fault->is_every_io = !is_numbered;
    fault->is_every_state = strcmp(word, "every-state") == 0;
    fault->survival = fault->is_every_state ? SPEC_SURVIVAL_CHOSEN : fault->survival;
    build->spec->has_one_history |= fault->is_every_state || is_numbered;
    for (uint32_t i = 0; i < ARRAY_COUNT(others); i++) {
        if (view_has(view, others[i]) && !(is_numbered && strcmp(others[i], "unsynced") == 0)) {
            build_complain(build, view, others[i], MISTAKE_CONFLICTING_KEYS,
                           "write '%s' or 'crashAt', not both", others[i]);
        }
    }
    if (fault->is_every_io && fault->action != SPEC_ACTION_POWER_LOSS && view_has(view, "action")) {
        build_complain(build, view, "crashAt", MISTAKE_INAPPLICABLE_KEY,
                       "'crashAt' cannot be '%s' for the action '%s': write 'action: power-loss'",
                       word, view_text(view, "action"));
    }
    if (is_every_site && fault->action != SPEC_ACTION_POWER_LOSS &&
        fault->action != SPEC_ACTION_KILL && view_has(view, "action")) {
        build_complain(build, view, "crashAt", MISTAKE_INAPPLICABLE_KEY,
                       "'crashAt: every-site' needs the action 'kill' or 'power-loss'");
    }
    if (build->spec->has_one_history && build->spec->filesystem_count > 1) {
        build_complain(build, view, "crashAt", MISTAKE_CONFLICTING_KEYS,
                       "with '%s', all seeds share one file system: replace "
                       "'disk.varyFilesystem' with a sweep of 'disk.default.filesystem'",
                       word);
    }
    const bool is_at_messages = is_numbered && !is_every_site;
    fault->when = (struct spec_event){.kind = is_at_messages ? SPEC_EVENT_MESSAGE : SPEC_EVENT_IO,
                                      .name = "*",
                                      .count = 1,
                                      .selector = fault->selector,
                                      .is_distinct = is_numbered,
                                      .is_numbered = is_numbered};
    if (is_every_site && !view_has(view, "unsynced")) { /* all seeds would draw the same */
        fault->survival = SPEC_SURVIVAL_NOTHING;
    }
    if (is_every_site && fault->mode == SPEC_MODE_ONE && fault->selector.as == NULL) {
        fault->selector.as = SPEC_AS_EVENT; /* the node that is at the site */
    }
}
