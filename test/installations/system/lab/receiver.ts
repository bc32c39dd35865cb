/** A web server that accepts and keeps whatever JSON is posted to it. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from './lab.ts'

const port = 8443

/** Adds the host NAME.test, with a certificate of the lab's authority. */
export async function startReceiver(lab: Lab, name: string) {
  const [host, domain] = [lab.network.addHost({ name }), `${name}.test`]
  await lab.dns.add({ domain, exchanger: domain, host })
  const record = join(lab.directory, `${name}.jsonl`)
  writeFileSync(record, '')
  const script = join(import.meta.dirname, 'inside/record-posts.ts')
  const program = lab.programs.start({
    name,
    at: host,
    command: [process.execPath, script, String(port), record, lab.authority.issue(domain)],
  })
  await program.awaitLog(/recording on port/)
  return {
    url: `https://${domain}:${port}`,
    /** Oldest first. The last line may be incomplete. */
    received: <T>(path: string): T[] =>
      readFileSync(record, 'utf8')
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line) as { path: string; body: string })
        .flatMap((request) => (request.path === path ? (JSON.parse(request.body) as T) : [])),
    stop: () => program.kill(),
  }
}
