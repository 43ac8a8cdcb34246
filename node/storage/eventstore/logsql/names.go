package logsql

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"fengsui/analyze/alert"
	"fengsui/analyze/hostmap"
	"fengsui/node/infra/alertkind"
)

const (
	hostField       = "host.name"
	userField       = "user.name"
	unitField       = metadataPrefix + "fengsui_unit"
	victimField     = "fengsui.alert.victim"
	alertHostField  = metadataPrefix + alert.LabelHost
	alertUserField  = metadataPrefix + alert.LabelAccount
	alertHostDomain = metadataPrefix + alert.LabelHostDomain
)

// accountFields hold the names of users. The list is read-only.
var accountFields = []string{
	userField, "user.target.name", "user.effective.name", "winlog.event_data.User", "winlog.event_data.TargetUserName",
	"winlog.event_data.SubjectUserName", "fengsui.session.account", "fengsui.db.user", "fengsui.smb.ntlmssp.user",
	"fengsui.krb5.cname", "url.username", "fengsui.tns.os_user",
}

// otherNameFields hold the names of hosts, domains and programs. The list is read-only.
var otherNameFields = []string{
	hostField, "host.hostname", "winlog.computer_name", "observer.hostname", "agent.name", "source.domain", "destination.domain",
	"winlog.event_data.Workstation", "winlog.event_data.WorkstationName", "fengsui.dhcp.hostname", "fengsui.db.client_host",
	"fengsui.smb.ntlmssp.host", "fengsui.smb.ntlmssp.server", "user.domain", "user.target.domain",
	"process.name", "process.executable", "process.parent.name", "process.parent.executable", "process.pe.original_file_name",
	"winlog.event_data.SourceImage", "winlog.event_data.TargetImage", "winlog.event_data.ImagePath",
	"winlog.event_data.ProcessName", "winlog.event_data.NewProcessName", "winlog.event_data.ParentProcessName",
	"winlog.event_data.TargetDomainName", "winlog.event_data.SubjectDomainName", "winlog.event_data.TargetServerName",
	"log.syslog.appname", "fengsui.smb.ntlmssp.domain", "fengsui.dhcp.domain", "user.email",
	alertHostField, alertUserField,
}

// domainFields hold the domains in traffic. They are not among otherNameFields, because people search months of them for
// long lists, which needs short filters and the index. The list is read-only.
var domainFields = []string{"dns.question.name", "url.domain", "tls.client.server_name", "fengsui.quic.sni"}

// matchDomainInAnyCase returns a filter for field:domain, or nil for another term.
func matchDomainInAnyCase(n *Node) *Node {
	if !slices.Contains(domainFields, n.Field) || !strings.ContainsFunc(n.Text(), hasCase) {
		return nil
	}
	return newTerm("i", n.Field, n.Text())
}

// programSiblings has the fields that hold a program. Each maps to the fields that pages show in a record without it.
// It is read-only.
var programSiblings = map[string][]string{
	"process.executable": {"process.name"}, "process.name": {"process.executable"},
	"process.parent.executable": {"process.parent.name"}, "process.parent.name": {"process.parent.executable"},
	"winlog.event_data.SourceImage": nil, "winlog.event_data.TargetImage": nil, "winlog.event_data.ProcessName": nil,
	"winlog.event_data.NewProcessName": nil, "winlog.event_data.ParentProcessName": nil,
}

// matchPrograms returns the filters for the programs whose names fit a regular expression, whatever their folder, and
// with or without .exe.
func matchPrograms(field, name string) []*Node {
	pattern := `(?i)(?:^|[\\/])` + name + `(?:\.exe)?$`
	filters := []*Node{newTerm(KindRegexp, field, pattern)}
	for _, sibling := range programSiblings[field] {
		filters = append(filters, join(KindAnd, newTerm(KindEqual, field, ""), newTerm(KindRegexp, sibling, pattern)))
	}
	return filters
}

// IsOtherHostField reports whether a search for host.name reads a field too, because some logs have the name only there.
func IsOtherHostField(field string) bool {
	return field == "winlog.computer_name" || field == "host.hostname"
}

// holdsNames reports whether a field has the name of a host, a user or a program. Systems write those in any case.
func holdsNames(field string) bool {
	return slices.Contains(otherNameFields, field) || slices.Contains(accountFields, field)
}

// isNameTerm reports whether a term looks for a name, and is not one of the exact filters := and in().
func isNameTerm(n *Node) bool {
	isEquality := n.Kind == kindComparison && n.Operator == "="
	isText := slices.Contains([]Kind{KindPhrase, KindPrefix, KindSubstring, kindPattern}, n.Kind)
	isContains := n.Kind == kindComparison && n.Operator == "~"
	return (isEquality || isText || isContains) && holdsNames(n.Field) && strings.Trim(n.Text(), "*") != ""
}

// isWholeName reports whether a term is field=name, without wildcards.
func isWholeName(n *Node) bool {
	return isNameTerm(n) && n.Kind == kindComparison && n.Operator == "=" && !hasWildcards(n)
}

func (e *expander) mayReadAlerts() bool { return e.store == Alerts || e.store == AllStores }

// expandName expands a term for which isNameTerm holds.
func (e *expander) expandName(n *Node, around polarity) (*Node, error) {
	if isWholeName(n) {
		return e.expandWholeNames(n, n.Args), nil
	}
	terms := []*Node{n}
	if label := findAlertLabel(n.Field); label != "" && e.mayReadAlerts() {
		terms = append(terms, n.withField(label))
	}
	var alternatives []*Node
	for _, term := range terms {
		// A label is stored as a list in JSON.
		if strings.HasPrefix(term.Field, metadataPrefix) && strings.Contains(term.Text(), `\`) {
			term = term.clone()
			term.Args = []string{strings.ReplaceAll(term.Text(), `\`, `\\`)}
			term.source = ""
		}
		expanded, err := e.expandField(term, around)
		if err != nil {
			return nil, err
		}
		alternatives = append(alternatives, expanded, matchInAnyCase(term, around))
	}
	if n.Kind == KindPhrase {
		return join(KindOr, append(alternatives, e.matchOwners(n.Field, n.Args)...)...), nil
	}
	if _, isProgram := programSiblings[n.Field]; isProgram {
		alternatives = append(alternatives, matchProgramPattern(n)...)
	}
	return join(KindOr, alternatives...), nil
}

// matchProgramPattern is like matchPrograms, for a term with wildcards or for a part of a name.
func matchProgramPattern(n *Node) []*Node {
	switch {
	case n.Kind == KindSubstring, n.Operator == "~":
		return matchPrograms(n.Field, ".*"+regexp.QuoteMeta(n.Text())+".*")
	case n.Kind == KindPrefix:
		return matchPrograms(n.Field, regexp.QuoteMeta(n.Text())+".*")
	}
	return matchPrograms(n.Field, translateStars(n.Text()))
}

// findAlertLabel returns the field in which an alert has what a log has in field, or "".
func findAlertLabel(field string) string {
	switch field {
	case hostField:
		return alertHostField
	case userField:
		return alertUserField
	}
	return ""
}

// matchInAnyCase returns what expandField does not find of a part of a name, or nil.
func matchInAnyCase(n *Node, around polarity) *Node {
	switch {
	case !strings.ContainsFunc(n.Text(), hasCase):
		return nil
	case n.Kind == KindSubstring:
		return newContains(n.Field, n.Text())
	case n.Kind == kindComparison && n.Operator == "=" && strings.HasPrefix(n.Field, metadataPrefix):
		return newTerm(KindRegexp, n.Field, `(?i)"`+translateStars(n.Text())+`"`)
	case n.Kind == kindComparison && n.Operator == "=":
		return newTerm(KindRegexp, n.Field, "(?i)^"+translateStars(n.Text())+"$")
	// A negated word is not widened.
	case around.isNegated && (n.Kind == KindPhrase || n.Kind == KindPrefix):
		return wordInTextFilter(n)
	}
	return nil
}

// expandWholeNames expands field=name, and field in (names).
func (e *expander) expandWholeNames(n *Node, names []string) *Node {
	var exact []*Node
	for _, name := range names {
		exact = append(exact, newTerm(KindEqual, n.Field, name))
	}
	alternatives := []*Node{mergeAlternatives(exact)}
	if strings.HasPrefix(n.Field, metadataPrefix) {
		alternatives = append(alternatives, matchListItems(n.Field, names))
	} else if slices.ContainsFunc(names, func(name string) bool { return strings.ContainsFunc(name, hasCase) }) {
		alternatives[0] = alternatives[0].asRedundant() // it finds the encrypted values
		alternatives = append(alternatives, newTerm(KindRegexp, n.Field, "(?i)^"+formatAlternatives(names)+"$"))
	}
	if len(names) == 1 {
		alternatives = append(alternatives, e.matchNetwork(n.Field, names[0], true /* wholeValue */)...)
	}
	return join(KindOr, append(alternatives, e.matchOwners(n.Field, names)...)...)
}

// listWholeNames returns the names of a list such as host.name in (a, b), or nil for any other list.
func listWholeNames(list *Node) (names []string) {
	for _, item := range list.Parts {
		_, isNetwork := networkOf(item.Text())
		if !isWholeName(item) || isNetwork {
			return nil
		}
		names = append(names, item.Text())
	}
	return names
}

func formatAlternatives(texts []string) string {
	if len(texts) == 1 {
		return regexp.QuoteMeta(texts[0])
	}
	return "(?:" + joinLiterals(texts, "|") + ")"
}

func matchListItems(field string, names []string) *Node {
	items := strings.ReplaceAll(formatAlternatives(names), `\\`, `\\\\`)
	return newTerm(KindRegexp, field, `(?i)"`+items+`"`)
}

// matchOwners returns the filters for the records of the hosts or users with some names, however these write them.
func (e *expander) matchOwners(field string, names []string) []*Node {
	if field == hostField {
		return e.matchHosts(names)
	}
	if _, isProgram := programSiblings[field]; isProgram {
		return matchPrograms(field, formatAlternatives(names))
	}
	if !slices.Contains(accountFields, field) {
		return nil
	}
	var spellings []string
	var filters []*Node
	for _, name := range names {
		// Pages write an account with its domain or its host, which most logs have in a field of its own.
		if owner, user, hasOwner := strings.Cut(name, `\`); hasOwner && field == userField && owner != "" && user != "" {
			pattern := "(?i)^" + regexp.QuoteMeta(owner) + `(?:\.|$)`
			filters = append(filters, join(KindAnd,
				newTerm(KindRegexp, field, `(?i)(?:^|\\)`+regexp.QuoteMeta(user)+"$"),
				join(KindOr, newTerm(KindRegexp, "user.domain", pattern), newTerm(KindRegexp, hostField, pattern))))
		}
		for _, spelling := range []string{strings.ToLower(name), strings.ToUpper(name), capitalize(name)} {
			if spelling != name {
				spellings = appendOnce(spellings, spelling)
			}
		}
	}
	// An encrypted name can be found only in a given spelling.
	if len(names) == 1 && spellings != nil {
		filters = append(filters, newTerm(KindIn, field, spellings...).asRedundant())
	}
	if field == userField && e.mayReadAlerts() {
		items := strings.ReplaceAll(formatAlternatives(names), `\\`, `\\\\`)
		filters = append(filters, newTerm(KindRegexp, alertUserField, `(?i)["\\]`+items+`"`))
	}
	return filters
}

func capitalize(name string) string {
	first, size := utf8.DecodeRuneInString(name)
	return string(unicode.ToUpper(first)) + strings.ToLower(name[size:])
}

// matchHosts returns the filters for the records that [hostmap.HostOf] gives to the hosts with some names.
func (e *expander) matchHosts(names []string) (filters []*Node) {
	byDomain := map[string][]string{}
	var domains []string
	for _, name := range names {
		short, domain, _ := strings.Cut(hostmap.FullName(name), ".")
		if short == "" {
			// A host without a name is known by its address.
			if e.mayReadAlerts() {
				filters = append(filters, matchListItems(alertHostField, []string{name}))
			}
			continue
		}
		domains = appendOnce(domains, domain)
		byDomain[domain] = appendOnce(appendOnce(byDomain[domain], short), foldWidth(short))
	}
	for _, domain := range domains {
		// The small letter of İ is i, but regular expressions do not know that.
		short := strings.ReplaceAll(formatAlternatives(byDomain[domain]), "i", "[iİ]")
		filters = append(filters, e.matchHostsOfDomain(short, domain)...)
	}
	return filters
}

// matchHostsOfDomain takes a regular expression for short names, and a domain, which may be "" for any.
func (e *expander) matchHostsOfDomain(short, domain string) (filters []*Node) {
	name := short + `\$?(?:[.．。][^",]*)?`
	if domain != "" {
		name = short + `(?:\.` + regexp.QuoteMeta(domain) + `)?\.?`
	}
	if e.store != Alerts {
		// A field has one name, and a dot is far cheaper to compile than a negated class.
		whole := "(?i)^" + strings.Replace(name, `[^",]*`, ".*", 1) + "$"
		filters = append(filters, newTerm(KindRegexp, hostField, whole), newTerm(KindRegexp, "winlog.computer_name", whole),
			join(KindAnd, newTerm(KindEqual, hostField, ""), newTerm(KindRegexp, "host.hostname", whole)))
	}
	if !e.mayReadAlerts() {
		return filters
	}
	// Alerts of earlier releases name their host only in the entity.
	inAlerts := join(KindOr,
		newTerm(KindRegexp, alertHostField, `(?i)"`+name+`"`),
		newTerm(KindRegexp, "fengsui.alert.entity", `(?i)(?:^|, )(?:host|computer):`+name+`(?:, |$)`))
	if domain != "" {
		inDomain := join(KindOr, newTerm(KindEqual, alertHostDomain, ""), matchListItems(alertHostDomain, []string{domain}))
		inAlerts = join(KindAnd, inAlerts, inDomain)
	}
	return append(filters, inAlerts)
}

// isVictimName reports whether a term asks for the victim by the name of its host, which lists show if it has no address.
func isVictimName(n *Node) bool {
	isWhole := n.Kind == KindPhrase || n.Kind == kindComparison && n.Operator == "=" && !hasWildcards(n)
	isName := strings.ContainsFunc(n.Text(), unicode.IsLetter) && !strings.ContainsAny(n.Text(), ":,，、") && !fourNumbers.MatchString(n.Text())
	return n.Field == victimField && isWhole && isName
}

// broadLabels holds the words by which pages call a value that records have in several fields. It is read-only.
var broadLabels = map[string][]string{
	"账号": broadAccountFields, "帐号": broadAccountFields, "账户": broadAccountFields, "用户": broadAccountFields,
	"主机": {hostField}, "计算机名": {hostField},
	"域名": {"dns.question.name", "url.domain", "tls.client.server_name", "destination.domain", "threat.indicator.name"},
}

var broadAccountFields = []string{userField, "user.target.name", "winlog.event_data.User", "winlog.event_data.TargetUserName"}

func isBroadLabel(n *Node) bool { return !n.isFieldQuoted && broadLabels[n.Field] != nil }

// expandBroadLabel also finds a sender's own field of that name, and the same words in the text of a log.
func (e *expander) expandBroadLabel(n *Node, around polarity) (*Node, error) {
	var alternatives []*Node
	for _, field := range append(slices.Clone(broadLabels[n.Field]), n.Field) {
		term := n.withField(field)
		expand := e.expandField
		if isNameTerm(term) {
			expand = e.expandName
		}
		expanded, err := expand(term, around)
		if err != nil {
			return nil, err
		}
		alternatives = append(alternatives, expanded)
		switch {
		case n.Field != "域名" || holdsNames(field):
		case n.Kind != KindPhrase:
			alternatives = append(alternatives, matchInAnyCase(term, around))
		case !slices.Contains(domainFields, field) && strings.ContainsFunc(n.Text(), hasCase):
			alternatives = append(alternatives, newTerm("i", field, n.Text()))
		}
	}
	if n.Kind == KindPhrase && n.Text() != "" {
		alternatives = append(alternatives, newTerm(KindSubstring, "event.original", n.Field+"："+n.Text()))
	}
	e.result.MayMatchWithoutFields = true
	return join(KindOr, alternatives...), nil
}

// summaryFields are the fields whose values a row's summary shows as words. The list is read-only.
var summaryFields = []string{
	"event.reason", "fengsui.login.result", "event.outcome", "fengsui.db.outcome", "dns.response_code", "winlog.event_data.LogonType",
}

// matchShownWord returns a filter for the records whose summary shows a word that they do not have, or nil.
func (e *expander) matchShownWord(n *Node) *Node {
	switch {
	case !isLoose(n):
		return nil
	case !hasHan(n.Text()):
		return e.matchAlertWord(n.Text())
	}
	// A summary writes 失败（密码错误）.
	word := n.Text()
	if reason, ok := strings.CutPrefix(word, "失败（"); ok {
		word = strings.TrimSuffix(reason, "）")
	}
	filters := []*Node{e.matchAlertWord(word)}
	if severity, ok := parseSeverity(word); ok && severity > 0 {
		filters = append(filters, newTerm(KindEqual, severityField, formatNumber(uint64(severity))))
	}
	if e.mayReadAlerts() {
		filters = append(filters, findStoredValues("fengsui.alert.outcome", word))
	}
	if e.store == Alerts {
		return join(KindOr, filters...)
	}
	for _, field := range summaryFields {
		isLeftOut := field == "dns.response_code" && word == "成功" ||
			field == "winlog.event_data.LogonType" && !strings.HasSuffix(word, "登录")
		if !isLeftOut {
			filters = append(filters, findStoredValues(field, word))
		}
	}
	if word == "放行" || word == "拦截" {
		filters = append(filters, findStoredValues("event.action", word), findStoredValues("event.type", word))
	}
	// People join the two words of a login's summary.
	if outcome, ok := strings.CutPrefix(word, "登录"); ok && (outcome == "成功" || outcome == "失败") {
		filters = append(filters, findStoredValues("fengsui.login.result", outcome),
			join(KindAnd, newTerm(KindIn, "event.category", "authentication"), findStoredValues("event.outcome", outcome)))
	}
	return join(KindOr, filters...)
}

// matchAlertWord returns a filter for the alerts whose kind or stage is a word, or nil. Single English words are too
// common in titles to mean that.
func (e *expander) matchAlertWord(word string) *Node {
	if !e.mayReadAlerts() || !hasHan(word) && !strings.Contains(word, " ") {
		return nil
	}
	if kinds := matchKindName(word); kinds != nil || alertkind.FindStageOfWord(word) == "" {
		return kinds
	}
	return matchStageName(word)
}

// isComputedTerm reports whether a term names a kind or a stage of alerts, which no field holds.
func isComputedTerm(n *Node) bool {
	field, isShort := fieldOfShortName(n.Field)
	if !isShort {
		field = n.Field
	}
	return (field == classField || field == stageField) && findStoredValues(field, n.Text()) != nil
}
