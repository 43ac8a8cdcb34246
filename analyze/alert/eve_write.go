package alert

import (
	"encoding/hex"
	"encoding/json"
	"net/netip"
	"slices"
	"strconv"
	"time"
)

// AppendEVE appends the alert in Suricata's EVE format, as one JSON line without the line end. The output equals that
// of encoding/json for type eve, but uses no reflection.
//
// Each helper takes a prefix, which is the literal JSON text that precedes the value.
func (a *Alert) AppendEVE(dst []byte) ([]byte, error) {
	hasPorts := a.Proto == "TCP" || a.Proto == "UDP" || a.Proto == "SCTP"
	dst = appendTime(dst, `{"timestamp":`, a.Time)
	if a.FlowID != 0 {
		dst = appendNumber(dst, `,"flow_id":`, a.FlowID)
	}
	if a.PacketNumber != 0 {
		dst = appendNumber(dst, `,"pcap_cnt":`, a.PacketNumber)
	}
	dst = appendEndpoint(dst, `,"event_type":"alert","src_ip":`, `,"src_port":`, a.Src, hasPorts)
	dst = appendEndpoint(dst, `,"dest_ip":`, `,"dest_port":`, a.Dst, hasPorts)
	dst = appendText(dst, `,"proto":`, a.Proto)
	if a.HasTx {
		dst = appendNumber(dst, `,"tx_id":`, a.TxID)
	}
	dst = a.appendRule(dst)
	if a.Target != SideUnknown && a.Src.IsValid() && a.Dst.IsValid() {
		// a.Target is the side that is attacked. In EVE, "source" is the attacker and "target" is the victim.
		source, target := a.Src, a.Dst
		if a.Target == SideSource {
			source, target = target, source
		}
		dst = appendEndpoint(dst, `,"source":{"ip":`, `,"port":`, source, hasPorts)
		dst = appendEndpoint(dst, `},"target":{"ip":`, `,"port":`, target, hasPorts)
		dst = append(dst, '}') // ends the "target" object
	}
	dst = append(dst, '}') // ends the "alert" object that appendRule began
	if a.AppProto != "" {
		dst = appendText(dst, `,"app_proto":`, a.AppProto)
	}
	return append(a.appendFengsuiObject(dst), '}'), nil
}

// appendRule appends the "alert" object without its closing brace.
func (a *Alert) appendRule(dst []byte) []byte {
	dst = appendText(dst, `,"alert":{"action":`, a.Action)
	dst = appendNumber(dst, `,"gid":`, uint64(a.GID))
	dst = appendNumber(dst, `,"signature_id":`, uint64(a.SID))
	dst = appendNumber(dst, `,"rev":`, uint64(a.Rev))
	dst = appendText(dst, `,"signature":`, a.Msg)
	dst = appendText(dst, `,"category":`, a.Class)
	dst = strconv.AppendInt(append(dst, `,"severity":`...), int64(a.Severity), 10)
	if len(a.Metadata) == 0 {
		return dst
	}
	keys := make([]string, 0, 16)
	for key := range a.Metadata {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	prefix := `,"metadata":{`
	for _, key := range keys {
		dst = appendText(dst, prefix, key)
		dst = append(dst, ':')
		dst = appendList(dst, a.Metadata[key])
		prefix = ","
	}
	return append(dst, '}')
}

// appendFengsuiObject appends the "fengsui" object, which holds the fields that Suricata's format lacks.
func (a *Alert) appendFengsuiObject(dst []byte) []byte {
	dst = hex.AppendEncode(append(dst, `,"fengsui":{"id":"`...), a.ID[:])
	dst = appendText(dst, `","detector":`, a.Detector)
	if a.Indicator != "" {
		dst = appendText(dst, `,"indicator":`, a.Indicator)
	}
	if a.Outcome != "" {
		dst = appendText(dst, `,"outcome":`, string(a.Outcome))
	}
	if a.Count > 1 {
		dst = appendNumber(dst, `,"count":`, a.Count)
		dst = appendTime(dst, `,"first":`, a.First)
		dst = appendTime(dst, `,"last":`, a.Last)
	}
	return append(dst, '}')
}

func appendList(dst []byte, values []string) []byte {
	if values == nil {
		return append(dst, "null"...)
	}
	dst = append(dst, '[')
	prefix := ""
	for _, v := range values {
		dst = appendText(dst, prefix, v)
		prefix = ","
	}
	return append(dst, ']')
}

func appendEndpoint(dst []byte, addrPrefix, portPrefix string, endpoint netip.AddrPort, withPort bool) []byte {
	// An IPv6 zone is arbitrary text, so it may need escaping.
	if addr := endpoint.Addr(); addr.Zone() != "" {
		dst = appendText(dst, addrPrefix, addr.String())
	} else {
		dst = append(dst, addrPrefix...)
		dst = append(dst, '"')
		dst = addr.AppendTo(dst)
		dst = append(dst, '"')
	}
	if withPort {
		dst = appendNumber(dst, portPrefix, uint64(endpoint.Port()))
	}
	return dst
}

func appendNumber(dst []byte, prefix string, n uint64) []byte {
	return strconv.AppendUint(append(dst, prefix...), n, 10)
}

func appendTime(dst []byte, prefix string, t time.Time) []byte {
	dst = append(dst, prefix...)
	dst = append(dst, '"')
	dst = t.AppendFormat(dst, timestampLayout)
	return append(dst, '"')
}

// appendText appends prefix and then text as a JSON string. It calls encoding/json only if text may need escaping.
func appendText(dst []byte, prefix, text string) []byte {
	dst = append(dst, prefix...)
	for i := range len(text) {
		if c := text[i]; c < ' ' || c > '~' || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&' {
			quoted, _ := json.Marshal(text) // a string always encodes
			return append(dst, quoted...)
		}
	}
	return append(append(append(dst, '"'), text...), '"')
}
