/** The status as a small image for other sites. */

import { html } from '../../../helpers/html.ts'
import type { PublicStatus } from '../contract/public-status.ts'
import type { Status } from '../core/current.ts'
import { fitForXml, statusNames } from './text.ts'

const colors: Record<Status, string> = {
  operational: '#0c6e44',
  degraded: '#8a5200',
  outage: '#b3211f',
  maintenance: '#0b63c4',
  unknown: '#667480',
}
const labelWidth = 50

export function renderBadge({ title, status }: PublicStatus): string {
  const word = statusNames[status]
  const wordWidth = 7 * word.length + 14
  const width = labelWidth + wordWidth
  return fitForXml(
    html`<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="20" role="img">
<title>${title}: ${word}</title>
<clipPath id="round"><rect width="${width}" height="20" rx="4"/></clipPath>
<g clip-path="url(#round)">
<rect width="${labelWidth}" height="20" fill="#333d46"/>
<rect x="${labelWidth}" width="${wordWidth}" height="20" fill="${colors[status]}"/>
</g>
<g fill="#fff" font-family="Verdana,DejaVu Sans,sans-serif" font-size="11" text-anchor="middle">
<text x="${labelWidth / 2}" y="14">Status</text>
<text x="${labelWidth + wordWidth / 2}" y="14">${word}</text>
</g>
</svg>
`.text,
  )
}
