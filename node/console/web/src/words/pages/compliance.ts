import type { Words } from '..'

// Texts for the Compliance page, a self-check against standards such as MLPS (China's Multi-Level Protection Scheme).
export default {
  compliance: {
    summary: ['{all} 条中 {met} 条有证据，{missing}', '{met} of {all} clauses have evidence, {missing}'],
    missing_count: ['缺失 {n} 条', '{n} missing'],
    scope_note: [
      '另有 {n} 条系统无法自查，需现场核查。以上为节点 {node} 的自查结果，每分钟核对一次；要求为摘要，以标准原文为准。',
      '{n} more need on-site inspection. Results are from node {node} and refresh every minute. Requirements are summarised; refer to the standard for the full text.',
    ],
    checking: ['正在逐条校验审计和算法', 'Verifying the audit log and algorithms'],
    clause: ['条款', 'Clause'],
    requirement: ['要求', 'Requirement'],
    evidence: ['当前证据或缺失项', 'Current evidence or gap'],
    checked: ['核对', 'Checked'],
    result: ['结论', 'Result'],
    state: {
      met: ['有证据', 'met'],
      missing: ['缺失', 'missing'],
      unknown: ['需现场核查', 'needs on-site inspection'],
    },
    filter: {
      all: ['全部', 'All'],
      missing: ['缺失项', 'Missing'],
      unknown: ['现场核查', 'On site'],
    },
    state_help: {
      met: ['系统检查项全部符合。', 'All automated checks pass.'],
      missing: ['当前不符合，导出文件将如实记录。', 'Not currently met. Exports will show this.'],
      unknown: [
        '系统无法自证，需向检查人员出示材料。',
        'The system cannot verify this. Show supporting documents to the inspector.',
      ],
    },
    checks: ['检查内容', 'Checks'],
    remediation: ['整改建议', 'Remediation'],
    next: ['下一条', 'Next clause'],
    previous: ['上一条', 'Previous clause'],
    inspection_documents: ['迎检材料', 'Inspection documents'],
    standard: ['标准', 'Standard'],
    format: ['格式', 'Format'],
    // Short names of the standards and export formats.
    short_name: {
      all: ['全部', 'All'],
      mlps: ['等保三级', 'MLPS 3'],
      crypto: ['密评', 'Crypto'],
      dsag: ['T/DSAG', 'T/DSAG'],
      html: ['打印稿', 'Printable'],
      csv: ['表格', 'Spreadsheet'],
    },
    // What the export holds: all clauses (`whole`), no personal names (`nameless`) and a signature.
    export_notes: {
      whole: [
        '每条附证据和核对时间，缺失项附整改建议',
        'Each clause with its evidence, check time and any remediation',
      ],
      nameless: ['仅含人数，不含姓名', 'Headcounts only, no names'],
      signed: ['带本站 SM2 签名，可离线校验', 'Signed by this site with SM2; can be verified offline'],
    },
    export: ['导出 {n} 条', 'Export {n} clauses'],
    hardware: ['软件密钥无法满足的条款', 'Not met by software keys'],
    hardware_help: [
      '这些条款要求经认证的密码机或密码卡，无法通过配置满足。',
      'These clauses require a certified hardware security module and cannot be met through configuration.',
    ],
  },
} satisfies Words
