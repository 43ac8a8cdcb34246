package dissect

import (
	"fmt"

	"fengsui/analyze/document/unpack"
	mailparser "fengsui/capture/proto/mime"
)

func readMail(p *Part) error {
	if mails := unpack.SplitMailbox(p.Data, partsMax+1); mails != nil {
		for i, mail := range mails {
			p.addChild(Part{Name: fmt.Sprint("mail ", i+1), Data: mail})
		}
		return nil
	}
	data := unpack.TrimMailPrefix(p.Data)
	p.addMailSigns(data)
	message, err := unpack.OpenMail(data)
	if err != nil {
		p.addChild(Part{Name: "as text", Kind: "text", Type: "text", Data: data})
		return err
	}
	// A file that only poses as a mail could hide a script in its header.
	p.Text = fmt.Append(nil, message.Header)
	p.readMembers(message.Walk(), false /* isStream */)
	return nil
}

// addMailSigns evaluates a mail as the sensor does in traffic.
func (p *Part) addMailSigns(data []byte) {
	signs, isWhole := mailparser.ReadSaved(data).FindAllSigns()
	p.MailSigns = signs
	if !isWhole {
		p.markUnread(TooLarge)
	}
	p.addFactIf(p.MailFact(), p.MailFact() != "")
}

// MailFact returns the fact to which the part's MailSigns amount, or "" if it is no unwanted mail.
func (p *Part) MailFact() string {
	if verdict := p.MailSigns.Verdict(); verdict != "" {
		return "mail-" + string(verdict)
	}
	return ""
}
