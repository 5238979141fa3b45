/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rules of RFC 6265, section 5. */
#include "tests/unit/harness.h"

#include "sim/base/base.h"
#include "sim/base/rng.h"
#include "sim/client/cookies.h"

#define NOW_S 1767225600 /* 1 January 2026 */

/* The response to /app/login sets the cookies, and a request follows after 10 s. */
static const struct {
    const char *lines[3];
    const char *target;
    const char *sent;
} cases[] = {
    {{"a=1"}, "/app", "a=1"},
    {{"a=1"}, "/app/x?y", "a=1"},
    {{"a=1"}, "/apple", ""},
    {{"a=1"}, "/", ""},
    {{"a=1; Path=relative"}, "/", ""},
    {{"a=1; PATH = /x/ "}, "/x/y", "a=1"},
    {{"a=1; Path=/x/"}, "/x", ""},
    {{"a=1; Path=/x; Path=/"}, "/y", "a=1"},
    {{"a=1; Path=/", "a=2; Path=/login"}, "/notes", "a=1"},
    {{"a=1; Path=/", "a=2; Path=/login"}, "/login?x", "a=2; a=1"},
    {{"a=1", "b=2", "a=3"}, "/app", "a=3; b=2"},
    {{"a=1", "A=2"}, "/app", "a=1; A=2"},
    {{" a = \"x y\" ", "b=", "c=1=2"}, "/app", "a=\"x y\"; b=; c=1=2"},
    {{"alone", "=1"}, "/app", ""},
    {{"a=1; Secure; Domain=other.example"}, "/app", "a=1"},
    {{"a=1", "a=2; Max-Age=0"}, "/app", ""},
    {{"a=1", "a=2; Max-Age=-1; Path=/"}, "/app", "a=1"},
    {{"a=1; Max-Age=9", "b=2; Max-Age=11", "c=3; Max-Age=0s"}, "/app", "b=2; c=3"},
    {{"a=1; Max-Age=99999999999999999999"}, "/app", "a=1"},
    {{"a=1; Max-Age=60; Expires=Thu, 01 Jan 1970 00:00:00 GMT"}, "/app", "a=1"},
    {{"a=1", "a=2; Expires=Thu, 01 Jan 1970 00:00:00 GMT"}, "/app", ""},
    {{"a=1; expires=Thu, 01-Jan-2026 00:00:09 GMT", "b=2; expires=Thu Jan  1 00:00:11 2026"},
     "/app",
     "b=2"},
    {{"a=1; Expires=Sunday, 06-Nov-94 08:49:37 GMT", "b=2; Expires=6-Nov-69 8:49:37"},
     "/app",
     "b=2"},
    {{"a=1; Expires=31 Feb 2020 00:00:00", "b=2; Expires=1 Jan 2020", "c=3; Expires=0"},
     "/app",
     "a=1; b=2; c=3"},
};

static void check_header(const char *jar, const char *written, const char *target, const char *sent)
{
    struct text header;
    text_init(&header);
    cookies_add_header(&header, jar, written, (struct cookies_request){target, NOW_S + 10});
    CHECK_TEXT(text_of(&header), sent);
    text_release(&header);
}

TEST(cookies, paths_and_times_decide_which_are_sent)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct text jar;
        text_init(&jar);
        for (uint32_t k = 0; k < ARRAY_COUNT(cases[i].lines) && cases[i].lines[k] != NULL; k++) {
            cookies_store(&jar, cases[i].lines[k],
                          (struct cookies_request){"/app/login?to=/a/b", NOW_S});
        }
        check_header(text_of(&jar), "", cases[i].target, cases[i].sent);
        text_release(&jar);
    }
}

TEST(cookies, the_servers_replace_written_ones_where_they_apply)
{
    struct text jar;
    text_init(&jar);
    cookies_store(&jar, "a=new", (struct cookies_request){"/app/login", NOW_S});
    check_header(text_of(&jar), "a=old; b=2", "/app", "b=2; a=new");
    check_header(text_of(&jar), "a=old; b=2", "/", "a=old; b=2");
    text_release(&jar);
}

TEST(cookies, no_header_damages_another_cookie)
{
    static const char *const pieces[] = {"a",       "=",          ";",    " ",   "/",
                                         "; Path=", "; Max-Age=", "-",    "7",   "; Expires=",
                                         "1:2:3",   "Jan",        "2030", "\xff"};
    struct rng rng = rng_stream(1, "cookies", 0, "headers");
    struct text jar;
    struct text text;
    text_init(&jar);
    text_init(&text);
    for (uint32_t i = 0; i < 2000; i++) {
        const struct cookies_request request = {"/", NOW_S};
        text_clear(&jar);
        text_clear(&text);
        for (uint64_t left = rng_below(&rng, 12); left > 0; left--) {
            text_add(&text, pieces[rng_below(&rng, ARRAY_COUNT(pieces))]);
        }
        cookies_store(&jar, text_of(&text), request);
        cookies_store(&jar, "kept=1", request);
        text_clear(&text);
        cookies_add_value(&text, text_of(&jar), "kept");
        CHECK_TEXT(text_of(&text), "1");
    }
    text_release(&text);
    text_release(&jar);
}
