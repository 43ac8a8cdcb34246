package learn

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/business"
	"fengsui/internal/lazyregexp"
)

// maxListEntries keeps each list of a proposal short enough to be read.
const maxListEntries = 60

var (
	plainScalar   = lazyregexp.New(`^[\pL/][\pL\pN/*._-]*$`)
	sensitiveName = lazyregexp.New(
		`admin|export|citizen|person|resident|patient|customer|idcard|salary|bank|导出|人口|身份`)
	pollingPath = lazyregexp.New(`/(healthz?|heartbeat|ping|poll|keepalive|metrics)$`)
)

// Propose returns the proposed description of the business system as YAML, with comments on the points that a person
// should review. The proposal is based on the acts that the Learner has seen. An act is one request, logged action or
// database statement. l.system is the description that the Learner started from, and supplies the default hours and
// limits.
func (l *Learner) Propose(name string) ([]byte, error) {
	if l.Acts == 0 {
		return nil, fmt.Errorf("none of %d events is a request, an action or a statement: see how the lines are read with `fengsui normalize test auto`",
			l.Events)
	}
	var b bytes.Buffer
	fmt.Fprintf(&b,
		"# Proposed from %d acts of %d accounts on %d days. Correct it, then try it: fengsui business check FILE LOG…\n",
		l.Acts, len(l.accounts), len(l.days))
	if len(l.days) < 5 {
		b.WriteString("# That is less than a week: hours, networks and limits are guesses.\n")
	}
	// Warn if the Learner has dropped values because of its size limits.
	if l.Crowded > 0 {
		fmt.Fprintf(&b,
			"# %d times a day, account, network or path found no room. Are these the logs of one system?\n", l.Crowded)
	}
	fmt.Fprintf(&b, "system: %s\ntitle: %[1]s\n", quote(name))
	l.writeSources(&b, name)
	l.writeFields(&b)
	l.writeNetworks(&b)
	fmt.Fprintf(&b, "hours: %s\ndays: all  # or: working\n", l.system.Hours)
	l.writeRoles(&b)
	l.writeResources(&b)
	if _, err := business.Read("the proposal", b.Bytes()); err != nil {
		return nil, errors.Join(errors.New("no description can be proposed"), err)
	}
	return b.Bytes(), nil
}

// writeSources writes the log selectors and the servers that identify the system's events.
func (l *Learner) writeSources(b *bytes.Buffer, name string) {
	var logs, servers []string
	for source, lineCount := range l.sourceCounts {
		// A log source is identified by an event field and its value. The field is empty if the lines have none.
		field, value := source[0], source[1]
		unusableAsSelector := field == "" || strings.Contains(value, "*") || len(value) > 200
		// Among ten or more sources, leave out those whose line count is below 1% of the number of acts.
		isMinor := lineCount*100 < l.Acts && len(l.sourceCounts) >= 10
		if unusableAsSelector {
			logs = append(logs, fmt.Sprintf(
				"  - {fengsui.collector: %s}  # write the name of the input that takes these lines\n", quote(name)))
		} else if !isMinor {
			logs = append(logs, fmt.Sprintf("  - {%s: %s}\n", field, quote(value)))
		}
	}
	slices.Sort(logs)
	if len(logs) > 0 {
		b.WriteString("logs:\n" + strings.Join(slices.Compact(logs), ""))
	}
	for _, server := range slices.SortedFunc(maps.Keys(l.servers), netip.AddrPort.Compare) {
		// List a port only if its host has served at least one act (servingHosts), and if the port is usual. isUsual
		// reports whether something was seen on more than one day, or at all in a sample of fewer than three days.
		if l.servingHosts[server.Addr()] && l.isUsual(*l.servers[server]) && len(servers) < maxListEntries {
			servers = append(servers, server.String())
		}
	}
	if len(servers) == 0 {
		b.WriteString("# servers: [10.0.0.5:443]  # every port that may answer; with them traffic is watched too\n")
		return
	}
	fmt.Fprintf(b, "servers: %s\n", yamlList(servers))
}

// writeFields writes the heading of the log column that supplies each field of an act, such as the account. A heading
// was either given by the user or guessed. Writing it down lets a person correct it, and lets a search for a user's
// activity query that column.
func (l *Learner) writeFields(b *bytes.Buffer) {
	named := l.system.NamedFields()
	parts := []string{}
	for _, key := range business.FieldKeys() {
		// A heading that was given wins. Otherwise use the most frequent guess, and the alphabetically first on a tie.
		// Guesses for the date and the time are never written.
		heading, bestCount := named[key], 0
		for guess, n := range l.guessedFields {
			guessedKey, guessedHeading := guess[0], guess[1]
			if named[key] != "" || guessedKey != key || key == "date" || key == "time" {
				continue
			}
			if n > bestCount || (n == bestCount && guessedHeading < heading) {
				heading = guessedHeading
				bestCount = n
			}
		}
		if heading != "" {
			parts = append(parts, key+": "+quote(heading))
		}
	}
	if len(parts) > 0 {
		fmt.Fprintf(b, "fields: {%s}\n", strings.Join(parts, ", "))
	}
}

func (l *Learner) writeNetworks(b *bytes.Buffer) {
	var usual, rare []string
	for _, network := range slices.SortedFunc(maps.Keys(l.networks), netip.Prefix.Compare) {
		if l.isUsual(*l.networks[network]) {
			usual = append(usual, network.String())
		} else {
			rare = append(rare, network.String())
		}
	}
	if len(usual) == 0 || len(l.networks) > maxListEntries {
		fmt.Fprintf(b, "# networks: []  # %d were seen: the system is taken to be open to all\n", len(l.networks))
		return
	}
	fmt.Fprintf(b, "networks: %s\n", yamlList(usual))
	if len(rare) > 0 {
		fmt.Fprintf(b, "# seen on one day only, and left out: %s\n", strings.Join(rare, ", "))
	}
}

// writeRoles writes the roles, which are groups of accounts that do the same work. A role marked as a program is an
// account that software uses, so it gets no working hours.
func (l *Learner) writeRoles(b *bytes.Buffer) {
	for i, r := range l.inferRoles() {
		if i == 0 {
			b.WriteString("roles:\n")
		}
		var parts, names []string
		for _, account := range r.members {
			// List the accounts only for a role that was inferred. If the log names the role, no list is needed. A name
			// with "*" is left out, because it would be read as a pattern.
			if !r.fromLog && !strings.Contains(account.name, "*") {
				names = append(names, account.name)
			}
		}
		slices.Sort(names)
		if len(names) > 0 {
			parts = append(parts, "accounts: "+yamlList(names))
		}
		if r.isProgram {
			parts = append(parts, "program: true")
		} else if hours := l.proposeHours(r, l.system.Hours); hours != l.system.Hours {
			parts = append(parts, "hours: "+quote(hours.String()))
		}
		if limits := l.raisedLimits(r); len(limits) > 0 {
			parts = append(parts, "limits: {"+strings.Join(limits, ", ")+"}")
		}
		fmt.Fprintf(b, "  %s: {%s}  # %d seen\n", quote(r.name), strings.Join(parts, ", "), len(r.members))
	}
}

// raisedLimits returns the limits that must be raised because the role's ordinary days come too close to the defaults.
// A peaks value holds the highest rates of one account on one day. proposeLimit derives a limit from these daily peaks.
func (l *Learner) raisedLimits(r *role) (raised []string) {
	raise := func(name string, defaultLimit int64, peakOf func(*peaks) int64) {
		if n := r.proposeLimit(peakOf); n > defaultLimit {
			raised = append(raised, fmt.Sprintf("%s: %d", name, n))
		}
	}
	defaultLimits := l.system.Limits
	if !r.isProgram {
		// The repeats limit counts the uses of one resource in a minute. The peak of all calls is an upper bound for
		// that.
		raise("repeats", defaultLimits.Repeats, func(p *peaks) int64 { return p.callsPerMinute.highest })
	}
	raise("calls", defaultLimits.Calls, func(p *peaks) int64 { return p.callsPerMinute.highest })
	raise("exported", defaultLimits.Exported, func(p *peaks) int64 { return p.exportedRowsPerHour.highest })
	raise("megabytes", defaultLimits.Megabytes, func(p *peaks) int64 { return p.exportedBytesPerHour.highest >> 20 })
	raise("changed", defaultLimits.Changed, func(p *peaks) int64 { return p.changedRowsPerAct.highest })
	raise("read", defaultLimits.Read, func(p *peaks) int64 { return p.readRowsPerAct.highest })
	return raised
}

// isDescribable reports whether a resource's name can be used as a pattern that matches only that resource.
func isDescribable(name string) bool {
	return strings.Trim(name, "/*") != "" && !strings.ContainsAny(name, `[\?`)
}

func kindOf(name string) string {
	if name[0] == '/' {
		return "path"
	}
	return "action"
}

// writePolls writes the polls, which are requests that clients repeat on a timer. They must precede the other
// resources, because the first match wins.
func writePolls(b *bytes.Buffer, polls []Poll) {
	for _, p := range polls {
		// "does: nothing" excludes a resource from the statistics. A poll that is Counted may return data, so it is not
		// excluded. It is only mentioned in a YAML comment, for a person to decide.
		if p.Counted {
			fmt.Fprintf(b,
				"  # %s is polled every %s and still counts: if it gives out no data, describe it with `does: nothing`\n",
				quote(p.Pattern()), p.Period)
			continue
		}
		fmt.Fprintf(b, "  %s: {%s: %[1]s, does: nothing}  # %[3]d acts, polled every %s by %d clients\n",
			quote(p.Pattern()), kindOf(p.Resource), p.Acts, p.Period, p.Clients)
	}
}

// writeResources writes the polls, followed by the most used resources. A resource is a URL path, an action or a
// database table. Its key "does" holds the verb, which says what a use of the resource does.
func (l *Learner) writeResources(b *bytes.Buffer) {
	polls := l.Polls()
	keys := slices.SortedFunc(maps.Keys(l.resources), func(x, y resourceKey) int {
		return cmp.Or(l.resources[y].acts-l.resources[x].acts, cmp.Compare(x.name, y.name))
	})
	keys = slices.DeleteFunc(keys, func(k resourceKey) bool {
		if !isDescribable(k.name) {
			return true
		}
		// writePolls already describes the polls that are left out of the statistics.
		describesResource := func(p Poll) bool { return !p.Counted && p.Pattern() == k.name }
		return !k.isTable && slices.ContainsFunc(polls, describesResource)
	})
	keys = keys[:min(len(keys), maxListEntries)]
	// The first matching pattern wins, so patterns with fewer wildcards go first.
	slices.SortStableFunc(keys, func(x, y resourceKey) int {
		return strings.Count(x.name, "*") - strings.Count(y.name, "*")
	})
	if len(keys)+len(polls) > 0 {
		b.WriteString("resources:  # give them the names that people use; `roles: [a]` keeps one for a role\n")
	}
	writePolls(b, polls)
	for _, k := range keys {
		r := l.resources[k]
		name, kind := k.name, kindOf(k.name)
		extraKeys := ""
		if k.isTable {
			kind = "table"
			// If a resource that is not a table has the same name, add a suffix to keep the YAML keys distinct.
			if l.resources[resourceKey{name: name}] != nil {
				name += " (table)"
			}
		}
		if verbs := slices.Collect(maps.Keys(r.verbs)); pollingPath.MatchString(name) {
			extraKeys = ", does: nothing"
		} else if len(verbs) == 1 && !k.isTable && verbs[0] != business.View && verbs[0] != business.Change {
			// View and Change need not be written, because they are inferred from the method.
			extraKeys = ", does: " + string(verbs[0])
		}
		if sensitiveName.MatchString(name) {
			extraKeys += ", sensitive: true"
		}
		fmt.Fprintf(b, "  %s: {%s: %s%s}  # %d acts\n", quote(name), kind, quote(k.name), extraKeys, r.acts)
	}
}

// quote quotes text where needed, so that log content is not interpreted as YAML.
func quote(text string) string {
	if plainScalar.MatchString(text) && !strings.EqualFold(text, "null") {
		return text
	}
	return strconv.Quote(text)
}

func yamlList(items []string) string {
	for i := range items {
		items[i] = quote(items[i])
	}
	return "[" + strings.Join(items, ", ") + "]"
}
