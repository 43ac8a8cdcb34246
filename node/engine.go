package node

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"fengsui/analyze/alert"
	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/engine"
	"fengsui/analyze/intel"
	"fengsui/analyze/override"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/analyze/signature"
	"fengsui/analyze/webattack"
	"fengsui/capture/pipeline"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/policy"
)

// ruleBook is the engine, and the detectors it is made of: rules and indicators are compiled apart and swapped in together.
type ruleBook struct {
	engine *engine.Engine
	opt    signature.Options
	shared *signature.Shared   // what rules remember of hosts; outlives swaps
	values map[string][]string // of placeholders in Sigma rules

	marks atomic.Pointer[intel.Set] // the indicators in force, for events
	home  atomic.Pointer[string]    // HOME_NET once it has changed

	mu    sync.Mutex
	rules *signature.Set
	intel *intel.Set
	sigma *sigma.Detector // kept as a whole over swaps of the others: it counts over time

	sigmaRuleCount int

	others map[string]engine.Detector // of the parts that keep their own knowledge

	signatureSet layered[signature.Source, *signature.Set]
	sigmaSet     layered[sigma.File, *sigma.Set]
}

func newRuleBook(cfg *config.Config) *ruleBook {
	r := &ruleBook{
		engine: engine.New(nil), shared: &signature.Shared{}, others: map[string]engine.Detector{},
		opt: signature.Options{HomeNet: cfg.HomeNet, ExternalNet: cfg.ExternalNet, Vars: cfg.Vars, Names: &signature.Names{}},
	}
	r.signatureSet.compile, r.signatureSet.install = r.compileSignatures, r.installSignatures
	r.sigmaSet.compile, r.sigmaSet.install = r.compileSigma, r.installSigma
	return r
}

// inForce counts the signatures and Sigma rules, and tells whether the web attack detector runs.
func (r *ruleBook) inForce() (signatures, sigmaRules int, web bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.rules != nil {
		signatures = r.rules.Len()
	}
	return signatures, r.sigmaRuleCount, r.others[webDetector] != nil
}

// webDetector is the web attack detector among the others.
const webDetector = "web"

// webStats is what the present web attack detector has counted.
func (r *ruleBook) webStats() webattack.Stats {
	r.mu.Lock()
	defer r.mu.Unlock()
	if d, ok := r.others[webDetector].(*webattack.Detector); ok {
		return d.Stats()
	}
	return webattack.Stats{}
}

// setBuiltin puts the built-in signatures, Sigma rules and web attack detector into force.
func (r *ruleBook) setBuiltin(set catalog.Set) {
	var sources []signature.Source
	if set.Signatures != "" {
		sources = append(sources, signature.Source{Name: catalog.Source, Text: set.Signatures})
	}
	r.signatureSet.setBuiltin(sources)
	r.sigmaSet.setBuiltin(set.Sigma)
	r.use(webDetector, set.Web)
}

func (r *ruleBook) worker(emit func(*alert.Alert)) pipeline.Inspector {
	return r.engine.NewWorker(emit)
}

// options are what signatures are compiled with now.
func (r *ruleBook) options() signature.Options {
	opt := r.opt
	if home := r.home.Load(); home != nil {
		opt.HomeNet = *home
	}
	return opt
}

func (r *ruleBook) generation() uint64 { return r.engine.Swaps() }

// crowded is what the present Sigma rules say of log sources that found no room.
func (r *ruleBook) crowded() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.sigma == nil {
		return 0
	}
	return r.sigma.Crowded()
}

// swap puts the present sets into force; called with mu held.
func (r *ruleBook) swapLocked() {
	rs := &engine.Ruleset{}
	if r.rules != nil && r.rules.Len() > 0 {
		rs.Detectors = append(rs.Detectors, signature.NewDetector(r.rules, r.shared))
	}
	if r.intel != nil && r.intel.Len() > 0 {
		rs.Detectors = append(rs.Detectors, intel.NewDetector(r.intel))
	}
	if r.sigma != nil {
		rs.Detectors = append(rs.Detectors, r.sigma)
	}
	for _, name := range slices.Sorted(maps.Keys(r.others)) {
		rs.Detectors = append(rs.Detectors, r.others[name])
	}
	r.engine.Swap(rs)
}

// use puts the detector of a part into force; nil takes it out.
func (r *ruleBook) use(name string, d engine.Detector) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if d == nil && r.others[name] == nil {
		return
	}
	if r.others[name] = d; d == nil {
		delete(r.others, name)
	}
	r.swapLocked()
}

// signatures builds rule sets.
func (r *ruleBook) signatures() policy.Builder { return signatureBuilder{r} }

type signatureBuilder struct{ *ruleBook }

// Build compiles all rule sets together: a rule that stands in two of them counts once. Any refused rule refuses its document.
func (b signatureBuilder) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	if refused := policy.TooMany(docs); len(refused) > 0 {
		return nil, refused
	}
	byName := map[string]policy.Key{}
	var sources []signature.Source
	for _, d := range docs {
		name := d.Key.String()
		byName[name] = d.Key
		sources = append(sources, signature.Source{Name: name, Text: string(d.Body)})
	}
	return b.signatureSet.build(sources, byName)
}

func (r *ruleBook) compileSignatures(sources []signature.Source, overrides []override.Change) (*signature.Set, []ruleRefusal) {
	changed := override.Apply(sources, r.options(), overrides)
	set, refusals := signature.Compile(changed.Sources, changed.Options)
	var list []ruleRefusal
	for _, f := range refusals {
		text := fmt.Sprintf("line %d", f.Line)
		if f.SID != 0 {
			text += fmt.Sprintf(", sid %d", f.SID)
		}
		if f.Keyword != "" {
			text += ", " + f.Keyword
		}
		list = append(list, ruleRefusal{f.File, text + ": " + f.Reason})
	}
	return set, list
}

func (r *ruleBook) installSignatures(set *signature.Set) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rules = set
	r.swapLocked()
	return set.Len()
}

// sigmaRules builds the sets of Sigma rules.
func (r *ruleBook) sigmaRules() policy.Builder { return sigmaBuilder{r} }

type sigmaBuilder struct{ *ruleBook }

// Build compiles all documents together, so that correlations and filters may name rules of another one.
func (b sigmaBuilder) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	var files []sigma.File
	byName := map[string]policy.Key{}
	for _, d := range docs {
		for _, f := range sigma.Unbundle(d.Name, d.Body) {
			f.Name = d.Key.String() + ": " + f.Name
			byName[f.Name] = d.Key
			files = append(files, f)
		}
	}
	return b.sigmaSet.build(files, byName)
}

func (r *ruleBook) compileSigma(files []sigma.File, overrides []override.Change) (*sigma.Set, []ruleRefusal) {
	set, refused := sigma.Compile(files, rule.Options{Values: r.values})
	override.ApplySigma(set, overrides)
	var list []ruleRefusal
	for _, e := range refused {
		_, reason, _ := strings.Cut(e.Error(), ": ") // without the document's name, which the verdict has
		list = append(list, ruleRefusal{e.File, reason})
	}
	return set, list
}

func (r *ruleBook) installSigma(set *sigma.Set) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.sigma, r.sigmaRuleCount = nil, len(set.Rules()); r.sigmaRuleCount > 0 {
		r.sigma = sigma.NewDetector(set)
	}
	r.swapLocked()
	return r.sigmaRuleCount
}

// checkSigma says why a document of Sigma rules should not be signed. It may name rules of others, so only what is wrong in itself counts.
func checkSigma(name string, body []byte) error {
	var reasons []string
	for _, f := range sigma.Unbundle(name, body) {
		_, refused := rule.Read(f.Name, f.Text, rule.Options{Check: true})
		for _, e := range refused {
			reasons = append(reasons, e.Error())
		}
	}
	if len(reasons) == 0 {
		return nil
	}
	return api.Problemf(api.CodeBadRequest, "mend or leave out these rules; `fengsui sigma --rules DIR` checks them", "refused: %s", policy.Reasons(reasons))
}

// indicators builds indicator lists.
func (r *ruleBook) indicators() policy.Builder { return intelBuilder{r} }

type intelBuilder struct{ *ruleBook }

// Build parses all lists and joins them.
func (b intelBuilder) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	reasons := map[policy.Key][]string{}
	var sets []*intel.Set
	for _, d := range docs {
		set, problems := intel.Parse(d.Key.String(), string(d.Body))
		for _, p := range problems {
			reasons[d.Key] = append(reasons[d.Key], fmt.Sprintf("line %d, column %d: %s", p.Line, p.Column, p.Reason))
		}
		sets = append(sets, set)
	}
	joined := intel.Merge(sets...)
	return func(context.Context) (int, error) {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.intel = joined
		b.marks.Store(joined)
		b.swapLocked()
		return joined.Len(), nil
	}, joinReasons(reasons)
}

func joinReasons(reasons map[policy.Key][]string) map[policy.Key]string {
	out := make(map[policy.Key]string, len(reasons))
	for k, list := range reasons {
		out[k] = policy.Reasons(list)
		if strings.TrimSpace(out[k]) == "" {
			out[k] = "refused without a reason"
		}
	}
	return out
}
