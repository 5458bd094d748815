services:
  ash:
    image: alpine
    cap_add: [NET_ADMIN]
    command: /start.sh
    environment: {ROLE: master, INTERVAL: 3}
    volumes: &files [./start.sh:/start.sh, ./keepalived.conf.template:/etc/keepalived/keepalived.conf.template]
  elm:
    image: alpine
    cap_add: [NET_ADMIN]
    command: /start.sh
    environment: {ROLE: backup, INTERVAL: 3}
    volumes: *files
