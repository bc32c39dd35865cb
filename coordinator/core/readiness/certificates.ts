/** The certificates that an offline root key has signed. With an online key the list has no such item. */
import { certificateExpiring } from '../warnings/kinds/installation/certificate.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

export function offlineCertificates(facts: ReadinessFacts): ReadinessItem | null {
  if (facts.offline_certificates === undefined) return null
  const title = 'Certificates'
  const faults = certificateExpiring.observe(facts).map(({ facts: { name, text } }) => `${name}: ${text}`)
  if (faults.length === 0) return item('certificates', title, 'ok', 'None expires soon.')
  return item('certificates', title, 'warning', faults.join(' '), {
    consequence: 'Without a valid certificate, probes get no assignments or no replies.',
    steps: [step(certificateExpiring.advice)],
  })
}
