package field

import (
	"fengsui/capture/flow"
	tlsproto "fengsui/capture/proto/tls"
)

// tlcp returns the rule keywords of TLCP, the Chinese variant of TLS. TLCP shares the transactions and keywords of TLS,
// and adds keywords for its separate encryption certificate and its cipher suite. These have a single value, so Get
// fails for an index i above 0.
func tlcp() Protocol {
	p := tls()
	// With an empty prefix, events are named after the protocol.
	p.App = flow.AppTLCP
	p.EventPrefix = ""
	encCertBuffer := func(name string, get func(c *tlsproto.Certificate) string) Buffer {
		return Buffer{
			Names: []string{name}, Dirs: Both, Need: After(tlsproto.CertDone),
			Get: func(v *View, i int, scratch []byte) ([]byte, bool) {
				c := tlsOf(v).EncryptionCertificate(v.Dir)
				if c == nil || i > 0 {
					return nil, false
				}
				s := get(c)
				return append(scratch, s...), s != ""
			},
		}
	}
	p.Buffers = append(p.Buffers,
		encCertBuffer("tlcp.enc_cert_subject", func(c *tlsproto.Certificate) string { return c.Subject }),
		encCertBuffer("tlcp.enc_cert_serial", func(c *tlsproto.Certificate) string { return c.Serial }),
		Buffer{
			Names: []string{"tlcp.cipher"}, Dirs: ToClient, Need: After(tlsproto.HelloDone),
			Get: func(v *View, i int, scratch []byte) ([]byte, bool) {
				s := &tlsOf(v).Server
				if i > 0 || !s.Seen {
					return nil, false
				}
				return append(scratch, tlsproto.SuiteNameTLCP(s.Cipher)...), true
			},
		},
	)
	return p
}
