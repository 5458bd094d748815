# Shared by the scripts of this folder, which source it from the root of the checkout.
# shellcheck shell=bash

export CARGO_TERM_COLOR=never
mkdir -p "${CARGO_TARGET_DIR:=target}"
CARGO_TARGET_DIR=$(realpath "$CARGO_TARGET_DIR")
export CARGO_TARGET_DIR
# The Python module takes its symbols from the interpreter, as in a wheel.
export PYO3_BUILD_EXTENSION_MODULE=1
times=()
# That of RHEL 9.
OLDEST_GLIBC=2.34

fail() {
  echo "error: $*" >&2
  exit 1
}

package_version() { cargo pkgid --package quorate | sed 's/.*[#@]//'; }

# check_glibc FILE: a program or library must run with the oldest supported C library.
check_glibc() {
  local newest
  newest=$({ echo "$OLDEST_GLIBC"; objdump -T "$1" | grep -oP 'GLIBC_\K[0-9.]+'; } | sort -V | tail -n 1)
  [ "$newest" = "$OLDEST_GLIBC" ] ||
    fail "$1 needs glibc $newest, not $OLDEST_GLIBC; build it on Debian 12, or avoid: $(objdump -T "$1" | grep -F "GLIBC_$newest")"
}

# check_licences FOLDER: an unpacked package must have both texts.
check_licences() {
  local licence
  for licence in LICENSE-APACHE LICENSE-MIT; do
    cmp -s $licence "$1/$licence" || fail "$1 lacks $licence"
  done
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
