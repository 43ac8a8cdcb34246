package driver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// ErrLeaks says that a cloud's quarantine group would not isolate a host. It is a refusal.
var ErrLeaks = fmt.Errorf("%w: the quarantine group does not isolate", ErrRefused)

// securityGroupPaths are where the profile of each cloud finds a machine's security groups.
var securityGroupPaths = map[string]string{
	"alibaba": "$.Instances.Instance.SecurityGroupIds.SecurityGroupId",
	"huawei":  "$.ports.security_groups",
	"tencent": "$.Response.InstanceSet.SecurityGroupIds",
}

// cloud names the cloud that a profile signs for, if any.
func (p *Profile) cloud() string {
	if name, _, _ := strings.Cut(p.Sign, "/"); p.Via == ViaHTTP && securityGroupPaths[name] != "" {
		return name
	}
	return ""
}

// Quarantines reports whether an act moves a machine into a cloud's security group. Such a profile is recognised, and not marked by a key: devices keep the
// copy that they were set up with, and nodes of earlier releases refuse keys that they do not know.
func (p *Profile) Quarantines(act string) bool {
	_, has := p.Settings["quarantine"]
	return has && p.cloud() != "" && p.Acts[act].Check.At == securityGroupPaths[p.cloud()]
}

// Verify reads the quarantine group, and returns ErrLeaks if it lets traffic pass. What could not be read is a warning, because a key without that right
// must still isolate. It changes nothing, and has nothing to say of other acts.
func (s *Session) Verify(ctx context.Context, j Job) (warning string, err error) {
	if !s.profile.Quarantines(j.Act) {
		return "", nil
	}
	_, v := s.actAndValues(j)
	read := map[string]func(context.Context, Values) (securityGroup, error){"alibaba": s.alibabaGroup, "huawei": s.huaweiGroup, "tencent": s.tencentGroup}
	g, err := read[s.profile.cloud()](ctx, v)
	switch {
	case errors.Is(err, ErrLeaks), ctx.Err() != nil:
		return "", cmp.Or(err, ctx.Err())
	case err != nil:
		return fmt.Sprintf("the rules of %s cannot be read, so it may let traffic pass: %v", v.one("quarantine"), err), nil
	}
	if leak := g.findLeak(); leak != "" {
		return "", fmt.Errorf("%w: %s %s", ErrLeaks, v.one("quarantine"), leak)
	}
	if g.openOutbound && !g.denies(rule{outbound: true, priority: defaultPriority}, ipv6) {
		g.warning = v.one("quarantine") + " allows outbound IPv6, if the VPC has it: add a rule that drops all traffic to ::/0"
	}
	return g.warning, nil
}

// queryJSON sends a step that only reads, and decodes its answer.
func (s *Session) queryJSON(ctx context.Context, step Step, v Values, into any) error {
	answer, err := s.send(ctx, "find", step, v)
	if err != nil {
		return err
	}
	if err := json.Unmarshal([]byte(answer), into); err != nil {
		return fmt.Errorf("%w: the answer is not understood: %w", ErrRefused, err)
	}
	return nil
}

const (
	ipv4, ipv6      = "0.0.0.0/0", "::/0"
	defaultPriority = 1 << 30 // the priority of what a group does without a rule
	pagesMax        = 20
)

// securityGroup is what the three clouds' groups have in common.
type securityGroup struct {
	rules        []rule
	openOutbound bool // what no rule drops may leave
	warning      string
}

type rule struct {
	outbound, allow bool
	priority        int    // the lowest number decides; between equals, a denial
	protocol, ports string // "" is all
	peer            string // a network, or the name of a group or list
}

func (g securityGroup) findLeak() string {
	for _, r := range g.rules {
		families := []string{ipv4, ipv6}
		if strings.Contains(r.peer, ":") {
			families = families[1:]
		} else if strings.Contains(r.peer, ".") {
			families = families[:1]
		}
		if r.allow && slices.ContainsFunc(families, func(all string) bool { return !g.denies(r, all) }) {
			way := map[bool]string{true: "outbound traffic to", false: "inbound traffic from"}[r.outbound]
			return fmt.Sprintf("allows %s %.100q: remove that rule", way, strings.Join(strings.Fields(r.peer+" "+r.protocol+" "+r.ports), " "))
		}
	}
	if g.openOutbound && !g.denies(rule{outbound: true, priority: defaultPriority}, ipv4) {
		return "is a basic group, which allows outbound traffic: use an enterprise group, or drop all traffic to 0.0.0.0/0 and ::/0"
	}
	return ""
}

// denies reports whether a rule that comes before r drops everything of an address family in r's direction.
func (g securityGroup) denies(r rule, all string) bool {
	return slices.ContainsFunc(g.rules, func(d rule) bool {
		return !d.allow && d.outbound == r.outbound && d.priority <= r.priority && d.protocol == "" && d.ports == "" && d.peer == all
	})
}

// emptyIfAny returns a text, or nothing if it is one of the ways to say "all".
func emptyIfAny(text string, all ...string) string {
	if slices.ContainsFunc(all, func(a string) bool { return strings.EqualFold(a, text) }) {
		return ""
	}
	return text
}
