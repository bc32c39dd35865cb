/**
 * Copies the locked packages that the servers import, unchanged but for files that nothing runs. They ship
 * inside our package, because npm would ignore the lock file and choose other versions.
 */
import { cpSync, globSync, readFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { basename, join, relative } from 'node:path'
import { build } from 'esbuild'

export type Locked = {
  version: string
  license?: string
  integrity?: string
  dependencies?: Record<string, string>
  optionalDependencies?: Record<string, string>
  peerDependencies?: Record<string, string>
  peerDependenciesMeta?: Record<string, { optional?: boolean }>
}

export const root = join(import.meta.dirname, '..')
const readJson = (path: string) => JSON.parse(readFileSync(join(root, path), 'utf8'))
/** By path, such as `node_modules/a/node_modules/b`. */
export const locked: Record<string, Locked> = readJson('package-lock.json').packages

export const serverFiles = globSync(
  ['package.json', '{bin,common,coordinator,demo,probe,responder}/**/*.*'],
  {
    cwd: root,
    exclude: ['coordinator/web/**', 'coordinator/store/schema.sql'],
  },
)

export const legal = /^(licen[cs]e|copying|notice)/i
const unusedFile = /\.(map|md|markdown|[cm]?ts|tsbuildinfo|sh)$|\/\.eslintrc[^/]*$|\/jschardet\/dist$/i
const unusedFolder = /^(\.|(node_modules|tests?|docs?|examples?|bench(marks?)?|coverage|man)$)/

/** The paths of the packages that these files import, and of all that those need. */
export async function packagesOf(files: readonly string[]): Promise<string[]> {
  const { metafile } = await build({
    entryPoints: files.filter((file) => /(?<!\.d)\.tsx?$/.test(file)),
    absWorkingDir: root,
    outdir: 'unused',
    write: false,
    format: 'esm',
    logLevel: 'error',
    metafile: true,
  })
  const names = Object.values(metafile.outputs)
    .flatMap(({ imports }) => imports)
    .flatMap(({ path }) => (isBuiltin(path) ? [] : (/^(@[^/]+\/)?\w[^/]*/.exec(path)?.[0] ?? [])))
  const paths = new Set(names.map((name) => find(name, '')))
  for (const path of paths) {
    const { dependencies, optionalDependencies, peerDependencies, peerDependenciesMeta } = locked[path] ?? {}
    const peers = Object.keys(peerDependencies ?? {}).filter(
      (name) => !peerDependenciesMeta?.[name]?.optional,
    )
    for (const name of [...Object.keys({ ...dependencies, ...optionalDependencies }), ...peers])
      paths.add(find(name, path))
  }
  return [...paths].sort()
}

/** Resolves as Node does. */
function find(name: string, from: string): string {
  const path = join(from, 'node_modules', name)
  if (path in locked) return path
  if (from === '') throw new Error(`${name} is not in package-lock.json`)
  return find(name, from.slice(0, from.lastIndexOf('node_modules/')))
}

export function requireLocked(path: string): void {
  const { version } = readJson(`${path}/package.json`)
  if (version !== locked[path]?.version) throw new Error(`${path} is not the locked version: run "npm ci"`)
}

/** Fills `node_modules` in `target`. */
export async function copyDependencies(target: string): Promise<void> {
  for (const path of await packagesOf(serverFiles)) {
    requireLocked(path)
    const source = join(root, path)
    const isUnused = (file: string) => unusedFile.test(file) || unusedFolder.test(relative(source, file))
    cpSync(source, join(target, path), {
      recursive: true,
      filter: (file) => legal.test(basename(file)) || !isUnused(file),
    })
  }
}
