/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Describes trace records. A record's subject is available only during the run. A record from the
 * flight recorder has only its numbers, which are printed raw. */
#include "sim/worker/trace_format.h"

#include "analysis/outcome/action_nouns.h"
#include "sim/spec/http_session.h"
#include "analysis/history/coordination_write.h"
#include "analysis/history/record.h"
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/fault/reset.h"
#include "sim/host/node.h"
#include "sim/spec/coordination.h"
#include "sim/spec/model.h"
#include "sim/spec/program.h"
#include "sim/spec/status.h"

#include <inttypes.h>
#include <string.h>

#define WORDS_ROOM    256
#define TARGETS_SHOWN 16 /* this many names are written out, ... */
#define TARGETS_FIRST 3  /* ... and this many of a longer list */

const char *trace_who(const struct world *world, uint32_t who)
{
    if (who < world->node_count) {
        return world->nodes[who].env.name;
    }
    if (who == TRACE_NOBODY) {
        return "-";
    }
    const uint32_t load = who - world->node_count;
    return load < world->spec->load_count ? world->spec->loads[load].name : "audit";
}

static const char *status_word(uint32_t status)
{
    return status == SQ_OK ? "ok" : status < SQ_STATUS_COUNT ? status_failure_name(status) : "?";
}

static void add_duration(struct text *out, int64_t ns)
{
    char room[32];
    text_add(out, units_format_duration(ns, room, sizeof(room)));
}

/* ---------------------------------------------------------------------------------- operations */

/* Writes a multi-step operation in the notation of the history checkers. */
static void add_steps(struct text *out, const struct world *world,
                      const struct sq_operation *operation)
{
    struct op_history op_history;
    struct sq_operation first = *operation;
    first.id = 0;
    op_history_init(&op_history);
    record_on_invoke(&op_history, world->spec, &first);
    if (operation->outcome != SQ_OUTCOME_OPEN) {
        record_on_complete(&op_history, &first);
    }
    const struct op_history_operation *made = op_history_at(&op_history, 0);
    for (uint32_t i = 0; i < made->step_count; i++) {
        text_add(out, i > 0 ? ", " : "");
        op_history_print_step(out, &op_history, op_history_step_at(&op_history, made, i));
    }
    op_history_release(&op_history);
}

void trace_add_request(struct text *out, const struct sq_kv_request *request)
{
    if (request->kind == SQ_KV_READ) {
        text_printf(out, "read key %" PRIu64, request->key);
    } else if (request->kind == SQ_KV_UPDATE && request->value == 0) {
        text_printf(out, "delete key %" PRIu64, request->key);
    } else {
        text_printf(out, "update key %" PRIu64 " := %" PRIu64, request->key, request->value);
    }
}

/* Is it an HTTP request that is recorded as a read of an unused key (sim/spec/http.h)? */
static bool is_plain_http(const struct run_spec *spec, const struct sq_operation *operation)
{
    return operation->load < spec->load_count && spec->loads[operation->load].requests != NULL &&
           operation->kind == SQ_KV_READ && operation->key > SPEC_HTTP_UNUSED_KEYS / 2;
}

/* The history does not say which of several such requests it was. */
static void add_plain_http(struct text *out, const struct spec_load *load)
{
    const struct spec_http_request *only = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0; i < load->request_count; i++) {
        if (load->requests[i].operation == SPEC_HTTP_OTHER ||
            (load->session != NULL && load->session->find == &load->requests[i])) {
            only = &load->requests[i];
            count++;
        }
    }
    if (count == 1) {
        text_printf(out, "%s %s", only->method, only->path);
    } else {
        text_add(out, "HTTP request");
    }
}

void trace_add_operation(struct text *out, const struct world *world,
                         const struct sq_operation *operation)
{
    const bool is_http = is_plain_http(world->spec, operation);
    if (spec_is_coordination(operation)) {
        coordination_print(out, operation);
    } else if (is_http) {
        add_plain_http(out, &world->spec->loads[operation->load]);
    } else if (operation->kind == SQ_KV_STEPS) {
        add_steps(out, world, operation);
    } else {
        trace_add_request(out, &(struct sq_kv_request){.kind = operation->kind,
                                                       .key = operation->key,
                                                       .value = operation->argument});
    }
    if (operation->outcome == SQ_OUTCOME_OPEN) {
        return;
    }
    if (operation->outcome == SQ_OUTCOME_INFO && world->end != WORLD_RUNNING &&
        operation->completed == world_now(world)) {
        text_add(out, " -> cut off by the end of the run"); /* see history_close */
    } else if (operation->outcome == SQ_OUTCOME_INFO && operation->status == SQ_E_CRASH) {
        text_add(out, " -> error, outcome unknown"); /* Maelstrom's word suggests a node's crash */
    } else if (operation->outcome != SQ_OUTCOME_OK || operation->kind != SQ_KV_READ || is_http) {
        text_printf(out, " -> %s", status_word(operation->status));
    } else if (operation->result == 0) {
        text_add(out, " -> nothing");
    } else {
        text_printf(out, " -> %" PRIu64, operation->result);
    }
}

/* ------------------------------------------------------------------------------------ messages */

/* squall's HTTP client makes up this status so that the final read of a missing record is repeated
 * (sim/client/finder.h). An error of the server has its HTTP status as the data. */
static bool is_pending_record(const struct world *world, const struct packet *packet)
{
    if (packet->to < world->node_count || packet->slot == 0 || packet->status != SQ_E_UNAVAILABLE ||
        packet->size > 0) {
        return false;
    }
    const struct spec_load *load = &world->spec->loads[packet->to - world->node_count];
    return load->session != NULL && load->session->find != NULL;
}

void trace_add_status(struct text *out, const struct world *world, const struct packet *packet)
{
    text_add(out, is_pending_record(world, packet) ? "record not returned yet"
                                                   : status_word(packet->status));
    if (packet->leader != SQ_NODE_NONE) {
        text_printf(out, ", ask %s", trace_who(world, packet->leader));
    }
    if (packet->is_turned_away) {
        text_add(out, ", its inbox is full");
    }
}

void trace_add_packet(struct text *out, const struct world *world, const struct packet *packet)
{
    char words[WORDS_ROOM];
    struct sq_kv_request request;
    switch ((enum packet_kind)packet->kind) {
    case PACKET_MESSAGE:
        spec_describe(world->nodes[packet->from].group->model, packet->data, packet->size, words,
                      sizeof(words));
        text_add(out, words[0] != '\0' ? words : "message");
        return;
    case PACKET_REQUEST:
        if (acceptor_is_meant(packet)) {
            text_add(out, "connection");
        } else if (sq_kv_decode(packet->data, packet->size, &request)) {
            text_add(out, "request: ");
            trace_add_request(out, &request);
        } else {
            text_add(out, "request");
        }
        return;
    case PACKET_REPLY:
        text_add(out, "response: ");
        trace_add_status(out, world, packet);
        return;
    case PACKET_HANG_UP:
        text_add(out, "hang-up");
        return;
    }
    UNREACHABLE();
}

const char *trace_loss_word(uint64_t why)
{
    static const char *const names[] = {"?",
                                        "lost in the network",
                                        "the send queue is full",
                                        "no process is listening",
                                        "the host is unreachable",
                                        "the inbox is full",
                                        "retransmission abandoned"};
    return why < ARRAY_COUNT(names) ? names[why] : names[0];
}

static void add_message(struct text *out, const struct world *world,
                        const struct trace_record *record, const struct packet *packet)
{
    if (packet == NULL) {
        text_printf(out, "%s %s, %" PRIu32 " bytes", record->kind == TRACE_DELIVER ? "from" : "to",
                    trace_who(world, (uint32_t)(record->word >> 32)), (uint32_t)record->word);
        return;
    }
    if (record->kind == TRACE_DROP) {
        text_printf(out, "%s to %s: ", trace_who(world, packet->from),
                    trace_who(world, packet->to));
        trace_add_packet(out, world, packet);
        text_printf(out, ": %s", trace_loss_word(record->extra));
        return;
    }
    const bool is_arrival = record->kind == TRACE_DELIVER;
    text_printf(out, "%s %s: ", is_arrival ? "from" : "to",
                trace_who(world, is_arrival ? packet->from : packet->to));
    trace_add_packet(out, world, packet);
    text_printf(out, " (%" PRIu32 " bytes)", packet->size);
}

/* ------------------------------------------------------------------------------ node lifecycle */

bool trace_is_reset(const struct world *world, const struct trace_record *record)
{
    return record->word == SQ_LIFE_POWER && world->faults != NULL &&
           fault_is_rebooting(world->faults, record->node);
}

static const char *life_word(const struct world *world, const struct trace_record *record)
{
    const uint64_t what = record->word;
    static const char *const names[] = {"boots",   "is ready",   "pauses",   "resumes",
                                        "crashed", "lost power", "is wiped", "exited"};
    if (what == SQ_LIFE_READY && record->node < world->node_count &&
        spec_runs_programs(world->nodes[record->node].group)) {
        return "has started"; /* its readiness conditions and its health check come later */
    }
    if (trace_is_reset(world, record)) {
        return "was reset by its watchdog";
    }
    return what < ARRAY_COUNT(names) ? names[what] : "?";
}

void trace_add_call(struct text *out, const struct disk_call *call)
{
    static const char *const names[] = {"open", "close",  "read",   "write",    "sync", "truncate",
                                        "size", "remove", "rename", "sync-dir", "link", "allocate"};
    const char *path = call->path != NULL ? call->path : call->name;
    text_add(out, names[call->method]);
    if (path != NULL) {
        text_printf(out, " %s", path);
    }
    if (call->method == DISK_READ || call->method == DISK_WRITE) {
        text_printf(out, ", %zu bytes at offset %" PRIu64, call->size, call->offset);
    } else if (call->method == DISK_RENAME || call->method == DISK_LINK) {
        text_printf(out, " to %s", call->name_to);
    }
    if (call->status != SQ_OK) {
        text_printf(out, " -> %s", status_word(call->status));
    }
}

void trace_add_target(struct text *out, const char *target)
{
    for (const char *side = target; *side != '\0';) {
        const char *bar = strstr(side, " | ");
        const char *end = bar != NULL ? bar : side + strlen(side);
        const char *shown = side; /* the end of the first names */
        uint32_t count = 0;
        for (const char *name = side; name < end; count++) {
            const size_t length = strcspn(name, ", ");
            shown = count < TARGETS_FIRST ? name + length : shown;
            name += length + 1;
        }
        if (count > TARGETS_SHOWN) {
            text_printf(out, "%.*s,... (%u nodes)", (int)(shown - side), side, count);
        } else {
            text_printf(out, "%.*s", (int)(end - side), side);
        }
        text_add(out, bar != NULL ? " | " : "");
        side = bar != NULL ? bar + strlen(" | ") : end;
    }
}

void trace_add_action(struct text *out, const struct sq_fault_event *fault)
{
    /* "kill of n1" is clear, but "reset of n1" would not say what is reset. */
    const bool is_clear =
        strcmp(fault->kind, "NodeChaos") == 0 || strcmp(fault->action, "partition") == 0;
    const char *noun = is_clear ? NULL : action_noun(fault->action);
    text_printf(out, "%s: %s %s ", fault->name, noun != NULL ? noun : fault->action,
                noun != NULL ? "on" : "of");
}

static void add_fault(struct text *out, const struct sq_fault_event *fault)
{
    trace_add_action(out, fault);
    trace_add_target(out, fault->target);
    text_add(out, fault->end == INT64_MAX ? " begins" : " ends");
    if (fault->step != NULL && fault->end == INT64_MAX) {
        text_printf(out, " just %s", fault->step);
    }
}

/* Writes a node's report about itself, with its first data word. */
static void add_seen(struct text *out, const struct trace_record *record, const char *name)
{
    static const char *const forms[] = {
#define SEE_TEXT(code, name) name,
        SQ_SEE_MAP(SEE_TEXT)
#undef SEE_TEXT
    };
    const uint64_t what = record->word >> 48;
    const uint64_t first = record->word & ((UINT64_C(1) << 48) - 1);
    if (what == SQ_SEE_INTEGRITY) {
        text_add(out, first != 0 ? "its data is sound" : "its data is corrupt");
    } else if (what == SQ_SEE_LEADER || what == SQ_SEE_VOTE) {
        text_printf(out, "%s of term %" PRIu64, forms[what], first);
    } else {
        text_printf(out, "%s %s%s%" PRIu64, what < ARRAY_COUNT(forms) ? forms[what] : "?",
                    name != NULL ? name : "", name != NULL ? " " : "", first);
    }
}

static void add_item(struct text *out, const struct world *world, const struct item *item)
{
    switch (item->kind) {
    case ITEM_MESSAGE:
    case ITEM_REQUEST:
    case ITEM_REPLY:
    case ITEM_HANG_UP:
        trace_add_packet(out, world, item->packet);
        return;
    case ITEM_TIMER:
        text_printf(out, "timer %" PRIu64, item->tag);
        return;
    case ITEM_POST:
        text_add(out, "posted call");
        return;
    case ITEM_SIGNAL:
        text_printf(out, "signal %s %" PRId64, item->name, item->value);
        return;
    case ITEM_BROKEN:
        text_printf(out, "connection to %s broken", world->nodes[item->tag].env.name);
        return;
    }
    UNREACHABLE();
}

/* Describes a record whose subject is known. Returns false if the record has only numbers. */
static bool add_subject(struct text *out, const struct world *world,
                        const struct trace_record *record, const void *subject)
{
    switch ((enum trace_kind)record->kind) {
    case TRACE_SEND:
    case TRACE_DELIVER:
    case TRACE_DROP:
        add_message(out, world, record, subject);
        return true;
    case TRACE_INVOKE:
    case TRACE_ATTEMPT:
    case TRACE_COMPLETE:
        trace_add_operation(out, world, subject);
        text_printf(out, " (#%" PRIu64 ")", record->word);
        return true;
    case TRACE_DISK:
        trace_add_call(out, subject);
        return true;
    case TRACE_FAULT:
        add_fault(out, subject);
        return true;
    case TRACE_BEGIN:
    case TRACE_END:
        add_item(out, world, subject);
        return true;
    case TRACE_LOG:
        text_add(out, subject);
        return true;
    default:
        return false;
    }
}

void trace_add_words(struct text *out, const struct world *world, const struct trace_record *record,
                     const void *subject)
{
    if (subject != NULL && add_subject(out, world, record, subject)) {
        return;
    }
    switch ((enum trace_kind)record->kind) {
    case TRACE_SEND:
    case TRACE_DELIVER:
        add_message(out, world, record, NULL);
        return;
    case TRACE_LIFE:
        text_printf(out, "%s (%sboot %" PRIu64 ")", life_word(world, record),
                    record->word == SQ_LIFE_BOOT ? "" : "after ", record->extra);
        return;
    case TRACE_SEEN:
        add_seen(out, record, subject);
        return;
    case TRACE_CPU:
        add_duration(out, (int64_t)record->word);
        text_add(out, " of work");
        return;
    case TRACE_TIMER:
        text_printf(out, "timer %" PRIu64, record->word);
        return;
    case TRACE_WAKE:
    case TRACE_DISK: /* the node has waited for the disk */
        text_printf(out, "fiber %" PRIu64 " resumes", record->word);
        return;
    case TRACE_STUB:
        text_add(out, "timer of a call");
        return;
    case TRACE_LOAD:
        text_printf(out, "%" PRIu64 " requests so far", record->extra);
        return;
    default:
        text_printf(out, "%" PRIu64 " %016" PRIx64, record->word, record->extra);
        return;
    }
}
