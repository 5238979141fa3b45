/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/program_load.h"

#include "sim/base/base.h"
#include "sim/base/secrets.h"
#include "sim/client/workload.h"
#include "sim/fault/fault.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/program.h"
#include "sim/host/program/services.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/group_title.h"
#include "sim/spec/http_aws.h"
#include "sim/spec/judging.h"
#include "sim/spec/part.h"
#include "sim/spec/pod.h"

#include <stdio.h>
#include <string.h>

#define USUALLY_NEEDS_TLS 1U /* the higher bits are the classes of status */
#define HTTP_NOT_MODIFIED 304

#define THREAD_LIMIT_SUBJECT "clone (too many threads or processes)"
#define REFUSAL_SIGNATURE    "(refusal) " /* no check has this name */
#define AFTER_LIMIT          " after a node reached squall's limit on "
#define FILES                "open files and sockets"
#define THREADS              "threads and processes"

const char *program_workload(struct sq_env *env, const struct sq_request *request, uint64_t key)
{
    const struct world *world = node_of(env)->world;
    const uint32_t caller = request->reply_to.caller & 0xffff; /* the endpoint (net.c) */
    /* A node between the load and the client forwards the requests of the first load. */
    const uint32_t load = caller >= world->node_count ? caller - world->node_count : 0;
    const enum spec_workload workload =
        load < world->spec->load_count ? world->spec->loads[load].workload : SPEC_WORKLOAD_REGISTER;
    return spec_workload_row_of(workload, key)->word;
}

const struct spec_http_request *program_http_request(struct sq_env *env,
                                                     const struct sq_request *request,
                                                     struct spec_http_wire *wire)
{
    const struct run_spec *spec = node_of(env)->world->spec;
    struct sq_kv_request head;
    if (!sq_kv_decode(request->data, request->size, &head) || head.padding < sizeof(*wire)) {
        return NULL;
    }
    memcpy(wire, (const char *)request->data + sizeof(head), sizeof(*wire));
    const bool is_valid = wire->magic == SPEC_HTTP_MAGIC && wire->load < spec->load_count &&
                          wire->request < spec->loads[wire->load].request_count;
    return is_valid ? &spec->loads[wire->load].requests[wire->request] : NULL;
}

bool program_http_is_aws(struct sq_env *env, const struct spec_http_wire *wire)
{
    const struct spec_load *load = &node_of(env)->world->spec->loads[wire->load];
    return spec_http_has(&load->client.retry_on_http, SPEC_HTTP_AWS_ERRORS);
}

struct session *program_http_session(struct sq_env *env, const struct spec_http_wire *wire)
{
    return load_workload(node_of(env)->world->loads[wire->load])->session;
}

bool program_have_faults_ended(struct sq_env *env)
{
    return node_of(env)->world->is_auditing;
}

bool program_has_had_fault(struct sq_env *env)
{
    const struct world *world = node_of(env)->world;
    for (uint32_t i = 0; i < world->spec->fault_count; i++) {
        if (fault_counts(world->faults)[i].began > 0) {
            return true;
        }
    }
    return false;
}

bool program_http_expects(struct sq_env *env, const struct spec_http_wire *wire, uint32_t status)
{
    const struct world *world = node_of(env)->world;
    const struct spec_http_request *request =
        &world->spec->loads[wire->load].requests[wire->request];
    /* These redirects ask for the same write at another place. */
    const bool is_unwritten =
        request->operation == SPEC_HTTP_WRITE && (status == 307 || status == 308);
    const bool is_listed = spec_http_has(&request->success, status) && !is_unwritten;
    if (!is_listed || !request->doubts_redirects || status == HTTP_NOT_MODIFIED) {
        return is_listed;
    }
    uint8_t *usual = &load_usual_statuses(world->loads[wire->load])[wire->request];
    *usual |= program_has_had_fault(env) ? 0 : 1U << (status / 100);
    return status / 100 != 3 || (*usual & ~USUALLY_NEEDS_TLS) != 1U << 2;
}

/* A redirect that begins only after a fault is the page's failure. */
bool program_http_needs_tls(struct sq_env *env, const struct spec_http_wire *wire, uint32_t status)
{
    const struct world *world = node_of(env)->world;
    const struct spec_http_request *request =
        &world->spec->loads[wire->load].requests[wire->request];
    if (!request->doubts_redirects) {
        return !request->has_own_success || !spec_http_has(&request->success, status);
    }
    uint8_t *usual = &load_usual_statuses(world->loads[wire->load])[wire->request];
    *usual |= program_has_had_fault(env) ? 0 : USUALLY_NEEDS_TLS;
    return *usual != 1U << 2;
}

bool program_note_response(struct sq_env *env, const struct spec_http_wire *wire,
                           const char *status, const char *text)
{
    struct world *world = node_of(env)->world;
    const struct spec_load *load = &world->spec->loads[wire->load];
    char request[PART_NAME_SIZE];
    char subject[NOTES_SUBJECT_SIZE];
    if (part_request_count(load) > 0) {
        part_request_name(load, (uint32_t)wire->request, request);
    } else { /* an access log has too many paths for a note each */
        (void)snprintf(request, sizeof(request), "%s/replay", load->name);
    }
    (void)snprintf(subject, sizeof(subject), "%s %s", status, request);
    if (text == NULL && !notes_has(&world->notes, NOTE_HTTP_RESPONSE, env->self, subject)) {
        return false;
    }
    notes_add(&world->notes, NOTE_HTTP_RESPONSE, env->self, subject, text != NULL ? text : "");
    return true;
}

bool program_needs_sessions(struct sq_env *env)
{
    static const char *const prefixes[] = {"causal",           "monotonic-", "pram",
                                           "read-your-writes", "sequential", "writes-follow-reads"};
    const struct run_spec *spec = node_of(env)->world->spec;
    for (uint32_t i = 0; i < spec->check_count; i++) {
        for (uint32_t k = 0; k < ARRAY_COUNT(prefixes); k++) {
            if (strncmp(spec->checks[i].name, prefixes[k], strlen(prefixes[k])) == 0) {
                return true;
            }
        }
    }
    return false;
}

bool program_is_from_reader(struct sq_env *env, struct sq_reply_to reply_to)
{
    const bool is_from_load =
        (reply_to.caller & 0xffff) >= node_of(env)->world->node_count; /* net.c */
    return is_from_load && (reply_to.caller >> 16 & 1) != 0;
}

bool program_is_own_request(struct sq_env *env, struct sq_reply_to reply_to)
{
    return node_of(env)->world->is_auditing || program_is_from_reader(env, reply_to);
}

bool program_is_recovery_test(struct sq_env *env)
{
    return node_of(env)->world->spec->metastability.is_asked;
}

uint64_t program_operation_count(struct sq_env *env)
{
    return node_of(env)->world->history.count;
}

static struct notes_item *add_interference(struct sq_env *env, enum interference_kind kind,
                                           const char *what)
{
    const struct node *node = node_of(env);
    char text[NOTES_TEXT_SIZE];
    const bool is_unnamed =
        spec_is_unnamed(node->world->spec, node->group->name) && text_glob("*the group", what);
    if (is_unnamed) {
        (void)snprintf(text, sizeof(text), "%.*ssystem", (int)(strlen(what) - strlen("group")),
                       what);
    } else {
        (void)snprintf(text, sizeof(text), "%s '%s'", what, node->group->name);
    }
    return notes_add(&node->world->notes, interference_note(kind), node->index, node->group->name,
                     text);
}

void program_interfere(struct sq_env *env, enum interference_kind kind, const char *what)
{
    add_interference(env, kind, what);
}

/* With a shifted clock, the scenario asks for such errors. */
void program_note_certificate_error(struct sq_env *env, const char *line)
{
    struct world *world = node_of(env)->world;
    if (!certificate_is_early(line)) {
        return;
    }
    for (uint32_t i = 0; i < world->spec->fault_count; i++) {
        if (world->spec->faults[i].kind == SPEC_TIME_CHAOS) {
            return;
        }
    }
    char text[CERTIFICATE_TEXT_SIZE];
    (void)snprintf(text, sizeof(text), "%.48s rejected a certificate at the run's date: `%.140s`",
                   env->name, line);
    notes_add(&world->notes, interference_note(INTERFERENCE_INVALID_CERTIFICATE), env->self,
              CERTIFICATE_OF_OUTPUT, text);
}

void program_note_certificates(struct sq_env *env, const struct certificate_chain *chain,
                               const char *path)
{
    struct world *world = node_of(env)->world;
    const struct certificate_use use = {spec_date_ns(world->spec) / NS_PER_S,
                                        kernel_date(env) / NS_PER_S};
    const char *slash = strrchr(path, '/');
    char text[CERTIFICATE_TEXT_SIZE];
    if (certificate_find_invalid(chain, path, use, text)) {
        notes_add(&world->notes, interference_note(INTERFERENCE_INVALID_CERTIFICATE), env->self,
                  slash != NULL ? slash + 1 : path, text);
    }
}

void program_reach_thread_limit(struct sq_env *env)
{
    notes_add(&node_of(env)->world->notes, SQ_NOTE_REFUSED_CALL, env->self, THREAD_LIMIT_SUBJECT,
              "a node can have at most 1,024 threads and 128 processes");
}

bool program_blame_thread_limit(struct sq_env *env, const char *event)
{
    if (!notes_has(&node_of(env)->world->notes, SQ_NOTE_REFUSED_CALL, env->self,
                   THREAD_LIMIT_SUBJECT)) {
        return false;
    }
    char text[288];
    (void)snprintf(text, sizeof(text), "%.160s" AFTER_LIMIT THREADS ", in the group", event);
    struct notes_item *note = add_interference(env, INTERFERENCE_THREAD_LIMIT, text);
    note->names_failure |= note->count == 1;
    return true;
}

void program_reach_file_limit(struct sq_env *env)
{
    program_interfere(env, INTERFERENCE_FILE_LIMIT,
                      "a program reached squall's limit on " FILES ", in the group");
}

void program_reach_io_limit(struct sq_env *env, const char *what)
{
    char text[128];
    (void)snprintf(text, sizeof(text), "%s, in the group", what);
    program_interfere(env, INTERFERENCE_IO_LIMIT, text);
    node_of(env)->world->stop_asked = true;
}

void program_reach_recording_limit(struct sq_env *env)
{
    struct world *world = node_of(env)->world;
    notes_add(&world->notes, interference_note(INTERFERENCE_RECORDING_LIMIT), SQ_NODE_NONE, "",
              "the recording of measured CPU time reached its limit of 128 MiB");
    program_spend_cpu_limit(env);
}

struct signature program_sign_refusal(const char *failure, const char *refusal)
{
    struct signature signature = {.text = ""};
    (void)snprintf(signature.text, sizeof(signature.text), REFUSAL_SIGNATURE "%s after %s", failure,
                   refusal);
    return signature;
}

bool program_has_fatal_refusal(struct sq_env *env)
{
    const struct node *node = node_of(env);
    return notes_has(&node->world->notes, interference_note(INTERFERENCE_FATAL_REFUSAL),
                     node->index, node->group->name);
}

bool program_accepts_refusals(struct sq_env *env)
{
    const struct node *node = node_of(env);
    return spec_accepts(node->world->spec, interference_row_of(INTERFERENCE_FATAL_REFUSAL)->word,
                        node->group->name);
}

const char *program_refused_node(struct sq_env *env)
{
    const struct world *world = node_of(env)->world;
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct node *node = &world->nodes[i];
        if (i != env->self && node->state == NODE_DOWN && program_has_fatal_refusal(&node->env)) {
            return node->env.name;
        }
    }
    return NULL;
}

static bool excuse_refusal(struct sq_env *env)
{
    const struct signature *signature = node_of(env)->world->signature;
    char escaped[PROGRAM_ESCAPED_SIZE(SIGNATURE_SIZE)];
    char text[312];
    if (signature == NULL ||
        strncmp(signature->text, REFUSAL_SIGNATURE, strlen(REFUSAL_SIGNATURE)) != 0) {
        return false;
    }
    const char *cause = signature->text + strlen(REFUSAL_SIGNATURE);
    program_escape(cause, strlen(cause), escaped);
    (void)snprintf(text, sizeof(text), "%.64s %.230s, in the group", env->name, escaped);
    program_interfere(env, INTERFERENCE_FATAL_REFUSAL, text);
    return true;
}

/* A program that cannot start, or whose last words name the host, may need a server outside the
 * deployment. A name without a dot is a mistake of the deployment itself. */
static bool excuse_lookup(struct sq_env *env)
{
    const struct world *world = node_of(env)->world;
    const char *word = interference_row_of(INTERFERENCE_REFUSED_LOOKUP)->word;
    for (uint32_t i = 0; i < world->notes.items.count; i++) {
        const struct notes_item *note = vec_at(&world->notes.items, i);
        if (note->kind == SQ_NOTE_REFUSED_LOOKUP && note->node == env->self &&
            strchr(note->subject, '.') != NULL && !spec_accepts(world->spec, word, note->subject) &&
            (world->startup != NULL ||
             (world->signature != NULL && strstr(world->signature->text, note->subject) != NULL))) {
            char text[312];
            (void)snprintf(text, sizeof(text),
                           "%.64s failed after squall refused to look up %.128s, which may need a "
                           "stand-in under 'dns.names', in the group",
                           env->name, note->subject);
            program_interfere(env, INTERFERENCE_FATAL_REFUSAL, text);
            return true;
        }
    }
    return false;
}

/* The first failure after a limit replaces the text of the limit's note. False: there is none. */
static bool blame_limit(struct sq_env *env, enum interference_kind kind, const char *failure)
{
    const struct node *node = node_of(env);
    const struct vec *notes = &node->world->notes.items;
    for (uint32_t i = 0; i < notes->count; i++) {
        struct notes_item *note = vec_at(notes, i);
        if (note->kind != interference_note(kind) || note->node != env->self) {
            continue;
        }
        if (!note->names_failure) {
            note->names_failure = true;
            (void)snprintf(note->text, sizeof(note->text), "%.160s" AFTER_LIMIT "%s, in %s",
                           failure,
                           spec_group_title(node->world->spec,
                                            kind == INTERFERENCE_FILE_LIMIT ? FILES : THREADS)
                               .text,
                           node->group->name);
        }
        if (!spec_accepts(node->world->spec, interference_row_of(kind)->word, node->group->name)) {
            services_on_limit_failure(node->world);
        }
        return true;
    }
    return false;
}

bool program_excuse_failure(struct sq_env *env, const char *name, const char *text)
{
    const struct world *world = node_of(env)->world;
    if (world->setup_group != NULL ||           /* a failed setup leaves nothing to run */
        strcmp(name, SPEC_AGREES_CHECK) == 0) { /* a refused call does not justify other data */
        return false;
    }
    const bool has_ended = strcmp(name, SPEC_RUNS_CHECK) == 0;
    if (excuse_refusal(env) ||
        (has_ended && !program_accepts_refusals(env) && excuse_lookup(env))) {
        return true;
    }
    char failure[192];
    if (has_ended && text != NULL) { /* a semicolon starts the program's last output */
        text = secrets_mask(text);
        (void)snprintf(failure, sizeof(failure), "%.*s", (int)strcspn(text, ";\n"), text);
    } else {
        (void)snprintf(failure, sizeof(failure), "the check '%.64s' failed", name);
    }
    return blame_limit(env, INTERFERENCE_FILE_LIMIT, failure) ||
           (program_blame_thread_limit(env, failure) &&
            blame_limit(env, INTERFERENCE_THREAD_LIMIT, failure));
}

void *program_sibling_state(struct sq_env *env, uint32_t index)
{
    const struct world *world = node_of(env)->world;
    const struct node_set pod = spec_pod_nodes(world->spec, env->self);
    for (sq_node i = 0; i < world->node_count; i++) {
        const struct node *other = &world->nodes[i];
        if (node_set_has(&pod, i) && i != env->self && other->state != NODE_DOWN &&
            other->env.state != NULL && index-- == 0) {
            return other->env.state;
        }
    }
    return NULL;
}

static bool is_on_docker(const struct node *node)
{
    return operator_ops_of(node) != NULL && spec_program_of(node->group)->container_name[0] != '\0';
}

void *program_docker_state(struct sq_env *env, uint32_t index)
{
    const struct world *world = node_of(env)->world;
    for (sq_node i = 0; is_on_docker(node_of(env)) && i < world->node_count; i++) {
        const struct node *other = &world->nodes[i];
        if (i != env->self && other->state != NODE_DOWN && other->env.state != NULL &&
            is_on_docker(other) && index-- == 0) {
            return other->env.state;
        }
    }
    return NULL;
}

void *program_peer_state(struct sq_env *env, uint32_t index)
{
    ASSERT(index < env->group_size);
    const struct node *peer = &node_of(env)->world->nodes[env->group_first + index];
    return peer->state != NODE_DOWN ? peer->env.state : NULL;
}
