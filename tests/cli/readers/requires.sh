#!/bin/bash
# The option `requires` of programs.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

mkdir links tools
printf '#!/bin/sh\n' >tools/my-server
chmod +x tools/my-server
ln -s ../tools/my-server links/my-server
cat >show.py <<'END'
import os, sys
sys.exit("PATH is " + os.environ["PATH"].split(":/bin")[-1])
END
scenario needs.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 1
  options:
    command: [python3, ./show.py]
    protocol: none
    requires: {my-server: the package my-servers, /usr/lib: base-files}
checks:
  - always: {invariant: process.runs}
seeds: 1
END
expect 2 @missing-program 'my-server .*the package my-servers' -- squall run needs.yaml --allow-processes
snapshot missing
PATH=$PATH:$work/links
expect 1 "PATH is :$work/links:$work/tools" -- squall run needs.yaml --allow-processes
sed 's|/usr/lib:|/usr/lib/no-such-file:|' needs.yaml >file.yaml
expect 2 @missing-program '/usr/lib/no-such-file .*base-files' -- squall run file.yaml --allow-processes
cat >groups.yaml <<'END'
squall: 2
name: groups
system:
  groups:
    - {name: a, model: process, nodes: 1, options: {command: [absent-1], protocol: none, requires: {absent-1: one, absent-2: two}}}
    - {name: b, model: process, nodes: 1, options: {command: [sh], protocol: none, requires: {absent-1: one, /absent-3: three}}}
checks: [{always: {invariant: process.runs}}]
END
expect 2 @missing-program 'absent-1 .* one' 'absent-2 .* two' '/absent-3 .* three' -- squall run groups.yaml --allow-processes
json "$diagnostics" '[.diagnostics[] | select(.id == "missing-program")] | length == 3'

# Stored runs are not reused once PATH leads to another build of a required program.
mkdir good bad
printf '#!/bin/sh\nexec sleep 100\n' >good/store
printf '#!/bin/sh\nexit 7\n' >bad/store
chmod +x good/store bad/store
sed 's|command: .*|command: [sh, -c, exec store]|; s|my-server:|store:|' needs.yaml >builds.yaml
expect 0 -- env PATH="$PATH:$work/good" squall run builds.yaml --allow-processes
expect_outcome 1 'signatures == ["process.runs exited with status 7"]' -- \
    env PATH="$PATH:$work/bad" squall run builds.yaml --allow-processes
finish
