#!/bin/bash
# tests/golden/golden.sh gives the engine a new number when a digest changes.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# Stands in for squall: the digest of a case is its seed, or what `changed` says.
mkdir -p engine/tests/golden engine/sim/core
cp "$root/tests/golden/golden.sh" "$root"/tests/golden/program* engine/tests/golden
cp "$root/tests/lib.sh" engine/tests
printf '#define ENGINE_NUMBER 1\n' >engine/sim/core/engine.h
printf '# cases\na.yaml 1 4s 000000000000000a\nb.yaml 2 4s 000000000000000b\n' >engine/tests/golden/digests.txt
cat >engine/fake <<'END'
#!/bin/sh
case $2 in a.yaml) echo "  digest ${changed:-000000000000000a}, 1 events" ;; *) echo "  digest 000000000000000b, 1 events" ;; esac
END
chmod +x engine/fake
golden="engine/tests/golden/golden.sh"
fake=$work/engine/fake
expect 1 'use `make golden`' -- $golden check "$fake"
expect 0 'no digest has changed, the engine keeps number 1' -- $golden record "$fake"
expect 0 '6 passed, 0 failed' -- $golden check "$fake"
expect 0 'the engine has number 2' -- env changed=00000000000000aa $golden record "$fake"
expect 0 '6 passed, 0 failed' -- env changed=00000000000000aa $golden check "$fake"
printf 'c.yaml 3 4s 000000000000000b\n' >>engine/tests/golden/digests.txt
expect 1 'number of the engine' -- env changed=00000000000000aa $golden check "$fake" # not squall's wording
expect 0 'the engine keeps number 2' -- env changed=00000000000000aa $golden record "$fake"
expect 0 '8 passed, 0 failed' -- env changed=00000000000000aa $golden check "$fake"
sed -i 's/NUMBER 2/NUMBER 3/' engine/sim/core/engine.h
expect 1 'number of the engine' -- env changed=00000000000000aa $golden check "$fake" # not squall's wording
sed -i "s/^# engine 2 \\(.*\\)/&\n# engine 3 \\1/" engine/tests/golden/digests.txt
expect 1 'digests of its own' -- env changed=00000000000000aa $golden check "$fake" # not squall's wording

finish
