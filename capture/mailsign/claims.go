package mailsign

import (
	"slices"
	"strings"

	"fengsui/capture/event"
	"fengsui/internal/lazyregexp"
)

// Any sender can say that a mail is a newsletter, a forward, a bounce, a warning or a confirmation. So this file
// accepts such a claim only from a mail that makes no demand of its own on the reader.

// demands are the signs that no claim excuses.
const demands = fraudLures | asksSecrets | qrCode | programSigns | webPageFile

// These patterns and lists are read-only.
var (
	failureReport = lazyregexp.New(`\b(?:[45]\.\d\.\d+|55[0-4]|45[0-2])\b|undeliver|not be delivered|退信|投递失败|无法发送到`)
	quotation     = lazyregexp.New(`“[^”]*”|「[^」]*」|"[^"\n]*"`)
	// reportingWords show that a sentence describes a lure, or says what to do after one.
	reportingWords = splitWords("声称|谎称|邮件称|为由|为名|名义|诱导|诱骗|骗取|此类|主题为|如发现|如收到|如已|若已|一旦",
		"claim|pretend|attacker|such mail|if you receive|if you have")
	mailAdminWords = splitWords("系统管理|网络管理|邮箱|邮件|邮局|信息中心|网络中心|it部",
		"system admin|mail admin|postmaster|helpdesk|help desk|webmail|it support")
	addressingWords = splitWords("您|你|请|各位|点击|your |click")
)

// readListClaims sets isBulk and isForwarded. found holds the signs of the text and the attachments.
func (m *mail) readListClaims(found Signs) {
	isBulk := m.header("list-id")+m.header("list-unsubscribe")+m.header("list-post") != ""
	isForwarded := splitWords("srs0", "srs1", "+caf_=").occurIn(m.envelopeAddress()) ||
		m.header("resent-from")+m.header("x-forwarded-to")+m.header("list-id") != ""
	if (isBulk || isForwarded) && !m.makesDemand(found) {
		m.isBulk = isBulk
		m.isForwarded = isForwarded
	}
}

// makesDemand reports whether a mail wants more from its reader than a newsletter or a discussion does.
func (m *mail) makesDemand(found Signs) bool {
	const openingBytes = 800
	opening := m.text[:min(len(m.text), openingBytes)]
	if m.isOwn(m.sender) && !m.isVerified {
		// The claim would make an office's address genuine, so the mail must offer nothing to open either.
		hasAttachment := m.event.Find(event.EmailAttachmentsFileName) != nil
		hasReplyElsewhere := isPublicMail(domainOf(m.field(event.EmailReplyToAddress)))
		if found.has(mailboxLure) || hasAttachment || hasReplyElsewhere || slices.ContainsFunc(m.links, m.isDoubtfulLink) {
			return true
		}
	} else if len(m.text) > openingBytes {
		// A long text has the words of a lure by chance. A real lure stands where the reader begins.
		found &= findWordSigns(opening) | programSigns | webPageFile
	}
	hasAuthority := adminWords.occurIn(m.name) || payrollWords.occurIn(m.name)
	isUrged := found.has(callToAct|pressure) && len(m.links) > 0 && addressingWords.occurIn(opening)
	return found.has(demands) || found.has(phishingLures&^documentLure) && (isUrged || hasAuthority) ||
		found.has(pressure) && paymentWords.occurIn(opening)
}

// isDoubtfulLink reports whether a link is none that an office's newsletter would have.
func (m *mail) isDoubtfulLink(l link) bool {
	_, host := l.parseTarget()
	return host != "" && !m.isTrusted(host) && (!isTrackingHost(host) || m.hasFailedAuthentication())
}

// excuseRepeatedLure removes the signs that a warning or a bounce has because it repeats a lure. Only a genuine sender
// may also repeat its links.
func (m *mail) excuseRepeatedLure(signs Signs, isGenuine bool) Signs {
	const wording = phishingLures | fraudLures | advertising | asksSecrets | qrCode | pressure | callToAct |
		wallet | outsider | foreignLink
	const deceptiveLinks = linkSigns &^ (foreignLink | linkTextDiffers)
	isWarning := warningWords.occurIn(m.subject) || isGenuine && warningWords.countIn(m.text) > 1
	isWarning = isWarning && (isGenuine && m.isVerified || !hasLureInOwnWords(m.text))
	invitesClick := signs.has(foreignLink) && signs.has(callToAct)
	switch {
	case isWarning && isGenuine:
		return signs &^ (wording | linkSigns | programLink)
	case m.isBounce && !signs.has(demands|deceptiveLinks) && !invitesClick:
		return signs &^ (wording | posesAsStaff | noRecipient)
	case isWarning && !signs.has(senderSigns&^posesAsOffice|linkSigns|programSigns):
		return signs &^ wording
	}
	return signs
}

// hasLureInOwnWords reports whether a text still lures without its quotations and the sentences that warn.
func hasLureInOwnWords(text string) bool {
	subject, body, _ := strings.Cut(quotation.ReplaceAllString(text, ""), "\n")
	sentences := slices.DeleteFunc(strings.Split(strings.ReplaceAll(body, ". ", "\n"), "\n"), func(sentence string) bool {
		return warningWords.occurIn(sentence) || reportingWords.occurIn(sentence)
	})
	own := findWordSigns(strings.Join(sentences, "\n"))
	all := findWordSigns(subject + "\n" + strings.Join(sentences, "\n"))
	isUrged := own.has(phishingLures&^documentLure) && own.has(callToAct)
	return own.has(fraudLures) || isUrged || all.has(phishingLures) && (own.has(asksSecrets) || all.has(qrCode))
}

// mayBeConfirmation reports whether a mail can be a service's confirmation of an address or its one-time code.
func (m *mail) mayBeConfirmation(found Signs) bool {
	const disguises = senderSigns&^(posesAsStaff|posesAsOffice|ownSender) | linkSigns&^(foreignLink|linkTextDiffers)
	isAdmin := mailAdminWords.occurIn(m.name) || slices.Contains(splitWords("管理员|admin|administrator"), strings.Trim(m.name, `" `))
	return !found.has(disguises) && !m.isAnonymous() && !isAdmin
}

func (m *mail) leavesSendersSite(l link) bool {
	_, host := l.parseTarget()
	return host != "" && registeredDomain(host) != registeredDomain(m.sender)
}
