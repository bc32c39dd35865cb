/** The way to the pages that the navigation does not list, or only once they are in use. */
import { Page } from '../parts/page.tsx'

const features = [
  ['probes', 'Probes', 'Add a probe elsewhere, so that a network problem at one location alerts nobody.'],
  ['reporters', 'Mail queues', 'Watch the queue of a Postfix or Exim server, and learn where mail is stuck.'],
  ['dmarc', 'DMARC and TLS reports', 'See who sends as your domains, and what other providers reject.'],
  ['customers', 'Customers', 'Monitor mail for others, each with their own contacts, reports and sign-in.'],
  ['service-levels', 'Service levels', 'Limit the interval, locations and SMS of each customer.'],
  ['team', 'On-call team', 'Alert your own staff for the monitors of all customers.'],
]

export function MoreFeatures() {
  return (
    <Page title="More features" about="Mailscout keeps these out of your way until you use them.">
      <ul class="panel rows">
        {features.map(([path, title, about]) => (
          <li key={path}>
            <a href={`#/${path}`}>{title}</a>
            <p class="quiet">{about}</p>
          </li>
        ))}
      </ul>
    </Page>
  )
}
