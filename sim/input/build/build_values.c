/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/build/build_values.h"

#include "sim/base/base.h"
#include "sim/spec/client_group.h"
#include "sim/spec/http_session.h"

#define ELEMENT_BYTES_MAX 1024 /* so that the longest scan fits the line of a client's response */

static bool is_register(const struct spec_load *load)
{
    return load->workload == SPEC_WORKLOAD_REGISTER ||
           load->workload == SPEC_WORKLOAD_COMPARE_AND_SET;
}

static bool stores_values(const struct spec_group *group)
{
    return spec_has_protocol(group, SPEC_PROTOCOL_REDIS) ||
           spec_has_protocol(group, SPEC_PROTOCOL_POSTGRES) ||
           spec_has_protocol(group, SPEC_PROTOCOL_ETCD) || spec_is_client_group(group);
}

static bool has_http_write(const struct spec_load *load)
{
    bool has_write = false;
    for (uint32_t i = 0; i < load->request_count; i++) {
        has_write |= load->requests[i].operation == SPEC_HTTP_WRITE;
    }
    return has_write && (load->session == NULL || load->session->insert == NULL);
}

void build_values_check_load(struct build *build, struct view workload,
                             const struct spec_load *load)
{
    if (load->client.target_group >= build->spec->group_count) {
        return;
    }
    const struct spec_group *group = &build->spec->groups[load->client.target_group];
    const bool is_store = spec_runs_programs(group) && stores_values(group);
    if (load->value_format != SPEC_VALUES_AUTO && !is_store && !has_http_write(load)) {
        build_complain(build, workload, "valueFormat", MISTAKE_MISSING_PREREQUISITE,
                       "'valueFormat' requires a target with the protocol redis, postgres, etcd or "
                       "client, or an HTTP load with 'operation: write' and no insert");
    }
    if (load->value_format == SPEC_VALUES_TEXT && spec_is_client_group(group) &&
        (!is_register(load) || load->scan_proportion > 0) &&
        load->value_bytes > ELEMENT_BYTES_MAX) {
        build_complain(
            build, workload, "valueSize", MISTAKE_TOO_LARGE,
            "a text can have at most 1KiB in a workload with lists, transactions or scans");
    }
    if (load->delete_share > 0 && !is_store) {
        build_complain(
            build, workload, "deletes", MISTAKE_MISSING_PREREQUISITE,
            "'deletes' requires a target with the protocol redis, postgres, etcd or client");
    } else if (load->delete_share > 0 && (!is_register(load) || load->executor == SPEC_REPLAY)) {
        build_complain(
            build, workload, "deletes", MISTAKE_MISSING_PREREQUISITE,
            "'deletes' requires the type register or compare-and-set, and no access log");
    }
}

void build_values_check_always(struct build *build, struct view view, const char *name)
{
    /* These must know which write a read saw, and all deletes of a key look the same. */
    static const char *const names[] = {"causal",
                                        "causal-convergence",
                                        "causal-islands",
                                        "causal-memory",
                                        "monotonic-reads",
                                        "monotonic-writes",
                                        "pram",
                                        "read-committed",
                                        "read-uncommitted",
                                        "read-your-writes",
                                        "repeatable-read",
                                        "sequential",
                                        "serializable",
                                        "snapshot-isolation",
                                        "strict-serializable",
                                        "writes-follow-reads"};
    for (uint32_t i = 0; i < ARRAY_COUNT(names) && spec_has_deletes(build->spec); i++) {
        if (strcmp(names[i], name) == 0) {
            build_complain(build, view, NULL, MISTAKE_CONFLICTING_KEYS,
                           "the check '%s' cannot follow deletes: remove the workload's 'deletes', "
                           "or use 'linearizable' or 'no-lost-acked-write'",
                           name);
        }
    }
}
