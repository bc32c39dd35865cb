# For a tag vVERSION: builds the packages and images, and drafts a release with them. Its files are also an
# apt repository, signed with the secret APT_SIGNING_KEY: see "Releases" in CONTRIBUTING.md.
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
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: test "$GITHUB_REF_NAME" = "v$(jq -r .version package.json)"
      - run: npm audit --audit-level=moderate
      - run: npm test
      - run: npm run deb && mkdir release && mv dist/mailscout_*.deb release
        env:
          DEBEMAIL: ${{ vars.DEBEMAIL }}
      - name: Build the images
        run: |
          version=${GITHUB_REF_NAME#v}
          docker build -t "mailscout:$version" .
          docker build -t "mailscout-serve:$version" --target serve .
          docker build -t "mailscout-probe:$version" --target probe .
          .ci/image "mailscout-serve:$version"
          docker save "mailscout:$version" "mailscout-serve:$version" "mailscout-probe:$version" |
            gzip >"release/mailscout-images_${version}_${{ matrix.architecture }}.tar.gz"
      - name: Add what is the same for all architectures
        if: matrix.architecture == 'amd64'
        run: |
          npm pack --pack-destination release
          cp dist/mailscout-*_all.deb dist/lib/sbom.cdx.json release
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.architecture }}
          path: release

  draft:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
          path: release
      - run: deploy/debian/make-repository release
        env:
          APT_SIGNING_KEY: ${{ secrets.APT_SIGNING_KEY }}
          APT_SIGNING_PASSPHRASE: ${{ secrets.APT_SIGNING_PASSPHRASE }}
      - run: cd release && sha256sum -- * >SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --draft --notes 'See CHANGELOG.md.' release/*
        env:
          GH_TOKEN: ${{ github.token }}
