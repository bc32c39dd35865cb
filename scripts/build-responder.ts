/** Builds the responder as a single file that needs only Node 18 or later, and install.sh beside it. */
import { createHash } from 'node:crypto'
import { chmodSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import { withIncludes } from './includes.ts'

const inRoot = (path: string): string => fileURLToPath(new URL(`../${path}`, import.meta.url))
export const responderBundle = inRoot('dist/mailscout-responder.cjs')

export const installerText = (): string => withIncludes(inRoot('responder/install/main.sh'))

export async function buildResponder(outFile: string = responderBundle): Promise<string> {
  const { version } = JSON.parse(readFileSync(inRoot('package.json'), 'utf8')) as { version: string }
  await build({
    entryPoints: [inRoot('responder/main.ts')],
    outfile: outFile,
    bundle: true,
    platform: 'node',
    // The responder starts once per message, which takes 75 ms as CommonJS but 112 ms as an ES module.
    format: 'cjs',
    target: 'node18',
    define: { MAILSCOUT_VERSION: JSON.stringify(version) },
    // Administrators should be able to read what they install.
    minify: false,
    legalComments: 'none',
    logLevel: 'warning',
  })
  chmodSync(outFile, 0o755)
  const checksums = [outFile, inRoot('responder/responder.sh')].map((path) =>
    createHash('sha256').update(readFileSync(path)).digest('hex'),
  )
  const script = installerText().replace('BUILT_SHA256', checksums.join(','))
  writeFileSync(join(dirname(outFile), 'install.sh'), script)
  return outFile
}

if (import.meta.main) console.log(await buildResponder())
