/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A read that hides a record would look like lost data in the test. So a read must return an older
 * record too, and must do so in a new session. A list must hold more records than a run writes. */
#include "sim/import/web/journey.h"

#include "sim/base/secrets.h"
#include "sim/base/units.h"
#include "sim/client/capture.h"
#include "sim/import/web/openapi.h"
#include "sim/import/web/web_fields.h"
#include "sim/input/redaction.h"
#include "sim/spec/http_session.h"

#include <string.h>
#include <ctype.h>

#define VALUE_FIRST       ((uint32_t)SPEC_RECORD_VALUES)
#define KEY_OFFSET        100000000U
#define VARIANTS_MAX      8
#define SEARCHES_MAX      2 /* accepted variants whose records are looked for */
#define THOROUGH_FACTOR   4 /* for these two limits */
#define IDS_MAX           4
#define LIST_RECORDS      260 /* the next usual limit of a list is 500 */
#define PAGES_MAX         100
#define DELAY_NS          (5 * NS_PER_S)   /* of an asynchronous write */
#define JOB_KEPT_NS       (300 * NS_PER_S) /* longer than a usual run */
#define PREFIX_BYTES_MAX  32
#define MESSAGE_BYTES_MAX 128

struct trial {
    struct arena *arena;
    const struct journey_samples *samples;
    struct journey *journey;
    struct web_session writer;
    struct web_session reader;
    struct web_request write;
    const struct journey_variant *variant;
    const char *sources[IDS_MAX]; /* of the values that may be the id of a record */
    uint32_t source_count;
    struct web_response responses[2]; /* to the first writes */
    uint32_t first;                   /* the value of the first one */
    uint32_t count;                   /* of the records */
};

bool journey_is_read(const struct web_request *request)
{
    return request->method == NULL || web_matches(request->path, "*/search|*/list|*/query") ||
           (request->body != NULL && text_glob("*\"query\":*{*", request->body) &&
            strstr(request->body, "mutation") == NULL);
}

/* -------------------------------------------------------------------------------------- writes */

static const char *number(const struct trial *trial, uint32_t value)
{
    return arena_printf(trial->arena, "%u", value);
}

/* "": there is none. */
static const char *location_of(const struct trial *trial, const struct web_response *response)
{
    const char *url = web_header(trial->arena, response, "location");
    return *url != '\0' ? web_resolve(trial->arena, url, trial->write.path) : "";
}

static bool write_record(struct trial *trial)
{
    const uint32_t value = VALUE_FIRST + (*trial->samples->serial)++;
    (void)web_set(&trial->writer.values, "value", number(trial, value));
    (void)web_set(&trial->writer.values, "key", number(trial, value + KEY_OFFSET));
    struct web_response response = web_send(&trial->writer, &trial->write);
    const char *moved = location_of(trial, &response);
    if (trial->count == 0 && (response.status == 307 || response.status == 308) &&
        web_is_plain_path(moved) &&
        strchr(trial->write.path, '{') == NULL) { /* usually for a final slash */
        trial->write.path = moved;
        response = web_send(&trial->writer, &trial->write);
    }
    const uint32_t status = response.status;
    const bool redirects = status >= 301 && status <= 303;
    trial->first = trial->count == 0 ? value : trial->first;
    if (trial->count < ARRAY_COUNT(trial->responses)) {
        trial->responses[trial->count] = response;
        trial->write.success = arena_printf(trial->arena, "[%u]", status);
    }
    trial->journey->status = status;
    trial->journey->reached = response.reached;
    trial->journey->is_rejected =
        status == 401 || status == 403 || status == 419 ||
        (redirects && web_matches(location_of(trial, &response), JOURNEY_LOGIN_PATHS) &&
         !web_matches(trial->write.path, JOURNEY_LOGIN_PATHS "|" JOURNEY_SIGNUP_PATHS));
    const bool is_accepted = !trial->journey->is_rejected && (status / 100 == 2 || redirects);
    trial->count += is_accepted;
    return is_accepted;
}

static bool write_records(struct trial *trial, uint32_t count)
{
    while (trial->count < count && write_record(trial)) {
    }
    return trial->count >= count;
}

/* ---------------------------------------------------------------------------------- one record */

static bool has_record(const struct trial *trial, const struct web_response *response,
                       uint32_t index)
{
    return response->status / 100 == 2 &&
           strstr(response->body, number(trial, trial->first + index)) != NULL;
}

/* The test sends only one of the tried reads, so none may rely on the cookies of another. */
static struct web_response send_read(const struct trial *trial, const struct web_request *read)
{
    struct web_session session = trial->reader;
    return web_send(&session, read);
}

/* Sends the read of one record. A short link has its record in a redirect. */
static struct web_response read_record(struct trial *trial, struct web_request *find,
                                       const char *id)
{
    (void)web_set(&trial->reader.values, "id",
                  *find->path == '{' ? web_resolve(trial->arena, id, trial->write.path) : id);
    struct web_response response = send_read(trial, find);
    if (response.status / 100 == 3) {
        find->success = "[2xx, 3xx]";
        response.body = web_header(trial->arena, &response, "location");
        response.status = 200;
    }
    return response;
}

/* A read that also returns the other record is a list. `source` may be NULL. */
static bool finds_each(struct trial *trial, struct web_request find, const char *source)
{
    const char *id = "-";
    for (uint32_t i = 0; i < 2; i++) {
        id = source != NULL ? web_capture(&trial->writer, &trial->responses[i], source) : id;
        if (*id == '\0') {
            return false;
        }
        (void)web_set(&trial->reader.values, "key", number(trial, trial->first + i + KEY_OFFSET));
        const struct web_response response = read_record(trial, &find, id);
        if (!has_record(trial, &response, i) || has_record(trial, &response, 1 - i)) {
            return false;
        }
    }
    /* An id may contain the value, and a page may only echo it. A record that can be read only once
     * would look lost. */
    const struct web_response again = read_record(trial, &find, id);
    const struct web_response echo =
        read_record(trial, &find,
                    web_replace(trial->arena, id, number(trial, trial->first + 1),
                                number(trial, trial->first + LIST_RECORDS)));
    if (!has_record(trial, &again, 1) || has_record(trial, &echo, LIST_RECORDS)) {
        return false;
    }
    trial->write.capture = source != NULL ? "id" : NULL;
    trial->write.source = source;
    trial->journey->find = find;
    return true;
}

/* An id differs between records. In a response that lists several, it may be that of another one.
 */
static void add_source(struct trial *trial, const char *source)
{
    const char *id = web_capture(&trial->writer, &trial->responses[0], source);
    if (trial->source_count < IDS_MAX && !has_record(trial, &trial->responses[1], 0) &&
        strchr(id, ' ') == NULL &&
        strcmp(id, web_capture(&trial->writer, &trial->responses[1], source)) != 0) {
        trial->sources[trial->source_count++] = source;
    }
}

/* Takes the words in which the two responses differ, if they end a path or follow a label. */
static void add_word_sources(struct trial *trial)
{
    const char *first = trial->responses[0].body;
    const char *second = trial->responses[1].body;
    for (const char *start = first; *first != '\0' && *second != '\0';) {
        const size_t length = strspn(first, CAPTURE_WORD);
        const size_t other = strspn(second, CAPTURE_WORD);
        const bool differs = length != other || strncmp(first, second, length) != 0;
        start = first - start > PREFIX_BYTES_MAX ? first - PREFIX_BYTES_MAX : start;
        if (differs) {
            const char *source =
                arena_printf(trial->arena, "after:%.*s", (int)(first - start), start);
            if (web_matches(source, "*/|*#|*id=|*id |after:*: |*id:") &&
                strstr(arena_strndup(trial->arena, first, length), number(trial, trial->first)) ==
                    NULL) {
                add_source(trial, source);
            }
        }
        const bool is_end = differs || *first < ' ' || *first > '~';
        first += length > 0 ? length : 1;
        second += other > 0 ? other : 1;
        start = is_end ? first : start;
    }
}

/* Some servers exit at a malformed id, so the unlikely sources are tried after all other reads. */
static void set_sources(struct trial *trial, bool are_likely)
{
    const struct web_fields fields = web_fields_parse(trial->arena, trial->responses[0].body);
    trial->source_count = 0;
    if (!are_likely) {
        add_word_sources(trial);
    }
    for (uint32_t i = 0; i < fields.count; i++) {
        const struct web_field *field = &fields.items[i];
        const bool is_likely = web_is_id(field->name) || fields.count == 1 ||
                               web_matches(field->name, "slug|key|*code|hash|short*|self|href");
        if (is_likely == are_likely &&
            !web_matches(field->name, "*count*|*total*|*time*|*ed*at|*date")) {
            add_source(trial, arena_printf(trial->arena, "json:%s", field->path));
        }
    }
}

/* `find` has {id}. If that is its whole path, the id is a URL. */
static bool try_ids(struct trial *trial, struct web_request find)
{
    const char *key = trial->variant->key;
    for (uint32_t i = 0; i < trial->source_count; i++) {
        const char *id = web_capture(&trial->writer, &trial->responses[0], trial->sources[i]);
        if ((strchr(id, '/') != NULL) == (*find.path == '{') &&
            finds_each(trial, find, trial->sources[i])) {
            return true;
        }
    }
    if (key == NULL || *find.path == '{') {
        return false;
    }
    find.path = web_replace(trial->arena, find.path, "{id}", key);
    find.body = find.body != NULL ? web_replace(trial->arena, find.body, "{id}", key) : NULL;
    return finds_each(trial, find, NULL);
}

/* The pasted read may name its record by a field of the write, as a login does. */
static bool try_own_key(struct trial *trial, struct web_request find)
{
    const struct journey_variant *variant = trial->variant;
    find.success = web_has_password(trial->arena, &find) ? "[2xx, 401]" : NULL;
    return variant->old_key != NULL &&
           web_fields_substitute(trial->arena, &find, variant->old_key, variant->key) &&
           finds_each(trial, find, NULL);
}

/* The last segment that has a digit and is no version, or else the last one. */
static const char *id_in(struct arena *arena, const char *path)
{
    const char *id = web_last_segment(arena, path);
    for (char *rest = arena_strdup(arena, web_bare_path(arena, path)); rest != NULL;) {
        const char *segment = strsep(&rest, "/");
        id = strpbrk(segment, "0123456789") != NULL && !web_matches(segment, "v?|v?.?") ? segment
                                                                                        : id;
    }
    return id;
}

/* The pasted id names a record of the user's own installation. */
static bool try_replaced_id(struct trial *trial, struct web_request find)
{
    struct arena *arena = trial->arena;
    struct web_fields fields = web_fields_of(arena, &find);
    struct web_field *field = web_fields_find(&fields, "*id|key|slug|*code");
    if (field != NULL) {
        field->replacement = "{id}";
        web_fields_apply(&fields, &find);
        return try_ids(trial, find);
    }
    struct web_request inner = find;
    find.path = web_with_last_segment(arena, find.path, "{id}");
    return try_ids(trial, find) ||
           (text_glob("/{id}", find.path) &&
            try_ids(trial, (struct web_request){.path = "{id}", .headers = find.headers})) ||
           (web_fields_substitute(arena, &inner, id_in(arena, inner.path), "{id}") &&
            strcmp(inner.path, find.path) != 0 && try_ids(trial, inner));
}

/* --------------------------------------------------------------------------------------- lists */

struct paging {
    const char *parameter;
    uint32_t first;
    uint32_t step;    /* 0: the records of the first page */
    const char *next; /* the source of the next page's URL, instead of a parameter */
};

static struct web_request with_parameter(struct arena *arena, struct web_request find,
                                         const char *name, const char *value)
{
    struct web_fields fields = web_fields_of(arena, &find);
    for (uint32_t i = 0; i < fields.count; i++) {
        if (strcmp(fields.items[i].name, name) == 0) {
            fields.items[i].replacement = value;
            web_fields_apply(&fields, &find);
            return find;
        }
    }
    find.path = arena_printf(arena, "%s%c%s=%s", find.path,
                             strchr(find.path, '?') != NULL ? '&' : '?', name, value);
    return find;
}

/* Sets the journey's find if the pages have all records. Each page must add one. */
static bool try_pages(struct trial *trial, struct web_request find, struct paging paging)
{
    struct arena *arena = trial->arena;
    if (paging.parameter != NULL) {
        find = with_parameter(arena, find, paging.parameter, "{page}");
    }
    bool is_seen[LIST_RECORDS] = {false};
    uint32_t seen = 0;
    struct web_request request = find;
    for (uint32_t page = 0; seen < trial->count; page++) {
        const uint32_t before = seen;
        (void)web_set(&trial->reader.values, "page",
                      number(trial, paging.first + page * paging.step));
        const struct web_response response = send_read(trial, &request);
        for (uint32_t i = 0; i < trial->count; i++) {
            if (!is_seen[i] && has_record(trial, &response, i)) {
                is_seen[i] = true;
                seen++;
            }
        }
        paging.step = paging.step != 0 ? paging.step : seen;
        request.path =
            paging.next != NULL
                ? web_resolve(arena, web_capture(&trial->reader, &response, paging.next), find.path)
                : request.path;
        if (seen < trial->count && (seen == before || page == PAGES_MAX)) {
            return false;
        }
    }
    find.pages = paging.next != NULL ? arena_printf(arena, "{next: \"%s\"}", paging.next)
                 : paging.parameter != NULL
                     ? arena_printf(arena, "{first: %u, step: %u}", paging.first, paging.step)
                     : NULL;
    trial->journey->find = find;
    return true;
}

static bool try_list(struct trial *trial, const struct web_request *find)
{
    static const struct paging pagings[] = {
        {0},
        {.next = "json:next"},
        {.next = "json:links.next"},
        {.next = "link:next"},
        {"page", 1, 1, NULL},
        {"page", 0, 1, NULL},
        {"offset", 0, 0, NULL},
        {"skip", 0, 0, NULL},
        {"pageNumber", 1, 1, NULL},
        {"_page", 1, 1, NULL},
        {"start", 0, 0, NULL},
        {"p", 1, 1, NULL},
    };
    if (find->path[0] != '/' || strpbrk(find->path, "{ ") != NULL || trial->samples->skips_lists) {
        return false;
    }
    const struct web_response response = send_read(trial, find);
    if (!has_record(trial, &response, 0) || !has_record(trial, &response, 1) ||
        !write_records(trial, LIST_RECORDS)) {
        return false;
    }
    trial->reader.visit->wait(trial->reader.visit, DELAY_NS);
    for (uint32_t i = 0; i < ARRAY_COUNT(pagings) && !trial->journey->is_list; i++) {
        trial->journey->is_list = try_pages(trial, *find, pagings[i]);
    }
    trial->journey->is_list =
        trial->journey->is_list ||
        try_pages(trial, with_parameter(trial->arena, *find, "limit", "100000"), pagings[0]);
    trial->journey->has_cut_list = !trial->journey->is_list;
    return trial->journey->is_list;
}

/* -------------------------------------------------------------------------------------- trials */

static struct web_request authorized(const struct trial *trial, const struct web_request *sample)
{
    return trial->samples->keeps_credentials ? *sample : journey_authorize(&trial->writer, sample);
}

/* A guessed read has the credentials of the write. */
static struct web_request guess(const struct trial *trial, const char *path)
{
    struct web_request read = {.path = path, .headers = trial->write.headers};
    (void)web_set(&read.headers, "content-type", NULL);
    return read;
}

static bool try_guessed_ids(struct trial *trial)
{
    struct arena *arena = trial->arena;
    const struct journey_samples *samples = trial->samples;
    const char *own = web_bare_path(arena, trial->write.path);
    const int length = (int)strlen(own) - text_glob("*/", own);
    const char *paths[] = {"{id}", arena_printf(arena, "%.*s/{id}", length, own),
                           arena_printf(arena, "%.*s/{id}/", length, own),
                           web_with_last_segment(arena, own, "{id}"), "/{id}"};
    bool is_found = finds_each(trial, guess(trial, "{id}"), "header:Location");
    for (uint32_t i = 0; i < ARRAY_COUNT(paths) && !is_found; i++) {
        is_found = strstr(paths[i], "{value}") == NULL && try_ids(trial, guess(trial, paths[i]));
    }
    for (uint32_t i = samples->pasted_count; i < samples->read_count && !is_found; i++) {
        is_found = strstr(samples->reads[i].path, "{id}") != NULL &&
                   try_ids(trial, guess(trial, samples->reads[i].path));
    }
    return is_found;
}

static bool try_guessed_lists(struct trial *trial)
{
    struct arena *arena = trial->arena;
    const struct journey_samples *samples = trial->samples;
    const char *own = web_bare_path(arena, trial->write.path);
    const char *parent = web_replace(arena, web_with_last_segment(arena, own, ""), "//", "/");
    /* A GET of a path such as /add may create an empty record. */
    const char *lists[] = {location_of(trial, &trial->responses[0]),
                           strcmp(trial->write.method, "GET") != 0 ? own : "",
                           arena_strndup(arena, parent, strlen(parent) - 1),
                           parent,
                           arena_printf(arena, "%ss", own),
                           web_path_of(web_get(&trial->write.headers, "referer")),
                           "/"};
    bool is_found = false;
    for (uint32_t i = 0;
         i < ARRAY_COUNT(lists) + samples->read_count - samples->pasted_count && !is_found; i++) {
        const struct web_request list =
            guess(trial, i < ARRAY_COUNT(lists)
                             ? lists[i]
                             : samples->reads[samples->pasted_count + i - ARRAY_COUNT(lists)].path);
        is_found = try_list(trial, &list);
    }
    return is_found;
}

static bool try_reads(struct trial *trial, bool are_likely)
{
    set_sources(trial, are_likely);
    for (uint32_t i = 0; i < trial->samples->pasted_count; i++) {
        const struct web_request read = authorized(trial, &trial->samples->reads[i]);
        if (try_own_key(trial, read) || try_replaced_id(trial, read) ||
            (are_likely && try_list(trial, &read))) {
            trial->journey->read = i;
            return true;
        }
    }
    return try_guessed_ids(trial) || (are_likely && try_guessed_lists(trial));
}

static void start_reader(struct trial *trial, const struct web_session *start, int64_t delay_ns)
{
    trial->reader = *start;
    start->visit->wait(start->visit, delay_ns);
    for (uint32_t i = 0; i < trial->journey->login_count; i++) {
        (void)web_send(&trial->reader, &trial->journey->login[i]);
    }
}

static bool find_records(struct trial *trial, const struct web_session *start)
{
    start_reader(trial, start, DELAY_NS);
    return try_reads(trial, true) || (trial->samples->is_thorough && try_reads(trial, false));
}

/* Many applications report a failed write with the status 200, which is then no acknowledgment.
 * NULL: a capture tells them apart, or the client compares the page with the usual one. */
static const char *acknowledgment_of(const struct trial *trial)
{
    const struct web_response *response = &trial->responses[0];
    const char *line = arena_strndup(trial->arena, response->body, strcspn(response->body, "\r\n"));
    const struct web_fields fields = web_fields_parse(trial->arena, response->body);
    if (trial->write.capture != NULL || response->status != 200) {
        return NULL;
    }
    for (uint32_t i = 0; i < fields.count && strchr("{[", *line) != NULL; i++) {
        if (web_is_id(fields.items[i].name)) {
            return arena_printf(trial->arena, "\"%s\"", fields.items[i].name);
        }
    }
    const bool is_constant = response->size <= MESSAGE_BYTES_MAX && *line != '\0' &&
                             strpbrk(response->body, "0123456789") == NULL &&
                             strcmp(response->body, trial->responses[1].body) == 0;
    return is_constant ? response->body : NULL;
}

static void try_variants(const struct trial *base, const struct web_session *start,
                         const struct vec *variants)
{
    struct journey *journey = base->journey;
    const uint32_t factor = base->samples->is_thorough ? THOROUGH_FACTOR : 1;
    const bool *reached = NULL; /* by the request that is kept */
    for (uint32_t i = 0, searches = 0;
         i < variants->count && i < factor * VARIANTS_MAX && searches < factor * SEARCHES_MAX &&
         !journey->is_rejected && !journey->has_cut_list;
         i++) {
        struct trial trial = *base;
        trial.variant = vec_at(variants, i);
        trial.write = trial.variant->write;
        if (!write_records(&trial, 2)) {
            continue;
        }
        if (find_records(&trial, start)) {
            journey->request = trial.write;
            journey->request.operation = "insert";
            journey->request.contains = acknowledgment_of(&trial);
            journey->find.operation = "find";
            return;
        }
        if (searches++ == 0 || journey->has_cut_list) { /* only the keys of an insert are unique */
            reached = journey->reached;
            journey->request = trial.write;
            journey->request.path = web_replace(trial.arena, trial.write.path, "{key}", "{value}");
            journey->request.body =
                trial.write.body != NULL
                    ? web_replace(trial.arena, trial.write.body, "{key}", "{value}")
                    : NULL;
        }
    }
    journey->reached = reached != NULL ? reached : journey->reached;
}

static void try_write(const struct trial *base, const struct web_session *start)
{
    struct vec variants;
    vec_init(&variants, sizeof(struct journey_variant), UINT32_MAX);
    journey_variants(base->arena, &base->write, base->samples, &variants);
    try_variants(base, start, &variants);
    vec_release(&variants);
}

/* OpenAPI declares the header of a key, but not the word in front of it. */
static void try_other_schemes(struct trial *base, const struct web_session *start)
{
    static const char *const values[] = {"{token}", "Token {token}", "JWT {token}"};
    struct web_request *write = &base->write;
    const bool is_guess = *web_get(&base->samples->request->headers, "authorization") == '\0' &&
                          *web_get(&write->headers, "authorization") != '\0';
    for (uint32_t i = 0; i < ARRAY_COUNT(values) && is_guess && base->journey->is_rejected; i++) {
        (void)web_set(&write->headers, "Authorization", NULL);
        (void)web_set(&write->headers,
                      write->key_header != NULL ? write->key_header : "Authorization", values[i]);
        base->journey->is_rejected = false;
        try_write(base, start);
    }
}

/* ---------------------------------------------------------------------------------------- jobs */

/* An id of the same form, which the server has not issued. Ids that end in a counter differ only in
 * their last character, so the one before it changes too. */
static const char *other_id(struct arena *arena, const char *id)
{
    const size_t length = strlen(id);
    if (strspn(id, "0123456789") == length) {
        return arena_printf(arena, "%s000", id);
    }
    char *other = arena_strdup(arena, id);
    for (size_t i = length > 2 && isxdigit((unsigned char)id[length - 2]) ? length - 2 : length - 1;
         i < length; i++) {
        other[i] = id[i] == 'a' ? 'b' : 'a';
    }
    return other;
}

/* The value of `unknownId` that tells both jobs from an unknown one. NULL: there is none. */
static const char *sign_of_unknown_job(struct trial *trial, struct web_request find,
                                       const char *source)
{
    struct web_response known[2];
    const char *id = NULL;
    for (uint32_t i = 0; i < ARRAY_COUNT(known); i++) {
        id = web_capture(&trial->writer, &trial->responses[i], source);
        (void)read_record(trial, &find, id); /* a result may be readable only once */
        known[i] = read_record(trial, &find, id);
        if (*id == '\0' || known[i].status / 100 != 2 || find.success != NULL) {
            return NULL;
        }
    }
    const struct web_response unknown = read_record(trial, &find, other_id(trial->arena, id));
    if (unknown.status / 100 != 2) {
        return unknown.status == 404 || unknown.status == 410 ? "404" : NULL;
    }
    struct web_fields fields = web_fields_parse(trial->arena, unknown.body);
    const struct web_field *state = web_fields_find(&fields, "*status|*state");
    const bool is_distinct = state != NULL && strstr(unknown.body, state->value) != NULL &&
                             strstr(known[0].body, state->value) == NULL &&
                             strstr(known[1].body, state->value) == NULL;
    return is_distinct ? outline_quote(trial->arena, state->value) : NULL;
}

static bool try_job_state(struct trial *trial, struct web_request find)
{
    for (uint32_t i = 0; i < trial->source_count && strstr(find.path, "{id}") != NULL; i++) {
        find.unknown_id = sign_of_unknown_job(trial, find, trial->sources[i]);
        if (find.unknown_id != NULL) {
            struct journey *journey = trial->journey;
            journey->request = trial->write;
            journey->request.operation = "insert";
            journey->request.capture = "id";
            journey->request.source = trial->sources[i];
            journey->find = find;
            journey->find.operation = "find";
            return true;
        }
    }
    return false;
}

/* The state of a job rarely repeats its input, so only its id can be checked. A state that expires
 * soon would look lost. */
static void try_job(struct trial trial, const struct web_session *start)
{
    const struct journey_samples *samples = trial.samples;
    const char *own = web_bare_path(trial.arena, trial.write.path);
    /* `status` is that of the last variant of the write, which need not be the chosen one. */
    const char *success = trial.journey->request.success;
    const bool may_be_job = trial.journey->status == 202 ||
                            (success != NULL && strcmp(success, "[202]") == 0) ||
                            web_matches(own, "*job*|*task*|*queue*");
    if (!may_be_job || strchr(own, '{') != NULL || !write_records(&trial, 2)) {
        return;
    }
    set_sources(&trial, true);
    if (trial.source_count == 0) {
        return;
    }
    start_reader(&trial, start, JOB_KEPT_NS);
    for (uint32_t i = 0; i < samples->read_count; i++) {
        const bool is_pasted = i < samples->pasted_count;
        const char *path = samples->reads[i].path;
        path = is_pasted ? web_with_last_segment(trial.arena, path, "{id}") : path;
        if (try_job_state(&trial, guess(&trial, path))) {
            trial.journey->read = is_pasted ? i : UINT32_MAX;
            return;
        }
    }
    const int length = (int)strlen(own) - text_glob("*/", own);
    (void)try_job_state(&trial, guess(&trial, arena_printf(trial.arena, "%.*s/{id}", length, own)));
}

/* ------------------------------------------------------------------------------------ journeys */

struct journey journey_try(const struct web_session *start, const struct journey_samples *samples)
{
    struct journey journey = {.read = UINT32_MAX};
    struct trial base = {
        .arena = start->arena, .samples = samples, .journey = &journey, .writer = *start};
    if (!journey_log_in(&journey, &base.writer, samples)) {
        journey.is_rejected = true;
        return journey;
    }
    base.write = authorized(&base, samples->request);
    if (!samples->keeps_credentials) {
        journey_renew_csrf(&journey, &base.writer, &base.write);
    }
    if (!journey_is_read(&base.write)) {
        try_write(&base, start);
        try_other_schemes(&base, start);
    }
    if (journey.request.path == NULL && !journey.is_rejected &&
        strchr(base.write.path, '{') == NULL && write_records(&base, 2)) {
        journey.request = base.write;
        journey.request.success = journey.status / 100 == 2 ? "[2xx]" : base.write.success;
    }
    if (journey.request.path != NULL && journey.find.path == NULL &&
        !journey_is_read(&base.write)) {
        try_job(base, start);
    }
    return journey;
}

/* ------------------------------------------------------------------------------------ scenario */

static const char *referring(struct arena *arena, const char *text)
{
    struct text out;
    text_init(&out);
    secrets_add_referring(&out, text);
    return text_finish(&out, arena);
}

/* A credential gets a reference even for a short value. Sets `*exposed` to the name of one that is
 * no known secret. */
static const char *hidden(struct arena *arena, const char *name, const char *value,
                          const char **exposed)
{
    const char *token = strrchr(value, ' ') != NULL ? strrchr(value, ' ') + 1 : value;
    const char *reference = redaction_reference(token);
    if (!web_matches(name, WEB_CREDENTIALS) || strchr("{", *token) != NULL ||
        strcmp(web_decode(arena, value), OPENAPI_PASSWORD) == 0) {
        return value;
    }
    const bool is_known =
        reference != NULL || text_glob("*" SECRETS_PREFIX "*>", referring(arena, value));
    *exposed = is_known ? *exposed : name;
    return reference != NULL ? web_replace(arena, value, token, reference) : value;
}

static void put_request(const struct journey *journey, struct web_request request,
                        struct outline *list, const char **exposed)
{
    struct arena *arena = list->arena;
    struct web_fields fields = web_fields_of(arena, &request);
    for (uint32_t i = 0; i < fields.count && fields.text == request.body; i++) {
        fields.items[i].replacement =
            hidden(arena, fields.items[i].name, fields.items[i].value, exposed);
    }
    web_fields_apply(&fields, &request);
    request.path = referring(arena, request.path);
    request.body = request.body != NULL ? referring(arena, request.body) : NULL;
    for (uint32_t i = 0; i < request.headers.count; i++) {
        const char *name = request.headers.names[i];
        const char *value = hidden(arena, name, request.headers.values[i], exposed);
        request.headers.values[i] = web_matches(name, "host") ? value : referring(arena, value);
    }
    const struct web_fields query = web_fields_parse(arena, request.path);
    for (uint32_t i = 0; i < query.count; i++) {
        const struct web_field *field = &query.items[i];
        if (web_matches(field->name, WEB_CREDENTIALS) &&
            !text_glob(SECRETS_PREFIX "*>", field->value)) {
            *exposed = field->name;
        }
    }
    if (*web_get(&request.headers, "host") == '\0') {
        (void)web_set(&request.headers, "Host", journey->host);
    }
    /* Only a load with a session would label the body. */
    if (journey->login_count == 0 && journey->find.path == NULL &&
        *web_get(&request.headers, "content-type") == '\0') {
        (void)web_set(&request.headers, "Content-Type", NULL);
    }
    (void)web_put(&request, list);
}

const char *journey_put(const struct journey *journey, struct outline *load)
{
    const char *exposed = NULL;
    for (uint32_t i = 0; i < journey->login_count; i++) {
        put_request(journey, journey->login[i], outline_list(load, "login"), &exposed);
    }
    put_request(journey, journey->request, outline_list(load, "requests"), &exposed);
    if (journey->find.path != NULL) {
        put_request(journey, journey->find, outline_list(load, "requests"), &exposed);
    }
    return journey->is_pasted ? exposed : NULL;
}
