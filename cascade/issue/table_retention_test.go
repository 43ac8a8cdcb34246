package issue

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
)

// cityTable is the table of a city that receives the versions of one rule set.
type cityTable struct {
	*testing.T
	store   Store
	flags   uint8
	newest  uint64
	reports int64
}

func newCityTable(t *testing.T) *cityTable {
	t.Helper()
	return &cityTable{T: t, store: Store{Ledger: fsmtest.OpenTable(t, spec()).Handle}, flags: ledger.FlagKeepDecisions}
}

func (c *cityTable) propose(kind uint16, m proto.Message) {
	c.Helper()
	if _, err := c.store.Ledger.Propose(c.Context(), ledger.Command{Kind: kind, Flags: c.flags, Body: encode(c, m)}); err != nil {
		c.Fatal(err)
	}
}

func (c *cityTable) receive(terms *wire.Terms) {
	c.newest++
	command := commitCommand(c.newest, byte(c.newest), 1, []byte("piece"))
	command.Site = city.String()
	command.Document.Header.Terms = encode(c, terms)
	c.propose(KindCommit, command)
}

func (c *cityTable) report(site identity.Site, state wire.State, inForce uint64) {
	c.reports++
	command := statesCommand(c.newest, c.reports, 0)
	report := command.States[0].State
	report.Site, report.State, report.InForce = site.String(), state, inForce
	c.propose(KindStates, command)
}

func (c *cityTable) refuseVersions(count int, inForce uint64) {
	for range count {
		c.receive(nil)
		c.report(city, wire.StateRefused, inForce)
	}
}

func (c *cityTable) readInfo() *DocumentInfo {
	c.Helper()
	info, err := c.store.DocumentInfo(Key{province, "ruleset", "r"})
	if err != nil {
		c.Fatal(err)
	}
	return info
}

func (c *cityTable) listCandidates(now time.Time) []uint64 {
	return listNumbers(c.readInfo().standingAt(Place{Site: city, Now: now}).Versions)
}

func (c *cityTable) checkSentToCounty(countyVersion uint64, want ...uint64) {
	c.Helper()
	server := &Server{cfg: ServerConfig{Site: city, Ledger: c.store.Ledger}}
	session, _ := server.newPartSession(county, nil)
	info := c.readInfo()
	session.childVersions[KeyOf(info.Newest())] = countyVersion
	due, err := session.dueDocuments(info.Versions[:1])
	if got := listNumbers(due); err != nil || !slices.Equal(got, want) {
		c.Errorf("a county with version %d is sent %v, %v; want %v", countyVersion, got, err, want)
	}
}

func listNumbers(versions []*wire.StoredDocument) (numbers []uint64) {
	for _, v := range versions {
		numbers = append(numbers, v.GetHeader().GetVersion())
	}
	return numbers
}

func TestVersionInForceOutlastsRefusedVersions(t *testing.T) {
	c := newCityTable(t)
	c.refuseVersions(2*historyMax, 0)
	c.receive(nil)
	running := c.newest
	c.refuseVersions(100, running)
	if got := c.listCandidates(time.Now()); len(got) != historyMax+1 || got[historyMax] != running {
		t.Fatalf("candidates = %v, want the history and version %d", got, running)
	}
	c.refuseVersions(20, 0)
	if c.readInfo().Version(running) == nil {
		t.Error("the version was deleted while the node could run none")
	}
	c.report(city, wire.StateApplied, c.newest)
	c.receive(nil)
	if got := c.listCandidates(time.Now()); len(got) != historyMax {
		t.Errorf("candidates after an accepted version = %v, want only the history", got)
	}
}

func TestVersionIsKeptUntilANodeHasReported(t *testing.T) {
	c := newCityTable(t)
	for range 100 {
		c.receive(nil)
	}
	if got := c.listCandidates(time.Now()); len(got) != historyMax+unreportedMax || !slices.Contains(got, 1) {
		t.Errorf("candidates = %v, want %d with the first among them", got, historyMax+unreportedMax)
	}
}

func TestUnflaggedCommandPrunesLikeEarlierReleases(t *testing.T) {
	c := newCityTable(t)
	c.refuseVersions(20, 1)
	c.flags = 0
	c.receive(nil)
	if got := c.listCandidates(time.Now()); len(got) != historyMax {
		t.Errorf("candidates = %v, want only the history", got)
	}
}

func TestKeptVersionStaysEnded(t *testing.T) {
	for name, ending := range map[string]*wire.Terms{
		"withdrawn":             {Withdrawn: true},
		"expired":               {NotAfter: 1},
		"meant for other sites": {Sites: []string{county.String()}},
	} {
		c := newCityTable(t)
		c.receive(nil)
		c.report(county, wire.StateApplied, 1)
		c.refuseVersions(10, 1)
		c.receive(ending)
		c.refuseVersions(30, 0)
		if got := c.listCandidates(time.Now()); slices.Contains(got, 1) {
			t.Errorf("%s: candidates = %v, want them without version 1", name, got)
		}
	}
}

func TestScheduledVersionsEachGetTheirTurn(t *testing.T) {
	c := newCityTable(t)
	now := time.Now()
	c.receive(nil)
	for day := 1; day <= 12; day++ {
		c.receive(&wire.Terms{Base: 1, NotBefore: now.AddDate(0, 0, day).UnixNano()})
		c.report(city, wire.StateWaiting, 1)
	}
	for day := range 13 {
		if got := c.listCandidates(now.AddDate(0, 0, day))[0]; got != uint64(day+1) {
			t.Errorf("day %d has version %d, want %d", day, got, day+1)
		}
	}
	c.checkSentToCounty(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13)
	if got := c.readInfo().CountScheduled(now, now.AddDate(1, 0, 0)); got != 12 {
		t.Errorf("CountScheduled() = %d, want 12", got)
	}
}

func TestRelayServesWhatItsChildNeeds(t *testing.T) {
	c := newCityTable(t)
	receiveTwenty := func() {
		for range 20 {
			c.receive(nil)
			c.report(city, wire.StateApplied, c.newest)
			c.report(county, wire.StateRefused, 1)
		}
	}
	receiveTwenty()
	c.checkSentToCounty(0, 1, 20)
	c.checkSentToCounty(5, 20)
	c.receive(&wire.Terms{Withdrawn: true})
	receiveTwenty()
	c.checkSentToCounty(5, 21, 41)
	c.checkSentToCounty(0, 21, 41)
}
