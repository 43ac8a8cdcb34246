package asset

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Limits for one machine.
const (
	listMax     = 16 // entries in each list: addresses, unique identifiers, names, fingerprints, clients of a service
	ServicesMax = 256
	historyMax  = 50
	textMax     = 128
)

const (
	// Learning is how long traffic takes to reveal a machine's usual services. It counts from the machine's first
	// sighting. A port first seen within that time is not reported as newly opened.
	Learning = 7 * 24 * time.Hour
	// lastSeenPrecision is the resolution of "last seen" times. A smaller advance does not count as a change, because
	// each change causes a write that is replicated up to the top (province) site.
	lastSeenPrecision = time.Hour
	// staleAfter is how long after its last sighting a service, or its exposure, expires.
	staleAfter = 45 * 24 * time.Hour
)

// update makes the next version of a machine from a sighting, which is one source's observation of that machine. The
// sources are traffic, scans, cloud platforms and agents. Each notable change is recorded as a Change, which is an
// entry in the machine's history.
type update struct {
	*Machine
	sighting *Sighting
	changes  []Change
	changed  bool
}

func newUpdate(before *Machine, s *Sighting) *update {
	if before == nil {
		u := &update{
			Machine:  &Machine{Addresses: []netip.Addr{s.Addr}, First: s.At, Last: s.At, UDPOnly: s.UDPOnly},
			sighting: s,
		}
		u.recordChange(Change{What: Found, To: s.Source})
		return u
	}
	u := &update{Machine: new(*before), sighting: s}
	u.Services = slices.Clone(before.Services)
	return u
}

func (u *update) recordChange(change Change) {
	change.At = u.sighting.At
	u.changes = append(u.changes, change)
	u.changed = true
	// Drop the oldest entries. Clip makes append copy the history, which older versions may share.
	excess := max(len(u.History)+1-historyMax, 0)
	u.History = append(slices.Clip(u.History[excess:]), change)
}

// addUnique appends new values to a list, up to listMax, and reports whether it added any. It copies the list first,
// because older versions may share it.
func addUnique[T comparable](list *[]T, values ...T) (grown bool) {
	var none T
	for _, v := range values {
		if v != none && len(*list) < listMax && !slices.Contains(*list, v) {
			*list = append(slices.Clip(*list), v)
			grown = true
		}
	}
	return grown
}

// sanitize truncates text from a machine and removes unprintable characters, so that it is safe to display.
func sanitize(text string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		if r == unicode.ReplacementChar || !unicode.IsPrint(r) {
			return -1
		}
		return r
	}, strings.Clone(text[:min(len(text), textMax)])))
}

func (u *update) addTexts(list *[]string, texts ...string) {
	for _, text := range texts {
		u.changed = addUnique(list, sanitize(text)) || u.changed
	}
}

func (u *update) setText(field *string, text string) {
	text = sanitize(text)
	if text != "" && text != *field {
		*field = text
		u.changed = true
	}
}

// updateLastSeen advances *last to the time of the sighting. Only an advance of at least lastSeenPrecision counts as a
// change.
func (u *update) updateLastSeen(last *time.Time) {
	if since := u.sighting.At.Sub(*last); since > 0 {
		*last = u.sighting.At
		if since >= lastSeenPrecision {
			u.changed = true
		}
	}
}

// mergeFrom merges in the record of another machine that has turned out to be the same one.
func (u *update) mergeFrom(other *Machine) {
	u.changed = true
	u.UDPOnly = u.UDPOnly && other.UDPOnly
	addUnique(&u.Addresses, other.Addresses...)
	// Marks are unique identifiers, such as MAC addresses, and Prints are client fingerprints.
	addUnique(&u.Marks, other.Marks...)
	addUnique(&u.Names, other.Names...)
	addUnique(&u.Prints, other.Prints...)
	addUnique(&u.Sources, other.Sources...)
	u.OS = cmp.Or(u.OS, other.OS)
	if other.First.Before(u.First) {
		u.First = other.First
	}
	for _, s := range other.Services {
		if i, has := slices.BinarySearchFunc(u.Services, s, byPort); !has && len(u.Services) < ServicesMax {
			u.Services = slices.Insert(u.Services, i, s)
		}
	}
}

func byPort(a, b OpenPort) int {
	return cmp.Or(cmp.Compare(a.Port, b.Port), cmp.Compare(a.Transport, b.Transport))
}

// apply merges the sighting into the machine.
func (u *update) apply() {
	s := u.sighting
	// Silent means that the address was probed and nothing answered.
	if s.Silent {
		// A machine that was seen in traffic recently, and after its last scan, is not offline but only unreachable for
		// the scanner. A machine can have several addresses, and only silence at the first one, u.Addr(), marks it
		// offline.
		seenInTraffic := u.Last.After(u.Scanned) && s.At.Sub(u.Last) < 2*lastSeenPrecision
		if !u.Offline && !seenInTraffic && s.Addr == u.Addr() {
			u.Offline = true
			u.recordChange(Change{What: WentOffline})
		}
		return
	}
	if u.Offline && s.At.After(u.Last) {
		u.Offline = false
		u.recordChange(Change{What: CameOnline})
	}
	// UDPOnly marks a machine that is known only from UDP, whose senders can be forged. Any other sighting confirms it.
	if u.UDPOnly && !s.UDPOnly {
		u.UDPOnly = false
		u.changed = true
	}
	u.applyAddress()
	u.addTexts(&u.Marks, s.Mark)
	u.addTexts(&u.Names, s.Names...)
	u.addTexts(&u.Prints, s.Prints...)
	u.addTexts(&u.Sources, s.Source)
	u.setText(&u.Zone, s.Zone)
	// An agent or a cloud platform knows the operating system. Any other source only guesses, and may only refine the
	// current value, for example from "Linux" to "Linux, Ubuntu".
	authoritative := s.Source == Agent || s.Source == Cloud
	if authoritative || strings.HasPrefix(s.OS, u.OS) {
		u.setText(&u.OS, s.OS)
	}
	for _, service := range s.Services {
		u.applyService(service)
	}
	u.prune()
	u.updateLastSeen(&u.Last)
	if s.Probed != "" && s.Source == Scan {
		// Sighting.Probed is the set of TCP ports that this scan tried, encoded as a string. Machine.Probed accumulates
		// the sets of all scans.
		u.Probed = u.Probed.with(s.Probed)
		u.Scanned = s.At
		u.changed = true
	}
}

// applyAddress gives the machine the address of the sighting.
func (u *update) applyAddress() {
	addr := u.sighting.Addr
	// Machine.Leased is the address that the machine has from DHCP. Sighting.Leased reports whether the sighted address
	// is such a lease.
	former := u.Leased
	if u.sighting.Leased && former != addr {
		u.Leased = addr
		u.changed = true
		if former.IsValid() {
			// The new lease replaces the former one, and becomes the machine's first address.
			rest := without(without(u.Addresses, former), addr)
			u.Addresses = []netip.Addr{addr}
			addUnique(&u.Addresses, rest...)
			u.recordChange(Change{What: Moved, From: former.String(), To: addr.String()})
		}
	}
	u.changed = addUnique(&u.Addresses, addr) || u.changed
}

// applyService adds an observed port to the machine's services, or updates the port if it is already known.
func (u *update) applyService(observed OpenPort) {
	pastLearning := u.sighting.At.Sub(u.First) > Learning && u.sighting.Source == Traffic
	i, known := slices.BinarySearchFunc(u.Services, observed, byPort)
	if !known {
		if !u.canAddService(observed) {
			return
		}
		u.Services = slices.Insert(u.Services, i, OpenPort{
			Port:      observed.Port,
			Transport: observed.Transport,
			First:     u.sighting.At,
		})
	}
	port := &u.Services[i]
	// A sighting that is older than the port's last one may supply a missing product, but must not overwrite a known
	// one.
	if port.Product == "" || !u.sighting.At.Before(port.Last) {
		u.identify(port, observed)
	}
	// A new port is reported as opened in two cases. The first is that it appears in traffic after the learning period.
	// The second is that an earlier scan tried it and found it closed, which requires a sighting at the machine's first
	// address that is not older than that scan.
	wasProbed := port.Transport == "tcp" && u.Probed.Has(port.Port)
	wasClosed := wasProbed && !u.sighting.At.Before(u.Scanned) && u.sighting.Addr == u.Addr()
	if !known && (pastLearning || wasClosed) {
		u.recordChange(Change{What: PortOpened, Port: port.Name(), To: port.Software()})
	}
	// Exposed is the time at which the port last served a client on the Internet.
	if !observed.Exposed.IsZero() {
		if port.Exposed.IsZero() && pastLearning {
			u.recordChange(Change{What: BecameExposed, Port: port.Name(), To: port.Software()})
		}
		u.updateLastSeen(&port.Exposed)
	}
	if u.sighting.Source == Scan && u.sighting.Addr == u.Addr() {
		// Remember that a scan can reach the port, so that prune may close it when a later scan does not.
		port.Reached = true
	}
	u.changed = addUnique(&port.Clients, observed.Clients...) || u.changed
	u.updateLastSeen(&port.Last)
}

// identify records the software at a port. The history gets an entry only if the software has really changed. That is
// the case if the same source reports another product, if the same source (other than traffic) reports another
// protocol, or if any source reports another version of the same product. More detail about the same software is not
// such a change, and neither is a different product name from another source.
func (u *update) identify(port *OpenPort, observed OpenPort) {
	observed.Product = sanitize(observed.Product)
	observed.Version = sanitize(observed.Version)
	observed.Source = cmp.Or(observed.Source, u.sighting.Source)
	fromTraffic := observed.Source == Traffic
	protocolChanged := bothSetAndDifferent(port.Protocol, observed.Protocol) && !fromTraffic &&
		port.Source == observed.Source
	productChanged := bothSetAndDifferent(port.Product, observed.Product) && port.Source == observed.Source
	versionChanged := port.Product == observed.Product && bothSetAndDifferent(port.Version, observed.Version)
	// Traffic may only fill in a missing product or version. Other sources may also overwrite them.
	fillsProduct := port.Product == "" && (observed.Product != "" || !fromTraffic)
	setsVersion := port.Product == observed.Product && observed.Version != "" && (port.Version == "" || !fromTraffic)
	replacesProduct := !fromTraffic && bothSetAndDifferent(port.Product, observed.Product)
	accept := fillsProduct || setsVersion || replacesProduct
	// If the software has really changed, recordUnlessRepeat decides instead of the rules above. The new values are
	// then accepted from any source, unless the change is skipped as a repeat.
	if protocolChanged || productChanged || versionChanged {
		accept = u.recordUnlessRepeat(Change{
			What: ServiceChanged,
			Port: port.Name(),
			From: port.Software(),
			To:   observed.Software(),
		})
	}
	if accept {
		u.changed = u.changed || port.Product != observed.Product || port.Version != observed.Version
		port.Product = observed.Product
		port.Version = observed.Version
		port.CPE = sanitize(observed.CPE)
		port.Source = observed.Source
	}
	if port.Protocol == "" || accept {
		u.setText(&port.Protocol, observed.Protocol)
	}
	// Print is the service's fingerprint, such as that of its certificate. Store it, unless it is a change that was
	// skipped as a repeat.
	if bothSetAndDifferent(port.Print, observed.Print) {
		change := Change{What: FingerprintChanged, Port: port.Name(), From: port.Print, To: sanitize(observed.Print)}
		if recorded := u.recordUnlessRepeat(change); !recorded {
			return
		}
	}
	u.setText(&port.Print, observed.Print)
}

func bothSetAndDifferent(a, b string) bool { return a != "" && b != "" && a != b }

// recordUnlessRepeat records a change, and reports whether it did. For a sighting in traffic, it skips a change back to
// a value that the history shows the port had before. Servers behind a load balancer would otherwise cause such changes
// all day.
func (u *update) recordUnlessRepeat(change Change) bool {
	if u.sighting.Source == Traffic &&
		slices.ContainsFunc(u.History, func(earlier Change) bool {
			return earlier.What == change.What && earlier.Port == change.Port && earlier.From == change.To
		}) {
		return false
	}
	u.recordChange(change)
	return true
}

// prune drops services that have ended, and clears exposure times that have expired.
//
// A port that a scan fails to find may only be blocked by a firewall. Such a port is therefore closed only if an
// earlier scan has reached it, or if it has been unused for a day. A port that no scan has reached also ends when it
// has been unused for staleAfter.
func (u *update) prune() {
	sighting := u.sighting
	u.Services = slices.DeleteFunc(u.Services, func(port OpenPort) bool {
		idle := sighting.At.Sub(port.Last)
		probed := port.Transport == "tcp" && sighting.Addr == u.Addr() && sighting.Probed.Has(port.Port)
		isThisPort := func(open OpenPort) bool { return byPort(open, port) == 0 }
		missed := probed && !slices.ContainsFunc(sighting.Services, isThisPort)
		closedByScan := missed && (port.Reached || idle > 24*time.Hour)
		expired := !port.Reached && idle > staleAfter
		if closedByScan || expired {
			u.recordChange(Change{What: PortClosed, Port: port.Name(), From: port.Software()})
			return true
		}
		return false
	})
	for i := range u.Services {
		if s := &u.Services[i]; sighting.At.Sub(s.Exposed) > staleAfter {
			s.Exposed = time.Time{}
		}
	}
}
