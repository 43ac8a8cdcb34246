package worklist

import (
	"slices"

	"fengsui/node/soc/cases"
)

// HasSignedReply reports whether a case is a notice whose reply is signed.
func HasSignedReply(r *cases.Row) bool {
	return r.Kind == cases.KindWarning && r.Source == cases.SourceNotice && r.Stage.EN == stageClosing
}

// describeNotice completes the item of a notice that this site has received.
func (s *State) describeNotice(r *cases.Row, item WorkItem) WorkItem {
	item.Action = "answer"
	item.rank = rankAwaited
	if slices.Contains(s.OutdatedReplies, r.Number) {
		outdated := Text{ZH: "反馈签发后，结果已有变化", EN: "the findings have changed since the reply was signed"}
		item.Done = joinParts(outdated, s.describeTickets(r.Number))
		item.Next = Text{ZH: "核对结果并重新签发反馈", EN: "check them, and sign the reply again"}
		return item // the first reply has met the deadline
	}
	switch r.Stage.EN {
	case "search":
		item.Done = Text{ZH: "尚未排查", EN: "not searched yet"}
		item.Next = Text{ZH: "核对威胁指标并执行", EN: "check its values, and act"}
	case stageClosing:
		item.Done = joinParts(Text{ZH: "已签发反馈", EN: "the reply is signed"}, s.describeTickets(r.Number))
		item.Next = Text{ZH: "跟踪新的命中，然后办结", EN: "follow new hits, then close it"}
		item.Action = ""
		item.rank = rankLater
		return item
	default:
		item.Done = joinParts(Text{ZH: "已下达排查", EN: "the search is ordered"}, s.describeTickets(r.Number))
		item.Next = Text{ZH: "签发反馈", EN: "sign the reply"}
	}
	if !r.Until.IsZero() {
		s.addDeadline(&item, &cases.Clock{Start: r.Opened, Due: r.Until, State: cases.Running})
	}
	return item
}

// describeOwnHits completes the item of a ticket that a notice has given this site for its own hosts.
func (s *State) describeOwnHits(r *cases.Row, item WorkItem) WorkItem {
	item.Detail = Text{}
	item.Done = Text{ZH: "尚未处置", EN: "not dealt with yet"}
	item.Next = Text{ZH: "处置主机，然后记录结果并复测", EN: "deal with the hosts, then record their outcomes and the retest"}
	item.Action = "answer"
	item.IsUrgent = true
	item.rank = rankAwaited
	s.addDeadline(&item, r.NextDeadline)
	return item
}
