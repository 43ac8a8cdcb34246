package risk

import (
	"net/netip"
	"slices"
)

// Machine is an asset from an attacker's point of view. Marks holds its properties, such as Important and Compromised.
// Openings lists its vulnerabilities that can be exploited over the network.
type Machine struct {
	Address  netip.Addr // zero for an asset known only by name
	Marks    Marks
	Openings []Opening // the most urgent first
	Services []Service
}

// Opening is a vulnerability through which a machine can be compromised over the network. Exposed means that it can be
// reached from outside the site.
type Opening struct {
	ID      string
	Port    uint16 // 0 means any open port
	Exposed bool
}

// Service is a port with the clients that have been seen to use it.
type Service struct {
	Port    uint16
	Clients []netip.Addr
}

// These are the ways in which an attacker reaches a machine, and the values of Step.How.
const (
	FromOutside = "outside"
	// IsThere means that the machine is already compromised, so a path can start at it.
	IsThere     = "fallen"
	AsClient    = "client"    // the previous machine has been seen to use the vulnerable service
	AsNeighbour = "neighbour" // both are in one /24 or /64, where traffic is seldom filtered
	// WithAccess needs no vulnerability: the previous machine uses this one's database or administers it, and so has
	// credentials.
	WithAccess = "access"
)

// Step is one machine on a path. Opening is the ID of the vulnerability that is exploited, if any.
type Step struct {
	Machine int // index into the list of machines
	How     string
	Port    uint16
	Opening string
}

// adminPorts are the ports of databases and of remote administration.
var adminPorts = []uint16{22, 23, 1433, 1521, 3306, 3389, 5236, 5432, 5900, 5985, 5986, 6379, 9200, 27017, 54321}

// stepsMax is the length beyond which a path is no longer credible.
const stepsMax = 8

// Paths returns a shortest path to each reachable important machine, from outside or from a compromised machine,
// shortest first. It runs in time linear in machines and clients.
func Paths(machines []Machine) (paths [][]Step) {
	g := newGraph(machines)
	var queue [][]Step
	reached := make([]bool, len(machines))
	extend := func(path, steps []Step) {
		for _, s := range steps {
			if !reached[s.Machine] {
				reached[s.Machine] = true
				longer := append(slices.Clip(path), s) // Clip makes append copy the path
				queue = append(queue, longer)
			}
		}
	}
	// Search breadth first, starting with the machines at which an attacker can enter.
	extend(nil, g.entrySteps)
	for len(queue) > 0 {
		path := queue[0]
		queue = queue[1:]
		m := &machines[path[len(path)-1].Machine]
		if m.Marks.Has(Important) {
			paths = append(paths, path)
		}
		if len(path) < stepsMax && m.Address.IsValid() {
			extend(path, g.byClient[m.Address])
			extend(path, g.bySubnet[subnetOf(m.Address)])
			// Each subnet is expanded only once, which keeps the search linear.
			delete(g.bySubnet, subnetOf(m.Address))
		}
	}
	return paths
}

// graph holds the possible steps, indexed by their starting point. entrySteps start a path. byClient holds the steps
// from a client's address to the machines that it uses. bySubnet holds the steps to the vulnerable machines of a
// subnet.
type graph struct {
	entrySteps []Step
	byClient   map[netip.Addr][]Step
	bySubnet   map[netip.Prefix][]Step
}

func newGraph(machines []Machine) graph {
	g := graph{byClient: map[netip.Addr][]Step{}, bySubnet: map[netip.Prefix][]Step{}}
	for i, m := range machines {
		if at := slices.IndexFunc(m.Openings, func(o Opening) bool { return o.Exposed }); at >= 0 {
			exposed := m.Openings[at]
			g.entrySteps = append(g.entrySteps, Step{
				Machine: i,
				How:     FromOutside,
				Port:    exposed.Port,
				Opening: exposed.ID,
			})
		} else if m.Marks.Has(Compromised) {
			g.entrySteps = append(g.entrySteps, Step{Machine: i, How: IsThere})
		}
		if len(m.Openings) > 0 {
			subnet := subnetOf(m.Address)
			g.bySubnet[subnet] = append(g.bySubnet[subnet], Step{
				Machine: i, How: AsNeighbour, Port: m.Openings[0].Port, Opening: m.Openings[0].ID,
			})
		}
		// A client can take over the machine through a service that is vulnerable, or that is on one of the adminPorts.
		// Other services give no step.
		for _, s := range m.Services {
			step := Step{Machine: i, How: WithAccess, Port: s.Port}
			affectsService := func(o Opening) bool { return o.Port == 0 || o.Port == s.Port }
			if at := slices.IndexFunc(m.Openings, affectsService); at >= 0 {
				step.How = AsClient
				step.Opening = m.Openings[at].ID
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

func subnetOf(a netip.Addr) netip.Prefix {
	if a.Is4() {
		return netip.PrefixFrom(a, 24).Masked()
	}
	return netip.PrefixFrom(a, 64).Masked()
}
