/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The protocol of scenarios/servers/storage_client.py, a pool of threads, and the log. */
#include "tests/bench/races/server.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define PORT      7000
#define THREADS   8
#define LINE_SIZE 128

bool is_repaired;
static int listener;
static int log_file = -1;
static off_t log_size;
static uint64_t persisted[KEYS];
static pthread_mutex_t key_locks[KEYS];

static void require(bool has_succeeded, const char *what)
{
    if (!has_succeeded) {
        perror(what);
        _exit(1);
    }
}

static struct record record_of(uint64_t key, uint64_t value)
{
    return (struct record){key, value, ~(value * UINT64_C(0x9e3779b97f4a7c15) + key)};
}

static void write_and_sync(int file, const void *data, size_t size)
{
    for (size_t done = 0; done < size;) {
        const ssize_t written = write(file, (const char *)data + done, size - done);
        require(written > 0, "write");
        done += (size_t)written;
    }
    require(fsync(file) == 0, "fsync");
}

off_t log_append(uint64_t key, uint64_t value)
{
    const struct record record = record_of(key, value);
    const off_t offset = log_size;
    write_and_sync(log_file, &record, sizeof(record));
    log_size += (off_t)sizeof(record);
    return offset;
}

void log_replace(const uint64_t values[KEYS])
{
    struct record records[KEYS];
    for (uint64_t key = 0; key < KEYS; key++) {
        records[key] = record_of(key, values[key]);
    }
    const int file = open("log.new", O_RDWR | O_CREAT | O_TRUNC, 0644);
    const int directory = open(".", O_RDONLY);
    require(file >= 0 && directory >= 0, "open");
    write_and_sync(file, records, sizeof(records));
    require(rename("log.new", "log") == 0 && fsync(directory) == 0, "rename");
    close(directory);
    if (log_file >= 0) {
        close(log_file);
    }
    log_file = file;
    log_size = sizeof(records);
}

uint64_t log_read(off_t offset)
{
    struct record record;
    require(pread(log_file, &record, sizeof(record), offset) == sizeof(record), "pread");
    return record.value;
}

void persist(uint64_t key, uint64_t value)
{
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    static uint64_t writes;
    pthread_mutex_lock(&lock);
    log_append(key, value);
    persisted[key] = value;
    if (++writes % COMPACT_AFTER == 0) {
        log_replace(persisted);
    }
    pthread_mutex_unlock(&lock);
}

/* What it reads may be only in the page cache, so it writes a new log. */
static void recover(void)
{
    FILE *file = fopen("log", "rb");
    struct record record;
    require(file != NULL || errno == ENOENT, "log");
    while (file != NULL && fread(&record, sizeof(record), 1, file) == 1 && record.key < KEYS &&
           record.checksum == record_of(record.key, record.value).checksum) {
        persisted[record.key] = record.value;
    }
    require(file == NULL || (ferror(file) == 0 && fclose(file) == 0), "read");
    log_replace(persisted);
}

static void respond(int connection, const char *request)
{
    char response[LINE_SIZE] = "OK\n";
    char *rest = NULL;
    const uint64_t key = strtoull(request + strlen("GET"), &rest, 10) % KEYS;
    if (request[0] == 'S') {
        pthread_mutex_lock(&key_locks[key]);
        engine_set(key, strtoull(rest, NULL, 10));
        pthread_mutex_unlock(&key_locks[key]);
    } else {
        const uint64_t value = engine_get(key);
        (void)snprintf(response, sizeof(response), value == 0 ? "nil\n" : "%" PRIu64 "\n", value);
    }
    send(connection, response, strlen(response), MSG_NOSIGNAL);
}

static void *serve(void *unused)
{
    for (;;) {
        char request[LINE_SIZE] = "";
        const int connection = accept(listener, NULL, NULL);
        ssize_t got = 1;
        for (size_t length = 0; got > 0 && strchr(request, '\n') == NULL; length += (size_t)got) {
            got = read(connection, request + length, sizeof(request) - 1 - length);
        }
        if (got > 0) {
            respond(connection, request);
        }
        close(connection);
    }
    return unused;
}

int main(int count, char **arguments)
{
    is_repaired = count > 1 && strcmp(arguments[1], "repaired") == 0;
    for (int key = 0; key < KEYS; key++) {
        pthread_mutex_init(&key_locks[key], NULL);
    }
    recover();
    engine_start(persisted);
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
    listener = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    require(bind(listener, (const struct sockaddr *)&address, sizeof(address)) == 0 &&
                listen(listener, SOMAXCONN) == 0,
            "listen");
    for (int i = 1; i < THREADS; i++) {
        pthread_t thread;
        require(pthread_create(&thread, NULL, serve, NULL) == 0, "pthread_create");
    }
    serve(NULL);
}
