package dnp3

import "strconv"

// Function codes that the parser treats specially (IEEE 1815 4.2.2.4).
const (
	funcConfirm     = 0
	funcRead        = 1
	funcWrite       = 2
	funcDirectNoAck = 6
	funcResponse    = 129
	funcUnsolicited = 130
	funcAuthAnswer  = 131
)

// functions maps function codes to their names in the dnp3_func keyword. It is read-only.
var functions = map[uint8]string{
	0: "confirm", 1: "read", 2: "write", 3: "select",
	4: "operate", 5: "direct_operate", 6: "direct_operate_nr", 7: "immed_freeze",
	8: "immed_freeze_nr", 9: "freeze_clear", 10: "freeze_clear_nr",
	11: "freeze_at_time", 12: "freeze_at_time_nr", 13: "cold_restart",
	14: "warm_restart", 15: "initialize_data", 16: "initialize_appl",
	17: "start_appl", 18: "stop_appl", 19: "save_config",
	20: "enable_unsolicited", 21: "disable_unsolicited", 22: "assign_class",
	23: "delay_measure", 24: "record_current_time", 25: "open_file",
	26: "close_file", 27: "delete_file", 28: "get_file_info",
	29: "authenticate_file", 30: "abort_file", 31: "activate_config",
	32: "authenticate_req", 33: "authenticate_err",
	129: "response", 130: "unsolicited_response", 131: "authenticate_resp",
}

// FunctionName returns the name of a function code, or its number if it has no name.
func FunctionName(code uint8) string {
	if name := functions[code]; name != "" {
		return name
	}
	return strconv.Itoa(int(code))
}

// Functions calls visit for each function code that has a name.
func Functions(visit func(name string, code uint8)) {
	for code, name := range functions {
		visit(name, code)
	}
}

// indications holds the dnp3_ind names of the internal indication bits, starting at the lowest bit of the first octet
// (IEEE 1815 4.2.2.6). It is read-only.
var indications = [16]string{
	"all_stations", "class_1_events", "class_2_events", "class_3_events",
	"need_time", "local_control", "device_trouble", "device_restart",
	"no_func_code_support", "object_unknown", "parameter_error", "event_buffer_overflow",
	"already_executing", "config_corrupt", "reserved_2", "reserved_1",
}

// Indication returns the bit of the named internal indication.
func Indication(name string) (bit uint16, ok bool) {
	for i, n := range indications {
		if n == name {
			return 1 << i, true
		}
	}
	return 0, false
}

func indicationNames(bits uint16) (names []string) {
	for i, n := range indications {
		if bits&(1<<i) != 0 {
			names = append(names, n)
		}
	}
	return names
}

// carriesData reports whether point data follows the object headers in a fragment with this function code.
func carriesData(code uint8) bool {
	switch code {
	// The numbers are the freeze, restart, unsolicited-response, class-assignment and delay-measurement requests.
	case funcConfirm, funcRead, 7, 8, 9, 10, 13, 14, 20, 21, 22, 23:
		return false
	}
	return true
}
