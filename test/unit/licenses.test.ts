/** The licenses that docs/decisions/0001-dependencies.md lists are those of the packages that we ship. */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { billOfMaterials } from '../../scripts/build-sbom.ts'

type Component = { name: string; scope: string; licenses?: { expression: string }[] }

test('the decision lists exactly the licenses of the shipped libraries', async () => {
  const decision = readFileSync(new URL('../../docs/decisions/0001-dependencies.md', import.meta.url), 'utf8')
  const [, list = ''] = /under these licenses:(.*?)\n\n/s.exec(decision) ?? []
  const listed = [...list.matchAll(/`([^`]+)`/g)].map(([, license]) => license)
  const { components }: { components: Component[] } = JSON.parse(await billOfMaterials())
  const used = components
    .filter(({ scope }) => scope === 'required')
    .flatMap(({ name, licenses }) => licenses?.[0]?.expression.split(' AND ') ?? `none for ${name}`)
  expect(new Set(listed)).toEqual(new Set(used))
})
