package doctormod

import (
	"context"
	"slices"

	"fengsui/analyze/intel/claim"
	"fengsui/analyze/webattack"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/doctor/verify"
	"fengsui/node/feature/threatintel"
	"fengsui/node/siem/builtin"
)

// RouteVerifyDetection runs attack samples against the rules in force.
const RouteVerifyDetection = RouteSelfTest + "/detection"

// maxIndicatorsRead limits the entries of the intelligence store from which indicators are chosen for the test.
const maxIndicatorsRead = 1000

// VerifyDetection runs the shipped attack samples and some indicators against the rules in force.
var VerifyDetection = api.Endpoint[api.NoInput, verify.Verification]{
	Method:   "POST",
	Path:     RouteVerifyDetection,
	ID:       "verify-detection",
	Audited:  true,
	ReadOnly: true,
	Need:     user.RightAlerts,
	Summary:  "Run attack samples and indicators against the rules in force, without raising alerts",
}

func (m *Module) verifyRoutes(r *api.Router) {
	api.Handle(r, "node", VerifyDetection, func(ctx context.Context, _ *api.NoInput) (verify.Verification, error) {
		return m.verifyDetection(ctx)
	})
}

func (m *Module) verifyDetection(ctx context.Context) (verify.Verification, error) {
	if !m.verifying.TryLock() {
		return verify.Verification{}, api.Problemf(api.CodeBusy, "wait for it to end", "a self-test is running")
	}
	defer m.verifying.Unlock()
	scenarios, err := m.detection.Watch.IsolatedDetectors()
	if err != nil {
		return verify.Verification{}, err
	}
	indicators, err := m.activeIndicators(ctx)
	if err != nil {
		return verify.Verification{}, err
	}
	rules := m.detection.Rules
	detectors := slices.Concat(rules.IsolatedDetectors(), scenarios)
	detectors = append(detectors, m.intel.Service.IsolatedDetector())
	if _, _, webIsOn := rules.InForce(); webIsOn {
		detectors = append(detectors, webattack.New(func(id string) bool { return !m.isBuiltinOn(id) }))
	}
	options := rules.Options()
	return verify.Run(ctx, verify.Config{
		Node:       m.Config.Site + "/" + m.Config.Node,
		Detectors:  detectors,
		Allows:     m.detection.Suppressions.Allows,
		IsOn:       m.isBuiltinOn,
		Indicators: indicators,
		HomeNet:    options.HomeNet,
		Vars:       options.Vars,
		Pipeline:   m.sensor.Service.Pipeline(),
		Packs:      m.collector.Packs.Packs,
	})
}

func (m *Module) isBuiltinOn(id string) bool {
	d, err := m.detection.Builtin.Detection(id)
	// The sample of a detection that an override disables is still tried, to show what the override costs.
	return err == nil && (d.On || builtin.OverrideListIn(d.OffBy) != "")
}

// activeIndicators returns some of the indicators that raise alerts, from the intelligence store and from the lists.
func (m *Module) activeIndicators(ctx context.Context) ([]verify.Indicator, error) {
	page, err := m.intel.Service.List(ctx, threatintel.Filter{Limit: maxIndicatorsRead})
	if err != nil {
		return nil, err
	}
	var indicators []verify.Indicator
	for _, row := range page.Rows {
		if row.State == claim.Active {
			indicators = append(indicators, verify.Indicator{Kind: row.Kind, Value: row.Value})
		}
	}
	for _, listed := range m.detection.Rules.ListedIndicators() {
		indicators = append(indicators, verify.Indicator(listed))
	}
	return indicators, nil
}
