cp /vagrant/rabbitmq.conf /etc/rabbitmq/rabbitmq.conf
