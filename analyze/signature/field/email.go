package field

import "fengsui/capture/proto/mime"

// carriedMails returns the mails that a transaction carries, in order.
type carriedMails func(v *View) []*mime.Mail

// oneMail makes a list of at most one mail.
func oneMail(m *mime.Mail) []*mime.Mail {
	if m == nil {
		return nil
	}
	return []*mime.Mail{m}
}

// valueAt returns the i-th value across all mails whose header is complete. get returns the k-th value of one mail, or
// false if the mail has no more. The values of the first mail are counted first, then those of the second, and so on.
func (mails carriedMails) valueAt(v *View, i int, get func(m *mime.Mail, k int) ([]byte, bool)) ([]byte, bool) {
	for _, m := range mails(v) {
		if !m.HeaderDone {
			continue
		}
		for k := 0; ; k++ {
			data, ok := get(m, k)
			if !ok {
				break
			}
			if i == 0 {
				return data, true
			}
			i--
		}
	}
	return nil, false
}

// emailBuffers returns the email keywords, for any protocol that carries mail in the directions dirs. headerNeed and
// bodyNeed are the parser progress at which values from the header and from the body are final.
//
// severalMails means that a transaction may carry several mails. A buffer then has several values (Multi), and gains
// more with each mail (Grows).
func emailBuffers(dirs Dirs, headerNeed, bodyNeed Need, severalMails bool, mails carriedMails) []Buffer {
	// A value never changes once it is present, so it can be matched at once although more values may follow.
	// alwaysEnded tells the engine so.
	var ended func(*View, int) bool
	if severalMails {
		ended = alwaysEnded
	}
	// headerBuffer returns the buffer for a header of which each mail has one value.
	headerBuffer := func(name, header string) Buffer {
		return Buffer{
			Names: []string{name},
			Dirs:  dirs,
			Need:  headerNeed,
			Multi: severalMails,
			Grows: severalMails,
			Ended: ended,
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				return mails.valueAt(v, i, func(m *mime.Mail, k int) ([]byte, bool) {
					if k > 0 {
						return nil, false
					}
					return m.Value(header)
				})
			},
		}
	}
	return []Buffer{
		headerBuffer("email.from", "from"),
		headerBuffer("email.to", "to"),
		headerBuffer("email.cc", "cc"),
		headerBuffer("email.subject", "subject"),
		headerBuffer("email.date", "date"),
		headerBuffer("email.message_id", "message-id"),
		headerBuffer("email.x_mailer", "x-mailer"),
		{
			Names: []string{"email.received"},
			Dirs:  dirs,
			Need:  headerNeed,
			Multi: true,
			Grows: severalMails,
			Ended: ended,
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				return mails.valueAt(v, i, func(m *mime.Mail, k int) ([]byte, bool) { return m.Nth("received", k) })
			},
		},
		{
			// The URLs are the links in a mail's text, so even a single mail gains values after its header.
			Names: []string{"email.url"},
			Dirs:  dirs,
			Need:  headerNeed,
			Multi: true,
			Grows: true,
			Ended: alwaysEnded,
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				return mails.valueAt(v, i, func(m *mime.Mail, k int) ([]byte, bool) {
					if k >= len(m.URLs) {
						return nil, false
					}
					return m.URLs[k], true
				})
			},
		},
		{
			Names: []string{"email.body_md5"},
			Dirs:  dirs,
			Need:  bodyNeed,
			Multi: severalMails,
			Grows: severalMails,
			Ended: ended,
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				return mails.valueAt(v, i, func(m *mime.Mail, k int) ([]byte, bool) {
					return m.BodyMD5, k == 0 && m.BodyMD5 != nil
				})
			},
		},
	}
}
