#!/bin/sh
case $1 in
  master) RANK=150 ;;
  *) RANK=90 ;;
esac
if [ "$(hostname)" != client ]; then
  cat > /etc/keepalived/keepalived.conf <<EOF
vrrp_instance web {
  state BACKUP
  interface eth1
  virtual_router_id 7
  priority $RANK
  virtual_ipaddress {
    $VIP
  }
}
EOF
fi
