/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A squall client (`protocol: client`) for NATS JetStream. Each key is a subject of one stream, and
 * its value is the last message. With the argument `create`, the program only creates the stream.
 */
#include <nats/nats.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define STREAM "KV"

enum { TIMEOUT_MS = 400, RECONNECT_MS = 100, TEXT_SIZE = 256, SERVERS_MAX = 64 };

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
static natsStatus open_connection(natsConnection **connection)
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
    natsOptions_SetRetryOnFailedConnect(options, true, NULL, NULL);
    const natsStatus status = natsConnection_Connect(connection, options);
    natsOptions_Destroy(options);
    free(list);
    return status;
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

/* The stream's leader serves the read. If the stream is gone, so are its keys. */
static void read_key(jsCtx *js, const char *subject)
{
    natsMsg *message = NULL;
    jsErrCode code = 0;
    const natsStatus status = js_GetLastMsg(&message, js, STREAM, subject, NULL, &code);
    if (status == NATS_OK) {
        printf("\"type\":\"ok\",\"value\":%.*s", natsMsg_GetDataLength(message),
               natsMsg_GetData(message));
    } else if (code == JSNoMessageFoundErr || code == JSStreamNotFoundErr) {
        printf("\"type\":\"ok\",\"value\":null");
    } else {
        print_error("fail", status);
    }
    natsMsg_Destroy(message);
}

static void write_key(jsCtx *js, const char *subject, long long value)
{
    char data[TEXT_SIZE];
    const int size = snprintf(data, sizeof(data), "%lld", value);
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
    snprintf(subject, sizeof(subject), "key.%lld", number_after(line, "\"key\":"));
    printf("{\"id\":%lld,", number_after(line, "\"id\":"));
    if (natsConnection_Status(connection) != NATS_CONN_STATUS_CONNECTED) {
        print_error("fail", NATS_CONNECTION_DISCONNECTED);
    } else if (strstr(line, "\"f\":\"read\"") != NULL) {
        read_key(js, subject);
    } else if (strstr(line, "\"f\":\"write\"") != NULL) {
        write_key(js, subject, number_after(line, "\"value\":"));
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
    char line[TEXT_SIZE];
    natsStatus status = open_connection(&connection);
    if (status == NATS_OK) {
        status = natsConnection_JetStream(&js, connection, &(jsOptions){.Wait = TIMEOUT_MS});
    }
    if (status == NATS_OK && argc > 1 && strcmp(argv[1], "create") == 0) {
        status = create_stream(js);
    } else if (status == NATS_OK) {
        while (fgets(line, sizeof(line), stdin) != NULL) {
            perform(connection, js, line);
        }
    }
    if (status != NATS_OK) {
        fprintf(stderr, "%s\n", nats_GetLastError(NULL));
    }
    return status == NATS_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
