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

// ErrNotIsolating means that a cloud's quarantine group would not isolate a host. It wraps ErrRefused.
var ErrNotIsolating = fmt.Errorf("%w: the quarantine group does not isolate", ErrRefused)

// securityGroupPaths holds, for each cloud, the JSON path of a machine's security groups in the responses of the
// cloud's API.
var securityGroupPaths = map[string]string{
	"alibaba": "$.Instances.Instance.SecurityGroupIds.SecurityGroupId",
	"huawei":  "$.ports.security_groups",
	"tencent": "$.Response.InstanceSet.SecurityGroupIds",
}

// cloud returns the name of the cloud whose API a profile drives, or "". A profile describes how to drive one kind of
// device. Its Signing field names the scheme for signing requests, such as "alibaba" or "tencent/SERVICE".
func (p *Profile) cloud() string {
	if name, _, _ := strings.Cut(p.Signing, "/"); p.Via == ViaHTTP && securityGroupPaths[name] != "" {
		return name
	}
	return ""
}

// Quarantines reports whether an action moves a machine into a cloud's quarantine security group. That is the case if
// the profile has a "quarantine" setting, which names the group, and the action checks its result by reading the
// machine's security groups.
//
// Profiles have no dedicated YAML key for this, for two reasons. Existing devices keep the copy of the profile that
// they were set up with, which would lack the key. Nodes of earlier releases also refuse unknown keys.
func (p *Profile) Quarantines(act string) bool {
	_, hasGroupSetting := p.Settings["quarantine"]
	return hasGroupSetting && p.cloud() != "" && p.Acts[act].Check.Selector == securityGroupPaths[p.cloud()]
}

// Verify reads the rules of the quarantine group, and returns ErrNotIsolating if they let traffic pass. It changes
// nothing, and does nothing for a job that does not quarantine. A Job is one action of the profile, to be applied to a
// device.
//
// A failure to read the rules is only a warning, because an access key that lacks the permission to read them must
// still be able to isolate a machine.
func (s *Session) Verify(ctx context.Context, j Job) (warning string, err error) {
	if !s.profile.Quarantines(j.Act) {
		return "", nil
	}
	// The values fill the placeholders in the profile's requests. values.scalar("quarantine") is the group's name.
	_, values := s.actAndValues(j)
	groupReaders := map[string]func(context.Context, Values) (securityGroup, error){
		"alibaba": s.alibabaGroup,
		"huawei":  s.huaweiGroup,
		"tencent": s.tencentGroup,
	}
	group, err := groupReaders[s.profile.cloud()](ctx, values)
	switch {
	case errors.Is(err, ErrNotIsolating), ctx.Err() != nil:
		return "", cmp.Or(err, ctx.Err())
	case err != nil:
		return fmt.Sprintf("the rules of %s cannot be read, so it may let traffic pass: %v",
			values.scalar("quarantine"),
			err), nil
	}
	if leak := group.findLeak(); leak != "" {
		return "", fmt.Errorf("%w: %s %s", ErrNotIsolating, values.scalar("quarantine"), leak)
	}
	// Check whether a denial overrides the group's default of allowing outbound traffic, which is expressed here as a
	// rule of the lowest priority. Open outbound IPv6 is only a warning, because the VPC may have no IPv6.
	if group.openOutbound && !group.denies(rule{outbound: true, priority: defaultPriority}, allIPv6) {
		group.warning = values.scalar("quarantine") +
			" allows outbound IPv6, if the VPC has it: add a rule that drops all traffic to ::/0"
	}
	return group.warning, nil
}

// queryJSON sends a read-only request (a step), and decodes its response. The session records the request and its
// response, and labels them with the phase "find".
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
	allIPv4, allIPv6 = "0.0.0.0/0", "::/0"
	defaultPriority  = 1 << 30 // priority of a group's behaviour when no rule matches
	// pagesMax limits the pages of one listing, such as a group's rules, that are requested from a cloud's API.
	pagesMax = 20
)

// securityGroup is the common form of the three clouds' security groups.
type securityGroup struct {
	rules        []rule
	openOutbound bool // outbound traffic is allowed unless a rule drops it
	warning      string
}

type rule struct {
	outbound, allow bool
	priority        int    // the lowest number wins; in a tie, the denial wins
	protocol, ports string // "" means all
	peer            string // a network, or the name of a group or list
}

// findLeak describes the first way in which the group lets traffic pass, or returns "". An allow rule is harmless only
// if a denial overrides it for every address family that its peer can have.
func (g securityGroup) findLeak() string {
	for _, r := range g.rules {
		// The name of a group or list may stand for addresses of both families. A network belongs to one.
		families := []string{allIPv4, allIPv6}
		if strings.Contains(r.peer, ":") {
			families = []string{allIPv6}
		} else if strings.Contains(r.peer, ".") {
			families = []string{allIPv4}
		}
		notOverridden := func(wholeFamily string) bool { return !g.denies(r, wholeFamily) }
		if r.allow && slices.ContainsFunc(families, notOverridden) {
			direction := "inbound traffic from"
			if r.outbound {
				direction = "outbound traffic to"
			}
			nonEmptyParts := strings.Fields(r.peer + " " + r.protocol + " " + r.ports)
			return fmt.Sprintf("allows %s %.100q: remove that rule", direction, strings.Join(nonEmptyParts, " "))
		}
	}
	if g.openOutbound && !g.denies(rule{outbound: true, priority: defaultPriority}, allIPv4) {
		return "is a basic group, which allows outbound traffic: use an enterprise group, or drop all traffic to 0.0.0.0/0 and ::/0"
	}
	return ""
}

// denies reports whether a rule that takes precedence over r drops all traffic of an address family in r's direction.
// wholeFamily is allIPv4 or allIPv6.
func (g securityGroup) denies(r rule, wholeFamily string) bool {
	return slices.ContainsFunc(g.rules, func(denial rule) bool {
		dropsEverything := !denial.allow && denial.protocol == "" && denial.ports == "" && denial.peer == wholeFamily
		return dropsEverything && denial.outbound == r.outbound && denial.priority <= r.priority
	})
}

// emptyIfAny returns text, or "" if it equals one of the given spellings of "any".
func emptyIfAny(text string, spellings ...string) string {
	if slices.ContainsFunc(spellings, func(a string) bool { return strings.EqualFold(a, text) }) {
		return ""
	}
	return text
}
