import type { Words } from '..'

// Texts for keeping the result of a log check, and for attaching it to a host or an incident.
export default {
  kept_checks: {
    all: ['已保存的排查', 'Kept checks'],
    start: ['上传日志排查', 'Check its logs'],
    keep: ['保存结果', 'Keep the result'],
    kept: ['排查结果已保存', 'The result is kept'],
    not_kept: ['结果尚未保存，离开本页后将丢失。', 'The result is not kept yet. It is lost when you leave this page.'],
    too_large: [
      '结果过大，无法保存。请下载报告，或分批排查。',
      'The result is too large to keep. Download the report, or check fewer files at once.',
    ],
    discard: ['不保存，返回', 'Discard it'],
    help: [
      '结果加密保存在本站点，其中的口令和个人信息已脱敏。上传的文件不保存。可疑或失陷的主机将进入主机列表并上报，不会触发自动处置。',
      'This site keeps the result encrypted, with passwords and personal data masked. It does not keep the file. Suspect hosts enter the list of hosts, here and above, without any automatic response.',
    ],
    attach: ['关联', 'Attach'],
    attached: ['关联对象', 'Attached to'],
    detach: ['取消与 {name} 的关联', 'Detach from {name}'],
    host: ['关联主机', 'Host'],
    incident: ['关联事件', 'Incident'],
    no_target: ['不关联', 'None'],
    incident_help: [
      '排查报告将存入该事件的证据，随事件归档。',
      'The report becomes evidence of the incident, and is archived with it.',
    ],
    delete: ['删除', 'Delete'],
    delete_title: ['删除排查结果', 'Delete the check'],
    delete_help: [
      '删除后无法恢复。已存入事件的报告仍然保留。',
      'This cannot be undone. Incidents keep their copy of the report.',
    ],
    incomplete: ['部分内容未读取', 'not everything was read'],
    checked: ['排查时间', 'Checked'],
    result: ['结论', 'Result'],
    who: ['排查人', 'By'],
    program: {
      get: ['下载排查工具', 'Get the program'],
      title: ['在主机上就地排查', 'Check a machine where it stands'],
      download: [
        '按主机的系统下载，解压到 U 盘。',
        "Download the file for the machine's system, and unpack it to a USB stick.",
      ],
      run: [
        '在该主机上以管理员身份运行。工具无需安装和联网，只读取，不改动主机。',
        'Run it on the machine as an administrator. It needs no installation or network, and only reads.',
      ],
      upload: [
        '查看生成的报告，再将证据文件上传到控制台。',
        'Read the report that it writes, and upload its evidence file to the console.',
      ],
      system: ['主机的系统', "The machine's system"],
      rules: ['仅情报和规则', 'Only the indicators and rules'],
      save: ['下载', 'Download'],
      missing: [
        '本节点未附带排查工具。请系统管理员安装本版本的软件包。',
        'This node was installed without the program. Ask the system administrator to install the package of this release.',
      ],
      note: [
        '下载内容包含本站点当前的情报和规则，限制传播的情报除外。每次排查前请重新下载。',
        "It comes with this site's current indicators and rules, except restricted ones. Download it again before each check.",
      ],
    },
    unlisted: [
      '有 {n} 台可疑主机未进入主机列表：超出了 200 台的上限，或其告警被抑制。',
      'Suspect hosts that are not in the list, because they are beyond the first 200 or suppressed: {n}',
    ],
    coverage: {
      state: ['检查情况', 'State'],
      name: ['位置', 'Place'],
      remark: ['说明', 'Remarks'],
      origin: ['来自 {name}', 'named by {name}'],
    },
    machine: {
      copy: ['读自副本', 'Read from a copy'],
      title: ['主机现状：{name}', 'State of {name}'],
      collected: ['采集于 {time}', 'collected {time}'],
      not_admin: ['采集时没有管理员权限', "without an administrator's rights"],
      newest: ['仅列出最新的 {n} 项', 'only the newest {n}'],
      time: ['启动或修改时间', 'Started or changed'],
      item: ['内容', 'Item'],
    },
  },
} satisfies Words
