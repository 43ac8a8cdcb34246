// Package limitedsitestest lists the commands that take a site, and what each must say about counties that have limits.
// One test runs them in a simulated tree, and another among processes.
package limitedsitestest

// These are the counties. Each has delivered one alert, in which 10.1.0.1 calls its controller 203.0.113.7.
const (
	Offline     = "440111"
	OneWay      = "440112"
	Weekly      = "440113" // its files travel once a week
	NonBlocking = "440114"
)

// These notices say why something does not reach a county at once.
const (
	CannotReceive = OneWay + " is behind a one-way link and cannot receive this"
	ArrivesInWeek = Weekly + " gets this with the next files, which may take 192 hours"
)

// command says how to run a command for a county, and what it must print.
type command struct {
	// In args, SITE stands for the county's code, GROUP for its alert group, FILE for a new file, and ~ for a space.
	// TIMEOUT is short if the command must fail. BUNDLE and URL come from the [Province].
	args  string
	stdin string
	want  wantedTexts
	fails bool // the command fails for every county; otherwise only if the wanted text begins with "error: "
	// needsAnswer marks a command that also fails if the county's event store does not answer.
	needsAnswer bool
	// interruptAt is the text after which a command that never ends by itself is interrupted. It must be printed.
	interruptAt string
}

// wantedTexts holds a text that a command must print for one county, under its code, or for the others, under "".
type wantedTexts map[string]string

const (
	carriesNoQueries = "it is linked by files, which carry no queries"
	incomplete       = "not every event store has answered"
	noReport         = "error: site SITE gives no report: "
	notInForce       = "error: the order is stored, but is not in force at every site"
	noCanary         = "error: no canary can be watched"
	notUpgraded      = "error: the sites that are linked by files are not upgraded"
	SigmaRule        = "title: t\nlogsource: {product: linux}\ndetection: {s: {message: x}, condition: s}\n"
	draftRule        = `alert tcp any any -> any any (msg:"quiet"; content:"never seen"; sid:1;)` + "\n"
)

var (
	notAnswered  = wantedTexts{Offline: "no link with it", OneWay: carriesNoQueries, Weekly: carriesNoQueries}
	notDelivered = wantedTexts{Offline: "SITE is offline", OneWay: CannotReceive, Weekly: ArrivesInWeek}
	notReported  = wantedTexts{
		Offline: noReport, OneWay: noReport + carriesNoQueries, Weekly: noReport + carriesNoQueries,
	}
	notArrived = wantedTexts{
		Offline: "SITE is offline, and its records come when it is back",
		OneWay:  "the records of SITE come with its next files",
		Weekly:  "the records of SITE come with its next files, which may take 192 hours",
	}
	// notConnectable is what an order prints that gives a county another link.
	notConnectable = wantedTexts{
		Offline: "error: not done within 5s: SITE has not",
		OneWay:  "error: not done: SITE is linked by files",
		Weekly:  "error: not done: SITE is linked by files",
	}
)

// Most commands read the province's copy of what a county has delivered, and so do not depend on its link.
var commands = map[string]command{
	"alert list":            {args: "--site SITE", want: wantedTexts{"": "SITE/n1"}},
	"alert tail":            {args: "--from-start --site SITE", want: notArrived, interruptAt: "SITE/n1"},
	"asset list":            {args: "--site SITE"},
	"asset relations":       {args: "--site SITE", want: wantedTexts{"": "error: not found"}},
	"asset show":            {args: "10.1.0.1 --site SITE", want: wantedTexts{Offline: incomplete, OneWay: incomplete, Weekly: incomplete}},
	"audit export":          {args: "--reason test --site SITE"},
	"duty list":             {args: "SITE", want: wantedTexts{"": "10.1.0.1"}},
	"audit list":            {args: "--site SITE"},
	"business show":         {args: "oa --site SITE", want: wantedTexts{"": "error: no such business system"}},
	"cloud posture":         {args: "--site SITE"},
	"compromised accounts":  {args: "--site SITE"},
	"compromised attackers": {args: "--site SITE", want: wantedTexts{"": "203.0.113.7"}},
	"compromised list":      {args: "--site SITE", want: wantedTexts{"": "1 of 1 hosts"}},
	"compromised retract":   {args: "10.9.9.9 --text forged --site SITE", want: wantedTexts{"": "error: no finding"}},
	"compromised summary":   {args: "--site SITE", want: wantedTexts{"": "SITE 1 compromised"}},
	"dashboard show":        {args: "dns --scope SITE", want: notAnswered, needsAnswer: true},
	"data alerts":           {args: "--site SITE"},
	"data status":           {args: "--site SITE"},
	"directory export":      {args: "assets FILE.csv --site SITE"},
	"directory list":        {args: "assets --site SITE"},
	"enforce extend":        {args: "198.51.100.1 --duration 1h --site SITE", want: wantedTexts{"": "error: there is no active order"}},
	"enforce lift":          {args: "198.51.100.1 --site SITE", want: wantedTexts{"": "error: there is no active order"}},
	"enforce list":          {args: "--site SITE"},
	"hunt run":              {args: "rare-programs --scope SITE", want: notAnswered, needsAnswer: true},
	"incident lateness":     {args: "--site SITE"},
	"incident list":         {args: "--site SITE"},
	"incident open":         {args: "test --site SITE", want: notDelivered},
	"intel hunt":            {args: "203.0.113.7 --scope SITE", want: notAnswered, needsAnswer: true},
	"intel sharing":         {args: "--trust SITE", want: wantedTexts{"": "trusted SITE"}},
	"ledger export":         {args: "FILE.fsx --reason test --site SITE"},
	"node doctor":           {args: "--site SITE --modules", want: notReported, fails: true},
	"node settings":         {args: "--site SITE", want: notReported},
	"node status":           {args: "--site SITE", want: notReported},
	"node support":          {args: "FILE.json --site SITE", want: notReported},
	"policy check":          {args: "ruleset draft - --site SITE", stdin: draftRule, want: notAnswered},
	"policy issue":          {args: "ruleset for-SITE - --site SITE", stdin: draftRule, want: notDelivered},
	"policy label":          {args: "pilot SITE"},
	"policy status": {args: "ruleset for-SITE --wait", want: wantedTexts{
		Offline: "SITE - - unknown", OneWay: CannotReceive, Weekly: ArrivesInWeek, "": "SITE - 1 applied",
	}},
	"query":           {args: "* --scope SITE --partial", want: notAnswered},
	"register export": {args: "training FILE.xlsx --site SITE"},
	"register list":   {args: "--site SITE"},
	"register show":   {args: "training --site SITE"},
	"report trend":    {args: "--site SITE"},
	"response block": {args: "198.51.100.2 --reason test --duration 30s --site SITE", want: wantedTexts{
		Offline: "SITE is offline", Weekly: ArrivesInWeek, "": notInForce,
	}},
	"response isolate": {args: "10.1.0.2 --reason test --duration 30s --site SITE", want: wantedTexts{
		Offline: "SITE is offline", Weekly: ArrivesInWeek, "": notInForce,
	}},
	"risk assets":   {args: "--site SITE", want: wantedTexts{"": "SITE 10.1.0.1"}},
	"risk exposure": {args: "--site SITE"},
	"risk paths":    {args: "--site SITE"},
	"risk posture":  {args: "--site SITE"},
	"risk threats":  {args: "--site SITE"},
	"search save":   {args: "at-SITE * --scope SITE"},
	"sigma hunt":    {args: "- --scope SITE", stdin: SigmaRule, want: notAnswered, needsAnswer: true},
	"site configure": {args: "evidence-SITE evidence~on --site SITE --yes --timeout TIMEOUT", fails: true, want: wantedTexts{
		Offline: "no link with it", OneWay: carriesNoQueries, Weekly: carriesNoQueries, NonBlocking: "uplink allow change",
	}},
	"ticket list":      {args: "--site SITE"},
	"ticket open":      {args: "test --site SITE", want: wantedTexts{"": "error: invalid: a ticket needs a unit"}},
	"topology actions": {args: "SITE", want: wantedTexts{Offline: "offline (unknown)", "": "SITE"}},
	"topology backup":  {args: "SITE --direct --timeout TIMEOUT", want: notConnectable},
	"topology drain": {args: "SITE --yes --timeout TIMEOUT", want: wantedTexts{
		Offline: "error: not done within 5s",
		OneWay:  "error: not done: " + CannotReceive,
		Weekly:  "error: not done: " + ArrivesInWeek,
	}},
	"topology move": {args: "SITE --to 440000 --yes --timeout TIMEOUT", want: notConnectable},
	"topology retire": {args: "SITE --yes --timeout TIMEOUT", want: wantedTexts{
		NonBlocking: "is retired", "": "error: SITE is at work",
	}},
	"topology show": {args: "SITE", want: wantedTexts{
		Offline: "offline", OneWay: "one-way", Weekly: "within 192 hours", NonBlocking: "by choice",
	}},
	"triage act":     {args: "hand GROUP --to SITE", want: notDelivered},
	"triage attacks": {args: "--site SITE"},
	"triage list":    {args: "--site SITE", want: wantedTexts{"": "SITE-"}},
	"triage noisy":   {args: "--site SITE"},
	"updates enable": {args: "feed-SITE --kind sigma --url URL/SITE.yml --local --canary SITE --observe 1s", want: wantedTexts{
		Offline: "SITE is offline", OneWay: noCanary, Weekly: noCanary, "": "feed-SITE",
	}},
	// The counties do not trust the bundle's key.
	"upgrade": {args: "BUNDLE --site SITE --yes --wait --timeout 30s", fails: true, want: wantedTexts{
		Offline: "SITE n1 no unknown", OneWay: notUpgraded, Weekly: notUpgraded, "": "SITE n1 yes failed",
	}},
	"vulnerability list": {args: "--site SITE"},
	"warning list":       {args: "--site SITE"},
	"warning open":       {args: "test --colour yellow --site SITE"},
	"website add":        {args: "w-SITE http://localhost/SITE --inside --paused --from SITE", want: notDelivered},
	"website evidence":   {args: "SITE none", want: wantedTexts{"": "error: not found"}},
	"website list":       {args: "--site SITE"},
	"website show":       {args: "none --site SITE", want: wantedTexts{"": "error: not found"}},
}

// notForCounties gives the reason why each of these commands is not run, although it names a site.
var notForCounties = map[string]string{
	"agent":          "it runs on a host, and names the site that it reports to",
	"node init":      "the site is the new node's own",
	"setup":          "the site is the new node's own",
	"visitor admit":  "the site is one above",
	"policy diff":    "the site is an issuer above",
	"policy hold":    "the site is an issuer above",
	"policy show":    "the site is an issuer above",
	"uplink address": "the site is a parent",
}
