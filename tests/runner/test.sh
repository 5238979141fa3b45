#!/bin/bash
# Tests the runner with small scripts that pass, fail, crash, hang and skip.
# shellcheck disable=SC2016
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/lib.sh
. tests/lib.sh
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
log=$work/log

# The runner works on a copy of itself, whose files the tests can change.
mkdir -p "$work/tree/tests/fake" "$work/tree/build/release"
cp -R tests/{run,conftest.py,pytest.ini,lib.sh,report.py,runner,tidy} "$work/tree/tests"
root=$PWD
cd "$work/tree" || exit 2
cat >tests/runner/suites.py <<'END'
from runner.item import ROOT, Item


def items(build):
    return [Item(f'fake/{path.stem}', ('bash' if path.suffix == '.sh' else 'python3', f'tests/fake/{path.name}'),
                 source=f'tests/fake/{path.name}', targets=(), seconds=len(path.stem), is_alone=path.stem == 'alone',
                 tier='sample' if path.stem == 'reader' else 'check', is_smoke=path.stem == 'passes',
                 reads_records=path.stem == 'judge')
            for path in ROOT.glob('tests/fake/*')]
END

# fake NAME LINE...: the first LINE is line 2 of the script.
fake()
{
    local name=$1
    shift
    printf '%s\n' '. tests/lib.sh' "$@" >"tests/fake/$name.sh"
}

# run STATUS LAST_LINE ARGUMENT...
run()
{
    local status=$1 last=$2
    shift 2
    tests/run "$@" >"$log" 2>&1
    if [ $? -eq "$status" ] && [ "$(tail -n 1 "$log")" = "$last" ]; then good; else bad "$*: expected $status and '$last'"; fi
}

shows()
{
    if grep -Eq -e "$1" "$log"; then good; else bad "no '$1'"; fi
}

# is_gone PID_FILE
is_gone()
{
    [ -s "$1" ] && ! ps -o stat= -p "$(cat "$1")" | grep -qv Z
}

fake passes 'echo >>build/runs' good 'true | good' finish
fake fails good 'helper() { bad inner; }' "bad first \\" '  continued' helper 'echo >build/reached' finish
fake crashes good 'kill -SEGV $$' finish
fake exits good 'exit 0'
fake empty finish
fake status good finish 'exit 3'
fake skips "skip a 'it needs another version'" "skip b 'no reason'" "skip c 'the build omits the model raft'" finish
fake environment '[ -z "${GITHUB_ACTIONS:-}" ] && [[ $PATH != */pyenv* ]] && [ "$LC_ALL" = C.UTF-8 ] &&' \
    '[ "${NODE_EXTRA_CA_CERTS:-}" = ca.pem ] && [ "$(node)" = own ] && good' finish
mkdir -p build/pyenv && printf '#!/bin/sh\necho own\n' >build/pyenv/node && chmod +x build/pyenv/node
fake hangs good "timeout 600 sh -c 'echo \$\$ >build/child; exec sleep 600'" finish
fake holder 'touch build/busy; sleep 1; rm build/busy' good finish
fake alone 'if [ -e build/busy ]; then bad busy; else good; fi' finish
printf '%s\n' 'import sys' 'sys.path.append("tests")' 'import report' 'report.check(True)' 'report.check(False, "wrong")' \
    'sys.exit(report.finish())' >tests/fake/python.py

# ------------------------------------------------------------------------------------------------- results
GITHUB_ACTIONS=true NODE_EXTRA_CA_CERTS=ca.pem PATH=$PWD/build/pyenv:$PATH run 1 '10 passed, 9 failed, 1 skipped' -n2 --strict-skips \
    fake/{passes,fails,crashes,exits,empty,status,skips,environment,python,holder,alone}
shows '^ +tests/fake/fails.sh:4: first continued$'
shows '^ +tests/fake/fails.sh:6: inner$'
shows 'in helper, tests/fake/fails.sh:3$'
shows '^ +tests/fake/python.py:5: wrong$'
shows 'crashes.sh: ended early with exit status -11, after the case at tests/fake/crashes.sh:2$'
shows 'exits.sh: ended early with exit status 0'
shows 'empty.sh: reported no case'
shows 'status.sh: exit status 3'
shows 'unexpected skip: b: no reason'
shows 'unexpected skip: c: the build omits'
shows '^skipped in fake/skips: a: it needs another version'
shows '^ok +fake/passes: 2 passed, 0 failed \([0-9.]+ s, [0-9.]+ s CPU\)'
shows '^ok +fake/alone'

# ------------------------------------------------------------------------------------------------- selection
run 1 '5 passed, 7 failed, 3 skipped' --failed -n0
shows '^items: 7 of 7'
rm build/reached
run 0 '1 passed, 0 failed' tests/fake/fails.sh:2
holds 'the script stops after the selected case' test ! -e build/reached
run 1 '0 passed, 1 failed' tests/fake/fails.sh:5
shows 'fails.sh:4: first'
holds 'a failed single case is rerun' grep -q '^fake/fails:5' <(tests/run --failed --list)
tests/run fake/missing >"$log" 2>&1
holds 'an unknown name is an error' test $? -eq 4
holds 'two shards have each item once' test "$({ tests/run --list --shard=1/2 && tests/run --list --shard=2/2; } | cut -f1 | sort)" = \
    "$(basename -a tests/fake/* | sed 's|^|fake/|; s|\..*||' | sort)"

# ------------------------------------------------------------------------------------------------- timeout and resumption
run 1 '1 passed, 1 failed' fake/hangs --timeout=3
shows 'hangs.sh: timeout after 3 s, after the case at tests/fake/hangs.sh:2'
holds 'a timeout ends the processes of an item' is_gone build/child

rm build/runs build/child
tests/run -n2 fake/passes fake/hangs >"$log" 2>&1 &
until { [ -s build/child ] && grep -q '^ok' "$log"; } || ! kill -0 $! 2>/dev/null; do sleep 0.05; done
kill $!
wait $!
shows '^2 passed, 1 failed$'
holds 'an interruption ends the processes of an item' is_gone build/child
fake_failed=$(tests/run --failed --list fake/{passes,hangs} | cut -f1)
holds 'an interrupted item counts as failed' test "$fake_failed" = fake/hangs
run 0 '2 passed, 0 failed' fake/passes --resume
holds 'a passed item does not run again' test "$(wc -l <build/runs)" -eq 1
for changed in tests/lib.sh tests/fake/passes.sh; do
    echo >>$changed
    : >build/runs
    run 0 '2 passed, 0 failed' fake/passes --resume
    holds "it runs again after a change of $changed" test -s build/runs
done

fake reader 'cat README.md >>build/runs' good finish
echo page >README.md
tests/run -n0 fake/{passes,reader} >"$log" 2>&1
echo edited >README.md
: >build/runs
run 0 '3 passed, 0 failed' -n0 fake/{passes,reader} --resume
holds 'after an edit of a page, only its reader runs again' test "$(cat build/runs)" = edited

# ------------------------------------------------------------------------------------------------- CI
mkdir .ci
cp "$root/.ci/run" .ci
printf 'builds:\n\t@test ! -e broken\nsmoke check:\n\t@tests/run -n0 $@ $(RUN)\ncheck-sample:\n\t@tests/run -n0 sample $(RUN)\n' >Makefile
find tests/fake -type f ! -name passes.sh ! -name reader.sh ! -name python.py -delete

# ci STATUS LAST_LINE RUNS [ARGUMENT...]: `passes`, `reader` and `judge` note each of their runs.
ci()
{
    : >build/runs
    .ci/run "${@:4}" >"$log" 2>&1
    if [ "$? $(tail -n 1 "$log") $(wc -l <build/runs)" = "${*:1:3}" ]; then good; else bad "CI: expected $*"; fi
}

ci 1 '4 passed, 1 failed' 2
fake passes 'echo >>build/runs' 'bad smoke' finish
ci 1 '0 passed, 1 failed' 1
fake passes 'echo >>build/runs' good finish
rm tests/fake/python.py
fake other good finish
ci 0 '3 passed, 0 failed' 2
ci 0 '3 passed, 0 failed' 0 --resume
fake judge 'echo >>build/runs' good finish
ci 0 '4 passed, 0 failed' 1 --resume
ci 0 '4 passed, 0 failed' 1 --resume
ci 0 '3 passed, 0 failed' 1 1/2 --resume
ci 0 '3 passed, 0 failed' 3 1/2
ci 2 'usage: .ci/run [--resume] [I/N]' 0 --resumed
touch broken
ci 1 '3 passed, 1 failed' 0 --resume 1/2
ci 1 '0 passed, 1 failed' 0

# ------------------------------------------------------------------------------------------------- the real items
cd "$root" || exit 2
tests/run all --list >"$work/items"
holds 'names are unique' test -z "$(cut -f1 "$work/items" | uniq -d)"
while read -r name; do
    grep -q "^$name	extra" "$work/items" || echo "$name"
done < <(grep -v '^#\|^$' tests/runner/extra.txt) >"$log"
if [ -s "$log" ]; then bad 'tests/runner/extra.txt names items that do not exist, or that are in the sample'; else good; fi
finish
