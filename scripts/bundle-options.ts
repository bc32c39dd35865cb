/** How the probe's archive and the package's command are bundled. */
import { readFileSync } from 'node:fs'
import type { BuildOptions, Plugin } from 'esbuild'
import { version } from '../probe/version.ts'
import { root } from './build-dependencies.ts'

/** Where code names the file of a thread or program. After `dirname`, the path is relative to that code. */
export const programPaths = /((?:dirname,|program:|main:|plugin =) ')([\w./-]+)\.ts'/g
export const withCompiledPaths = (source: string): string => source.replace(programPaths, "$1$2.js'")

const adapted: Plugin = {
  name: 'adapted',
  setup(bundler) {
    // Importing a module of Node evaluates all its lazy exports: `node:http` would load undici and HTTP/2.
    bundler.onResolve({ filter: /^node:/ }, ({ path, kind }) =>
      kind === 'import-statement' ? { path, namespace: 'required' } : undefined,
    )
    bundler.onLoad({ filter: /^/, namespace: 'required' }, ({ path }) => ({
      contents: `module.exports = require('${path}')`,
    }))
    // The rest of package.json differs between a checkout and a package.
    bundler.onLoad({ filter: /\/(coordinator|probe)\/version\.ts$/ }, () => ({
      contents: `export const version = ${JSON.stringify(version)}`,
    }))
    bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => ({
      contents: withCompiledPaths(readFileSync(path, 'utf8'))
        // A CommonJS package in a file of its own has only a default export, where Node also gives the names.
        .replace(/await import\('[\w@][^']*'\)/g, '$&.then((loaded) => ({ ...loaded.default, ...loaded }))'),
      loader: 'ts',
    }))
  },
}

export const bundleOptions = {
  entryNames: '[name]',
  absWorkingDir: root,
  bundle: true,
  // What is imported dynamically gets a file of its own, which costs no memory until it is used.
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node26',
  // Neither a linked node_modules nor a missing tsconfig.json may change the result.
  preserveSymlinks: true,
  tsconfigRaw: {},
  external: ['bufferutil', 'utf-8-validate'],
  banner: { js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);" },
  // V8 keeps the source in memory. Names stay, for stack traces.
  minifyWhitespace: true,
  minifySyntax: true,
  lineLimit: 500,
  legalComments: 'none',
  logLevel: 'error',
  plugins: [adapted],
} satisfies BuildOptions
