/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The HTTP service of the verdict matrix. Its argument is its role:
 *
 *   store   answers by itself
 *   web     calls UPSTREAM once for each request
 *   proxy   passes each request to a member of UPSTREAM, and tries the others after a failure
 *   worker  calls UPSTREAM every PERIOD_MS, and has no port
 *   check   is the health check of a container
 *
 * Environment variables add defects and quirks: see `struct settings`. The log has a line
 * "event: NAME" when one has happened. Every message is small enough to arrive in one read. */
#include <netdb.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define NEVER (INT64_MAX / 2)
#define LOCK  "/tmp/lock"

enum { SESSIONS_MAX = 256, MEMBERS_MAX = 5, POOL_MAX = 20, KEYS_MAX = 1024, CALL_TIMEOUT_MS = 200 };

/* Each is read from the variable with its name in capitals. */
static struct settings {
    const char *upstream; /* host names, separated by spaces */
    int64_t members;      /* the number of their addresses */
    const char *route;    /* round-robin, first, or evict: a member that failed becomes a standby */
    int64_t detect_ms;    /* a proxy tries no other member until one has failed for this long */
    int64_t pool;         /* connections to each member, which are used in turn */
    int64_t stuck;        /* the number that is never opened again after a failure */
    int64_t back_off_ms;  /* ... or only after this time */
    int64_t pings;        /* the first connection fetches jobs, and the others send keep-alives */
    const char *symptom;  /* error, slow, hang, redirect, crash or unhealthy */
    const char *trigger;  /* of the symptom: start, restart (after a kill) or reconnect */
    int64_t onset_ms;     /* from the trigger to the symptom */
    int64_t lasts_ms;
    int64_t recurs_ms;
    int64_t permille;   /* of the requests that show the symptom */
    const char *prefix; /* of the paths that show it */
    int64_t slow_ms;
    int64_t work_ms;    /* for each request, one at a time; failed ones are redone later */
    int64_t cache_keys; /* each request needs a random one, which is fetched once */
    int64_t period_ms;
    int64_t start_ms;
    int64_t drain_ms;       /* from SIGTERM to the exit */
    int64_t fail_fast;      /* calls UPSTREAM at the start, and exits if any call fails */
    int64_t memory_kib;     /* touched at the start */
    int64_t request_rounds; /* of computation for each request */
    int64_t restart_rounds; /* of computation after a kill */
} settings;

struct member {
    struct sockaddr_in address;
    int pool[POOL_MAX]; /* idle connections, or 0 */
    int64_t calls, lost_ms, failing_ms;
    bool has_answered, is_down, was_lost;
};

enum phase { PHASE_FREE, PHASE_IDLE, PHASE_DELAYED, PHASE_CONNECTING, PHASE_CALLING, PHASE_FAILED };

/* A client's connection and its current request, or a call of the service's own. */
struct session {
    enum phase phase;
    int client, call; /* descriptors, or 0 */
    int64_t due_ms, member, slot, attempts, key;
    bool closes;
};

static struct session sessions[SESSIONS_MAX];
static struct member members[MEMBERS_MAX];
static bool is_cached[KEYS_MAX];
static int64_t member_count, cached_count, turn, backlog, now_ms, busy_until_ms;
static int64_t triggered_ms = NEVER;
static const char *role;
static volatile sig_atomic_t is_stopping;
static volatile char *ballast;

/* The driver must not take an unintended failure for the detection of a defect. */
static _Noreturn void die(void)
{
    perror("unintended failure");
    abort();
}

static bool is(const char *one, const char *other)
{
    return strcmp(one, other) == 0;
}

static const char *text(const char *name)
{
    const char *value = getenv(name);
    return value ? value : "";
}

static int64_t number(const char *name, int64_t fallback)
{
    return *text(name) ? strtoll(text(name), NULL, 10) : fallback;
}

static void read_settings(void)
{
    settings = (struct settings){
        .upstream = text("UPSTREAM"),
        .members = number("MEMBERS", 1),
        .route = text("ROUTE"),
        .detect_ms = number("DETECT_MS", 0),
        .pool = number("POOL", 1),
        .stuck = number("STUCK", 0),
        .back_off_ms = number("BACK_OFF_MS", NEVER),
        .pings = number("PINGS", 0),
        .symptom = text("SYMPTOM"),
        .trigger = text("TRIGGER"),
        .onset_ms = number("ONSET_MS", 0),
        .lasts_ms = number("LASTS_MS", NEVER),
        .recurs_ms = number("RECURS_MS", NEVER),
        .permille = number("PERMILLE", 1000),
        .prefix = text("PREFIX"),
        .slow_ms = number("SLOW_MS", 0),
        .work_ms = number("WORK_MS", 0),
        .cache_keys = number("CACHE_KEYS", 0),
        .period_ms = number("PERIOD_MS", NEVER),
        .start_ms = number("START_MS", 0),
        .drain_ms = number("DRAIN_MS", 0),
        .fail_fast = number("FAIL_FAST", 0),
        .memory_kib = number("MEMORY_KIB", 0),
        .request_rounds = number("REQUEST_ROUNDS", 0),
        .restart_rounds = number("RESTART_ROUNDS", 0),
    };
    if (settings.members > MEMBERS_MAX || settings.pool > POOL_MAX ||
        settings.cache_keys > KEYS_MAX) {
        die();
    }
}

static void read_clock(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    now_ms = (now.tv_sec * 1000) + (now.tv_nsec / 1000000);
}

static void event(const char *name)
{
    static const char *last = "";
    if (!is(name, last)) {
        fprintf(stderr, "event: %s\n", name);
    }
    last = name;
}

/* Each round needs the one before it, so it takes about 5 cycles on any CPU. */
static void compute(int64_t rounds)
{
    static volatile uint64_t result = 1;
    uint64_t value = result;
    for (int64_t round = 0; round < rounds; round++) {
        value = (value ^ (value >> 29)) * 0x9e3779b97f4a7c15U;
    }
    result = value;
    if (rounds > 0) {
        event("computed");
    }
}

static void trigger(const char *name)
{
    event(name);
    if (is(settings.trigger, name)) {
        triggered_ms = now_ms;
    }
}

static bool shows(const char *symptom)
{
    int64_t age_ms = now_ms - triggered_ms - settings.onset_ms;
    if (!is(settings.symptom, symptom) || age_ms < 0 ||
        age_ms % settings.recurs_ms >= settings.lasts_ms || random() % 1000 >= settings.permille) {
        return false;
    }
    event(symptom);
    return true;
}

static void hang_up(int *descriptor)
{
    if (*descriptor > 0) {
        close(*descriptor);
    }
    *descriptor = 0;
}

static struct session *session_open(int client)
{
    for (struct session *session = sessions; session < sessions + SESSIONS_MAX; session++) {
        if (session->phase == PHASE_FREE) {
            *session = (struct session){.phase = PHASE_IDLE, .client = client, .due_ms = NEVER};
            return session;
        }
    }
    die();
}

static void session_close(struct session *session)
{
    hang_up(&session->client);
    hang_up(&session->call);
    session->phase = PHASE_FREE;
}

static void respond(struct session *session, int status)
{
    session->phase = PHASE_IDLE;
    session->due_ms = NEVER;
    if (session->client) {
        char response[128];
        int size = snprintf(
            response, sizeof(response), "HTTP/1.1 %d -\r\n%sContent-Length: 2\r\n\r\n%s", status,
            status == 302 ? "Location: /maintenance\r\n" : "", status == 200 ? "ok" : "no");
        send(session->client, response, (size_t)size, MSG_NOSIGNAL);
    }
    if (!session->client || session->closes) {
        session_close(session);
    }
}

/* The addresses are kept, because no fault of the matrix changes one. */
static bool resolve(void)
{
    if (member_count == settings.members) {
        return true;
    }
    char names[128];
    snprintf(names, sizeof(names), "%s", settings.upstream);
    member_count = 0;
    for (const char *name = strtok(names, " "); name; name = strtok(NULL, " ")) {
        struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM};
        struct addrinfo *found = NULL;
        if (getaddrinfo(name, "80", &hints, &found) != 0) {
            return false;
        }
        for (struct addrinfo *one = found; one && member_count < settings.members;
             one = one->ai_next) {
            memcpy(&members[member_count++].address, one->ai_addr, sizeof(struct sockaddr_in));
        }
        freeaddrinfo(found);
    }
    return member_count == settings.members;
}

static void call_fail(struct session *session)
{
    session->phase = PHASE_FAILED;
    session->due_ms = now_ms;
}

/* One broken connection discards the member's whole pool. */
static void call_break(struct session *session)
{
    struct member *member = &members[session->member];
    hang_up(&session->call);
    for (int slot = 0; slot < POOL_MAX; slot++) {
        hang_up(&member->pool[slot]);
    }
    member->lost_ms = now_ms;
    member->is_down = member->was_lost = member->has_answered;
    call_fail(session);
}

static void call_send(struct session *session)
{
    const char *request = settings.pings && session->slot == 0
                              ? "GET /queues/mail/jobs?limit=1 HTTP/1.1\r\nHost: upstream\r\n\r\n"
                              : "GET / HTTP/1.1\r\nHost: upstream\r\n\r\n";
    session->phase = PHASE_CALLING;
    if (send(session->call, request, strlen(request), MSG_NOSIGNAL) < 0) {
        call_break(session);
    }
}

static void call_start(struct session *session)
{
    struct member *member = &members[session->member];
    session->attempts++;
    session->slot = member->calls++ % settings.pool;
    session->due_ms = now_ms + CALL_TIMEOUT_MS;
    if (member->was_lost && session->slot < settings.stuck &&
        now_ms - member->lost_ms < settings.back_off_ms) {
        event("stuck");
        call_fail(session);
    } else if (member->pool[session->slot]) {
        session->call = member->pool[session->slot];
        member->pool[session->slot] = 0;
        call_send(session);
    } else if (!resolve()) {
        call_fail(session);
    } else {
        session->call = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
        if (session->call < 0) {
            die();
        }
        session->phase = PHASE_CONNECTING;
        /* An error shows when the request is sent. */
        (void)connect(session->call, (struct sockaddr *)&member->address, sizeof(member->address));
    }
}

static void call_retry(struct session *session)
{
    if (settings.fail_fast) {
        event("gave-up");
        exit(1);
    }
    int64_t *failing_ms = &members[session->member].failing_ms;
    *failing_ms = *failing_ms ? *failing_ms : now_ms;
    if (is(role, "proxy") && now_ms - *failing_ms >= settings.detect_ms &&
        session->attempts < settings.members) {
        session->member = (session->member + 1) % settings.members;
        call_start(session);
    } else {
        backlog++;
        respond(session, 503);
    }
}

static void enqueue(int64_t requests)
{
    busy_until_ms =
        (busy_until_ms > now_ms ? busy_until_ms : now_ms) + (requests * settings.work_ms);
    if (busy_until_ms > now_ms + 1000) {
        event("backlog");
    }
}

static void call_finish(struct session *session)
{
    struct member *member = &members[session->member];
    char response[256] = "";
    if (read(session->call, response, sizeof(response) - 1) <= 0) {
        call_break(session);
        return;
    }
    hang_up(&member->pool[session->slot]);
    member->pool[session->slot] = session->call;
    session->call = 0;
    /* An occasional caller keeps no connection, which could be stale at its next use. */
    if (settings.cache_keys ||
        (!session->client && !settings.stuck && settings.period_ms >= 10000)) {
        hang_up(&member->pool[session->slot]);
        event("closed");
    }
    if (!strstr(response, " 200 ")) {
        call_fail(session);
        return;
    }
    if (member->is_down) {
        trigger("reconnect");
        enqueue(backlog);
    }
    backlog = member->failing_ms = 0;
    member->is_down = false;
    member->has_answered = true;
    if (settings.cache_keys && !is_cached[session->key]) {
        is_cached[session->key] = true;
        if (++cached_count == settings.cache_keys) {
            event("warm");
        }
    }
    respond(session, 200);
}

static void serve(struct session *session)
{
    session->key = settings.cache_keys ? random() % settings.cache_keys : 0;
    if (is(role, "store") || is_cached[session->key]) {
        respond(session, 200);
        return;
    }
    session->attempts = 0;
    session->member = is(settings.route, "first") ? 0 : turn++ % settings.members;
    if (is(settings.route, "evict") && members[session->member].is_down) {
        event("evicted");
        session->member = (session->member + 1) % settings.members;
    }
    call_start(session);
}

static void receive(struct session *session)
{
    char request[1024] = "";
    if (read(session->client, request, sizeof(request) - 1) <= 0) {
        session_close(session);
        return;
    }
    session->closes = strcasestr(request, "connection: close") != NULL;
    if (strstr(request, "GET /health ")) {
        respond(session, shows("unhealthy") ? 503 : 200);
        return;
    }
    compute(settings.request_rounds);
    bool is_affected =
        strncmp(request + strlen("GET "), settings.prefix, strlen(settings.prefix)) == 0;
    if (shows("crash")) {
        abort();
    } else if (is_affected && shows("error")) {
        respond(session, 503);
    } else if (is_affected && shows("redirect")) {
        respond(session, 302);
    } else if (!is_affected || !shows("hang")) {
        enqueue(1);
        session->phase = PHASE_DELAYED;
        session->due_ms = busy_until_ms + (is_affected && shows("slow") ? settings.slow_ms : 0);
    }
}

static void advance(struct session *session, bool is_ready)
{
    if (is_ready && session->phase == PHASE_CONNECTING) {
        call_send(session);
    } else if (is_ready && session->phase == PHASE_CALLING) {
        call_finish(session);
    } else if (is_ready) {
        receive(session);
    }
    while (session->phase != PHASE_FREE && session->due_ms <= now_ms) {
        if (session->phase == PHASE_DELAYED) {
            serve(session);
        } else if (session->phase == PHASE_FAILED) {
            call_retry(session);
        } else {
            call_break(session);
        }
    }
}

/* Waits for the next events, at most until `due_ms`, and handles them. */
static void step(int listener, int64_t due_ms)
{
    struct pollfd waits[1 + SESSIONS_MAX];
    struct session *owners[1 + SESSIONS_MAX];
    nfds_t count = 1;
    waits[0] = (struct pollfd){.fd = listener, .events = POLLIN};
    for (struct session *session = sessions; session < sessions + SESSIONS_MAX; session++) {
        if (session->phase != PHASE_FREE) {
            owners[count] = session;
            waits[count++] =
                (struct pollfd){.fd = session->call ? session->call : session->client,
                                .events = session->phase == PHASE_CONNECTING ? POLLOUT : POLLIN};
            due_ms = session->due_ms < due_ms ? session->due_ms : due_ms;
        }
    }
    poll(waits, count, due_ms >= NEVER ? -1 : (int)(due_ms - now_ms));
    read_clock();
    for (nfds_t index = 1; index < count; index++) {
        advance(owners[index], waits[index].revents != 0);
    }
    int client = listener >= 0 && waits[0].revents ? accept(listener, NULL, NULL) : -1;
    if (client > 0) {
        session_open(client);
    }
}

static int listen_on_port(void)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(80)};
    int listener = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    if (listener < 0 ||
        setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) != 0 ||
        bind(listener, (struct sockaddr *)&address, sizeof(address)) != 0 ||
        listen(listener, SESSIONS_MAX / 2) != 0) {
        die();
    }
    return listener;
}

static bool is_healthy(void)
{
    static const char request[] = "GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n";
    struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(80), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    char response[256] = "";
    int server = socket(AF_INET, SOCK_STREAM, 0);
    if (server < 0 || connect(server, (struct sockaddr *)&address, sizeof(address)) != 0 ||
        write(server, request, sizeof(request) - 1) < 0 ||
        read(server, response, sizeof(response) - 1) < 0) {
        return false;
    }
    return strstr(response, " 200 ") != NULL;
}

static void on_sigterm(int signal_number)
{
    is_stopping = signal_number;
}

static void start(void)
{
    unsigned seed = 0;
    ballast = malloc(((size_t)settings.memory_kib * 1024) + 1);
    if (!ballast || getentropy(&seed, sizeof(seed)) != 0) {
        die();
    }
    srandom(seed);
    for (int64_t kib = 0; kib < settings.memory_kib; kib += 4) {
        ballast[kib * 1024] = 1;
        event("touched");
    }
    signal(SIGTERM, on_sigterm);
    poll(NULL, 0, (int)settings.start_ms);
    read_clock();
    trigger("start");
    if (mkdir(LOCK, 0700) != 0) {
        trigger("restart");
        compute(settings.restart_rounds);
    }
    sync(); /* the lock must survive a power loss */
}

int main(int count, char **arguments)
{
    role = count > 1 ? arguments[1] : "store";
    if (is(role, "check")) {
        return is_healthy() ? 0 : 1;
    }
    read_settings();
    start();
    int listener = is(role, "worker") ? -1 : listen_on_port();
    int64_t call_ms = is(role, "worker") || settings.fail_fast ? now_ms : NEVER;
    int64_t exit_ms = NEVER;
    while (now_ms < exit_ms) {
        if (is_stopping && exit_ms == NEVER) {
            exit_ms = now_ms + settings.drain_ms;
        }
        if (call_ms <= now_ms) {
            struct session *own = session_open(0);
            serve(own);
            advance(own, false);
            call_ms = now_ms + settings.period_ms;
        }
        step(listener, call_ms < exit_ms ? call_ms : exit_ms);
    }
    event("drained");
    rmdir(LOCK);
    return 0;
}
