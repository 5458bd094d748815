apiVersion: v1
kind: Service
metadata:
  name: {{ template "name" . }}
spec:
  clusterIP: None
  selector: {{ dict "app" (include "name" .) | toJson }}
  ports:
  {{- range $name, $port := .Values.ports }}
  - name: {{ $name }}
    port: {{ $port }}
  {{- end }}
