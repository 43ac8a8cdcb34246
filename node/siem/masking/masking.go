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

	"fengsui/analyze/document/usertext"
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

// Sealing returns a function that creates an encryptor for events that enter the store. It returns nil if nothing is to
// be encrypted.
func (s *Service) Sealing() func() victorialogs.ValueEncryptor {
	if len(s.encryptedKinds) == 0 {
		return nil
	}
	return func() victorialogs.ValueEncryptor { return s.Seals.Sealing() }
}

// MaskText masks a text that belongs to no event, and that other sites will read. It follows the rules for answers.
func (s *Service) MaskText(text string) string {
	const noField event.Name = 0
	return privacy.NewMasker(s.Answers()).MaskString(noField, text)
}

// QuoteForAudit formats a query for the audit trail. It encrypts the personal data in the query, so that this data is
// readable only at this site.
func (s *Service) QuoteForAudit(expr string) string {
	return "“" + string(s.Seals.SealText([]byte(strings.TrimSpace(expr)))) + "”"
}
