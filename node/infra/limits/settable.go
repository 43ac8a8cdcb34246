package limits

// ID identifies a limit that the configuration can set. A new limit needs an entry in settable, lines in the two
// example configurations, and calls of Set.Value and Set.Watch in the module that enforces it.
type ID int

// The settable limits.
const (
	// Observations are data that a site has observed and could observe again, such as discovered machines.
	// ObservationsBelow limits the copies of such data from the sites below.
	Observations ID = iota
	ObservationsBelow
	Machines
	ExternalAddresses
	FirstSeen
	ScenarioKeys
	SigmaGroups
	RuleCounters
	BusinessActors
	AlertGroups
	Flows
	BlobCache
	IntelMemory
	APIEndpoints
	FoldedAlerts
	InputSenders
	TrafficVulnerabilities
	PendingSightings
	UDPOnlyMachines
	PendingWebAttacks
	MultilineLogs
	TriageBacklog
	ReportMemory
	Processes
	BeaconServers
	TrafficSample
	UnitAlerts

	Count // the number of settable limits
)

// Settable returns the limits that a Set holds, by ID.
func Settable() [Count]Limit { return settable }

// settable defines the limits.
//
// Value is the default on a large machine. On a smaller machine the default shrinks with the memory or, if
// VolumeDivisor is set, is the size of the disk volume divided by that number. With FixedDefault, Value is the default
// on every machine.
//
// Bytes means that the limit is a size rather than a count. Source names the Go constant that Value copies, and a test
// compares the two. Files lists the files and folders of the data directory that the limit bounds. Cache marks a cache,
// for which being full is normal. WhenReached tells the operator the effect of reaching the limit.
var settable = [Count]Limit{
	Observations: {
		Key:           "limits.observations",
		Bytes:         true,
		Value:         4 << 30,
		VolumeDivisor: 20,
		Min:           16 << 20,
		Max:           4 << 30,
		Files:         []string{"shelves.db"},
		Description:   Text{"disk for this site's observations", "本站点观测数据所用的磁盘空间"},
		WhenReached: Text{
			"Collections of discovered machines, their software and external addresses each drop their oldest at a sixth of it. " +
				"Health warns from 90 %. A full store refuses new observations.",
			"发现的主机、其软件和外部地址的各个集合占到六分之一时，删除各自最旧的记录。用到 90% 时健康检查告警，占满后拒绝新的观测数据。",
		},
	},
	ObservationsBelow: {
		Key:           "limits.observations_below",
		Bytes:         true,
		Value:         64 << 30,
		VolumeDivisor: 5,
		Min:           16 << 20,
		Max:           1 << 40,
		Files:         []string{"shelves.db"},
		Description:   Text{"disk for the observations of all sites below", "全部下级站点的观测数据所用的磁盘空间"},
		WhenReached: Text{
			"Health warns from 90 %. New ones are refused, and missing here until their site writes them again.",
			"用到 90% 时健康检查告警。占满后拒绝新的数据，直到下级再次写入才会补上。",
		},
	},
	Machines: {
		Key: "limits.machines", Value: 200_000, Source: "analyze/asset.MachinesMax", Min: 100, Max: 200_000,
		ItemBytes:   1100,
		Stored:      true,
		Description: Text{"discovered machines", "发现的主机"},
		WhenReached: Text{
			"The quarter unseen for longest is dropped, first those seen only in traffic and for less than a day. " +
				"Machines expire after assets.days. Registered ones always stay.",
			"删除最久未出现的四分之一，先删只在流量中出现且不足一天的主机。主机 assets.days 天后过期。已登记的主机始终保留。",
		},
	},
	ExternalAddresses: {
		Key:         "limits.external_addresses",
		Value:       300_000,
		Source:      "node/feature/assets.externalAddressesMax",
		Min:         100,
		Max:         300_000,
		Stored:      true,
		Description: Text{"external addresses with their first and last contact", "记有首次和最近通信时间的外部地址"},
		WhenReached: Text{
			"The quarter unseen for longest is dropped, first those seen for less than a day. They expire after 180 days.",
			"删除最久未出现的四分之一，先删出现不足一天的地址。180 天后过期。",
		},
	},
	FirstSeen: {
		Key:         "limits.first_seen",
		Value:       1 << 18,
		Source:      "capture/asset.seenMax",
		Min:         100,
		Max:         1 << 18,
		Files:       []string{"addresses"},
		ItemBytes:   80,
		Stored:      true,
		Description: Text{"internal addresses with the time they were first seen", "记有首次出现时间的内部地址"},
		WhenReached: Text{
			"Addresses unseen for 30 days are dropped. If there are none, further addresses are not marked as new.",
			"删除 30 天未出现的地址。若没有这样的地址，此后的地址不再标记为新地址。",
		},
	},
	ScenarioKeys: {
		Key:         "limits.scenario_keys",
		Value:       1 << 19,
		Source:      "analyze/scenario.keysMax",
		Min:         1000,
		Max:         1 << 24,
		Files:       []string{"baselines"},
		ItemBytes:   300,
		Description: Text{"addresses, accounts and names that scenarios count", "场景计数的地址、账号和名称"},
		WhenReached: Text{
			"Half is reserved for the steps; one step holds at most a sixteenth. " +
				"A full step forgets counts and baselines, first of keys seen once, so a slow attack can be missed.",
			"一半预留给各步骤，另一半共用；每步最多占十六分之一。占满的步骤丢弃计数和基线，先丢只出现一次的，因此可能漏掉慢速攻击。",
		},
	},
	SigmaGroups: {
		Key: "limits.sigma_groups", Value: 1 << 16, Source: "analyze/sigma/correlate.groupsMax", Min: 100, Max: 1 << 22,
		ItemBytes:   1300,
		Description: Text{"groups of each Sigma correlation", "每条 Sigma 关联规则的分组"},
		WhenReached: Text{
			"The oldest group loses its count. The same happens beyond 16 times as many events.",
			"最旧的分组丢失计数。事件数超过此值的 16 倍时同样如此。",
		},
	},
	RuleCounters: {
		Key:         "limits.rule_counters",
		Value:       1 << 18,
		Source:      "analyze/signature/track.entriesMax",
		Min:         100,
		Max:         1 << 24,
		ItemBytes:   600,
		Description: Text{"thresholds, rate filters and host bits of signatures, each", "特征规则的阈值、速率过滤和主机标志位（分别计）"},
		WhenReached: Text{
			"The older half is forgotten, so a threshold fires late or a limited rule alerts again.",
			"丢弃较旧的一半，阈值因此推迟触发，或受限的规则再次告警。",
		},
	},
	BusinessActors: {
		Key:         "limits.business_actors",
		Value:       100_000,
		Source:      "analyze/business.actorsMax",
		Min:         1000,
		Max:         1 << 22,
		Files:       []string{"business"},
		ItemBytes:   1100,
		Description: Text{"accounts and clients of business systems", "业务系统的账号和客户端"},
		WhenReached: Text{
			"Systems have equal shares, at most a fifth. A full one forgets some, whose habits are learnt again.",
			"各系统平分，每个最多占五分之一。占满的系统丢弃其中一部分，其行为习惯需重新学习。",
		},
	},
	AlertGroups: {
		Key: "limits.alert_groups", Value: 240_000, Source: "node/soc/triage.groupsMax", Min: 1000, Max: 1 << 22,
		FullMemory: 16 << 30,
		ItemBytes:  1900,
		Description: Text{
			"alert groups of the last seven days in memory; the default grows up to 16 GiB",
			"内存中最近七天的告警分组；默认值在内存达到 16 GiB 时最大",
		},
		WhenReached: Text{
			"A tenth leaves memory: first medium and low ones from before the last day, and the least severe and oldest of the busiest sites. " +
				"Their alerts stay in the ledger and the event store.",
			"十分之一移出内存：先取最近一天之前的中危和低危分组，并从分组最多的站点中级别最低、最旧的取起。其告警仍在记录库和事件存储中。",
		},
	},
	Flows: {
		Key:         "limits.flows",
		Value:       200_000,
		FullMemory:  4 << 30,
		Source:      "capture/flow.FlowsMax",
		Min:         1000,
		Max:         1 << 24,
		ItemBytes:   2000,
		Description: Text{"open flows", "未结束的流"},
		WhenReached: Text{
			"Workers have equal shares. A full one ends an idle flow, unestablished ones first. Its later packets count as a new flow. " +
				"The default is largest from 4 GiB.",
			"各工作协程平分。占满时结束一条空闲的流，先结束未建立连接的。其后续报文算作新的流。内存达到 4 GiB 时默认值最大。",
		},
	},
	BlobCache: {
		Key:          "limits.blob_cache",
		Bytes:        true,
		Value:        2 << 30,
		FixedDefault: true,
		Cache:        true,
		Source:       "cascade/blob.defaultMaxBytes",
		Min:          1 << 30, // the largest blob must fit
		Max:          1 << 40,
		Files:        []string{"blobs"},
		Description:  Text{"cache of large files from other nodes", "来自其他节点的大文件缓存"},
		WhenReached: Text{
			"Those unused for longest are deleted, and fetched again when needed. This is normal, so the status does not list it.",
			"删除最久未用的文件，需要时重新获取。这属于正常情况，因此状态中不列出。",
		},
	},
	IntelMemory: {
		Key:         "limits.intel_memory",
		Bytes:       true,
		Value:       800 << 20,
		Source:      "node/feature/threatintel.bytesMax",
		Min:         16 << 20,
		Max:         800 << 20,
		Files:       []string{"intel"},
		ItemBytes:   1,
		Description: Text{"threat intelligence in memory", "内存中的威胁情报"},
		WhenReached: Text{
			"An update that does not fit is refused. Stored sources and those from above are loaded up to 800 MiB, " +
				"unless the key is set. A source that does not fit shows the error, and keeps its earlier content if that fits. " +
				"A node with a lower limit than the others can lack sources that they match.",
			"拒绝放不下的更新。未设置此配置项时，已保存的和上级下发的情报源最多可加载 800 MiB。放不下的情报源显示错误；其原有内容放得下时继续使用。上限低于其他节点的节点可能缺少部分情报源。",
		},
	},
	APIEndpoints: {
		Key:          "limits.api_endpoints",
		Value:        5000,
		FixedDefault: true,
		Source:       "node/feature/datasec.endpointsMax",
		Min:          100,
		Max:          20_000,
		ItemBytes:    600,
		Description:  Text{"API endpoints of the site", "本站点的 API 接口"},
		WhenReached: Text{
			"Further ones are analysed but not listed. Those that are weak or carry sensitive data are listed up to twice the limit.",
			"更多接口照常分析，但不再列出。有弱点或含敏感数据的接口最多可列到上限的两倍。",
		},
	},
	FoldedAlerts: {
		Key:         "limits.folded_alerts",
		Value:       1 << 16,
		Source:      "analyze/alert.defaultMaxWindows",
		Min:         100,
		Max:         1 << 22,
		ItemBytes:   1250,
		FullMemory:  4 << 30,
		Description: Text{"alerts whose repeats are being counted, for each source", "每个流量来源中正在合并重复的告警"},
		WhenReached: Text{
			"Each repeat of a further alert becomes an alert of its own. Logs count as one source.",
			"更多告警的每次重复都单独成为一条告警。全部日志算作一个来源。",
		},
	},
	InputSenders: {
		Key:          "limits.input_senders",
		Value:        16384,
		FixedDefault: true,
		Source:       "node/siem/collector.sendersMax",
		Min:          100,
		Max:          1 << 20,
		ItemBytes:    350,
		Description:  Text{"senders in the statistics of one input", "一个日志输入分别统计的发送方"},
		WhenReached: Text{
			"Further ones are counted together, and their silence raises no alert. Their logs are kept.",
			"其余发送方合并统计，停止发送时不会告警。其日志照常保存。",
		},
	},
	TrafficVulnerabilities: {
		Key:          "limits.traffic_vulnerabilities",
		Value:        20_000,
		FixedDefault: true,
		Source:       "analyze/vuln/traffic.defaultLimit",
		Min:          100,
		Max:          1 << 20,
		ItemBytes:    100,
		Description:  Text{"vulnerabilities seen in traffic in an hour", "一小时内从流量中发现的漏洞"},
		WhenReached:  Text{"Further ones are not recorded in that hour.", "该小时内不再记录更多漏洞。"},
	},
	PendingSightings: {
		Key:       "limits.pending_sightings",
		Value:     20_000,
		Source:    "analyze/asset.defaultMaxWaiting",
		Min:       100,
		Max:       1 << 20,
		ItemBytes: 450,
		Description: Text{
			"sightings of machines that wait to be stored, and as many external addresses",
			"等待保存的主机发现记录，以及同样数量的外部地址",
		},
		WhenReached: Text{
			"A machine or address is found only with its next traffic. Sightings over UDP are refused from half of it.",
			"该主机或地址要到下次通信时才被发现。达到一半起不再接受来自 UDP 的记录。",
		},
	},
	UDPOnlyMachines: {
		Key: "limits.udp_only_machines", Value: 20_000, Source: "analyze/asset.UDPOnlyMax", Min: 100, Max: 200_000,
		Stored:      true,
		Description: Text{"machines known from UDP alone", "仅凭 UDP 发现的主机"},
		WhenReached: Text{
			"Further ones are not recorded until they use TCP. The default is a tenth of that of `limits.machines`, since UDP is easy to forge.",
			"更多主机在使用 TCP 之前不被记录。UDP 容易伪造，因此默认值为 `limits.machines` 默认值的十分之一。",
		},
	},
	PendingWebAttacks: {
		Key:          "limits.pending_web_attacks",
		Value:        4096,
		FixedDefault: true,
		Source:       "analyze/webattack.waitingMax",
		Min:          100,
		Max:          1 << 18,
		ItemBytes:    800,
		Description:  Text{"web attacks that wait for their response, for each worker", "每个工作协程中等待响应的 Web 攻击"},
		WhenReached: Text{
			"Further ones are reported at once, without the outcome that the response would show.",
			"更多攻击立即告警，告警中没有根据响应判断的攻击结果。",
		},
	},
	MultilineLogs: {
		Key:          "limits.multiline_logs",
		Value:        4096,
		FixedDefault: true,
		Source:       "capture/logread.pendingMax",
		Min:          100,
		Max:          1 << 18,
		ItemBytes:    1150,
		Description:  Text{"log records that wait for their further lines", "等待后续行的多行日志"},
		WhenReached: Text{
			"Lines are stored without being joined, also beyond 32 MiB. From half of either, the oldest records stop waiting.",
			"各行分别保存，不再合并；超过 32 MiB 时同样如此。任一项达到一半起，最旧的日志不再等待。",
		},
	},
	TriageBacklog: {
		Key:          "limits.triage_backlog",
		Value:        500_000,
		FixedDefault: true,
		Source:       "node/soc/triage/feed.backlogMax",
		Min:          1000,
		Max:          3_000_000,
		Description: Text{
			"alerts that are grouped at once after a flood or a restart; the last day comes first, and earlier days get at least a fifth",
			"告警激增或重启后一次分组的告警；最近一天的优先，更早的至少可占五分之一",
		},
		WhenReached: Text{
			"The older alerts of the busiest sites are read from the event store instead.",
			"告警最多的站点中较早的告警改从事件存储读取。",
		},
	},
	ReportMemory: {
		Key:         "limits.report_memory",
		Bytes:       true,
		Value:       256 << 20,
		Min:         1 << 20,
		Max:         16 << 30,
		ItemBytes:   1,
		FullMemory:  6 << 30,
		Description: Text{"memory for counting a report", "统计一份报告所用的内存"},
		WhenReached: Text{"The report says which figures are incomplete.", "报告会注明哪些数字不完整。"},
	},
	Processes: {
		Key:         "limits.processes",
		Value:       64 * 6144,
		Source:      "analyze/process.defaultMaxProcesses",
		Min:         1000,
		Max:         1 << 24,
		ItemBytes:   360,
		FullMemory:  4 << 30,
		Rolling:     true,
		Description: Text{"processes of hosts, and a third as many logon sessions", "主机的进程，以及数量为其三分之一的登录会话"},
		WhenReached: Text{
			"A host has at most a 64th. Those unused for longest are forgotten, so later events lack their ancestors or session. " +
				"Only those of the last hour count as lost.",
			"每台主机最多占六十四分之一。丢弃最久未用的条目，此后的事件因此缺少祖先进程或会话。只有最近一小时内的条目计为丢失。",
		},
	},
	BeaconServers: {
		Key:         "limits.beacon_servers",
		Value:       1 << 16,
		Source:      "analyze/scenario/internal/beacon.MaxCensusEntries",
		Min:         100,
		Max:         1 << 22,
		ItemBytes:   200,
		FullMemory:  2 << 30,
		Rolling:     true,
		Description: Text{"servers and TLS clients that beacon detection knows", "信标检测记住的服务器和 TLS 客户端"},
		WhenReached: Text{
			"Those seen once are forgotten first, and do not count as lost. A forgotten server looks rare again.",
			"先丢弃只出现过一次的，这些不计为丢失。被丢弃的服务器会重新被视为少见。",
		},
	},
	TrafficSample: {
		Key:         "limits.traffic_sample",
		Bytes:       true,
		Value:       16 << 20,
		Source:      "capture/recent.maxSampleBytes",
		Min:         4 << 20, // one excerpt must fit
		Max:         1 << 30,
		ItemBytes:   1,
		FullMemory:  4 << 30,
		Cache:       true,
		Description: Text{"recent packets on which rules are tried", "用于试运行规则的近期报文"},
		WhenReached: Text{"The oldest are dropped. This is normal.", "丢弃最旧的报文。这属于正常情况。"},
	},
	UnitAlerts: {
		Key:         "limits.unit_alerts",
		Bytes:       true,
		Value:       64 << 20,
		Source:      "node/soc/unitalerts.defaultMaxBytes",
		Min:         1 << 20,
		Max:         4 << 30,
		ItemBytes:   1,
		FullMemory:  4 << 30,
		Rolling:     true,
		Description: Text{"memory for the alert lists of units", "各单位告警列表所用的内存"},
		WhenReached: Text{
			"The unit with the most alerts does not see its oldest, and its page says so. They stay in the ledger.",
			"告警最多的单位看不到其最早的告警，页面会给出提示。这些告警仍保存在记录库中。",
		},
	},
}
