import { Type } from 'typebox'
import { logoBytesMax, logoPixelsMax } from '../../core/access/logo.ts'
import { nameSchemas } from '../names.ts'
import { Etag, field, Name, partial } from '../schemas.ts'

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

nameSchemas({ Branding, BrandingChange })
