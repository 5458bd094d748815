storage "consul" {
  token = "hunter2"
}
listener "tcp" {
  address = "0.0.0.0:8200"
}
