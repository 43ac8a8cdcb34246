package doctor

import "fengsui/node/auth/user"

// checkSeparationOfDuties checks that no active account is both system administrator and security administrator.
// IsSoleOfficer reports that combination of roles. Each text is given in Chinese and then in English.
func checkSeparationOfDuties(f *facts) finding {
	c := newFinding("separation", "三员分立", "Separation of duties")
	if n := count(f.activeAccounts(), func(a user.Account) bool { return user.IsSoleOfficer(a.Roles) }); n > 0 {
		return c.notMet("%d 个账号兼任系统管理员和安全管理员：同一人可以开账号、改登录规则、下发策略、停止采集，无人复核，只能事后审计",
			"accounts that are system and security administrator at once: %d; one person can make accounts, "+
				"change login rules, issue policies and stop collection, and only the audit shows it",
			n).
			withAdvice("另设安全管理员和审计员（fengsui user add），再去掉兼任的角色：fengsui user change 账号 --role system",
				"name a security administrator and an auditor (fengsui user add), then: fengsui user change NAME --role system")
	}
	return c.metIf(true /* met */, "无账号兼任两员", "no account holds two of the three offices")
}
