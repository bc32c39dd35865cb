/** Builds dist/lib for the installed package: JavaScript, because Node strips no types in node_modules. */

import { cpSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buildCommand } from './build-command.ts'
import { copyDependencies, root, serverFiles } from './build-dependencies.ts'
import { buildProbe } from './build-probe.ts'
import { buildPrograms } from './build-programs.ts'
import { buildResponder } from './build-responder.ts'
import { billOfMaterials } from './build-sbom.ts'
import { buildWeb } from './build-web.ts'

const lib = join(root, 'dist/lib')

rmSync(lib, { recursive: true, force: true })
for (const file of serverFiles) if (!file.endsWith('.ts')) cpSync(join(root, file), join(lib, file))
// First, because the command's own bundles replace some of its files.
await buildPrograms(lib)
writeFileSync(join(lib, 'sbom.cdx.json'), await billOfMaterials())
await Promise.all([
  copyDependencies(lib),
  buildCommand(lib),
  buildResponder(join(lib, 'dist/mailscout-responder.cjs')),
  buildProbe(join(lib, 'dist/probe')),
  buildWeb(join(lib, 'dist/web')),
])
