/**
 * Advice that only the operator can follow, each with what a customer is told instead. Text that is stored or
 * sent to several people has no single reader, and so names neither a command nor a setting.
 */

const remedies = {
  allow_destination: {
    operator:
      'it can be allowed under Settings > Private networks for alerts, or with MAILSCOUT_ALLOW_TARGETS',
    customer: 'ask your provider to allow it',
  },
  allow_target: {
    operator:
      "Allow the network: in the settings for the built-in probe, or in another probe's " +
      'MAILSCOUT_ALLOW_TARGETS.',
    customer: 'Ask your provider to allow the network.',
  },
  add_relay: {
    operator: 'To test delivery anyway, give the probe an account for test messages as its relay.',
    customer: 'To test delivery anyway, ask your provider.',
  },
  add_discoverer: { operator: 'start or upgrade a probe', customer: 'ask your provider' },
  add_return_domain: {
    operator: 'enroll one, or list the domains in MAILSCOUT_RETURN_DOMAINS',
    customer: 'ask your provider',
  },
  add_forward_mailbox: {
    operator: 'set one up under Settings > Forward mailbox, or with PUT /v1/settings/forward-mailbox',
    customer: 'ask your provider',
  },
  use_sign_in_link: {
    operator: 'Sign in with a link from "mailscout sign-in" first',
    customer: 'Ask your administrator or your provider for an invitation',
  },
  read_log: {
    operator: 'For details, search the log for request',
    customer: 'If it happens again, tell your provider about request',
  },
}

/** An API key or a person. Those without a customer belong to the operator. */
export type Reader = { customer_id: string | null }
export const operatorReader: Reader = { customer_id: null }

export const remedyFor = ({ customer_id }: Reader, remedy: keyof typeof remedies): string =>
  remedies[remedy][customer_id === null ? 'operator' : 'customer']
