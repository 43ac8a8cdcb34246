package datasec

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/analyze/apiwatch"
	"fengsui/analyze/dataalert"
	"fengsui/analyze/dataclass"
	"fengsui/analyze/scenario"
	"fengsui/analyze/vuln"
	"fengsui/internal/bilingual"
)

// Detector is this package's name in alerts.
const Detector = "data"

// These are the alert types other than API vulnerabilities. Leak is personal data in a response. Misplaced is data that
// is more sensitive than its location allows.
const (
	Leak      = "personal-leak"
	Misplaced = "misplaced"
)

const criticalLeakPeople = 100 // a leak to an unauthenticated client is critical if it concerns this many people

type wording bilingual.Text

// alertTypes gives, for each alert type, its severity, CWE ID (if any), title and advice, in this order. It is
// read-only.
var alertTypes = map[string]struct {
	level         alert.Level
	cwe           string
	title, advice wording
}{
	apiwatch.Enumerable: {
		alert.High, "CWE-639",
		wording{"接口参数可遍历", "A parameter of an API can be enumerated"},
		wording{
			"逐条校验调用者是否有权查看，并改用不可猜测的标识。",
			"Check for each record that the caller may see it, and use identifiers that cannot be guessed.",
		},
	},
	apiwatch.NoLogin: {
		alert.High, "CWE-306",
		wording{"接口未鉴权", "An API serves callers without a login"},
		wording{"对没有有效会话或令牌的调用返回 401。", "Answer 401 to calls without a valid session or token."},
	},
	apiwatch.WeakPassword: {
		alert.High, "CWE-521",
		wording{"接口登录弱口令", "An API accepted a weak password"},
		wording{"更换该口令，并拒绝过短或常见的口令。", "Change the password, and refuse short and common ones."},
	},
	apiwatch.PlainPassword: {
		alert.Medium, "CWE-319",
		wording{"接口口令明文传输", "An API carries passwords in clear"},
		wording{"改用 TLS 或 TLCP，口令不要出现在网址和响应中。", "Use TLS or TLCP, and put no password into a URL or a response."},
	},
	apiwatch.Unmasked: {
		alert.Low, "CWE-359",
		wording{"接口返回的个人信息未脱敏", "An API lists people's numbers unmasked"},
		wording{"在服务端对列表中的号码脱敏。", "Mask the numbers in lists on the server."},
	},
	Leak: {
		alert.High, "",
		wording{"响应中泄露个人信息", "Personal data leaks in a response"},
		wording{"查明访问者是谁、还取走了什么。", "Find out who the client is and what else it has fetched."},
	},
	Misplaced: {
		alert.Medium, "",
		wording{"数据存放位置超出允许级别", "Data lies where its grade may not"},
		wording{"迁走或脱敏这些数据，或者更正其级别。", "Move or mask the data, or correct its grade."},
	},
}

// raise fills in and raises an alert whose Rule is already set to its type. asset names the table, file or API endpoint
// that the alert concerns.
//
// A grade in this package is the sensitivity of data, and assetGrade is that of the asset. The field Grade of an alert
// is unrelated: it holds the alert's severity level. If the caller has not set it, the type's level applies.
func (c *Catalog) raise(a alert.Alert, asset string, assetGrade int, reason wording) {
	t := alertTypes[a.Rule]
	a.Detector = Detector
	a.Msg = t.title.EN
	a.Grade = cmp.Or(a.Grade, t.level)
	a.Metadata = map[string][]string{
		"title_zh":          {t.title.ZH},
		scenario.LabelWhy:   {reason.EN, t.advice.EN},
		scenario.LabelWhyZH: {reason.ZH, t.advice.ZH},
	}
	// Stamp checks that the alert is complete, and records the asset and its grade in it.
	if err := dataalert.Stamp(&a, asset, assetGrade); err != nil {
		c.cfg.Logger.Error("an alert was not raised", "error", err)
		return
	}
	c.cfg.Raise(&a)
}

// raiseCallAlerts raises the alerts for one observed API call: one for a leak, and one for each vulnerability that is
// seen for the first time. before and after describe the API endpoint, as an Asset, before and after the call.
func (c *Catalog) raiseCallAlerts(call *apiwatch.Call, verdict apiwatch.Verdict, before, after *Asset) {
	// Flaws holds the vulnerabilities that the call showed, and Leaked the personal data that it exposed.
	if len(verdict.Flaws) == 0 && verdict.Leaked == nil {
		return
	}
	// Determine the endpoint's sensitivity grade from the classification scheme. Users' manual corrections to grades
	// are taken from the most recent view of the catalog, if there is one.
	grading := grader{scheme: c.Scheme()}
	if latest := c.latestView.Load(); latest != nil {
		grading.corrections = latest.grader.corrections
	}
	graded := grading.grade(*after)
	a := alert.Alert{
		Time:     call.Time,
		Proto:    "TCP",
		AppProto: "http",
		Src:      call.Client,
		Dst:      call.Server,
		FlowID:   call.FlowID,
	}
	for _, vulnerability := range after.Vulnerabilities {
		a.Rule = vulnerability.Type
		// Smaller levels are more severe, so this leaves out vulnerabilities of low severity.
		if before.findVulnerability(vulnerability.Type) == nil && alertTypes[vulnerability.Type].level < alert.Low {
			where := strings.TrimSuffix(after.Name+", "+vulnerability.Parameter, ", ")
			c.raise(a, after.Title(), graded.Grade, wording{ZH: "见于 " + where, EN: "Seen at " + where})
		}
	}
	// An endpoint that a user has graded as public cannot leak.
	declaredPublic := graded.Correction != nil && graded.Grade == dataclass.Public
	if verdict.Leaked == nil || declaredPublic {
		return
	}
	// List each class of personal data that has leaked, with its number of matches.
	var en, zh []string
	for _, label := range grading.scheme.LabelsOf(verdict.Leaked) {
		class := grading.scheme.Class(label.Class)
		en = append(en, fmt.Sprintf("%s × %d", class.Name, label.Matched))
		zh = append(zh, fmt.Sprintf("%s %d 个", class.NameZH, label.Matched))
	}
	loginState := wording{"已登录", "with a login"}
	a.Rule = Leak
	if verdict.Anonymous {
		loginState = wording{"未登录", "without a login"}
		if verdict.Leaked.People() >= criticalLeakPeople {
			a.Grade = alert.Critical
		}
	}
	c.raise(a, after.Title(), graded.Grade, wording{
		ZH: fmt.Sprintf("%s 向%s的访问者返回了%s", after.Name, loginState.ZH, strings.Join(zh, "、")),
		EN: fmt.Sprintf("%s gave a caller %s: %s", after.Name, loginState.EN, strings.Join(en, ", ")),
	})
}

// checkGradeCeiling checks a source, which is a database, share, folder or API that holds data. s.MaxGrade is the
// highest sensitivity grade that the source may hold, or 0 for no limit.
//
// It raises a single alert for all assets whose grade exceeds that ceiling. The alert names no file, because alerts are
// forwarded to the sites above.
func (c *Catalog) checkGradeCeiling(s *Source) error {
	v, err := c.currentView()
	if err != nil || s.MaxGrade == 0 {
		return err
	}
	count, highestGrade := 0, 0
	for _, a := range v.assets {
		if a.Source == s.ID && a.Grade > s.MaxGrade {
			count++
			highestGrade = max(highestGrade, a.Grade)
		}
	}
	if count == 0 {
		return nil
	}
	a := alert.Alert{Rule: Misplaced}
	// The source's address may be a host name or a folder. Parsing then fails, and the alert has no destination.
	a.Dst, _ = netip.ParseAddrPort(s.Address)
	if highestGrade == dataclass.HighlySensitive { // the highest data grade raises the severity
		a.Grade = alert.High
	}
	c.raise(a, s.ID, highestGrade, wording{
		ZH: fmt.Sprintf("%s 最高允许存放 %d 级数据，有 %d 项超出，最高 %d 级", s.ID, s.MaxGrade, count, highestGrade),
		EN: fmt.Sprintf("%s may hold grade %d; assets above that: %d, up to grade %d", s.ID, s.MaxGrade, count,
			highestGrade),
	})
	return nil
}

// vulnFindings converts an endpoint's vulnerabilities to findings for the site's vulnerability list. before and after
// describe the endpoint before and after a call. The vulnerabilities that the call showed are reported as open. Those
// that are in before but not in after are reported as fixed.
func vulnFindings(before, after *Asset) (list []vuln.Finding) {
	server, _ := netip.ParseAddrPort(before.Server) // written by this package, so it is valid
	method, _, _ := strings.Cut(before.Name, " ")
	where := method + " " + before.path()
	add := func(vulnerability Vulnerability, status vuln.Status) {
		t := alertTypes[vulnerability.Type]
		list = append(list, vuln.Finding{
			Tool:    "apis",
			Check:   vulnerability.Type,
			Title:   t.title.EN + ": " + where,
			TitleZH: t.title.ZH + "：" + where,
			// A more severe alert has a smaller level, but a more severe finding has a larger severity. Convert by the
			// distance from critical.
			Severity:  vuln.Critical - vuln.Severity(t.level-alert.Critical),
			Status:    status,
			Host:      vuln.Host{Address: server.Addr().String()},
			Port:      server.Port(),
			Protocol:  "tcp",
			Service:   "http",
			Path:      before.path(),
			Component: vulnerability.Parameter,
			CWEs:      []string{t.cwe},
			Solution:  t.advice.ZH + "\n" + t.advice.EN,
			FirstSeen: vulnerability.Since,
		})
	}
	for _, vulnerability := range before.Vulnerabilities {
		if after.findVulnerability(vulnerability.Type) == nil {
			add(vulnerability, vuln.Fixed)
		}
	}
	for _, vulnerability := range after.Vulnerabilities {
		// Seen is the time of the last observation. If it equals the endpoint's, the latest call has shown this
		// vulnerability.
		if vulnerability.Seen.Equal(after.Seen) {
			add(vulnerability, vuln.Open)
		}
	}
	return list
}

func (c *Catalog) submitFindings(ctx context.Context, found []vuln.Finding) error {
	if len(found) == 0 {
		return nil
	}
	return c.cfg.SubmitFindings(ctx, vuln.Survey{Source: "apis", Findings: found})
}
