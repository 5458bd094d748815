# Shared by run and long, which source it from the root of the checkout.
# shellcheck shell=bash

export CARGO_TERM_COLOR=never
mkdir -p "${CARGO_TARGET_DIR:=target}"
CARGO_TARGET_DIR=$(realpath "$CARGO_TARGET_DIR")
export CARGO_TARGET_DIR
times=()

fail() {
  echo "error: $*" >&2
  exit 1
}

# check_names PREFIX NAME...: each NAME must have a function PREFIX_NAME.
check_names() {
  local name
  for name in "${@:2}"; do
    declare -F "$1_$name" >/dev/null ||
      fail "unknown $1 '$name'; choose from: $(compgen -A function "$1_" | sed "s/^$1_//" | xargs)"
  done
}

# run_all PREFIX NAME...: runs each function PREFIX_NAME, prints their times, and fails if any did.
run_all() {
  local name start status result failures=0
  for name in "${@:2}"; do
    printf '\n== %s\n' "$name"
    start=$SECONDS result=passed
    # Not `(...) || status=$?`, which would switch off `set -e` inside the function.
    set +e
    (set -e; "$1_$name")
    status=$?
    set -e
    [ $status = 0 ] || result=FAILED failures=$((failures + 1))
    times+=("$(printf '%-12s %5d s  %s' "$name" $((SECONDS - start)) $result)")
    echo "== ${times[-1]}"
  done
  printf '%s\n' "" "${times[@]}"
  printf '%-12s %5d s\n' total $SECONDS
  [ $failures = 0 ]
}
