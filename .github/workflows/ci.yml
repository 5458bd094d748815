name: CI

on:
  push:
    branches: [main]
    tags: ["v0.1.*"]
  pull_request:
  schedule:
    - cron: "0 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    # The scripts install Debian's packages.
    container:
      image: rust:1.100-bookworm
      options: --init
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install Python and the linters
        run: |
          apt-get update && apt-get install -y python3-venv
          rustup component add clippy rustfmt
      - run: .ci/run
      - name: Collect the archive, the wheel and the lab
        if: github.ref_type == 'tag'
        run: |
          .ci/release "$GITHUB_REF_NAME"
          QUORATE=$PWD/target/dist/quorate python/check
      - uses: actions/upload-artifact@v4
        if: github.ref_type == 'tag'
        with:
          name: release
          path: target/archive/
          if-no-files-found: error

  groups:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        run: echo "names=$(.ci/long --list | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  long:
    needs: groups
    runs-on: ubuntu-latest
    container:
      image: rust:1.100-bookworm
      options: --init
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        group: ${{ fromJSON(needs.groups.outputs.names) }}
    steps:
      - uses: actions/checkout@v4
        with:
          # `cargo install --git` needs the whole history.
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: apt-get update && apt-get install -y python3-venv
      # The container's user does not own the checkout.
      - run: git config --global --add safe.directory '*'
      - run: .ci/long ${{ matrix.group }}

  release:
    if: github.ref_type == 'tag'
    needs: check
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - run: gh release create "$GITHUB_REF_NAME" ./* --repo "$GITHUB_REPOSITORY" --notes "See CHANGELOG.md."
        env:
          GH_TOKEN: ${{ github.token }}
