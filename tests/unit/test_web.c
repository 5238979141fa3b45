/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Gives the importer's HTTP client fixed replies. */
#include "tests/unit/harness.h"

#include "sim/base/base.h"
#include "sim/import/web/web.h"

struct server {
    struct survey_visit visit; /* first, so that the two pointers convert */
    const char *reply;
};

static struct survey_reply answer(struct survey_visit *visit, const struct survey_node *, uint16_t,
                                  bool, const char *)
{
    const char *reply = ((struct server *)visit)->reply;
    return (struct survey_reply){.data = reply, .size = strlen(reply)};
}

static void skip_wait(struct survey_visit *, int64_t)
{
}

TEST(web, reads_responses)
{
    static const struct {
        const char *reply;
        uint32_t status;
        const char *link;
        const char *body;
    } cases[] = {
        {"", 0, "", ""},
        {"-ERR unknown command\r\n", 0, "", ""},
        {"HTTP/1.1 200 OK\r\nLink: a\r\n", 0, "", ""},
        {"HTTP/1.0 200 OK\nEmpty:\nLINK: a\n\nuntil the end", 200, "a", "until the end"},
        {"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\ncut", 200, "", "cut"},
        {"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2;x=y\r\nab\r\n1\r\nc\r\n0\r\n\r\n",
         200, "", "abc"},
        {"HTTP/1.1 103 Early Hints\r\nLink: a\r\n\r\nHTTP/1.1 201 Created\r\nLink: b\r\n\r\nok",
         201, "b", "ok"},
        {"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nokHTTP/1.1 408 Timeout\r\nLink: a\r\n\r\n",
         200, "", "ok"},
    };
    struct arena arena;
    arena_init(&arena);
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct server server = {{.send = answer, .wait = skip_wait}, cases[i].reply};
        struct web_session session = {.arena = &arena, .visit = &server.visit};
        const struct web_response response = web_send(&session, &(struct web_request){.path = "/"});
        CHECK_EQUAL(response.status, cases[i].status);
        CHECK_TEXT(web_header(&arena, &response, "link"), cases[i].link);
        CHECK_TEXT(response.body, cases[i].body);
        CHECK_EQUAL(response.size, strlen(cases[i].body));
    }
    arena_release(&arena);
}
