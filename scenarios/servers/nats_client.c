/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A squall client (`protocol: client`) for NATS JetStream. Each key is a subject of one stream, and
 * its value is the last message. With the argument `create`, the program only creates the stream.
 * With the variable LAZY, it does not wait for a server at its start, but connects for a request.
 */
#include <nats/nats.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define STREAM  "KV"
#define DELETED "deleted" /* as in the key-value store of NATS, a delete is a message */

enum { TIMEOUT_MS = 400, RECONNECT_MS = 100, GONE_AFTER_MS = 10000 };
enum { TEXT_SIZE = 256, SERVERS_MAX = 64 };

static const char *setting(const char *name)
{
    const char *value = getenv(name);
    if (value == NULL) {
        fprintf(stderr, "%s is not set. Add it to the option 'environment'.\n", name);
        exit(EXIT_FAILURE);
    }
    return value;
}

/* Copy N connects to server N first, so that the copies are spread over the servers. The library
 * moves to the next server after two unanswered pings. */
static natsStatus open_connection(natsConnection **connection, jsCtx **js, bool waits)
{
    natsOptions *options = NULL;
    const char *servers[SERVERS_MAX];
    int count = 0;
    char *list = strdup(setting("SERVERS"));
    for (char *url = strtok(list, ","); url != NULL && count < SERVERS_MAX;
         url = strtok(NULL, ",")) {
        servers[count++] = url;
    }
    const char *copy = getenv("SQUALL_COPY");
    natsOptions_Create(&options);
    if (copy != NULL && count > 0) {
        natsOptions_SetURL(options, servers[(strtol(copy, NULL, 10) - 1) % count]);
    }
    natsOptions_SetServers(options, servers, count);
    natsOptions_SetNoRandomize(options, true);
    natsOptions_SetSendAsap(options, true);
    natsOptions_SetTimeout(options, TIMEOUT_MS);
    natsOptions_SetPingInterval(options, TIMEOUT_MS);
    natsOptions_SetMaxReconnect(options, -1);
    natsOptions_SetReconnectWait(options, RECONNECT_MS);
    natsOptions_SetRetryOnFailedConnect(options, waits, NULL, NULL);
    const natsStatus status = natsConnection_Connect(connection, options);
    natsOptions_Destroy(options);
    free(list);
    return status == NATS_OK
               ? natsConnection_JetStream(js, *connection, &(jsOptions){.Wait = TIMEOUT_MS})
               : status;
}

static natsStatus create_stream(jsCtx *js)
{
    jsStreamConfig config;
    jsStreamConfig_Init(&config);
    config.Name = STREAM;
    config.Subjects = (const char *[]){"key.*"};
    config.SubjectsLen = 1;
    config.Storage = js_FileStorage;
    const long replicas = strtol(setting("REPLICAS"), NULL, 10);
    config.Replicas = replicas < 5 ? replicas : 5; /* JetStream's limit */
    return js_AddStream(NULL, js, &config, NULL, NULL);
}

static void print_error(const char *type, natsStatus status)
{
    printf("\"type\":\"%s\",\"error\":\"%s\"", type, natsStatus_GetText(status));
}

/* A corrupt value may have any byte. */
static void print_value(const char *data, int size)
{
    printf("\"type\":\"ok\",\"value\":");
    if (size == (int)strlen(DELETED) && memcmp(data, DELETED, strlen(DELETED)) == 0) {
        printf("null");
        return;
    }
    putchar('"');
    for (int i = 0; i < size; i++) {
        const unsigned char byte = (unsigned char)data[i];
        printf(byte < ' ' || byte > '~' || byte == '"' || byte == '\\' ? "\\u%04x" : "%c", byte);
    }
    putchar('"');
}

/* A leader of the metadata that has just restarted can deny the stream for a few seconds. */
static bool is_stream_gone(jsErrCode code)
{
    static int64_t since_ms;
    const bool is_denied = code == JSStreamNotFoundErr;
    since_ms = !is_denied ? 0 : since_ms != 0 ? since_ms : nats_Now();
    return is_denied && nats_Now() - since_ms >= GONE_AFTER_MS;
}

/* The stream's leader serves the read. If the stream is gone, so are its keys. */
static void read_key(jsCtx *js, const char *subject)
{
    natsMsg *message = NULL;
    jsErrCode code = 0;
    const natsStatus status = js_GetLastMsg(&message, js, STREAM, subject, NULL, &code);
    const bool is_gone = status != NATS_TIMEOUT && is_stream_gone(code);
    if (status == NATS_OK) {
        print_value(natsMsg_GetData(message), natsMsg_GetDataLength(message));
    } else if (code == JSNoMessageFoundErr || is_gone) {
        printf("\"type\":\"ok\",\"value\":null");
    } else {
        print_error("fail", status);
    }
    natsMsg_Destroy(message);
}

static void publish(jsCtx *js, const char *subject, const char *data, int size)
{
    const natsStatus status = js_Publish(NULL, js, subject, data, size, NULL, NULL);
    if (status == NATS_OK) {
        printf("\"type\":\"ok\"");
    } else {
        print_error("info", status);
    }
}

/* squall writes requests without spaces, so this client needs no JSON library. */
static long long number_after(const char *line, const char *prefix)
{
    const char *found = strstr(line, prefix);
    return found == NULL ? 0 : strtoll(found + strlen(prefix), NULL, 10);
}

static void perform(natsConnection *connection, jsCtx *js, const char *line)
{
    char subject[TEXT_SIZE];
    const char *value = strstr(line, "\"value\":");
    snprintf(subject, sizeof(subject), "key.%lld", number_after(line, "\"key\":"));
    printf("{\"id\":%lld,", number_after(line, "\"id\":"));
    if (natsConnection_Status(connection) != NATS_CONN_STATUS_CONNECTED) {
        print_error("fail", NATS_CONNECTION_DISCONNECTED);
    } else if (strstr(line, "\"f\":\"read\"") != NULL) {
        read_key(js, subject);
    } else if (strstr(line, "\"f\":\"write\"") != NULL && value != NULL) {
        value += strlen("\"value\":");
        value += strspn(value, "\"");
        publish(js, subject, value, (int)strcspn(value, "\",}"));
    } else if (strstr(line, "\"f\":\"delete\"") != NULL) {
        publish(js, subject, DELETED, (int)strlen(DELETED));
    } else {
        printf("\"type\":\"fail\",\"error\":\"not-supported\"");
    }
    puts("}");
    fflush(stdout);
}

int main(int argc, char **argv)
{
    natsConnection *connection = NULL;
    jsCtx *js = NULL;
    char *line = NULL;
    size_t room = 0;
    const bool creates = argc > 1 && strcmp(argv[1], "create") == 0;
    const bool is_lazy = !creates && getenv("LAZY") != NULL;
    natsStatus status = is_lazy ? NATS_OK : open_connection(&connection, &js, true);
    if (status == NATS_OK && creates) {
        status = create_stream(js);
    } else if (status == NATS_OK) {
        while (getline(&line, &room, stdin) > 0) {
            if (connection == NULL) {
                open_connection(&connection, &js, false); /* if it fails, so does the request */
            }
            perform(connection, js, line);
        }
    }
    if (status != NATS_OK) {
        fprintf(stderr, "%s\n", nats_GetLastError(NULL));
    }
    free(line);
    return status == NATS_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
