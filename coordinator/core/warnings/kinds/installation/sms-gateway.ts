/** An SMS gateway fails real notifications. Whoever sends a test sees its failure at once. */
import { gatewayStatus } from '../../../notifications/sms/delivery.ts'
import type { InstallationEvidence } from '../../evidence.ts'
import { fault, type Sighting } from '../../fault.ts'

export const smsGatewayFailing = fault<InstallationEvidence>({
  title: 'SMS gateway failing',
  advice: 'Check its login, credit and sender under Settings > SMS gateways, and send a test SMS there.',
  find: ({ sms_gateways }) =>
    sms_gateways.flatMap((gateway): Sighting[] => {
      const state = gatewayStatus(gateway)
      if (state.status === 'proven' || state.status === 'accepting') return []
      const named = { key: gateway.name, name: `Gateway ${gateway.name}` }
      const fails = (state.status === 'refusing' || state.status === 'lost') && state.affects_alerts
      // Changed settings end the fault only when they have worked.
      if (!fails) return [{ ...named, text: null }]
      const what = state.status === 'lost' ? 'Carriers block its SMS' : 'It does not accept SMS'
      return [{ ...named, text: `${what}: ${state.said}`, brief: { forms: [what], quote: state.said } }]
    }),
})
