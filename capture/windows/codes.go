package windows

import (
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"fengsui/capture/event"
)

// auditProvider writes the events that contain message codes.
const auditProvider = "Microsoft-Windows-Security-Auditing"

// codedValue describes values of the Security log that hold message codes, such as %%1842 for "Yes". Rules compare the
// codes. Some senders, such as Winlogbeat 9, replace them with texts in the host's language.
type codedValue struct {
	names    string // of the values in EventData, separated by spaces
	eventIDs []uint64
	messages vocabulary
	isList   bool
	// derive computes the codes from other values of the event, which have no language. It returns "" if it cannot.
	derive func(*event.Event) string
	// id is set if the values always hold codes, so that any other text shows a translation. It is stored by callers.
	id string
}

var accountEventIDs = []uint64{4720, 4738, 4741, 4742}

// codedValues is read-only.
var codedValues = []codedValue{
	{id: "elevation", names: "ElevatedToken", eventIDs: []uint64{4624}, messages: yesOrNo},
	{names: "VirtualAccount RestrictedAdminMode RemoteCredentialGuard", eventIDs: []uint64{4624}, messages: yesOrNo},
	{names: "ImpersonationLevel", eventIDs: []uint64{4624}, messages: impersonationLevels},
	{names: "FailureReason", eventIDs: []uint64{4625}, messages: logonFailures},
	{names: "TokenElevationType", eventIDs: []uint64{4688}, messages: tokenClasses},
	{id: "registry-operation", names: "OperationType", eventIDs: []uint64{4657}, messages: registryOperations},
	{names: "OldValueType NewValueType", eventIDs: []uint64{4657}, messages: registryTypes},
	{
		id: "handle-rights", names: "AccessList", eventIDs: []uint64{4656},
		messages: accessRights, isList: true, derive: deriveAccessList,
	},
	{
		names: "AccessList", eventIDs: []uint64{4659, 4662, 4663, 5140, 5145},
		messages: accessRights, isList: true, derive: deriveAccessList,
	},
	{names: "Properties", eventIDs: []uint64{4662}, messages: accessRights, isList: true},
	{id: "audit-changes", names: "AuditPolicyChanges", eventIDs: []uint64{4719}, messages: auditChanges, isList: true},
	{names: "AuditPolicyChanges", eventIDs: []uint64{4912}, messages: auditChanges, isList: true},
	{
		id: "account-flags", names: "UserAccountControl", eventIDs: accountEventIDs,
		messages: accountChanges, isList: true, derive: deriveAccountChanges,
	},
	{
		names: "DisplayName UserPrincipalName HomeDirectory HomePath ScriptPath ProfilePath UserWorkstations " +
			"PasswordLastSet AccountExpires AllowedToDelegateTo UserParameters LogonHours " +
			"DnsHostName ServicePrincipalNames",
		eventIDs: accountEventIDs, messages: unsetValues,
	},
	{
		id: "boot-settings", eventIDs: []uint64{4826}, messages: yesOrNo,
		names: "TestSigning DisableIntegrityChecks KernelDebug AdvancedOptions RemoteEventLogging FlightSigning " +
			"HypervisorDebug",
	},
	{id: "directory-operation", names: "OperationType", eventIDs: []uint64{5136}, messages: directoryOperations},
	{names: "AttributeValue", eventIDs: []uint64{5136}, messages: binaryValue},
	{names: "DSType", eventIDs: []uint64{5136, 5137, 5138, 5139, 5141}, messages: directoryTypes},
	{id: "connection-direction", names: "Direction", eventIDs: []uint64{5152, 5156, 5157}, messages: directions},
	{names: "LayerName", eventIDs: []uint64{5152, 5154, 5155, 5156, 5157, 5158, 5159}, messages: filterLayers},
}

// codedField is one of the names of a codedValue.
type codedField struct {
	*codedValue
	name string // of the event's field
	set  CodeSet
}

// codedFieldsByID lists the coded fields of each event ID. It is read-only.
var codedFieldsByID = func() map[uint64][]codedField {
	all := map[uint64][]codedField{}
	for i := range codedValues {
		v := &codedValues[i]
		for name := range strings.FieldsSeq(v.names) {
			f := codedField{codedValue: v, name: dataPrefix + name}
			if v.id != "" {
				f.set = 1 << i
			}
			for _, id := range v.eventIDs {
				all[id] = append(all[id], f)
			}
		}
	}
	return all
}()

// listCodedFields returns the fields in which an event like e has message codes.
func listCodedFields(e *event.Event) []codedField {
	id := e.Find(event.WinlogEventID)
	if id == nil || id.Type() == event.TypeText {
		return nil
	}
	coded := codedFieldsByID[id.Number()]
	if len(coded) == 0 {
		return nil
	}
	provider := e.Find(event.WinlogProviderName)
	if provider != nil && !strings.EqualFold(unsafeString(e.Raw(provider)), auditProvider) {
		return nil
	}
	return coded
}

// findCodedField returns the entry of coded for the value that begins at f, or nil.
func findCodedField(coded []codedField, e *event.Event, f *event.Field) *codedField {
	if f.Name().Known() || !f.StartsValue() {
		return nil
	}
	name := e.NameOf(f)
	for i := range coded {
		if coded[i].name == name {
			return &coded[i]
		}
	}
	return nil
}

// restoreCodes puts the message codes back where the sender has translated them. A text that is not known stays.
func restoreCodes(e *event.Event) {
	coded := listCodedFields(e)
	if len(coded) == 0 {
		return
	}
	// Only the first coded field of an event can be derived. It is added if the sender has left it out.
	lacksDerived := coded[0].derive != nil
	// Go backwards, because a replaced field moves to the end.
	for i := len(e.Fields()) - 1; i >= 0; i-- {
		f := &e.Fields()[i]
		c := findCodedField(coded, e, f)
		if c == nil {
			continue
		}
		lacksDerived = lacksDerived && c.derive == nil
		text := readValue(e, i)
		if text == "-" || strings.HasPrefix(strings.TrimSpace(text), codePrefix) {
			continue
		}
		if codes := c.findCodes(e, text); codes != "" && codes != text {
			name := f.Name()
			e.Remove(name)
			e.Str(name, codes)
		}
	}
	if lacksDerived {
		if codes := coded[0].derive(e); codes != "" {
			e.Str(e.Name(coded[0].name), codes)
		}
	}
}

// readValue returns the value that begins at field i, with a line for each item of a list.
func readValue(e *event.Event, i int) string {
	fields := e.Fields()[i:e.End(i)]
	if len(fields) == 1 && fields[0].Type() == event.TypeText {
		return unsafeString(e.Raw(&fields[0]))
	}
	var text []byte
	for j := range fields {
		text = append(e.AppendValue(text, &fields[j]), '\n')
	}
	return string(text[:len(text)-1])
}

// findCodes returns the codes for the translated text of a value, or "".
func (v *codedValue) findCodes(e *event.Event, text string) string {
	if v.derive != nil {
		if codes := v.derive(e); codes != "" {
			return codes
		}
	}
	switch {
	case len(text) > maxTranslatedBytes:
		return ""
	case v.isList:
		return v.messages.replaceTexts(text)
	}
	return v.messages.findCode(text)
}

// readText returns a value of EventData, or "".
func readText(e *event.Event, key string) string {
	f := findData(e, key)
	switch {
	case f == nil:
		return ""
	case f.Type() == event.TypeText:
		return unsafeString(e.Raw(f))
	}
	return string(e.AppendValue(nil, f))
}

func readBits(e *event.Event, key string) (uint64, bool) {
	n, err := strconv.ParseUint(strings.TrimSpace(readText(e, key)), 0, 32)
	return n, err == nil
}

func appendCode(dst []byte, number int) []byte {
	return strconv.AppendInt(append(dst, codePrefix...), int64(number), 10)
}

// deriveAccountChanges computes UserAccountControl, which has a code for each flag that has changed.
func deriveAccountChanges(e *event.Event) string {
	before, hasBefore := readBits(e, "OldUacValue")
	after, hasAfter := readBits(e, "NewUacValue")
	if !hasBefore || !hasAfter {
		return ""
	}
	var codes []byte
	for changed := before ^ after; changed != 0; changed &= changed - 1 {
		bit, firstCode := bits.TrailingZeros64(changed), flagCleared
		if after&(1<<bit) != 0 {
			firstCode = flagSet
		}
		codes = appendCode(append(codes, "\r\n\t\t"...), firstCode+bit)
	}
	return string(codes)
}

// firstRightCodes gives the code of bit 0 of an access mask, by the type of the object. It is read-only.
var firstRightCodes = map[string]int{"File": 4416, "Key": 4432, "Process": 4480, "DS": 7680}

// deriveAccessList computes AccessList, which has a code for each bit of AccessMask.
func deriveAccessList(e *event.Event) string {
	mask, hasMask := readBits(e, "AccessMask")
	if !hasMask {
		return ""
	}
	firstCode := firstRightCodes[readText(e, "ObjectType")]
	if firstCode == 0 { // the type of a directory object is a GUID
		firstCode = firstRightCodes[readText(e, "ObjectServer")]
	}
	if firstCode == 0 {
		return ""
	}
	var codes []byte
	addRight := func(bit, code int) {
		if mask&(1<<bit) != 0 {
			codes = append(appendCode(codes, code), "\r\n\t\t\t\t"...)
		}
	}
	// Windows lists the rights that all objects have first. The lower 16 bits depend on the type.
	const firstStandardCode, specificBits = 1537, 16
	for i, bit := range [...]int{16, 17, 18, 19, 20, 24, 25} {
		addRight(bit, firstStandardCode+i)
	}
	for bit := range specificBits {
		addRight(bit, firstCode+bit)
	}
	return string(codes)
}

// CodeSet is a set of the values in which Windows always writes message codes, such as %%14674 in the OperationType of
// a directory change. Its bits are not stable across releases; store the results of IDs instead.
type CodeSet uint64

// IDs returns a name that never changes for each value in s.
func (s CodeSet) IDs() (ids []string) {
	for i := range codedValues {
		if s&(1<<i) != 0 && codedValues[i].id != "" {
			ids = append(ids, codedValues[i].id)
		}
	}
	return ids
}

// EventIDs returns the events of the Security log that have the values in s.
func (s CodeSet) EventIDs() (ids []uint64) {
	for i := range codedValues {
		if s&(1<<i) != 0 {
			ids = append(ids, codedValues[i].eventIDs...)
		}
	}
	return ids
}

// LookupCodeSet returns the value with one of the names of [CodeSet.IDs], or the empty set.
func LookupCodeSet(id string) CodeSet {
	i := slices.IndexFunc(codedValues, func(v codedValue) bool { return v.id == id })
	if i < 0 || id == "" {
		return 0
	}
	return 1 << i
}

// FindCodeSet returns the values that a rule needs untranslated, if it compares a field with a text. The field is named
// as in EventData or as in an event.
func FindCodeSet(field, text string) (s CodeSet) {
	if !strings.Contains(text, codePrefix) {
		return 0
	}
	field = strings.TrimPrefix(field, dataPrefix)
	for i := range codedValues {
		v := &codedValues[i]
		if v.id != "" && slices.Contains(strings.Fields(v.names), field) &&
			slices.ContainsFunc(v.messages, func(m message) bool { return strings.Contains(text, m.code) }) {
			s |= 1 << i
		}
	}
	return s
}

// InspectCodes returns the values of e that hold message codes, and those that hold a translation which could not be
// undone. It does not allocate for an event as Windows writes it.
func InspectCodes(e *event.Event) (readable, translated CodeSet) {
	coded := listCodedFields(e)
	if len(coded) == 0 || coded[0].set == 0 { // values with an id come first
		return 0, 0
	}
	fields := e.Fields()
	for i := range fields {
		c := findCodedField(coded, e, &fields[i])
		if c == nil || c.set == 0 {
			continue
		}
		switch text := strings.TrimSpace(readValue(e, i)); {
		case text == "" || text == "-":
		case hasOnlyCodes(text):
			readable |= c.set
		default:
			translated |= c.set
		}
	}
	return readable &^ translated, translated
}

func hasOnlyCodes(text string) bool {
	return strings.HasPrefix(text, codePrefix) && strings.Trim(text, "%0123456789 \t\r\n,，、") == ""
}
