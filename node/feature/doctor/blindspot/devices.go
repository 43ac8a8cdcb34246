package blindspot

import (
	"time"

	"fengsui/node/api"
)

// Blind spots that concern the alerts of other security devices.
const (
	DeviceAlertsOffered = "device_alerts_offered"
	DeviceAlertsHeld    = "device_alerts_held"
)

// heldShownFor is how long a device is still reported once the rate limit has stopped holding back its alerts.
const heldShownFor = time.Hour

// deviceSpots finds alerts of security devices that did not reach the alert list, although nobody switched them off.
func (f *Facts) deviceSpots() (list []api.BlindSpot) {
	var ignored, held uint64
	var heldDevice string
	for _, d := range f.Devices.Devices {
		// BuiltinOffered means that the site has switched device alerts neither on nor off. A device's high and
		// critical alerts (Severe) are then ignored, unless the device has a minimum level of its own (OwnLevel).
		if f.Devices.State == api.BuiltinOffered && !d.OwnLevel {
			ignored += d.Severe
		}
		// Find the device with the most alerts that the rate limit has held back.
		if d.Held > held && f.Now.Sub(d.LastHeld) < heldShownFor {
			held, heldDevice = d.Held, d.Name
		}
	}
	if ignored > 0 {
		list = append(list, api.BlindSpot{
			ID:       DeviceAlertsOffered,
			Severity: api.SeverityWarning,
			Title:    wordingf("安全设备的告警未进入告警列表", "Alerts of security devices are not in the alert list"),
			Detail: wordingf("安全设备已上报 %d 条高危或危急告警，目前只能在日志检索中查到",
				"security devices have reported %d high or critical alerts, which are only in log search", ignored),
			Advice: wordingf("启用设备告警（fengsui device set high）；不需要时可将其关闭（fengsui device set off）",
				"switch them on (fengsui device set high), or decline (fengsui device set off)"),
		})
	}
	if held > 0 {
		list = append(list, api.BlindSpot{
			ID:       DeviceAlertsHeld,
			Severity: api.SeverityWarning,
			Title:    wordingf("安全设备的告警过多，已限速", "A security device exceeds its rate of alerts"),
			Detail: wordingf("%s 有 %d 条告警未进入告警列表，仍可在日志检索中查到",
				"%s has had %d alerts held back; they are in log search", heldDevice, held),
			Advice: wordingf("抑制误报的规则，或提高该设备的最低等级（fengsui device list）",
				"suppress its noisy rules, or raise its minimum level (see fengsui device list)"),
		})
	}
	return list
}
