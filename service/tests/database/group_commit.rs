//! Group commit on SQLite: sharing a commit must not change any writer's result.

use crate::support::{SampleOrganization, World, world_with_cast};
use futures::future::join_all;
use governance::wire::directory::TeamBody;
use sea_orm::ConnectionTrait;
use service::store::organization::facts;
use service::store::wait_until_durable;
use service::{Error, directory};
use std::time::Duration;

async fn add_team(world: &World, cast: &SampleOrganization, name: &str) -> Result<(), Error> {
    let body = TeamBody { name: name.into(), members: Vec::new() };
    directory::teams::create(&world.system, &cast.di, body, None).await.map(drop)
}

async fn has_team(world: &World, cast: &SampleOrganization, name: &str) -> bool {
    let teams = directory::teams::list(&world.system, &cast.di).await.unwrap();
    teams.iter().any(|team| team.name == name)
}

#[tokio::test]
async fn failed_commit_fails_every_writer_in_the_group() {
    let (world, cast) = world_with_cast().await;
    // PostgreSQL doesn't use group commit.
    if !world.database.url.starts_with("sqlite") {
        return;
    }
    // Insert a dangling foreign key, which SQLite checks only at commit.
    let spoilt = world.system.store.write().await.unwrap();
    spoilt.execute_unprepared("PRAGMA defer_foreign_keys = ON").await.unwrap();
    let nowhere = "INSERT INTO team_members (team_id, member_id) VALUES (randomblob(16), randomblob(16))";
    spoilt.execute_unprepared(nowhere).await.unwrap();
    // This caller writes nothing, but its result depends on another writer's uncommitted data.
    let look = async {
        let tx = world.system.store.write().await.unwrap();
        let roster = facts::roster(&tx, cast.organization).await.unwrap();
        roster.find_team("first").is_some()
    };
    // Both callers queue before the failing commit runs.
    let (spoilt, first, (seen, kept)) =
        tokio::join!(spoilt.commit(), add_team(&world, &cast, "first"), wait_until_durable(look));
    assert!(spoilt.is_err() && first.is_err(), "{spoilt:?} {first:?}");
    assert!(seen && kept.is_err(), "what was seen never came to be: {kept:?}");
    assert!(!has_team(&world, &cast, "first").await);
    add_team(&world, &cast, "first").await.unwrap();
    assert!(has_team(&world, &cast, "first").await);
}

#[tokio::test]
async fn rollback_undoes_only_that_writers_changes() {
    let (world, cast) = world_with_cast().await;
    // PostgreSQL doesn't use group commit.
    if !world.database.url.starts_with("sqlite") {
        return;
    }
    add_team(&world, &cast, "team").await.unwrap();
    let write = async |letter: char, keep: bool| {
        let tx = world.system.store.write().await.unwrap();
        let rename = format!("UPDATE teams SET name = name || '{letter}' WHERE name LIKE 'team%'");
        tx.execute_unprepared(&rename).await.unwrap();
        if keep {
            tx.commit().await.unwrap();
        }
    };
    // All writers queue before the first one finishes.
    let turns = [('a', false), ('b', true), ('c', true), ('d', false), ('e', false), ('f', true), ('g', false)];
    join_all(turns.map(|(letter, keep)| write(letter, keep))).await;
    assert!(has_team(&world, &cast, "teambcf").await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn cancelled_writers_do_not_block_or_undo_other_writers() {
    let (world, cast) = world_with_cast().await;
    for round in 0..5 {
        let write = async |number: u64| {
            let name = format!("team {round} {number}");
            let writing = add_team(&world, &cast, &name);
            // Cancel every third writer after a varying number of microseconds.
            let patience =
                if number.is_multiple_of(3) { Duration::from_micros(number * 700) } else { Duration::from_secs(30) };
            let answer = tokio::time::timeout(patience, writing).await;
            (name, answer)
        };
        for (name, answer) in join_all((0..30).map(write)).await {
            if let Ok(answer) = answer {
                answer.unwrap();
                assert!(has_team(&world, &cast, &name).await, "{name} was answered");
            }
        }
    }
}
