// Package masking decides which personal data is encrypted in the event store, and how it is masked on each output,
// such as query answers, exports and forwarding.
package masking

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"

	"fengsui/analyze/alert"
	"fengsui/analyze/document/usertext"
	"fengsui/analyze/exception"
	"fengsui/analyze/hostmap"
	"fengsui/analyze/process"
	"fengsui/analyze/scenario"
	"fengsui/capture/event"
	"fengsui/gmcrypto"
	"fengsui/node/config"
	"fengsui/node/infra/privacy"
	"fengsui/node/site/policy"
	"fengsui/node/storage/victorialogs"
)

// MaskField returns a field's text as masked by transforms.
func MaskField(transforms *privacy.Transforms, field event.Name, text string) string {
	return transforms.MaskMap(map[string]string{field.String(): text})[field.String()]
}

// Service holds this site's rules for personal data: encryption in the store, and masking on each output.
type Service struct {
	// Seals encrypts personal data.
	Seals          *privacy.Seals
	encryptedKinds []privacy.Kind // kinds of personal data that are encrypted
	site           string
	Builtin        privacy.Rules
	localRules     privacy.Rules // from the configured masking_file
	rules          atomic.Pointer[privacy.Rules]

	// Answers and Exports return the current masking transforms for query results and for exported files, respectively.
	Answers, Exports func() *privacy.Transforms
}

// Open loads the built-in and this node's configured rules. An invalid rule keeps the node from starting, because it
// could otherwise disclose personal data.
func Open(cfg *config.Config, sealer *gmcrypto.Sealer) (*Service, error) {
	s := &Service{site: cfg.Site}
	for _, word := range cfg.Store.Seal {
		k, _ := privacy.ParseKind(word) // validated with the configuration
		s.encryptedKinds = append(s.encryptedKinds, k)
	}
	s.Seals = privacy.NewSeals(sealer, s.encryptedKinds)
	var err error
	s.Builtin, err = privacy.Parse("built in", privacy.Builtin)
	if err != nil {
		return nil, err
	}
	s.localRules, err = ReadMasking(cfg.Masking)
	if err != nil {
		return nil, err
	}
	s.rules.Store(new(s.Builtin.OverriddenBy(s.localRules)))
	s.Answers, s.Exports = s.TransformsFor(privacy.Answers), s.TransformsFor(privacy.Exports)
	return s, nil
}

// ReadMasking reads a file of masking rules. An empty name means no rules.
func ReadMasking(file string) (privacy.Rules, error) {
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read masking_file: %w", err)
	}
	return privacy.Parse(file, string(usertext.PlainText(text)))
}

// Build implements policy.Builder. It combines the masking rules in three layers, each of which overrides the previous
// one: the built-in rules, the policies of the sites above, and this site's own rules. This site's rules therefore take
// precedence for its own users' data. They consist of the masking_file and the policies that this site has issued.
//
// The returned function installs the result, and returns the number of rules that the policies have added. The map
// gives the reason for each refused policy.
func (s *Service) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	refused := map[policy.Key]string{}
	inherited, ownRules := s.Builtin, s.localRules
	for _, d := range docs {
		parsed, err := privacy.Parse(d.Name, string(d.Body))
		if err != nil {
			refused[d.Key] = err.Error() // the parsed rules are nil, so the policy adds nothing below
		}
		if d.Issuer == s.site {
			ownRules = slices.Concat(ownRules, parsed)
		} else {
			inherited = inherited.OverriddenBy(parsed)
		}
	}
	all := inherited.OverriddenBy(ownRules)
	return func(context.Context) (int, error) {
		s.rules.Store(&all)
		return len(all) - len(s.Builtin) - len(s.localRules), nil
	}, refused
}

// TransformsFor returns a function that gives the current masking for an output, and so follows changes to the rules.
// The extra rules are those of one forwarding target.
func (s *Service) TransformsFor(output privacy.Destination, extra ...privacy.Rule) func() *privacy.Transforms {
	type cacheEntry struct {
		rules      *privacy.Rules
		transforms *privacy.Transforms
	}
	var last atomic.Pointer[cacheEntry]
	return func() *privacy.Transforms {
		rules := s.rules.Load()
		if cached := last.Load(); cached != nil && cached.rules == rules {
			return cached.transforms
		}
		// Clip forces append to copy the rules, which are shared and must not be modified.
		combined := append(slices.Clip(*rules), extra...)
		entry := &cacheEntry{rules: rules, transforms: combined.Transforms(output, s.Seals)}
		last.Store(entry)
		return entry.transforms
	}
}

// noField tells the masker that a text is not the value of an event field.
const noField = 0

// MaskAlert masks the event data that an alert quotes, in the same way as query results. Alerts are replicated to the
// sites above, and those sites choose the detection rules. Without masking, they could write a rule in order to read
// personal data through its alerts.
func (s *Service) MaskAlert(a *alert.Alert, e *event.Event) {
	masker := privacy.NewMasker(s.Answers())
	// This comes before Start, or a sender could hide its address by writing it into a log as a password.
	maskSender(a, e, masker)
	// Start collects the event's sensitive values, so that the masker can find them in the texts below.
	masker.Start(e)
	// Line is the text of the last event behind the alert. Entity is the alert's subject, such as "user:root".
	a.Line = string(masker.Text(nil, event.EventOriginal, []byte(a.Line)))
	a.Entity = string(masker.Text(nil, noField, []byte(a.Entity)))
	// These labels explain, in English and in Chinese, why the alert was raised, and may quote event data.
	for _, reasons := range [][]string{a.Metadata[scenario.LabelWhy], a.Metadata[scenario.LabelWhyZH], a.Metadata[alert.LabelCauseEntity]} {
		for i, text := range reasons {
			reasons[i] = string(masker.Text(nil, noField, []byte(text)))
		}
	}
	hasDetails := exception.ReadLabels(a.Metadata) != exception.Details{}
	if !hasDetails && a.Metadata[alert.LabelHost] == nil && a.Metadata[alert.LabelAccount] == nil && a.Metadata[alert.LabelChain] == nil {
		return
	}
	masked := e.Clone()
	masker.Event(masked)
	removeMaskedNames(a, e, masked)
	removeMaskedDetails(a, masked, masker)
	process.ReplaceLabels(a, masked)
}

// maskSender masks an alert's sender by the rule for the field from which it was taken.
func maskSender(a *alert.Alert, e *event.Event, masker *privacy.Masker) {
	for i, sender := range a.Metadata[alert.LabelSender] {
		field := event.Sender
		if sender != e.Text(event.Sender) { // an agent is named after its host
			field = event.HostName
		}
		a.Metadata[alert.LabelSender][i] = string(masker.Text(nil, field, []byte(sender)))
	}
}

// removeMaskedNames removes an alert's host and account labels if masking would change them. The labels are removed
// instead of masked, because masked names would make different hosts or accounts look like one.
//
// A label holds a normalized name, such as a host name in lower case without its domain, so the masker would not
// recognize its text. The host and the account are therefore derived again from a masked copy of the event, and
// compared with those of the original.
func removeMaskedNames(a *alert.Alert, e, masked *event.Event) {
	if hostmap.HostOf(masked) != hostmap.HostOf(e) {
		delete(a.Metadata, alert.LabelHost)
	}
	if hostmap.FullHostOf(masked) != hostmap.FullHostOf(e) {
		delete(a.Metadata, alert.LabelHostDomain)
	}
	if hostmap.AccountOf(masked) != hostmap.AccountOf(e) {
		delete(a.Metadata, alert.LabelAccount)
	}
}

// Sealing returns a function that creates an encryptor for events that enter the store. It returns nil if nothing is to
// be encrypted.
func (s *Service) Sealing() func() victorialogs.ValueEncryptor {
	if len(s.encryptedKinds) == 0 {
		return nil
	}
	return func() victorialogs.ValueEncryptor { return s.Seals.Sealing() }
}

// QuoteForAudit formats a query for the audit trail. It encrypts the personal data in the query, so that this data is
// readable only at this site.
func (s *Service) QuoteForAudit(expr string) string {
	return "“" + string(s.Seals.SealText([]byte(strings.TrimSpace(expr)))) + "”"
}
