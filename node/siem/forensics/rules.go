package forensics

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"fengsui/analyze/alert"
	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma"
	"fengsui/analyze/signature"
	"fengsui/analyze/signature/rule"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/pipeline"
	"fengsui/capture/proto"
	"fengsui/capture/source"
	"fengsui/capture/stream"
	"fengsui/node/api"
	"fengsui/node/site/policy"
)

// RuleID identifies the rule that raised an alert.
type RuleID struct {
	Detector string `json:"detector"`
	GID      uint32 `json:"gid,omitempty"`
	SID      uint32 `json:"sid,omitempty"`
	Key      string `json:"key,omitempty"` // identifies a Sigma rule or a scenario, which have no SID
}

// RuleOf returns the id of an alert's rule.
func RuleOf(a *api.Alert) RuleID {
	const defaultGID = 1
	return RuleID{Detector: a.Detector, GID: cmp.Or(a.GID, defaultGID), SID: a.SID, Key: a.Rule}
}

// maxCachedRules limits the cache of rule texts. A user going through a list of alerts sees the same few rules, and
// reading a rule set means tens of megabytes.
const maxCachedRules = 1024

// Rules finds rules in the policies of a site. A policy is a versioned document that is issued to sites, such as a set
// of signatures, of Sigma rules, or of scenarios.
type Rules struct {
	// ListPolicies lists the site's policies. Each element has the versions of one policy, the newest first.
	ListPolicies func() ([]policy.DocumentVersions, error)
	Options      func() signature.Options // the options with which the node compiles rules; nil = the defaults

	mu       sync.Mutex
	versions string // all policy versions at the time that texts was filled; a change empties the cache
	texts    map[RuleID]string
}

// Text returns the source text of a rule, or "" if no policy has it.
func (r *Rules) Text(ctx context.Context, id RuleID) (text string, err error) {
	policies, err := r.ListPolicies()
	if err != nil {
		return "", err
	}
	// The cache is valid only as long as no policy has changed.
	var versions []byte
	for _, p := range policies {
		versions = fmt.Append(versions, p.Key, p.Versions)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.texts == nil || r.versions != string(versions) || len(r.texts) >= maxCachedRules {
		r.versions = string(versions)
		r.texts = map[RuleID]string{}
	}
	if text, known := r.texts[id]; known {
		return text, nil
	}
	// In each case, cmp.Or keeps the first text that is found.
	switch id.Detector {
	case alert.Signature:
		err = r.eachSignature(ctx, func(parsed *rule.Rule) {
			sid, _ := parsed.First("sid")
			gid, _ := parsed.First("gid")
			if sid == strconv.Itoa(int(id.SID)) && cmp.Or(gid, "1") == strconv.Itoa(int(id.GID)) {
				text = cmp.Or(text, parsed.Text)
			}
		})
	case scenario.Name:
		err = r.eachBody(ctx, policy.KindScenario, func(body string) { text = cmp.Or(text, sigmaText(body, id.Key)) })
	case alert.Sigma:
		err = r.eachBody(ctx, policy.KindSigma, func(body string) { text = cmp.Or(text, sigmaText(body, id.Key)) })
	}
	if err == nil {
		r.texts[id] = text
	}
	return text, err
}

// eachBody calls each with the text of every policy of a kind, and then with the built-in rules of that kind.
func (r *Rules) eachBody(ctx context.Context, kind string, each func(string)) error {
	policies, err := r.ListPolicies()
	for _, p := range policies {
		if p.Kind != kind || len(p.Versions) == 0 {
			continue
		}
		body, err := p.Load(ctx, p.Versions[0])
		if err != nil {
			return fmt.Errorf("open %s: %w", p.Key, err)
		}
		if text, err := policy.Text(body); err == nil { // otherwise the policy was refused, and raised no alerts
			each(text)
		}
	}
	each(builtinText(kind)) // last, because an issued rule replaces the built-in rule of the same name
	return err
}

// builtinText returns the built-in rules for a kind of policy, in the format of a policy's body.
func builtinText(kind string) string {
	switch kind {
	case policy.KindScenario:
		return scenario.AllShipped
	case policy.KindSigma:
		// Select(nil) selects all built-in detections.
		return string(sigma.Bundle(catalog.Select(nil).Sigma))
	}
	return catalog.Select(nil).Signatures
}

// eachSignature calls each for every signature in the site's rule sets and among the built-in rules. It ignores lines
// that do not parse.
func (r *Rules) eachSignature(ctx context.Context, each func(*rule.Rule)) error {
	return r.eachBody(ctx, policy.KindRuleset, func(body string) {
		rule.Read("" /* file */, body, each, ignoreProblem)
	})
}

func ignoreProblem(*rule.Problem) {}

// sigmaText searches a bundle, which is several YAML files joined into one text. It returns the YAML document that has
// key as its id, name or title. Scenarios are bundled in the same way, and are identified by their field "scenario".
func sigmaText(bundle, key string) string {
	for _, f := range sigma.Unbundle("", []byte(bundle)) {
		for document := range strings.SplitSeq(string(f.Text), "\n---") {
			for line := range strings.Lines(document) {
				name, value, _ := strings.Cut(line, ":")
				if (name == "id" || name == "name" || name == "title" || name == "scenario") &&
					strings.Trim(value, " \t\r\n'\"") == key {
					return strings.TrimSpace(document)
				}
			}
		}
	}
	return ""
}

// flowbits lists the flowbit names that a rule uses with the given verb, "set" or "isset".
func flowbits(r *rule.Rule, verb string) (names []string) {
	for _, o := range r.Options {
		action, name, _ := strings.Cut(o.Value, ",")
		if o.Name == "flowbits" && strings.TrimSpace(action) == verb {
			names = append(names, strings.FieldsFunc(name, func(c rune) bool { return c == '|' || c == ' ' })...)
		}
	}
	return names
}

// withSetters appends to a rule's text the rules that set the flowbits that it tests.
func (r *Rules) withSetters(ctx context.Context, text string) (string, error) {
	var testedBits []string
	rule.Read("" /* file */, text, func(parsed *rule.Rule) { testedBits = flowbits(parsed, "isset") }, ignoreProblem)
	if testedBits == nil {
		return text, nil
	}
	all := []string{text}
	err := r.eachSignature(ctx, func(parsed *rule.Rule) {
		isTested := func(name string) bool { return slices.Contains(testedBits, name) }
		if parsed.Text != text && slices.ContainsFunc(flowbits(parsed, "set"), isTested) {
			all = append(all, parsed.Text)
		}
	})
	return strings.Join(all, "\n"), err
}

// replayCapture runs the packets of an alert's capture (evidence.Capture) through a pipeline, and stores the packet
// counts in evidence. For a signature, whose text is in evidence.Rule, it also stores the positions at which the rule
// matches.
func (r *Rules) replayCapture(ctx context.Context, req *request, evidence *api.AlertEvidence) error {
	inspectors := []pipeline.Inspector{captureCounter{evidence}}
	var explainer *signature.Explainer
	if req.Rule.Detector == alert.Signature {
		text, err := r.withSetters(ctx, evidence.Rule)
		if err != nil {
			return err
		}
		var options signature.Options
		if r.Options != nil {
			options = r.Options()
		}
		// Use a fresh registry of names, so that the replay does not share the data sets of the running engine.
		options.Names = &signature.Names{}
		// If the rule no longer exists, the packets are returned without match positions.
		explainer, err = signature.NewExplainer([]signature.Source{{Name: "rule", Text: text}}, options, req.Rule.GID,
			req.Rule.SID)
		if err == nil {
			inspectors = append(inspectors, explainer)
		}
	}
	p := pipeline.New(pipeline.Config{
		IgnoreChecksums: true,
		Midstream:       true,                  // follow TCP sessions whose start is missing
		Repairs:         pipeline.AllRepairs(), // compensate for capture faults, as a node does by default
	}, inspectors, nil)
	defer p.Close()
	if err := p.Run(ctx, source.PcapBytes(req.Packets, evidence.Capture)); err != nil || explainer == nil {
		return err
	}
	hits, _ := explainer.Hits()
	if len(hits) == 0 {
		return nil
	}
	// The rule may match several times. Use the match that is nearest to the alert's time.
	nearest := slices.MinFunc(hits, func(a, b signature.Attempt) int {
		return cmp.Compare(a.At.Sub(req.Time).Abs(), b.At.Sub(req.Time).Abs())
	})
	for _, step := range nearest.Steps {
		// A step is the evaluation of one rule option. Keep the steps that matched (Held) and that cover at least one
		// byte. Mark is the matched range.
		if step.Held && step.Mark[1] > step.Mark[0] {
			evidence.Hits = append(evidence.Hits, api.EvidenceHit{
				Option: step.What,
				Buffer: step.Buffer,
				Data:   step.Data,
				Offset: step.Offset,
				From:   step.Mark[0],
				To:     step.Mark[1],
			})
		}
	}
	return nil
}

// captureCounter is a pipeline.Inspector that records the packet and byte counts of a capture.
type captureCounter struct{ *api.AlertEvidence }

func (captureCounter) Packet(*packet.Packet, *flow.Flow, flow.Direction)                         {}
func (captureCounter) Stream(*packet.Packet, *flow.Flow, flow.Direction, *stream.Chunk)          {}
func (captureCounter) Transaction(*packet.Packet, *flow.Flow, flow.Direction, proto.Transaction) {}

// FlowEnd keeps the counts of the largest flow, by direction. It does not add up the flows, because in a tunnel the
// same packets belong to two flows.
func (c captureCounter) FlowEnd(f *flow.Flow) {
	if f.Count[0].Packets+f.Count[1].Packets > c.Packets[0]+c.Packets[1] {
		c.Packets = [2]uint64{f.Count[0].Packets, f.Count[1].Packets}
		c.Bytes = [2]uint64{f.Count[0].Bytes, f.Count[1].Bytes}
		c.Span = f.Last.Sub(f.First)
	}
}
