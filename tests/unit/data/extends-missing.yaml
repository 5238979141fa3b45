extends: no-such-file.yaml
squall: 2
name: t
