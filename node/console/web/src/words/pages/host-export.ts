import type { Words } from '..'

// Texts for the spreadsheet of compromised hosts.
export default {
  host_export: {
    done: ['已导出 {n} 台，共 {all} 台', 'Exported {n} of {all}'],
    column: {
      site: ['站点', 'Site'],
      host: ['主机', 'Host'],
      address: ['地址', 'Address'],
      unit: ['单位', 'Unit'],
      verdict: ['主机结论', 'Verdict on the host'],
      state: ['状态', 'State'],
      threat: ['威胁', 'Threat'],
      first: ['首次发现', 'First found'],
      last: ['最近活动', 'Last active'],
      evidence: ['主要依据', 'Main evidence'],
      traces: ['入侵痕迹', 'Facts'],
      case: ['事件或工单', 'Incident or ticket'],
    },
  },
} satisfies Words
