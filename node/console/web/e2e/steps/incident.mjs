import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { answer, does, fill, fromMenu, press, sees, tick, upload } from '../casework.mjs'
import { draftCurrentReport } from '../issue-report.mjs'
import { attackedBefore } from '../traffic.mjs'

export const pages = [{ name: 'incidents', path: '/incidents', role: 'duty', site: 'city', ready: '.row' }]

const title = '天河区政务服务网服务器被植入网页后门'
const head = '.object-head'
const clock = (id) => `[data-clock="${id}"]`

// One incident from its alert to the monthly report. No clock is moved: the attack is 45 minutes old, and the officer writes down when things happened.
export default async function (stage) {
  const { step, person, open, examine, check, call } = stage
  let county, city, path

  /** The city takes the steps of a chain one after the other. */
  async function approve(subject) {
    const chain = `[data-chain="${subject}"]`
    await city.waitForSelector(chain)
    for (let i = 1; i <= (await city.locator(`${chain} li`).count()); i++) await does(city, `${chain} li:nth-child(${i})`, '…')
    assert.equal(await city.locator(`${chain} [aria-label*=SM2]`).count(), 2)
  }

  await step('a web-shell alert becomes an incident, which the plan grades III', async () => {
    await attackedBefore(stage, 'county', '198.51.100.26', 45)
    county = await person('duty', 'county')
    await open(county, '/alerts?q=198.51.100.26', '.group:has-text("网页后门")')
    for (const row of await county.locator('.group').allTextContents()) await county.keyboard.type(/网页后门|Log4j/.test(row) ? 'jx' : 'j')
    await county.keyboard.press('i')
    await answer(county, { title })
    await sees(county, '.case-story', '10.106.8.11')
    await county.getByText(/^告警和证据 \d+$/).click()
    await sees(county, '.path:has(+ .timeline)', '网页后门')
    // A rule of the demo and a built-in detection each report both acts. The server's answer does not lead on to the next victim.
    await county.click('.path:has(+ .timeline) button.link')
    const lines = await county.locator('.path:has(+ .timeline) li').allInnerTexts()
    // Alerts are grouped by day, so an act that is repeated after midnight has two lines.
    const acts = new Set(lines.map((line) => line.replace(/(\d\d-\d\d )?\d\d:\d\d/, '')))
    const ends = [...acts].map((act) => String(act.match(/\d+(\.\d+){3}/g)))
    assert.deepEqual(ends, ['198.51.100.26,10.106.8.11', '198.51.100.26,10.106.8.11', '198.51.100.26,10.106.8.13', '198.51.100.26,10.106.8.13'])
    path = new URL(county.url()).pathname
    await does(county, clock('report.first'), '记录通话', { answered: '陈志远', at: 32 })

    await press(county, head, '核实并定级')
    await fill(county, 'dialog', { class: 'backdoor implantation', object: 'important', loss: 'fairly_large', at: 26 })
    await sees(county, '.advice', /III 级.*C-1\.4 \(3\)/)
    await examine(county, { name: 'incident-grading' })
    await answer(county)
    await sees(county, head, 'III 级 · 较大')
  })

  await step('one call is on time; the home page leads to the other, which is late', async () => {
    await press(county, head, '记录通话')
    await sees(county, '.phones', /100\d{8}/)
    // The dialog lists every call that is owed. Only the first has been made.
    for (const id of ['report.call-gov', 'report.call-party', 'national.other']) await county.uncheck(`dialog [data-duty="${id}"] [type=checkbox]`)
    await examine(county, { name: 'incident-calls' })
    await answer(county, { answered: '罗文斌', at: 23 })
    await does(county, clock('national.other'), '记录通话', { answered: '黄立新' })
    await does(county, clock('report.call-gov'), '记录通话', { answered: '周敏', at: 15 })
    await sees(county, clock('report.call-gov'), '按时')
    await open(county, '/situation', '.needs li:first-child:has-text("已超时")')
    await does(county, `.needs li:has-text("${title}")`, '记录通话', { answered: '梁海燕' })
    await sees(county, clock('report.call-party'), /迟 \d+ 分/)
  })

  await step('the city starts the response by its chain of signatures', async () => {
    city = await person('leader', 'city')
    await open(city, path)
    await approve('start response')
    await sees(county, '.tasks', '24小时值班')
    await tick(county, '确定攻击方法', { asked: true })
    await tick(county, '保护现场', { asked: true })
    await does(county, '.topic:has(.tasks)', '添加', { text: '清除后门并修补漏洞', owner: '何俊杰', needs: 'evidence taken' })
    await does(county, '.topic:has(h2:text("工作组"))', '添加', { name: '何俊杰', duty: '技术', office: '政务服务中心', phone: '10000000202' })
    await sees(county, '.tasks', '先要完成：留存证据')
    await sees(county, clock('progress.office'), '已用')
    await county.locator('.case-columns > *').evaluateAll((all) => all.forEach((column) => column.scrollTo(0, 0)))
    await examine(county, { name: 'incident', also: ['en', 'dark', '1366'] })
  })

  await step('the written report names its gaps, keeps the words of two writers, is signed, and goes in time', async () => {
    await press(county, clock('report.paper-gov'), '编写报告')
    await sees(county, 'main', '建议内容')
    await fill(county, 'main', { 危害程度: '服务器被控制，攻击者执行过命令', 社会稳定情况: '平稳，没有发现相关舆情', 事态发展趋势: '已断开外网，没有发现扩散' })
    assert.equal(await county.inputValue('[name=可能造成的损失]'), '系统损失：较大')
    await county.fill('[name=可能造成的损失]', '')
    await press(county, head, '补全必填项')
    await county.waitForSelector('[name=可能造成的损失]:focus')
    await sees(county, '.saved', '已保存')
    await examine(county, { name: 'incident-report', also: ['en'] })

    await fill(county, 'main', { 可能造成的损失: '网上办事暂停，已引导到窗口办理', 其他与事件相关内容: '已向公安机关报案' })
    const colleague = await person('analyst', 'county')
    await call(colleague, 'PATCH', `${path.replace('incidents', 'cases')}/forms/incident report`, { fields: { 其他与事件相关内容: '厂商已到场' } })
    await county.keyboard.press('Tab')
    await sees(county, '.form-fields', '内容均已保留')

    const approver = await person('leader', 'county') // its authors cannot approve it
    await open(approver, county.url().slice(new URL(county.url()).origin.length), '.form-fields')
    for (const verb of ['审核', '签发']) await does(approver, head, verb)
    await sees(county, head, /(?<!审批并)报送…/)
    await does(county, head, '报送')
    for (const id of ['report.paper-gov', 'report.paper-party']) await sees(county, clock(id), /按时.*有回执/)
  })

  await step('the city signs for the report, and sees who was late', async () => {
    await sees(city, clock('report.call-party'), /迟 \d+ 分/)
    await press(city, '.papers', '查看')
    for (const text of ['厂商已到场', '已向公安机关报案']) await sees(city, '.paper-sheet', text)
    await does(city, head, '签收')
    await press(city, head, '公文')
    const [pdf] = await Promise.all([city.waitForEvent('download'), press(city, head, 'PDF')])
    assert.match(await readFile(await pdf.path(), 'latin1'), /^%PDF-/)
    await examine(city, { name: 'incident-received' })
    await open(city, '/reports/statistics#reporting', `tr:has-text("区委办公室"):has([data-fault=late].bad) a[href="${path}"]`)
    assert.equal(await city.locator(`.reporting-record a[href="${path}"]`).count(), 1)
    await examine(city, { name: 'lateness' })
    await city.click(`a[href="${path}"]`)
  })

  await step('nothing is cleaned before the evidence is taken, nothing closed before a retest; then the archive is read-only', async () => {
    assert.ok(await county.getByRole('checkbox', { name: '清除后门' }).isDisabled())
    await upload(county, 'access.log', 'POST /images/logo.php\n')
    await fromMenu(county, '留存证据')
    await tick(county, '清除后门')
    await does(county, clock('closure.3'), '处置完成')
    await approve('end response')
    await press(county, clock('review'), '调查报告')
    const review = { 起因: '上传目录能执行脚本', 性质: '责任事件', 影响: '停机半小时', 责任: '运维方', 处理意见: '通报批评', 改进措施: '上传目录禁止执行' }
    await fill(county, 'main', review)
    await does(county, head, '提交调查报告')
    await county.getByLabel('其他操作').click()
    await sees(county, '.menu button:disabled', /结案.*复测没有通过/)
    await does(county, '.menu .items', '记录复测', { result: 'passed' })
    await press(county, head, '结案归档')
    // Neither host is contained, so only the one that the incident was opened for is ticked.
    await sees(county, 'dialog .closing-host:has(:checked)', /事件主机.*未隔离/s)
    assert.equal(await county.locator('dialog [name=hosts]:checked').count(), 1)
    const unticked = await county.locator('dialog [name=hosts]:not(:checked)').evaluateAll((all) => all.map((box) => box.value))
    await check(county, 'closing dialog')
    await answer(county)
    await sees(county, '.toast', '1 台主机标记为已清除')
    for (const id of unticked) assert.equal((await call(county, 'GET', `/compromised/hosts/${id}`)).host.state, 'open')
    for (const page of [county, city]) await sees(page, head, '只能查看')
    await assert.rejects(call(county, 'POST', `${path.replace('incidents', 'cases')}/events`, { what: 'noted', text: '补一句' }), /read-only/)
    await check(county, 'archived incident')
  })

  await step('the monthly report has the incident in it', async () => {
    await city.context().close()
    await open(county, '/reports')
    await draftCurrentReport(county, '月')
    await sees(county, '#section-incidents', title)
  })

  await step('a call from the public is taken down, is offered the like case, and is a false alarm', async () => {
    await open(county, '/incidents')
    await press(county, 'main', '登记事件')
    await fill(county, 'dialog', {
      title: '群众反映教育局网站有可疑页面',
      source: 'public',
      informant: '王先生',
      unit: 'education',
      class: 'backdoor implantation',
    })
    await examine(county, { name: 'incident-intake' })
    await answer(county)
    await sees(county, '.like', title)
    await fromMenu(county, '误报', { outcome: 'false alarm', reason: '是网站自己的活动页' })
    await sees(county, head, /误报.*只能查看/)
  })
}
