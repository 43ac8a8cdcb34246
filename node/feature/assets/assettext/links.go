package assettext

import (
	"cmp"

	"fengsui/analyze/hostmap"
	"fengsui/node/feature/assets"
	"fengsui/node/module/command"
)

// HostLinks formats a host with its links, which are the evidence for its addresses and names. A link records that a
// source, such as DHCP, saw an IP address together with a name or a MAC address.
func (text Text) HostLinks(explanation assets.HostExplanation) string {
	out := text.T("No source links it to an address or a name.\n")
	if host := explanation.Host; len(host.Links) > 0 {
		out = text.Sprintf("host %s, latest address %s\n", cmp.Or(host.Name, "-"), host.Address)
		out += text.links(host.Links)
	}
	if len(explanation.Rivals) > 0 {
		out += "\n" + text.T("Other hosts with this name:\n") + text.links(explanation.Rivals)
	}
	if len(explanation.Separations) > 0 {
		out += "\n" + text.T("Separated by people:\n") + text.Separations(explanation.Separations)
	}
	return out
}

func (text Text) links(links []hostmap.HostLink) string {
	return Table(text, links, []string{"ip", "name", "mac", "learned from", "first", "last"},
		func(l hostmap.HostLink) []any {
			return []any{l.Address, l.Name, l.MAC, command.Word(l.Source), FormatTime(l.First), FormatTime(l.Last)}
		})
}

// Separations formats a list of separations. A separation is a user's decision that a name or a MAC address does not
// belong to an IP address, which overrides the links between the two.
func (text Text) Separations(list []*assets.Separation) string {
	return Table(text, list, []string{"id", "ip", "name", "mac", "changed"}, func(s *assets.Separation) []any {
		return []any{s.ID, s.Address, s.Name, s.MAC, FormatTime(s.Changed)}
	})
}
