package user

import (
	"context"
	"net/netip"
	"slices"
)

// Group gives its members roles. The three offices are not among them: those are held in person.
type Group struct {
	Name     string   `json:"name"`
	Roles    []Role   `json:"roles"`
	External string   `json:"external,omitempty"` // whoever a directory puts into this group of its own is a member
	Networks []string `json:"networks,omitempty"` // whose alerts are the members' own: see RightOwn
}

const (
	networksMax      = 32
	externalBytesMax = 512
)

// SetGroup makes a group or replaces it. Members whose roles change by that are logged out.
func (svc *Service) SetGroup(ctx context.Context, g Group) error {
	if err := checkName(g.Name); err != nil {
		return err
	}
	rules, err := svc.withSiteRoles(soleOfficerConstraints(), g.Roles) // a group gives no office
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(g.Roles, Role.IsAdministrative); i >= 0 {
		return invalidf("the role %s is held in person, not by a group", g.Roles[i])
	}
	if len(g.Networks) > networksMax || len(g.External) > externalBytesMax {
		return invalidf("a group has at most %d networks, and a name of %d bytes in the directory", networksMax, externalBytesMax)
	}
	for _, text := range g.Networks {
		if _, err := netip.ParsePrefix(text); err != nil {
			return invalidf("%q is no network like 10.101.3.0/24", text)
		}
	}
	g.Roles = append([]Role{}, union(g.Roles)...)
	_, err = svc.propose(ctx, KindGroup, groupCommand{Group: g, Charter: rules})
	return err
}

// RemoveGroup removes a group; its members keep their accounts and their other roles.
func (svc *Service) RemoveGroup(ctx context.Context, name string) error {
	if err := checkName(name); err != nil {
		return err
	}
	_, err := svc.propose(ctx, KindGroup, groupCommand{Group: Group{Name: name}, Remove: true, Charter: soleOfficerConstraints()}) // a group gives no office
	return err
}

// Groups lists them by name.
func (svc *Service) Groups() ([]Group, error) { return listRecords[Group](svc, prefixGroup) }

// GroupNetworks returns the networks of each group that has some, by its name.
func (svc *Service) GroupNetworks() (map[string][]netip.Prefix, error) {
	groups, err := svc.Groups()
	if err != nil {
		return nil, err
	}
	networks := map[string][]netip.Prefix{}
	for _, g := range groups {
		for _, text := range g.Networks {
			if p, err := netip.ParsePrefix(text); err == nil {
				networks[g.Name] = append(networks[g.Name], p.Masked())
			}
		}
	}
	return networks, nil
}
