// Uses WordPress and MediaWiki in Chromium as editors and readers do: use-cms.mjs POSTS WORDPRESS MEDIAWIKI
//
// In POSTS a line "== title" begins a post, "? words" is a search and "> text" a comment. Code stands between lines of three back quotes, or in single ones.
import { readFileSync } from 'node:fs'
import { chromium } from 'playwright-core'

/* global wp */
const [file, wordpress, wiki] = process.argv.slice(2)
const password = 'only-for-this-test'
const posts = readFileSync(file, 'utf8')
  .split(/^== /m)
  .slice(1)
  .map((text) => {
    const [title, ...lines] = text.trimEnd().split('\n')
    const marked = (sign) => lines.filter((l) => l.startsWith(sign)).map((l) => l.slice(2))
    const parts = lines
      .filter((l) => !/^[?>] /.test(l))
      .join('\n')
      .split(/^```.*$/m)
      .map((p) => p.trim())
    return { title, parts, searches: marked('? '), comments: marked('> ') }
  })

const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: ['--host-resolver-rules=MAP localhost 127.0.0.1, MAP * ~NOTFOUND'] })
async function open() {
  const page = await (await browser.newContext({ locale: 'zh-CN' })).newPage()
  page.setDefaultTimeout(180_000)
  page.on('dialog', (d) => d.accept())
  return page
}
const ready = { waitUntil: 'domcontentloaded' }
const submit = (page, button) => Promise.all([page.waitForNavigation(ready), page.$eval(button, (b) => b.click())])
const type = (page, field, text) => page.$eval(field, (f, t) => (f.value = t), text)
const picture = async (page) => ({ name: '截图 (1).png', mimeType: 'image/png', buffer: await page.screenshot() })

async function useWordPress() {
  const page = await open()
  await page.goto(`${wordpress}/wp-login.php`, ready)
  await type(page, '#user_login', 'admin')
  await type(page, '#user_pass', password)
  await submit(page, '#wp-submit')
  await page.goto(`${wordpress}/wp-admin/post-new.php`)
  await page.waitForFunction(() => window.wp?.data?.select('core/editor').getCurrentPostId())
  for (const post of posts) {
    // The block editor's own serializer and REST client.
    post.link = await page.evaluate(async ({ title, parts }) => {
      const escape = (s) => s.replaceAll('&', '&amp;').replaceAll('<', '&lt;')
      const blocks = parts.flatMap((part, i) =>
        i % 2
          ? wp.blocks.createBlock('core/code', { content: escape(part) })
          : part
              .split('\n')
              .filter(Boolean)
              .map((p) => wp.blocks.createBlock('core/paragraph', { content: escape(p).replace(/`(.+?)`/g, '<code>$1</code>') })),
      )
      const save = (post) => wp.data.dispatch('core').saveEntityRecord('postType', 'post', post, { throwOnError: true })
      const { id } = await save({ title, content: wp.blocks.serialize(blocks.slice(0, 2)), status: 'draft' })
      return (await save({ id, content: wp.blocks.serialize(blocks), status: 'publish' })).link
    }, post)
  }
  for (const post of posts) {
    for (const comment of post.comments) {
      await page.goto(post.link, ready)
      await type(page, '#comment', comment)
      await submit(page, '#submit')
    }
    for (const words of post.searches) await page.goto(`${wordpress}/?${new URLSearchParams({ s: words })}`, ready)
  }
  await page.goto(`${wordpress}/wp-admin/media-new.php?browser-uploader`, ready)
  await page.setInputFiles('#async-upload', await picture(page))
  await submit(page, '#html-upload')
  for (const settings of ['options-general', 'options-discussion', 'profile']) {
    await page.goto(`${wordpress}/wp-admin/${settings}.php`, ready)
    await submit(page, '#submit')
  }
  for (const path of ['wp-admin/edit.php?orderby=title&order=asc', 'wp-admin/edit-comments.php', '?feed=rss2'])
    await page.goto(`${wordpress}/${path}`, ready).catch(() => {})
}

async function useMediaWiki() {
  const page = await open()
  const go = (query) => page.goto(`${wiki}/index.php?${new URLSearchParams(query)}`, ready)
  await go({ title: 'Special:UserLogin' })
  await type(page, '#wpName1', 'Admin')
  await type(page, '#wpPassword1', password)
  await submit(page, '#wpLoginAttempt')
  for (const [n, { title, parts, searches, comments }] of posts.entries()) {
    const block = (code) => (n % 2 ? `<pre>\n${code}\n</pre>` : `<syntaxhighlight lang="text">\n${code}\n</syntaxhighlight>`)
    await go({ title, action: 'edit' })
    await type(
      page,
      '#wpTextbox1',
      parts.map((p, i) => (i % 2 ? block(p) : p.replace(/`(.+?)`/g, '<code><nowiki>$1</nowiki></code>'))).join('\n\n') + '\n[[Category:手册]]',
    )
    await type(page, '#wpSummary', title)
    if (n % 3 === 0) await submit(page, '#wpPreview')
    await submit(page, '#wpSave')
    for (const comment of comments) {
      await go({ title: `Talk:${title}`, action: 'edit', section: 'new' })
      await type(page, '#wpSummary', 'Re')
      await type(page, '#wpTextbox1', `${comment} ~~~~`)
      await submit(page, '#wpSave')
    }
    for (const search of searches) {
      await page.evaluate((search) => fetch(`/api.php?${new URLSearchParams({ action: 'opensearch', format: 'json', search, namespace: '0|1' })}`), search)
      await go({ search, title: 'Special:Search', fulltext: 1 })
    }
    if (n % 4 === 0) await go({ title, action: 'history' })
  }
  await go({ title: 'Special:Upload' })
  await page.setInputFiles('#wpUploadFile', await picture(page))
  await submit(page, 'input[name=wpUpload]')
  for (const title of ['Special:RecentChanges', 'Special:AllPages', 'Category:手册']) await go({ title })
}

try {
  await Promise.all([useWordPress(), useMediaWiki()])
} finally {
  await browser.close()
}
