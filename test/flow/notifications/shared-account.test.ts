/** One account for test messages and alert e-mails. */
import { expect, onTestFinished, test } from 'vitest'
import { sealSetting } from '../../../coordinator/settings/stored.ts'
import { saveSetting } from '../../../coordinator/store/settings/settings.ts'
import { startTestApi } from '../../support/coordinator/api.ts'
import { testKeys, testSettings } from '../../support/coordinator/settings.ts'

test('alert e-mails follow the account for test messages, until they get their own or it is removed', async () => {
  const settings = testSettings()
  const api = await startTestApi({ settings })
  onTestFinished(api.stop)
  const change = (body: object) => api.operator('PATCH', '/v1/settings', body)
  const server = { host: '127.0.0.1', port: 1, tls: 'starttls' }
  const storeAccount = async (password: string) => {
    const account = { address: 'scout@provider.example', user: 'scout', password, smtp: server, imap: server }
    await saveSetting(api.database.system, sealSetting(testKeys(), 'mail_account', account))
    await settings.load(api.database.system)
  }
  expect((await change({ smtp_uses_mail_account: true })).status).toBe(400)

  await storeAccount('first')
  const { body: shared } = await change({ smtp_uses_mail_account: true })
  await storeAccount('second')
  expect((await change(shared)).body).toEqual(shared)
  expect(settings.smtp).toEqual({
    dnsServers: [],
    ...server,
    user: 'scout',
    password: 'second',
    from: 'scout@provider.example',
  })

  const smtp = { ...server, from: 'alerts@other.example' }
  const { body: separate } = await change({ ...shared, smtp })
  expect([separate.smtp_uses_mail_account, settings.smtp]).toEqual([false, { ...smtp, dnsServers: [] }])

  expect((await change({ ...separate, smtp_uses_mail_account: true })).body).toEqual(shared)
  await api.operator('DELETE', '/v1/settings/mail-account')
  await storeAccount('third')
  expect(settings.smtp).toBeNull()
})
