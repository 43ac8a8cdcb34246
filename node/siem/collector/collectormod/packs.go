package collectormod

import (
	"context"
	"fmt"

	"fengsui/capture/normalize"
	"fengsui/node/config"
	"fengsui/node/site/policy"
)

// MappingPacks holds the mapping packs in use. A mapping pack is a set of rules that parse log lines into event fields.
// The built-in packs come first, then those in the configured directory, then those from the site's policies. Of
// several packs with the same name, the last wins.
type MappingPacks struct {
	Packs *normalize.Packs
	local []normalize.Source // from the configured directory
}

// OpenPacks compiles this node's local packs. An invalid pack prevents the node from starting, because no other pack
// would parse its logs.
func OpenPacks(cfg *config.Config) (*MappingPacks, error) {
	b := &MappingPacks{Packs: normalize.NewPacks(nil)}
	if cfg.Packs != "" {
		more, err := normalize.ReadDirectory(cfg.Packs)
		if err != nil {
			return nil, err
		}
		b.local = more
	}
	if len(b.local) == 0 { // the built-in packs are compiled when the first input is added
		return b, nil
	}
	set, err := normalize.CompileOverBuiltin(b.local)
	if err != nil {
		return nil, fmt.Errorf("packs: %w", err)
	}
	b.Packs.Use(set)
	return b, nil
}

// Build implements policy.Builder. It first compiles each policy separately with the node's own packs. If any policy is
// invalid, the returned map gives the reason for each invalid one. Otherwise Build compiles all packs together, and
// returns a function that activates them and returns their number.
func (p *MappingPacks) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	refused := map[policy.Key]string{}
	sources := p.local
	for _, d := range docs {
		s := normalize.Source{File: d.Name, Text: d.Body}
		if _, err := normalize.CompileOverBuiltin(append(p.local[:len(p.local):len(p.local)], s)); err != nil {
			refused[d.Key] = err.Error()
		}
		sources = append(sources[:len(sources):len(sources)], s)
	}
	if len(refused) > 0 {
		return nil, refused
	}
	if len(sources) == 0 {
		return func(context.Context) (int, error) {
			// nil selects only the built-in packs.
			p.Packs.Use(nil)
			return 0, nil
		}, nil
	}
	set, err := normalize.CompileOverBuiltin(sources)
	return func(context.Context) (int, error) {
		if err != nil {
			return 0, err
		}
		p.Packs.Use(set) // readers switch to it with their next line
		return len(set.Names()), nil
	}, nil
}
