#!/bin/bash
# Plants a secret of each source in each part of a request and in a program's output, and searches every output of squall.
# container_secrets.sh covers short values, and the commands that repeat a stored run.
# shellcheck source=tests/cli/lib.sh disable=SC2016
. "$(dirname "$0")/../lib.sh"

has_programs || { skip "$topic" 'the build omits the model process' && finish; exit; }
compile -o parrot "$root/tests/process/parrot.c"
"$root/scenarios/compose/make-image.sh" images app ./parrot busybox

# A marker has "Zq" near both ends, so a cut or encoded copy is found too.
marker() { printf 'Zq%s%sZq9' "$(cksum <<<"$1" | tr -dc 0-9)" "$2"; }
declare -A values references
while read -r source reference special; do
    values[$source]=$(marker "$source" "$special")
    references[$source]="<secret:$reference>"
done <<'END'
dotenv .env/PLAIN -
envfile app.env/OTHER +/=
file secrets/file .
variable .env/MOUNTED _
data login/DATA @
string login/STRING ~
END
printf '%s\n' "PLAIN=${values[dotenv]}" "MOUNTED=${values[variable]}" >.env
echo "OTHER=${values[envfile]}" >app.env
echo "${values[file]}" >file.txt
start='[sh, -c, "cat /run/secrets/*; env; parrot; env; cat /run/secrets/*; exit 1"]'
cat >compose.yml <<END
services: {web: {image: app, command: $start, ports: ["8080:80"], env_file: app.env, environment: [PLAIN], secrets: [file, variable]}}
secrets: {file: {file: file.txt}, variable: {environment: MOUNTED}}
END
cat >kubernetes.yml <<END
{apiVersion: v1, kind: Secret, metadata: {name: login}, data: {DATA: $(printf %s "${values[data]}" | base64)}, stringData: {STRING: "${values[string]}"}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web, labels: {app: web}}, spec: {volumes: [{name: s, secret: {secretName: login}}], containers: [
  {name: web, image: app, command: $start, envFrom: [secretRef: {name: login}], volumeMounts: [{name: s, mountPath: /run/secrets}]}]}}
END

# kept NAME COMMAND...
kept() { "${@:2}" >"out/$1.txt" 2>&1; }
while read -r key sources; do
    rm -rf out && mkdir out
    requests='' commands=()
    for source in $sources; do
        value=${values[$source]} reference=${references[$source]}
        encoded=$(jq -rn --arg value "$value" '$value | @uri')
        commands+=(--curl "curl 'localhost/v/$encoded/x?k=$encoded' -H 'Some: pre $value'")
        requests+="{method: POST, path: '/$reference?k=$reference', headers: {Some: '$reference', Authorization: 'Bearer {token}'},
            body: 'k=$reference', contains: absent},"
    done
    expect 0 -- kept import squall import "$key.yml" --image-path images --allow-processes "${commands[@]}"
    expect 0 'path: .*/v/<secret:.*k=<secret:' 'Some: .*<secret:' -- cat out/import.txt

    cat >s.yaml <<END
squall: 2
name: s
time: {warmup: 0s, limit: 3s}
system: {$key: {files: $key.yml, imagePath: images}, groups: {web: {options: {protocol: http, port: 80, forbiddenLog: {leak: 'POST /Z'}}}}}
load:
  api:
    rate: 20/s
    login: [{method: POST, path: /login, body: user=ann, capture: {token: "json:token"}}]
    requests: [${requests%,}]
checks: [always: {name: shows, selector: {group: web}, command: 'cat /run/secrets/*; exit 1'}]
seeds: 1..2
END
    formats=()
    for format in text json junit markdown tap github; do formats+=(--format "$format=out/summary.$format"); done
    expect 1 -- kept run run --details "${formats[@]}"
    expect 0 -- kept report squall report out/s
    expect 1 -- kept gate squall gate out/s --details
    for from in out/s 's.yaml --seed 1'; do
        # shellcheck disable=SC2086 # the words of a command
        for option in --program-log --trace=text; do
            expect 1 -- kept "replay-${from:0:1}$option" squall replay $from --allow-processes $option --format json=out/replay.json
        done
    done
    expect 0 'Bearer \*\*\*' 'session=\*\*\*' 'k=\*\*\*' -- cat out/replay-o--program-log.txt
    for format in mermaid svg perfetto shiviz; do
        expect 0 -- kept "trace-$format" squall trace out/s --allow-processes --to "$format"
    done
    expect 1 -- grep -raoE '.{0,60}(Zq[0-9]{4}|Zq9).{0,20}' out
done <<'END'
compose dotenv envfile file variable
kubernetes data string
END

# A password or token is known by its place, whatever its source. One that the scenario uses openly stays.
rm -rf out && mkdir out
cat >placed.yml <<'END'
services:
  web:
    image: app
    command: [sh, -c, 'env; echo "$$0 $$*"; echo FATAL: wrong password Zq7x-L in app; exit 1', --password, Zq1111a, '${API_TOKEN}']
    environment: {PAY_KEY: Zq2222-long, DB_URL: 'postgres://app:Zq3333b@db/app', DB_PASSWORD: Zq7x-L, OPEN_PASSWORD: app, USE_KEY: 'true',
                  OTHER_SECRET: wrong, PIN_KEY: '4242'}
END
cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 1s}
system: {compose: {files: placed.yml, imagePath: images, variables: {API_TOKEN: Zq4444-file}}, groups: {web: {options: {protocol: http, port: 80}}}}
load: {api: {rate: 1/s, requests: [{path: /, headers: {Authorization: Bearer Zq5555-header}}]}}
seeds: 1
END
override=--set=system.compose.variables.API_TOKEN=Zq6666-override
expect 1 -- kept run run --details "${formats[@]}" "$override"
expect 0 'API_TOKEN="\$API_TOKEN"' -- cat out/summary.text
expect 0 -- kept report squall report out/s
expect 1 -- kept gate squall gate out/s --details
expect 2 -- squall replay out/s --allow-processes
expect 1 -- kept replay env API_TOKEN=Zq6666-override squall replay out/s --allow-processes --program-log
expect 0 'OPEN_PASSWORD=app' 'USE_KEY=true' 'PIN_KEY=4242' 'DB_PASSWORD=\*\*\*' 'OTHER_SECRET=\*\*\*' -- cat out/replay.txt
expect 0 -- kept jobs squall plan s.yaml --allow-processes --export github "$override"
expect 1 -- grep -raoE '.{0,60}(Zq[0-9]|N-L).{0,20}' out
expect 0 -- env API_TOKEN=Zq6666-override squall replay out/s --allow-processes --pack s.squall
expect 0 '^600$' -- stat -c %a s.squall
# A signature is matched before its words are masked.
expect_outcome 3 'none(claims("check") | select(.status == 1))' -- run --set 'knownDefects=[{signature: "process.runs * wrong password *", reason: test}]'

# An error quotes no line of a Secret or an env file.
for line in '@Zq1234' '"Zq1234' '[Zq1234' '*Zq1234' 'Zq1234: x'; do
    printf 'apiVersion: v1\nstringData:\n  password: %s\nkind: Secret\nmetadata: {name: db}\n' "$line" >typo.yml
    expect 2 typo.yml '!Zq' -- squall import kubernetes typo.yml
done
for line in 'A=${Zq1234' 'A="Zq1234' 'A=${B!Zq1234}' 'Zq1234!'; do
    echo "$line" >app.env
    expect 2 app.env '!Zq' -- squall import compose.yml
done

finish
