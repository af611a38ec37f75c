/* A PostgreSQL module that refuses hashed passwords as Neon is reported to: at the commit, with an internal error.
 * Unlike Neon, it also quotes the hash, which the application must not print. */
#include "postgres.h"

#include "access/xact.h"
#include "commands/user.h"
#include "fmgr.h"

PG_MODULE_MAGIC;

static char hash[512];

static void note_hash(const char *role, const char *password, PasswordType type, Datum expiry, bool never_expires)
{
    if (type != PASSWORD_TYPE_PLAINTEXT)
        snprintf(hash, sizeof hash, "%s", password);
}

static void refuse_commit(XactEvent event, void *argument)
{
    if (event == XACT_EVENT_ABORT)
        hash[0] = '\0';
    if (event == XACT_EVENT_PRE_COMMIT && hash[0])
        elog(ERROR, "the control plane takes only plaintext passwords, not %s", hash);
}

void _PG_init(void)
{
    check_password_hook = note_hash;
    RegisterXactCallback(refuse_commit, NULL);
}
