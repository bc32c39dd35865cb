/** Shows the certificates that a discovery did not trust, and lets the user trust each. */
import { calendarDay } from '../../../../common/durations.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import { type Trust, trustKeyOf, type UntrustedServer } from './trust.ts'

type Props = {
  servers: readonly UntrustedServer[]
  trusted: Trust
  onChange: (trusted: Trust) => void
}

export function UntrustedCertificates({ servers, trusted, onChange }: Props) {
  return [...Map.groupBy(servers, trustKeyOf)].map(([key, alike]) => {
    const [{ host, reason, certificate }] = alike as [UntrustedServer]
    const ports = [...new Set(alike.map(({ port }) => port))].join(' and ')
    const others = trusted.filter((one) => one !== key)
    return (
      <fieldset key={key} class="group stack">
        <legend>
          Certificate of {inUnicode(host)}, port {ports}
        </legend>
        <p class="tone-warn strong">{reason}</p>
        {certificate !== null && (
          <dl class="facts">
            <Fact name="Issued to" value={certificate.subject} />
            <Fact name="Issued by" value={certificate.issuer} />
            <Fact name="Valid until" value={calendarDay(Date.parse(certificate.valid_until))} />
            <Fact name="SHA-256" value={certificate.sha256} />
          </dl>
        )}
        {certificate?.pem ? (
          <div>
            <label class="check">
              <input
                type="checkbox"
                checked={trusted.includes(key)}
                onChange={(event) => onChange(event.currentTarget.checked ? [...others, key] : others)}
              />
              Trust this certificate
            </label>
            <p class="field-hint">
              First compare its SHA-256 with what{' '}
              <code>openssl x509 -noout -fingerprint -sha256 -in FILE</code> prints on the server. If another
              untrusted certificate replaces it, the tests fail.
            </p>
          </div>
        ) : (
          <p class="field-hint">
            This server gets no password until its certificate can be verified. If that has expired, renew it.
          </p>
        )}
      </fieldset>
    )
  })
}

const Fact = ({ name, value }: { name: string; value: string }) => (
  <div>
    <dt>{name}</dt>
    <dd>{value}</dd>
  </div>
)
