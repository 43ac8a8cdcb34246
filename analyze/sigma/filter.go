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

// filterMax is the maximum length of a filter. A rule that needs more is queried by its log source alone.
const filterMax = 12 << 10

// Filter returns an event store query that every event matching the rule passes. It tests the log source and the texts
// that trigger the rule. More events pass than match, so an Evaluator must check the results. It returns false if no
// event of this class belongs to the rule's log source.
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
	wakes = slices.Compact(wakes)
	if len(m.always) > 0 || len(wakes) == 0 {
		return from, true
	}
	if filter := from + " (" + strings.Join(wakes, " or ") + ")"; len(filter) <= filterMax {
		return filter, true
	}
	return from, true
}

// filter returns the store query for an atom: one of its fields contains the longest part of its literal that no JSON
// encoder escapes, since lists are stored as JSON.
func (a *atom) filter(o Origin) string {
	text := ""
	for _, piece := range strings.FieldsFunc(a.literal(), func(c rune) bool {
		return c < ' ' || strings.ContainsRune(`\"/<>&`, c)
	}) {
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
	if s.Category != "" && s.Product != "linux" { // Sysmon for Linux gives the category by event id
		all = append(all, "fengsui.logsource.category:="+strconv.Quote(s.Category))
	}
	if len(all) == 0 {
		return "*", true
	}
	return strings.Join(all, " "), true
}

// windowsFilter returns the query for the channels and event ids that a rule's log source stands for.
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

// categorizedEventIDs are the Windows event ids that determine a category.
var categorizedEventIDs = append([]uint64{4103, 4104, 400, 600, 800}, slices.Sorted(maps.Keys(sysmonCategories))...)
