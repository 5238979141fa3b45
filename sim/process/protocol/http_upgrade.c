/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/protocol/http_upgrade.h"

#include "sim/spec/http.h"

#include <http_parser.h>
#include <stdio.h>

#define SCHEME "https://"
#define HOST   "Host:"

struct http_upgrade http_upgrade_of(const struct http_call *call, const char *path,
                                    const char *host)
{
    const char *location = call->location;
    const size_t length = strcspn(location, " \t");
    struct http_parser_url url = {};
    if (strncasecmp(location, SCHEME, strlen(SCHEME)) != 0 ||
        http_parser_parse_url(location, length, 0, &url) != 0) {
        return (struct http_upgrade){};
    }
    const char *authority = location + strlen(SCHEME);
    const char *target = location + url.field_data[UF_PATH].off;
    const size_t size = url.field_data[UF_PATH].len;
    const bool is_cut = target + size + 1 == location + sizeof(call->location);
    const bool is_same =
        size > 0 && strncmp(target, path, size) == 0 && (is_cut || strcspn(path, "?") == size);
    const size_t host_size = url.field_data[UF_HOST].len;
    const bool is_own = host == nullptr ||
                        (strlen(host) == host_size && strncasecmp(authority, host, host_size) == 0);
    struct http_upgrade upgrade = {
        .status = spec_http_is_upgrade(call->status, is_same && is_own) ? call->status : 0};
    if (upgrade.status != 0 && (is_same || size <= 1)) {
        upgrade.port = url.port != 0 ? url.port : SPEC_HTTP_TLS_PORT;
        (void)snprintf(upgrade.authority, sizeof(upgrade.authority), "%.*s",
                       (int)strcspn(authority, "/?# \t"), authority);
    }
    return upgrade;
}

void http_upgrade_add_headers(struct sq_env *env, const struct http_upgrade *upgrade,
                              const char *headers, struct http_buffer *message)
{
    char host[sizeof(HOST " \r\n") + sizeof(upgrade->authority)];
    http_buffer_add(env, message, host,
                    (size_t)snprintf(host, sizeof(host), HOST " %s\r\n", upgrade->authority));
    for (const char *end = strchr(headers, '\n'); end != nullptr; end = strchr(headers, '\n')) {
        if (strncasecmp(headers, HOST, strlen(HOST)) != 0) {
            http_buffer_add(env, message, headers, (size_t)(end + 1 - headers));
        }
        headers = end + 1;
    }
}

const char *http_host_of(const char *message, char name[HTTP_HOST_SIZE])
{
    const char *line =
        strncasecmp(message, HOST, strlen(HOST)) == 0 ? message : strcasestr(message, "\n" HOST);
    const char *value = line != nullptr ? strchr(line, ':') + 1 : "";
    value += strspn(value, " \t");
    (void)snprintf(name, HTTP_HOST_SIZE, "%.*s", (int)strcspn(value, ": \t\r"), value);
    return name;
}
