package command

import "fengsui/node/api/parties"

// DescribeParty returns the attacker or the victim of an alert as text. asset, which may be "", is the asset at the
// address. If the address is a relay (a proxy, load balancer or DNS forwarder) that did not name its client, the text
// is "a host behind ADDRESS".
func DescribeParty(e Env, r parties.Roles, address, asset string) string {
	if address != "" && address == r.BehindRelay {
		return e.Sprintf("a host behind %s", WithAssetName(address, asset))
	}
	return WithAssetName(address, asset)
}

// DescribeVictim returns the victim of an alert as text. An alert from a log often has no address for its victim, which
// is then the host on which the event happened.
func DescribeVictim(e Env, r parties.Roles, asset string) string {
	if r.Victim == "" && r.Host != r.Attacker {
		return r.Host
	}
	return DescribeParty(e, r, r.Victim, asset)
}

// DescribeRelay returns a text about the relay that an alert's traffic went through, or claims to have gone through. It
// returns "" if there is no relay, or if [DescribeParty] already names the relay as the attacker or the victim.
func DescribeRelay(e Env, r parties.Roles) string {
	switch {
	case r.Relay != "":
		return e.Sprintf("through %s", r.Relay)
	case r.ForwardedFor != "":
		return e.Sprintf("forwarded for %s (unverified)", r.ForwardedFor)
	case r.BehindRelay != "" && r.BehindRelay != r.Attacker && r.BehindRelay != r.Victim:
		return e.Sprintf("a host behind %s", r.BehindRelay)
	}
	return ""
}
