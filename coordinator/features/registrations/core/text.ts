/** The words for a registration, on the domain's page and in its warning. */
import { calendarDay } from '../../../../common/durations.ts'
import type { Brief } from '../../../core/notifications/brief.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import { type Answer, type Dependency, expiryOf, type Failure, type Hold, stateOf } from './registration.ts'

export type Answered = Dependency & { answer: Answer }

const holdTexts: Record<Hold, { is: string; fix: string }> = {
  'redemption period': {
    is: 'was deleted (redemption period)',
    fix: 'Ask the registrar to restore it now',
  },
  'pending delete': {
    is: 'is being deleted (pending delete)',
    fix: 'Ask the registrar whether it can be restored',
  },
  'server hold': {
    is: 'is suspended by its registry (server hold)',
    fix: 'Ask the registrar how to lift the hold',
  },
  'client hold': {
    is: 'is suspended by its registrar (client hold)',
    fix: 'Ask the registrar how to lift the hold',
  },
  inactive: {
    is: 'is not in DNS (inactive)',
    fix: 'Check that it is paid for and has name servers',
  },
}

function predicateOf(answer: Answer): string {
  const [hold] = answer.holds
  if (hold !== undefined) return holdTexts[hold].is
  const expiresMs = expiryOf(answer)
  if (expiresMs === null) return 'is registered, but its registry publishes no expiration date'
  if (stateOf(answer) === 'registered') return `is registered until ${calendarDay(expiresMs)}`
  return `${expiresMs <= answer.at_ms ? 'expired' : 'expires'} on ${calendarDay(expiresMs)}`
}

export function detailOf({ name, answer }: Answered): string {
  const { registry_ms, holds } = answer
  const sentence = `${inUnicode(name)} ${predicateOf(answer)}`
  if (holds.length > 0 || registry_ms === null) return `${sentence}.`
  const registryDay = calendarDay(registry_ms)
  return registryDay === calendarDay(expiryOf(answer) ?? registry_ms)
    ? `${sentence}.`
    : `${sentence}, according to its registrar. The registry shows ${registryDay}.`
}

export function impactOf({ is_own, answer }: Answered): string {
  if (!is_own) return 'Your mail depends on host names in that domain.'
  return answer.holds.length > 0
    ? 'Such a domain is taken out of DNS, so its mail stops as caches expire.'
    : 'The registrar can take an expired domain out of DNS at any time, which stops its mail.'
}

function actionOf({ is_own, answer }: Answered): string {
  const [hold] = answer.holds
  if (!is_own) return 'Tell its owner'
  if (hold !== undefined) return holdTexts[hold].fix
  return stateOf(answer) === 'expired' ? 'Renew it now' : 'Renew it, or check that it renews automatically'
}

export const fixOf = (registration: Answered): string => `${actionOf(registration)}.`

export function briefOf(registration: Answered): Brief {
  const { name, is_own, answer } = registration
  const domain = is_own ? 'domain' : "mail host's domain"
  const predicate = predicateOf(answer)
  const [hold] = answer.holds
  return {
    forms: [
      `${domain} ${name} ${predicate}`,
      `${domain} ${predicate}`,
      ...(hold ? [`${domain}: ${hold}`] : []),
    ],
    notes: [actionOf(registration)],
  }
}

export function failureText(failure: Failure): string {
  switch (failure.code) {
    case 'no_bootstrap':
      return "The list of registries could not be read. The coordinator's log has the reason."
    case 'no_service':
      return 'No RDAP service is listed for its registry.'
    case 'not_found':
      return 'The registry has no record of it.'
    case 'rate_limited':
      return 'The registry has asked for fewer requests.'
    case 'invalid':
      return "The registry's response could not be read."
    case 'bad_redirect':
      return 'The registry redirects too often, or to an unusable address.'
    case 'http_error':
      return `The registry responded with status ${failure.status}.`
    case 'unreachable':
      return `${failure.error}.`
  }
}
