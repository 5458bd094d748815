server {
  enabled = true
  bootstrap_expect = 3
  encrypt = "hunter2"
}
