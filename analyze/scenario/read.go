package scenario

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/goccy/go-yaml/ast"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/document/usertext"
	"fengsui/analyze/ml/baseline"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/mailsign"
	"fengsui/capture/yamltext"
	"fengsui/capture/yamltext/form"
)

const (
	// Max is how many scenarios a node runs.
	Max          = 500
	fileBytesMax = 1 << 20
	listItemsMax = 8
	textMax      = 256
	countMax     = 1_000_000
	distinctMax  = 256 // limits distinct values per key, as each is kept in memory
	durationMax  = 30 * 24 * time.Hour
)

// Read parses the scenarios of a file, one per YAML document. A scenario detects a sequence of steps over time for one
// key, such as an address or an account. Read returns a *rule.Error for each scenario that it rejects.
func Read(file string, text []byte, options rule.Options) (list []*Scenario, rejected []error) {
	if len(text) > fileBytesMax || !utf8.Valid(text) {
		return nil, []error{
			&rule.Error{File: file, Line: 1, Column: 1, Reason: "scenarios are UTF-8, at most 1 MiB a file"},
		}
	}
	parsed, problem := yamltext.Parse(usertext.PlainText(text))
	if problem != nil {
		return nil, []error{&rule.Error{File: file, Line: problem.Line, Column: problem.Column, Reason: problem.Reason}}
	}
	selections := rule.NewSelections(options)
	for _, doc := range parsed.Docs {
		if doc.Body == nil {
			continue
		}
		r := reader{&form.Reader{ListMax: listItemsMax}, selections}
		s := r.scenario(doc.Body)
		// Need records an error at the given YAML node unless its condition holds. Only the first error is kept.
		r.Need(!slices.ContainsFunc(list, func(other *Scenario) bool { return other.Name == s.Name }), doc.Body,
			"%q is there twice", s.Name)
		r.Need(len(list) < Max, doc.Body, "there are more than %d scenarios", Max)
		if r.Err != nil {
			rejected = append(rejected, &rule.Error{
				File:   file,
				Line:   r.Err.Line,
				Column: r.Err.Column,
				Reason: r.Err.Reason,
			})
			continue
		}
		list = append(list, s)
	}
	return list, rejected
}

// reader parses one scenario and keeps its first error.
type reader struct {
	*form.Reader
	selections *rule.Selections // parses a step's "match", which is written as a Sigma selection
}

// scenario reads one scenario. "by" names the event fields that form its key. "within" is the time allowed from one
// step to the next, and "quiet" is how long a key raises no further alert. "off" gives the reason why the scenario is
// disabled. "common" lists widely used domains that beacon detection ignores. A document with that list needs no steps.
// "stage" is the stage of an attack that the scenario indicates, such as reconnaissance.
func (r *reader) scenario(doc ast.Node) *Scenario {
	s := &Scenario{Level: alert.Medium, maxStepInterval: 10 * time.Minute, suppressFor: time.Hour}
	levels := []string{"critical", "high", "medium", "low"}
	var keyFields []field
	// Members calls the matching function for each key of the YAML mapping. The keys listed after the functions are
	// required.
	r.Members(doc, form.Keys{
		"scenario": func(n ast.Node) { s.Name = r.Text(n) },
		"title":    func(n ast.Node) { s.Title = r.Text(n) },
		"title_zh": func(n ast.Node) { s.TitleZH = r.Text(n) },
		"level": func(n ast.Node) {
			// Alert levels are numbered from 1, in the order of levels.
			s.Level = alert.Level(1 + slices.Index(levels, form.OneOf(r.Reader, n, levels...)))
		},
		"stage":      func(n ast.Node) { s.Stage = form.OneOf(r.Reader, n, correlate.Stages...) },
		"techniques": func(n ast.Node) { s.Techniques = form.List(r.Reader, n, r.technique) },
		"off": func(n ast.Node) {
			s.Off = r.Text(n)
			r.Need(n.Type() != ast.BoolType, n, "off says why, in words; to switch on, take it out")
		},
		"within": func(n ast.Node) { s.maxStepInterval = r.duration(n) },
		"quiet":  func(n ast.Node) { s.suppressFor = r.duration(n) },
		"by":     func(n ast.Node) { keyFields = form.List(r.Reader, n, r.field) },
		"steps":  func(n ast.Node) { s.steps = form.List(r.Reader, n, r.step) },
		"common": func(n ast.Node) { s.commonDomains = r.readCommonDomains(n) },
	}, "scenario", "title")
	if s.commonDomains == nil || s.steps != nil {
		r.Need(keyFields != nil, doc, "%s is missing", "by")
		r.Need(s.steps != nil, doc, "%s is missing", "steps")
	}
	for i, st := range s.steps {
		st.isLast = i == len(s.steps)-1
		if st.keyFields == nil {
			st.keyFields = keyFields
		}
		r.Need(len(st.keyFields) == len(keyFields), doc,
			"by of step %d must have as many fields as that of the scenario", i+1)
	}
	return s
}

// step reads one step. "match" selects the step's events, and "by" overrides the scenario's key fields. A step may name
// one gauge, which is the measurement that decides when the step is complete. Without a gauge, a single matching event
// completes the step.
//
// The gauge "dns" looks for the named kind of DNS abuse: algorithmically generated names ("generated"), tunnelling
// ("tunnel"), domains whose addresses keep changing ("flux"), or conflicting answers to one query ("forgery").
//
// The gauge "web" looks for posts to scripts that only one client uses, on a site of static files ("lone-script").
//
// The gauge "mail" reports a mail whose signs amount to the named verdict.
//
// The gauge "rhythm" detects the given number of events at regular intervals.
//
// The gauge "beacon" scores a host's calls to a server as a control channel.
//
// The gauge "habit" detects a value of the field "of" that is new for the key, after a learning period of "learn_days".
// That period may be 0. "remember" is the number of values that it keeps for a key.
//
// The gauge "bucket" is a leaky bucket. It triggers when it contains "holds" events, and drains one event in every
// "leak" interval. With "distinct", it counts the distinct values of that field instead of events.
//
// The gauge "volume" sums the field "of", or counts events if no field is given. It triggers when an hour's sum exceeds
// two thresholds. One is "floor". The other is the busiest hour of a usual day, multiplied by the factor "times".
func (r *reader) step(mapping ast.Node) *step {
	s := &step{count: 1, limits: baseline.Limits{LearnDays: 7, Times: 5}}
	setGauge := func(gauge string) {
		r.Need(s.gauge == "", mapping, "a step has one gauge, not %s and %s", s.gauge, gauge)
		s.gauge = gauge
	}
	readField := func(n ast.Node) { s.measuredField = r.field(n) }
	readLearnDays := func(n ast.Node) { s.limits.LearnDays = r.Number(n, 1, 90) }
	r.Members(mapping, form.Keys{
		"match":     func(n ast.Node) { s.match = r.match(n) },
		"direction": func(n ast.Node) { s.direction = form.OneOf(r.Reader, n, inbound, outbound, internal) },
		"request": func(n ast.Node) {
			s.request = form.OneOf(r.Reader, n, "exploit", "lookup", "guess", "unproven-name", "unfamiliar-name")
		},
		"by":  func(n ast.Node) { s.keyFields = form.List(r.Reader, n, r.field) },
		"dns": func(n ast.Node) { setGauge(form.OneOf(r.Reader, n, "generated", "tunnel", "flux", "forgery")) },
		"sweep": func(n ast.Node) {
			form.OneOf(r.Reader, n, "udp")
			setGauge("sweep")
		},
		"web":    func(n ast.Node) { setGauge(form.OneOf(r.Reader, n, "lone-script")) },
		"rhythm": func(n ast.Node) { setGauge("rhythm"); s.count = r.Number(n, 6, distinctMax) },
		"mail": func(n ast.Node) {
			setGauge("mail")
			s.mailVerdict = form.OneOf(r.Reader, n, mailsign.Phishing, mailsign.Fraud, mailsign.Program, mailsign.Spam)
		},
		"beacon": func(n ast.Node) {
			setGauge("beacon")
			r.Members(n, form.Keys{"learn_days": readLearnDays})
		},
		"habit": func(n ast.Node) {
			setGauge("habit")
			r.Members(n, form.Keys{
				"of":         readField,
				"learn_days": func(n ast.Node) { s.limits.LearnDays = r.Number(n, 0, 90) },
				"remember":   func(n ast.Node) { s.habitCapacity = r.Number(n, 32, 1024) },
			}, "of")
		},
		"bucket": func(n ast.Node) {
			setGauge("bucket")
			r.Members(n, form.Keys{
				"holds":    func(n ast.Node) { s.count = r.Number(n, 1, countMax) },
				"leak":     func(n ast.Node) { s.leakInterval = r.duration(n) },
				"distinct": readField,
			}, "holds", "leak")
			// measuredField is set, and so has a read function, only if "distinct" was given.
			r.Need(s.measuredField.read == nil || s.count <= distinctMax, n,
				"a bucket holds at most %d distinct values",
				distinctMax)
		},
		"volume": func(n ast.Node) {
			setGauge("volume")
			r.Members(n, form.Keys{
				"of": readField, "learn_days": readLearnDays,
				"times": func(n ast.Node) { s.limits.Times = float64(r.Number(n, 2, 1000)) },
				"floor": func(n ast.Node) { s.limits.Floor = float64(r.Number(n, 1, 1<<50)) },
			}, "floor")
		},
	}, "match")
	s.gauge = cmp.Or(s.gauge, "once")
	return s
}

func (r *reader) match(n ast.Node) *rule.Expr {
	r.Need(n.Type() != ast.NullType, n, "match is empty")
	x, err := r.selections.Read(n)
	// Prefer the error's own position. For any other error, Need below reports the position of n.
	if problem, ok := errors.AsType[*rule.Error](err); ok && r.Err == nil {
		r.Err = &yamltext.Error{Line: problem.Line, Column: problem.Column, Reason: problem.Reason}
	}
	r.Need(err == nil, n, "%v", err)
	return x
}

func (r *reader) duration(n ast.Node) time.Duration {
	d, err := time.ParseDuration(r.Text(n))
	r.Need(err == nil && d >= time.Millisecond && d <= durationMax, n, "a time from 1ms to 720h is wanted, such as 30s")
	return d
}

func (r *reader) technique(n ast.Node) string {
	text := r.Text(n)
	r.Need(correlate.IsTechnique(text), n, "%q is no technique of ATT&CK, such as T1110.003", text)
	return text
}

func (r *reader) field(n ast.Node) field {
	f := fieldOf(r.Text(n))
	r.Need(f.read != nil, n, "%q is no field: see docs/fields.md, or write one of %v", f,
		slices.Sorted(maps.Keys(derivedFields)))
	return f
}
