package doctor

import (
	"slices"
	"strings"

	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// activeAccounts lists the accounts that are neither disabled nor expired. It omits users from a site above, whose own
// site inspects them.
func (f *facts) activeAccounts() []user.Account {
	return slices.DeleteFunc(slices.Clone(f.Accounts), func(a user.Account) bool {
		// Stopped is the reason why an account is disabled, and Until is its expiry time.
		disabled := a.Stopped != ""
		expired := !a.Until.IsZero() && a.Until.Before(f.now)
		return disabled || expired || a.Source == user.SourceAbove
	})
}

// checkAccounts checks that the site has accounts.
//
// Every check builds a finding in the same way. newFinding takes an ID and a title. metIf records whether the
// requirement is met, with the evidence, and withAdvice says how to meet it. Each text is given in Chinese and then in
// English, followed by the format arguments of both.
func checkAccounts(f *facts) finding {
	n := len(f.activeAccounts())
	return newFinding("accounts", "一人一号，按角色授权", "Accounts with roles").
		metIf(n > 0, "%d 个账号，按角色分配 %d 项权限；无内置账号",
			"accounts: %d, whose roles give them some of %d rights; none is built in", n, len(user.Rights())).
		withAdvice("用 fengsui user add 为每人开设账号", "give everybody an account: fengsui user add")
}

func checkPasswordRules(f *facts) finding {
	r := f.Rules
	complexEnough := r.Length >= 8 && r.Classes >= 3
	expiresInTime := r.PasswordDays > 0 && r.PasswordDays <= 90
	return newFinding("passwords", "口令规则", "Password rules").
		metIf(complexEnough && expiresInTime, "至少 %d 位、%d 类字符，有效期 %d 天",
			"at least %d letters of %d classes, valid for %d days", r.Length, r.Classes, r.PasswordDays).
		withAdvice("在登录规则中设为至少 8 位、3 类字符，有效期 1 到 90 天",
			"set the login rules to 8 letters of 3 classes or more, valid for 1 to 90 days")
}

func checkLockout(f *facts) finding {
	r := f.Rules
	locksAfterFailures := r.Failures > 0 && r.Failures <= 5 && r.LockoutMinutes >= 10
	locksWhenIdle := r.IdleMinutes > 0 && r.IdleMinutes <= 10
	return newFinding("lockout", "失败锁定和空闲锁屏", "Lock after failures and idleness").
		metIf(locksAfterFailures && locksWhenIdle,
			"失败 %d 次锁定 %d 分钟，空闲 %d 分钟锁屏", "%d failures lock for %d minutes; a session locks after %d idle minutes",
			r.Failures, r.LockoutMinutes, r.IdleMinutes).
		withAdvice("在登录规则中设为最多 5 次、至少锁定 10 分钟、最多空闲 10 分钟",
			"set the login rules to 5 failures, 10 minutes locked and 10 idle, or stricter")
}

func checkTwoFactor(f *facts) finding {
	all := f.activeAccounts()
	withFactor := count(all, func(a user.Account) bool { return len(a.Factors) > 0 })
	return newFinding("factors", "双因素认证", "Two-factor authentication").metIf(withFactor > 0 && withFactor == len(all),
		"%d / %d 人已启用双因素认证", "%d of %d people have a second factor", withFactor, len(all)).
		withAdvice("请其余人员完成首次登录，或停用其账号", "have the others finish their first login, or stop their accounts")
}

// checkSMFactors checks that all second factors use the Chinese national (SM) algorithms.
func checkSMFactors(f *facts) finding {
	all := f.activeAccounts()
	isNonSM := func(factor user.Factor) bool { return factor.Kind != user.FactorSM3 && factor.Kind != "certificate" }
	smOnly := count(all, func(a user.Account) bool {
		return len(a.Factors) > 0 && !slices.ContainsFunc(a.Factors, isNonSM)
	})
	return newFinding("national-factors", "鉴别使用国密算法", "Factors use SM algorithms").
		metIf(smOnly > 0 && smOnly == len(all), "%d / %d 人仅使用 SM3 动态口令或 SM2 证书",
			"%d of %d people use SM3 codes or SM2 certificates only", smOnly, len(all)).
		withAdvice("改绑国密动态口令或 SM2 证书，并解绑其他因素", "bind an SM3 code or an SM2 certificate, and remove the other factors")
}

func checkUnusedAccounts(f *facts) finding {
	// Unused means that the account is already locked for inactivity. Count the other accounts that were neither used
	// (Seen) nor created (Made) in the last 90 days.
	stale := count(f.activeAccounts(), func(a user.Account) bool {
		return !a.Unused && f.now.Sub(a.Seen) > 90*day && f.now.Sub(a.Made) > 90*day
	})
	return newFinding("unused", "多余账号", "Unused accounts").metIf(stale == 0, "%d 个账号超过 90 天未使用且未锁定",
		"open accounts unused for over 90 days: %d", stale).
		withAdvice("用 fengsui user disable 停用这些账号", "stop them: fengsui user disable")
}

func checkRoleAssigned(role user.Role, zh, en string) check {
	return func(f *facts) finding {
		result := newFinding(string(role), zh, en)
		if n := count(f.activeAccounts(), func(a user.Account) bool { return slices.Contains(a.Roles, role) }); n > 0 {
			return result.metIf(true, "%[1]s %[3]d 人", "%[2]s: %[3]d", zh, strings.ToLower(en), n)
		}
		return result.notMet("尚未设置%[1]s", "there is no %[2]s yet", zh, strings.ToLower(en)).withAdvice("为一名用户授予 %s 角色",
			"give somebody the role %s", role)
	}
}

// consoleFinding begins a finding about the console. If the node has no console, hasConsole is false and the finding is
// already complete.
func (f *facts) consoleFinding(id, zh, en string) (result finding, hasConsole bool) {
	result = newFinding(id, zh, en)
	if f.config.Console.Listen == "" {
		return result.unknown("本节点不开放控制台", "this node has no console").withAdvice("请在开放控制台的节点上复查",
			"run the doctor where people log in"), false
	}
	return result, true
}

func checkConsoleEncryption(f *facts) finding {
	result, hasConsole := f.consoleFinding("console", "管理通道加密", "Encrypted console")
	switch {
	case !hasConsole:
		return result
	case f.config.Console.Plain:
		return result.notMet("控制台在本机回环地址上用明文 HTTP", "the console speaks plain HTTP on loopback").
			withAdvice("去掉 console.plain，或出示前置网关的加密配置",
				"remove console.plain, or show how the gateway in front encrypts")
	}
	return result.metIf(true, "控制台只接受 TLS 1.3 和 TLCP", "the console takes TLS 1.3 and TLCP only")
}

// checkConsoleTLCP checks that the console uses TLCP, the variant of TLS with the SM algorithms. The node cannot prove
// this, because it accepts TLS 1.3 too, so the result is at best unknown.
func checkConsoleTLCP(f *facts) finding {
	encryption := checkConsoleEncryption(f)
	if encryption.State != api.Met {
		return encryption
	}
	return newFinding("tlcp", "管理通道使用国密算法", "Console uses SM algorithms").
		unknown("提供 TLCP，但同一端口也接受不用国密算法的 TLS 1.3", "TLCP is offered, but so is TLS 1.3, which uses no SM algorithm").
		withAdvice("出示管理终端使用国密浏览器的抓包", "show by a capture that people's browsers use TLCP")
}

func checkConsoleClients(f *facts) finding {
	result, hasConsole := f.consoleFinding("clients", "管理地址范围", "Allowed client ranges")
	switch list := f.config.Console.Clients; {
	case !hasConsole:
		return result
	// A range that ends in /0 admits every address, and so is no restriction.
	case len(list) > 0 && !slices.ContainsFunc(list, func(p string) bool { return strings.HasSuffix(p, "/0") }):
		return result.metIf(true, "只接受 %d 个地址范围", "ranges that may connect: %d", len(list))
	}
	return result.notMet("未限定可访问控制台的地址", "who may connect to the console is not limited").withAdvice(
		"在 console.clients 中列出管理网段", "list the management networks in console.clients")
}

func checkAudit(f *facts) finding {
	var auditEntries uint64
	// StreamBalances holds the record counts of each stream. Sum those of this site's audit streams.
	for _, stream := range f.StreamBalances.Streams {
		if stream.Origin == f.Status.Site && stream.Class == "audit" {
			auditEntries += stream.Produced
		}
	}
	return newFinding("audit", "审计随操作一同入库", "Audit is written with each command").
		metIf(auditEntries > 0, "%d 条，均含时间、用户、类型、结果；不可关闭",
			"%d lines with time, person, kind and result; it cannot be switched off", auditEntries).
		withAdvice("尚无操作记录，请在开设账号后复查", "nobody has done anything yet: look again when there are accounts")
}

func checkAuditChain(f *facts) finding {
	result := newFinding("audit-chain", "审计记录逐条校验", "Audit verified line by line")
	result.At = f.verifiedAt
	if !f.audit.Valid {
		return result.notMet("校验未通过：%s", "verification failed: %s", f.audit.Mismatch).withAdvice(
			"保留现场，执行 fengsui audit verify", "change nothing, and run: fengsui audit verify")
	}
	return result.metIf(true, "%d 条构成 SM3 链，已逐条校验", "%d lines form an SM3 chain, each verified", f.audit.Lines)
}

// checkAuditReceipt checks that the parent has signed a receipt for this site's audit trail.
func checkAuditReceipt(f *facts) finding {
	result := newFinding("audit-receipt", "上级签收审计", "Audit anchored above")
	if f.Status.Parent == nil {
		return result.unknown("最上级站点，无上级签收审计", "the topmost site has nobody to sign for its audit").
			withAdvice("定期导出审计，交另一部门保管", "export the audit regularly, and have another office keep it")
	}
	var latestReceipt api.Receipt
	for _, r := range f.Receipts {
		if r.Origin == f.Status.Site && r.Class == "audit" && r.At.After(latestReceipt.At) {
			latestReceipt = r
		}
	}
	if latestReceipt.By == "" {
		return result.notMet("上级尚未签收", "the parent has signed for none of it").withAdvice("恢复上联链路",
			"restore the link to the parent")
	}
	return result.metIf(true, "%s 用 SM2 签收到第 %d 条", "%s has signed with SM2 up to line %d", latestReceipt.By,
		latestReceipt.Through)
}
