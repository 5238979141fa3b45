# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: healthy.yaml
name: pysyncobj-four-voters
summary: Four voters survive the loss of a leader, and owe no service while two are down
labels: {form: healthy}
system:
  groups:
    db: {nodes: 4}
