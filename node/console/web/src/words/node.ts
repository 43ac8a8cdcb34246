import { i18n } from '.'
import { inChinese } from './import-messages'

/*
 * The node writes its audit, its health and the reasons of alerts in fixed English words, for files, commands and other programs alike.
 * Here a Chinese reader gets them in Chinese. What is not in these tables stays as the node said it: better foreign than missing.
 */

/** The classes of rules are whole sentences, too long for a facet in English too. */
const reasons: Record<string, [zh: string, en: string]> = {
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
  'Threat Intelligence Match': ['命中情报', 'Intel match'],
  'Intelligence report forged': ['上报的情报被伪造', 'Intel report forged'],
  'Intelligence source silent': ['情报来源停更', 'Intel source silent'],
}

const sentences: [RegExp, string | ((...found: string[]) => string)][] = [
  // what people did
  [/^invited$/, '发出邀请'],
  [/^asked to enrol$/, '申请加入'],
  [/^pending/, '待审批'],
  [/^approved/, '同意加入'],
  [/^rejected/, '不同意加入'],
  [/^revoked/, '吊销'],
  [/^key certified anew$/, '更换证书'],
  [/^withdrawn$/, '撤回'],
  [/^(added and )?shared$/, '上报'],
  [/^(no longer shared|withdrawn from the sites above)$/, '撤回上报'],
  [/^adopted$/, '采纳'],
  [/^dismissed as harmless$/, '标为误报'],
  [/^(\d+) new, (\d+) changed, (\d+) removed$/, '新增 $1，改动 $2，撤下 $3'],
  [/^is the parent$/, '设为上级'],
  [/^version (\d+), (\d+) bytes, SM3 (\w+)$/, '签发第 $1 版，$2 字节，SM3 $3'],
  // whom it was about
  [/^user (\d+)$/, '用户 $1'],
  [/^keys of this site$/, '本站密钥'],
  [/^number (\d+)$/, '第 $1 号'],
  [/^invite (\w+)$/, '邀请 $1'],
  [/^indicator (.+)$/, '情报 $1'],
  [/^lesson (.+)$/, '知识案例 $1'],
  [/^rules of sharing$/, '采纳与上报规则'],
  [/^intelligence source (.+)$/, '情报来源 $1'],
  [
    /^(\d{6})\/(ruleset|indicators|blocklist|sigma)\/(.+)$/,
    (_, __, kind, name) => `${{ ruleset: '规则集', indicators: '情报指标', blocklist: '封禁名单', sigma: '日志规则' }[kind!]} ${name}`,
  ],
  // how a node is
  [/^led by (.+)$/, '主节点 $1'],
  [/^this is the topmost site$/, '最上级站点'],
  [/^held by (.+)$/, '由 $1 保持连接'],
  [/^connected to (.+)$/, '已连接 $1'],
  [/^enforcement is off at (\S+); set enforce\.mode to nftables$/, '$1 未开启封禁，要把 enforce.mode 设为 nftables'],
  [/^(\d+) is to move from (\d+) to (\d+)$/, '$1 将从 $2 改接到 $3'],
  [/^(\d+) has moved from (\d+) to (\d+)$/, '$1 已从 $2 改接到 $3'],
  [/^(\d+) has handed over all of (\d+)$/, '$1 已交接完 $2 的记录'],
  [/^the backup parent of (\d+) is (\d+)$/, '$1 的备用上级是 $2'],
  [/^(\d+) may report directly$/, '$1 必要时可越级直报'],
  [/^(\d+) is drained$/, '$1 不再接收下级'],
  [/^(\d+) is retired$/, '$1 已退役'],
  [/^(\d+) does not answer: the line is held at (\d+) .*$/, '无法连接 $1，改走 $2'],
  [/^clocks that are off: (\d+) .*$/, '下级有 $1 个站点时钟不准，见站点页'],
  [/^disk full$/, '磁盘已满'],
  [/^no quorum$/, '节点不足多数'],
  [/^block list (\S+) of (\d+) is refused: enforcement is off.*$/, '$2 下发的封禁名单 $1 未执行：未开启封禁'],
  [/^no line to (.+)$/, '无法连接 $1'],
  [/^(\d+) MiB free: the ledger takes nothing more$/, '只剩 $1 MiB，记录库不再收'],
  [/^(\d+) MiB free$/, '只剩 $1 MiB'],
  [/^(\d+) records wait for the ledger, (\d+) of them on disk$/, '$1 条等待入库，其中 $2 条在磁盘上'],
  [/^(\d+) records shed, (\d+) damaged in the spool since the start$/, '启动以来丢弃 $1 条，损坏 $2 条'],
  [/^this clock and the parent's are (\S+) apart: is NTP running here and there\?$/, '和上级的时钟差 $1，查两边的 NTP'],
  [/^the node's certificate has ended: is the clock right\?$/, '节点证书已过期，先查时钟'],
  [/^the node's certificate ends in (\d+) days and was not renewed$/, '节点证书 $1 天后到期，尚未换上新的'],
  [/^panicked and went on: (.+): report it with this node's log$/, '出错后又接着运行：$1。带上节点日志报给厂商'],
]

const chinese = () => i18n.global.locale.value === 'zh'

/** A sentence of the node, for the reader. */
export const told = (text: string | undefined): string =>
  !text || !chinese()
    ? (text ?? '')
    : sentences.reduce((s, [from, to]) => (typeof to === 'string' ? s.replace(from, to) : s.replace(from, to)), text).replace(/；$/, '')

/** What the node says about an imported file, for the reader. */
export const toldOfFile = (text: string): string => (chinese() ? told(inChinese(text)) : text)

/** Why a rule raises its alerts: its class. */
export const reason = (category: string | undefined): string => reasons[category ?? '']?.[chinese() ? 0 : 1] ?? category ?? ''

/** A single word of the node, such as a state; the group is a key of the words. */
export const word = (group: string, name: string): string => (i18n.global.te(`${group}.${name}`) ? i18n.global.t(`${group}.${name}`) : name)

/** A fixed sentence of the node under a group of words, whose keys are the sentences with underscores. */
export function phrase(group: string, text = ''): string {
  const key = `${group}.${text.replace(/\W+/g, '_')}`
  return text && i18n.global.te(key) ? i18n.global.t(key) : told(text)
}
