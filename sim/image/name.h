/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Image names, as in [REGISTRY/]REPOSITORY[:TAG][@DIGEST]. */
#ifndef SQUALL_IMAGE_NAME_H
#define SQUALL_IMAGE_NAME_H

/* True if the text has only the characters of a name, and cannot be taken for an option. */
bool image_name_is_valid(const char *name);
/* True for "sha256:" and 64 lowercase hexadecimal digits. */
bool image_name_is_digest(const char *text);
/* The digest after "@", or NULL. */
const char *image_name_digest(const char *name);
/* True if the names are the same apart from the tag "latest", Docker Hub's registry, "library/",
 * and the "localhost/" that Podman gives to the images that it builds. */
bool image_name_matches(const char *one, const char *other);

#endif
