version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    # A hijacked release is usually withdrawn within days. Security updates do not wait.
    cooldown:
      default-days: 7
    groups:
      # The builds for different processors must have the same version.
      node:
        patterns: ['node-linux-*']
      postgresql:
        patterns: ['@embedded-postgres/*']
      libraries:
        update-types: [minor, patch]
    ignore:
      # A new Node also changes bin/mailscout and the image. A new PostgreSQL cannot read existing data.
      - dependency-name: node-linux-*
        update-types: ['version-update:semver-major']
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
      - dependency-name: '@embedded-postgres/*'
        update-types: ['version-update:semver-major']
      # Only openapi-typescript uses it, and needs version 5. The project's compiler is @typescript/native.
      - dependency-name: typescript
        update-types: ['version-update:semver-major']

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
