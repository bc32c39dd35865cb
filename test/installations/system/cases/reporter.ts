/** The reporter under systemd on a real Postfix and Exim. Everything private is about Zelda or a merger. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startReportedServer, token } from '../lab/reported-server.ts'

/** It defers each message, and repeats its sender, recipient, subject and Message-ID. */
const echoingServer = `
import socketserver
class Session(socketserver.StreamRequestHandler):
  def handle(self):
    say = lambda text: self.wfile.write(text + b"\\r\\n")
    say(b"220 echo")
    heard, in_data = [], False
    for line in map(bytes.strip, self.rfile):
      if b"zelda" in line.lower() or b"merger" in line: heard.append(line.split(b":", 1)[-1])
      if line == b".": say(b"451 4.7.1 Try again later, zelda \\xff" + b" ".join(heard[::-1]))
      elif line == b"DATA": say(b"354 go on")
      elif not in_data: say(b"250 ok")
      in_data = line == b"DATA" or (in_data and line != b".")
socketserver.ThreadingTCPServer(("127.0.0.2", 2525), Session).serve_forever()`

const relayThroughIt = {
  postfix: `echo '/^Subject: held/ HOLD' >/etc/postfix/headers
    postconf -e 'transport_maps=inline:{far.test=smtp:[127.0.0.2]:2525}' header_checks=regexp:/etc/postfix/headers
    postfix reload`,
  exim: `printf '%s\\n' far: driver=manualroute 'route_list=far.test 127.0.0.2::2525' self=send \\
      transport=remote_smtp >/etc/exim4/conf.d/router/060_far
    echo 'MAIN_LOG_SELECTOR = +all' >>/etc/exim4/conf.d/main/00_local
    update-exim4.conf`,
}

for (const system of ['postfix', 'exim'] as const)
  test(`on ${system} it keeps other mail private, and reports without disk or DNS`, async (t) => {
    const server = await startReportedServer(t, `told-${system}`, system)
    await server.run(`systemd-run --quiet python3 -c '${echoingServer}'
      useradd --create-home zelda
      echo '"|/bin/sh -c '"'cat; exit 75'"'"' | runuser -u zelda tee /home/zelda/.forward
      ${relayThroughIt[system]}
      until ss -ltn | grep -q 2525; do :; done
      send() { printf 'Subject: %s\\nMessage-ID: <merger@x>\\n\\nThe merger\\n' "$2" | sendmail -f zelda "$1"; }
      send zelda@far.test 'the merger'
      send '"zelda m"@far.test' 'held merger'
      send zelda@${server.domain} 'the merger'`)
    await server.sendTest()
    const report = await server.awaitReport('all deferrals', ({ queue }) => queue?.deferrals.length === 3)
    t.diagnostic(JSON.stringify(report))
    assert.doesNotMatch(JSON.stringify(report), /zelda|merger/i)
    const far = report.queue?.deferrals.find(({ domain }) => domain === 'far.test')
    assert.match(far?.response ?? '', /451 4.7.1 Try again later/)
    const { incoming, responder, outgoing } = report.tests[0] ?? {}
    assert.deepEqual(
      [report.is_running, incoming?.state, incoming?.next, responder?.action, outgoing?.next],
      [true, 'sent', 'command', 'answered', 'server'],
    )
    assert.match(await server.run('mailscout-responder doctor || true'), /ok .* accepted a report/)
    const readable = `runuser -u scout -- grep -rls ${token} /etc /usr/local /var/lib/mailscout* || true`
    assert.equal(await server.run(readable), '')

    await server.run('echo nameserver 127.0.0.1 >/etc/resolv.conf')
    await server.fillDisk()
    // The second is how cron runs it.
    for (const start of ['systemctl restart mailscout-reporter', 'mailscout-reporter']) {
      const { spool, tests, traffic } = await server.report(start)
      assert.deepEqual([spool?.free_bytes, tests[0]?.responder?.action], [0, 'answered'])
      assert.ok(traffic)
    }

    await server.run('rm /var/filler /tmp/filler')
    await server.report('mailscout-reporter')
    const owner = await server.run("stat -c '%U %a' /var/lib/mailscout-reporter/counts*")
    assert.equal(owner.trim(), 'mailscout-reporter 600')
    await server.install('--uninstall')
    const left = 'find /etc/systemd /etc/mailscout /usr/local/bin /var/lib -name "*reporter*" || true'
    assert.equal(await server.run(`${left}; systemctl list-timers --no-legend "mailscout*"`), '')
  })
