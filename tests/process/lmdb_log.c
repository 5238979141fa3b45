/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Commits a counter to LMDB, and records each commit in a synced file. After a restart, the
 * database must hold every recorded commit. The argument is the flags of mdb_env_open. */
#include <fcntl.h>
#include <lmdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void check(int error)
{
    if (error != 0) {
        (void)fprintf(stderr, "lost: %s\n", mdb_strerror(error));
        _exit(1);
    }
}

int main(int count, char **words)
{
    MDB_env *env = NULL;
    long recorded = 0;
    const int record = open("record", O_RDWR | O_CREAT | O_DSYNC, 0600);
    check(count != 2 || read(record, &recorded, sizeof(recorded)) < 0);
    check(mdb_env_create(&env));
    check(mdb_env_open(env, ".", (unsigned)strtoul(words[1], NULL, 0), 0600));
    sync();
    for (;;) {
        MDB_txn *transaction = NULL;
        MDB_dbi table = 0;
        char name[] = "counter";
        MDB_val key = {sizeof(name), name};
        MDB_val value;
        long counter = 0;
        check(mdb_txn_begin(env, NULL, 0, &transaction));
        check(mdb_dbi_open(transaction, NULL, 0, &table));
        if (mdb_get(transaction, table, &key, &value) == 0) {
            memcpy(&counter, value.mv_data, sizeof(counter));
        }
        check(counter < recorded ? MDB_NOTFOUND : 0);
        recorded = counter + 1;
        check(mdb_put(transaction, table, &key, &(MDB_val){sizeof(recorded), &recorded}, 0));
        check(mdb_txn_commit(transaction));
        check(pwrite(record, &recorded, sizeof(recorded), 0) != sizeof(recorded));
        usleep(20000);
    }
}
