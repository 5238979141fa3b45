/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A program for the tests of keys: a Maelstrom lin-kv node that uses the disk, the clock and the
 * network for every request, and starts in about a millisecond. It is not a correct store. */
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#define NAME_BYTES 64

/* The text of a member, without quotes; "" when the line has none. */
static void find(const char *line, const char *member, char text[NAME_BYTES])
{
    const char *at = strstr(line, member);
    text[0] = '\0';
    if (at != NULL) {
        at += strlen(member);
        at += strspn(at, "\": ");
        snprintf(text, NAME_BYTES, "%.*s", (int)strcspn(at, "\",}"), at);
    }
}

/* Appends the line to a new file and to the log, and syncs the log. */
static void store(int log, const char *line)
{
    const int note = open("note", O_WRONLY | O_CREAT | O_TRUNC, 0644);
    if (write(note, line, strlen(line)) > 0 && write(log, line, strlen(line)) > 0) {
        fsync(log);
    }
    close(note);
}

/* Returns a socket to the name server, or -1 unless the scenario sets `dns.options`. */
static int open_resolver(int log)
{
    const struct sockaddr_in server = {
        .sin_family = AF_INET, .sin_port = htons(53), .sin_addr = {inet_addr("127.0.0.11")}};
    char text[512] = "";
    const ssize_t size = read(open("/etc/resolv.conf", O_RDONLY), text, sizeof(text) - 1);
    if (strstr(text, "options") == NULL || write(log, text, (size_t)size) < 0) {
        return -1;
    }
    const int udp = socket(AF_INET, SOCK_DGRAM, 0);
    return connect(udp, (const struct sockaddr *)&server, sizeof(server)) == 0 ? udp : -1;
}

/* Appends the A, AAAA and SRV answers for `db` to the log. */
static void look_up(int udp, int log)
{
    for (const char *type = "\x01\x1c\x21"; udp >= 0 && *type != '\0'; type++) {
        char message[512] = {[5] = 1, [12] = 2, 'd', 'b', 0, 0, *type, 0, 1};
        if (write(udp, message, 20) > 0 && poll(&(struct pollfd){udp, POLLIN, 0}, 1, 10) > 0) {
            const ssize_t size = read(udp, message, sizeof(message));
            udp = size > 0 && write(log, message, (size_t)size) > 0 ? udp : -1;
        }
    }
}

int main(int count, char **arguments)
{
    char line[4096];
    char self[NAME_BYTES] = "";
    char peer[NAME_BYTES] = "";
    const int log = open("log", O_RDWR | O_CREAT | O_APPEND, 0644);
    const char *extra = count > 1 ? arguments[1] : getenv("EXTRA");
    size_t stored = extra == NULL ? 0 : strlen(extra);
    stored += (size_t)sysconf(_SC_NPROCESSORS_ONLN) - 1;
    for (ssize_t got = 0; (got = read(log, line, sizeof(line))) > 0;) {
        stored += (size_t)got;
    }
    const int resolver = open_resolver(log);
    while (fgets(line, sizeof(line), stdin) != NULL) {
        char type[NAME_BYTES];
        char source[NAME_BYTES];
        char id[NAME_BYTES];
        find(line, "\"type\"", type);
        find(line, "\"src\"", source);
        find(line, "\"msg_id\"", id);
        if (strcmp(type, "init") == 0) {
            find(line, "\"node_id\"", self);
            find(line, "\"node_ids\":[", peer);
        } else if (strcmp(type, "cas") == 0) {
            return 1; /* for the keys of the supervisor */
        } else if (strcmp(type, "read") != 0) {
            store(log, line);
        }
        if (id[0] == '\0') {
            continue;
        }
        /* For the keys of memory faults. */
        (void)mmap(NULL, 1, PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
        look_up(resolver, log);
        struct timespec now;
        clock_gettime(CLOCK_REALTIME, &now);
        if (strcmp(self, peer) != 0) {
            printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"copy\",\"at\":%ld}}\n",
                   self, peer, now.tv_nsec);
        }
        printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"%s_ok\",\"in_reply_to\":%s,"
               "\"value\":%zu}}\n",
               self, source, type, id, stored + 1);
        fflush(stdout);
    }
    return 0;
}
