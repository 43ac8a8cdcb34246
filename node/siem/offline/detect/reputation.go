package detect

import (
	"fmt"
	"net/netip"
	"strconv"
	"strings"
)

// reputation implements the rule keyword iprep (IP reputation), with category and address lists in Suricata's format.
// addrScores and networkScores map an address or a network to its score in each category, by category number.
type reputation struct {
	categoryIDs   map[string]uint8 // category name to number
	knownIDs      map[uint8]bool
	addrScores    map[netip.Addr]map[uint8]uint8
	networkScores map[netip.Prefix]map[uint8]uint8
	prefixLengths map[int]bool // prefix lengths that occur in networkScores; see lengthKey
}

// readReputation loads the category file and the lists.
func readReputation(categories string, lists []string) (*reputation, error) {
	r := &reputation{
		categoryIDs: map[string]uint8{}, knownIDs: map[uint8]bool{}, addrScores: map[netip.Addr]map[uint8]uint8{},
		networkScores: map[netip.Prefix]map[uint8]uint8{}, prefixLengths: map[int]bool{},
	}
	err := eachCSVLine(categories, func(fields []string) error {
		if len(fields) < 2 {
			return fmt.Errorf("want id,name,text")
		}
		id, err := strconv.ParseUint(fields[0], 10, 8)
		if err != nil || id == 0 || id > 60 {
			return fmt.Errorf("category id %q is not between 1 and 60", fields[0])
		}
		r.categoryIDs[fields[1]] = uint8(id)
		r.knownIDs[uint8(id)] = true
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("reputation categories: %w", err)
	}
	for _, name := range lists {
		if err := eachCSVLine(name, r.addEntry); err != nil {
			return nil, fmt.Errorf("reputation: %w", err)
		}
	}
	return r, nil
}

// eachCSVLine calls use with the comma-separated fields of each line of the named file. It skips blank lines and
// comments.
func eachCSVLine(name string, use func(fields []string) error) error {
	text, err := readText(name)
	if err != nil {
		return err
	}
	for i, line := range strings.Split(string(text), "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		fields := strings.Split(line, ",")
		for j := range fields {
			fields[j] = strings.TrimSpace(fields[j])
		}
		if err := use(fields); err != nil {
			return fmt.Errorf("%s:%d: %w", name, i+1, err)
		}
	}
	return nil
}

func (r *reputation) addEntry(fields []string) error {
	if len(fields) != 3 {
		return fmt.Errorf("want address,category id,score")
	}
	id, err := strconv.ParseUint(fields[1], 10, 8)
	if err != nil || !r.knownIDs[uint8(id)] {
		return fmt.Errorf("category %q is in no category file", fields[1])
	}
	score, err := strconv.ParseUint(fields[2], 10, 8)
	if err != nil || score > 127 {
		return fmt.Errorf("score %q is not between 0 and 127", fields[2])
	}
	if strings.Contains(fields[0], "/") {
		p, err := netip.ParsePrefix(fields[0])
		if err != nil {
			return fmt.Errorf("%q is not a network", fields[0])
		}
		p = p.Masked()
		if r.networkScores[p] == nil {
			r.networkScores[p] = map[uint8]uint8{}
		}
		r.networkScores[p][uint8(id)] = uint8(score)
		r.prefixLengths[lengthKey(p.Addr(), p.Bits())] = true
		return nil
	}
	a, err := netip.ParseAddr(fields[0])
	if err != nil {
		return fmt.Errorf("%q is not an address", fields[0])
	}
	a = a.Unmap()
	if r.addrScores[a] == nil {
		r.addrScores[a] = map[uint8]uint8{}
	}
	r.addrScores[a][uint8(id)] = uint8(score)
	return nil
}

// lengthKey returns the key of a prefix length in prefixLengths. It adds 256 for IPv6, to keep the two families apart.
func lengthKey(a netip.Addr, bits int) int {
	if a.Is4() {
		return bits
	}
	return 256 + bits
}

// Known implements signature.Reputation.
func (r *reputation) Known(category string) bool {
	_, ok := r.categoryIDs[category]
	return ok
}

// Score implements signature.Reputation.
func (r *reputation) Score(category string, a netip.Addr) uint8 {
	score, _ := r.Lookup(category, a)
	return score
}

// Lookup implements signature.ReputationLookup. It tries the address itself, and then the longest prefix that has a
// score in the category.
func (r *reputation) Lookup(category string, a netip.Addr) (uint8, bool) {
	id := r.categoryIDs[category]
	a = a.Unmap()
	if score, ok := r.addrScores[a][id]; ok {
		return score, true
	}
	for bits := a.BitLen(); bits >= 0; bits-- {
		if !r.prefixLengths[lengthKey(a, bits)] {
			continue
		}
		p, err := a.Prefix(bits)
		if err != nil {
			continue
		}
		if score, ok := r.networkScores[p][id]; ok {
			return score, true
		}
	}
	return 0, false
}
