# Pushing a tag such as v0.2.0 builds all packages, and publishes them with their checksums. See deploy/packages/README.md.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  packages:
    runs-on: ubuntu-24.04
    # The native executable needs the glibc that it is linked with, or a newer one.
    container: debian:12
    timeout-minutes: 120
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git libicu72 xz-utils
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
      - run: deploy/packages/release "$GITHUB_REF_NAME"
      - uses: softprops/action-gh-release@v3
        with:
          files: artifacts/release/*
          fail_on_unmatched_files: true
