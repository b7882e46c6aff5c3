//! A baseline server that does the minimum for durable storage. `bare FILE` listens on a free local port.
//!
//! | call | what it does |
//! |---|---|
//! | `POST /write` | writes one row and responds once it's on disk. Concurrent writes share a commit |
//! | `GET /read/{id}` | reads one row by its key |

use anyhow::{Context, Result};
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::routing::{get, post};
use axum::{Json, Router};
use rusqlite::{Connection, TransactionBehavior};
use std::sync::{Arc, Mutex};
use std::thread;
use tokio::sync::{mpsc, oneshot};

/// The number of readable rows. Each is about as large as a request.
const ROW_COUNT: i64 = 10_000;
const ROW_BYTES: usize = 2_000;

/// A row's text, and the channel that signals its commit.
type PendingWrite = (String, oneshot::Sender<()>);

#[derive(Clone)]
struct AppState {
    reader: Arc<Mutex<Connection>>,
    writer: mpsc::UnboundedSender<PendingWrite>,
}

#[tokio::main]
async fn main() -> Result<()> {
    let file = std::env::args_os().nth(1).context("usage: bare FILE")?;
    let connection = Connection::open(&file)?;
    // Use the same durability settings as Countersign.
    connection.execute_batch("PRAGMA journal_mode = WAL")?;
    connection.execute_batch(&format!(
        "PRAGMA synchronous = FULL;
         CREATE TABLE writes (id INTEGER PRIMARY KEY, text TEXT NOT NULL);
         CREATE TABLE rows (id TEXT PRIMARY KEY, text TEXT NOT NULL);
         WITH RECURSIVE numbers(n) AS (VALUES (1) UNION ALL SELECT n + 1 FROM numbers WHERE n < {ROW_COUNT})
         INSERT INTO rows SELECT n, printf('%0{ROW_BYTES}d', n) FROM numbers;"
    ))?;
    let (writer, waiting) = mpsc::unbounded_channel();
    thread::spawn(move || write_all(connection, waiting));
    let rows = AppState { reader: Arc::new(Mutex::new(Connection::open(&file)?)), writer };
    let router = Router::new().route("/write", post(write)).route("/read/{id}", get(read)).with_state(rows);
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await?;
    println!("The bare server is listening on http://{}", listener.local_addr()?);
    axum::serve(listener, router).await?;
    Ok(())
}

async fn write(State(rows): State<AppState>, text: String) -> Result<Json<()>, StatusCode> {
    let (done, written) = oneshot::channel();
    rows.writer.send((text, done)).map_err(|_| StatusCode::INTERNAL_SERVER_ERROR)?;
    written.await.map_err(|_| StatusCode::INTERNAL_SERVER_ERROR)?;
    Ok(Json(()))
}

async fn read(State(rows): State<AppState>, Path(id): Path<String>) -> Result<String, StatusCode> {
    let reader = rows.reader.lock().map_err(|_| StatusCode::INTERNAL_SERVER_ERROR)?;
    let text = reader
        .prepare_cached("SELECT text FROM rows WHERE id = ?1")
        .and_then(|mut statement| statement.query_row([id], |row| row.get(0)));
    text.map_err(|_| StatusCode::NOT_FOUND)
}

/// Commits queued writes in batches until the server stops or a write fails. After a failure, all writes fail.
fn write_all(mut connection: Connection, mut waiting: mpsc::UnboundedReceiver<PendingWrite>) -> rusqlite::Result<()> {
    while let Some(first) = waiting.blocking_recv() {
        let transaction = connection.transaction_with_behavior(TransactionBehavior::Immediate)?;
        let mut done = Vec::new();
        let mut next = Some(first);
        while let Some((text, written)) = next {
            transaction.prepare_cached("INSERT INTO writes (text) VALUES (?1)")?.execute([text])?;
            done.push(written);
            next = waiting.try_recv().ok();
        }
        transaction.commit()?;
        for written in done {
            // Ignore the error, which only means that the client has disconnected.
            let _ = written.send(());
        }
    }
    Ok(())
}
