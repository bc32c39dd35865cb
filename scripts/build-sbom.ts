/** The bill of materials, in CycloneDX. It follows the imports, so it lists only what is really shipped. */
import { globSync } from 'node:fs'
import { version } from '../coordinator/helpers/version.ts'
import { locked, packagesOf, root, serverFiles } from './build-dependencies.ts'

export async function billOfMaterials(): Promise<string> {
  const dashboard = globSync('coordinator/web/**/*.{ts,tsx}', { cwd: root })
  // Only a style sheet refers to the font.
  const shipped = [
    ...(await packagesOf([...serverFiles, ...dashboard])),
    'node_modules/@fontsource-variable/inter',
  ]
  const programs = Object.keys(locked['']?.optionalDependencies ?? {}).map((name) => `node_modules/${name}`)
  const bill = {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: { component: { type: 'application', name: 'mailscout', version } },
    components: [
      ...shipped.map((path) => component(path, 'required')),
      ...programs.map((path) => component(path, 'optional')),
    ],
  }
  return `${JSON.stringify(bill, null, 2)}\n`
}

function component(path: string, scope: string) {
  const { version, license, integrity = '' } = locked[path] ?? {}
  const name = path.replace(/.*node_modules\//, '')
  const sha512 = /sha512-(\S+)/.exec(integrity)?.[1]
  return {
    type: 'library',
    'bom-ref': path,
    name,
    version,
    scope,
    purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
    licenses: license && [{ expression: license }],
    hashes: sha512 && [{ alg: 'SHA-512', content: Buffer.from(sha512, 'base64').toString('hex') }],
  }
}
