/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns the diagnosed cause of a failure into a sentence for the user. A cause has a type (its
 * form) and fields such as the service and the port. The form selects a sentence pattern, which the
 * fields fill in. The run's result stores both the sentence and the identifying fields, so that
 * later code can compare causes without parsing text.
 *
 * Example: FORM_REFUSES with the service "db", the port 5432 and the peer "api" gives "db:5432 does
 * not accept the connections of api". */
#include "analysis/recovery/failure_cause.h"

#include "sim/base/secrets.h"
#include "sim/base/units.h"
#include "sim/spec/cause_note.h"
#include "sim/spec/cluster.h"
#include "sim/spec/operation_kind.h"
#include "sim/spec/part.h"

#include <inttypes.h>
#include <stdio.h>

/* Results store `kind` and `name`, so only `reason` may be reworded. */
static const struct {
    const char *kind;
    const char *name;
    const char *reason; /* why a stop loses writes */
} forms[FORM_COUNT] = {
    [FORM_EXITED] = {"stopped", "exited", NULL},
    [FORM_BROKEN] = {"stopped", "broken", NULL},
    [FORM_DOWN] = {"stopped", "down", NULL},
    [FORM_FAILS_ITSELF] = {"own-errors", "fails-itself", NULL},
    [FORM_SLOW_ITSELF] = {"own-errors", "slow-itself", NULL},
    [FORM_NO_CALLS] = {"missing-calls", "no-calls", NULL},
    [FORM_NO_REPLY] = {"unanswered-calls", "no-reply", NULL},
    [FORM_IS_REJECTED] = {"failed-calls", "is-rejected", NULL},
    [FORM_ANSWERS_ERRORS] = {"failed-calls", "answers-errors", NULL},
    [FORM_REFUSES] = {"failed-connections", "refuses", NULL},
    [FORM_CALLS_ENDED] = {"missing-calls", "calls-ended", NULL},
    [FORM_CALLS_DECREASED] = {"missing-calls", "calls-decreased", NULL},
    [FORM_REQUESTS_FAIL] = {"own-errors", "requests-fail", NULL},
    [FORM_REQUESTS_SLOW] = {"own-errors", "requests-slow", NULL},
    [FORM_POWER_LOSS] = {NOTE_CAUSE_LOSS, "power-loss",
                         "a power loss drops what it has not synced to its disk"},
    [FORM_FINAL_RESTART] = {NOTE_CAUSE_LOSS, "final-restart",
                            "they did not outlast its graceful restart before the final reads"},
    [FORM_RESTART] = {NOTE_CAUSE_LOSS, "restart", "they did not outlast its restart"},
    [FORM_NEW_POD] = {NOTE_CAUSE_LOSS, "new-pod",
                      "a new pod has only the data of its persistent volumes"},
    [FORM_NEW_CONTAINER] = {NOTE_CAUSE_LOSS, "new-container",
                            "a new container has only the data of its volumes"},
    [FORM_KILL] = {NOTE_CAUSE_LOSS, "kill", "a kill drops what it has only in memory"},
    [FORM_NEVER_STORED] = {NOTE_CAUSE_LOSS, "never-stored", NULL},
    [FORM_STORM] = {NOTE_STORM_WORD, "storm", NULL},
    [FORM_LOOP] = {NOTE_CAUSE_LOOP, "loop", NULL},
};

/* -------------------------------------------------------------------------------- the sentence */

static void say_no_calls(const char *service, const struct failure_cause *cause, struct text *text)
{
    text_printf(text, "%s gets requests, but has not ", service);
    if (cause->call->level > CALL_LEVEL_HOP) {
        text_add(text, "sent ");
        recovery_name_kind(cause->call, text);
        text_add(text, " to ");
    } else {
        text_add(text, "called ");
    }
    text_printf(text, "%s since %" PRId64 "s", cause->peer, cause->time_ns / NS_PER_S);
}

static void say_errors(const char *service, const struct failure_cause *cause, struct text *text)
{
    const bool is_caller = cause->form == FORM_IS_REJECTED;
    text_printf(text, is_caller ? "%s keeps sending " : "%s answers ", service);
    recovery_name_kind(cause->call, text);
    text_printf(text, is_caller ? " that %s rejects with %s" : " from %s with %s", cause->peer,
                cause->error[0] != '\0' ? cause->error : "errors");
}

static void say_loss(const struct spec_group *group, const struct failure_cause *cause,
                     struct text *text)
{
    const int64_t duration_ms = cause->duration_ns / NS_PER_MS;
    text_printf(text, "%s lost ", group->name);
    if (cause->loss == LOST_LATEST_WRITES) {
        text_printf(text, "the writes of the last %" PRId64 ".%" PRId64 "s", duration_ms / 1000,
                    duration_ms % 1000 / 100);
    } else {
        text_add(text,
                 cause->loss == LOST_ALL_WRITES ? "all earlier writes" : "acknowledged writes");
    }
    text_printf(text, " at %" PRId64 "s: %s%s", cause->time_ns / NS_PER_S,
                forms[cause->form].reason,
                group->count - group->spare_count > 1 ? ", and no replica restored them" : "");
}

static void say(const struct run_spec *spec, const struct failure_cause *cause, struct text *text)
{
    const char *service = spec->groups[cause->group].name;
    switch (cause->form) {
    case FORM_EXITED:
        break;
    case FORM_BROKEN:
        text_add(text, cause->error);
        break;
    case FORM_DOWN:
        text_printf(text, "at the end of the run, %s was down", service);
        break;
    case FORM_FAILS_ITSELF:
    case FORM_SLOW_ITSELF:
        text_printf(text,
                    "requests %s in %s, although it still calls %s and gets replies without errors",
                    cause->form == FORM_SLOW_ITSELF ? "are slow" : "fail", service, cause->peer);
        break;
    case FORM_NO_CALLS:
        say_no_calls(service, cause, text);
        break;
    case FORM_NO_REPLY:
        text_printf(text, "%s gets no reply to its calls to %s, although %s is running", service,
                    cause->peer, cause->peer);
        break;
    case FORM_IS_REJECTED:
    case FORM_ANSWERS_ERRORS:
        say_errors(service, cause, text);
        break;
    case FORM_REFUSES:
        text_printf(text, "%s:%" PRIu32 " does not accept the connections of %s", service,
                    cause->port, cause->peer);
        break;
    case FORM_CALLS_ENDED:
    case FORM_CALLS_DECREASED:
    case FORM_REQUESTS_FAIL:
    case FORM_REQUESTS_SLOW:
        recovery_explain(spec, cause->finding, text);
        break;
    case FORM_POWER_LOSS:
    case FORM_FINAL_RESTART:
    case FORM_RESTART:
    case FORM_NEW_POD:
    case FORM_NEW_CONTAINER:
    case FORM_KILL:
        say_loss(&spec->groups[cause->group], cause, text);
        break;
    case FORM_NEVER_STORED:
        text_printf(text,
                    "%s acknowledged writes from %" PRId64 "s to %" PRId64
                    "s although its calls to %s were failing, and did not store them later",
                    service, cause->time_ns / NS_PER_S,
                    (cause->time_ns + cause->duration_ns) / NS_PER_S, cause->peer);
        break;
    case FORM_STORM:
        text_printf(text,
                    "%s made %" PRId64 " failed attempts to connect to %s:%" PRIu32 ", %" PRId64
                    " per second",
                    service, cause->attempts, cause->peer, cause->port,
                    cause->attempts * NS_PER_S / cause->duration_ns);
        break;
    case FORM_LOOP:
        text_add(text, cause->loop);
        break;
    case FORM_COUNT:
        UNREACHABLE();
    }
}

/* ---------------------------------------------------------------------------------- the fields */

/* The kind of call between programs, or the kind of request of a load. */
static void name_call(const struct run_spec *spec, const struct failure_cause *cause,
                      struct text *text)
{
    const struct recovery_finding *finding = cause->finding;
    if (cause->call != NULL) {
        recovery_mask_kind(cause->call->name, text);
    } else if (finding != NULL && finding->filter.label == FLOW_KIND) {
        const struct spec_load *load = &spec->loads[finding->flow->caller];
        char request[PART_NAME_SIZE];
        if (load->requests != NULL) {
            part_request_name(load, finding->filter.value, request);
        }
        text_add(text,
                 load->requests != NULL ? request : operation_kind_name(finding->filter.value));
    }
}

/* Empty fields are stored too. An estimate joins the notes of its episodes, and a later cause must
 * not fill the gaps of the first one. */
static void add_fields(const struct run_spec *spec, const struct failure_cause *cause,
                       const struct result_note *owner, struct run_result *result)
{
    char port[UNITS_BYTES] = "";
    char time[UNITS_BYTES] = "";
    if (cause->port > 0) {
        (void)snprintf(port, sizeof(port), "%" PRIu32, cause->port);
    }
    if (cause->time_ns >= 0) {
        (void)snprintf(time, sizeof(time), "%" PRId64, cause->time_ns);
    }
    struct text call;
    text_init(&call);
    name_call(spec, cause, &call);
    const struct {
        const char *name;
        const char *value;
    } fields[] = {{"form", forms[cause->form].name},
                  {"peer", cause->peer},
                  {"port", port},
                  {"call", text_of(&call)},
                  {"error", secrets_mask(cause->error)},
                  {"extent", cause->loss == LOST_ALL_WRITES ? "all" : NULL},
                  {"time_ns", time}};
    for (uint32_t i = 0; i < ARRAY_COUNT(fields); i++) {
        struct result_note note = {.kind = NOTE_FIELD, .count = 1};
        result_copy_text(note.node, sizeof(note.node), owner->node);
        (void)snprintf(note.subject, sizeof(note.subject), "%.100s %s", owner->subject,
                       fields[i].name);
        result_copy_text(note.text, sizeof(note.text), fields[i].value);
        result_add_note(result, &note);
    }
    text_release(&call);
}

void failure_cause_add(const struct run_spec *spec, const struct failure_cause *cause,
                       struct run_result *result)
{
    ASSERT(cause->form < FORM_COUNT && cause->group < spec->group_count);
    const struct spec_group *group = &spec->groups[cause->group];
    struct result_note note = {.kind = NOTE_CAUSE, .count = 1};
    result_copy_text(note.node, sizeof(note.node),
                     cause->node != SQ_NODE_NONE ? spec_part_of(group, cause->node)->name
                                                 : group->name);
    result_copy_text(note.subject, sizeof(note.subject), forms[cause->form].kind);
    if (cause->form == FORM_STORM) { /* a service can have one for each hop */
        note.kind = NOTE_STORM;
        note.count = (uint64_t)cause->attempts;
        (void)snprintf(note.subject, sizeof(note.subject), "%s:%" PRIu32, cause->peer, cause->port);
    }
    struct text sentence;
    text_init(&sentence);
    say(spec, cause, &sentence);
    result_copy_text(note.text, sizeof(note.text), secrets_mask(text_of(&sentence)));
    text_release(&sentence);
    result_add_note(result, &note);
    add_fields(spec, cause, &note, result);
}

void failure_cause_remove(struct run_result *result)
{
    struct result_note *notes = result->notes.items;
    uint32_t kept = 0;
    bool is_of_cause = false; /* fields follow their note */
    for (uint32_t i = 0; i < result->notes.count; i++) {
        is_of_cause = notes[i].kind == NOTE_FIELD
                          ? is_of_cause
                          : notes[i].kind == NOTE_CAUSE || notes[i].kind == NOTE_OUTPUT;
        if (!is_of_cause) {
            notes[kept++] = notes[i];
        }
    }
    result->notes.count = kept;
}
