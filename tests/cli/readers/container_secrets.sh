#!/bin/bash
# Plants a marker in each source of secrets, and searches every output for it.
# shellcheck source=tests/cli/lib.sh disable=SC2016
. "$(dirname "$0")/../lib.sh"

"$root/scenarios/compose/make-image.sh" images box busybox
# Each marker contains "Zq". Its base64 begins with "WnFN".
printf '%s\n' 'LONG=ZqMarker"dotenv' SHORT=ZqMs1 IMAGE=box ONE=1 >.env
printf '%s\n' "OWN='ZqMarker\${{file}}'" TINY=Zq >app.env
cat >services.yml <<'END'
services:
  app:
    image: ${IMAGE}
    env_file: app.env
    environment: {URL: "db://user:${SHORT}@db", LONG: "${LONG}"}
    secrets: [token]
    healthcheck: {test: [CMD, echo, "${LONG}"], interval: 100ms, retries: 1}
    command: [sh, -c, 'sleep 1; echo $$0 $$OWN `cat /run/secrets/token`; exit $${#LONG}', "--password=${LONG}"]
secrets: {token: {environment: LONG}}
END
cat >pod.yml <<END
apiVersion: v1
kind: Secret
metadata: {name: login}
data: {LONG: $(printf ZqMarker-base64 | base64), PEM: $(printf 'ZqMarker-line-1\nZqMarker-line-2\n' | base64)}
stringData: {OWN: ZqMarker-string, BRACES: "ZqMarker{{braces}}"}
END
cat >>pod.yml <<'END'
---
apiVersion: v1
kind: Pod
metadata: {name: app}
spec:
  volumes: [{name: login, secret: {secretName: login}}]
  containers:
    - name: app
      image: box
      envFrom: [{secretRef: {name: login}}]
      env: [{name: KEY, valueFrom: {secretKeyRef: {name: login, key: OWN}}}]
      volumeMounts: [{name: login, mountPath: /login}]
      command: [sh, -c, 'sleep 1; echo $(KEY) `cat /login/*`; exit ${#LONG}']
END
kept() { "$@" 2>&1 | tee -a out/terminal.txt && return "${PIPESTATUS[0]}"; }
hidden() { expect 1 -- grep -rlE "ZqMarker|ZqMs1|\\[Zq\\]|WnFNYXJr" "$@"; }

while read -r key file source; do
    rm -rf out && mkdir out
    printf 'squall: 2\nname: s\ntime: {warmup: 0s, limit: 3s}\nseeds: 1..2\nsystem:\n  %s\n  %s\n' "$key: {files: $file, imagePath: images}" \
        'groups: {app: {options: {forbiddenLog: {leak: Marker}}}}' >s.yaml
    formats=()
    for format in text json junit markdown tap github; do formats+=(--format "$format=out/summary.$format"); done
    expect 1 -- kept run "${formats[@]}"
    expect 0 '\*\*\*' -- cat out/summary.text
    # The status is the length of the real value.
    expect 1 'status 15' -- kept squall replay out/s --allow-processes --program-log --format json=out/replay.json
    expect 0 -- kept squall trace out/s --allow-processes
    for shard in 1 2; do expect 0 -- kept squall run s.yaml --allow-processes --shard $shard/2 --record-only --out out/split; done

    mv "$source" away
    expect 0 -- kept squall merge out/split
    expect 1 '!@stale-results' -- kept squall gate out/split
    expect 0 -- kept squall report out/s
    sed 's/ZqMarker-string/Changed/; s/dotenv/change/' away >"$source"
    expect 2 @missing-value -- squall replay out/split --allow-processes
    expect_outcome 1 'claims("baseline") | select(.topic == "runs") | .result == "PASS"' -- run --out out/next --baseline out/split
    mv away "$source"
    expect 1 'status 15' -- kept squall replay out/split --allow-processes --program-log
    expect 0 -- kept squall shrink out/s --allow-processes --max-runs 3 -o "$key.yaml"
    expect 0 -- kept squall replay s.yaml --allow-processes --seed 1 --pack "$key.squall"
    hidden out
    expect 0 ZqMarker -- cat "$key.yaml"
    expect 0 '^600 600 $' -- stat --printf '%a ' "$key.yaml" "$key.squall"
done <<'END'
compose services.yml .env
kubernetes pod.yml pod.yml
END

# Errors quote no secret.
sed -i 's/LONG: [^,]*/LONG: ZqMarker!/' pod.yml
expect 2 @invalid-value '!ZqM' -- squall check s.yaml
echo 'ZqMarker on a line' >>app.env
expect 2 '!ZqM' -- squall import services.yml

# Bare carriage returns end the lines of an env file, unless it has line feeds too.
echo 'services: {app: {image: box, env_file: app.env}}' >lines.yml
printf 'squall: 2\nname: s\nsystem: {compose: {files: lines.yml, imagePath: images}}\n' >lines.yaml
printf '# note\rA=one\rB=two\r' >app.env
expect 0 'A: .?one.?$' 'B: .?two.?$' -- squall check --normalise lines.yaml
printf 'C=three\nD=four\n' >>app.env
expect 2 @invalid-encoding 'app.env:1:' -- squall check lines.yaml

# An imported scenario refers to a password, or else warns.
echo 'services: {db: {image: postgres, environment: {POSTGRES_PASSWORD: "${SHORT}"}}}' >db.yml
expect 0 '!@not-imported' -- sh -c 'squall import db.yml >db.yaml'
hidden db.yaml
expect 0 'password: .?ZqMs1' -- squall check db.yaml --normalise
echo OTHER=1 >.env
expect 2 @unknown-value -- squall check db.yaml
sed -i 's/${SHORT}/written/' db.yml
expect 0 @not-imported written -- squall import db.yml
finish
