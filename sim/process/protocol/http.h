/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An HTTP/1.1 client for protocols. A connection carries one request at a time, and is reused
 * afterwards. libhttp-parser reads the responses. One that is not HTTP violates process.replies. */
#ifndef SQUALL_PROCESS_PROTOCOL_HTTP_H
#define SQUALL_PROCESS_PROTOCOL_HTTP_H

#include "sim/process/protocol/idle_pool.h"

/* Bytes in env->mem, followed by a NUL. A zeroed buffer is empty. */
struct http_buffer {
    char *data;
    size_t size;
    size_t capacity;
};

/* Appends `size` bytes for the caller to fill, and returns them. */
void *http_buffer_extend(struct sq_env *env, struct http_buffer *buffer, size_t size);
void http_buffer_add(struct sq_env *env, struct http_buffer *buffer, const void *data, size_t size);
/* Removes the first `size` bytes. */
void http_buffer_drop(struct http_buffer *buffer, size_t size);

/* The connections of a node. The caller sets the members up to `server_name`, and zeroes the rest.
 */
struct http_client {
    uint32_t port;
    /* The server is arbitrary. The client then closes connections with FIN, ignores data that no
     * request waits for, and finds the accept queue limited. */
    bool is_generic;
    /* Not NULL: it sends probes. It then reuses no connection, tolerates any response, and ends
     * a call after `body_max` bytes. */
    const struct protocol_ops *kubelet;
    bool uses_tls;
    const char *server_name; /* for the next connection; NULL: none */
    struct http_link *links;
    uint32_t opened;           /* connections so far; each has its own source address */
    struct http_buffer header; /* a whole line that http_post adds to each request, or empty */
    struct http_buffer head;   /* of the latest such request */
};

enum http_event {
    HTTP_EVENT_LINE,     /* one line of a stream's response */
    HTTP_EVENT_RESPONSE, /* the body, or the rest of a stream's; ends the call */
    HTTP_EVENT_CLOSED,   /* the connection ended without a complete response; ends the call */
};

/* One request and its response. The caller owns it, and sets the members up to `body_max`. */
struct http_call {
    /* May start or cancel calls, and may free this one once it has ended. */
    void (*on_event)(struct http_call *call, enum http_event event, const char *text);
    /* Gets each piece of the whole body, whatever `body_max` is. May be NULL. */
    void (*on_body)(struct http_call *call, const char *data, size_t size);
    /* Runs when `status` and the headers of the final response are known. May be NULL. */
    void (*on_headers)(struct http_call *call);
    /* Gets a line "name:value" for each header. May be NULL. */
    struct http_buffer *headers;
    /* A stream has its own connection, on which both bodies stay open. */
    bool is_stream;
    /* The monotonic time at which the caller gives up. With http_post, 0 is none. */
    sq_time deadline;
    bool is_head;           /* the response has no body */
    bool is_aws;            /* the client is an AWS SDK, which has its own header for Retry-After */
    uint32_t body_max;      /* with http_send: further bytes of the response body are discarded */
    sq_time retry_after;    /* the delay that the response asks for; -1: none */
    char error_type[80];    /* its header x-amzn-ErrorType, in lower case; "": none */
    char content_type[48];  /* its header Content-Type, in lower case; "": none */
    char location[96];      /* the start of its header Location; "": none */
    bool is_encoded;        /* its body is compressed */
    uint32_t status;        /* the status code of the response */
    struct http_link *link; /* NULL: the call is not in flight */
    struct connection *kept; /* when it ends: its connection, or NULL if that has ended too */
};

/* Sends a POST request. SQ_E_REFUSED: nothing listens. SQ_E_OVERLOADED: as many calls as the option
 * `connections` allows are in flight; streams do not count. */
enum sq_status http_post(struct process *process, struct http_client *client,
                         struct http_call *call, const char *path, const struct http_buffer *body);
/* Sends a complete request for a generic client. SQ_E_REFUSED: nothing listens. SQ_E_OVERLOADED: a
 * connection is needed, and the server's accept queue is full. */
enum sq_status http_send(struct process *process, struct http_client *client,
                         struct http_call *call, const struct http_buffer *message);
/* True if one of the client's connections is open. */
bool http_is_connected(const struct http_client *client);
/* Adds to the request body of a stream that is in flight. */
void http_continue(struct http_call *call, const char *data, size_t size);
/* Stops or resumes reading a stream, so that the server's writes block. The program must be idle
 * when reading resumes. */
void http_set_reading(struct http_call *call, bool is_reading);
/* Closes the connection of a call, if it is in flight. No event follows. */
void http_cancel(struct http_call *call);
/* Violates process.replies, and quotes the start of the response. */
void http_report(struct process *process, const char *problem, const char *data, size_t size);
/* The same for a reply in another protocol, as connection_on_foreign_reply. */
void http_report_foreign(struct process *process, const char *problem, struct sq_buffer reply,
                         const char *sign);
/* True if the response says that its port needs TLS. */
bool http_demands_tls(const struct http_call *call, const char *body);

/* For protocol_ops.receive, .closed and .expired. */
size_t http_receive(struct process *process, struct connection *connection, const char *data,
                    size_t size);
void http_closed(struct process *process, struct connection *connection);
void http_expired(struct process *process, struct connection *connection);

#endif
