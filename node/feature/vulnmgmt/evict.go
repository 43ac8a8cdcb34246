package vulnmgmt

import (
	"errors"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/vuln/traffic"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

// noticedFor is how long the vulnerabilities of a dropped machine stay, if only traffic and banners have shown them.
const noticedFor = 90 * 24 * time.Hour

// passive sources notice vulnerabilities without looking for them, on any address that traffic brings.
func passive(source string) bool { return source == sourceAssets || source == traffic.Source }

// evictVanished lets the store drop what passive sources said of machines that asset discovery has dropped. What a scanner, an agent or a person said stays.
func (r *Service) evictVanished() {
	r.statements.Evict(statementsMax/2, func(it lwwstore.Item[statement]) lwwstore.Worth {
		host, _, _ := strings.Cut(it.Key, "\n")
		s, _, err := r.sheets.Get(r.cfg.Site, host)
		if err != nil || !passive(it.Value.Source) {
			return lwwstore.Referenced
		}
		if len(it.Value.Findings) > 0 { // its sheet may not be written yet
			return max(r.worthOf(host, s), lwwstore.Established)
		}
		return r.worthOf(host, s)
	})
	r.sheets.Evict(hostsMax/2, func(it lwwstore.Item[sheet]) lwwstore.Worth { return r.worthOf(it.Key, it.Value) })
}

func (r *Service) worthOf(host string, s sheet) lwwstore.Worth {
	addr, err := netip.ParseAddr(host)
	if err != nil || s.Surveyed != 0 || slices.ContainsFunc(s.Lines, func(l line) bool { return l.Ticket != "" || l.Accepted != 0 || l.False }) {
		return lwwstore.Referenced
	}
	view, err := r.cfg.View()
	if a := view.At(r.cfg.Site, addr); err != nil || a.Entry != nil || a.Machine != nil {
		return lwwstore.Referenced
	}
	if len(s.Lines) > 0 {
		return lwwstore.Established
	}
	return lwwstore.Transient
}

// expireVanished forgets the hosts that could be evicted and of which nothing has been said for noticedFor.
func (r *Service) expireVanished(now time.Time) error {
	for _, h := range r.index.ours() {
		if !h.Surveyed.IsZero() {
			continue
		}
		s, _, err := r.sheets.Get(r.cfg.Site, h.Host)
		if err != nil {
			return err
		}
		if r.worthOf(h.Host, s) == lwwstore.Referenced {
			continue
		}
		statements, err := r.statementsOf(h.Host)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(statements, func(it lwwstore.Item[statement]) bool { return now.Sub(it.Value.At) < noticedFor }) {
			continue
		}
		if err := r.Forget(h.Host); err != nil && !errors.Is(err, docstore.ErrUnknown) {
			return err
		}
	}
	return nil
}

// evicted tells that a vulnerability is missing only because the report of its source was evicted, so it must not count as fixed.
func (all *reading) evicted(l line) bool {
	if l.Basis != "" {
		return all.Surveyed == 0 && !all.sources[sourceAssets]
	}
	return l.Tools == traffic.Source && !all.sources[traffic.Source]
}
