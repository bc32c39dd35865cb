/** The reporter with 100,000 deferred messages and 100 MB of recent log. It runs only when named. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { useLab } from '../lab/current.ts'
import { startReportedServer } from '../lab/reported-server.ts'

const count = 100_000
const filler = readFileSync(join(import.meta.dirname, '../lab/inside/fill-queue.py'), 'utf8')
/** The CPU time and the largest process of a command and its children. */
const measured = (command: string) => `python3 -c '
import resource, subprocess, time
began = time.time()
size = len(subprocess.check_output("${command}", shell=True))
used = resource.getrusage(resource.RUSAGE_CHILDREN)
print("%.1f s, %.1f s of CPU, %d MB, %d bytes" %
  (time.time() - began, used.ru_utime + used.ru_stime, used.ru_maxrss / 1024, size))'`

for (const system of ['postfix', 'exim'] as const)
  test(`${count} messages on ${system}`, async (t) => {
    const lab = useLab()
    await lab.dns.add({ domain: 'many.test', exchanger: 'mx.many.test', host: lab.host('infra') })
    const server = await startReportedServer(t, `full-${system}`, system)
    await server.run('systemctl stop mailscout-reporter.timer')
    if (system === 'postfix')
      await server.run('postconf maillog_file=/var/log/mail.log; postfix stop; postfix start')
    await server.run('echo Hello | sendmail nobody@many.test')
    await server.awaitReport('the first deferral', ({ queue }) => queue?.deferred === 1)
    t.diagnostic(`small queue: ${await server.run(measured('mailscout-reporter --print'))}`)
    await server.run(`python3 - ${system} ${count} <<'END'\n${filler}\nEND`)
    await server.sendTest()
    t.diagnostic(`large queue: ${await server.run(measured('mailscout-reporter --print'))}`)
    const { queue } = await server.report()
    t.diagnostic(`${queue?.messages} messages, partial: ${queue?.is_partial}`)
    assert.ok(queue?.is_partial || queue?.messages === count + 2)
    assert.equal(queue?.deferrals.length, 20)

    // The box's files are in memory. A short limit stands in for a slow disk.
    await server.run("sed -i 's/^queue_seconds=.*/queue_seconds=0.3/' /usr/local/bin/mailscout-reporter")
    const cut = await server.report()
    assert.deepEqual([cut.queue?.is_partial, cut.tests[0]?.outgoing?.state], [true, 'deferred'])
  })
