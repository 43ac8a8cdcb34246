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

// LabelSystem is the key under which an alert's metadata names the business system.
const LabelSystem = "business_system"

// Check names one kind of detection. It is used as the rule of an alert.
type Check string

// These are the checks. TooManyAlerts is raised once when another check exceeds its hourly quota of alerts. That
// suggests a mistake in the system's description, the YAML file that describes one business system.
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

// checks holds the alert properties of each check. stage is the stage of an attack that the alert indicates, and
// technique is its MITRE ATT&CK ID. If concernsData is set, the check's alerts name the data asset that was accessed.
// Such an alert is one level more severe if that asset is sensitive.
var checks = map[Check]struct {
	title, titleZH string
	level          alert.Level
	cooldown       time.Duration // time after an alert in which the same person or program raises no other
	concernsData   bool
	stage          correlate.Stage
	technique      string
}{
	BulkViewing: {
		title: "Far more viewed than by peers", titleZH: "查询量远超同岗位人员",
		level: alert.High, cooldown: workShift, stage: correlate.Exfiltration, technique: "T1213",
	},
	SensitivePage: {
		title: "Sensitive resource used by another role", titleZH: "越权访问敏感资源",
		level: alert.High, cooldown: time.Hour, stage: correlate.Foothold, technique: "T1078",
	},
	DormantAccount: {
		title: "Dormant account used again", titleZH: "休眠账号重新使用",
		level: alert.Low, cooldown: workShift, stage: correlate.Access, technique: "T1078",
	},
	HighFrequency: {
		title: "One operation at high frequency", titleZH: "高频重复同一业务",
		level: alert.Medium, cooldown: time.Hour, technique: "T1119",
	},
	OddTimeChange: {
		title: "Change outside working hours", titleZH: "非工作时间修改数据",
		level: alert.High, cooldown: workShift, stage: correlate.Impact, technique: "T1565.001",
	},
	MassUpdate: {
		title: "Mass update", titleZH: "批量修改数据",
		level: alert.High, cooldown: time.Hour, concernsData: true, stage: correlate.Impact, technique: "T1565.001",
	},
	OddAddress: {
		title: "Access from an odd address", titleZH: "异常地址访问",
		level: alert.Medium, cooldown: workShift, stage: correlate.Access, technique: "T1078",
	},
	OddHours: {
		title: "Access outside working hours", titleZH: "非工作时间访问",
		level: alert.Low, cooldown: workShift,
	},
	ManyAddresses: {
		title: "One account at many addresses", titleZH: "同一账号短时间多地址使用",
		level: alert.High, cooldown: time.Hour, stage: correlate.Access, technique: "T1078",
	},
	OddPort: {
		title: "Access to an odd port", titleZH: "异常端口访问",
		level: alert.Medium, cooldown: workShift, technique: "T1571",
	},
	UnusualVolume: {
		title: "Far more read than usual", titleZH: "读取量远超平日",
		level: alert.Medium, cooldown: workShift, concernsData: true, stage: correlate.Exfiltration, technique: "T1213",
	},
	TableDump: {
		title: "A table read in bulk", titleZH: "整表或大量读取",
		level: alert.High, cooldown: time.Hour, concernsData: true, stage: correlate.Exfiltration, technique: "T1213",
	},
	BulkExport: {
		title: "Bulk export", titleZH: "批量导出数据",
		level: alert.High, cooldown: time.Hour, concernsData: true, stage: correlate.Exfiltration, technique: "T1213",
	},
	SchemaChange: {
		title: "Tables or rights changed by an application's account", titleZH: "应用账号删表或改权限",
		level: alert.Critical, cooldown: time.Minute, concernsData: true, stage: correlate.Impact, technique: "T1485",
	},
	APIBurst: {
		title: "Burst of API calls", titleZH: "接口调用激增",
		level: alert.Medium, cooldown: time.Hour, concernsData: true, technique: "T1119",
	},
	TooManyAlerts: {
		title: "A description raises too many alerts", titleZH: "系统描述引发过多告警",
		level: alert.Medium,
	},
}

// Checks returns the checks that can be disabled in a system's description.
func Checks() []Check {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(checks)), func(c Check) bool { return c == TooManyAlerts })
}

// finding is a violation that a check has detected. en and zh are format strings for the reason, in English and
// Chinese. The reason names no account and no record, because alerts are forwarded to higher sites.
type finding struct {
	check      Check
	en, zh     string
	formatArgs []any
}

func newFinding(c Check, en, zh string, args ...any) *finding { return &finding{c, en, zh, args} }

func (f *finding) alert(s *System, at time.Time) *alert.Alert {
	properties := checks[f.check]
	a := &alert.Alert{
		Detector: Name,
		Class:    Name,
		Rule:     string(f.check),
		Msg:      s.Title + ": " + properties.title,
		Grade:    properties.level,                // from 1 (Critical) to 4 (Low); it takes precedence over Severity
		Severity: max(int(properties.level)-1, 1), // Suricata's priority: Critical and High are 1, Medium 2, Low 3
		// As in Suricata, "allowed" means that nothing was blocked.
		Action: "allowed",
		Time:   at,
		First:  at,
		Last:   at,
		Count:  1,
		Entity: "system:" + s.Name,
		Metadata: map[string][]string{
			"title_zh":          {s.Title + "：" + properties.titleZH},
			LabelSystem:         {s.Name},
			scenario.LabelWhy:   {fmt.Sprintf(f.en, f.formatArgs...)},
			scenario.LabelWhyZH: {fmt.Sprintf(f.zh, f.formatArgs...)},
		},
	}
	if properties.stage != "" {
		a.Metadata[correlate.LabelStage] = []string{string(properties.stage)}
	}
	if properties.technique != "" {
		a.Metadata[correlate.LabelTechnique] = []string{properties.technique}
	}
	return a
}
