/** Tells whether `dist` was built from the files that a checkout has now. */
import { hash } from 'node:crypto'
import { existsSync, globSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const sourceFolders = ['bin', 'common', 'coordinator', 'deploy', 'docs', 'probe', 'responder', 'scripts']
/** At the top, only these are read. Users keep logs and settings there too. */
const topSource = /\.md$|^package(-lock)?\.json$|^LICENSE$/
const results = ['web/**', 'probe/**', 'mailscout-responder.cjs', 'install.sh']

const stampOf = (root: string): string => join(root, 'dist/built-from')

export function fingerprintOf(root: string): string {
  const inFolders = sourceFolders
    .filter((folder) => existsSync(join(root, folder)))
    .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
  const atTop = readdirSync(root).flatMap((name) => (topSource.test(name) ? join(root, name) : []))
  const lines = [...inFolders, ...atTop].sort().map((path) => {
    // Unlike the modification time, no copy or archive preserves this one.
    const stats = statSync(path, { throwIfNoEntry: false })
    return `${path} ${stats?.size} ${stats?.ctimeMs}`
  })
  return hash('sha256', lines.join('\n'))
}

export function isCurrent(root: string, fingerprint: string): boolean {
  if (!existsSync(stampOf(root))) return false
  const [noted, ...built] = readFileSync(stampOf(root), 'utf8').split('\n')
  return noted === fingerprint && built.every((path) => existsSync(join(root, 'dist', path)))
}

export function noteBuild(root: string, fingerprint: string): void {
  const cwd = join(root, 'dist')
  mkdirSync(cwd, { recursive: true })
  writeFileSync(stampOf(root), [fingerprint, ...globSync(results, { cwd })].join('\n'))
}
