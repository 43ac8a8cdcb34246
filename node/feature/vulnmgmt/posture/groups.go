package posture

import (
	"cmp"
	"context"
	"slices"

	"fengsui/analyze/risk"
	"fengsui/node/soc/directory"
	"fengsui/node/storage/docstore"
)

const maxAssetGroups = 200

// AssetGroup is the posture of the assets that have the same value of one attribute, such as their type.
type AssetGroup struct {
	Value string `json:"value" doc:"empty: not entered, or not registered"`
	risk.Posture
}

// attributes reads the attributes by which assets can be grouped.
var attributes = map[string]func(*directory.Asset) string{
	"type":   func(a *directory.Asset) string { return a.Type },
	"place":  func(a *directory.Asset) string { return a.Place },
	"system": func(a *directory.Asset) string { return a.System },
}

// GroupAssets scores the assets of a scope by their type, place or system. It returns the worst groups, the worst
// first.
func (svc *Service) GroupAssets(ctx context.Context, scope, by string) ([]AssetGroup, error) {
	readAttribute := attributes[by]
	if readAttribute == nil {
		return nil, docstore.Invalidf("assets are grouped by type, place or system, not by %.40q", by)
	}
	snap, err := svc.getSnapshot(ctx, scope)
	if err != nil {
		return nil, err
	}
	byValue := map[string]risk.Census{}
	for _, s := range snap.assets {
		value := ""
		if s.Entry != nil {
			value = readAttribute(s.Entry)
		}
		if byValue[value] == nil {
			byValue[value] = risk.Census{}
		}
		byValue[value][s.marks]++
	}
	var groups []AssetGroup
	for value, census := range byValue {
		groups = append(groups, AssetGroup{Value: value, Posture: census.Posture()})
	}
	slices.SortFunc(groups, func(a, b AssetGroup) int { return cmp.Or(*a.Score-*b.Score, cmp.Compare(a.Value, b.Value)) })
	return groups[:min(len(groups), maxAssetGroups)], nil
}
