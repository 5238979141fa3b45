/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model options: their schema, and their consistency with each other and with the system. */
#ifndef SQUALL_INPUT_OPTION_H
#define SQUALL_INPUT_OPTION_H

#include "sim/input/build/build.h"

/* Returns the schema key of an option. */
struct schema_key option_key(const struct sq_option *option);
/* Returns the key that the help shows. For a program, it has the keys inside the option. */
struct schema_key option_documented_key(const struct sq_model *model, uint32_t index);
/* Reads an option's value from a complete node of a scenario in `folder`. False if it is
 * invalid. */
bool option_read(const struct sq_option *option, const struct yaml_node *node, const char *folder,
                 struct arena *arena, struct sq_value *value);
/* Returns the absolute path for "./file" if it exists in `folder`, which may be NULL. Any other
 * text stays as it is. */
const char *option_resolve_file(const char *folder, const char *text, struct arena *arena);
/* Returns all options of a model as a schema object. */
struct schema_object option_object(const struct sq_model *model, struct arena *arena);
/* Demands that a group's options are within its model's ranges (sq_option.choices). `view` is
 * the group. Call it after all groups are built. */
void option_check(struct build *build, struct view view, const struct spec_group *group);
/* Checks the placeholders in a value for the nodes of a group. `key` names it in messages. */
void option_check_placeholders(struct build *build, const struct spec_group *group, const char *key,
                               const struct yaml_node *node);
/* Like option_check, for the range of one option. */
void option_check_range(struct build *build, struct view view, const struct spec_group *group,
                        uint32_t option);

/* True if a group's `options` set an image. */
bool option_has_image(const struct yaml_node *options);
/* True if "./file" in this option names a file of the group's container, and not of the host. */
bool option_is_in_container(const struct yaml_node *options, const char *name);

#endif
