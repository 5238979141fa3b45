/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Translates between DNS messages and the engine's zone. */
#include "sim/process/host/net/dns_answer.h"

#include "sim/base/dns_name.h"
#include "sim/base/units.h"
#include "sim/host/program/dns_zone.h"
#include "sim/host/program/program.h"
#include "sim/process/host/net/dns_message.h"

#include <stdio.h>

#define SAME_LOOKUP_NS (10 * NS_PER_MS) /* one lookup sends several queries within this time */
#define SRV_WEIGHT     1
#define SRV_BYTES      6 /* before the target */

/* The search domains that the program has in addition to those of resolv.conf. */
static const char *local_domains(const struct sq_env *env)
{
    const char *domains = spec_find_entry(program_options(env)->environment, "LOCALDOMAIN");
    return domains != NULL ? domains : "";
}

/* Removes the first of the space-separated domains that the name ends with. */
static void remove_domain(char *name, const char *domains)
{
    const size_t length = strlen(name);
    while (*domains != '\0' && strlen(name) == length) {
        const size_t size = strcspn(domains, " ");
        name[dns_name_host_length(name, domains, size)] = '\0';
        domains += size + (domains[size] == ' ');
    }
}

/* Without a search domain, a resolver repeats a failed query in the domain of the host name. */
static bool is_retry(struct process *process, const char *last, const char *asked)
{
    const struct shm_hosts *hosts = &process->shm->hosts;
    const char *dot = strchr(shm_hosts_name(hosts, shm_hosts_own(hosts)), '.');
    char name[SHM_NAME];
    if (dot == NULL || dns_zone_search(process->env)[0] != '\0') {
        return false;
    }
    (void)snprintf(name, sizeof(name), "%s", asked);
    remove_domain(name, dot + 1);
    const bool is_repeated = strcmp(name, last) == 0 && strcmp(name, asked) != 0;
    dns_name_normalize(name);
    return is_repeated || !dns_zone_is_outside(process->env, name);
}

/* The subject is the name that the program asked its resolver for, without a search domain. */
static void refuse(struct process *process, struct dns_refusal *last, const char *asked)
{
    const sq_time now = program_now(process->env);
    char name[SHM_NAME];
    char normal[SHM_NAME];
    (void)snprintf(name, sizeof(name), "%.*s", SHM_NAME - 1, asked);
    remove_domain(name, dns_zone_search(process->env));
    remove_domain(name, local_domains(process->env));
    memcpy(normal, name, sizeof(name));
    dns_name_normalize(normal);
    const bool is_repeated =
        strcmp(name, last->name) == 0 && now >= last->time && now - last->time < SAME_LOOKUP_NS;
    if (!is_repeated && dns_zone_is_outside(process->env, normal) &&
        !is_retry(process, last->name, name)) {
        memcpy(last->name, name, sizeof(name));
        last->time = now;
        note_refused_lookup(process, name);
    }
}

static void add_address(struct dns_response *response, const struct dns_answer *answer,
                        uint32_t ipv4)
{
    const bool is_ipv6 = response->query->type == ns_t_aaaa;
    const struct shm_address address =
        shm_address_in_family(shm_address_from_ipv4(ipv4), is_ipv6 ? AF_INET6 : AF_INET);
    dns_response_add(response, answer->ttl_s,
                     (struct sq_buffer){address.bytes, is_ipv6 ? NS_IN6ADDRSZ : NS_INADDRSZ});
}

/* Adds a PTR or SRV record. A node whose name is too long for a label has none. Without a search
 * domain, a container is NAME.NETWORK, as in Docker. */
static void add_host(struct process *process, struct dns_response *response,
                     const struct dns_answer *answer, struct dns_record record)
{
    const sq_node node = record.node;
    const char *domain = node != SQ_NODE_NONE ? process->shm->dns.domain : "";
    domain = domain[0] == '\0' && record.network != NULL ? record.network : domain;
    const size_t offset = response->query->type == ns_t_srv ? SRV_BYTES : 0;
    char name[NS_MAXDNAME];
    uint8_t data[SRV_BYTES + NS_MAXCDNAME] = {0};
    (void)snprintf(name, sizeof(name), "%s.%s",
                   record.name != NULL    ? record.name
                   : node != SQ_NODE_NONE ? program_node_name(process->env, node)
                                          : "localhost",
                   domain);
    if (record.service != NULL) {
        (void)snprintf(name, sizeof(name), "%s%s%s", record.name != NULL ? record.name : "",
                       record.name != NULL ? "." : "", record.service);
    }
    ns_put16(SRV_WEIGHT, data + NS_INT16SZ);
    ns_put16(record.service != NULL ? record.port : answer->port, data + NS_INT16SZ + NS_INT16SZ);
    const int size = ns_name_compress(name, data + offset, NS_MAXCDNAME, NULL, NULL);
    if (size > 0) {
        dns_response_add(response, answer->ttl_s, (struct sq_buffer){data, offset + (size_t)size});
    }
}

static struct dns_answer ask(struct process *process, const struct dns_query *query)
{
    char name[sizeof(query->name)];
    struct shm_address address;
    memcpy(name, query->name, sizeof(name));
    dns_name_normalize(name);
    struct dns_question question = {.asker = process->env->self, .name = name, .type = query->type};
    question.is_reverse = dns_query_reverse(name, &address);
    question.address = shm_address_route(address);
    return dns_zone_ask(process->env, &question);
}

/* Adds a line such as "DNS A db-1: NOERROR, answers: 1" to the detailed trace. */
static void trace_answer(struct sq_env *env, const struct dns_query *query,
                         const struct dns_answer *answer)
{
    static const char *const types[] = {[ns_t_a] = "A",
                                        [ns_t_ptr] = "PTR",
                                        [ns_t_txt] = "TXT",
                                        [ns_t_aaaa] = "AAAA",
                                        [ns_t_srv] = "SRV"};
    static const char *const rcodes[] = {[ns_r_noerror] = "NOERROR",   [ns_r_formerr] = "FORMERR",
                                         [ns_r_servfail] = "SERVFAIL", [ns_r_nxdomain] = "NXDOMAIN",
                                         [ns_r_notimpl] = "NOTIMP",    [ns_r_refused] = "REFUSED",
                                         [ns_r_badvers] = "BADVERS"};
    char text[NS_MAXDNAME + 128];
    if (!env->trace->detail(env, NULL)) {
        return;
    }
    SHM_ASSERT(answer->rcode <= ns_r_badvers && rcodes[answer->rcode] != NULL);
    const char *type = query->type <= ns_t_srv ? types[query->type] : NULL;
    (void)snprintf(text, sizeof(text), "DNS %s %s: %s, answers: %u%s",
                   type != NULL ? type : "query", query->name, rcodes[answer->rcode], answer->count,
                   answer->is_dropped     ? " (dropped)"
                   : answer->delay_ns > 0 ? " (delayed)"
                                          : "");
    env->trace->detail(env, text);
}

void dns_answer(struct process *process, struct dns_refusal *refusal, struct sq_buffer message,
                bool is_tcp, struct dns_reply *reply)
{
    struct dns_query query;
    reply->size = 0;
    if (!dns_query_parse(message, &query)) {
        return;
    }
    const struct dns_answer answer = query.error != 0
                                         ? (struct dns_answer){.rcode = (ns_rcode)query.error}
                                         : ask(process, &query);
    trace_answer(process->env, &query, &answer);
    if (answer.is_dropped) {
        return;
    }
    if (answer.is_outside && !answer.is_injected) {
        refuse(process, refusal, answer.alias != NULL ? answer.alias : query.name);
    }
    struct dns_response response =
        dns_response_begin(&query, reply->data, is_tcp ? sizeof(reply->data) : query.udp_size);
    if (answer.alias != NULL && !answer.is_injected) {
        dns_response_add_alias(&response, answer.ttl_s, answer.alias);
    }
    for (uint32_t i = 0; i < answer.count; i++) {
        if (query.type == ns_t_a || query.type == ns_t_aaaa) {
            add_address(&response, &answer, answer.records[i].address);
        } else {
            add_host(process, &response, &answer, answer.records[i]);
        }
    }
    dns_response_end(&response, answer.rcode, answer.ttl_s);
    reply->size = response.size;
    reply->delay_ns = answer.delay_ns;
}
