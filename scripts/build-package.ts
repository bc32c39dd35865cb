/**
 * Builds dist/lib for the installed package: the same tree compiled to JavaScript, because Node does not
 * strip types below node_modules.
 */

import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { transform } from 'esbuild'
import { buildCommand } from './build-command.ts'
import { copyDependencies, root, serverFiles } from './build-dependencies.ts'
import { buildProbe } from './build-probe.ts'
import { buildResponder } from './build-responder.ts'
import { billOfMaterials } from './build-sbom.ts'
import { buildWeb } from './build-web.ts'

const lib = join(root, 'dist/lib')

rmSync(lib, { recursive: true, force: true })
for (const file of serverFiles) {
  const target = join(lib, file.replace(/\.ts$/, '.js'))
  mkdirSync(dirname(target), { recursive: true })
  if (!file.endsWith('.ts')) cpSync(join(root, file), target)
  else {
    const { code } = await transform(readFileSync(join(root, file), 'utf8'), { loader: 'ts' })
    // Rewrite `.ts` in imports and in the paths of spawned programs.
    writeFileSync(target, code.replace(/("[\w./-]+)\.ts"/g, '$1.js"'))
  }
}
writeFileSync(join(lib, 'sbom.cdx.json'), await billOfMaterials())
await Promise.all([
  copyDependencies(lib),
  buildCommand(lib),
  buildResponder(join(lib, 'dist/mailscout-responder.cjs')),
  buildProbe(join(lib, 'dist/probe')),
  buildWeb(join(lib, 'dist/web')),
])
