/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The scenario key `services`, which has the Services of Kubernetes, and the network settings of
 * pods. Addresses are IPv4 in host order. Names are in lower case and have no final dot. */
#ifndef SQUALL_SPEC_SERVICE_H
#define SQUALL_SPEC_SERVICE_H

#include "sim/base/units.h"
#include "sim/spec/dns.h"
#include "sim/spec/run.h"

#define SPEC_SERVICES_MAX      1000
#define SPEC_SERVICE_PORTS_MAX 256
#define SPEC_CLUSTER_DOMAIN    "cluster.local"
#define SPEC_DEFAULT_NAMESPACE "default"

/* The default of `endpointDelay`. */
#define SPEC_ENDPOINT_DELAY_NS_MIN (100 * NS_PER_MS)
#define SPEC_ENDPOINT_DELAY_NS_MAX (2 * NS_PER_S)

/* The usual range 10.96.0.0/12 is among the later addresses of nodes (node_address.h). */
#define SPEC_API_SERVER      0x0af70001U
#define SPEC_API_SERVER_TEXT "10.247.0.1"
#define SPEC_API_SERVER_PORT 443

/* The default cluster address of an item of `services`. */
static inline uint32_t spec_service_address(uint32_t index)
{
    return SPEC_API_SERVER + 9 + index;
}

/* The choices of the option `dnsPolicy`. */
enum spec_dns_policy { SPEC_DNS_CLUSTER_FIRST, SPEC_DNS_DEFAULT, SPEC_DNS_NONE };

struct spec_service_port {
    const char *name; /* "": none */
    uint16_t port;
    bool is_udp;
    const uint16_t *targets; /* for each of the Service's pods; 0: that pod lacks the port */
};

struct spec_pod_service {
    const char *name;
    const char *namespace_name;
    const char *domain;        /* NAME.NAMESPACE.svc.cluster.local */
    const char *external_name; /* NULL: it is no alias */
    uint32_t address;          /* 0: it is headless, or an alias */
    bool publishes_unready;
    int64_t affinity_ns; /* 0: none */
    const sq_node *pods; /* the main containers that it selects, with the spares */
    uint32_t pod_count;
    const struct spec_service_port *ports;
    uint32_t port_count;
};

/* The settings of one node. The containers of a pod have equal ones. */
struct spec_pod_network {
    sq_node main; /* the node itself, if it is in no pod */
    bool is_in_pod;
    bool sees_cluster; /* it can resolve the names of Services */
    const char *namespace_name;
    const char *hostname;  /* NULL: the name of the pod */
    const char *subdomain; /* "": none */
    const char *search;    /* this and the next are lines of resolv.conf without their keywords */
    const char *options;
};

/* How a load reaches its target. */
struct spec_load_service {
    const struct spec_pod_service *service; /* NULL: it connects to the nodes directly */
    const struct spec_service_port *port;
    /* For each of the Service's pods: its container in the target group, or SQ_NODE_NONE. */
    const sq_node *nodes;
};

struct spec_services {
    const char *domain; /* of the cluster */
    const struct spec_pod_service
        *items; /* the scenario's, then the API server and the name server */
    uint32_t count;
    const struct spec_pod_network *nodes;
    const struct spec_load_service *loads;
    int64_t delay_ns_min; /* until a change of an endpoint takes effect */
    int64_t delay_ns_max;
};

/* NULL: the scenario has neither pods nor Services. */
static inline const struct spec_services *spec_services_of(const struct run_spec *spec)
{
    return spec->dns != NULL ? spec->dns->services : NULL;
}

/* The end of a link as link rules and network faults see it. A pod has that of its main container.
 * `end` is a node, or the node count plus the index of a load. */
static inline uint32_t spec_link_end(const struct run_spec *spec, uint32_t end)
{
    const struct spec_services *services = spec_services_of(spec);
    return services != NULL && end < spec->node_count ? services->nodes[end].main : end;
}

#endif
