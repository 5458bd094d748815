NAMES=(mq1 mq2 mq3)
docker network create queues
for i in 0 1 2; do
  docker run -d --name ${NAMES[$i]} --hostname=${NAMES[$i]} --network queues -p 567$i:5672 -e TZ=UTC \
    -v $(pwd)/rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro rabbitmq:3.13
done
