static_resources:
  clusters:
    - name: shop
      health_checks:
        - { interval: 7s, timeout: 1s, unhealthy_threshold: 2, healthy_threshold: 1, http_health_check: { path: / } }
      load_assignment:
        cluster_name: shop
        endpoints:
          - priority: 0
            lb_endpoints:
              - endpoint: { address: { socket_address: { address: app1, port_value: 80 } } }
          - priority: 1
            lb_endpoints:
              - endpoint: { address: { socket_address: { address: app2, port_value: 80 } } }
