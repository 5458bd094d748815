{{/* A comment may contain }}. */}}
{{- define "name" -}}
{{ printf "%s-zk" .Release.Name | lower | replace "_" "-" | trunc 63 | trimSuffix "-" }}
{{- end }}
{{- define "servers" -}}
{{- $all := list }}
{{- range $i := until (int .size) }}
{{- $all = append $all (printf `server.%d=%s-%d.%s.%s:2888:3888;2181` (add1 $i) $.name $i $.name $.domain) }}
{{- end }}
{{- join " " $all }}
{{- end }}
