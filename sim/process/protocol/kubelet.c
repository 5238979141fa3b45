/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Requests have the headers of Kubernetes' pkg/probe/http/request.go, and a connection each. */
#include "sim/process/protocol/kubelet.h"

#include "sim/base/url.h"
#include "sim/host/pod/pod_action.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/process/deploy/ready.h"
#include "sim/process/deploy/shell.h"
#include "sim/process/host/blame.h"
#include "sim/process/host/net/tcp.h"
#include "sim/process/host/spawn.h"
#include "sim/process/protocol/http.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#define REQUESTS_MAX 10    /* of a chain of redirections */
#define BODY_MAX     10240 /* a probe reads no more of a response */

struct run {
    struct http_call call; /* first, so that the two pointers convert */
    struct run *next;
    struct process *process;
    struct pod_action *action;
    uint64_t serial;
    int32_t pid; /* 0: it is a request, or has been killed */
    uint32_t requests;
    bool has_headers;     /* of the response to the latest request */
    char path[PATH_SIZE]; /* the start of that request's path */
};

struct kubelet {
    struct run *runs;
    struct http_client client;
    struct connection knock; /* no data arrives, because it is closed immediately */
};

static const struct protocol_ops protocol_kubelet = {
    .name = "kubelet", .receive = http_receive, .closed = http_closed};

static struct kubelet *kubelet_of(struct sq_env *env)
{
    void **slot = env->mem->slot(env, &protocol_kubelet);
    if (*slot == NULL) {
        struct kubelet *kubelet = env->mem->alloc(env, sizeof(*kubelet));
        *kubelet = (struct kubelet){.client = {.is_generic = true, .kubelet = &protocol_kubelet}};
        *slot = kubelet;
    }
    return *slot;
}

static void free_run(struct run *run)
{
    struct sq_env *env = run->process->env;
    struct run **link = &kubelet_of(env)->runs;
    while (*link != run) {
        SHM_ASSERT(*link != NULL);
        link = &(*link)->next;
    }
    *link = run->next;
    env->mem->free(env, run);
}

static void end_run(struct run *run, enum pod_result result, const char *text)
{
    pod_action_done(run->action, run->serial, result, text, NULL);
    free_run(run);
}

/* ------------------------------------------------------------------------------------- commands */

static void on_command(struct process *, void *context, const struct shell_result *result)
{
    struct run *run = context;
    pod_action_done(run->action, run->serial,
                    result->failure == NULL ? POD_SUCCESS
                    : result->is_missing    ? POD_ERROR
                                            : POD_FAILURE,
                    result->failure != NULL ? result->failure : "", result->excuse);
    free_run(run);
}

static void start_command(struct run *run)
{
    struct sq_env *env = run->process->env;
    const struct spec_entries handler = run->action->handler;
    const char **words = env->mem->alloc(env, (handler.count + 1) * sizeof(*words));
    uint32_t count = 0;
    for (uint32_t i = 0; i < handler.count; i++) {
        if (handler.items[i].kind == SPEC_PROBE_COMMAND) {
            words[count++] = handler.items[i].text;
        }
    }
    words[count] = NULL;
    const int32_t pid =
        shell_start(run->process, &(struct shell_options){.words = words,
                                                          .timeout_ns = SHELL_NO_TIMEOUT,
                                                          .label = run->action->hook,
                                                          .on_done = on_command,
                                                          .context = run});
    if (pid > 0) {
        run->pid = pid;
    }
    env->mem->free(env, words);
}

/* ------------------------------------------------------------------------------------- requests */

static void add_text(struct sq_env *env, struct http_buffer *message, const char *text)
{
    http_buffer_add(env, message, text, strlen(text));
}

/* The text of the handler's header that starts with "NAME:", or NULL. */
static const char *find_header(struct spec_entries handler, const char *start)
{
    for (uint32_t i = 0; i < handler.count; i++) {
        if (handler.items[i].kind == SPEC_PROBE_HEADERS &&
            strncasecmp(handler.items[i].text, start, strlen(start)) == 0) {
            return handler.items[i].text;
        }
    }
    return NULL;
}

/* An empty value removes the default of this header. */
static bool is_removal(const char *header)
{
    const size_t length = strlen("Accept:");
    return strncasecmp(header, "Accept:", length) == 0 &&
           header[length + strspn(header + length, " ")] == '\0';
}

static void write_origin(const struct run *run, char *text, size_t size)
{
    const uint32_t address = shm_address_route(shm_own_address(run->process->shm));
    (void)snprintf(text, size, "%u.%u.%u.%u:%u", address >> 24, address >> 16 & 0xff,
                   address >> 8 & 0xff, address & 0xff,
                   (unsigned)spec_probe_number(run->action->handler, SPEC_PROBE_PORT));
}

static void write_request(const struct run *run, const char *path, struct http_buffer *message)
{
    struct sq_env *env = run->process->env;
    const struct spec_entries handler = run->action->handler;
    char host[32];
    write_origin(run, host, sizeof(host));
    const char *const defaults[][2] = {
        {"Host:", host},
        {"User-Agent:", run->action->hook != NULL ? "kube-lifecycle/1.34" : "kube-probe/1.34"},
        {"Accept:", "*/*"},
        {"Connection:", "close"}};
    add_text(env, message, path[0] == '/' ? "GET " : "GET /");
    for (const unsigned char *at = (const unsigned char *)path; *at != '\0' && *at != '#'; at++) {
        char escaped[4];
        (void)snprintf(escaped, sizeof(escaped), *at <= ' ' || *at > '~' ? "%%%02X" : "%c", *at);
        add_text(env, message, escaped);
    }
    add_text(env, message, " HTTP/1.1\r\n");
    for (size_t i = 0; i < sizeof(defaults) / sizeof(defaults[0]); i++) {
        if (find_header(handler, defaults[i][0]) == NULL) {
            add_text(env, message, defaults[i][0]);
            add_text(env, message, " ");
            add_text(env, message, defaults[i][1]);
            add_text(env, message, "\r\n");
        }
    }
    for (uint32_t i = 0; i < handler.count; i++) {
        if (handler.items[i].kind == SPEC_PROBE_HEADERS && !is_removal(handler.items[i].text)) {
            add_text(env, message, handler.items[i].text);
            add_text(env, message, "\r\n");
        }
    }
    add_text(env, message, "\r\n");
}

static void send_request(struct run *run, const char *path)
{
    struct sq_env *env = run->process->env;
    struct http_client *client = &kubelet_of(env)->client;
    struct http_buffer message = {0};
    write_request(run, path, &message);
    client->port = (uint32_t)spec_probe_number(run->action->handler, SPEC_PROBE_PORT);
    run->requests++;
    run->has_headers = false;
    (void)snprintf(run->path, sizeof(run->path), "%s%s", path[0] == '/' ? "" : "/", path);
    const enum sq_status status = http_send(run->process, client, &run->call, &message);
    env->mem->free(env, message.data);
    if (status != SQ_OK) {
        end_run(run, POD_FAILURE, "could not connect");
    }
}

enum redirection {
    REDIRECTION_NONE, /* the response is final, or names another host */
    REDIRECTION_FOLLOWED,
    REDIRECTION_UNSUPPORTED, /* the kubelet would follow it */
};

/* Resolves the response's location against its request. False: a buffer was too short for that. */
static bool resolve(const struct run *run, bool has_host, char path[PATH_SIZE])
{
    const char *location = run->call.location;
    const bool is_location_whole = strlen(location) + 1 < sizeof(run->call.location);
    const bool is_base_whole = strlen(run->path) + 1 < sizeof(run->path);
    const bool needs_base = !has_host && location[0] != '/';
    struct text target;
    text_init(&target);
    url_add_target(&target, location, run->path);
    const bool fits = snprintf(path, PATH_SIZE, "%s", text_of(&target)) < PATH_SIZE;
    text_release(&target);
    return fits && is_location_whole && (is_base_whole || !needs_base);
}

/* Writes the path of a redirection that is followed. */
static enum redirection redirection_of(const struct run *run, char path[PATH_SIZE])
{
    const struct http_call *call = &run->call;
    const char *location = call->location;
    const bool redirects =
        (call->status >= 301 && call->status <= 303) || call->status == 307 || call->status == 308;
    if (!redirects || location[0] == '\0') {
        return REDIRECTION_NONE;
    }
    const size_t first = strcspn(location, ":/?#");
    const char *rest = location[first] == ':' ? location + first + 1 : location;
    if (strncmp(rest, "//", 2) != 0) {
        return rest == location && resolve(run, false, path) ? REDIRECTION_FOLLOWED
                                                             : REDIRECTION_UNSUPPORTED;
    }
    char origin[32];
    write_origin(run, origin, sizeof(origin));
    const char *host = rest + 2;
    const char *tail = host + strcspn(host, "/?#");
    const char *user_end = memchr(host, '@', (size_t)(tail - host));
    host = user_end != NULL ? user_end + 1 : host;
    const size_t length = strcspn(host, ":/?#");
    if (length != strcspn(origin, ":") || strncmp(host, origin, length) != 0) {
        return REDIRECTION_NONE;
    }
    const int64_t port = host + length + 1 < tail ? strtol(host + length + 1, NULL, 10) : 80;
    const bool is_http = rest == location || strncasecmp(location, "http:", 5) == 0;
    const bool is_same_port = port == spec_probe_number(run->action->handler, SPEC_PROBE_PORT);
    return is_http && is_same_port && user_end == NULL && resolve(run, true, path)
               ? REDIRECTION_FOLLOWED
               : REDIRECTION_UNSUPPORTED;
}

static void on_headers(struct http_call *call)
{
    struct run *run = (struct run *)call;
    char path[PATH_SIZE];
    run->has_headers = true;
    if (run->action->serial == run->serial && run->action->hook == NULL) {
        run->action->awaits_body = redirection_of(run, path) == REDIRECTION_NONE;
    }
}

/* A hook succeeds with any response. Neither it nor a redirection needs a complete body. */
static void on_response(struct http_call *call, enum http_event event, const char *)
{
    struct run *run = (struct run *)call;
    char text[PATH_SIZE];
    const enum redirection redirection = redirection_of(run, text);
    if (event != HTTP_EVENT_RESPONSE && !run->has_headers) {
        end_run(run, POD_FAILURE, "got no complete HTTP response");
    } else if (redirection != REDIRECTION_NONE && run->requests == REQUESTS_MAX) {
        end_run(run, POD_FAILURE, "stopped after 10 redirections");
    } else if (redirection == REDIRECTION_FOLLOWED) {
        send_request(run, text);
    } else if (redirection == REDIRECTION_UNSUPPORTED) {
        (void)snprintf(text, sizeof(text),
                       "a probe or hook needs another handler, because squall cannot follow its "
                       "redirection to %s, in the group",
                       call->location);
        program_interfere(run->process->env, INTERFERENCE_POD_LIMIT, text);
        end_run(run, POD_SUCCESS, "");
    } else if (event != HTTP_EVENT_RESPONSE && run->action->hook == NULL) {
        end_run(run, POD_ERROR, "got only a part of the response's body");
    } else if (run->action->hook != NULL || (call->status >= 200 && call->status < 400)) {
        end_run(run, POD_SUCCESS, "");
    } else {
        (void)snprintf(text, sizeof(text), "got the HTTP status %u", call->status);
        end_run(run, POD_FAILURE, text);
    }
}

/* ----------------------------------------------------------------------------- struct pod_ops */

/* As containerd does, a timeout kills only the command's own process. Its children live on. */
static void cancel_runs(struct kubelet *kubelet, const struct pod_action *action)
{
    for (struct run *run = kubelet->runs, *next = NULL; run != NULL; run = next) {
        next = run->next;
        if (run->action != action || run->serial == action->serial || action->hook != NULL) {
            continue;
        }
        if (run->pid > 0) {
            launch_signal(run->process, run->pid, SIGKILL);
            run->pid = 0;
        } else if (run->requests > 0) {
            http_cancel(&run->call);
            free_run(run);
        }
    }
}

static void update(struct sq_env *env, void *argument)
{
    struct kubelet *kubelet = kubelet_of(env);
    struct pod_action *action = argument;
    cancel_runs(kubelet, action);
    if (pod_action_take(action, env)) {
        const struct spec_entry *path = spec_probe_entry(action->handler, SPEC_PROBE_PATH);
        struct run *run = env->mem->alloc(env, sizeof(*run));
        *run = (struct run){
            .call = {.on_event = on_response, .on_headers = on_headers, .body_max = BODY_MAX},
            .next = kubelet->runs,
            .process = process_of(env),
            .action = action,
            .serial = action->serial};
        kubelet->runs = run;
        if (spec_probe_entry(action->handler, SPEC_PROBE_PORT) != NULL) {
            send_request(run, path != NULL ? path->text : "/");
        } else {
            start_command(run);
        }
    }
    run_until_idle(process_of(env));
}

static void knock(struct sq_env *env, void *port)
{
    struct kubelet *kubelet = kubelet_of(env);
    const uint32_t socket =
        tcp_open_client(process_of(env), (uint32_t)*(const int64_t *)port,
                        tcp_kubelet_address(kubelet->client.opened++), &kubelet->knock);
    if (socket != SHM_SOCKETS) {
        tcp_stream(process_of(env), socket)->ends_at_fin = true;
        tcp_close_client(process_of(env), socket);
    }
    run_until_idle(process_of(env));
}

static bool is_backlog_full(struct sq_env *env, uint32_t port)
{
    return tcp_is_backlog_full(process_of(env), port, tcp_kubelet_address(0));
}

static void on_ready(struct sq_env *env)
{
    blame_on_ready(process_of(env));
}

static const char *blame(struct sq_env *env, int64_t ns)
{
    return blame_wait(process_of(env), ns);
}

void kubelet_begin(struct process *process)
{
    static const struct pod_ops ops = {.update = update,
                                       .knock = knock,
                                       .is_backlog_full = is_backlog_full,
                                       .on_ready = on_ready,
                                       .blame = blame,
                                       .report = ready_report_pod};
    if (program_is_in_pod(process->env)) {
        pod_attach(process->env, &ops);
    }
}
