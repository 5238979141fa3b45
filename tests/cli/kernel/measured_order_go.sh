#!/bin/bash
# Goroutines that communicate through memory during measured code. measured_order.sh tests the rest.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

if ! command -v go >/dev/null; then
    skip go 'it is not installed'
    finish
fi
CGO_ENABLED=0 go build -o flags "$root/tests/process/flags.go" || exit 2
cp "$root/tests/cli/shared/flags.yaml" .

# web ARGUMENTS CPUS
web()
{
    squall run flags.yaml --allow-processes -j1 --recheck 0% --set "system.groups.web.options.command=[./flags, $1]" \
        --set "system.groups.web.options.cpus=$2" --set time.limit=2s "${@:3}"
}
doubts='[claims("interference") | select(.status == 3).topic]'

for cpus in 1 2; do
    expect_outcome 3 "$doubts | any(. == \"early-result\")" -- web 'reload, 10000000' $cpus
    expect_outcome 3 "$doubts | any(. == \"late-interrupt\")" -- web 'deadline, 3000000' $cpus
done

finish
