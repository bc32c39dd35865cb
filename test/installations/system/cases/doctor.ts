/** The responder's doctor on a host with a real Postfix, as its administrator runs it. */
import assert from 'node:assert/strict'
import { chmodSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { before, describe, test } from 'node:test'
import { buildResponder } from '../../../../scripts/build-responder.ts'
import { makeKeys } from '../../../support/responder/mails.ts'
import { useLab } from '../lab/current.ts'
import { runInside } from '../lab/processes.ts'

const lab = useLab()
const user = 'patient'

describe('the doctor', () => {
  let bundle: string
  let configFile: string
  before(async () => {
    bundle = lab.share(await buildResponder(join(lab.directory, 'mailscout-responder.cjs')))
    const address = lab.customer.addUser(user)
    const state_dir = join(lab.customer.home(user), 'state')
    const config = {
      root_keys: [makeKeys().x],
      return_domains: ['probe.test'],
      addresses: [address],
      state_dir,
    }
    configFile = lab.customer.writeFor(user, 'responder.json', JSON.stringify(config), 0o644)
    setCommand(`${lab.userNode} ${bundle}`)
  })

  const setCommand = (command: string) =>
    lab.customer.setForward(user, `"|env MAILSCOUT_RESPONDER_CONFIG=${configFile} ${command} || exit 75"`)
  const doctor = async (...text: string[]) => {
    const env = { MAILSCOUT_RESPONDER_CONFIG: configFile }
    return await runInside(lab.customer.host, [lab.userNode, bundle, 'doctor', ...text], { env })
  }

  test('finds the pipe of a healthy installation correct, and sends a message through it', async () => {
    const { code, stdout } = await doctor('--send')
    assert.match(stdout, /^ok .*The mail server is Postfix\.$/m)
    assert.match(stdout, new RegExp(`^ok .* as ${user}; PATH is /usr/bin:/bin\\.$`, 'm'))
    assert.match(
      stdout,
      /^ok .*patient@customer\.test was sent the same way as replies and reached the responder/m,
    )
    assert.equal(code, 0, stdout)
    const journal = readFileSync(join(lab.customer.home(user), 'state', 'responder.log'), 'utf8')
    assert.match(journal, /"msg":"ignored","reason":"null_sender"/)
  })

  test('reports a missing Node, and a configuration that the user cannot read', async () => {
    setCommand(`/nowhere/node ${bundle}`)
    assert.match(
      (await doctor()).stdout,
      /^FAULT .*does not start as patient.*\n +→ In .*, put the full path of Node/m,
    )
    setCommand(`${lab.userNode} ${bundle}`)
    lab.customer.writeFor('patient', 'responder.json', readFileSync(configFile, 'utf8'), 0o000)
    const { code, stdout } = await doctor()
    assert.match(stdout, /^FAULT .*EACCES.*\n +→ .*chmod a\+r /m)
    assert.equal(code, 1)
    chmodSync(configFile, 0o644)
  })
})
