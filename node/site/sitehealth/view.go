package sitehealth

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/capture/packet"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/infra/redact"
	"fengsui/node/infra/unopened"
)

// titles maps the IDs of problems and health checks to their display names.
var titles = map[string]api.Wording{
	Ledger:             {ZH: "记录库只读", EN: "read-only"},
	Delivery:           {ZH: "告警与上报", EN: "flow of records"},
	BlockLists:         {ZH: "无法执行封禁名单", EN: "cannot block"},
	Firewall:           {ZH: "防火墙故障", EN: "firewall fault"},
	Jobs:               {ZH: "后台任务持续失败", EN: "a background job keeps failing"},
	Followers:          {ZH: "告警处理滞后", EN: "alerts wait to be processed"},
	Keys:               {ZH: "站点密钥尚未更换", EN: "site key not replaced yet"},
	KeyRefused:         {ZH: "使用已更换的密钥连接，已被拒绝", EN: "connects with a replaced key"},
	NodeDown:           {ZH: "节点停机", EN: "node down"},
	NodeSilent:         {ZH: "节点未上报健康状况", EN: "node reports no health"},
	Settings:           {ZH: "节点配置不一致", EN: "nodes' settings differ"},
	Orders:             {ZH: "封禁或隔离未生效", EN: "a block or isolation is not in force"},
	Policies:           {ZH: "策略或设置被拒绝", EN: "a policy or setting is refused"},
	PoliciesOverdue:    {ZH: "策略或设置迟迟未生效", EN: "a policy or setting is overdue"},
	PolicyTable:        {ZH: "策略数量接近上限", EN: "policy table nearly full"},
	"clock jump":       {ZH: "时钟跳变", EN: "clock jump"},
	"state machine":    {ZH: "记录库状态", EN: "ledger state"},
	"intake":           {ZH: "告警入库", EN: "alert intake"},
	"disk":             {ZH: "磁盘", EN: "disk"},
	DiskWrites:         {ZH: "磁盘无响应、故障或过慢", EN: "a disk hangs, fails or is slow"},
	PeerDisks:          {ZH: "其他节点的磁盘", EN: "disks of other nodes"},
	OwnLog:             {ZH: "节点运行日志", EN: "the node's own log"},
	"capture":          {ZH: "流量采集", EN: "capture"},
	"events":           {ZH: "事件存储", EN: "event store"},
	"shelves":          {ZH: "观测数据存储", EN: "observation store"},
	"decisions":        {ZH: "处置决定存储", EN: "store of decisions"},
	"history":          {ZH: "归档", EN: "archive"},
	"lanes":            {ZH: "记录流", EN: "record streams"},
	"backup":           {ZH: "备份", EN: "backup"},
	"certificate":      {ZH: "证书", EN: "certificate"},
	"console":          {ZH: "控制台", EN: "console"},
	"share":            {ZH: "转发", EN: "forwarding"},
	"upstream":         {ZH: "上级平台", EN: "platform above"},
	Administrator:      {ZH: "系统管理员即将或已经无法登录", EN: "lockout of the last administrator"},
	Calendar:           {ZH: "缺少节假日日历", EN: "no holiday calendar"},
	DirectRoute:        {ZH: "越级直报链路不可用", EN: "no working direct route"},
	RuleAge:            {ZH: "规则时效", EN: "age of the rules"},
	Tokens:             {ZH: "API 令牌到期", EN: "an API token ends"},
	HostKeys:           {ZH: "多台机器共用一个代理密钥", EN: "machines share an agent's key"},
	"storage":          {ZH: "存储节点异常", EN: "storage nodes"},
	"damage":           {ZH: "数据文件损坏或丢失", EN: "damaged or missing files"},
	"copies":           {ZH: "日志副本", EN: "copies"},
	"evidence":         {ZH: "证据留存", EN: "evidence"},
	"inputs":           {ZH: "日志输入", EN: "inputs"},
	"clones":           {ZH: "重复运行的副本", EN: "running copies"},
	"restore":          {ZH: "恢复", EN: "restore"},
	"signatures":       {ZH: "数据签名", EN: "signatures"},
	"topology":         {ZH: "级联关系", EN: "topology"},
	"folders":          {ZH: "文件摆渡", EN: "link of files"},
	OldRelease:         {ZH: "版本过旧", EN: "release too old"},
	"parts":            {ZH: "内部服务", EN: "services"},
	OpenFiles:          {ZH: "打开文件数", EN: "open files"},
	Memory:             {ZH: "内存上限", EN: "memory limit"},
	Retention:          {ZH: "事件保存期限", EN: "retention of events"},
	Periods:            {ZH: "空间不足以达到保存期限", EN: "no room for the retention"},
	Dropped:            {ZH: "事件被丢弃", EN: "dropped events"},
	"limits":           {ZH: "容量上限", EN: "limits"},
	"no_source":        {ZH: "未接入流量或日志", EN: "no source"},
	"no_rules":         {ZH: "缺少检测规则", EN: "no rules"},
	"sender_clock":     {ZH: "日志时间相差整小时", EN: "log times off by hours"},
	"no_traffic":       {ZH: "无流量或日志", EN: "no traffic"},
	"packet_drops":     {ZH: "采集丢包", EN: "packets dropped"},
	"traffic_memory":   {ZH: "流量检测内存已满", EN: "memory for traffic is full"},
	"no_notification":  {ZH: "告警无法通知到人", EN: "nobody is notified"},
	"nobody_on_duty":   {ZH: "无人值班", EN: "nobody on duty"},
	"bad_checksum":     {ZH: "校验和错误", EN: "wrong checksums"},
	"checksum_offload": {ZH: "校验和卸载", EN: "checksum offload"},
	"zero_length":      {ZH: "IP 长度为 0", EN: "IP length 0"},
	"vlan_mismatch":    {ZH: "两个方向的 VLAN 标签不同", EN: "VLAN tags differ by direction"},
	"synack_first":     {ZH: "SYN/ACK 先于 SYN 到达", EN: "SYN/ACK before SYN"},
	"one_direction":    {ZH: "只有一个方向的流量", EN: "one direction only"},
	"midstream":        {ZH: "会话缺少握手", EN: "sessions without a handshake"},
}

// Title returns the display name of a problem or a health check.
func Title(id string) api.Wording {
	// An ID may name a reason why the traffic inside packets could not be decoded ("unopened"). The argument 0 leaves
	// an example protocol number out of the title.
	for _, reason := range packet.UnopenedReasons() {
		if id == reason.String() {
			return api.Wording(unopened.Title(reason, 0))
		}
	}
	return cmp.Or(titles[id], api.Wording{ZH: id, EN: id})
}

// View converts a site's health report, which may be nil, to its API form. reached is false if the site is unreachable.
//
// The levels of problems are, worst first: stuck (the site cannot deliver its alerts), blind (attacks go unnoticed),
// degraded, unknown and warning. The site's state is normally the level of its worst problem. It is unknown in two more
// cases. One is that the site is unreachable, unless its last report said that it is stuck. The other is that the site
// has sent no full report, and has no problem worse than a warning.
func View(h *wire.SiteHealth, reached bool) api.SiteHealth {
	out := api.SiteHealth{
		State: api.SiteOK,
		// Only a full report indicates whether block lists are enforced, so that field shows whether the report is a full
		// one.
		Reported:    h.GetEnforcement() != "",
		Stale:       h != nil && !reached,
		Waiting:     h.GetWaiting(), // records that wait to be committed to the ledger, the site's replicated database
		Captures:    int(h.GetCaptures()),
		Inputs:      int(h.GetInputs()),
		Rules:       int(h.GetRules()),
		Indicators:  int(h.GetIndicators()),
		Blocked:     int(h.GetBlocked()),
		Enforcement: api.SiteUnknown,
		Problems:    []api.SiteProblem{},

		NoBackup:          h != nil && h.LastBackup != nil && h.GetLastBackup() == 0,
		LastBackup:        timeOf(h.GetLastBackup()),
		RulesIssued:       timeOf(h.GetRulesIssued()),
		CertificateExpiry: timeOf(h.GetCertificateExpiry()),
	}
	if slices.Contains([]string{EnforcementOn, EnforcementOff, EnforcementFailing}, h.GetEnforcement()) {
		out.Enforcement = h.GetEnforcement()
	}
	for _, p := range worstProblems(slices.Clone(h.GetProblems())) {
		out.Problems = append(out.Problems, viewProblem(p))
	}
	// The worst problem comes first. Its level becomes the site's state, except that a mere warning leaves the state
	// OK.
	if len(out.Problems) > 0 && out.Problems[0].Level != api.SiteWarning {
		out.State = out.Problems[0].Level
	}
	outOfDate := !reached && out.State != api.SiteStuck
	unconfirmed := !out.Reported && out.State == api.SiteOK
	if outOfDate || unconfirmed {
		out.State = api.SiteUnknown
	}
	return out
}

func viewProblem(p *wire.SiteProblem) api.SiteProblem {
	code := codeOf(p)
	return api.SiteProblem{
		ID:         p.Id,
		Level:      normalizeLevel(p.Level),
		Node:       p.Node,
		Title:      Title(p.Id),
		Detail:     redact.Text(p.Detail), // a stored report of release 0.5.0 may hold whole URLs
		HealthCode: api.HealthCode{Code: string(code), Args: p.Args},
		Text:       code.describe(p.Args),
		Since:      timeOf(p.Since),
	}
}

// timeOf converts Unix seconds that another site has reported. It returns the zero time for 0, and for a value that JSON
// could not encode.
func timeOf(seconds int64) time.Time {
	const year9000 = 221_845_392_000
	if seconds <= 0 || seconds > year9000 {
		return time.Time{}
	}
	return time.Unix(seconds, 0)
}

// LinkLimits returns the limits that a site's own link to its parent has, according to its report, which may be nil.
func LinkLimits(h *wire.SiteHealth) api.SiteLimits {
	if h.GetCarrier() != api.CarrierFiles {
		return api.SiteLimits{}
	}
	const delayMax = 366 * 24 * time.Hour // keeps the sum over a path from overflowing
	delay := min(time.Duration(h.GetDelay())*time.Second, delayMax)
	return api.SiteLimits{ByFiles: true, OneWay: h.GetOneWay(), Delay: delay}
}

// HasProblem reports whether a site currently has one of these problems.
func HasProblem(h api.SiteHealth, ids ...string) bool {
	return !h.Stale &&
		slices.ContainsFunc(h.Problems, func(p api.SiteProblem) bool { return slices.Contains(ids, p.ID) })
}

// Describe returns one line that lists a site's problems, limited to those for which wanted returns true. After a
// problem of the ledger, it adds the number of alerts that are waiting to be committed.
func Describe(h api.SiteHealth, wanted func(api.SiteProblem) bool) api.Wording {
	var zh, en []string
	for _, p := range h.Problems {
		if !wanted(p) {
			continue
		}
		detail := p.Detail
		if detail == "" && (p.ID == NodeDown || p.ID == NodeSilent) {
			detail = p.Node
		}
		if p.Text.EN != "" {
			p.Title = api.Wording{ZH: p.Title.ZH + "：" + p.Text.ZH, EN: p.Title.EN + ": " + p.Text.EN}
		} else if detail != "" {
			// Wordingf takes a Chinese and an English format, which share the arguments. It translates arguments that
			// are errors, so the detail is passed as one.
			p.Title = api.Wordingf("%[1]s：%[3]s", "%[2]s: %[3]s", p.Title.ZH, p.Title.EN, errors.New(detail))
		}
		zh = append(zh, p.Title.ZH)
		en = append(en, p.Title.EN)
		if p.ID == Ledger && h.Waiting > 0 {
			zh = append(zh, fmt.Sprintf("%d 条告警等待入库", h.Waiting))
			en = append(en, fmt.Sprintf("%d alerts wait", h.Waiting))
		}
	}
	return api.Wording{ZH: strings.Join(zh, "；"), EN: strings.Join(en, "; ")}
}

// AtLevel returns a filter for Describe that accepts the problems of the given levels.
func AtLevel(levels ...string) func(api.SiteProblem) bool {
	return func(p api.SiteProblem) bool { return slices.Contains(levels, p.Level) }
}

// SubtreeHealth groups the sites below a site by their problems. A site may be in several lists. A stuck site cannot
// deliver its alerts, and at a blind site attacks go unnoticed.
type SubtreeHealth struct {
	Count                                               int
	Stuck, Blind, CannotBlock, KeysNotReplaced, Unknown []api.TopologySite
	// WithDataSource counts the sites that have a capture or a log input, and Blocking those that enforce block lists.
	WithDataSource, Blocking int
}

// SummarizeSubtree classifies the sites below the top of a tree. Third-party platforms report no health, and are left
// out.
func SummarizeSubtree(tree api.TopologySite) (summary SubtreeHealth) {
	for s := range tree.All() {
		if s.Site == tree.Site || s.ThirdParty {
			continue
		}
		h := s.Health
		summary.Count++
		if h.State == api.SiteStuck {
			summary.Stuck = append(summary.Stuck, s)
		}
		if !h.Stale && slices.ContainsFunc(h.Problems, AtLevel(api.SiteBlind)) {
			summary.Blind = append(summary.Blind, s)
		}
		if HasProblem(h, BlockLists, Firewall) {
			summary.CannotBlock = append(summary.CannotBlock, s)
		}
		if HasProblem(h, Keys) {
			summary.KeysNotReplaced = append(summary.KeysNotReplaced, s)
		}
		if h.State == api.SiteUnknown {
			summary.Unknown = append(summary.Unknown, s)
		}
		if !h.Stale && h.Captures+h.Inputs > 0 {
			summary.WithDataSource++
		}
		if !h.Stale && h.Enforcement == EnforcementOn {
			summary.Blocking++
		}
	}
	return summary
}

// ListSites returns one line that names the first few sites. Each name is followed by the site's problems for which
// wanted returns true. If wanted is nil, no problems are listed.
func ListSites(sites []api.TopologySite, wanted func(api.SiteProblem) bool) api.Wording {
	const namedMax = 5
	var zh, en []string
	for _, s := range sites[:min(len(sites), namedMax)] {
		name := api.Wording{ZH: s.Site, EN: s.Site}
		if wanted != nil {
			problems := Describe(s.Health, wanted)
			name = api.Wording{ZH: s.Site + "（" + problems.ZH + "）", EN: s.Site + " (" + problems.EN + ")"}
		}
		zh = append(zh, name.ZH)
		en = append(en, name.EN)
	}
	if more := len(sites) - namedMax; more > 0 {
		zh = append(zh, fmt.Sprintf("另有 %d 个", more))
		en = append(en, fmt.Sprintf("and %d more", more))
	}
	return api.Wording{ZH: strings.Join(zh, "、"), EN: strings.Join(en, ", ")}
}
