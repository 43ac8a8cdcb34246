package eve

import (
	"fengsui/capture/flow"
	"fengsui/capture/jsontext"
	"fengsui/capture/proto/tls"
)

// appendTLS appends the tls object, with Suricata's extended fields.
func appendTLS(b []byte, t *tls.Transaction) []byte {
	b = append(b, `,"tls":{`...)
	if t.Resumed {
		b = appendBool(b, "session_resumed", true)
	}
	chain := t.Chain[flow.ToClient]
	if len(chain) > 0 {
		leaf := &chain[0]
		b = appendString(b, "subject", leaf.Subject)
		b = appendString(b, "issuerdn", leaf.Issuer)
		b = appendStringList(b, "subjectaltname", leaf.ListedNames())
		b = appendString(b, "serial", leaf.Serial)
		b = appendString(b, "fingerprint", leaf.Fingerprint)
	}
	b = appendString(b, "sni", t.Client.SNI)
	b = appendString(b, "version", tlsVersionName(t.Version))
	if len(chain) > 0 {
		leaf := &chain[0]
		if !leaf.NotBefore.IsZero() {
			b = append(appendUTCTime(append(appendKey(b, "notbefore"), '"'), leaf.NotBefore), '"')
		}
		if !leaf.NotAfter.IsZero() {
			b = append(appendUTCTime(append(appendKey(b, "notafter"), '"'), leaf.NotAfter), '"')
		}
	}
	if t.Client.JA3Hash != "" {
		b = beginObject(b, "ja3")
		b = appendString(b, "hash", t.Client.JA3Hash)
		b = appendString(b, "string", t.Client.JA3)
		b = append(b, '}')
	}
	if t.Server.JA3SHash != "" {
		b = beginObject(b, "ja3s")
		b = appendString(b, "hash", t.Server.JA3SHash)
		b = appendString(b, "string", t.Server.JA3S)
		b = append(b, '}')
	}
	b = appendString(b, "ja4", t.Client.JA4)
	b = appendStringList(b, "client_alpns", t.Client.ALPN)
	if len(t.Server.ALPN) > 0 {
		b = append(appendKey(b, "server_alpns"), '[')
		b = append(jsontext.WireText(b, t.Server.ALPN), ']')
	}
	if !t.Established {
		b = appendString(b, "alert", t.AlertName())
	}
	return append(b, '}')
}

// appendStringList appends a list of strings unless it is empty.
func appendStringList[T string | []byte](b []byte, key string, list []T) []byte {
	if len(list) == 0 {
		return b
	}
	b = append(appendKey(b, key), '[')
	for i, s := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = jsontext.WireText(b, s)
	}
	return append(b, ']')
}

// tlsVersionName returns the EVE name of a TLS version. It differs from tls.VersionName only for TLS 1.0.
func tlsVersionName(v uint16) string {
	if v == 0x0301 {
		return "TLSv1"
	}
	return tls.VersionName(v)
}
