package snmp

import (
	"encoding/hex"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"unicode"

	"github.com/gosnmp/gosnmp"

	"fengsui/capture/event"
)

const (
	trapOID           = "1.3.6.1.6.3.1.1.4.1.0" // its value identifies the trap in v2c and v3
	enterpriseOID     = "1.3.6.1.6.3.1.1.4.3.0"
	genericTrapPrefix = "1.3.6.1.6.3.1.1.5." // OID prefix of the standard traps
	valuesPerEvent    = 256
)

// genericTrapNames are the names of the standard traps, whose OIDs are numbered from 1.
var genericTrapNames = [...]string{
	"coldStart", "warmStart", "linkDown", "linkUp", "authenticationFailure", "egpNeighborLoss",
}

// objectNames maps the OIDs of common objects, without the row index, to their names.
var objectNames = map[string]string{
	"1.3.6.1.2.1.1.1": "sysDescr", "1.3.6.1.2.1.1.2": "sysObjectID",
	"1.3.6.1.2.1.1.3": "sysUpTime", "1.3.6.1.2.1.1.4": "sysContact",
	"1.3.6.1.2.1.1.5": "sysName", "1.3.6.1.2.1.1.6": "sysLocation", "1.3.6.1.2.1.1.7": "sysServices",
	"1.3.6.1.2.1.2.2.1.1": "ifIndex", "1.3.6.1.2.1.2.2.1.2": "ifDescr",
	"1.3.6.1.2.1.2.2.1.3": "ifType", "1.3.6.1.2.1.2.2.1.4": "ifMtu",
	"1.3.6.1.2.1.2.2.1.5":     "ifSpeed",
	"1.3.6.1.2.1.2.2.1.6":     "ifPhysAddress",
	"1.3.6.1.2.1.2.2.1.7":     "ifAdminStatus",
	"1.3.6.1.2.1.2.2.1.8":     "ifOperStatus",
	"1.3.6.1.2.1.2.2.1.9":     "ifLastChange",
	"1.3.6.1.2.1.2.2.1.10":    "ifInOctets",
	"1.3.6.1.2.1.2.2.1.13":    "ifInDiscards",
	"1.3.6.1.2.1.2.2.1.14":    "ifInErrors",
	"1.3.6.1.2.1.2.2.1.16":    "ifOutOctets",
	"1.3.6.1.2.1.2.2.1.19":    "ifOutDiscards",
	"1.3.6.1.2.1.2.2.1.20":    "ifOutErrors",
	"1.3.6.1.2.1.31.1.1.1.1":  "ifName",
	"1.3.6.1.2.1.31.1.1.1.6":  "ifHCInOctets",
	"1.3.6.1.2.1.31.1.1.1.10": "ifHCOutOctets",
	"1.3.6.1.2.1.31.1.1.1.15": "ifHighSpeed", "1.3.6.1.2.1.31.1.1.1.18": "ifAlias",
	"1.3.6.1.2.1.25.2.3.1.3": "hrStorageDescr",
	"1.3.6.1.2.1.25.2.3.1.4": "hrStorageAllocationUnits",
	"1.3.6.1.2.1.25.2.3.1.5": "hrStorageSize",
	"1.3.6.1.2.1.25.2.3.1.6": "hrStorageUsed", "1.3.6.1.2.1.25.3.3.1.2": "hrProcessorLoad",

	"1.3.6.1.2.1.33.1.2.1":     "upsBatteryStatus",
	"1.3.6.1.2.1.33.1.2.2":     "upsSecondsOnBattery",
	"1.3.6.1.2.1.33.1.2.3":     "upsEstimatedMinutesRemaining",
	"1.3.6.1.2.1.33.1.2.4":     "upsEstimatedChargeRemaining",
	"1.3.6.1.2.1.33.1.3.3.1.3": "upsInputVoltage",
	"1.3.6.1.2.1.33.1.4.4.1.5": "upsOutputPercentLoad",
	"1.3.6.1.2.1.99.1.1.1.1":   "entPhySensorType",
	"1.3.6.1.2.1.99.1.1.1.2":   "entPhySensorScale",
	"1.3.6.1.2.1.99.1.1.1.3":   "entPhySensorPrecision",
	"1.3.6.1.2.1.99.1.1.1.4":   "entPhySensorValue",
	"1.3.6.1.2.1.99.1.1.1.5":   "entPhySensorOperStatus",
}

// splitOID splits an OID into the object's name and its row index. For an unknown object, the name is the whole OID.
func splitOID(object string) (name, row string) {
	object = strings.TrimPrefix(object, ".")
	for at := len(object); at > 0; at = strings.LastIndexByte(object[:at], '.') {
		if name, ok := objectNames[object[:at]]; ok {
			return name, strings.TrimPrefix(object[at:], ".")
		}
	}
	return object, ""
}

// fillTrap fills e from a trap.
func fillTrap(e *event.Event, sender string, p *gosnmp.SnmpPacket) {
	oid := ""
	rest := make([]gosnmp.SnmpPDU, 0, len(p.Variables))
	for _, v := range p.Variables {
		switch strings.TrimPrefix(v.Name, ".") {
		case trapOID:
			oid = strings.TrimPrefix(formatValue(v.Value), ".")
		// The enterprise variable is left out.
		case enterpriseOID:
		default:
			rest = append(rest, v)
		}
	}
	if p.PDUType == gosnmp.Trap { // a v1 trap, translated as in RFC 3584
		oid = strings.TrimPrefix(p.Enterprise, ".") + ".0." + strconv.Itoa(p.SpecificTrap)
		if p.GenericTrap >= 0 && p.GenericTrap < len(genericTrapNames) {
			oid = genericTrapPrefix + strconv.Itoa(p.GenericTrap+1)
		}
		if a, err := netip.ParseAddr(p.AgentAddress); err == nil {
			e.Addr(event.ObserverIP, a)
		}
	}
	name := oid
	// A standard trap is named by its usual name, and any other by its OID.
	trapNumber, err := strconv.Atoi(strings.TrimPrefix(oid, genericTrapPrefix))
	if err == nil && trapNumber >= 1 && trapNumber <= len(genericTrapNames) {
		name = genericTrapNames[trapNumber-1]
	}
	e.Str(event.EventCode, oid)
	e.Str(event.EventAction, name)
	addValues(e, sender+" "+name, rest)
}

// addValues adds a field for each value to e, and a log line that lists all values after prefix.
func addValues(e *event.Event, prefix string, list []gosnmp.SnmpPDU) {
	line := []byte(prefix)
	for _, v := range list[:min(len(list), valuesPerEvent)] {
		name, row := splitOID(v.Name)
		value := formatValue(v.Value)
		line = fmt.Appendf(line, " %s=%s", name, value)
		// The event gets the first row index among the values. The index 0 marks a scalar object, which is in no table.
		if row != "" && row != "0" && e.TextOf("snmp.row") == "" {
			e.Str(e.Name("snmp.row"), row)
		}
		field := e.Name("snmp." + name)
		switch n := v.Value.(type) {
		case int:
			e.Int(field, int64(n))
		case uint:
			e.Uint(field, uint64(n))
		case uint32:
			e.Uint(field, uint64(n))
		case uint64:
			e.Uint(field, n)
		default:
			e.Str(field, value)
		}
	}
	e.Bytes(event.EventOriginal, line)
}

// formatValue returns a readable form of a value. Bytes that are not text are written in hexadecimal.
func formatValue(v any) string {
	switch v := v.(type) {
	case []byte:
		if strings.ContainsFunc(string(v), func(r rune) bool {
			return unicode.IsControl(r) && r != '\n' && r != '\r' && r != '\t'
		}) {
			return hex.EncodeToString(v)
		}
		return string(v) // may be GB 18030, which the receiver of the event detects
	case nil:
		return ""
	}
	return fmt.Sprint(v)
}
