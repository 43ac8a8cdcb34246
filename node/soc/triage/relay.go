package triage

// isDeclaredRelay reports whether an address of the alert group g is a relay (a proxy, load balancer or DNS forwarder)
// that its site has declared. The site that raised the alerts, g.Origin, records such an address in BehindRelay.
// Config.IsRelay also covers relays that were declared after the alerts were raised.
func (svc *Service) isDeclaredRelay(g *Group, address string) bool {
	return address == g.BehindRelay || (svc.cfg.IsRelay != nil && svc.cfg.IsRelay(g.Origin, address))
}

// claimsToForward reports whether address is the client in g, and has claimed to act for another host (ForwardedFor).
// The client is taken to be the endpoint with the higher port. g.Port is the port of the target.
func (g *Group) claimsToForward(address string) bool {
	client := g.Source
	if g.SourcePort != 0 && g.SourcePort < g.Port {
		client = g.Target
	}
	return g.ForwardedFor != "" && address == client
}
