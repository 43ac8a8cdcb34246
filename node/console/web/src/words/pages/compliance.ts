import type { Words } from '..'

export default {
  compliance: {
    sentence: ['{all} 条中 {met} 条有证据，{missing}', '{met} of {all} clauses have evidence, {missing}'],
    lacking: ['缺失 {n} 条', '{n} are missing'],
    limits: [
      '另有 {n} 条系统无法自查，需现场核查。以上为节点 {node} 的自查结果，每分钟核对一次；要求为摘要，以标准原文为准。',
      '{n} more must be seen on site. This is the view of node {node}, renewed each minute; demands are given in short.',
    ],
    checking: ['正在逐条校验审计和算法', 'Verifying the audit and the algorithms'],
    clause: ['条款', 'Clause'],
    demand: ['要求', 'Requirement'],
    evidence: ['当前证据或缺失项', 'Evidence now, or what is missing'],
    checked: ['核对', 'Checked'],
    verdict: ['结论', 'State'],
    state: {
      met: ['有证据', 'met'],
      missing: ['缺失', 'missing'],
      unknown: ['需现场核查', 'to be seen on site'],
    },
    show: {
      all: ['全部', 'All'],
      missing: ['缺失项', 'Missing'],
      unknown: ['现场核查', 'On site'],
    },
    means: {
      met: ['系统检查项全部符合。', 'Everything that the system looks at holds.'],
      missing: ['当前不符合，导出文件将如实记录。', 'Not met now; an exported file says so too.'],
      unknown: [
        '系统无法自证，需向检查人员出示材料。',
        'The system cannot prove this by itself: show it to the inspector.',
      ],
    },
    looked: ['检查内容', 'Checks'],
    advice: ['整改建议', 'Remediation'],
    next: ['下一条', 'Next clause'],
    previous: ['上一条', 'Previous clause'],
    inspector: ['迎检材料', 'For the inspector'],
    standard: ['标准', 'Standard'],
    format: ['格式', 'Format'],
    short: {
      all: ['全部', 'All'],
      mlps: ['等保三级', 'MLPS 3'],
      crypto: ['密评', 'Crypto'],
      dsag: ['T/DSAG', 'T/DSAG'],
      html: ['打印稿', 'To print'],
      csv: ['表格', 'Table'],
    },
    file: {
      whole: ['每条附证据和核对时间，缺失项附整改建议', 'Each clause with evidence, time, and what to do'],
      nameless: ['仅含人数，不含姓名', 'Numbers of people, never their names'],
      signed: ['带本站 SM2 签名，可离线校验', 'Signed by this site with SM2; verifies offline'],
    },
    export: ['导出 {n} 条', 'Export {n} clauses'],
    hardware: ['软件密钥无法满足的条款', 'Beyond keys in software'],
    hardware_help: [
      '这些条款要求经认证的密码机或密码卡，无法通过配置满足。',
      'These ask for a certified hardware module; no setting meets them.',
    ],
  },
} satisfies Words
