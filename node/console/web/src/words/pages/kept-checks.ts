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
      '结果加密保存在本站点，其中的口令和个人信息已脱敏。上传的文件不保存。',
      'This site keeps the result encrypted, with passwords and personal data masked. It does not keep the file.',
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
    incomplete: ['排查不完整', 'incomplete'],
    checked: ['排查时间', 'Checked'],
    result: ['结论', 'Result'],
    who: ['排查人', 'By'],
  },
} satisfies Words
