package user

import (
	"context"
	"net/netip"
	"slices"

	"fengsui/internal/netrange"
)

// Group gives its members roles. A group cannot have the three administrative roles (system administrator, security
// administrator and auditor), because those must be assigned to individuals.
type Group struct {
	Name     string `json:"name"`
	Roles    []Role `json:"roles"`
	External string `json:"external,omitempty"` // directory group whose members are members of this group
	// alerts about these networks count as the members' own; see RightOwnAlerts
	Networks []string `json:"networks,omitempty" format:"networks"`
}

const (
	networksMax      = 32
	externalBytesMax = 512
)

// SetGroup creates or replaces a group. Members whose roles change as a result are logged out.
func (svc *Service) SetGroup(ctx context.Context, g Group) error {
	if err := checkName(g.Name); err != nil {
		return err
	}
	// Constraints say which roles one account must not combine. The sole-officer constraints are the laxer set: they
	// let one person be both system and security administrator. That is safe here, because a group grants no
	// administrative role. withSiteRoles checks that the roles exist, and extends the constraints to the roles that the
	// site has defined.
	rules, err := svc.withSiteRoles(soleOfficerConstraints(), g.Roles)
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(g.Roles, Role.IsAdministrative); i >= 0 {
		return invalidf("the role %s is held in person, not by a group", g.Roles[i])
	}
	if len(g.Networks) > networksMax || len(g.External) > externalBytesMax {
		return invalidf("a group has at most %d networks, and a name of %d bytes in the directory", networksMax,
			externalBytesMax)
	}
	g.Networks = slices.Clone(g.Networks)
	for i, text := range g.Networks {
		network := netrange.Parse(text)
		if !network.IsValid() {
			return invalidf("%q is no network like 10.101.3.0/24", text)
		}
		g.Networks[i] = network.String() // earlier releases read no address without a prefix length
	}
	// Sort and deduplicate the roles. The result is never nil.
	g.Roles = append([]Role{}, union(g.Roles)...)
	_, err = svc.propose(ctx, KindGroup, groupCommand{Group: g, Constraints: rules})
	return err
}

// RemoveGroup removes a group; its members keep their accounts and their other roles.
func (svc *Service) RemoveGroup(ctx context.Context, name string) error {
	if err := checkName(name); err != nil {
		return err
	}
	// Use the laxer constraints, which accept a member who holds both administrator roles. That is safe, because a
	// group grants no administrative role.
	_, err := svc.propose(ctx, KindGroup, groupCommand{
		Group:       Group{Name: name},
		Remove:      true,
		Constraints: soleOfficerConstraints(),
	})
	return err
}

// Groups lists all groups, sorted by name.
func (svc *Service) Groups() ([]Group, error) { return listRecords[Group](svc, prefixGroup) }

// GroupNetworks returns the networks of each group that has any, by group name.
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
