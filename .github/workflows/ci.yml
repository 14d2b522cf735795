# Tests every change, and makes a release of each tag such as v1.2.3 that passes them (docs/development/releasing.md).
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

# A group keeps only its newest waiting run, so only the runs of one pull request share a group.
concurrency:
  group: ${{ github.workflow }}-${{ github.event_name == 'pull_request' && github.ref || github.run_id }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        tier: [quick, submission, release, tsan]
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    container:
      image: debian:bookworm
      options: --privileged --init
      # Not the runner's Engine, whose containers are outside of this one: the tests start their own. In the `env` of a job or a step,
      # the variable would also reach the runner's own `docker exec`, and no step could start (tests/tools/test_workflow.py).
      env:
        DOCKER_HOST: unix:///run/none.sock
    steps:
      # First, because without Git the next step does not create a repository.
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make zstd
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - uses: ./.github/actions/prepare
        with:
          cache: ${{ matrix.tier }}
      # These runners have cgroups v2, so the tier `release` lists tests/pods as not run; the job `kind` starts the chart's pods here.
      - name: Get Chaos Mesh's definitions for tests/kubernetes
        if: matrix.tier == 'submission' || matrix.tier == 'release'
        run: |
          git init -q "$RUNNER_TEMP/chaos-mesh" && cd "$RUNNER_TEMP/chaos-mesh"
          git fetch -q --depth 1 https://github.com/chaos-mesh/chaos-mesh 608b61e7c1b16c01a242e8ddc93c768ea77d783a
          git checkout -q FETCH_HEAD -- config/crd/bases
          echo "FAULTLINE_CHAOS_MESH_CRDS=$PWD/config/crd/bases" >>"$GITHUB_ENV"
      - name: Get the metrics page of a real server for tests/captures
        run: |
          git clone -q --bare --filter=blob:none https://github.com/jonstjohn/crdb-settings "$RUNNER_TEMP/pages"
          git -C "$RUNNER_TEMP/pages" show e89e6bf4:pkg/metrics/testdata/23_2_10_metrics.txt >"$RUNNER_TEMP/page"
          gzip "$RUNNER_TEMP/page"
          echo "FAULTLINE_REAL_PAGE=$RUNNER_TEMP/page.gz" >>"$GITHUB_ENV"
      - run: tools/install_deps demo build test && tools/test ${{ matrix.tier }}
        env:
          FAULTLINE_WERROR: "ON"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: failure()
        with:
          name: ${{ matrix.tier }}-logs
          path: build/test-logs

  # The same Docker tests on Engine 29 with Compose v5, and a first `docker compose up`, which builds the images from source.
  # Debian 12 has Engine 20.10 and docker-compose 1.29.
  current-docker:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      # Without the data of the runner's older Engine, so that this one uses containerd's image store, as a new installation does.
      - name: Install Engine 29 and Compose v5
        run: |
          sudo systemctl stop docker.socket docker
          sudo rm -rf /var/lib/docker
          sudo curl -fsSL --create-dirs -o /etc/apt/keyrings/docker.asc https://download.docker.com/linux/ubuntu/gpg
          echo "deb [signed-by=/etc/apt/keyrings/docker.asc] https://download.docker.com/linux/ubuntu noble stable" |
            sudo tee /etc/apt/sources.list.d/docker.list
          sudo apt-get update
          sudo apt-get install -y --allow-downgrades 'docker-ce=5:29.*' 'docker-ce-cli=5:29.*' 'docker-compose-plugin=5.*' containerd.io docker-buildx-plugin
          sudo systemctl restart docker
      - name: Check that the tests get those versions
        run: |
          tools/engine/in_debian docker version --format '{{.Server.Version}}' | grep '^29\.'
          tools/engine/in_debian docker compose version --short | grep -E '^v?5\.'
      - run: tools/engine/in_debian tools/test --only docker compose-from-source
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: failure()
        with:
          name: current-docker-logs
          path: build/test-logs

  # The README's second command on a system that is not Debian, as a user who is not root.
  container:
    strategy:
      fail-fast: false
      matrix:
        engine: [docker, podman]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # Like a newcomer, this job lacks the real server's metrics page, so one test is skipped.
      - run: env -u CI FAULTLINE_CONTAINER=${{ matrix.engine }} make test

  debian-13:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    container:
      image: debian:bookworm
      options: --privileged --init
      env:
        DOCKER_HOST: unix:///run/none.sock
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/toolchain
      - run: tools/engine/debian_13 demo
      - run: tools/test --only installations
      - run: make current-linux
        if: github.event_name != 'pull_request'

  # The official image: an old release, compose's default, the last one that we checked by reading, and the newest.
  # Images are withdrawn four years after their line began, which for v23.2 is February 2028.
  # The part `compose` includes the scenario lose-node-for-good on six nodes. The job takes hours, so
  # it does not run for pull requests.
  cockroachdb:
    if: github.event_name != 'pull_request'
    strategy:
      fail-fast: false
      matrix:
        version: [v23.2.15, v25.4.21, v26.2.1, v26.4.1]
        part: [answers, capture, compose, states, scenarios]
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container:
      image: debian:bookworm
      options: --privileged --init
      env:
        DOCKER_HOST: unix:///run/none.sock
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make zstd
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - uses: ./.github/actions/prepare
        with:
          cache: cockroachdb
      # It ends before the job's limit, so that it can still pack its logs.
      - run: timeout --signal=INT --kill-after=5m 220m tools/real_server cockroachdb/cockroach:${{ matrix.version }} ${{ matrix.part }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always()
        with:
          name: cockroachdb-${{ matrix.version }}-${{ matrix.part }}
          path: |
            build/test-logs
            build/logs
            build/docker/dockerd.log

  # Also without a tag, so that a release is not the first to try it.
  artefacts:
    if: github.event_name != 'pull_request'
    strategy:
      fail-fast: false
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    container:
      image: debian:bookworm
      options: --privileged --init
      env:
        DOCKER_HOST: unix:///run/none.sock
    steps:
      # With upgrades, because the artefacts take their libraries from this container.
      - run: apt-get update && apt-get upgrade -y && apt-get install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/toolchain
      - run: tools/version --tag "$GITHUB_REF_NAME"
        if: github.ref_type == 'tag'
      - run: |
          DOCKER_HOST=$(tools/engine/dockerd start build/docker)
          export DOCKER_HOST
          make release
          tools/bundle sources build/release-artifacts
      - name: Test on arm64, which no other job does
        if: matrix.architecture == 'arm64'
        run: |
          tools/test --only unit
          tools/python -m pytest -q tests/integration/docker/test_{archive_image,packages,compose}.py
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: release-${{ matrix.architecture }}
          path: build/release-artifacts
          compression-level: 0
          retention-days: 3

  # The chart and its images with a kubelet, Chaos Mesh's controllers and CockroachDB. The runner has kind, kubectl and Helm.
  kind:
    needs: artefacts
    # It needs only the artefacts for amd64, so a failure on arm64 does not hold it back.
    if: ${{ !cancelled() && needs.artefacts.result != 'skipped' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release-amd64
          path: build/release-artifacts
      - run: tools/kube/kind build/release-artifacts
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always()
        with:
          name: kind-logs
          path: build/test-logs

  # The runner has skopeo, Helm and gh.
  release:
    if: github.ref_type == 'tag'
    needs: [test, container, debian-13, cockroachdb, artefacts]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write # To create the release.
      packages: write # To push the images and the chart.
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: release-*
          path: build
      - run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          tools/bundle publish "ghcr.io/${GITHUB_REPOSITORY,,}" build/release-{amd64,arm64} --to build/published
          mv build/published/RELEASE_NOTES.md notes.md
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "Faultline ${GITHUB_REF_NAME#v}" --notes-file notes.md build/published/*
        env:
          GH_TOKEN: ${{ github.token }}
