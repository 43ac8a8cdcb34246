package website

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/webpage"
	"fengsui/node/feature/website/checks"
	"fengsui/node/storage/docstore"
)

// These kinds of alert are derived by this package itself, in addition to those that the checks return. A probe site is
// a Fengsui site from which a website is checked.
const (
	kindVulnerability webpage.Kind = "weakness"
	kindDownHere      webpage.Kind = "down-here" // down from one of several probe sites

	kindDownLong    webpage.Kind = "down-long"    // an outage nears the duty to report
	kindDefacedLong webpage.Kind = "defaced-long" // a defacement nears the duty to report
)

// alertKind describes the alert for one kind of finding: its level, its English and Chinese titles, and its attack
// stage and MITRE ATT&CK technique, if it has any.
type alertKind struct {
	kind      webpage.Kind
	level     alert.Level
	en, zh    string
	stage     correlate.Stage
	technique string
}

// alertKinds returns the kinds of alert, most severe first.
func alertKinds() []alertKind {
	return []alertKind{
		{webpage.Defaced, alert.Critical, "Website defaced", "网页被篡改", correlate.Impact, "T1491.002"},
		{kindDefacedLong, alert.Critical, "Website still defaced", "网页篡改即将达到报告时长", correlate.Impact, "T1491.002"},
		{webpage.Trojan, alert.Critical, "Website attacks its visitors", "网页被挂马", correlate.Impact, "T1189"},
		{checks.DNSHijack, alert.Critical, "Website's name hijacked", "域名被劫持", correlate.Impact, "T1584.001"},
		{webpage.Mining, alert.High, "Website mines coins", "网页被植入挖矿脚本", correlate.Impact, "T1496"},
		{webpage.HiddenLink, alert.High, "Hidden links in website", "网页被植入暗链", correlate.Impact, "T1608.006"},
		{webpage.Injected, alert.High, "Unknown script in website", "网页出现可疑脚本", correlate.Execution, "T1059.007"},
		{webpage.Leak, alert.High, "Website leaks personal data", "网站泄露个人信息", "", ""},
		{checks.Down, alert.High, "Website down", "网站无法访问", "", ""},
		{kindDownLong, alert.High, "Website still down", "网站无法访问即将达到报告时长", "", ""},
		{kindVulnerability, alert.High, "Website has a grave weakness", "网站存在高危漏洞", "", ""},
		{kindDownHere, alert.Medium, "Website down from here", "网站从本监测点无法访问", "", ""},
		{checks.DNSFailure, alert.Medium, "Website's name not resolved", "域名解析失败", "", ""},
		{checks.Certificate, alert.Medium, "Website's certificate", "网站证书异常", "", ""},
		{checks.ProbeRefused, alert.Medium, "Website refuses the probe", "网站拒绝探测", "", ""},
		{checks.Slow, alert.Low, "Website slow", "网站响应缓慢", "", ""},
	}
}

// updateFindings replaces the findings of one check type with the given signs. A sign is one suspicious observation by
// a check. A finding is a sign that is tracked with an ID and a start time.
//
// updateFindings reports whether it raised an alert or changed the number of findings. saveEvidence, if not nil, stores
// evidence and returns its ID. It is called at most once, and only if an alert is raised.
func (mo *monitor) updateFindings(
	checkType CheckType, signs []webpage.Sign, saveEvidence func([]webpage.Sign) string,
) (changed bool) {
	const maxPerKind = 10
	// Redact personal numbers in the signs, and keep only the most suspicious signs of each kind.
	signs = webpage.MostSuspicious(checks.Mask(signs), maxPerKind)
	before := mo.Findings
	newSigns := map[webpage.Kind][]webpage.Sign{}
	mo.Findings = slices.DeleteFunc(slices.Clone(before), func(f Finding) bool { return f.Check == checkType })
	for _, s := range signs {
		f := Finding{Sign: s, ID: docstore.NewID(), Check: checkType, Since: time.Now()}
		// A sign that was already a finding keeps its ID and start time.
		if i := slices.IndexFunc(before, func(f Finding) bool { return f.Key() == s.Key() }); i >= 0 {
			f.ID = before[i].ID
			f.Since = before[i].Since
		} else {
			newSigns[s.Kind] = append(newSigns[s.Kind], s)
		}
		mo.Findings = append(mo.Findings, f)
	}
	evidence := func() string { return "" }
	if saveEvidence != nil {
		evidence = sync.OnceValue(func() string { return saveEvidence(signs) })
	}
	alerted := mo.updateEpisodes(newSigns, evidence)
	changed = alerted || len(before) != len(mo.Findings)
	if changed || len(newSigns) > 0 {
		// Clearing publishedAt makes the monitor publish its Sighting, this site's view of the website, when the
		// current job ends.
		mo.publishedAt = time.Time{}
	}
	return changed
}

// updateEpisodes begins and ends episodes. An episode is a span of time during which there are findings of one kind,
// and it begins with an alert. New signs of a kind end its open episode and begin another, but only once the open one
// is an hour old. That limits the alerts for spam that changes with every request.
func (mo *monitor) updateEpisodes(newSigns map[webpage.Kind][]webpage.Sign, evidence func() string) (alerted bool) {
	const maxEpisodes = 20
	now := time.Now()
	mo.Episodes = slices.Clone(mo.Episodes)
	for _, spec := range alertKinds() {
		// openIndex is the index of the open episode of this kind, or -1 if there is none. That episode ends when a new
		// one begins, or when the monitor has no finding of the kind left.
		openIndex := slices.IndexFunc(mo.Episodes, func(e Episode) bool {
			return e.Kind == spec.kind && e.Until.IsZero()
		})
		signs := newSigns[spec.kind]
		begins := len(signs) > 0 && (openIndex < 0 || now.Sub(mo.Episodes[openIndex].Since) >= time.Hour)
		if openIndex >= 0 && (begins || !mo.has(spec.kind)) {
			mo.Episodes[openIndex].Until = now
		}
		if !begins {
			continue
		}
		mo.Episodes = slices.Insert(mo.Episodes, 0, Episode{Kind: spec.kind, Since: now, Evidence: evidence()})
		alerted = true
		// With several probe sites, this site knows only that the website is down from here, so it raises the milder
		// alert. spec is a copy, and the episode keeps the kind Down.
		if spec.kind == checks.Down && len(mo.Entry.ProbeFrom) > 1 {
			spec.kind = kindDownHere
		}
		mo.watcher.Raise(alertOf(mo.key, &mo.Sighting, spec.kind, signs, evidence()))
	}
	// Keep the newest maxEpisodes episodes, and any that are still open.
	position := 0
	mo.Episodes = slices.DeleteFunc(mo.Episodes, func(e Episode) bool {
		position++
		return position > maxEpisodes && !e.Until.IsZero()
	})
	return alerted
}

// alertOf builds the alert of the given kind for the website that key identifies and s describes. evidence is the ID of
// the stored evidence, or "".
func alertOf(key Key, s *Sighting, kind webpage.Kind, signs []webpage.Sign, evidence string) *alert.Alert {
	spec := alertKinds()[slices.IndexFunc(alertKinds(), func(spec alertKind) bool { return spec.kind == kind })]
	name := cmp.Or(s.Entry.Name, key.ID)
	a := &alert.Alert{
		Detector: "website",
		Rule:     string(kind),
		Class:    spec.en,
		Grade:    spec.level,
		Severity: int(spec.level),
		Entity:   entityPrefix + key.ID,
		Msg:      fmt.Sprintf("%s: %s (%s)", spec.en, name, s.Entry.URL),
		Proto:    "TCP",
		AppProto: "http",
		Metadata: map[string][]string{},
	}
	a.Dst, _ = netip.ParseAddrPort(s.Address) // empty if the website has never answered
	addLabel := func(name, value string) {
		if value != "" {
			a.Metadata[name] = append(a.Metadata[name], value)
		}
	}
	for name, value := range map[string]string{
		"title_zh":               spec.zh + "：" + name,
		alert.LabelWebsiteID:     key.ID,
		alert.LabelWebsiteURL:    s.Entry.URL,
		alert.LabelWebsiteOwner:  string(key.Owner),
		"website_evidence":       evidence,
		"fengsui_asset":          name,
		"fengsui_unit":           s.Entry.Unit,
		correlate.LabelStage:     string(spec.stage),
		correlate.LabelTechnique: spec.technique,
	} {
		addLabel(name, value)
	}
	const maxReasons = 3
	for _, sign := range signs[:min(len(signs), maxReasons)] {
		addLabel("why", strings.TrimSuffix(sign.Why+": "+sign.Subject, ": "))
		addLabel("why_zh", strings.TrimSuffix(sign.WhyZH+"："+sign.Subject, "："))
	}
	return a
}

// alertIfDownEverywhere raises an alert when none of a website's several probe sites can reach it. Only the site that
// has configured the website's monitoring (key.Owner) can detect that.
func (s *schedule) alertIfDownEverywhere(policies *policySet, now time.Time) {
	down := map[Key]bool{}
	for key, e := range policies.entries {
		if key.Owner != s.Site || len(e.ProbeFrom) < 2 || e.Paused {
			continue
		}
		probes := s.probeSites(key, e, now)
		down[key] = reachOf(probes) == Down
		if down[key] && !s.downEverywhere[key] {
			var failingSites []string
			for _, probe := range probes {
				if probe.Reach == Down {
					failingSites = append(failingSites, string(probe.Site))
				}
			}
			// webpage.Sure marks the sign as conclusive.
			sign := webpage.NewSign(checks.Down, webpage.Sure, "no vantage reaches it", "所有监测点均无法访问",
				strings.Join(failingSites, ", "))
			s.Raise(alertOf(key, &Sighting{Entry: *e}, checks.Down, []webpage.Sign{sign}, ""))
		}
	}
	s.downEverywhere = down
}
