#!/bin/sh
for i in 1 2 3; do
  ssh n$i "consul agent -server -bootstrap-expect 3 -node=n$i -bind=10.0.0.$i -retry-join 10.0.0.1 -data-dir /tmp/c -encrypt hunter2"
done
consul agent -node=web -bind=10.0.0.9 -retry-join 10.0.0.1 -data-dir /opt/c
