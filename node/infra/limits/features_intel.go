package limits

// threatIntelLimits returns the limits of a site's library of threat intelligence.
func threatIntelLimits() Feature {
	refusesNew := Text{"Further ones are refused.", "拒绝新增。"}
	refusesLarger := Text{"A larger one is refused.", "超出的被拒绝。"}
	reports := Text{"It is reported.", "给出提示。"}
	missesMatches := Text{"Matches are missed.", "漏报。"}
	return Feature{Heading: Text{"Threat intelligence", "威胁情报"}, Limits: []Limit{{
		Description: Text{"sources", "情报来源"},
		Value:       200, Source: "node/feature/threatintel.sourcesMax",
		WhenReached: refusesNew,
	}, {
		Description: Text{"manual entries", "手工录入的指标"},
		Value:       5000, Source: "node/feature/threatintel.maxManualEntries",
		WhenReached: refusesNew,
	}, {
		Description: Text{"values in a look-up", "单次查询的值"},
		Value:       10_000, Source: "node/feature/threatintel/threatintelmod.IntelValuesMax",
		WhenReached: refusesLarger,
	}, {
		Description: Text{"values in an export", "单次导出的值"},
		Value:       100_000, Source: "node/feature/threatintel.exportMax",
		WhenReached: refusesLarger,
	}, {
		Description: Text{"values in one update", "单次更新的值"},
		Default:     Text{"about 1,000,000", "约 1,000,000"},
		WhenReached: Text{"The rest is reported.", "其余部分给出提示。"},
	}, {
		Description: Text{"patterns in one update", "单次更新中的模式"},
		Default:     Text{"5,000", "5,000"},
		WhenReached: Text{"Further ones are held back.", "其余的被抑制。"},
	}, {
		Description: Text{"all networks of one source together", "单个来源的全部网段合计"},
		Default:     Text{"a sixteenth of IPv4, and a /16 of IPv6", "IPv4 地址空间的十六分之一，IPv6 为一个 /16"},
		WhenReached: Text{
			"New ones are held back, first those of /20 (IPv6: /32) and wider.",
			"新增网段被抑制，先抑制 /20（IPv6 为 /32）及更大的网段。",
		},
	}, {
		Description: Text{"newest events of a `misp-feed` that are watched", "`misp-feed` 中跟踪的最新事件"},
		Value:       20_000, Source: "node/feature/threatintel.mispEventsMax",
		WhenReached: Text{"An older event that is published late is not fetched.", "更早的事件延迟发布时不会被拉取。"},
	}, {
		Description: Text{"patterns that are evaluated", "参与匹配的模式"},
		Value:       1000, Source: "analyze/intel.PatternsMax",
		WhenReached: Text{"Further ones are counted in the console.", "其余的在页面上显示数量。"},
	}, {
		Description: Text{
			"SHA-1 digests in a file of SSLBL; they identify certificates, so each is a pattern",
			"一个 SSLBL 文件中的 SHA-1；它们是证书的哈希，因此每条占用一个模式",
		},
		Default:     Text{"200", "200"},
		WhenReached: Text{"The first are kept, and the others reported.", "保留靠前的，其余给出提示。"},
	}, {
		Description: Text{"one pattern", "单个模式"},
		Value:       1000, Bytes: true, Source: "analyze/intel.patternBytesMax",
		WhenReached: reports,
	}, {
		Description: Text{"repetitions in one pattern", "单个模式中的重复次数"},
		Value:       64, Source: "analyze/intel/pattern.maxTrailLength",
		WhenReached: reports,
	}, {
		Description: Text{"hosts that one pattern follows, with 64 observations each", "单个模式跟踪的主机，每台 64 次观测"},
		Value:       256, Source: "analyze/intel.maxHostsPerPattern",
		WhenReached: missesMatches,
	}, {
		Description: Text{"steps of one pattern for one event", "单个模式对每个事件的匹配步数"},
		Value:       10_000, Source: "analyze/intel/pattern.stepsMax",
		WhenReached: missesMatches,
	}, {
		Description: Text{"hits of one pattern a minute", "单个模式每分钟的命中"},
		Value:       60, Source: "analyze/intel.maxHitsPerMinute",
		WhenReached: missesMatches,
	}, {
		Description: Text{"evaluating all patterns", "全部模式的匹配"},
		Default:     Text{"half of a worker's time", "工作线程一半的时间"},
		Metric:      "fengsui_intel_patterns_skipped_total",
		WhenReached: Text{"Costly patterns skip events.", "开销大的模式跳过部分事件。"},
	}, {
		Description: Text{"distinct links that are matched in one mail", "每封邮件中参与比对的互不重复的链接"},
		Default:     Text{"128 KiB", "128 KiB"},
	}, {
		Description: Text{"new values that are sought in stored events immediately", "立即回查的新增值"},
		Default:     Text{"2,000", "2,000"},
		WhenReached: Text{"More are sought at most hourly.", "更多时改为全量扫描，最多每小时一次。"},
	}, {
		Description: Text{"indicators that one retrospective search reports", "一次回查报告的威胁指标"},
		Value:       2000, Source: "node/feature/threatintel.maxIndicatorsPerHunt",
	}, {
		Description: Text{"hosts that it reports for each of them", "其中每个指标报告的主机"},
		Value:       500, Source: "node/feature/threatintel.maxAlertedHosts",
	}, {
		Description: Text{"recent tickets about new intelligence that wait to be sent", "近期因新情报起草而尚未发出的工单"},
		Value:       50, Source: "node/feature/threatintel.maxUnsentTickets",
		WhenReached: Text{"No more are drafted.", "暂停起草。"},
	}, {
		Description: Text{"indicators that such a ticket names", "上述工单列出的威胁指标"},
		Value:       10, Source: "node/feature/threatintel.maxValuesPerTicket",
	}}}
}

// intelSharingLimits returns the limits of the indicators and lessons that sites share.
func intelSharingLimits() Feature {
	refusesOrCounts := Text{"Further ones are refused, or counted.", "拒绝或计数。"}
	refusesUntilResent := Text{"Further ones are refused and counted, and sent again within 30 days.", "拒收并计数，30 天内重新上报。"}
	staysCandidate := Text{"Further ones stay candidates.", "其余的仍为候选。"}
	return Feature{Heading: Text{"Shared intelligence", "情报共享"}, Limits: []Limit{{
		Description: Text{"shared by a site", "单个站点上报"},
		Default:     Text{"5,000 indicators, 200 lessons", "指标 5,000 个，知识案例 200 个"},
		WhenReached: refusesOrCounts,
	}, {
		Description: Text{"those of its indicators that are shared by hand", "其中人工标记的指标"},
		Value:       3000, Source: "node/feature/threatintel.MarkedMax",
		WhenReached: refusesOrCounts,
	}, {
		Description: Text{"those of its indicators that come from honeypots and files", "其中来自蜜罐和文件分析的指标"},
		Value:       1500, Source: "node/feature/threatintel/sharing.findingsMax",
		WhenReached: refusesOrCounts,
	}, {
		Description: Text{"kept above for one county", "上级为一个县保存"},
		Default:     Text{"6,000 indicators, 250 lessons", "指标 6,000 个，知识案例 250 个"},
		WhenReached: refusesUntilResent,
	}, {
		Description: Text{"kept for a direct child", "为一个直属下级保存"},
		Default:     Text{"60,000 indicators, 2,500 lessons", "指标 60,000 个，知识案例 2,500 个"},
		WhenReached: refusesUntilResent,
	}, {
		Description: Text{"rejected candidates", "已拒绝的候选项"},
		Value:       10_000, Source: "node/feature/threatintel/sharing.rejectedMax",
		WhenReached: Text{"Only adoptions can be rejected.", "只能拒绝已采纳的项。"},
	}, {
		Description: Text{"adopted in all", "采纳总数"},
		Default:     Text{"5,000 indicators, 500 lessons", "指标 5,000 个，知识案例 500 个"},
		WhenReached: staysCandidate,
	}, {
		Description: Text{"adopted by rules", "其中按规则采纳"},
		Default:     Text{"4,000 indicators, 400 lessons", "指标 4,000 个，知识案例 400 个"},
		WhenReached: staysCandidate,
	}, {
		Description: Text{"adopted from the trusted sites of one child", "其中来自同一下级的可信站点"},
		Default:     Text{"1,000 indicators, 100 lessons", "指标 1,000 个，知识案例 100 个"},
		WhenReached: staysCandidate,
	}}}
}
