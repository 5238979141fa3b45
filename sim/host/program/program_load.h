/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a node that runs the user's client needs to know about the scenario and its peers. */
#ifndef SQUALL_SIM_PROGRAM_LOAD_H
#define SQUALL_SIM_PROGRAM_LOAD_H

#include "sim/base/certificate.h"
#include "sim/base/signature.h"
#include "sim/spec/http.h"
#include "sim/spec/interference.h"
#include "squall.h"

/* The name of the workload that a request's key belongs to. It is never "mixed". */
const char *program_workload(struct sq_env *env, const struct sq_request *request, uint64_t key);
/* The HTTP request that an operation stands for. Also sets `wire`. NULL: it stands for none. */
const struct spec_http_request *program_http_request(struct sq_env *env,
                                                     const struct sq_request *request,
                                                     struct spec_http_wire *wire);
/* True if the load of a valid request has the client of an AWS SDK (sim/spec/http_aws.h). */
bool program_http_is_aws(struct sq_env *env, const struct spec_http_wire *wire);
/* The session of that load (sim/client/session.h), or NULL. */
struct session *program_http_session(struct sq_env *env, const struct spec_http_wire *wire);
/* True if this status is a success of the request. Call it for every response. */
bool program_http_expects(struct sq_env *env, const struct spec_http_wire *wire, uint32_t status);
/* True if the request, which has got a redirect to HTTPS, should not take that as its response. */
bool program_http_needs_tls(struct sq_env *env, const struct spec_http_wire *wire, uint32_t status);
/* True once any fault of the run has begun. */
bool program_has_had_fault(struct sq_env *env);
/* True after the time limit, at which all faults heal. */
bool program_have_faults_ended(struct sq_env *env);
/* Counts a response to a valid request under its `status`, such as "200", in the note that
 * NOTE_HTTP_RESPONSE names. The note keeps the text of the node's first such response. Returns
 * false, and counts nothing, if `text` is NULL and there was none before. */
bool program_note_response(struct sq_env *env, const struct spec_http_wire *wire,
                           const char *status, const char *text);
/* True if a check of the run depends on the order of each client's own operations. */
bool program_needs_sessions(struct sq_env *env);
/* True for a request of sim/client/reader.h. */
bool program_is_from_reader(struct sq_env *env, struct sq_reply_to reply_to);

/* True for a request of squall's own, such as a final read, which is repeated until it succeeds. */
bool program_is_own_request(struct sq_env *env, struct sq_reply_to reply_to);
/* True if the scenario has a recovery test. */
bool program_is_recovery_test(struct sq_env *env);
/* The number of operations that the run has begun. */
uint64_t program_operation_count(struct sq_env *env);
/* Records interference with the node's group. The text is `what`, followed by the group's name. */
void program_interfere(struct sq_env *env, enum interference_kind kind, const char *what);
/* Notes a line of output that rejects a certificate as not yet valid. squall cannot read all of
 * them, such as those in a keystore. */
void program_note_certificate_error(struct sq_env *env, const char *line);
/* A program has opened this file of its disk. Notes a certificate that is invalid at the run's
 * start, which counts only if the run goes wrong (sim/worker/run/certificate_doubt.h). */
void program_note_certificates(struct sq_env *env, const struct certificate_chain *chain,
                               const char *path);
/* Notes that squall has refused a thread or a process, because the node's table is full. */
void program_reach_thread_limit(struct sq_env *env);
/* Records the failure as interference, if the node has reached that limit. */
bool program_blame_thread_limit(struct sq_env *env, const char *event);
/* Records that squall's limit on open files or sockets has refused one. */
void program_reach_file_limit(struct sq_env *env);
/* squall has dropped data or a request of the node. The run ends after the current event, and has
 * no verdict. */
void program_reach_io_limit(struct sq_env *env, const char *what);
/* The recording of CPU time is full. The run ends after the current event, as at time.cpuLimit. */
void program_reach_recording_limit(struct sq_env *env);
/* The signature for a violation of process.runs whose likely cause is a refusal. It reads as
 * "NODE `failure` after `refusal`". Unlike a flag, it also stays with a failure that is reported
 * later, such as that of a cached `setup`. */
struct signature program_sign_refusal(const char *failure, const char *refusal);
/* True if such a failure has hit the node in this run. */
bool program_has_fatal_refusal(struct sq_env *env);
/* True if `accept` makes such a failure of this node the program's own. */
bool program_accepts_refusals(struct sq_env *env);
/* The name of another node that such a failure has put out of service in this run, or NULL. */
const char *program_refused_node(struct sq_env *env);
/* True if the node has reached one of those limits in this run, or if the current violation has
 * that signature. A failure of the check `name` is then recorded as interference, and the caller
 * must not report it. `text` describes the failure, and may be NULL. */
bool program_excuse_failure(struct sq_env *env, const char *name, const char *text);
/* env->state of the index-th other container of the pod that is running; NULL: there are fewer. */
void *program_sibling_state(struct sq_env *env, uint32_t index);
/* The same for the other containers on the node's Docker host. */
void *program_docker_state(struct sq_env *env, uint32_t index);
/* env->state of the index-th node of the group; NULL: it is not running. */
void *program_peer_state(struct sq_env *env, uint32_t index);

#endif
