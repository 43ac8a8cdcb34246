// Package masking decides what is encrypted in the store, and what becomes of personal data on each way out.
package masking

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"

	"fengsui/analyze/alert"
	"fengsui/analyze/document"
	"fengsui/analyze/scenario"
	"fengsui/capture/event"
	"fengsui/gmcrypto"
	"fengsui/node/config"
	"fengsui/node/infra/privacy"
	"fengsui/node/site/policy"
	"fengsui/node/storage/victorialogs"
)

// MaskField is what a field reads on a way out.
func MaskField(w *privacy.Transforms, field event.Name, text string) string {
	return w.Map(map[string]string{field.String(): text})[field.String()]
}

// Service is what this site does with personal data: what is sealed in the store, and what becomes of it on each way out.
type Service struct {
	Seals          *privacy.Seals
	encryptedKinds []privacy.Kind // that are sealed
	site           string
	Builtin        privacy.Rules
	localRules     privacy.Rules // of the configuration
	rules          atomic.Pointer[privacy.Rules]

	Answers, Exports func() *privacy.Transforms
}

// Open reads the rules of this node alone. One that is wrong keeps the node from starting: it would say what it must not.
func Open(cfg *config.Config, sealer *gmcrypto.Sealer) (*Service, error) {
	b := &Service{site: cfg.Site}
	for _, word := range cfg.Store.Seal {
		k, _ := privacy.ParseKind(word) // the configuration was checked
		b.encryptedKinds = append(b.encryptedKinds, k)
	}
	b.Seals = privacy.NewSeals(sealer, b.encryptedKinds)
	var err error
	if b.Builtin, err = privacy.Parse("built in", privacy.Builtin); err != nil {
		return nil, err
	}
	if b.localRules, err = ReadMasking(cfg.Masking); err != nil {
		return nil, err
	}
	b.rules.Store(new(b.Builtin.OverriddenBy(b.localRules)))
	b.Answers, b.Exports = b.Ways(privacy.Answers), b.Ways(privacy.Exports)
	return b, nil
}

// ReadMasking reads a file of masking rules; "" is none.
func ReadMasking(file string) (privacy.Rules, error) {
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read masking_file: %w", err)
	}
	return privacy.Parse(file, string(document.PlainText(text)))
}

// Build implements policy.Builder. Documents of sites above come first: the nearer site has the last word on its own people's data.
func (s *Service) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	refused := map[policy.Key]string{}
	above, own := s.Builtin, s.localRules
	for _, d := range docs {
		more, err := privacy.Parse(d.Name, string(d.Body))
		if err != nil {
			refused[d.Key] = err.Error()
		}
		if d.Issuer == s.site {
			own = slices.Concat(own, more)
		} else {
			above = above.OverriddenBy(more)
		}
	}
	all := above.OverriddenBy(own)
	return func(context.Context) (int, error) {
		s.rules.Store(&all)
		return len(all) - len(s.Builtin) - len(s.localRules), nil
	}, refused
}

// Ways returns what becomes of events on a way out; more rules are those of one target. What it returns follows the rules as they change.
func (s *Service) Ways(where privacy.Where, extra ...privacy.Rule) func() *privacy.Transforms {
	type made struct {
		of   *privacy.Rules
		ways *privacy.Transforms
	}
	var last atomic.Pointer[made]
	return func() *privacy.Transforms {
		rules := s.rules.Load()
		if m := last.Load(); m != nil && m.of == rules {
			return m.ways
		}
		m := &made{rules, append((*rules)[:len(*rules):len(*rules)], extra...).Transforms(where, s.Seals)}
		last.Store(m)
		return m.ways
	}
}

// MaskAlert masks what an alert quotes of its event as an answer would be: alerts climb, and a site above chooses the rules that raise them.
func (s *Service) MaskAlert(a *alert.Alert, e *event.Event) {
	c := privacy.NewMasker(s.Answers())
	c.Start(e)
	a.Line, a.Entity = string(c.Text(nil, event.EventOriginal, []byte(a.Line))), string(c.Text(nil, 0, []byte(a.Entity)))
	for _, reasons := range [][]string{a.Metadata[scenario.LabelWhy], a.Metadata[scenario.LabelWhyZH]} {
		for i, text := range reasons {
			reasons[i] = string(c.Text(nil, 0, []byte(text)))
		}
	}
}

// Sealing makes what seals events on their way into the store; nil when nothing is to be sealed.
func (s *Service) Sealing() func() victorialogs.Sealing {
	if len(s.encryptedKinds) == 0 {
		return nil
	}
	return func() victorialogs.Sealing { return s.Seals.Sealing() }
}

// Quote is a query as the audit keeps it: personal data in it can be read at this site alone.
func (s *Service) Quote(expr string) string {
	return "“" + string(s.Seals.SealText([]byte(strings.TrimSpace(expr)))) + "”"
}
