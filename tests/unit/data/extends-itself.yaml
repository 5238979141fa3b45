extends: extends-itself.yaml
squall: 2
name: t
