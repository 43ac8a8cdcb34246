// Package maskingmod puts the site's rules for personal data into force. It opens before anything that stores or shows
// events.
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

// New returns the module, not yet open.
func New(platforms *thirdpartymod.Module, policy *policymod.Module) *Module {
	m := &Module{platforms: platforms, policy: policy}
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
	m.policy.Handle(policy.KindMasking, m.Service)
	m.policy.Hooks.MaskTraffic = m.Traffic
	return nil
}
