package limits

// Feature holds the limits that concern only one feature.
type Feature struct {
	Heading Text // the heading in the reference; the feature's page of the manual links to it
	Limits  []Limit
}

// Features returns the limits of single features, such as the size of a request or the number of sources. None of them
// is also in [Settable] or [Others].
//
// The fields mean the same as in [Others], but WhenReached may be empty. Links in the texts are relative to
// docs/reference.
func Features() []Feature {
	return []Feature{
		apiLimits(),
		searchLimits(),
		importLimits(),
		logInputLimits(),
		ruleUpdateLimits(),
		sigmaLimits(),
		webAttackLimits(),
		honeypotLimits(),
		checkProgramLimits(),
		threatIntelLimits(),
		intelSharingLimits(),
		businessSystemLimits(),
		sensitiveDataLimits(),
		caseLimits(),
		platformLimits(),
		treeLimits(),
	}
}
