- hosts: lb
  vars:
    vrrp: {step: 10, priority: "{{ base + vrrp.step * rank }}"}
  tasks:
    - name: Configure
      template: src=vip.j2 dest=/etc/keepalived/keepalived.conf
