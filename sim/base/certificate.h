/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the X.509 certificates (RFC 5280) that a program needs to be valid, in a PEM or DER file.
 *
 * A trust store holds many roots that no program uses, and some have expired. A file with several
 * roots therefore has no such certificate, and neither has a root in a directory of the system's
 * store. Example: both certificates of a server's chain count, but none in
 * /etc/ssl/certs/ISRG_Root.pem.
 */
#ifndef SQUALL_BASE_CERTIFICATE_H
#define SQUALL_BASE_CERTIFICATE_H

#include <stddef.h>
#include <stdint.h>

#define CERTIFICATE_FILE_BYTES 32768 /* a larger file is a trust store, or something else */
#define CERTIFICATE_CHAIN_MAX  16
#define CERTIFICATE_TEXT_SIZE  240
#define CERTIFICATE_OF_OUTPUT  "output" /* stands for a file, if only a program's error shows it */

struct certificate {
    int64_t not_before_s; /* both since 1970, and inclusive */
    int64_t not_after_s;
    bool is_root; /* its issuer is its subject */
};

struct certificate_chain {
    uint32_t count;
    struct certificate items[CERTIFICATE_CHAIN_MAX];
};

/* `path` is the name of the file with these bytes. Malformed certificates are skipped. */
struct certificate_chain certificate_read(const char *path, const void *data, size_t size);
/* The same for a file of the host, which `name` opens. Anything unreadable has none. */
struct certificate_chain certificate_read_file(const char *path, const char *name);

struct certificate_use {
    int64_t start_s; /* of the run */
    int64_t read_s;  /* when a program read the file. What it has made by then is valid. */
};

/* Describes the first certificate that is invalid at the run's start. False: there is none. */
bool certificate_find_invalid(const struct certificate_chain *chain, const char *path,
                              struct certificate_use use, char text[CERTIFICATE_TEXT_SIZE]);
/* True for the errors of TLS libraries about a certificate that is not yet valid. */
bool certificate_is_early(const char *line);

#endif
