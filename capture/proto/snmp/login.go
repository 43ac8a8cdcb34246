package snmp

import (
	"strings"

	"fengsui/capture/login"
)

// loginResult returns the reason why an agent refused an SNMPv3 message, as given by the first OID of its Report PDU
// (RFC 3414, section 5). Earlier versions yield no result, because an agent does not answer a wrong community string.
func (t *Transaction) loginResult() login.Result {
	if t.PDU != Report || len(t.Bindings) == 0 {
		return ""
	}
	switch strings.TrimPrefix(t.Bindings[0].OID, ".") {
	case "1.3.6.1.6.3.15.1.1.3.0": // usmStatsUnknownUserNames
		return login.UnknownUser
	case "1.3.6.1.6.3.15.1.1.5.0": // usmStatsWrongDigests
		return login.WrongPassword
	}
	return ""
}
