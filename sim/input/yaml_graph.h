/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds a libyaml document from parser events. It differs from yaml_parser_load in two ways that
 * other tools' files need. An anchor may be redefined, as YAML allows. A scalar with the tag
 * `!!str` counts as quoted. */
#ifndef SQUALL_INPUT_YAML_GRAPH_H
#define SQUALL_INPUT_YAML_GRAPH_H

#include <yaml.h>

/* The contract is that of yaml_parser_load. The caller has checked depth and size. */
bool yaml_graph_load(yaml_parser_t *parser, yaml_document_t *document);

#endif
