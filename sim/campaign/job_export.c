/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes job definitions. Each job calls `squall run` with its shard. A job that the machine killed
 * is retried, but a verdict never is. Shards only record runs, so their exit status distinguishes
 * the two. User arguments are quoted for the shell, and again for the program that calls the
 * shell. */
#include "sim/campaign/job_export.h"

#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/campaign/shard.h"
#include "sim/worker/run/runner.h"

#include <stdlib.h>
#include <string.h>

/* Adds the words as a shell reads them. */
static void add_words(struct text *text, const char *const *words, uint32_t count)
{
    char *line = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&line, &size);
    ASSERT(out != NULL);
    for (uint32_t i = 0; i < count; i++) {
        fputs(i == 0 ? "" : " ", out);
        print_quoted(out, words[i]);
    }
    fclose(out);
    text_add_bytes(text, line, size);
    free(line);
}

/* Adds "squall merge NAME", or another command, for each scenario. */
static void add_each(struct text *text, const struct job_export *export, const char *command,
                     const char *before, const char *after)
{
    for (uint32_t i = 0; i < export->result_count; i++) {
        text_printf(text, "%ssquall %s ", before, command);
        add_words(text, &export->results[i], 1);
        text_add(text, after);
    }
}

/* Adds the jobs for schedulers that give each shard a whole machine. */
static void add_chosen_jobs(struct text *text, const struct job_export *export)
{
    if (export->has_jobs) {
        text_printf(text, " --jobs %u", export->jobs);
    }
}

/* Writes a text, and escapes a mark that the reading program would interpret. */
static void write_escaped(FILE *out, const struct text *text, const char *mark, const char *as)
{
    const char *at = text_of(text);
    for (const char *found = strstr(at, mark); found != NULL; found = strstr(at, mark)) {
        fprintf(out, "%.*s%s", (int)(found - at), at, as);
        at = found + strlen(mark);
    }
    fputs(at, out);
}

static void write_sbatch(const struct job_export *export, FILE *out)
{
    struct text text;
    text_init(&text);
    text_printf(&text,
                "#!/bin/sh\n"
                "#SBATCH --job-name=squall\n"
                "#SBATCH --array=1-%u\n"
                "#SBATCH --cpus-per-task=%u\n"
                "#SBATCH --output=squall-%%A-%%a.log\n"
                "#SBATCH --open-mode=append\n"
                "# Submit with sbatch from a directory that all machines share. After the array "
                "finishes, run:\n",
                export->shards, export->jobs);
    add_each(&text, export, "merge", "#   ", "\n");
    add_each(&text, export, "gate", "#   ", "\n");
    add_words(&text, export->words, export->word_count);
    text_printf(
        &text,
        " --shard \"$SLURM_ARRAY_TASK_ID/%u\" --record-only --jobs %u\n"
        "status=$?\n"
        "# Requeue a task that was killed or ran out of resources. It resumes where it stopped.\n"
        "if { [ $status -eq 5 ] || [ $status -ge 128 ]; } && [ \"${SLURM_RESTART_COUNT:-0}\" -lt 3 "
        "]; then\n"
        "    scontrol requeue \"${SLURM_ARRAY_JOB_ID}_$SLURM_ARRAY_TASK_ID\"\n"
        "fi\n"
        "exit $status\n",
        export->shards, export->jobs);
    fputs(text_of(&text), out);
    text_release(&text);
}

/* The script calls itself, since parallel would read the user's words, and each "{}" in them. */
static void write_parallel(const struct job_export *export, FILE *out)
{
    struct text text;
    text_init(&text);
    text_add(&text, "#!/bin/sh\n"
                    "# Runs one shard at a time per machine, on all its cores. If the machines "
                    "share this directory:\n"
                    "#   sh THIS --sshloginfile machines --workdir .\n"
                    "if [ \"${1-}\" = shard ]; then\n"
                    "    exec ");
    add_words(&text, export->words, export->word_count);
    add_chosen_jobs(&text, export);
    text_printf(&text,
                " --shard \"$2/%1$u\" --record-only\n"
                "fi\n"
                "seq %1$u | parallel --quote --jobs 1 --retries 3 \"$@\" sh \"$0\" shard || exit\n",
                export->shards);
    add_each(&text, export, "merge", "", " || exit\n");
    add_each(&text, export, "gate", "", " || exit\n");
    fputs(text_of(&text), out);
    text_release(&text);
}

static void write_make(const struct job_export *export, FILE *out)
{
    struct text text;
    fprintf(out,
            "# make -k -j N -f THIS runs N shards at a time. Run it again to resume.\n"
            "shards := $(addprefix shard-,$(shell seq %u))\n"
            ".PHONY: all $(shards)\n"
            "all: $(shards)\n",
            export->shards);
    text_init(&text);
    add_each(&text, export, "merge", "\t", "\n");
    add_each(&text, export, "gate", "\t", "\n");
    write_escaped(out, &text, "$", "$$");
    fputs("$(shards): shard-%:\n\t", out);
    text_clear(&text);
    add_words(&text, export->words, export->word_count);
    write_escaped(out, &text, "$", "$$");
    fprintf(out, " --shard $*/%u --record-only --jobs %u\n", export->shards, export->jobs);
    text_release(&text);
}

static void write_k8s(const struct job_export *export, FILE *out)
{
    struct text words;
    text_init(&words);
    for (uint32_t i = 0; i < export->word_count; i++) {
        text_add_json(&words, export->words[i]);
        text_add(&words, ", ");
    }
    fprintf(out,
            "# Set an image with squall and the scenarios, and a volume shared by all pods. Submit "
            "with `kubectl create`.\n"
            "# After the job finishes, run `squall merge` and `squall gate` in the same "
            "directory.\n"
            "apiVersion: batch/v1\n"
            "kind: Job\n"
            "metadata: {generateName: squall-}\n"
            "spec:\n"
            "  completionMode: Indexed\n"
            "  completions: %u\n"
            "  parallelism: %u\n"
            "  backoffLimitPerIndex: 3\n"
            "  podFailurePolicy:\n"
            "    rules:\n"
            "      - {action: Ignore, onPodConditions: [{type: DisruptionTarget}]}\n"
            "      - {action: FailIndex, onExitCodes: {containerName: squall, operator: In, "
            "values: [2]}}\n"
            "  template:\n"
            "    spec:\n"
            "      restartPolicy: Never\n"
            "      containers:\n"
            "        - name: squall\n"
            "          image: squall\n"
            "          workingDir: /campaign\n",
            export->shards, export->shards);
    fputs("          command: [", out);
    write_escaped(out, &words, "$(", "$$("); /* $( begins a pod variable */
    fprintf(out,
            "--shard, auto/%u, --record-only, --jobs, \"%u\"]\n"
            "          resources: {requests: {cpu: %u}}\n"
            "          volumeMounts: [{name: campaign, mountPath: /campaign}]\n"
            "      volumes: [{name: campaign, persistentVolumeClaim: {claimName: squall}}]\n",
            export->shards, export->jobs, export->jobs);
    text_release(&words);
}

/* Writes a step that runs a shell command. */
static void write_step(FILE *out, const struct text *line, const char *more)
{
    struct text json;
    text_init(&json);
    text_add_json(&json, text_of(line));
    json.data[json.length - 1] = '\0'; /* its last quote */
    fputs("      - run: ", out);
    write_escaped(out, &json, "${{", "${{ '${{' }}");
    fprintf(out, "%s\"\n", more);
    text_release(&json);
}

static void write_path(FILE *out, const char *path)
{
    struct text json;
    text_init(&json);
    text_add_json(&json, path);
    write_escaped(out, &json, "${{", "${{ '${{' }}");
    fputs("}\n", out);
    text_release(&json);
}

static void write_github(const struct job_export *export, FILE *out)
{
    static const char install[] =
        "    runs-on: ubuntu-latest\n"
        "    container: gcc:16\n"
        "    steps:\n"
        "      - run: apt-get update && apt-get install -y --no-install-recommends "
        "ca-certificates git make\n"
        "      - uses: actions/checkout@v4\n"
        "        with: {submodules: true}\n"
        "      - run: make -C squall deps all install\n";
    struct text text;
    text_init(&text);
    fputs("# .github/workflows/campaign.yml; squall/ is a submodule.\n"
          "name: campaign\n"
          "on: [workflow_dispatch]\n"
          "jobs:\n"
          "  shard:\n"
          "    strategy:\n"
          "      fail-fast: false\n"
          "      matrix: {shard: [",
          out);
    for (uint32_t i = 1; i <= export->shards; i++) {
        fprintf(out, "%s%u", i == 1 ? "" : ", ", i);
    }
    fprintf(out, "]}\n%s", install);
    add_words(&text, export->words, export->word_count);
    add_chosen_jobs(&text, export);
    write_step(out, &text, " --shard ${{ matrix.shard }}/${{ strategy.job-total }} --record-only");
    fprintf(out, "      - uses: actions/upload-artifact@v4\n"
                 "        with: {name: \"shard-${{ matrix.shard }}\", path: ");
    write_path(out, export->folder);
    fprintf(out,
            "  gate:\n"
            "    needs: shard\n"
            "    if: ${{ !cancelled() }}\n"
            "%s"
            "      - uses: actions/download-artifact@v4\n"
            "        with: {pattern: shard-*, merge-multiple: true, path: ",
            install);
    write_path(out, export->folder);
    text_clear(&text);
    add_each(&text, export, "merge", "", " && ");
    add_each(&text, export, "gate", "", " && ");
    text.data[text.length - strlen(" && ")] = '\0';
    write_step(out, &text, "");
    text_release(&text);
}

const struct job_export_format job_export_formats[] = {
    {"sbatch", "a Slurm job array", SHARDS_MAX, write_sbatch},
    {"parallel", "GNU parallel, on one machine or over ssh", SHARDS_MAX, write_parallel},
    {"make", "a makefile", SHARDS_MAX, write_make},
    {"k8s", "a Kubernetes indexed job", SHARDS_MAX, write_k8s},
    {"github", "a GitHub Actions workflow", 256, write_github},
    {NULL, NULL, 0, NULL},
};
