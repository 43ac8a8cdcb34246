package alert

// Metadata keys that say whom an alert is about and who observed it. They are written to records: do not change them.
const (
	// LabelHost holds the name of the host on which a logged event happened, or its address if the log gives no name.
	LabelHost = "fengsui_host"
	// LabelHostDomain holds the domain of that host, if the log gives its full name.
	LabelHostDomain = "fengsui_host_domain"
	// LabelHostSide holds the side (see [Side.String]) whose address is that host's own.
	LabelHostSide = "fengsui_host_side"
	// LabelVLAN holds the innermost VLAN of the traffic.
	LabelVLAN = "fengsui_vlan"
	// LabelNoHandshake marks an alert in a TCP session whose handshake was not seen whole. Its source may be forged.
	LabelNoHandshake = "fengsui_no_handshake"
	// LabelAccount holds the account that acted or was used, as DOMAIN\name or HOST\name.
	LabelAccount = "fengsui_account"
	// LabelMail names the part of a mail in which an indicator was found, such as "link". Such an alert shows that the
	// mail was passed on, and not that a host has contacted the indicator.
	LabelMail = "fengsui_mail"

	// LabelRelay holds the address of the proxy, load balancer or DNS forwarder that the traffic went through. The
	// alert then has the client's address in the relay's place.
	LabelRelay = "fengsui_relay"
	// LabelBehindRelay holds the side (see [Side.String]) whose address is a relay that did not name its client.
	LabelBehindRelay = "fengsui_behind_relay"
	// LabelForwardedFor holds the client address that an undeclared relay claims. Nothing is decided from it.
	LabelForwardedFor = "fengsui_forwarded_for"
	// LabelSourcePurpose holds [PurposeScanner] or [PurposeJumpHost] if the attacker's address is declared as one.
	LabelSourcePurpose = "fengsui_source_purpose"

	// LabelSender names who delivered the log behind the alert: an address, an authenticated name, a file or a topic.
	// Unlike the host that the log names, the sender cannot choose it by what it writes.
	LabelSender = "fengsui_sender"
	// LabelInput holds the name of the input that took that log.
	LabelInput = "fengsui_input"
	// LabelSenderTrust holds [TrustRelay] or [TrustFetched] if the sender may report about other hosts.
	LabelSenderTrust = "fengsui_sender_trust"

	// LabelExecution says of a log rule's alert whether its command was started, scripted or only loaded, or else holds
	// [ExecutionLogged]. Releases up to 0.4.0, which matched commands as text, do not set it.
	LabelExecution = "fengsui_execution"
	// LabelRoutine marks an alert that is low because it looks like routine administration. It holds the usual level.
	LabelRoutine = "fengsui_routine"
	// LabelCommandDigest is equal for the same command or script on any host. Only what a roll-out may explain has it.
	LabelCommandDigest = "fengsui_command_digest"
	// LabelChain holds the IDs of the process tree and the logon session of the alert's event.
	LabelChain = "fengsui_chain"
	// LabelFiles holds the IDs of the programs outside protected folders on which the alert's event acts.
	LabelFiles = "fengsui_files"
	// LabelLineage holds the event's process and its known ancestors, the oldest first, as package process writes them.
	LabelLineage = "fengsui_lineage"
	// LabelOrigin holds the kind of the ancestor that matters, such as web_server.
	LabelOrigin = "fengsui_origin"
	// LabelSessionKind and LabelSessionSource say how, and from which address, the event's session was opened.
	LabelSessionKind   = "fengsui_session_kind"
	LabelSessionSource = "fengsui_session_source"
	// LabelHostRole holds the role that the logs show the alert's host to have.
	LabelHostRole = "fengsui_host_role"
	// LabelLoggedAt holds the event's own time in RFC 3339, if it is so old that the event is stored under another.
	LabelLoggedAt = "fengsui_logged_at"

	// LabelDevice holds the name of the security device that reported the alert.
	LabelDevice = "fengsui_device"
	// LabelDeviceKind holds the kind of that device: firewall, ips, waf, antivirus or platform.
	LabelDeviceKind = "fengsui_device_kind"
)

// ExecutionLogged is the value of [LabelExecution] for an event that is no command.
const ExecutionLogged = "logged"

// Device is the detector of the alerts that other security devices report in their logs.
const Device = "device"

// Lead is the detector of the alerts about a site's own hosts that rest on what another site has reported. The
// destination of such an alert is a host of that other site.
const Lead = "lead"

// Reasons for which a sender of logs may report about other hosts.
const (
	TrustRelay   = "relay"   // the site has declared its address as a relay
	TrustFetched = "fetched" // the node reads it as configured, as it does a file or a table
)

// Purposes of hosts whose regular work looks like an attack.
const (
	PurposeScanner  = "scanner"
	PurposeJumpHost = "jump_host"
)

// These labels name the registered website that an alert is about.
const (
	LabelWebsiteID    = "website_id"
	LabelWebsiteURL   = "website_url"
	LabelWebsiteOwner = "website_owner" // the site that has registered it
)
