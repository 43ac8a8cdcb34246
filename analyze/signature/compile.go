package signature

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"

	"fengsui/analyze/signature/address"
	"fengsui/analyze/signature/dataset"
	"fengsui/analyze/signature/rule"
)

// compiler holds the state that the rules of one set share while they are built. A sig is one compiled rule.
//
// prefilter holds one pattern for each rule. All of these patterns are searched for at once, and a rule with a pattern
// is tried only if that pattern is found.
type compiler struct {
	opt                 Options
	addresses           addressCache
	names               *Names
	datasets            map[string]*dataset.Set
	sortKeys            map[*sig]*sortKey
	prefilter           map[*sig]prefilterPattern
	keywords            map[string]keyword
	directionalBuffers  map[string]*buffer // cache for directionalBuffer
	recognisedProtocols appSet             // the application protocols that can be identified in traffic
}

// sortKey holds the values, besides the action, that determine the evaluation order of rules. Each bitUse indicates
// whether the rule reads or changes that kind of state. variables covers the keywords flowvar and pktvar. position is
// the rule's number in load order, counted from 1.
type sortKey struct {
	flowbits, flowint, variables, xbits, hostbits bitUse
	position                                      int
}

func (c *compiler) sortKeyOf(s *sig) *sortKey {
	key := c.sortKeys[s]
	if key == nil {
		key = &sortKey{}
		c.sortKeys[s] = key
	}
	return key
}

// Compile builds a set from rule files. Every rule is either loaded completely or listed in the refusals, which are in
// text order. A rule with the same gid and sid as an earlier one replaces it if its rev is higher, and is rejected
// otherwise.
func Compile(sources []Source, opt Options) (*Set, []Refusal) {
	c := &compiler{
		opt:                 opt,
		names:               opt.Names,
		datasets:            map[string]*dataset.Set{},
		sortKeys:            map[*sig]*sortKey{},
		prefilter:           map[*sig]prefilterPattern{},
		keywords:            buildKeywords(),
		directionalBuffers:  map[string]*buffer{},
		recognisedProtocols: recognisedApps(),
	}
	if c.names == nil {
		c.names = &Names{}
	}
	c.addresses = addressCache{vars: c.opt.lookup, sets: map[string]*address.Set{}, ports: map[string]*address.Ports{}}
	var refusals []Refusal
	var sigs []*sig
	indexByID := map[[2]uint32]int{}
	for _, src := range sources {
		rule.Read(src.Name, src.Text, func(r *rule.Rule) {
			b := newBuilder(c, r)
			s, refusal := b.build()
			if refusal != nil {
				refusals = append(refusals, *refusal)
				return
			}
			c.prefilter[s] = b.choosePattern()
			id := [2]uint32{s.GID, s.SID}
			if earlier, ok := indexByID[id]; ok {
				if s.Rev <= sigs[earlier].Rev {
					refusals = append(refusals,
						*b.refuseAt(r.Pos, "sid", "rule with this sid stands in "+sigs[earlier].File+" line "+
							strconv.Itoa(sigs[earlier].Line)+" with the same or a higher rev"))
					return
				}
				sigs[earlier] = s
				c.sortKeyOf(s).position = earlier + 1
				return
			}
			indexByID[id] = len(sigs)
			sigs = append(sigs, s)
			c.sortKeyOf(s).position = len(sigs)
		}, func(p *rule.Problem) {
			refusals = append(refusals, problemRefusal(p))
		})
	}
	// Count the rules before addMirrors adds their reversed copies, so that a bidirectional rule counts once.
	ruleCount := len(sigs)
	sigs = c.addMirrors(sigs)
	refusals = append(refusals, c.applyThresholds(sigs)...)
	c.sort(sigs)
	return c.assemble(sigs, ruleCount), refusals
}

func problemRefusal(p *rule.Problem) Refusal {
	sid, _ := strconv.ParseUint(p.SID, 10, 32)
	return Refusal{
		File:    p.Pos.File,
		Line:    p.Pos.Line,
		Column:  p.Pos.Column,
		SID:     uint32(sid),
		Keyword: p.Keyword,
		Reason:  p.Reason,
	}
}

// addMirrors adds the mirror of each bidirectional (<>) rule: the same rule with source and destination swapped.
func (c *compiler) addMirrors(sigs []*sig) []*sig {
	// The loop covers only the original rules, and not the mirrors that it appends.
	for _, s := range sigs[:len(sigs):len(sigs)] {
		if !s.bothWays {
			continue
		}
		// If source and destination are equal, the rule is its own mirror.
		if reflect.DeepEqual(s.src, s.dst) && reflect.DeepEqual(s.srcPort, s.dstPort) {
			continue
		}
		mirror := *s
		mirror.src, mirror.dst, mirror.srcPort, mirror.dstPort = s.dst, s.src, s.dstPort, s.srcPort
		// Duplicate marks the rule as a mirror. Home indicates whether the source or the destination is in the home
		// network, so it swaps too.
		mirror.Duplicate, mirror.Home = true, s.Home.Other()
		sigs = append(sigs, &mirror)
		*c.sortKeyOf(&mirror) = *c.sortKeyOf(s)
		c.prefilter[&mirror] = c.prefilter[s]
	}
	return sigs
}

// sort puts rules in Suricata's evaluation order, regardless of their file, and numbers them. Rules are ordered by
// action, then by their use of state (see bitUseRank), then by priority, and then by sid.
func (c *compiler) sort(sigs []*sig) {
	slices.SortStableFunc(sigs, func(a, b *sig) int {
		x, y := c.sortKeyOf(a), c.sortKeyOf(b)
		return cmp.Or(
			cmp.Compare(a.Action, b.Action),
			-cmp.Compare(bitUseRank(x.flowbits), bitUseRank(y.flowbits)),
			-cmp.Compare(bitUseRank(x.flowint), bitUseRank(y.flowint)),
			-cmp.Compare(bitUseRank(x.variables), bitUseRank(y.variables)),
			-cmp.Compare(bitUseRank(x.hostbits), bitUseRank(y.hostbits)),
			-cmp.Compare(bitUseRank(x.xbits), bitUseRank(y.xbits)),
			cmp.Compare(a.Priority, b.Priority),
			cmp.Compare(a.SID, b.SID),
			cmp.Compare(x.position, y.position),
		)
	})
	for i, s := range sigs {
		s.num = uint32(i)
	}
}

// bitUseRank ranks a rule by its use of one kind of state, such as flowbits. A higher rank is evaluated first, so that
// state is changed before it is read.
func bitUseRank(u bitUse) int {
	switch u {
	case bitChanges:
		return 3
	case bitReads | bitChanges:
		return 2
	case bitReads:
		return 1
	}
	return 0
}
