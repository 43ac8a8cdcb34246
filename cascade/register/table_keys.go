package register

import (
	"bytes"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/wire"
)

// minKeyChangeInterval is how long a child site must wait between two key changes, unless an operator has reviewed the
// first change. The limit guards against a stolen node. The thief can act as the site until the theft is reported, and
// without the limit could take over the site's identity permanently.
const minKeyChangeInterval = 24 * time.Hour

// applyKeys replaces the keys that the site's nodes share. It uses optimistic locking on Number, so the first of two
// concurrent changes wins.
func applyKeys(b *bbolt.Bucket, _ time.Time, k *wire.SiteKeys) (*wire.Outcome, error) {
	// SiteKey is the fingerprint of the site authority's key, and Chain holds that key's certificates.
	if len(k.GetSiteKey()) != wire.DigestBytes || len(k.Wrapped) == 0 || len(k.Wrapped) > wire.SiteNodesMax ||
		len(k.Chain) > wire.ChainCertsMax {
		return nil, fmt.Errorf("site keys: %d nodes, key of %d bytes, %d certificates", len(k.GetWrapped()),
			len(k.GetSiteKey()), len(k.GetChain()))
	}
	// Wrapped has one element for each node: the fingerprint of its key, and the shared secrets encrypted for it.
	for _, w := range k.Wrapped {
		if w.Node == "" || len(w.Key) != wire.DigestBytes || len(w.Secrets) == 0 ||
			len(w.Secrets) > wire.SecretsBytesMax {
			return nil, fmt.Errorf("site keys: %d bytes wrapped for %q", len(w.Secrets), w.Node)
		}
	}
	old := &wire.SiteKeys{}
	// keyKeys is the bucket key under which the site's current keys are stored.
	if _, err := get(b, keyKeys, old); err != nil {
		return nil, err
	}
	if k.Number != old.Number+1 {
		return refusal(wire.CodeConflict, "the site's keys are number %d now", old.Number), nil
	}
	return &wire.Outcome{Code: wire.CodeOK}, put(b, keyKeys, k)
}

// applyRenew stores a child site's new certificate chain, and its new key if it has one. cmd.Key is the fingerprint of
// the key on record when the request was made, and cmd.Next is that of the newly certified key. The replaced key is
// kept in Previous. The child may repeat the request with that key, because the reply may have been lost.
func applyRenew(b *bbolt.Bucket, at time.Time, cmd *wire.CommandRenew) (*wire.Outcome, error) {
	if len(cmd.GetKey()) != wire.DigestBytes || len(cmd.Next) != wire.DigestBytes || len(cmd.Chain) == 0 ||
		len(cmd.Chain) > wire.ChainCertsMax {
		return nil, errors.New("renewal: keys or chain missing")
	}
	m, denied, err := approvedSite(b, cmd.Site)
	if err != nil || denied != nil {
		return denied, err
	}
	keyChanges := !bytes.Equal(m.Key, cmd.Next)
	switch {
	case keyChanges && !bytes.Equal(m.Key, cmd.Key):
		return refusal(wire.CodeConflict, "%s has meanwhile changed its key", cmd.Site), nil
	// Changed is the time of the last key change. It is 0 once an operator has reviewed that change.
	case keyChanges && m.Changed != 0 && at.Sub(time.Unix(0, m.Changed)) < minKeyChangeInterval:
		// The refusal is also stored as the member's Reason, so that an operator sees it.
		out := refusal(wire.CodeForbidden,
			"%s has changed its key a day ago or less: a person must look at it (fengsui site approve %s)", cmd.Site,
			cmd.Site)
		if m.Reason == out.Text {
			return out, nil
		}
		m.Reason = out.Text
		return out, put(b, memberKey(wire.PurposeSite, m.Site, ""), m)
	case keyChanges:
		m.Previous = m.Key
		m.Key = cmd.Next
		m.Request = cmd.Request // the certificate request for the new key
		m.Changed = at.UnixNano()
		m.Reason = "" // may hold the refusal of an earlier attempt
	}
	m.Chain = cmd.Chain
	return &wire.Outcome{Code: wire.CodeOK, Member: m}, put(b, memberKey(wire.PurposeSite, m.Site, ""), m)
}
