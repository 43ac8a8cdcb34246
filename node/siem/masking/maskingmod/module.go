// Package maskingmod enforces the site's rules for masking personal data. Its module is opened before any module that
// stores or shows events.
package maskingmod

import (
	"fengsui/node/module"
	"fengsui/node/siem/masking"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/thirdparty/thirdpartymod"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	*masking.Service
	platforms *thirdpartymod.Module
	policy    *policymod.Module
}

// New returns the module, not yet open. platforms is the module that connects third-party platforms.
func New(platforms *thirdpartymod.Module, policy *policymod.Module) *Module {
	m := &Module{platforms: platforms, policy: policy}
	// Mask events before a third-party platform sees them. Answers returns the current masking for query results. It is
	// looked up at each call, because m.Service is nil until the module is open.
	m.platforms.Hooks.Mask = func(e map[string]string) map[string]string { return m.Answers().MaskMap(e) }
	return m
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec { return module.Spec{Name: "masking", Open: m.open} }

func (m *Module) open(h *module.Host) (err error) {
	m.Host = h
	m.Service, err = masking.Open(m.Config, m.Cred.Sealer)
	if err != nil {
		return err
	}
	// The service receives the masking policies that are issued to this site.
	m.policy.Handle(policy.KindMasking, m.Service)
	// Traffic masks the sampled packets on which a site above tests draft rules.
	m.policy.Hooks.MaskTraffic = m.Traffic
	return nil
}
