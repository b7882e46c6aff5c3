//! Handles signals during blocking work.
//!
//! Each task runs on its own thread. The main thread waits for the task, a signal or the next redraw. Abandoned tasks
//! end with the process.

use signal_hook::consts::{SIGCHLD, SIGHUP, SIGINT, SIGTERM};
use signal_hook::iterator::{Handle, SignalsInfo, exfiltrator::origin::WithOrigin};
use signal_hook::low_level::siginfo::Cause;
use std::io;
use std::sync::mpsc::{Receiver, Sender, SyncSender, channel, sync_channel};
use std::thread;
use std::time::{Duration, Instant};

const TICK: Duration = Duration::from_millis(250);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Signal {
    pub number: i32,
    /// Whether a process sent the signal, rather than the terminal. The terminal's signals also reach COMMAND.
    pub sent: bool,
}

enum Event {
    Signal(Signal),
    Done(u64),
}

/// The event that ended a wait for a task.
pub enum Came<T> {
    Done(T),
    Signal(Signal),
    Late,
}

pub struct Job<T> {
    number: u64,
    result: Receiver<T>,
}

/// Receives this process's signals and the completions of its background tasks.
pub struct Interrupts {
    events: Receiver<Event>,
    sender: Sender<Event>,
    jobs: u64,
    signals: Handle,
}

impl Interrupts {
    /// Installs the signal handlers. If `nohup` set SIGHUP to be ignored, it stays ignored, for COMMAND too.
    pub fn listen() -> io::Result<Self> {
        let (sender, events) = channel();
        let wanted =
            [SIGINT, SIGTERM, SIGHUP, SIGCHLD].into_iter().filter(|&number| number != SIGHUP || !ignored(number));
        let mut signals = SignalsInfo::<WithOrigin>::new(wanted)?;
        let (handle, telling) = (signals.handle(), sender.clone());
        thread::spawn(move || {
            for origin in signals.forever() {
                // Terminals never send SIGTERM, and some systems don't report the sender.
                let sent = matches!(origin.cause, Cause::Sent(_)) || origin.signal == SIGTERM;
                if telling.send(Event::Signal(Signal { number: origin.signal, sent })).is_err() {
                    return;
                }
            }
        });
        Ok(Self { events, sender, jobs: 0, signals: handle })
    }

    /// Runs `work` on a new thread.
    pub fn start<T: Send + 'static>(&mut self, work: impl FnOnce() -> T + Send + 'static) -> Job<T> {
        self.jobs += 1;
        let (number, done) = (self.jobs, self.sender.clone());
        let (give, result): (SyncSender<T>, _) = sync_channel(1);
        thread::spawn(move || {
            // Skip the completion event if the task was abandoned.
            if give.send(work()).is_ok() {
                let _ = done.send(Event::Done(number));
            }
        });
        Job { number, result }
    }

    /// Waits for the task, a signal or the deadline, and calls `draw` periodically.
    pub fn wait<T>(&self, job: &Job<T>, until: Option<Instant>, mut draw: impl FnMut()) -> Came<T> {
        loop {
            let left = until.map(|until| until.saturating_duration_since(Instant::now()));
            if left.is_some_and(|left| left.is_zero()) {
                return Came::Late;
            }
            match self.events.recv_timeout(left.unwrap_or(TICK).min(TICK)) {
                Ok(Event::Done(number)) if number == job.number => {
                    if let Ok(done) = job.result.try_recv() {
                        return Came::Done(done);
                    }
                }
                Ok(Event::Signal(signal)) if signal.number != SIGCHLD => return Came::Signal(signal),
                Ok(_) => {}
                Err(_) => draw(),
            }
        }
    }

    /// Waits up to `timeout` for the next signal, including SIGCHLD.
    pub fn signal(&self, within: Duration) -> Option<Signal> {
        let until = Instant::now() + within;
        loop {
            match self.events.recv_timeout(until.saturating_duration_since(Instant::now())) {
                Ok(Event::Signal(signal)) => return Some(signal),
                // Skip the completions of abandoned tasks.
                Ok(Event::Done(_)) => {}
                Err(_) => return None,
            }
        }
    }
}

impl Drop for Interrupts {
    fn drop(&mut self) {
        self.signals.close();
    }
}

/// Returns whether this process ignores the signal. Always false on systems without `/proc`.
fn ignored(number: i32) -> bool {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    let mask = mask.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok()).unwrap_or_default();
    mask >> (number - 1) & 1 == 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_comes_first_is_told_and_work_can_be_waited_for_again() {
        let mut interrupts = Interrupts::listen().unwrap();
        let job = interrupts.start(|| {
            thread::sleep(Duration::from_millis(600));
            7
        });
        let mut drawn = 0;
        let soon = Some(Instant::now() + Duration::from_millis(300));
        assert!(matches!(interrupts.wait(&job, soon, || drawn += 1), Came::Late));
        assert!((1..=2).contains(&drawn), "{drawn}");
        interrupts.sender.send(Event::Signal(Signal { number: SIGTERM, sent: true })).unwrap();
        assert!(matches!(interrupts.wait(&job, None, || {}), Came::Signal(Signal { number: SIGTERM, sent: true })));
        assert!(matches!(interrupts.wait(&job, None, || {}), Came::Done(7)));
    }

    #[test]
    fn a_signal_that_came_before_is_seen_behind_work_that_nobody_waits_for() {
        let interrupts = Interrupts::listen().unwrap();
        interrupts.sender.send(Event::Done(1)).unwrap();
        interrupts.sender.send(Event::Signal(Signal { number: SIGINT, sent: false })).unwrap();
        assert_eq!(interrupts.signal(Duration::ZERO), Some(Signal { number: SIGINT, sent: false }));
        assert_eq!(interrupts.signal(Duration::ZERO), None);
    }
}
