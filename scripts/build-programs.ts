/**
 * Bundles the package's programs, threads and workers. As a tree, a coordinator is 2,800 modules, and finding
 * and linking them takes most of the time of a start or a command.
 *
 * The code is in `bundle`, and each path by which code finds other code keeps a file that imports it.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { build, type Plugin } from 'esbuild'
import { root, serverFiles } from './build-dependencies.ts'
import { programPaths, withCompiledPaths } from './bundle-options.ts'

/** Each is hundreds of modules. Other libraries stay as they are, because some find files beside them. */
const bundledLibrary = /^(typebox|libphonenumber-js)(\/|$)/

const compiled = (file: string): string => file.replace(/\.ts$/, '.js')

/** What some file starts by its path, and the modules whose tasks a worker process imports by their URL. */
function findEntries(): string[] {
  const entries = serverFiles
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) => {
      const text = readFileSync(join(root, file), 'utf8')
      const started = [...text.matchAll(programPaths)].map(([, before = '', path]) =>
        join(before.startsWith('dirname') ? dirname(file) : '', `${path}.ts`),
      )
      return text.includes('module: import.meta.url') ? [file, ...started] : started
    })
  return [...new Set(entries)].sort()
}

/** A module finds files from where its source is, although it runs from `bundle`. */
const asInTree: Plugin = {
  name: 'as-in-tree',
  setup(bundler) {
    bundler.onResolve({ filter: /^[\w@]/ }, ({ path, kind }) =>
      kind === 'entry-point' || bundledLibrary.test(path) ? undefined : { path, external: true },
    )
    bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const file = compiled(relative(root, path))
      const lib = "import.meta.dirname.slice(0, -'bundle'.length)"
      const places: Record<string, string> = {
        dirname: `(${lib} + '${dirname(file)}')`,
        filename: `(${lib} + '${file}')`,
        url: `new URL('../${file}', import.meta.url).href`,
      }
      const contents = withCompiledPaths(readFileSync(path, 'utf8')).replace(
        /import\.meta\.(\w+)/g,
        (all, name) => places[name] ?? all,
      )
      return { contents, loader: 'ts' }
    })
  },
}

export async function buildPrograms(lib: string): Promise<void> {
  const entries = findEntries().map((file) => ({ in: file, out: file.slice(0, -3).replaceAll('/', '-') }))
  const { metafile } = await build({
    entryPoints: entries,
    absWorkingDir: root,
    outdir: join(lib, 'bundle'),
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    preserveSymlinks: true,
    tsconfigRaw: {},
    legalComments: 'none',
    logLevel: 'error',
    metafile: true,
    plugins: [asInTree],
  })
  for (const { in: file, out } of entries) {
    const target = join(lib, compiled(file))
    const bundled = join(lib, 'bundle', `${out}.js`)
    const names = metafile.outputs[relative(root, bundled)]?.exports ?? []
    mkdirSync(dirname(target), { recursive: true })
    writeFileSync(target, `export { ${names.join(', ')} } from '${relative(dirname(target), bundled)}'\n`)
  }
}
