package business

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/scenario"
)

// Name is the detector's name in alerts.
const Name = "business"

// LabelSystem names the system in an alert's metadata.
const LabelSystem = "business_system"

// Check names one kind of detection. It is used as the rule of an alert.
type Check string

// Checks.
const (
	BulkViewing    Check = "bulk-viewing"
	SensitivePage  Check = "sensitive-page"
	DormantAccount Check = "dormant-account"
	HighFrequency  Check = "high-frequency"
	OddTimeChange  Check = "odd-time-change"
	MassUpdate     Check = "mass-update"
	OddAddress     Check = "odd-address"
	OddHours       Check = "odd-hours"
	ManyAddresses  Check = "many-addresses"
	OddPort        Check = "odd-port"
	UnusualVolume  Check = "unusual-volume"
	TableDump      Check = "table-dump"
	BulkExport     Check = "bulk-export"
	SchemaChange   Check = "schema-change"
	APIBurst       Check = "api-burst"
	TooManyAlerts  Check = "too-many-alerts"
)

const workShift = 12 * time.Hour

// checks holds the alert properties of each check. concernsData marks those whose alerts name a data asset, and are one
// level more severe for a sensitive one.
var checks = map[Check]struct {
	title, titleZH string
	level          alert.Level
	cooldown       time.Duration // per actor, after an alert
	concernsData   bool
	stage          correlate.Stage
	technique      string
}{
	BulkViewing: {
		"Far more viewed than by peers", "查询量远超同岗位人员", alert.High, workShift, false, correlate.Exfiltration, "T1213",
	},
	SensitivePage: {
		"Sensitive resource used by another role",
		"越权访问敏感资源",
		alert.High,
		time.Hour,
		false,
		correlate.Foothold,
		"T1078",
	},
	DormantAccount: {"Dormant account used again", "休眠账号重新使用", alert.Low, workShift, false, correlate.Access, "T1078"},
	HighFrequency:  {"One operation at high frequency", "高频重复同一业务", alert.Medium, time.Hour, false, "", "T1119"},
	OddTimeChange: {
		"Change outside working hours", "非工作时间修改数据", alert.High, workShift, false, correlate.Impact, "T1565.001",
	},
	MassUpdate: {"Mass update", "批量修改数据", alert.High, time.Hour, true, correlate.Impact, "T1565.001"},
	OddAddress: {"Access from an odd address", "异常地址访问", alert.Medium, workShift, false, correlate.Access, "T1078"},
	OddHours:   {"Access outside working hours", "非工作时间访问", alert.Low, workShift, false, "", ""},
	ManyAddresses: {
		"One account at many addresses", "同一账号短时间多地址使用", alert.High, time.Hour, false, correlate.Access, "T1078",
	},
	OddPort: {"Access to an odd port", "异常端口访问", alert.Medium, workShift, false, "", "T1571"},
	UnusualVolume: {
		"Far more read than usual", "读取量远超平日", alert.Medium, workShift, true, correlate.Exfiltration, "T1213",
	},
	TableDump:  {"A table read in bulk", "整表或大量读取", alert.High, time.Hour, true, correlate.Exfiltration, "T1213"},
	BulkExport: {"Bulk export", "批量导出数据", alert.High, time.Hour, true, correlate.Exfiltration, "T1213"},
	SchemaChange: {
		"Tables or rights changed by an application's account",
		"应用账号删表或改权限",
		alert.Critical,
		time.Minute,
		true,
		correlate.Impact,
		"T1485",
	},
	APIBurst:      {"Burst of API calls", "接口调用激增", alert.Medium, time.Hour, true, "", "T1119"},
	TooManyAlerts: {"A description raises too many alerts", "系统描述引发过多告警", alert.Medium, 0, false, "", ""},
}

// Checks returns the checks that a description can disable.
func Checks() []Check {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(checks)), func(c Check) bool { return c == TooManyAlerts })
}

// finding is the result of a failed check. Its reason texts name no account and no record, because alerts are forwarded
// to higher sites.
type finding struct {
	check  Check
	en, zh string
	args   []any
}

func newFinding(c Check, en, zh string, args ...any) *finding { return &finding{c, en, zh, args} }

func (f *finding) alert(s *System, at time.Time) *alert.Alert {
	c := checks[f.check]
	a := &alert.Alert{
		Detector: Name,
		Class:    Name,
		Rule:     string(f.check),
		Msg:      s.Title + ": " + c.title,
		Grade:    c.level,
		Severity: max(int(c.level)-1, 1),
		Action:   "allowed",
		Time:     at,
		First:    at,
		Last:     at,
		Count:    1,
		Entity:   "system:" + s.Name,
		Metadata: map[string][]string{
			"title_zh": {s.Title + "：" + c.titleZH}, LabelSystem: {s.Name},
			scenario.LabelWhy: {fmt.Sprintf(f.en, f.args...)}, scenario.LabelWhyZH: {fmt.Sprintf(f.zh, f.args...)},
		},
	}
	if c.stage != "" {
		a.Metadata[correlate.LabelStage] = []string{string(c.stage)}
	}
	if c.technique != "" {
		a.Metadata[correlate.LabelTechnique] = []string{c.technique}
	}
	return a
}
