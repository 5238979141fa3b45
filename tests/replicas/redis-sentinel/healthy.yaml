squall: 2
extends: base.yml
name: redis-sentinel-healthy
summary: The replica copies the data again after a crash
labels: {form: healthy}
