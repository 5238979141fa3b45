#!/bin/bash
# Each command that takes a failure works on each form of scenario.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

"$root/scenarios/compose/make-image.sh" images box busybox
mkdir programs && cp /bin/sh programs/own-shell
words='-c, "sleep 1; exit 7"'
container="image: box, imagePath: [./images], command: [sh, $words], protocol: none"
echo "services: {app: {image: box, command: [sh, $words]}}" >services.yml
echo "{apiVersion: v1, kind: Pod, metadata: {name: app}, spec: {containers: [{name: app, image: box, command: [sh, $words]}]}}" >pod.yml

while read -r form system; do
    printf 'squall: 2\nname: %s\ntime: {warmup: 0s, limit: 3s}\nsystem: {%s}\nseeds: 1\n' "$form" "$system" >"$form.yaml"
    expect 1 -- squall run "$form.yaml" --allow-processes -j1
    expect 0 -- squall report "out/$form"
    expect 0 -- squall doctor "$form.yaml" --allow-processes
    expect 0 -- squall replay "$form.yaml" --allow-processes --pack "$form.squall"
    for source in "$form.yaml" "out/$form" "$form.squall"; do
        expect 1 'status 7' -- squall replay "$source" --allow-processes
        expect 0 -- squall shrink "$source" --allow-processes -j1 -o "$form-small.yaml"
        expect 1 'status 7' -- squall replay "$form-small.yaml" --allow-processes
    done
done <<END
host model: process, nodes: 1, options: {command: [own-shell, $words], programPath: [./programs], protocol: none}
container model: process, nodes: 1, options: {$container}
group groups: [{name: app, model: process, nodes: 1, options: {$container}}]
service compose: {files: services.yml, imagePath: images}
pod kubernetes: {files: pod.yml, imagePath: images}
END
finish
