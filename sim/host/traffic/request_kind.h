/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Names the kind of a request from its first bytes: a verb and its object, without the values that
 * differ between requests. Examples are "POST /orders/{}/pay", "INSERT orders" and "SET lock".
 *
 * Steps need this name before the request is sent, when no parser has seen it. They also need few
 * names, so these are coarser than those of call_name.h. */
#ifndef SQUALL_SIM_REQUEST_KIND_H
#define SQUALL_SIM_REQUEST_KIND_H

#include "squall.h"

#define REQUEST_KIND_SIZE 48

/* `protocol` is as in struct dialogue, and NULL for the first bytes of a connection. Any data is
 * allowed, and the name is printable. False: the bytes do not begin a request that has a name. */
bool request_kind_of(const char *protocol, struct sq_buffer head, char name[REQUEST_KIND_SIZE]);

#endif
