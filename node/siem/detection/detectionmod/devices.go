package detectionmod

import (
	"context"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/device"
	"fengsui/analyze/engine"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/siem/devicealerts"
)

// RouteDeviceAlerts is the route of the alerts of other security devices.
const RouteDeviceAlerts = api.Prefix + "/device-alerts"

// DeviceAlerts lists the security devices that report alerts.
var DeviceAlerts = api.Endpoint[api.NoInput, devicealerts.DeviceAlerts]{
	Method:  "GET",
	Path:    RouteDeviceAlerts,
	ID:      "device-alerts",
	Need:    user.RightPolicies,
	Summary: "The security devices that report alerts, and from which level these become alerts",
}

// SetDeviceLevel sets the minimum level that a device's alert needs to become an alert of this site. The setting
// applies to one device or to the whole site.
//
// The caller needs the right to issue policies. The call also waits for a second person's approval if the site requires
// one for changes of policies.
var SetDeviceLevel = api.Endpoint[api.Body[devicealerts.DeviceLevelChange], devicealerts.DeviceAlerts]{
	Method:   "POST",
	Path:     RouteDeviceAlerts,
	ID:       "set-device-level",
	Approval: user.ApprovePolicies,
	Need:     user.RightIssue,
	Summary:  "Set the level from which the alerts of security devices become alerts",
}

// openDevices installs the detector for the alerts of other security devices, such as firewalls. The detector also runs
// while those alerts are switched off, so that it can count them.
func (m *Module) openDevices() {
	m.DeviceDetector = device.NewDetector(m.enrich.BelongsToSite)
	// A new site raises device alerts at once, without waiting until its initial setting has been stored.
	m.Devices = devicealerts.New(m.Documents(), m.DeviceDetector, m.Builtin.IsNewSite())
	m.Rules.Use(alert.Device, engine.EventFunc(m.DeviceDetector.Evaluate))
	// The service follows changes of the minimum levels in the ledger, the site's replicated store. Order is its
	// position in the start sequence, Why is the reason for that position, and Budget is the time allowed for stopping.
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "device alerts",
		Order:  291,
		Budget: time.Second,
		Run:    m.Devices.Run,
		Why:    "it follows the ledger",
	})
	m.Counter("fengsui_device_alerts_held_total", "Alerts of security devices that the rate limit has held back.",
		m.DeviceDetector.Held)
}

// loadDevices applies the stored minimum levels before the first log is read. A failure does not keep the node from
// starting: the service tries again, and the node's status shows the failure until a retry succeeds.
func (m *Module) loadDevices() error {
	if err := m.Devices.Load(); err != nil {
		m.Log.Warn("the alerts of security devices are not raised yet", "error", err)
	}
	return nil
}

func deviceRoutes(r *api.Router, devices *devicealerts.Service) {
	const tag = "policies"
	api.Handle(r, tag, DeviceAlerts,
		func(context.Context, *api.NoInput) (devicealerts.DeviceAlerts, error) { return devices.List(), nil })
	api.Handle(r, tag, SetDeviceLevel,
		func(ctx context.Context, in *api.Body[devicealerts.DeviceLevelChange]) (devicealerts.DeviceAlerts, error) {
			return devices.SetLevel(ctx, in.Body)
		})
}
