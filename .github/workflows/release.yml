name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions: {}

concurrency: release-${{ github.ref }}

env:
  # The repository's own package registry. The chart and the Compose file name this image.
  COUNTERSIGN_IMAGE: ghcr.io/${{ github.repository }}

jobs:
  linux:
    name: Packages for Linux
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    permissions: { contents: read }
    # The server needs a system as new as the one that builds it, so this is older than the runner's. packaging/test mounts an overlay.
    container:
      image: rust:1.100.1-bookworm
      options: --privileged
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with: { persist-credentials: false }
      - uses: actions/setup-node@6044e13b5dc448c55e2357c09f80417699197238 # v6.2.0
        with: { node-version: 26, package-manager-cache: false }
      - name: Check the tag before the long build
        run: packaging/notes "$GITHUB_REF_NAME" "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - name: Build the packages
        run: SOURCE_DATE_EPOCH="$(git -c safe.directory="$PWD" log -1 --format=%ct)" script/package
      - name: Try the packages
        run: packaging/test
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with: { name: "${{ matrix.runner }}", path: dist, if-no-files-found: error }

  # The build's container has no engine, and these runners do.
  engine:
    name: The images on Docker
    needs: linux
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with: { persist-credentials: false }
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with: { name: "${{ matrix.runner }}", path: dist }
      - name: Run the manual's container lines
        run: packaging/try-engine

  macos:
    name: The command for macOS
    runs-on: macos-15
    timeout-minutes: 60
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with: { persist-credentials: false }
      - name: Build the command
        run: packaging/macos
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with: { name: macos, path: dist, if-no-files-found: error }

  publish:
    name: Publish
    needs: [linux, engine, macos]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write # Creates the release. This job runs no dependency's code.
      packages: write # Pushes the images and the chart.
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with: { persist-credentials: false }
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with: { path: built }
      - name: Collect the files and the notes
        run: |
          mkdir dist
          # Both Linux builds have the chart, the Compose file and the list of crates.
          for folder in built/*; do cp "$folder"/countersign* dist/; done
          (cd dist && sha256sum countersign* > SHA256SUMS)
          packaging/notes "$GITHUB_REF_NAME" "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" > notes.md
      # The build's container has no Helm, and this runner does.
      - name: Try the chart
        run: helm version && packaging/test helm
      # Before the release, whose chart and Compose file name these images.
      - name: Push the images and the chart
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login "${COUNTERSIGN_IMAGE%%/*}" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          packaging/push
      - name: Upload
        env:
          GH_TOKEN: ${{ github.token }}
          IS_CANDIDATE: ${{ contains(github.ref_name, '-') }}
        run: |
          gh release create "$GITHUB_REF_NAME" dist/* --repo "$GITHUB_REPOSITORY" --verify-tag \
            --title "Countersign ${GITHUB_REF_NAME#v}" --notes-file notes.md --prerelease="$IS_CANDIDATE"
