import { expect, test } from 'vitest'
import type { Place } from './alert-stats'
import { findArea, placeSitesOnMap } from './map-sites'

const areasOf = (...codes: string[]) => codes.map((code) => ({ code }))
const site = (key: string, compromised?: number) => ({ key, compromised }) as Place

test.each([
  ['a city', ['440100', '440300'], '440300', '440300'],
  ['a county on the map of the province', ['440100', '440300'], '440106', '440100'],
  ['a township on the map of the province', ['440100'], '44010601', '440100'],
  ['a county on the map of its city', ['440106', '440111'], '440111', '440111'],
  ['a county that has an area of its own beside its city', ['440600', '440606'], '440606', '440606'],
  ['a map with codes of twelve digits', ['440106000000'], '440106', '440106000000'],
  ['a county whose code ends in a zero', ['440110', '440111'], '440111', '440111'],
  ['a county that was moved in from another city', ['440304', '440305'], '441521', undefined],
  ['a city on a map of counties', ['440106'], '440100', undefined],
])('the area of %s', (_, areas, code, want) => {
  expect(findArea(areasOf(...areas), code)?.code).toBe(want)
})

test('the marker of an area counts the hosts of all its sites, and no site is lost', () => {
  const sites = [site('440106', 2), site('440111', 17), site('440300'), site('440304', 1), site('449900', 3)]
  const { marked, unmapped } = placeSitesOnMap(areasOf('440100', '440200', '440300'), sites)
  expect(marked.map(({ marker }) => marker)).toEqual([site('440111', 19), undefined, site('440300', 1)])
  expect(unmapped).toEqual([site('449900', 3)])
})

test('an area is not shown as offline while one of its counties is online', () => {
  const sites: Place[] = [
    { ...site('440106', 9), state: 'offline' },
    { ...site('440111', 1), state: 'well' },
  ]
  expect(placeSitesOnMap(areasOf('440100'), sites).marked[0]?.marker).toMatchObject({ state: 'well', compromised: 10 })
})
