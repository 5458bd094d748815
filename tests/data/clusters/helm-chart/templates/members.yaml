{{- $name := include "name" . -}}
apiVersion: {{ .Capabilities.APIVersions.Has "apps/v1" | ternary "apps/v1" "apps/v1beta2" }}
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  serviceName: {{ $name }}
  replicas: {{ if .Values.standalone }}1{{ else if gt .Values.size 1.0 }}{{ .Values.size }}{{ else }}1{{ end }}
  selector:
    matchLabels:
      app: {{ $name }}
  template:
    metadata:
      labels:
        app: {{ $name }}
      annotations:
        checksum: {{ include (print $.Template.BasePath "/service.yaml") . | sha256sum }}
    spec:
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
      - name: main
        image: {{ index .Values "image" "name" }}:{{ (.Values.image).tag | default .Chart.AppVersion }}
        resources:
{{ toYaml .Values.resources | indent 10 }}
        env:
        - name: ZOO_SERVERS
          value: {{ include "servers" (dict "name" $name "size" .Values.size "domain" (tpl .Values.domain .)) | quote }}
        - name: PASSWORD
          value: {{ required "a password" .Values.password | squote }}
