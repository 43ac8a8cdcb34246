package records

import (
	"context"
	"errors"
	"slices"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/proof"
	"fengsui/cascade/wire"
)

// chainPoint is the head of a stream after a record.
type chainPoint struct {
	stream journal.Stream
	seq    uint64
	head   journal.Hash
}

// signEnds signs every point at which the exported records of a stream break off for a known reason, and adds the
// signatures to exported. Those are the ends of branches, and the points that findBreaks returns. Records that are
// missing for no such reason get no signature before them, so that the export fails verification.
func (r *Reader) signEnds(ctx context.Context, streams []streamInfo, since time.Time, exported []proof.Stream) error {
	index := map[journal.Stream]int{}
	hasGaps := map[wire.Class]bool{}
	var points []chainPoint
	for i, stream := range streams {
		index[stream.Lane] = i
		hasGaps[stream.Class] = hasGaps[stream.Class] || stream.Shed > 0
		for _, branch := range stream.Ends {
			points = append(points, chainPoint{stream.Lane, branch.Last, branch.After})
		}
	}
	for _, class := range listClasses(streams) {
		breaks, err := r.findBreaks(ctx, class, since, hasGaps[class])
		if err != nil {
			return err
		}
		points = append(points, breaks...)
	}
	isSigned := map[chainPoint]bool{}
	for _, point := range points {
		i, isWanted := index[point.stream]
		if !isWanted || isSigned[point] {
			continue
		}
		isSigned[point] = true
		signed, err := proof.SignEnd(r.cfg.Signer, r.cfg.Site, point.stream, point.seq, point.head)
		if err != nil {
			return err
		}
		exported[i].Signed = append(exported[i].Signed, signed)
	}
	return nil
}

// listClasses returns each class of the streams once.
func listClasses(streams []streamInfo) (classes []wire.Class) {
	for _, stream := range streams {
		if !slices.Contains(classes, stream.Class) {
			classes = append(classes, stream.Class)
		}
	}
	return classes
}

// findBreaks returns the ends of the batches that arrived from since on, and whose successor is not exported as a
// batch. The successor is then a gap, or arrived before since, or has expired while the batch was retained.
func (r *Reader) findBreaks(
	ctx context.Context, class wire.Class, since time.Time, hasGaps bool,
) (breaks []chainPoint, err error) {
	retainedBefore, err := r.findRetainedEnd(class)
	if err != nil || (!hasGaps && since.IsZero() && retainedBefore == 0) {
		return nil, err
	}
	// Batches can arrive before their predecessors. So both sets are kept: the ends that no batch has continued yet,
	// each with its position, and the starts that follow no known end, each with whether an exported batch starts there.
	openEnds := map[chainPoint]uint64{}
	openStarts := map[chainPoint]bool{}
	omittedEnds := map[chainPoint]bool{}
	err = r.eachEntry(ctx, class, func(e *journal.Entry) error {
		link := e.Link()
		start, end := chainPoint{e.Lane, link.First - 1, link.Before}, chainPoint{e.Lane, link.Last, link.After}
		isExported := e.Gap == nil && !e.ReceivedTime().Before(since)
		_, followsExported := openEnds[start]
		switch {
		case followsExported && !isExported:
			breaks = append(breaks, start)
		case !followsExported && !omittedEnds[start]:
			openStarts[start] = isExported
		}
		delete(openEnds, start)
		delete(omittedEnds, start)
		isSuccessorExported, hasSuccessor := openStarts[end]
		delete(openStarts, end)
		switch {
		case hasSuccessor && isExported && !isSuccessorExported:
			breaks = append(breaks, end)
		case hasSuccessor:
		case isExported:
			openEnds[end] = e.Position
		default:
			omittedEnds[end] = true
		}
		return nil
	})
	for end, position := range openEnds {
		if position < retainedBefore {
			breaks = append(breaks, end)
		}
	}
	return breaks, err
}

// eachEntry calls visit for the batches and gaps of a class, oldest first.
func (r *Reader) eachEntry(ctx context.Context, class wire.Class, visit func(*journal.Entry) error) error {
	for position, isLastPage := uint64(1), false; !isLastPage; {
		entries, next, reachedEnd, err := r.readPage(ctx, class, position, false /* back */)
		if err = errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		for _, e := range entries {
			if err := visit(e); err != nil {
				return err
			}
		}
		position, isLastPage = next, reachedEnd
	}
	return nil
}
