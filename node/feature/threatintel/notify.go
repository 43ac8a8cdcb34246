package threatintel

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/node/soc/notify"
)

const (
	recentClaimWindow = 3 * claim.Day
	productsMax       = 100 // per round of notifications
)

// genericPlatforms are product names that are too common to identify the affected units.
var genericPlatforms = strings.Fields("windows linux macos android ios unix all any network")

// notifyAffectedUnits notifies the units (supervised organizations) that run a product named in new intelligence, once
// per product and day. It is a backgroundTask, and always returns a delay of 0, which means that it needs no timed
// rerun.
func (svc *Service) notifyAffectedUnits(ctx context.Context, v *view) (time.Duration, error) {
	products := v.affectedProducts()
	if len(products) == 0 || !svc.cfg.IsLeader() {
		return 0, nil
	}
	dir, err := svc.cfg.Directory()
	if err != nil {
		return 0, err
	}
	type concern struct{ unit, product string }
	assetNames := map[concern][]string{}
	for _, a := range dir.Assets {
		assetText := strings.ToLower(strings.Join(append([]string{a.Name, a.Type, a.System}, a.Tags...), "\n"))
		for product := range products {
			if c := (concern{a.Unit, product}); a.Unit != "" && strings.Contains(assetText, product) {
				assetNames[c] = append(assetNames[c], a.Name)
			}
		}
	}
	for c, names := range assetNames {
		slices.Sort(names)
		assetList := fmt.Sprintf("%.500s", strings.Join(names, ", "))
		// Notify ignores a message whose Key it has already accepted.
		if err := svc.cfg.Notify(ctx, notify.Message{
			Key:   "intel " + hashKey(c.unit+c.product+products[c.product].Format(time.DateOnly)),
			Kind:  notify.KindDuty,
			To:    []notify.Address{{Unit: c.unit}},
			Title: notify.Text{ZH: "新情报涉及 " + c.product, EN: "New intelligence concerns " + c.product},
			Body:  notify.Text{ZH: "本单位使用该产品的资产：" + assetList, EN: "Assets of your unit that run it: " + assetList},
		}); err != nil {
			return 0, err
		}
	}
	return 0, nil
}

// affectedProducts returns the products named in recent claims, in lower case, each with the time of the latest such
// claim. A claim is one source's statement about one indicator value. Only the productsMax newest products are kept.
func (v *view) affectedProducts() map[string]time.Time {
	products := map[string]time.Time{}
	addProducts := func(platform string, at time.Time) {
		for product := range strings.FieldsFuncSeq(strings.ToLower(platform), func(r rune) bool {
			return strings.ContainsRune(",，、;", r)
		}) {
			product = strings.TrimSpace(product)
			isSpecific := len(product) >= 3 && !slices.Contains(genericPlatforms, product)
			if isSpecific && time.Since(at) < recentClaimWindow && at.After(products[product]) {
				products[product] = at
			}
		}
	}
	// A source holds claims inline, or in files (Parts). Each file has one entry in s.tables.
	for _, s := range v.sources {
		for _, d := range s.InlineClaims {
			addProducts(d.Platform, d.Seen)
		}
		for i, t := range s.tables {
			addProducts(strings.Join(t.Platforms, ","), s.Parts[i].Added)
		}
	}
	newest := slices.SortedFunc(maps.Keys(products), func(a, b string) int { return products[b].Compare(products[a]) })
	for _, product := range newest[min(len(newest), productsMax):] {
		delete(products, product)
	}
	return products
}
