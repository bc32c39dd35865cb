import type { TestApi } from '../coordinator/api.ts'

/** Sends and confirms a test SMS, so that responses have no note about the gateway. */
export async function proveGateway({ operator }: TestApi): Promise<void> {
  const { body } = await operator('POST', '/v1/sms-tests', { gateway: 'kannel', address: '+61491570006' })
  await operator('POST', `/v1/sms-tests/${body.id}/answer`, { arrived: true })
}
