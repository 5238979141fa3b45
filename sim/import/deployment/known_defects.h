/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lists the known bugs of a deployment's stores (sim/spec/image_defect.h) in its test. */
#ifndef SQUALL_IMPORT_KNOWN_DEFECTS_H
#define SQUALL_IMPORT_KNOWN_DEFECTS_H

#include "sim/import/deployment/deployment.h"

void known_defects_put(const struct deployment *deployment, struct outline *scenario);

#endif
