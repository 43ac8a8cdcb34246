// What people do on the pages of cases.

export const sees = (page, where, text) => page.locator(where, { hasText: text }).first().waitFor()
export const press = (page, where, text) => page.locator(where).locator('button:enabled, a', { hasText: text }).first().click()

/** Fills in fields by their names. `at` is so many minutes ago, and a boolean sets a checkbox. */
export async function fill(page, within, { at, ...values }) {
  for (const [name, value] of Object.entries(values)) {
    const field = page.locator(`${within} [name="${name}"]`)
    if (typeof value === 'boolean') await field.setChecked(value)
    else await ((await field.evaluate((e) => e.localName)) === 'select' ? field.selectOption(value) : field.fill(value))
  }
  if (!at) return
  await press(page, within, '更早')
  await page.fill(`${within} [name=at]`, new Date(Date.now() + (8 * 60 - at) * 60_000).toJSON().slice(0, 16))
}

/** Answers the open question, with the second factor if a signature asks for it. A refusal is thrown. */
export async function answer(page, values = {}) {
  await fill(page, 'dialog', values)
  await page.click('dialog .main')
  const factor = 'dialog [autocomplete=one-time-code]'
  await page.waitForSelector(`body:not(:has(dialog[open])), dialog .trouble, ${factor}`)
  if (await page.isVisible(factor)) {
    await page.fill(factor, page.account.codes.pop())
    await page.click('dialog .main')
    await page.waitForSelector('body:not(:has(dialog[open])), dialog .trouble')
  }
  if (await page.isVisible('dialog .trouble')) throw new Error(await page.textContent('dialog .trouble'))
}

/** Presses a button and answers its question. */
export async function does(page, where, text, values) {
  await press(page, where, text)
  await answer(page, values)
}

export async function fromMenu(page, text, values) {
  await page.getByLabel('其他操作').click()
  await does(page, '.menu .items', text, values)
}

export async function upload(page, name, text) {
  await page.setInputFiles('.drop input', { name, mimeType: 'text/plain', buffer: Buffer.from(text) })
  await sees(page, '.files', name)
}

export async function tick(page, name, { asked = false } = {}) {
  await page.getByRole('checkbox', { name }).click()
  if (asked) await answer(page)
  await page.getByRole('checkbox', { name, checked: true }).waitFor()
}

/** The overview shows, under one of the five kinds of monitoring, an alert of the last minutes. */
export async function watched({ open, until }, page, kind) {
  await until(`news of the kind ${kind}`, async () => {
    await open(page, '/situation?span=1h&view=manage', '.five section')
    return page.locator(`.five .${kind} .newest .note`, { hasText: /刚|秒|\b[1-4] 分/ }).count()
  })
}
