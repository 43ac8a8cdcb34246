package zone

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync/atomic"
	"unicode"
	"unicode/utf8"
)

// Kind is the kind of a zone. It also serves as the class of a flow, which classify derives from the zones of the
// flow's two ends.
type Kind uint8

// Kinds of zones. Boundary is where the site meets other networks. Management is the network from which the site is
// administered. InVPC is one virtual private cloud or network segment, and InterVPC is a transit network between those.
// None is not a kind of zone, but the class of a flow whose ends are both outside all zones.
const (
	None Kind = iota
	Boundary
	Management
	InVPC
	InterVPC
)

// kindNames is indexed by Kind. It is read-only.
var kindNames = [...]string{"", "boundary", "management", "in-vpc", "inter-vpc"}

// String returns the kind's word in configuration and events.
func (k Kind) String() string {
	if int(k) < len(kindNames) {
		return kindNames[k]
	}
	return ""
}

// Direction returns "north-south" for traffic that crosses the edge of the site, "east-west" for traffic that stays
// inside, and "" for None.
func (k Kind) Direction() string {
	switch k {
	case Boundary, Management:
		return "north-south"
	case InVPC, InterVPC:
		return "east-west"
	}
	return ""
}

// ParseKind finds a kind by its word.
func ParseKind(s string) (Kind, bool) {
	i := slices.Index(kindNames[1:], s)
	return Kind(i + 1), i >= 0
}

// Limits of a table.
const (
	zonesMax   = 1024
	membersMax = 65536
	nameMax    = 64
)

// Zone is a named part of the network. If it has tags (VLANs or VNIs), its Networks belong to it only in packets with
// one of those tags.
type Zone struct {
	Name     string
	Kind     Kind
	Networks []netip.Prefix
	VLANs    []uint16 // 1 to 4094
	VNIs     []uint32 // 1 to 2^24-1
	// Anywhere lists networks that belong to the zone regardless of a packet's tags, unless an earlier zone has the
	// same network.
	Anywhere []netip.Prefix
}

// Table finds the zone of an address. A tag is a VLAN ID or a VNI (the network identifier of a tunnel). The nil Table
// has no zones.
type Table struct {
	zones    []Zone
	untagged trie                 // zones without tags
	vlans    map[uint16]*tagZones // by innermost VLAN
	vnis     map[uint32]*tagZones

	// the table that the latest Extend built; if set, look-ups use it instead of this table
	extended atomic.Pointer[Table]
}

// BaseZones returns the zones that the table was made with, without those that Extend added.
func (t *Table) BaseZones() []Zone { return slices.Clone(t.zones) }

// Extend adds zones to the table's own, replacing those of the previous call. On error the table is unchanged.
func (t *Table) Extend(more []Zone) error {
	next, err := New(append(t.BaseZones(), more...))
	if err == nil {
		t.extended.Store(next)
	}
	return err
}

func (t *Table) current() *Table {
	if t == nil {
		return nil
	}
	return cmp.Or(t.extended.Load(), t)
}

// Empty reports whether the table has no zones.
func (t *Table) Empty() bool { return t == nil || len(t.current().zones) == 0 }

// tagZones holds the zones of one VLAN or VNI.
type tagZones struct {
	nets        trie
	defaultZone int // index + 1 of the zone for addresses that match no network
}

// New makes a table.
func New(zones []Zone) (*Table, error) {
	if len(zones) > zonesMax {
		return nil, fmt.Errorf("%d zones, at most %d", len(zones), zonesMax)
	}
	t := &Table{zones: slices.Clone(zones), vlans: map[uint16]*tagZones{}, vnis: map[uint32]*tagZones{}}
	members := 0
	names := map[string]bool{}
	for i := range t.zones {
		z := &t.zones[i]
		if err := z.check(); err != nil {
			return nil, err
		}
		if names[z.Name] {
			return nil, fmt.Errorf("zone %s: there are two of this name", z.Name)
		}
		names[z.Name] = true
		members += len(z.Networks) + len(z.Anywhere) + len(z.VLANs) + len(z.VNIs)
		if members > membersMax {
			return nil, fmt.Errorf("zone %s: more than %d networks, VLANs and VNIs together", z.Name, membersMax)
		}
		if err := t.add(z, i+1); err != nil {
			return nil, fmt.Errorf("zone %s: %w", z.Name, err)
		}
	}
	return t, nil
}

func (z *Zone) check() error {
	if CheckName(z.Name) != "" {
		return fmt.Errorf("zone %q: the name %s", z.Name, CheckName(z.Name))
	}
	if z.Kind == None || z.Kind > InterVPC {
		return fmt.Errorf("zone %s: kind is not boundary, management, in-vpc or inter-vpc", z.Name)
	}
	if len(z.Networks)+len(z.Anywhere)+len(z.VLANs)+len(z.VNIs) == 0 {
		return fmt.Errorf("zone %s: it has no networks, no VLANs and no VNIs", z.Name)
	}
	for _, v := range z.VLANs {
		if v == 0 || v > 4094 {
			return fmt.Errorf("zone %s: VLAN %d is outside 1 to 4094", z.Name, v)
		}
	}
	for _, v := range z.VNIs {
		if v == 0 || v > 1<<24-1 {
			return fmt.Errorf("zone %s: VNI %d is outside 1 to 16777215", z.Name, v)
		}
	}
	for _, n := range slices.Concat(z.Networks, z.Anywhere) {
		if !n.IsValid() || n != n.Masked() {
			return fmt.Errorf("zone %s: %s has host bits set", z.Name, n)
		}
	}
	return nil
}

// CheckName validates the name of a zone. It returns "" or a description of the problem.
func CheckName(s string) string {
	if s == "" || len(s) > nameMax || !utf8.ValidString(s) {
		return fmt.Sprintf("is not 1 to %d bytes of text", nameMax)
	}
	for _, r := range s {
		if unicode.IsControl(r) || unicode.IsSpace(r) {
			return "holds a space or a control character"
		}
	}
	return ""
}

var errDuplicateMember = errors.New("already belongs to another zone")

// add indexes z under index, which is its position plus 1. A zone that has tags but no networks becomes the default
// zone of those tags.
func (t *Table) add(z *Zone, index int) error {
	// tagged holds the entries of the zone's tags: first one for each of z.VLANs, then one for each of z.VNIs.
	var tagged []*tagZones
	for _, v := range z.VLANs {
		if t.vlans[v] == nil {
			t.vlans[v] = &tagZones{}
		}
		tagged = append(tagged, t.vlans[v])
	}
	for _, v := range z.VNIs {
		if t.vnis[v] == nil {
			t.vnis[v] = &tagZones{}
		}
		tagged = append(tagged, t.vnis[v])
	}
	if len(z.Networks) == 0 {
		for i, tag := range tagged {
			if tag.defaultZone != 0 && tag.defaultZone != index {
				if i < len(z.VLANs) {
					return fmt.Errorf("VLAN %d %w", z.VLANs[i], errDuplicateMember)
				}
				return fmt.Errorf("VNI %d %w", z.VNIs[i-len(z.VLANs)], errDuplicateMember)
			}
			tag.defaultZone = index
		}
	}
	for _, n := range z.Networks {
		if len(tagged) == 0 && !t.untagged.add(n, index) {
			return fmt.Errorf("%s %w", n, errDuplicateMember)
		}
		for _, tag := range tagged {
			if !tag.nets.add(n, index) {
				return fmt.Errorf("%s %w with the same tag", n, errDuplicateMember)
			}
		}
	}
	// A duplicate in Anywhere is not an error. The earlier zone keeps the network.
	for _, n := range z.Anywhere {
		t.untagged.add(n, index)
	}
	return nil
}

// Find returns the zone of an address in packets with that innermost VLAN and VNI (0: none), or nil when it is outside.
func (t *Table) Find(a netip.Addr, vlan uint16, vni uint32) *Zone {
	t = t.current()
	if t == nil {
		return nil
	}
	// Try the networks of the VNI, those of the VLAN and the untagged ones, and then the default zones of the VNI and
	// the VLAN.
	var byVNI, byVLAN *tagZones
	if vni != 0 {
		byVNI = t.vnis[vni]
	}
	if vlan != 0 {
		byVLAN = t.vlans[vlan]
	}
	// i is the zone's position in t.zones plus 1. It is 0 as long as no zone has been found.
	i := 0
	if byVNI != nil {
		i = byVNI.nets.find(a)
	}
	if i == 0 && byVLAN != nil {
		i = byVLAN.nets.find(a)
	}
	if i == 0 {
		i = t.untagged.find(a)
	}
	if i == 0 && byVNI != nil {
		i = byVNI.defaultZone
	}
	if i == 0 && byVLAN != nil {
		i = byVLAN.defaultZone
	}
	if i == 0 {
		return nil
	}
	return &t.zones[i-1]
}

// Path is where a flow goes. Src and Dst are nil for an end that is outside.
type Path struct {
	Src, Dst *Zone
	Class    Kind
}

// Path classifies a flow by its two addresses and the tags of its packets.
func (t *Table) Path(src, dst netip.Addr, vlan uint16, vni uint32) Path {
	t = t.current() // use one snapshot for both ends
	p := Path{Src: t.Find(src, vlan, vni), Dst: t.Find(dst, vlan, vni)}
	p.Class = classify(p.Src, p.Dst)
	return p
}

// classify returns the class of a flow between the zones a and b. A nil zone is an end outside all zones. The first
// case that applies decides. A flow is InVPC only if both ends are in the same InVPC zone.
func classify(a, b *Zone) Kind {
	eitherIs := func(k Kind) bool { return (a != nil && a.Kind == k) || (b != nil && b.Kind == k) }
	switch {
	case a == nil && b == nil:
		return None
	case eitherIs(Management):
		return Management
	case a == nil || b == nil || eitherIs(Boundary):
		return Boundary
	case eitherIs(InterVPC) || a != b:
		return InterVPC
	}
	return InVPC
}

// NetworkDirection returns ECS's word for the direction as seen from inside: inbound, outbound, internal or external.
func (p Path) NetworkDirection() string {
	switch {
	case p.Src == nil && p.Dst == nil:
		return "external"
	case p.Src == nil:
		return "inbound"
	case p.Dst == nil:
		return "outbound"
	}
	return "internal"
}

// Names returns the names of both ends, "" for one that is outside.
func (p Path) Names() (src, dst string) {
	if p.Src != nil {
		src = p.Src.Name
	}
	if p.Dst != nil {
		dst = p.Dst.Name
	}
	return src, dst
}

// Keys of the alert metadata that describes the path.
const (
	LabelSource      = "source_zone"
	LabelDestination = "destination_zone"
	LabelClass       = "zone_class"
	LabelWay         = "network_direction" // unlike the other keys, never omitted
)

// Label writes the path into an alert's metadata.
func (p Path) Label(metadata map[string][]string) {
	src, dst := p.Names()
	for _, l := range [...][2]string{
		{LabelSource, src},
		{LabelDestination, dst},
		{LabelClass, p.Class.String()},
		{"zone_direction", p.Class.Direction()},
		{LabelWay, p.NetworkDirection()},
	} {
		if l[1] != "" {
			metadata[l[0]] = []string{l[1]}
		}
	}
}
