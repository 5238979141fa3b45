/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A web application for tests/cli/readers/import_requests.sh, and with an argument its store. It
 * also serves the files of its directory. These variables change it:
 *
 *   WIPES   it deletes all notes when it starts
 *   MOVED   its root redirects to this URL
 *   LOGIN   notes need the token or the cookie of a registered user, and forms a CSRF token
 *   TOKEN   they need this text instead of "Bearer fresh"
 *   CLOSED  nobody can register
 *   STRICT  a registration needs a name, and a login refuses one
 *   EMPTY   notes fail until a request for /initdb
 *   WIZARD  it shows an installer, and is away for 4 s after that was submitted
 *   PENDING an unknown job has this state, and not the status 404
 *   NO_IDS  it returns notes only as a list
 *   LIMIT   a list has this many notes
 *   PAGES   a list takes the parameter `page` */
#include <fcntl.h>
#include <netdb.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define NOTE_SIZE 64L

static char request[4096], body[65536];
static const char *headers;

static bool has(const char *text)
{
    return strstr(request, text) != NULL;
}

static long after(const char *text)
{
    return has(text) ? strtol(strstr(request, text) + strlen(text), NULL, 10) : 0;
}

static void read_body(int file)
{
    size_t size = 0;
    for (ssize_t got; (got = read(file, body + size, sizeof(body) - 1 - size)) > 0;) {
        size += (size_t)got;
    }
    body[size] = '\0';
    close(file);
}

static void serve_store(int client)
{
    const int file =
        open("/data/notes", O_RDWR | O_CREAT | O_SYNC | (*request == 'w' ? O_TRUNC : 0), 0600);
    const long count = lseek(file, 0, SEEK_END) / NOTE_SIZE;
    if (*request == 'a') {
        dprintf(file, "%-*.*s", (int)NOTE_SIZE, (int)NOTE_SIZE, strchr(request, ':') + 1);
        dprintf(client, "{\"note\": {\"owner_id\": 7, \"id\": %ld}}", count + 1);
    } else {
        const ssize_t size =
            pread(file, body, (size_t)(after("count=") * NOTE_SIZE), after("first=") * NOTE_SIZE);
        dprintf(client, "notes %.*s", size > 0 ? (int)size : 0, body);
    }
    close(file);
}

static int call(const char *verb, long first, long count, const char *text)
{
    static struct addrinfo *store;
    if (store == NULL && getaddrinfo(getenv("DB_HOST"), "3306",
                                     &(struct addrinfo){.ai_family = AF_INET}, &store) != 0) {
        return 503;
    }
    const int server = socket(AF_INET, SOCK_STREAM, 0);
    if (connect(server, store->ai_addr, store->ai_addrlen) == 0) {
        dprintf(server, "%s first=%ld count=%ld:%s", verb, first, count, text);
    }
    read_body(server);
    return *body != '\0' ? 200 : 503;
}

static int serve_notes(void)
{
    const char *setting = getenv("LIMIT");
    const long limit = setting != NULL ? strtol(setting, NULL, 10) : 1000;
    const char *token = getenv("TOKEN");
    if (getenv("LOGIN") != NULL && !has(token != NULL ? token : "Bearer fresh") &&
        !has("session=fresh") && !has("X-Api-Key: ZqM-fixed")) {
        return 401;
    }
    if (has("POST ") && has("urlencoded")) {
        headers = "Location: /v/notes\r\n";
        return !has("csrf=a%2Bb")                                      ? 400
               : call("add", 0, 0, strstr(request, "\r\n\r\n")) == 200 ? 302
                                                                       : 503;
    }
    if (has("POST ")) {
        return has("\"open\"") ? call("add", 0, 0, strstr(request, "\r\n\r\n")) : 422;
    }
    if (has("GET /v/notes/")) {
        return getenv("NO_IDS") != NULL ? 404 : call("get", after("/notes/") - 1, 1, "");
    }
    return call("get", getenv("PAGES") != NULL && has("page=") ? (after("page=") - 1) * limit : 0,
                limit, "");
}

static int serve_links(void)
{
    static char location[128];
    const bool is_write = has("url=");
    if (call(is_write ? "add" : "get", after("/s/") - 1, 1,
             is_write ? strstr(request, "url=") : "") != 200) {
        return 503;
    }
    if (is_write) {
        snprintf(body, sizeof(body), "<a href=\"/s/%ld\">", strtol(strrchr(body, ' '), NULL, 10));
        return 200;
    }
    char url[NOTE_SIZE] = "/";
    (void)sscanf(body, "notes url=%63s", url);
    snprintf(location, sizeof(location), "Location: %s\r\n", url);
    headers = location;
    *body = '\0';
    return 302;
}

static int serve_jobs(void)
{
    if (has("POST ")) {
        return call("add", 0, 0, "job") == 200 ? 202 : 503;
    }
    if (call("get", after(has(" /v/jobs") ? "/jobs/" : "/exports/") - 1, 1, "") != 200) {
        return 503;
    }
    const char *state = strstr(body, "job") != NULL ? "done" : getenv("PENDING");
    snprintf(body, sizeof(body), "{\"state\": \"%s\"}", state != NULL ? state : "");
    return state != NULL ? 200 : 404;
}

/* 0: the application is installed. */
static int serve_installer(void)
{
    static time_t installed;
    if (getenv("WIZARD") == NULL || installed != 0) {
        return time(NULL) < installed + 4 ? 503 : 0;
    }
    installed = has("POST /install ") ? time(NULL) : 0;
    headers = "Location: /install\r\n";
    return has(" /install ") ? call("get", 0, 1, "") : 302;
}

static int serve_web(void)
{
    static int registrations;
    static bool has_schema;
    has_schema |= getenv("EMPTY") == NULL || has("GET /initdb ");
    if (has("GET /initdb ") || (has(" /v/notes") && !has_schema)) {
        return has_schema ? 200 : 500;
    }
    if (has(" /v/jobs") || has(" /v/exports")) {
        return serve_jobs();
    }
    if (has("GET /v/shorten?url=") || has("GET /s/")) {
        return serve_links();
    }
    if (getenv("STRICT") != NULL && has(has("\"name\"") ? "POST /v/login " : "POST /v/register ")) {
        return 400;
    }
    if (has("POST /v/register ") && getenv("CLOSED") == NULL) {
        return registrations++ == 0 ? 201 : 409;
    }
    if ((has("POST /v/login ") && registrations > 0) || has("GET /v/login?password=admin ")) {
        headers = has("urlencoded") ? "Set-Cookie: session=fresh; Path=/\r\n" : "";
        snprintf(body, sizeof(body), "%s",
                 has("urlencoded") ? ""
                                   : "{\"token_type\": \"bearer\", \"access_token\": \"fresh\"}");
        return 200;
    }
    if (has(" /v/notes ") || has(" /v/notes?") || has("GET /v/notes/")) {
        return serve_notes();
    }
    if (has("GET / ") && getenv("MOVED") != NULL) {
        static char location[256];
        snprintf(location, sizeof(location), "Location: %s\r\n", getenv("MOVED"));
        headers = location;
        return 302;
    }
    char path[256] = "index.html";
    (void)sscanf(request, "GET /%255[^ ]", path);
    read_body(open(path, O_RDONLY));
    return *body != '\0' && has("GET ") ? 200 : 404;
}

int main(int argc, char **argv)
{
    (void)argv;
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons(argc > 1 ? 3306 : 80)};
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    signal(SIGPIPE, SIG_IGN);
    while (getenv("WIPES") != NULL && call("wipe", 0, 0, "") != 200) {
        sleep(1);
    }
    if (bind(listener, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
        listen(listener, 64) != 0) {
        return 1;
    }
    for (int client; (client = accept(listener, NULL, NULL)) >= 0; close(client)) {
        const ssize_t size = read(client, request, sizeof(request) - 1);
        request[size > 0 ? size : 0] = body[0] = '\0';
        headers = "";
        if (argc > 1) {
            serve_store(client);
            continue;
        }
        const int of_installer = serve_installer();
        const int status = of_installer != 0 ? of_installer : serve_web();
        dprintf(client,
                "HTTP/1.1 %d -\r\nConnection: close\r\nTransfer-Encoding: "
                "chunked\r\n%s\r\n%zx\r\n%s\n\r\n0\r\n\r\n",
                status, headers, strlen(body) + 1, body);
    }
    return 1;
}
