package business

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"fengsui/analyze/ml/baseline"
)

const (
	baselineLearningDays = 5
	dormantAfter         = 60 * 24 * time.Hour
	addressesWindow      = 10 * time.Minute
	// An hour is a surge if the actor reads more than surgeFactor times as many rows as in its usual busiest hour, and
	// more than surgeFloor rows.
	surgeFactor = 10
	surgeFloor  = 300
)

// checkInput is an Act, which is one operation by a person or program in a business system, together with the context
// that checks need. The actor is that person or program, with its counters and learned habits.
//
// Operators write a description of each system, which lists its resources, roles and networks. These fields of the Act
// are used below:
//
// Described means that the description lists the resource. Role is the actor's role in the description, or "" if it has
// none. Program means that this role is a program's. Database means that the operation is an SQL statement, and Whole
// that the statement affects all rows. Counted means that the number of rows is known. terms holds the hours, networks
// and limits that are permitted to the actor.
type checkInput struct {
	*Act
	actor   *actor
	system  *systemState
	site    *Site
	fromLog bool // the act comes from a log, which would name the account if there were one
}

// actChecks are run on every act. Each updates its counters and returns a finding or nil. newFinding takes the kind of
// finding, an English and a Chinese format string, and the arguments that both share.
var actChecks = []func(*checkInput) *finding{
	(*checkInput).checkSchemaChange, (*checkInput).checkBulkExport, (*checkInput).checkTableDump,
	(*checkInput).checkMassUpdate, (*checkInput).checkRoleAccess,
	(*checkInput).checkAgainstPeers, (*checkInput).checkVolume,
	(*checkInput).checkRepeats, (*checkInput).checkBurst, (*checkInput).checkHours,
	(*checkInput).checkAddress, (*checkInput).checkAddressCount, (*checkInput).checkDormant,
}

// isAnonymousPublicUser reports whether the actor is an anonymous user of a public system, which is one without a list
// of networks. Such an actor has no working hours and no peers, and may be a whole town behind one address.
func (i *checkInput) isAnonymousPublicUser() bool {
	return i.Account == "" && i.Role == "" && len(i.terms.Networks) == 0
}

// isPerson reports whether the actor is a human. A database account counts as a human only if the system's description
// gives it a role.
func (i *checkInput) isPerson() bool { return !i.Program && (!i.Database || i.Role != "") }

// resourceLabel returns the resource name that may be sent to higher sites. An undescribed path may contain a person's
// name, so it is replaced with placeholder.
func (a *Act) resourceLabel(placeholder string) string {
	if a.Described || a.Database {
		return a.Resource
	}
	return placeholder
}

// checkSchemaChange detects an attempt to alter a database schema by an account that is not a person's.
func (i *checkInput) checkSchemaChange() *finding {
	if i.Verb != Alter || i.isPerson() {
		return nil
	}
	if i.Refused {
		return newFinding(SchemaChange, "%s on %s was tried, and refused", "试图对 %[2]s 执行 %[1]s，被拒绝", i.Method,
			i.Resource)
	}
	return newFinding(SchemaChange, "%s on %s by an account that is no person's", "非人员账号对 %[2]s 执行了 %[1]s", i.Method,
		i.Resource)
}

// checkBulkExport detects exports that reach the hourly limit of rows (Limits.Exported) or of megabytes, and the export
// of a whole table of unknown size.
func (i *checkInput) checkBulkExport() *finding {
	if i.Verb != Export || i.Refused {
		return nil
	}
	// Anonymous downloads from a public system count only for a described resource or a database.
	if i.isAnonymousPublicUser() && !i.Described && !i.Database {
		return nil
	}
	limits := &i.terms.Limits
	// add records an amount, and returns the total within the given window.
	rows := i.actor.exportedRows.add(i.At, time.Hour, i.RowsOrOne())
	megabytes := i.actor.exportedBytes.add(i.At, time.Hour, i.Bytes) >> 20
	switch {
	case rows >= limits.Exported:
		return newFinding(BulkExport, "%d rows exported within an hour; the limit is %d", "1 小时内导出 %d 条，上限 %d 条", rows,
			limits.Exported)
	case megabytes >= limits.Megabytes:
		return newFinding(BulkExport, "%d MB exported within an hour; the limit is %d", "1 小时内导出 %d MB，上限 %d MB",
			megabytes, limits.Megabytes)
	case i.Whole && !i.Counted:
		return newFinding(BulkExport, "all of %s was copied out", "%s 被整表导出", i.Resource)
	}
	return nil
}

// checkTableDump detects a query that reads a whole table that has at least Limits.Exported rows, or is sensitive and
// of unknown size. It also detects a single response that reaches the row limit Limits.Read.
func (i *checkInput) checkTableDump() *finding {
	if i.Verb != View || i.Refused {
		return nil
	}
	limits := &i.terms.Limits
	sensitiveAndUncounted := i.Sensitive && !i.Counted
	switch {
	case i.Whole && (sensitiveAndUncounted || i.RowsOrOne() >= limits.Exported):
		return newFinding(TableDump, "all of %s was read, without a condition", "不带条件读取了 %s 的全部数据", i.Resource)
	case i.RowsOrOne() >= limits.Read:
		return newFinding(TableDump, "%d rows in one answer; the limit is %d", "一次读取 %d 条，上限 %d 条", i.Rows, limits.Read)
	}
	return nil
}

// checkMassUpdate detects changes to at least Limits.Changed rows. For a person it counts the rows of the last hour,
// and for other actors those of this one statement. It also detects an update or deletion of a whole table that is
// sensitive or of unknown size. Insertions are ignored.
func (i *checkInput) checkMassUpdate() *finding {
	if i.Verb != Change || i.Refused || i.Method == "INSERT" || i.Method == "COPY" {
		return nil
	}
	rows := i.RowsOrOne()
	if i.isPerson() && !i.isAnonymousPublicUser() {
		rows = i.actor.changedRows.add(i.At, time.Hour, rows)
	}
	limit := i.terms.Limits.Changed
	affectsWholeTable := i.Whole && (i.Method == "UPDATE" || i.Method == "DELETE")
	switch {
	case rows >= limit:
		return newFinding(MassUpdate, "%d rows changed; the limit is %d", "修改了 %d 条，上限 %d 条", rows, limit)
	case affectsWholeTable && (!i.Counted || i.Sensitive):
		return newFinding(MassUpdate, "%s on all of %s, without a condition", "不带条件对 %[2]s 执行了 %[1]s", i.Method,
			i.Resource)
	}
	return nil
}

// checkRoleAccess detects the use of a resource by a role that is not allowed to use it, and repeated refused attempts.
func (i *checkInput) checkRoleAccess() *finding {
	if len(i.allowedRoles) == 0 || slices.Contains(i.allowedRoles, i.Role) {
		return nil
	}
	// An act without an account counts only if it is a successful request from a log. Other sources may lack the
	// account although the user is logged in.
	isSuccessfulLoggedRequest := i.fromLog && !i.Database && !i.Refused
	if i.Account == "" && !isSuccessfulLoggedRequest {
		return nil
	}
	if !i.Refused {
		return newFinding(SensitivePage, "%s is for %v, and was used by the role %s", "%s 仅限 %v，被角色 %s 使用", i.Resource,
			i.allowedRoles, cmp.Or(i.Role, "-"))
	}
	if tries := i.actor.refusals.add(i.At, time.Hour, 1); tries >= 5 { // fewer may be accidental clicks
		return newFinding(SensitivePage, "%s is for %v; %d tries were refused", "%s 仅限 %v，%d 次尝试被拒绝", i.Resource,
			i.allowedRoles, tries)
	}
	return nil
}

// checkAgainstPeers detects a person who reads far more often in an hour than their peers, the actors with the same
// role. It does nothing during the cooldown that follows an alert for the same reason.
func (i *checkInput) checkAgainstPeers() *finding {
	if !i.Reads() || !i.isPerson() || i.isAnonymousPublicUser() {
		return nil
	}
	// views is the actor's number of reads within an hour. Fewer than Limits.Views never raise this alert.
	views := i.actor.countView(i.At)
	limits := &i.terms.Limits
	if views < limits.Views || i.actor.inCooldown(BulkViewing, i.At) {
		return nil
	}
	peers := i.system.baselineFor(i.actor, i.At)
	// peers.views is the peers' usual number of views in an hour, or 0 if there are too few peers. The threshold is
	// Limits.Peers times that number. The allowance, a factor from 1 to 2, raises the threshold for an actor who is
	// usually busier than the peers.
	if peers.views == 0 || float64(views) < float64(limits.Peers*peers.views)*peers.allowance(i.actor) {
		return nil
	}
	return newFinding(BulkViewing, "%d views within an hour, %d times the %d that are usual among %d peers",
		"1 小时内查询 %d 次，是同岗位 %[4]d 人通常 %[3]d 次的 %[2]d 倍",
		views, views/peers.views, peers.views, peers.peerCount-1)
}

// checkVolume detects a surge in the rows that an actor reads, compared with its own history. It does not report a
// surge if the actor has recently raised a BulkViewing or TableDump alert.
func (i *checkInput) checkVolume() *finding {
	if !i.Reads() || i.Verb == Export || i.isAnonymousPublicUser() {
		return nil
	}
	verdict, rows := i.actor.Volume.Add(i.At, float64(i.RowsOrOne()), baseline.Limits{
		LearnDays: baselineLearningDays,
		Times:     surgeFactor,
		Floor:     surgeFloor,
	})
	if verdict != baseline.Surge || i.actor.inCooldown(BulkViewing, i.At) || i.actor.inCooldown(TableDump, i.At) {
		return nil
	}
	return newFinding(UnusualVolume, "%.0f rows read in this hour; the busiest hour of a usual day has %.0f",
		"本小时读取 %.0f 条，平日最忙的一小时 %.0f 条", rows, i.actor.Volume.Usual)
}

// checkRepeats detects a person who uses one resource too often within a minute.
func (i *checkInput) checkRepeats() *finding {
	if !i.isPerson() {
		return nil
	}
	n := i.actor.resources.getOrAdd(i.Resource).add(i.At, time.Minute, 1)
	if n >= i.terms.Limits.Repeats {
		return newFinding(HighFrequency, "%[1]s %[3]d times within a minute", "1 分钟内操作%[2]s %[3]d 次",
			i.resourceLabel("one page"), i.resourceLabel("同一页面"), n)
	}
	return nil
}

// checkBurst detects too many calls within a minute. SQL statements do not count.
func (i *checkInput) checkBurst() *finding {
	if i.Database {
		return nil
	}
	if n := i.actor.calls.add(i.At, time.Minute, 1); n >= i.terms.Limits.Calls {
		return newFinding(APIBurst, "%d calls within a minute", "1 分钟内调用 %d 次", n)
	}
	return nil
}

// checkHours detects a person's activity outside the permitted hours and days, in Beijing time.
func (i *checkInput) checkHours() *finding {
	isLoginWithoutAccount := i.Verb == Login && i.Account == ""
	if !i.isPerson() || i.isAnonymousPublicUser() || i.Refused || i.Verb == Logout || isLoginWithoutAccount {
		return nil
	}
	check, at := OddHours, Beijing(i.At)
	if i.Verb == Change || i.Verb == Alter {
		check = OddTimeChange
	}
	switch {
	case !i.terms.Hours.contains(at):
		return newFinding(check, "at %s; the hours are %s", "发生在 %s，工作时间为 %s", at.Format("15:04"), i.terms.Hours)
	case i.terms.WorkingDays && !i.site.isWorkingDay(at):
		return newFinding(check, "%s is no working day", "%s 不是工作日", at.Format(time.DateOnly))
	}
	return nil
}

// checkAddress detects a client address outside the permitted networks. If no networks are described, it detects an
// address that is unusual for an account with a role.
func (i *checkInput) checkAddress() *finding {
	isLocalDatabaseClient := i.Database && i.Address.IsLoopback()
	if !i.Address.IsValid() || i.Refused || isLocalDatabaseClient {
		return nil
	}
	if networks := i.terms.Networks; len(networks) > 0 {
		if slices.ContainsFunc(networks, func(p netip.Prefix) bool { return p.Contains(i.Address) }) {
			return nil
		}
		return newFinding(OddAddress, "the address is in none of the described networks", "地址不在系统描述的任何网段内")
	}
	// Without described networks, learn the actor's usual ones: /16 for IPv4 and /32 for IPv6.
	network := netip.PrefixFrom(i.Address, min(i.Address.BitLen()/2, 32)).Masked()
	// Add records the network, and reports whether it is unusual for the actor.
	if i.Role != "" && i.actor.Networks.Add(i.At, baselineLearningDays, network.String()) {
		return newFinding(OddAddress, "the account does not usually come from %s", "该账号平时不从 %s 访问", network)
	}
	return nil
}

// checkAddressCount detects a person's account that is used from too many addresses within addressesWindow.
func (i *checkInput) checkAddressCount() *finding {
	if i.Account == "" || !i.isPerson() || !i.Address.IsValid() {
		return nil
	}
	// actor.addresses holds the time at which each address was last seen.
	*i.actor.addresses.getOrAdd(i.Address) = i.At
	var n int64
	for _, seen := range i.actor.addresses {
		if i.At.Sub(seen.value).Abs() <= addressesWindow {
			n++
		}
	}
	if n < i.terms.Limits.Addresses {
		return nil
	}
	return newFinding(ManyAddresses, "%d addresses within ten minutes", "10 分钟内来自 %d 个地址", n)
}

// checkDormant detects the use of an account with a role that has been idle for longer than dormantAfter.
func (i *checkInput) checkDormant() *finding {
	// Seen is the time of the actor's latest act that was not refused.
	away := i.At.Sub(i.actor.Seen)
	wasDormant := !i.actor.Seen.IsZero() && away > dormantAfter
	if i.Role != "" && !i.Refused && wasDormant {
		return newFinding(DormantAccount, "not used for %d days", "已有 %d 天未使用", int(away.Hours()/24))
	}
	return nil
}
