size: 1
image: {name: zookeeper}
domain: "{{ .Release.Namespace }}.svc"
password: not-for-output
nodeSelector: {kubernetes.io/hostname: laptop}
ports: {peer: 2888, client: 2181}
resources:
  requests: {memory: 1Gi}
