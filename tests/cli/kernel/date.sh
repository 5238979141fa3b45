#!/bin/bash
# time.date, and the certificates that are invalid at that date.
# shellcheck source=tests/cli/lib.sh disable=SC2016 # the node's shell expands its own variables
. "$(dirname "$0")/../lib.sh"
# shellcheck source=tests/cli/shared/certificates.sh
. "$root/tests/cli/shared/certificates.sh"

# node COMMAND [OPTION]
node()
{
    cat >s.yaml <<END
squall: 2
name: date
time: {warmup: 0s, limit: 9s}
system: {model: process, nodes: 1, options: {protocol: none, command: [sh, -ec, '$1; exec sleep 999']${2:+, $2}}}
checks: [always: process.runs]
seeds: 1
END
}

# ---------------------------------------------------------------------------------------------- the key
node 'date -u +now=%FT%T; touch new; date -u -r new +file=%F'
expect 0 now=2026-01-01T00:00:00 -- replay
cp "$log" default.txt
expect 0 "$(run_digest default.txt)" -- replay --set time.date=2026-01-01
for date in 2031-03-01T10:30:00Z 2031-03-01t10:30:00 '2031-03-01 10:30' 2031-03-01T12:30:00+02:00 '2031-03-01 05:30:00.10 -5'; do
    expect 0 now=2031-03-01T10:30:00 file=2031-03-01 -- replay --set "time.date=$date"
done
expect 0 now=2002-01-01T00:00:00 -- replay --set time.date=2002-01-01
for date in today 2031-02-30 01/03/2031 2031 1930000000 2001-12-31 2200-01-01 2031-03-01T25:00 '2031-03-01T10:30 IST' '""'; do
    expect 2 @invalid-value -- squall check s.yaml --set "time.date=$date"
done
expect 0 -- replay --set time.date=2031-03-01 --pack run.tar
expect 0 now=2031-03-01T -- squall replay run.tar --allow-processes --program-log

# Each date has its own cached disk.
node 'cat made' 'setup: [sh, -c, "date -u +made=%FT%R >made"]'
for year in 2030 2031; do
    expect 0 "made=$year-02-28T23:50" -- replay --set "time.date=$year-03-01"
done
compile -o server "$root/tests/cli/http/server.c"
node '[ -e made ] || date -u +made=%Y >made; cat made; exec $SERVER' 'cacheFirstBoot: true, ready: {port: 80}, environment: {SERVER: ./server}'
for year in 2030 2031; do
    expect 0 "made=$year" 'node .* disk .* cached' -- replay --set "time.date=$year-03-01"
done

# ---------------------------------------------------------------------------------------------- certificates
command -v openssl >/dev/null || { skip "$topic: certificates" 'openssl is not installed' && finish; }
certificate root 20200101 20600101
certificate old-root 20100101 20200101
certificate new 20310101 20320101 root
certificate old 20200101 20210101 root
certificate brief 20250101 20260101000005 root
cat new.key root.crt new.crt >chain.pem
cat old-root.crt root.crt >roots.pem
openssl x509 -in new.crt -outform der -out new.der
head -c 300 new.der >cut.der
named()
{
    echo ".claims[.answer.claim] | .topic == \"invalid-certificate\" and (.observed | contains(\"$1\") and contains(\"$2\"))"
}
unnamed='none(.claims[] | select(.topic == "invalid-certificate"))'

verify='openssl verify -CAfile $ROOT $OWN'
with() { echo "environment: {ROOT: ./root.crt, OWN: ./$1}"; }
node "$verify" "$(with new.crt)"
expect_outcome 3 "$(named new.crt 2031-01-01)" -- run
advice_works invalid-certificate run --set time.date=2031-06-01
expect_outcome 3 "$(named new.crt 2033-01-01)" -- run --set time.date=2033-01-01
expect 1 -- run --set 'accept=[invalid-certificate: new.crt]'
node "$verify; sleep 6; $verify" "$(with brief.crt)"
expect_outcome 1 "$unnamed" -- run

# squall cannot read a keystore, but sees the program's error.
openssl pkcs12 -export -nokeys -in new.crt -passout pass: -out new.p12
node 'openssl pkcs12 -in $OWN -passin pass: | openssl verify -CAfile $ROOT' "$(with new.p12)"
expect_outcome 3 "$(named n1 'not yet valid')" -- run # not squall's wording
expect 0 -- run --set time.date=2031-06-01
expect 1 -- run --set 'accept=[invalid-certificate: output]'

# A run that passes stays a pass, and a trust store explains no failure.
for file in old.crt chain.pem new.der; do
    node 'cat $OWN >/dev/null' "$(with $file)"
    expect_outcome 0 "$unnamed" -- run
    node 'cat $OWN >/dev/null; exit 1' "$(with $file)"
    expect_outcome 3 "$(named $file 2026-01-01)" -- run
done
for file in roots.pem cut.der; do
    node 'cat $OWN >/dev/null; exit 1' "$(with $file)"
    expect_outcome 1 "$unnamed" -- run
done

# The files of a container. The system's store has expired roots, but also the certificates of servers.
"$root/scenarios/compose/make-image.sh" oci box busybox >/dev/null || exit 2
for case in 3:old-root.crt:/tls 1:old-root.crt:/etc/ssl/certs 3:new.crt:/etc/ssl/certs; do
    IFS=: read -r status file directory <<<"$case"
    node "cat $directory/own.pem; exit 1" "image: ./oci, mounts: {$directory/own.pem: ./$file}"
    expect "$status" -- run
done
node 'cat /own.pem' 'image: ./oci, mounts: {/own.pem: ./new.crt}'
expect_outcome 0 "$unnamed" -- run --set 'accept=[nothing-checked]'

# A certificate that a program makes during the run begins after the run's start.
node 'sleep 2; openssl req -x509 -newkey ed25519 -nodes -keyout key -out own.crt -subj /CN=own; cat own.crt; exit 1'
expect_outcome 1 "$unnamed" -- run

# A crossed threshold
node 'cat $OWN; exec $SERVER' 'port: 80, environment: {OWN: ./new.crt, SERVER: ./server}'
load=(--set system.options.protocol=http --set 'load={api: {rate: 5/s}}')
expect_outcome 0 "$unnamed" -- run "${load[@]}" --set 'thresholds={latency: [max < 1m]}'
expect_outcome 3 "$(named new.crt 2031-01-01)" -- run "${load[@]}" --set 'thresholds={latency: [max < 1ns]}'

finish
