/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the elements of a page as a browser does. Any text is allowed, and is taken as UTF-8. */
#ifndef SQUALL_CLIENT_HTML_H
#define SQUALL_CLIENT_HTML_H

#include <gumbo.h>

GumboOutput *html_open(const char *text);
void html_close(GumboOutput *page);
/* The element after this one in the order of the text, or NULL. Its descendants come first. */
const GumboNode *html_next(const GumboNode *element);
bool html_is_inside(const GumboNode *element, const GumboNode *ancestor);
/* The decoded value of an attribute, or "". */
const char *html_attribute(const GumboNode *element, const char *name);

#endif
