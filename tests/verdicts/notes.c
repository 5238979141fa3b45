/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An application that keeps notes (`notes web`), and its store (`notes store`), which appends them
 * to a file. Each serves one request at a time. These variables change their behavior:
 *
 *   UPSTREAM     the name of the store
 *   WIPES        the application deletes all notes when it starts
 *   FLUSH_MS     it acknowledges a note at once, and stores it this much later
 *   CACHES       it serves this many of its latest notes from memory
 *   FILLS        it serves this many of its first notes from memory
 *   HIDES        it answers a form with this status, and reports errors only in a page's text
 *   POLITE       such a page only has one more word than usual
 *   SWALLOWS     it acknowledges a note that the store did not take
 *   PING_MS      it calls the store with this period
 *   LOGIN        notes need a session, which a restart ends. Its absence gives this status.
 *   UNSYNCED     the store never syncs
 *   KEYED        it finds a note by the {key} that belongs to its {value}
 *   VISIBLE_MS   it shows a note only after this time, like a durable queue with a slow worker */
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define NOTES_MAX 65536
#define PAGE      10
#define TEXT_SIZE 2048

struct note {
    long value;
    long id; /* in the application's cache */
    long at_ms;
};

static struct note notes[NOTES_MAX];
static long count, flushed, secret, flashes;
static int file;
static char request[TEXT_SIZE], headers[TEXT_SIZE], body[TEXT_SIZE];

static void require(bool holds)
{
    if (!holds) {
        perror("unintended failure");
        abort();
    }
}

static long setting(const char *name)
{
    const char *value = getenv(name);
    return value ? strtol(value, NULL, 10) : 0;
}

static long now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return (now.tv_sec * 1000) + (now.tv_nsec / 1000000);
}

/* The number after this text in the request; -1: it lacks the text. */
static long after(const char *text)
{
    const char *at = strstr(request, text);
    return at ? strtol(at + strlen(text), NULL, 10) : -1;
}

static void set_timeouts(int connection)
{
    const struct timeval timeout = {.tv_usec = 50000};
    setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
    setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
}

static int serve_store(void)
{
    long first = after("/one/") >= 0 ? after("/one/") : after("/page/");
    for (long id = 0; id < count && setting("KEYED"); id++) {
        first = notes[id].value - 100000000 == first ? id : first;
    }
    const long end = first + (after("/one/") >= 0 ? 1 : PAGE);
    if (after("/wipe/") >= 0) {
        count = 0;
        require(ftruncate(file, 0) == 0);
    } else if (after("/add/") >= 0) {
        notes[count] = (struct note){after("/add/"), count, now_ms()};
        require(write(file, &notes[count], sizeof(*notes)) == sizeof(*notes));
        require(setting("UNSYNCED") || fsync(file) == 0);
        snprintf(body, sizeof(body), "%ld", count++);
    }
    for (long id = first; id >= 0 && id < end && id < count; id++) {
        if (!setting("VISIBLE_MS") || now_ms() >= notes[id].at_ms + setting("VISIBLE_MS")) {
            snprintf(body + strlen(body), 32, "note%ld ", notes[id].value);
        }
    }
    return after("/one/") >= 0 && !*body ? 404 : 200;
}

/* Returns the store's status, and sets `body`. */
static int call(const char *verb, long number)
{
    static struct addrinfo *store;
    char response[TEXT_SIZE] = "";
    if (!store && getaddrinfo(getenv("UPSTREAM"), "80", &(struct addrinfo){.ai_family = AF_INET},
                              &store) != 0) {
        return 503;
    }
    const int connection = socket(AF_INET, SOCK_STREAM, 0);
    require(connection >= 0);
    set_timeouts(connection);
    const bool is_answered =
        connect(connection, store->ai_addr, store->ai_addrlen) == 0 &&
        dprintf(connection, "GET /%s/%ld HTTP/1.1\r\n\r\n", verb, number) > 0 &&
        read(connection, response, sizeof(response) - 1) > 0;
    close(connection);
    snprintf(body, sizeof(body), "%s", is_answered ? strstr(response, "\r\n\r\n") + 4 : "");
    return is_answered ? (int)strtol(response + strlen("HTTP/1.1 "), NULL, 10) : 503;
}

static int add_note(void)
{
    const bool is_form = after("x-www-form-urlencoded") >= 0;
    const long value = after(is_form ? "text=" : "\"text\": \"");
    if (!setting("FLUSH_MS") && call("add", value) != 200 && !setting("SWALLOWS")) {
        snprintf(headers, sizeof(headers), "Location: /notes\r\n");
        snprintf(body, sizeof(body),
                 setting("POLITE") ? "created id %ld leider" : "Could not save %ld", value);
        flashes += setting("HIDES") == 302;
        return setting("HIDES") ? (int)setting("HIDES") : 503;
    }
    const long id = after("?id=") >= 0 ? after("?id=") : strtol(body, NULL, 10);
    notes[count++] = (struct note){value, id, now_ms()};
    snprintf(headers, sizeof(headers), "Location: http://localhost/notes/%ld\r\n", id);
    snprintf(body, sizeof(body), "{\"created\": [{\"id\": %ld}]}", id);
    if (setting("HIDES")) {
        snprintf(headers, sizeof(headers), "Location: /notes\r\n");
        return (int)setting("HIDES");
    }
    return is_form ? 302 : 201;
}

static int list_notes(void)
{
    const long first = after("page=") > 0   ? (after("page=") - 1) * PAGE
                       : after("skip=") > 0 ? after("skip=")
                                            : 0;
    const int status = call("page", first);
    if (setting("HIDES") && (status != 200 || flashes > 0)) {
        snprintf(body + strlen(body), 32, "<p>StoreError</p>");
        flashes -= flashes > 0;
        return 200;
    }
    if (*body) {
        snprintf(body + strlen(body), 96,
                 "<a href=\"notes?all&amp;skip=%ld\" rel='nofollow older'>", first + PAGE);
        snprintf(headers, sizeof(headers),
                 "Link: </>; rel=up, <?skip=%ld>; rel=\"next\"\r\nCursor: %ld\r\n", first + PAGE,
                 first + PAGE);
    }
    return status;
}

static int serve_web(void)
{
    if (after("GET /login") >= 0) {
        snprintf(headers, sizeof(headers), "Set-Cookie: Visit=%ld; Path=/\r\n", secret);
        snprintf(body, sizeof(body), "<input value='a&#43;%ld' name=csrf>", secret);
    } else if (after("POST /login") >= 0) {
        if (after("Visit=") != secret || after("csrf=a%2B") != secret) {
            return 403;
        }
        snprintf(body, sizeof(body), "{\"token\": \"T%ld\"}", secret);
    } else if (after(" /notes") < 0) {
        snprintf(body, sizeof(body), "Notes");
    } else if (setting("LOGIN") && (after("Visit=") != secret || after("Bearer T") != secret)) {
        snprintf(headers, sizeof(headers), "Location: /login?next=notes\r\n");
        return (int)setting("LOGIN");
    } else if (after("GET /notes/") < 0) {
        return after("POST ") >= 0 ? add_note() : list_notes();
    } else {
        const long id = after("GET /notes/");
        for (long i = count - 1; i >= 0; i--) {
            if (notes[i].id == id && (i >= count - setting("CACHES") || i < setting("FILLS"))) {
                snprintf(body, sizeof(body), "note%ld", notes[i].value);
                return 200;
            }
        }
        return call("one", id);
    }
    return 200;
}

static void work(void)
{
    static long ping_ms;
    while (setting("FLUSH_MS") && flushed < count &&
           now_ms() >= notes[flushed].at_ms + setting("FLUSH_MS") &&
           call("add", notes[flushed].value) == 200) {
        flushed++;
    }
    if (setting("PING_MS") && now_ms() >= ping_ms) {
        ping_ms = now_ms() + setting("PING_MS");
        call("ping", 0);
    }
}

int main(int argument_count, char **arguments)
{
    const bool is_store = argument_count > 1 && strcmp(arguments[1], "store") == 0;
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(80)};
    signal(SIGPIPE, SIG_IGN);
    secret = now_ms();
    if (is_store) {
        file = open("notes.data", O_RDWR | O_CREAT | O_APPEND, 0600);
        require(file >= 0);
        count = read(file, notes, sizeof(notes)) / (long)sizeof(*notes);
        require(ftruncate(file, count * (long)sizeof(*notes)) == 0);
        sync();
    }
    while (setting("WIPES") && call("wipe", 0) != 200) {
        poll(NULL, 0, 100);
    }
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    require(listener >= 0 &&
            setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) == 0 &&
            bind(listener, (const struct sockaddr *)&address, sizeof(address)) == 0 &&
            listen(listener, 128) == 0);
    for (;;) {
        if (poll(&(struct pollfd){listener, POLLIN, 0}, 1,
                 setting("FLUSH_MS") || setting("PING_MS") ? 40 : -1) <= 0) {
            work();
            continue;
        }
        const int client = accept(listener, NULL, NULL);
        require(client >= 0 && count < NOTES_MAX);
        set_timeouts(client);
        memset(request, 0, sizeof(request));
        *headers = *body = '\0';
        if (read(client, request, sizeof(request) - 1) > 0) {
            const int status = is_store ? serve_store() : serve_web();
            dprintf(client, "HTTP/1.1 %d -\r\nConnection: close\r\n%sContent-Length: %zu\r\n\r\n%s",
                    status, headers, strlen(body), body);
        }
        close(client);
    }
}
