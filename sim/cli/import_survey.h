/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs the survey of `squall import --allow-processes` in this process. It stores no results. */
#ifndef SQUALL_CLI_IMPORT_SURVEY_H
#define SQUALL_CLI_IMPORT_SURVEY_H

#include "sim/import/survey.h"

survey_runner import_survey;

#endif
