package field

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto/mime"
	pop3proto "fengsui/capture/proto/pop3"
)

// pop3 returns the rule keywords of POP3. They are only the general email and file keywords, since Suricata has none
// that are specific to POP3. A transaction carries at most one mail, from the server.
func pop3() Protocol {
	return Protocol{
		App: flow.AppPOP3,
		// Each Need gives the parser progress, to the server and to the client, at which a value is final. The mail's
		// headers are final once its body has begun, and the body once the transaction is done. false means that a
		// transaction cannot carry several mails.
		Buffers: emailBuffers(ToClient, Need{0, pop3proto.InBody}, Need{0, pop3proto.Done}, false,
			func(v *View) []*mime.Mail {
				return oneMail(v.Tx.(*pop3proto.Transaction).Mail)
			}),
		// Files is the direction in which attachments travel. Events lists the names that the keyword app-layer-event
		// accepts.
		Files:  ToClient,
		Events: pop3proto.Anomalies,
	}
}
