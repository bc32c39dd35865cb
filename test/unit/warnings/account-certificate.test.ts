import { expect, test } from 'vitest'
import { dayMs } from '../../../common/durations.ts'
import type { Certificate } from '../../../common/wire/results.ts'
import type { InstallationEvidence, OwnAccount } from '../../../coordinator/core/warnings/evidence.ts'
import { accountCertificate } from '../../../coordinator/core/warnings/kinds/installation/account-certificate.ts'

const now_ms = Date.UTC(2031, 0, 6)
const ending = (days: number): Certificate => ({
  subject: 'mail.hoster.example',
  issuer: 'R11',
  valid_from: now_ms + (days - 90) * dayMs,
  valid_until: now_ms + days * dayMs,
})

function evidenceOf(
  certificate: Certificate | null,
  accounts: OwnAccount[] = ['forwards'],
  state = 'connected',
) {
  const seen = (port: number) => ({ host: 'mail.hoster.example', port, certificate })
  return {
    now_ms,
    account_certificates: accounts.map((account) => ({ account, ...seen(993) })),
    probes: [{ name: 'eu-1', state, health: { certificates: [seen(993), seen(587)] } }],
  } as unknown as InstallationEvidence
}
const { observe, isOver } = accountCertificate
const open = () => observe(evidenceOf(ending(2))).map(({ facts }) => facts)

test('one certificate is one fault, which names its accounts', () => {
  expect(observe(evidenceOf(ending(13)))).toEqual([])
  expect(open()).toMatchObject([
    {
      name: 'Certificate of mail.hoster.example',
      text: 'It expires on 8 Jan 2031. Needed for the forward mailbox, the account for test messages of eu-1.',
    },
  ])
})

test('it ends with a renewal or with its accounts, but not because the certificate is unknown', () => {
  const [facts = expect.fail()] = open()
  expect(isOver(facts, evidenceOf(ending(89)))).toBe(true)
  expect(isOver(facts, { ...evidenceOf(null, []), probes: [] })).toBe(true)
  expect(isOver(facts, evidenceOf(null))).toBe(false)
  expect(isOver(facts, evidenceOf(ending(2), [], 'lost'))).toBe(false)
})

test('an expired one opens no second fault beside that of a failing account', () => {
  expect(observe(evidenceOf(ending(-1)))).toEqual([])
  expect(observe(evidenceOf(ending(-1), ['alerts']))).toHaveLength(1)
  expect(observe({ ...evidenceOf(ending(2)), now_ms: now_ms + 3 * dayMs }, open())).toHaveLength(1)
})
