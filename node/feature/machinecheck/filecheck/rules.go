package filecheck

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/engine"
	"fengsui/analyze/hostmap"
	"fengsui/analyze/intel"
	"fengsui/analyze/override"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/node/feature/machinecheck/evidencefile/encrypted"
)

// RulesFileName is the name under which a site hands out its rules, and under which fengsui-check finds them.
const RulesFileName = "fengsui-rules.json"

// These limit the rules of a site.
const (
	MaxIndicators = 200_000
	maxRulesBytes = 128 << 20
)

// RulesFormat is the value of SiteRules.Format.
const RulesFormat = 1

// SiteRules holds what a site adds to the built-in detection of logs. Later releases must read it, so fields may only be
// added.
type SiteRules struct {
	Format     int                 `json:"format"`
	Site       string              `json:"site"`
	Made       time.Time           `json:"made"`
	HomeNet    string              `json:"home_net,omitempty"` // applies unless Config has its own
	Vars       map[string]string   `json:"vars,omitempty"`
	Indicators []SiteIndicator     `json:"indicators,omitempty"`
	IsCut      bool                `json:"cut,omitempty"` // the site has more than MaxIndicators
	Sigma      []SigmaFile         `json:"sigma,omitempty"`
	Values     map[string][]string `json:"values,omitempty"`    // of the placeholders in Sigma rules
	Overrides  []string            `json:"overrides,omitempty"` // as override.ParseLine reads them
	// Recipient is for whom fengsui-check encrypts its evidence file. Release 0.7.0 gives none.
	Recipient *encrypted.Recipient `json:"recipient,omitempty"`
}

// SiteIndicator is an indicator of compromise, with its value normalized.
type SiteIndicator struct {
	Kind     string `json:"kind"`
	Value    string `json:"value"`
	Severity int    `json:"severity"`
	Name     string `json:"name,omitempty"`
	Source   string `json:"source,omitempty"`
	Threat   string `json:"threat,omitempty"` // the type of threat
}

// SigmaFile is a file of Sigma rules.
type SigmaFile struct {
	Name string `json:"name"`
	Text string `json:"text"`
}

// ReadRules reads the file that a site has handed out.
func ReadRules(path string) (*SiteRules, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read the rules: %w", err)
	}
	defer file.Close()
	var rules SiteRules
	if err := json.NewDecoder(io.LimitReader(file, maxRulesBytes)).Decode(&rules); err != nil {
		return nil, fmt.Errorf("%s is damaged, or is no file of rules that a site has handed out: %w", path, err)
	}
	if rules.Format != RulesFormat {
		return nil, fmt.Errorf("%s has format %d, which this release does not know", path, rules.Format)
	}
	return &rules, nil
}

func (c *checker) compileRules(builtin catalog.Set) error {
	site := c.cfg.Rules
	if site == nil {
		site = &SiteRules{}
	}
	var files []sigma.File
	for _, f := range site.Sigma {
		files = append(files, sigma.File{Name: f.Name, Text: []byte(f.Text)})
	}
	var refused []*rule.Error
	c.rules, refused = sigma.Compile(slices.Concat(files, builtin.Sigma), rule.Options{Values: site.Values})
	if len(refused) > 0 && len(files) == 0 {
		return refused[0]
	}
	for _, r := range refused {
		// As on a node, a rule of the site replaces the built-in one with its ID.
		if slices.ContainsFunc(files, func(f sigma.File) bool { return f.Name == r.File }) {
			c.problems = append(c.problems, fmt.Errorf("a rule of the site was left out: %w", r))
		}
	}
	var changes []override.Change
	for _, line := range site.Overrides {
		if change, err := override.ParseLine(line); err == nil {
			changes = append(changes, change)
		} else {
			c.problems = append(c.problems, fmt.Errorf("a rule of the site was left out: %w", err))
		}
	}
	override.ApplySigma(c.rules, changes)
	c.compileIndicators(site.Indicators)
	return nil
}

func (c *checker) compileIndicators(list []SiteIndicator) {
	var indicators []*intel.Indicator
	c.threatTypes = map[string]string{}
	for _, i := range list {
		kind, isKnown := intel.KindOf(i.Kind)
		if isKnown && i.Severity >= int(alert.Critical) && i.Severity <= int(alert.Low) {
			indicators = append(indicators,
				&intel.Indicator{Kind: kind, Value: i.Value, Severity: i.Severity, Name: i.Name, Source: i.Source})
			c.threatTypes[i.Kind+":"+i.Value] = i.Threat
		}
	}
	if invalid := len(list) - len(indicators); invalid > 0 {
		c.problems = append(c.problems, fmt.Errorf("%d indicators of the site were not understood", invalid))
	}
	c.indicators = intel.NewSet(indicators)
}

// newIndicatorMatcher returns nil if there are no indicators.
func (w *worker) newIndicatorMatcher() engine.EventEvaluator {
	c := w.checker
	if c.indicators.Len() == 0 {
		return nil
	}
	noPatterns := func() *intel.Patterns { return nil }
	return intel.NewEventEvaluator(c.indicators, noPatterns, func(a *alert.Alert) {
		hostmap.LabelAlert(a, w.current)
		w.raise(c.labelIndicator(a), w.current)
	})
}

// labelIndicator adds what the site knows to the alert of an indicator. It leaves other alerts as they are.
func (c *checker) labelIndicator(a *alert.Alert) *alert.Alert {
	if a.Detector == alert.Intel {
		a.Rule = a.Indicator // so each indicator gets a row of its own
		a.SetLabel("threat_type", c.threatTypes[a.Indicator])
		a.SetLabel("title_zh", "命中情报 "+a.Msg)
	}
	return a
}

// describe says which rules a check has applied besides the built-in ones.
func (r *SiteRules) describe() Text {
	made := FormatTime(r.Made)
	text := Text{
		ZH: fmt.Sprintf("同时使用了站点 %s 在 %s 的 %d 条情报和 %d 个规则文件。", shorten(r.Site), made, len(r.Indicators), len(r.Sigma)),
		EN: fmt.Sprintf("It also applied what site %s had on %s. Indicators: %d. Files of rules: %d.", shorten(r.Site), made,
			len(r.Indicators), len(r.Sigma)),
	}
	if r.IsCut {
		text.ZH += "站点的其余情报超出上限，未使用。"
		text.EN += " Its other indicators were beyond the limit."
	}
	return text
}
