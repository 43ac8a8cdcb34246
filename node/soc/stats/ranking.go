package stats

import (
	"bytes"
	"cmp"
	"context"
	"hash/maphash"
	"net/netip"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/paging"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/stats/daily"
)

const (
	defaultWorkBytes = 128 << 20
	// bytesPerAddress is the memory of an entry in a table of attackers or victims, with the table's free space.
	bytesPerAddress = 80
)

// addressKey is an address without a pointer, so that the garbage collector need not scan the tables.
type addressKey [16]byte

func (k addressKey) toAddress() netip.Addr { return netip.AddrFrom16(k).Unmap() }

// hostKey is an address as one site sees it. A private address means another host at every site.
type hostKey struct {
	site    identity.Site
	address addressKey
}

type attackerSum struct {
	hits      int64
	level     uint8
	succeeded bool
	hasOrders bool
}

type rankedAttacker struct {
	attackerSum
	address addressKey
	block   string
	outcome blockstate.Outcome
}

type rankedVictim struct {
	hostKey
	hits int64
}

// ranking counts the distinct attackers of a period, and finds the foremost attackers and victims.
//
// If the addresses do not fit into memory, they are divided into shares by a hash, and the attacks are read once for
// each share. The result is the same.
type ranking struct {
	tally        *tally
	orders       map[addressKey][]BlockOrder
	findBlocks   FindBlocks
	maxAddresses int
	seed         maphash.Seed
	shares       uint64

	attackerCount, unblocked int64
	attackers                paging.Top[rankedAttacker]
	victims                  paging.Top[rankedVictim]
}

func (t *tally) rankParties(ctx context.Context, orders []BlockOrder, maxAddresses int) (*ranking, error) {
	blocks := map[addressKey][]BlockOrder{}
	for _, o := range orders {
		if address, err := netip.ParseAddr(o.Address); err == nil && !o.Isolate && o.Until.After(t.Period.From) {
			blocks[address.As16()] = append(blocks[address.As16()], o)
		}
	}
	findBlocks := func(netip.Addr) (none []BlockOrder, _ blockstate.Outcome) { return none, blockstate.Outcome{} }
	if t.ReadBlocks != nil {
		var err error
		findBlocks, err = t.ReadBlocks()
		if err != nil {
			return nil, err
		}
	}
	for shares := uint64(1); ; shares *= 3 {
		r := &ranking{
			tally: t, orders: blocks, findBlocks: findBlocks, maxAddresses: maxAddresses, seed: maphash.MakeSeed(), shares: shares,
			attackers: paging.Top[rankedAttacker]{Compare: compareAttackers, Limit: attackersMax},
			victims:   paging.Top[rankedVictim]{Compare: compareVictims, Limit: victimsMax},
		}
		if fits, err := r.countShares(ctx); fits || err != nil {
			return r, err
		}
	}
}

func (r *ranking) countShares(ctx context.Context) (fits bool, err error) {
	for number := range r.shares {
		s := &share{
			ranking:      r,
			number:       number,
			attackerSums: map[addressKey]attackerSum{},
			victimHits:   map[addressKey]int64{},
			attackedAt:   map[hostKey]bool{},
		}
		if err := r.tally.view.EachAttack(ctx, r.tally.selectDays(), s.addAttack); err != nil || s.isTooLarge {
			return false, err
		}
		s.rankVictims()
		s.rankAttackers()
	}
	return true, nil
}

// share holds the sums of some of the addresses.
type share struct {
	*ranking
	number       uint64
	isTooLarge   bool
	attackerSums map[addressKey]attackerSum
	attackedAt   map[hostKey]bool // the sites that each attacker with orders has attacked
	// The attacks come by site, so only the victims of the current site are held.
	site       identity.Site
	victimHits map[addressKey]int64
}

func (s *share) contains(address addressKey) bool {
	return s.shares == 1 || maphash.Comparable(s.seed, address)%s.shares == s.number
}

func (s *share) addAttack(key daily.SiteDay, a *daily.Attack) {
	if s.isTooLarge || !s.tally.isOutsideAttack(key, a) {
		return
	}
	if key.Site != s.site {
		s.rankVictims()
		s.site = key.Site
	}
	if victim := a.Victim.As16(); a.Victim.IsValid() && !a.Flags.Has(daily.CallByVictim) && s.contains(victim) {
		s.victimHits[victim] += a.Hits
	}
	if attacker := a.Attacker.As16(); s.contains(attacker) {
		sum, found := s.attackerSums[attacker]
		if !found {
			sum = attackerSum{level: uint8(a.Level), hasOrders: s.hasOrders(attacker)}
		}
		sum.hits += a.Hits
		sum.level = min(sum.level, uint8(a.Level))
		sum.succeeded = sum.succeeded || a.Flags.Has(daily.Succeeded)
		s.attackerSums[attacker] = sum
		if sum.hasOrders {
			s.attackedAt[hostKey{key.Site, attacker}] = true
		}
	}
	s.isTooLarge = len(s.attackerSums)+len(s.victimHits) > s.maxAddresses
}

func (s *share) rankVictims() {
	for address, hits := range s.victimHits {
		s.victims.Offer(rankedVictim{hostKey{s.site, address}, hits})
	}
	clear(s.victimHits)
}

func (s *share) rankAttackers() {
	now := time.Now()
	for address, sum := range s.attackerSums {
		a := rankedAttacker{attackerSum: sum, address: address}
		if sum.hasOrders {
			s.addBlock(&a, now)
		}
		s.attackerCount++
		if a.level <= highLevel && a.block != BlockActive {
			s.unblocked++
		}
		s.attackers.Offer(a)
	}
}

func (s *share) addBlock(a *rankedAttacker, now time.Time) {
	present, outcome := s.findBlocks(a.address.toAddress())
	for i, o := range append(present, s.orders[a.address]...) {
		// A block counts only at a site that the address has attacked.
		if !s.attackedAt[hostKey{o.Site, a.address}] {
			continue
		}
		a.block = strongerState(a.block, o.stateAt(now))
		if i < len(present) {
			a.outcome = outcome
		}
	}
}

func (r *ranking) hasOrders(attacker addressKey) bool {
	if r.orders[attacker] != nil {
		return true
	}
	present, _ := r.findBlocks(attacker.toAddress())
	return len(present) > 0
}

func compareAttackers(a, b *rankedAttacker) int {
	if a.succeeded != b.succeeded {
		if a.succeeded {
			return -1
		}
		return 1
	}
	return cmp.Or(cmp.Compare(a.level, b.level), cmp.Compare(b.hits, a.hits), bytes.Compare(a.address[:], b.address[:]))
}

func compareVictims(a, b *rankedVictim) int {
	return cmp.Or(cmp.Compare(b.hits, a.hits), cmp.Compare(a.site, b.site), bytes.Compare(a.address[:], b.address[:]))
}
