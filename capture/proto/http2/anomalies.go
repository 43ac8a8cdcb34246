package http2

import "fengsui/capture/proto/http"

// Anomalies lists the names that Transaction.Anomalies can hold, as used by the rule keyword app-layer-event:http2. It
// includes the body and header anomalies of package http. It must not be modified.
var Anomalies = append([]string{
	"authority_host_mismatch", "continuation_without_headers",
	"data_stream_zero", "dns_request_too_long", "dns_response_too_long",
	"extra_header_data", "failed_decompression", "header_integer_overflow",
	"invalid_client_magic", "invalid_frame_data", "invalid_frame_header",
	"invalid_frame_length", "invalid_header", "invalid_http1_settings",
	"invalid_range", "long_frame_data", "stream_id_reuse", "too_many_streams",
	"userinfo_in_uri",
}, http.Anomalies...)
