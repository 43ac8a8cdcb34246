package threatintel

import (
	"net/netip"
	"strings"
	"sync"
	"time"

	"fengsui/internal/netrange"
	"fengsui/node/site/policy"
)

// Block is a line of a block list that covers an indicator. This package blocks nothing itself.
type Block struct {
	Issuer  string `json:"issuer"`
	List    string `json:"list"`
	Version uint64 `json:"version"`
	// Issued is when this version of the list was issued.
	Issued  time.Time `json:"issued" doc:"that version"`
	Network string    `json:"network"`
	// Site is set if the line applies only at that site.
	Site string `json:"site,omitempty" doc:"the one for which the line is"`
}

type blockLines map[netip.Prefix][]Block

const blockLinesMax = 100_000

// blockCache caches the parsed block lists until they change.
type blockCache struct {
	mu      sync.Mutex
	version string
	lines   blockLines
}

// parseNetwork parses an address or a network. It returns an invalid prefix for any other text.
func parseNetwork(text string) netip.Prefix { return netrange.Parse(text).Masked() }

// loadBlockLines returns the lines of all block lists, indexed by network. A list's Versions holds the versions that
// this site may enforce, in the order in which a node tries them. Only the first is read.
func (svc *Service) loadBlockLines() (blockLines, error) {
	svc.blockListCache.mu.Lock()
	defer svc.blockListCache.mu.Unlock()
	lists, err := svc.policyStates(policy.KindBlocklist)
	if err != nil || versionKeyOf(lists) == svc.blockListCache.version {
		return svc.blockListCache.lines, err
	}
	lines := blockLines{}
	for _, list := range lists {
		// A list that targets only sites below has no version in force here. Read its stored versions instead.
		// Most blocks apply to a single county, and the sites above it would otherwise not show them.
		list, err = svc.includeVersionsForBelow(list)
		if err != nil {
			return nil, err
		}
		if len(list.Versions) == 0 {
			continue
		}
		text, _ := svc.policyText(list.Versions[0]) // an unreadable list blocks nothing
		head := list.Versions[0].GetHeader()
		for line := range strings.Lines(text) {
			line, _, _ = strings.Cut(line, "#")
			// A line has the form "ADDRESS [at SITE]". The padding makes missing words read as empty.
			words := append(strings.Fields(line), "", "", "")
			network, site := words[0], words[2]
			if p := parseNetwork(network); p.IsValid() && len(lines) < blockLinesMax {
				lines[p] = append(lines[p], Block{
					Issuer:  head.GetIssuer(),
					List:    head.GetName(),
					Version: head.GetVersion(),
					Issued:  time.Unix(0, head.GetCreated()),
					Network: network,
					Site:    site,
				})
			}
		}
	}
	svc.blockListCache.version = versionKeyOf(lists)
	svc.blockListCache.lines = lines
	return lines, nil
}

// matching returns the lines whose networks contain the entry's address or network.
func (b blockLines) matching(e *Entry) (found []Block) {
	p := parseNetwork(e.Value)
	if socket, err := netip.ParseAddrPort(e.Value); err == nil {
		p = parseNetwork(socket.Addr().String())
	}
	for bits := p.Bits(); bits > 0 && len(b) > 0; bits-- {
		found = append(found, b[netip.PrefixFrom(p.Addr(), bits).Masked()]...)
	}
	return found
}
