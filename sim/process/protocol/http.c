/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parser's callbacks only collect the body and some of the headers. Events are raised
 * after the parser has returned, because their handlers may reuse the connection. */
#include "sim/process/protocol/http.h"

#include "sim/host/pod/endpoints.h"
#include "sim/host/program/first_reply.h"
#include "sim/process/host/net/tcp.h"
#include "sim/process/host/net/tls.h"
#include "sim/process/protocol/http_errors.h"
#include "sim/spec/check_kind.h"

#include <http_parser.h>
#include <stdio.h>
#include <stdlib.h>

#define REPORT_SIZE       512
#define SHOWN_MAX         160 /* bytes of a response in a message */
#define ADDRESSES         (1U << 20)
#define HEADERS_BYTES_MAX (1U << 31) /* few are stored, so they need no real limit */
#define HEADERS_KEPT_MAX  (1U << 20)

struct http_link {
    struct connection connection; /* first, so that the two pointers convert */
    struct http_link *next;
    struct process *process;
    struct http_call *call; /* NULL: the link is idle or closed */
    http_parser parser;
    struct http_buffer body;
    char header[112]; /* the start of the current header, as "name:value" */
    uint32_t header_size;
    bool is_in_value;
    bool is_generic; /* as its client */
    bool is_complete;
    bool is_in_event; /* a handler is reading `body`, so the link is not available */
};

/* ------------------------------------------------------------------------------------- buffers */

void *http_buffer_extend(struct sq_env *env, struct http_buffer *buffer, size_t size)
{
    SHM_ASSERT(buffer->size <= buffer->capacity);
    if (buffer->size + size >= buffer->capacity) {
        buffer->capacity = 2 * (buffer->size + size) + 256;
        buffer->data = env->mem->realloc(env, buffer->data, buffer->capacity);
    }
    buffer->size += size;
    buffer->data[buffer->size] = '\0';
    return buffer->data + buffer->size - size;
}

void http_buffer_add(struct sq_env *env, struct http_buffer *buffer, const void *data, size_t size)
{
    if (size > 0) {
        memcpy(http_buffer_extend(env, buffer, size), data, size);
    }
}

void http_buffer_drop(struct http_buffer *buffer, size_t size)
{
    SHM_ASSERT(size <= buffer->size);
    if (size > 0) {
        buffer->size -= size;
        memmove(buffer->data, buffer->data + size, buffer->size + 1);
    }
}

/* --------------------------------------------------------------------------------- connections */

/* The program may have closed its socket before squall has read the record of that. */
static bool is_open(const struct http_link *link)
{
    const uint32_t socket = link->connection.socket;
    return socket != SHM_SOCKETS && link->process->shm->net.socket[socket].state == SOCKET_OPEN;
}

static void disconnect(struct http_link *link)
{
    idle_pool_on_close(link->process, &link->connection, false);
    if (link->connection.socket != SHM_SOCKETS) {
        (link->is_generic ? tcp_close_client : tcp_reset_client)(link->process,
                                                                 link->connection.socket);
        link->connection.socket = SHM_SOCKETS;
    }
}

static void raise_event(struct http_link *link, struct http_call *call, enum http_event event,
                        const char *text)
{
    SHM_ASSERT(call->on_event != NULL);
    call->status = link->parser.status_code;
    link->is_in_event = true;
    call->on_event(call, event, text);
    link->is_in_event = false;
}

static void end_call(struct http_link *link, enum http_event event)
{
    struct http_call *call = link->call;
    if (call != NULL) {
        SHM_ASSERT(call->link == link);
        link->call = NULL;
        link->connection.due = 0;
        call->link = NULL;
        call->kept = link->connection.socket != SHM_SOCKETS ? &link->connection : NULL;
        raise_event(link, call, event, link->body.size > 0 ? link->body.data : "");
    }
}

void http_expired(struct process *, struct connection *connection)
{
    struct http_link *link = (struct http_link *)connection;
    disconnect(link);
    end_call(link, HTTP_EVENT_CLOSED);
}

/* Makes room for one more call, if the caller of another one has timed out. */
static bool has_room(struct process *process, const struct http_client *client)
{
    struct sq_env *env = process->env;
    struct http_link *oldest = NULL;
    int64_t count = 0;
    for (struct http_link *link = client->links; link != NULL; link = link->next) {
        if (link->call != NULL && !link->call->is_stream) {
            count++;
            oldest =
                oldest == NULL || link->call->deadline < oldest->call->deadline ? link : oldest;
        }
    }
    if (oldest == NULL || count < program_options(env)->connections) {
        return true;
    }
    if (oldest->call->deadline > env->clock->monotonic(env)) {
        return false;
    }
    http_expired(process, &oldest->connection);
    return true;
}

/* Prefers an open connection. NULL: nothing listens. */
static struct http_link *take_link(struct process *process, struct http_client *client)
{
    SHM_ASSERT(client->port > 0 && client->port <= UINT16_MAX);
    struct sq_env *env = process->env;
    struct http_link *unused = NULL;
    for (struct http_link *link = client->links; link != NULL; link = link->next) {
        if (link->call == NULL && !link->is_in_event) {
            if (is_open(link)) {
                return link;
            }
            unused = link;
        }
    }
    if (unused == NULL) {
        unused = env->mem->alloc(env, sizeof(*unused));
        *unused = (struct http_link){
            .connection = {.protocol =
                               client->kubelet != NULL ? client->kubelet : process->protocol,
                           .socket = SHM_SOCKETS},
            .next = client->links,
            .process = process,
            .is_generic = client->is_generic,
        };
        client->links = unused;
    }
    disconnect(unused);
    const struct shm_address source = client->kubelet != NULL
                                          ? tcp_kubelet_address(client->opened++)
                                          : shm_client_address(client->opened++ % ADDRESSES);
    if (!connection_open(process, &unused->connection, client->port, source)) {
        return NULL;
    }
    tcp_stream(process, unused->connection.socket)->ends_at_fin = client->is_generic;
    if (client->uses_tls) {
        tls_begin(process, unused->connection.socket,
                  (struct tls_start){.server_name = client->server_name});
    }
    return unused;
}

bool http_is_connected(const struct http_client *client)
{
    const struct http_link *link = client->links;
    while (link != NULL && !is_open(link)) {
        link = link->next;
    }
    return link != NULL;
}

/* ------------------------------------------------------------------------------------ requests */

/* A request may exceed the socket's receive buffer, because no other one waits behind it. */
static void put(const struct http_link *link, const char *data, size_t size)
{
    if (is_open(link)) {
        tcp_send_client(link->process, link->connection.socket, (struct sq_buffer){data, size},
                        true);
    }
}

static void begin_call(struct http_link *link, struct http_call *call)
{
    http_parser_set_max_header_size(HEADERS_BYTES_MAX);
    http_parser_init(&link->parser, HTTP_RESPONSE);
    link->parser.data = link;
    link->body.size = 0;
    link->is_complete = false;
    link->call = call;
    call->link = link;
    call->retry_after = -1;
    call->error_type[0] = call->content_type[0] = call->location[0] = '\0';
    call->is_encoded = false;
    link->header_size = 0;
    link->is_in_value = false;
}

enum sq_status http_send(struct process *process, struct http_client *client,
                         struct http_call *call, const struct http_buffer *message)
{
    SHM_ASSERT(call->link == NULL && client->is_generic && !call->is_stream);
    if (!http_is_connected(client) &&
        tcp_is_backlog_full(process, client->port,
                            shm_client_address(client->opened % ADDRESSES))) {
        return SQ_E_OVERLOADED;
    }
    struct http_link *link = take_link(process, client);
    if (link == NULL) {
        return SQ_E_REFUSED;
    }
    begin_call(link, call);
    tcp_send_client(process, link->connection.socket,
                    (struct sq_buffer){message->data, message->size}, false);
    return SQ_OK;
}

enum sq_status http_post(struct process *process, struct http_client *client,
                         struct http_call *call, const char *path, const struct http_buffer *body)
{
    SHM_ASSERT(call->link == NULL && body->size > 0);
    if (!call->is_stream && !has_room(process, client)) {
        return SQ_E_OVERLOADED;
    }
    struct http_link *link = take_link(process, client);
    if (link == NULL) {
        return SQ_E_REFUSED;
    }
    begin_call(link, call);
    if (!call->is_stream && call->deadline != 0) {
        connection_await(process, &link->connection, call->deadline);
    }
    /* Before Go's server responds, it discards the request body unless it will close the
     * connection afterwards. */
    char framing[64] = "Connection: close\r\nTransfer-Encoding: chunked";
    char lines[256];
    if (!call->is_stream) {
        snprintf(framing, sizeof(framing), "Content-Length: %zu", body->size);
    }
    const int size = snprintf(lines, sizeof(lines), "POST %s HTTP/1.1\r\nHost: localhost\r\n%s\r\n",
                              path, framing);
    SHM_ASSERT((size_t)size < sizeof(lines));
    struct http_buffer *head = &client->head;
    head->size = 0;
    http_buffer_add(process->env, head, lines, (size_t)size);
    http_buffer_add(process->env, head, client->header.data, client->header.size);
    http_buffer_add(process->env, head, "\r\n", 2);
    tcp_send_client(process, link->connection.socket, (struct sq_buffer){head->data, head->size},
                    false);
    if (call->is_stream) {
        http_continue(call, body->data, body->size);
    } else {
        put(link, body->data, body->size);
    }
    return SQ_OK;
}

void http_continue(struct http_call *call, const char *data, size_t size)
{
    char head[24];
    SHM_ASSERT(call->is_stream && call->link != NULL && size > 0);
    put(call->link, head, (size_t)snprintf(head, sizeof(head), "%zx\r\n", size));
    put(call->link, data, size);
    put(call->link, "\r\n", 2);
}

void http_set_reading(struct http_call *call, bool is_reading)
{
    SHM_ASSERT(call->is_stream);
    struct http_link *link = call->link;
    if (link != NULL && is_open(link)) {
        tcp_set_client_reading(link->process, link->connection.socket, is_reading);
    }
}

void http_cancel(struct http_call *call)
{
    if (call->link != NULL) {
        SHM_ASSERT(call->link->call == call);
        disconnect(call->link);
        call->link->call = NULL;
        call->link = NULL;
    }
}

/* ----------------------------------------------------------------------------------- responses */

static void describe(const struct process *process, const char *problem, struct sq_buffer reply,
                     char text[REPORT_SIZE])
{
    char shown[SHOWN_MAX + 1];
    connection_show(reply, shown, sizeof(shown));
    (void)snprintf(text, REPORT_SIZE, "the reply of %s does not match the request: %s. Reply: %s%s",
                   process->env->name, problem, shown, reply.size > SHOWN_MAX ? "..." : "");
}

void http_report(struct process *process, const char *problem, const char *data, size_t size)
{
    char text[REPORT_SIZE];
    describe(process, problem, (struct sq_buffer){data, size}, text);
    process->env->trace->always(process->env, false, SPEC_REPLIES_CHECK, text);
}

void http_report_foreign(struct process *process, const char *problem, struct sq_buffer reply,
                         const char *sign)
{
    char text[REPORT_SIZE];
    describe(process, problem, reply, text);
    connection_on_foreign_reply(process, text, reply, sign);
}

/* Go's servers, nginx and Apache say so in plain HTTP. */
bool http_demands_tls(const struct http_call *call, const char *body)
{
    return call->status == 400 && (strstr(body, "HTTP request to an HTTPS server") != NULL ||
                                   strstr(body, "HTTP request was sent to HTTPS") != NULL ||
                                   strstr(body, "HTTP to an SSL-enabled server") != NULL);
}

/* The value of the current header if it has this name, which ends with its colon; else NULL. */
static const char *value_of(const struct http_link *link, const char *name)
{
    const size_t length = strlen(name);
    return link->header_size >= length && memcmp(link->header, name, length) == 0
               ? link->header + length
               : NULL;
}

static void keep_header(const struct http_link *link, const char *data, size_t size)
{
    struct http_buffer *headers = link->call->headers;
    if (headers != NULL && headers->size < HEADERS_KEPT_MAX) {
        http_buffer_add(link->process->env, headers, data, size);
    }
}

/* Changes everything to lower case, except for a URL. */
static void add_to_header(struct http_link *link, const char *data, size_t size)
{
    const bool is_url = value_of(link, "location:") != NULL;
    keep_header(link, data, size);
    for (size_t i = 0; i < size && link->header_size + 1 < sizeof(link->header); i++) {
        const bool is_capital = !is_url && data[i] >= 'A' && data[i] <= 'Z';
        link->header[link->header_size++] = (char)(data[i] + (is_capital ? 'a' - 'A' : 0));
    }
}

static void copy_value(const struct http_link *link, const char *name, char *value, size_t size)
{
    if (value_of(link, name) != NULL) {
        (void)snprintf(value, size, "%s", value_of(link, name));
    }
}

/* True if the current header has this name, and a value other than `plain`. */
static bool names_coding(const struct http_link *link, const char *name, const char *plain)
{
    const char *value = value_of(link, name);
    return value != NULL && *value != '\0' && strncmp(value, plain, strlen(plain)) != 0;
}

static void end_header(struct http_link *link)
{
    struct http_call *call = link->call;
    struct sq_env *env = link->process->env;
    link->header[link->header_size] = '\0';
    keep_header(link, "\n", 1);
    const char *delay = value_of(link, call->is_aws ? "x-amz-retry-after:" : "retry-after:");
    if (delay != NULL) {
        call->retry_after = call->is_aws
                                ? http_errors_aws_retry_after(delay)
                                : http_errors_retry_after(delay, env->clock->realtime(env));
    }
    copy_value(link, "x-amzn-errortype:", call->error_type, sizeof(call->error_type));
    copy_value(link, "content-type:", call->content_type, sizeof(call->content_type));
    copy_value(link, "location:", call->location, sizeof(call->location));
    call->is_encoded = call->is_encoded || names_coding(link, "content-encoding:", "identity") ||
                       names_coding(link, "transfer-encoding:", "chunked");
    link->header_size = 0;
    link->is_in_value = false;
}

static int on_header_name(http_parser *parser, const char *data, size_t size)
{
    struct http_link *link = parser->data;
    if (link->is_in_value) {
        end_header(link);
    }
    add_to_header(link, data, size);
    return 0;
}

static int on_header_value(http_parser *parser, const char *data, size_t size)
{
    struct http_link *link = parser->data;
    add_to_header(link, ":", link->is_in_value ? 0 : 1);
    add_to_header(link, data, size);
    link->is_in_value = true;
    return 0;
}

/* Returns 1 if no body follows, whatever the headers say (RFC 9112, 6.3). */
static int on_headers(http_parser *parser)
{
    struct http_link *link = parser->data;
    const uint32_t status = parser->status_code;
    end_header(link);
    if (link->call->on_headers != NULL && status >= 200) {
        link->call->status = status;
        link->call->on_headers(link->call);
    }
    return link->call->is_head || status < 200 || status == 204 || status == 304;
}

static int on_body(http_parser *parser, const char *data, size_t size)
{
    struct http_link *link = parser->data;
    if (link->call->on_body != NULL) {
        link->call->on_body(link->call, data, size);
    }
    if (link->is_generic && size > link->call->body_max - link->body.size) {
        size = link->call->body_max - link->body.size;
    }
    http_buffer_add(link->process->env, &link->body, data, size);
    return 0;
}

static int on_complete(http_parser *parser)
{
    struct http_link *link = parser->data;
    SHM_ASSERT(!link->is_complete);
    if (parser->status_code / 100 == 1 && parser->status_code != 101) {
        return 0; /* the final response follows */
    }
    link->is_complete = true;
    http_parser_pause(parser, 1);
    return 0;
}

static const http_parser_settings settings = {.on_header_field = on_header_name,
                                              .on_header_value = on_header_value,
                                              .on_headers_complete = on_headers,
                                              .on_body = on_body,
                                              .on_message_complete = on_complete};

static void raise_lines(struct http_link *link)
{
    size_t used = 0;
    while (link->call != NULL && link->call->is_stream && used < link->body.size) {
        char *line = link->body.data + used;
        char *end = memchr(line, '\n', link->body.size - used);
        if (end == NULL) {
            break;
        }
        *end = '\0';
        used += (size_t)(end - line) + 1;
        raise_event(link, link->call, HTTP_EVENT_LINE, line);
    }
    http_buffer_drop(&link->body, used);
}

size_t http_receive(struct process *process, struct connection *connection, const char *data,
                    size_t size)
{
    struct http_link *link = (struct http_link *)connection;
    const size_t used =
        link->call != NULL ? http_parser_execute(&link->parser, &settings, data, size) : 0;
    const enum http_errno error = HTTP_PARSER_ERRNO(&link->parser);
    const bool is_invalid = link->call != NULL && error != HPE_OK && error != HPE_PAUSED;
    const bool is_full = link->call != NULL && link->body.size >= link->call->body_max;
    if (connection->protocol != process->protocol &&
        (is_invalid || link->is_complete || is_full)) { /* a probe */
        disconnect(link);
        end_call(link, is_invalid && !is_full ? HTTP_EVENT_CLOSED : HTTP_EVENT_RESPONSE);
        return size;
    }
    if (is_invalid) {
        char problem[128];
        snprintf(problem, sizeof(problem), "it is not HTTP (%s)", http_errno_description(error));
        http_report_foreign(process, problem, (struct sq_buffer){data, size}, NULL);
    } else if (used < size && link->is_generic) { /* such as a 408 on an idle connection */
        endpoints_on_close(process->env);
        idle_pool_on_close(process, connection, link->call == NULL);
        disconnect(link);
        end_call(link, link->is_complete ? HTTP_EVENT_RESPONSE : HTTP_EVENT_CLOSED);
        return size;
    } else if (used < size) {
        http_report(process, "no request is waiting for it", data + used, size - used);
    }
    if (is_invalid || used < size) {
        disconnect(link);
        end_call(link, HTTP_EVENT_CLOSED);
        return size;
    }
    raise_lines(link);
    if (link->is_complete && link->call != NULL) {
        if (link->call->is_stream || link->parser.status_code == 101 ||
            !http_should_keep_alive(&link->parser)) {
            endpoints_on_final_response(process->env);
            disconnect(link);
        }
        end_call(link, HTTP_EVENT_RESPONSE);
    }
    return size;
}

/* A response without a length ends with its connection, unless that is reset (RFC 9112, 8). */
void http_closed(struct process *process, struct connection *connection)
{
    SHM_ASSERT(connection->socket == SHM_SOCKETS);
    struct http_link *link = (struct http_link *)connection;
    idle_pool_on_close(process, connection, link->call == NULL);
    if (link->call != NULL) {
        if (!connection->was_reset) {
            http_parser_execute(&link->parser, &settings, NULL, 0);
        }
        if (!link->is_complete && connection->protocol == process->protocol) {
            first_reply_on_rejection(process->env, FIRST_REPLY_CLOSES);
        }
        end_call(link, link->is_complete ? HTTP_EVENT_RESPONSE : HTTP_EVENT_CLOSED);
    }
}
