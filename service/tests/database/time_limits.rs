//! Every wait for PostgreSQL ends. The limits are a tenth of the real ones here.

use crate::support::database::Database;
use crate::support::{SampleOrganization, World, world_with_cast};
use governance::wire::directory::TeamBody;
use migration::{Migrator, MigratorTrait};
use sea_orm::{ConnectionTrait, DatabaseConnection, TransactionTrait};
use service::requests;
use service::store::organization::organizations;
use service::store::{Outage, Store};
use service::{Caller, Error, System, directory};
use std::sync::Arc;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinSet;

async fn postgres_world() -> Option<(World, SampleOrganization)> {
    let database_url = std::env::var("TEST_DATABASE_URL").unwrap_or_default();
    if database_url.is_empty() { None } else { Some(world_with_cast().await) }
}

async fn process(world: &World, url: &str) -> System {
    let store = Store::connect(url).await.unwrap().with_shorter_time_limits(10);
    System::new(store, Arc::new(world.clock.clone()), "https://countersign.example/")
}

async fn add_team(system: &System, by: &Caller, name: &str) -> Result<(), Error> {
    directory::teams::create(system, by, TeamBody { name: name.into(), members: Vec::new() }, None).await.map(drop)
}

/// Repeats a call while the database is unavailable.
async fn at_last<T>(call: impl AsyncFn() -> Result<T, Error>) -> T {
    for _ in 0..30 {
        match call().await {
            Err(Error::Unavailable(_)) => tokio::time::sleep(std::time::Duration::from_millis(200)).await,
            other => return other.unwrap(),
        }
    }
    panic!("the database stayed unavailable");
}

async fn add_team_at_last(system: &System, by: &Caller, name: &str) {
    at_last(async || add_team(system, by, name).await).await;
}

async fn administrator(world: &World) -> DatabaseConnection {
    sea_orm::Database::connect(&world.database.url).await.unwrap()
}

/// A relay before the database, whose open connections can fall silent without closing.
struct Relay {
    url: String,
    silence: watch::Sender<()>,
    _tasks: JoinSet<()>,
}

impl Relay {
    /// A connection also falls silent once it has passed on a message with `last_words`.
    async fn start(database: &Database, last_words: &'static [u8]) -> Self {
        let (before, rest) = database.url.split_once('@').unwrap();
        let (address, name) = rest.split_once('/').unwrap();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("{before}@{}/{name}", listener.local_addr().unwrap());
        let (silence, address, mut tasks) = (watch::Sender::new(()), address.to_owned(), JoinSet::new());
        let signal = silence.clone();
        tasks.spawn(async move {
            let mut open = JoinSet::new();
            loop {
                let client = listener.accept().await.unwrap().0;
                open.spawn(forward(
                    client,
                    TcpStream::connect(&address).await.unwrap(),
                    signal.subscribe(),
                    last_words,
                ));
            }
        });
        Self { url, silence, _tasks: tasks }
    }
}

async fn forward(mut client: TcpStream, mut server: TcpStream, mut silence: watch::Receiver<()>, last_words: &[u8]) {
    let (mut question, mut answer) = (vec![0; 1 << 16], vec![0; 1 << 16]);
    loop {
        tokio::select! {
            biased;
            _ = silence.changed() => break,
            read = client.read(&mut question) => {
                let Ok(count @ 1..) = read else { return };
                let _ = server.write_all(&question[..count]).await;
                if question[..count].windows(last_words.len()).any(|part| part == last_words) {
                    break;
                }
            }
            read = server.read(&mut answer) => {
                let Ok(count @ 1..) = read else { return };
                let _ = client.write_all(&answer[..count]).await;
            }
        }
    }
    std::future::pending().await
}

#[tokio::test]
async fn lock_of_a_lost_process_is_freed() {
    let Some((world, cast)) = postgres_world().await else { return };
    let relay = Relay::start(&world.database, b"never sent").await;
    let lost = process(&world, &relay.url).await.store.write().await.unwrap();
    organizations::lock(&lost, cast.organization).await.unwrap();
    relay.silence.send_replace(());
    add_team_at_last(&process(&world, &world.database.url).await, &cast.di, "after").await;
    assert!(matches!(lost.commit().await, Err(Error::Unavailable(Outage::Unreachable))));
}

#[tokio::test]
async fn pool_recovers_when_all_its_connections_fall_silent() {
    let Some((world, cast)) = postgres_world().await else { return };
    let relay = Relay::start(&world.database, b"never sent").await;
    let system = process(&world, &relay.url).await;
    let take_all = async || futures::future::try_join_all((0..15).map(|_| system.store.read())).await;
    let all = at_last(take_all).await;
    relay.silence.send_replace(());
    let unanswered = Error::from(all[0].execute_unprepared("SELECT 1").await.unwrap_err());
    assert!(matches!(unanswered, Error::Unavailable(Outage::Unreachable)), "{unanswered:?}");
    drop(all);
    add_team_at_last(&system, &cast.di, "after").await;
    // The write needed one connection. The others can still be waiting for the answer to their rollback.
    at_last(take_all).await;
}

#[tokio::test]
async fn connection_that_fell_silent_since_its_last_use_is_given_up_early() {
    let Some((world, cast)) = postgres_world().await else { return };
    let relay = Relay::start(&world.database, b"never sent").await;
    let store = Store::connect(&relay.url).await.unwrap();
    let system = System::new(store, Arc::new(world.clock.clone()), "https://countersign.example/");
    add_team(&system, &cast.di, "before").await.unwrap();
    relay.silence.send_replace(());

    // The limit of a statement on a silent connection is 30 s here.
    let write = add_team_at_last(&system, &cast.di, "after");
    tokio::time::timeout(std::time::Duration::from_secs(28), write).await.unwrap();
}

#[tokio::test]
async fn claim_whose_answer_was_lost_is_not_granted_twice() {
    let Some((world, cast)) = postgres_world().await else { return };
    let request = crate::database::live::deploy(&world.system, &cast.el).await;
    let relay = Relay::start(&world.database, b"COMMIT\0").await;
    let body = || governance::wire::requests::ClaimBody::new(request.payload.digest);
    let lost = requests::claim(
        &process(&world, &relay.url).await,
        &cast.el,
        request.id,
        requests::ClaimCall::new(body(), None),
        None,
    )
    .await;
    assert!(matches!(lost, Err(Error::Unavailable(Outage::Unreachable))), "{lost:?}");
    let again =
        requests::claim(&world.system, &cast.el, request.id, requests::ClaimCall::new(body(), None), None).await;
    assert!(matches!(again, Err(Error::Refused(governance::Refusal::AlreadyClaimed))), "{again:?}");
}

#[tokio::test]
async fn locked_organization_refuses_its_writers_and_leaves_connections_for_others() {
    let Some((world, cast)) = postgres_world().await else { return };
    let other = world.other_owner().await;
    let holder = world.system.store.write().await.unwrap();
    organizations::lock(&holder, cast.organization).await.unwrap();
    let system = process(&world, &world.database.url).await;
    let refused = futures::future::join_all((0..30).map(|_| add_team(&system, &cast.di, "blocked")));
    let others = async {
        directory::teams::list(&system, &cast.di).await.unwrap();
        add_team(&system, &other, "elsewhere").await.unwrap();
    };
    let (refused, ()) = tokio::join!(refused, others);
    assert!(refused.iter().all(|result| matches!(result, Err(Error::Unavailable(Outage::Busy)))), "{refused:?}");
}

#[tokio::test]
async fn read_only_connections_serve_reads_and_are_replaced() {
    let Some((world, cast)) = postgres_world().await else { return };
    let (administrator, name) = (administrator(&world).await, world.database.url.rsplit('/').next().unwrap());
    let set_read_only = async |value: &str| {
        let sql = format!("ALTER DATABASE \"{name}\" SET default_transaction_read_only = {value}");
        administrator.execute_unprepared(&format!("BEGIN READ WRITE; {sql}; COMMIT")).await.unwrap();
    };
    set_read_only("on").await;
    let system = process(&world, &world.database.url).await;
    assert!(matches!(add_team(&system, &cast.di, "refused").await, Err(Error::Unavailable(_))));
    assert!(!system.store.is_writable().await.unwrap());
    directory::teams::list(&system, &cast.di).await.unwrap();
    set_read_only("off").await;
    add_team_at_last(&system, &cast.di, "after").await;
}

#[tokio::test]
async fn writes_choose_their_own_isolation_level() {
    let Some((world, cast)) = postgres_world().await else { return };
    let name = world.database.url.rsplit('/').next().unwrap();
    let sql = format!("ALTER DATABASE \"{name}\" SET default_transaction_isolation = serializable");
    administrator(&world).await.execute_unprepared(&sql).await.unwrap();
    let system = crate::database::live::another_process(&world).await;
    let names: Vec<String> = (0..12).map(|number| format!("team {number}")).collect();
    futures::future::try_join_all(names.iter().map(|name| add_team(&system, &cast.di, name))).await.unwrap();
}

#[tokio::test]
async fn migration_lets_go_of_its_locks_and_tries_again() {
    let Some((world, _)) = postgres_world().await else { return };
    let administrator = administrator(&world).await;
    let since = Migrator::migrations().iter().rev().position(|migration| migration.name() == "m0055_queue").unwrap();
    Migrator::down(&administrator, Some(u32::try_from(since + 1).unwrap())).await.unwrap();
    let backup = sea_orm::Database::connect(&world.database.url).await.unwrap().begin().await.unwrap();
    backup.execute_unprepared("SELECT 1 FROM requests").await.unwrap();
    let reader = async {
        world.database.wait_for_sessions(1, "wait_event_type = 'Lock'").await;
        // This read queues behind the migration's lock, so it ends only if the migration lets go.
        administrator.execute_unprepared("SET lock_timeout = '20s'; SELECT 1 FROM requests").await.unwrap();
        backup.commit().await.unwrap();
    };
    tokio::join!(migration::up(&world.database.url), reader).0.unwrap();
}
