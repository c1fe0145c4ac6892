# Tries the Action of docs/test/ci.md on the example operator. Start it by hand.
name: explore

on:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  search:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        shard: [1/2, 2/2]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
      - run: dotnet build Operator -o bin
        working-directory: deploy/examples/operator
      # Lets each run have its own network and volumes.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      # Without --fixed, the search finds the example's bugs, and the job fails.
      - uses: ./.github/actions/explore
        with:
          working-directory: deploy/examples/operator
          args: -f config -f install.yaml --scenario scenario --patience 2s -- bin/Operator --fixed
          shard: ${{ matrix.shard }}
