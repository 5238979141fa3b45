/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Recognizes the page that an application shows until it is installed. */
#ifndef SQUALL_SPEC_INSTALLER_H
#define SQUALL_SPEC_INSTALLER_H

/* True for "/install" and "/wp-admin/install.php?step=1", but not for "/docs/install". */
bool installer_has_path(const char *path);
/* True if the first word of a page's title is one such as "Installation". `title` may be NULL. */
bool installer_has_title(const char *title);

#endif
