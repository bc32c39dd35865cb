/** The responder under Node.js for Windows, run as an IMail alias runs it. IMail itself is not installed. */
import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { readReturnedMail } from '../../../../common/mail/inbound-mail.ts'
import { buildResponder } from '../../../../scripts/build-responder.ts'
import { makeTestMail, probe, root, target } from '../../../support/responder/mails.ts'
import { acceptingScript, scriptServer } from '../../../support/servers/smtp-script-server.ts'
import { useLab } from '../lab/current.ts'
import { Wine } from '../lab/wine.ts'

const lab = useLab()

describe('the responder on Windows', () => {
  let wine: Wine
  before(async () => {
    wine = await Wine.start(join(lab.directory, 'wine-imail'))
    wine.installNode('Mailscout/node.exe')
    await buildResponder(wine.path('Mailscout/mailscout-responder.cjs'))
  })
  after(() => wine.stop())

  test('answers a message from IMail, and removes its file', async () => {
    await using server = await scriptServer(acceptingScript())
    const config = { root_keys: [root.x], return_domains: ['probe.example'], addresses: [target] }
    // As Notepad saves it.
    const text = `\ufeff${JSON.stringify(config, null, 2).replaceAll('\n', '\r\n')}`
    wine.write('ProgramData/Mailscout/responder.json', text, 'utf16le')
    wine.write('Program Files/IMail/spool/a1b2.tmp', makeTestMail())
    const program = ['C:\\Mailscout\\node.exe', 'C:\\Mailscout\\mailscout-responder.cjs']
    const words = ['imail', `127.0.0.1:${server.port}`, 'C:\\Program Files\\IMail\\spool\\a1b2.tmp']
    assert.equal(await wine.run(...program, ...words), '')

    const answer = server.received.find((line) => line.includes('X-Mailscout-Stamp')) ?? ''
    assert.equal(readReturnedMail(answer, { rootKeysX: [root.x], probeX: probe.x }).kind, 'returned')
    assert.equal(existsSync(wine.path('Program Files/IMail/spool/a1b2.tmp')), false)
    const journal = readFileSync(wine.path('ProgramData/Mailscout/state/responder.log'), 'utf8')
    assert.match(journal, /"msg":"answered"/)
  })
})
