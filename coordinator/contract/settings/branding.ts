import { type Static, Type } from 'typebox'
import { logoBytesMax, logoPixelsMax } from '../../core/settings/logo.ts'
import { nameSchemas } from '../names.ts'
import { Etag, field, Name, orNull, partial, Text } from '../schemas.ts'

const onePixel =
  'data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9' +
  'awAAAABJRU5ErkJggg=='

const branding = {
  name: field(Type.Union([Name, Type.Null()]), "The operator's name; null for none", 'Northwind IT'),
  logo: field(
    Type.Union([Type.String({ verbatim: true, expects: 'a data URL', examples: [onePixel] }), Type.Null()]),
    `The logo as a data URL: a PNG or JPEG of at most ${logoBytesMax / 1024} KiB and ${logoPixelsMax} ` +
      'pixels in each direction; null for none',
    onePixel,
  ),
}

export const Branding = Type.Object({ ...branding, etag: Etag })
export const BrandingChange = partial(branding)

export const ShownBranding = Type.Object(
  {
    name: branding.name,
    logo_path: field(
      orNull(Text),
      'Where the logo is, relative to the dashboard; null for none',
      'logo?v=k3J9wQ2v',
    ),
  },
  { description: "The operator's name and logo" },
)
export type ShownBranding = Static<typeof ShownBranding>

nameSchemas({ Branding, BrandingChange, ShownBranding })
