/** A route's serializer is compiled at its first request, on the thread that also sends alerts. */
import fastJsonStringify from 'fast-json-stringify'
import { Type } from 'typebox'
import { expect, onTestFinished, test } from 'vitest'
import { serializerCompiler, withNullAsType } from '../../../coordinator/api/serializer.ts'
import { type Json, startTestApi } from '../../support/coordinator/api.ts'
import { dereference } from '../../support/coordinator/openapi.ts'

const Pause = Type.Object({ by: Type.Union([Type.String(), Type.Null()]) })
const schema = Type.Object({ pauses: Type.Array(Type.Union([Pause, Type.Null()])) })

test('null stays null, and an object that may be null has only the fields of its schema', () => {
  const pauses = [null, { by: null }, { by: 'Ann', secret: 'x' }]
  expect(serializerCompiler({ schema })({ pauses })).toBe('{"pauses":[null,{"by":null},{"by":"Ann"}]}')
})

test('no response has a union left, for which a validator would be compiled', async () => {
  const api = await startTestApi()
  onTestFinished(() => api.stop())
  const { paths } = dereference((await api.as('')('GET', '/openapi.json')).body)
  const schemas = Object.values<Json>(paths)
    .flatMap((operations) => Object.values<Json>(operations))
    .flatMap(({ responses }) => Object.values<Json>(responses))
    .flatMap(({ content }) => content?.['application/json']?.schema ?? [])
    .map(withNullAsType)
  expect(schemas.length).toBeGreaterThan(100)
  const texts = new Set(schemas.map((one) => JSON.stringify(one)))
  for (const text of texts) fastJsonStringify(JSON.parse(text))
  expect([...texts].filter((text) => text.includes('"anyOf"'))).toEqual([])
})
