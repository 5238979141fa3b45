#!/bin/bash
# Each condition of Envoy, Istio and gRPC against each way in which an attempt can end, through `squall import` and a real server.
# The expected rows follow retry_state_impl.cc and outlier_detection_impl.cc of Envoy.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || finish
cat >server.py <<'END'
"""The node web-2 ends each request as its path says."""
import socket
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        ending = self.path[1:] if socket.gethostname() == 'web-2' else '200'
        if ending == 'timeout':
            time.sleep(5)
        elif ending != 'reset':
            self.send_response(int(ending))
            self.end_headers()


ThreadingHTTPServer(('', 80), Handler).serve_forever()
END
endings=(409 429 500 502 503 504 reset timeout refused)
{
    cat <<'END'
squall: 2
extends: policy.yml
name: s
time: {warmup: 0s, limit: 4s}
system:
  groups:
    - {name: web, model: process, nodes: 2, options: &web {protocol: http, command: [/usr/bin/python3, -S, ./server.py], ready: {port: 80}}}
    - {name: other, model: process, nodes: 2, options: *web}
faults: [{name: down, kind: NodeChaos, action: kill, selector: {node: other-2}, at: 0s, duration: forever}]
seeds: 1
load:
END
    for ending in "${endings[@]}"; do
        target=web
        [ "$ending" != refused ] || target=other
        echo "  is-$ending: {target: $target, rate: 4/s, startTime: 100ms, duration: 3s, requests: [{path: /$ending}]}"
    done
} >s.yaml

declare -A errors=([reset]=temporarily-unavailable [timeout]=timeout [refused]=connection-refused)
survivors='[claims("threshold") | select(.status == 0) | .name | capture("status:(http-|connection-)?(?<end>[-a-z0-9]+)").end
    | sub("temporarily-unavailable"; "reset")] | sort | join(" ")'
# survive FAILURES ROUTE POLICY ENDINGS: exactly these endings fail at most that many requests.
survive()
{
    cat >istio.yml <<END
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: web}
spec: {hosts: [web], http: [{route: [{destination: {host: web}}], $2}]}
END
    cat >rule.yml <<END
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: web}
spec: {host: web, trafficPolicy: {loadBalancer: {simple: ROUND_ROBIN}, $3}}
END
    squall import istio.yml rule.yml --part >policy.yml 2>/dev/null
    policy_survives "$1" "$4"
}
policy_survives()
{
    local limits='' ending
    for ending in "${endings[@]}"; do
        limits+="\"failures{status:${errors[$ending]:-http-$ending}}\": [count <= $1], "
    done
    expect_outcome 99 "$survivors == \"$2\"" -- run --set "thresholds={$limits success: [rate > 1%]}"
}
retried()
{
    survive 0 "retries: {attempts: 1, perTryTimeout: 200ms, ${1:+retryOn: \"$1\"}}" '' "$2"
}
ejected()
{
    survive 2 'timeout: 200ms, retries: {attempts: 0}' "outlierDetection: {$1}" "$2"
}

retried 5xx '500 502 503 504 refused reset timeout'
retried gateway-error '502 503 504 refused reset timeout'
retried reset 'refused reset timeout'
retried connect-failure refused
retried reset-before-request refused
retried retriable-4xx 409
retried 429,502 '429 502'
retried refused-stream,unavailable,deadline-exceeded,resource-exhausted,internal,cancelled ''
retried '' refused
ejected 'consecutive5xxErrors: 2, maxEjectionPercent: 50' '500 502 503 504 refused reset timeout'
ejected 'consecutive5xxErrors: 0, consecutiveGatewayErrors: 2, maxEjectionPercent: 50' '502 503 504 refused reset timeout'
ejected 'consecutive5xxErrors: 2' ''

# gRPC has no timeout for an attempt, and maps the other endings as doc/http-grpc-status-mapping.md and doc/statuscodes.md say.
cat >grpc.json <<'END'
{"loadBalancingPolicy": "round_robin", "methodConfig": [{"name": [{}], "timeout": "0.5s", "retryPolicy": {"maxAttempts": 2,
  "initialBackoff": "0.01s", "maxBackoff": "0.01s", "backoffMultiplier": 1, "retryableStatusCodes": ["UNAVAILABLE"]}}]}
END
squall import grpc.json --part >policy.yml 2>/dev/null
policy_survives 0 '429 502 503 504 refused reset'

# A breaker stops all attempts once it opens, so the success rate shows which statuses have counted.
breaker='circuitBreaker: {enabled: true, slidingWindowSize: 4, minimumNumberOfCalls: 4, failureOnStatus: [409]}'
for case in 409:99 500:0; do
    expect "${case#*:}" -- run --set faults=null --set load=null --set 'accept=[untested-load]' \
        --set "load={users: {target: web, rate: 9/s, requests: [{path: /${case%:*}}]}}" \
        --set "client={callers: 1, route: round-robin, retry: {maxAttempts: 1}, $breaker}" --set 'thresholds={success: [rate > 45%]}'
done

finish
