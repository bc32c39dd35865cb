/** The licenses that docs/decisions/0001-dependencies.md lists are those of the packages that we ship. */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import manifest from '../../package.json' with { type: 'json' }
import { billOfMaterials } from '../../scripts/build-sbom.ts'

type Component = { 'bom-ref': string; name: string; scope: string; licenses?: { expression: string }[] }

const { components }: { components: Component[] } = JSON.parse(await billOfMaterials())
const libraries = components.filter(({ scope }) => scope === 'required')

test('the decision lists exactly the licenses of the shipped libraries', () => {
  const decision = readFileSync(new URL('../../docs/decisions/0001-dependencies.md', import.meta.url), 'utf8')
  const [, list = ''] = /under these licenses:(.*?)\n\n/s.exec(decision) ?? []
  const listed = [...list.matchAll(/`([^`]+)`/g)].map(([, license]) => license)
  const used = libraries.flatMap(
    ({ name, licenses }) => licenses?.[0]?.expression.split(' AND ') ?? `none for ${name}`,
  )
  expect(new Set(listed)).toEqual(new Set(used))
})

test('`dependencies` are exactly the shipped libraries that we chose ourselves', () => {
  const { dependencies, devDependencies } = manifest
  const shipped = new Set(libraries.map((library) => library['bom-ref']))
  const chosen = Object.keys({ ...dependencies, ...devDependencies })
  expect(Object.keys(dependencies)).toEqual(chosen.filter((name) => shipped.has(`node_modules/${name}`)))
})
