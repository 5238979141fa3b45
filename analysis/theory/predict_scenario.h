/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Derives the inputs of the theoretical predictions from a scenario. */
#ifndef SQUALL_ANALYSIS_PREDICT_SCENARIO_H
#define SQUALL_ANALYSIS_PREDICT_SCENARIO_H

#include "analysis/theory/predict_text.h"
#include "sim/spec/run.h"

/* Fills the request from the scenario's first non-trigger load, its clients, the server that it
 * calls (model options with the same names as in `server`), and the first trigger. Each setting
 * that the theory does not model, or that needed interpretation, adds a line to `notes`. The
 * capacity stays 0 if the model does not state it. False: the scenario has no such load. */
[[nodiscard]] bool predict_from_spec(const struct run_spec *spec, struct predict_request *request,
                                     struct text *notes, struct err *err);

/* Mean time in seconds until an update has reached all nodes, for model crdt with gossip between
 * any two nodes. Negative: there is no prediction for this scenario. */
double predict_agreement_s(const struct run_spec *spec);

#endif
