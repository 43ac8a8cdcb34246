package override

// Naming is the earlier name of [MatcherFor].
//
// Deprecated: Use [MatcherFor].
func Naming(text string) func(Change) bool {
	return MatcherFor(text)
}

// UndefinedClasses is the earlier name of [UnknownClassesInText].
//
// Deprecated: Use [UnknownClassesInText].
func UndefinedClasses(text string) []string {
	return UnknownClassesInText(text)
}
