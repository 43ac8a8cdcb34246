import type { Words } from '..'

// Texts for opening, reporting and closing an incident, and for approvals given on paper or by telephone.
export default {
  incident_flow: {
    proposed: [
      '标题、类别、资产和经过依据这 {n} 组告警拟定，请核对。',
      'Proposed from this alert group. Please check. | Proposed from these {n} alert groups. Please check.',
    ],
    assets: ['涉及资产', 'Assets'],
    verified_level: ['核实并定级', 'Verify and grade'],
    grade_later: ['暂不定级', 'Later'],
    not_graded: ['已建档 {number}，但未能定级：{why}', 'Created {number}, but could not grade it: {why}'],
    suggested: ['建议内容', 'suggested'],
    suggested_help: [
      '标有“建议内容”的字段依据已知情况填写，请核对。继续办理时，它们将记为你撰写的内容。',
      'Fields marked “suggested” are filled from what is known. Check them: when you go on, they are saved as your text.',
    ],
    approve_and_send: ['审批并报送', 'Approve and send'],
    send_to: ['书面报送：{parties}', 'Send in writing: {parties}'],
    duties_help: [
      '请只勾选已经完成的事项，每一项将分别记入经过。',
      'Leave ticked only what has been done. Each item gets its own entry in the timeline.',
    ],
    record_ticked: ['记录 {n} 项', 'Record {n}'],
    already_recorded: ['已记录', 'recorded'],
    answered_help: [
      '未填写接听人的通话将显示为“暂无回执”。',
      'A call without the name of who answered is shown as having no receipt yet.',
    ],
    finish_and_close: ['处置完成并结案', 'Finish and close'],
    finished_at: ['处置完成时间', 'Remediation completed'],
    owed: [
      '还有 {n} 项未完成。不填理由的，结案后记为未履行，未报的报告计为漏报。',
      'One duty is open. Without a reason it stays as missing. | {n} duties are open. Those without a reason stay as missing.',
    ],
    waiver_reason: ['免除的理由（选填）', 'Reason to waive it (optional)'],
    duty_above: ['上级的职责，本级不能免除', 'Only the site above can waive it'],
    undone: {
      title: ['未完成事项', 'Not done'],
      open: ['时限取决于此项', 'A deadline depends on it'],
      waived: ['已免除', 'Waived'],
      missing: ['未履行', 'Missing'],
      answer: ['回答', 'Answer'],
    },
    close_groups: ['同时办结 {n} 组告警', 'Also close its alert group | Also close its {n} alert groups'],
    shared_groups: [
      '{n} 组告警是未清除主机的证据，暂不办结。',
      'Alert groups that stay open as evidence against hosts that are not cleaned: {n}.',
    ],
    held_groups: ['{n} 组告警由他人处理中，暂不办结。', 'Alert groups that stay open because others have them: {n}.'],
    open_tasks: ['{all} 项任务中还有 {n} 项未完成。', 'Tasks that are not done: {n} of {all}.'],
    clean_hosts: ['同时将勾选的主机标记为已清除', 'Also mark the ticked hosts as cleaned'],
    other_hosts: [
      '以下主机也与本事件有关，是否已经清除？不勾选的保持不变。',
      'The incident also concerns these hosts. Have they been cleaned? Those without a tick stay open.',
    ],
    subject_host: ['事件主机', 'Subject of the incident'],
    closed: [
      '{number} 已结案，办结 {groups} 组告警，{hosts} 台主机标记为已清除',
      'Closed {number}. Alert groups closed: {groups}. Hosts cleaned: {hosts}.',
    ],
    closed_with_rest: ['{outcome}；还有 {n} 组告警未办结', '{outcome} Alert groups still open: {n}.'],
  },
  offline_approval: {
    record: ['补录审批', 'Record approval'],
    help: [
      '本站点没有其他可审批的账号时，可以补录纸质或电话审批。审计日志会写明审批人、方式、时间和记录人。',
      'If no other account here can approve, you can record an approval given on paper or by telephone. The audit log shows who approved, how and when, and that you recorded it.',
    ],
    signature_help: [
      '审计日志会写明由你补录。如果还有其他账号可以签名，须在时限内补签。',
      'The audit log shows that you recorded it. If another account can sign, it must do so before the deadline.',
    ],
    by: ['审批人', 'Approved by'],
    via: ['审批方式', 'How'],
    phone: ['电话审批', 'by telephone'],
    paper: ['纸质审批', 'on paper'],
    reference: ['文号或记录编号（选填）', 'Reference (optional)'],
    at: ['审批时间', 'When'],
    summary: ['{by}（{how}）', '{by} ({how})'],
    recorded_by: ['{who} 补录', 'recorded by {who}'],
  },
} satisfies Words
