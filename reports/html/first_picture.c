/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "reports/html/first_picture.h"

#include "reports/html/svg.h"
#include "reports/story/write_story.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define WIDE_NAME  "first.svg"
#define PHONE_NAME "first-phone.svg"

/* Gives an element of the page a namespace, the page's style and a background. */
static void add_element(struct text *file, const char *element)
{
    const char *attributes = element + strlen("<svg");
    const int length = (int)strcspn(attributes, ">") + 1;
    text_printf(file,
                "<svg xmlns=\"http://www.w3.org/2000/svg\" font-family=\"Liberation "
                "Sans,Arial,sans-serif\"%.*s<style>%s%s</style><rect width=\"100%%\" "
                "height=\"100%%\" fill=\"#fff\"/>%s",
                length, attributes, svg_style, story_style, attributes + length);
}

static bool add_chart(struct text *file, const char *path, struct err *err)
{
    char piece[4096];
    FILE *chart = fopen(path, "re");
    if (chart == NULL) {
        return err_set(err, ERR_SYSTEM, "reading '%.700s': %s", path, strerror(errno));
    }
    for (size_t size; (size = fread(piece, 1, sizeof(piece), chart)) > 0;) {
        text_add_bytes(file, piece, size);
    }
    const bool is_read = ferror(chart) == 0;
    (void)fclose(chart);
    return is_read || err_set(err, ERR_SYSTEM, "reading '%.700s' failed", path);
}

static bool write_file(const struct plot_context *context, const char *name,
                       const struct text *file, struct err *err)
{
    if (file->length == 0) {
        (void)unlink(arena_printf(&context->data->arena, "%s/%s", context->folder, name));
        return true;
    }
    return report_file_write(context->folder, name, file->data, file->length, err);
}

bool first_picture_write(const struct first_picture *first, const struct plot_context *context,
                         struct err *err)
{
    struct text file;
    bool is_fine = true;
    text_init(&file);
    if (first->diagram != NULL) {
        add_element(&file, first->diagram);
    } else if (first->chart != NULL && first->chart->is_drawn && context->format == REPORT_SVG) {
        is_fine = add_chart(&file,
                            arena_printf(&context->data->arena, "%s/img/%s.svg", context->folder,
                                         first->chart->name),
                            err);
    }
    is_fine = is_fine && write_file(context, WIDE_NAME, &file, err);
    if (first->phone != NULL) {
        text_clear(&file);
        add_element(&file, first->phone);
    }
    is_fine = is_fine && write_file(context, PHONE_NAME, &file, err);
    text_release(&file);
    return is_fine;
}
