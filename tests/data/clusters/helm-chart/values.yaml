size: 3
image: {name: zookeeper}
domain: "{{ .Release.Namespace }}.svc"
password: not-for-output
nodeSelector: null
ports: {peer: 2888, client: 2181}
resources:
  requests: {memory: 1Gi}
