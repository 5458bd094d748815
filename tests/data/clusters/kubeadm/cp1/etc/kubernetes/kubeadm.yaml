apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
bootstrapTokens:
  - token: abcdef.hunter2hunter2ab
certificateKey: hunter2
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.33.1
controlPlaneEndpoint: api.example.org:6443
apiServer:
  extraArgs:
    - name: default-unreachable-toleration-seconds
      value: "60"
controllerManager:
  extraArgs:
    - name: node-monitor-grace-period
      value: 40s
    - name: node-monitor-period
      value: 2s
