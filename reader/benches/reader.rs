//! Benchmarks the reader of payloads: `cargo bench -p reader`.
//!
//! Each format is read at 0.5 MiB and at 5 MiB, the largest payload, and the ratio of the two times is reported. Each
//! time is the fastest of five runs.

use governance::Payload;
use reader::read_changes;
use std::hint::black_box;
use std::time::{Duration, Instant};

const MAX_BYTES: usize = 5 * 1024 * 1024;

/// Repeats a text up to `bytes`, and gives each copy its own names.
fn repeat(text: &str, name: &str, separator: &str, bytes: usize) -> String {
    let copy = |index: usize| text.replace(name, &format!("{name}{index:05}"));
    (0..bytes / (copy(0).len() + separator.len())).map(copy).collect::<Vec<_>>().join(separator)
}

fn payload(media_type: &str, text: String, before: Option<String>) -> Payload {
    Payload::Text { media_type: media_type.to_owned(), text, before }
}

fn payloads(bytes: usize) -> Vec<(&'static str, Payload)> {
    let manifests = |text| repeat(text, "prod-shop", "", bytes);
    let (old, new) = (include_str!("../tests/payloads/helm/old.yaml"), include_str!("../tests/payloads/helm/new.yaml"));
    let plan = repeat(include_str!("../tests/payloads/tofu/aws.txt"), "# aws_", "\n", bytes);
    let json: serde_json::Value =
        serde_json::from_str(include_str!("../tests/payloads/tofu/aws.json")).unwrap_or_default();
    let resources = json["resource_changes"].to_string();
    let resources = repeat(&resources[1..resources.len() - 1], "\"address\":\"", ",", bytes);
    let diff = repeat(include_str!("../tests/payloads/kubectl/diff.diff"), ".shop", "", bytes);
    let migration = "-- Orders\nCREATE TABLE orders (id int, note text DEFAULT 'a;b');\nUPDATE orders SET id = 1 WHERE id = 2;\nDROP TABLE old_orders;";
    let batch = "IF OBJECT_ID('orders') IS NULL CREATE TABLE [orders] (id int)\nINSERT INTO [orders] VALUES (1)";
    vec![
        ("manifests with before", payload("application/yaml", manifests(new), Some(manifests(old)))),
        ("plan as text", payload("text/plain", plan, None)),
        ("plan as JSON", payload("application/json", format!("{{\"resource_changes\":[{resources}]}}"), None)),
        ("kubectl diff", payload("text/x-diff", diff, None)),
        ("SQL", payload("application/sql", repeat(migration, "orders", "\n", bytes), None)),
        ("SQL Server", payload("application/sql", repeat(batch, "orders", "\n", bytes), None)),
        (
            "too long a line of SQL",
            payload("application/sql", format!("INSERT INTO a VALUES {}", repeat("(1, 'a')", "a", ", ", bytes)), None),
        ),
        ("deep YAML", payload("application/yaml", "[".repeat(bytes), None)),
        (
            "aliased YAML",
            payload("application/yaml", format!("- &a [x, x, x, x]\n{}", "- [*a, *a]\n".repeat(bytes / 12)), None),
        ),
    ]
}

fn fastest_run(payload: &Payload) -> Duration {
    let run = |_| {
        #[allow(clippy::disallowed_methods, reason = "a benchmark reads the clock")]
        let start = Instant::now();
        black_box(read_changes(payload).summary());
        start.elapsed()
    };
    (0..5).map(run).min().unwrap_or_default()
}

fn main() {
    for ((label, small), (_, large)) in payloads(MAX_BYTES / 10).into_iter().zip(payloads(MAX_BYTES)) {
        let (short, long) = (fastest_run(&small), fastest_run(&large));
        let ratio = long.as_secs_f64() / short.as_secs_f64();
        println!("{ratio:>5.1} × {long:>9.1?}  {label}: {}", read_changes(&large).summary().headline);
    }
}
