/** A real nginx on loopback, configured as in the guide but without TLS. It needs no root. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { freePort } from '../../../demo/free-port.ts'

const program = '/usr/sbin/nginx'
export const hasNginx = existsSync(program)

const guide = readFileSync(join(import.meta.dirname, '../../../docs/operation/network.md'), 'utf8')
const [site = '', login = ''] = [...guide.matchAll(/```nginx\n(.*?)```/gs)].map((match) => match[1])

/** The guide's Basic authentication. The user is `ann`, with the password `outer`. */
export const basicLogin = login

/** Returns its URL. `more` goes into the `server` block. It stops when the test ends. */
export async function startNginx(upstream: string, more: string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-nginx-'))
  // Started by root, the worker runs as another user.
  chmodSync(folder, 0o755)
  writeFileSync(join(folder, 'mailscout.htpasswd'), 'ann:{PLAIN}outer\n')
  const port = await freePort()
  const server = site
    .replace('listen 443 ssl;', () => `listen 127.0.0.1:${port};\n${more}`)
    .replaceAll(/ssl_certificate.*/g, '')
    .replaceAll('http://127.0.0.1:8080', upstream)
    .replaceAll('/etc/nginx', folder)
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((use) => `${use}_temp_path tmp;`)
  writeFileSync(
    join(folder, 'nginx.conf'),
    `daemon off; pid nginx.pid; events {} http { access_log off; ${temporary.join(' ')}\n${server} }`,
  )
  const child = spawn(program, ['-p', folder, '-c', 'nginx.conf', '-e', 'error.log'], { stdio: 'inherit' })
  const exited = once(child, 'exit')
  onTestFinished(async () => {
    child.kill()
    await exited
    rmSync(folder, { recursive: true })
  })
  const url = `http://127.0.0.1:${port}`
  await expect.poll(async () => (await fetch(`${url}/metrics`, { redirect: 'manual' })).ok).toBe(false)
  return url
}
