/** What the probe's installer downloads from the coordinator, below `/probe/`. */

export const installerName = 'install.sh'
export const archiveName = 'mailscout-probe.tar.gz'

/** That of package-lock.json. A test fails if the two differ. */
export const nodeVersion = '24.21.0'

export const architectures = ['x64', 'arm64'] as const
export type Architecture = (typeof architectures)[number]

/** The SHA-256 of `bin/node` in the npm package `node-linux-ARCHITECTURE` of that version. */
export const nodeChecksums: Record<Architecture, string> = {
  x64: '7fde7b8afa198da66257f42ee2001d874c7355631e6d1579a5fb5ef1f246df4c',
  arm64: '0f8949d1028f6d61506b2d5bc57e7e6fe893d7b1997509b7847294fc9c616584',
}

export const nodeName = (architecture: Architecture): string => `node-linux-${architecture}.gz`
