/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Derives journeys from applications that are only functions. */
#include "tests/unit/harness.h"

#include "sim/import/web/curl.h"
#include "sim/import/web/journey.h"

#include <stdlib.h>

#define RECORDS_MAX 400

struct application {
    struct survey_visit visit; /* first, so that the two pointers convert */
    const char *(*serve)(struct application *self);
    struct arena arena;
    const char *request;
    const char *records[RECORDS_MAX];
    uint32_t count;
};

/* The request's word after the text, or "". */
static const char *after(struct application *self, const char *text)
{
    const char *at = strstr(self->request, text);
    at = at != NULL ? at + strlen(text) : "";
    return arena_strndup(&self->arena, at, strcspn(at, " &/)"));
}

static uint32_t store(struct application *self)
{
    self->records[self->count++] = self->request;
    return self->count;
}

static const char *by_id(struct application *self, const char *id)
{
    const unsigned long index = strtoul(id, NULL, 10) - 1;
    return index < self->count ? arena_printf(&self->arena, "200\n\n%s", self->records[index])
                               : "404\n\n";
}

static const char *by_text(struct application *self, const char *text)
{
    uint32_t at = 0;
    while (at < self->count && (*text == '\0' || strstr(self->records[at], text) == NULL)) {
        at++;
    }
    return by_id(self, arena_printf(&self->arena, "%u", at + 1));
}

static const char *students(struct application *self)
{
    if (*self->request == 'G') {
        return by_id(self, after(self, "GET /school/show?id="));
    }
    return *by_text(self, arena_printf(&self->arena, "roll=%s&", after(self, "roll="))) == '2' ||
                   *by_text(self, after(self, "mail=")) == '2' ||
                   strcmp(after(self, "grade="), "A") != 0 || strlen(after(self, "name=")) > 16
               ? "500\n\n"
               : arena_printf(&self->arena, "301\nLocation: show?id=%u\n\n", store(self));
}

static const char *accounts(struct application *self)
{
    return text_glob("POST /register *", self->request) && store(self) > 0
               ? "302\nLocation: /login\n\n"
               : by_text(self, after(self, "email="));
}

static const char *values(struct application *self)
{
    return *self->request == 'P' && store(self) > 0 ? "204\n\n"
                                                    : by_text(self, after(self, "/get/"));
}

static const char *graph(struct application *self)
{
    return strstr(self->request, "mutation") != NULL
               ? arena_printf(&self->arena, "200\n\n{\"data\": {\"add\": {\"id\": %u}}}",
                              store(self))
               : by_id(self, after(self, "note(id: "));
}

static const char *texts(struct application *self)
{
    return text_glob("POST /notes *", self->request) ? "307\nLocation: http://h/notes/\n\n"
           : *self->request == 'P'
               ? arena_printf(&self->arena, "201\n\nAdded with ID: %u.", store(self))
           : strstr(self->request, "/edit ") != NULL ? by_id(self, after(self, "/n/"))
                                                     : "404\n\n";
}

static const char *links(struct application *self)
{
    if (*self->request == 'P' && self->count > 0 && strstr(self->request, "Key: k1") != NULL) {
        return "409\n\n";
    }
    return *self->request == 'P'
               ? arena_printf(&self->arena, "201\n\n{\"ok\": 1, \"result\": \"http://h/r/%u\"}",
                              store(self))
               : by_id(self, after(self, "GET /r/"));
}

static const char *secrets(struct application *self)
{
    const char *response = links(self);
    if (text_glob("200*", response)) {
        self->records[strtoul(after(self, "/r/"), NULL, 10) - 1] = "";
    }
    return response;
}

static const char *members(struct application *self)
{
    return *self->request == 'P' || strstr(self->request, "in=1") != NULL ? links(self)
           : text_glob("GET /enter *", self->request) ? "200\nSet-Cookie: in=1\n\n"
                                                      : "403\n\n";
}

static const char *newest(struct application *self)
{
    struct text list;
    text_init(&list);
    text_add(&list, "200\n\n");
    const unsigned long limit = 10 + strtoul(after(self, "limit="), NULL, 10);
    const uint32_t count = *self->request == 'P' ? store(self) : self->count;
    for (uint32_t i = 1; i <= count && i <= limit; i++) {
        text_printf(&list, "%s\n", strrchr(self->records[count - i], '\n'));
    }
    return text_finish(&list, &self->arena);
}

static struct survey_reply send_request(struct survey_visit *visit, const struct survey_node *,
                                        uint16_t, bool, const char *request)
{
    struct application *self = (struct application *)visit;
    self->request = request;
    const char *data = arena_printf(&self->arena, "HTTP/1.1 %s",
                                    self->count < RECORDS_MAX ? self->serve(self) : "507\n\n");
    return (struct survey_reply){.data = data, .size = strlen(data)};
}

static void pass_time(struct survey_visit *, int64_t)
{
}

static const char *line_of(struct arena *arena, const struct web_request *request)
{
    return request->path == NULL   ? ""
           : request->body == NULL ? request->path
                                   : arena_printf(arena, "%s %s", request->path, request->body);
}

static const struct {
    const char *(*serve)(struct application *self);
    const char *commands, *insert, *source, *find;
} cases[] = {
    {students, "curl h/school/add -d 'name=Annabel+Leigh&mail=a%40b.c&roll=12&grade=A'",
     "/school/add name=sq{value}xx&mail=sq{value}%40b.c&roll={value}&grade=A", "header:Location",
     "{id}"},
    {accounts,
     "curl h/register -d 'name=Al&email=a@b.c&password=p'; curl h/login -d "
     "'email=a@b.c&password=p'",
     "/register name=sq{value}&email=sq{key}@b.c&password=p", "",
     "/login email=sq{key}@b.c&password=p"},
    {values, "curl h/set/colour -d red; curl h/get/colour", "/set/sq{key} sq{value}", "",
     "/get/sq{key}"},
    {graph,
     "curl h -d '{\"query\":\"mutation{add(kind:\\\"a\\\",text:\\\"b\\\")}\"}'; curl h -d "
     "'{\"query\":\"{note(id: 9)}\"}'",
     "/ {\"query\":\"mutation{add(kind:\\\"a\\\",text:\\\"sq{value}\\\")}\"}", "json:data.add.id",
     "/ {\"query\":\"{note(id: {id})}\"}"},
    {texts, "curl h/notes -d 'n%5Bkind%5D=a&n%5Btext%5D=b'; curl h/n/77/edit",
     "/notes/ n%5Bkind%5D=a&n%5Btext%5D=sq{value}", "after:Added with ID: ", "/n/{id}/edit"},
    {links, "curl h -d url=http://a -H Idempotency-Key:k1; curl h/k7", "/ url=http://a/{value}",
     "json:result", "{id}"},
    {members, "curl h -d text=a; curl h/enter", "/ text=sq{value}", "", ""},
    {secrets, "curl h -d text=a", "/ text=sq{value}", "", ""},
    {newest, "curl h -d 'text=a&phone=2025550123'", "/ text=sq{value}&phone=2{key}", "",
     "/?limit=100000"},
};

TEST(journey, each_kind_of_application_gets_its_insert_and_find)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct application self = {{.send = send_request, .wait = pass_time},
                                   .serve = cases[i].serve};
        struct curl_commands commands = {0};
        struct diag diag;
        uint32_t serial = 0;
        arena_init(&self.arena);
        diag_init(&diag);
        REQUIRE(curl_read(cases[i].commands, &commands, &self.arena, &diag));
        const struct journey_samples samples = {.request = &commands.items[0].request,
                                                .reads = &commands.items[1].request,
                                                .read_count = commands.count - 1,
                                                .pasted_count = commands.count - 1,
                                                .is_thorough = true,
                                                .serial = &serial};
        const struct journey journey = journey_try(
            &(struct web_session){.arena = &self.arena, .visit = &self.visit}, &samples);
        CHECK_TEXT(line_of(&self.arena, &journey.request), cases[i].insert);
        CHECK_TEXT(journey.request.source != NULL ? journey.request.source : "", cases[i].source);
        CHECK_TEXT(line_of(&self.arena, &journey.find), cases[i].find);
        CHECK_EQUAL(journey.read == 0, commands.count > 1 && journey.find.path != NULL);
        diag_release(&diag);
        arena_release(&self.arena);
    }
}
