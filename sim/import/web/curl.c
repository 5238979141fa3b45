/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An unknown option is an error, because it may change the request or take the next word. */
#include "sim/import/web/curl.h"

#include "sim/base/url.h"
#include "sim/import/web/command_words.h"
#include "sim/import/web/curl_form.h"
#include "sim/input/kubernetes/value.h"

#include <string.h>
#include <unistd.h>

#define FILE_BYTES_MAX ((size_t)256 << 10)
#define CAPITALS       "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
/* They concern the connection or the browser's cache, or describe the browser. */
#define DROPPED_HEADERS                                                                            \
    "accept-encoding|connection|content-length|transfer-encoding|expect|te|priority|pragma|cache-" \
    "control|if-none-match|if-modified-since|sec-*|dnt|upgrade-insecure-requests"

enum effect {
    EFFECT_NONE, /* the server gets the same request */
    EFFECT_IGNORED,
    EFFECT_GET,
    EFFECT_PATH_AS_IS,
    /* The rest take a value. */
    EFFECT_IGNORED_VALUE,
    EFFECT_URL,
    EFFECT_METHOD,
    EFFECT_HEADER,
    EFFECT_OWN_HEADER, /* -H replaces it */
    EFFECT_COOKIE,
    EFFECT_USER,
    EFFECT_RAW,
    EFFECT_DATA,
    EFFECT_JSON,
    EFFECT_ENCODED,
    EFFECT_FORM,
    EFFECT_FORM_STRING,
};

static const struct option {
    const char *names;
    enum effect effect;
    const char *prefix; /* of a header's value */
} options[] = {
    {"--compressed|-g|--globoff|-s|--silent|-S|--show-error|-v|--verbose|-i|--include|-f|--fail|--"
     "http1.1|--basic",
     EFFECT_NONE, ""},
    {"-L|--location|-k|--insecure|--http2|--http3|-0|--http1.0", EFFECT_IGNORED, ""},
    {"-G|--get", EFFECT_GET, ""},
    {"--path-as-is", EFFECT_PATH_AS_IS, ""},
    {"-o|--output|-w|--write-out|-m|--max-time|--connect-timeout|--retry|-c|--cookie-jar|-x|--"
     "proxy|--resolve|--cacert",
     EFFECT_IGNORED_VALUE, ""},
    {"--url", EFFECT_URL, ""},
    {"-X|--request", EFFECT_METHOD, ""},
    {"-H|--header", EFFECT_HEADER, ""},
    {"-A|--user-agent", EFFECT_OWN_HEADER, "User-Agent: "},
    {"-e|--referer", EFFECT_OWN_HEADER, "Referer: "},
    {"--oauth2-bearer", EFFECT_OWN_HEADER, "Authorization: Bearer "},
    {"-b|--cookie", EFFECT_COOKIE, "Cookie: "},
    {"-u|--user", EFFECT_USER, ""},
    {"--data-raw", EFFECT_RAW, ""},
    {"-d|--data|--data-binary|--data-ascii", EFFECT_DATA, ""},
    {"--json", EFFECT_JSON, ""},
    {"--data-urlencode", EFFECT_ENCODED, ""},
    {"-F|--form", EFFECT_FORM, ""},
    {"--form-string", EFFECT_FORM_STRING, ""},
};

struct reader {
    struct arena *arena;
    struct diag *diag;
    struct spec_place place;
    struct web_request request;
    struct web_pairs own;   /* the headers that curl adds, unless -H names them */
    struct web_pairs named; /* by -H, with any value */
    const char *url;
    const char *type; /* of the body, unless a header gives it */
    bool is_get;
    bool keeps_dots;
};

static bool refuse(const struct reader *reader, const char *reason)
{
    return diag_error(reader->diag, reader->place, 1, MISTAKE_INVALID_VALUE,
                      "cannot import the curl command, because %s", reason);
}

static bool set_header(struct reader *reader, const char *name, const char *value)
{
    return web_set(&reader->request.headers, name, value) ||
           refuse(reader, "it has too many headers");
}

/* "Name:" removes one of curl's own headers, and "Name;" sends an empty one. */
static bool add_header(struct reader *reader, const char *line, bool is_own)
{
    const size_t length = strspn(line, CAPITALS "abcdefghijklmnopqrstuvwxyz0123456789-_.");
    if (length == 0 || strspn(line + length, ":;") == 0 || strpbrk(line, "\r\n") != NULL) {
        return refuse(reader, "a header is not one line of the form 'Name: value'");
    }
    const char *name = arena_strndup(reader->arena, line, length);
    const char *value = line + length + 1 + strspn(line + length + 1, " \t");
    struct web_pairs *headers = is_own ? &reader->own : &reader->request.headers;
    const char *old = web_get(headers, name);
    const bool is_cookie = web_matches(name, "cookie");
    if (web_matches(name, DROPPED_HEADERS)) {
        return true;
    }
    if (*old != '\0' && (!is_own || is_cookie)) {
        value = *value == '\0'
                    ? old
                    : arena_printf(reader->arena, "%s%c %s", old, is_cookie ? ';' : ',', value);
    }
    const bool is_sent = *value != '\0' || line[length] == ';';
    return (web_set(headers, name, is_sent ? value : NULL) &&
            (is_own || web_set(&reader->named, name, "named"))) ||
           refuse(reader, "it has too many headers");
}

static bool add_user(struct reader *reader, const char *credentials)
{
    return strchr(credentials, ':') != NULL
               ? add_header(reader,
                            arena_printf(reader->arena, "Authorization: Basic %s",
                                         kubernetes_encode(reader->arena, credentials)),
                            true)
               : refuse(reader, "curl would ask for a password. Write -u USER:PASSWORD");
}

static bool append_body(struct reader *reader, const char *type, const char *data)
{
    const char *old = reader->request.body;
    if (old != NULL && strcmp(type, reader->type) != 0) {
        return refuse(reader, "it mixes several kinds of data");
    }
    reader->type = type;
    reader->request.body = old == NULL
                               ? data
                               : arena_printf(reader->arena, "%s%s%s", old,
                                              web_matches(type, "*urlencoded") ? "&" : "", data);
    return true;
}

static bool add_part(struct reader *reader, const char *argument, bool is_literal)
{
    struct web_part part;
    const char *problem = curl_form_read(reader->arena, argument, is_literal, &part);
    if (problem != NULL) {
        return refuse(reader, problem);
    }
    struct text text;
    text_init(&text);
    web_add_part(reader->arena, &text, part);
    return append_body(reader, WEB_MULTIPART, text_finish(&text, reader->arena));
}

static bool add_data(struct reader *reader, enum effect effect, const char *data)
{
    struct arena *arena = reader->arena;
    const char *value = strchr(data, '=') != NULL ? strchr(data, '=') + 1 : data;
    if (effect == EFFECT_ENCODED ? value == data && strchr(data, '@') != NULL
                                 : effect != EFFECT_RAW && *data == '@') {
        return refuse(reader, "it reads its data from a file. Write the data itself");
    }
    if (effect == EFFECT_ENCODED) {
        data = arena_printf(arena, "%.*s%s", *data == '=' ? 0 : (int)(value - data), data,
                            web_replace(arena, web_encode(arena, value), "%20", "+"));
    }
    return effect != EFFECT_JSON ? append_body(reader, "application/x-www-form-urlencoded", data)
                                 : append_body(reader, "application/json", data) &&
                                       add_header(reader, "Accept: application/json", true);
}

static bool set_url(struct reader *reader, const char *url)
{
    const bool is_first = reader->url == NULL;
    reader->url = url;
    return is_first || refuse(reader, "it has several URLs. Check its quotes");
}

static bool apply(struct reader *reader, const struct option *option, const char *name,
                  const char *value)
{
    const bool is_jar = option->effect == EFFECT_COOKIE && strchr(value, '=') == NULL;
    const enum effect effect = is_jar ? EFFECT_IGNORED_VALUE : option->effect;
    switch (effect) {
    case EFFECT_NONE:
        break;
    case EFFECT_IGNORED:
    case EFFECT_IGNORED_VALUE:
        return diag_warn(reader->diag, reader->place, 1, MISTAKE_NO_EFFECT,
                         "curl's option '%s' has no effect on the test", name);
    case EFFECT_GET:
        reader->is_get = true;
        break;
    case EFFECT_PATH_AS_IS:
        reader->keeps_dots = true;
        break;
    case EFFECT_URL:
        return set_url(reader, value);
    case EFFECT_METHOD:
        reader->request.method = value;
        return kubernetes_is_one_of(value, "GET|POST|PUT|PATCH|DELETE") ||
               refuse(reader, "its method is not GET, POST, PUT, PATCH or DELETE");
    case EFFECT_HEADER:
        return add_header(reader, value, false);
    case EFFECT_OWN_HEADER:
    case EFFECT_COOKIE:
        return add_header(reader, arena_printf(reader->arena, "%s%s", option->prefix, value), true);
    case EFFECT_USER:
        return add_user(reader, value);
    case EFFECT_RAW:
    case EFFECT_DATA:
    case EFFECT_JSON:
    case EFFECT_ENCODED:
        return add_data(reader, option->effect, value);
    case EFFECT_FORM:
    case EFFECT_FORM_STRING:
        return add_part(reader, value, option->effect == EFFECT_FORM_STRING);
    }
    return true;
}

/* Reads a word such as --header, -sS or -XPOST, and moves `*word` to the last one that it uses. */
static bool read_options(struct reader *reader, const char ***word)
{
    const bool is_long = (**word)[1] == '-';
    bool is_fine = true;
    for (const char *rest = **word + 1; *rest != '\0' && is_fine;) {
        const char *name =
            arena_printf(reader->arena, "-%.*s", is_long ? (int)strcspn(rest, "=") : 1, rest);
        const struct option *option = options;
        while (option < options + ARRAY_COUNT(options) &&
               !kubernetes_is_one_of(name, option->names)) {
            option++;
        }
        if (option == options + ARRAY_COUNT(options)) {
            return refuse(reader,
                          arena_printf(reader->arena,
                                       "squall does not support its option '%.40s'. Remove it",
                                       name));
        }
        rest += strlen(name) - 1;
        if (option->effect >= EFFECT_IGNORED_VALUE) {
            const char *value = *rest != '\0' ? rest + is_long : *++*word;
            return value != NULL ? apply(reader, option, name, value)
                                 : refuse(reader, "its last option has no value");
        }
        is_fine = apply(reader, option, name, "");
    }
    return is_fine;
}

/* Browsers put a backslash before the brackets that curl would expand. */
static const char *escaped_path(struct arena *arena, const char *text)
{
    struct text path;
    text_init(&path);
    text_add(&path, *text == '/' ? "" : "/");
    for (; *text != '\0' && *text != '#'; text++) {
        text += *text == '\\' && strspn(text + 1, "[]{}") > 0;
        const unsigned char byte = (unsigned char)*text;
        text_printf(
            &path, byte <= ' ' || byte > '~' || byte == '{' || byte == '}' ? "%%%02X" : "%c", byte);
    }
    return text_finish(&path, arena);
}

/* Some versions of Firefox escape each ampersand for cmd, even in a command for bash. */
static const char *repaired_pairs(struct arena *arena, const char *text)
{
    return strchr(web_replace(arena, text, "^&", ""), '&') == NULL
               ? web_replace(arena, text, "^&", "&")
               : text;
}

static bool read_url(struct reader *reader)
{
    struct arena *arena = reader->arena;
    struct web_pairs *headers = &reader->request.headers;
    const char *url = reader->url != NULL ? reader->url : "";
    url = web_matches(url, "http://*|https://*") ? strchr(url, '/') + 2 : url;
    const char *host = arena_strndup(arena, url, strcspn(url, "/?#"));
    const char *at = strrchr(host, '@');
    if (*host == '\0' || text_glob("*:", host)) {
        return refuse(reader, "it has no HTTP URL");
    }
    const char *path = escaped_path(arena, repaired_pairs(arena, url + strlen(host)));
    reader->request.path =
        reader->keeps_dots ? path : web_resolve(arena, arena_printf(arena, "//host%s", path), "/");
    if (at != NULL && *web_get(&reader->own, "authorization") == '\0') {
        const char *user = arena_strndup(arena, host, (size_t)(at - host));
        struct text credentials;
        text_init(&credentials);
        url_add_decoded(&credentials, user);
        text_add(&credentials, strchr(user, ':') == NULL ? ":" : "");
        (void)add_user(reader, text_finish(&credentials, arena));
    }
    return *web_get(headers, "host") != '\0' ||
           set_header(reader, "Host", at != NULL ? at + 1 : host);
}

static bool add_own_headers(struct reader *reader)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < reader->own.count && is_fine; i++) {
        const char *name = reader->own.names[i];
        is_fine = *web_get(&reader->named, name) != '\0' ||
                  set_header(reader, name, reader->own.values[i]);
    }
    return is_fine;
}

/* cmd cannot quote CR. Firefox omits a file's content together with the end of its line. */
static const char *repaired_parts(struct arena *arena, const char *body)
{
    body = strchr(body, '\r') == NULL ? web_replace(arena, body, "\n", "\r\n") : body;
    const char *boundary = arena_strndup(arena, body, strcspn(body, "\r"));
    struct text out;
    text_init(&out);
    for (const char *at = strstr(body, "; filename=");
         at != NULL && (at = strstr(at, "\r\n\r\n")) != NULL; at = strstr(at, "; filename=")) {
        at += strlen("\r\n\r\n");
        text_printf(&out, "%.*s%s", (int)(at - body), body,
                    strncmp(at, boundary, strlen(boundary)) == 0 ? "\r\n" : "");
        body = at;
    }
    text_add(&out, body);
    return text_finish(&out, arena);
}

/* An empty type makes a load send none. A form needs its boundary under any type. */
static bool set_type(struct reader *reader, bool is_form)
{
    const char *type = web_get(&reader->request.headers, "content-type");
    if (is_form && *type != '\0' && !web_matches(type, "multipart/form-data*")) {
        reader->request.body =
            web_replace(reader->arena, reader->request.body, "\r\nContent-Disposition: form-data;",
                        "\r\nContent-Disposition: attachment;");
    }
    if (is_form && *type != '\0' && !web_matches(type, "*boundary=*")) {
        type = arena_printf(reader->arena, "%s; boundary=" WEB_BOUNDARY, type);
    } else if (is_form || *web_get(&reader->named, "content-type") == '\0') {
        type = reader->type;
    } else if (*type != '\0') {
        return true;
    }
    return set_header(reader, "Content-Type", type);
}

static bool read_command(struct reader *reader, const char **word)
{
    struct arena *arena = reader->arena;
    struct web_request *request = &reader->request;
    word += strcmp(*word, "$") == 0 && word[1] != NULL; /* a prompt */
    if (!web_matches(*word, "curl|curl.exe")) {
        return refuse(reader,
                      "it does not start with 'curl'. In the browser, choose 'Copy as cURL'");
    }
    while (*++word != NULL) {
        if (!(**word == '-' ? read_options(reader, &word) : set_url(reader, *word))) {
            return false;
        }
    }
    if (reader->is_get && request->body != NULL && reader->url != NULL) {
        const char *url = arena_strndup(arena, reader->url, strcspn(reader->url, "#"));
        const char *query = strchr(url, '?');
        reader->url = arena_printf(arena, "%s%s%s", url,
                                   query == NULL                                ? "?"
                                   : text_glob("*&", query) || query[1] == '\0' ? ""
                                                                                : "&",
                                   request->body);
        request->body = NULL;
    }
    const char *method = request->method != NULL ? request->method
                         : request->body != NULL ? "POST"
                                                 : "GET";
    request->method = strcmp(method, "GET") != 0 ? method : NULL;
    const char *type = web_get(&request->headers, "content-type");
    const bool is_form = request->body != NULL && text_glob("multipart/*", reader->type);
    if (is_form) {
        request->body = arena_printf(arena, "%s" WEB_PARTS_END, request->body);
    } else if (request->body != NULL && web_matches(type, "multipart/*")) {
        request->body = repaired_parts(arena, request->body);
    } else if (request->body != NULL && web_matches(type, "*urlencoded*")) {
        request->body = repaired_pairs(arena, request->body);
    }
    return read_url(reader) && add_own_headers(reader) &&
           (request->body == NULL || set_type(reader, is_form));
}

static bool read_text(struct reader start, const char *text, struct curl_commands *commands)
{
    const char *first = text + strspn(text, " \t\n");
    if (web_matches(first, "invoke-webrequest *|invoke-restmethod *") ||
        (*first == '$' && (strstr(text, "Invoke-WebRequest") != NULL ||
                           strstr(text, "Invoke-RestMethod") != NULL))) {
        return refuse(&start,
                      "it is a script for PowerShell. In the browser, choose 'Copy as cURL'");
    }
    const uint32_t before = commands->count;
    bool is_fine = true;
    struct vec words;
    vec_init(&words, sizeof(const char *), UINT32_MAX);
    while (is_fine && *text != '\0') {
        struct reader reader = start;
        const char *at = text;
        vec_clear(&words);
        const char *problem = command_words_next(&text, &words, reader.arena);
        for (; at < text; at++) {
            start.place.line += *at == '\n';
        }
        if (problem != NULL || (words.count > 0 && commands->count == CURL_COMMANDS_MAX)) {
            is_fine = refuse(&reader, problem != NULL
                                          ? problem
                                          : "there are too many. Keep a login, a write and a read");
        } else if (words.count > 0) {
            (void)vec_push(&words);
            is_fine = read_command(&reader, (const char **)words.items);
            commands->items[commands->count++] =
                (struct curl_command){reader.request, reader.place};
        }
    }
    vec_release(&words);
    return is_fine && (commands->count > before || refuse(&start, "the file has none"));
}

bool curl_read(const char *argument, struct curl_commands *commands, struct arena *arena,
               struct diag *diag)
{
    const bool is_text =
        access(argument, F_OK) != 0 && web_matches(argument, "*curl *|*curl.exe *|*://*");
    const char *file = is_text ? "--curl" : strcmp(argument, "-") == 0 ? "/dev/stdin" : argument;
    const struct reader start = {.arena = arena, .diag = diag, .place = {file, 1, 1}, .type = ""};
    struct text content;
    text_init(&content);
    const bool is_fine =
        (is_text || source_load(file, FILE_BYTES_MAX, &content, diag)) &&
        (strlen(text_of(&content)) == content.length || refuse(&start, "the file is not text")) &&
        read_text(start, web_replace(arena, is_text ? argument : text_of(&content), "\r\n", "\n"),
                  commands);
    text_release(&content);
    return is_fine;
}
