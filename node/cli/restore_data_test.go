package cli

// dataKind is one list command, and how a site gets something that it shows. In fill and shows, {T} is "old" before the
// backup and "new" after it, and {N} is 1 and 2. The last step of fill is repeated until the list shows it if retry is
// set.
type dataKind struct {
	list  string
	fill  []string
	shows string // default: {T}-x
	retry bool
	// failure is the error with which fill ends, because the sites below never come online.
	failure string
	// the list also tells of the running node, the time or masked names, so only what was filled in is compared
	varies bool
}

func dataKinds() []dataKind {
	one := func(list string, fill ...string) dataKind { return dataKind{list: list, fill: fill} }
	live := func(list, shows string, fill ...string) dataKind {
		return dataKind{list: list, fill: fill, shows: shows, varies: true}
	}
	return []dataKind{
		one("role list", "role set {T}-x --right look"),
		one("group list", "group set {T}-x --role analyst"),
		one("user list", "user add {T}-x --role duty"),
		one("visitor list", "visitor admit 440100 --name {T}-x --role analyst --duration 8h"),
		one("directory list units", "directory set units name={T}-x"),
		one("directory list persons",
			"directory set persons name={T}-x unit={T}-x phone=1390000111{N} filed=responder"),
		live("directory list assets",
			"", "directory set assets name={T}-x type=server ip=10.6.8.{N} system=oa place=a owner=chen unit={T}-x"),
		live("policy list", "", "policy issue ruleset {T}-x @{T}.rules --force"),
		one("override list", "override add disable 7{N} --reason {T}-x"),
		{list: "alert list", fill: []string{"capture replay @{T}.pcap --wait"}, retry: true},
		live("triage list", ""),
		live("triage noisy", ""),
		live("sigma list", "", "sigma from-search message:{T}-word --in logs --title {T}-x --issue site"),
		live("compromised list", "{T}-x"),
		live("compromised attackers", "{T}-x"),
		one("compromised checks", "compromised keep @{T}-x.auth"),
		live("incident list", "", "incident open {T}-x"),
		live("ticket list", "", "ticket open {T}-x --unit {T}-x"),
		live("warning list", "", "warning open {T}-x --colour blue"),
		{list: "report list", fill: []string{"report new 2020-0{N}"}, shows: "440106-2020-0{N}"},
		live("register show training", "", "register add training 内容={T}-x"),
		one("search list", "search save {T}-x marker"),
		live("vulnerability list", "", "vulnerability import @{T}.csv"),
		one("risk entries", "risk entries --save @{T}.risk"),
		live("intel sources", "", "intel import @{T}.iocs --source {T}-x"),
		{list: "intel list", shows: "45.33.32.{N}", varies: true},
		live("intel shared", "45.33.33.{N}", "intel add 45.33.33.{N} --share"),
		one("asset authorisations", "asset authorise 127.6.{N}.0/24 --reference {T}-x --by chen"),
		live("asset list", "127.6.{N}.1", "asset scan 127.6.{N}.1/32 --ports {P} --wait"),
		live("website list", "", "website add 440106000{N} http://127.6.{N}.1:{P}/ --name {T}-x --paused"),
		live("file list", "", "file analyse @{T}-x.txt --submit"),
		live("host invites", "", "host invite --hosts 2 --group {T}-x > {T}.token"),
		live("host list", "", "agent enrol @{T}.token --name {T}-x --data @{T}.agent"),
		live("host updates", "", "host announce library {T}-x 7 --file @{T}.iocs"),
		live("honeypot list", "", "honeypot set {T}-x --service redis --listen 127.6.{N}.2:{P} --off"),
		one("relay list", "relay set 10.9.{N}.8 --kind proxy --note {T}-x"),
		live("data status", "", "data set {T}-x api 10.1.{N}.0/24"),
		live("cloud list", "", "cloud set @{T}.cloud"),
		live("channel list", "", "channel set {T}-x file @{T}.drop"),
		live("platform list", "4401060{N}", "platform invite 4401060{N} vendor"),
		live("site missing", "4401062{N}", "site invite 4401062{N} > {T}.open"),
		live("site list", "4401061{N}", "site invite 4401061{N} --approve > {T}.invite",
			"node init --data @{T}.site --invite @{T}.invite --listen 127.6.{N}.3:{P}"),
		live("input list", "", "input add file name={T}-x paths=@{T}.log"),
		live("audit list", "group {T}-x"),
		live("enforce list", "", "block 203.0.113.{N} --site 44010611 --duration 1d --reason {T}-x"),
		{
			list: "enforce list", shows: "{T}-everywhere", varies: true, failure: "the order is stored, but is not in force at every site",
			fill: []string{"block 203.0.113.1{N} --site all --duration 1d --reason {T}-everywhere"},
		},

		// Lists for which nothing is entered: they must answer as before.
		one("request list"), one("deferred list"), one("notify list"),
		one("response devices"), one("response list"), one("honeypot connections"),
		one("business list"), one("data list"), one("data classes"),
		one("data alerts"), one("host baseline"), one("updates list"), one("builtin list"),
		one("capture list"), live("register list", ""), live("store list", ""),
		live("risk threats", ""), live("risk paths", ""), one("intel candidates"), one("lesson list"),
		one("compromised campaigns"),
		one("compromised accounts"), one("asset separations"), one("device list"), one("input hosts"),
		one("dashboard list"), one("platform records"),
	}
}

// notOfASite are the list commands that show what comes with the program or the machine, or follows from the present state.
func notOfASite() []string {
	return []string{
		"plan list", "response profiles", "normalize packs",
		"rules profile", "capture interfaces", "store nodes", "help", "hunt list", "topology actions",
		"duty list",
	}
}

// dataFiles are the inputs of dataKinds, by name.
func dataFiles() map[string]string {
	// A capture of one UDP packet, whose payload has 12 bytes. Its target is 10.6.8.49 or 10.6.8.50.
	const capture = "\xd4\xc3\xb2\xa1\x02\x00\x04\x00\x00\x00\x00\x00\x00\x00\x00\x00\xff\xff\x00\x00\x65\x00\x00\x00" +
		"\x00\x00\x00\x60\x00\x00\x00\x00\x28\x00\x00\x00\x28\x00\x00\x00" +
		"\x45\x00\x00\x28\x00\x01\x00\x00\x40\x11\x00\x00\xcb\x00\x71\x09\x0a\x06\x08{N}\x9c\x40\x9c\x41\x00\x14\x00\x00{T}-x-marker"
	return map[string]string{
		"{T}.pcap": capture,
		"{T}.rules": `alert udp any any -> any any (msg:"{T}-x"; content:"{T}-x"; target:dest_ip; ` +
			`metadata:proves trojan victim:conclusive; sid:900{N}; rev:1;)` + "\n",
		"{T}.csv":    "Plugin ID,CVE,Risk,Host,Port,Name\n{N},CVE-2021-4422{N},Critical,10.6.9.{N},443,{T}-x\n",
		"{T}.iocs":   "45.33.32.{N}\n",
		"{T}-x.txt":  "a harmless {T} text\n",
		"{T}-x.auth": "2026-03-02T10:00:00+08:00 web{N} sshd[7]: Accepted password for li from 10.6.9.9 port 4000 ssh2\n",
		"{T}.cloud":  `{"id": "{T}-x", "name": "{T}-x", "platform": "zwy", "vpcs": [{"id": "vpc-{N}", "networks": ["10.7.{N}.0/24"]}]}`,
		"{T}.risk": `{"asset": "{T}-x", "threat": "nature", "kind": "operational", "weakness": "in a cellar", "treatment": "avoid",
			"factors": {"confidentiality": 2, "integrity": 3, "availability": 5, "threat": 1, "weakness": 4}}`,
	}
}
