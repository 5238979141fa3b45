/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Parses the short syntax of Compose's commands, ports, volumes, devices and extra hosts. */
#include "sim/input/compose/read.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define DIGITS "0123456789"

/* Ends the text at the first separator. Returns the rest, or NULL without a separator. */
static char *cut(char *text, char separator)
{
    char *found = text == NULL ? NULL : strchr(text, separator);
    if (found == NULL) {
        return NULL;
    }
    *found = '\0';
    return found + 1;
}

static char *without_brackets(char *address)
{
    const size_t length = strlen(address);
    if (length > 2 && address[0] == '[' && address[length - 1] == ']') {
        address[length - 1] = '\0';
        return address + 1;
    }
    return address;
}

/* ------------------------------------------------------------------------------- commands */

struct splitter {
    struct text word;
    bool has_word;
    char closer; /* of the open quote, backquote or `$(`, or 0 */
};

/* Handles a character that is no separator. Returns false for a misplaced parenthesis. */
static bool add_character(struct splitter *splitter, char character)
{
    const bool is_quote = character == '"' || character == '\'';
    const char *word = text_of(&splitter->word);
    splitter->has_word = true;
    if (character == splitter->closer) {
        splitter->closer = '\0';
    } else if (splitter->closer != '\0') {
        text_add_bytes(&splitter->word, &character, 1);
        return true;
    } else if (is_quote || character == '`') {
        splitter->closer = character;
    } else if (character == '(' && word[0] != '\0' && word[splitter->word.length - 1] == '$') {
        splitter->closer = ')';
    } else if (character == '(' || character == ')') {
        return false;
    }
    text_add_bytes(&splitter->word, &character, is_quote ? 0 : 1);
    return true;
}

/* `at` is the character after a backslash. A command substitution keeps the backslash. */
static void add_escaped(struct splitter *splitter, const char *at)
{
    if (splitter->closer == '`' || splitter->closer == ')') {
        text_add_bytes(&splitter->word, at - 1, 2);
    } else {
        text_add_bytes(&splitter->word, *at == 'n' ? "\n" : *at == 't' ? "\t" : at, 1);
    }
    splitter->has_word = true;
}

/* Reads one word. Returns its end, or NULL if it is invalid. */
static const char *read_word(struct splitter *splitter, const char *at)
{
    for (; *at != '\0' && (splitter->closer != '\0' || strchr(" \t\r\n;&|<>", *at) == NULL); at++) {
        if (*at == '\\' && splitter->closer != '\'') {
            if (*++at == '\0') {
                return NULL;
            }
            add_escaped(splitter, at);
        } else if (!add_character(splitter, *at)) {
            return NULL;
        }
    }
    /* The number of a redirection such as `2>` is no argument. */
    if (*at == '>' && strspn(text_of(&splitter->word), DIGITS) == splitter->word.length) {
        splitter->has_word = false;
    }
    return splitter->closer == '\0' ? at : NULL;
}

/* No shell runs the command. Compose splits it into words, and stops at a shell operator. */
const struct yaml_node *reading_expand_command(struct reading *reading,
                                               const struct yaml_node *node)
{
    if (node->kind != YAML_SCALAR || yaml_is_null(node)) {
        return node;
    }
    struct collection words;
    struct splitter splitter = {0};
    collection_init(&words, reading->arena, NULL);
    text_init(&splitter.word);
    const char *at = node->text;
    while (at != NULL && *at != '\0' && strchr(";&|<>", *at) == NULL) {
        text_clear(&splitter.word);
        splitter.has_word = false;
        at = read_word(&splitter, at + strspn(at, " \t\r\n"));
        if (splitter.has_word) {
            const char *word = arena_strdup(reading->arena, text_of(&splitter.word));
            collection_append(&words, reading_string(reading, node, word));
        }
    }
    text_release(&splitter.word);
    if (at == NULL) {
        return reading_fail(reading, node, MISTAKE_INVALID_VALUE,
                            "%s has an unclosed quote or an unquoted parenthesis",
                            reading_path(reading));
    }
    if (*at != '\0' && at[strspn(at, "; \n")] != '\0') {
        diag_warn(reading->diag, node->place, node->width, MISTAKE_DISCARDED_VALUE,
                  "%s ends at '%c', as in Docker Compose, because no shell runs it: use sh -c",
                  reading_path(reading), *at);
    }
    return collection_sequence(&words, node);
}

/* ------------------------------------------------------------------------------- ports */

struct port_range {
    uint32_t first;
    uint32_t last;
};

static bool parse_port(const char *text, uint32_t *port)
{
    const size_t length = strspn(text, DIGITS);
    *port = (uint32_t)strtoul(text, NULL, 10);
    return length > 0 && length <= 5 && text[length] == '\0' && *port <= UINT16_MAX;
}

static bool parse_range(char *text, struct port_range *range)
{
    const char *last = cut(text, '-');
    return parse_port(text, &range->first) &&
           parse_port(last == NULL ? text : last, &range->last) && range->first <= range->last;
}

/* Cuts off the field after the last colon. Without a colon, the field is the whole text. */
static char *last_field(char **text)
{
    char *colon = strrchr(*text, ':');
    char *field = colon == NULL ? *text : colon + 1;
    if (colon == NULL) {
        *text += strlen(*text);
    } else {
        *colon = '\0';
    }
    return field;
}

static bool is_address(const char *text)
{
    struct in6_addr address;
    return inet_pton(AF_INET, text, &address) == 1 || inet_pton(AF_INET6, text, &address) == 1;
}

/* Adds the entries of `[[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL]`. Returns false if it is invalid. */
static bool add_ports(struct reading *reading, const struct yaml_node *node,
                      struct collection *ports)
{
    char *rest = arena_strdup(reading->arena, node->text);
    char *target_text = last_field(&rest);
    char *published_text = last_field(&rest);
    const char *address = without_brackets(rest);
    char *suffix = cut(target_text, '/');
    for (char *at = suffix; at != NULL && *at != '\0'; at++) {
        *at = (char)tolower((unsigned char)*at);
    }
    const char *protocol = suffix == NULL || *suffix == '\0' ? "tcp" : suffix;
    const bool is_published = *published_text != '\0';
    struct port_range target = {0};
    struct port_range host = {0};
    if (!parse_range(target_text, &target) || !reading_is_one_of(protocol, "tcp|udp|sctp") ||
        (is_published && !parse_range(published_text, &host)) ||
        (*address != '\0' && !is_address(address))) {
        return false;
    }
    const uint32_t span = target.last - target.first;
    if (is_published && span > 0 && host.last - host.first != span) {
        return false;
    }
    for (uint32_t offset = 0; offset <= span && reading_spend(reading, node); offset++) {
        const char *published = arena_printf(reading->arena, "%" PRIu32, host.first + offset);
        if (span == 0 && host.last > host.first) {
            published = arena_printf(reading->arena, "%s-%" PRIu32, published, host.last);
        }
        struct collection port;
        collection_init(&port, reading->arena, NULL);
        if (*address != '\0') {
            collection_put_text(&port, node, "host_ip", address);
        }
        collection_put_text(&port, node, "target",
                            arena_printf(reading->arena, "%" PRIu32, target.first + offset));
        if (is_published) {
            collection_put_text(&port, node, "published", published);
        }
        collection_put_text(&port, node, "protocol", protocol);
        collection_append(ports, collection_mapping(&port, node));
    }
    return true;
}

const struct yaml_node *reading_expand_ports(struct reading *reading, const struct yaml_node *node)
{
    struct collection ports;
    collection_init(&ports, reading->arena, NULL);
    for (uint32_t index = 0; index < node->count; index++) {
        const struct yaml_node *item = node->items[index];
        if (item->kind != YAML_SCALAR || item->tag == YAML_TAG_RESET) {
            collection_append(&ports, item);
        } else if (!add_ports(reading, item, &ports)) {
            reading_fail(reading, item, MISTAKE_INVALID_VALUE,
                         "invalid port '%s': write [[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL]",
                         item->text);
        }
    }
    return collection_sequence(&ports, node);
}

/* ------------------------------------------------------------------------------- mounts */

/* Like Compose, this ignores unknown options, and `cached` and `delegated` of macOS. */
static void add_volume_options(struct reading *reading, const struct yaml_node *node, char *options,
                               struct collection *mount)
{
    struct collection bind;
    struct collection volume;
    collection_init(&bind, reading->arena, NULL);
    collection_init(&volume, reading->arena, NULL);
    bool is_read_only = false;
    for (char *option = options, *next = NULL; option != NULL; option = next) {
        next = cut(option, ',');
        if (reading_is_one_of(option, "ro|rw")) {
            is_read_only = option[1] == 'o';
        } else if (strcmp(option, "nocopy") == 0) {
            collection_put_text(&volume, node, "nocopy", "true");
        } else if (reading_is_one_of(option, "z|Z")) {
            collection_put_text(&bind, node, "selinux", option);
        } else if (reading_is_one_of(option, "private|rprivate|shared|rshared|slave|rslave")) {
            collection_put_text(&bind, node, "propagation", option);
        }
    }
    const bool is_bind = strcmp(collection_find(mount, "type")->text, "bind") == 0;
    if (is_read_only) {
        collection_put_text(mount, node, "read_only", "true");
    }
    if (is_bind || bind.count > 0) {
        collection_put(mount, reading_string(reading, node, "bind"),
                       collection_mapping(&bind, node));
    }
    if (!is_bind || volume.count > 0) {
        collection_put(mount, reading_string(reading, node, "volume"),
                       collection_mapping(&volume, node));
    }
}

/* A Windows path such as `C:\data` has a colon that separates nothing. */
static char *cut_path(char *text)
{
    const bool has_drive = text != NULL && isalpha((unsigned char)text[0]) && text[1] == ':';
    return cut(has_drive ? text + 2 : text, ':');
}

const struct yaml_node *reading_expand_volume(struct reading *reading, const struct yaml_node *node)
{
    if (node->kind != YAML_SCALAR) {
        return node;
    }
    char *source = arena_strdup(reading->arena, node->text);
    char *target = cut_path(source);
    char *options = cut_path(target);
    if (*source == '\0' || (target != NULL && *target == '\0') ||
        (options != NULL && (*options == '\0' || strchr(options, ':') != NULL))) {
        return reading_fail(reading, node, MISTAKE_INVALID_VALUE,
                            "invalid volume '%s': write [SOURCE:]TARGET[:OPTIONS]", node->text);
    }
    const bool is_bind = target != NULL && (strchr("./~\\", source[0]) != NULL || source[1] == ':');
    struct collection mount;
    collection_init(&mount, reading->arena, NULL);
    collection_put_text(&mount, node, "type", is_bind ? "bind" : "volume");
    if (target != NULL) {
        collection_put_text(&mount, node, "source", source);
    }
    collection_put_text(&mount, node, "target", target != NULL ? target : source);
    add_volume_options(reading, node, options, &mount);
    return collection_mapping(&mount, node);
}

const struct yaml_node *reading_expand_device(struct reading *reading, const struct yaml_node *node)
{
    if (node->kind != YAML_SCALAR) {
        return node;
    }
    char *source = arena_strdup(reading->arena, node->text);
    char *target = cut(source, ':');
    char *permissions = cut(target, ':');
    if (cut(permissions, ':') != NULL) {
        return reading_fail(reading, node, MISTAKE_INVALID_VALUE,
                            "invalid device '%s': write SOURCE[:TARGET[:PERMISSIONS]]", node->text);
    }
    struct collection device;
    collection_init(&device, reading->arena, NULL);
    collection_put_text(&device, node, "source", source);
    collection_put_text(&device, node, "target",
                        target == NULL || *target == '\0' ? source : target);
    collection_put_text(&device, node, "permissions", permissions == NULL ? "rwm" : permissions);
    return collection_mapping(&device, node);
}

/* ------------------------------------------------------------------------------- extra hosts */

/* `name` is NULL if `node` has both the name and the addresses. */
static void add_host(struct reading *reading, const char *name, const struct yaml_node *node,
                     struct collection *hosts)
{
    char *text = arena_strdup(reading->arena, node->kind == YAML_SCALAR ? node->text : "");
    char *addresses = name != NULL ? text : cut(text, strchr(text, '=') != NULL ? '=' : ':');
    name = name != NULL ? name : text;
    if (node->kind != YAML_SCALAR || addresses == NULL || *name == '\0' ||
        strpbrk(name, ":=") != NULL) {
        reading_fail(reading, node, MISTAKE_INVALID_VALUE,
                     "invalid extra host: write NAME=ADDRESS");
        return;
    }
    for (char *address = addresses, *next = NULL; address != NULL; address = next) {
        next = cut(address, ',');
        const char *entry = arena_printf(reading->arena, "%s=%s", name, without_brackets(address));
        collection_append(hosts, reading_string(reading, node, entry));
    }
}

const struct yaml_node *reading_expand_hosts(struct reading *reading, const struct yaml_node *node)
{
    if (node->kind == YAML_SCALAR) {
        return node;
    }
    struct collection hosts;
    collection_init(&hosts, reading->arena, NULL);
    for (uint32_t index = 0; index < node->count; index++) {
        const struct yaml_node *item = node->items[index];
        const char *name = node->kind == YAML_MAPPING ? node->keys[index]->text : NULL;
        const bool is_list = name != NULL && item->kind == YAML_SEQUENCE;
        for (uint32_t at = 0; at < (is_list ? item->count : 1); at++) {
            if (item->tag != YAML_TAG_RESET) {
                add_host(reading, name, is_list ? item->items[at] : item, &hosts);
            }
        }
    }
    return collection_sequence(&hosts, node);
}
