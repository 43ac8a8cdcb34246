package ldap

// ExtendedAnswer is the earlier name of [ExtendedResponse].
//
// Deprecated: Use [ExtendedResponse].
const ExtendedAnswer = ExtendedResponse
