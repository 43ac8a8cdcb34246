import type { Schemas } from '../../api/client'
import { i18n } from '../../words'

/** The node counts all replayed captures as one source. */
export const feedName = (f: Pick<Schemas['Feed'], 'id' | 'name'>) =>
  f.id === 'capture:replays' ? i18n.global.t('sensors.replays') : f.name
