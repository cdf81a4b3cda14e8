name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: write

jobs:
  archives:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: '^24.15'
      - name: Check that the tag matches the version
        run: test "$GITHUB_REF_NAME" = "v$(node bin/p2pnode --version)"
      - run: npm ci
      - run: npm run release -- all
      - name: Attach the archives to a draft release
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "p2pnode $GITHUB_REF_NAME" release/*
        env:
          GH_TOKEN: ${{ github.token }}
