import type { Schemas } from '../api/client'
import { i18n } from '.'

/** Picks the user's language from a text that the node sends in both languages. */
export const localizedWording = (w: Schemas['Wording']) => w[i18n.global.locale.value]
