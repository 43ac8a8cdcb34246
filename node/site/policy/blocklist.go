package policy

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"time"
	"unicode"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
)

// Limits of a block list: the shortest prefix lengths, and the number of entries.
const (
	minPrefixBitsV4 = 8
	minPrefixBitsV6 = 16
	PrefixesMax     = 1 << 20
)

// ReasonDeclined is why a site that has chosen not to block refuses a block list. The sites above recognise the choice by
// this text, so it must not change.
const ReasonDeclined = "not enforced here, by choice"

// Block is one entry of a block list.
type Block struct {
	Prefix netip.Prefix
	Until  time.Time // zero = until it is withdrawn
}

// Enforcer drops the traffic of prefixes. Apply replaces all earlier blocks.
type Enforcer interface {
	Apply(ctx context.Context, blocks []Block) error
}

// Blocklists is the Builder for block lists.
type Blocklists struct {
	Site      string // the site whose firewall this is
	Enforcer  Enforcer
	Protected func() []netip.Addr // addresses that must never be blocked
	Logger    *slog.Logger

	requestedCount atomic.Int64
}

// Wanted returns the number of entries last passed to the enforcer, whether or not it accepted them.
func (b *Blocklists) Wanted() int { return int(b.requestedCount.Load()) }

// Build merges all block lists. It returns a function that installs the merged list and returns its size. It also
// returns the reason for each document that it refuses.
func (b *Blocklists) Build(docs []Document) (func(context.Context) (int, error), map[Key]string) {
	refused := map[Key]string{}
	var all []Block
	protected := b.Protected()
	for _, d := range docs {
		list, skippedProtected, problems := parseBlocklist(d.Body, b.Site, protected)
		if len(skippedProtected) > 0 && b.Logger != nil {
			b.Logger.Warn("addresses that this site needs are not blocked", "document", d.Key.String(),
				"addresses", skippedProtected)
		}
		if len(problems) > 0 {
			refused[d.Key] = JoinReasons(problems)
			continue
		}
		for _, block := range list {
			if !d.hasExpiringLines() {
				// Only lists generated from triage decisions (analysts' decisions about alerts) have expiry times in
				// their comments. In a list that a user wrote, a comment never sets an expiry.
				block.Until = time.Time{}
			}
			// A block ends no later than its document.
			block.Until = timeutil.Earlier(block.Until, d.Until)
			all = append(all, block)
		}
	}
	all = keepLatestExpiry(all)
	return func(ctx context.Context) (int, error) {
		b.requestedCount.Store(int64(len(all)))
		if len(docs) == 0 && len(all) == 0 {
			// No list was ever issued, or all were withdrawn. Clearing the firewall may fail for lack of privileges,
			// which is not an error when there is nothing to block.
			if err := b.Enforcer.Apply(ctx, nil); err != nil {
				return 0, nil //nolint:nilerr // there is nothing to block, so the failure is harmless
			}
			return 0, nil
		}
		if err := b.Enforcer.Apply(ctx, all); err != nil {
			return 0, err
		}
		return len(all), nil
	}, refused
}

// keepLatestExpiry sorts blocks by prefix, and for each prefix keeps the block that ends last.
func keepLatestExpiry(blocks []Block) []Block {
	slices.SortFunc(blocks, func(a, b Block) int {
		return cmp.Or(a.Prefix.Compare(b.Prefix), timeutil.Compare(b.Until, a.Until))
	})
	return slices.CompactFunc(blocks, func(a, b Block) bool { return a.Prefix == b.Prefix })
}

// parseBlocklist parses one address or prefix per line. A line of the form "ADDRESS at SITE" applies only at that site,
// and is skipped elsewhere. parseBlocklist also returns the protected addresses that it skipped, and a problem for each
// invalid line.
func parseBlocklist(
	body []byte, site string, protected []netip.Addr,
) (list []Block, skippedProtected, problems []string) {
	lineNumber := 0
	for line := range bytes.Lines(body) {
		lineNumber++
		text, _, _ := strings.Cut(string(line), "#")
		text = strings.TrimSpace(text)
		if text == "" {
			continue
		}
		if words := strings.Fields(text); len(words) == 3 && words[1] == "at" {
			if _, err := identity.ParseSite(words[2]); err != nil {
				problems = append(problems, fmt.Sprintf("line %d: %v", lineNumber, err))
			}
			text = words[0]
			if words[2] != site {
				continue
			}
			// Lines for one site ("ADDRESS at SITE") come from the triage decisions of many users, who could not know
			// that an address is protected. Skip such a line, so that it does not invalidate the others.
			if a, err := netip.ParseAddr(text); err == nil && slices.Contains(protected, a) {
				skippedProtected = append(skippedProtected, text)
				continue
			}
		}
		p, problem := parsePrefix(text, protected)
		if problem != "" {
			problems = append(problems, fmt.Sprintf("line %d: %s", lineNumber, problem))
			continue
		}
		list = append(list, Block{Prefix: p, Until: lineExpiry(line)})
		if len(list) > PrefixesMax {
			return nil, nil, []string{fmt.Sprintf("line %d: more than %d entries", lineNumber, PrefixesMax)}
		}
	}
	return list, skippedProtected, problems
}

// ClassifyBlocklistLine reports whether a line has an entry, and whether the line is canonical, which means that it is
// valid at every site. The only remaining reason for a site to refuse a canonical line is that it covers one of the
// site's protected addresses.
func ClassifyBlocklistLine(line string) (entry, canonical bool) {
	text, _, _ := strings.Cut(line, "#")
	text = strings.TrimSpace(text)
	if text == "" {
		return false, true
	}
	if strings.ContainsFunc(text, unicode.IsSpace) {
		words := strings.Fields(text)
		if len(words) != 3 || words[1] != "at" {
			return true, false
		}
		if _, err := identity.ParseSite(words[2]); err != nil {
			return true, false
		}
		text = words[0]
	}
	_, problem := parsePrefix(text, nil)
	return true, problem == ""
}

// BlocklistEntry returns the prefix of a line, and the site that the line is restricted to, if any. The prefix is
// invalid if the line has none.
func BlocklistEntry(line string) (p netip.Prefix, site string) {
	text, _, _ := strings.Cut(line, "#")
	words := strings.Fields(text)
	if len(words) == 3 && words[1] == "at" {
		site = words[2]
	} else if len(words) != 1 {
		return p, ""
	}
	p, _ = parsePrefix(words[0], nil)
	return p.Masked(), site
}

// CheckBlockable returns an error if a block list would be refused for naming the address.
func CheckBlockable(address string, protected []netip.Addr) error {
	if _, problem := parsePrefix(address, protected); problem != "" {
		return errors.New(problem)
	}
	return nil
}

// parsePrefix parses an address or a prefix. The string is the reason why it must not be blocked, or "".
func parsePrefix(text string, protected []netip.Addr) (netip.Prefix, string) {
	var p netip.Prefix
	if a, err := netip.ParseAddr(text); err == nil {
		if a.Zone() != "" {
			return p, fmt.Sprintf("%q has a zone", text)
		}
		a = a.Unmap()
		p = netip.PrefixFrom(a, a.BitLen())
	} else if p, err = netip.ParsePrefix(text); err != nil {
		return p, fmt.Sprintf("%q is neither an address nor a prefix", text)
	}
	if p.Masked() != p {
		return p, fmt.Sprintf("%s has host bits set, write %s", p, p.Masked())
	}
	minBits := minPrefixBitsV4
	if p.Addr().Is6() {
		minBits = minPrefixBitsV6
	}
	switch a := p.Addr(); {
	case p.Bits() < minBits:
		return p, fmt.Sprintf("%s is wider than /%d: it would cut off whole networks", p, minBits)
	case a.IsLoopback(), a.IsUnspecified(), a.IsMulticast(), a.IsLinkLocalUnicast():
		return p, fmt.Sprintf("%s is not an address a peer can have", p)
	}
	for _, a := range protected {
		if p.Contains(a.Unmap()) {
			return p, fmt.Sprintf("%s contains %s, which this site needs to reach its own nodes or its parent", p, a)
		}
	}
	return p, ""
}
