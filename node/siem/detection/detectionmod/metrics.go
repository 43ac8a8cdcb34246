package detectionmod

import "fengsui/node/infra/limits"

// applyLimits sets the memory limits of the detectors. It must run before any detector is built.
//
// m.Watch is the service that runs the behaviour scenarios. m.Limits.Watch is unrelated: it registers the function that
// reports the usage of a limit.
func (m *Module) applyLimits() {
	m.Watch.SetMaxKeys(m.Limits.Value(limits.ScenarioKeys))
	m.Limits.Watch(limits.ScenarioKeys, m.Watch.Keys)
	m.Watch.SetMaxServers(m.Limits.Value(limits.BeaconServers))
	m.Limits.Watch(limits.BeaconServers, m.Watch.Servers)
	m.Rules.SigmaGroupsMax = m.Limits.Value(limits.SigmaGroups)
	m.Limits.Watch(limits.SigmaGroups, m.Rules.SigmaGroups)
	m.Rules.WebAttacksMax = m.Limits.Value(limits.PendingWebAttacks)
	m.Limits.Watch(limits.PendingWebAttacks, m.Rules.WebAttacks)
	shared := m.Rules.Shared
	shared.SetLimit(m.Limits.Value(limits.RuleCounters))
	m.Limits.Watch(limits.RuleCounters, func() (int64, uint64) { return int64(shared.Held()), shared.Evicted() })
}

func (m *Module) registerMetrics() {
	m.Gauge("fengsui_sigma_rules", "Sigma rules in force.", func() uint64 { return uint64(m.Status().Sigma) })
	m.Gauge("fengsui_sigma_crowded", "Events that every Sigma rule looked at, since there were too many log sources.",
		m.Rules.SigmaOverflows)
	m.Gauge("fengsui_sigma_unparsed_commands",
		"Events with a command or script that could not be parsed and was matched as text, since the rules last changed.",
		m.Rules.UnparsedCommands)
	m.Counter("fengsui_scenario_crowded_total",
		"Addresses, accounts and names that scenarios forgot for want of room.", m.Watch.EvictedKeys)
	m.Counter("fengsui_scenario_backdated_total",
		"Times that a scenario counted a log event apart, because it was dated long before the newest of its key.",
		m.Watch.Backdated)
	m.Counter("fengsui_web_requests_cut_total", "HTTP requests too large for the web attack detector to read whole.",
		func() uint64 { return m.Rules.WebStats().Partly })
	m.Counter("fengsui_web_attacks_unawaited_total",
		"Web attacks reported without their response, since too many were waiting.", func() uint64 {
			return m.Rules.WebStats().Hurried
		})
	m.Gauge("fengsui_rules", "Signatures in force.", func() uint64 { return uint64(m.Status().Signatures) })
	m.Counter("fengsui_rule_searches_cut_total", "Searches of rules cut short because they would have taken too long.",
		m.Rules.Shared.Cut)
	m.Counter("fengsui_rule_memory_lost_total",
		"Counts and bits of hosts forgotten early because there were too many.", m.Rules.Shared.Evicted)
	m.Gauge("fengsui_indicators", "Indicators in force.", func() uint64 { return uint64(m.Status().Indicators) })
}
