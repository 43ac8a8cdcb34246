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
		Buffers: emailBuffers(ToClient, Need{0, pop3proto.InBody}, Need{0, pop3proto.Done}, false,
			func(v *View) []*mime.Mail {
				return oneMail(v.Tx.(*pop3proto.Transaction).Mail)
			}),
		Files:  ToClient,
		Events: pop3proto.Anomalies,
	}
}
