/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/outcome/outcome_table.h"

#include "sim/base/base.h"

void outcome_table_add(struct outcome_table *table, struct arena *arena, uint32_t cell,
                       const union table_value *values, size_t count)
{
    ASSERT(count == table->schema->column_count);
    struct table_row *row = arena_alloc(arena, sizeof(*row));
    row->cell = cell;
    row->values = arena_memdup(arena, values, count * sizeof(*values));
    *(table->last == NULL ? &table->first : &table->last->next) = row;
    table->last = row;
    table->row_count++;
}
