// Package transports lists the types of log inputs. It links their database drivers and network clients, so only the
// top of a program imports it, and passes the list down.
package transports

import (
	"fengsui/capture/logs"
	"fengsui/capture/logs/agent"
	"fengsui/capture/logs/journald"
	"fengsui/capture/logs/kafka"
	"fengsui/capture/logs/netflow"
	"fengsui/capture/logs/push"
	"fengsui/capture/logs/sftp"
	"fengsui/capture/logs/smb"
	"fengsui/capture/logs/snmp"
	"fengsui/capture/logs/sqltable"
	"fengsui/capture/logs/suricata"
	"fengsui/capture/logs/syslog"
	"fengsui/capture/logs/tail"
	"fengsui/capture/logs/wef"
	"fengsui/capture/logs/zeek"
)

// All returns every type of input, in the order of the example configuration.
func All() []logs.Transport {
	return []logs.Transport{
		{Name: "syslog", New: func() logs.Input { return syslog.New() }},
		{Name: "http", New: func() logs.Input { return push.New() }},
		{Name: "file", New: func() logs.Input { return tail.New() }},
		{Name: "journald", New: func() logs.Input { return journald.New() }},
		{Name: "suricata", New: func() logs.Input { return suricata.New() }},
		{Name: "zeek", New: func() logs.Input { return zeek.New() }},
		{Name: "netflow", New: func() logs.Input { return netflow.New() }},
		{Name: "snmptrap", New: func() logs.Input { return snmp.NewTraps() }},
		{Name: "snmp", New: func() logs.Input { return snmp.NewPoll() }},
		{Name: "kafka", New: func() logs.Input { return kafka.New() }},
		{Name: "sql", New: func() logs.Input { return sqltable.New() }},
		{Name: "sftp", New: func() logs.Input { return sftp.New() }},
		{Name: "smb", New: func() logs.Input { return smb.New() }},
		{Name: "wef", New: func() logs.Input { return wef.New() }},
		{Name: "agent", New: func() logs.Input { return agent.New() }},
	}
}
