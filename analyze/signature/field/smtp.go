package field

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto/mime"
	smtpproto "fengsui/capture/proto/smtp"
)

func smtpOf(v *View) *smtpproto.Transaction { return v.Tx.(*smtpproto.Transaction) }

// smtpLines returns a buffer with one value for each line of a list. The list may gain more lines, but each line is
// complete when it appears.
func smtpLines(name string, dirs Dirs, get func(t *smtpproto.Transaction) [][]byte) Buffer {
	return Buffer{
		Names: []string{name},
		Dirs:  dirs,
		Multi: true,
		Grows: true,
		Ended: alwaysEnded,
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			list := get(smtpOf(v))
			if i >= len(list) {
				return nil, false
			}
			return list[i], true
		},
	}
}

// smtp defines the buffers that SMTP rules can match. A buffer's Need is the stage that the transaction must reach
// before the buffer's value is available. Its Get returns the value with index i, or false if there is none.
func smtp() Protocol {
	singleBuffer := func(name string, need int, get func(t *smtpproto.Transaction) []byte) Buffer {
		return Buffer{
			Names: []string{name},
			Dirs:  ToServer,
			Need:  Need{flow.ToServer: need},
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				if i > 0 {
					return nil, false
				}
				data := get(smtpOf(v))
				return data, data != nil
			},
		}
	}
	const multipleMails = false // a transaction carries at most one mail
	headerNeed := Need{flow.ToServer: smtpproto.InBody}
	bodyNeed := Need{flow.ToServer: smtpproto.Done}
	return Protocol{
		App: flow.AppSMTP,
		Buffers: append([]Buffer{
			singleBuffer("smtp.helo", smtpproto.Greeted, func(t *smtpproto.Transaction) []byte { return t.Helo }),
			singleBuffer("smtp.mail_from", smtpproto.Envelope, func(t *smtpproto.Transaction) []byte {
				return t.MailFrom
			}),
			smtpLines("smtp.rcpt_to", ToServer, func(t *smtpproto.Transaction) [][]byte { return t.RcptTo }),
		},
			emailBuffers(ToServer, headerNeed, bodyNeed, multipleMails,
				func(v *View) []*mime.Mail { return oneMail(smtpOf(v).Mail) })...),
		// Rules can also name the parser's records (Frames), its points of progress (Stages) and its anomalies
		// (Events). Files is the direction in which files are transferred.
		Frames: smtpproto.Frames,
		Stages: smtpStages(),
		Files:  ToServer,
		Events: smtpproto.Anomalies,
	}
}
