package selftest

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/signature"
	"fengsui/capture/flow"
	"fengsui/capture/packettest"
	"fengsui/capture/pipeline"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/feature/doctor/blindspot"
	"fengsui/node/siem/alertcodec/alertrecord"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/notify/gateway"
	"fengsui/node/storage/ingest"
)

const testRule = `alert http any any -> any any (msg:"[TEST] Fengsui self-test: no attack"; flow:established,to_server; http.uri; content:"/fengsui-selftest/"; ` +
	`priority:1; sid:1; rev:1;)`

const (
	keyPrefix            = "test/self/" // listed with other test messages
	maxTestNotifications = 20           // within ten minutes
	maxLinkDownTime      = 30 * time.Second
)

// internalFailure returns the outcome of a self-test stage that failed unexpectedly. An outcome consists of a state, a
// detail text and advice.
//
// wordingf takes each text in Chinese and in English. For the Chinese text, it translates the arguments of type error.
// That is why this file wraps some strings in errors.New before passing them.
func internalFailure(err error) outcome {
	return outcome{
		api.StageFailed,
		wordingf("%v", "%v", err),
		wordingf("查看节点日志；若再次出现，请连同日志一起报告", "see the node's log; if it happens again, report it with the log"),
	}
}

// detect is the stage that raises the test alert. It returns the alert's record, or nil if none was raised. On a node
// without detection rules the stage fails, but it still returns the record, so that the later stages can run.
func (t *Tester) detect(id journal.ID, status *api.Status) (*journal.Record, outcome) {
	a, err := t.raiseTestAlert(id)
	if err != nil {
		return nil, internalFailure(err)
	}
	_, r, err := alertrecord.Encode(a, t.Site, t.Node, a.Time)
	if err != nil {
		return nil, internalFailure(err)
	}
	// Turn the alert record into a self-test record, which has no severity.
	r.Type = RecordType
	r.Level = 0
	// A blind spot is a reported gap in the node's monitoring. Here the gap of interest is that no rules are loaded.
	// SeverityBlind means that attacks go undetected because of it.
	hasNoRules := func(blindSpot api.BlindSpot) bool {
		return blindSpot.ID == blindspot.NoRules && blindSpot.Severity == api.SeverityBlind
	}
	if i := slices.IndexFunc(status.BlindSpots, hasNoRules); i >= 0 {
		blindSpot := status.BlindSpots[i]
		return &r, outcome{
			api.StageFailed,
			api.Wording{ZH: "测试规则命中，但" + blindSpot.Detail.ZH, EN: "the test rule matched, but " + blindSpot.Detail.EN},
			blindSpot.Advice,
		}
	}
	return &r, outcome{
		state: api.StagePassed,
		detail: wordingf("测试请求已解析并命中测试规则；另有 %d 条检测规则生效",
			"the test request was parsed and matched the test rule; rules in force: %d",
			status.Detection.CountRules()),
	}
}

// raiseTestAlert runs the test session through a pipeline and returns its alert. The session uses addresses reserved
// for documentation.
func (t *Tester) raiseTestAlert(id journal.ID) (found *alert.Alert, err error) {
	set, refused := signature.Compile([]signature.Source{{Name: "selftest", Text: testRule}}, signature.Options{})
	if len(refused) > 0 {
		return nil, fmt.Errorf("the test rule was refused: %s", refused[0].Reason)
	}
	traffic := packettest.NewCapture()
	traffic.Now = time.Now()
	traffic.TCP(netip.MustParseAddrPort("192.0.2.1:40000"), netip.MustParseAddrPort("192.0.2.2:80")).Handshake().
		Send(flow.ToServer, []byte("GET /fengsui-selftest/"+id.String()+" HTTP/1.1\r\nHost: selftest.invalid\r\n\r\n")).
		Send(flow.ToClient, []byte("HTTP/1.1 204 No Content\r\n\r\n")).Close()
	rules := engine.New(&engine.Ruleset{Detectors: []engine.Detector{signature.NewDetector(set, &signature.Shared{})}})
	pipe := pipeline.New(t.Pipeline, []pipeline.Inspector{rules.NewWorker(func(a *alert.Alert) { found = a })}, nil)
	defer pipe.Close()
	for i := range traffic.Frames {
		pipe.Frame(&traffic.Frames[i])
	}
	pipe.Flush()
	if found == nil {
		return nil, errors.New("the test request raised no alert")
	}
	found.ID = id
	return found, nil
}

// commit is the stage that writes the test record to the ledger, the site's replicated state. The record goes into
// ClassAlarm, the class of urgent alerts.
func (t *Tester) commit(ctx context.Context, r *journal.Record) outcome {
	var job ingest.Job
	if err := t.Intake.Put(ctx, ingest.Record{Class: wire.ClassAlarm, Record: *r}, &job); err == nil {
		_ = job.Wait(ctx) // the committed count below shows a failure
	}
	if _, committed := job.Counts(); committed == 1 {
		t.WaitApplied(ctx)
		return outcome{
			state:  api.StagePassed,
			detail: wordingf("测试记录已写入本站点的记录库", "the site's ledger has the test record"),
		}
	}
	// Find out why the record was not committed. ReadOnly is the reason why the ledger refuses writes, or "".
	reason := "no answer in time"
	if s, err := t.Status(context.WithoutCancel(ctx)); err == nil && s.ReadOnly != "" {
		reason = s.ReadOnly
	} else if err == nil && !s.Cluster.Quorum {
		reason = "the site has no leader"
	}
	return outcome{
		api.StageFailed, wordingf("记录库未接受测试记录：%s", "the ledger did not take the test record: %s", errors.New(reason)),
		wordingf("用 fengsui node status 检查本站点过半节点是否在线、磁盘是否有空间",
			"check with fengsui node status that most nodes of the site run and have room on their disks"),
	}
}

// notify is the stage that sends a test notification the way a real alert would go, and waits until every delivery has
// been attempted.
func (t *Tester) notify(ctx context.Context, id string) outcome {
	// A probe, a node that only captures and detects, has no notifier.
	if t.Notifier == nil {
		return outcome{
			state:  api.StageNotSetUp,
			detail: wordingf("本节点是探针，由上级站点通知", "this node is a probe: its parent notifies people"),
		}
	}
	// reach.Channels is the number of notification channels that accept alerts. reach.Deliveries is the number of
	// deliveries that an alert would cause now.
	reach, err := t.Notifier.Reach()
	if err != nil {
		return internalFailure(err)
	}
	// NotNotified supplies the texts that explain why an alert would reach nobody.
	explanation := blindspot.NotNotified(reach)
	if reach.Channels == 0 {
		return outcome{api.StageNotSetUp, explanation.Detail, explanation.Advice}
	}
	if reach.Deliveries == 0 {
		return outcome{api.StageFailed, explanation.Detail, explanation.Advice}
	}
	recent, err := t.Notifier.Notices(func(n *notify.Notice) bool {
		return strings.HasPrefix(n.Key, keyPrefix) && time.Since(n.At) < 10*time.Minute
	})
	if len(recent) >= maxTestNotifications {
		return outcome{
			api.StageFailed,
			wordingf("十分钟内已发出 %d 条自测通知，本次未发送", "nothing was sent: %d self-tests have notified within ten minutes",
				maxTestNotifications),
			wordingf("十分钟后再试", "try again in ten minutes"),
		}
	}
	if err != nil {
		return internalFailure(err)
	}
	message := notify.AlertMessage()
	message.Key = keyPrefix + id
	message.Title = notify.Text{ZH: "【测试】烽燧自测，未发生攻击", EN: "[TEST] Fengsui self-test: no attack"}
	message.Body = notify.Text{
		ZH: "真实告警将按相同途径送达。无需处理。编号 " + id,
		EN: "A real alert would come the same way. There is nothing to do. ID " + id,
	}
	if err := t.Notifier.Send(ctx, message); err != nil {
		return internalFailure(err)
	}
	// The notifier tracks the deliveries of the message in one or more notices.
	var notices []*notify.Notice
	pollUntil(ctx, func() bool {
		notices, err = t.Notifier.Notices(func(n *notify.Notice) bool { return n.Key == message.Key })
		if err != nil {
			return true
		}
		return len(notices) > 0 && !slices.ContainsFunc(notices, (*notify.Notice).HasUnattemptedDelivery)
	})
	if err != nil {
		return internalFailure(err)
	}
	return deliveryOutcome(notices)
}

func deliveryOutcome(notices []*notify.Notice) outcome {
	var accepted, failedZH, failedEN []string
	addFailure := func(channel string, err error) {
		text := wordingf("%s：%s", "%s: %s", channel, err)
		failedZH = append(failedZH, text.ZH)
		failedEN = append(failedEN, text.EN)
	}
	for _, n := range notices {
		// A round is one step of a notice's escalation. Only the first, which starts at once, is tested.
		for _, d := range n.Rounds[0].Deliveries {
			switch {
			case d.State == notify.Accepted:
				accepted = append(accepted, d.Channel)
			// An SMS gateway responded, but the channel does not define which response means success.
			case d.State == notify.Unchecked:
				addFailure(d.Channel, gateway.ErrUnchecked)
			case d.Error != "":
				addFailure(d.Channel, errors.New(d.Error))
			default:
				addFailure(d.Channel, errors.New("no answer in time"))
			}
		}
	}
	if len(failedEN) > 0 || len(accepted) == 0 {
		return outcome{
			api.StageFailed,
			api.Wording{
				ZH: "测试通知未发出：" + strings.Join(failedZH, "；"),
				EN: "the test notification was not delivered: " + strings.Join(failedEN, "; "),
			},
			wordingf("检查通道的地址和密钥，以及本节点到网关的网络（fengsui channel list）",
				"check the channel's address and secret, and the network to its gateway (fengsui channel list)"),
		}
	}
	return outcome{
		state: api.StagePassed,
		detail: wordingf("测试通知已提交至通道：%s", "the test notification was accepted by: %s",
			strings.Join(slices.Compact(accepted), ", ")),
	}
}

// forward waits until the parent has acknowledged all records currently in this site's streams of urgent alerts,
// including the test record.
func (t *Tester) forward(ctx context.Context, parent *api.ParentStatus) outcome {
	if parent == nil {
		return outcome{state: api.StageNotSetUp, detail: wordingf("本站点无上级", "this site has no parent")}
	}
	if parent.Files != nil && parent.Connected {
		return outcome{state: api.StageSkipped, detail: wordingf(
			"测试记录经文件摆渡上报，请在上级 %s 执行 fengsui folder status 核对",
			"the test record travels in a file: run fengsui folder status at the parent %s", parent.Site)}
	}
	// This site has one stream of urgent alerts for each epoch. (A new epoch begins when a site loses its ledger.) For
	// each stream, remember how many records it had when this function first saw it. The parent must acknowledge that
	// many. Later records are not waited for.
	recordsToAckByEpoch := map[uint32]uint64{}
	var err error
	finished := pollUntil(ctx, func() bool {
		// A balance gives the number of records that a stream has produced, and how many of them the parent has yet to
		// acknowledge.
		var balances api.Balances
		balances, err = t.Balance(ctx)
		if err != nil {
			return true
		}
		allAcked := true
		for _, stream := range balances.Streams {
			if stream.Origin == t.Site.String() && stream.Class == wire.ClassAlarm.Word() {
				if _, ok := recordsToAckByEpoch[stream.Epoch]; !ok {
					recordsToAckByEpoch[stream.Epoch] = stream.Produced
				}
				acked := stream.Produced - stream.Pending
				allAcked = allAcked && acked >= recordsToAckByEpoch[stream.Epoch]
			}
		}
		if allAcked {
			// If no stream has been seen yet, nothing was acknowledged, so keep polling.
			return len(recordsToAckByEpoch) > 0
		}
		// Do not wait for a parent that has been unreachable for long.
		if !parent.DisconnectedSince.IsZero() && time.Since(parent.DisconnectedSince) > maxLinkDownTime {
			err = errLinkDown
			return true
		}
		return false
	})
	if err != nil && !errors.Is(err, errLinkDown) {
		return internalFailure(err)
	}
	if finished && err == nil {
		return outcome{
			state:  api.StagePassed,
			detail: wordingf("上级 %s 已确认收到测试记录", "the parent %s has acknowledged the test record", parent.Site),
		}
	}
	// The wait has failed. Read the link's current state to explain why, even if ctx has ended.
	if s, err := t.Status(context.WithoutCancel(ctx)); err == nil && s.Parent != nil {
		parent = s.Parent
	}
	if parent.DisconnectedSince.IsZero() {
		// BlockedClasses lists the classes of record that the parent is not accepting, each with the reason.
		return outcome{
			api.StageFailed,
			wordingf("与上级 %s 的链路正常，但上级未及时确认 %s",
				"the link to the parent %s is up, but it has not acknowledged in time %s", parent.Site,
				errors.New(strings.Join(parent.BlockedClasses, "; "))),
			wordingf("可能有积压：在两端查看 fengsui node status，或加大 --timeout",
				"there may be a backlog: see fengsui node status at both ends, or give a longer --timeout"),
		}
	}
	return outcome{
		api.StageFailed,
		wordingf("无法连接上级 %s，测试记录在本地等待 %s", "there is no link to the parent %s; the test record waits here %s",
			parent.Site, "("+strings.TrimSpace(strings.Join(parent.Addrs, " ")+" "+parent.Error)+")"),
		wordingf("检查上级节点是否在运行，以及防火墙是否放行发往上级的 UDP",
			"check that the parent runs, and that firewalls let UDP through to it"),
	}
}

var errLinkDown = errors.New("the link has been down for long")
