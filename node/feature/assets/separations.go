package assets

import (
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"

	"fengsui/analyze/hostmap"
	"fengsui/node/storage/docstore"
)

const maxSeparations = 10_000

// Separation is a user's decision that a host name or a hardware address does not belong to an IP address. Until it is
// removed, it overrides every link between the two. A link records that a source, such as DHCP, saw them together.
type Separation struct {
	docstore.Head
	Address netip.Addr `json:"address"`
	Name    string     `json:"name,omitempty" maxLength:"256" doc:"a host's name; give either this or mac"`
	MAC     string     `json:"mac,omitempty" maxLength:"64" doc:"a hardware address"`
}

// target returns the name or the hardware address.
func (s *Separation) target() string { return cmp.Or(s.Name, s.MAC) }

// normalize validates a separation, and converts its values to the canonical form that links use.
func (s *Separation) normalize() error {
	name := hostmap.HostName(s.Name)
	mac := hostmap.HardwareAddress(s.MAC)
	switch {
	case !s.Address.IsValid() || (s.Name == "") == (s.MAC == ""):
		return docstore.Invalidf("a separation needs an address, and either a name or a hardware address")
	case s.Name != "" && name == "":
		return docstore.Invalidf("%.64q is not the name of a host", s.Name)
	case s.MAC != "" && mac == "":
		return docstore.Invalidf("%.64q is not a hardware address", s.MAC)
	}
	s.Address = s.Address.Unmap().WithZone("")
	s.Name = name
	s.MAC = mac
	return nil
}

// Separations lists the separations by address.
func (h *Hosts) Separations() ([]*Separation, error) {
	all, err := h.separations.All()
	if err != nil {
		return nil, err
	}
	list := slices.AppendSeq(make([]*Separation, 0, len(all)), maps.Values(all))
	slices.SortFunc(list, func(a, b *Separation) int {
		return cmp.Or(a.Address.Compare(b.Address), cmp.Compare(a.target(), b.target()))
	})
	return list, nil
}

// Separate stores a separation. If an equal one exists, it returns that.
func (h *Hosts) Separate(ctx context.Context, separation Separation) (*Separation, error) {
	if err := separation.normalize(); err != nil {
		return nil, err
	}
	existing, err := h.Separations()
	if err != nil {
		return nil, err
	}
	for _, s := range existing {
		if s.Address == separation.Address && s.target() == separation.target() {
			return s, nil
		}
	}
	separation.Head = docstore.Head{ID: docstore.NewID()}
	// The audit trail goes to the sites above, so it names the address but not the host, which may be named after its
	// user.
	action := "separated from a name or hardware address: " + separation.Address.String()
	err = h.service.cfg.Docs.Commit(ctx, "separation "+separation.ID, action, h.separations.Put(&separation))
	if err != nil {
		return nil, err
	}
	_ = h.applyDecisions() // applies it to the host table at once; followDecisions retries after a failure
	return h.separations.Get(separation.ID)
}

// RemoveSeparation deletes a separation. The links that it overrode apply again.
func (h *Hosts) RemoveSeparation(ctx context.Context, id string) error {
	separation, err := h.separations.Get(id)
	if err != nil {
		return err
	}
	action := "separation taken back: " + separation.Address.String()
	if err := h.service.cfg.Docs.Commit(ctx, "separation "+id, action, h.separations.Remove(separation)); err != nil {
		return err
	}
	_ = h.applyDecisions() // as in Separate
	return nil
}

// HostExplanation shows why a set of addresses and names is considered to be one host.
type HostExplanation struct {
	Host        hostmap.Host       `json:"host"`
	Rivals      []hostmap.HostLink `json:"rivals,omitempty" doc:"links by which other hosts have the same name or address"`
	Separations []*Separation      `json:"separations,omitempty" doc:"those that concern its addresses or its name"`
}

// Explain identifies the host behind subject, which gives an address or a name. It returns the host with its links, the
// links of other hosts with the same name, and the separations that concern the host.
func (h *Hosts) Explain(subject hostmap.Subject) (HostExplanation, error) {
	if err := h.load(); err != nil {
		return HostExplanation{}, err
	}
	separations, err := h.Separations()
	if err != nil {
		return HostExplanation{}, err
	}
	host := h.Identify(subject)
	addresses := map[netip.Addr]bool{host.Address: true}
	for _, link := range host.Links {
		addresses[link.Address] = true
	}
	separations = slices.DeleteFunc(separations, func(s *Separation) bool {
		return !addresses[s.Address] && s.target() != hostmap.HostName(cmp.Or(subject.Name, host.Name))
	})
	return HostExplanation{Host: host, Rivals: h.table.Rivals(subject), Separations: separations}, nil
}
