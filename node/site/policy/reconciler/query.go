package reconciler

import (
	"context"
	"encoding/json"
	"fmt"

	"fengsui/cascade/blob"
	"fengsui/cascade/issue"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/site/policy"
)

// These are the values of Query.Ask. AskVitals requests the node's alert rate, packet loss and CPU use under the
// current version of a policy, with the earlier values for comparison. AskRunning requests the policies in force on the
// node. AskCheck asks whether the node would accept a draft, which is a policy that has not been issued yet.
const (
	AskVitals  = "vitals"
	AskRunning = "runs"
	AskCheck   = "check"
	AskRepair  = "repair" // apply all policies again
)

// Query is a request about a node's policies. It travels inside an ordinary search query, as JSON in place of the
// search expression. That search names the pseudo-store query.StoreNodes, which every live node answers.
//
// Draft and DryRun apply to AskCheck. Draft refers to the draft's body. DryRun also tests the draft on the node's
// recent packets.
//
// Query and Reply are sent between sites that may run different releases, so fields may only be added.
type Query struct {
	Ask    string   `json:"ask"`
	Kind   string   `json:"kind,omitempty"` // with Name, identifies a policy
	Name   string   `json:"name,omitempty"` // the policy's issuer is the querying site
	Draft  blob.Ref `json:"draft,omitzero"`
	DryRun bool     `json:"dry_run,omitempty"`
}

// Reply is one node's row in the answer. Besides Node, only the field that corresponds to Query.Ask is set.
type Reply struct {
	Node   string        `json:"node"`
	Vitals Vitals        `json:"vitals,omitzero"`
	Runs   []Running     `json:"runs,omitempty"`
	Check  api.SiteCheck `json:"check,omitzero"`
}

// Running describes a policy that is in force on a node, for example in its detection engine or firewall.
type Running struct {
	Document string `json:"document"`
	Version  uint64 `json:"version"`
	Digest   []byte `json:"digest"`
	// IneffectiveReason is the reason why policies of this kind have no effect on the node, or "".
	IneffectiveReason string `json:"fault,omitempty"`
}

// Searcher answers queries about this node's policies, and passes all other queries to Next.
type Searcher struct {
	Manager *Manager
	Next    query.Searcher
}

// Search implements query.Searcher.
func (s Searcher) Search(
	ctx context.Context, q *wire.Query, found func(*wire.Row) bool,
) (uint64, *wire.Aggregates, error) {
	if q.GetStore() != query.StoreNodes {
		return s.Next.Search(ctx, q, found)
	}
	var nodeQuery Query
	if err := json.Unmarshal([]byte(q.GetExpr()), &nodeQuery); err != nil {
		return 0, nil, wire.Refuse(wire.CodeQuery, "a question about policies: %w", err)
	}
	reply, err := s.Manager.answer(ctx, identity.Site(q.GetAsker()), nodeQuery)
	if err != nil {
		return 0, nil, err
	}
	payload, err := json.Marshal(reply)
	if err != nil || len(payload) > wire.RecordPayloadBytesMax {
		return 0, nil, wire.Refuse(wire.CodeTooLarge, "it runs more documents than one answer holds")
	}
	id := gmcrypto.SM3([]byte(reply.Node))
	found(&wire.Row{Origin: s.Manager.cfg.Site.String(), Id: id[:wire.IDBytes], Type: "node", Payload: payload})
	return 1, nil, nil
}

func (mgr *Manager) answer(ctx context.Context, asker identity.Site, q Query) (r Reply, err error) {
	r.Node = mgr.cfg.Node
	key := issue.Key{Issuer: asker, Kind: q.Kind, Name: q.Name}
	switch q.Ask {
	case AskVitals:
		r.Vitals = mgr.vitals(ctx, key)
	case AskRunning:
		r.Runs, err = mgr.running(asker)
	case AskCheck:
		r.Check, err = mgr.check(ctx, key, q)
	case AskRepair:
		// Mark all policies to be applied again even if they are unchanged, and wake the loops that apply them.
		mgr.cfg.Applier.Invalidate()
		mgr.repairRequests.signalAll()
	default:
		err = wire.Refuse(wire.CodeVersion, "it does not know the question %.40q: upgrade it", q.Ask)
	}
	return r, err
}

// running lists the policies in force that the querying site also has: those issued by it or by a site above it.
func (mgr *Manager) running(asker identity.Site) (list []Running, err error) {
	ineffectiveReasons := map[string]string{}
	for _, kind := range policy.Kinds() {
		// Fault returns why policies of a kind have no effect on this node, or "" if they have.
		ineffectiveReasons[kind] = mgr.cfg.Fault(kind)
	}
	// A verdict is the result of applying one policy on this node. Its InForce is the version in force, or 0 if there
	// is none.
	for _, verdict := range mgr.cfg.Applier.Summary().Verdicts {
		key := issue.Key{Issuer: identity.Site(verdict.Issuer), Kind: verdict.Kind, Name: verdict.Name}
		if verdict.InForce == 0 || !mgr.cfg.Tree.Contains(key.Issuer, asker) {
			continue
		}
		info, err := mgr.cfg.Store.DocumentInfo(key)
		if err != nil {
			return nil, err
		}
		list = append(list, Running{
			Document:          key.String(),
			Version:           verdict.InForce,
			Digest:            info.Version(verdict.InForce).GetHeader().GetBodyDigest(),
			IneffectiveReason: ineffectiveReasons[verdict.Kind],
		})
	}
	return list, nil
}

// check reports whether this node would accept a draft. Compiling a draft cannot be interrupted, so check hands that
// work to the goroutine of Manager.Run. check itself can then return as soon as ctx ends, and the reply does not miss
// its deadline.
func (mgr *Manager) check(ctx context.Context, key issue.Key, q Query) (empty api.SiteCheck, err error) {
	if q.Draft.Size > wire.DocumentBodyBytesMax {
		return empty, wire.Refuse(wire.CodeTooLarge, "a draft of %d bytes", q.Draft.Size)
	}
	body, err := mgr.cfg.FetchBlob(ctx, q.Draft)
	if err != nil {
		return empty, wire.Refuse(wire.CodeUnavailable, "the draft did not reach it: %w", err)
	}
	info, err := mgr.cfg.Store.DocumentInfo(key)
	if err != nil {
		return empty, err
	}
	if q.DryRun {
		// A dry run tests the draft on this node's recent packets, and so reveals data to the querying site. Record
		// that in the audit trail first.
		reason := fmt.Sprintf("asked by %s for a draft with the SM3 digest %x", key.Issuer, gmcrypto.SM3(body))
		if err := mgr.cfg.AuditDryRun(ctx, fmt.Sprintf("%.120s", key), "dry run on the recent packets of "+mgr.cfg.Node,
			reason); err != nil {
			return empty, wire.Refuse(wire.CodeUnavailable, "the dry run cannot be written to its audit: %w", err)
		}
	}
	var out api.SiteCheck
	done := make(chan error, 1)
	job := func() {
		var err error
		out, err = mgr.CheckDraft(ctx, key, body, q.DryRun)
		// An empty out.Reason means that CheckDraft found no objection. Two things can still keep the draft from taking
		// effect: policies of its kind may be ineffective here, or the site may have a hold.
		if ineffectiveReason := mgr.cfg.Fault(key.Kind); out.Reason == "" && ineffectiveReason != "" {
			out.State = "refuses"
			out.Reason = ineffectiveReason
		} else if out.Reason == "" && info.Hold != nil {
			// A hold pins this site to an earlier version, so the draft would not come into force.
			out.State = "holds"
			out.Reason = info.Hold.Why
		}
		done <- err
	}
	select {
	case mgr.jobs <- job:
	case <-ctx.Done():
		return empty, ctx.Err()
	}
	select {
	case err := <-done:
		return out, err
	case <-ctx.Done():
		return empty, ctx.Err()
	}
}
