package driver

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// Huawei Cloud lists ports (network interfaces) by subnet, not by VPC. A profile, the YAML description of the requests
// for a kind of device, cannot express that lookup, so this file implements it. Here the device is a cloud account.

const (
	anyVPC          = "any"
	subnetsPageSize = 200
)

// namesVPC reports whether the device's settings restrict it to one VPC.
func (v Values) namesVPC() bool { return emptyIfAny(v.scalar("vpc"), anyVPC) != "" }

type subnet struct {
	ID      string
	Network string `json:"neutron_network_id"`
	CIDR    string
	CIDR6   string `json:"cidr_v6"`
	VPC     string `json:"vpc_id"`
}

// subnets lists the subnets of the device's VPC, or of the whole project if the device names no VPC. Each ${name} in a
// request is replaced from values, and ${name|query} is also escaped for a URL query.
func (s *Session) subnets(ctx context.Context, values Values) (all []subnet, err error) {
	first := fmt.Sprint("GET /v1/${project}/subnets?limit=", subnetsPageSize)
	if values.namesVPC() {
		first += "&vpc_id=${vpc}"
	}
	step := Step{Send: first}
	for range pagesMax {
		var page struct{ Subnets []subnet }
		if err := s.queryJSON(ctx, step, values, &page); err != nil {
			return nil, err
		}
		all = append(all, page.Subnets...)
		if len(page.Subnets) < subnetsPageSize {
			return all, nil
		}
		step.Send = first + "&marker=${marker|query}"
		values["marker"] = []string{all[len(all)-1].ID}
	}
	return nil, fmt.Errorf("%w: the list of subnets has too many pages", ErrRefused)
}

// findSteps returns the Find steps of the job's action (j.Act): the read-only requests that look up the values that the
// action needs. A quarantine is an action that moves a machine into a security group that isolates it. For a quarantine
// on Huawei Cloud, the search for the port is narrowed to the subnet of the device's VPC that contains the target
// address.
func (s *Session) findSteps(ctx context.Context, j Job, values Values) ([]Step, error) {
	steps := slices.Clone(s.profile.Acts[j.Act].Find)
	portSearch := slices.IndexFunc(steps, func(step Step) bool {
		return strings.Contains(step.Send, "/ports?fixed_ips=")
	})
	isHuaweiQuarantine := s.profile.cloud() == "huawei" && s.profile.Quarantines(j.Act)
	if !isHuaweiQuarantine || portSearch < 0 || !values.namesVPC() {
		return steps, nil
	}
	subnets, err := s.subnets(ctx, values)
	if err != nil {
		return nil, err
	}
	containsTarget := func(network string) bool {
		p, err := netip.ParsePrefix(network)
		return err == nil && p.Contains(j.Target)
	}
	i := slices.IndexFunc(subnets, func(s subnet) bool {
		return s.VPC == values.scalar("vpc") && (containsTarget(s.CIDR) || containsTarget(s.CIDR6))
	})
	if i < 0 {
		return nil, fmt.Errorf("%w: no subnet of %s has the address %s", ErrRefused, values.scalar("vpc"), j.Target)
	}
	values["network_id"] = []string{cmp.Or(subnets[i].Network, subnets[i].ID)}
	steps[portSearch].Send += "&network_id=${network_id|query}"
	return steps, nil
}

// checkHuaweiPort checks that security groups apply to the port that the Find steps found. If they do not, the
// quarantine would not isolate the host, and the error is ErrNotIsolating. It returns a warning if the port may belong
// to another VPC.
func (s *Session) checkHuaweiPort(ctx context.Context, values Values) (warning string, err error) {
	if values.scalar("port") == "" {
		return "", nil
	}
	var answer struct {
		Ports []struct {
			Filtered *bool `json:"port_security_enabled"`
		}
	}
	if err := s.queryJSON(ctx, Step{Send: "GET /v1/${project}/ports?id=${port}"}, values, &answer); err != nil {
		return "", err
	}
	if len(answer.Ports) == 1 && answer.Ports[0].Filtered != nil && !*answer.Ports[0].Filtered {
		return "", fmt.Errorf("%w: port security is off for the port %s, so no group applies to it", ErrNotIsolating,
			values.scalar("port"))
	}
	if values.namesVPC() {
		return "", nil
	}
	subnets, err := s.subnets(ctx, values)
	// Warn unless all subnets of the project are known to belong to one VPC.
	if err != nil || slices.ContainsFunc(subnets, func(s subnet) bool { return s.VPC != subnets[0].VPC }) {
		warning = "the device names no VPC, so the address was looked for in all of the project's: check the machine, and set vpc"
	}
	return warning, nil
}
