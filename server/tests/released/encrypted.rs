//! The SQLite databases in which releases encrypted their secrets.

use std::fs;

use super::access::{DEMOS, Demo};
use super::data::{get, list_all, migrate_and_log_in, verify_export};
use super::integrations::assert_gate_denies;
use crate::operation::run;
use crate::site::database::Database;

#[tokio::test]
async fn the_server_starts_only_with_the_key() {
    for Demo { release, .. } in DEMOS {
        let folder = tempfile::tempdir().unwrap();
        fs::create_dir(folder.path().join("data")).unwrap();
        fs::copy(release.file_path("encrypted.db"), folder.path().join("data/countersign.db")).unwrap();

        let url = format!("sqlite://{}/data/countersign.db", folder.path().display());
        let applied = migration::applied_count(&url).await.unwrap();
        let wrong_key = folder.path().join("wrong.key");
        fs::write(&wrong_key, "a".repeat(64)).unwrap();

        let error = run(folder.path(), &["migrate"]).await.unwrap_err().to_string();
        assert!(error.contains("data/secrets.key is missing"), "{error}");
        let error = run(folder.path(), &["--secrets-key-file", wrong_key.to_str().unwrap(), "migrate"]).await;
        assert!(error.unwrap_err().to_string().contains("Add the earlier key"));
        assert_eq!(migration::applied_count(&url).await.unwrap(), applied, "the earlier release can still start");

        run(folder.path(), &["--secrets-key-file", &release.file_path("secrets.key"), "migrate"]).await.unwrap();
    }
}

#[tokio::test]
async fn with_the_key_the_data_is_served_and_the_secrets_work() {
    for Demo { release, gate_request, limited_webhook, webhook_url, .. } in DEMOS {
        let database = Database::empty().await;
        // The release has no encrypted dump for PostgreSQL.
        let Some(file) = database.url.strip_prefix("sqlite://") else { return };
        fs::copy(release.file_path("encrypted.db"), file.split('?').next().unwrap()).unwrap();
        let flags = ["--secrets-key-file", &release.file_path("secrets.key")];
        let (site, owner) = migrate_and_log_in(release, database, release.sqlite, &flags).await;

        assert_eq!(list_all(&owner, "/requests").await.len(), release.sqlite.requests);
        assert_eq!(get(&owner, &format!("/webhooks/{limited_webhook}")).await["url"], webhook_url);
        assert_gate_denies(&site, release, gate_request).await;

        // The same audit key signs a new export.
        let export = site.folder.path().join("export.jsonl");
        fs::write(&export, owner.get("/api/v1/audit-events/export?format=jsonl").await.text()).unwrap();
        verify_export(export.to_str().unwrap(), &release.file_path("key.pem"), &[]);
    }
}
