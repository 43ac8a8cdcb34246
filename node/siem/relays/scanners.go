package relays

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/cascade/acts"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/limits"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

const (
	scannerTopic = acts.Down + "scanner"
	maxScanners  = 256 // that one site declares
	// maxScannerHostBits limits a declaration to 256 addresses, because it silences them everywhere.
	maxScannerHostBits = 8
	confirmationKey    = "in-force"
)

// ScannerRequest declares a scanner for this site and all sites below.
type ScannerRequest struct {
	Address string `json:"address" format:"address-range" maxLength:"96" doc:"at most 256 addresses"`
	Note    string `json:"note,omitempty" maxLength:"200"`
}

// Scanner is a scanner that this site or one above has declared. Its work raises no alerts until it is withdrawn.
type Scanner struct {
	ID string `json:"id"`
	ScannerRequest
	Site    identity.Site   `json:"site" doc:"which has declared it, and alone can withdraw it"`
	By      string          `json:"by"`
	At      time.Time       `json:"at"`
	Pending []identity.Site `json:"pending,omitempty" doc:"sites below that have not confirmed it, such as those that are offline"`

	IsInherited bool `json:"inherited,omitempty" doc:"a site above has declared it"`

	network uservalue.Network
}

// Contains reports whether an address is one of the scanner's.
func (s *Scanner) Contains(address netip.Addr) bool { return s.network.Contains(address) }

// scannerAct is the body of an act. Sites exchange it, so fields may only be added.
type scannerAct struct {
	ScannerRequest
	By          string `json:"by"`
	IsWithdrawn bool   `json:"withdrawn,omitempty"`
}

// ScannersConfig holds the dependencies of Scanners.
type ScannersConfig struct {
	Site         identity.Site
	Tree         *topology.Lineage
	Log          *acts.Log // the lasting log
	Observations *lwwstore.Store
	// ListSites returns the sites below this one.
	ListSites func() ([]identity.Site, error)
}

// Scanners stores the scanners that are declared for a whole subtree. Declaring and withdrawing are acts in the lasting
// log, so nothing evicts them, and they reach the sites that are offline or join later. A withdrawal is final, so the
// order of arrival does not matter. Scanners is safe for concurrent use.
type Scanners struct {
	cfg ScannersConfig
	// confirmations holds, for each site, the IDs of the scanners that are in force there.
	confirmations *lwwstore.Collection[[]string]

	mu          sync.Mutex
	position    uint64
	declared    map[acts.Case]Scanner
	isWithdrawn map[acts.Case]bool
}

// NewScanners returns the store, which reads the log when it is first used.
func NewScanners(cfg ScannersConfig) *Scanners {
	options := lwwstore.Options{Name: "scanners-in-force", ReplicateUp: true, MaxKeysPerOrigin: 1, Rolling: true}
	return &Scanners{
		cfg:           cfg,
		confirmations: lwwstore.NewCollection[[]string](cfg.Observations, options),
		declared:      map[acts.Case]Scanner{},
		isWithdrawn:   map[acts.Case]bool{},
	}
}

// ParseScanner reads the address, network or range of a scanner.
func ParseScanner(text string) (uservalue.Network, error) {
	network, err := uservalue.ParseNetwork(text)
	if err != nil {
		return network, docstore.Invalidf("%v", err)
	}
	size := 0
	for _, prefix := range network.Prefixes() {
		size += 1 << min(prefix.Addr().BitLen()-prefix.Bits(), maxScannerHostBits+1)
	}
	switch {
	case size > 1<<maxScannerHostBits:
		return network, docstore.Invalidf("%s is too wide for a scanner of all sites: at most 256 addresses", network)
	case !network.First().IsGlobalUnicast():
		return network, docstore.Invalidf("%s cannot be the address of a scanner", network)
	}
	if typed, err := netip.ParsePrefix(network.CIDRs()[0]); err == nil {
		return network, checkNetwork(typed)
	}
	return network, nil
}

// ListInForce returns the scanners that apply at this site, sorted by address.
func (s *Scanners) ListInForce() (list []Scanner, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.position, err = s.cfg.Log.Follow(s.position, func(topic string) bool { return topic == scannerTopic }, s.applyLocked)
	if err != nil {
		return nil, err
	}
	list = slices.DeleteFunc(slices.Collect(maps.Values(s.declared)), func(scanner Scanner) bool {
		return !s.cfg.Tree.Contains(scanner.Site, s.cfg.Site)
	})
	slices.SortFunc(list, func(a, b Scanner) int {
		return cmp.Or(a.network.First().Compare(b.network.First()), cmp.Compare(a.ID, b.ID))
	})
	return list, nil
}

func (s *Scanners) applyLocked(act acts.Act) {
	var body scannerAct
	if act.Origin != act.Case.Home || json.Unmarshal(act.Body, &body) != nil {
		return
	}
	if body.IsWithdrawn || s.isWithdrawn[act.Case] {
		s.isWithdrawn[act.Case] = true
		delete(s.declared, act.Case)
		return
	}
	if network, err := ParseScanner(body.Address); err == nil {
		s.declared[act.Case] = Scanner{
			ID: act.Case.Key, ScannerRequest: body.ScannerRequest, Site: act.Origin, By: body.By, At: act.At,
			IsInherited: act.Origin != s.cfg.Site, network: network,
		}
	}
}

// ListOwn returns the scanners that this site has declared.
func (s *Scanners) ListOwn() ([]Scanner, error) {
	list, err := s.ListInForce()
	return slices.DeleteFunc(list, func(scanner Scanner) bool { return scanner.IsInherited }), err
}

// List is like ListInForce, and adds the sites that have not confirmed each scanner.
func (s *Scanners) List() ([]Scanner, error) {
	list, err := s.ListInForce()
	if err != nil || len(list) == 0 {
		return []Scanner{}, err
	}
	sites, err := s.cfg.ListSites()
	for _, site := range sites {
		confirmed, _, _ := s.confirmations.Get(site, confirmationKey) // an unreadable report confirms nothing
		for i := range list {
			if !slices.Contains(confirmed, list[i].ID) {
				list[i].Pending = append(list[i].Pending, site)
			}
		}
	}
	return list, err
}

// Declare stores a scanner. It replaces this site's earlier declaration of the same addresses.
func (s *Scanners) Declare(ctx context.Context, by string, r ScannerRequest) (Scanner, error) {
	network, err := ParseScanner(r.Address)
	if err != nil {
		return Scanner{}, err
	}
	r = ScannerRequest{Address: network.String(), Note: strings.TrimSpace(r.Note)}
	own, err := s.ListOwn()
	if err != nil {
		return Scanner{}, err
	}
	id := strings.ToLower(rand.Text())
	changes := map[string]scannerAct{id: {ScannerRequest: r, By: by}}
	for _, earlier := range own {
		if earlier.ScannerRequest == r {
			return earlier, nil
		}
		if earlier.Address == r.Address {
			changes[earlier.ID] = scannerAct{By: by, IsWithdrawn: true}
		}
	}
	if len(own) >= maxScanners && len(changes) == 1 {
		return Scanner{}, docstore.Invalidf("this site has declared %d scanners: withdraw one first", maxScanners)
	}
	if err := s.appendActs(ctx, "scanner "+r.Address+" declared", changes); err != nil {
		return Scanner{}, err
	}
	return Scanner{ID: id, ScannerRequest: r, Site: s.cfg.Site, By: by, At: time.Now().UTC(), network: network}, nil
}

// Withdraw ends a declaration of this site, and returns it.
func (s *Scanners) Withdraw(ctx context.Context, by, id string) (Scanner, error) {
	scanner, err := s.find(id)
	if err != nil {
		return scanner, err
	}
	if scanner.IsInherited {
		return scanner, docstore.Invalidf("the scanner %s was declared at %s: ask there", scanner.Address, scanner.Site)
	}
	return scanner, s.appendActs(ctx, "scanner "+scanner.Address+" withdrawn", map[string]scannerAct{id: {By: by, IsWithdrawn: true}})
}

func (s *Scanners) find(id string) (Scanner, error) {
	list, err := s.ListInForce()
	i := slices.IndexFunc(list, func(scanner Scanner) bool { return scanner.ID == id })
	if i < 0 {
		return Scanner{}, cmp.Or(err, docstore.ErrUnknown)
	}
	return list[i], nil
}

func (s *Scanners) appendActs(ctx context.Context, auditLabel string, changes map[string]scannerAct) error {
	var drafts []acts.Draft
	for id, change := range changes {
		body, err := json.Marshal(change)
		if err != nil {
			return err
		}
		subject := acts.Case{Topic: scannerTopic, Home: s.cfg.Site, Key: id}
		drafts = append(drafts, acts.Draft{Case: subject, Body: body, Unjudged: true, UsesReserve: change.IsWithdrawn})
	}
	_, err := s.cfg.Log.Append(ctx, auditLabel, drafts...)
	if errors.Is(err, acts.ErrQuotaExceeded) {
		return docstore.Invalidf("%v", err)
	}
	return err
}

// confirm tells the sites above which scanners are in force here.
func (s *Scanners) confirm(inForce []Scanner) error {
	var ids []string
	for i := range inForce {
		ids = append(ids, inForce[i].ID)
	}
	confirmed, _, err := s.confirmations.Get(s.cfg.Site, confirmationKey)
	if err != nil || slices.Equal(confirmed, ids) {
		return err
	}
	return s.confirmations.Put(confirmationKey, ids)
}

// ListLimits returns the number of this site's scanners.
func (s *Scanners) ListLimits() []limits.Fixed {
	own, _ := s.ListOwn() // an unreadable ledger is reported elsewhere
	return []limits.Fixed{{Name: "scanners of all sites", Used: int64(len(own)), Max: maxScanners}}
}
