set -e
id
sudo sed -i 's/^30 2/30 3/' /etc/cron.d/backup
sudo grep -r 'stratum+tcp://' /var/log/syslog /var/log/apache2 || true
sudo dpkg </testdata/dpkg.pl
cat /etc/cron.d/backup
