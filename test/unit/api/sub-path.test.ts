/** The API reference behind a proxy that strips a path prefix, and without a proxy. */
import Fastify from 'fastify'
import { expect, test } from 'vitest'
import { collectReference, serveReference } from '../../../coordinator/api/openapi/reference.ts'

async function referenceAt(publicUrl: string) {
  const app = Fastify()
  await serveReference(app, collectReference(app, '0.0.0-test'), { publicUrl })
  return app
}

const app = await referenceAt('https://host.example/scout')
const bases = ['https://host.example/scout', 'http://127.0.0.1:8080']

test.each(['/docs', '/docs/'])('%s loads its files relative to the page', async (path) => {
  const links = [...(await app.inject(path)).body.matchAll(/(?:href|src)="([^"]+)"/g)]
  expect(links.length).toBeGreaterThan(3)
  for (const base of bases)
    for (const [, link = ''] of links)
      expect(new URL(link, base + path).href.replace(/[^/]+$/, '')).toBe(`${base}/docs/static/`)
})

test('the redirect to the page keeps the prefix', async () => {
  const path = '/docs/static/index.html'
  const { statusCode, headers } = await app.inject(path)
  expect(statusCode).toBe(302)
  for (const base of bases) expect(new URL(String(headers.location), base + path).href).toBe(`${base}/docs/`)
})

test.each(['/openapi.json', '/docs/json'])('%s sends requests below the prefix', async (path) => {
  expect((await app.inject(path)).json().servers).toMatchObject([{ url: bases[0] }, { url: '/' }])
})

test('without a prefix, requests go to the host that served the document', async () => {
  const plain = await referenceAt('http://localhost:8080')
  expect((await plain.inject('/openapi.json')).json().servers).toEqual([{ url: '/' }])
})
