name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: write

jobs:
  archives:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - name: Check that the tag matches the version
        run: test "$GITHUB_REF_NAME" = "v$(node bin/p2pnode --version)"
      - run: npm ci
      - run: npm test
      - name: Build every archive with the latest official Node 26
        run: |
          from=https://nodejs.org/dist/latest-v26.x
          sums=$(curl -fsSL "$from/SHASUMS256.txt")
          for suffix in {linux,darwin}-{x64,arm64}.tar.gz win-x64.zip; do
            read -r sum file < <(grep -e "-$suffix\$" <<< "$sums")
            curl -fsSL -o "$RUNNER_TEMP/$file" "$from/$file"
            npm run release -- "${suffix%%.*}" --node "$RUNNER_TEMP/$file" --sha256 "$sum"
          done
      - name: Start the Linux archive
        run: |
          tar -xf release/*-linux-x64.tar.gz -C "$RUNNER_TEMP"
          "$RUNNER_TEMP/p2pnode/p2pnode" start --background
          "$RUNNER_TEMP/p2pnode/p2pnode" stop
      - name: Attach the archives to a draft release
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "p2pnode $GITHUB_REF_NAME" release/*
        env:
          GH_TOKEN: ${{ github.token }}
