package limits

// caseLimits returns the limits of incidents, tickets, warnings and the other cases.
func caseLimits() Feature {
	refusesNew := Text{"Further ones are refused.", "拒绝新增。"}
	acceptsOnlyConfirmations := Text{"Further ones are refused, except confirmations.", "拒绝新增，确认收悉除外。"}
	refusesUntilArchived := Text{"Further ones are refused until cases are archived.", "拒绝新增，直至有事项归档。"}
	return Feature{Heading: Text{"Cases", "事件、预警、工单与台账"}, Limits: []Limit{{
		Description: Text{"an event with its form", "一条记录（含表单）"},
		Value:       64 << 10, Bytes: true, Source: "cascade/wire.ActBodyBytesMax",
		WhenReached: Text{"A larger one is refused.", "超出的被拒绝。"},
	}, {
		Description: Text{"a file", "一个文件"},
		Value:       8 << 20, Bytes: true, Source: "node/soc/cases.FileBytesMax",
		WhenReached: Text{"A larger one is recorded by SM3, size and location.", "只登记 SM3 摘要、大小和存放位置。"},
	}, {
		Description: Text{
			"plan events, tasks, members, document approvals, corrections and reminders of one site in one case, each",
			"一个站点在一个事项中的预案记录、任务、成员、公文审批、更正和催办，分别计算",
		},
		Value: 500, Source: "node/soc/cases.costlyEventsMax",
		WhenReached: refusesNew,
	}, {
		Description: Text{"all events of one site in one case", "一个站点在一个事项中的全部记录"},
		Value:       10_000, Source: "cascade/acts.lastingActsMax",
		WhenReached: refusesNew,
	}, {
		Description: Text{"files of one site's staff in one case", "一个站点的工作人员在一个事项中上传的文件"},
		Value:       100, Source: "node/soc/cases.filesMax",
		WhenReached: refusesNew,
	}, {
		Description: Text{
			"plan events of one unit in one case; all units together have 250",
			"一个单位在一个事项中的预案记录；所有单位合计 250 条",
		},
		Value: 50, Source: "node/soc/cases.unitCostlyEventsMax",
		WhenReached: acceptsOnlyConfirmations,
	}, {
		Description: Text{"all events of one unit in one case", "一个单位在一个事项中的全部记录"},
		Value:       200, Source: "node/soc/cases.unitEventsMax",
		WhenReached: acceptsOnlyConfirmations,
	}, {
		Description: Text{"files of one unit in one case", "一个单位在一个事项中的文件"},
		Value:       20, Source: "node/soc/cases.unitFilesMax",
		WhenReached: refusesNew,
	}, {
		Description: Text{"unverified incidents of one unit", "一个单位待核实的安全事件"},
		Value:       10, Source: "node/soc/cases.unitUnverifiedMax",
		WhenReached: Text{"Further ones are refused until these are verified.", "拒绝新增，直至核实。"},
	}, {
		Description: Text{"events of one unit in the ledger", "一个单位在记录库中的记录"},
		Value:       8 << 20, Bytes: true, Source: "node/soc/cases.unitEventBytesMax",
		WhenReached: refusesUntilArchived,
	}, {
		Description: Text{"files of one unit in the ledger", "一个单位在记录库中的文件"},
		Value:       128 << 20, Bytes: true, Source: "node/soc/cases.unitFileBytesMax",
		WhenReached: refusesUntilArchived,
	}, {
		Description: Text{"events of a site in the ledger", "一个站点在记录库中的记录"},
		Value:       128 << 20, Bytes: true, Source: "cascade/acts.quotaUnitBytes",
		WhenReached: Text{
			"The last 8 MiB take only what closes a case or ends a decision.",
			"最后 8 MiB 只用于办结事项或撤销决定。",
		},
	}, {
		Description: Text{"of those, decisions on hosts", "其中的主机处置决定"},
		Value:       64 << 20, Bytes: true, Source: "node/soc/decisionlog.maxShareBytes",
		WhenReached: Text{"Further ones are refused, except undoing and reopening.", "拒绝新增，撤销和重新打开除外。"},
	}, {
		Description: Text{"files and drafts of a site in the ledger", "一个站点在记录库中的文件和草稿"},
		Default:     Text{"1 GiB", "1 GiB"},
		WhenReached: refusesUntilArchived,
	}, {
		Description: Text{"data from one neighbouring site", "来自一个相邻站点的数据"},
		Default:     Text{"256 MiB of its own, 2 GiB in all", "该站点自身的 256 MiB，合计 2 GiB"},
		WhenReached: Text{"The rest is queued and logged there.", "在对方排队等待，并写入对方的日志。"},
	}}}
}

// platformLimits returns the limits of the interface for third-party platforms.
func platformLimits() Feature {
	answersBusy := Text{"The platform gets 429 `busy`.", "返回 429 `busy`。"}
	refusesUpload := Text{"The upload is refused.", "整次上报被拒绝。"}
	return Feature{Heading: Text{"Third-party platforms", "第三方平台"}, Limits: []Limit{{
		Description: Text{"platforms below a site, including revoked ones", "每个站点的下级平台，含已吊销的"},
		Value:       64, Source: "node/site/thirdparty.platformsMax",
		WhenReached: Text{"Further ones are refused.", "拒绝新增。"},
	}, {
		Description: Text{"concurrent calls of a platform", "每个平台的并发调用"},
		Value:       8, Source: "node/site/thirdparty.maxConcurrentCalls",
		WhenReached: answersBusy,
	}, {
		Description: Text{
			"calls of a platform a second; a MiB of policy text counts as 10",
			"每个平台每秒的调用；每 MiB 策略文本计 10 次",
		},
		Default:     Text{"20", "20"},
		WhenReached: answersBusy,
	}, {
		Description: Text{"open incidents and warnings that a platform has reported", "每个平台上报后尚未办结的安全事件和预警"},
		Value:       20, Source: "node/soc/exchange.openCasesPerPlatformMax",
		WhenReached: answersBusy,
	}, {
		Description: Text{"records that a site keeps for a platform", "站点为每个平台保存的数据记录"},
		Value:       20_000, Source: "node/feature/platformdata.maxPlatformRecords",
		WhenReached: answersBusy,
	}, {
		Description: Text{"size of those records", "上述记录的大小"},
		Value:       32 << 20, Bytes: true, Source: "node/feature/platformdata.maxPlatformBytes",
		WhenReached: answersBusy,
	}, {
		Description: Text{"a request", "一个请求"},
		Default:     Text{"400 KiB for a batch of alerts, 1 MiB otherwise", "告警批次为 400 KiB，其他为 1 MiB"},
		WhenReached: Text{"The platform gets 413 `too_large`.", "返回 413 `too_large`。"},
	}, {
		Description: Text{"records in one upload", "一次上报的数据记录"},
		Value:       100, Source: "node/feature/platformdata.MaxUploadRecords",
		WhenReached: refusesUpload,
	}, {
		Description: Text{"a record", "一条数据记录"},
		Value:       128 << 10, Bytes: true, Source: "node/feature/platformdata.maxRecordBytes",
		WhenReached: refusesUpload,
	}, {
		Description: Text{"characters of a record's `id`", "记录的 `id` 的字符"},
		Default:     Text{"128", "128"},
		WhenReached: refusesUpload,
	}, {
		Description: Text{"characters of its `title`", "记录的 `title` 的字符"},
		Value:       200, Source: "node/feature/platformdata.maxTitleLength",
		WhenReached: refusesUpload,
	}, {
		Description: Text{"characters of its `text`", "记录的 `text` 的字符"},
		Value:       20_000, Source: "node/feature/platformdata.maxTextLength",
		WhenReached: refusesUpload,
	}, {
		Description: Text{"its `numbers`, and its `fields`, each", "记录的 `numbers` 和 `fields` 的成员，分别计算"},
		Value:       100, Source: "node/feature/platformdata.maxMembers",
		WhenReached: refusesUpload,
	}, {
		Description: Text{"characters of the name of a number or field", "数值或字段名称的字符"},
		Default:     Text{"64", "64"},
		WhenReached: refusesUpload,
	}, {
		Description: Text{"characters of a field", "每个字段的字符"},
		Value:       2000, Source: "node/feature/platformdata.maxFieldLength",
		WhenReached: refusesUpload,
	}, {
		Description: Text{
			"cases that `GET /incidents` or `GET /warnings` lists, the newest first",
			"`GET /incidents` 或 `GET /warnings` 列出的事项，最新的优先",
		},
		Value: 100, Source: "node/soc/exchange.listMax",
	}, {
		Description: Text{"tickets that `GET /records` returns", "`GET /records` 返回的工单"},
		Value:       100, Source: "node/feature/platformdata.maxTicketsDown",
	}, {
		Description: Text{"lessons that it returns", "它返回的知识案例"},
		Value:       200, Source: "node/feature/platformdata.maxLessonsDown",
	}, {
		Description: Text{"indicators that it returns", "它返回的威胁指标"},
		Value:       5000, Source: "node/feature/platformdata.maxIndicatorsDown",
	}, {
		Description: Text{"policies that a site takes from the platform above", "站点从上级平台接受的策略"},
		Value:       64, Source: "node/feature/upstream.maxPolicies",
	}, {
		Description: Text{"a query of the platform above", "上级平台的每个查询"},
		Default:     Text{"10 seconds", "10 秒"},
	}}}
}

// treeLimits returns the limits of a tree of sites.
func treeLimits() Feature {
	childrenRetry := Text{"Children retry.", "下级重试。"}
	return Feature{Heading: Text{"The tree of sites", "级联规模"}, Limits: []Limit{{
		Description: Text{
			"a site's report of its subtree, which holds some 500 sites in full or 1,300 by name",
			"每个站点上报的子树信息，约为 500 个站点的完整信息或 1,300 个站点的名称",
		},
		Value: 128 << 10, Bytes: true, Source: "cascade/wire.SummaryBytesMax",
		WhenReached: Text{
			"Details, then sites, are missing above. The site itself shows all.",
			"上级先缺少详情，再缺少站点；本站点仍显示全部。",
		},
	}, {
		Description: Text{
			"direct children whose records a site below the topmost one, such as a city, can relay",
			"最上级以外的站点（如市级站点）可以为之向上转发记录的直属下级",
		},
		Value: 256, Source: "cascade/journal.OriginsMax",
		WhenReached: Text{
			"The records of further children reach that site, but not the sites above it.",
			"多出的下级仍可向该站点上报，但其记录到不了更上级。",
		},
	}, {
		Description: Text{"children and third-party platforms of one site", "一个站点的下级和第三方平台合计"},
		Value:       256, Source: "cascade/journal.OriginsMax",
		WhenReached: Text{
			"Upgrade all of its nodes before you add more children. No further platform can register.",
			"增加下级之前须先升级该站点的全部节点；不能再注册新的平台。",
		},
	}, {
		Description: Text{"connections to a node", "每个节点的连接"},
		Value:       4096, Source: "federation/link.connectionsMax",
		WhenReached: childrenRetry,
	}, {
		Description: Text{"handshakes at once from one address", "同一地址同时进行的握手"},
		Value:       32, Source: "federation/link.handshakesPerIPMax",
		WhenReached: childrenRetry,
	}, {
		Description: Text{
			"the signed topology, which holds some 2,000 moves or backup parents; each change goes to every site",
			"签名拓扑，约可容纳 2,000 项迁移或备用上级；每次变更都发往所有站点",
		},
		Value: 512 << 10, Bytes: true, Source: "federation/topology.MaxDocumentBytes",
		WhenReached: Text{"The order is refused.", "指令被拒绝。"},
	}}}
}
