/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Parses access logs. Table columns are found by name, and web server lines by the brackets around
 * their time. In server lines the byte count is the response size, which is also used as the size
 * of the key's updates. Logged connections without a request ("-") are skipped. So are other
 * methods than ACCESS_LOG_METHODS, with a warning.
 *
 * The W3C format of IIS, whose fields are named in a comment, is not supported. */
#include "sim/input/table/access_log.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/base/vec.h"
#include "sim/input/table/cell.h"
#include "sim/input/source.h"
#include "sim/input/table/sheet.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define FILE_BYTES_MAX       ((size_t)1 << 30)
#define HAPROXY_PREAMBLE_MAX 10000                  /* lines */
#define PATHS_BYTES_MAX      (SOURCE_BYTES_MAX / 8) /* the requests may need the rest */

enum column {
    COLUMN_TIME,
    COLUMN_KEY,
    COLUMN_KIND,
    COLUMN_SIZE,
    COLUMN_COUNT,
};

struct log {
    struct spec_place place; /* the current row */
    struct diag *diag;
    uint32_t columns[COLUMN_COUNT]; /* a table's columns */
    struct cell_style style;        /* the format of the table's times */
    struct map keys;                /* hash of a key -> its number */
    struct map sizes;               /* a key's number -> the response size of its read */
    struct text paths;              /* of the keys, each after a space */
    bool has_paths;                 /* a key looks like a URL */
    uint32_t skipped;               /* lines of a server's log */
    uint32_t first_skipped_line;
    /* struct spec_access. at_ns is as the log has it, and `request` is the method's index. */
    struct vec requests;
};

/* --------------------------------------------------------------------------------------- fields */

/* Returns 0 for an unknown word. */
static uint32_t kind_of(const char *word, size_t length)
{
    if (cell_is_among("get|read|head|options|query|select|scan|r", word, length)) {
        return SQ_KV_READ;
    }
    return cell_is_among("put|post|patch|delete|write|update|insert|set|add|replace|w|u", word,
                         length)
               ? SQ_KV_UPDATE
               : 0;
}

const char *access_log_method(uint32_t index)
{
    static const char *const names[] = {"GET", "HEAD", "OPTIONS", "POST", "PUT", "PATCH", "DELETE"};
    ASSERT(index < ARRAY_COUNT(names));
    return names[index];
}

/* The index in ACCESS_LOG_METHODS. Other words for an update count as POST, and the rest as GET. */
static uint32_t method_of(const char *word, size_t length)
{
    if (length == 0 || kind_of(word, length) == 0) {
        return 0;
    }
    for (uint32_t i = 0; i < strlen(ACCESS_LOG_METHODS); i++) {
        if (strlen(access_log_method(i)) == length &&
            strncasecmp(access_log_method(i), word, length) == 0) {
            return i;
        }
    }
    return kind_of(word, length) == SQ_KV_UPDATE ? (uint32_t)strcspn(ACCESS_LOG_METHODS, "P") : 0;
}

/* ------------------------------------------------------------------------------------- requests */

/* Drops the scheme, host and fragment of a URL, and encodes what a request line cannot contain. */
static void add_path(struct log *log, const char *text, size_t length)
{
    const bool is_url = strncmp(text, "http://", 7) == 0 || strncmp(text, "https://", 8) == 0;
    size_t at = is_url ? strcspn(text, ":") + 3 : 0;
    while (is_url && at < length && text[at] != '/' && text[at] != '?') {
        at++;
    }
    log->has_paths = log->has_paths || is_url || text[0] == '/';
    const bool is_whole = (at < length && text[at] == '/') || (length == 1 && text[0] == '*');
    text_add(&log->paths, is_whole ? " " : " /");
    for (; at < length && text[at] != '#' && log->paths.length <= PATHS_BYTES_MAX; at++) {
        const unsigned char byte = (unsigned char)text[at];
        if (byte > ' ' && byte < 0x7f) {
            text_add_bytes(&log->paths, &text[at], 1);
        } else {
            text_printf(&log->paths, "%%%02X", byte);
        }
    }
}

static uint32_t key_of(struct log *log, const char *text, size_t length)
{
    const uint64_t hash = hash_bytes(text, length);
    const uint64_t *known = map_find(&log->keys, hash);
    const uint32_t number = known != NULL ? (uint32_t)*known : log->keys.count;
    if (known == NULL) {
        map_put(&log->keys, hash, number);
        add_path(log, text, length);
    }
    return number;
}

static bool add_request(struct log *log, const struct spec_access *request)
{
    if (log->requests.count == ACCESS_LOG_MAX) {
        return diag_error(log->diag, log->place, 1, MISTAKE_FILE_TOO_LARGE,
                          "the file has more than %d requests: shorten it", ACCESS_LOG_MAX);
    }
    vec_append(&log->requests, request);
    if (request->kind == SQ_KV_READ && request->key != SPEC_ACCESS_ANY &&
        request->size != SPEC_ACCESS_ANY && request->size > 0) {
        map_put(&log->sizes, request->key, request->size);
    }
    return true;
}

/* Returns false after reporting an error. */
static bool read_size(struct log *log, const char *field, uint32_t *size)
{
    uint64_t number = 0;
    int64_t bytes = 0;
    *size = SPEC_ACCESS_ANY;
    if (*field == '\0' || strcmp(field, "-") == 0) {
        return true;
    }
    if (units_u64(field, &number, NULL)) {
        bytes = number < INT64_MAX ? (int64_t)number : INT64_MAX;
    } else if (!units_size(field, &bytes, NULL)) {
        return diag_error(log->diag, log->place, 1, MISTAKE_INVALID_ROW,
                          "'%s' is not a size such as '2326' or '2KiB'", field);
    }
    *size = bytes > ACCESS_LOG_SIZE_MAX ? ACCESS_LOG_SIZE_MAX : (uint32_t)bytes;
    return true;
}

/* The length up to the first of these characters that no backslash escapes. */
static size_t length_before(const char *text, const char *ends)
{
    size_t at = 0;
    while (text[at] != '\0' && strchr(ends, text[at]) == NULL) {
        at += text[at] == '\\' && text[at + 1] != '\0' ? 2 : 1;
    }
    return at;
}

/* Decodes the escapes of Apache (\", \\, \n) and nginx (\x22) in place. Returns the new length. */
static size_t unescape(char *text, size_t length)
{
    static const char letters[] = "\"\\bnrtv";
    static const char meanings[] = "\"\\\b\n\r\t\v";
    size_t used = 0;
    for (size_t at = 0; at < length; at++) {
        const bool is_escape = text[at] == '\\' && at + 1 < length;
        const char *letter = is_escape ? strchr(letters, text[at + 1]) : NULL;
        if (letter != NULL) {
            text[used++] = meanings[letter - letters];
            at++;
        } else if (is_escape && text[at + 1] == 'x' && at + 3 < length &&
                   isxdigit((unsigned char)text[at + 2]) && isxdigit((unsigned char)text[at + 3])) {
            const char digits[] = {text[at + 2], text[at + 3], '\0'};
            text[used++] = (char)strtol(digits, NULL, 16);
            at += 3;
        } else {
            text[used++] = text[at];
        }
    }
    return used;
}

/* host ident user [31/May/2024:12:00:00 +0200] "GET /index.html HTTP/1.1" 200 2326 ... */
static bool read_server_row(struct log *log, char *row)
{
    char *time = strchr(row, '[');
    char *end = time != NULL ? strchr(time, ']') : NULL;
    char *method = end != NULL ? strchr(end, '"') : NULL;
    if (method == NULL) {
        return diag_error(log->diag, log->place, 1, MISTAKE_INVALID_ROW,
                          "the line does not match '… [31/May/2024:12:00:00 +0200] \"GET /a "
                          "HTTP/1.1\" 200 2326'");
    }
    *end = '\0';
    struct spec_access request = {.at_ns = cell_instant(time + 1, &log->style)};
    if (request.at_ns < 0) {
        return diag_error(log->diag, log->place, 1, MISTAKE_INVALID_ROW,
                          "'%s' is not a timestamp such as '31/May/2024:12:00:00 +0200'", time + 1);
    }
    method++;
    const size_t method_length = length_before(method, " \"");
    char *path = method + method_length + (method[method_length] == ' ' ? 1 : 0);
    const size_t path_length = length_before(path, " \"");
    request.kind = kind_of(method, method_length);
    request.request = method_of(method, method_length);
    if (request.kind == 0 || path_length == 0) {
        const bool is_request = method_length > 0 && strncmp(method, "-\"", 2) != 0;
        if (is_request && log->skipped++ == 0) {
            log->first_skipped_line = log->place.line;
        }
        return true;
    }
    const char *rest = path + length_before(path, "\"");
    const char *bytes = *rest != '\0' ? strchr(rest + strspn(rest, "\" "), ' ') : NULL;
    request.key = key_of(log, path, unescape(path, path_length));
    request.size = SPEC_ACCESS_ANY;
    if (bytes != NULL && request.kind == SQ_KV_READ && isdigit((unsigned char)bytes[1])) {
        char own[24];
        snprintf(own, sizeof(own), "%.*s", (int)strspn(bytes + 1, "0123456789"), bytes + 1);
        (void)read_size(log, own, &request.size);
    }
    return add_request(log, &request);
}

static bool read_table_row(struct log *log, struct sheet *table, const struct sheet_row *row)
{
    const char *time = sheet_cell(row, log->columns[COLUMN_TIME]);
    const char *kind = sheet_cell(row, log->columns[COLUMN_KIND]);
    const char *key = sheet_cell(row, log->columns[COLUMN_KEY]);
    struct spec_access request = {.at_ns = cell_instant(time, &log->style),
                                  .kind = kind_of(kind, strlen(kind)),
                                  .request = method_of(kind, strlen(kind))};
    log->place.line = row->line;
    if (request.at_ns == CELL_AMBIGUOUS && strpbrk(time, "/-") == NULL) {
        diag_warn(log->diag, log->place, 1, MISTAKE_SUSPICIOUS_VALUE, "%s",
                  cell_explain(&table->arena, time, request.at_ns, ""));
        log->style.point = strchr(time, ',') != NULL ? ',' : '.';
        log->style.is_comma_alone = false;
        request.at_ns = cell_instant(time, &log->style);
    }
    if (request.at_ns < 0 && cell_has_word(row->cells[0], "total|totals|sum")) {
        diag_warn(log->diag, log->place, 1, MISTAKE_OMITTED_ROWS,
                  "this line is a total, and is left out");
        return true;
    }
    if (request.at_ns == CELL_NO_UNIT) {
        return diag_error(log->diag, log->place, 1, MISTAKE_MISSING_UNIT,
                          "the times have no unit: add it to the header, as in 'time_ms'");
    }
    if (request.at_ns < 0) {
        return diag_error(log->diag, log->place, 1, MISTAKE_INVALID_ROW, "%s",
                          cell_explain(&table->arena, time, request.at_ns,
                                       "a time such as '2024-05-31T12:00:00.5' or '12.5ms'"));
    }
    if (request.kind == 0 && *kind != '\0') {
        return diag_error(log->diag, log->place, 1, MISTAKE_INVALID_ROW,
                          "'%s' is neither a read nor an update", kind);
    }
    request.key = *key == '\0' ? SPEC_ACCESS_ANY : key_of(log, key, strlen(key));
    return read_size(log, sheet_cell(row, log->columns[COLUMN_SIZE]), &request.size) &&
           add_request(log, &request);
}

static bool read_table(struct log *log, const char *content)
{
    static const char *const names[COLUMN_COUNT] = {
        [COLUMN_TIME] = "time|timestamp|date|datetime|at|ts|start|start time|arrival",
        [COLUMN_KEY] = "key|path|url|uri|object|item|id|block",
        [COLUMN_KIND] = "kind|method|operation|op|type|verb|command|action",
        [COLUMN_SIZE] = "size|bytes|length|value size|object size",
    };
    struct sheet table;
    sheet_init(&table, content, names[COLUMN_TIME]);
    for (uint32_t column = 0; column < COLUMN_COUNT; column++) {
        log->columns[column] = sheet_column(&table, names[column]);
    }
    log->place.line = table.header.count > 0 ? table.header.line : log->place.line;
    log->style = cell_style_of(&table, log->columns[COLUMN_TIME]);
    bool is_fine =
        log->columns[COLUMN_TIME] != SHEET_NO_COLUMN ||
        diag_error(log->diag, log->place, 1, MISTAKE_MISSING_COLUMN,
                   "the header has no column 'time': write a header such as 'time,key,kind,size'. "
                   "Besides CSV, squall reads "
                   "the Common and Combined Log Formats, and HAProxy's 'option httplog'");
    for (uint32_t i = 0; i < table.rows.count && is_fine; i++) {
        is_fine = read_table_row(log, &table, sheet_row(&table, i));
    }
    for (uint32_t i = 0; is_fine && sheet_omissions(&table, i) != NULL; i++) {
        diag_warn(log->diag, (struct spec_place){log->place.file, 0, 0}, 1, MISTAKE_OMITTED_ROWS,
                  "%s", sheet_omissions(&table, i));
    }
    sheet_release(&table);
    return is_fine;
}

/* ... haproxy[9]: 192.0.2.1:40000 [03/Mar/2026:09:00:01.100] web app/a 0/0/1/5/6 200 ... "GET /a
 * ..." Returns the row from its time on. NULL: it is another message, or belongs to another format.
 */
static char *haproxy_request(char *row)
{
    for (char *at = strchr(row, '['); at != NULL; at = strchr(at + 1, '[')) {
        if (text_glob("[?\?/??\?/????:??:??:??.???] * */* */*/*/*/* *\"*", at)) {
            return at;
        }
    }
    return NULL;
}

/* Such a log begins with other messages. */
static bool is_haproxy(const char *content)
{
    struct text line;
    bool is_found = false;
    text_init(&line);
    for (uint32_t i = 0; i < HAPROXY_PREAMBLE_MAX && !is_found && text_next_line(&content, &line);
         i++) {
        is_found = line.length > 0 && haproxy_request(line.data) != NULL;
    }
    text_release(&line);
    return is_found;
}

static bool read_rows(struct log *log, const char *content)
{
    struct text lines;
    text_init(&lines);
    text_printf(&lines, "%s\n", content);
    char *rest = lines.data;
    char *row = sheet_next_line(&rest, &log->place.line);
    const char *time = row != NULL ? strchr(row, '[') : NULL;
    const bool is_common = time != NULL && strstr(time, "] \"") != NULL;
    const bool is_server = is_common || is_haproxy(content);
    bool is_fine = is_server || row == NULL || read_table(log, content);
    for (; is_server && row != NULL && is_fine; row = sheet_next_line(&rest, &log->place.line)) {
        char *request = is_common ? row : haproxy_request(row);
        is_fine = request == NULL || read_server_row(log, request);
    }
    text_release(&lines);
    if (is_fine && log->skipped > 0) {
        diag_warn(log->diag, (struct spec_place){log->place.file, log->first_skipped_line, 1}, 1,
                  MISTAKE_OMITTED_ROWS,
                  "squall leaves out %" PRIu32 " of the log's lines, beginning with this one. It "
                  "replays only GET, HEAD, OPTIONS, POST, PUT, PATCH and DELETE requests",
                  log->skipped);
    }
    return is_fine &&
           (log->requests.count > 0 ||
            diag_error(log->diag, log->place, 1, MISTAKE_EMPTY_FILE, "the file has no requests"));
}

/* ------------------------------------------------------------------------------------- the text */

static int compare_times(const void *left, const void *right)
{
    const struct spec_access *a = left;
    const struct spec_access *b = right;
    return a->at_ns < b->at_ns ? -1 : a->at_ns > b->at_ns;
}

/* Spreads the requests of each second evenly, for a log without finer times. */
static void spread(struct vec *requests)
{
    struct spec_access *items = requests->items;
    for (uint32_t i = 0; i < requests->count; i++) {
        if (items[i].at_ns % NS_PER_S != 0) {
            return;
        }
    }
    for (uint32_t first = 0; first < requests->count;) {
        uint32_t end = first;
        while (end < requests->count && items[end].at_ns == items[first].at_ns) {
            end++;
        }
        for (uint32_t i = end; i > first; i--) {
            items[i - 1].at_ns += (int64_t)(i - 1 - first) * NS_PER_S / (end - first);
        }
        first = end;
    }
}

static void print_requests(struct log *log, struct text *text)
{
    vec_sort(&log->requests, compare_times);
    spread(&log->requests);
    const struct spec_access *items = log->requests.items;
    int64_t before_us = items[0].at_ns / NS_PER_US;
    for (uint32_t i = 0; i < log->requests.count; i++) {
        const struct spec_access *request = &items[i];
        const int64_t at_us = request->at_ns / NS_PER_US;
        const uint64_t *known = map_find(&log->sizes, request->key);
        uint32_t size = request->size;
        if (size == SPEC_ACCESS_ANY && known != NULL) {
            size = (uint32_t)*known;
        }
        text_printf(text, "%s%" PRId64 "%c", i > 0 ? " " : "", at_us - before_us,
                    request->kind == 0            ? 'a'
                    : request->kind == SQ_KV_READ ? 'r'
                                                  : 'u');
        if (request->key != SPEC_ACCESS_ANY) {
            text_printf(text, "%" PRIu32, request->key);
        }
        if (size != SPEC_ACCESS_ANY && request->kind != SQ_KV_READ) {
            text_printf(text, "+%" PRIu32, size);
        }
        before_us = at_us;
    }
}

/* After print_requests. NULL: the log has no paths, or too many. */
static const char *print_http(const struct log *log, struct arena *arena)
{
    if (!log->has_paths || log->paths.length > PATHS_BYTES_MAX) {
        return NULL;
    }
    const struct spec_access *items = log->requests.items;
    char *text = arena_alloc(arena, log->requests.count + log->paths.length + 1);
    for (uint32_t i = 0; i < log->requests.count; i++) {
        text[i] = ACCESS_LOG_METHODS[items[i].request];
    }
    memcpy(text + log->requests.count, text_of(&log->paths), log->paths.length);
    return text;
}

/* Returns `replay` with the keys that the file gives. */
static const struct yaml_node *load(const struct yaml_node *replay, const char *folder,
                                    struct arena *arena, struct diag *diag)
{
    const struct yaml_node *name = yaml_find(replay, "file");
    const char *http = NULL;
    const bool is_plain = name->text[0] == '/' || strcmp(folder, ".") == 0;
    const char *path = is_plain ? name->text : arena_printf(arena, "%s/%s", folder, name->text);
    struct log log = {.place = {path, 0, 1}, .diag = diag};
    struct text content;
    struct text requests;
    text_init(&content);
    text_init(&requests);
    text_init(&log.paths);
    map_init(&log.keys);
    map_init(&log.sizes);
    vec_init(&log.requests, sizeof(struct spec_access), ACCESS_LOG_MAX);
    text_add(&requests, "0a");
    bool is_fine = source_load(path, FILE_BYTES_MAX, &content, diag);
    if (is_fine && strlen(text_of(&content)) != content.length) {
        is_fine = diag_error(diag, log.place, 1, MISTAKE_NOT_TEXT,
                             "the file is not text: it contains a NUL byte");
    }
    if (is_fine && read_rows(&log, text_of(&content))) {
        text_clear(&requests);
        print_requests(&log, &requests);
        http = print_http(&log, arena);
    } else {
        diag_error(diag, name->place, name->width, MISTAKE_INVALID_TABLE,
                   "cannot read requests from '%s'", path);
    }
    const struct yaml_node *taken =
        yaml_scalar_new(arena, name->place, arena_strdup(arena, text_of(&requests)));
    replay = yaml_with(arena, replay, yaml_find_key(replay, "file"), NULL);
    replay = yaml_with(arena, replay, yaml_scalar_new(arena, name->place, "requests"), taken);
    if (http != NULL) {
        replay = yaml_with(arena, replay, yaml_scalar_new(arena, name->place, "http"),
                           yaml_scalar_new(arena, name->place, http));
    }
    text_release(&log.paths);
    vec_release(&log.requests);
    map_release(&log.sizes);
    map_release(&log.keys);
    text_release(&requests);
    text_release(&content);
    return replay;
}

/* --------------------------------------------------------------------------------------- public */

/* Returns true for "replay" and for a path that ends in it. */
static bool is_replay(const char *key)
{
    const char *last = strrchr(key, '.');
    return strcmp(last != NULL ? last + 1 : key, "replay") == 0;
}

const struct yaml_node *access_log_take(const struct yaml_node *tree, const char *key,
                                        const char *folder, struct arena *arena, struct diag *diag)
{
    if (tree == NULL || tree->kind == YAML_SCALAR || strcmp(key, "options") == 0 ||
        strcmp(key, "labels") == 0) {
        return tree;
    }
    for (uint32_t i = 0; i < tree->count; i++) {
        const struct yaml_node *own = tree->kind == YAML_MAPPING ? tree->keys[i] : NULL;
        const struct yaml_node *item = tree->items[i];
        const struct yaml_node *taken =
            access_log_take(item, own != NULL ? own->text : key, folder, arena, diag);
        if (taken != item) {
            tree = own != NULL ? yaml_with(arena, tree, own, taken)
                               : yaml_with_item(arena, tree, i, taken);
        }
    }
    const struct yaml_node *name = is_replay(key) ? yaml_find(tree, "file") : NULL;
    if (name == NULL || name->kind != YAML_SCALAR) {
        return tree;
    }
    return load(tree, folder, arena, diag);
}

static bool speaks_http(const struct yaml_node *group)
{
    const struct yaml_node *protocol = yaml_find(yaml_find(group, "options"), "protocol");
    return protocol != NULL && protocol->kind == YAML_SCALAR &&
           text_is_same_word(protocol->text, "http");
}

/* Keys that a file gave have the place of its name. */
static bool has_http_from_file(const struct yaml_node *replay)
{
    const struct yaml_node *http = yaml_find(replay, "http");
    const struct yaml_node *requests = yaml_find(replay, "requests");
    return http != NULL && requests != NULL && http->place.line == requests->place.line &&
           http->place.column == requests->place.column;
}

const struct yaml_node *access_log_drop_http(const struct yaml_node *tree, struct arena *arena)
{
    const struct yaml_node *system = yaml_find(tree, "system");
    const struct yaml_node *groups = yaml_find(system, "groups");
    const struct yaml_node *loads = yaml_find(tree, "load");
    bool is_needed = speaks_http(system);
    for (uint32_t i = 0; groups != NULL && i < groups->count; i++) {
        is_needed = is_needed || speaks_http(groups->items[i]);
    }
    for (uint32_t i = 0;
         !is_needed && loads != NULL && loads->kind == YAML_MAPPING && i < loads->count; i++) {
        const struct yaml_node *own = loads->items[i];
        const struct yaml_node *replay = yaml_find(own, "replay");
        if (has_http_from_file(replay)) {
            replay = yaml_with(arena, replay, yaml_find_key(replay, "http"), NULL);
            own = yaml_with(arena, own, yaml_find_key(own, "replay"), replay);
            loads = yaml_with(arena, loads, loads->keys[i], own);
            tree = yaml_with(arena, tree, yaml_find_key(tree, "load"), loads);
        }
    }
    return tree;
}

/* Reads the number at *at and advances *at. Returns `otherwise` if there is no number. */
static uint64_t number_at(const char **at, uint64_t otherwise)
{
    if (!isdigit((unsigned char)**at)) {
        return otherwise;
    }
    char *end = NULL;
    const uint64_t number = strtoull(*at, &end, 10);
    *at = end;
    return number;
}

const struct spec_access *access_log_read(const char *text, int64_t speed_milli,
                                          struct arena *arena, uint32_t *count)
{
    uint32_t limit = 1;
    for (const char *at = text; *at != '\0' && limit < ACCESS_LOG_MAX; at++) {
        limit += *at == ' ' ? 1 : 0;
    }
    struct spec_access *requests = arena_alloc_array(arena, limit, sizeof(*requests));
    unsigned __int128 at_us = 0;
    *count = 0;
    while (*text != '\0') {
        const uint64_t gap_us = number_at(&text, UINT64_MAX);
        const char kind = *text;
        if (gap_us > INT64_MAX / 4000 || kind == '\0' || strchr("rua", kind) == NULL ||
            *count == limit) {
            return NULL;
        }
        text++;
        const uint64_t key = number_at(&text, SPEC_ACCESS_ANY);
        text += *text == '+' ? 1 : 0;
        const uint64_t size = text[-1] == '+' ? number_at(&text, UINT64_MAX) : SPEC_ACCESS_ANY;
        at_us += gap_us;
        const unsigned __int128 at_ns = at_us * 1000000 / (uint64_t)speed_milli;
        if (at_ns > INT64_MAX / 4 || key > SPEC_ACCESS_ANY ||
            (size > ACCESS_LOG_SIZE_MAX && size != SPEC_ACCESS_ANY) ||
            (*text != ' ' && *text != '\0')) {
            return NULL;
        }
        text += *text == ' ' ? 1 : 0;
        requests[(*count)++] = (struct spec_access){
            .at_ns = (int64_t)at_ns,
            .key = (uint32_t)key,
            .size = (uint32_t)size,
            .kind = kind == 'a'   ? 0
                    : kind == 'r' ? SQ_KV_READ
                                  : SQ_KV_UPDATE,
        };
    }
    return *count > 0 ? requests : NULL;
}
