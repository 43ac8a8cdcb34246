package wef

import (
	"fengsui/capture/logs"
	"fengsui/capture/windows/auditing"
)

// Config configures a collector for Windows Event Forwarding (WEF), to which Windows hosts send their event logs.
type Config struct {
	Listen   string
	Clients  string // PEM file of the CAs of the hosts' certificates
	Channels []string
	Keytab   string // file with the collector's Kerberos keys; an alternative to Clients
}

// New returns the default configuration.
func New() *Config {
	return &Config{Listen: "0.0.0.0:5986", Channels: auditing.ChannelNames()}
}

// Settings implements logs.Input.
func (c *Config) Settings() []logs.Setting {
	return []logs.Setting{
		{Name: "listen", Doc: "address hosts reach", To: &c.Listen, Check: logs.CheckListen},
		{Name: "clients", Doc: "PEM file with the authorities of the hosts' certificates", To: &c.Clients, File: true},
		{Name: "keytab", Doc: "Kerberos keys of the collector, in place of clients", To: &c.Keytab, File: true},
		{Name: "channels", Doc: "event logs that hosts are asked for", To: &c.Channels},
	}
}

// Check implements logs.Input.
func (c *Config) Check() string {
	if (c.Clients == "") == (c.Keytab == "") {
		return "give either keytab, for Kerberos, or clients, for certificates"
	}
	if len(c.Channels) == 0 {
		return "channels must not be empty"
	}
	return ""
}
