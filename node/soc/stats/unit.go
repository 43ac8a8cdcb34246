package stats

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/lazyregexp"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/directory"
)

// ErrUnit means that a unit is not in this site's directory.
var ErrUnit = errors.New("this site has no such unit")

// Unit restricts statistics to one unit of this site. Units of the same name at the sites below are other units. A nil
// *Unit stands for the whole subtree.
type Unit struct {
	cases.Unit
	// Handovers knows who had the unit's addresses before it. If it is nil, nobody did.
	Handovers *directory.Ownership
	directory *directory.View
	hideNames *strings.Replacer
}

// Words that replace the name and the addresses of another unit in a text.
const (
	otherUnitName    = "其他单位"
	otherUnitAddress = "其他单位地址"
)

// NewUnit finds a unit in a site's directory by its ID or name.
func NewUnit(view *directory.View, idOrName string) (*Unit, error) {
	own := view.Unit(idOrName)
	if own == nil {
		return nil, fmt.Errorf("%.40q: %w", idOrName, ErrUnit)
	}
	// A replacer tries its pairs in order. With the longest name first, a name that is part of another is left alone.
	longestFirst := slices.SortedFunc(slices.Values(view.Units), func(a, b *directory.Unit) int {
		return cmp.Compare(len(b.Name), len(a.Name))
	})
	var pairs []string
	for _, u := range longestFirst {
		// A unit that only has a role in the emergency plan is not monitored, and a report may refer to it.
		hasOnlyRoles := len(u.Roles) > 0 && len(u.Networks) == 0 &&
			!slices.ContainsFunc(view.Assets, func(a *directory.Asset) bool { return a.Unit == u.ID })
		if u.ID == own.ID || hasOnlyRoles {
			pairs = append(pairs, u.Name, u.Name)
		} else {
			pairs = append(pairs, u.Name, otherUnitName)
		}
	}
	return &Unit{
		Unit:      cases.Unit{ID: own.ID, Name: own.Name},
		directory: view,
		hideNames: strings.NewReplacer(pairs...),
	}, nil
}

// Owns reports whether an address of this site belongs to the unit.
func (u *Unit) Owns(address netip.Addr) bool { return u.directory.UnitAt(address.Unmap()) == u.ID }

// OwnedSince reports whether an address belongs to the unit, and was not another's at a time.
func (u *Unit) OwnedSince(address netip.Addr, at time.Time) bool {
	return u.findOwner(address) == u.ID && !u.Handovers.HasChangedHands(address, at)
}

// ownerOf returns the ID of the unit that owns an address. It is empty if none does, or if the text is no address.
func (u *Unit) ownerOf(text string) string {
	address, _ := netip.ParseAddr(text)
	return u.findOwner(address)
}

func (u *Unit) findOwner(address netip.Addr) string {
	if !address.IsValid() {
		return ""
	}
	return u.directory.UnitAt(address.Unmap())
}

// addressPatterns match text that may be an IPv4 or an IPv6 address. They are applied one after the other, because a
// match of the second may end in the first digits of an IPv4 address.
var addressPatterns = []*lazyregexp.Regexp{
	lazyregexp.New(`\d{1,3}(\.\d{1,3}){3}`),
	lazyregexp.New(`[[:xdigit:]]{1,4}(::?[[:xdigit:]]{1,4})+`),
}

// HideOthers replaces the names and addresses of other units in a text that people wrote, such as a case's title.
func (u *Unit) HideOthers(text string) string {
	hideAddress := func(address string) string {
		if owner := u.ownerOf(address); owner != "" && owner != u.ID {
			return otherUnitAddress
		}
		return address
	}
	for _, pattern := range addressPatterns {
		text = pattern.ReplaceAllStringFunc(text, hideAddress)
	}
	return u.hideNames.Replace(text)
}

// restrictFilter limits a filter of alerts to those that the site has labelled with the unit's name.
func (u *Unit) restrictFilter(filter string) string {
	if filter == "*" {
		return formatUnitFilter(u.Name)
	}
	return formatUnitFilter(u.Name) + " " + filter
}

func formatUnitFilter(name string) string {
	// The label is stored as a JSON list.
	var list strings.Builder
	encoder := json.NewEncoder(&list)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode([]string{name}) // a list of strings can always be encoded
	return fmt.Sprintf("%s:=%q", unitField, strings.TrimSpace(list.String()))
}

// unitKey identifies a unit. Many counties have a unit of the same name.
type unitKey struct {
	site identity.Site
	name string
}

// unitRow returns the row of a unit. What is added to the row of no unit is not kept.
func (t *tally) unitRow(key unitKey) *Row {
	if row := t.units[key]; row != nil {
		return row
	}
	row := &Row{Site: key.site.String(), Unit: key.name, Counts: Counts{}}
	if key.name != "" && t.units != nil {
		t.units[key] = row
	}
	return row
}

// nameUnits returns the name of each unit's row. It adds the site to a name that several sites use.
func (t *tally) nameUnits() map[unitKey]string {
	sitesByName := map[string]int{}
	for key := range t.units {
		sitesByName[key.name]++
	}
	names := map[unitKey]string{}
	for key := range t.units {
		names[key] = key.name
		if sitesByName[key.name] > 1 {
			names[key] += "（" + t.siteName(key.site) + "）"
		}
	}
	return names
}

// addQueriedUnits adds the alerts of an answer to the rows of their units. The answer adds up the units of all sites by
// name, so if several sites have alerts, each of them is asked alone.
func (t *tally) addQueriedUnits(ctx context.Context, measure, filter string, all *query.Answer) error {
	if t.units == nil || len(all.Figures.GetValues()) == 0 {
		return nil
	}
	var sites []identity.Site
	for _, s := range all.Sites {
		if site := identity.Site(s.GetSite()); s.GetMatched() > 0 && !slices.Contains(sites, site) {
			sites = append(sites, site)
		}
	}
	if len(sites) == 1 {
		t.addUnitValues(measure, sites[0], all.Figures.GetValues())
		return nil
	}
	const maxParallelQueries = 8
	var mu sync.Mutex
	var failure error
	for batch := range slices.Chunk(sites, maxParallelQueries) {
		task.Each(ctx, batch, func(ctx context.Context, site identity.Site) {
			for _, part := range t.queried {
				a, err := t.askSites(ctx, site, false /* withSubtree */, filter, part, &wire.Figure{Field: unitField, Top: unitsMax})
				mu.Lock()
				failure = cmp.Or(failure, err)
				if err == nil {
					t.addUnitValues(measure, site, a.Figures.GetValues())
				}
				mu.Unlock()
			}
		})
	}
	return cmp.Or(failure, ctx.Err())
}

func (t *tally) addUnitValues(measure string, site identity.Site, values []*wire.Value) {
	for _, v := range values {
		names := []string{v.GetValue()}
		// The value of unitField may be a JSON list of unit names. Any other value fails to parse, and is used as the
		// name itself.
		_ = json.Unmarshal([]byte(v.GetValue()), &names)
		row := t.unitRow(unitKey{site, strings.Join(names, "、")})
		row.Filter = fmt.Sprintf("%s:=%q", unitField, v.GetValue())
		row.Counts[measure] += int64(v.GetCount())
	}
}
