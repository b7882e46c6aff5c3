//! The tags of a repository become one branch.

use sea_orm_migration::prelude::*;
use sea_orm_migration::sea_orm::DatabaseBackend;

/// An open request can have asked after a later run of another tag.
const MARK_LATE: &str = "UPDATE requests SET late_behind = (SELECT MIN(later.number) FROM requests AS later \
        WHERE later.branch = requests.branch AND later.aim = requests.aim \
        AND later.organization_id = requests.organization_id AND later.run_id > requests.run_id \
        AND later.number < requests.number AND COALESCE(later.leg = requests.leg, TRUE) \
        AND (later.state || '' NOT IN ('cancelled', 'rejected', 'expired') OR later.is_empty_plan \
            OR later.plan_digest <> requests.plan_digest)) \
    WHERE state IN ('pending', 'approved') AND branch LIKE '% refs/tags' AND action <> 'rollback.execute'";

/// The success of an earlier run has made a later one wait for no one.
const ASK_AGAIN: &str = "UPDATE requests SET overtaken_by_id = NULL, overtaken_by_number = NULL \
    WHERE state = 'pending' AND branch LIKE '% refs/tags' AND EXISTS (SELECT 1 FROM requests AS earlier \
        WHERE earlier.id = requests.overtaken_by_id AND earlier.branch = requests.branch AND earlier.run_id < requests.run_id)";

/// A rollback from an earlier run ranks by its opening.
const UNRANK_ROLLBACKS: &str = "UPDATE requests SET branch = NULL, run_id = NULL \
    WHERE action = 'rollback.execute' AND branch LIKE '% refs/tags/%'";

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let find = if manager.get_database_backend() == DatabaseBackend::Postgres { "STRPOS" } else { "INSTR" };
        let join_tags = format!(
            "UPDATE requests SET branch = SUBSTR(branch, 1, {find}(branch, ' refs/tags/')) || 'refs/tags' \
             WHERE branch LIKE '% refs/tags/%'"
        );
        for statement in [UNRANK_ROLLBACKS, &join_tags, MARK_LATE, ASK_AGAIN] {
            manager.get_connection().execute_unprepared(statement).await?;
        }
        Ok(())
    }

    async fn down(&self, _: &SchemaManager) -> Result<(), DbErr> {
        Ok(())
    }
}
