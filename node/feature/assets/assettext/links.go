package assettext

import (
	"cmp"
	"slices"
	"strings"

	"fengsui/analyze/hostmap"
	"fengsui/node/feature/assets"
	"fengsui/node/module/command"
)

// HostLinks formats a host with its links, which are the evidence for its addresses and names. A link records that a
// source, such as DHCP, saw an IP address together with a name or a MAC address.
func (text Text) HostLinks(explanation assets.HostExplanation) string {
	host := explanation.Host
	var out string
	switch {
	case len(host.Links) > 0:
		out = text.Sprintf("host %s, latest address %s\n", cmp.Or(host.Name, "-"), host.Address)
	case len(explanation.Rivals) == 0:
		out = text.T("No source links it to an address or a name.\n")
	}
	if len(host.FormerNames) > 0 {
		out += text.Sprintf("%s was formerly called %s\n", host.Name, strings.Join(host.FormerNames, ", "))
	}
	if warning := host.Ambiguity.Describe(); text.Env.Lang() == "zh" && warning.ZH != "" {
		out += warning.ZH + "\n"
	} else if warning.EN != "" {
		out += warning.EN + "\n"
	}
	if len(host.Links) > 0 {
		out += text.links(host.Links)
	}
	if len(explanation.Rivals) > 0 {
		out += "\n" + text.T("Other hosts with this name or address:\n") + text.links(explanation.Rivals)
	}
	if len(explanation.Separations) > 0 {
		out += "\n" + text.T("Separated by people:\n") + text.Separations(explanation.Separations)
	}
	return out
}

// links formats a table, which has columns for the VLAN and the user only if some link has one.
func (text Text) links(links []hostmap.HostLink) string {
	header := []string{"ip", "name", "mac", "learned from", "first", "last"}
	hasVLAN := slices.ContainsFunc(links, func(l hostmap.HostLink) bool { return l.VLAN != 0 })
	hasUser := slices.ContainsFunc(links, func(l hostmap.HostLink) bool { return l.User != "" })
	if hasVLAN {
		header = append(header, "vlan")
	}
	if hasUser {
		header = append(header, "vpn user")
	}
	return Table(text, links, header, func(l hostmap.HostLink) []any {
		name := strings.Trim(l.Name+"."+l.Domain, ".")
		row := []any{l.Address, name, l.MAC, command.Word(l.Source), FormatTime(l.First), FormatTime(l.Last)}
		if hasVLAN && l.VLAN != 0 {
			row = append(row, l.VLAN)
		} else if hasVLAN {
			row = append(row, "")
		}
		if hasUser {
			row = append(row, l.User)
		}
		return row
	})
}

// Separations formats a list of separations. A separation is a user's decision that a name or a MAC address does not
// belong to an IP address, which overrides the links between the two.
func (text Text) Separations(list []*assets.Separation) string {
	return Table(text, list, []string{"id", "ip", "name", "mac", "changed"}, func(s *assets.Separation) []any {
		return []any{s.ID, s.Address, s.Name, s.MAC, FormatTime(s.Changed)}
	})
}
