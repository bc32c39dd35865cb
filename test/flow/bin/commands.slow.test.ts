/** The `mailscout` command as a process: mistakes that people make, and what it trusts. */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createServer } from 'node:tls'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { selfSigned } from '../../../probe/inbox/self-signed.ts'
import { firstInGate } from '../../support/thorough.ts'

const mailscout = join(import.meta.dirname, '../../../bin/mailscout')
const folder = mkdtempSync(join(tmpdir(), 'mailscout-commands-'))
writeFileSync(join(folder, 'file'), '')
afterAll(() => rmSync(folder, { recursive: true, force: true }))

function run(script: string): Promise<{ hasFailed: boolean; output: string }> {
  const env = { PATH: process.env.PATH, DATA_DIR: join(folder, 'data'), mailscout }
  return new Promise((resolve) => {
    execFile('sh', ['-c', script], { cwd: folder, env }, (error, stdout, stderr) =>
      resolve({ hasFailed: error !== null, output: stdout + stderr }),
    )
  })
}

test.each(
  firstInGate(2, [
    ['$mailscout backup', 'backup needs the name of one file'],
    ['$mailscout restore missing', 'missing cannot be read: no such file or directory'],
    ['DATA_DIR=file/data $mailscout serve', 'file/data: not a directory'],
    [
      'DATA_DIR=file/data MAILSCOUT_COORDINATORS=ws://127.0.0.1:1 $mailscout probe',
      'file/data: not a directory',
    ],
    ['mkdir trial; touch trial/moved-to-service; DATA_DIR=trial $mailscout serve', 'now runs as the service'],
    ['$mailscout setup one.example two.example', 'it takes one name'],
    ['mkdir gone; cd gone; rmdir ../gone; $mailscout sign-in', 'the current folder no longer exists'],
  ]),
)('%s ends with a plain message', async (script, message) => {
  const { hasFailed, output } = await run(script)
  expect(output).toContain(message)
  expect(output).not.toMatch(/\n +at |ENOENT/)
  expect(hasFailed).toBe(true)
})

test("the system's certificates are trusted, and an unknown one gets no advice about Node", async () => {
  const certificate = selfSigned('localhost', systemRuntime)
  writeFileSync(join(folder, 'ca.pem'), certificate.cert)
  const server = createServer(certificate, (socket) =>
    socket.on('error', () => {}).end('-ERR it is trusted\r\n'),
  )
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const check = `$mailscout check pop3s://localhost:${(server.address() as AddressInfo).port}`

  expect((await run(check)).output).not.toMatch(/it is trusted|system-ca/)
  expect((await run(`SSL_CERT_FILE=ca.pem ${check}`)).output).toContain('it is trusted')
})
