import type { Words } from '..'

export default {
  specimens: {
    title: ['文件', 'Files'],
    report: ['分析报告', 'Report'],
    verdict: {
      all: ['全部', 'All'],
      malicious: ['恶意', 'Malicious'],
      suspicious: ['可疑', 'Suspicious'],
      unknown: ['未能读完', 'Not all read'],
      clean: ['未见异常', 'Nothing found'],
    },
    column: { file: ['文件', 'File'], verdict: ['结论', 'Verdict'], last: ['最近出现', 'Last seen'] },
    from: {
      traffic: ['流量', 'Traffic'],
      mail: ['邮件', 'Mail'],
      host: ['主机', 'Host'],
      person: ['人工提交', 'Submitted'],
    },
    unread: {
      encrypted: ['已加密，无法读取', 'Encrypted, so not read'],
      damaged: ['已损坏，只读了一部分', 'Damaged: read in part'],
      'too-large': ['解开后过大，只读了一部分', 'Too large when unpacked: read in part'],
      'too-deep': ['嵌套过深，内层未读取', 'Nested too deeply: its content was not read'],
      'no-reader': ['不支持这种格式', 'There is no reader for this format'],
      limits: ['分析被中止', 'Reading was stopped'],
    },
    find: ['名称、家族、摘要或地址', 'Name, family, digest, address'],
    hand_in: ['提交文件', 'Submit a file'],
    busy: ['正在分析…', 'Reading…'],
    size: ['文件不能为空，也不能超过 32 MiB。', 'A file has 1 byte to 32 MiB.'],
    off: [
      '本节点不分析流量和邮件中的文件；管理员可用配置项 files.judge 开启。',
      'This node judges no files of traffic and mail; the setting files.judge turns that on.',
    ],
    missed: ['本节点启动以来有 {n} 个文件未能分析。', 'Files that this node could not judge since its start: {n}.'],
    sentence: ['{all} 个文件中，{n} 个判为恶意', 'Files judged malicious: {n} of {all}'],
    none: ['尚未分析过文件', 'No file has been judged yet'],
    no_match: ['无匹配的文件', 'No such files'],
    none_help: [
      '提交的文件只在本站点拆解，不会运行，也不保存。',
      'A file that you submit is taken apart at this site. It is neither run nor kept.',
    ],
    score: ['{verdict} · {n} 分', '{verdict} · score {n}'],
    static: [
      '静态分析：35 分起为可疑，70 分起为恶意。未见异常不等于无害。',
      'Read, not run: suspicious from 35, malicious from 70. A file in which nothing is found may still do harm.',
    ],
    parts: ['结构与依据', 'Parts and reasons'],
    shown: ['列出 {n} / {all}', '{n} of {all} listed'],
    seen: ['出现记录', 'Sightings'],
    times: ['{first} 以来 {n} 次', '{n} since {first}'],
    akin: ['相似文件', 'Similar files'],
  },
} satisfies Words
