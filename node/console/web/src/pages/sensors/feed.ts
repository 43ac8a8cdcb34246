import type { Schemas } from '../../api/client'
import { i18n } from '../../words'

/**
 * Returns the display name of a feed (a source of traffic or logs). The node counts all replayed captures as one feed,
 * which gets a translated name.
 */
export const feedName = (f: Pick<Schemas['Feed'], 'id' | 'name'>) =>
  f.id === 'capture:replays' ? i18n.global.t('sensors.replays') : f.name
