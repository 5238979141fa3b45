/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports Toxiproxy proxies from its config file or its API. Each proxy fronts one server, which
 * becomes a node: the first proxy fronts n1. Toxics have no schedule, since they are switched on
 * and off by command, so they are active for a period in the middle of the run. */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/base/units.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define BEGIN_NS    (10 * NS_PER_S)
#define DURATION_NS (30 * NS_PER_S)

static bool is_proxy(const struct yaml_node *node)
{
    return import_find(node, "upstream") != NULL || import_find(node, "toxics") != NULL;
}

static bool is_toxic(const struct yaml_node *node)
{
    return import_find(node, "type") != NULL && import_find(node, "attributes") != NULL;
}

bool toxiproxy_is(const struct yaml_node *document)
{
    const struct yaml_node *first =
        document->kind != YAML_SCALAR && document->count > 0 ? document->items[0] : NULL;
    return is_proxy(document) || is_toxic(document) ||
           (first != NULL && (is_proxy(first) || is_toxic(first)));
}

struct toxic {
    struct import *import;
    const struct yaml_node *from;
    const struct yaml_node *attributes;
    const char *name;
    uint32_t node; /* 0: all */
};

static struct outline *begin(const struct toxic *toxic, const char *action)
{
    struct import *import = toxic->import;
    struct outline *fault = outline_item(outline_list(import->draft, "faults"));
    outline_put(fault, "name", import_name(import, toxic->name, action), NULL);
    outline_put(fault, "kind", strcmp(action, "kill") == 0 ? "NodeChaos" : "NetworkChaos", NULL);
    outline_put(fault, "action", action, NULL);
    if (toxic->node == 0) {
        outline_put(fault, "mode", "all", NULL);
    } else {
        outline_put(outline_at(fault, "selector"), "node",
                    arena_printf(import->arena, "n%" PRIu32, toxic->node), NULL);
    }
    if (strcmp(action, "reset") == 0) { /* of each new connection: again and again */
        outline_put(fault, "every", "1s", "placeholder");
        outline_put(fault, "between", "[10s, 40s]", "placeholder");
    } else {
        outline_put(fault, "at", "10s", "placeholder");
        outline_put(fault, "duration", "30s", "placeholder");
    }
    import_until(import, BEGIN_NS + DURATION_NS);
    return fault;
}

/* From the server to the client is "downstream", the default. */
static void put_stream(const struct toxic *toxic, struct outline *fault)
{
    const char *stream = import_take_text(toxic->import, toxic->from, "stream");
    const bool is_up = stream != NULL && strcmp(stream, "upstream") == 0;
    outline_put(fault, "clients", "true", NULL);
    outline_put(fault, "direction", is_up ? "from" : "to", NULL);
}

static void read_latency(const struct toxic *toxic)
{
    static const struct import_field fields[] = {{"latency", "latency", IMPORT_MS},
                                                 {"jitter", "jitter", IMPORT_MS}};
    struct outline *fault = begin(toxic, "delay");
    put_stream(toxic, fault);
    import_fields(toxic->import, toxic->attributes, outline_at(fault, "delay"), fields,
                  ARRAY_COUNT(fields));
}

static void read_bandwidth(const struct toxic *toxic)
{
    struct outline *fault = begin(toxic, "bandwidth");
    put_stream(toxic, fault);
    const struct yaml_node *rate = import_take(toxic->import, toxic->attributes, "rate");
    const char *value = rate == NULL ? NULL : import_value(toxic->import, rate, IMPORT_COUNT, NULL);
    outline_put(outline_at(fault, "bandwidth"), "rate",
                arena_printf(toxic->import->arena, "%sKB/s", value == NULL ? "1" : value),
                value == NULL ? "placeholder" : NULL);
}

static void name_timeout(const struct toxic *toxic)
{
    const struct yaml_node *timeout = import_take(toxic->import, toxic->attributes, "timeout");
    if (timeout != NULL && timeout->kind == YAML_SCALAR && strcmp(timeout->text, "0") != 0) {
        import_miss(toxic->import, timeout, "the connection is closed after %s ms", timeout->text);
    }
}

static void read_timeout(const struct toxic *toxic)
{
    struct outline *fault = begin(toxic, "partition");
    outline_put(fault, "clients", "true", NULL);
    import_skip(toxic->import, toxic->from, "stream");
    name_timeout(toxic);
}

static void read_reset(const struct toxic *toxic)
{
    static const struct import_field shares[] = {{"toxicity", "percent", IMPORT_SHARE}};
    struct outline *fault = begin(toxic, "reset");
    outline_put(fault, "clients", "true", NULL);
    import_skip(toxic->import, toxic->from, "stream");
    import_fields(toxic->import, toxic->from, fault, shares, ARRAY_COUNT(shares));
    name_timeout(toxic);
}

static void read_toxic(struct import *import, const struct yaml_node *from, const char *proxy,
                       uint32_t node)
{
    static const struct {
        const char *type;
        void (*read)(const struct toxic *toxic);
    } types[] = {{"latency", read_latency},
                 {"bandwidth", read_bandwidth},
                 {"timeout", read_timeout},
                 {"reset_peer", read_reset}};
    const char *type = import_take_text(import, from, "type");
    const char *name = import_take_text(import, from, "name");
    type = type == NULL ? "" : type;
    name = name == NULL ? type : name;
    const struct toxic toxic = {
        .import = import,
        .from = from,
        .attributes = import_take(import, from, "attributes"),
        .name = proxy == NULL ? name : arena_printf(import->arena, "%s-%s", proxy, name),
        .node = node};
    uint32_t row = 0;
    while (row < ARRAY_COUNT(types) && strcmp(types[row].type, type) != 0) {
        row++;
    }
    if (row == ARRAY_COUNT(types)) {
        import_miss(import, from, "the toxic %s", type);
        import_skip(import, from, "attributes|stream|toxicity");
        return;
    }
    types[row].read(&toxic);
    const struct yaml_node *toxicity = import_find(from, "toxicity");
    if (toxicity != NULL && toxicity->kind == YAML_SCALAR &&
        strtol(toxicity->text, NULL, 10) == 1) {
        import_skip(import, from, "toxicity");
    }
}

static void read_proxy(struct import *import, const struct yaml_node *proxy, const char *key,
                       uint32_t node)
{
    const char *name = import_take_text(import, proxy, "name");
    const char *enabled = import_take_text(import, proxy, "enabled");
    const struct yaml_node *toxics = import_take(import, proxy, "toxics");
    name = name == NULL ? key : name;
    import_skip(import, proxy, "listen|upstream|logger");
    for (uint32_t i = 0; toxics != NULL && i < toxics->count; i++) {
        read_toxic(import, toxics->items[i], name, node);
    }
    if (enabled != NULL && strcasecmp(enabled, "false") == 0) {
        const struct toxic down = {.import = import, .from = proxy, .name = name, .node = node};
        (void)begin(&down, "kill");
    }
}

void toxiproxy_read(struct import *import, const struct yaml_node *document)
{
    import_watch(import, document);
    if (is_proxy(document)) {
        read_proxy(import, document, NULL, 0);
        return;
    }
    if (is_toxic(document)) {
        read_toxic(import, document, NULL, 0);
        return;
    }
    for (uint32_t i = 0; i < document->count; i++) {
        const struct yaml_node *item = document->items[i];
        const char *key = document->kind == YAML_MAPPING ? document->keys[i]->text : NULL;
        map_put(&import->taken, (uintptr_t)item, 1);
        if (is_toxic(item)) {
            read_toxic(import, item, NULL, 0);
        } else {
            read_proxy(import, item, key, document->count == 1 ? 0 : i + 1);
        }
    }
    import->nodes = document->count;
}
