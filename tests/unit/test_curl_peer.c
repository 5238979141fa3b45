/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compares generated commands with what the installed curl sends to a socket on loopback. */
#include "tests/unit/harness.h"

#include "sim/base/rng.h"
#include "sim/import/web/curl.h"

#include <ctype.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define COMMANDS      300
#define REQUEST_BYTES 8192
#define WAIT_MS       20000

struct maker {
    struct arena arena;
    struct rng rng;
};

/* One of the texts between the bars. */
static const char *pick(struct maker *maker, const char *choices)
{
    uint64_t count = 1;
    for (const char *at = choices; *at != '\0'; at++) {
        count += *at == '|';
    }
    for (uint64_t left = rng_below(&maker->rng, count); left > 0; left--) {
        choices = strchr(choices, '|') + 1;
    }
    return arena_strndup(&maker->arena, choices, strcspn(choices, "|"));
}

static const char *several(struct maker *maker, const char *choices)
{
    const char *text = "";
    for (uint64_t left = 1 + rng_below(&maker->rng, 3); left > 0; left--) {
        text = arena_printf(&maker->arena, "%s%s", text, pick(maker, choices));
    }
    return text;
}

static const char *value(struct maker *maker)
{
    return several(maker, "a|12|x y|é|&|=|+|%41|~*|,|\\\\|\\\"|{}|:/");
}

static const char *form_field(struct maker *maker)
{
    const char *name = pick(maker, "a|b[]|two words|q\"");
    const char *quote = pick(maker, "|\"|\"");
    const char *text = value(maker);
    const char *end = pick(maker, *quote != '\0' ? "|;|;type=x| " : "| ");
    const char *attributes = pick(maker, "||;type=text/plain|;type=text/plain; charset=utf-8|"
                                         ";filename=a.png|;filename=\"a;b\";type=a/b|;other=1");
    return arena_printf(&maker->arena, "%s=%s%s%s%s%s", name, quote, text, end, quote, attributes);
}

static const char *body_options(struct maker *maker)
{
    const char *kind = pick(maker, "none|data|data|query|json|form|form");
    const char *text = strcmp(kind, "query") == 0 ? " -G" : "";
    for (uint64_t left = 1 + rng_below(&maker->rng, 3); left > 0 && *kind != 'n'; left--) {
        const char *option =
            pick(maker, *kind == 'f'   ? "-F|--form|--form|--form-string"
                        : *kind == 'j' ? "--json"
                        : *kind == 'q' ? "--data-urlencode"
                                       : "-d|--data-raw|--data-binary|--data-urlencode");
        const char *name = pick(maker, "|=|k=|k=");
        const char *data = *kind == 'f'   ? form_field(maker)
                           : *kind == 'q' ? arena_printf(&maker->arena, "k=%s", value(maker))
                                          : arena_printf(&maker->arena, "%s%s", name, value(maker));
        text = arena_printf(&maker->arena, "%s %s '%s'", text, option, data);
    }
    return text;
}

static const char *arguments(struct maker *maker, uint16_t port)
{
    static const char *const options[] = {
        "||| -X PUT| -XPOST| --request DELETE",

        "||| -u ann:pw| --user 'a b:c:%41'",
        "|||| -H 'Authorization: Token t'| -H 'Authorization:'",
        "|||| -H 'content-type: a/b'| -H 'Content-Type: multipart/form-data'",
        "|| -H 'X-Own:  a b'| -H 'X-Own:'| -H 'X-Own;'",
        "|| -b s=1| -b 's=1; t=2'| -H 'Cookie: u=3'",
        "|| -e http://page.example/| -A agent| -A agent -H 'User-Agent: named'"};
    const char *user = pick(maker, "|||ann:p%40ss@|a%3Ab:c+d@|ann@");
    const char *path = several(maker, "/a|/b.c|/..|/.|/|/%2F|/...");
    const char *query = pick(maker, "||?|?a=1|?a=/../b&|#part");
    const char *text = arena_printf(&maker->arena, "'http://%s127.0.0.1:%u%s%s'%s", user, port,
                                    path, query, body_options(maker));
    for (uint32_t i = 0; i < ARRAY_COUNT(options); i++) {
        text = arena_printf(&maker->arena, "%s%s", text, pick(maker, options[i]));
    }
    /* Some versions of curl ignore this option after -G. */
    text = arena_printf(&maker->arena, "%s%s", text,
                        pick(maker, strstr(text, " -G") != NULL ? "" : "||| --path-as-is"));
    /* For a form, curl would send a boundary without a type. */
    const bool is_typed = web_matches(text, "* -f *|* --form*|*content-type*");
    return arena_printf(&maker->arena, "%s%s", text,
                        pick(maker, is_typed ? "" : "|| -H 'Content-Type:'"));
}

static const char *header_of(struct arena *arena, const char *request, const char *name)
{
    const char *head =
        arena_strndup(arena, request, (size_t)(strstr(request, "\r\n\r\n") - request));
    return web_header(arena, &(struct web_response){.headers = arena_printf(arena, "%s\r\n", head)},
                      name);
}

/* The request that curl sends, with squall's boundary in place of its own. "": there is none. */
static const char *real_request(struct arena *arena, int listener, const char *words)
{
    static const char response[] = "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n";
    char *request = arena_alloc(arena, REQUEST_BYTES);
    /* NOLINTNEXTLINE(cert-env33-c): the shell removes the quotes, as for a user */
    FILE *curl = popen(arena_printf(arena, "curl -q -sS --noproxy '*' -m 20 %s", words), "r");
    const bool is_there = poll(&(struct pollfd){listener, POLLIN, 0}, 1, WAIT_MS) == 1;
    const int peer = is_there ? accept(listener, NULL, NULL) : -1;
    for (size_t size = 0; read(peer, request + size, REQUEST_BYTES - 1 - size) > 0;) {
        const char *end = strstr(request, "\r\n\r\n");
        size = strlen(request);
        if (end != NULL &&
            strlen(end + 4) >= strtoul(header_of(arena, request, "content-length"), NULL, 10)) {
            (void)send(peer, response, strlen(response), MSG_NOSIGNAL);
            break;
        }
    }
    (void)close(peer);
    CHECK(curl != NULL && pclose(curl) == 0);
    /* The letter case of escapes in a query depends on curl's version. */
    for (char *at = request; *at != '\r' && *at != '\0'; at++) {
        if (*at == '%' && at[1] != '\0' && at[2] != '\0') {
            at[1] = (char)toupper((unsigned char)at[1]);
            at[2] = (char)toupper((unsigned char)at[2]);
        }
    }
    const char *boundary = strstr(request, "boundary=");
    if (boundary == NULL) {
        return request;
    }
    boundary += strlen("boundary=");
    return web_replace(arena, request, arena_strndup(arena, boundary, strcspn(boundary, "\r")),
                       WEB_BOUNDARY);
}

/* Each text starts with the command, so that a failure shows it. */
static void compare(struct arena *arena, const char *words, const struct web_request *own,
                    const char *real)
{
    static const char *const names[] = {"host",  "authorization", "content-type", "cookie",
                                        "x-own", "referer",       "user-agent",   "accept"};
    const char *ours = arena_printf(arena, "%s\n%s %s HTTP/1.1\n%s", words,
                                    own->method != NULL ? own->method : "GET", own->path,
                                    own->body != NULL ? own->body : "");
    const char *theirs = arena_printf(arena, "%s\n%.*s\n%s", words, (int)strcspn(real, "\r"), real,
                                      strstr(real, "\r\n\r\n") + 4);
    for (uint32_t i = 0; i < ARRAY_COUNT(names); i++) {
        const char *sent = header_of(arena, real, names[i]);
        const bool is_default = web_matches(sent, "curl/*") || strcmp(sent, "*/*") == 0;
        ours = arena_printf(arena, "%s\n%s: %s", ours, names[i], web_get(&own->headers, names[i]));
        theirs = arena_printf(arena, "%s\n%s: %s", theirs, names[i], is_default ? "" : sent);
    }
    CHECK_TEXT(ours, theirs);
}

TEST(curl_peer, generated_commands_give_the_requests_of_curl)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    const int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    REQUIRE(bind(listener, (struct sockaddr *)&address, sizeof(address)) == 0 &&
            listen(listener, 1) == 0 &&
            getsockname(listener, (struct sockaddr *)&address, &(socklen_t){sizeof(address)}) == 0);
    static struct curl_commands commands;
    struct maker maker = {.rng = rng_stream(1, "curl", 0, "commands")};
    struct diag diag;
    arena_init(&maker.arena);
    diag_init(&diag);
    bool is_fine = true;
    for (uint32_t i = 0; i < COMMANDS && is_fine; i++) {
        const char *words = arguments(&maker, ntohs(address.sin_port));
        const char *real = real_request(&maker.arena, listener, words);
        commands.count = 0;
        is_fine =
            strstr(real, "\r\n\r\n") != NULL &&
            curl_read(arena_printf(&maker.arena, "curl %s", words), &commands, &maker.arena, &diag);
        CHECK_TEXT(is_fine ? "" : words, "");
        if (is_fine) {
            compare(&maker.arena, words, &commands.items[0].request, real);
        }
    }
    diag_release(&diag);
    arena_release(&maker.arena);
    (void)close(listener);
}
