#!/bin/sh
# admin.sh setup|connect LIST_OF_CONFIGS [URL]: joins the nodes. `setup` also makes their layout, a
# key and the bucket.
set -e

# A restarted node may know no peers, because Garage saves them only now and then.
while read -r config; do
  [ "$config" = "$GARAGE_CONFIG_FILE" ] ||
    garage node connect "$(garage -c "$config" node id -q)" || [ "$1" = connect ]
done <"$2"
[ "$1" = setup ] || exit 0

while read -r config; do
  node=$(garage -c "$config" node id -q)
  until garage layout assign -z one -c 1G "${node%@*}"; do sleep 1; done
done <"$2"
garage layout apply --version 1
until garage key import --yes -n cleave "$AWS_ACCESS_KEY_ID" "$AWS_SECRET_ACCESS_KEY"; do sleep 1; done
garage key allow --create-bucket cleave
exec python3 -m cleave_s3.setup "$3"
