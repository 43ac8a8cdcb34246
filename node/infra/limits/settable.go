package limits

// ID names a settable limit. A new one needs its row here, its lines in the two example configurations, and Set.Of and Set.Watch in its module.
type ID int

// The settable limits.
const (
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

	Count // of all
)

// Settable returns the limits that a Set holds, by ID.
func Settable() [Count]Limit {
	return [Count]Limit{
		Observations: {
			Key: "limits.observations", Bytes: true, Value: 4 << 30, VolumePart: 20, Min: 16 << 20, Max: 4 << 30, Files: []string{"shelves.db"},
			What: Text{"disk for this site's observations", "本站点观测数据所用的磁盘空间"},
			Lost: Text{
				"Collections of discovered machines, their software and external addresses each drop their oldest at a sixth of it. " +
					"Health warns from 90 %. A full store refuses new observations.",
				"发现的主机、其软件和外部地址的各个集合占到六分之一时，删除各自最旧的记录。用到 90% 时健康检查告警，占满后拒绝新的观测数据。",
			},
		},
		ObservationsBelow: {
			Key: "limits.observations_below", Bytes: true, Value: 64 << 30, VolumePart: 5, Min: 16 << 20, Max: 1 << 40, Files: []string{"shelves.db"},
			What: Text{"disk for the observations of all sites below", "全部下级站点的观测数据所用的磁盘空间"},
			Lost: Text{
				"Health warns from 90 %. New ones are refused, and missing here until their site writes them again.",
				"用到 90% 时健康检查告警。占满后拒绝新的数据，直到下级再次写入才会补上。",
			},
		},
		Machines: {
			Key: "limits.machines", Value: 200_000, Source: "analyze/asset.MachinesMax", Min: 100, Max: 200_000,
			What: Text{"discovered machines", "发现的主机"},
			Lost: Text{
				"The quarter unseen for longest is dropped, first those seen only in traffic and for less than a day. " +
					"Machines expire after 90 days. Registered ones always stay.",
				"删除最久未出现的四分之一，先删只在流量中出现且不足一天的主机。主机 90 天后过期。已登记的主机始终保留。",
			},
		},
		ExternalAddresses: {
			Key: "limits.external_addresses", Value: 300_000, Source: "node/feature/assets.outsidersMax", Min: 100, Max: 300_000,
			What: Text{"external addresses with their first and last contact", "记有首次和最近通信时间的外部地址"},
			Lost: Text{
				"The quarter unseen for longest is dropped, first those seen for less than a day. They expire after 180 days.",
				"删除最久未出现的四分之一，先删出现不足一天的地址。180 天后过期。",
			},
		},
		FirstSeen: {
			Key: "limits.first_seen", Value: 1 << 18, Source: "capture/asset.seenMax", Min: 100, Max: 1 << 18, Files: []string{"addresses"},
			What: Text{"internal addresses with the time they were first seen", "记有首次出现时间的内部地址"},
			Lost: Text{
				"Addresses unseen for 30 days are dropped. If there are none, further addresses are not marked as new.",
				"删除 30 天未出现的地址。若没有这样的地址，此后的地址不再标记为新地址。",
			},
		},
		ScenarioKeys: {
			Key: "limits.scenario_keys", Value: 1 << 19, Source: "analyze/scenario.keysMax", Min: 1000, Max: 1 << 24, Files: []string{"baselines"},
			What: Text{"addresses, accounts and names that scenarios count", "场景计数的地址、账号和名称"},
			Lost: Text{
				"Steps have equal shares, at most a sixteenth. A full step forgets counts and baselines, first of keys seen once, so a slow attack can be missed.",
				"各步骤平分，每步最多占十六分之一。占满的步骤丢弃计数和基线，先丢只出现一次的，因此可能漏掉慢速攻击。",
			},
		},
		SigmaGroups: {
			Key: "limits.sigma_groups", Value: 1 << 16, Source: "analyze/sigma/correlate.groupsMax", Min: 100, Max: 1 << 22,
			What: Text{"groups of each Sigma correlation", "每条 Sigma 关联规则的分组"},
			Lost: Text{
				"The oldest group loses its count. The same happens beyond 16 times as many events.",
				"最旧的分组丢失计数。事件数超过此值的 16 倍时同样如此。",
			},
		},
		RuleCounters: {
			Key: "limits.rule_counters", Value: 1 << 18, Source: "analyze/signature/track.entriesMax", Min: 100, Max: 1 << 24,
			What: Text{"thresholds, rate filters and host bits of signatures, each", "特征规则的阈值、速率过滤和主机标志位（分别计）"},
			Lost: Text{
				"The older half is forgotten, so a threshold fires late or a limited rule alerts again.",
				"丢弃较旧的一半，阈值因此推迟触发，或受限的规则再次告警。",
			},
		},
		BusinessActors: {
			Key: "limits.business_actors", Value: 100_000, Source: "analyze/business.actorsMax", Min: 1000, Max: 1 << 22, Files: []string{"business"},
			What: Text{"accounts and clients of business systems", "业务系统的账号和客户端"},
			Lost: Text{
				"Systems have equal shares, at most a fifth. A full one forgets some, whose habits are learnt again.",
				"各系统平分，每个最多占五分之一。占满的系统丢弃其中一部分，其行为习惯需重新学习。",
			},
		},
		AlertGroups: {
			Key: "limits.alert_groups", Value: 120_000, Source: "node/soc/triage.groupsMax", Min: 1000, Max: 1 << 22,
			What: Text{"alert groups of the last seven days in memory", "内存中最近七天的告警分组"},
			Lost: Text{
				"A tenth leaves memory, the least severe and oldest of the busiest sites. Their alerts stay in the ledger and the event store.",
				"十分之一移出内存，取分组最多的站点中级别最低、最旧的。其告警仍在记录库和事件存储中。",
			},
		},
	}
}
