package collectormod

import (
	"context"
	"fmt"

	"fengsui/capture/normalize"
	"fengsui/node/config"
	"fengsui/node/site/policy"
)

// MappingPacks keeps the mapping packs in use: those that come with the program, then those of the directory in the configuration, then the site's
// documents. Of several packs with one name the last counts.
type MappingPacks struct {
	Packs *normalize.Packs
	own   []normalize.Source // of the directory
}

// OpenPacks compiles the packs of this node alone. A pack that is wrong keeps the node from starting: its logs would be read by none.
func OpenPacks(cfg *config.Config) (*MappingPacks, error) {
	b := &MappingPacks{Packs: normalize.NewPacks(nil)}
	if cfg.Packs != "" {
		more, err := normalize.Directory(cfg.Packs)
		if err != nil {
			return nil, err
		}
		b.own = more
	}
	if len(b.own) == 0 { // the built-in ones are compiled for the first input
		return b, nil
	}
	set, err := normalize.CompileOverBuiltin(b.own)
	if err != nil {
		return nil, fmt.Errorf("packs: %w", err)
	}
	b.Packs.Use(set)
	return b, nil
}

// Build compiles each document beside the node's own packs, to name the one that is wrong, and then all together.
func (p *MappingPacks) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	refused := map[policy.Key]string{}
	sources := p.own
	for _, d := range docs {
		s := normalize.Source{File: d.Name, Text: d.Body}
		if _, err := normalize.CompileOverBuiltin(append(p.own[:len(p.own):len(p.own)], s)); err != nil {
			refused[d.Key] = err.Error()
		}
		sources = append(sources[:len(sources):len(sources)], s)
	}
	if len(refused) > 0 {
		return nil, refused
	}
	if len(sources) == 0 {
		return func(context.Context) (int, error) {
			p.Packs.Use(nil)
			return 0, nil
		}, nil
	}
	set, err := normalize.CompileOverBuiltin(sources)
	return func(context.Context) (int, error) {
		if err != nil {
			return 0, err
		}
		p.Packs.Use(set) // readers take it up with their next line
		return len(set.Names()), nil
	}, nil
}
