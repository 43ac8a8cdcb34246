package policy

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/internal/testenv"
)

// selectFrom installs lists, given as names and bodies, at a place.
func selectFrom(t *testing.T, place Place, namesAndBodies ...string) *Selection {
	t.Helper()
	var docs []Document
	for pair := range slices.Chunk(namesAndBodies, 2) {
		docs = append(docs, Document{Key: listKey(pair[0]), Body: []byte(pair[1])})
	}
	lists := &Blocklists{Site: "440106", Enforcer: &firewall{}, DescribePlace: func() (Place, error) { return place, nil }}
	install, refused := lists.Build(docs)
	if _, err := install(t.Context()); err != nil || len(refused) > 0 {
		t.Fatalf("install = %v, with %v refused, want no error", err, refused)
	}
	return lists.Selection()
}

func listKey(name string) Key { return Key{Kind: KindBlocklist, Name: name} }

func (s *Selection) blocks(address string) bool {
	return slices.ContainsFunc(s.Blocks, func(b Block) bool { return b.Prefix.Contains(netip.MustParseAddr(address)) })
}

func listAddresses(first, count int) string {
	var b strings.Builder
	for i := first; i < first+count; i++ {
		fmt.Fprintf(&b, "198.18.%d.%d\n", i/256, i%256)
	}
	return b.String()
}

func newOrder(address string) OrderedBlock {
	return OrderedBlock{Block: Block{Prefix: netip.MustParsePrefix(address + "/32")}}
}

func TestBadAndProtectedEntriesAreSkippedAlone(t *testing.T) {
	link := ProtectAddress(netip.MustParseAddr("10.9.0.1"), "the link")
	home := ProtectNetwork(netip.MustParsePrefix("10.106.0.0/16"), "the home network")
	place := Place{Essential: ProtectedSet{link}, Own: NewProtectedSet([]ProtectedRange{home, link})}
	place.Orders = []OrderedBlock{newOrder("10.106.0.7"), newOrder("10.106.0.8"), newOrder("10.9.0.1")}
	place.Orders[1].Confirmed, place.Orders[2].Confirmed = true, true
	s := selectFrom(t, place, "notice", "203.0.113.7\nbogus\n10.106.0.0/16\n10.9.0.0/16\n::ffff:10.106.0.0/112\n10.106.0.9 at 440106\n")
	for address, want := range map[string]bool{
		"203.0.113.7": true, "10.9.0.2": true, "10.106.0.8": true, "10.9.0.1": false, "10.106.0.7": false, "10.106.0.9": false,
	} {
		if got := s.blocks(address); got != want {
			t.Errorf("%s blocked = %v, want %v", address, got, want)
		}
	}
	const want = `4 entries are spared and 1 refused, such as line 2: "bogus" is neither`
	if got := s.Skipped[listKey("notice")].Describe(); !strings.HasPrefix(got, want) || len(s.SkippedOrders) != 2 {
		t.Errorf("got %q and the skipped orders %v, want %q and two orders", got, s.SkippedOrders, want)
	}
}

func TestExactlyTheUnprotectedAddressesAreBlocked(t *testing.T) {
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		format := []string{"203.0.113.%d", "2001:db8::%x"}[seed%2]
		at := func(i int) netip.Addr { return netip.MustParseAddr(fmt.Sprintf(format, i)) }
		var ranges []ProtectedRange
		for range random.IntN(6) {
			first := random.IntN(256)
			ranges = append(ranges, ProtectedRange{First: at(first), Last: at(min(255, first+random.IntN(60)))})
		}
		entry := netip.PrefixFrom(at(random.IntN(256)), at(0).BitLen()-random.IntN(9)).Masked()
		s := selectFrom(t, Place{Own: NewProtectedSet(ranges)}, "list", entry.String())
		for i := range 256 {
			isProtected := slices.ContainsFunc(ranges, func(r ProtectedRange) bool { return !at(i).Less(r.First) && !r.Last.Less(at(i)) })
			if got, want := s.blocks(at(i).String()), entry.Contains(at(i)) && !isProtected; got != want {
				t.Fatalf("seed %d: %s blocked = %v, want %v", seed, at(i), got, want)
			}
		}
	}
}

func TestALimitNeverEndsABlock(t *testing.T) {
	device := Place{IsDevice: true, Limit: 500, Reserve: 100}
	device.InForce = selectFrom(t, device, "list", listAddresses(1000, 500)).Blocks
	isolation := newOrder("10.0.0.8")
	isolation.IsIsolation = true
	device.Orders = []OrderedBlock{newOrder("203.0.113.1"), isolation}
	s := selectFrom(t, device, "list", listAddresses(992, 508), "short", "203.0.113.2")
	if want := append([]Block{isolation.Block}, device.InForce...); len(want) != 501 || !slices.Equal(s.Blocks, want) {
		t.Errorf("got %d blocks, want the 500 in force and the isolation", len(s.Blocks))
	}
	if s.Skipped[listKey("list")].Refused != 8 || s.Skipped[listKey("short")].Refused != 1 || len(s.SkippedOrders) != 1 {
		t.Errorf("got %+v and %v, want every new entry refused", s.Skipped, s.SkippedOrders)
	}
}

func TestIsolationsHaveTheirOwnRoomOnAFullMachine(t *testing.T) {
	machine := Place{Limit: 100}
	lists := &Blocklists{Site: "440106", Enforcer: &firewall{}, DescribePlace: func() (Place, error) { return machine, nil }}
	// The list has one entry more than fits.
	install, _ := lists.Build([]Document{{Key: listKey("list"), Body: []byte(listAddresses(1, 101))}})
	want := func(step string, count int, orders ...OrderedBlock) {
		t.Helper()
		machine.Orders = orders
		machine.InForce = lists.Selection().Blocks
		if _, err := install(t.Context()); err != nil {
			t.Fatal(err)
		}
		if s := lists.Selection(); len(s.Blocks) != count || !s.blocks("198.18.0.100") || s.blocks("203.0.113.1") {
			t.Fatalf("%s: got %d blocks, want %d, with all that stood and without the new order", step, len(s.Blocks), count)
		}
	}
	isolate := func(address string) OrderedBlock {
		return OrderedBlock{Block: newOrder(address).Block, IsIsolation: true}
	}
	want("the list", 100)
	orders := []OrderedBlock{newOrder("203.0.113.1"), isolate("10.9.9.9"), isolate("198.18.0.101"), isolate("198.18.0.5")}
	want("isolations", 102, orders...)
	want("the same again", 102, orders...)
	want("after their end", 100, orders[0])

	orders = nil
	for i := range IsolationsMax + 1 {
		orders = append(orders, isolate(fmt.Sprintf("10.0.%d.%d", i/256, i%256)))
	}
	want("too many isolations", 100+IsolationsMax, orders...)
}

func TestADeviceTakesWhatItCanOfEachList(t *testing.T) {
	s := selectFrom(t, Place{IsDevice: true, Limit: 500, Reserve: 100},
		"long", listAddresses(0, 2000), "mixed", "203.0.113.0/24\n203.0.113.9\n198.51.100.0/24 at 440111\n2001:db8::1")
	if len(s.Blocks) != 400 || !s.blocks("203.0.113.9") || !s.blocks("2001:db8::1") {
		t.Errorf("got %d blocks, want 400 with those of the short list, and capacity left for orders", len(s.Blocks))
	}
	for list, want := range map[string]string{"long": "at most 500", "mixed": "1 refused, such as line 1"} {
		if got := s.Skipped[listKey(list)].Describe(); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", list, got, want)
		}
	}
}

func TestAnOldListDoesNotReviveALiftedOrder(t *testing.T) {
	until := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	lifted := OrderLine{Prefix: netip.MustParsePrefix("203.0.113.1/32"), Reference: "a", Until: until}
	unknown := OrderLine{Prefix: netip.MustParsePrefix("203.0.113.2/32"), Reference: "b", Until: until}
	place := Place{HasOrder: func(reference string, line Block) bool {
		return reference == "a" && line == Block{lifted.Prefix, until}
	}}
	s := selectFrom(t, place, TriagePrefix+"440000", lifted.String()+"\n"+unknown.String())
	if s.blocks("203.0.113.1") || !s.blocks("203.0.113.2") {
		t.Errorf("got %v, want only the order that the node does not have", s.Blocks)
	}
}

func TestASelectionFromChangesEqualsANewOne(t *testing.T) {
	random := testenv.Random(t)
	until := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	draw := func() Block {
		address := netip.AddrFrom4([4]byte{203, 0, 113, byte(random.IntN(256))})
		return Block{netip.PrefixFrom(address, 32-random.IntN(2)*random.IntN(4)).Masked(), until.Add(time.Duration(random.IntN(3)) * time.Hour)}
	}
	place := Place{Limit: 90, Own: ProtectedSet{ProtectAddress(netip.MustParseAddr("203.0.113.77"), "the gateway")}}
	newLists := func() *Blocklists {
		return &Blocklists{Site: "440106", Enforcer: &firewall{}, DescribePlace: func() (Place, error) { return place, nil }}
	}
	apply := func(lists *Blocklists, docs []Document) string {
		install, _ := lists.Build(docs)
		if _, err := install(t.Context()); err != nil {
			t.Fatal(err)
		}
		s := lists.Selection()
		return fmt.Sprint(s.Blocks, s.Skipped, s.SkippedOrders, s.Listed, s.IsOverLimit)
	}
	kept := newLists()
	var lines []string
	userList := "203.0.113.8\nbogus\n"
	for step := range 1000 {
		switch choice := random.IntN(21); {
		case choice < 5:
			place.Orders = append(place.Orders, OrderedBlock{Block: draw(), Confirmed: choice == 0})
		case choice < 10 && len(place.Orders) > 0:
			i := random.IntN(len(place.Orders))
			place.Orders = slices.Concat(place.Orders[:i], place.Orders[i+1:])
		case choice < 15:
			block := draw()
			lines = append(lines, OrderLine{Prefix: block.Prefix, Reference: "a", Until: block.Until}.String())
		case choice < 20 && len(lines) > 0:
			i := random.IntN(len(lines))
			lines = slices.Delete(lines, i, i+1)
		default:
			userList = "\n" + userList + draw().Prefix.String() + "\n"
		}
		docs := []Document{{Key: listKey("notice"), Body: []byte(userList)}}
		if len(lines) > 0 {
			docs = append(docs, Document{Key: listKey(TriagePrefix), Body: []byte(strings.Join(lines, "\n"))})
		}
		if got, want := apply(kept, docs), apply(newLists(), docs); got != want {
			t.Fatalf("step %d: got %s, want %s", step, got, want)
		}
	}
}
