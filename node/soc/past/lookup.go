package past

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/intel"
	"fengsui/capture/event"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/netrange"
	"fengsui/node/api"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/storage/eventstore/logsql"
)

// lookup finds the facts of one kind in one store. Its query names all values in one list for each field, so that the
// store reads a column once however many they are. The query may find too much, and isMatch decides.
type lookup struct {
	kind  fact.Kind
	store string
	// fields may hold the value, and details are the further fields by which the events are grouped.
	fields, details []string
	// bystander marks the events in which no host of the site has met the value. It may be zero.
	bystander mark
	// buildFilter returns the filter for a field, or "" if the field cannot hold any of the values.
	buildFilter func(field string, values []string) string
	// isMatch reports whether text, which is one of the fields in a row, shows the value.
	isMatch func(value, text string, row api.Event) bool
}

const (
	nodeField     = "fengsui.node"
	fileDirection = "fengsui.file.direction"
	questionField = "dns.question.name"
	pathField     = "url.path"
	targetField   = "url.original"
)

// mark is a field with a value.
type mark struct {
	field, value string
	// isEvidence means that a notice is still told of the event, because it is an attack on the site.
	isEvidence bool
}

// These are read-only.
var (
	stores = []string{logsql.Events, logsql.Logs}

	fromOutside = mark{field: "network.direction", value: "inbound"}
	ofOutsider  = mark{field: "network.direction", value: "inbound", isEvidence: true}
	inMail      = mark{field: "network.protocol", value: "smtp", isEvidence: true} // a mail server only passes a file on

	source         = []string{"source.ip"}
	destination    = []string{"destination.ip"}
	connection     = []string{"source.ip", "destination.ip", "destination.port"}
	clientAndNames = []string{"source.ip", "destination.port", "url.domain", "tls.client.server_name"}
	question       = []string{"source.ip", "destination.ip", questionField}
	domainFields   = []string{questionField, "url.domain", "tls.client.server_name", "destination.domain"}
	hasshFields    = []string{event.SSHClientHASSHHash.String(), event.SSHServerHASSHHash.String()}
	fileHashFields = []string{"file.hash.md5", "file.hash.sha1", "file.hash.sha256", "fengsui.file.hash.sm3"}
	// Sites group by up to 16 fields, so logs are asked twice for digests.
	shortHashFields = []string{"file.hash.md5", "file.hash.sha1", "process.hash.md5", "process.hash.sha1"}
	longHashFields  = []string{"file.hash.sha256", "fengsui.file.hash.sm3", "process.hash.sha256"}
	sysmonFields    = []string{intel.DigestListField, "winlog.event_data.Hash"}

	lookups = listLookups()
)

func listLookups() (list []lookup) {
	for _, store := range stores {
		list = append(list, []lookup{
			{fact.Address, store, destination, clientAndNames, fromOutside, filterExactly, isSameText},
			{fact.Address, store, source, destination, mark{}, filterExactly, isSameText},
			{Network, store, destination, connection, fromOutside, filterNetworks, isInNetwork},
			{Network, store, source, destination, mark{}, filterNetworks, isInNetwork},
			{fact.Domain, store, domainFields, connection, fromOutside, filterDomains, isSameDomain},
			{DomainWithSubdomains, store, domainFields, connection, fromOutside, filterNames, isInDomain},
			{fact.URL, store, []string{"url.domain"}, append([]string{pathField}, connection...), fromOutside, filterURLs, isSameURL},
			{"ja3", store, []string{event.TLSClientJA3.String()}, connection, ofOutsider, filterNames, hasDigest},
			{"ja4", store, []string{event.TLSClientJA4.String()}, connection, ofOutsider, filterNames, hasDigest},
			{"hassh", store, hasshFields, connection, ofOutsider, filterNames, hasDigest},
		}...)
	}
	return append(list, []lookup{
		{fact.Address, logsql.Events, AnswerFields[:1], question, fromOutside, filterNames, isAmongAnswers},
		{fact.Address, logsql.Logs, AnswerFields, question, fromOutside, filterNames, isAmongAnswers},
		{fact.Digest, logsql.Events, fileHashFields, append([]string{fileDirection}, connection...), inMail, filterDigests, hasDigest},
		{fact.Digest, logsql.Logs, slices.Concat(shortHashFields, sysmonFields), source, mark{}, filterDigests, hasDigest},
		{fact.Digest, logsql.Logs, slices.Concat(longHashFields, sysmonFields), source, mark{}, filterDigests, hasDigest},
		// A program may write any number of files, so these two fields are not grouped together.
		{fact.File, logsql.Logs, []string{"process.executable"}, nil, mark{}, filterBaseNames, isSamePath},
		{fact.File, logsql.Logs, []string{"file.path", "dll.path"}, nil, mark{}, filterBaseNames, isSamePath},
		{fact.Document, logsql.Logs, []string{"file.path", "process.command_line"}, nil, mark{}, filterBaseNames, namesDocument},
		{fact.Service, logsql.Logs, []string{"winlog.event_data.ServiceName", "service.name"}, nil, mark{}, filterServices, isSameService},
		{fact.Task, logsql.Logs, []string{"winlog.event_data.TaskName", "file.path"}, nil, mark{}, filterBaseNames, isSameTask},
		{fact.Task, logsql.Logs, []string{"process.command_line"}, nil, mark{}, filterBaseNames, createsTask},
	}...)
}

// accepts reports whether the lookup is meant for a key.
func (l lookup) accepts(key fact.Key) bool {
	return l.kind == key.Kind && (l.kind != fact.Digest || slices.ContainsFunc(l.fields, func(field string) bool {
		return findDigestLength(field) == len(key.Value)
	}))
}

// isInbound reports whether the lookup finds the connections that came from a value.
func (l lookup) isInbound() bool { return l.fields[0] == source[0] }

// readsAnswers reports whether the lookup finds the answers of DNS that name an address.
func (l lookup) readsAnswers() bool { return l.fields[0] == AnswerFields[0] }

// findField returns the field in which a row shows a key, or "".
func (l lookup) findField(key fact.Key, row api.Event) string {
	for _, field := range l.fields {
		if row[field] != "" && l.isMatch(key.Value, row[field], row) {
			return field
		}
	}
	return ""
}

// listFilters returns filters of which every event with one of the keys matches at least one.
func (l lookup) listFilters(keys []fact.Key, inAnyCase bool) (filters []string) {
	var values []string
	for _, key := range keys {
		values = append(values, key.Value)
	}
	for _, field := range l.fields {
		if filter := l.buildFilter(field, values); filter != "" {
			filters = append(filters, filter)
		}
		if inAnyCase && slices.Contains(domainFields, field) && l.kind != fact.URL {
			filters = append(filters, filterMixedCase(field, values))
		}
	}
	return filters
}

// buildQuery returns the statistics of the events with the keys, by host.
func (s *search) buildQuery(l lookup, keys []fact.Key) string {
	expr := "(" + strings.Join(l.listFilters(keys, s.InAnyCase), " or ") + ")"
	fields := slices.Concat(l.fields, l.details)
	bystanders := fmt.Sprintf("%s:=%q", l.bystander.field, l.bystander.value)
	var functions string
	switch {
	case l.bystander.field == "":
	case s.Purpose.isHunt(), l.bystander.isEvidence && s.Purpose != ForLeads:
		functions = ", count() if (" + bystanders + ") bystanders"
	default:
		expr += " -" + bystanders
	}
	if s.Purpose.isHunt() || functions != "" {
		functions += ", count() events"
	}
	if s.Purpose == ForAlerts {
		functions += ", max(source.port) client_port"
	}
	if l.kind == fact.URL { // the logs of Zeek and Suricata have no path
		expr += fmt.Sprintf(" | coalesce(%s, %s) as %[1]s", pathField, targetField)
	}
	// Sites cannot group the names in their logs by one more field.
	if s.needsTarget[l.kind] && (l.kind == fact.URL || l.store == logsql.Events || s.Purpose == ForAlerts) {
		fields = append(fields, targetField)
	}
	if s.Purpose == ForHunt {
		fields = append(fields, "_time:8h") // a day in Beijing begins at 16:00 UTC
	}
	return expr + GroupByHost(l.store, fields...) + functions
}

// GroupByHost returns the pipes that give the first and the last time of the events of each host, by some more fields.
func GroupByHost(store string, fields ...string) (pipes string) {
	fields = append([]string{nodeField}, fields...)
	if store == logsql.Logs {
		fields = append(fields, hostFields...)
		pipes = " | coalesce(host.name, host.hostname) as host.name"
	}
	fields = slices.Compact(slices.Sorted(slices.Values(fields)))
	return pipes + " | stats by (" + strings.Join(fields, ", ") + ") min(_time) earliest, max(_time) latest"
}

// formatList quotes the values, because an intruder has chosen them.
func formatList(field, function string, values []string) string {
	var quoted []string
	for _, value := range slices.Compact(slices.Sorted(slices.Values(values))) {
		quoted = append(quoted, strconv.Quote(value))
	}
	if quoted == nil {
		return ""
	}
	return fmt.Sprintf("%s:%s(%s)", field, function, strings.Join(quoted, ","))
}

func filterExactly(field string, values []string) string { return formatList(field, "in", values) }

func filterDomains(field string, names []string) string {
	var spellings []string
	for _, name := range names {
		spellings = append(spellings, name)
		if field == questionField { // some resolvers log the final dot
			spellings = append(spellings, name+".")
		}
	}
	return filterExactly(field, spellings)
}

func filterNetworks(field string, networks []string) string {
	var filters []string
	for _, text := range networks {
		function := "ipv4_range"
		if strings.Contains(text, ":") {
			function = "ipv6_range"
		}
		filters = append(filters, fmt.Sprintf("%s:%s(%q)", field, function, text))
	}
	return strings.Join(filters, " or ")
}

// filterNames finds whole words in the spellings that the store's index can look up.
func filterNames(field string, names []string) string {
	var spellings []string
	for _, name := range names {
		spellings = append(spellings, name, strings.ToLower(name), strings.ToUpper(name))
	}
	return formatList(field, "contains_any", spellings)
}

// filterMixedCase applies a slow pattern only to the few names that have capitals.
func filterMixedCase(field string, names []string) string {
	var patterns []string
	for _, name := range names {
		patterns = append(patterns, regexp.QuoteMeta(name))
	}
	return fmt.Sprintf(`(%s:~"[A-Z]" %[1]s:~%q)`, field, "(?i)"+strings.Join(patterns, "|"))
}

func filterBaseNames(field string, paths []string) string {
	var names []string
	for _, path := range paths {
		names = append(names, fact.BaseName(path))
	}
	return filterNames(field, names)
}

// filterServices also finds a unit that is logged without its suffix.
func filterServices(field string, paths []string) string {
	var names []string
	for _, path := range paths {
		names = append(names, cmp.Or(strings.TrimSuffix(fact.BaseName(path), ".service"), path))
	}
	return filterNames(field, names)
}

// digestLengths gives the number of digits by the last part of a field's name. It is read-only.
var digestLengths = map[string]int{"md5": 32, "sha1": 40, "sha256": 64, "sm3": 64}

// findDigestLength returns 0 for a field that may hold any kind of digest.
func findDigestLength(field string) int {
	return digestLengths[field[strings.LastIndexByte(field, '.')+1:]]
}

func filterDigests(field string, digests []string) string {
	length := findDigestLength(field)
	return filterNames(field, slices.DeleteFunc(slices.Clone(digests), func(d string) bool { return length != 0 && len(d) != length }))
}

func filterURLs(field string, urls []string) string {
	var hosts, paths []string
	for _, text := range urls {
		host, spellings := SplitURL(text)
		hosts = append(hosts, host)
		paths = append(paths, spellings...)
	}
	// The path comes first, so that few names are read for their capitals.
	return fmt.Sprintf("((%s or (-%s:* %s)) (%s or %s))", filterExactly(pathField, paths), pathField,
		formatList(targetField, "contains_any", paths), filterExactly(field, hosts), filterMixedCase(field, hosts))
}

// SplitURL returns a URL's host, and its path with and without escapes. The host is "" if the URL is invalid.
func SplitURL(text string) (host string, paths []string) {
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	parsed, err := url.Parse(text)
	if err != nil {
		return "", nil
	}
	if parsed.Path == "" {
		parsed.Path = "/"
	}
	return strings.ToLower(parsed.Hostname()), []string{strings.ToValidUTF8(parsed.Path, ""), parsed.EscapedPath()}
}

func isSameText(value, text string, _ api.Event) bool { return value == text }

func isAmongAnswers(value, answers string, row api.Event) bool {
	for address := range EachResolved(answers) {
		if address.String() == value {
			return row[questionField] != ""
		}
	}
	return false
}

func isInNetwork(prefix, address string, _ api.Event) bool {
	return netrange.ParseUnmapped(prefix).Contains(netrange.ParseUnmapped(address).Addr())
}

func isSameDomain(domain, name string, _ api.Event) bool {
	return strings.EqualFold(domain, strings.TrimSuffix(name, "."))
}

func isInDomain(domain, name string, _ api.Event) bool {
	name = strings.TrimSuffix(strings.ToLower(name), ".")
	return name == domain || strings.HasSuffix(name, "."+domain)
}

func isSameURL(value, text string, row api.Event) bool {
	host, paths := SplitURL(value)
	path := cmp.Or(row[pathField], row[targetField])
	if !strings.HasPrefix(path, "/") { // a request to a proxy has the whole URL
		_, spellings := SplitURL(path)
		path = strings.Join(spellings[:min(1, len(spellings))], "")
	}
	withoutQuery, _, _ := strings.Cut(path, "?")
	return host == NormalizeName(text) && (slices.Contains(paths, path) || slices.Contains(paths, withoutQuery))
}

// hasDigest also reads Sysmon's list of digests. It skips the digest of the imports, which many programs share.
func hasDigest(digest, text string, _ api.Event) bool {
	isFound := strings.EqualFold(text, digest)
	intel.EachListedDigest(text, func(_ intel.Place, listed string) { isFound = isFound || strings.EqualFold(listed, digest) })
	return isFound
}

func isSamePath(value, text string, _ api.Event) bool {
	return strings.EqualFold(fact.BaseName(value), fact.BaseName(text)) && fact.NormalizePath(value) == fact.NormalizePath(text)
}

// namesDocument compares only the name, because each recipient saves a document somewhere else.
func namesDocument(path, text string, _ api.Event) bool {
	before, after, isFound := strings.Cut(strings.ToLower(text), strings.ToLower(fact.BaseName(path)))
	beginsName := before == "" || strings.ContainsAny(before[len(before)-1:], `\/"`)
	endsName := after == "" || strings.ContainsAny(after[:1], `" :`)
	return isFound && beginsName && endsName
}

// findOwnValue returns what a host has in the place of a fact's value, or "" if all hosts have the same. text is the
// field of a row that shows the fact.
func findOwnValue(key fact.Key, field, text string) string {
	switch key.Kind {
	case fact.File, fact.Service, Network:
		return text
	case fact.Document:
		return findDocumentPath(fact.BaseName(key.Value), field, text)
	}
	return ""
}

// findDocumentPath takes a document's path from a field, without the rest of a command.
func findDocumentPath(name, field, text string) string {
	lower := strings.ToLower(text)
	if len(lower) != len(text) { // the positions would differ
		return name
	}
	start := strings.Index(lower, strings.ToLower(name))
	folder := text[:start]
	switch {
	case field == "file.path":
	case strings.Count(folder, `"`)%2 == 1:
		folder = folder[strings.LastIndexByte(folder, '"')+1:]
	default:
		folder = folder[strings.LastIndexAny(folder, `" `)+1:]
	}
	return folder + text[start:start+len(strings.ToLower(name))]
}

func isSameService(value, text string, _ api.Event) bool {
	return strings.EqualFold(strings.TrimSuffix(fact.BaseName(value), ".service"), strings.TrimSuffix(text, ".service"))
}

// isSameTask accepts the task's name, and the file in which Windows keeps its definition.
func isSameTask(task, text string, _ api.Event) bool {
	task = fact.NormalizePath(task)
	text = fact.NormalizePath(text)
	return text == task || strings.HasSuffix(text, "/system32/tasks/"+task)
}

var (
	taskCreation = lazyregexp.New(`(?i)schtasks.*\s[/-]create\b|register-scheduledtask`)
	taskArgument = lazyregexp.New(`(?i)\s[/-](?:tn|taskname)[\s:]+(?:"([^"]+)"|'([^']+)'|([^\s"]+))`)
)

// createsTask ignores other commands, because an administrator who looks for the task names it too.
func createsTask(task, command string, row api.Event) bool {
	parts := taskArgument.FindStringSubmatch(command)
	return parts != nil && taskCreation.MatchString(command) && isSameTask(task, parts[1]+parts[2]+parts[3], row)
}
