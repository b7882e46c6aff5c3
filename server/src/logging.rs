//! Sets up logging, in human-readable or JSON format.

use std::io::{IsTerminal, stderr};
use std::sync::LazyLock;

use prometheus_client::metrics::counter::Counter;
use tracing::{Event, Level, Subscriber};
use tracing_subscriber::layer::{Context, SubscriberExt};
use tracing_subscriber::util::SubscriberInitExt;
use tracing_subscriber::{EnvFilter, Layer};

use crate::config::LogFormat;

/// Counts the logged errors, so that one alert covers every failure that the server survives and keeps logging.
pub(crate) static ERRORS: LazyLock<Counter> = LazyLock::new(Counter::default);

/// The library for logins warns of "suspicious activity" at each call with an expired one, which is ordinary.
pub const DEFAULT_FILTER: &str =
    "warn,server=info,service=info,app=info,security=info,tower_sessions_core::session=error";

struct CountErrors;

impl<S: Subscriber> Layer<S> for CountErrors {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        if *event.metadata().level() == Level::ERROR {
            ERRORS.inc();
        }
    }
}

/// Starts logging. `RUST_LOG` overrides the default filter: info for our crates, and warnings for others.
pub fn start(format: LogFormat) {
    let filter = EnvFilter::try_from_default_env().unwrap_or_else(|_| EnvFilter::new(DEFAULT_FILTER));
    let subscriber =
        tracing_subscriber::fmt().with_env_filter(filter).with_ansi(stderr().is_terminal()).with_writer(stderr);
    let result = match format {
        LogFormat::Human => subscriber.with_target(false).finish().with(CountErrors).try_init(),
        LogFormat::Json => subscriber.json().flatten_event(true).finish().with(CountErrors).try_init(),
    };
    // Ignore the error if logging is already set up, because tests run several commands in one process.
    drop(result);
}
