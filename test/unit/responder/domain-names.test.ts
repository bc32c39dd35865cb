/** The socketmap server that tells Postfix the class of a domain that is in no table. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { checkout } from '../../support/checkout.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'

const script = `
  . ./basics.sh
  . ./domains/postfix.sh
  work=$1
  read_names() { printf '%s\\n' 'acme.example <local>' 'shop.example <aliases>' 'b.example <mailboxes>' >"$work/classes"; }`

test.each([
  ['with stdbuf', ''],
  ['without it', 'has() { false; }'],
])('%s, each request gets one answer at once', async (_, change) => {
  const { path, remove } = temporaryDirectory()
  const cwd = join(checkout, 'responder/install')
  const server = spawn('sh', ['-c', `${script}\n${change}\nserve_names`, 'sh', path], { cwd })
  const ended = once(server, 'exit')
  onTestFinished(async () => {
    server.stdin.end()
    await ended.then(remove)
  })
  const ask = async (key: string) => {
    server.stdin.write(`${Buffer.byteLength(`names ${key}`)}:names ${key},`)
    return String((await once(server.stdout, 'data'))[0])
  }
  expect(await ask('ACME.example')).toBe('10:OK <local>,')
  for (const key of ['cme.example', '*', 'a,acme.example', 'a,,b,', 'bücher.example,x', 'a\nb', ''])
    expect(await ask(key), key).toBe('9:NOTFOUND ,')
  expect(await ask('shop.example')).toBe('12:OK <aliases>,')
  expect(await ask('b.example')).toBe('14:OK <mailboxes>,')
})
