/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The protocol of scenarios/servers/storage_client.py, and the file operations of all engines. */
#include "tests/bench/storage/storage.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <netdb.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define PORT 7000

struct record table[KEYS];
uint64_t last_sequence;
bool (*intercept)(const char *request, char *response);
static const char *bug = "";

bool has_bug(const char *name)
{
    return strcmp(bug, name) == 0;
}

void require(bool has_succeeded, const char *what)
{
    if (!has_succeeded) {
        perror(what);
        exit(1);
    }
}

static uint64_t checksum_of(const struct record *record)
{
    uint64_t hash = UINT64_C(14695981039346656037); /* FNV-1a */
    unsigned char bytes[sizeof(*record)];
    memcpy(bytes, record, sizeof(bytes));
    for (size_t i = sizeof(record->checksum); i < sizeof(bytes); i++) {
        hash = (hash ^ bytes[i]) * UINT64_C(1099511628211);
    }
    return hash;
}

struct record record_of(uint64_t key, uint64_t sequence, uint64_t value)
{
    struct record record;
    memset(&record, 'a' + (int)(value % 26), sizeof(record));
    record.sequence = sequence;
    record.key = key % KEYS;
    record.value = value;
    record.checksum = checksum_of(&record);
    return record;
}

bool is_valid(const struct record *record)
{
    return record->checksum == checksum_of(record);
}

void apply(const struct record *record)
{
    if (record->sequence >= table[record->key % KEYS].sequence) {
        table[record->key % KEYS] = *record;
    }
    last_sequence = record->sequence > last_sequence ? record->sequence : last_sequence;
}

/* ---------------------------------------------------------------------------------------- files */

int open_file(const char *name, int flags)
{
    const int file = open(name, flags, 0644);
    require(file >= 0, name);
    return file;
}

bool read_all(int file, void *data, size_t size)
{
    const ssize_t got = read(file, data, size);
    require(got >= 0, "read");
    return (size_t)got == size;
}

void write_all(int file, const void *data, size_t size)
{
    for (size_t done = 0; done < size;) {
        const ssize_t written = write(file, (const char *)data + done, size - done);
        require(written > 0, "write");
        done += (size_t)written;
    }
}

void sync_file(int file)
{
    require(fsync(file) == 0, "fsync");
}

void sync_directory(void)
{
    const int directory = open_file(".", O_RDONLY);
    sync_file(directory);
    close(directory);
}

void write_table(int file)
{
    struct record records[KEYS];
    size_t count = 0;
    for (uint32_t key = 0; key < KEYS; key++) {
        if (table[key].value != 0) {
            records[count++] = table[key];
        }
    }
    write_all(file, records, count * sizeof(*records));
}

void load_file(const char *name)
{
    struct record record;
    const int file = open(name, O_RDONLY);
    if (file < 0) {
        require(errno == ENOENT, name);
        return;
    }
    while (read_all(file, &record, sizeof(record)) && is_valid(&record)) {
        apply(&record);
    }
    close(file);
}

/* -------------------------------------------------------------------------------------- network */

static void set_timeouts(int connection)
{
    const struct timeval timeout = {.tv_usec = 50000};
    setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
    setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
}

static bool read_line(int connection, char line[LINE_SIZE])
{
    size_t length = 0;
    ssize_t got;
    do {
        got = read(connection, line + length, LINE_SIZE - 1 - length);
        length += got > 0 ? (size_t)got : 0;
    } while (got > 0 && line[length - 1] != '\n');
    line[length] = '\0';
    return got > 0;
}

bool call(const char *host, char line[LINE_SIZE])
{
    struct addrinfo *address = NULL;
    require(getaddrinfo(host, "7000", &(struct addrinfo){.ai_family = AF_INET}, &address) == 0,
            host);
    const int connection = socket(AF_INET, SOCK_STREAM, 0);
    set_timeouts(connection);
    const bool has_responded = connect(connection, address->ai_addr, address->ai_addrlen) == 0 &&
                               write(connection, line, strlen(line)) > 0 &&
                               read_line(connection, line);
    close(connection);
    freeaddrinfo(address);
    return has_responded;
}

static void handle(const char *request, char response[LINE_SIZE])
{
    char *rest = NULL;
    if (intercept != NULL && intercept(request, response)) {
        return;
    }
    const uint64_t key = strtoull(request + strlen("GET"), &rest, 10) % KEYS;
    if (request[0] == 'S') {
        const struct record record = record_of(key, ++last_sequence, strtoull(rest, NULL, 10));
        const bool is_stored = !has_bug("read-only") && engine_put(&record);
        (void)snprintf(response, LINE_SIZE, "%s\n", is_stored ? "OK" : "ERR not stored");
    } else if (table[key].value == 0) {
        (void)snprintf(response, LINE_SIZE, "nil\n");
    } else { /* squall's clients take integers of up to 53 bits */
        (void)snprintf(response, LINE_SIZE, "%" PRIu64 "\n",
                       table[key].value % (UINT64_C(1) << 53));
    }
}

int main(int count, char **arguments)
{
    bug = count > 1 ? arguments[1] : "";
    (void)signal(SIGPIPE, SIG_IGN);
    engine_recover();
    const int server = socket(AF_INET, SOCK_STREAM, 0);
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
    setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    require(bind(server, (const struct sockaddr *)&address, sizeof(address)) == 0 &&
                listen(server, SOMAXCONN) == 0,
            "listen");
    for (;;) {
        char request[LINE_SIZE];
        char response[LINE_SIZE];
        const int connection = accept(server, NULL, NULL);
        set_timeouts(connection);
        if (read_line(connection, request)) {
            handle(request, response);
            (void)!write(connection, response, strlen(response));
        }
        close(connection);
        engine_maintain();
    }
}
