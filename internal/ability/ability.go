// Package ability says what another node or site can do.
//
// Each program has one [Level], which only rises, and a site has the lowest level of its nodes. Nodes send theirs by
// gossip, and sites with the heartbeat. A feature asks [Level.Can] or [Level.Lacks], and never compares versions.
// A node works only with peers of the level [Minimum] or higher; releases.go recognises the others.
//
// To add an ability, give it a constant and a row in the table. If a release already has the level [Current], raise
// that first.
package ability

import "fengsui/internal/bilingual"

// Level ranks programs by what they can do. Each level has all abilities of the lower ones.
type Level uint8

const (
	// Unknown is the level of a third-party platform, and of a peer that has not shown its own.
	Unknown Level = 0
	// Minimum is the lowest level that can share a site or a tree with this program.
	Minimum Level = 7
	// Current is the level of this program.
	Current Level = 8
)

// Ability is something that programs can do from some level on. Its number is neither sent nor stored.
type Ability int

// The abilities, in the order of their levels. The table describes each.
const (
	DeliverRecords Ability = iota
	RefuseOldPeers
	ConfirmRevocations
	ConfirmLifts
	EndRows
	OrderAgents
	DoubtSenders
)

// table gives each ability its first level. The level 7 is that of release 0.7.0.
var table = [...]struct {
	since  Level
	name   string // part of the API
	zh, en string
}{
	DeliverRecords: {Minimum, "deliver_records", "上报告警", "deliver alerts"},
	RefuseOldPeers: {8, "refuse_old_peers", "拒收未签名的数据和旧版本的数据", "refuse unsigned data and old releases"},

	ConfirmRevocations: {8, "confirm_revocations", "执行上级下达的站点吊销", "carry out a revocation from above"},
	ConfirmLifts:       {8, "confirm_lifts", "确认封禁的到期时间和解除", "confirm the ends and the lifts of blocks"},
	EndRows:            {8, "end_rows", "按各行的解封时间解除名单中的封禁", "end each row of a block list at its own time"},
	OrderAgents:        {8, "order_agents", "按指令隔离装有代理的主机", "tell agents of orders"},
	DoubtSenders:       {8, "doubt_senders", "对未核实发送方的日志最多判为高可疑", "doubt the logs of unverified senders"},
}

// Name returns the ability's name in the API.
func (a Ability) Name() string { return table[a].name }

// Describe returns the words that follow "cannot".
func (a Ability) Describe() bilingual.Text { return bilingual.Text{ZH: table[a].zh, EN: table[a].en} }

// Can reports whether a peer of this level is known to have an ability.
func (l Level) Can(a Ability) bool { return l >= table[a].since }

// Lacks reports whether a peer of this level is known not to have an ability. It is false for [Unknown], as Can is.
func (l Level) Lacks(a Ability) bool { return l != Unknown && !l.Can(a) }

// ListLacking returns the abilities of this program that the level lacks.
func (l Level) ListLacking() (list []Ability) {
	for a := range Ability(len(table)) {
		if l.Lacks(a) {
			list = append(list, a)
		}
	}
	return list
}

// Lowest returns the level that two peers share. It is [Unknown] if either is.
func Lowest(a, b Level) Level { return min(a, b) }

// FromWire returns the level that a peer has sent as a number.
func FromWire(n uint32) Level { return Level(min(n, uint32(^Level(0)))) }
