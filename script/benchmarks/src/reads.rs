//! Measures the server's CPU time per read, compared with trivial baseline calls.

use crate::client::{Caller, Client};
use crate::demo::Demo;
use crate::server::Server;
use crate::statistics::{median, print_table};
use crate::throughput::start_bare;
use anyhow::Result;
use std::path::Path;
use std::time::{Duration, Instant};

/// The duration of each round. An extra first round warms up and isn't counted.
const ROUND_DURATION: Duration = Duration::from_millis(500);
const ROUNDS: usize = 15;

struct Call<'a> {
    name: &'static str,
    server: &'a Server,
    path: String,
    caller: Option<&'a Caller>,
}

pub async fn measure(demo: &Demo, previous: Option<&Demo>, folder: &Path) -> Result<()> {
    let serve = |demo: &Demo, name: &str| demo.copy(&folder.join(name)).and_then(|()| demo.serve(&folder.join(name)));
    let (countersign, bare) = (serve(demo, "reads.db")?, start_bare(&folder.join("reads-bare.db"))?);
    let earlier = previous.map(|demo| serve(demo, "reads-previous.db")).transpose()?;
    let mut calls = vec![
        Call { name: "/healthz", server: &countersign, path: "/healthz".to_owned(), caller: None },
        Call { name: "bare server, one read", server: &bare, path: "/read/5000".to_owned(), caller: None },
    ];
    calls.extend(reads(demo, &countersign));
    let current_count = calls.len();
    calls.extend(previous.zip(earlier.as_ref()).into_iter().flat_map(|(demo, server)| reads(demo, server)));
    let mut costs = vec![Vec::new(); calls.len()];
    for round in 0..=ROUNDS {
        for (call, costs) in calls.iter().zip(&mut costs) {
            let cost = cpu_micros_per_call(call).await?;
            if round > 0 {
                costs.push(cost);
            }
        }
    }
    let costs: Vec<f64> = costs.into_iter().map(median).collect();
    let rows = calls[..current_count].iter().zip(&costs).map(|(call, cost)| {
        let [health, read] = [costs[0], costs[1]].map(|other| format!("{:.1}", cost / other));
        let before = calls.iter().zip(&costs).skip(current_count).find(|(other, _)| other.name == call.name);
        let before = before.map_or_else(|| "–".to_owned(), |(_, before)| format!("{:.2}", cost / before));
        vec![call.name.to_owned(), format!("{cost:.0}"), health, read, before]
    });
    let rows: Vec<Vec<String>> = rows.collect();
    let title = format!(
        "Reads: microseconds of CPU time for a call, median of {ROUNDS}, and how many times the others' that is."
    );
    print_table(&title, &["call", "CPU", "of /healthz", "of a bare read", "of the previous release"], &rows);
    Ok(())
}

fn reads<'a>(demo: &'a Demo, server: &'a Server) -> [Call<'a>; 8] {
    let (token, sofia, request) = (Some(&demo.token), demo.person("sofia"), &demo.approved);
    let call = |name, path: &str, caller| Call { name, server, path: path.to_owned(), caller };
    [
        call("read a request (REST)", &format!("/api/v1/requests/{request}"), token),
        call("gate (REST)", &format!("/api/v1/requests/{request}/gate"), token),
        call("inbox", "/approvals", sofia),
        call("request page", &format!("/approvals/{request}"), sofia),
        call("policy list", "/approval-policies", demo.person("marcus")),
        call("policy editor", "/approval-policies/new", demo.person("marcus")),
        call("break-glass list", "/break-glass", demo.person("ruth")),
        call("audit page", "/audit", demo.person("ruth")),
    ]
}

/// Returns the server's mean CPU time per call over one round.
async fn cpu_micros_per_call(call: &Call<'_>) -> Result<f64> {
    let mut client = Client::connect(call.server.address).await?;
    let (start, before, mut calls) = (Instant::now(), call.server.cpu()?, 0_u32);
    while start.elapsed() < ROUND_DURATION {
        client.get(&call.path, call.caller).await?;
        calls += 1;
    }
    Ok((call.server.cpu()? - before).as_secs_f64() * 1e6 / f64::from(calls))
}
