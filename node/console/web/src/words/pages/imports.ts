import type { Words } from '..'

// Texts of the import dialog: the template, the preview and the column mapping.
export default {
  imports: {
    template: ['模板', 'Template'],
    template_help: ['下载导入模板，带 * 的列必填', 'Download an import template; * marks required columns'],
    reading: ['正在预览，尚未导入…', 'Generating preview; nothing has been imported yet…'],
    previewed: ['以下是预览，确认后才会导入。', 'This is a preview. Nothing is imported until you confirm.'],
    failed: ['预览失败，未导入任何内容。', 'The preview failed. Nothing was imported.'],
    storing: ['正在导入…', 'Importing…'],
    rejected: ['无法导入：{why}', 'Cannot import: {why}'],
    formats: ['Excel、CSV 或文本，可多选', 'Excel, CSV or text; multiple files allowed'],
    account: [
      '读取 {rows} 行，得到 {entries} 条，跳过 {skipped} 行。',
      'Rows read: {rows}. Entries created: {entries}. Rows skipped: {skipped}.',
    ],
    refused_entries: ['以下 {n} 个条目被拒绝，不会封禁：', 'Entries that are refused, and will not be blocked: {n}'],
    retry: ['重试', 'Retry'],
    mapping: ['字段映射', 'Column mapping'],
    read: ['{format}，{n} 行数据', '{format}, rows: {n}'],
    confirm: ['确认按上面的映射导入', 'Use the mapping above'],
    reset_mapping: ['恢复自动识别', 'Reset to auto-detect'],
    heading: ['文件中的列', 'File column'],
    examples: ['示例数据', 'Sample data'],
    field: ['导入为', 'Import as'],
    import_column_as: ['“{heading}”导入为', 'Import “{heading}” as'],
    ignore: ['不导入', 'Do not import'],
    required: ['{name}（必填）', '{name} (required)'],
    missing: ['必填字段没有对应的列：{names}', 'Required fields not mapped: {names}'],
    ignored_columns: ['{n} 列不导入', 'Columns not imported: {n}'],
    skipped: ['已跳过 {n} 处标题、表头或表尾', 'Titles, headers and footers skipped: {n}'],
    row: ['第 {row} 行', 'Row {row}'],
    sheet_row: ['工作表“{sheet}”第 {row} 行', 'Sheet “{sheet}”, row {row}'],
    // Keyed by the API's codes for a skipped row or sheet.
    skip_reason: {
      title: ['表头上方的标题', 'title above the header row'],
      heading: ['重复的表头', 'repeated header row'],
      footer: ['合计、备注或落款', 'total, note or signature'],
      sheet: ['工作表“{sheet}”未读取：没有可识别的表头', 'Sheet “{sheet}” was skipped: no recognised headers'],
      hidden: ['工作表“{sheet}”未读取：它是隐藏的', 'Sheet “{sheet}” was skipped: it is hidden'],
      struck: ['已划去的内容', 'struck through'],
      more: ['其余的未列出', 'Others not shown'],
    },
    more: ['另有 {n} 条未列出', '{n} more not shown'],
    not_text: [
      '无法读取“{name}”：它不是文本文件，或者编码已损坏。请另存为 UTF-8 文本。',
      'Cannot read “{name}”: it is not a text file or its encoding is invalid. Save it as UTF-8 text.',
    ],
  },
} satisfies Words
