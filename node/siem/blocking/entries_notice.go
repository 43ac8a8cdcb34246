package blocking

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"

	"fengsui/analyze/intel/notice"
	"fengsui/analyze/intel/threat"
	"fengsui/internal/netrange"
	"fengsui/node/infra/noticefile"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/listfile"
)

// maxNoticeRemarks limits the values of one notice that are named as not blocked.
const maxNoticeRemarks = 200

// readNotice takes the addresses that a notice presents as hostile, and says why its other values are not blocked.
func (e *entries) readNotice(name, text string) error {
	reading, err := notice.Read(text, notice.Options{AllowsPrivate: true})
	if err != nil {
		return err
	}
	isListed := map[netip.Prefix]bool{}
	var remarks []string
	for _, c := range reading.Candidates {
		position := name + ": " + listfile.Line(c.Line)
		prefixes := listPrefixes(c)
		isAddress := prefixes != nil || c.Kind == threat.IP || c.Kind == threat.IPPort || c.Kind == threat.Network || c.Kind == notice.Range
		reason := errors.New(c.Reason.English())
		switch {
		case c.IsTicked && !isAddress:
			reason = errors.New("only addresses can be blocked; import the notice to watch for it")
		case c.IsTicked:
			if err := checkNoticeEntry(c, prefixes); err != nil {
				e.refuse(position, err)
			} else if len(prefixes) > 1 || !isListed[prefixes[0]] {
				isListed[prefixes[0]] = isListed[prefixes[0]] || len(prefixes) == 1
				e.list = append(e.list, entry{position: position, prefixes: prefixes})
			}
			continue
		case isAddress && c.Reason.IsDoubt():
			e.refuse(position, fmt.Errorf("%.80q is not blocked: %w", c.Value, reason))
			continue
		}
		remarks = append(remarks, position+": "+fmt.Errorf("%.80q is not blocked: %w", c.Value, reason).Error())
	}
	if len(remarks) > maxNoticeRemarks {
		remarks = append(remarks[:maxNoticeRemarks], name+": "+fmt.Sprintf("%d further values are not blocked", len(remarks)-maxNoticeRemarks))
	}
	e.notices = append(e.notices, remarks...)
	if len(e.list)+len(e.refused) == 0 {
		return errors.New("the notice names no hostile address")
	}
	return nil
}

// nameOmissions says what of a document is not in its text.
func (e *entries) nameOmissions(name string, file *noticefile.File) {
	if file.Warning != nil {
		e.notices = append(e.notices, name+": "+file.Warning.Error())
	}
	for i, c := range file.Withheld {
		position := name + ": " + listfile.Line(c.Line)
		omission := fmt.Errorf("%.80q is not blocked: %w", c.Value, errors.New(c.Reason.English()))
		if c.Reason.IsDoubt() && listPrefixes(c) != nil {
			e.refuse(position, omission)
		} else if i < maxNoticeRemarks {
			e.notices = append(e.notices, position+": "+omission.Error())
		}
	}
}

// listPrefixes returns the addresses of a candidate. A port or a path is dropped, since a block holds for all of them.
func listPrefixes(c notice.Candidate) (prefixes []netip.Prefix) {
	for _, o := range c.Observables() {
		if prefix := netrange.Parse(o.Host()); prefix.IsValid() {
			prefixes = append(prefixes, prefix)
		}
	}
	return prefixes
}

// checkNoticeEntry refuses what a block list refuses too: a block is never widened by a guess.
func checkNoticeEntry(c notice.Candidate, prefixes []netip.Prefix) error {
	address, _, _ := strings.Cut(c.Value, "/")
	if c.Kind == threat.Network && prefixes[0].Addr().Is4() && !strings.Contains(c.Sentence, address) {
		return fmt.Errorf("write %s if the whole network is meant: a wildcard or host bits may also mean one address", c.Value)
	}
	for _, prefix := range prefixes {
		if err := policy.CheckBlockable(netrange.Format(prefix)); err != nil {
			return err
		}
	}
	return nil
}
