apiVersion: v1
items:
- {kind: Node, metadata: {name: head, labels: {node-role.kubernetes.io/control-plane: "", topology.kubernetes.io/zone: a}}, spec: {taints: [{key: control, effect: NoSchedule}]}}
- {kind: Node, metadata: {name: east, labels: {topology.kubernetes.io/zone: a, disk: ssd}}}
- {kind: Node, metadata: {name: west, labels: {topology.kubernetes.io/zone: b, disk: ssd}}}
- {kind: Node, metadata: {name: ip-192-0-2-7.example.org, labels: {topology.kubernetes.io/zone: c}}}
- {kind: Pod, metadata: {name: zk-0, labels: {app: zk}, ownerReferences: [{kind: StatefulSet, name: zk}]}, spec: {nodeName: east}}
- {kind: Pod, metadata: {name: zk-1, labels: {app: zk}, ownerReferences: [{kind: StatefulSet, name: zk}]}, spec: {nodeName: east}}
- {kind: Pod, metadata: {name: zk-2, labels: {app: zk}, ownerReferences: [{kind: StatefulSet, name: zk}]}, spec: {nodeName: west}}
kind: List
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: zk}
spec: {replicas: 3, selector: {matchLabels: {app: zk}}, template: {metadata: {labels: {app: zk}}, spec: {containers: [{name: zk, image: zookeeper, args: [--servers=3, hunter2], envFrom: [{configMapRef: {name: zk}}]}]}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: zk}
data: {ZOO_TICK_TIME: "3000", WORD: hunter2}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: api}
spec:
  replicas: 5
  selector: {matchLabels: {app: api}}
  template:
    metadata: {labels: {app: api}}
    spec:
      nodeSelector: {disk: ssd}
      topologySpreadConstraints:
      - {maxSkew: 1, whenUnsatisfiable: DoNotSchedule, topologyKey: topology.kubernetes.io/zone, labelSelector: {matchLabels: {app: api}}}
      containers:
      - {name: api, image: example/mysql-shop, env: [{name: WORD, value: hunter2}]}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: api}
spec: {minReplicas: 2, maxReplicas: 5, scaleTargetRef: {kind: Deployment, name: api}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: api}
spec: {minAvailable: 60%, selector: {matchLabels: {app: api}}}
