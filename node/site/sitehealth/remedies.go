package sitehealth

import (
	"cmp"

	"fengsui/node/api"
)

var causeTitles = map[string]api.Wording{
	causeBacklog:     {ZH: "上报积压", EN: "the backlog is stalled"},
	causeFlood:       {ZH: "告警激增", EN: "a flood of alerts"},
	causeOffline:     {ZH: "站点失联", EN: "offline"},
	causeClock:       {ZH: "时钟偏差过大", EN: "clock is off"},
	causeNoQuorum:    {ZH: "多数节点不可用", EN: "no quorum"},
	causeDisk:        {ZH: "磁盘空间不足", EN: "disk nearly full"},
	causeOldBackup:   {ZH: "7 天内没有备份", EN: "no backup in 7 days"},
	causeOldRules:    {ZH: "规则超过一个月未更新", EN: "rules older than a month"},
	causeCertificate: {ZH: "证书即将到期", EN: "a certificate ends soon"},
}

func titleOfCause(id string) api.Wording { return cmp.Or(causeTitles[id], Title(id)) }

var remedies = map[string]api.Wording{
	causeBacklog: {
		ZH: "在该站点用 fengsui uplink limit 检查带宽限制；fengsui node status --site 站点代码 显示上级未接收的内容",
		EN: "check fengsui uplink limit there; fengsui node status --site CODE shows what its parent does not accept",
	},
	causeFlood: {
		ZH: "用 fengsui triage list 找出告警最多的规则和来源，封禁来源，或者抑制、撤回规则",
		EN: "find the rule and the source with fengsui triage list; block the source, or suppress or withdraw the rule",
	},
	causeOffline: {
		ZH: "检查该站点的主机及其到上级的链路；告警暂存于该站点",
		EN: "check the site's machine and its link to its parent; its alerts wait there",
	},
	OldRelease:    {ZH: "在该站点安装新版本；被拒期间，告警暂存于该站点", EN: "install the new release at the site; while it is refused, its alerts wait there"},
	causeClock:    {ZH: "在该站点及其上级启用 NTP 校时", EN: "run NTP at the site and at its parent"},
	causeNoQuorum: {ZH: api.QuorumAdviceZH, EN: api.QuorumAdvice},
	causeDisk: {
		ZH: "清理或扩容数据盘，或缩短留存时间",
		EN: "free or enlarge the data volume, or shorten the retention",
	},
	causeOldBackup: {
		ZH: "在该站点设置 backup.dir 和 backup.every，再执行 fengsui node backup；经其同意，也可用 fengsui site configure 设置",
		EN: "set backup.dir and backup.every there, and run fengsui node backup; with its consent, fengsui site configure sets them",
	},
	causeOldRules: {
		ZH: "在顶级站点执行 fengsui updates enable；单向链路的站点用 fengsui updates import 导入离线包",
		EN: "run fengsui updates enable at the top site, or fengsui updates import behind a one-way link",
	},
	causeCertificate: {
		ZH: "执行 fengsui doctor --site 站点代码，查看是哪张证书并更换；单向链路须临时改为双向",
		EN: "renew the one that fengsui doctor --site CODE names; a one-way link must carry files back for that",
	},
	Periods: {
		ZH: "在该站点执行 fengsui store retention，然后扩容、调高其中指出的配额，或缩短保存期限",
		EN: "run fengsui store retention there; then enlarge the volume, raise the limit that it names, or shorten the period",
	},
	Administrator: {
		ZH: "请系统管理员登录一次，或延长其账号有效期；已锁定的，在该站点的节点上执行 fengsui user unlock 用户名",
		EN: "have an administrator log in, or extend the account; once it is locked, run fengsui user unlock NAME on a node there",
	},
	Calendar: {
		ZH: "按国务院的放假通知，在顶级站点执行 fengsui policy issue calendar 名称 文件",
		EN: "issue the State Council's holidays at the top site: fengsui policy issue calendar NAME FILE",
	},
	DirectRoute: {
		ZH: "放通区县到省级节点的端口；未授权的，在省级执行 fengsui topology backup 站点代码 --direct",
		EN: "let the county reach the province's port; authorise it with fengsui topology backup CODE --direct",
	},
	HostKeys: {
		ZH: "用 fengsui host list 查看地址；在每台克隆机上停止代理、清空其数据目录，再以各自的名称重新接入",
		EN: "see the addresses with fengsui host list; on each clone, stop the agent, empty its data directory and enrol it under its own name",
	},
	Tokens: {
		ZH: "请令牌所有者创建同名的新令牌并更新调用程序，或吊销不再使用的令牌",
		EN: "have its owner make a new token of the same name for the program, or revoke it",
	},
	Settings: {
		ZH: "在该站点所有节点的 fengsui.yaml 中使用相同的设置，然后重启修改过的节点",
		EN: "give the key the same value in every node's fengsui.yaml, and restart the changed nodes",
	},
	BlockLists: {
		ZH: "在该站点用 fengsui enforce method 选择封禁方式（可选 none）；其他原因见 fengsui policy status",
		EN: "choose a method there with fengsui enforce method, which may be none; fengsui policy status gives other reasons",
	},
	Firewall: {
		ZH: "在该站点执行 fengsui enforce show 查看原因，修复后用 fengsui enforce method 重新测试",
		EN: "see why with fengsui enforce show there, and test again with fengsui enforce method",
	},
	Orders: {
		ZH: "执行 fengsui enforce orders，查看未生效的指令及其原因",
		EN: "see which order has failed, and why, with fengsui enforce orders",
	},
	Policies: {
		ZH: "用 fengsui policy status 类型 名称 查看原因，再下发更正后的版本，或者回滚、撤回",
		EN: "see why with fengsui policy status KIND NAME; then correct it, roll it back or withdraw it",
	},
	PoliciesOverdue: {
		ZH: "用 fengsui policy status 类型 名称 查看在等待什么；已暂停的分批下发须继续或回滚",
		EN: "see what it waits for with fengsui policy status KIND NAME; resume or roll back a paused roll-out",
	},
	PolicyTable: {
		ZH: "下发新内容时沿用已有或已撤回策略的名称",
		EN: "issue new content under the names of existing or withdrawn policies",
	},
	Jobs: {
		ZH: "执行 fengsui node status --site 站点代码，查看失败的任务和原因；原因排除后任务会自动恢复",
		EN: "see the job and its error with fengsui node status --site CODE; it recovers once the cause is removed",
	},
	Followers: {
		ZH: "告警激增或重启之后会自行赶上；若持续存在，执行 fengsui node status --site 站点代码 查看原因",
		EN: "it catches up after a flood or a restart; if it does not, see why with fengsui node status --site CODE",
	},
	"parts": {
		ZH: "执行 fengsui node status --site 站点代码，查看出错的服务和原因；服务会自动重启",
		EN: "see the service and its error with fengsui node status --site CODE; it restarts by itself",
	},
	Dropped: {
		ZH: "清理或扩容数据盘；若磁盘未满，在该站点用 fengsui status 查看事件存储是否跟得上。这段时间的检索结果不完整",
		EN: "free or enlarge the data volume; if it has room, see with fengsui status there whether the store keeps up. " +
			"Searches of that time are partial",
	},
	"limits": {
		ZH: "为该节点增加内存，或调高提示中的配置项；没有配置项的，删除不再需要的条目",
		EN: "give the node more memory or raise the named key; if there is no key, delete unused items",
	},
	DiskWrites: {
		ZH: "检查该节点的磁盘、存储链路和内核日志（dmesg）；磁盘恢复后节点自动归队，无法修复的用 fengsui node replace 替换",
		EN: "check that node's disk, its storage path and dmesg; it rejoins by itself, or is replaced with fengsui node replace",
	},
	NodeDown: {
		ZH: "启动该节点，或用 fengsui node replace 替换",
		EN: "start the node, or replace it with fengsui node replace",
	},
	KeyRefused: {
		ZH: "在其上级执行 fengsui site revoke，再重新邀请该站点",
		EN: "run fengsui site revoke at its parent, and invite the site again",
	},
	"folders": {
		ZH: "在链路两端执行 fengsui folder status",
		EN: "run fengsui folder status at both ends of the link",
	},
	"no_source": {
		ZH: "用 fengsui site configure 接入镜像口或日志，也可在该站点用 fengsui capture add",
		EN: "add a mirror port or a log input with fengsui site configure, or there with fengsui capture add",
	},
	"no_traffic": {
		ZH: "检查交换机的镜像配置、网线和日志发送方",
		EN: "check the switch's mirror session, the cable and the senders of logs",
	},
	"no_rules": {
		ZH: "开启内置检测（fengsui builtin on），或下发规则集",
		EN: "turn on built-in detection with fengsui builtin on, or issue a rule set",
	},
	"no_notification": {
		ZH: "该站点须有通知通道，值班人员须登记手机号或邮箱",
		EN: "the site needs a notification channel, and a number or mail address for those on duty",
	},
	"nobody_on_duty": {ZH: "在该站点排定值班表", EN: "fill in the duty roster there"},
}

func remedyFor(id string) api.Wording {
	return cmp.Or(remedies[id], api.Wording{
		ZH: "执行 fengsui doctor --site 站点代码，按其建议处理",
		EN: "follow the advice of fengsui doctor --site CODE",
	})
}
