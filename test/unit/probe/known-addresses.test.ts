/** Which addresses of its coordinator a probe tries. */
import { expect, test } from 'vitest'
import { afterSession, atStart, linksOf, wantedLink } from '../../../probe/link/addresses/known.ts'

const host = ['wss://old.example/probe']
const link = 'wss://new.example/probe'
const announced = { ...atStart(undefined, host, 'root'), announced: { id: 'first', link } }
const moved = afterSession(announced, link)

test('an announced address is wanted, but used only after a session there', () => {
  expect([wantedLink(announced), linksOf(announced)]).toEqual([link, host])
  expect(afterSession(announced, host[0] ?? '')).toBe(announced)
  expect(linksOf(moved)).toEqual([link, ...host])
})

test('a learned address outlasts its announcement and a restart', () => {
  expect(wantedLink(atStart({ ...moved, announced: null }, host, 'root'))).toBe(link)
})

test("a change of the host's setting wins over that announcement, but not over the next", () => {
  const edited = atStart(moved, ['wss://vpn.example/probe'], 'root')
  expect([wantedLink(edited), linksOf(edited)]).toEqual([undefined, ['wss://vpn.example/probe']])
  expect(wantedLink({ ...edited, announced: { id: 'second', link } })).toBe(link)
})

test('nothing is kept of what was learned under a replaced root key', () => {
  const replaced = atStart(moved, host, 'new root')
  expect([wantedLink(replaced), linksOf(replaced)]).toEqual([undefined, host])
})

test("many moves keep the last three addresses, and always the host's", () => {
  let last = moved
  for (const id of ['a', 'b', 'c'])
    last = afterSession({ ...last, announced: { id, link: `wss://${id}` } }, `wss://${id}`)
  expect(linksOf(last)).toEqual(['wss://c', 'wss://b', 'wss://a', ...host])
})
