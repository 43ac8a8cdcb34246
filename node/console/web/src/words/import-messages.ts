/* The node explains imports in English. These are its usual messages in Chinese; any other stays as the node said it. */

const days: Record<string, string> = { Monday: '一', Tuesday: '二', Wednesday: '三', Thursday: '四', Friday: '五', Saturday: '六', Sunday: '日' }

const messages: [RegExp, string | ((...found: string[]) => string)][] = [
  // any table
  [/^no row of headings was found: the file is empty$/, '文件是空的'],
  [/^no row of headings was found\b.*/s, '没有识别出表头：请为各列选择字段，或者使用模板'],
  [/^columns (\w+) \((".*")\) and (\w+) \((".*")\) both stand for .*/s, '$1 列 $2 和 $3 列 $4 对应同一个字段：请把其中一列设为“不导入”，或者修改表头'],
  [/^this is an older Office or WPS file\b.*/, '这是旧版 Office 或 WPS 文件（.xls、.et、.doc），或者设有密码：请另存为不带密码的 XLSX 或 CSV'],
  [/^this is a Word document\b.*/, '这是 Word 文档：请把其中的文字或表格复制到文本文件或 Excel 中'],
  [/^this is a PDF\b.*/, '这是 PDF：请把其中的文字或表格复制到文本文件或 Excel 中'],
  [/^line (\d+) has bytes that are not valid (.+?):.*/, '第 $1 行不是有效的 $2 编码：请另存为 UTF-8'],
  [/^the table holds only the template's example\b.*/, '表中只有模板里的示例：请换成实际内容'],
  // rosters
  [/^(".*") is not a person of the directory$/, '通讯录里没有 $1'],
  [/^(\d+) persons of the directory are called (.+): add the unit.*/, '通讯录里有 $1 人叫$2：请在括号里注明单位，或者填写编号'],
  [/^(\S+) is a (\w+day): the date or the weekday is wrong$/, (_, date, day) => `${date} 是星期${days[day!]}：日期或星期有误`],
  [/^write the date like (\S+) or (\S+)$/, '日期请写成 $1 或 $2'],
  [/^write (?:one shift's )?hours like (\S+)$/, '时间请写成 $1'],
  [/^there is no such day$/, '没有这一天'],
  [/^it has no date and no weekday$/, '没有日期，也没有星期'],
  [/^the table names nobody\b.*/, '表中没有人员：需要“值班员”或“带班领导”等列'],
  [/^the table ended on (\S+): .*/, '值班表到 $1 已经结束：今天以前的排班不能修改'],
  [/^days before today are left as they were: (\d+)$/, '今天以前的 $1 天保持不变'],
  [/^days between (\S+) and (\S+) that the table does not name .*: (\d+)$/, '$1 至 $2 之间有 $3 天不在表中，保持原排班'],
  [/^from (\S+) on, the earlier roster holds again$/, '从 $1 起恢复原排班'],
  [/^from (\S+) on, nobody is on duty\b.*/, '从 $1 起无人值班：请在此之前导入下一张值班表'],
  [/^posts that nobody holds: (\d+)$/, '$1 个岗位空缺'],
  [/^posts that go to somebody else\b.*: (\d+)$/, '$1 个岗位因换班或代理由他人值守'],
  [/^the table gives no hours for (.+): it begins at (\S+)$/, '表中没有$1的时间，按 $2 开始'],
  [/^the table gives no hours: a day of duty begins at (\S+)$/, '表中没有时间，按每天 $1 交接班'],
  [/^the shift from (\S+) ends at (\S+) in the table, .* at (\S+)$/, '$1 开始的班次在表中到 $2 结束，实际持续到 $3 下一班开始'],
  // lists
  [/the columns \[(.*)\] all hold addresses: .*/s, '$1 这几列都有地址，请确认要封禁的是哪一列'],
  [/^(".*") has no (address|date|URL)$/, (_, text, what) => `${text} 中没有${{ address: '地址', date: '日期', URL: '网址' }[what!]}`],
  [/^(\S+) is listed already$/, '$1 重复'],
  [/^the port is left out: the address is blocked on all ports$/, '忽略端口：该地址的所有端口都会被封禁'],
  [/^an address in the remark (".*") is not blocked$/, '备注 $1 中的地址不会被封禁'],
  [/^entries do not expire by themselves\b.*/, '条目不会自动到期：请届时重新签发名单，或者设置失效时间'],
  [/^not a valid value of a known type$/, '不是可识别的指标'],
  [/^left out: a victim's or a contact's$/, '属于受害方或联系人，不导入'],
  [/^nothing says that it is hostile\b.*/, '无法确定是否为恶意指标；如果是，请单独写成一行'],
]

/** A message in Chinese, also behind its place ("sheet A, row 7: ") and "skipped: ". */
export function inChinese(text: string): string {
  const place = /^(?:sheet (.+?), )?(?:row|line) (\d+)(?:$|: )/.exec(text)
  if (place) {
    const rest = text.slice(place[0].length)
    return `${place[1] ? `工作表“${place[1]}”` : ''}第 ${place[2]} 行${rest && `：${inChinese(rest)}`}`
  }
  if (text.startsWith('skipped: ')) return `已跳过，${inChinese(text.slice('skipped: '.length))}`
  const [from, to] = messages.find(([pattern]) => pattern.test(text)) ?? []
  return !from || !to ? text : typeof to === 'string' ? text.replace(from, to) : text.replace(from, to)
}
