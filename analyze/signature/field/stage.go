package field

import (
	"fengsui/capture/flow"
	httpproto "fengsui/capture/proto/http"
	smtpproto "fengsui/capture/proto/smtp"
	sshproto "fengsui/capture/proto/ssh"
	tlsproto "fengsui/capture/proto/tls"
)

// Stage is a point that one side of a transaction passes between its start and its end. Rules refer to stages by name,
// in the app-layer-state keyword and in hooks, which tie a rule's protocol to a stage as in "http1:request_line".
type Stage struct {
	Name string
	Need int // the value of the transaction's Progress method at which the stage is reached
	// Passed reports whether a side really reached this stage, rather than skipping to the end because its flow is
	// over. v is the transaction as seen from that side. If Passed is nil, the progress alone decides.
	Passed func(v *View) bool
}

// Stages lists the stages of each direction, in order.
type Stages [2][]Stage

// bothSides gives requests and responses the same stages.
func bothSides(list ...Stage) (s Stages) {
	for dir, prefix := range [2]string{"request_", "response_"} {
		for _, stage := range list {
			stage.Name = prefix + stage.Name
			s[dir] = append(s[dir], stage)
		}
	}
	return s
}

func httpStages() Stages {
	return bothSides(
		Stage{Name: "line", Need: httpproto.InLine}, Stage{Name: "headers", Need: httpproto.InHeaders},
		Stage{Name: "body", Need: httpproto.InBody}, Stage{Name: "trailer", Need: httpproto.InTrailer},
	)
}

// httpSilent reports whether a request got no response.
func httpSilent(v *View) bool { return v.Dir == flow.ToClient && !httpOf(v).ResponseSeen }

func smtpStages() Stages {
	hasMail := func(v *View) bool { return smtpOf(v).Mail != nil }
	return bothSides(Stage{Name: "data", Need: smtpproto.InHeader, Passed: hasMail})
}

func sshStages() Stages {
	sentBanner := func(v *View) bool { return sshOf(v).Ident[v.Dir].Proto != nil }
	encrypted := func(v *View) bool { return sshOf(v).Encrypted[v.Dir] }
	return bothSides(
		Stage{Name: "in_progress"},
		// The parser has no progress value for a banner that awaits its line end, so both stages are reached together.
		Stage{Name: "banner_wait_eol", Need: sshproto.BannerDone, Passed: sentBanner},
		Stage{Name: "banner_done", Need: sshproto.BannerDone, Passed: sentBanner},
		Stage{Name: "finished", Need: sshproto.Done, Passed: encrypted},
	)
}

func tlsStages() Stages {
	sentHello := func(v *View) bool { return !tlsSilent(v) }
	encrypted := func(v *View) bool { return tlsOf(v).Encrypted[v.Dir] }
	// A side that is already complete passed the certificate stage only if it sent a chain or began to encrypt.
	passedCertificate := func(v *View) bool {
		return !v.Tx.Complete(v.Dir) || len(tlsOf(v).Chain[v.Dir]) > 0 || encrypted(v)
	}
	return Stages{
		flow.ToServer: {
			{Name: "client_in_progress"},
			{Name: "client_hello_done", Need: tlsproto.HelloDone, Passed: sentHello},
			{Name: "client_cert_done", Need: tlsproto.CertDone, Passed: passedCertificate},
			{Name: "client_handshake_done", Need: tlsproto.EncryptedPhase, Passed: encrypted},
			{Name: "client_finished", Need: tlsproto.EncryptedPhase, Passed: encrypted},
		},
		flow.ToClient: {
			{Name: "server_in_progress"},
			{Name: "server_hello", Need: tlsproto.HelloDone, Passed: sentHello},
			{Name: "server_cert_done", Need: tlsproto.CertDone, Passed: passedCertificate},
			{Name: "server_hello_done", Need: tlsproto.HandshakeDone, Passed: passedCertificate},
			{Name: "server_handshake_done", Need: tlsproto.EncryptedPhase, Passed: encrypted},
			{Name: "server_finished", Need: tlsproto.EncryptedPhase, Passed: encrypted},
		},
	}
}

// tlsSilent reports whether the view's side has sent no hello.
func tlsSilent(v *View) bool {
	if v.Dir == flow.ToServer {
		return !tlsOf(v).Client.Seen
	}
	return !tlsOf(v).Server.Seen
}
