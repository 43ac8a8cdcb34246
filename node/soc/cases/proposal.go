package cases

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/evidence"
	"fengsui/analyze/hostmap"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/soc/alertkind"
	"fengsui/node/soc/plan"
)

// ProposalRequest names the evidence for a new incident.
type ProposalRequest struct {
	Groups  []string      `json:"groups" minItems:"1" maxItems:"50" doc:"IDs of alert groups"`
	Site    identity.Site `json:"site,omitempty" maxLength:"12" doc:"default: this one"`
	Address string        `json:"address,omitempty" format:"host" maxLength:"64" doc:"the host that it is mainly about"`
}

// Proposal is what the evidence suggests for a new incident. [Engine.Open] uses it for the values that a request omits.
type Proposal struct {
	Title    Word              `json:"title"`
	Class    Word              `json:"class,omitzero" doc:"absent if the plan has no fitting class"`
	Address  string            `json:"address,omitempty" doc:"of the host that is worst affected"`
	Occurred time.Time         `json:"occurred"`
	Assets   []AffectedAsset   `json:"assets"`
	Facts    map[string]string `json:"facts" doc:"the answers to the plan's questions that the directory has"`
	Timeline []Hop             `json:"timeline" doc:"the earliest step first"`
}

// AffectedAsset is one of the site's hosts that an incident concerns.
type AffectedAsset struct {
	Address string `json:"address" doc:"or its host name, if only logs tell of it"`
	Asset
}

// Label returns the asset's name and address for people.
func (a AffectedAsset) Label() Word { return Host{Address: a.Address, Name: a.Name}.Label() }

// Host is one of a site's machines, by its address, its name or both.
type Host struct{ Address, Name string }

// Label returns the host's name and address for people.
func (h Host) Label() Word {
	if h.Name == "" || h.Name == h.Address || isSameName(h.Name, h.Address) {
		return Word{h.Address, h.Address}
	}
	return Word{h.Name + "（" + h.Address + "）", h.Name + " (" + h.Address + ")"}
}

// WithHosts returns the hop with its ends named as the given hosts are, so that a machine is one host however its
// alerts name it. An end whose Host is zero stays as it is.
func (h Hop) WithHosts(attacker, victim Host) Hop {
	// A log that tells no roles is about the host that wrote it, which may be the source of a connection.
	if h.OwnAddress == "" && victim.Address != "" && victim.Address == h.Source {
		h.OwnAddress = h.Source
		attacker = victim
	}
	isAboutSource := h.OwnAddress != "" && h.OwnAddress == h.Source && h.Source != h.Target
	if attacker != (Host{}) {
		h.Source, h.SourceAsset = attacker.splitLabel()
		if isAboutSource {
			h.OwnAddress = h.Source
		}
	}
	if victim != (Host{}) && !isAboutSource {
		target, name := victim.splitLabel()
		h.Target = target
		h.Asset = cmp.Or(h.Asset, name)
		h.OwnAddress = target
	}
	return h
}

// splitLabel returns the text by which hops refer to the host, and its name if that is another text.
func (h Host) splitLabel() (reference, name string) {
	if h.Address == "" {
		return h.Name, ""
	}
	return h.Address, h.Name
}

// HopEvidence is what the alerts of a hop show, and what has been ordered against them. It is not stored.
type HopEvidence struct {
	Threat     evidence.Threat
	Strength   evidence.Strength // of the evidence that the hop's own host is compromised
	Stage      correlate.Stage
	Techniques string // ATT&CK IDs, separated by spaces
	Blocked    string // the address whose block is ordered
	Isolated   bool   // the isolation of the victim is ordered
	// Measure returns facts for grading that a monitor has measured, such as the length of an outage. It may be nil.
	Measure func() map[string]string

	Internal bool // both ends belong to the site
	// FindWayIn returns how the intruder came into the hop's own host, in Chinese, or "". It may be nil.
	FindWayIn func(context.Context) (string, error)
}

// HostVerdict is the verdict of the list of hosts on the site's own host in a hop.
type HostVerdict struct {
	Compromised, FalsePositive bool
	FindWayIn                  func(context.Context) (string, error) // as in HopEvidence
}

// WithVerdict returns a hop that does not contradict the verdict on its own host.
func (h Hop) WithVerdict(v HostVerdict) Hop {
	h.HostCompromised = v.Compromised
	h.Evidence.FindWayIn = v.FindWayIn
	switch {
	case v.FalsePositive && h.Evidence.Strength == evidence.Conclusive:
		h.Evidence.Strength = evidence.Suspicious
	// The verdict proves an intrusion, but not each particular activity.
	case v.Compromised && h.Evidence.Strength == evidence.Suspicious && h.Evidence.Threat.Kind == evidence.Intrusion:
		h.Evidence.Strength = evidence.Conclusive
	}
	return h
}

// hasInsidePeer reports whether the other end of the hop is in the site's network, or has a private address.
func (h Hop) hasInsidePeer() bool {
	peer := h.Source
	if h.OwnAddress == h.Source {
		peer = h.Target
	}
	address, _ := netip.ParseAddr(peer) // a name gives the zero address, which is not private
	return h.Evidence.Internal || address.IsPrivate()
}

// prefixVerdict puts the verdict on the hop's host before a predicate that does not imply it.
func (h Hop) prefixVerdict(predicate Word) Word {
	if !h.HostCompromised || h.Proves == evidence.Conclusive {
		return predicate
	}
	return Word{"已失陷，" + predicate.ZH, "is compromised, and " + predicate.EN}
}

// Propose returns the title, class, assets and timeline that an incident about some alert groups would get.
func (e *Engine) Propose(ctx context.Context, who Caller, in ProposalRequest) (Proposal, error) {
	if !who.Staff {
		return Proposal{}, staffOnly()
	}
	if len(in.Groups) == 0 {
		return Proposal{}, invalidf("%q wants its groups", KindIncident)
	}
	hops, site, err := e.hopsOfGroups(ctx, cmp.Or(in.Site, e.Log.Site), in.Groups)
	if err != nil {
		return Proposal{}, err
	}
	return e.proposeIncident(site, hops, in.Address), nil
}

// proposeIncident needs at least one hop, and expects the earliest first. focus is an address to prefer, or "".
func (e *Engine) proposeIncident(site identity.Site, hops []Hop, focus string) Proposal {
	// A request may give the name of a host that the hops know by its address.
	if i := slices.IndexFunc(hops, func(h Hop) bool { return isSameName(focus, h.Asset) }); i >= 0 {
		focus = hops[i].Target
	}
	lead := slices.MinFunc(hops, func(a, b Hop) int { return compareSignificance(a, b, focus) })
	address := cmp.Or(focus, lead.OwnAddress)
	assets := affectedAssets(e.Directory, site, address, hops)
	activity := describeActivity(lead)
	p := e.Plans.InForce().Plan
	return Proposal{
		Facts:    assetFacts(p, e.Directory.Asset(site, address)),
		Title:    composeTitle(assets, lead, lead.prefixVerdict(activity.predicate)),
		Class:    findClass(p, activity.class),
		Address:  address,
		Occurred: timeutil.Earlier(hops[0].At, time.Now()),
		Assets:   assets,
		Timeline: hops,
	}
}

// compareSignificance sorts the hop that best explains an incident first.
func compareSignificance(a, b Hop, focus string) int {
	prefer := func(has func(Hop) bool) int {
		switch {
		case has(a) == has(b):
			return 0
		case has(a):
			return -1
		}
		return 1
	}
	return cmp.Or(
		prefer(func(h Hop) bool { return h.OwnAddress == focus }),
		prefer(func(h Hop) bool { return h.Evidence.Strength == evidence.Conclusive }),
		prefer(func(h Hop) bool { return h.HostCompromised }),
		prefer(func(h Hop) bool { return h.Evidence.Strength == evidence.Suspicious }),
		prefer(Hop.hasSucceeded),
		cmp.Compare(a.Evidence.Threat.Kind.Rank(), b.Evidence.Threat.Kind.Rank()),
		prefer(func(h Hop) bool { return h.Evidence.Threat.Family.EN != "" }),
		cmp.Compare(a.Level, b.Level),
	)
}

func (h Hop) hasSucceeded() bool { return h.Outcome == string(alert.OutcomeSucceeded) }

// affectedAssets lists the host at address, and then the site's other hosts in the hops.
func affectedAssets(d Directory, site identity.Site, address string, hops []Hop) []AffectedAsset {
	assets := []AffectedAsset{}
	add := func(address, nameInAlerts string) {
		if address == "" {
			return
		}
		i := findAsset(assets, address)
		if i < 0 {
			i = len(assets)
			assets = append(assets, AffectedAsset{Address: address, Asset: d.Asset(site, address)})
		}
		assets[i].Name = cmp.Or(assets[i].Name, nameInAlerts)
	}
	add(address, "")
	for _, hop := range hops {
		own := affectedAddress(d, site, hop)
		if own == hop.Target {
			add(own, hop.Asset)
		} else {
			add(own, hop.SourceAsset)
		}
		if hop.SourceCompromised {
			add(hop.Source, hop.SourceAsset)
		}
	}
	// A step from before a host's address was known names the host a second time.
	all := slices.Clone(assets)
	return slices.DeleteFunc(assets, func(a AffectedAsset) bool {
		return a.Address != address && slices.ContainsFunc(all, func(other AffectedAsset) bool {
			return other.Address != a.Address && isSameName(a.Address, other.Name)
		})
	})
}

// findAsset returns the index of the host with an address or a name, or -1.
func findAsset(assets []AffectedAsset, addressOrName string) int {
	return slices.IndexFunc(assets, func(a AffectedAsset) bool {
		return a.Address == addressOrName || isSameName(addressOrName, a.Address) || isSameName(addressOrName, a.Name)
	})
}

// isSameName reports whether two texts are names of one host, such as PC1 and pc1.corp.example.
func isSameName(a, b string) bool {
	name := hostmap.FullName(a)
	return name != "" && hostmap.MayBeSameName(name, hostmap.FullName(b))
}

// composeTitle says what happened to the lead hop's host, and counts the other hosts.
func composeTitle(assets []AffectedAsset, lead Hop, predicate Word) Word {
	subject := Word{"主机", "A host"}
	if i := findAsset(assets, lead.OwnAddress); i >= 0 {
		subject = assets[i].Label()
	}
	title := Word{joinChinese(subject.ZH, predicate.ZH), subject.EN + " " + predicate.EN}
	if len(assets) > 1 {
		title.ZH += fmt.Sprintf("，共涉及 %d 台主机", len(assets))
		title.EN += fmt.Sprintf(", %d hosts involved", len(assets))
	}
	return title
}

// joinChinese joins two pieces of Chinese text, with a space where one side is a Latin letter or a digit.
func joinChinese(left, right string) string {
	last, _ := utf8.DecodeLastRuneInString(left)
	first, _ := utf8.DecodeRuneInString(right)
	if last <= unicode.MaxASCII || first <= unicode.MaxASCII {
		return left + " " + right
	}
	return left + right
}

// findClass returns the plan's class of that name. A plan with other classes gets no proposal.
func findClass(p *plan.Plan, name string) Word {
	class, _ := p.Class(name)
	return Word(class.Word)
}

// activity is what happened to a host, and the English name of the class of GB/T 20986 that covers it.
type activity struct {
	predicate Word
	class     string
}

// threatActivities gives the activity of a compromised host. "%s" stands for the name of the threat.
var threatActivities = map[evidence.Kind]activity{
	evidence.Ransomware:      {Word{"感染%s", "is infected: %s"}, "ransomware"},
	evidence.Worm:            {Word{"感染%s", "is infected: %s"}, "network worm"},
	evidence.WebShell:        {Word{"被植入%s", "has a backdoor: %s"}, "backdoor implantation"},
	evidence.Trojan:          {Word{"感染%s", "is infected: %s"}, "trojan horse"},
	evidence.Stealer:         {Word{"感染%s", "is infected: %s"}, "trojan horse"},
	evidence.Botnet:          {Word{"受控于%s", "is under outside control: %s"}, "botnet"},
	evidence.Mining:          {Word{"被用于%s", "is misused: %s"}, "cryptomining malware"},
	evidence.Backdoor:        {Word{"被植入%s", "has a backdoor: %s"}, "backdoor implantation"},
	evidence.ReverseShell:    {Word{"被攻击者通过反弹 Shell 控制", "is controlled through a reverse shell"}, "backdoor use"},
	evidence.Exploit:         {Word{"遭到%s入侵", "was broken into: %s"}, "vulnerability exploitation"},
	evidence.CredentialTheft: {Word{"发生凭据窃取", "had credentials stolen"}, "credential attack"},
	evidence.Tunnel:          {Word{"被建立%s", "has a covert channel: %s"}, "backdoor use"},
	evidence.Beacon:          {Word{"持续回连外部地址", "keeps calling an outside address"}, "compromised host"},
	evidence.Malware:         {Word{"感染%s", "is infected: %s"}, "other malicious program"},
	evidence.RemoteExecution: {Word{"被远程执行命令", "ran an attacker's commands"}, "compromised host"},
	evidence.AccountTakeover: {Word{"有账号被攻破", "had an account taken over"}, "credential attack"},
	evidence.DataTheft:       {Word{"发生数据窃取", "had data stolen"}, "data theft"},
	evidence.Intrusion:       {Word{"被入侵", "was broken into"}, "compromised host"},
	evidence.Indicator:       {Word{"与恶意地址通信", "communicates with a malicious address"}, "compromised host"},
	evidence.Attacking:       {Word{"扫描或攻击其他主机", "scans or attacks other hosts"}, "compromised host"},
}

// describeActivity claims no more than the hop's alerts prove.
func describeActivity(hop Hop) activity {
	found, isKnown := threatActivities[hop.Evidence.Threat.Kind]
	if !isKnown || hop.Evidence.Strength == evidence.None {
		return describeAttempt(hop)
	}
	if hop.Evidence.Threat.Kind == evidence.Beacon && hop.hasInsidePeer() {
		found.predicate = Word{"持续回连内网地址", "keeps calling an inside address"}
	}
	name := hop.Evidence.Threat.Name()
	if before, after, hasName := strings.Cut(found.predicate.ZH, "%s"); hasName {
		found.predicate.ZH = joinChinese(before, name.ZH) + after
	}
	found.predicate.EN = strings.Replace(found.predicate.EN, "%s", name.EN, 1)
	if hop.Evidence.Strength != evidence.Conclusive {
		found.predicate = Word{suspected + found.predicate.ZH, found.predicate.EN + " (suspected)"}
	}
	return found
}

// describeAttempt describes a hop whose alerts do not show that the host is compromised.
func describeAttempt(hop Hop) activity {
	uses := func(techniques ...string) bool {
		return slices.ContainsFunc(techniques, func(id string) bool { return strings.Contains(hop.Evidence.Techniques, id) })
	}
	stage := hop.Evidence.Stage
	behaviour := alertkind.OfBehaviour(stage, hop.Evidence.Techniques)
	var found activity
	switch {
	case hop.OwnAddress == hop.Source && hop.Source != hop.Target && hop.hasInsidePeer():
		return activity{Word{"异常访问内网地址", "made unusual connections to an inside address"}, "abnormal access"}
	case hop.OwnAddress == hop.Source && hop.Source != hop.Target:
		return activity{Word{"出现异常外联", "made unusual outbound connections"}, "abnormal access"}
	case hop.Source == "" && behaviour != "" && stage != correlate.Access:
		// The host's own log shows what was done on it, and no attack from elsewhere.
		predicate := Word{"出现" + alertkind.ChineseName(behaviour) + "的迹象", "shows signs of: " + strings.ToLower(behaviour)}
		return activity{predicate, "other abnormal behaviour"}
	case uses("T1498", "T1499"):
		found = activity{Word{"遭到拒绝服务攻击", "was hit by a denial-of-service attack"}, "denial of service"}
	case uses("T1566"):
		found = activity{Word{"遭到网络钓鱼攻击", "was the target of phishing"}, "phishing"}
	case uses("T1110") || stage == correlate.Credentials:
		found = activity{Word{"遭到口令和凭据攻击", "was the target of an attack on credentials"}, "credential attack"}
	case stage == correlate.Reconnaissance || stage == correlate.Discovery:
		found = activity{Word{"遭到扫描探测", "was scanned"}, "network scanning and probing"}
	case uses("T1505"):
		found = activity{Word{"遭到后门连接尝试", "was probed for a backdoor"}, "backdoor use"}
	case uses("T1190", "T1210") || stage == correlate.Access:
		found = activity{Word{"遭到漏洞利用攻击", "was attacked with an exploit"}, "vulnerability exploitation"}
	case stage != "" || hop.Outcome != "":
		found = activity{Word{"遭到网络攻击", "was attacked"}, "other network attack"}
	default:
		// Only the detection's name tells what happened.
		predicate := Word{"出现异常行为：" + hop.Description, "behaved abnormally: " + hop.Description}
		return activity{predicate, "other abnormal behaviour"}
	}
	// A detection that is named after an attack, such as SQL 注入攻击, is more precise than the general words.
	if strings.HasSuffix(hop.Description, "攻击") {
		found.predicate.ZH = joinChinese("遭到", hop.Description)
	}
	return found
}

// affectedAssets returns the site's hosts that the case concerns.
func (c *caseState) affectedAssets() []AffectedAsset {
	assets := affectedAssets(c.directory, c.Site, c.Address, c.attackPath())
	// The case's own asset is shown as it was when the case was opened.
	if c.Address != "" && c.Asset != (Asset{}) {
		nameInAlerts := assets[0].Name
		assets[0].Asset = c.Asset
		assets[0].Name = cmp.Or(c.Asset.Name, nameInAlerts)
	}
	return assets
}

// Suggestions holds values with which an incident's dialogs and forms can start. They are not part of the case until a
// person has read and submitted them.
type Suggestions struct {
	Forms     map[string]map[string]string `json:"forms" doc:"by the English name of a form, texts for its empty fields"`
	Answered  map[string]string            `json:"answered" doc:"by role, who last took a call there"`
	Approvers map[string]string            `json:"approvers" doc:"by role, whose decision was last recorded for it"`
}

const (
	maxEarlierIncidents = 5  // that are searched for earlier answers
	maxListedInField    = 20 // hosts or measures
)

// Suggest returns what is known for the open questions of an incident.
func (e *Engine) Suggest(ctx context.Context, who Caller, number string) (Suggestions, error) {
	if !who.Staff {
		return Suggestions{}, staffOnly()
	}
	c, err := e.load(ctx, who, number)
	if err != nil {
		return Suggestions{}, err
	}
	out := Suggestions{
		Forms:     map[string]map[string]string{},
		Answered:  map[string]string{},
		Approvers: map[string]string{},
	}
	if c.Kind != KindIncident || c.closingEvent() != nil {
		return out, nil
	}
	earlier, err := e.loadEarlierIncidents(ctx, who, c)
	if err != nil {
		return Suggestions{}, err
	}
	for _, incident := range append([]*caseState{c}, earlier...) {
		incident.collectNames(&out)
	}
	// The officer works for the standing body, and so takes the calls that it gets.
	for _, role := range c.plan.Notify.Standing {
		if out.Answered[role] == "" && who.Name != Operator && c.holdsRole(who, role) {
			out.Answered[role] = cmp.Or(who.FullName, who.Name)
		}
	}
	hops, err := e.refreshEvidence(ctx, c.attackPath())
	if err != nil {
		return Suggestions{}, err
	}
	known := c.describeTopics(who, hops)
	for _, f := range c.forms() {
		texts := map[string]string{}
		for _, field := range c.draft(f, &event{}) {
			text := known[topicOfField(field.Name)]
			if field.Value == "" && field.Version == 0 && text != "" {
				texts[field.Name] = fmt.Sprintf("%.*s", fieldMax, text)
			}
		}
		out.Forms[f.EN] = texts
	}
	return out, nil
}

// loadEarlierIncidents returns this site's latest other incidents, the newest first.
func (e *Engine) loadEarlierIncidents(ctx context.Context, who Caller, c *caseState) (list []*caseState, err error) {
	var numbers []string
	filter := Filter{Kind: KindIncident, Scope: c.localSite.String() + "!"}
	_, _, err = e.walk(ctx, who, filter, maxArchiveRowsPerPage, func(r *Row) bool {
		if r.Number != c.number && r.Outcome == "" {
			numbers = append(numbers, r.Number)
		}
		return len(numbers) < maxEarlierIncidents
	})
	if err != nil {
		return nil, err
	}
	for _, number := range numbers {
		incident, err := e.load(ctx, who, number)
		if err != nil {
			return nil, err
		}
		list = append(list, incident)
	}
	return list, nil
}

// collectNames adds the people whom this site's events name, for the roles that have no name yet.
func (c *caseState) collectNames(out *Suggestions) {
	for _, e := range slices.Backward(c.events) {
		if e.origin() != c.localSite {
			continue
		}
		if e.What == reported && e.Attrs["answered"] != "" && len(e.To) > 0 {
			out.Answered[e.To[0]] = cmp.Or(out.Answered[e.To[0]], e.Attrs["answered"])
		}
		if e.By != "" && e.DecidedBy != "" {
			out.Approvers[e.By] = cmp.Or(out.Approvers[e.By], e.DecidedBy)
		}
	}
}

// refreshEvidence looks up the current evidence of stored hops. A hop whose alerts have expired keeps none.
func (e *Engine) refreshEvidence(ctx context.Context, hops []Hop) ([]Hop, error) {
	for i, hop := range hops {
		if hop.Group == "" {
			continue
		}
		current, _, err := e.Alerts(ctx, hop.Group)
		if errors.Is(err, ErrInvalid) {
			continue
		}
		if err != nil {
			return nil, err
		}
		hops[i].Evidence = current.Evidence
		hops[i].HostCompromised = current.HostCompromised
		hops[i].Outcome = current.Outcome
	}
	return hops, nil
}

// fieldTopic is a question that forms ask in different words.
type fieldTopic int

const (
	topicUnknown fieldTopic = iota
	topicOrganisation
	topicArea
	topicCause
	topicNature
	topicHarm
	topicScope
	topicPublicOrder
	topicOutlook
	topicLoss
	topicMeasures
	topicOrigin
	topicRemarks
)

// topicOfField knows the fields of the shipped plans. Fields that call for a judgement of people, such as 责任
// (responsibility), have no topic and get no suggestion.
func topicOfField(name string) fieldTopic {
	switch name {
	case "事件所涉机构名称":
		return topicOrganisation
	case "地点", "区域范围":
		return topicArea
	case "事发原因", "起因", "原因", "经过", "风险或已发生的原因":
		return topicCause
	case "性质":
		return topicNature
	case "危害程度", "影响", "危害和影响", "造成的损失、影响":
		return topicHarm
	case "影响范围":
		return topicScope
	case "社会稳定情况", "社会反映":
		return topicPublicOrder
	case "事态发展趋势", "趋势":
		return topicOutlook
	case "可能造成的损失", "可能造成的危害":
		return topicLoss
	case "采取的应对措施", "现场控制情况":
		return topicMeasures
	case "信息来源":
		return topicOrigin
	case "其他与事件相关内容":
		return topicRemarks
	}
	return topicUnknown
}

// describeTopics returns a text for each topic, in Chinese like the documents. Where the case knows nothing, the text
// says so. A person's answer in one form takes precedence for the other forms.
func (c *caseState) describeTopics(who Caller, hops []Hop) map[fieldTopic]string {
	var hosts []string
	for _, asset := range c.affectedAssets() {
		hosts = append(hosts, asset.Label().ZH)
	}
	measures := listMeasures(hops)
	known := map[fieldTopic]string{
		topicOrganisation: cmp.Or(c.Unit.Name, c.placeName()),
		topicArea:         c.placeName(),
		topicCause:        cmp.Or(c.fieldValue("经过.攻击路径", &event{}), c.openingEvent().Text, "正在调查"),
		topicNature:       c.fieldValue("事件.类别", &event{}),
		topicHarm:         c.describeHarm(hops),
		topicScope:        "正在核实",
		topicPublicOrder:  "暂未掌握影响社会稳定的情况",
		topicOutlook:      "正在处置，持续监测",
		topicLoss:         "正在评估",
		topicMeasures:     joinLimited(append([]string{"已登记事件并开展核查"}, measures...), "；"),
		topicRemarks:      "联系人：" + cmp.Or(who.FullName, who.Name),
	}
	if who.Name == Operator {
		known[topicRemarks] = "无"
	}
	if len(hosts) > 0 {
		known[topicScope] = fmt.Sprintf("涉及 %d 台主机：%s", len(hosts), joinLimited(hosts, "、"))
	}
	if c.last(disposed) != nil {
		known[topicOutlook] = "处置已完成，持续监测"
	}
	if c.Source == "alert" {
		known[topicOrigin] = "安全监测告警"
	}
	if loss := c.facts()["loss"]; loss != "" {
		known[topicLoss] = "系统损失：" + localizeValue(c.plan, "loss", loss).ZH
	}
	for _, e := range c.all(drafted) {
		for name, text := range e.Fields {
			topic := topicOfField(name)
			if topic != topicUnknown && text != "" {
				known[topic] = text
			}
		}
	}
	return known
}

func (c *caseState) describeHarm(hops []Hop) string {
	harm := "正在核实"
	hasNotFailed := func(h Hop) bool { return h.Outcome != "failed" }
	showsCompromise := func(h Hop) bool { return h.Evidence.Strength != "" || h.hasSucceeded() }
	switch {
	case slices.ContainsFunc(hops, func(h Hop) bool { return h.HostCompromised }):
		harm = "已有主机失陷，具体危害正在核实"
	case slices.ContainsFunc(hops, showsCompromise):
		harm = "告警显示有主机可能已被攻陷，具体危害正在核实"
	case len(hops) > 0 && !slices.ContainsFunc(hops, hasNotFailed):
		harm = "告警显示攻击未成功"
	case len(hops) > 0:
		harm = "告警中未见攻击成功的证据，正在核实"
	}
	if level := c.level().officialName(); level != "" {
		return "定为" + level + "；" + harm
	}
	return harm
}

// listMeasures says that blocks were ordered, and not that they work, because an order may have no effect.
func listMeasures(hops []Hop) (measures []string) {
	for _, hop := range hops {
		if hop.Evidence.Blocked != "" {
			measures = append(measures, "已下令封禁 "+hop.Evidence.Blocked)
		}
		if hop.Evidence.Isolated {
			measures = append(measures, "已下令隔离 "+cmp.Or(hop.OwnAddress, hop.Target))
		}
	}
	slices.Sort(measures)
	return slices.Compact(measures)
}

func joinLimited(items []string, separator string) string {
	if len(items) <= maxListedInField {
		return strings.Join(items, separator)
	}
	return strings.Join(items[:maxListedInField], separator) + " 等"
}

// placeName returns the name of the case's site, or "" if it is unknown.
func (c *caseState) placeName() string {
	if c.siteName == nil {
		return ""
	}
	return c.siteName(c.Site)
}

// measureFacts returns the answers to the plan's questions that monitors have measured for an open incident. It omits
// those that the case has already, unless the measured number is larger.
func (e *Engine) measureFacts(ctx context.Context, c *caseState) (map[string]string, error) {
	asksForNumbers := slices.ContainsFunc(c.plan.Facts, func(f plan.Fact) bool { return f.Kind == plan.FactNumber })
	if c.Kind != KindIncident || c.closingEvent() != nil || !asksForNumbers {
		return nil, nil
	}
	hops, err := e.refreshEvidence(ctx, c.attackPath())
	if err != nil {
		return nil, err
	}
	known := c.facts()
	measured := map[string]string{}
	for _, hop := range hops {
		if hop.Evidence.Measure == nil {
			continue
		}
		for name, value := range hop.Evidence.Measure() {
			if _, isAsked := c.plan.Fact(name); isAsked && (known[name] == "" || isLarger(value, known[name])) {
				known[name] = value
				measured[name] = value
			}
		}
	}
	return measured, nil
}

func isLarger(a, b string) bool {
	x, errA := strconv.Atoi(a)
	y, errB := strconv.Atoi(b)
	return errA == nil && errB == nil && x > y
}

// addMeasuredFacts adds the measured facts to an entry that grades an incident. What the entry states wins.
func (e *Engine) addMeasuredFacts(ctx context.Context, c *caseState, in Entry) (Entry, error) {
	if !oneOf(c.storedEventName(in.What), verified, graded, regraded) {
		return in, nil
	}
	measured, err := e.measureFacts(ctx, c)
	if len(measured) == 0 {
		return in, err
	}
	for name := range in.Attrs {
		delete(measured, c.plan.StoredName("fact", name))
	}
	maps.Copy(measured, in.Attrs)
	in.Attrs = measured
	return in, nil
}

// adviseFromMeasurements lets the measured facts count for the level that a view advises.
func (e *Engine) adviseFromMeasurements(ctx context.Context, c *caseState, v *View) error {
	measured, err := e.measureFacts(ctx, c)
	if len(measured) > 0 {
		maps.Copy(v.Facts, measured)
		v.Advice = advise(c.plan, c.levelTables(), v.Facts)
	}
	return err
}
