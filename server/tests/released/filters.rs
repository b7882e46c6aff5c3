//! Filters and the search find what earlier releases stored.

use std::collections::BTreeSet;

use super::data::{RELEASES, list_all, open_release};

#[tokio::test]
async fn log_of_each_target_has_the_stored_sessions_that_covered_it() {
    for release in &RELEASES {
        let (_site, browser, _) = open_release(release).await;
        let scopes = async |filter: &str| {
            let starts = list_all(&browser, &format!("/audit-events?kind=break_glass.started&{filter}")).await;
            BTreeSet::from_iter(starts.iter().map(|event| event["detail"]["scope"].as_str().unwrap().to_owned()))
        };
        assert!(scopes("project=api").await.contains("api / production"));
        assert!(!scopes("environment=api/development").await.contains("api / production"));
        // On PostgreSQL, the first release's data has no other session.
        if release.format == 1 {
            continue;
        }

        let of_project = scopes("project=checkout").await;
        assert!(
            of_project.contains("checkout / production") && !of_project.contains("api / production"),
            "{of_project:?}"
        );
        assert!(scopes("cluster=us-1").await.contains("us-1"));
    }
}

#[tokio::test]
async fn stored_release_is_found_by_its_version() {
    let (_site, browser, _) = open_release(&RELEASES[RELEASES.len() - 1]).await;
    let found = list_all(&browser, "/requests?q=0.9.0+data-pipeline").await;
    assert!(found.iter().any(|request| request["reason"] == "Switch the loader to batched inserts"), "{found:?}");
}
