import type { Words } from '..'

// Texts of the Files page, which shows the static analysis of file samples.
export default {
  file_samples: {
    report: ['分析报告', 'Report'],
    verdict: {
      all: ['全部', 'All'],
      malicious: ['恶意', 'Malicious'],
      suspicious: ['可疑', 'Suspicious'],
      unknown: ['未能读完', 'Incomplete'],
      clean: ['未见异常', 'No findings'],
    },
    column: { file: ['文件', 'File'], verdict: ['结论', 'Verdict'], last: ['最近出现', 'Last seen'] },
    source: {
      traffic: ['流量', 'Traffic'],
      mail: ['邮件', 'Email'],
      host: ['主机', 'Host'],
      person: ['人工提交', 'Submitted'],
    },
    // Keyed by the API's values of why a part of a file was not analysed.
    incomplete_reason: {
      encrypted: ['已加密，无法读取', 'Encrypted: cannot be read'],
      damaged: ['已损坏，只读了一部分', 'Corrupted: partially read'],
      'too-large': ['解开后过大，只读了一部分', 'Too large when unpacked: partially read'],
      'too-deep': ['嵌套过深，内层未读取', 'Nested too deeply: inner content not read'],
      'no-reader': ['不支持这种格式', 'Unsupported format'],
      limits: ['分析被中止', 'Analysis aborted'],
    },
    search_placeholder: ['名称、家族、摘要或地址', 'Name, family, hash, address'],
    submit: ['提交文件', 'Submit file'],
    analysing: ['正在分析…', 'Analysing…'],
    size_error: ['文件不能为空，也不能超过 32 MiB。', 'The file must not be empty or larger than 32 MiB.'],
    analysis_disabled: [
      '本节点目前只分析手工提交的文件，不分析流量和邮件中的文件。',
      'This node analyses only submitted files, not those of traffic or email.',
    ],
    how_to_enable: ['如何开启', 'How to turn that on'],
    not_analysed: ['本节点启动以来有 {n} 个文件未能分析。', 'Files not analysed since this node started: {n}.'],
    summary: ['{all} 个文件中，{n} 个判为恶意', 'Malicious files: {n} of {all}'],
    none: ['尚未分析过文件', 'No files analysed yet'],
    no_match: ['无匹配的文件', 'No matching files'],
    none_help: [
      '点击“提交文件”，判断可疑的程序、文档、压缩包或邮件（.eml、.msg）是否恶意。文件只在本站点拆解，不会运行，也不保存。',
      'Submit a suspicious program, document, archive or saved email (.eml, .msg) to have it judged. It is analysed at this site only, and never run or stored.',
    ],
    score: ['{verdict} · {n} 分', '{verdict} · score {n}'],
    score_help: [
      '静态分析：35 分起为可疑，70 分起为恶意。未见异常不等于无害。',
      'Static analysis: 35 or more is suspicious, 70 or more is malicious. No findings does not mean a file is safe.',
    ],
    structure: ['结构与依据', 'Structure and findings'],
    shown: ['列出 {n} / {all}', 'Showing {n} of {all}'],
    sightings: ['出现记录', 'Sightings'],
    sighting_count: ['{first} 以来 {n} 次', '{n} since {first}'],
    similar: ['相似文件', 'Similar files'],
  },
} satisfies Words
