//! Times every page and `GET` route, the main writes and the commands, in a usual company and in one ten times as large.

mod company;
mod payloads;
mod reads;
mod writes;

use crate::client::HttpResponse;
use crate::demo::Demo;
use crate::statistics::{median, milliseconds, print_table};
use anyhow::{Result, ensure};
use company::Company;
use hyper::Method;
use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;
use std::time::Instant;

const SCALES: [usize; 2] = [1, 10];
/// An extra first round warms up and isn't counted.
const ROUNDS: usize = 5;
const MAX_PAGE_KB: usize = 300;

/// The commands that only read. They run in order, in a folder of their own.
const COMMANDS: [&str; 11] = [
    "status",
    "request list",
    "policy list",
    "policy actions",
    "policy coverage",
    "policy export",
    "policy plan policy-export.out",
    "schedule list",
    "break-glass status",
    "audit export",
    "audit verify audit-export.out",
];

/// The milliseconds of each call in one company, and the size of its last answer.
#[derive(Default)]
struct Timings(BTreeMap<String, (Vec<f64>, usize)>);

impl Timings {
    async fn time(&mut self, name: &str, call: impl Future<Output = Result<HttpResponse>>) -> Result<HttpResponse> {
        let start = Instant::now();
        let response = call.await?;
        self.add(name, start, response.body().len());
        Ok(response)
    }

    fn add(&mut self, name: &str, start: Instant, bytes: usize) {
        let (times, size) = self.0.entry(name.to_owned()).or_default();
        times.push(milliseconds(start.elapsed()));
        *size = bytes;
    }
}

pub async fn measure(demo: &Demo, command: &Path, folder: &Path, postgres: Option<&str>) -> Result<()> {
    measure_on(demo, command, folder, None).await?;
    if postgres.is_some() {
        measure_on(demo, command, folder, postgres).await?;
    }
    Ok(())
}

async fn measure_on(demo: &Demo, command: &Path, folder: &Path, postgres: Option<&str>) -> Result<()> {
    let database = if postgres.is_some() { "PostgreSQL" } else { "SQLite" };
    let mut sides = Vec::new();
    for scale in SCALES {
        let file = folder.join(format!("company_{scale}_{}.db", database.to_lowercase()));
        let mut company = Company::build(demo, &file, scale, postgres).await?;
        let routes = reads::find(demo, &mut company).await?;
        company.server.settle().await?;
        sides.push((company, routes, Timings::default()));
    }

    for round in 0..=ROUNDS {
        for (company, routes, timings) in &mut sides {
            // The server closes a connection that waited for the other company.
            company.client = crate::client::Client::connect(company.server.address).await?;
            run_round(demo, company, routes, round, timings).await?;
            run_commands(command, company, folder, timings)?;
            if round == 0 {
                *timings = Timings::default();
            }
        }
    }
    print(database, &sides[0].2, &sides[1].2);
    Ok(())
}

async fn run_round(
    demo: &Demo,
    company: &mut Company,
    routes: &[(String, String)],
    round: usize,
    timings: &mut Timings,
) -> Result<()> {
    for (route, path) in routes {
        // Caches that any event empties would hit only in an idle company.
        writes::release(demo, company, timings).await?;
        timings.time(route, company.client.send(Method::GET, path, Some(&company.owner), false, None)).await?;
    }
    writes::changes(company, round, timings).await?;
    writes::whole_policy_file(company, timings).await?;
    payloads::measure(demo, company, round, timings).await
}

fn run_commands(program: &Path, company: &Company, folder: &Path, timings: &mut Timings) -> Result<()> {
    for arguments in COMMANDS {
        let mut command = Command::new(program);
        command.args(arguments.split(' ')).current_dir(folder).env_clear();
        command
            .env("COUNTERSIGN_URL", format!("http://{}", company.server.address))
            .env("COUNTERSIGN_TOKEN", &company.token);

        let start = Instant::now();
        let output = command.output()?;
        timings.add(&format!("countersign {arguments}"), start, output.stdout.len());
        ensure!(output.status.success(), "{arguments} failed: {}", String::from_utf8_lossy(&output.stderr));
        std::fs::write(folder.join(format!("{}.out", arguments.replace(' ', "-"))), output.stdout)?;
    }
    Ok(())
}

fn print(database: &str, usual: &Timings, large: &Timings) {
    let mut rows = Vec::new();
    for ((name, (usual, _)), (large, bytes)) in usual.0.iter().zip(large.0.values()) {
        let [usual, large] = [usual, large].map(|times| median(times.clone()));
        let kilobytes = bytes / 1000;
        let is_page = name.starts_with('/') && !name.starts_with("/api/");
        let mark = if is_page && kilobytes > MAX_PAGE_KB { "! " } else { "" };
        let figures = [usual, large, large / usual].map(|value| format!("{value:.1}"));
        let cells = [name.clone()].into_iter().chain(figures).chain([format!("{mark}{kilobytes}")]);
        rows.push((large / usual, Vec::from_iter(cells)));
    }
    rows.sort_by(|(one, _), (other, _)| other.total_cmp(one));

    let title = format!(
        "Everything on {database}: medians of {ROUNDS}, the worst ratio first. ! marks a page over {MAX_PAGE_KB} KB."
    );
    let rows = Vec::from_iter(rows.into_iter().map(|(_, cells)| cells));
    print_table(&title, &["call", "usual ms", "large ms", "ratio", "large KB"], &rows);
}
