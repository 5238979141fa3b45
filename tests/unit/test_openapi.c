/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Samples from large documents and for forms. */
#include "tests/unit/harness.h"

#include "sim/import/web/openapi.h"
#include "sim/import/web/web_fields.h"

/* Each path has its own schema, and about 60 values. Returns the bytes that reading it takes. */
static size_t read_paths(uint32_t count)
{
    struct text text;
    text_init(&text);
    text_add(&text, "openapi: 3.0.3\npaths:\n");
    for (uint32_t i = 0; i < count; i++) {
        text_printf(
            &text,
            "  /p%u: {get: {tags: [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t]},"
            " post: {requestBody: {content: {application/json: {schema: {$ref: "
            "'#/components/schemas/S%u'}}}}, responses: {200: {description: ok}}}}\n",
            i, i);
    }
    text_add(&text, "components:\n  schemas:\n");
    for (uint32_t i = 0; i < count; i++) {
        text_printf(&text, "    S%u: {required: [m%u], properties: {m%u: {type: string}}}\n", i, i,
                    i);
    }
    struct arena arena;
    struct diag diag;
    arena_init(&arena);
    diag_init(&diag);
    const struct openapi *api = openapi_parse("api.yaml", text_of(&text), &arena, &diag);
    CHECK(api != NULL && api->count == 2 * count &&
          strstr(api->requests[api->count - 1].body, arena_printf(&arena, "\"m%u\"", count - 1)) !=
              NULL);
    const size_t bytes = arena.used_bytes;
    diag_release(&diag);
    arena_release(&arena);
    text_release(&text);
    return bytes;
}

TEST(openapi, a_large_document_gives_all_requests_in_linear_memory)
{
    CHECK(read_paths(2000) < 11 * read_paths(200));
}

TEST(openapi, a_multipart_operation_has_a_body)
{
    static const char *const documents[] = {
        "{openapi: 3.0.3, paths: {/a: {post: {requestBody: {content: {multipart/form-data: "
        "{schema: "
        "{required: [title, image], properties: {title: {type: string}, image: {type: string, "
        "format: binary}}}}}}}}}}",
        "{swagger: '2.0', paths: {/a: {post: {parameters: [{in: formData, name: title, type: "
        "string},"
        " {in: formData, name: image, type: file}]}}}}"};
    for (uint32_t i = 0; i < ARRAY_COUNT(documents); i++) {
        struct arena arena;
        struct diag diag;
        arena_init(&arena);
        diag_init(&diag);
        const struct openapi *api = openapi_parse("api.yaml", documents[i], &arena, &diag);
        REQUIRE(api != NULL && api->count == 1 && api->requests->body != NULL);
        CHECK_TEXT(web_get(&api->requests->headers, "content-type"), WEB_MULTIPART);
        CHECK_TEXT(web_fields_of(&arena, api->requests).items[0].name, "title");
        CHECK(text_glob("*name=\"image\"; filename=*" WEB_PARTS_END, api->requests->body));
        diag_release(&diag);
        arena_release(&arena);
    }
}
