version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    groups:
      # These packages share internal interfaces, so they are upgraded together.
      libp2p:
        patterns: ['libp2p', '@libp2p/*', '@chainsafe/libp2p-*', '@multiformats/*']
    ignore:
      # Otherwise a new major version of Node would hide the updates of the packaged one.
      - dependency-name: 'node-*64'
        update-types: ['version-update:semver-major']
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
