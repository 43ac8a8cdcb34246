/**
 * Matches text that a spreadsheet might run as a formula. `cell` disarms such text with a leading apostrophe. The node
 * uses the same rule (analyze/document), so it removes that apostrophe when the file is imported.
 */
const formula = /^'*(?:[\t\r]|[' \t\r\n]*[=+\-@＝＋－＠])/

function cell(value: unknown = '') {
  const text = String(value)
  return `"${formula.test(text) ? "'" : ''}${text.replaceAll('"', '""')}"`
}

/** Formats rows as CSV. Without the byte order mark, the Chinese edition of Excel would read the file as GBK. */
export const toCsv = (rows: unknown[][]): string =>
  '\ufeff' + rows.map((row) => row.map((value) => cell(value)).join() + '\r\n').join('')
