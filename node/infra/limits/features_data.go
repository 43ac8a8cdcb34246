package limits

// businessSystemLimits returns the limits of the monitoring of business systems.
func businessSystemLimits() Feature {
	marksGap := Text{"The trace marks what is missing as a `gap`.", "缺失的内容标为 `gap`（缺口）。"}
	return Feature{Heading: Text{"Business systems", "业务系统监测"}, Limits: []Limit{{
		Description: Text{"systems", "业务系统"},
		Value:       200, Source: "analyze/business.SystemsMax",
	}, {
		Description: Text{"alerts of one check for one system in an hour", "每个系统每个检测项每小时的告警"},
		Value:       20, Source: "analyze/business.maxAlertsPerHour",
		Metric:      "fengsui_business_withheld_total",
		WhenReached: Text{"One `too-many-alerts` alert replaces the others.", "其余的由一条 `too-many-alerts` 告警代替。"},
	}, {
		Description: Text{
			"pairs of who read what in a system's access statistics of one day",
			"每个系统每天的访问统计中访问者与资源的组合",
		},
		Value: 3000, Source: "analyze/business.usesMax",
		WhenReached: Text{"Further ones are counted without a name.", "只计数，不记名称。"},
	}, {
		Description: Text{"days of access statistics", "访问统计保留的天数"},
		Value:       31, Source: "node/feature/appaudit.DaysMax",
	}, {
		Description: Text{"an audit log in CSV or XLSX", "CSV 或 XLSX 格式的审计日志"},
		Value:       32 << 20, Bytes: true, Source: "analyze/document/table.BytesMax",
	}, {
		Description: Text{"events of one search of a trace", "溯源时每次检索的记录"},
		Value:       5000, Source: "node/feature/appaudit/trace.pageRows",
		WhenReached: marksGap,
	}, {
		Description: Text{"sessions of a trace", "每次溯源的会话"},
		Value:       20, Source: "node/feature/appaudit/trace.sessionsMax",
		WhenReached: marksGap,
	}}}
}

// sensitiveDataLimits returns the limits of the discovery of sensitive data.
func sensitiveDataLimits() Feature {
	refusesNew := Text{"Further ones are refused.", "拒绝新增。"}
	failsSearch := Text{
		"The search fails and says so, as it does at the limit of data assets.",
		"检索失败并给出提示；数据资产达到上限时也是如此。",
	}
	skipsRest := Text{"The rest is not read.", "其余部分不读取。"}
	listsTooLarge := Text{"The file is listed as `too-large`.", "该文件显示为 `too-large`。"}
	skipsAnalysis := Text{"Further ones are not analysed.", "其余的不分析。"}
	return Feature{Heading: Text{"Sensitive data", "敏感数据"}, Limits: []Limit{{
		Description: Text{"sources", "数据源"},
		Value:       500, Source: "node/feature/datasec.sourcesMax",
		WhenReached: refusesNew,
	}, {
		Description: Text{"corrections", "更正"},
		Value:       20_000, Source: "node/feature/datasec.correctionsMax",
		WhenReached: refusesNew,
	}, {
		Description: Text{"columns of one source", "每个数据源的字段"},
		Value:       300_000, Source: "node/feature/datasec/database.totalColumnsMax",
		WhenReached: failsSearch,
	}, {
		Description: Text{"files of one source", "每个数据源的文件"},
		Value:       500_000, Source: "node/feature/datasec/fileshare.entriesMax",
		WhenReached: failsSearch,
	}, {
		Description: Text{
			"first rows that are read of a table; except in MySQL, as many are read from across the table",
			"每张表抽取的前若干行；除 MySQL 外，还从全表范围再抽取同样多的行",
		},
		Value: 500, Source: "node/feature/datasec/database.rowsSampled",
		WhenReached: Text{"The table's row count is the server's estimate.", "该表的记录数为服务器的估计值。"},
	}, {
		Description: Text{"characters that are read of a value in a table", "表中每个值读取的字符"},
		Default:     Text{"500", "500"},
		WhenReached: skipsRest,
	}, {
		Description: Text{"wait for a locked table", "等待被锁住的表的时间"},
		Default:     Text{"1 second", "1 秒"},
		WhenReached: Text{"The table is skipped.", "跳过该表。"},
	}, {
		Description: Text{"wait for a table's answer", "等待表的响应的时间"},
		Default:     Text{"30 seconds", "30 秒"},
		WhenReached: Text{"The table is not read.", "该表无法读取。"},
	}, {
		Description: Text{"a text file", "文本文件"},
		Value:       4 << 30, Bytes: true, Source: "node/infra/textextract.streamedMax",
		WhenReached: listsTooLarge,
	}, {
		Description: Text{"a file of another format", "其他格式的文件"},
		Value:       64 << 20, Bytes: true, Source: "node/infra/textextract.inMemoryMax",
		WhenReached: listsTooLarge,
	}, {
		Description: Text{"a file, unpacked", "文件解压后的大小"},
		Default:     Text{"256 MiB", "256 MiB"},
		WhenReached: listsTooLarge,
	}, {
		Description: Text{"levels of archives", "压缩包的嵌套层数"},
		Value:       5, Source: "node/infra/textextract.depthMax",
		WhenReached: listsTooLarge,
	}, {
		Description: Text{"levels of folders", "目录的层数"},
		Value:       32, Source: "node/feature/datasec/fileshare.depthMax",
		WhenReached: listsTooLarge,
	}, {
		Description: Text{"scans in one file", "一个文件中的扫描页和图片"},
		Default:     Text{"20", "20"},
		WhenReached: listsTooLarge,
	}, {
		Description: Text{"time to read one file", "读取一个文件的时间"},
		Default:     Text{"5 minutes", "5 分钟"},
		WhenReached: listsTooLarge,
	}, {
		Description: Text{"a sheet", "工作表"},
		Default:     Text{"128 columns, 32 MiB", "128 列、32 MiB"},
		WhenReached: Text{"It is reported as `damaged`.", "显示为 `damaged`。"},
	}, {
		Description: Text{"the body of an API call", "接口调用的消息体"},
		Default:     Text{"100 KiB", "100 KiB"},
		WhenReached: skipsRest,
	}, {
		Description: Text{"API calls that wait to be analysed", "等待分析的接口调用"},
		Value:       8192, Source: "analyze/apiwatch.queueCalls",
		Metric:      "fengsui_data_calls_missed_total",
		WhenReached: skipsAnalysis,
	}, {
		Description: Text{"size of those calls", "上述调用的大小"},
		Value:       32 << 20, Bytes: true, Source: "analyze/apiwatch.queueBytesMax",
		Metric:      "fengsui_data_calls_missed_total",
		WhenReached: skipsAnalysis,
	}}}
}
