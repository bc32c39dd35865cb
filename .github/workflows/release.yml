# For a tag vVERSION: builds the packages and images, and drafts a release with them.
name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  build:
    strategy:
      matrix:
        include:
          - { runner: ubuntu-24.04, architecture: amd64 }
          - { runner: ubuntu-24.04-arm, architecture: arm64 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: test "$GITHUB_REF_NAME" = "v$(jq -r .version package.json)"
      - run: npm test
      - run: npm run deb && mkdir release && mv dist/mailscout_*.deb release
      - name: Build the images
        run: |
          version=${GITHUB_REF_NAME#v}
          docker build -t "mailscout:$version" .
          docker build -t "mailscout-serve:$version" --target serve .
          docker save "mailscout:$version" "mailscout-serve:$version" |
            gzip >"release/mailscout-images_${version}_${{ matrix.architecture }}.tar.gz"
      - name: Add what is the same for all architectures
        if: matrix.architecture == 'amd64'
        run: |
          npm pack --pack-destination release
          cp dist/mailscout-responder_*.deb dist/lib/sbom.cdx.json release
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.architecture }}
          path: release

  draft:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true
      - run: sha256sum -- * >SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --draft --notes 'See CHANGELOG.md.' ./*
        env:
          GH_TOKEN: ${{ github.token }}
