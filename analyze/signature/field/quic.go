package field

import (
	"fengsui/capture/flow"
	quicproto "fengsui/capture/proto/quic"
	tlsproto "fengsui/capture/proto/tls"
)

// quicBytes defines a rule buffer with the given keyword names for a byte field of the packet. The buffer has a single
// value, so only index 0 exists. Rules can inspect it in both directions, once the packet has been parsed (Done).
func quicBytes(get func(t *quicproto.Transaction) []byte, names ...string) Buffer {
	return Buffer{
		Names: names, Dirs: Both, Need: After(quicproto.Done),
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			t := quicTx(v)
			if t == nil || i > 0 {
				return nil, false
			}
			b := get(t)
			return b, b != nil
		},
	}
}

// quicText is like quicBytes for a string field. An empty string counts as absent.
func quicText(dirs Dirs, get func(t *quicproto.Transaction) string, names ...string) Buffer {
	return Buffer{
		Names: names, Dirs: dirs, Need: After(quicproto.Done),
		Get: func(v *View, i int, scratch []byte) ([]byte, bool) {
			t := quicTx(v)
			if t == nil || i > 0 {
				return nil, false
			}
			text := get(t)
			return append(scratch, text...), text != ""
		},
	}
}

// quicClient turns a getter on the TLS ClientHello into one on the packet. The result is "" if there is no hello.
func quicClient(get func(h *tlsproto.ClientHello) string) func(t *quicproto.Transaction) string {
	return func(t *quicproto.Transaction) string {
		if t.Client == nil {
			return ""
		}
		return get(t.Client)
	}
}

// quicServer is like quicClient for the ServerHello.
func quicServer(get func(h *tlsproto.ServerHello) string) func(t *quicproto.Transaction) string {
	return func(t *quicproto.Transaction) string {
		if t.Server == nil {
			return ""
		}
		return get(t.Server)
	}
}

// quic defines the rule keywords for QUIC. CYU is a fingerprint of Google QUIC's client hello. Its buffers are declared
// as multi-valued, although a packet has at most one value. If a rule repeats such a buffer's keyword, each occurrence
// is matched separately instead of continuing the first.
func quic() Protocol {
	return Protocol{
		App: flow.AppQUIC, Events: quicproto.Anomalies,
		Buffers: []Buffer{
			quicBytes(func(t *quicproto.Transaction) []byte { return t.Version[:] }, "quic.version"),
			quicBytes(func(t *quicproto.Transaction) []byte { return t.SNI }, "quic.sni"),
			quicBytes(func(t *quicproto.Transaction) []byte { return t.UserAgent }, "quic.ua"),
			multiValued(quicText(Both, func(t *quicproto.Transaction) string { return t.CYUHash }, "quic.cyu.hash")),
			multiValued(quicText(Both, func(t *quicproto.Transaction) string { return t.CYU }, "quic.cyu.string")),
			quicText(ToServer, quicClient(func(h *tlsproto.ClientHello) string { return h.JA3Hash }), "ja3.hash",
				"ja3_hash"),
			quicText(ToServer, quicClient(func(h *tlsproto.ClientHello) string { return h.JA3 }), "ja3.string",
				"ja3_string"),
			quicText(ToServer, quicClient(func(h *tlsproto.ClientHello) string { return h.JA4 }), "ja4.hash",
				"ja4_hash"),
			quicText(ToClient, quicServer(func(h *tlsproto.ServerHello) string { return h.JA3SHash }), "ja3s.hash"),
			quicText(ToClient, quicServer(func(h *tlsproto.ServerHello) string { return h.JA3S }), "ja3s.string"),
		},
	}
}

func quicTx(v *View) *quicproto.Transaction { return findOneSided[*quicproto.Transaction](v) }
