set -e
# Like systemd-update-utmp, this sends SYSTEM_BOOT to the kernel's audit socket.
perl <<'END'
my ($netlink, $raw, $audit, $system_boot, $request) = (16, 3, 9, 1127, 1);
my $text = " comm=\"systemd-update-utmp\" res=success\0";
socket(my $kernel, $netlink, $raw, $audit) or die $!;
send($kernel, pack('LSSLL', 16 + length $text, $system_boot, $request, 1, 0) . $text, 0) or die $!;
END
# The subshell of a boot script gets the ID that nginx had.
echo 6999 >/proc/sys/kernel/ns_last_pid
(whoami; true)
