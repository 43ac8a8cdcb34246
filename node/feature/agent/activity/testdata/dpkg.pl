for my $file (qw(/usr/bin/report /usr/sbin/reportd /etc/report.conf /etc/cron.daily/report /etc/systemd/system/report.service)) {
	open(my $new, '>', "$file.dpkg-new") or die $!;
	close $new;
	rename "$file.dpkg-new", $file or die $!;
}
