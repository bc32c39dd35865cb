/** Builds the dashboard into dist/web, from where the coordinator serves it. */
import { copyFileSync, globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { gzipSync } from 'node:zlib'
import { build } from 'vite'
import { buildManual } from './manual/build.ts'

export const webSources = fileURLToPath(new URL('../coordinator/web', import.meta.url))
export const webDirectory = fileURLToPath(new URL('../dist/web', import.meta.url))

/**
 * Writes index.html and hashed assets. The page must run under `default-src 'self'`, so it loads nothing from
 * other origins and inlines no scripts, styles or `data:` URLs.
 */
export async function buildWeb(outDir: string = webDirectory): Promise<void> {
  await build({
    root: webSources,
    base: './',
    configFile: false,
    logLevel: 'warn',
    build: {
      outDir,
      emptyOutDir: true,
      assetsInlineLimit: 0,
      modulePreload: { polyfill: false },
      // light-dark() and container queries need a browser from May 2024 or later.
      target: ['chrome123', 'firefox120', 'safari17.5'],
      reportCompressedSize: false,
      // What the first page needs stays in one file, which compresses better than several.
      rolldownOptions: { output: { codeSplitting: { groups: [{ name: 'index', tags: ['$initial'] }] } } },
    },
  })
  await buildManual(join(outDir, 'manual'))
  // The font's license must accompany it.
  copyFileSync(
    new URL('LICENSE', import.meta.resolve('@fontsource-variable/inter')),
    join(outDir, 'inter-license.txt'),
  )
  for (const name of globSync('{assets,manual}/*.{js,json,css}', { cwd: outDir }))
    writeFileSync(join(outDir, `${name}.gz`), gzipSync(readFileSync(join(outDir, name))))
}

if (import.meta.main) await buildWeb()
