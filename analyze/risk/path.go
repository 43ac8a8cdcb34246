package risk

import (
	"net/netip"
	"slices"
)

// Machine is an asset as an attacker meets it.
type Machine struct {
	Address  netip.Addr // none for what is known by name alone
	Marks    Marks
	Openings []Opening // the most urgent first
	Services []Service
}

// Opening is a weakness by which a machine can be taken over the network.
type Opening struct {
	ID      string
	Port    uint16 // 0: whichever is open
	Exposed bool
}

// Service is a port and who has been seen to use it.
type Service struct {
	Port    uint16
	Clients []netip.Addr
}

// How an attacker gets to a machine.
const (
	FromOutside = "outside"
	IsThere     = "fallen"
	AsClient    = "client"    // the machine before has been seen to use the weak service
	AsNeighbour = "neighbour" // both lie in one /24 or /64, where seldom anything filters
	WithAccess  = "access"    // no weakness: the machine before uses its database or administers it, and so holds the keys
)

// Step is one machine on a path.
type Step struct {
	Machine int // its place in the list
	How     string
	Port    uint16
	Opening string
}

// adminPorts are the ports of databases and of remote administration.
var adminPorts = []uint16{22, 23, 1433, 1521, 3306, 3389, 5236, 5432, 5900, 5985, 5986, 6379, 9200, 27017, 54321}

// stepsMax is where a path stops being credible.
const stepsMax = 8

// Paths returns a shortest path to each important machine that has one, from outside or from a machine that has fallen, the shortest first.
// It takes time in proportion to machines and clients.
func Paths(machines []Machine) (paths [][]Step) {
	g := newGraph(machines)
	var queue [][]Step
	reached := make([]bool, len(machines))
	extend := func(path, steps []Step) {
		for _, s := range steps {
			if !reached[s.Machine] {
				reached[s.Machine], queue = true, append(queue, append(slices.Clip(path), s))
			}
		}
	}
	for extend(nil, g.entries); len(queue) > 0; queue = queue[1:] {
		path := queue[0]
		m := &machines[path[len(path)-1].Machine]
		if m.Marks.Has(Important) {
			paths = append(paths, path)
		}
		if len(path) < stepsMax && m.Address.IsValid() {
			extend(path, g.byClient[m.Address])
			extend(path, g.bySegment[segment(m.Address)])
			delete(g.bySegment, segment(m.Address))
		}
	}
	return paths
}

// graph holds the steps that can be taken, by where from.
type graph struct {
	entries   []Step
	byClient  map[netip.Addr][]Step
	bySegment map[netip.Prefix][]Step
}

func newGraph(machines []Machine) graph {
	g := graph{byClient: map[netip.Addr][]Step{}, bySegment: map[netip.Prefix][]Step{}}
	for i, m := range machines {
		if at := slices.IndexFunc(m.Openings, func(o Opening) bool { return o.Exposed }); at >= 0 {
			g.entries = append(g.entries, Step{i, FromOutside, m.Openings[at].Port, m.Openings[at].ID})
		} else if m.Marks.Has(Fallen) {
			g.entries = append(g.entries, Step{Machine: i, How: IsThere})
		}
		if len(m.Openings) > 0 {
			around := segment(m.Address)
			g.bySegment[around] = append(g.bySegment[around], Step{i, AsNeighbour, m.Openings[0].Port, m.Openings[0].ID})
		}
		for _, s := range m.Services {
			step := Step{Machine: i, How: WithAccess, Port: s.Port}
			if at := slices.IndexFunc(m.Openings, func(o Opening) bool { return o.Port == 0 || o.Port == s.Port }); at >= 0 {
				step.How, step.Opening = AsClient, m.Openings[at].ID
			} else if !slices.Contains(adminPorts, s.Port) {
				continue
			}
			for _, client := range s.Clients {
				g.byClient[client] = append(g.byClient[client], step)
			}
		}
	}
	return g
}

func segment(a netip.Addr) netip.Prefix {
	if a.Is4() {
		return netip.PrefixFrom(a, 24).Masked()
	}
	return netip.PrefixFrom(a, 64).Masked()
}
