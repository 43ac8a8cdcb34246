package node

import (
	"fengsui/federation/durable"
	"fengsui/node/api"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/telemetry"
	"fengsui/node/siem/sensor/governor"
)

// fitLimits settles the limits for this machine and publishes their use.
func (n *Node) fitLimits() error {
	self, _ := governor.Self()() // what cannot be read is 0, and gives the largest defaults
	volume, _ := durable.VolumeSize(n.Config.Data)
	n.Limits = limits.NewSet(n.Config.Limits.Settable, limits.Machine{Memory: int64(self.Memory), Volume: int64(volume)})
	publish := func(name, help string, kind telemetry.Kind, value func(limits.Use) float64) {
		n.AddFamily(telemetry.Family{Name: name, Help: help, Kind: kind, Labels: []string{"limit"}, Read: func(emit func(float64, ...string)) {
			for _, u := range n.Limits.Uses() {
				emit(value(u), u.Name())
			}
		}})
	}
	publish("fengsui_limit_used", "Items or bytes that count toward a key of limits.", telemetry.Gauge, func(u limits.Use) float64 { return float64(u.Used) })
	publish("fengsui_limit_max", "The value of that key in force.", telemetry.Gauge, func(u limits.Use) float64 { return float64(u.InForce) })
	publish("fengsui_limit_lost_total", "Items that were dropped or refused at that limit.", telemetry.Counter, func(u limits.Use) float64 { return float64(u.LostItems) })
	return nil
}

func (n *Node) limitsStatus() (list []api.LimitStatus) {
	for _, u := range n.Limits.Uses() {
		list = append(list, api.LimitStatus{Key: u.Key, Bytes: u.Bytes, Used: u.Used, Max: u.InForce, Lost: u.LostItems})
	}
	return list
}
