package threatintel

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/index"
	"fengsui/analyze/intel/threat"
	"fengsui/node/infra/beijing"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/directory"
)

const (
	recentClaimWindow   = 3 * claim.Day
	productsMax         = 100 // per round of drafting
	maxUnsentTickets    = 50  // so that a large feed cannot bury the analyst
	maxValuesPerTicket  = 10
	maxTicketValueChars = 150
	ticketTitlePrefix   = "新情报涉及 "
)

// genericPlatforms are product names that are too common to identify the affected units.
var genericPlatforms = strings.Fields("windows linux macos android ios unix all any network")

// systemCaller is the caller for actions that the program takes on its own.
var systemCaller = cases.Caller{Staff: true}

// concern says that a unit (a supervised organization) runs a product that new intelligence names.
type concern struct {
	unit, product string
	title         string // of its ticket; it has the day of the intelligence
	assets        []*directory.Asset
}

// draftTickets drafts a ticket for each unit that runs a product named in new intelligence, once per product and day.
// The unit learns of it when an analyst has verified and sent it. draftTickets is a backgroundTask.
func (svc *Service) draftTickets(ctx context.Context, v *view) (time.Duration, error) {
	products := v.affectedProducts()
	if len(products) == 0 {
		return 0, nil
	}
	dir, err := svc.cfg.Directory()
	if err != nil {
		return 0, err
	}
	concerns := findConcerns(dir, products)
	if concerns == nil {
		return 0, nil
	}
	concerns, unsent, err := svc.dropDrafted(ctx, concerns)
	if err != nil || len(concerns) == 0 {
		return 0, err
	}
	claims, err := svc.findRecentClaims(v, concerns)
	if err != nil {
		return 0, err
	}
	for _, c := range concerns {
		if claims[c.product] == nil {
			continue
		}
		if unsent >= maxUnsentTickets {
			const retryDelay = 15 * time.Minute
			svc.cfg.Logger.Warn("intelligence concerns further units, but too many of its tickets await a verdict")
			return retryDelay, err
		}
		_, openErr := svc.cfg.Cases.Open(ctx, systemCaller, composeTicket(c, claims[c.product]))
		err = errors.Join(err, openErr)
		unsent++
	}
	return 0, err
}

// findConcerns compares the assets in a directory with products, which has the time of the latest claim about each.
func findConcerns(dir *directory.View, products map[string]time.Time) (all []concern) {
	assets := map[[2]string][]*directory.Asset{} // by unit and product
	for _, a := range dir.Assets {
		assetText := strings.ToLower(strings.Join(append([]string{a.Name, a.Type, a.System}, a.Tags...), "\n"))
		for product := range products {
			if key := [2]string{a.Unit, product}; a.Unit != "" && strings.Contains(assetText, product) {
				assets[key] = append(assets[key], a)
			}
		}
	}
	for key, list := range assets {
		slices.SortFunc(list, func(a, b *directory.Asset) int { return strings.Compare(a.Name, b.Name) })
		unit, product := key[0], key[1]
		title := fmt.Sprintf("%s%.100s（%s）", ticketTitlePrefix, product, beijing.Format(products[product], time.DateOnly))
		all = append(all, concern{unit: unit, product: product, title: title, assets: list})
	}
	slices.SortFunc(all, func(a, b concern) int { return strings.Compare(a.title+a.unit, b.title+b.unit) })
	return all
}

// dropDrafted removes the concerns that have a ticket, be it open or closed. It also counts the recent tickets about
// intelligence that still wait to be sent.
func (svc *Service) dropDrafted(ctx context.Context, concerns []concern) (rest []concern, unsent int, err error) {
	drafted := map[[2]string]bool{} // by unit and title
	filter := cases.Filter{
		Kind:  cases.KindTicket,
		Scope: svc.cfg.Site.String() + "!",
		Text:  ticketTitlePrefix,
		From:  time.Now().Add(-recentClaimWindow - claim.Day), // a title's day begins up to a day before its claim
	}
	err = svc.cfg.Cases.Each(ctx, systemCaller, filter, func(row *cases.Row) bool {
		drafted[[2]string{row.Unit.ID, row.Title}] = true
		if row.Sent.IsZero() && row.Closed.IsZero() {
			unsent++
		}
		return true
	})
	// A title is masked when its ticket is opened.
	rest = slices.DeleteFunc(concerns, func(c concern) bool {
		return drafted[[2]string{c.unit, svc.cfg.Cases.Mask(c.title)}]
	})
	return rest, unsent, err
}

// findRecentClaims returns the newest claims about each product of concerns whose values are in force. A product has a
// list, though perhaps an empty one, if there is any such claim. Claims that must not be passed on are left out of the
// list, because a ticket goes to a unit and to the sites above.
func (svc *Service) findRecentClaims(v *view, concerns []concern) (map[string][]datedClaim, error) {
	wanted := map[string]bool{}
	for _, c := range concerns {
		wanted[c.product] = true
	}
	found := map[string][]datedClaim{}
	now := svc.cfg.Docs.Clock.Now()
	reader := svc.newValueReader(v)
	for i, s := range v.sources {
		if !slices.ContainsFunc(s.tables, func(t *index.Table) bool { return t.Platforms != nil }) {
			continue
		}
		err := reader.eachClaimSince(i, time.Now().Add(-recentClaimWindow), func(d datedClaim) bool {
			for _, product := range splitProducts(d.Platform) {
				if !wanted[product] || d.Benign || d.Revoked {
					continue
				}
				entry := v.entryByKey(d.Key(), now)
				if !entry.inForce() {
					continue
				}
				list := append([]datedClaim{}, found[product]...)
				tlp := threat.Stricter(d.EffectiveTLP(), entry.TLP)
				if !s.private && tlp != claim.Red && tlp != claim.Strict {
					list = append(list, d)
				}
				slices.SortStableFunc(list, func(a, b datedClaim) int { return b.Added.Compare(a.Added) })
				found[product] = list[:min(len(list), maxValuesPerTicket)]
			}
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	return found, nil
}

// composeTicket returns the request that drafts a ticket. Its text is in Chinese, like all official documents.
func composeTicket(c concern, claims []datedClaim) cases.OpenRequest {
	var names, descriptions, values []string
	for _, a := range c.assets {
		names = append(names, a.Name)
	}
	for _, d := range claims {
		description := fmt.Sprintf("%.200s", strings.TrimSpace(d.Name+" "+d.Description))
		if description != "" && !slices.Contains(descriptions, description) {
			descriptions = append(descriptions, description)
		}
		values = append(values, fmt.Sprintf("%.*s", maxTicketValueChars, d.Value))
	}
	lines := []string{fmt.Sprintf("本单位使用 %.100s 的资产：%.500s", c.product, strings.Join(names, "、"))}
	if descriptions != nil {
		lines = append(lines, fmt.Sprintf("情报说明：%.1000s", strings.Join(descriptions, "；")))
	}
	lines = append(lines, "最新的威胁指标："+cmp.Or(strings.Join(values, "、"), "按共享限制不予列出"))
	return cases.OpenRequest{
		Kind:       cases.KindTicket,
		Source:     "check", // the program has checked the directory against the intelligence
		Unit:       c.unit,
		Address:    c.assets[0].IP,
		Title:      c.title,
		Text:       strings.Join(lines, "\n"),
		Tasks:      []string{"排查上述资产是否受到影响，并按厂商公告加固"},
		Unverified: true,
	}
}

// splitProducts returns the specific products in a claim's platform, in lower case.
func splitProducts(platform string) (products []string) {
	isSeparator := func(r rune) bool { return strings.ContainsRune(",，、;", r) }
	for product := range strings.FieldsFuncSeq(strings.ToLower(platform), isSeparator) {
		product = strings.TrimSpace(product)
		if len(product) >= 3 && !slices.Contains(genericPlatforms, product) {
			products = append(products, product)
		}
	}
	return products
}

// affectedProducts returns the products named in recent claims, in lower case, each with the time of the latest such
// claim. A claim is one source's statement about one indicator value. Only the productsMax newest products are kept.
func (v *view) affectedProducts() map[string]time.Time {
	products := map[string]time.Time{}
	addProducts := func(platform string, at time.Time) {
		for _, product := range splitProducts(platform) {
			if time.Since(at) < recentClaimWindow && at.After(products[product]) {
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
