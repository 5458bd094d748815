server = true
bootstrap_expect = 3
retry_join = ["a", "b", "c"]
