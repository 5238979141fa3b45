/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the parts of a network fault that need sockets: the key `ports` and the action
 * `idle-drop`. */
#include "sim/input/build/build.h"

#include "sim/spec/client_group.h"
#include "sim/spec/fault_ports.h"

#define PORT_RANGES_MAX 64

/* Reads a port and advances `text`. Returns 0 if the text does not start with a valid port. */
static uint16_t read_port(const char **text)
{
    uint32_t port = 0;
    for (; **text >= '0' && **text <= '9' && port <= UINT16_MAX; (*text)++) {
        port = 10 * port + (uint32_t)(**text - '0');
    }
    return port <= UINT16_MAX ? (uint16_t)port : 0;
}

static struct spec_port_range read_range(struct build *build, struct view view, const char *text)
{
    const char *rest = text;
    struct spec_port_range range = {.first = read_port(&rest)};
    range.last = range.first;
    if (*rest == '-') {
        rest++;
        range.last = read_port(&rest);
    }
    if (range.first == 0 || range.last == 0 || *rest != '\0') {
        build_complain(build, view, "ports", MISTAKE_INVALID_VALUE,
                       "'%s' is not a port or a range of ports: write numbers from 1 to 65535, "
                       "such as 'ports: [53, 7000-7010]'",
                       arena_one_line(build->arena, text));
    } else if (range.first > range.last) {
        build_complain(build, view, "ports", MISTAKE_REVERSED_RANGE,
                       "the range '%s' ends before it starts: write '%u-%u'", text, range.last,
                       range.first);
    }
    return range;
}

static void read_ports(struct build *build, struct view view, struct spec_fault *fault)
{
    const uint32_t count = view_count(view, "ports");
    if (count == 0 || count > PORT_RANGES_MAX) {
        build_complain(build, view, "ports", MISTAKE_WRONG_LENGTH,
                       "'ports' needs 1 to %d ports or ranges: omit the key to affect all ports",
                       PORT_RANGES_MAX);
        return;
    }
    struct spec_port_range *ranges = arena_alloc_array(build->arena, count, sizeof(*ranges));
    for (uint32_t i = 0; i < count; i++) {
        ranges[i] = read_range(build, view, view_item_text(view, "ports", i));
    }
    fault->ports = ranges;
    fault->port_count = count;
}

/* A group whose model is unknown has its own error, and counts as having sockets. */
static bool selects_sockets(const struct run_spec *spec, const struct spec_selector *selector)
{
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        if (group->model == NULL ||
            (build_is_selected(selector, group) && spec_has_sockets(group))) {
            return true;
        }
    }
    return false;
}

static void check_idle_drop(struct build *build, struct view view, const struct spec_fault *fault)
{
    const bool is_too_short = !fault->has_no_end && fault->duration.kind == DIST_CONSTANT &&
                              fault->duration.a > 0 && fault->duration.a <= fault->idle_timeout_ns;
    if (is_too_short) {
        build_report(build, view, "idleTimeout", diag_demand, MISTAKE_INEFFECTIVE_FAULT,
                     "the fault ends before a connection can be idle for 'idleTimeout': write a "
                     "longer 'duration', or 'duration: forever'");
    }
    const struct node_set clients = spec_client_nodes(build->spec);
    if (fault->targets_clients && node_set_is_empty(&clients)) {
        build_report(build, view, "clients", diag_demand, MISTAKE_UNSUPPORTED_BY_MODEL,
                     "the action 'idle-drop' does not affect built-in clients: remove 'clients', "
                     "or run a real client with 'protocol: client'");
    }
}

void build_ports(struct build *build, struct view view, struct spec_fault *fault)
{
    const bool has_ports = view_has(view, "ports");
    const bool is_idle_drop = fault->action == SPEC_ACTION_IDLE_DROP;
    if (has_ports) {
        read_ports(build, view, fault);
    }
    if (is_idle_drop) {
        check_idle_drop(build, view, fault);
    }
    if ((has_ports || is_idle_drop) && !selects_sockets(build->spec, &fault->selector) &&
        !(fault->has_target && selects_sockets(build->spec, &fault->target))) {
        build_complain(build, view, is_idle_drop ? "action" : "ports", MISTAKE_UNSUPPORTED_BY_MODEL,
                       "'%s' applies only to real programs that use sockets: select nodes with "
                       "'model: process' and a protocol other than 'maelstrom'",
                       is_idle_drop ? "action: idle-drop" : "ports");
    }
}
