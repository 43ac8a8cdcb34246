package integration

import (
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// siteCommand says how to run a command for a county of a mixedTree, and what it must print.
type siteCommand struct {
	args  string // SITE stands for the county's code, GROUP for its alert group, and FILE for a new file
	stdin string
	want  wantedTexts
	fails bool // the command fails for every county; otherwise only if the wanted text begins with "error: "
}

// wantedTexts holds a text that a command must print for one county, under its code, or for the others, under "".
type wantedTexts map[string]string

const carriesNoQueries = "it is linked by files, which carry no queries"

var (
	// notAnswered is what a command that asks a county prints if no query reaches it.
	notAnswered = wantedTexts{offlineCounty: "no link with it", oneWayCounty: carriesNoQueries, weeklyCounty: carriesNoQueries}
	// notConnectable is what an order prints that gives a county another link.
	notConnectable = wantedTexts{
		offlineCounty: "error: not done within 20s: SITE has not",
		oneWayCounty:  "error: not done: SITE is linked by files",
		weeklyCounty:  "error: not done: SITE is linked by files",
	}
)

const sigmaRule = "title: t\nlogsource: {product: linux}\ndetection: {s: {message: x}, condition: s}\n"

// Most commands read the province's copy of what a county has delivered, and so do not depend on its link.
var siteCommands = map[string]siteCommand{
	"alert list":            {args: "--site SITE", want: wantedTexts{"": "SITE/n1"}},
	"asset list":            {args: "--site SITE"},
	"asset relations":       {args: "--site SITE", want: wantedTexts{"": "error: not found"}},
	"asset show":            {args: "10.1.0.1 --site SITE", want: wantedTexts{"": "not every event store has answered"}},
	"audit export":          {args: "--reason test --site SITE"},
	"audit list":            {args: "--site SITE"},
	"business show":         {args: "oa --site SITE", want: wantedTexts{"": "error: no such business system"}},
	"cloud posture":         {args: "--site SITE"},
	"compromised accounts":  {args: "--site SITE"},
	"compromised attackers": {args: "--site SITE", want: wantedTexts{"": "203.0.113.7"}},
	"compromised list":      {args: "--site SITE", want: wantedTexts{"": "1 of 1 hosts"}},
	"compromised retract":   {args: "10.9.9.9 --text forged --site SITE", want: wantedTexts{"": "error: no finding"}},
	"compromised summary":   {args: "--site SITE", want: wantedTexts{"": "SITE 1 compromised"}},
	"dashboard show":        {args: "dns --scope SITE", want: notAnswered},
	"data alerts":           {args: "--site SITE"},
	"data status":           {args: "--site SITE"},
	"directory export":      {args: "assets FILE.csv --site SITE"},
	"directory list":        {args: "assets --site SITE"},
	"hunt run":              {args: "rare-programs --scope SITE", want: notAnswered},
	"incident lateness":     {args: "--site SITE"},
	"incident list":         {args: "--site SITE"},
	"incident open":         {args: "test --site SITE"},
	"intel hunt":            {args: "203.0.113.7 --scope SITE", want: notAnswered, fails: true},
	"intel sharing":         {args: "--trust SITE", want: wantedTexts{"": "trusted SITE"}},
	"ledger export":         {args: "FILE.fsx --reason test --site SITE"},
	"policy check":          {args: "ruleset draft - --site SITE", stdin: quietRule, want: notAnswered},
	"policy issue":          {args: "ruleset for-SITE - --site SITE", stdin: quietRule},
	"policy label":          {args: "pilot SITE"},
	"policy status": {args: "ruleset for-SITE --wait", want: wantedTexts{
		offlineCounty: "SITE - - unknown", oneWayCounty: cannotReceive, weeklyCounty: arrivesInWeek, "": "SITE - 1 applied",
	}},
	"query":            {args: "* --scope SITE", want: notAnswered},
	"register export":  {args: "training FILE.xlsx --site SITE"},
	"register list":    {args: "--site SITE"},
	"register show":    {args: "training --site SITE"},
	"report trend":     {args: "--site SITE"},
	"risk assets":      {args: "--site SITE", want: wantedTexts{"": "SITE 10.1.0.1"}},
	"risk exposure":    {args: "--site SITE"},
	"risk paths":       {args: "--site SITE"},
	"risk posture":     {args: "--site SITE"},
	"risk threats":     {args: "--site SITE"},
	"search save":      {args: "at-SITE * --scope SITE"},
	"sigma hunt":       {args: "- --scope SITE", stdin: sigmaRule, want: notAnswered, fails: true},
	"ticket list":      {args: "--site SITE"},
	"ticket open":      {args: "test --site SITE", want: wantedTexts{"": "error: invalid: a ticket needs a unit"}},
	"topology actions": {args: "SITE", want: wantedTexts{offlineCounty: "offline (unknown)", "": "no backup in 7 days"}},
	"topology backup":  {args: "SITE --direct --timeout 20s", want: notConnectable},
	"topology drain": {args: "SITE --yes --timeout 20s", want: wantedTexts{
		offlineCounty: "error: not done within 20s",
		oneWayCounty:  "error: not done: " + cannotReceive,
		weeklyCounty:  "error: not done: " + arrivesInWeek,
	}},
	"topology move":   {args: "SITE --to 440000 --yes --timeout 20s", want: notConnectable},
	"topology retire": {args: "SITE --yes --timeout 20s", want: wantedTexts{nonBlockingCounty: "is retired", "": "error: SITE is at work"}},
	"topology show": {args: "SITE", want: wantedTexts{
		offlineCounty: "offline", oneWayCounty: "one-way", weeklyCounty: "within 192 hours", nonBlockingCounty: "by choice",
	}},
	"triage act": {args: "hand GROUP --to SITE", want: wantedTexts{
		offlineCounty: "SITE is offline", oneWayCounty: cannotReceive, weeklyCounty: arrivesInWeek,
	}},
	"triage attacks":     {args: "--site SITE"},
	"triage list":        {args: "--site SITE", want: wantedTexts{"": "SITE-"}},
	"triage noisy":       {args: "--site SITE"},
	"vulnerability list": {args: "--site SITE"},
	"warning list":       {args: "--site SITE"},
	"warning open":       {args: "test --colour yellow --site SITE"},
	"website evidence":   {args: "SITE none", want: wantedTexts{"": "error: not found"}},
	"website list":       {args: "--site SITE"},
	"website show":       {args: "none --site SITE", want: wantedTexts{"": "error: not found"}},
}

// commandsNotForCounties gives the reason why each of these commands is not run, although it names a site.
var commandsNotForCounties = map[string]string{
	"agent":          "it runs on a host, and names the site that it reports to",
	"alert tail":     "it runs until it is interrupted, and reads what alert list does",
	"policy diff":    "the site is an issuer above",
	"policy hold":    "the site is an issuer above",
	"policy show":    "the site is an issuer above",
	"updates enable": "it downloads a file, and then plans its waves as policy issue does",
	"upgrade":        "it needs a signed bundle",
	"uplink address": "the site is a parent",
	"website add":    "it makes the site call a website",
}

func TestNoCommandThatTakesASiteIsLeftOut(t *testing.T) {
	takesSite := regexp.MustCompile(`\bSITE\b|--site\b|--scope\b`)
	for name, c := range commandsByName() {
		_, isRun := siteCommands[name]
		if takesSite.MatchString(c.Args) && !c.Hidden && !isRun && commandsNotForCounties[name] == "" {
			t.Errorf("%s takes a site or a scope: add it to siteCommands", name)
		}
	}
	for name := range commandsNotForCounties {
		if _, exists := commandsByName()[name]; !exists {
			t.Errorf("commandsNotForCounties lists %s, which is no command", name)
		}
	}
}

func TestEveryCommandEndsAndTellsTheTruthAboutEachCounty(t *testing.T) {
	runInMixedTree(t, func(m *mixedTree) {
		// Orders that change the tree come last.
		names := slices.Sorted(maps.Keys(siteCommands))
		orders := []string{"topology backup", "topology move", "topology drain", "topology retire"}
		names = append(slices.DeleteFunc(names, func(name string) bool { return slices.Contains(orders, name) }), orders...)
		for _, name := range names {
			for _, site := range []string{offlineCounty, oneWayCounty, weeklyCounty, nonBlockingCounty} {
				m.checkSiteCommand(name, site)
			}
		}
	})
}

func (m *mixedTree) checkSiteCommand(name, site string) {
	c := siteCommands[name]
	args := c.args
	if strings.Contains(args, "GROUP") {
		args = strings.ReplaceAll(args, "GROUP", m.groupAt(site))
	}
	args = strings.NewReplacer("SITE", site, "FILE", filepath.Join(m.makeFolder(), "out")).Replace(args)
	want, isOwn := c.want[site]
	if !isOwn {
		want = c.want[""]
	}
	want = strings.ReplaceAll(want, "SITE", site)
	result := m.province.runCommand(name, args, c.stdin)
	mustFail := c.fails || strings.HasPrefix(want, "error: ")
	if !strings.Contains(result.String(), want) || (result.err != nil) != mustFail {
		m.t.Errorf("%s %s printed:\n%s\nwant %q", name, args, result, want)
	}
}
