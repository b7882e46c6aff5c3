//! Transaction isolation and cleanup under concurrent reads, writes and cancellation.

use crate::support::database::Database;
use crate::support::world;
use sea_orm::{ConnectionTrait, Statement};
use service::store::{Store, Tx};
use std::pin::pin;
use std::task::Poll;
use std::time::Duration;

async fn insert_note(tx: &Tx, number: i64) {
    tx.execute_unprepared(&format!("INSERT INTO notes VALUES ({number})")).await.unwrap();
}

async fn count_notes(tx: &Tx) -> i64 {
    let count = Statement::from_string(tx.get_database_backend(), "SELECT count(*) FROM notes");
    tx.query_one_raw(count).await.unwrap().unwrap().try_get_by_index(0).unwrap()
}

async fn create_notes_table(store: &Store) {
    let tx = store.write().await.unwrap();
    tx.execute_unprepared("CREATE TABLE notes (number INTEGER)").await.unwrap();
    tx.commit().await.unwrap();
}

/// Runs `work`, but cancels it if it's still pending after `max_polls` polls.
async fn cancel_after_polls(max_polls: i64, work: impl Future) {
    let mut work = pin!(work);
    let mut polls = 0;
    std::future::poll_fn(|context| {
        polls += 1;
        match work.as_mut().poll(context) {
            Poll::Pending if polls < max_polls => Poll::Pending,
            _ => Poll::Ready(()),
        }
    })
    .await;
}

#[tokio::test]
async fn cancelled_writer_does_not_undo_another_writers_commit() {
    let database = Database::empty().await;
    let store = Store::connect(&database.url).await.unwrap();
    create_notes_table(&store).await;
    for after in 1..=8 {
        let first = store.write().await.unwrap();
        insert_note(&first, after).await;
        // The second writer queues for the lock, and begins before the first one's commit completes.
        let second = async {
            let tx = store.write().await.unwrap();
            insert_note(&tx, -after).await;
        };
        let (kept, ()) = tokio::join!(first.commit(), cancel_after_polls(after, second));
        kept.unwrap();
        assert_eq!(count_notes(&store.read().await.unwrap()).await, after, "given up at look {after}");
    }
}

#[tokio::test]
async fn page_render_sees_its_own_write_despite_an_earlier_read() {
    let world = world().await;
    create_notes_table(&world.system.store).await;
    let page = world.system.for_one_page().store;
    let writing = page.write().await.unwrap();
    insert_note(&writing, 1).await;
    assert_eq!(count_notes(&page.read().await.unwrap()).await, 0);
    writing.commit().await.unwrap();
    assert_eq!(count_notes(&page.read().await.unwrap()).await, 1);
}

#[tokio::test]
async fn page_render_reads_one_consistent_snapshot() {
    let world = world().await;
    let store = &world.system.store;
    create_notes_table(store).await;
    let page = world.system.for_one_page().store;
    assert_eq!(count_notes(&page.read().await.unwrap()).await, 0);
    let tx = store.write().await.unwrap();
    insert_note(&tx, 1).await;
    tx.commit().await.unwrap();
    assert_eq!(count_notes(&page.read().await.unwrap()).await, 0);
    assert_eq!(count_notes(&store.read().await.unwrap()).await, 1);
}

#[tokio::test]
async fn slow_page_renders_do_not_exhaust_the_connection_pool() {
    let world = world().await;
    let pages: Vec<_> = (0..20).map(|_| world.system.for_one_page()).collect();
    for page in &pages {
        drop(page.store.read().await.unwrap());
    }
    world.system.store.read().await.unwrap();
}

#[tokio::test]
async fn spare_connections_are_closed_but_connections_in_use_stay_open() {
    let database = Database::empty().await;
    let store = Store::connect(&database.url).await.unwrap();
    if store.sqlite_connections().is_none() {
        return store.close_spare_connections().await.unwrap();
    }
    create_notes_table(&store).await;
    let mut busy = Vec::new();
    for _ in 0..16 {
        busy.push(store.read().await.unwrap());
    }
    store.close_spare_connections().await.unwrap();
    assert_eq!(store.sqlite_connections(), Some(16));
    busy.truncate(1);
    // Poll, because background tasks return the connections to the pool.
    for _ in 0..1_000 {
        store.close_spare_connections().await.unwrap();
        if store.sqlite_connections() <= Some(5) {
            break;
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    assert_eq!(store.sqlite_connections(), Some(5), "four that are idle, and one in use");
    assert_eq!(count_notes(&busy[0]).await, 0);
}

#[tokio::test]
async fn cancelled_call_leaves_no_transaction_open() {
    let world = world().await;
    let store = &world.system.store;
    create_notes_table(store).await;
    for after in (1..=12).cycle().take(48) {
        cancel_after_polls(after, async { count_notes(&store.read().await.unwrap()).await }).await;
        cancel_after_polls(after, async {
            let tx = store.write().await.unwrap();
            insert_note(&tx, after).await;
            tx.commit().await.unwrap();
        })
        .await;
        count_notes(&store.read().await.unwrap()).await;
    }
    store.write().await.unwrap().commit().await.unwrap();
    if store.sqlite_connections().is_some() {
        return;
    }
    let observer = sea_orm::Database::connect(&world.database.url).await.unwrap();
    let sql = "SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND state LIKE 'idle in transaction%'";
    // Poll, because background tasks return the connections to the pool.
    for _ in 0..500 {
        if observer.query_one_raw(Statement::from_string(observer.get_database_backend(), sql)).await.unwrap().is_none()
        {
            return;
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    panic!("a connection stays inside a transaction");
}

#[tokio::test]
async fn write_ahead_log_shrinks_after_a_large_write() {
    const LIMIT: u64 = 32 << 20;
    let database = Database::empty().await;
    let Some(file) = database.url.strip_prefix("sqlite://").and_then(|file| file.split('?').next()) else { return };
    let store = Store::connect(&database.url).await.unwrap();
    let log_size = || std::fs::metadata(format!("{file}-wal")).unwrap().len();
    let tx = store.write().await.unwrap();
    tx.execute_unprepared("CREATE TABLE large AS SELECT zeroblob(40000000)").await.unwrap();
    tx.commit().await.unwrap();
    assert!(log_size() > LIMIT);
    create_notes_table(&store).await;
    assert!(log_size() <= LIMIT, "{}", log_size());
}
