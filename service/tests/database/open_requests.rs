//! Refreshing the cache of open requests.

use crate::organization::resource_access::{approvals, approve, world_with};
use crate::support::{SampleOrganization, World, open_deployment};
use futures::future::join_all;
use service::store::Store;
use service::{Caller, System, requests};
use std::sync::Arc;
use std::time::Duration;

async fn count_pending(system: &System, caller: &Caller) -> u64 {
    requests::counts(system, caller).await.unwrap().pending
}

/// Opens a request, and checks that only one of four readers loads it.
async fn assert_one_reader_refreshes(world: &World, cast: &SampleOrganization) {
    let system = &world.system;
    let statements_of = async |readers: usize, pending: u64| {
        let before = system.store.statement_count();
        let counts = join_all((0..readers).map(|_| count_pending(system, &cast.ana))).await;
        assert_eq!(counts, vec![pending; readers]);
        system.store.statement_count() - before
    };
    open_deployment(world, &cast.el).await;
    let pending = count_pending(system, &cast.ana).await;
    let plain_read = statements_of(1, pending).await;
    open_deployment(world, &cast.el).await;
    let with_refresh = statements_of(1, pending + 1).await;
    assert!(with_refresh > plain_read);

    open_deployment(world, &cast.el).await;
    assert_eq!(statements_of(4, pending + 2).await, with_refresh + 3 * plain_read);
}

#[tokio::test]
async fn only_one_of_many_readers_loads_the_changes() {
    let (world, cast) = world_with(approvals(1)).await;
    assert_one_reader_refreshes(&world, &cast).await;
}

#[tokio::test]
async fn reader_that_stalls_blocks_no_other() {
    let (world, cast) = world_with(approvals(1)).await;
    let (pending, stalled) = start_refresh(&world, &cast).await;
    assert_eq!(count_pending(&world.system, &cast.ana).await, pending);
    assert_eq!(stalled.await, pending);
}

/// If a reader kept its turn, all others would give up waiting, and each would refresh.
#[tokio::test]
async fn reader_that_hangs_up_or_fails_gives_up_its_turn() {
    let (world, cast) = world_with(approvals(1)).await;
    drop(start_refresh(&world, &cast).await);
    assert_one_reader_refreshes(&world, &cast).await;

    open_deployment(&world, &cast.el).await;
    world.execute_sql("ALTER TABLE pending_policies RENAME TO missing").await;
    requests::counts(&world.system, &cast.ana).await.unwrap_err();
    world.execute_sql("ALTER TABLE missing RENAME TO pending_policies").await;
    assert_one_reader_refreshes(&world, &cast).await;
}

/// Opens a request, and returns the number of pending ones, with a reader that has stopped in its refresh.
async fn start_refresh<'a>(world: &'a World, cast: &'a SampleOrganization) -> (u64, impl Future<Output = u64> + 'a) {
    let system = &world.system;
    loop {
        let pending = count_pending(system, &cast.ana).await + 1;
        open_deployment(world, &cast.el).await;
        // The first statement reads the organization, and the second starts the refresh.
        let refreshing = system.store.statement_count() + 2;
        let mut reader = Box::pin(count_pending(system, &cast.ana));
        // If the database answers at once, a reader ends within one poll. Then try again.
        while futures::poll!(&mut reader).is_pending() {
            if system.store.statement_count() >= refreshing {
                return (pending, reader);
            }
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    }
}

#[tokio::test]
async fn approval_in_one_process_shows_at_the_next_read_of_another() {
    let (world, cast) = world_with(approvals(1)).await;
    let store = Store::connect(&world.database.url).await.unwrap();
    let other = System::new(store, Arc::new(world.clock.clone()), world.system.base_url());
    let request = open_deployment(&world, &cast.el).await;
    assert_eq!(count_pending(&other, &cast.ana).await, 1);
    approve(&world.system, &cast.ana, request).await.unwrap();
    assert_eq!(count_pending(&other, &cast.ana).await, 0);
}
