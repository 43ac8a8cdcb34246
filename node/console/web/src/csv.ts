/**
 * Matches text that a spreadsheet might run as a formula. The node's exports use the same rule (analyze/document), so an import removes the apostrophe
 * again.
 */
const formula = /^'*(?:[\t\r]|[' \t\r\n]*[=+\-@＝＋－＠])/

function cell(value: unknown = '') {
  const text = String(value)
  return `"${formula.test(text) ? "'" : ''}${text.replaceAll('"', '""')}"`
}

/** Rows as CSV for a spreadsheet. Without the byte order mark a Chinese Excel reads it as GBK. */
export const toCsv = (rows: unknown[][]): string =>
  '\ufeff' + rows.map((row) => row.map((value) => cell(value)).join() + '\r\n').join('')
