/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The quoting and the options of pasted curl commands. */
#include "tests/unit/harness.h"

#include "sim/import/web/curl.h"
#include "sim/import/web/web_fields.h"

struct reading {
    struct arena arena;
    struct curl_commands commands;
    uint32_t warnings;
};

/* Returns the last request, or NULL. The caller releases the arena. */
static const struct web_request *read_text(struct reading *reading, const char *text)
{
    struct diag diag;
    diag_init(&diag);
    arena_init(&reading->arena);
    reading->commands.count = 0;
    const bool is_fine = curl_read(text, &reading->commands, &reading->arena, &diag);
    CHECK_EQUAL(is_fine, diag.count == 0);
    reading->warnings = diag.warning_count;
    diag_release(&diag);
    return is_fine ? &reading->commands.items[reading->commands.count - 1].request : NULL;
}

static const char *const forms[] = {
    /* Chrome for bash, after another command */
    "curl 'http://h/' ;\ncurl 'http://h:81/a?b\\[\\]=%20&c' \\\n  -H 'Content-Type: a/b' \\\n  -b "
    "'s=1' \\\n  --data-raw $'{\"t\":\"it\\'s \\\\\"é\\u0021\"\\n}' \\\n  --compressed",
    /* Chrome for cmd */
    "curl ^\"http://h/^\" &\r\ncurl ^\"http://h:81/a?b^\\[^\\]=^%^20^&c^\" ^\r\n  -H "
    "^\"Content-Type: a/b^\" ^\r\n  -b ^\"s=1^\" ^\r\n  --data-raw ^\"^{^\\^\"t^\\^\":^\\^\"it's "
    "^\\^\\^\\^\"é^!^\\^\"^\r\n\r\n^}^\"",
    /* Firefox */
    "curl 'http://h:81/a?b[]=%20&c' --globoff -X POST -H 'Accept-Encoding: gzip' -H 'Content-Type: "
    "a/b' -H 'Cookie: s=1' --data-raw $'{\"t\":\"it\\'s \\\\\"\\xe9\\041\"\\n}'",
    /* An older Firefox for cmd */
    "curl \"http://h:81/a?b[]=\"%\"20&c\" -X POST -H \"Content-Type: a/b\" -H \"Cookie: s=1\" "
    "--data-raw \"{\"\"t\"\":\"\"it's \\\\\"\"é!\"\"\"^\n\n\"}\"",
    /* An older Chrome for cmd */
    "curl \"http://h:81/a?b^\\[^\\]=^%^20&c\" ^\n  -H \"Content-Type: a/b\" ^\n  -H \"Cookie: "
    "s=1\" ^\n  --data-raw ^\"^{^\\^\"t^\\^\":^\\^\"it's ^\\^\\^\\^\"^é^!^\\^\"^\n\n^}^\"",
    /* Firefox for cmd */
    "curl ^\"http://h:81/a?b^[^]=^%^20&c^\" ^\n  -H ^\"Content-Type: a/b^\" ^\n  -H ^\"Cookie: "
    "s=1^\" ^\n  --data-raw ^\"{\\\"t\\\":\\\"it's \\\\\\\"^é^!\\\"^\n\n}^\"",
    /* Safari */
    "curl 'http://h:81/a?b[]=%20&c' \\\n-X 'POST' \\\n-H 'Content-Type: a/b' \\\n-H "
    "'Content-Length: 9' \\\n-H 'Host: h:81' \\\n-H 'Cookie: s=1' \\\n--data-binary "
    "$'{\"t\":\"it\\'s \\\\\"\\u00e9!\"\\n}'",
    /* Postman for PowerShell */
    "curl 'http://h:81/a?b[]=%20&c' `\n--header 'Content-Type: a/b' `\n--header 'Cookie: s=1' "
    "`\n--data '{\"t\":\"it'\\''s \\\"é!\"\n}'",
    /* A README */
    "# a comment\n$ curl -sSXPOST --url=h:81/a?b[]=%20\\&c --header \"Content-Type:a/b\" -bs=1 -d "
    "'{\"t\":\"it'\\''s \\\"é!\"\n}'",
};

TEST(curl, each_quoting_gives_the_same_request)
{
    struct reading reading;
    for (uint32_t i = 0; i < ARRAY_COUNT(forms); i++) {
        const struct web_request *request = read_text(&reading, forms[i]);
        REQUIRE(request != NULL);
        CHECK_TEXT(request->method, "POST");
        CHECK_TEXT(request->path, "/a?b[]=%20&c");
        CHECK_TEXT(request->body, "{\"t\":\"it's \\\"é!\"\n}");
        CHECK_TEXT(web_get(&request->headers, "host"), "h:81");
        CHECK_TEXT(web_get(&request->headers, "cookie"), "s=1");
        CHECK_TEXT(web_get(&request->headers, "content-type"), "a/b");
        CHECK_EQUAL(request->headers.count, 3);
        CHECK_EQUAL(reading.warnings, 0);
        arena_release(&reading.arena);
    }
}

TEST(curl, the_body_is_what_firefox_has_sent)
{
    static const char *const texts[][2] = {
        {"curl ^\"h^\" -d ^\"\\$a \\` \\\\\\$^\"", "$a ` \\$"},
        {"curl h -H 'Content-Type: application/x-www-form-urlencoded' -d 'a=1^&b=2'", "a=1&b=2"},
        {"curl h --json '\"^&\"'", "\"^&\""},
        {"curl h -H 'Content-Type: multipart/form-data' -d $'--b\\r\\nA: a; "
         "filename=\"\"\\r\\n\\r\\n--b--'",
         "--b\r\nA: a; filename=\"\"\r\n\r\n\r\n--b--"}};
    struct reading reading;
    for (uint32_t i = 0; i < ARRAY_COUNT(texts); i++) {
        const struct web_request *request = read_text(&reading, texts[i][0]);
        REQUIRE(request != NULL);
        CHECK_TEXT(request->body, texts[i][1]);
        arena_release(&reading.arena);
    }
}

TEST(curl, a_cut_command_is_read_or_reported)
{
    struct reading reading;
    for (uint32_t i = 0; i < ARRAY_COUNT(forms); i++) {
        for (size_t length = 20; length < strlen(forms[i]); length++) {
            char text[512];
            (void)snprintf(text, sizeof(text), "%.*s", (int)length, forms[i]);
            const struct web_request *request = read_text(&reading, text);
            CHECK(request == NULL || request->path[0] == '/');
            arena_release(&reading.arena);
        }
    }
}

TEST(curl, options_take_effect_or_are_reported)
{
    struct reading reading;
    const struct web_request *request =
        read_text(&reading, "curl -LG h -u a:b -d x=1 --data-urlencode 'y=a b' -o file");
    REQUIRE(request != NULL);
    CHECK(request->method == NULL && request->body == NULL);
    CHECK_TEXT(request->path, "/?x=1&y=a+b");
    CHECK_TEXT(web_get(&request->headers, "authorization"), "Basic YTpi");
    CHECK_EQUAL(reading.warnings, 2);
    arena_release(&reading.arena);

    request = read_text(&reading, "curl h -F a=1 -F 'b=x y'");
    REQUIRE(request != NULL);
    const struct web_fields fields = web_fields_of(&reading.arena, request);
    REQUIRE(fields.count == 2);
    CHECK_TEXT(fields.items[1].name, "b");
    CHECK_TEXT(fields.items[1].value, "x y");
    arena_release(&reading.arena);
}

TEST(curl, files_and_shell_syntax_are_refused)
{
    static const char *const texts[] = {"curl h -d @file",
                                        "curl h -F a=@file",
                                        "curl h -K file",
                                        "curl h -d \"$A\"",
                                        "curl h -d `true`",
                                        "curl h | jq",
                                        "curl h; true",
                                        "curl ftp://h",
                                        "curl h h",
                                        "curl -s",
                                        "curl h -u ann",
                                        "curl h -F a",
                                        "Invoke-WebRequest -Uri http://h",
                                        "curl h -H $'A: b\\r\\nC: d'",
                                        "curl h -d $'\\0'"};
    struct reading reading;
    for (uint32_t i = 0; i < ARRAY_COUNT(texts); i++) {
        CHECK(read_text(&reading, texts[i]) == NULL);
        arena_release(&reading.arena);
    }
}
