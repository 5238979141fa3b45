/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The protocol etcd: turns client requests into calls, maps etcd's errors to statuses, and finds
 * the leader. Any member accepts any request. etcd.h describes the encoding. */
#include "sim/process/protocol/etcd.h"

#include "sim/process/host/net/tls.h"
#include "sim/host/program/first_reply.h"
#include "sim/process/deploy/roles.h"
#include "sim/spec/check_kind.h"

#include <stdio.h>

#define DEFAULT_PORT 2379
#define STATUS_PATH  "/v3/maintenance/status"
#define STATUS_NS    500000000 /* between two requests for the member's status */
#define TIMER_STATUS 1

/* gRPC status codes of errors that are expected during faults. */
#define CODE_CANCELED    1
#define CODE_DEADLINE    4
#define CODE_UNAVAILABLE 14

/* -------------------------------------------------------------------------------------- errors */

/* After any other error, a write may have taken effect. This includes "database space exceeded",
 * which etcd may return for a write that it has applied. */
static const struct {
    const char *text;
    enum sq_status status;
    enum etcd_error error;
} known_errors[] = {
    {"required revision has been compacted", SQ_E_PRECONDITION, ETCD_ERROR_OTHER},
    {"required revision is a future revision", SQ_E_ABORT, ETCD_ERROR_OTHER},
    {"requested lease not found", SQ_E_PRECONDITION, ETCD_ERROR_OTHER},
    {"lease already exists", SQ_E_KEY_EXISTS, ETCD_ERROR_OTHER},
    {"too many requests", SQ_E_OVERLOADED, ETCD_ERROR_OTHER},
    {"raft proposal dropped", SQ_E_CRASH, ETCD_ERROR_OTHER},
    {"context deadline exceeded", SQ_E_CRASH, ETCD_ERROR_OTHER},
    {"context canceled", SQ_E_CRASH, ETCD_ERROR_OTHER},
    {"not supported for learner", SQ_E_NOT_LEADER, ETCD_ERROR_OTHER},
    {"user name is empty", SQ_E_ABORT, ETCD_ERROR_NO_TOKEN},
    {"invalid auth token", SQ_E_ABORT, ETCD_ERROR_NO_TOKEN},
    {"revision of auth store is old", SQ_E_ABORT, ETCD_ERROR_NO_TOKEN},
    {"revision in header is old", SQ_E_ABORT, ETCD_ERROR_NO_TOKEN},
    {"etcdserver: permission denied", SQ_E_ABORT, ETCD_ERROR_DENIED},
    {"authentication failed", SQ_E_ABORT, ETCD_ERROR_DENIED},
    {"authentication is not enabled", SQ_E_ABORT, ETCD_ERROR_NO_AUTHENTICATION},
};

/* `error` has the members `message` and `code` or, in a stream of etcd 3.4, `grpc_code`. */
static enum sq_status status_of(struct etcd *etcd, const char *error)
{
    struct sq_env *env = etcd->env;
    const char *message = json_find(error, "message");
    const uint64_t code =
        etcd_read_number(etcd, error, "code") | etcd_read_number(etcd, error, "grpc_code");
    etcd_expect(etcd, message != NULL && code != 0, "the error has no gRPC code and message");
    if (message == NULL || etcd->problem != NULL) {
        return SQ_E_CRASH;
    }
    const size_t length = json_length(message);
    for (size_t i = 0; i < sizeof(known_errors) / sizeof(known_errors[0]); i++) {
        if (memmem(message, length, known_errors[i].text, strlen(known_errors[i].text)) != NULL) {
            etcd->error = known_errors[i].error;
            if (etcd->error == ETCD_ERROR_DENIED ||
                (etcd->error == ETCD_ERROR_NO_TOKEN && !etcd_login_is_configured(etcd))) {
                etcd_login_note_rejection(etcd, message);
            }
            return known_errors[i].status;
        }
    }
    char text[256];
    snprintf(text, sizeof(text), "the server replied %.*s", (int)(length < 200 ? length : 200),
             message);
    env->trace->log(env, "%s", text);
    if (code != CODE_CANCELED && code != CODE_DEADLINE && code != CODE_UNAVAILABLE) {
        char subject[40];
        snprintf(subject, sizeof(subject), "gRPC code %" PRIu64, code);
        env->trace->note(env, SQ_NOTE_SERVER_ERROR, subject, text);
    }
    return SQ_E_CRASH;
}

/* A stream wraps each message in `result` or `error`. */
const char *etcd_result_of(struct etcd *etcd, const struct http_call *call, const char *text,
                           enum sq_status *status)
{
    const char *error = json_find(text, "error");
    const char *result = json_find(text, "result");
    SHM_ASSERT(text != NULL);
    etcd->problem = NULL;
    etcd->error = ETCD_ERROR_OTHER;
    if (error != NULL || call->status != 200) {
        *status = status_of(etcd, error != NULL && *error == '{' ? error : text);
        return NULL;
    }
    *status = SQ_OK;
    return result != NULL ? result : text;
}

/* Why the response is not from the gateway, or NULL. */
static const char *sign_of(const struct http_call *call, const char *text)
{
    return http_demands_tls(call, text) ? FIRST_REPLY_NEEDS_TLS
           : call->status == 404 ? "has no JSON gateway, which needs `enable-grpc-gateway: true`"
                                 : NULL;
}

bool etcd_check(struct etcd *etcd, const struct http_call *call, const char *path, const char *text)
{
    if (etcd->problem == NULL) {
        first_reply_on_valid(etcd->env);
        etcd->env->trace->always(etcd->env, true, SPEC_REPLIES_CHECK, NULL);
        return true;
    }
    char problem[192];
    snprintf(problem, sizeof(problem), "in the response to POST %s, %s", path, etcd->problem);
    if (text[0] == '{') {
        http_report(etcd->process, problem, text, strlen(text));
    } else {
        http_report_foreign(etcd->process, problem, (struct sq_buffer){text, strlen(text)},
                            sign_of(call, text));
    }
    return false;
}

/* ------------------------------------------------------------------------------------- replies */

void etcd_add_results(struct etcd *etcd, const void *words, size_t count)
{
    SHM_ASSERT(etcd->results.size % sizeof(uint64_t) == 0 && (words != NULL || count == 0));
    const uint64_t head = count;
    if (etcd->results.size == 0) {
        http_buffer_extend(etcd->env, &etcd->results, sizeof(struct sq_kv_reply));
    }
    http_buffer_add(etcd->env, &etcd->results, &head, sizeof(head));
    http_buffer_add(etcd->env, &etcd->results, words, count * sizeof(uint64_t));
}

void etcd_reply(struct etcd *etcd, struct sq_reply_to reply_to, enum sq_status status)
{
    const size_t size = status == SQ_OK ? etcd->results.size : 0;
    if (status == SQ_OK) {
        SHM_ASSERT(size > sizeof(struct sq_kv_reply));
        const struct sq_kv_reply head = {size / sizeof(uint64_t) - 1};
        memcpy(etcd->results.data, &head, sizeof(head));
    }
    etcd->results.size = 0;
    etcd->env->call->reply(etcd->env, reply_to, status, SQ_NODE_NONE, etcd->results.data, size);
}

/* The reply to a plain request is only the result of its step, or 0. */
static void reply_plain(const struct etcd_call *call)
{
    SHM_ASSERT(call->is_plain && call->step_count == 1);
    struct etcd *etcd = call->etcd;
    uint64_t words[3] = {0};
    SHM_ASSERT(etcd->results.size <= sizeof(words));
    memcpy(words, etcd->results.data, etcd->results.size);
    etcd->results.size = 0;
    etcd->env->call->reply(etcd->env, call->reply_to, SQ_OK, SQ_NODE_NONE, &words[2],
                           sizeof(struct sq_kv_reply));
}

static void free_call(struct etcd_call *call)
{
    struct sq_env *env = call->etcd->env;
    env->mem->free(env, call->body.data);
    env->mem->free(env, call->results.data);
    env->mem->free(env, call);
}

static void finish(struct etcd_call *call, enum sq_status status)
{
    http_cancel(&call->http);
    /* A learner serves only plain reads of its copy. */
    if (status == SQ_E_NOT_LEADER && peer_is_replica_read(call->etcd->env, call->reply_to)) {
        status = SQ_E_NOT_SUPPORTED;
    }
    if (status == SQ_E_PRECONDITION && call->steps[0].kind == SQ_STEP_REVOKE) {
        etcd_add_results(call->etcd, NULL, 0); /* the lease had already ended */
        status = SQ_OK;
    }
    if (status == SQ_OK && call->is_plain) {
        reply_plain(call);
    } else {
        etcd_reply(call->etcd, call->reply_to,
                   status == SQ_E_CRASH && !call->may_change ? SQ_E_UNAVAILABLE : status);
    }
    free_call(call);
}

/* --------------------------------------------------------------------------------------- calls */

static enum sq_status post_body(struct etcd_call *call, const struct http_buffer *body)
{
    struct etcd *etcd = call->etcd;
    call->login_count = etcd->login.count;
    const enum sq_status status =
        etcd_login_is_needed(etcd)
            ? etcd_login_await(call)
            : http_post(etcd->process, &etcd->client, &call->http, call->path, body);
    if (status == SQ_E_OVERLOADED) {
        connection_note_busy(etcd->process, call->reply_to);
    }
    return status;
}

static void on_response(struct http_call *http, enum http_event event, const char *text)
{
    SHM_ASSERT(event != HTTP_EVENT_LINE && http->link == NULL);
    struct etcd_call *call = (struct etcd_call *)http;
    const char *path = call->path;
    enum sq_status status = SQ_E_CRASH;
    if (event == HTTP_EVENT_RESPONSE) {
        const char *result = etcd_result_of(call->etcd, http, text, &status);
        status = result != NULL ? call->on_result(call, result) : status;
        status = etcd_check(call->etcd, http, path, text) ? status : SQ_E_CRASH;
        if (call->etcd->error == ETCD_ERROR_NO_TOKEN && etcd_login_is_configured(call->etcd)) {
            etcd_login_expire(call->etcd, call->login_count);
            status = call->is_repeated ? status : post_body(call, &call->body);
            call->is_repeated = true;
        }
    }
    if (http->link == NULL && http->kept != NULL) {
        idle_pool_return(call->etcd->process, &call->etcd->pool, call->reply_to, http->kept);
    }
    if (status != SQ_OK || (http->link == NULL && !call->is_waiting)) {
        finish(call, status);
    }
}

enum sq_status etcd_post(struct etcd_call *call,
                         enum sq_status (*on_result)(struct etcd_call *, const char *))
{
    SHM_ASSERT(call->path != NULL);
    struct etcd *etcd = call->etcd;
    call->on_result = on_result;
    call->posts++;
    const bool is_lost =
        call->posts == 1 && !idle_pool_take(etcd->process, &etcd->pool, call->reply_to);
    if (etcd_login_is_configured(etcd)) {
        call->body.size = 0;
        http_buffer_add(etcd->env, &call->body, etcd->body.data, etcd->body.size);
    }
    const enum sq_status status = is_lost ? SQ_E_CRASH : post_body(call, &etcd->body);
    etcd->body.size = 0;
    etcd->results.size = 0;
    return status;
}

/* A watch has no call of its own. This one only keeps its request. */
void etcd_continue(struct etcd_call *call, enum sq_status status)
{
    struct sq_env *env = call->etcd->env;
    if (status == SQ_OK && env->clock->monotonic(env) > call->http.deadline) {
        status = SQ_E_UNAVAILABLE;
    }
    if (status == SQ_OK && call->path == NULL) {
        const struct sq_request request = {
            .reply_to = call->reply_to, .data = call->body.data, .size = call->body.size};
        etcd_watch_request(call->etcd, &request, call->step_count);
        free_call(call);
        return;
    }
    status = status == SQ_OK ? post_body(call, &call->body) : status;
    if (status != SQ_OK) {
        finish(call, status);
    }
}

enum sq_status etcd_on_done(struct etcd_call *call, const char *result)
{
    etcd_read_revision(call->etcd, result);
    etcd_add_results(call->etcd, NULL, 0);
    return SQ_OK;
}

static bool is_among(const struct sq_step *steps, uint32_t count, uint32_t first, uint32_t last)
{
    bool is = true;
    for (uint32_t i = 0; i < count; i++) {
        is = is && steps[i].kind >= first && steps[i].kind <= last;
    }
    return is;
}

static enum sq_status start(struct etcd_call *call)
{
    SHM_ASSERT(call->posts == 0 && call->etcd->body.size == 0);
    const struct sq_step *steps = call->steps;
    const uint32_t count = call->step_count;
    if (is_among(steps, count, SQ_STEP_READ, SQ_STEP_ID)) {
        return etcd_kv_start(call);
    }
    if (is_among(steps, count, SQ_STEP_PUT, count == 1 ? SQ_STEP_COMPACT : SQ_STEP_GET)) {
        return etcd_revision_start(call);
    }
    if (count == 1 && is_among(steps, count, SQ_STEP_GRANT, SQ_STEP_SWAP)) {
        return etcd_lease_start(call);
    }
    return SQ_E_NOT_SUPPORTED;
}

static bool is_for_watch(const struct sq_request *request, uint32_t count)
{
    const uint32_t kind = count > 0 ? sq_steps_at(request->data, 0).kind : 0;
    const bool has_progress = count == 2 && sq_steps_at(request->data, 1).kind == SQ_STEP_PROGRESS;
    return kind == SQ_STEP_WATCH || kind == SQ_STEP_POLL ? count == 1 || has_progress
                                                         : kind == SQ_STEP_CANCEL && count == 1;
}

static void etcd_request(struct process *process, const struct sq_request *request)
{
    struct etcd *etcd = process->protocol_state;
    struct sq_env *env = process->env;
    struct sq_kv_request asked = {.kind = 0};
    const uint32_t count = sq_steps_count(request->data, request->size, &asked);
    SHM_ASSERT(etcd->body.size == 0 && count <= SQ_STEPS_MAX);
    const bool is_watch = is_for_watch(request, count);
    if (is_watch && !etcd_login_is_needed(etcd)) {
        etcd_watch_request(etcd, request, count);
        return;
    }
    if (count == 0 && !sq_kv_decode(request->data, request->size, &asked)) {
        etcd_reply(etcd, request->reply_to, SQ_E_NOT_SUPPORTED);
        return;
    }
    const uint32_t step_count = count > 0 ? count : 1;
    struct etcd_call *call =
        env->mem->alloc(env, sizeof(*call) + step_count * sizeof(struct sq_step));
    *call = (struct etcd_call){.http = {.on_event = on_response, .deadline = request->deadline},
                               .etcd = etcd,
                               .reply_to = request->reply_to,
                               .is_plain = count == 0,
                               .padding = count == 0 ? asked.padding : 0,
                               .step_count = step_count};
    call->steps[0] = (struct sq_step){
        .kind = asked.kind == SQ_KV_READ ? SQ_STEP_READ : SQ_STEP_WRITE,
        .key = asked.key,
        .value = asked.value,
    };
    for (uint32_t i = 0; i < count; i++) {
        call->steps[i] = sq_steps_at(request->data, i);
    }
    if (is_watch) {
        http_buffer_add(env, &call->body, request->data, request->size);
    }
    const enum sq_status status = is_watch ? etcd_login_await(call) : start(call);
    if (status != SQ_OK) {
        finish(call, status);
    }
}

/* -------------------------------------------------------------------------------------- leader */

/* The log shows a change immediately and costs nothing. */
static void etcd_read_log(struct process *process, const char *line)
{
    static const char *const changes[] = {" became leader at term ", " became follower at term ",
                                          " became candidate at term "};
    struct etcd *etcd = process->protocol_state;
    for (size_t i = 0; i < sizeof(changes) / sizeof(changes[0]); i++) {
        if (strstr(line, changes[i]) != NULL) {
            etcd->logs_role = true;
            roles_suggest(process, i == 0 ? SQ_ROLE_LEADER : SQ_ROLE_FOLLOWER);
        }
    }
}

/* Returns the member's status, or NULL. Since etcd 3.5, it needs a token. */
static const char *read_status(struct etcd *etcd, const struct http_call *call, const char *text)
{
    enum sq_status status = SQ_OK;
    const char *result = etcd_result_of(etcd, call, text, &status);
    const uint64_t self = etcd_read_number(etcd, json_find(result, "header"), "member_id");
    const uint64_t leader = etcd_read_number(etcd, result, "leader");
    etcd_expect(etcd, result == NULL || self != 0, "the header has no member_id");
    if (etcd->error == ETCD_ERROR_NO_TOKEN && etcd_login_is_configured(etcd)) {
        etcd_login_expire(etcd, etcd->login.count);
        (void)etcd_login_begin(etcd);
    }
    if (!etcd_check(etcd, call, STATUS_PATH, text) || result == NULL) {
        return NULL;
    }
    if (!etcd->logs_role) {
        roles_suggest(etcd->process, leader == self ? SQ_ROLE_LEADER : SQ_ROLE_FOLLOWER);
    }
    return result;
}

static void on_status(struct http_call *call, enum http_event event, const char *text)
{
    struct etcd *etcd = (struct etcd *)call;
    if (event == HTTP_EVENT_RESPONSE && !etcd->logs_role) {
        (void)read_status(etcd, call, text);
    }
}

static enum sq_status post_status(struct etcd *etcd, struct http_call *call)
{
    SHM_ASSERT(etcd->body.size == 0);
    etcd_write(etcd, "{}");
    const enum sq_status status =
        http_post(etcd->process, &etcd->client, call, STATUS_PATH, &etcd->body);
    etcd->body.size = 0;
    return status;
}

static void on_settings(struct http_call *http, enum http_event event, const char *text)
{
    struct etcd_call *call = (struct etcd_call *)http;
    const char *result = event == HTTP_EVENT_RESPONSE ? read_status(call->etcd, http, text) : NULL;
    const struct peer_settings settings = {.never_leads =
                                               json_is_true(json_find(result, "isLearner"))};
    protocol_reply_settings(call->etcd->process, call->reply_to, result != NULL ? &settings : NULL);
    free_call(call);
}

static void etcd_read_settings(struct process *process, struct sq_reply_to reply_to)
{
    struct etcd_call *call = process->env->mem->alloc(process->env, sizeof(*call));
    *call = (struct etcd_call){.http = {.on_event = on_settings, .deadline = INT64_MAX},
                               .etcd = process->protocol_state,
                               .reply_to = reply_to};
    if (post_status(call->etcd, &call->http) != SQ_OK) {
        on_settings(&call->http, HTTP_EVENT_CLOSED, "");
    }
}

/* Polls a member whose log does not show its role, for example with --log-level=warn. */
static void etcd_timer(struct process *process, uint64_t tag)
{
    struct etcd *etcd = process->protocol_state;
    if (etcd->logs_role) {
        return;
    }
    if (etcd->status_call.link == NULL) {
        (void)post_status(etcd, &etcd->status_call);
    }
    etcd->env->clock->start(etcd->env, STATUS_NS, tag);
    run_until_idle(process);
}

static void etcd_start(struct process *process)
{
    SHM_ASSERT(process->protocol_state == NULL);
    struct sq_env *env = process->env;
    struct etcd *etcd = env->mem->alloc(env, sizeof(*etcd));
    *etcd = (struct etcd){.status_call = {.on_event = on_status}, .process = process, .env = env};
    const int64_t port = program_options(env)->port;
    etcd->client.port = port != 0 ? (uint32_t)port : DEFAULT_PORT;
    etcd->client.uses_tls = tls_options(env)->uses_tls;
    process->protocol_state = etcd;
    env->clock->start(env, STATUS_NS, TIMER_STATUS);
}

static const char *etcd_refuse(const struct spec_program *options)
{
    const bool has_user = spec_find_entry(options->credentials, "user") != NULL;
    return spec_find_entry(options->credentials, "database") != NULL
               ? "credentials: etcd has no databases; remove the key 'database'"
           : options->credentials.count > 0 && !has_user ? "credentials: etcd needs the key 'user'"
                                                         : NULL;
}

/* The option `tell` holds commands of Redis. */
static void etcd_signal(struct process *process, int64_t)
{
    process->env->trace->refuse(process->env);
}

const struct protocol_ops protocol_etcd = {
    .name = "etcd",
    .transport = TRANSPORT_TCP,
    .refuse = etcd_refuse,
    .start = etcd_start,
    .request = etcd_request,
    .read_settings = etcd_read_settings,
    .receive = http_receive,
    .closed = http_closed,
    .expired = http_expired,
    .timer = etcd_timer,
    .signal = etcd_signal,
    .read_log = etcd_read_log,
};
