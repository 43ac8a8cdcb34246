package notice

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"fengsui/analyze/intel/guard"
	"fengsui/analyze/intel/threat"
	"fengsui/internal/strutil"
)

// evaluator decides which mentions are hostile. It knows the habits of the whole text.
type evaluator struct {
	Options
	marksIndicators bool // the author defangs the hostile values, or lists them below a heading
	hasAccusation   bool // the text calls some value hostile
	isAboutHarm     bool // it at least speaks of an attack before some value
}

// habitValuesMin is the number of values that shows a habit of the author.
const habitValuesMin = 3

func newEvaluator(mentions []mention, options Options) evaluator {
	e := evaluator{Options: options}
	marked := 0
	for _, m := range mentions {
		if m.isDefanged || m.isListedBelow(hostile) && !m.isDigest() {
			marked++
		}
		e.hasAccusation = e.hasAccusation || m.isDefanged || m.isAccused()
		isSuspected := m.role == suspect && !m.isAside
		if m.isDefanged || m.followsHarm || m.isIntroducedAs(hostile) || isSuspected {
			e.isAboutHarm = true
		}
	}
	e.marksIndicators = marked >= habitValuesMin
	return e
}

// findReason returns why a mention is not ticked, or "".
func (e evaluator) findReason(m mention) Reason {
	switch {
	case isVersion(m):
		return Version
	case m.fault != "":
		return m.fault
	case m.isWildcard && (!m.isListed || m.role == victim): // Only in a list is 192.0.2.* a network, not a mask.
		return Damaged
	case isCalledHarmless(m):
		return Harmless
	case !m.isDigest() && isCalledVictim(m), isForgedSender(m):
		return Victim
	}
	if host := m.findHost(); host != "" && e.IsOwn != nil && e.IsOwn(host) {
		return Own
	}
	var reason Reason
	switch {
	case m.isDigest():
		reason = evaluateDigest(m)
	case m.hasAddress():
		reason = explainAddress(m)
	default:
		reason = explainName(m)
	}
	if reason == "" && !m.isDigest() && !e.hasEvidence(m) {
		reason = Unsure
	}
	if reason != "" && reason != Unsure {
		return reason
	}
	return cmp.Or(e.checkHost(m), reason)
}

// overridesSection reports whether the words next to a value accuse it, whatever its heading says.
func (m mention) overridesSection() bool {
	switch m.role {
	case hostile:
		return m.isFirm || !m.isListed
	case suspect: // An example is "访问：192.0.2.1" below 受害主机.
		return !m.isListed || m.isFirm && !m.hasKindLabel && m.section == victim
	default:
		return false
	}
}

func isCalledHarmless(m mention) bool {
	switch {
	case m.role == spared, m.isFirmly(harmless):
		return true
	case m.role == harmless && !m.isDefanged && !m.isDigest():
		return true
	case m.role == harmless && m.isDigest() && m.isInBrackets && !m.lead.accuses && !isDisguise(m.wordsBefore):
		return true
	case m.isListedBelow(spared) && m.role != hostile:
		return true
	case m.overridesSection():
		return false
	}
	return m.section == spared || m.isListedBelow(harmless)
}

// isCalledVictim asks for more evidence if the value is defanged, since few authors defang a victim's.
func isCalledVictim(m mention) bool {
	isBelowVictims := m.section == victim && !m.overridesSection()
	if m.isDefanged {
		isLabelled := m.isFirmly(victim) && (m.hasKindLabel || m.isListed)
		return isLabelled || isBelowVictims && m.isListed && m.hasAddress()
	}
	return isBelowVictims || m.role == victim && (m.isFirm || !m.isListed)
}

// isForgedSender recognises the mailbox of an authority or a school that an attacker has only claimed.
func isForgedSender(m mention) bool {
	return m.isMailbox() && isInstitution(m.findDomain()) && strutil.ContainsAny(m.wordsBefore, "伪造", "伪装", "冒用", "冒充", "假冒", "仿冒")
}

func evaluateDigest(m mention) Reason {
	isCalledKey := m.isFirmly(identifier) || m.isOnlyBelow(identifier)
	isOfPatch := m.isFirmly(remedy) || m.section == remedy && m.role.isAnyOf(noRole, fileName)
	switch {
	case isCalledKey && (!m.hasKindLabel || m.isOfCertificate()):
		return OtherID
	case isOfPatch && !readWording(cutBeforeFirst(m.wordsAfter, "，")).has(hostile):
		return Reference
	case m.isInPath && !m.isAccused():
		return FileName
	case strings.Contains(m.wordsBefore, "校验") && !m.isSuspected() && m.section != hostile: // Nobody verifies malware.
		return Unsure
	}
	return ""
}

func (m mention) isOfCertificate() bool {
	return strutil.ContainsAny(strings.ToLower(m.wordsBefore), "证书", "cert") && !m.lead.accuses
}

// explainAddress returns what the text says an address is, if that is nothing hostile.
func explainAddress(m mention) Reason {
	isLinkInAdvice := m.Kind == threat.URL && m.isOnlyBelow(reference, remedy)
	switch {
	case m.isDefanged, m.isAccused():
		return ""
	case m.isFirmly(contact), m.isOnlyBelow(contact):
		return Contact
	case m.isFirmly(reference, remedy), isLinkInAdvice:
		return Reference
	}
	return ""
}

// explainName does the same for a name or a mailbox.
func explainName(m mention) Reason {
	switch {
	case isFile(m):
		return FileName
	case m.isMailbox() && !m.isFirmly(hostile) && isPopular(m.findDomain()) && !webmailDomains()[m.findDomain()]:
		return Contact
	case m.isDefanged && isListedAsSource(m):
		return Reference
	case m.isDefanged:
		return ""
	case m.isLink:
		return Reference
	case isAccusedName(m):
		return ""
	case isContact(m):
		return Contact
	case isAdvice(m):
		return Reference
	}
	return ""
}

func isListedAsSource(m mention) bool {
	return m.isListed && (m.isFirmly(reference) || m.Kind == threat.URL && m.isOnlyBelow(reference))
}

func isAccusedName(m mention) bool {
	if m.isMailbox() && m.role == suspect && m.isInAccusation { // An example is "the ransom note is sent from".
		return true
	}
	// A heading alone does not make an authority or a school hostile.
	return m.isAccused() && (m.role == hostile || !isInstitution(m.findDomain()))
}

func isContact(m mention) bool {
	isUsedInAttack := m.lead.hasVerb && !strings.Contains(m.sentence, "请")
	isMailboxInSentence := m.isMailbox() && !m.isListed && !looksDisposable(m) && !isUsedInAttack
	isOfficialMailbox := m.isMailbox() && isInstitution(m.findDomain())
	return m.role != hostile && (m.isIntroducedAs(contact) || isMailboxInSentence || isOfficialMailbox)
}

// isAdvice reports whether a name leads to a source, a patch or an authority.
func isAdvice(m mention) bool {
	if m.role.isAnyOf(reference, remedy) || m.isCited && !m.isSuspected() || isInstitution(m.findHost()) {
		return true
	}
	return m.section.isAnyOf(reference, remedy, version) && (m.Kind == threat.URL || !m.isSuspected())
}

func isPrivate(host string) bool {
	address, err := netip.ParseAddr(host)
	return err == nil && address.IsPrivate()
}

// checkHost returns the reason if a value would match ordinary traffic, whatever the text says.
func (e evaluator) checkHost(m mention) Reason {
	isInBareList := m.isListed && !e.isAboutHarm
	g := guard.Guard{Private: e.AllowsPrivate && (m.isAccused() || isInBareList)}
	for _, o := range (Candidate{Kind: m.Kind, Value: m.Value}).Observables() {
		if g.Check(o) != "" {
			return explainRefusal(m)
		}
	}
	host := m.findHost()
	isLocal := slices.Contains([]string{"local", "lan", "internal"}, cutLastLabel(host))
	switch {
	case isLocal && !g.Private:
		return Private
	case host != "" && isPopular(host):
		return evaluatePopular(m)
	}
	return ""
}

// explainRefusal returns the reason for a value that the guard holds back.
func explainRefusal(m mention) Reason {
	isPublicNetwork := m.Kind == threat.Network && !isPrivate(cutBeforeFirst(m.Value, "/"))
	switch {
	case m.isDigest():
		return Harmless // It is the digest of an empty file.
	case m.hasAddress() && !isPublicNetwork:
		return Private
	}
	return Broad
}

// evaluatePopular decides on a value at a popular service, where only a single page can be hostile.
func evaluatePopular(m mention) Reason {
	_, address, _ := strings.Cut(m.Value, "://")
	_, page, _ := strings.Cut(address, "/")
	isCalledHostileLink := m.isFirmly(hostile) && m.hasKindLabel && !strings.HasSuffix(m.findHost(), ".gov.cn")
	isAccused := m.isAccused() || m.isListedBelow(suspect) || m.isInHarmfulBlock || m.isInAccusation && m.lead.hasVerb
	isSharedFile := sharingHosts()[strings.TrimPrefix(m.findHost(), "www.")]
	switch {
	case m.Kind != threat.URL || page == "":
		return Popular
	case m.isDefanged, isCalledHostileLink, isAccused && (isSharedFile || isDownload(page)):
		return ""
	}
	return Reference
}
