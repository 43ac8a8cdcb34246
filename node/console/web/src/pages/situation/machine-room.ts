/** The metrics of a machine room, with their normal ranges. `word` is the key of a metric's name. */
const metrics: Record<string, { word: string; unit: string; min: number; max: number }> = {
  'room.temperature': { word: 'temperature', unit: '℃', min: 18, max: 27 },
  'room.humidity': { word: 'humidity', unit: '%', min: 20, max: 60 },
  'room.ups.charge': { word: 'charge', unit: '%', min: 80, max: 100 },
  'room.ups.on_battery': { word: 'on_battery', unit: 's', min: 0, max: 0 },
}

export const roomQuery = Object.keys(metrics)
  .map((name) => `metric.name:="${name}"`)
  .join(' OR ')

/** Returns the newest reading of each sensor, those outside their range first. */
export function latestReadings(events: Record<string, string>[]) {
  const oldestFirst = [...events].sort((a, b) => Date.parse(a['@timestamp']!) - Date.parse(b['@timestamp']!))
  const readings = oldestFirst.flatMap((e) => {
    const metric = metrics[e['metric.name'] ?? '']
    const value = Number(e['metric.value'])
    if (!metric || Number.isNaN(value)) return []
    const { word, unit, min, max } = metric
    const device = e['host.name'] ?? e['fengsui.sender'] ?? ''
    const range = min === max ? `${min} ${unit}` : `${min}–${max} ${unit}`
    const isNormal = value >= min && value <= max
    return {
      key: `${word} ${device} ${e['snmp.row'] ?? ''}`,
      word,
      unit,
      device,
      value,
      range,
      isNormal,
      at: e['@timestamp']!,
    }
  })
  const newest = [...new Map(readings.map((r) => [r.key, r])).values()]
  return newest.sort((a, b) => Number(a.isNormal) - Number(b.isNormal))
}
