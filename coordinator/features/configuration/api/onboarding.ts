import { showCustomer } from '../../../api/access/customers.ts'
import { change } from '../../../api/change.ts'
import type { ApiContext, ApiServer } from '../../../api/context.ts'
import { forwardNotes } from '../../../api/monitors/no-forward-mailbox.ts'
import { noReturnDomains, prepareGuides } from '../../../api/monitors/responder.ts'
import { testTokenOf } from '../../../api/monitors/responder-tests.ts'
import { readGatewayNotes, usesSms } from '../../../api/notifications/gateway-notes.ts'
import type { ResponderSystem } from '../../../contract/monitors/responder.ts'
import { forwardAddressOf } from '../../../core/monitors/forwards/guide.ts'
import { readNeighbors } from '../../../store/monitors/monitors.ts'
import { Onboarded, Onboarding } from '../contract/onboarding.ts'
import { onboard } from '../manage/onboarding/onboard.ts'
import type { OnboardedRow } from '../store/onboarding.ts'
import { showChange } from './config.ts'

const schema = {
  tags: ['customers'],
  operationId: 'onboardCustomer',
  summary: 'Onboard a customer',
  description:
    'Creates or updates a customer with its contacts, escalation policy and monitors. ' +
    'Everything is found by `external_id`, never by name, so the request is safe to repeat, also ' +
    'concurrently. Either all changes are made, or none. Omitted fields, whatever the customer added or ' +
    'moved, and a suspension stay as they are. `notes` names what was restored. Nothing is deleted. A new ' +
    'customer needs `name` and `service_level`.',
  body: Onboarding,
  response: { 200: Onboarded },
}

const suspended = 'The customer is suspended, so its monitors do not run.'
const needsSteps = (system: ResponderSystem) =>
  `No single command installs the responder for ${system}: see GET /v1/monitors/{id}/responder.`

export function registerOnboarding(app: ApiServer, context: ApiContext): void {
  app.post('/customers/onboard', { config: { needs: 'operator' }, schema }, async (request, reply) => {
    const { responder_system: system = 'postfix', ...input } = request.body
    const guideOf = await prepareGuides(context)
    const ofGateways = await readGatewayNotes(context, request.identity)
    return change(context, { request, reply }, async (tx): Promise<Onboarded> => {
      const { customer, monitors, changes, notes: found, ...ids } = await onboard(tx, request.identity, input)
      const notes = new Set(customer.suspended_at === null ? found : [suspended, ...found])
      const tested = monitors.flatMap(({ round_trip }) => round_trip?.address ?? [])
      const neighborsOf = await readNeighbors(tx.sql, customer.id, tested)
      const commandOf = ({ id, round_trip }: OnboardedRow) => {
        if (round_trip === null) return null
        const addresses = neighborsOf(round_trip.address)
        const guide = guideOf?.({ ...round_trip, addresses, testToken: testTokenOf(context, id) }, { system })
        if (!guide?.one_line) notes.add(guide ? needsSteps(system) : `${noReturnDomains(request.identity)}.`)
        return guide?.one_line?.command ?? null
      }
      const mailbox = context.settings.forwardMailbox?.address
      for (const note of forwardNotes(context, request.identity, monitors)) notes.add(note)
      const methods = (input.contacts ?? []).map((contact) => contact.methods)
      if (usesSms(monitors, methods)) for (const note of ofGateways) notes.add(note)
      const shown = monitors.map((monitor) => ({
        ...monitor,
        responder_command: commandOf(monitor),
        forward_address: forwardAddressOf(mailbox, monitor.forward_tag),
      }))
      return {
        ...ids,
        customer: showCustomer(customer),
        monitors: shown,
        changes: changes.map(showChange),
        notes: [...notes],
      }
    })
  })
}
