package driver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

var errNoRules = errors.New("the answer has no list of rules")

// alibabaGroup reads the quarantine group, the security group into which isolated machines are moved. That takes two
// API calls: one lists the group with its type, and the other returns its rules. values holds the variables for the
// ${name} placeholders in the requests. ${name|query} escapes the value for a URL, and ${name|json} quotes it as JSON.
func (s *Session) alibabaGroup(ctx context.Context, values Values) (g securityGroup, err error) {
	var list struct {
		SecurityGroups *struct {
			SecurityGroup []struct {
				Type string `json:"SecurityGroupType"`
				VPC  string `json:"VpcId"`
			}
		}
	}
	step := Step{
		Send:    "POST /?RegionId=${region}&SecurityGroupIds=%5B%22${quarantine}%22%5D",
		Headers: map[string]string{"x-acs-action": "DescribeSecurityGroups"},
	}
	if err := s.queryJSON(ctx, step, values, &list); err != nil || list.SecurityGroups == nil {
		return g, cmp.Or(err, errNoRules)
	}
	found := list.SecurityGroups.SecurityGroup
	// The group must exist and, if the machine's VPC is known, belong to that VPC.
	machineVPC := values.scalar("vpc")
	if len(found) != 1 || (machineVPC != "" && found[0].VPC != machineVPC) {
		return g, fmt.Errorf("%w: there is no group %s in %s", ErrNotIsolating, values.scalar("quarantine"),
			values.scalar("vpc"))
	}
	// Alibaba has two types of group; the basic type allows outbound traffic by default
	g.openOutbound = found[0].Type != "enterprise"

	step = Step{
		Send:    "POST /?RegionId=${region}&SecurityGroupId=${quarantine}&MaxResults=500",
		Headers: map[string]string{"x-acs-action": "DescribeSecurityGroupAttribute"},
	}
	firstPageRequest := step.Send
	for range pagesMax {
		var page struct {
			InnerAccessPolicy, NextToken string
			Permissions                  *struct{ Permission []alibabaRule }
		}
		if err := s.queryJSON(ctx, step, values, &page); err != nil || page.Permissions == nil {
			return g, cmp.Or(err, errNoRules)
		}
		// In a basic group, the policy for traffic between members takes precedence over all rules, so it must be
		// "drop".
		if g.openOutbound && !strings.EqualFold(page.InnerAccessPolicy, "drop") {
			return g, fmt.Errorf("%w: %s is a basic group whose members reach each other: use an enterprise group, or set its inner access policy to Drop "+
				"and drop all outbound traffic", ErrNotIsolating, values.scalar("quarantine"))
		}
		for _, r := range page.Permissions.Permission {
			g.rules = append(g.rules, r.rule())
		}
		if page.NextToken == "" {
			return g, nil
		}
		step.Send = firstPageRequest + "&NextToken=${next|query}"
		values["next"] = []string{page.NextToken}
	}
	return g, errors.New("the list of rules has too many pages")
}

type alibabaRule struct {
	Direction, Policy, PortRange, SourcePortRange string
	Priority                                      json.Number
	Protocol                                      string `json:"IpProtocol"`
	PortList                                      string `json:"PortRangeListId"`
	Source                                        string `json:"SourceCidrIp"`
	Source6                                       string `json:"Ipv6SourceCidrIp"`
	SourceGroup                                   string `json:"SourceGroupId"`
	SourceList                                    string `json:"SourcePrefixListId"`
	Dest                                          string `json:"DestCidrIp"`
	Dest6                                         string `json:"Ipv6DestCidrIp"`
	DestGroup                                     string `json:"DestGroupId"`
	DestList                                      string `json:"DestPrefixListId"`
}

// rule converts the rule to the form that is common to all clouds, in which an empty protocol or port list means "any".
// emptyIfAny converts the cloud's own spellings of "any" to the empty string.
func (a alibabaRule) rule() rule {
	r := rule{
		outbound: a.Direction == "egress",
		allow:    !strings.EqualFold(a.Policy, "drop"),
		protocol: emptyIfAny(a.Protocol, "all"),
	}
	r.priority, _ = strconv.Atoi(a.Priority.String()) // a missing priority counts as the highest
	// peer is the remote side of the rule, and machineSide is the side of the isolated machine. They are the source and
	// the destination of an inbound rule, and the reverse for an outbound rule.
	peer := cmp.Or(a.Source, a.Source6, a.SourceGroup, a.SourceList)
	machineSide := cmp.Or(a.Dest, a.Dest6, a.DestGroup, a.DestList)
	if r.outbound {
		peer, machineSide = machineSide, peer
	}
	// The peer is a network, or the ID of a group or of a list of networks.
	r.peer = peer
	const allPorts = "-1/-1"
	destinationPorts := cmp.Or(emptyIfAny(a.PortRange, allPorts), a.PortList)
	sourcePorts := emptyIfAny(a.SourcePortRange, allPorts)
	machineAddresses := emptyIfAny(machineSide, allIPv4, allIPv6)
	// An empty r.ports means that the rule applies to all traffic with its peer. So r.ports must hold any further
	// restriction, even one on the machine's addresses.
	r.ports = cmp.Or(destinationPorts, sourcePorts, machineAddresses)
	return r
}

// tencentGroup reads the quarantine group from Tencent Cloud, which calls the rules policies.
func (s *Session) tencentGroup(ctx context.Context, values Values) (g securityGroup, err error) {
	type policy struct {
		PolicyIndex                                      int
		Action, Protocol, Port, CidrBlock, Ipv6CidrBlock string
		Group                                            string `json:"SecurityGroupId"`
		AddressTemplate, ServiceTemplate                 map[string]string
	}
	var answer struct {
		Response struct {
			SecurityGroupPolicySet *struct{ Ingress, Egress []policy }
		}
	}
	step := Step{
		Send:    "POST /",
		Headers: map[string]string{"x-tc-action": "DescribeSecurityGroupPolicies"},
		Body:    `{"SecurityGroupId": ${quarantine|json}}`,
		service: "vpc",
	}
	if err := s.queryJSON(ctx, step, values, &answer); err != nil || answer.Response.SecurityGroupPolicySet == nil {
		return g, cmp.Or(err, errNoRules)
	}
	set := answer.Response.SecurityGroupPolicySet
	for i, p := range append(set.Ingress, set.Egress...) {
		g.rules = append(g.rules, rule{
			outbound: i >= len(set.Ingress),
			allow:    !strings.EqualFold(p.Action, "drop"),
			priority: p.PolicyIndex,
			protocol: emptyIfAny(p.Protocol, "all"),
			ports: cmp.Or(emptyIfAny(p.Port, "all"), p.ServiceTemplate["ServiceId"],
				p.ServiceTemplate["ServiceGroupId"]),
			peer: cmp.Or(p.CidrBlock, p.Ipv6CidrBlock, p.Group, p.AddressTemplate["AddressId"],
				p.AddressTemplate["AddressGroupId"]),
		})
	}
	return g, nil
}

// huaweiGroup reads the quarantine group through version 3 of the API, whose rules have an action and a priority.
func (s *Session) huaweiGroup(ctx context.Context, values Values) (g securityGroup, err error) {
	// First check that security groups apply to the machine's network interface, which Huawei calls a port.
	g.warning, err = s.checkHuaweiPort(ctx, values)
	if err != nil {
		return g, err
	}
	var answer struct {
		Group *struct {
			Rules []struct {
				Direction, Action, Protocol, Multiport, Ethertype string
				Priority                                          int
				Enabled                                           *bool
				Prefix                                            string `json:"remote_ip_prefix"`
				Group                                             string `json:"remote_group_id"`
				Addresses                                         string `json:"remote_address_group_id"`
			} `json:"security_group_rules"`
		} `json:"security_group"`
	}
	step := Step{Send: "GET /v3/${project}/vpc/security-groups/${quarantine}"}
	if err := s.queryJSON(ctx, step, values, &answer); err != nil || answer.Group == nil {
		return g, cmp.Or(err, errNoRules)
	}
	for _, r := range answer.Group.Rules {
		if r.Enabled == nil || *r.Enabled {
			// A rule that names no peer applies to its whole address family.
			wholeFamily := allIPv4
			if r.Ethertype == "IPv6" {
				wholeFamily = allIPv6
			}
			g.rules = append(g.rules, rule{
				outbound: r.Direction == "egress",
				allow:    r.Action != "deny",
				priority: r.Priority,
				protocol: r.Protocol,
				ports:    r.Multiport,
				peer:     cmp.Or(r.Prefix, r.Group, r.Addresses, wholeFamily),
			})
		}
	}
	return g, nil
}
