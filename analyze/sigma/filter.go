package sigma

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// filterMax is the longest filter; a rule with more texts than that is asked for by its log source alone.
const filterMax = 12 << 10

// Filter writes what every stored event has that the rule can match, in the store's language: where it comes from, and the texts that wake the rule.
// More events pass than match, so a Judge looks at what returns. false: no event of this class is of the rule's log source.
func (r *Rule) Filter(class event.Class) (string, bool) {
	if r.Condition == nil {
		return "", false
	}
	from, ok := sourceFilter(r.Source, class)
	if !ok {
		return "", false
	}
	o := Origin{Product: r.Source.Product, Category: r.Source.Category, Service: r.Source.Service}
	m := build([]*Rule{r}, o)
	var wakes []string
	for a := range m.atoms {
		if m.triggers[a] != nil {
			wakes = append(wakes, m.atoms[a].filter(o))
		}
	}
	slices.Sort(wakes)
	if wakes = slices.Compact(wakes); len(m.always) > 0 || len(wakes) == 0 {
		return from, true
	}
	if filter := from + " (" + strings.Join(wakes, " or ") + ")"; len(filter) <= filterMax {
		return filter, true
	}
	return from, true
}

// filter is what the store can tell of an atom: one of its fields has the longest text that no writer of JSON changes, for lists are stored as such.
func (a *atom) filter(o Origin) string {
	text := ""
	for _, piece := range strings.FieldsFunc(a.literal(), func(c rune) bool { return c < ' ' || strings.ContainsRune(`\"/<>&`, c) }) {
		if len(piece) > len(text) {
			text = piece
		}
	}
	value := "*"
	if text != "" {
		value = "~" + strconv.Quote("(?i)"+regexp.QuoteMeta(text))
	}
	if a.test.Field == "" {
		return "*:" + value
	}
	var all []string
	for _, name := range fieldNames(a.test.Field, o) {
		all = append(all, strconv.Quote(name)+":"+value)
	}
	return strings.Join(all, " or ")
}

func sourceFilter(s rule.Source, class event.Class) (string, bool) {
	if class == event.ClassTraffic {
		var kinds []string
		for _, kind := range slices.Sorted(maps.Keys(trafficOrigins)) {
			if trafficOrigins[kind].matchesSource(s) {
				kinds = append(kinds, strconv.Quote(kind))
			}
		}
		return "event.dataset:in(" + strings.Join(kinds, ",") + ")", len(kinds) > 0
	}
	if s.Product == "windows" && !slices.Contains([]string{"webserver", "antivirus"}, s.Category) {
		return windowsFilter(s)
	}
	all := []string{}
	if s.Product != "" {
		all = append(all, "fengsui.logsource.product:="+strconv.Quote(s.Product))
	}
	if s.Category != "" && s.Product != "linux" { // Sysmon for Linux says it by numbers
		all = append(all, "fengsui.logsource.category:="+strconv.Quote(s.Category))
	}
	if len(all) == 0 {
		return "*", true
	}
	return strings.Join(all, " "), true
}

// windowsFilter finds the logs and numbers that a rule's log source stands for.
func windowsFilter(s rule.Source) (string, bool) {
	if s.Category == "" && s.Service == "" {
		return "winlog.channel:*", true
	}
	var logs, numbers []string
	add := func(channel string) {
		if s.Category == "" {
			if windowsOrigin(channel, 0).matchesSource(s) {
				logs = append(logs, regexp.QuoteMeta(channel))
			}
			return
		}
		found := false
		for _, id := range categorizedEventIDs {
			if windowsOrigin(channel, id).matchesSource(s) {
				found = true
				numbers = append(numbers, strconv.FormatUint(id, 10))
			}
		}
		if found {
			logs = append(logs, regexp.QuoteMeta(channel))
		}
	}
	for _, channel := range slices.Sorted(maps.Keys(channels)) {
		add(channel)
	}
	for _, channel := range slices.Sorted(maps.Keys(channelsOfMicrosoft)) {
		add("microsoft-windows-" + channel)
	}
	if len(logs) == 0 {
		return "", false
	}
	filter := "winlog.channel:~" + strconv.Quote("(?i)^("+strings.Join(logs, "|")+")$")
	if len(numbers) > 0 {
		slices.Sort(numbers)
		filter += " winlog.event_id:in(" + strings.Join(slices.Compact(numbers), ",") + ")"
	}
	return filter, true
}

// categorizedEventIDs are the events of Windows whose number says the category.
var categorizedEventIDs = append([]uint64{4103, 4104, 400, 600, 800}, slices.Sorted(maps.Keys(sysmonCategories))...)
