#!/bin/sh
CONF=/etc/keepalived/keepalived.conf
case "$ROLE" in
  master|primary) PRIORITY=150 ;;
  *) PRIORITY=90 ;;
esac
cat /etc/keepalived/keepalived.conf.template | sed -e "s|{{ PRIORITY }}|$PRIORITY|g" > $CONF
sed -i 's/\(advert_int\) .*$/\1 '"${INTERVAL:-1}"'/' "$CONF"
if [ "$ROLE" = master ]; then
  sed -i 's/state BACKUP/state MASTER/' $CONF
fi
exec keepalived -n
