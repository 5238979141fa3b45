/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The client reads fields and links of a page as a browser does. */
#include "sim/client/capture.h"

#include "sim/base/base.h"
#include "sim/import/web/web_form.h"
#include "tests/unit/harness.h"

static void check_capture(struct spec_http_capture capture, struct capture_response response,
                          const char *wanted)
{
    struct text value;
    text_init(&value);
    CHECK_EQUAL(capture_value(&capture, &response, nullptr, &value), *wanted != '\0');
    CHECK_TEXT(text_of(&value), wanted);
    text_release(&value);
}

TEST(capture, a_field_is_decoded_as_by_a_browser)
{
    static const char *const cases[][2] = {
        {"<input name=state value='a&quot;b&lt;&#252;&uuml;&#x1F600;&amp;'>", "a\"b<üü😀&"},
        {"<INPUT VALUE=a,b;c NAME=\"state\">", "a,b;c"},
        {"<input title='a>b' name=state value='x&copy=1'>", "x&copy=1"},
        {"<!-- <input name=state value=old> --><input name=state value=new>", "new"},
        {"<script>f('<input name=state value=code>')</script><meta name=state content=m>", "m"},
        {"<template><input name=state value=t></template>", "t"},
        {"<input name=statement value=x><input name=state>", ""},
        {"", ""}};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        check_capture((struct spec_http_capture){.source = SPEC_CAPTURE_INPUT, .selector = "state"},
                      (struct capture_response){.headers = "", .body = cases[i][0]}, cases[i][1]);
    }
}

TEST(capture, a_link_comes_from_the_header_or_the_page)
{
    static const char *const cases[][3] = {
        {"Link: </1>; rel=prev, </3>; title=\"a; rel=x\"; rel=\"last next\"\n", "", "/3"},
        {"link:</1>, </3>;REL = next\n", "<a rel=next href=/page>", "/3"},
        {"Link: </1>; rel=\"nextdoor\"\n", "<a rel='x next' href='/?a=1&amp;b=2'>", "/?a=1&b=2"},
        {"Link: </1>; rel=\"\n", "<feed><atom:link rel=\"next\" href=\"/2\"/></feed>", "/2"},
        {"Link: </1>; a; =;\n", "<a rel=prev href=/1>", ""}};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        check_capture((struct spec_http_capture){.source = SPEC_CAPTURE_LINK, .selector = "next"},
                      (struct capture_response){.headers = cases[i][0], .body = cases[i][1]},
                      cases[i][2]);
    }
}

TEST(capture, each_form_sends_its_own_fields)
{
    static const char page[] =
        "<form action='/a?x=1&amp;y'><input type=hidden name=s value='&quot;'><input type=file "
        "name=f><select name=c><option value=''><option value=b></select></form>"
        "<input name=outside value=1>"
        "<table><form><tr><td><input name=row value=1></td></tr></form></table>";
    struct arena arena;
    struct vec forms;
    arena_init(&arena);
    vec_init(&forms, sizeof(struct web_request), 8);
    web_form_fill_all(&arena, page, "/page", &forms);
    REQUIRE(forms.count == 2);
    const struct web_request *requests = forms.items;
    CHECK_TEXT(requests[0].path, "/a?x=1&y");
    CHECK_TEXT(requests[0].body, "s=%22&c=b");
    CHECK_TEXT(requests[1].path, "/page");
    CHECK_TEXT(requests[1].body, "row=1");
    vec_release(&forms);
    arena_release(&arena);
}
