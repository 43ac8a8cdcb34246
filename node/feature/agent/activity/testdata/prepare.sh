# Prepares a small server in the guest. Its daemons are copies of perl, which read their scripts from standard input.
set -e
mkdir -p /etc/audit /etc/cron.d /etc/cron.daily /etc/systemd/system /usr/sbin /usr/local/bin /tmp /run /root /home/admin \
	/var/log/audit /var/log/apache2 /var/backups /var/www/html/uploads /srv/share
ln -s /run /var/run
chmod 1777 /tmp
cat >/etc/audit/auditd.conf <<END
log_file = /var/log/audit/audit.log
log_format = ENRICHED
flush = DATA
space_left = 2
space_left_action = IGNORE
admin_space_left = 1
admin_space_left_action = IGNORE
END
cat >/etc/passwd <<END
root:x:0:0::/root:/bin/bash
www-data:x:33:33::/var/www:/usr/sbin/nologin
admin:x:1000:1000::/home/admin:/bin/bash
END
printf '%s\n' root:x:0: www-data:x:33: admin:x:1000: >/etc/group
echo 'root:*:20000:0:99999:7:::' >/etc/shadow
chmod 600 /etc/shadow

for name in sbin/apache2 sbin/cron sbin/sshd sbin/logrotate bin/dpkg local/bin/renamer; do
	cp /usr/bin/perl /usr/$name
done
cp /usr/bin/cp /usr/bin/convert
cp /usr/bin/env /usr/bin/sudo
cp /usr/bin/dash /usr/local/bin/helper
chmod 4755 /usr/bin/sudo /usr/local/bin/helper

echo '30 2 * * * root /usr/local/bin/backup' >/etc/cron.d/backup
printf '%s\n' '#!/bin/sh' 'tar -czf /var/backups/www.tar.gz.tmp -C /var/www html' \
	'mv /var/backups/www.tar.gz.tmp /var/backups/www.tar.gz' >/usr/local/bin/backup
printf '%s\n' '#!/bin/sh' '/usr/sbin/logrotate </testdata/logrotate.pl' >/etc/cron.daily/logrotate
chmod 755 /usr/local/bin/backup /etc/cron.daily/logrotate
for log in syslog auth.log apache2/access.log apache2/error.log; do
	echo line | tee /var/log/$log /var/log/$log.1 >/var/log/$log.2.gz
done
echo picture >/var/www/html/uploads/photo.jpg
for number in $(seq 60); do
	echo text >/srv/share/report-$number.docx
done
chown -R 33:33 /var/www/html/uploads
chown -R 1000:1000 /srv/share /home/admin
