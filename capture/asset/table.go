package asset

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"unicode/utf8"

	"fengsui/capture/event"
)

// Asset describes an address. An empty field is unknown.
type Asset struct {
	Name  string // host or system name, such as oa-web-1
	Unit  string // owning unit, such as 信息中心
	Owner string // responsible person
}

// Directory finds assets.
type Directory interface {
	Find(a netip.Addr) (Asset, bool)
}

// Table looks up assets by longest prefix match.
type Table struct {
	assets        map[netip.Prefix]Asset
	prefixLengths [2][]int // for IPv4 and IPv6, longest first
}

// Limits of a table.
const (
	assetsMax    = 1 << 20
	textMax      = 256
	fileBytesMax = 64 << 20
)

// Parse parses a table. Each line has a network or an address, followed by its attributes. Quoted values may contain
// spaces.
//
//	10.20.0.0/16  unit=信息中心
//	10.20.6.11    unit=信息中心 name=oa-web-1 owner="李 工"
func Parse(file, text string) (*Table, error) {
	if len(text) > fileBytesMax {
		return nil, fmt.Errorf("%s: larger than %d MiB", file, fileBytesMax>>20)
	}
	t := &Table{assets: map[netip.Prefix]Asset{}}
	lineNumber := 0
	for line := range strings.Lines(text) {
		lineNumber++
		errorAt := func(at int, format string, args ...any) error {
			return fmt.Errorf("%s:%d:%d: %s", file, lineNumber, utf8.RuneCountInString(line[:at])+1,
				fmt.Sprintf(format, args...))
		}
		var network netip.Prefix
		var a Asset
		at := 0
		for {
			// Skip white space.
			at += len(line[at:]) - len(strings.TrimLeft(line[at:], " \t\r\n"))
			if at == len(line) || line[at] == '#' {
				break
			}
			// A word ends at the first white space outside quotes.
			end := at
			quoted := false
			for ; end < len(line); end++ {
				if !quoted && strings.IndexByte(" \t\r\n", line[end]) >= 0 {
					break
				}
				if line[end] == '"' {
					quoted = !quoted
				}
			}
			word := line[at:end]
			if isFirstWord := !network.IsValid(); isFirstWord {
				network = parsePrefix(word)
				if !network.IsValid() {
					return nil, errorAt(at, "%q is no network; write such as 10.20.0.0/16 or 10.20.6.11", word)
				}
				at = end
				continue
			}
			name, value, _ := strings.Cut(word, "=")
			value = strings.Trim(value, `"`)
			field := map[string]*string{"name": &a.Name, "unit": &a.Unit, "owner": &a.Owner}[name]
			if field == nil || value == "" || len(value) > textMax || strings.Contains(value, `"`) {
				return nil, errorAt(at, "%q: want name=, unit= or owner= and a text of at most %d bytes", word, textMax)
			}
			*field = value
			at = end
		}
		if !network.IsValid() {
			continue // a blank line or a comment
		}
		if _, duplicate := t.assets[network]; duplicate {
			return nil, errorAt(0, "%s stands in a line before", network)
		}
		t.assets[network] = a
		if len(t.assets) > assetsMax {
			return nil, errorAt(0, "more than %d lines", assetsMax)
		}
	}
	t.indexPrefixLengths()
	return t, nil
}

func (t *Table) indexPrefixLengths() {
	for p := range t.assets {
		lengths := &t.prefixLengths[familyIndex(p.Addr())]
		if !slices.Contains(*lengths, p.Bits()) {
			*lengths = append(*lengths, p.Bits())
		}
	}
	for i := range t.prefixLengths {
		slices.SortFunc(t.prefixLengths[i], func(a, b int) int { return b - a })
	}
}

func parsePrefix(s string) netip.Prefix {
	p, err := netip.ParsePrefix(s)
	if err != nil {
		a, err := netip.ParseAddr(s)
		if err != nil || a.Zone() != "" {
			return netip.Prefix{}
		}
		p = netip.PrefixFrom(a, a.BitLen())
	}
	return p.Masked()
}

func familyIndex(a netip.Addr) int {
	if a.Is4() {
		return 0
	}
	return 1
}

// Find returns the asset with the longest prefix that contains a.
func (t *Table) Find(a netip.Addr) (Asset, bool) {
	if t == nil || !a.IsValid() {
		return Asset{}, false
	}
	a = a.Unmap()
	for _, bits := range t.prefixLengths[familyIndex(a)] {
		p, err := a.Prefix(bits)
		if err != nil {
			break
		}
		if found, ok := t.assets[p]; ok {
			return found, true
		}
	}
	return Asset{}, false
}

// endpointFields names the fields of an event's source or destination.
type endpointFields struct{ ip, name, unit, owner, firstSeen event.Name }

func endpoints() [2]endpointFields {
	return [2]endpointFields{
		{
			ip: event.SourceIP, name: event.SourceAsset,
			unit: event.SourceUnit, owner: event.SourceOwner, firstSeen: event.SourceFirstSeen,
		},
		{
			ip: event.DestinationIP, name: event.DestinationAsset,
			unit: event.DestinationUnit, owner: event.DestinationOwner, firstSeen: event.DestinationFirstSeen,
		},
	}
}

// Tag adds asset details from d and first-seen times from s to an event's source and destination. Either may be nil.
func Tag(e *event.Event, d Directory, s *Seen) {
	for _, endpoint := range endpoints() {
		f := e.Find(endpoint.ip)
		// Skip an endpoint that has no address or is already tagged with a unit.
		if f == nil || e.Find(endpoint.unit) != nil {
			continue
		}
		a, known := e.Address(f), false
		if d != nil {
			var info Asset
			info, known = d.Find(a)
			if known {
				e.Str(endpoint.name, info.Name)
				e.Str(endpoint.unit, info.Unit)
				e.Str(endpoint.owner, info.Owner)
			}
		}
		// First-seen times are tracked only for the site's own addresses: known assets and private addresses.
		if s != nil && (known || a.IsPrivate()) {
			e.At(endpoint.firstSeen, s.First(a, e.When()))
		}
	}
}
