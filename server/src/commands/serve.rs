//! `server serve`: runs the HTTP server and the workers, and shuts them down gracefully.

use std::net::SocketAddr;
use std::time::Duration;

use tokio::net::TcpListener;
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

use super::database::{self, DatabaseLockMode};
use super::settings::{self, CheckedSettings};
use super::{CommandError, bootstrap};
use crate::config::Config;
use crate::outgoing::HttpSender;
use crate::public_url::PublicUrl;
use crate::router::router;
use crate::state::AppState;
use crate::{metrics, site, workers};

/// How long requests in flight can take after the shutdown signal.
const REQUEST_DRAIN_TIMEOUT: Duration = Duration::from_secs(20);
/// How long shutdown waits for the workers to stop, and then again for the database to close.
const CLEANUP_TIMEOUT: Duration = Duration::from_secs(5);

/// The bound addresses. Binding comes before migrating, so that an address in use leaves the database as it is.
pub(super) struct Listeners {
    pages: TcpListener,
    metrics: Option<TcpListener>,
}

/// Serves until SIGTERM or Ctrl-C.
pub async fn run(mut config: Config) -> Result<(), CommandError> {
    let listeners = listen(&mut config).await?;
    let settings = settings::check(&config)?;
    let _lock = database::acquire_lock(&config.database_url, DatabaseLockMode::Shared)?;
    let system = settings.sign_on.register_with(database::open(&config).await?);
    if !system.store.encrypts_secrets() {
        tracing::info!("stored secrets aren't encrypted, so backups hold them");
    }
    let setup = bootstrap(&system, &config.bootstrap).await?;
    let note = setup.map(|address| t!(commands.setup_link, link = address));
    serve(listeners, AppState::new(config, system), settings, note).await
}

/// Binds the addresses, and stores the port that was assigned in `config`.
pub(super) async fn listen(config: &mut Config) -> Result<Listeners, CommandError> {
    let pages = TcpListener::bind(config.listen)
        .await
        .map_err(|error| t!(commands.cannot_listen, address = config.listen, error))?;
    config.listen = pages.local_addr()?;
    let Some(address) = config.metrics_listen else { return Ok(Listeners { pages, metrics: None }) };
    let metrics =
        TcpListener::bind(address).await.map_err(|error| t!(commands.cannot_listen_for_metrics, address, error))?;
    Ok(Listeners { pages, metrics: Some(metrics) })
}

/// Serves until shutdown. Prints `note` before the line with the server's URL.
pub(super) async fn serve(
    listeners: Listeners,
    state: AppState,
    settings: CheckedSettings,
    note: Option<String>,
) -> Result<(), CommandError> {
    // Each waiting pipeline holds a connection, and systemd's default allows about 1,000.
    if let Err(error) = rlimit::increase_nofile_limit(u64::MAX) {
        tracing::warn!(%error, "failed to raise the limit of open files");
    }
    let CheckedSettings { sign_on, mailer, webhook_proxies, issuer } = settings;
    let mut state = state.with_sign_on(sign_on);
    let sender = HttpSender::with_proxies(state.system.egress(), webhook_proxies);
    if let Some(mailer) = &mailer {
        state.system = state.system.clone().with_mail(&mailer.from.to_string());
    }
    if let Some(issuer) = issuer {
        state.system = state.system.clone().with_issuer(issuer);
    }
    if let Some(warning) = state.config.public_url.as_ref().and_then(PublicUrl::warning) {
        tracing::warn!("{warning}");
    }
    if let Some(warning) = site::startup_warning(&state.config) {
        tracing::warn!("{warning}");
    }
    let shutdown = state.shutdown.clone();
    let store = state.system.store.clone();
    shut_down_on_signal(shutdown.clone())?;
    let address = state.config.public_url();
    if let Some(listener) = listeners.metrics {
        start_metrics_server(listener, &state)?;
    }
    let exports = state.config.payload_exports.clone();
    let workers = if state.config.drill {
        tracing::warn!("this is a drill: nothing is sent to webhooks, executors, email or Slack, and no job is re-run");
        workers::start_for_drill(&state.system, &shutdown)
    } else {
        workers::start(&state.system, sender, mailer, &state.slack, exports, &shutdown)
    };

    let service = router(state).into_make_service_with_connect_info::<SocketAddr>();
    let server = axum::serve(listeners.pages, service).with_graceful_shutdown(shutdown.clone().cancelled_owned());
    if let Some(note) = note {
        println!("{note}\n");
    }
    // Scripts wait for this line to learn the port.
    println!("{}", t!(commands.listening, address));

    tokio::select! {
        result = server.into_future() => result?,
        () = drain_timeout(shutdown) => tracing::warn!("aborted requests that were still in flight at shutdown"),
    }
    // Each worker stops after its current round. A worker that hangs is abandoned.
    let _ = tokio::time::timeout(CLEANUP_TIMEOUT, workers.join_all()).await;
    // Closing makes SQLite move all data into the main file, so that people can copy it.
    match tokio::time::timeout(CLEANUP_TIMEOUT, store.close()).await {
        Ok(Ok(())) => {}
        Ok(Err(error)) => tracing::warn!(%error, "failed to close the database"),
        Err(_) => tracing::warn!("failed to close the database: it's still in use"),
    }
    tracing::info!("stopped");
    Ok(())
}

/// Serves Prometheus metrics on a separate address.
fn start_metrics_server(listener: TcpListener, state: &AppState) -> Result<(), CommandError> {
    tracing::info!(address = %listener.local_addr()?, "metrics");
    let server = axum::serve(listener, metrics::router(state.metrics.clone()))
        .with_graceful_shutdown(state.shutdown.clone().cancelled_owned());
    tokio::spawn(server.into_future());
    Ok(())
}

async fn drain_timeout(shutdown: CancellationToken) {
    shutdown.cancelled().await;
    tokio::time::sleep(REQUEST_DRAIN_TIMEOUT).await;
}

fn shut_down_on_signal(shutdown: CancellationToken) -> std::io::Result<()> {
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    tokio::spawn(async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
        shutdown.cancel();
    });
    Ok(())
}
