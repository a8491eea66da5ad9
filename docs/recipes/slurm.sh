#!/bin/bash
# slurm.sh SUITE DIRECTORY [SHARDS]: runs a night as a Slurm array, and merges it in a second job.
# It waits for both, and ends with the night's exit code. The page is DIRECTORY/latest/index.html.
#
# All nodes must see SUITE, DIRECTORY and the program. Variables: CLEAVE (the program), JOBS (runs
# at once in a shard), CPUS (for each shard), MINUTES (the budget), and sbatch's own, such as
# SBATCH_PARTITION.
set -euo pipefail
[ $# -ge 2 ] || { echo "usage: $0 SUITE DIRECTORY [SHARDS]" >&2; exit 254; }
mkdir -p "$2/logs"
SUITE=$(realpath "$1") RESULTS=$(realpath "$2")
export SUITE RESULTS SHARDS=${3:-4} CLEAVE=${CLEAVE:-cleave} JOBS=${JOBS:-2} MINUTES=${MINUTES:-360}

# A mistake in the suite shows now, and not after hours in the queue.
"$CLEAVE" suite "$SUITE" --list --jobs "$JOBS" --shard "1/$SHARDS" >/dev/null

# A shard that Slurm requeues finds its directory again, and resumes.
NIGHT=$(sbatch --parsable --job-name cleave --array "1-$SHARDS" --requeue --export ALL \
  --cpus-per-task "${CPUS:-4}" --time $((MINUTES + 10)) \
  --output "$RESULTS/logs/%A-%a.log" --open-mode append <<'SHARD'
#!/bin/sh
exec "$CLEAVE" suite "$SUITE" --jobs "$JOBS" --budget "${MINUTES}m" \
  --shard "$SLURM_ARRAY_TASK_ID/$SHARDS" --seed "$SLURM_ARRAY_JOB_ID" \
  --output "$RESULTS/shards/$SLURM_ARRAY_JOB_ID/$SLURM_ARRAY_TASK_ID"
SHARD
)
export NIGHT=${NIGHT%%;*}

# With afterany, the merge also runs if a shard has failed or died, and says so.
status=0
sbatch --wait --job-name cleave-merge --dependency "afterany:$NIGHT" --export ALL --time 30 \
  --output "$RESULTS/logs/$NIGHT-merge.log" <<'MERGE' || status=$?
#!/bin/sh
night=$RESULTS/nights/$NIGHT
[ ! -e "$RESULTS/latest" ] || set -- --against "$RESULTS/latest"
"$CLEAVE" suite merge "$RESULTS/shards/$NIGHT"/* --output "$night" "$@"
status=$?
if [ -e "$night/index.html" ]; then
  ln -sfn "nights/$NIGHT" "$RESULTS/latest"
  "$CLEAVE" trend "$RESULTS"/nights/* --output "$RESULTS/trend.html"
fi
exit $status
MERGE
cat "$RESULTS/logs/$NIGHT-merge.log"
exit "$status"
