/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall-kept is squall with this wrapper (ld --wrap), which gives every build the same name.
 * squall repeats a sample of the runs that another build has stored, and at least one, which is all
 * of a server's scenario with one seed. The runner empties a store whenever its runs could differ
 * (stores.py), so the long tests do without that sample. */
#include "sim/worker/machine.h"

/* NOLINTBEGIN(*-reserved-identifier) */
typeof(build_version) __wrap_build_version;

const char *__wrap_build_version(void)
{
    return SQUALL_VERSION " (build 0000000000000000)";
}
/* NOLINTEND(*-reserved-identifier) */
