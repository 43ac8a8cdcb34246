import type { Schemas } from '../api/client'
import { i18n } from '.'

/** Of a text that the node sends in both languages, the reader's. */
export const localizedWording = (w: Schemas['Wording']) => w[i18n.global.locale.value]
