/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The variables are those of the official images and of Bitnami's. Paths of the host are relative
 * to the working directory, as in the scenario that is being written. */
#include "sim/import/deployment/store.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/units.h"
#include "sim/base/vec.h"
#include "sim/input/kubernetes/value.h"
#include "sim/input/source.h"
#include "sim/input/yaml_text.h"

#include <string.h>
#include <strings.h>
#include <sys/stat.h>

static const struct server {
    enum store_kind kind;
    const char *protocol;
    uint16_t port;
    const char *images;   /* last parts of their names, each between spaces */
    const char *programs; /* likewise */
    const char *signs;    /* likewise: words of a command that no other program has */
    const char *client;   /* of its health check */
} servers[] = {
    {STORE_REDIS, "redis", 6379, " redis valkey redis-stack redis-stack-server ",
     " redis-server valkey-server ", " --appendonly --requirepass --replicaof --slaveof ",
     "redis-cli"},
    {STORE_POSTGRES, "postgres", 5432, " postgres postgresql postgis pgvector timescaledb ",
     " postgres ", "", "pg_isready"},
    {STORE_ETCD, "etcd", 2379, " etcd ", " etcd ", " --listen-client-urls ", "etcdctl"},
    {STORE_OTHER, NULL, 0,
     " mysql mariadb percona mongo mongodb cassandra scylla couchdb cockroach rabbitmq kafka "
     "cp-kafka redpanda zookeeper cp-zookeeper elasticsearch opensearch minio influxdb "
     "clickhouse-server neo4j consul ",
     "", "", ""},
};

#define PGBOUNCER_PORT   6432
#define SPACES           " \t\r\n"
#define SHELL_SEPARATORS SPACES ";&|"

struct reader {
    struct arena *arena;
    const struct yaml_node *options;
    const char **words; /* of the entrypoint and the command */
};

/* --------------------------------------------------------------------------------------- words */

static void split(const char *text, const char *separators, struct vec *words, struct arena *arena)
{
    struct text word;
    text_init(&word);
    while (*(text += strspn(text, separators)) != '\0') {
        char quote = '\0';
        text_clear(&word);
        for (; *text != '\0' && (quote != '\0' || strchr(separators, *text) == NULL); text++) {
            if (*text == quote || (quote == '\0' && (*text == '"' || *text == '\''))) {
                quote = (char)(quote == '\0' ? *text : '\0');
            } else {
                text_add_bytes(&word, text, 1);
            }
        }
        const char *copy = arena_strdup(arena, text_of(&word));
        vec_append(words, (const void *)&copy);
    }
    text_release(&word);
}

/* An item stays one word, unless it is the script of a shell. */
static void add_words(const struct yaml_node *node, struct vec *words, struct arena *arena)
{
    if (node != NULL && node->kind == YAML_SCALAR) {
        split(node->text, SHELL_SEPARATORS, words, arena);
    }
    for (uint32_t i = 0; node != NULL && i < node->count; i++) {
        const char *text = node->items[i]->kind == YAML_SCALAR ? node->items[i]->text : "";
        const char *last = words->count > 0 ? *(const char **)vec_at(words, words->count - 1) : "";
        const bool has_flag = last[0] == '-' && last[1] != '-' && strchr(last, 'c') != NULL;
        if (strcmp(last, "CMD-SHELL") == 0 || (strchr(text, ' ') != NULL && has_flag) ||
            text_glob("--* *", text)) {
            split(text, SHELL_SEPARATORS, words, arena);
        } else {
            vec_append(words, (const void *)&text);
        }
    }
}

static const char **finish_words(struct vec *words, struct arena *arena)
{
    *(const char **)vec_push(words) = NULL;
    const char **copy =
        (const char **)arena_memdup(arena, words->items, words->count * sizeof(const char *));
    vec_release(words);
    return copy;
}

const char **store_words(const struct yaml_node *node, struct arena *arena)
{
    struct vec words;
    vec_init(&words, sizeof(const char *), UINT32_MAX);
    add_words(node, &words, arena);
    return finish_words(&words, arena);
}

static const char *base_name(const char *path)
{
    return strrchr(path, '/') != NULL ? strrchr(path, '/') + 1 : path;
}

static bool is_listed(const struct reader *reader, const char *list, const char *word)
{
    return strstr(list, arena_printf(reader->arena, " %s ", word)) != NULL;
}

/* --------------------------------------------------------------------------- the configuration */

static bool is_within(const char *path, const char *directory)
{
    const size_t length = strlen(directory);
    return strncmp(path, directory, length) == 0 && (path[length] == '\0' || path[length] == '/');
}

/* The innermost mount that holds the path, followed by the rest of the path. NULL: there is none.
 */
static const char *source_of(const struct reader *reader, const char *path)
{
    const struct yaml_node *mounts = yaml_find(reader->options, "mounts");
    const char *source = NULL;
    size_t longest = 0;
    for (uint32_t i = 0; mounts != NULL && i < mounts->count; i++) {
        const char *target = mounts->keys[i]->text;
        if (is_within(path, target) && strlen(target) > longest) {
            longest = strlen(target);
            source = arena_printf(reader->arena, "%s%s", mounts->items[i]->text, path + longest);
        }
    }
    return source != NULL && text_glob("shared:*", source) ? strchr(source, ':') + 1 : source;
}

/* The content of a file in a volume of ConfigMaps and Secrets. NULL: there is none. */
static const char *projected_text(const struct reader *reader, const char *path)
{
    const struct yaml_node *mounts = yaml_find(reader->options, "mounts");
    for (uint32_t i = 0; mounts != NULL && i < mounts->count; i++) {
        const char *target = mounts->keys[i]->text;
        if (!is_within(path, target) || !text_glob("projected:*", mounts->items[i]->text)) {
            continue;
        }
        const char *part =
            strchr(yaml_text_at(yaml_find(reader->options, "mountOptions"), target), '=');
        const char *key = arena_printf(
            reader->arena, "%s%s%s%s", strchr(mounts->items[i]->text, ':') + 1,
            part != NULL ? "/" : "", part != NULL ? part + 1 : "", path + strlen(target));
        const char *text = yaml_find_text(yaml_find(reader->options, "volumeFiles"), key);
        const char *options = yaml_text_at(yaml_find(reader->options, "volumeFileOptions"), key);
        size_t size = 0;
        if (text != NULL) {
            return text_glob("*base64", options) ? kubernetes_decode(reader->arena, text, &size)
                                                 : text;
        }
    }
    return NULL;
}

/* The content of a file that the deployment gives to the container. NULL: it is unknown. */
static const char *file_text(const struct reader *reader, const char *path)
{
    const char *text = yaml_find_text(yaml_find(reader->options, "files"), path);
    text = text != NULL ? text : projected_text(reader, path);
    const char *source = source_of(reader, path);
    struct stat status;
    if (text != NULL || source == NULL || strchr("./", source[0]) == NULL ||
        stat(source, &status) != 0 || !S_ISREG(status.st_mode)) {
        return text;
    }
    struct diag unread;
    struct text content;
    diag_init(&unread);
    text_init(&content);
    if (source_load(source, SOURCE_BYTES_MAX, &content, &unread)) {
        text = arena_strdup(reader->arena, text_of(&content));
    }
    text_release(&content);
    diag_release(&unread);
    return text;
}

/* The first of the variables "A B" that is set, itself or through NAME_FILE. */
static const char *variable(const struct reader *reader, const char *names)
{
    const struct yaml_node *environment = yaml_find(reader->options, "environment");
    for (; *names != '\0'; names += strcspn(names, " "), names += strspn(names, " ")) {
        const char *name = arena_strndup(reader->arena, names, strcspn(names, " "));
        const char *path =
            yaml_find_text(environment, arena_printf(reader->arena, "%s_FILE", name));
        const char *text = path != NULL ? file_text(reader, path) : NULL;
        if (yaml_find_text(environment, name) != NULL) {
            return yaml_find_text(environment, name);
        }
        if (text != NULL) {
            return arena_strndup(reader->arena, text, strcspn(text, "\n"));
        }
    }
    return NULL;
}

/* Resolves a word that a shell would replace by a variable. */
static const char *expanded(const struct reader *reader, const char *word)
{
    if (word == NULL || word[0] != '$') {
        return word;
    }
    const char *name = word + 1 + (word[1] == '{');
    const char *value = variable(reader, arena_strndup(reader->arena, name, strcspn(name, "}:")));
    return value != NULL ? value : word;
}

static bool is_word(const char *text, const char *word)
{
    return text != NULL && strcasecmp(text, word) == 0;
}

static uint16_t port_of(const char *text)
{
    uint64_t port = 0;
    return text != NULL && units_u64(text, &port, NULL) && port <= UINT16_MAX ? (uint16_t)port : 0;
}

/* --------------------------------------------------------------------------------------- Redis */

static const char *either(const char *first, const char *second)
{
    return first != NULL ? first : second;
}

static bool is_from_bitnami(const struct reader *reader)
{
    return strstr(either(yaml_find_text(reader->options, "image"), ""), "bitnami") != NULL;
}

/* The official image starts in /data. */
static const char *redis_path(const struct reader *reader, const char *path)
{
    const char *directory = either(yaml_find_text(reader->options, "workingDirectory"), "/data");
    path += text_glob("./*", path) ? strlen("./") : 0;
    return path[0] == '/' ? path
                          : arena_printf(reader->arena, "%s/%s",
                                         strcmp(directory, "/") == 0 ? "" : directory, path);
}

/* Returns the configuration files and then the command line, all as "--NAME", "VALUE", ... */
static const char **redis_arguments(const struct reader *reader)
{
    struct vec words;
    struct text line;
    vec_init(&words, sizeof(const char *), UINT32_MAX);
    text_init(&line);
    for (const char **word = reader->words; *word != NULL; word++) {
        const char *rest =
            text_glob("*.conf", *word) ? file_text(reader, redis_path(reader, *word)) : NULL;
        while (rest != NULL && text_next_line(&rest, &line)) {
            const char *text = text_of(&line) + strspn(text_of(&line), " \t");
            if (*text != '#' && *text != '\0') {
                split(arena_printf(reader->arena, "--%s", text), SPACES, &words, reader->arena);
            }
        }
    }
    const char *extra = variable(reader, "REDIS_ARGS REDIS_EXTRA_FLAGS VALKEY_EXTRA_FLAGS");
    split(extra != NULL ? extra : "", SPACES, &words, reader->arena);
    for (const char **word = reader->words; *word != NULL; word++) {
        vec_append(&words, (const void *)word);
    }
    text_release(&line);
    return finish_words(&words, reader->arena);
}

/* The first value of the last occurrence; "" if it has none. */
static const char *redis_setting(const struct reader *reader, const char **words, const char *name)
{
    const char *value = NULL;
    for (; *words != NULL; words++) {
        if (text_glob("--*", *words) && is_word(*words + 2, name)) {
            value = words[1] == NULL || text_glob("--*", words[1]) ? "" : words[1];
        }
    }
    return expanded(reader, value);
}

const char *store_why_volatile(const char *policy, const char *log, const char *save)
{
    return text_glob("allkeys-*", either(policy, "")) ? "it evicts keys, as a cache does"
           : !is_word(log, "yes") && *either(save, "") == '\0'
               ? "it has neither 'appendonly yes' nor 'save SECONDS'"
               : NULL;
}

/* Bitnami's image gives the default port to TLS, unless a variable moves one of the two ports. */
static bool is_redis_behind_tls(const struct reader *reader, const char **words)
{
    const char *port = redis_setting(reader, words, "port");
    if (port != NULL || !is_from_bitnami(reader)) {
        return is_word(port, "0") && port_of(redis_setting(reader, words, "tls-port")) != 0;
    }
    const char *plain = either(variable(reader, "REDIS_PORT_NUMBER VALKEY_PORT_NUMBER"), "6379");
    const char *tls = variable(reader, "REDIS_TLS_PORT_NUMBER VALKEY_TLS_PORT_NUMBER");
    const char *is_on = variable(reader, "REDIS_TLS_ENABLED VALKEY_TLS_ENABLED");
    return (is_word(is_on, "yes") || is_word(is_on, "true")) &&
           (is_word(plain, "0") || is_word(plain, either(tls, "6379")));
}

static void read_redis(const struct reader *reader, struct store *store)
{
    const char **words = redis_arguments(reader);
    const bool is_bitnami = is_from_bitnami(reader);
    const char *mode = variable(reader, "REDIS_REPLICATION_MODE VALKEY_REPLICATION_MODE");
    bool has_unread_file = false;
    for (const char **word = reader->words; *word != NULL; word++) {
        has_unread_file |=
            text_glob("*.conf", *word) && file_text(reader, redis_path(reader, *word)) == NULL;
    }
    const char *save = redis_setting(reader, words, "save");
    const char *log = redis_setting(reader, words, "appendonly");
    store->port = port_of(redis_setting(reader, words, "port"));
    store->uses_tls = is_redis_behind_tls(reader, words);
    if (store->uses_tls) {
        store->port =
            port_of(either(redis_setting(reader, words, "tls-port"),
                           variable(reader, "REDIS_TLS_PORT_NUMBER VALKEY_TLS_PORT_NUMBER")));
    } else if (is_word(redis_setting(reader, words, "port"), "0")) { /* only a Unix socket */
        *store = (struct store){.kind = STORE_OTHER};
        return;
    }
    store->password = redis_setting(reader, words, "requirepass");
    store->primary =
        either(redis_setting(reader, words, "replicaof"), redis_setting(reader, words, "slaveof"));
    store->is_announced = redis_setting(reader, words, "replica-announce-ip") != NULL ||
                          redis_setting(reader, words, "slave-announce-ip") != NULL ||
                          variable(reader, "REDIS_REPLICA_IP VALKEY_REPLICA_IP") != NULL;
    store->members = is_word(redis_setting(reader, words, "cluster-enabled"), "yes") ? "" : NULL;
    if (is_bitnami) {
        log = either(log, either(variable(reader, "REDIS_AOF_ENABLED VALKEY_AOF_ENABLED"), "yes"));
        store->password =
            either(store->password, variable(reader, "REDIS_PASSWORD VALKEY_PASSWORD"));
    }
    if (is_word(mode, "slave") || is_word(mode, "replica")) {
        store->primary = either(variable(reader, "REDIS_MASTER_HOST VALKEY_PRIMARY_HOST"), "");
    }
    const char *directory = redis_path(reader, either(redis_setting(reader, words, "dir"), "./"));
    store->unmounted =
        is_bitnami || has_unread_file || source_of(reader, directory) != NULL ? NULL : directory;
    store->volatile_because =
        store_why_volatile(redis_setting(reader, words, "maxmemory-policy"), log, save);
    if (store->volatile_because != NULL && has_unread_file) {
        store->volatile_because =
            "its configuration file is not mounted, so squall has not read it";
    }
}

/* ------------------------------------------------------------------------- PostgreSQL and etcd */

/* The value of "-c NAME=VALUE" or "--NAME=VALUE". */
static const char *setting(const struct reader *reader, const char *name)
{
    const char *value = NULL;
    for (const char **word = reader->words; *word != NULL; word++) {
        const char *text = *word + strspn(*word, "-");
        if (strncmp(text, name, strlen(name)) == 0 && text[strlen(name)] == '=') {
            value = text + strlen(name) + 1;
        } else if (text != *word && strcmp(text, name) == 0) {
            value = word[1];
        }
    }
    return expanded(reader, value);
}

static bool is_loopback(const char *host)
{
    return text_glob("127.*", host) || text_glob("localhost*", host) || text_glob("::1*", host) ||
           strncmp(host, "[::1]", strlen("[::1]")) == 0 || is_word(host, "samehost");
}

/* True if pg_hba.conf admits other hosts only with TLS. Its columns are the type, the database, the
 * user, the address and the method, which an address with a separate mask moves by one. */
static bool is_postgres_behind_tls(const struct reader *reader, const char *directory)
{
    const char *path = either(setting(reader, "hba_file"),
                              arena_printf(reader->arena, "%s/pg_hba.conf", directory));
    const char *rest = file_text(reader, path);
    bool has_tls = false;
    bool has_plain = false;
    struct text line;
    text_init(&line);
    while (rest != NULL && text_next_line(&rest, &line)) {
        struct vec list;
        vec_init(&list, sizeof(const char *), UINT32_MAX);
        split(text_of(&line), SPACES, &list, reader->arena);
        const uint32_t count = list.count;
        const char **words = finish_words(&list, reader->arena);
        if (count >= 5 && !is_loopback(words[3]) && !is_word(words[4], "reject") &&
            !is_word(words[5], "reject")) {
            has_tls |= is_word(words[0], "hostssl");
            has_plain |= is_listed(reader, " host hostnossl hostnogssenc ", words[0]) &&
                         !is_word(words[1], "replication");
        }
    }
    text_release(&line);
    return has_tls && !has_plain;
}

static void read_postgres(const struct reader *reader, struct store *store)
{
    const char *mode = variable(reader, "POSTGRESQL_REPLICATION_MODE");
    const char *directory = either(variable(reader, "PGDATA"), "/var/lib/postgresql/data");
    store->uses_tls = is_postgres_behind_tls(reader, directory);
    const char *data = source_of(reader, directory);
    store->unmounted = data != NULL || is_from_bitnami(reader) ? NULL : directory;
    store->port = port_of(either(either(setting(reader, "port"), setting(reader, "p")),
                                 variable(reader, "PGPORT POSTGRESQL_PORT_NUMBER")));
    store->user = variable(reader, "POSTGRES_USER POSTGRESQL_USERNAME");
    store->password = variable(reader, "POSTGRES_PASSWORD POSTGRESQL_PASSWORD");
    store->database = variable(reader, "POSTGRES_DB POSTGRESQL_DATABASE");
    store->primary = is_word(mode, "slave") || is_word(mode, "replica") ? "" : NULL;
    for (const char **word = reader->words; *word != NULL; word++) {
        store->primary = strcmp(base_name(*word), "pg_basebackup") == 0 ? "" : store->primary;
    }
    if (data != NULL && text_glob("tmpfs*", data)) {
        store->volatile_because = "its data directory is a tmpfs";
    }
}

/* With a configuration file, etcd ignores its flags and variables. */
static const char *etcd_setting(const struct reader *reader, const char *name,
                                const char *variable_name)
{
    const char *path = either(setting(reader, "config-file"), variable(reader, "ETCD_CONFIG_FILE"));
    const char *text = path != NULL ? file_text(reader, path) : NULL;
    if (text == NULL) {
        return either(setting(reader, name), variable(reader, variable_name));
    }
    struct diag unread;
    diag_init(&unread);
    const struct yaml_node *file = yaml_parse(path, text, strlen(text), reader->arena, &unread);
    diag_release(&unread);
    return yaml_find_text(file, name);
}

/* The first URL that other hosts can use, without TLS if possible. "": the list shows none. */
static const char *client_url(const struct reader *reader, const char *urls)
{
    const char *found = "";
    for (; *(urls += strspn(urls, ", ")) != '\0'; urls += strcspn(urls, ", ")) {
        const char *url = arena_strndup(reader->arena, urls, strcspn(urls, ", "));
        const char *host = strstr(url, "://");
        if (text_glob("https://*", url)) {
            found = *found == '\0' ? url : found;
        } else if (host == NULL || (!text_glob("unix*", url) && !is_loopback(host + 3))) {
            return url;
        }
    }
    return found;
}

static void read_etcd(const struct reader *reader, struct store *store)
{
    const char *urls = etcd_setting(reader, "listen-client-urls", "ETCD_LISTEN_CLIENT_URLS");
    const char *url = client_url(reader, either(urls, ""));
    const char *peers = etcd_setting(reader, "initial-cluster", "ETCD_INITIAL_CLUSTER");
    store->uses_tls = text_glob("https://*", url);
    store->port = port_of(strrchr(url, ':') != NULL ? strrchr(url, ':') + 1 : NULL);
    if (peers != NULL && strchr(peers, ',') != NULL) {
        unsigned long long sum = 0; /* the members may list each other in any order */
        for (; *(peers += strspn(peers, ", ")) != '\0'; peers += strcspn(peers, ", ")) {
            sum += hash_text(arena_strndup(reader->arena, peers, strcspn(peers, ", ")));
        }
        store->members = arena_printf(reader->arena, "%llx", sum);
    }
}

/* --------------------------------------------------------------------------------- recognition */

static struct reader reader_of(const struct yaml_node *group, struct arena *arena)
{
    struct reader reader = {.arena = arena, .options = yaml_find(group, "options")};
    struct vec words;
    vec_init(&words, sizeof(const char *), UINT32_MAX);
    add_words(yaml_find(reader.options, "entrypoint"), &words, arena);
    add_words(yaml_find(reader.options, "command"), &words, arena);
    reader.words = finish_words(&words, arena);
    return reader;
}

const char **store_command(const struct yaml_node *group, struct arena *arena)
{
    return reader_of(group, arena).words;
}

static struct store read_store(const struct reader *reader, const struct server *server)
{
    struct store store = {.kind = server->kind,
                          .protocol = server->protocol,
                          .default_port = server->port,
                          .is_server = true};
    switch (server->kind) {
    case STORE_REDIS:
        read_redis(reader, &store);
        break;
    case STORE_POSTGRES:
        read_postgres(reader, &store);
        break;
    case STORE_ETCD:
        read_etcd(reader, &store);
        break;
    case STORE_NONE:
    case STORE_OTHER:
        break;
    }
    store.port = store.port == server->port ? 0 : store.port;
    return store;
}

/* The host in "-h HOST", "-hHOST", "--host HOST", "--host=HOST" or a URL. NULL: the word has none.
 */
static const char *host_in(const struct reader *reader, const char **word)
{
    const char *url = strstr(*word, "://");
    if (url != NULL) {
        const char *host = strrchr(url, '@') != NULL ? strrchr(url, '@') + 1 : url + strlen("://");
        return arena_strndup(reader->arena, host, strcspn(host, ":/"));
    }
    return is_listed(reader, " -h --host ", *word) ? word[1]
           : text_glob("--host=*", *word)          ? strchr(*word, '=') + 1
           : text_glob("-h*", *word)               ? *word + strlen("-h")
                                                   : NULL;
}

/* True if the health check runs this client, and names no other host. */
static bool checks_itself(const struct reader *reader, const char *client)
{
    const struct yaml_node *test = yaml_find(yaml_find(reader->options, "healthcheck"), "test");
    test = test != NULL ? test : yaml_find(yaml_find(reader->options, "readinessProbe"), "command");
    const char *host = strcmp(client, "pg_isready") == 0 ? variable(reader, "PGHOST") : NULL;
    bool is_found = false;
    for (const char **word = store_words(test, reader->arena); *word != NULL; word++) {
        is_found |= strcmp(base_name(*word), client) == 0;
        host = either(expanded(reader, host_in(reader, word)), host);
    }
    return is_found &&
           (host == NULL || host[0] == '/' || is_listed(reader, " localhost 127.0.0.1 ", host));
}

const char *store_image_name(const struct yaml_node *options, struct arena *arena)
{
    const char *image = either(yaml_find_text(options, "image"), "");
    image = base_name(arena_strndup(arena, image, strcspn(image, "@")));
    return arena_strndup(arena, image, strcspn(image, ":"));
}

/* A server's image also runs clients and jobs, which have another command. */
static bool runs_server(const struct reader *reader, const struct server *server)
{
    const char *image = store_image_name(reader->options, reader->arena);
    const bool has_image = is_listed(reader, server->images, image);
    const char **words = reader->words;
    bool runs = has_image && (words[0] == NULL || words[0][0] == '-' ||
                              text_glob("*.conf", words[0]) || server->kind == STORE_OTHER);
    for (uint32_t i = 0; words[i] != NULL; i++) {
        /* In "psql -U postgres" and "wait-for etcd", the word is an argument. */
        const bool is_host =
            (i > 0 && strcmp(words[i - 1], "-h") == 0) || port_of(words[i + 1]) != 0;
        const bool is_program = i == 0 || strcmp(words[i - 1], "exec") == 0 ||
                                text_glob("*entrypoint.sh", words[i - 1]) ||
                                (has_image && strchr(words[i], '-') != NULL && !is_host) ||
                                (i == 2 && text_glob("-*c", words[1]));
        const char *flag = arena_strndup(reader->arena, words[i], strcspn(words[i], "="));
        runs |= (is_program && is_listed(reader, server->programs, base_name(words[i]))) ||
                is_listed(reader, server->signs, flag);
    }
    return runs || (strstr(image, server->protocol != NULL ? server->protocol : " ") != NULL &&
                    checks_itself(reader, server->client));
}

static bool has_volume(const struct reader *reader)
{
    const struct yaml_node *mounts = yaml_find(reader->options, "mounts");
    bool is_found = false;
    for (uint32_t i = 0; mounts != NULL && i < mounts->count; i++) {
        const char *source = mounts->items[i]->text;
        is_found |= (strcmp(source, "volume") == 0 || text_glob("*claim:*", source)) &&
                    strcmp(base_name(mounts->keys[i]->text), "node_modules") != 0;
    }
    return is_found;
}

bool store_has_writable_mount(const struct yaml_node *group)
{
    const struct yaml_node *options = yaml_find(group, "options");
    const struct yaml_node *mounts = yaml_find(options, "mounts");
    const struct yaml_node *read_only = yaml_find(options, "readOnly");
    bool is_found = false;
    for (uint32_t i = 0; mounts != NULL && i < mounts->count; i++) {
        const char *source = mounts->items[i]->text;
        struct stat status;
        /* A single file is usually a configuration. */
        bool is_writable = text_glob("shared:*", source) ||
                           (strchr("./", source[0]) != NULL &&
                            (stat(source, &status) != 0 || S_ISDIR(status.st_mode)));
        for (uint32_t k = 0; read_only != NULL && k < read_only->count; k++) {
            is_writable &= strcmp(read_only->items[k]->text, mounts->keys[i]->text) != 0;
        }
        is_found |= is_writable;
    }
    return is_found;
}

struct store store_of(const struct yaml_node *group, struct arena *arena)
{
    const struct reader reader = reader_of(group, arena);
    bool is_sentinel =
        text_glob("*-sentinel*", either(yaml_find_text(reader.options, "image"), ""));
    for (const char **word = reader.words; *word != NULL; word++) {
        is_sentinel |= text_glob("*-sentinel", *word);
    }
    if (is_sentinel) {
        return (struct store){.is_sentinel = true};
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(servers); i++) {
        if (runs_server(&reader, &servers[i])) {
            return read_store(&reader, &servers[i]);
        }
    }
    /* A script may start Sentinel. */
    const char *name = either(yaml_find_text(group, "name"), "");
    return (struct store){.kind = has_volume(&reader) ? STORE_OTHER : STORE_NONE,
                          .is_sentinel = strstr(name, "sentinel") != NULL};
}

void store_learn_port(struct store *store, uint16_t port)
{
    /* SQL Server, MySQL, AMQP, Cassandra, Kafka and MongoDB */
    static const uint16_t ports[] = {1433, 3306, 5672, 9042, 9092, 27017};
    for (uint32_t i = 0; i < ARRAY_COUNT(ports) && store->protocol == NULL; i++) {
        if (ports[i] == port) {
            store->kind = STORE_OTHER;
            store->is_server = true;
        }
    }
}

struct store store_on_port(const struct yaml_node *group, uint16_t port, struct arena *arena)
{
    const struct reader reader = reader_of(group, arena);
    for (uint32_t i = 0; i < ARRAY_COUNT(servers); i++) {
        if (servers[i].port == port ||
            (servers[i].kind == STORE_POSTGRES && port == PGBOUNCER_PORT)) {
            struct store store = read_store(&reader, &servers[i]);
            store.port = port == PGBOUNCER_PORT ? port : store.port;
            store.is_by_port = true;
            return store;
        }
    }
    return (struct store){0};
}
