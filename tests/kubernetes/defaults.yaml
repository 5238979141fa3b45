# Objects that leave out what has a default, and that spell values in YAML 1.1's other ways.
apiVersion: apps/v1
kind: Deployment
metadata: {name: least}
spec:
  selector: {matchLabels: {app: least}}
  template:
    metadata: {labels: {app: least}}
    spec:
      containers:
        - name: app
          image: box
          ports: [{containerPort: 80}]
          readinessProbe: {httpGet: {port: 80}}
          livenessProbe: {tcpSocket: {port: http}, periodSeconds: 0, failureThreshold: 0}
          startupProbe: {exec: {command: ['true']}, timeoutSeconds: 0x10}
          lifecycle: {preStop: {httpGet: {port: 80, path: ''}}}
          env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}, {name: EMPTY, value: }]
          resources: {limits: {cpu: 0.25, memory: 1e9}, requests: {cpu: 1e-1, memory: 0.5Gi}}
      volumes:
        - {name: a, configMap: {name: settings}}
        - {name: b, secret: {secretName: words, defaultMode: 0440, items: [{key: a, path: a, mode: 0o400}]}}
        - {name: c, downwardAPI: {items: [{path: a, fieldRef: {fieldPath: metadata.labels}}]}}
        - {name: d, projected: {sources: [{configMap: {name: settings, optional: yes}}]}}
        - {name: e, emptyDir: {medium: '', sizeLimit: 1_000}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: partial, labels: {first: a, first: b}}
spec:
  replicas: 0
  strategy: {rollingUpdate: {maxUnavailable: 0}}
  selector: {matchExpressions: [{key: app, operator: Exists}]}
  template: &template
    metadata: {labels: {app: some, date: 2001-01-01, version: 1.2.3}}
    spec: &pod
      serviceAccount: old
      terminationGracePeriodSeconds: 0
      automountServiceAccountToken: off
      securityContext: {runAsUser: 1.00001e+06, fsGroup: 010}
      containers: [{name: app, image: box, args: [], workingDir: null}]
---
apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: recreated}
    spec:
      strategy: {type: Recreate}
      selector: &selector {matchLabels: {app: some}}
      template: &template
        metadata: {labels: {app: some}}
        spec: &pod {containers: [{name: app, image: box}]}
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: least}
    spec:
      selector: *selector
      template: *template
      volumeClaimTemplates:
        - {metadata: {name: data}, spec: &claim {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
  - {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: typed}, spec: {selector: *selector, template: *template, updateStrategy: {type: RollingUpdate}}}
  - {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: rolling}, spec: {selector: *selector, template: *template, updateStrategy: {rollingUpdate: {}}}}
  - {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: manual}, spec: {selector: *selector, template: *template, updateStrategy: {type: OnDelete}}}
  - {apiVersion: batch/v1, kind: Job, metadata: {name: least}, spec: {template: &job {spec: {<<: *pod, restartPolicy: Never}}}}
  - {apiVersion: batch/v1, kind: Job, metadata: {name: counted}, spec: {template: *job, completions: 3, backoffLimit: 0}}
  - {apiVersion: batch/v1, kind: Job, metadata: {name: queue}, spec: {template: *job, parallelism: 2}}
  - {apiVersion: v1, kind: Pod, metadata: {name: least}, spec: *pod}
  - {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: least}, spec: *claim}
  - {apiVersion: v1, kind: Service, metadata: {name: least}, spec: {ports: [{port: 80}]}}
  - {apiVersion: v1, kind: Service, metadata: {name: sticky}, spec: {sessionAffinity: ClientIP, ports: [{name: a, port: 80, targetPort: 0}, {name: b, port: 81, targetPort: http}]}}
  - {apiVersion: v1, kind: Service, metadata: {name: headless}, spec: {clusterIP: None, publishNotReadyAddresses: True}}
  - {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: least}, spec: {minAvailable: 50%, selector: *selector}}
  - {apiVersion: v1, kind: Secret, metadata: {name: words}, data: {a: YQ==, b: YQ==}, stringData: {b: plain}}
  - {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {a: "1", empty: ''}, binaryData: {b: AAE=}}
