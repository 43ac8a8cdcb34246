// Package auditing lists what a Windows host must record and send for the built-in rules to work: event log channels
// and subcategories of the audit policy.
package auditing

// Channel is an event log. A host need not have all channels: some belong to optional software or to server roles.
type Channel struct {
	Name      string
	MinSizeMB int // the log is the host's buffer while the node cannot be reached
}

// Channels returns the event logs that hosts should send.
func Channels() []Channel {
	return []Channel{
		{"Security", 512},
		{"System", 64},
		{"Application", 64},
		{"Microsoft-Windows-Sysmon/Operational", 256},
		{"Microsoft-Windows-PowerShell/Operational", 128},
		{"Windows PowerShell", 64},
		{"Microsoft-Windows-Windows Defender/Operational", 16},
		{"OpenSSH/Operational", 16},
		{"PowerShellCore/Operational", 64},
		{"Microsoft-Windows-WMI-Activity/Operational", 16},
		{"Microsoft-Windows-TaskScheduler/Operational", 16},
		{"Microsoft-Windows-Bits-Client/Operational", 16},
		{"Microsoft-Windows-Windows Firewall With Advanced Security/Firewall", 16},
		{"Microsoft-Windows-TerminalServices-LocalSessionManager/Operational", 16},
		{"Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational", 16},
		{"Microsoft-Windows-RemoteDesktopServices-RdpCoreTS/Operational", 16},
		{"Microsoft-Windows-Application-Experience/Program-Compatibility-Assistant", 16},
		{"Microsoft-Windows-PrintService/Admin", 16},
		{"Microsoft-Windows-PrintService/Operational", 16},
		{"Microsoft-Windows-Application-Experience/Program-Telemetry", 16},
		{"Microsoft-Windows-Security-Mitigations/UserMode", 16},
		{"Directory Service", 64},
		{"DNS Server", 16},
		{"Microsoft-Windows-DNSServer/Audit", 16},
		{"Microsoft-IIS-Configuration/Operational", 16},
		{"MSExchange Management", 16},
	}
}

// ChannelNames returns the names of [Channels].
func ChannelNames() []string {
	var names []string
	for _, c := range Channels() {
		names = append(names, c.Name)
	}
	return names
}

// Outcomes says which attempts are audited. The values are those of auditpol's backup files.
type Outcomes int

// The outcomes of an attempt.
const (
	Success Outcomes = 1 << iota
	Failure
)

// Subcategory is one switch of the advanced audit policy.
type Subcategory struct {
	Name     string // in English; Windows accepts only the name in its own language, or the GUID
	GUID     string
	Outcomes Outcomes
	Events   []int // the events of the Security log that it provides to detection
}

// Subcategories returns the switches that should be on.
func Subcategories() []Subcategory {
	const both = Success | Failure
	guid := func(first string) string { return "{" + first + "-69AE-11D9-BED3-505054503030}" }
	return []Subcategory{
		{"Security State Change", guid("0CCE9210"), Success, []int{4616}},
		{"Security System Extension", guid("0CCE9211"), Success, []int{4610, 4611, 4614, 4622, 4697}},
		{"System Integrity", guid("0CCE9212"), both, []int{4618, 4816}},
		{"Logon", guid("0CCE9215"), both, []int{4624, 4625, 4648}},
		{"Account Lockout", guid("0CCE9217"), Failure, []int{4625}},
		{"Special Logon", guid("0CCE921B"), Success, []int{4672}},
		{"Other Logon/Logoff Events", guid("0CCE921C"), both, []int{4649, 4778, 4779, 4825}},
		{"File System", guid("0CCE921D"), Success, []int{4656, 4663, 4985}},
		{"Registry", guid("0CCE921E"), Success, []int{4656, 4657, 4663}},
		{"Kernel Object", guid("0CCE921F"), Success, []int{4656, 4663}},
		{"SAM", guid("0CCE9220"), Success, []int{4661}},
		{
			"Certification Services", guid("0CCE9221"), both,
			[]int{4876, 4882, 4885, 4886, 4887, 4888, 4889, 4890, 4891, 4896, 4899, 4900, 5124},
		},
		{"File Share", guid("0CCE9224"), both, []int{5140, 5142}},
		{"Other Object Access Events", guid("0CCE9227"), both, []int{4698, 4699, 4701, 4702, 5148}},
		{"Process Creation", guid("0CCE922B"), Success, []int{4688}},
		{"Audit Policy Change", guid("0CCE922F"), Success, []int{4715, 4719, 4906, 4907, 4912}},
		{"Authentication Policy Change", guid("0CCE9230"), Success, []int{4706, 4713, 4716, 4717, 4718, 4739, 4865}},
		{"Authorization Policy Change", guid("0CCE9231"), Success, []int{4670, 4704}},
		{"MPSSVC Rule-Level Policy Change", guid("0CCE9232"), Success, []int{4950}},
		{"Other Policy Change Events", guid("0CCE9234"), Success, []int{4826}},
		{
			"User Account Management", guid("0CCE9235"), both,
			[]int{4720, 4722, 4723, 4724, 4725, 4726, 4738, 4740, 4765, 4766, 4781, 4794, 4798, 5376},
		},
		{"Computer Account Management", guid("0CCE9236"), Success, []int{4741, 4742, 4743}},
		{"Security Group Management", guid("0CCE9237"), Success, []int{4728, 4729, 4732, 4733, 4756, 4757, 4799}},
		{"Directory Service Access", guid("0CCE923B"), Success, []int{4661, 4662}},
		{"Directory Service Changes", guid("0CCE923C"), Success, []int{5136, 5137, 5141}},
		{"Credential Validation", guid("0CCE923F"), both, []int{4776}},
		{"Kerberos Service Ticket Operations", guid("0CCE9240"), both, []int{4769}},
		{"Kerberos Authentication Service", guid("0CCE9242"), both, []int{4768, 4771}},
		{"Detailed File Share", guid("0CCE9244"), both, []int{5145}},
		{"Token Right Adjusted Events", guid("0CCE924A"), Success, []int{4703}},
	}
}
