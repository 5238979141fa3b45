/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What is measured on a hop: the TCP traffic from one load or group to one port of a group of real
 * programs. docs/reference/traffic.md defines each figure. */
#ifndef SQUALL_SPEC_TRAFFIC_H
#define SQUALL_SPEC_TRAFFIC_H

#include <stdint.h>

#define TRAFFIC_HOPS_MAX 64
#define TRAFFIC_UNKNOWN  (-1) /* a figure that was not measured; NULL in the results file */

/* The figures of one period, in the order of their columns in the tables `hop` and `hop_window`. */
struct traffic_counts {
    int64_t connections; /* attempts, including the failed ones */
    int64_t failed_connections;
    int64_t bytes_sent; /* by the caller */
    int64_t bytes_received;
    int64_t unparsed_bytes; /* of both directions */
    /* The rest is TRAFFIC_UNKNOWN if the protocol is unknown, or if any bytes were not parsed. */
    int64_t requests;
    int64_t responses; /* that reached a waiting caller, including error responses */
    int64_t failures;  /* errors, abandoned requests, and requests whose connection broke */
    int64_t errors;    /* error responses */
    int64_t abandoned; /* requests whose caller gave up before the response */
    int64_t in_flight; /* at the end of the period, including abandoned requests */
    int64_t in_flight_max;
    /* Latency of the responses. It is also TRAFFIC_UNKNOWN if there was no response. */
    int64_t latency_ns_mean;
    int64_t latency_ns_p50;
    int64_t latency_ns_p99;
};

#endif
