/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports Toxiproxy proxies from its config file or its API. Each proxy fronts one server, which
 * becomes a node: the first proxy fronts n1. A toxic affects only the links between that node and
 * its clients. Toxics have no schedule, so they are active in the middle of the run. */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/base/units.h"

#include <inttypes.h>
#include <string.h>

#define END_NS (40 * NS_PER_S)

enum type { LATENCY, BANDWIDTH, TIMEOUT, RESET_PEER };

static bool is_proxy(const struct yaml_node *node)
{
    const struct yaml_node *toxics = import_find(node, "toxics");
    return (*import_peek(node, "upstream") != '\0' && *import_peek(node, "listen") != '\0') ||
           (toxics != NULL && toxics->kind == YAML_SEQUENCE);
}

static bool is_toxic(const struct yaml_node *node)
{
    const struct yaml_node *attributes = import_find(node, "attributes");
    static const char types[] =
        "|latency|bandwidth|timeout|reset_peer|slicer|slow_close|limit_data|";
    char type[64];
    snprintf(type, sizeof(type), "|%s|", import_peek(node, "type"));
    return attributes != NULL && attributes->kind == YAML_MAPPING &&
           strcasestr(types, type) != NULL;
}

/* The API answers POST /populate with {"proxies": [...]}. */
static const struct yaml_node *top_of(const struct yaml_node *document)
{
    const struct yaml_node *proxies = import_find(document, "proxies");
    return proxies != NULL && !is_proxy(proxies) ? proxies : document;
}

bool toxiproxy_fits(const struct yaml_node *document)
{
    const struct yaml_node *top = top_of(document);
    const struct yaml_node *first = top->count > 0 ? top->items[0] : NULL;
    return is_proxy(top) || is_toxic(top) || is_proxy(first) || is_toxic(first);
}

/* A toxic, or a disabled proxy. */
struct toxic {
    struct import *import;
    const struct yaml_node *from;
    const char *name;
    const char *node;
};

static struct outline *begin(const struct toxic *toxic, const char *action)
{
    struct import *import = toxic->import;
    struct outline *fault = outline_item(outline_list(import->draft, "faults"));
    const bool is_network = strcmp(action, "connections") != 0;
    fault->origin = toxic->from;
    outline_put(fault, "name", import_name(import, toxic->name, action), NULL);
    outline_put(fault, "kind", is_network ? "NetworkChaos" : "StressChaos", NULL);
    outline_put(fault, "action", action, NULL);
    outline_put(outline_at(fault, "selector"), "node", toxic->node, NULL);
    if (is_network) {
        outline_put(outline_at(fault, "target"), "node", toxic->node, NULL);
        outline_at(fault, "target")->remark = "no other node: only the links to clients";
        outline_put(fault, "clients", "true", NULL);
    }
    import_until(import, END_NS);
    return fault;
}

/* "downstream", the default, is from the server to the client. */
static struct outline *begin_stream(const struct toxic *toxic, const char *action)
{
    struct outline *fault = begin(toxic, action);
    const int32_t stream =
        import_choice(toxic->import, import_find(toxic->from, "stream"), "downstream|upstream");
    outline_put(fault, "direction", stream == 1 ? "from" : "to",
                stream < 0 ? "Toxiproxy's default: responses only (README, Toxic fields)" : NULL);
    outline_put(fault, "at", "10s", "placeholder");
    outline_put(fault, "duration", "30s", "placeholder");
    return fault;
}

static void read_attributes(const struct toxic *toxic, enum type type)
{
    static const struct import_field delays[] = {{"latency", "latency", IMPORT_MS},
                                                 {"jitter", "jitter", IMPORT_MS}};
    struct import *import = toxic->import;
    const struct yaml_node *attributes = import_mapping(import, toxic->from, "attributes");
    const struct yaml_node *timeout = import_find(attributes, "timeout");
    const struct yaml_node *rate = import_find(attributes, "rate");
    if (type == LATENCY) {
        struct outline *delay = outline_at(begin_stream(toxic, "delay"), "delay");
        outline_put(delay, "latency", "0s", "Toxiproxy's default (toxics/latency.go)");
        import_fields(import, attributes, delay, delays, ARRAY_COUNT(delays));
    } else if (type == BANDWIDTH) {
        const int64_t kilobytes = import_number(import, rate, IMPORT_COUNT);
        if (kilobytes <= 0) {
            import_miss(import, toxic->from, "a bandwidth toxic without a rate has no effect");
            return;
        }
        import_put(import, outline_at(begin_stream(toxic, "bandwidth"), "bandwidth"), "rate",
                   arena_printf(import->arena, "%" PRId64 "KB/s", kilobytes), rate);
    } else if (type == TIMEOUT) {
        (void)begin_stream(toxic, "partition");
    } else {
        struct outline *fault = begin(toxic, "reset");
        outline_put(fault, "every", "1s", "placeholder: Toxiproxy resets each new connection");
        outline_put(fault, "between", "[10s, 40s]", "placeholder");
        import_copy(import, fault, "percent", import_find(toxic->from, "toxicity"), IMPORT_SHARE);
        import_ignore(import, toxic->from, "stream");
    }
    if (type >= TIMEOUT && import_number(import, timeout, IMPORT_MS) > 0) {
        import_miss(import, timeout, "the connection is closed after %s ms", timeout->text);
    }
}

static void read_toxic(struct import *import, const struct yaml_node *from, const char *proxy,
                       const char *node)
{
    const struct yaml_node *toxicity = import_find(from, "toxicity");
    const int32_t type =
        import_choice(import, import_find(from, "type"), "latency|bandwidth|timeout|reset_peer");
    const char *name = import_peek(from, *import_peek(from, "name") != '\0' ? "name" : "type");
    const struct toxic toxic = {import, from, arena_printf(import->arena, "%s-%s", proxy, name),
                                node};
    import_ignore(import, from, "name");
    if (type < 0) {
        import_miss(import, from, "the toxic '%s' is left out", import_peek(from, "type"));
        return;
    }
    const char *share = import_value(import, toxicity, IMPORT_SHARE);
    int64_t millionths = 1000000;
    if (share != NULL && units_ratio(share, &millionths, NULL) && millionths == 0) {
        import_miss(import, from, "a toxic with toxicity 0 has no effect");
        return;
    }
    if (millionths != 1000000 && type != RESET_PEER) {
        import_miss(import, toxicity, "the fault affects all connections, not %s of them", share);
    }
    read_attributes(&toxic, (enum type)type);
}

/* A disabled proxy closes its listener and its connections. The server runs on (proxy.go, stop). */
static void put_disabled(const struct toxic *proxy)
{
    struct import *import = proxy->import;
    struct outline *refusal = begin(proxy, "connections");
    outline_put(refusal, "limit", "0", "a disabled proxy refuses new connections");
    outline_put(refusal, "at", "10s", "placeholder");
    outline_put(refusal, "duration", "30s", "placeholder");
    outline_put(begin(proxy, "reset"), "at", "10s", "and closes the open ones");
    outline_put(outline_at(outline_at(import->draft, "client"), "connection"), "enabled", "true",
                NULL);
}

static void read_proxy(struct import *import, const struct yaml_node *from, const char *key)
{
    const struct yaml_node *toxics = import_list(import, from, "toxics");
    const struct yaml_node *enabled = import_find(from, "enabled");
    const char *name = *import_peek(from, "name") != '\0' ? import_peek(from, "name") : key;
    const struct toxic proxy = {import, enabled, name,
                                arena_printf(import->arena, "n%" PRIu32, ++import->nodes)};
    for (uint32_t i = 0; i < import_length(toxics); i++) {
        read_toxic(import, toxics->items[i], name, proxy.node);
    }
    if (import_number(import, enabled, IMPORT_FLAG) == 0) {
        put_disabled(&proxy);
    } else if (import_length(toxics) == 0) {
        import_miss(import, import_find(from, "upstream"), "the proxy '%s' has no toxics", name);
    }
    import_ignore(import, from, "name|listen|upstream|logger");
}

void toxiproxy_read(struct import *import, const struct yaml_node *documents)
{
    const struct yaml_node *top = top_of(documents->items[0]);
    const bool is_one = is_proxy(top) || is_toxic(top);
    for (uint32_t i = 0; i < (is_one ? 1 : top->count); i++) {
        const struct yaml_node *item = is_one ? top : top->items[i];
        if (import_find(item, "type") != NULL) {
            read_toxic(import, item, "", "n1");
        } else {
            read_proxy(import, item, is_one || top->kind != YAML_MAPPING ? "" : top->keys[i]->text);
        }
    }
    import->is_stateless = true;
    import->nodes = import->nodes > 0 ? import->nodes : 1;
    if (import->nodes > 1) {
        outline_put(outline_at(import->draft, "client"), "route", "round-robin",
                    "placeholder: the clients use all proxies");
    }
}
