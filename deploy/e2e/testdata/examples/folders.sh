SETTINGS=(--set store.off=true --set folders.every=1s)

prepare() {
	mkdir parent-in parent-out child-out
	fengsui node init --site 440100 --name 广州市 --node n1 --listen 127.0.0.1:7400 "${SETTINGS[@]}" \
		--set folders.from_children="$PWD/parent-in" --set folders.to_children="$PWD/parent-out"
	systemctl start fengsui
	fengsui site invite 440106 --approve >tianhe.token
	fengsui node init --invite tianhe.token --data /var/lib/fengsui-county --node n1 --listen 127.0.0.1:7402 \
		"${SETTINGS[@]}" --set folders.to_parent="$PWD/child-out" &
	wait_for fsx ls child-out
	mv child-out/*.fsx parent-in/
	wait_for answer.fsx ls parent-out/440106
	cp parent-out/440106/*-answer.fsx /var/lib/fengsui-county/
	wait $!
	systemctl start fengsui@county

	fengsui capture replay "$SAMPLES/county.pcap.gz" --wait --data /var/lib/fengsui-county
	wait_for '^ +missing as of .*records/alert' carry_small_files
}

# carry_small_files acts as a gateway that loses every large file, and prints the parent's status.
carry_small_files() {
	find child-out -name '*.fsx' -size -8k -exec mv -t parent-in {} +
	fengsui folder status
}
