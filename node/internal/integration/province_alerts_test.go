package integration

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/analyze/alert"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/alertcodec/alertrecord"
	"fengsui/node/storage/schema"
)

// provinceSize is what the counties of a province have gathered in half a year.
type provinceSize struct{ cities, counties, alerts, hosts, incidents int }

// These shape the history of a province.
const (
	historySpan     = 182 * 24 * time.Hour
	alertsPerAttack = 8  // on average; they have the same rule, attacker, victim and day in UTC
	alarmEvery      = 20 // one batch in this many holds high alerts
	// A county sends alertsPerBatch at once. Alerts that no page counts come in larger batches, which fill faster.
	alertsPerBatch    = 16
	alertsPerOldBatch = 128
	oldBatchAge       = 35 * 24 * time.Hour
	// historyEpoch is the epoch of the counties' generated alerts. It precedes that of any real node.
	historyEpoch = 1
)

// countyHistory generates the alerts of one county.
type countyHistory struct {
	site, city identity.Site
	share      float64 // of all that the province holds
	ids        *journal.IDs
	ends       map[wire.Class]journal.Link // of the last batch
}

// planCounties returns counties of which the largest has 13 times the share of the smallest.
func planCounties(size provinceSize) []*countyHistory {
	counties := make([]*countyHistory, size.counties)
	total := 0.0
	for i := range counties {
		city := 1 + i%size.cities
		counties[i] = &countyHistory{
			site:  identity.Site(fmt.Sprintf("44%02d%02d", city, 1+i/size.cities)),
			city:  identity.Site(fmt.Sprintf("44%02d00", city)),
			share: 1 / float64(10+i),
			ids:   journal.NewIDs(journal.NewProcess(time.Now().Add(-historySpan))),
			ends:  map[wire.Class]journal.Link{},
		}
		total += counties[i].share
	}
	for _, c := range counties {
		c.share /= total
	}
	return counties
}

// shareOf returns how many of the province's hosts, alerts or incidents are the county's.
func (c *countyHistory) shareOf(total int) int { return max(1, int(c.share*float64(total)+0.5)) }

func (c *countyHistory) epochID() journal.Hash { return gmcrypto.SM3([]byte(c.site)) }

// newAlert returns an attempt from one of the attacks that the county has on the day of at.
func (c *countyHistory) newAlert(size provinceSize, class wire.Class, at time.Time, random *rand.Rand) *alert.Alert {
	const day = 24 * time.Hour
	attacksPerDay := c.shareOf(size.alerts / int(historySpan/day) / alertsPerAttack)
	severity := 3 + random.IntN(2)
	if class == wire.ClassAlarm {
		attacksPerDay = max(1, attacksPerDay/alarmEvery)
		severity = 1
	}
	dayAndClass := uint64(at.Unix()/int64(day/time.Second))<<8 | uint64(class)
	attack := rand.New(rand.NewPCG(dayAndClass, uint64(random.IntN(attacksPerDay))<<32|uint64(c.share*1e9)))
	rule := attack.IntN(20_000)
	attacker := netip.AddrFrom4([4]byte{198, 18, byte(attack.IntN(256)), byte(attack.IntN(256))})
	return &alert.Alert{
		ID:       c.ids.Next(),
		Time:     at.Add(-time.Duration(random.Int64N(int64(time.Minute)))),
		Detector: alert.Signature,
		SID:      uint32(2_000_000 + rule),
		Msg:      fmt.Sprintf("ET EXPLOIT Product %d Remote Code Execution Attempt", rule),
		Class:    fmt.Sprint("Attack class ", rule%12),
		Severity: severity,
		Src:      netip.AddrPortFrom(attacker, uint16(1024+random.IntN(60_000))),
		Dst:      netip.AddrPortFrom(addressOfHost(attack.IntN(c.shareOf(size.hosts))), 80),
		Proto:    "TCP",
		FlowID:   random.Uint64(),
		Client:   alert.SideSource,
	}
}

// newOffer returns the county's next batch, as the province holds it after receiving it.
func (c *countyHistory) newOffer(n *Node, class wire.Class, at time.Time, alerts []*alert.Alert) *journal.Offer {
	records := make([]journal.Record, len(alerts))
	for i, a := range alerts {
		_, record, err := alertrecord.Encode(alertcodec.Known{}.Label(a), c.site, "n1", at)
		records[i] = sure(record, err)
	}
	last, hasBegun := c.ends[class]
	if !hasBegun {
		last.After = journal.Genesis(c.site, historyEpoch, class, c.epochID())
	}
	batch := sure(n.Codec.Form(records))
	stream := journal.Stream{Origin: c.site, Epoch: historyEpoch, Class: class}
	sealed := batch.Seal(n.Cred.Sealer, class)
	offer := journal.NewOffer(stream, last.Last+1, last.After, at.UnixNano(), batch, sealed, journal.Ends{}.Hash())
	c.ends[class] = offer.Link()
	return offer
}

func pickCounty(counties []*countyHistory, random *rand.Rand) *countyHistory {
	rest := random.Float64()
	for _, c := range counties {
		rest -= c.share
		if rest < 0 {
			return c
		}
	}
	return counties[0]
}

// resumeHistory returns the time up to which the province has the counties' alerts, and lets the counties continue
// their streams. A new province first recognises their epoch.
func (p *agedProvince) resumeHistory(counties []*countyHistory) (until time.Time) {
	p.check(p.node.Table(schema.TableJournal).View(func(b *bbolt.Bucket) error {
		for _, c := range counties {
			for _, class := range []wire.Class{wire.ClassAlert, wire.ClassAlarm} {
				stream := sure(journal.StreamOf(b, journal.Stream{Origin: c.site, Epoch: historyEpoch, Class: class}))
				if stream != nil && len(stream.Ends) > 0 {
					c.ends[class] = stream.Ends[0]
				}
			}
		}
		runs, err := journal.Runs(b, wire.ClassAlert, 0)
		if len(runs) > 0 {
			until = time.Unix(0, runs[len(runs)-1].Newest)
		}
		return err
	}))
	if !until.IsZero() {
		return until
	}
	for _, c := range counties {
		grant := journal.Statement{
			Kind: journal.StatementGrant,
			By:   p.node.Site,
			Lane: journal.Stream{Origin: c.site, Epoch: historyEpoch},
			Head: c.epochID(),
			At:   time.Now().UnixNano(),
		}
		p.commit(ledger.Command{Kind: journal.KindGrant, Body: journal.AttestBody(sure(grant.Sign(p.node.Signer())))})
	}
	return time.Now().Add(-historySpan)
}

// commitAlertHistory commits the counties' alerts up to the present, with the ledger's own command for what a child has
// sent. The commands carry the times of the past, which no link could give them.
func (p *agedProvince) commitAlertHistory(counties []*countyHistory) {
	const (
		alertsPerCommand = 1024
		// The archiver closes an old run as soon as it sees it, so the commands of a run are proposed together.
		alertsPerRun = 100 * alertsPerCommand
	)
	at := p.resumeHistory(counties)
	random := rand.New(rand.NewPCG(uint64(at.Unix()/3600), 2))
	interval := historySpan / time.Duration(p.size.alerts)
	var pending pendingOffers
	for time.Since(at) > alertsPerBatch*interval {
		alerts := make([]*alert.Alert, alertsPerBatch)
		if time.Since(at) > oldBatchAge {
			alerts = make([]*alert.Alert, alertsPerOldBatch)
		}
		at = at.Add(time.Duration(len(alerts)) * interval)
		county := pickCounty(counties, random)
		class := wire.ClassAlert
		if random.IntN(alarmEvery) == 0 {
			class = wire.ClassAlarm
		}
		for i := range alerts {
			alerts[i] = county.newAlert(p.size, class, at, random)
		}
		pending.add(county.newOffer(p.node, class, at, alerts))
		if pending.alerts%alertsPerCommand < len(alerts) {
			pending.endCommands(county.city, at)
		}
		if pending.alerts >= alertsPerRun {
			p.commit(pending.commands...)
			pending = pendingOffers{}
		}
	}
	pending.endCommands(counties[0].city, at)
	p.commit(pending.commands...)
	p.checkStreams(counties)
}

// checkStreams fails if the ledger has refused a batch.
func (p *agedProvince) checkStreams(counties []*countyHistory) {
	var got, want uint64
	for _, stream := range sure(p.node.records.Reader.Balance(true)).Streams {
		if stream.Epoch == historyEpoch {
			got += stream.Produced
		}
	}
	for _, c := range counties {
		want += c.ends[wire.ClassAlert].Last + c.ends[wire.ClassAlarm].Last
	}
	if got != want {
		p.t.Fatalf("the ledger has %d generated alerts, want %d", got, want)
	}
	p.t.Logf("the ledger has %d generated alerts", got)
}

// pendingOffers collects batches until they are committed.
type pendingOffers struct {
	commands []ledger.Command
	offers   []*journal.Offer // that are in no command yet
	alerts   int
}

func (p *pendingOffers) add(offer *journal.Offer) {
	p.offers = append(p.offers, offer)
	p.alerts += offer.Records
}

func (p *pendingOffers) endCommands(city identity.Site, at time.Time) {
	for _, class := range []wire.Class{wire.ClassAlert, wire.ClassAlarm} {
		if offers := keepIf(p.offers, func(o *journal.Offer) bool { return o.Class == class }); len(offers) > 0 {
			body := journal.AcceptBody(city, class, offers)
			p.commands = append(p.commands, ledger.Command{Kind: journal.KindAccept, At: at, Body: body})
		}
	}
	p.offers = nil
}

func (p *agedProvince) commit(commands ...ledger.Command) {
	const (
		commandsPerCall = 96
		maxClosedRuns   = 2
	)
	// A link would wait for the archiver too.
	for p.node.ClosedRuns() > maxClosedRuns {
		task.Sleep(p.t.Context(), 50*time.Millisecond)
	}
	for call := range slices.Chunk(commands, commandsPerCall) {
		for _, result := range sure(p.node.Cluster.Propose(p.t.Context(), call...)) {
			p.check(result.Err)
		}
	}
}
