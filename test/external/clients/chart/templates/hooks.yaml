apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-migrate
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: main
          image: busybox
          command: [sh, -c, 'if [ {{ .Values.migration }} = broken ]; then exit 7; fi']
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-check
  annotations:
    helm.sh/hook: test
spec:
  restartPolicy: Never
  containers:
    - name: main
      image: busybox
      envFrom:
        - configMapRef:
            name: {{ .Release.Name }}
      command: [sh, -c, '[ "$STATE" = open ] && echo the shop is open']
---
# The test of a chart from `helm create` has this form. Its program cannot be simulated.
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-connect
  annotations:
    helm.sh/hook: test
spec:
  restartPolicy: Never
  containers:
    - name: main
      image: busybox
      command: [wget, {{ .Release.Name }}]
