package scenarios

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/evidence"
)

// dataDescriptions describes the built-in scenarios (rules that correlate events) about data theft and destruction.
// The field proves names the compromise of a host that an alert is evidence of, and the value nothing means that there
// is none. noAttack marks a breach of policy rather than an attack.
var dataDescriptions = map[string]description{
	"database-sensitive": {
		category: "data", victim: alert.SideDestination, advice: checkTheData,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "数据库成功执行了删库、授权、读写文件、执行命令或大批量修改等操作。",
			EN: "A database was dropped, or carried out a grant, file access, a command or a mass change.",
		},
	},
	"database-bulk-read": {
		category: "data", victim: alert.SideDestination, advice: checkTheData,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "一小时内读取的行数远超该来源的日常水平，可能在批量导出数据。",
			EN: "A source read far more rows in an hour than it usually does, as when data is dumped.",
		},
	},
	"upload-surge": {
		category: "data", victim: alert.SideSource, advice: checkTheData,
		proves: victimIsSuspect(evidence.DataTheft),
		meaning: builtin.Text{
			ZH: "一小时内发往外部的数据量远超该主机的日常水平。",
			EN: "A machine sent far more to the outside in an hour than it usually does.",
		},
	},
	"database-table-dropped": {
		category: "data", victim: alert.SideDestination, advice: checkTheData,
		proves: nothing, noAttack: true,
		meaning: builtin.Text{
			ZH: "有数据表被删除或清空。日常维护中也很常见。",
			EN: "A table was dropped or emptied. That is also common in maintenance.",
		},
	},
	"database-tables-wiped": {
		category: "data", victim: alert.SideDestination, advice: checkTheData,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "同一来源短时间内删除了多张数据表，且不像是恢复备份。",
			EN: "One source dropped many tables in a short while, and not in the way of a restore.",
		},
	},
}
