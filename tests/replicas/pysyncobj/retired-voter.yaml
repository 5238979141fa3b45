# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: healthy.yaml
name: pysyncobj-retired-voter
summary: The peer list still names a retired fourth voter, so 2 of the 3 nodes cannot elect a leader
labels: {form: broken}
system:
  groups:
    db: {options: {environment: {RETIRED: n4}}}
