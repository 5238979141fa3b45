#!/bin/bash
# Placeholders in the options of programs.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

scenario peers.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 2
  options:
    protocol: none
    command: [python3, -S, show.py, '${{name}}']
    environment: {PEERS: '${{others "{name}={address}"}}'}
    files:
      id-${{index}}: ${{index}} of ${{size}}
      show.py: |
        import os, socket, sys, time
        if "${{index}}" != "2":
            time.sleep(10)
        assert socket.gethostbyname(sys.argv[1]) == "${{address}}"
        sys.exit(f"{{{sys.argv[1]}}} {os.environ['PEERS']} {open('id-2').read()}.")
checks:
  - always: {invariant: process.runs}
seeds: 1
sweep: {system.nodes: [2, 3]}
END
expect 1 '\{n2\} n1=10.0.0.1 2 of 2\.' '!\.yaml:[0-9:]+ warning' -- squall run peers.yaml --allow-processes
expect 1 '\{n2\} n1=10.0.0.1,n3=10.0.0.3 2 of 3\.' -- \
    squall replay peers.yaml --allow-processes --seed 1 --cell nodes=3
sed 's/{{name}}/{{nmae}}/' peers.yaml >typo.yaml
expect 0 '\.yaml:[0-9:]+ warning' 'typo.yaml:9:.*warning: command: .* [$]\{\{name\}\}' -- squall check typo.yaml
sed 's/{{size}}/{{size db}}/' peers.yaml >group.yaml
expect 2 "group.yaml:12:.*error: files: .*'db'" -- squall check group.yaml
finish
