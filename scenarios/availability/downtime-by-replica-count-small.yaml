squall: 2
name: downtime-by-replica-count-small
formerName: four-stories-small
summary: Downtime per year under four assumptions, for 1 to 7 replicas
description: >
  How much do the assumptions change the downtime of 7 replicas? If any copy suffices, it is far
  below 1 ms per year. If a majority is needed, it is 11 s. The failovers of real libraft code make
  it 11 to 18 min, and failures with a common cause add even more. downtime-by-replica-count has
  more sizes.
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
