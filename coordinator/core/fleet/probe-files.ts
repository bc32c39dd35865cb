/** What the probe's installer downloads from the coordinator, below `/probe/`. */

export const installerName = 'install.sh'
export const archiveName = 'mailscout-probe.tar.gz'

/** That of package-lock.json. A test fails if the two differ. */
export const nodeVersion = '26.15.1'

export const architectures = ['x64', 'arm64'] as const
export type Architecture = (typeof architectures)[number]

/** The SHA-256 of `bin/node` in the npm package `node-linux-ARCHITECTURE` of that version. */
export const nodeChecksums: Record<Architecture, string> = {
  x64: '6ed25b3b5f44fc7cc4802bd4e71535b0a55a0b693f4d60c7f134b0ee06042a33',
  arm64: '62ef2e996f2243b00e542354359321a1fad6325906847ae49f6df1db3c2b5f5b',
}

export const nodeName = (architecture: Architecture): string => `node-linux-${architecture}.gz`
