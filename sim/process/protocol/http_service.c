/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * `protocol: http`: sends the requests of the loads (sim/spec/http.h) to any HTTP/1.1 server.
 *
 * Each attempt occupies one slot, which has one connection. It takes the most recently used idle
 * connection, or opens a new one. At the caller's timeout it closes the connection, so the server
 * can see that its caller has given up. A full accept queue drops the connection request, which is
 * repeated as in Linux. A slot has a second connection for a redirect to HTTPS. */
#include "sim/base/json.h"
#include "sim/client/session.h"
#include "sim/host/program/first_reply.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/program_values.h"
#include "sim/host/traffic/reached.h"
#include "sim/process/host/net/tcp.h"
#include "sim/process/host/net/tls.h"
#include "sim/process/protocol/http.h"
#include "sim/process/protocol/http_upgrade.h"
#include "sim/process/protocol/http_content.h"
#include "sim/process/protocol/http_errors.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/http.h"

#include <inttypes.h>
#include <stdio.h>

#define NEVER          INT64_MAX
#define SECOND         INT64_C(1000000000)
#define SYN_LINEAR     4  /* net.ipv4.tcp_syn_linear_timeouts */
#define SYN_RETRIES    10 /* with net.ipv4.tcp_syn_retries */
#define SLOT_BITS      24 /* of a timer's tag; the serial number is above them */
#define READ_BYTES_MAX (1U << 24)
#define WAIT_NS        (SECOND / 100) /* between two questions to a busy session */

struct slot {
    struct http_call call; /* first, so that the two pointers convert */
    struct http_client client;
    struct http_client secure;
    struct http_upgrade upgrade; /* of the current exchange */
    struct process *process;
    struct slot *next; /* in a list of free slots */
    uint32_t index;
    uint32_t syn_count; /* connection requests that were dropped */
    uint64_t tag;       /* of the timer; 0: the slot is free */
    int64_t round_trip_ns;
    uint64_t mark; /* of reached_on_request */
    sq_timer timer;
    struct sq_reply_to reply_to;
    struct session *session; /* of the load; NULL: it has none */
    struct session_turn turn;
    struct spec_http_request request; /* of the current exchange */
    struct http_buffer headers;       /* of its response, for the session */
    struct http_content content;
};

struct service {
    struct http_buffer slots; /* struct slot *, by index */
    struct slot *idle;        /* free slots whose connection was open at their release */
    struct slot *closed;      /* the other free slots */
    struct idle_pool pool;
    uint64_t serial;
    uint32_t opened; /* connections so far */
    struct http_buffer message;
    struct http_buffer body;
    struct http_buffer field;
};

static struct service *service_of(const struct process *process)
{
    return process->protocol_state;
}

/* --------------------------------------------------------------------------------------- slots */

static void cancel_timer(struct slot *slot)
{
    if (slot->timer != 0) {
        slot->process->env->clock->cancel(slot->process->env, slot->timer);
        slot->timer = 0;
    }
}

/* A cancelled timer may already be queued, so each timer has a new tag. */
static void set_timer(struct slot *slot, sq_time at)
{
    struct sq_env *env = slot->process->env;
    const sq_time now = env->clock->monotonic(env);
    cancel_timer(slot);
    slot->tag = ++service_of(slot->process)->serial << SLOT_BITS | slot->index;
    if (at != NEVER) {
        slot->timer = env->clock->start(env, at > now ? at - now : 0, slot->tag);
    }
}

static void release(struct slot *slot)
{
    struct service *service = service_of(slot->process);
    struct slot **list = http_is_connected(&slot->client) ? &service->idle : &service->closed;
    SHM_ASSERT(slot->call.link == NULL);
    cancel_timer(slot);
    if (slot->session != NULL) {
        session_yield(slot->session, &slot->turn);
    }
    slot->tag = 0;
    slot->next = *list;
    *list = slot;
}

static struct slot *take_slot(struct process *process)
{
    struct service *service = service_of(process);
    struct sq_env *env = process->env;
    while (service->idle != NULL && !http_is_connected(&service->idle->client)) {
        struct slot *slot = service->idle;
        service->idle = slot->next;
        release(slot);
    }
    struct slot **list = service->idle != NULL ? &service->idle : &service->closed;
    struct slot *slot = *list;
    if (slot != NULL) {
        *list = slot->next;
        return slot;
    }
    const uint32_t port = program_options(env)->port;
    const bool uses_tls = tls_options(env)->uses_tls;
    slot = env->mem->alloc(env, sizeof(*slot));
    *slot = (struct slot){
        .client = {.port = port != 0  ? port
                           : uses_tls ? SPEC_HTTP_TLS_PORT
                                      : SPEC_HTTP_PORT,
                   .is_generic = true,
                   .uses_tls = uses_tls},
        .secure = {.is_generic = true, .uses_tls = true},
        .process = process,
        .index = (uint32_t)(service->slots.size / sizeof(struct slot *)),
    };
    SHM_ASSERT(slot->index >> SLOT_BITS == 0);
    http_buffer_add(env, &service->slots, (const void *)&slot, sizeof(struct slot *));
    return slot;
}

static void finish(struct slot *slot, struct sq_reply_options reply)
{
    if (slot->call.kept != NULL && slot->call.kept->socket != SHM_SOCKETS) {
        idle_pool_return(slot->process, &service_of(slot->process)->pool, slot->reply_to,
                         slot->call.kept);
    }
    reply.to = slot->reply_to;
    slot->process->env->call->reply_with(slot->process->env, &reply);
    release(slot);
}

/* -------------------------------------------------------------------------------- placeholders */

static void add_text(struct sq_env *env, struct http_buffer *buffer, const char *text)
{
    http_buffer_add(env, buffer, text, strlen(text));
}

/* Appends the value of a write with `valueFormat: text`. False: {value} is a number. */
static bool add_text_value(const struct slot *slot, struct http_buffer *buffer)
{
    struct sq_env *env = slot->process->env;
    const struct sq_step step = {.key = slot->turn.wire.key, .value = slot->turn.wire.value};
    struct value value;
    if (slot->request.operation != SPEC_HTTP_WRITE || step.key >= SPEC_RECORD_KEYS ||
        !program_value_as_text(env, &step, &value)) {
        return false;
    }
    value_write(&value, http_buffer_extend(env, buffer, value.size));
    return true;
}

/* Appends the text with its placeholders replaced. */
static void add_filled(const struct slot *slot, struct http_buffer *buffer, const char *text)
{
    struct sq_env *env = slot->process->env;
    for (const char *at = strchr(text, '{'); at != NULL && !slot->request.is_literal;
         at = strchr(at + 1, '{')) {
        const bool is_key = strncmp(at, "{key}", strlen("{key}")) == 0;
        if (is_key || strncmp(at, "{value}", strlen("{value}")) == 0) {
            char number[24];
            (void)snprintf(number, sizeof(number), "%" PRIu64,
                           is_key ? slot->turn.wire.key : slot->turn.wire.value);
            http_buffer_add(env, buffer, text, (size_t)(at - text));
            if (is_key || !add_text_value(slot, buffer)) {
                add_text(env, buffer, number);
            }
            text = strchr(at, '}') + 1;
        }
    }
    add_text(env, buffer, text);
}

/* ----------------------------------------------------------------------------------- responses */

static bool has_any_text(const struct slot *slot, struct spec_http_texts texts, const char *body)
{
    struct http_buffer *filled = &service_of(slot->process)->field;
    for (uint32_t i = 0; i < texts.count; i++) {
        filled->size = 0;
        add_filled(slot, filled, texts.items[i]);
        http_buffer_add(slot->process->env, filled, "", 1);
        if (strstr(body, filled->data) != NULL) {
            return true;
        }
    }
    return false;
}

/* The member `valueField` of a valid JSON text, or all of it. NULL: it has no such member. */
static const char *find_value(const struct slot *slot, const char *json)
{
    struct http_buffer *path = &service_of(slot->process)->field;
    if (slot->turn.asked->value_field == NULL) {
        return json;
    }
    path->size = 0;
    add_filled(slot, path, slot->turn.asked->value_field);
    http_buffer_add(slot->process->env, path, "", 1);
    return capture_json_at(json, path->data);
}

/* A value is a JSON number, or a string of digits. An empty body or null is a missing key. */
static bool read_value(const struct slot *slot, const char *body, uint64_t *value)
{
    const char *json = body + strspn(body, " \t\r\n");
    if (*json == '\0') {
        return true;
    }
    json = json_is_valid(json) ? find_value(slot, json) : NULL;
    if (json != NULL && *json == '"') {
        char digits[24];
        json_display(json, digits, sizeof(digits));
        return digits[0] == '\0' || (json_is_valid(digits) && json_integer(digits, value));
    }
    return json != NULL && (*json == 'n' || json_integer(json, value));
}

/* With `valueFormat: text`, the body may also be the bare text. Whitespace around it is ignored. */
static bool read_text(const struct slot *slot, const char *body, uint64_t *value)
{
    struct sq_env *env = slot->process->env;
    const char *field = slot->turn.asked->value_field;
    const char *start = body + strspn(body, " \t\r\n");
    const char *end =
        body + (slot->content.size < READ_BYTES_MAX ? slot->content.size : READ_BYTES_MAX);
    while (end > start && end[-1] != '\0' && strchr(" \t\r\n", end[-1]) != NULL) {
        end--;
    }
    const struct sq_buffer bytes = {start, (size_t)(end - start)};
    if (bytes.size == 0) {
        return true;
    }
    if (!json_is_valid(start)) {
        return field == NULL && !slot->call.is_encoded &&
               program_value_read(env, slot->turn.wire.key, bytes, value);
    }
    const char *json = find_value(slot, start);
    return json != NULL && (*json == 'n' || json_is(json, "") ||
                            program_value_read_json(env, NULL, slot->turn.wire.key, json, value));
}

static void return_value(struct slot *slot, uint64_t value)
{
    const struct sq_kv_reply reply = {.value = value};
    finish(slot, (struct sq_reply_options){.status = SQ_OK, .data = &reply, .size = sizeof(reply)});
}

/* squall's own values have random letters, which can spell any short text. */
static bool is_written_value(const struct slot *slot, const char *body)
{
    return slot->request.operation == SPEC_HTTP_READ && program_value_is_within(body);
}

/* A server that is unavailable cannot know whether the key exists, whatever its error says. A step
 * of a login has its own request, without these texts. */
static bool says_key_is_missing(const struct slot *slot, const char *body)
{
    const bool is_unavailable = slot->call.status >= 502 && slot->call.status <= 504;
    return !is_unavailable && has_any_text(slot, slot->request.missing, body) &&
           !is_written_value(slot, body);
}

static void succeed(struct slot *slot, const char *body, bool says_missing)
{
    const struct spec_http_request *request = slot->turn.asked;
    uint64_t value = 0;
    const bool has_text = program_values_have_text(slot->process->env);
    const bool is_missing = says_missing || slot->call.status == 404 || slot->call.status == 410;
    if (request->operation == SPEC_HTTP_READ && !slot->turn.is_find && !is_missing &&
        !(has_text ? read_text(slot, body, &value) : read_value(slot, body, &value))) {
        char problem[256];
        (void)snprintf(
            problem, sizeof(problem),
            "the read %.16s %.80s did not return a %s (see 'valueField', 'missing' and 'failed')",
            request->method, request->path, has_text ? "value" : "number");
        http_report(slot->process, problem, body, strlen(body));
        finish(slot, (struct sq_reply_options){.status = SQ_E_MALFORMED});
        return;
    }
    return_value(slot, value);
}

static void on_body(struct http_call *call, const char *data, size_t size)
{
    struct slot *slot = (struct slot *)call;
    http_content_add(slot->process->env, &slot->content, data, size);
}

/* A body that squall cannot read is not the server's mistake. */
static bool is_compressed(const struct slot *slot)
{
    if (!slot->call.is_encoded || slot->content.size == 0) {
        return false;
    }
    program_interfere(slot->process->env, INTERFERENCE_COMPRESSED_RESPONSE,
                      "squall could not check the content of a compressed response from the group");
    return true;
}

/* The key whose check the body fails, or NULL. */
static const char *failed_key(const struct slot *slot, const char *body)
{
    const struct spec_http_request *request = &slot->request;
    const uint64_t size = slot->content.size;
    if (request->contains_count + request->failed.count == 0 && request->size_min == 0 &&
        request->size_max == 0) {
        return NULL;
    }
    if (is_compressed(slot)) {
        return NULL;
    }
    return size < request->size_min                                                     ? "minSize"
           : request->size_max != 0 && size > request->size_max                         ? "maxSize"
           : http_content_missing(&slot->content) != NULL                               ? "contains"
           : has_any_text(slot, request->failed, body) && !is_written_value(slot, body) ? "failed"
                                                                                        : NULL;
}

static uint32_t code_of_wrong_content(const struct slot *slot)
{
    return slot->request.is_guessed && slot->content.size > 0 ? SPEC_HTTP_CHANGED_CONTENT
                                                              : SPEC_HTTP_WRONG_CONTENT;
}

/* `failed` is the result of failed_key. */
static void note_response(const struct slot *slot, const char *failed, const char *body)
{
    struct sq_env *env = slot->process->env;
    char number[16];
    char text[sizeof("login=4294967295") + HTTP_CONTENT_TEXT_SIZE];
    (void)snprintf(number, sizeof(number), "%" PRIu32, slot->call.status);
    const char *status = failed == NULL ? number
                         : code_of_wrong_content(slot) == SPEC_HTTP_WRONG_CONTENT
                             ? "wrong-content"
                             : "changed-content";
    if (!program_note_response(env, &slot->turn.wire, status, NULL)) {
        const uint32_t step = slot->turn.login_step;
        const int length = step > 0 ? snprintf(text, sizeof(text), "login=%" PRIu32 " ", step) : 0;
        http_content_describe(&slot->content, &slot->call, body, failed, text + length);
        (void)program_note_response(env, &slot->turn.wire, status, text);
    }
}

/* A node that listens on other ports suggests a wrong option `port`. */
static void note_closed_port(const struct slot *slot)
{
    const struct shm_net *net = &slot->process->shm->net;
    char ports[96] = "";
    for (uint32_t i = 1; i <= net->listener_end; i++) {
        const struct shm_socket *socket = &net->socket[i];
        char port[8];
        (void)snprintf(port, sizeof(port), ",%u,", socket->inet.own.port);
        const size_t end = ports[0] != '\0' ? strlen(ports) - 1 : 0;
        if (socket->state == SOCKET_LISTENING && shm_is_tcp(socket) &&
            strstr(ports, port) == NULL && end + sizeof(port) <= sizeof(ports)) {
            memcpy(ports + end, port, strlen(port) + 1);
        }
    }
    if (ports[0] != '\0') {
        char text[HTTP_CONTENT_TEXT_SIZE];
        (void)snprintf(text, sizeof(text), "port=%" PRIu32 " listening=%.*s", slot->client.port,
                       (int)strlen(ports) - 2, ports + 1);
        (void)program_note_response(slot->process->env, &slot->turn.wire, "refused", text);
    }
}

/* A body that squall cannot read whole must not make a record look lost. */
static enum session_result tell_session(struct slot *slot, bool is_expected, const char *body)
{
    const bool is_read = slot->request.operation == SPEC_HTTP_READ;
    const bool is_cut = slot->content.size > slot->call.body_max;
    if (is_expected && (is_read || slot->request.capture_count > 0) &&
        (is_compressed(slot) || is_cut)) {
        return SESSION_UNCAPTURED;
    }
    const struct capture_response response = {slot->call.status, slot->headers.data, body,
                                              is_cut ? slot->call.body_max : slot->content.size,
                                              is_expected};
    slot->turn.is_sample = !program_has_had_fault(slot->process->env);
    return session_receive(slot->session, &slot->turn, &response);
}

/* A redirect may name a page of another server, which this one answers with 404. */
static bool has_listed_status(const struct slot *slot)
{
    const uint32_t status = slot->call.status;
    if (status / 100 == 3 && peer_is_replica_read(slot->process->env, slot->reply_to)) {
        return false; /* the member leaves reads to its leader */
    }
    return slot->turn.login_step > 0 ? spec_http_has(&slot->request.success, status)
           : slot->turn.redirect != NULL
               ? status < 500
               : program_http_expects(slot->process->env, &slot->turn.wire, status);
}

/* The other member that the header Location names, or SQ_NODE_NONE. */
static sq_node find_leader(const struct slot *slot)
{
    struct sq_env *env = slot->process->env;
    const char *host = strchr(slot->call.location, '/');
    if (host == NULL || host[1] != '/') {
        return SQ_NODE_NONE;
    }
    const bool is_ipv6 = host[2] == '[';
    host += is_ipv6 ? 3 : 2;
    const sq_node node = protocol_find_member(env, host, strcspn(host, is_ipv6 ? "]" : ":/?"));
    return node != env->self ? node : SQ_NODE_NONE;
}

/* 307 and 308 ask for the same request at another place (RFC 9110, 15.4). */
static bool is_not_leader(const struct slot *slot)
{
    const struct spec_http_request *asked = slot->turn.asked;
    const uint32_t status = slot->call.status;
    if (slot->turn.login_step > 0 || slot->turn.redirect != NULL) {
        return false;
    }
    return spec_http_has(&asked->not_leader, status) ||
           ((status == 307 || status == 308) && asked->operation != SPEC_HTTP_OTHER &&
            !spec_http_has(&asked->success, status) && find_leader(slot) != SQ_NODE_NONE);
}

static void fail_with(struct slot *slot, enum sq_status error, struct spec_http_failure failure)
{
    const sq_node leader = error == SQ_E_NOT_LEADER ? find_leader(slot) : SQ_NODE_NONE;
    finish(slot, (struct sq_reply_options){
                     .status = error,
                     .has_leader = leader != SQ_NODE_NONE,
                     .leader = leader,
                     .data = &failure,
                     .size = sizeof(failure),
                     .has_retry_after = slot->call.retry_after >= 0,
                     .retry_after = slot->call.retry_after,
                 });
}

/* False: the response is no redirect to HTTPS, or counts as the answer. The redirect itself is no
 * valid reply, so that a load which never gets past it has a doubt. */
static bool follow_to_tls(struct slot *slot, const char *text)
{
    struct sq_env *env = slot->process->env;
    struct http_buffer *path = &service_of(slot->process)->field;
    if (slot->client.uses_tls || slot->upgrade.port != 0 || slot->call.status / 100 != 3) {
        return false;
    }
    path->size = 0;
    add_filled(slot, path, slot->request.path);
    char name[HTTP_HOST_SIZE];
    const char *host = tcp_has_listener(slot->process, SPEC_HTTP_TLS_PORT)
                           ? nullptr
                           : http_host_of(slot->request.headers, name);
    const struct http_upgrade upgrade = http_upgrade_of(&slot->call, path->data, host);
    if (upgrade.status == 0 || !program_http_needs_tls(env, &slot->turn.wire, upgrade.status)) {
        return false;
    }
    const uint32_t port = slot->secure.port;
    if (upgrade.port == 0 || (port != upgrade.port && http_is_connected(&slot->secure)) ||
        !tcp_has_listener(slot->process, upgrade.port)) {
        first_reply_on_rejection(env, "redirects to HTTPS on a port or page that it does not "
                                      "serve; set 'tls: true' and its TLS 'port'");
        note_response(slot, nullptr, text);
        fail_with(slot, spec_http_error(upgrade.status),
                  (struct spec_http_failure){SPEC_HTTP_MAGIC, upgrade.status});
        return true;
    }
    slot->upgrade = upgrade;
    slot->secure.port = upgrade.port;
    const sq_time at = env->clock->monotonic(env) + slot->round_trip_ns;
    set_timer(slot, at < slot->call.deadline ? at : slot->call.deadline);
    return true;
}

static bool is_write(const struct slot *slot)
{
    return slot->turn.redirect != NULL || slot->request.operation == SPEC_HTTP_WRITE;
}

/* Only a 4xx status shows that a write had no effect. Some servers report their own timeouts with
 * 408. */
static void take_response(struct slot *slot, const char *text)
{
    struct sq_env *env = slot->process->env;
    const struct http_call *call = &slot->call;
    const bool is_login = slot->turn.login_step > 0;
    const bool says_missing = says_key_is_missing(slot, text);
    const bool is_listed = says_missing || has_listed_status(slot);
    const char *failed = is_listed && !says_missing ? failed_key(slot, text) : NULL;
    const bool is_expected = is_listed && failed == NULL;
    const enum session_result result = slot->session != NULL ? tell_session(slot, is_expected, text)
                                       : is_expected         ? SESSION_SUCCEEDED
                                                             : SESSION_FAILED;
    failed = result == SESSION_UNCAPTURED ? "capture" : failed;
    if (result == SESSION_UNUSUAL) {
        failed = "usual-words";
        slot->request.is_guessed = true;
    } else if (is_expected && !is_login) {
        reached_on_success(env, &slot->turn.wire, slot->mark);
    }
    if (!is_login || result != SESSION_CONTINUES) {
        note_response(slot, failed, text);
    }
    if (result == SESSION_CONTINUES) {
        set_timer(slot, env->clock->monotonic(env)); /* then the connection is free again */
        return;
    }
    if (result == SESSION_SUCCEEDED) {
        succeed(slot, text, says_missing);
        return;
    }
    const bool is_wrong = failed != NULL;
    const struct spec_http_failure failure = {
        SPEC_HTTP_MAGIC, is_wrong ? code_of_wrong_content(slot) : call->status};
    const bool is_unknown = slot->turn.redirect != NULL ||
                            (is_write(slot) && (failure.code / 100 != 4 || failure.code == 408));
    const enum sq_status error = is_wrong ? SQ_E_ABORT
                                 : call->is_aws
                                     ? http_errors_aws(call->status, call->error_type, text)
                                     : spec_http_error(call->status);
    fail_with(slot, is_unknown ? SQ_E_CRASH : error, failure);
}

static void on_response(struct http_call *call, enum http_event event, const char *text)
{
    SHM_ASSERT(event != HTTP_EVENT_LINE);
    struct slot *slot = (struct slot *)call;
    struct sq_env *env = slot->process->env;
    if (event == HTTP_EVENT_CLOSED) {
        finish(slot,
               (struct sq_reply_options){.status = is_write(slot) ? SQ_E_CRASH : SQ_E_UNAVAILABLE});
        return;
    }
    const bool is_for_leader = is_not_leader(slot);
    if (!is_for_leader && follow_to_tls(slot, text)) {
        return;
    }
    slot->upgrade = (struct http_upgrade){};
    if (http_demands_tls(call, text)) {
        first_reply_on_rejection(env, FIRST_REPLY_NEEDS_TLS);
    } else {
        first_reply_on_valid(env);
    }
    env->trace->always(env, true, SPEC_REPLIES_CHECK, NULL);
    if (is_for_leader) {
        note_response(slot, NULL, text);
        fail_with(slot, SQ_E_NOT_LEADER, (struct spec_http_failure){SPEC_HTTP_MAGIC, call->status});
    } else {
        take_response(slot, text);
    }
}

/* ------------------------------------------------------------------------------------ requests */

static void write_message(const struct slot *slot, struct service *service)
{
    struct sq_env *env = slot->process->env;
    const struct spec_http_request *request = &slot->request;
    struct http_buffer *message = &service->message;
    message->size = service->body.size = 0;
    add_filled(slot, &service->body, request->body != NULL ? request->body : "");
    add_text(env, message, request->method);
    add_text(env, message, " ");
    add_filled(slot, message, request->path);
    add_text(env, message, " HTTP/1.1\r\n");
    if (slot->upgrade.port != 0) {
        service->field.size = 0;
        add_filled(slot, &service->field, request->headers);
        http_upgrade_add_headers(env, &slot->upgrade, service->field.data, message);
    } else {
        add_filled(slot, message, request->headers);
    }
    if (request->body != NULL || request->method[0] == 'P') { /* POST, PUT and PATCH need it */
        char length[48];
        (void)snprintf(length, sizeof(length), "Content-Length: %zu\r\n", service->body.size);
        add_text(env, message, length);
    }
    add_text(env, message, "\r\n");
    http_buffer_add(env, message, service->body.data, service->body.size);
}

static void wait_for_accept_queue(struct slot *slot)
{
    struct sq_env *env = slot->process->env;
    const uint32_t count = slot->syn_count++;
    const sq_time at =
        env->clock->monotonic(env) + (SECOND << (count > SYN_LINEAR ? count - SYN_LINEAR : 0));
    set_timer(slot, at < slot->call.deadline ? at : slot->call.deadline);
}

static void expect_response(struct slot *slot)
{
    const struct spec_http_request *request = &slot->request;
    slot->call.is_head = strcmp(request->method, "HEAD") == 0;
    const bool needs_whole_body =
        request->operation == SPEC_HTTP_READ || slot->session != NULL || request->failed.count > 0;
    slot->call.body_max = needs_whole_body    ? READ_BYTES_MAX
                          : slot->call.is_aws ? HTTP_ERRORS_BODY_MAX
                                              : HTTP_CONTENT_START_SIZE;
    slot->headers.size = 0;
    slot->mark = reached_on_request(slot->process->env);
    http_content_begin(&slot->content);
    for (uint32_t i = 0; i < request->contains_count; i++) {
        add_filled(slot, &slot->content.texts, request->contains[i]);
        http_buffer_add(slot->process->env, &slot->content.texts, "", 1);
    }
}

/* True if the session has given the slot a request to send. */
static bool ask_session(struct slot *slot)
{
    struct sq_env *env = slot->process->env;
    const sq_time now = env->clock->monotonic(env);
    const enum session_step step =
        session_next(slot->session, &slot->turn, slot->call.deadline - now, &slot->request);
    if (step == SESSION_WAIT) {
        set_timer(slot, now + WAIT_NS);
    } else if (step == SESSION_PENDING) {
        finish(slot, (struct sq_reply_options){.status = SQ_E_UNAVAILABLE});
    } else if (step != SESSION_SEND) {
        return_value(slot, step == SESSION_FOUND ? spec_record_value(slot->turn.wire.key) : 0);
    }
    return step == SESSION_SEND;
}

static void send_request(struct slot *slot)
{
    struct process *process = slot->process;
    struct service *service = service_of(process);
    struct http_client *client = slot->upgrade.port != 0 ? &slot->secure : &slot->client;
    char name[HTTP_HOST_SIZE];
    if (slot->session != NULL && slot->upgrade.port == 0 && !ask_session(slot)) {
        return;
    }
    expect_response(slot);
    write_message(slot, service);
    if (!http_is_connected(client)) {
        client->opened = service->opened++;
        client->server_name =
            client->uses_tls ? http_host_of(service->message.data, name) : nullptr;
        process->client_round_trip_ns = slot->round_trip_ns;
    }
    const enum sq_status status = http_send(process, client, &slot->call, &service->message);
    client->server_name = nullptr;
    process->client_round_trip_ns = 0;
    if (status == SQ_OK) {
        const bool waits = program_options(process->env)->on_timeout == SPEC_ON_TIMEOUT_WAIT;
        set_timer(slot, waits ? NEVER : slot->call.deadline);
    } else if (status == SQ_E_OVERLOADED) {
        wait_for_accept_queue(slot);
    } else {
        note_closed_port(slot);
        finish(slot, (struct sq_reply_options){.status = slot->turn.redirect != NULL ? SQ_E_CRASH
                                                                                     : status});
    }
}

static void service_request(struct process *process, const struct sq_request *request)
{
    struct sq_env *env = process->env;
    struct spec_http_wire wire;
    const struct spec_http_request *asked = program_http_request(env, request, &wire);
    if (asked == NULL) {
        env->call->reply(env, request->reply_to, SQ_E_NOT_SUPPORTED, SQ_NODE_NONE, NULL, 0);
        return;
    }
    struct slot *slot = take_slot(process);
    slot->session = program_http_session(env, &wire);
    slot->call = (struct http_call){
        .on_event = on_response,
        .on_body = on_body,
        .headers = slot->session != NULL ? &slot->headers : NULL,
        .deadline = request->deadline,
        .is_aws = program_http_is_aws(env, &wire),
    };
    slot->reply_to = request->reply_to;
    slot->request = *asked;
    slot->turn = (struct session_turn){.asked = asked, .wire = wire};
    slot->syn_count = 0;
    slot->upgrade = (struct http_upgrade){};
    slot->round_trip_ns = process->client_round_trip_ns;
    if (idle_pool_take(process, &service_of(process)->pool, request->reply_to)) {
        send_request(slot);
    } else {
        on_response(&slot->call, HTTP_EVENT_CLOSED, "");
    }
}

static void service_timer(struct process *process, uint64_t tag)
{
    struct sq_env *env = process->env;
    const struct service *service = service_of(process);
    const size_t index = tag & ((1U << SLOT_BITS) - 1);
    SHM_ASSERT(index < service->slots.size / sizeof(struct slot *));
    struct slot *slot = ((struct slot *const *)(const void *)service->slots.data)[index];
    if (slot->tag != tag) {
        return;
    }
    slot->timer = 0;
    if (slot->call.link != NULL || env->clock->monotonic(env) >= slot->call.deadline) {
        http_cancel(&slot->call); /* the caller has timed out, and needs no reply */
        release(slot);
    } else if (slot->syn_count > SYN_RETRIES) {
        finish(slot, (struct sq_reply_options){.status = SQ_E_TIMEOUT});
    } else {
        send_request(slot);
    }
    run_until_idle(process);
}

static void service_start(struct process *process)
{
    struct service *service = process->env->mem->alloc(process->env, sizeof(*service));
    *service = (struct service){0};
    process->protocol_state = service;
}

/* The option `tell` holds commands of Redis. */
static void service_signal(struct process *process, int64_t)
{
    process->env->trace->refuse(process->env);
}

const struct protocol_ops protocol_http = {
    .name = "http",
    .transport = TRANSPORT_TCP,
    .start = service_start,
    .request = service_request,
    .receive = http_receive,
    .closed = http_closed,
    .timer = service_timer,
    .signal = service_signal,
};
