import { i18n } from '.'

// A plan names the fields of its forms only in Chinese, because its documents are Chinese. These are the English names for the default plan.
const english: Record<string, string> = {
  事件所涉机构名称: 'Organisation',
  地点: 'Place',
  时间: 'Time',
  事发原因: 'Cause',
  性质: 'Nature',
  等级: 'Level',
  危害程度: 'Harm done',
  影响范围: 'What is affected',
  社会稳定情况: 'Public order',
  事态发展趋势: 'Outlook',
  可能造成的损失: 'Possible loss',
  采取的应对措施: 'Measures taken',
  其他与事件相关内容: 'Anything else',
  发生时间: 'Time',
  区域范围: 'Area',
  可能造成的危害: 'Possible harm',
  风险或已发生的原因: 'Risk or cause',
  趋势: 'Outlook',
  影响: 'Effect',
  社会反映: 'Public reaction',
  相关措施建议: 'Advice',
  事件的类别: 'Class',
  预警级别: 'Level',
  起始时间: 'Since',
  可能影响范围: 'May affect',
  警示事项: 'Warning',
  应采取的措施: 'Measures',
  时限要求: 'Deadlines',
  发布机关: 'Issued by',
  威胁方式: 'Method',
  涉及对象: 'Targets',
  影响程度: 'Impact',
  事件类型: 'Class',
  攻击源IP: 'Source',
  目标IP: 'Target',
  事件级别: 'Level',
  事件分析: 'Analysis',
  处置建议: 'Advice',
  起因: 'Cause',
  责任: 'Responsibility',
  处理意见: 'Consequences',
  改进措施: 'Improvements',
  资产: 'assets',
  经过: 'timeline',
  事件: 'the case',
  任务: 'tasks',
  告警: 'alerts',
  预警: 'the warning',
}

export const fieldName = (name: string) => (i18n.global.locale.value === 'en' && english[name]) || name

/** Describes the source of a field's value: for 资产.单位, the assets. */
export const sourceName = (source = '') =>
  source && i18n.global.t('cases.document.value_source', { source: fieldName(source.split('.')[0]!) })
