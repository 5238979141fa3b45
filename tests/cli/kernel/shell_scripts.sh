#!/bin/bash
# Shell commands use scripts beside the scenario, and still use the files of their node.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

mkdir "it's here"
cd "it's here" || exit 2
cat >base.yaml <<'END'
squall: 2
name: scripts
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 2
  options:
    protocol: none
    files: {both.sh: echo node}
    command: [sh, -c, 'sh ./say.sh command; exec sleep 99']
    ready: {command: sh ./say.sh ready}
    compare: ./say.sh compare
    roleCommand: sh ./say.sh leader
    commands:
      maintain: |
        # The operator's steps
        A=1 ./say.sh program 2>&1 && timeout 5s sh -e "./say.sh" script
        if . ./both.sh; then read -r line <./input && echo "$line"; fi
        echo echo created >./output.sh; sh ./output.sh
        echo ./say.sh
        echo `echo after` ./say.sh
        cat <<EOF
        ./say.sh text
        EOF
faults: [{name: maintain, kind: AppChaos, signal: maintain, selector: {role: leader}, at: 700ms}]
checks: [always: process.agrees, always: {name: late, command: sh ./late.sh}]
seeds: 1
END
printf '#!/bin/sh\necho "$@"\n' >say.sh
chmod +x say.sh
echo 'echo host' | tee both.sh >output.sh
echo 'from input' >input
lines=('command$' '\] program$' '\] script$' '\] node$' '\] from input$' '\] created$' '\] \./say\.sh$' '\] after \./say\.sh$' '\] \./say\.sh text$' '!host$')

# A stored run is not reused once its missing script exists.
expect_outcome 1 'claim("late").status == 1' -- squall run base.yaml --allow-processes --recheck 0% -j1
echo true >late.sh
expect_outcome 0 'claim("late").status == 0' 'claim("process.agrees").status == 0' -- squall run base.yaml --allow-processes --recheck 0% -j1
expect 0 "${lines[@]}" -- squall replay base.yaml --allow-processes --program-log
holds 'a command wrote beside the scenario' grep -qx 'echo host' output.sh

# A scenario in another directory finds the scripts of its base, unless it has its own.
cd .. || exit 2
mv "it's here" recipe
mkdir mine
for base in ../recipe/base.yaml "$work/recipe/base.yaml"; do
    echo "extends: $base" >mine/child.yaml
    expect 0 "${lines[@]}" -- squall replay mine/child.yaml --allow-processes --program-log
done
expect 0 -- squall run mine/child.yaml --allow-processes --recheck 0% -j1 --out stored
expect_replay 0 .identical -- squall replay stored --allow-processes --seed 1
echo false >mine/late.sh
expect_outcome 1 'claim("late").status == 1' -- squall run mine/child.yaml --allow-processes --recheck 0% -j1 --out stored

finish
