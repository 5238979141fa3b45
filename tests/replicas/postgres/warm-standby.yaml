squall: 2
extends: base.yml
name: postgres-warm-standby
summary: The standby has all data, but accepts no queries because hot_standby is off
labels: {form: healthy}
system:
  options:
    arguments: {n2: [--hot_standby=off]}
