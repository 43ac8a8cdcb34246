package register

import (
	"encoding/hex"
	"fmt"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/topology"
)

// DescribeCommand returns the audit fields for a command: its object, the requested action, and the outcome. value is
// the encoded outcome that the table returned when it applied the command; it is empty if the command was rejected as
// malformed. Every replica stores the returned text, so that text must never change.
func DescribeCommand(kind uint16, body, value []byte) (object, action string, outcome *wire.Outcome) {
	outcome = &wire.Outcome{Code: wire.CodeOK}
	if proto.Unmarshal(value, outcome) != nil {
		outcome = &wire.Outcome{Code: wire.CodeInternal}
	}
	read := func(m proto.Message) bool { return proto.Unmarshal(body, m) == nil }
	var (
		invite   wire.Invite
		claim    wire.CommandClaim
		decide   wire.CommandDecide
		renew    wire.CommandRenew
		withdraw wire.CommandWithdraw
		keys     wire.SiteKeys
		parent   wire.Parent
		topo     wire.CommandChart
	)
	switch {
	case kind == KindInvite && read(&invite):
		return memberName(invite.GetSite(), invite.GetNode()), "invited", outcome
	case kind == KindClaim && read(&claim):
		return memberName(claim.GetSite(), claim.GetNode()), "asked to enrol", outcome
	case kind == KindDecide && read(&decide):
		action = stateName(decide.GetState())
		if decide.GetReason() != "" {
			action += ": " + wire.Clip(decide.GetReason())
		}
		return memberName(decide.GetSite(), decide.GetNode()), action, outcome
	case kind == KindRenew && read(&renew):
		return renew.GetSite(), "key certified anew", outcome
	case kind == KindWithdraw && read(&withdraw):
		return "invite " + hex.EncodeToString(withdraw.GetId()), "withdrawn", outcome
	case kind == KindKeys && read(&keys):
		return "keys of this site", fmt.Sprintf("number %d", keys.GetNumber()), outcome
	case kind == KindParent && read(&parent):
		return parent.GetSite(), "is the parent", outcome
	// "Chart" is the name of the topology document on the wire and in the audit text.
	case kind == KindTopology && read(&topo):
		if c, err := topology.Parse(topo.GetChart().GetBody()); err == nil {
			return fmt.Sprintf("chart %d of %s", c.Version, c.Top), wire.Clip(c.Note), outcome
		}
	}
	return "", "", outcome
}
