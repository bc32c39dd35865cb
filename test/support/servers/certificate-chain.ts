/** A root, an intermediate and a server certificate, made by the openssl command. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

export type Chain = { root: string; intermediate: string; leaf: string; key: string }

/** Valid for two days. Undefined where there is no openssl. */
export function makeChain(...names: string[]): Chain | undefined {
  const cwd = mkdtempSync(join(tmpdir(), 'mailscout-chain-'))
  const read = (file: string) => readFileSync(join(cwd, file), 'utf8')
  const issue = (name: string, issuer?: string, ...extensions: string[]) => {
    const text = [
      'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2',
      `-keyout ${name}.key -out ${name}.pem -subj /CN=${name}`,
      ...(issuer === undefined ? [] : [`-CA ${issuer}.pem -CAkey ${issuer}.key`]),
      ...extensions.map((extension) => `-addext ${extension}`),
    ]
    execFileSync('openssl', text.join(' ').split(' '), { cwd, stdio: 'ignore' })
    return read(`${name}.pem`)
  }
  try {
    const alternatives = `subjectAltName=${names.map((name) => `DNS:${name}`).join(',')}`
    return {
      root: issue('root'),
      intermediate: issue('intermediate', 'root'),
      leaf: issue('leaf', 'intermediate', alternatives, 'basicConstraints=CA:FALSE'),
      key: read('leaf.key'),
    }
  } catch {
    return undefined
  } finally {
    rmSync(cwd, { recursive: true, force: true })
  }
}
