squall: 2
name: downtime-by-replica-count-small
formerName: four-stories-small
summary: Downtime per year under four assumptions, for 1 to 7 replicas
description: >
  A shorter downtime-by-replica-count, with 4 cluster sizes and fewer episodes. One machine is down
  for 87.66 h per year. With 7 machines, downtime per year is 315.6 ns if any copy suffices and
  10.78 s if a majority is needed. It is 11 to 18 min for SQLite on libraft, and about 40 min if 1%
  of failures have a common cause.
extends: downtime-by-replica-count.yaml
labels: {class: availability, tier: pr}
availability:
  episodes: {count: 24}
sweep:
  system.nodes: [1, 3, 5, 7]
  thresholds:
    - "downtime{service:any-copy,machines:1}": ["value == 87.66h"]
      "downtime{service:any-copy,machines:3}": ["value == 31.56s"]
      "downtime{service:any-copy,machines:7}": ["value == 315.6ns"]
    - "downtime{service:majority,machines:3}": ["value == 2.612h"]
      "downtime{service:majority,machines:5}": ["value == 5.181min"]
      "downtime{service:majority,machines:7}": ["value == 10.78s"]
    - "downtime{service:real-code,machines:1}": ["value > 87h", "value < 88.4h"]
      "downtime{service:real-code,machines:3}": ["value > 2.7h", "value < 3.1h"]
      "downtime{service:real-code,machines:7}": ["value > 11min", "value < 18min"]
      "unavailability{service:real-code,against:exact}": ["value > 0.8", "value < 1.25"]
    - "unavailability{service:common-cause,machines:3}": ["value == 3.7740e-4"]
      "unavailability{service:common-cause,machines:5}": ["value == 8.9426e-5"]
      "downtime{service:common-cause,machines:7}": ["value > 40min", "value < 50min"]
seeds: 1..1
