#!/bin/bash
# The requests that `squall import` finds or derives, so that the test reaches an application's data.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || { skip "$topic" 'the build omits the model process' && finish; }
compile -o application "$root/tests/import/application.c"
"$root/scenarios/compose/make-image.sh" images app ./application busybox
mkdir www

as_json() { python3 -c 'import json, yaml; print(json.dumps(yaml.safe_load(open("test.yaml"))))'; }
survey() { squall import "$@" --image-path images --allow-processes >test.yaml && as_json; }
# imported VARIABLES OPTION...
imported()
{
    echo "services: {db: {image: app, command: [application, store], volumes: [/data]}, web: {image: app, command: [application],
        ports: ['8080:80'], working_dir: /www, volumes: ['./www:/www:ro'], environment: {DB_HOST: db, $1}}}" >compose.yaml
    survey compose.yaml "${@:2}"
}
# one CASE OPTION...
one()
{
    squall run test.yaml --allow-processes -j1 --recheck 0% -s 1 --set outages.minDuration=5s --set outages.maxDuration=5s \
        --set outages.within=20s --set "outages.case=$1" "${@:2}"
}
writes='.load["web-writes"]'
kept='claim("no-lost-acked-write").result == "PASS"'
lost='claim("no-lost-acked-write").result == "FAIL"'
wipes=--set=system.groups.web.options.environment.WIPES=1

# ------------------------------------------------------------------------------------------------- pages
expect 0 'warning: .* db' -- imported ''
expect_json 0 '.load.web | .reaches == ["db"] and (.requests | map(.success)) == [["2xx", 404]]' -- imported ''
expect 0 '--curl' -- tail -1 test.yaml
expect 3 -- one kill-db
echo ok >www/healthz
expect_json 0 '.load.web.requests | map(.path) == ["/healthz"]' -- imported ''
echo '<a href="http://other.example/v/notes?a"></a><a href="/v/notes?delete"></a><a href="v/notes"></a>' >www/index.html
expect_json 0 '.load.web.requests | map(.path) == ["/", "/v/notes"]' -- imported ''
expect_outcome 0 '.outages[0].role == "single-point-of-failure"' -- one kill-db
echo '<script src="/main.js"></script>' >www/index.html
# shellcheck disable=SC2016 # it is JavaScript
echo 'fetch(`${base}/v/notes`)' >www/main.js
expect_json 0 '.load.web.requests | map(.path) == ["/", "/v/notes"]' -- imported ''
rm www/*

# ------------------------------------------------------------------------------------------------- OpenAPI
cat >www/openapi.yaml <<'END'
openapi: 3.1.0
servers: [{url: "https://api.example/v"}]
paths:
  /login: {post: {requestBody: {$ref: "#/components/requestBodies/User"}}}
  /register: {post: {requestBody: {$ref: "#/components/requestBodies/User"}}}
  /broken: {post: {requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Loop"}}}}}}
  /notes: {get: {}, post: {requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Note"}}}}}}
  /notes/{noteId}: {get: {}}
components:
  requestBodies:
    User: {content: {application/json: {schema: {properties: {email: {type: string}, password: {type: string}}}}}}
  schemas:
    Loop: {required: [a], properties: {a: {$ref: "#/components/schemas/Loop"}}, allOf: [$ref: "#/components/schemas/Loop"]}
    Note: {required: [id, state, title], properties: {id: {readOnly: true}, state: {enum: [open, done]}, title: {type: string}, due: {}}}
END
expect_json 0 "$writes"'.login | map(.path) == ["/v/register", "/v/login"]' '.outages.recreate == ["stores", "db"]' \
    "$writes"'.requests | .[0].capture.id == "json:note.id" and .[1].path == "/v/notes/{id}"' \
    "$writes"'.requests[0].body | fromjson | keys == ["state", "title"]' -- imported 'LOGIN: 1'
expect_outcome 0 "$kept" -- one kill-web
expect_outcome 1 "$lost" -- one kill-web $wipes
expect_json 0 "$writes"'.requests | all(.headers.Authorization == "Token {token}")' -- imported 'LOGIN: 1, TOKEN: Token fresh'
echo '  securitySchemes: {key: {type: apiKey, in: header, name: X-Pass}}' >>www/openapi.yaml
expect_json 0 "$writes"'.requests | all(.headers["X-Pass"] == "{token}")' -- imported 'LOGIN: 1, TOKEN: "X-Pass: fresh"'
expect 0 'POST /v/notes .* 401' -- imported 'LOGIN: 1, TOKEN: other'
mv www/openapi.yaml www/rare
expect_json 0 "$writes"'.requests[1].pages == {first: 1, step: 1}' -- imported 'NO_IDS: 1, LIMIT: 10, PAGES: 1' --openapi www/rare
expect_outcome 0 "$kept" -- one kill-web
# A list that is cut off would look like lost data.
expect_json 0 '.checks == null' '.load.web.requests | map(.path) == ["/v/notes"]' -- imported 'NO_IDS: 1, LIMIT: 200' --openapi /rare
expect 0 @no-effect -- imported '' --openapi /absent
expect 2 @wrong-file-kind -- imported '' --openapi compose.yaml
echo '{"openapi": "3.1.0", "paths": {' >www/openapi.json
expect 0 @not-imported "/openapi.json .*'web'" -- imported ''
rm www/openapi.json

# ------------------------------------------------------------------------------------------------- curl
site='curl http://localhost:8080/v'
write="$site/notes --json '{\"state\": \"open\", \"thought\": \"hi\"}'"
stale="-H 'Authorization: Bearer ZqM-old' -b session=ZqM-old"
expect_json 0 "$writes"'.requests | map(.operation) == ["insert", "find"]' 'tostring | test("ZqM") | not' -- imported '' --curl "$write $stale"
expect 0 '!ZqM' '!web-writes' '^--curl:1:.* 401' -- imported 'LOGIN: 1, CLOSED: 1' --curl "$write $stale"
printf '%s\n' "$site/login --json '{\"password\": \"x\"}'" "$write $stale" "$site/notes/17 $stale" >commands
expect 0 @not-imported '!@missing-load' '!ZqM' '!web-reads' '/v/register' 'Bearer .token.' 'web-writes' -- imported 'LOGIN: 1' --curl - <commands
echo "$site/notes" >'curl commands'
expect 0 'web-reads' '!@missing-load' -- imported '' --curl 'curl commands'
echo '<input type="hidden" name="csrf" value="a+b">' >www/form
expect_json 0 "$writes"'.login | map(.path) == ["/v/register", "/v/login", "/form"]' -- imported 'LOGIN: 1' \
    --curl "$site/register -d password=x" --curl "$site/notes -e http://localhost:8080/form -d 'csrf=old&text=hi' $stale"
expect_outcome 0 "$kept" -- one kill-web
expect_outcome 1 "$lost" -- one kill-web $wipes
expect_json 0 "$writes"'.login | map(.method) == ["GET"]' -- imported 'LOGIN: 1' --curl "$site/login?password=admin" --curl "$write $stale"
# Without a pasted login, an account comes from forms or from usual paths.
echo '<form action=/search><input name=q></form><FORM action="v/register"><input type=email name=m><input type=password name=pass>
    <select name=role><option value="">-<option value=b>B</select><input type=hidden name=csrf value=c></form>' >www/signup
echo '<form action="/v/login"><input type=email name=m><input type=password name=pass></form>' >www/login
expect_json 0 "$writes"'.login | map(.path) == ["/signup", "/v/register", "/v/login"] and (.[1].body | test("^m=.*%40.*&role=b&csrf=.csrf1.$"))' \
    -- imported 'LOGIN: 1' --curl "$write $stale"
rm www/signup www/login
expect_json 0 "$writes"'.login | map(.body | fromjson | has("name")) == [true, false]' -- imported 'LOGIN: 1, STRICT: 1' --curl "$write $stale"
expect_outcome 0 "$kept" -- one kill-db
expect_json 0 "$writes"'.login | map(.path) == ["/initdb"]' '.load["web-reads"] == null' \
    -- imported 'EMPTY: 1' --curl 'curl localhost:8080/initdb' --curl "$write"
expect_outcome 0 "$kept" -- one kill-db
# An installer is not the application. Its form becomes a set-up step, after which the server is away.
expect 0 'warning: .*/install' '!warning: .* db' -- imported 'WIZARD: 1'
expect_outcome 3 '.claims[.answer.claim].topic == "untested-load"' '.answer.text | test("/install.*--curl")' -- one kill-db
install='curl localhost:8080/install -d password=x'
expect_json 0 "$writes"'.login | map(.path) == ["/install", "/v/login?password=admin"]' '.load.web == null' \
    -- imported 'WIZARD: 1, LOGIN: 1' --curl "$install" --curl "$site/login?password=admin" --curl "$write"
expect_outcome 0 "$kept" -- one kill-db
echo hello >www/index.html
expect_json 0 '[.load[] | .login[].path, .requests[].path] == ["/install", "/"]' -- imported 'WIZARD: 1' --curl "$install"
rm www/index.html
# A job's state does not repeat its input. Only the restart before the final reads wipes the jobs.
for unknown in 404 waiting; do
    expect_json 0 "$writes.requests[1] | (.unknownId | tostring) == \"$unknown\" and .afterRestartOf == [\"web\"]" \
        -- imported "$([ $unknown = 404 ] || echo PENDING: $unknown)" --curl "$site/jobs --json '{\"type\": 1}'"
    expect_outcome 0 "$kept" -- one kill-db
    expect_outcome 1 "$lost" -- one kill-db $wipes
done
# Only the status 202 shows that this is a job, and the pasted id is gone.
expect_json 0 "$writes.requests[1].unknownId == 404" -- imported '' --curl "$site/exports --json '{\"name\": \"March\"}'" --curl "$site/exports/9999"
# A short link is written by a GET, named in HTML and read as a redirect.
expect_json 0 "$writes"'.requests[1].path == "/s/{id}"' -- imported '' --curl "$site/shorten?url=http://a.example" --curl 'curl localhost:8080/s/k7'
expect_outcome 0 "$kept" -- one kill-web
expect_outcome 1 "$lost" -- one kill-web $wipes
echo KEY=ZqM-fixed >.env
expect 0 '!ZqM' '!@not-imported' '<secret:.env/KEY>' -- imported 'LOGIN: 1' --curl "$write -H 'X-Api-Key: ZqM-fixed'"
expect_outcome 0 "$kept" -- one kill-web --out keyed
expect 1 -- grep -r ZqM keyed
rm .env
expect 2 @conflicting-options -- squall import compose.yaml --curl "$write"

# ------------------------------------------------------------------------------------------------- Ingress
# workload NAME CONTAINER [ANNOTATIONS]
workload()
{
    echo "---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1, annotations: {${3:-}}}, spec: {selector: {matchLabels: {app: $1}},
  template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: main, image: app, $2}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: $1}, spec: {selector: {app: $1}, ports: [{name: a, port: 80}]}}"
}
echo '{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: in}, spec: {rules: [{host: notes.example, http: {paths:
    [{path: /v/notes, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}}' >web.yaml
workload web 'command: [application], readinessProbe: {tcpSocket: {port: 80}},
    env: [{name: DB_HOST, value: orders.example.com}, {name: WIPES, value: "1"}]' >>web.yaml
expect_json 0 '.accept == null' '.load.web.requests | any(.path == "/v/notes")' -- survey web.yaml
expect 0 '^#.*squall/stands-for: orders.example.com' -- cat test.yaml
expect 3 -- one kill-web
expect 1 -- one kill-web --set 'accept=[refused-lookup]'
workload db 'command: [application, store]' 'squall/stands-for: orders.example.com' >db.yaml
expect_json 0 '.load.web.requests | map([.path, .headers.Host]) == [["/v/notes", "notes.example"]]' -- survey web.yaml db.yaml
expect_outcome 0 '.outages[0].role == "single-point-of-failure"' -- one partition-db

# ------------------------------------------------------------------------------------------------- a worker that gives up
echo "services: {queue: {image: app, command: [sh, -c, 'sleep 5; exec application store']},
    worker: {image: app, depends_on: [queue], command: [sh, -c, 'nc queue 3306; true']},
    job: {image: app, depends_on: [queue], command: [sh, -c, 'until echo get | nc queue 3306; do sleep 1; done']}}" >compose.yaml
expect_json 0 '.system.groups | map_values(.options.oneShot) == {worker: false, job: "setup"}' -- survey compose.yaml

# ------------------------------------------------------------------------------------------------- races at the start
# racing REACTION [LAST]: web runs that command if its store is not up yet.
racing()
{
    echo "services: {db: {image: app, command: [sh, -c, 'sleep 2; exec application store'], volumes: [/data]},
        web: {image: app, command: [sh, -c, 'echo get | nc db 3306 || $1; ${2:-exec application}'], depends_on: [db],
        ports: ['8080:80'], environment: {DB_HOST: db}}}" >compose.yaml
    survey compose.yaml --curl "$write"
}
for reaction in 'exit 1' 'sleep 9999'; do
    expect_json 0 '.outages.startRaces == {web: ["db"]}' -- racing "$reaction"
    expect_outcome 0 "$kept" '.outages[0].role == "single-point-of-failure"' -- one kill-db
    expect_outcome 1 'claim("process.runs").result == "FAIL"' -- one fresh-power-loss
done
expect 0 -- one fresh-power-loss --set 'outages.startRaces.web=[]'
expect 2 @inconsistent-values -- one fresh-power-loss --set outages.startRaces.db=web
# It listens, but has given up on its store.
expect_json 0 '.outages.startRaces == {web: ["db"]}' "$writes != null" -- racing 'DB_HOST=127.0.0.1'
expect 3 -- one fresh-power-loss
# The order does not matter to these.
expect_json 0 '.outages.startRaces == null' "$writes != null" -- racing true
expect_json 0 '.outages.startRaces == null' '.system.groups.web.options.after == null' -- racing true 'exit 1'
# Requests fail until a job has run, whose lines the scenario suggests.
expect_json 0 "$writes == null" -- racing 'sleep 9' 'echo get count=1 | nc db 3306 | grep schema || DB_HOST=127.0.0.1; exec application'
grep -A1 'migrate: ' test.yaml | sed 's/^# *//; s/COMMAND/[sh, -c, "echo add:schema | nc db 3306"]/' | tr -d '\n' >job.yaml
expect_json 0 "$writes != null" '.system.groups.migrate.options.oneShot == "setup"' -- survey compose.yaml job.yaml --curl "$write"
# The first boot of the store is slow, and nothing says when it is over.
expect 0 -- imported '' --curl "$write"
expect_outcome 0 "$kept" -- one fresh-power-loss \
    --set 'system.groups.db.options.command=[sh, -c, "test -e /data/notes || sleep 18; exec application store"]'

# ------------------------------------------------------------------------------------------------- a root that redirects
expect_json 0 '.load.web.requests | map(.path) == ["/v/notes"]' -- imported 'MOVED: ./../v/notes'
expect_json 0 '.load.web.requests | map(.success) == [["2xx", 302]]' -- imported 'MOVED: "https://login.example/", LOGIN: 1' \
    --curl "$write -H 'X-Api-Key: ZqM-fixed'"

# ------------------------------------------------------------------------------------------------- a host from an env file
echo "services: {web: {image: app, ports: [80], command: [sh, -c, 'nc outside.example 25; exec application']}}" >compose.yaml
echo SMTP_HOST=outside.example >.env
expect_json 0 '.accept == ["refused-lookup: ***"]' -- survey compose.yaml
expect 0 -- one kill-web
echo DB_HOST=orders.example >>.env
expect_json 0 '.accept == null' -- survey compose.yaml
rm .env

# ------------------------------------------------------------------------------------------------- Redis
# Only the running server knows its settings.
"$root/scenarios/compose/make-image.sh" images redis redis-server busybox
configured()
{
    echo "services: {r: {image: redis, command: [sh, -c, 'echo $1 >/r.conf; exec redis-server /r.conf --protected-mode no']}}" >compose.yaml
    survey compose.yaml
}
expect_json 0 '.checks != null' -- configured 'save 60 1'
expect_json 0 '.checks == null' -- configured 'hz 1'

finish
