package node

import (
	"context"
	"errors"
	"time"
)

// stages lists the parts in the order they start. They stop from the last to the first, each within its budget; the reason says why it must not
// stop later than what stands above it.
func (n *Node) stages() []stage {
	list := []stage{
		{name: "link", budget: 3 * time.Second, run: n.mesh.link.Run, close: n.mesh.closeLink, why: "everything below talks over it"},
		{name: "door", budget: time.Second, run: n.mesh.watchDoor, again: true, why: "a revocation ends what is open, to the last"},
		{name: "raft", budget: 12 * time.Second, run: n.mesh.runCluster, close: n.mesh.closeCluster, why: "what was proposed must be answered before the log closes"},
		{name: "gossip", budget: 5 * time.Second, run: n.mesh.runGossip, close: n.mesh.leaveGossip, why: "the others should hear that we go while they can still ask why"},
		{name: "history", budget: 3 * time.Second, run: n.history.Run, again: true, why: "it proposes, and asks other nodes"},
		{name: "certificate", budget: time.Second, run: n.renewLoop, again: true, why: "handshakes use the newest certificate until the end"},
		{name: "cascade", budget: 3 * time.Second, run: n.tree.run, why: "sessions end while the ledger still takes their last batch"},
		{name: "line", budget: 2 * time.Second, run: n.tellLine, again: true, why: "it asks the cascade, and tells by gossip"},
		{name: "intake", budget: 4 * time.Second, drain: n.intake.Drain, run: n.intake.Run, close: n.spool.Close, why: "what was detected goes into the ledger, or to disk, before the ledger goes"},
		{name: "migrated spool", budget: 3 * time.Second, run: n.oldSpool.Run, again: true, why: "it proposes"},
		{name: "repeats", budget: time.Second, close: n.flushRepeats, why: "nobody raises an alert any more, and the intake still takes their counts"},
		{name: "events", budget: 3 * time.Second, run: n.events.Run, close: n.events.Close, why: "what was observed is on disk before the node ends"},
	}
	list = append(list, n.storeStages()...)
	list = append(list, []stage{
		{name: "cases", budget: 3 * time.Second, run: n.cases.Run, again: true, close: n.cases.Vault.Close, why: "it proposes, and archives through the intake"},
		{name: "weaknesses", budget: 10 * time.Second, run: n.risk.Weaknesses.Run, again: true, why: "it enters retests into tickets"},
		{name: "posture", budget: 3 * time.Second, run: n.risk.Posture.Run, again: true, why: "it reads cases and alerts"},
		{name: "reports", budget: 3 * time.Second, run: n.runReports, again: true, why: "it hands messages to the office"},
		{name: "orders", budget: 3 * time.Second, run: n.runOrders, again: true, why: "it issues documents"},
		{name: "office", budget: 3 * time.Second, run: n.office.Run, again: true, why: "it proposes, and files through the intake"},
		{name: "linkage", budget: 3 * time.Second, run: n.hands.linkage.Run, again: true, why: "it proposes, and writes into cases"},
		{name: "roll-outs", budget: 3 * time.Second, run: n.rollouts().Run, again: true, why: "it issues documents, and must not take closing links for sites that fail"},
		{name: "questions", budget: 3 * time.Second, run: n.questions().Run, again: true, why: "it asks the cascade, and proposes"},
		{name: "share", budget: 3 * time.Second, run: n.runShare, why: "it reads the journal and the ledger"},
		{name: "documents", budget: 10 * time.Second, run: n.detect.keeper.Run, again: true, close: n.detect.close, why: "detection keeps its rules until the last packet"},
		{name: "built-in detection", budget: time.Second, run: n.detect.builtin.Run, again: true, why: "it issues a document"},
		{name: "library", budget: 10 * time.Second, run: n.intel.Run, again: true, why: "it proposes, and shelves the last sightings"},
		{name: "updates", budget: 10 * time.Second, run: n.updates.Run, again: true, why: "it issues documents, and fills the library"},
		{name: "files", budget: 3 * time.Second, run: n.specimens.Run, again: true, why: "it raises alerts"},
		{name: "assets", budget: 4 * time.Second, run: n.assets.Run, again: true, why: "what the last flows showed is still entered"},
		{name: "hosts", budget: 3 * time.Second, run: n.hosts.Run, again: true, why: "it proposes, and raises alerts"},
		{name: "clouds", budget: 3 * time.Second, run: n.clouds.Run, again: true, why: "the last flows are still counted"},
		{name: "data", budget: 3 * time.Second, run: n.data.Run, again: true, why: "it raises alerts"},
		{name: "logs", budget: 4 * time.Second, run: n.logs.Run, again: true, why: "no more logs are taken; those in hand go into the journal"},
		{name: "capture", budget: 5 * time.Second, run: n.sensor.Run, why: "no new packets: flows end and their alerts come out"},
	}...)
	list = append(
		list,
		stage{name: "audit", budget: 4 * time.Second, run: n.recorder.Run, again: true, why: "nobody asks any more, and ledger and spool still take the last lines"},
		stage{name: "people", budget: time.Second, run: n.people.Run, again: true, why: "it proposes"},
		stage{name: "decoys", budget: 3 * time.Second, run: n.hands.decoys.Run, again: true, why: "the alerts of the last visitors still go out"},
		stage{name: "business systems", budget: 3 * time.Second, run: n.business.Run, again: true, why: "it writes to the shelves"},
		stage{name: "websites", budget: 4 * time.Second, run: n.websites.Run, again: true, why: "its alerts leave through the sensor"},
		stage{name: "baselines", budget: time.Second, run: n.detect.watch.Run, again: true, why: "nothing more is learnt"},
		stage{name: "addresses", budget: time.Second, run: n.known.run, again: true, why: "nobody is seen any more"},
	)
	list = append(list, n.processStages()...)
	if n.page != nil {
		list = append(list, stage{name: "metrics page", budget: 2 * time.Second, run: n.page.Run, close: n.page.Close, why: "nobody should read half a node"})
	}
	if n.console != nil {
		list = append(list, stage{name: "feeds", budget: time.Second, run: n.feeds.Run, again: true, why: "it reads the counters of capture and logs"})
		list = append(list, stage{name: "console", budget: 4 * time.Second, run: n.console.Run, close: n.console.Close, why: "people are told at once instead of waiting for an answer"})
	}
	if n.api == nil {
		return list
	}
	return append(list, stage{name: "api", budget: 4 * time.Second, run: n.api.Run, close: n.api.Close, why: "first of all, nobody asks for anything any more"})
}

// flushRepeats sends what folding has held back of the alerts that no packet set off.
func (n *Node) flushRepeats() error {
	n.sensor.Flush()
	return nil
}

// stop ends a started node. A second call returns nil.
func (n *Node) stop() error {
	return errors.Join(n.run.stop(), n.close())
}

// close frees what open took, in the opposite order; parts that stages have closed already do nothing. A second call returns nil.
func (n *Node) close() error {
	var faults []error
	if n.api != nil {
		faults = append(faults, n.api.Close())
	}
	if n.console != nil {
		faults = append(faults, n.console.Close())
	}
	if n.page != nil {
		faults = append(faults, n.page.Close())
	}
	if n.detect != nil {
		faults = append(faults, n.detect.close())
	}
	if n.evidence != nil {
		_ = n.evidence.Close() // a sensor that has run has closed it, and reported its faults
	}
	if n.events != nil {
		faults = append(faults, n.events.Close())
	}
	if n.spool != nil {
		faults = append(faults, n.spool.Close())
	}
	if n.shelves != nil {
		faults = append(faults, n.shelves.Close())
	}
	if n.mesh != nil {
		faults = append(faults, n.mesh.leaveGossip(), n.mesh.closeCluster(), n.mesh.closeLink())
	}
	if n.unlock != nil {
		faults = append(faults, n.unlock())
	}
	n.api, n.console, n.page, n.detect, n.events, n.spool, n.mesh, n.unlock = nil, nil, nil, nil, nil, nil, nil, nil
	return errors.Join(faults...)
}

// renewLoop keeps the node's certificate good. It looks often: the clock may be set meanwhile, in either direction.
func (n *Node) renewLoop(ctx context.Context) error {
	tick := time.NewTicker(time.Minute)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			n.renew(time.Now())
		}
	}
}
