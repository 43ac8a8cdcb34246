#!/busybox sh
# The first process of the ARM64 guest. It hands over to the disk's systemd, which starts a shell for the test.
set -e
/busybox mount -t proc proc /proc
mount -t devtmpfs dev /dev
for module in /modules/*; do insmod "$module"; done
mkdir /disk
mount -t ext4 /dev/vda /disk
cp -r /testdata /disk # a service could not read them in /root
touch /disk/etc/machine-id # without this file, systemd asks the questions of a first boot
# The standard units take long in an emulator. Only users and the journal are needed.
cd /disk/usr/lib/systemd
rm -r system-generators system/*.target.wants
cd /
cat >/disk/etc/systemd/system/shell.service <<'END'
[Unit]
Wants=systemd-sysusers.service systemd-journald.service
After=systemd-sysusers.service
[Service]
WorkingDirectory=/testdata
Environment=FENGSUI_LANG=en
ExecStart=/bin/sh -c 'exec sh <>"$$(echo /dev/vport*)" >&0 2>&0'
END
exec switch_root /disk /usr/lib/systemd/systemd --unit=shell.service
