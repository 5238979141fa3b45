/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/services.h"

#include "sim/base/order.h"
#include "sim/base/signature.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/client/audit.h"
#include "sim/fault/fault.h"
#include "sim/host/node.h"
#include "sim/host/pod/pod.h"
#include "sim/host/pod/pod_watch.h"
#include "sim/host/program/final_restart.h"
#include "sim/host/program/healing.h"
#include "sim/host/program/last_output.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/operator_ready.h"
#include "sim/host/program/peer.h"
#include "sim/host/program/program.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/dns.h"
#include "sim/spec/lifecycle.h"
#include "sim/spec/outage.h"
#include "sim/spec/verdict.h"

#define POLL_NS (100 * NS_PER_MS)

/* The incarnations are those in which the event last occurred; 0: it never did. */
struct service {
    uint32_t unhealthy_incarnation;
    uint32_t doubted_incarnation; /* its latest probe failed without a fault, in an outage test */
    uint32_t exited_incarnation;
    uint32_t completed_incarnation;
    uint32_t failed_incarnation; /* it violated process.runs, perhaps by a known bug */
    bool has_listened;           /* at time 0, or when a fault began */
    bool is_standby; /* it was running without listening when another node of its group did */
    bool was_healthy;
    bool was_healthy_at_fault;
    bool was_abandoned;      /* it had exited, and only the end of the run restarted it */
    bool has_quit_late;      /* it completed after a fault */
    bool is_set_up;          /* it completed before the end of `system.settle` */
    struct node_set callees; /* the nodes that it has tried to connect to */
    /* Of a node with `protocol: client`, whose processes exit at every start: */
    int64_t looping_since_ns; /* the first such exit that nothing excused; 0: there was none */
    int64_t watched_until_ns; /* by when a start without an exit has ended the loop */
    struct healing healing;
    struct last_output output;
    struct peer peer;
    struct final_restart final_restart;
    enum part_service state;
};

struct services {
    bool has_violation; /* which no entry of `knownDefects` can cover */
    bool has_limit_failure;
    uint64_t limit_failure_event;
    bool is_recorded;
    bool is_waiting;
    bool were_waiting;
    bool *was_open; /* by published port, at the first fault; NULL: none has begun */
    struct service nodes[];
};

struct services *services_new(struct world *world)
{
    const struct run_spec *spec = world->spec;
    for (uint32_t i = 0; i < spec->group_count; i++) {
        if (spec_runs_programs(&spec->groups[i])) {
            return arena_alloc(&world->arena, sizeof(struct services) +
                                                  (spec->node_count * sizeof(struct service)));
        }
    }
    return NULL;
}

static struct service *service_of(const struct node *node)
{
    ASSERT(node->world->services != NULL);
    return &node->world->services->nodes[node->index];
}

struct healing *services_healing(const struct node *node)
{
    return &service_of(node)->healing;
}

struct last_output *services_last_output(const struct node *node)
{
    return &service_of(node)->output;
}

struct peer *services_peer(const struct node *node)
{
    return &service_of(node)->peer;
}

struct final_restart *services_final_restart(const struct node *node)
{
    return &service_of(node)->final_restart;
}

static const struct spec_group *group_of(const struct node *node)
{
    return spec_part_of(&node->world->spec->groups[node->group_index], node->index);
}

/* pod_watch.h evaluates the containers of pods. */
static bool is_service(const struct node *node)
{
    return spec_is_service_part(node->world->spec, group_of(node)) && node_is_member(node) &&
           !pod_has(node);
}

/* With the restart policy `never`, the scenario wants an expected exit to be final. */
static bool has_exited(const struct node *node)
{
    return service_of(node)->exited_incarnation == node->env.incarnation &&
           !node->group->host.restart.is_never;
}

static bool has_failed(const struct node *node)
{
    return service_of(node)->failed_incarnation == node->env.incarnation;
}

bool services_is_listening(struct node *node)
{
    const struct operator_ops *ops = operator_ops_of(node);
    return node->state == NODE_UP && ops != NULL && ops->is_listening(&node->env);
}

static bool is_open(const struct world *world, const struct spec_published *published)
{
    return operator_listens_on(&world->nodes[published->node], published->port);
}

static const struct spec_topology *topology_of(const struct world *world)
{
    static const struct spec_topology none;
    const struct spec_dns *dns = world->spec->dns;
    return dns != NULL && dns->topology != NULL ? dns->topology : &none;
}

/* --------------------------------------------------------------------------------------- events */

/* A port that is open only while a program initializes itself does not count. */
static void note_listeners(const struct world *world, bool only_ready)
{
    for (struct spec_parts at = {.spec = world->spec};
         world->services != NULL && spec_next_part(&at);) {
        struct service *first = &world->services->nodes[at.part->first];
        bool has_listener = false;
        for (uint32_t i = 0; i < at.part->count && spec_runs_programs(at.part); i++) {
            const bool is_ready = spec_program_of(at.part)->ready.count > 0 || first[i].was_healthy;
            first[i].has_listened |= (is_ready || !only_ready) &&
                                     services_is_listening(&world->nodes[at.part->first + i]);
            has_listener = has_listener || first[i].has_listened;
        }
        for (uint32_t i = 0; i < at.part->count && has_listener; i++) {
            first[i].is_standby |=
                !first[i].has_listened && world->nodes[at.part->first + i].state == NODE_UP;
        }
    }
}

void services_start(const struct world *world)
{
    note_listeners(world, true);
}

static void note_published_ports(struct world *world)
{
    const struct spec_topology *topology = topology_of(world);
    if (world->services == NULL || world->services->was_open != NULL ||
        topology->published_count == 0) {
        return;
    }
    world->services->was_open =
        arena_alloc_array(&world->arena, topology->published_count, sizeof(bool));
    for (uint32_t i = 0; i < topology->published_count; i++) {
        world->services->was_open[i] = is_open(world, &topology->published[i]);
    }
}

void services_on_fault(struct world *world)
{
    note_published_ports(world);
    note_listeners(world, false);
    for (uint32_t i = 0; world->services != NULL && i < world->node_count; i++) {
        struct service *service = &world->services->nodes[i];
        service->was_healthy_at_fault |=
            service->was_healthy && service->unhealthy_incarnation == 0;
        healing_on_fault(&world->nodes[i]);
    }
}

/* A server may stop when its disk fails or its memory runs out, and wait for an operator. */
static bool had_resource_fault(const struct node *node)
{
    const struct world *world = node->world;
    for (uint32_t i = 0; i < world->spec->fault_count; i++) {
        const struct spec_fault *fault = &world->spec->faults[i];
        if (fault_traits[fault->action].strains != FAULT_STRAINS_NOTHING &&
            node_set_has(&fault->selector.nodes, node->index) &&
            fault_counts(world->faults)[i].began > 0) {
            return true;
        }
    }
    return false;
}

void services_on_time_limit(const struct world *world)
{
    for (uint32_t i = 0; world->services != NULL && i < world->node_count; i++) {
        const struct node *node = &world->nodes[i];
        world->services->were_waiting |=
            world->spec->fleet.is_asked && services_wait_of(&world->nodes[i]) != SERVICES_NO_WAIT;
        service_of(node)->was_abandoned =
            is_service(node) && has_exited(node) && node->state == NODE_DOWN &&
            !lifecycle_has_completed(node) &&
            services_healing(node)->healed_incarnation != node->env.incarnation &&
            !node->supervisor.is_pending && !had_resource_fault(node);
    }
}

void services_on_health(const struct node *node, bool is_healthy)
{
    service_of(node)->was_healthy |= is_healthy;
    service_of(node)->unhealthy_incarnation = is_healthy ? 0 : node->env.incarnation;
}

void services_on_probe(struct sq_env *env, bool has_passed)
{
    const struct node *node = node_of(env);
    const bool is_doubted = !has_passed && node->world->spec->outage != NULL &&
                            service_of(node)->was_healthy_at_fault &&
                            !disturbance_of(node->world).is_active;
    service_of(node)->doubted_incarnation = is_doubted ? env->incarnation : 0;
}

void services_on_exit(const struct node *node)
{
    service_of(node)->exited_incarnation = node->env.incarnation;
}

void services_on_completion(struct sq_env *env, bool has_peers)
{
    const struct node *node = node_of(env);
    if (node->world->is_auditing && service_of(node)->was_abandoned) {
        return; /* the restart at the time limit has run it again */
    }
    service_of(node)->completed_incarnation = node->env.incarnation;
    service_of(node)->is_set_up |=
        node->world->startup != NULL && spec_program_of(node->group)->settle_ns > 0;
    service_of(node)->has_quit_late =
        node->env.incarnation > 1 || (has_peers && fault_injections(node->world->faults) > 0);
}

void services_on_violation(const struct node *node, const char *name)
{
    const struct world *world = node->world;
    if (world->services != NULL) {
        world->services->has_violation |= world->spec->known_count == 0;
        if (name != NULL && strcmp(name, SPEC_RUNS_CHECK) == 0) {
            service_of(node)->failed_incarnation = node->env.incarnation;
        }
    }
}

void services_on_limit_failure(const struct world *world)
{
    if (!world->services->has_limit_failure) {
        world->services->has_limit_failure = true;
        world->services->limit_failure_event = world_event(world);
    }
}

uint64_t services_limit_failure_event(const struct world *world)
{
    const struct services *services = world->services;
    return services != NULL && services->has_limit_failure ? services->limit_failure_event
                                                           : UINT64_MAX;
}

void services_report_error(struct sq_env *env, const char *text, const struct signature *signature)
{
    const struct node *node = node_of(env);
    struct service *service = node->world->services != NULL ? service_of(node) : NULL;
    const uint32_t failed_incarnation = service != NULL ? service->failed_incarnation : 0;
    program_violate(env, text, *signature);
    if (service != NULL) {
        service->failed_incarnation = failed_incarnation;
    }
}

void services_on_connect(struct sq_env *env, sq_node peer, bool is_accepted)
{
    struct node *node = node_of(env);
    if (peer != node->index && peer < node->world->node_count) {
        node_set_add(&service_of(node)->callees, peer);
        healing_on_connect(node, peer, is_accepted);
    }
}

bool services_has_called_others(struct sq_env *env)
{
    return node_set_count(&service_of(node_of(env))->callees) > 0;
}

bool services_has_called(const struct node *node, const struct node_set *others)
{
    return node_set_meets(&service_of(node)->callees, others);
}

bool services_has_ever_exited(const struct node *node)
{
    return service_of(node)->exited_incarnation != 0;
}

void services_on_loopback_refusal(struct sq_env *env, uint32_t port)
{
    const struct node *node = node_of(env);
    char subject[NOTES_SUBJECT_SIZE];
    (void)snprintf(subject, sizeof(subject), "%s, port %u", group_of(node)->name, port);
    notes_add(&node->world->notes, NOTE_LOOPBACK_ONLY, node->index, subject,
              program_is_in_pod(env)
                  ? "refused a client, because it listened only on a loopback address or on IPv6"
                  : "refused a client, because it listened only on a loopback address");
}

/* -------------------------------------------------------------------------- the state of a node */

/* True if the scenario has stopped the program permanently, or its failure has been reported. */
static bool is_lost(const struct node *node)
{
    return is_service(node) && !lifecycle_has_completed(node) &&
           ((node->state == NODE_DOWN && !has_exited(node)) || has_failed(node));
}

static bool depends_on(struct node *node, struct node *other)
{
    bool depends =
        node_set_has(&service_of(node)->callees, other->index) ||
        node->group_index == other->group_index ||
        (lifecycle_has_shared_volume(&node->env) && lifecycle_has_shared_volume(&other->env));
    for (uint32_t i = 0; i < spec_dependency_count(node->group) && !depends; i++) {
        depends =
            spec_depends_on(spec_dependency_at(node->world->spec, node->group, i), other->index);
    }
    return depends;
}

/* True if the node, or one on which it depends even indirectly, passes the test. */
static bool any_dependency(struct node *node, bool (*test)(const struct node *node))
{
    struct world *world = node->world;
    sq_node queue[NODE_SET_MAX] = {node->index};
    struct node_set seen = node_set_range(node->index, 1);
    uint32_t count = 1;
    for (uint32_t at = 0; at < count; at++) {
        if (test(&world->nodes[queue[at]])) {
            return true;
        }
        for (sq_node i = 0; i < world->node_count; i++) {
            if (!node_set_has(&seen, i) && depends_on(&world->nodes[queue[at]], &world->nodes[i])) {
                node_set_add(&seen, i);
                queue[count++] = i;
            }
        }
    }
    return false;
}

/* The end of the faults restarts the nodes that they held down, which then had no time to run. */
static bool was_held_down(const struct node *node)
{
    return final_restart_earlier_start_ns(node) >= node->world->limit_ns &&
           service_of(node)->exited_incarnation == 0;
}

/* A node may have changed places with a standby. */
static bool has_stopped_listening(struct node *node)
{
    const struct spec_group *group = group_of(node);
    uint32_t standbys = 0;
    uint32_t silent = 0;
    if (!service_of(node)->has_listened || services_is_listening(node)) {
        return false;
    }
    for (uint32_t i = 0; i < group->count; i++) {
        struct node *other = &node->world->nodes[group->first + i];
        const struct service *service = service_of(other);
        standbys += service->is_standby ? 1 : 0;
        silent += (service->has_listened || service->is_standby) && node_is_member(other) &&
                  !services_is_listening(other);
    }
    return silent > standbys;
}

/* Some ports are open only on a leader. */
static bool was_taken_over(const struct world *world, uint16_t port)
{
    const struct spec_topology *topology = topology_of(world);
    for (uint32_t i = 0; i < topology->published_count; i++) {
        if (topology->published[i].port == port && !world->services->was_open[i] &&
            is_open(world, &topology->published[i])) {
            return true;
        }
    }
    return false;
}

static bool has_closed_published_port(const struct node *node)
{
    const struct world *world = node->world;
    const struct spec_topology *topology = topology_of(world);
    for (uint32_t i = 0; world->services->was_open != NULL && i < topology->published_count; i++) {
        const struct spec_published *published = &topology->published[i];
        if (published->node == node->index && world->services->was_open[i] &&
            !is_open(world, published) && !was_taken_over(world, published->port)) {
            return true;
        }
    }
    return false;
}

/* Without a probe of that port, Kubernetes takes such a container for ready. */
static bool is_deaf_container(struct node *node)
{
    return pod_has(node) && node->state == NODE_UP && pod_phase(node) == POD_RUNNING &&
           pod_is_ready(node) && !has_failed(node) && has_stopped_listening(node) &&
           !any_dependency(node, is_lost);
}

enum services_wait services_wait_of(struct node *node)
{
    const bool has_time = node->supervisor.started_ns > 0 && spec_runs_programs(node->group) &&
                          world_now(node->world) - node->supervisor.started_ns <
                              lifecycle_ready_timeout_ns(&node->env);
    if (pod_has(node)) {
        return has_time && is_deaf_container(node) ? SERVICES_STARTING : pod_watch_wait_of(node);
    }
    /* A periodic job backs off between its runs, with or without faults. */
    if (!is_service(node) || lifecycle_has_succeeded(node)) {
        return SERVICES_NO_WAIT;
    }
    if (node->state == NODE_DOWN) {
        return node->supervisor.is_pending ? SERVICES_BACKING_OFF : SERVICES_NO_WAIT;
    }
    if (operator_is_stopping(node)) {
        return SERVICES_STOPPING;
    }
    return has_time && (operator_awaits_ready(node) || has_stopped_listening(node))
               ? SERVICES_STARTING
               : SERVICES_NO_WAIT;
}

bool services_was_never_healthy(const struct node *node)
{
    return node->state == NODE_UP && !service_of(node)->was_healthy &&
           service_of(node)->unhealthy_incarnation == node->env.incarnation;
}

bool services_lacks_dependency(struct node *node)
{
    return any_dependency(node, is_lost);
}

bool services_has_violation(const struct world *world)
{
    return world->services->has_violation;
}

bool services_were_waiting(const struct world *world)
{
    return world->services != NULL && world->services->were_waiting;
}

bool services_can_wait(const struct world *world)
{
    return !world->spec->fleet.is_asked || world->spec->fleet.episodes.checks_return;
}

static const char *find_running_defect(struct node *node)
{
    const struct service *service = service_of(node);
    if (healing_is_unstable(node) ||
        (service->exited_incarnation != 0 && !lifecycle_has_succeeded(node) &&
         world_now(node->world) - node->supervisor.started_ns < VERDICT_RELAPSE_NS)) {
        return "was exiting and restarting";
    }
    if (service->unhealthy_incarnation == node->env.incarnation ||
        service->doubted_incarnation == node->env.incarnation) {
        return "was failing its health check";
    }
    if (has_stopped_listening(node)) {
        return "had stopped listening";
    }
    return services_is_listening(node) && has_closed_published_port(node)
               ? "had stopped listening on one of its published ports"
               : NULL;
}

/* Completes a sentence that starts with the node's name. NULL: the node is not broken, or it might
 * still recover and the run cannot wait for that. */
static const char *find_defect(struct node *node)
{
    const struct service *service = service_of(node);
    if (has_failed(node)) {
        return NULL;
    }
    if (service->was_abandoned) {
        return "had exited, and nothing had restarted it";
    }
    if (!services_can_wait(node->world)) {
        return NULL;
    }
    if (node->state == NODE_DOWN && !healing_is_unstable(node)) {
        const bool is_expected = !has_exited(node) || lifecycle_has_succeeded(node);
        return is_expected ? NULL : "had exited, and was down";
    }
    const char *defect =
        was_held_down(node) || operator_is_stopping(node) ? NULL : find_running_defect(node);
    return defect != NULL && !any_dependency(node, is_lost) ? defect : NULL;
}

bool services_is_sound(struct node *node)
{
    return node->state == NODE_UP && !has_failed(node) && find_defect(node) == NULL;
}

bool services_is_out_of_order(const struct node *node)
{
    const char *word = interference_row_of(INTERFERENCE_UNTESTED_SERVICE)->word;
    const bool is_accepted = service_of(node)->state == SERVICE_BROKEN &&
                             spec_accepts(node->world->spec, word, group_of(node)->name);
    return node->state != NODE_UP || has_failed(node) || is_accepted;
}

bool services_has_sound_dependencies(struct node *node)
{
    struct world *world = node->world;
    bool are_sound = true;
    for (sq_node i = 0; i < world->node_count; i++) {
        struct node *other = &world->nodes[i];
        const bool is_needed = other != node && is_service(other) &&
                               !lifecycle_has_completed(other) && depends_on(node, other);
        are_sound &=
            !is_needed || (services_is_sound(other) && services_wait_of(other) == SERVICES_NO_WAIT);
    }
    return are_sound;
}

/* True for a program without `oneShot` that is no server, and whose exit with 0 was expected. */
static bool is_unmarked_job(const struct node *node)
{
    const struct service *service = service_of(node);
    return service->was_abandoned && service->completed_incarnation != 0 && !service->has_listened;
}

/* Compose does not mark its jobs, so a completion with `oneShot: auto` needs further evidence. */
static enum part_service judge_completion(struct node *node, const char **defect)
{
    const struct service *service = service_of(node);
    if (spec_is_job(spec_program_of(node->group)) || service->is_set_up ||
        lifecycle_must_complete(&node->env)) {
        return SERVICE_COMPLETED;
    }
    if (service->was_healthy) {
        *defect = "had been healthy, but had exited with status 0 and was down";
        return SERVICE_BROKEN;
    }
    *defect =
        service->has_quit_late ? "had exited with status 0 after a fault, and was down" : NULL;
    return service->has_quit_late ? SERVICE_QUIT : SERVICE_COMPLETED;
}

/* ------------------------------------------------------------------------------ client programs */

/* The final reads cannot wait for a store that its client holds. */
bool services_on_client_loop(struct sq_env *env)
{
    struct node *node = node_of(env);
    const struct world *world = node->world;
    struct service *service = service_of(node);
    const int64_t now_ns = world_now(world);
    const bool has_servers = services_has_called_others(env);
    const bool is_excused =
        !world->is_auditing || (has_servers && (disturbance_of(world).is_active ||
                                                !services_has_sound_dependencies(node)));
    if (is_excused || service->looping_since_ns == 0 || now_ns > service->watched_until_ns) {
        service->looping_since_ns = is_excused ? 0 : now_ns;
    }
    service->watched_until_ns = now_ns + SERVICES_CLIENT_DELAY_NS + VERDICT_STABLE_NS;
    return !is_excused && ((!has_servers && audit_is_asked(world->spec)) ||
                           now_ns - service->looping_since_ns >= lifecycle_ready_timeout_ns(env));
}

void services_on_client_response(struct sq_env *env)
{
    struct service *service = service_of(node_of(env));
    service->looping_since_ns = service->watched_until_ns = 0;
}

bool services_are_waiting(struct sq_env *env)
{
    return node_of(env)->world->services->is_waiting;
}

static bool is_looping_client(struct node *node)
{
    return world_now(node->world) < service_of(node)->watched_until_ns && node->state == NODE_UP &&
           services_can_wait(node->world) && !any_dependency(node, is_lost);
}

/* ----------------------------------------------------------------------------- the end of a run */

static bool may_recover(struct node *node)
{
    if (is_looping_client(node)) {
        return true;
    }
    if (is_deaf_container(node)) {
        return services_can_wait(node->world);
    }
    return is_service(node) && !service_of(node)->was_abandoned &&
           (node->state == NODE_UP || node->supervisor.is_pending) && find_defect(node) != NULL &&
           !any_dependency(node, healing_is_stuck);
}

bool services_have_settled(const struct world *world)
{
    uint32_t index = 0;
    while (index < world->node_count && !may_recover(&world->nodes[index])) {
        index++;
    }
    return index == world->node_count || world->services->has_violation;
}

/* Virtual time stops at the last event, and idle programs cause none. */
static void poll_services(void *context, struct sched_event *)
{
    struct world *world = context;
    if (world->services->is_waiting) {
        struct sched_event *next =
            sched_push(&world->sched, time_add(world_now(world), POLL_NS), NULL);
        next->fire = poll_services;
        next->context = world;
    }
}

static bool has_services(const struct world *world)
{
    return world->services != NULL && world->setup_group == NULL;
}

bool services_begin_waiting(struct world *world)
{
    if (!has_services(world) || services_have_settled(world)) {
        return false;
    }
    int64_t longest_ns = 2 * VERDICT_RELAPSE_NS;
    int64_t delay_ns = 0;
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (may_recover(&world->nodes[i])) {
            longest_ns = max_i64(longest_ns, lifecycle_ready_timeout_ns(&world->nodes[i].env));
        }
        delay_ns = max_i64(delay_ns, is_looping_client(&world->nodes[i])
                                         ? VERDICT_WITHIN_NS /* its servers may need that first */
                                         : healing_delay_ns(&world->nodes[i]));
    }
    longest_ns = time_add(longest_ns, delay_ns);
    world->closing_ns = time_add(max_i64(world_now(world), world->limit_ns), longest_ns);
    world->services->is_waiting = true;
    poll_services(world, NULL);
    return true;
}

static bool is_outage_victim(const struct node *node)
{
    const struct run_spec *spec = node->world->spec;
    return spec->outage->service == NULL ||
           node_set_has(&spec->faults[0].selector.nodes, node->index);
}

/* A load may have used up a quota that also applies to the health check. */
static bool has_limited_load(const struct node *node)
{
    const struct vec *notes = &node->world->notes.items;
    bool is_found = false;
    for (uint32_t i = 0; i < notes->count; i++) {
        const struct notes_item *note = vec_at(notes, i);
        is_found |= note->kind == NOTE_HTTP_RESPONSE && note->node == node->index &&
                    strncmp(note->subject, "429 ", strlen("429 ")) == 0;
    }
    return is_found;
}

/* Only an outage test promises that the faults have ended long ago. */
static void report_lost_health(struct node *node)
{
    const struct service *service = service_of(node);
    if (node->world->spec->outage != NULL && service->was_healthy_at_fault &&
        service->unhealthy_incarnation == node->env.incarnation && !has_failed(node) &&
        any_dependency(node, is_outage_victim) && !has_limited_load(node)) {
        program_violate(
            &node->env,
            arena_printf(&node->world->arena, "%s " PHRASE_STAYED_UNHEALTHY, node->env.name),
            signature_of_program(&(struct signature_program){.phrase = PHRASE_STAYED_UNHEALTHY}));
    }
}

bool services_record(struct world *world)
{
    if (!has_services(world)) {
        return false;
    }
    world->services->is_waiting = false;
    world->services->is_recorded = true;
    for (uint32_t i = 0; i < world->node_count && !world->services->has_violation; i++) {
        if (is_service(&world->nodes[i]) && find_defect(&world->nodes[i]) != NULL) {
            healing_report_loop(&world->nodes[i]);
            report_lost_health(&world->nodes[i]);
        }
    }
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct node *node = &world->nodes[i];
        struct service *service = service_of(node);
        const char *defect = NULL;
        if (pod_has(node) && services_can_wait(world) && !world->services->has_violation) {
            defect = is_deaf_container(node) ? "had stopped listening" : pod_watch_problem(node);
            service->state = defect != NULL                  ? SERVICE_BROKEN
                             : lifecycle_has_completed(node) ? SERVICE_COMPLETED
                                                             : SERVICE_RUNNING;
        } else if (!is_service(node) || world->services->has_violation) {
            service->state = SERVICE_RUNNING;
        } else if (lifecycle_has_completed(node) || is_unmarked_job(node)) {
            service->state = judge_completion(node, &defect);
        } else {
            defect = find_defect(node);
            service->state = defect != NULL ? SERVICE_BROKEN : SERVICE_RUNNING;
        }
        if (defect != NULL) {
            notes_add(&world->notes, interference_note(INTERFERENCE_UNTESTED_SERVICE), i,
                      group_of(node)->name,
                      arena_printf(&world->arena, "at the end of the run, %s %s%s", node->env.name,
                                   defect, lifecycle_hint(&node->env)));
        }
    }
    return false;
}

void services_observe(const struct world *world, const struct part_observer *observer)
{
    for (struct spec_parts at = {.spec = world->spec};
         world->services->is_recorded && spec_next_part(&at);) {
        enum part_service state = SERVICE_COMPLETED;
        for (uint32_t i = 0; i < at.part->count; i++) {
            const enum part_service own = world->services->nodes[at.part->first + i].state;
            state = own < state ? own : state;
        }
        if (spec_is_service_part(world->spec, at.part)) {
            observer->observe(observer->context, PART_UNTESTED_SERVICE, at.part->name, state);
        }
    }
}
