import { i18n } from '.'
import { fieldLabel } from './event-fields'

export { translateServerText } from './server-text'

/** Short labels, keyed by a rule's class. Many class names are whole sentences, too long for a list of filters. */
const categoryLabels: Record<string, [zh: string, en: string]> = {
  'Not Suspicious Traffic': ['无可疑', 'Not suspicious'],
  'Unknown Traffic': ['未知流量', 'Unknown traffic'],
  'Asset change': ['资产变动', 'Asset change'],
  'Cloud management': ['云管理操作', 'Cloud management'],
  'Cloud security finding': ['云安全告警', 'Cloud finding'],
  'Potentially Bad Traffic': ['可疑流量', 'Suspicious traffic'],
  'Attempted Information Leak': ['试图窃取信息', 'Leak attempt'],
  'Information Leak': ['信息泄露', 'Information leak'],
  'Large Scale Information Leak': ['大量信息泄露', 'Large leak'],
  'Attempted Denial of Service': ['试图拒绝服务', 'DoS attempt'],
  'Denial of Service': ['拒绝服务', 'Denial of service'],
  'Detection of a Denial of Service Attack': ['拒绝服务', 'DoS attack'],
  'Attempted User Privilege Gain': ['试图取得用户权限', 'Attempted user access'],
  'Unsuccessful User Privilege Gain': ['取得用户权限未遂', 'Failed user access'],
  'Successful User Privilege Gain': ['已取得用户权限', 'User access gained'],
  'Attempted Administrator Privilege Gain': ['试图取得管理权限', 'Attempted admin access'],
  'Successful Administrator Privilege Gain': ['已取得管理权限', 'Admin access gained'],
  'Decode of an RPC Query': ['RPC 查询', 'RPC query'],
  'Executable code was detected': ['出现可执行代码', 'Executable code'],
  'A suspicious string was detected': ['可疑字符串', 'Suspicious string'],
  'A suspicious filename was detected': ['可疑文件名', 'Suspicious file name'],
  'An attempted login using a suspicious username was detected': ['可疑用户名登录', 'Suspicious login'],
  'A system call was detected': ['出现系统调用', 'System call'],
  'A TCP connection was detected': ['TCP 连接', 'TCP connection'],
  'A Network Trojan was detected': ['病毒/木马', 'Trojan'],
  'A client was using an unusual port': ['反常端口', 'Unusual port'],
  'Detection of a Network Scan': ['扫描探测', 'Network scan'],
  'Detection of a non-standard protocol or event': ['非标准协议', 'Unusual protocol'],
  'Generic Protocol Command Decode': ['协议异常', 'Protocol anomaly'],
  'access to a potentially vulnerable web application': ['访问漏洞页面', 'Vulnerable web app'],
  'Web Application Attack': ['网页应用攻击', 'Web attack'],
  business: ['业务行为', 'Business behaviour'],
  'data-security': ['数据安全', 'Data security'],
  scenario: ['行为场景', 'Scenario'],
  'Misc activity': ['其他活动', 'Other activity'],
  'Misc Attack': ['其他攻击', 'Other attack'],
  'Generic ICMP event': ['ICMP', 'ICMP'],
  'Inappropriate Content was Detected': ['不当内容', 'Improper content'],
  'Potential Corporate Privacy Violation': ['违反策略', 'Policy violation'],
  'Attempt to login by a default username and password': ['默认口令登录', 'Default password'],
  'Sensitive Data': ['敏感数据', 'Sensitive data'],
  'Known malicious file or file based exploit': ['恶意文件', 'Malicious file'],
  'Malware Command and Control Activity Detected': ['木马远程控制', 'Malware C2'],
  'Known client side exploit attempt': ['客户端漏洞', 'Client exploit'],
  'Targeted Malicious Activity was Detected': ['定向攻击', 'Targeted attack'],
  'Exploit Kit Activity Detected': ['漏洞利用工具包', 'Exploit kit'],
  'Device Retrieving External IP Address Detected': ['查询外网地址', 'External IP lookup'],
  'Domain Observed Used for C2 Detected': ['远程控制域名', 'C2 domain'],
  'Possibly Unwanted Program Detected': ['不受欢迎的程序', 'Unwanted program'],
  'Successful Credential Theft Detected': ['口令失窃', 'Credential theft'],
  'Possible Social Engineering Attempted': ['社会工程', 'Social engineering'],
  'Crypto Currency Mining Activity Detected': ['挖矿', 'Crypto mining'],
  'Threat Intelligence Indicator': ['命中情报', 'Intel indicator'],
  webserver: ['网站日志', 'Web server log'],
  proxy: ['代理日志', 'Proxy log'],
  firewall: ['防火墙日志', 'Firewall log'],
  dns: ['域名日志', 'DNS log'],
  process_creation: ['启动程序', 'Process start'],
  'Blocks not in force': ['封禁未生效', 'Blocks not in force'],
  'Threat Intelligence Match': ['命中情报', 'Intel match'],
  'Intelligence report forged': ['上报的情报被伪造', 'Intel report forged'],
  'Intelligence source silent': ['情报来源停更', 'Intel source silent'],
  'Host security': ['主机安全', 'Host security'],
  'Intelligence source suppressed': ['情报来源被抑制', 'Intel source suppressed'],
  'Log sender names too many hosts': ['日志发送方指认主机过多', 'Log sender names too many hosts'],
  'Log source silent': ['日志源中断', 'Log source silent'],
  'Malicious File': ['恶意文件', 'Malicious file'],
  'Rule update failed': ['规则更新失败', 'Rule update failed'],
  'Capture impaired': ['流量采集异常', 'Capture impaired'],
  'Capture restored': ['流量采集恢复', 'Capture restored'],
  'Sensor overloaded': ['探针过载', 'Sensor overloaded'],
  'Stored events lost': ['已存事件丢失', 'Stored events lost'],
}

const chinese = () => i18n.global.locale.value === 'zh'

/** Returns the label of a rule's class. */
export const categoryLabel = (category: string | undefined): string =>
  categoryLabels[category ?? '']?.[chinese() ? 0 : 1] ?? category ?? ''

/** Translates a single value from the node, such as a state. `group` is the prefix of its translation key. */
export const translateValue = (group: string, name: string): string =>
  i18n.global.te(`${group}.${name}`) ? i18n.global.t(`${group}.${name}`) : name

/**
 * Formats an alert's subject that is not an address, such as "user:li, host:pc1". Each kind that has a translation,
 * such as "user", is replaced by it, and the comma before it by a dot.
 */
export const entityOf = (entity = ''): string =>
  entity.replace(/(^|, )([\w.]+):/g, (part, comma: string, kind: string) => {
    const label = entityKindLabel(kind)
    return label ? `${comma && ' · '}${label} ` : part
  })

/** Returns the label of a kind of subject, which may also be the name of an event's field, or '' if it has none. */
function entityKindLabel(kind: string): string {
  const key = [`entity.${kind}`, `alert_line.field.${kind}`].find((candidate) => i18n.global.te(candidate))
  if (key) return i18n.global.t(key)
  // A scenario drops ".name" from the name of a field.
  const field = [kind, `${kind}.name`].find((name) => fieldLabel(name) !== name)
  return field ? fieldLabel(field) : ''
}

/** Returns the display name of an actor. The command line has no account and is shown as the operator. */
export const displayName = (p?: { name?: string; full?: string }): string =>
  p?.name === '(operator)' ? i18n.global.t('cases.command_line') : p?.full || p?.name || ''
