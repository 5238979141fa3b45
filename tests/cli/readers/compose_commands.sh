#!/bin/bash
# `--set`, `sweep`, `doctor`, `shrink` and `merge` with Compose files and images.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

mkdir -p project/site elsewhere/site
"$root/scenarios/compose/make-image.sh" project/images box busybox >/dev/null || exit 2
echo hello >project/site/index.html
cat >project/compose.yaml <<'END'
services:
  web:
    image: "${IMAGE:?}"
    command: [sh, -c, '[ -e /data/ran ] && ${AGAIN:-true} || [ ! -e /data/ran ] && touch /data/ran && exec httpd -f -p 8080 -h /www']
    volumes: [./site:/www, ./site:/copy.d, /data]
    ports: ["80:8080", "443:443", "53:53/udp"]
    depends_on: [monitor]
  monitor: {image: box, privileged: true, command: [sleep, '999'], expose: [9000/tcp]}
END
cat >project/shop.yaml <<'END'
squall: 2
name: shop
time: {warmup: 0s, limit: 2s}
system:
  compose: {files: ./compose.yaml, imagePath: ./images}
  groups: {web: {options: {protocol: http, ready: {port: 8080}}}}
load: {users: {target: web, rate: 5/s, requests: [{path: /, contains: hello}]}}
seeds: 1..2
END
needed=(--set system.compose.variables.IMAGE=box --set system.groups.monitor=null)
run()
{
    squall run --allow-processes -j1 --recheck 0% "$@"
}
groups()
{
    squall check --normalise "$@" | python3 -c 'import json, sys, yaml; print(json.dumps(yaml.safe_load(sys.stdin)["system"]["groups"]))'
}
served='all(.cells[]; .ok > 0 and .ok == .offered)'

# ---------------------------------------------------------------------------------------------- overrides
# The Compose file is valid only with the overrides.
expect 2 -- squall check project/shop.yaml "${needed[@]:2}"
expect 2 @unsupported-compose-key -- squall check project/shop.yaml "${needed[@]:0:2}"
expect_outcome 0 "$served" -- run project/shop.yaml "${needed[@]}"
expect 0 -- squall replay out/shop --seed 1 --allow-processes
ignoring=("${needed[@]:0:2}" --set system.compose.ignore=privileged)
expect_json 0 'map(.options.port) == [8080, 9000]' -- groups project/shop.yaml "${ignoring[@]}" --set system.groups.monitor.options.protocol=http
expect_json 0 'map(.options.port) == [81, 0]' -- groups project/shop.yaml "${ignoring[@]}" --set system.groups.web.options.port=81
expect 2 @unknown-group -- squall check project/shop.yaml "${ignoring[@]}" --set system.groups.moniter=null

cat >project/own.yaml <<'END'
extends: shop.yaml
name: own
system:
  groups:
    tests: {model: process, nodes: 1, options: {image: box, protocol: none, oneShot: true, command: [wget, -qO-, "web:8080"]}}
END
expect 0 -- run project/own.yaml "${needed[@]}" --seeds 1..1

# A sweep and an override of other variables hold together, also in the stored scenario.
cat >project/swept.yaml <<'END'
extends: shop.yaml
name: swept
sweep: {image=system.compose.variables.IMAGE: [box, "box:latest"]}
END
expect_outcome 0 "$served" '.cells | length == 2' -- \
    run project/swept.yaml "${needed[@]:2}" --set system.compose.variables.AGAIN=false --seeds 1..1
expect 0 '!@different-digest' -- squall replay out/swept --seed 1 --cell image=box:latest --allow-processes
sed 's/^sweep: {/&load.users.rate: [5\/s, 6\/s, 7\/s], /' project/swept.yaml >project/two-axes.yaml
expect 0 -- squall check project/two-axes.yaml "${needed[@]:2}"

# ---------------------------------------------------------------------------------------------- doctor
expect 0 '^deterministic' -- squall doctor project/shop.yaml --allow-processes -j1 "${needed[@]}"

# ---------------------------------------------------------------------------------------------- shrink
# The server does not start again. The result has the right paths, although its directory has a `site` too.
cat >project/outages.yaml <<'END'
extends: shop.yaml
name: outages
time: {limit: 25s}
outages: {partition: [], freshPowerLoss: false, minDuration: 1s, maxDuration: 2s, within: 2s}
END
expect 0 -- squall shrink project/outages.yaml "${needed[@]}" --set system.compose.variables.AGAIN=false --seed 1 --max-runs 6 \
    --allow-processes -j1 -o elsewhere/small.yaml
expect_json 0 '.[0].options.mounts | [.["/www"][0], .["/copy.d"][0]] | all(endswith("./../project/site"))' -- groups elsewhere/small.yaml
expect_outcome 1 'claim("process.runs").status == 1' -- run elsewhere/small.yaml
expect 0 '^1$' -- grep -c '^faults:\|^outages:' elsewhere/small.yaml

# ---------------------------------------------------------------------------------------------- merge
shard()
{
    run project/shop.yaml "${needed[@]}" --shard "$1/2" --record-only -o out/sharded >/dev/null
}
touch -d 2020-01-01 project/site/index.html
shard 1
echo text >project/site/new.log
shard 2
expect 2 @different-campaign 'site:/www' "'new.log'" '!index.html' -- squall merge out/sharded
rm project/site/new.log
shard 2
expect 0 -- squall merge out/sharded

finish
