/**
 * Decides whether a rejection concerns the probe (its address, domain, behavior or message format) rather
 * than the customer. This is a guess from the wording, so it never decides alone: a rejection that no other
 * location contradicts is an outage (coordinator/core/evaluation/counting.ts). A response that matches no
 * rule counts as the customer's fault, because "554 5.7.1 Relay access denied" is one, and shares its code
 * with many blocklists.
 */

import { isIP } from 'node:net'
import { responseCharsMax } from '../../common/limits.ts'
import { isBlockedForward } from '../../common/mail/blocked-forward.ts'
import { findStatus } from '../../common/mail/bounce-text.ts'
import { anyOf } from '../../common/patterns.ts'
import { scopeOf } from '../../common/smtp/address-policy.ts'
import type { TestResult } from '../../common/wire/results.ts'
import { type Rule, rules, type Topic } from './refusal-rules.ts'

/** A response may name only the blocklist that lists our address. */
const blocklistHost = anyOf(
  '(^|\\.)(spamhaus|spamcop|sorbs|barracuda(central|networks)|uceprotect|abuseat)\\.(org|net|com)$',
  '(^|\\.)(senderscore|senderbase|mailspike|cloudmark)\\.(org|net|com)$',
)

/**
 * Removes addresses, links and host names, which say nothing about the reason: a customer's server may well
 * be called spamfilter.example. A link with an `ip=` parameter keeps it, since it shows that an IP address is
 * the cause.
 */
function withoutNames(text: string): string {
  const host = (name: string) => (blocklistHost.test(name) ? 'dnsbl' : '-')
  return text
    .slice(0, responseCharsMax)
    .replace(/[^\s<>()[\]:,;"]+@[\w.-]+/g, '@')
    .replace(
      /\bhttps?:\/\/([\w.-]+)\S*/gi,
      (link, name) => `${host(name)}${/[?&]ip=/.test(link) ? ' ip=' : ''}`,
    )
    .replace(/(?<![\w.-])(?!resolver\.)([\w-]+\.)+[a-z]{2,}(?![\w-])/gi, host)
    .replace(/\s+/g, ' ')
    .trim()
}

/** Whether the server's response blames the probe. `status`: its enhanced status code, if any. */
export const isAboutProbe = (status: string | undefined, response: string): boolean =>
  !isBlockedForward(response, status) && ruleFor(status, response)?.isAboutUs === true

/** Whether a response that `isAboutProbe` names the probe's address, domain or behavior. */
export const namesProbe = (status: string | undefined, response: string, serverAddress?: string): boolean =>
  isAboutProbe(status, response) &&
  (ruleFor(status, response)?.isVague !== true || quotesClient(response, serverAddress))

/** A public address other than the server's is the client's. A filter behind the server has a private one. */
const quotesClient = (response: string, serverAddress?: string): boolean =>
  (
    response.slice(0, responseCharsMax).match(/(\d{1,3}\.){3}\d{1,3}|[\da-f]{1,4}(:[\da-f]{0,4}){2,7}/gi) ??
    []
  ).some((address) => isIP(address) !== 0 && address !== serverAddress && scopeOf(address) === 'internet')

/** A deferral by policy that names no reason. A command that tests once cannot wait to see whose it is. */
export const isVagueDeferral = ({ outcome, detail }: Pick<TestResult, 'outcome' | 'detail'>): boolean =>
  outcome === 'deferred' && detail.stage !== 'auth' && isAboutProbe(undefined, detail.server_words ?? '')

/** What the rejection is about, or undefined if its wording does not show that. */
export const rejectionTopicOf = (status: string | undefined, response: string): Topic | undefined =>
  ruleFor(status, response)?.topic

function ruleFor(status: string | undefined, response: string): Rule | undefined {
  const text = withoutNames(response)
  // Prefer the code in the text, because a bounce may give a vaguer one: 5.0.0 with `550 5.7.26 …`.
  const exact = findStatus(text) ?? status ?? ''
  return rules.find(
    (candidate) =>
      candidate.status?.test(exact) === true ||
      candidate.pattern?.some((pattern) => pattern.test(text)) === true,
  )
}
