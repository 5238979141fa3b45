/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Scripts for gnuplot.
 *
 * A title may hold anything that a user or an opponent wrote into a scenario. gnuplot runs shell
 * commands from backquotes in double-quoted strings and expands @name and \n there, so a script
 * holds single-quoted strings only, in which the sole special character is the quote, written
 * twice. What is markup in gnuplot's enhanced text (_ ^ { } @ &) is switched off where such a
 * string is shown (`noenhanced`).
 *
 * This file does not decide what a picture shows: that is plot_*.c; draw.c runs the scripts. */
#include "reports/plot/gnuplot.h"

#include "sim/base/base.h"
#include "sim/base/outfile.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define WORDS_SIZE 600 /* of gnuplot's complaint that go into an error text */

static const struct {
    const char *terminal;
    const char *ending;
} formats[] = {
    [REPORT_SVG] = {"svg", "svg"},
    [REPORT_PNG] = {"pngcairo", "png"},
    [REPORT_PDF] = {"pdfcairo", "pdf"},
};

bool gnuplot_format(const char *name, enum report_format *format)
{
    ASSERT(name != NULL);
    for (uint32_t i = 0; i < ARRAY_COUNT(formats); i++) {
        if (strcmp(name, formats[i].terminal) == 0) {
            *format = (enum report_format)i;
            return true;
        }
    }
    return false;
}

const char *gnuplot_ending(enum report_format format)
{
    ASSERT(format <= REPORT_PDF);
    return formats[format].ending;
}

/* ---------------------------------------------------------------------------------------- texts */

/* Cleans `string` into `out`; `is_quoted` doubles single quotes. */
static void add_clean(struct text *out, const char *string, size_t bytes_max, bool is_quoted)
{
    ASSERT(string != NULL);
    ASSERT(bytes_max >= 4);
    const unsigned char *at = (const unsigned char *)string;
    size_t used = 0;
    while (*at != '\0') {
        size_t size = text_character((const char *)at);
        bool is_control = *at < 0x20 || *at == 0x7f || (size == 2 && at[0] == 0xc2 && at[1] < 0xa0);
        bool is_blank = *at == '\n' || *at == '\t';
        if (used + 4 > bytes_max && at[size == 0 ? 1 : size] != '\0') {
            text_add(out, "\xe2\x80\xa6");
            return;
        }
        if (is_blank) {
            text_add(out, " ");
        } else if (size == 0 || is_control) {
            text_add(out, "\xef\xbf\xbd");
        } else if (*at == '\'' && is_quoted) {
            /* gnuplot ends the string at a pair that follows a quote, so a zero-width space parts
             * them. */
            text_add(out, out->data[out->length - 1] == '\'' ? "\xe2\x80\x8b''" : "''");
        } else {
            text_add_bytes(out, at, size);
        }
        at += size == 0 ? 1 : size;
        used += size == 0 ? 3 : size;
    }
}

void gnuplot_quote(struct text *script, const char *string, size_t bytes_max)
{
    text_add(script, "'");
    add_clean(script, string, bytes_max, true);
    text_add(script, "'");
}

void gnuplot_clean(struct text *out, const char *string, size_t bytes_max)
{
    add_clean(out, string, bytes_max, false);
}

/* "-5" and "1e-3": a spreadsheet may compute with it. */
static bool is_number(const char *string)
{
    char *end = NULL;
    strtod(string, &end);
    return end != string && *end == '\0' && string[strspn(string, "+-.0123456789eE")] == '\0';
}

void csv_field(struct text *csv, const char *string)
{
    static const struct text_escape escapes[] = {
        {'"', "\"\""}, {'\n', " "}, {'\r', " "}, {'\t', " "}, {0}};
    ASSERT(string != NULL);
    const char first = string[strspn(string, " \t\r\n")];
    const bool is_formula = first != '\0' && strchr("=+-@", first) != NULL && !is_number(string);
    const char *quote = strpbrk(string, ",\"") != NULL ? "\"" : "";
    text_printf(csv, "%s%s", quote, is_formula ? "'" : "");
    text_add_escaped(csv, string, escapes);
    text_add(csv, quote);
}

void csv_number(struct text *csv, double value)
{
    if (isfinite(value)) {
        text_printf(csv, "%.9g", value);
    } else {
        text_add(csv, "NaN");
    }
}

void csv_scientific(struct text *csv, double value)
{
    if (isfinite(value)) {
        text_printf(csv, "%.9e", value);
    } else {
        text_add(csv, "NaN");
    }
}

/* -------------------------------------------------------------------------------------- figures */

static const char style_text[] =
    "set encoding utf8\n"
    "set datafile separator comma\n"
    "set datafile columnheaders\n"
    "set border 3 linecolor rgb '#444444'\n"
    "set tics nomirror out scale 0.6\n"
    "set grid ytics linecolor rgb '#E2E2E2' linetype 1 linewidth 0.5\n"
    "set style line 1 linecolor rgb '#0072B2' dashtype 1 linewidth 2 pointtype 7 pointsize 0.6\n"
    "set style line 2 linecolor rgb '#D55E00' dashtype (12,4) linewidth 2 pointtype 5 pointsize "
    "0.6\n"
    "set style line 3 linecolor rgb '#009E73' dashtype (4,3) linewidth 2 pointtype 9 pointsize "
    "0.7\n"
    "set style line 4 linecolor rgb '#CC79A7' dashtype (12,4,3,4) linewidth 2 pointtype 13 "
    "pointsize 0.8\n"
    "set style line 5 linecolor rgb '#000000' dashtype (2,3) linewidth 2 pointtype 6 pointsize "
    "0.7\n"
    "set style line 6 linecolor rgb '#E69F00' dashtype 1 linewidth 2 pointtype 4 pointsize 0.7\n"
    "set style line 7 linecolor rgb '#56B4E9' dashtype (12,4) linewidth 2 pointtype 8 pointsize "
    "0.8\n"
    "set style line 8 linecolor rgb '#777777' dashtype (4,3) linewidth 2 pointtype 12 pointsize "
    "0.8\n"
    "set style line 11 linecolor rgb '#555555' dashtype (6,4) linewidth 1.2\n"
    "set style line 12 linecolor rgb '#0072B2' dashtype 1 linewidth 2\n"
    "set style line 13 linecolor rgb '#D55E00' dashtype (10,3,2,3) linewidth 1.6\n"
    "set style line 14 linecolor rgb '#0072B2' dashtype 1 linewidth 1.8 pointtype 7 pointsize 0.3\n"
    "set style line 15 linecolor rgb '#D55E00' dashtype (6,3) linewidth 1.5 pointtype 5 pointsize "
    "0.3\n"
    "set style line 16 linecolor rgb '#777777' dashtype (2,3) linewidth 1.5 pointtype 4 pointsize "
    "0.6\n"
    "set style line 17 linecolor rgb '#555555' dashtype (8,4) linewidth 1.5 pointtype 6 pointsize "
    "0.6\n";

void figure_init(struct figure *figure, const char *folder, const char *name,
                 enum report_format format, uint32_t width, uint32_t height)
{
    ASSERT(folder != NULL);
    ASSERT(strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-") == strlen(name));
    ASSERT(width > 0 && height > 0);
    *figure = (struct figure){
        .folder = folder, .name = name, .format = format, .width = width, .height = height};
    struct text *script = &figure->script;
    text_init(script);
    text_printf(script, "# gnuplot -d plot/%s.gp, run in the report directory, creates img/%s.%s\n",
                name, name, gnuplot_ending(format));
    switch (format) {
    case REPORT_SVG:
        text_printf(script,
                    "set terminal svg dynamic enhanced background rgb 'white' size %u,%u "
                    "font 'Liberation Sans,13'\n",
                    width, height);
        break;
    case REPORT_PNG:
        text_printf(script,
                    "set terminal pngcairo enhanced background rgb 'white' size %u,%u "
                    "font 'Liberation Sans,13' fontscale 1.5 linewidth 2 pointscale 1.6\n",
                    2 * width, 2 * height);
        break;
    case REPORT_PDF:
        text_printf(script,
                    "set terminal pdfcairo enhanced background rgb 'white' size %.2fin,%.2fin "
                    "font 'Liberation Sans,10'\n",
                    width / 100.0, height / 100.0);
        break;
    }
    text_printf(script, "set output exists('picture') ? picture : 'img/%s.%s'\n%s", name,
                gnuplot_ending(format), style_text);
}

void figure_release(struct figure *figure)
{
    text_release(&figure->script);
}

bool figure_write(const struct figure *figure, struct err *err)
{
    char name[256];
    snprintf(name, sizeof(name), "plot/%s.gp", figure->name);
    return report_file_write(figure->folder, name, figure->script.data, figure->script.length, err);
}

bool figure_write_csv(const struct figure *figure, const char *suffix, const struct text *csv,
                      struct err *err)
{
    char name[256];
    snprintf(name, sizeof(name), "data/%s%s.csv", figure->name, suffix);
    return report_file_write(figure->folder, name, text_of(csv), csv->length, err);
}

/* ---------------------------------------------------------------------------------------- files */

bool report_file_write(const char *folder, const char *name, const void *data, size_t size,
                       struct err *err)
{
    ASSERT(data != NULL || size == 0);
    struct text path;
    text_init(&path);
    text_printf(&path, "%s/%s", folder, name);
    const bool is_fine = outfile_write(text_of(&path), OUTFILE_OUTPUT, data, size, err);
    text_release(&path);
    return is_fine;
}
