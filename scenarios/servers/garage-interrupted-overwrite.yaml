squall: 2
extends: garage.yaml
name: garage-interrupted-overwrite
summary: Garage deletes an object when its overwrite is interrupted
description: >
  Does an object survive an overwrite whose client times out? Not if that happens during the last
  step. The new version has then replaced the old one, and the cleanup marks it as aborted, so no
  version is left. In the control, the objects are small enough to be written in one step.
labels: {class: durability, tier: server}
time: {limit: 4s}
faults:
  - {name: slow, kind: NetworkChaos, action: delay, mode: all, selector: {group: garage}, target: {group: garage},
     delay: {latency: 15ms, jitter: 10ms}, at: 2s, duration: 1500ms}
sweep:
  size=system.groups.app.options.environment.SIZE: ["4000", "100"]
expect: {violated: [no-lost-acked-write], cells: [size=4000]}
captions:
  size=4000: objects of several steps
  size=100: objects of one step
