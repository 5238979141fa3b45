# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which tests `tests/run area/NAME` runs. An area is a named group of tests for one part of squall.

A test belongs to each area that lists its directory in DIRECTORIES. If no area does, the nearest listed parent
directory counts.

For example, tests/cli/kernel/tcp.sh is in `kernel`. scenarios/servers/etcd.yaml is in `verdicts` and `kernel`, because
both list its directory."""
from pathlib import PurePath

DIRECTORIES = {
    'verdicts': ('tests/cli/verdicts', 'tests/verdicts', 'tests/bugs', 'tests/matrix', 'tests/libraries',
                 'tests/replicas', 'tests/settings', 'tests/loops', 'tests/native',
                 'tests/theory', 'tests/bench', 'tests/released', 'tests/scenarios', 'tests/process', 'scenarios',
                 'scenarios/servers', 'scenarios/kubernetes'),
    'engine': ('tests/cli/engine', 'tests/unit', 'tests/golden', 'tests/forks', 'tests/theory', 'tests/calibration',
               'tests/disk', 'tests/released', 'tests/scenarios', 'tests/process', 'scenarios'),
    'kernel': ('tests/cli/kernel', 'tests/process', 'tests/forks', 'tests/docker', 'tests/platform',
               'tests/calibration', 'scenarios/servers', 'scenarios/kubernetes'),
    'readers': ('tests/cli/readers', 'tests/keys', 'tests/fuzz', 'tests/image', 'tests/import', 'tests/compose',
                'tests/kubernetes', 'tests/docker', 'tests/controllers'),
    'commands': ('tests/cli/commands', 'tests/docs', 'tests/wording'),
    'tooling': ('tests/runner', 'tests/tidy', 'tests/platform', 'tests/change'),
}


def of_file(path: str) -> list[str]:
    """Returns no area for a file in a new directory of tests/."""
    for directory in PurePath(path).parents:
        if found := [area for area, directories in DIRECTORIES.items() if str(directory) in directories]:
            return found
    return []
