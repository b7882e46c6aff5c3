# Schedules, planned starts, cool-offs, staging first, stages and tickets. 8 January 2027 is a Friday.
organization: { timezone: Europe/Berlin }
members:
  ana:
  bo:
  cy:
projects:
  api: { environments: { production: , staging: } }
  web: { environments: { production: , staging: } }
  db: { environments: { production: } }
  shop: { environments: { production: } }
  pay: { environments: { production: } }
schedules:
  - name: Weekend freeze
    windows:
      - { kind: deny, start: 2027-01-01T16:00, end: 2027-01-04T08:00, repeat: FREQ=WEEKLY;BYDAY=FR, except: [2027-01-22] }
  - name: Office hours
    windows:
      - { kind: allow, start: 2027-01-01T10:00, end: 2027-01-01T17:00, repeat: FREQ=DAILY }
  - name: Month end
    windows:
      - { kind: deny, start: 2027-01-31T00:00, end: 2027-01-31T24:00, repeat: FREQ=MONTHLY;BYMONTHDAY=-1 }
policies:
  - { name: staging-first, scope: project, requireSuccessIn: { environments: [staging], soakMinutes: 60 }, quorum: { minApprovals: 0 } }
  - { name: cool-off, scope: project, waitMinutes: 90, quorum: { minApprovals: 1 } }
  - { name: month-end, scope: project, conditions: { during: Month end }, quorum: { minApprovals: 2 } }
  - { name: team, scope: project, stage: 1, approvers: { users: [bo] }, quorum: { minApprovals: 1 } }
  - { name: security, scope: project, stage: 2, approvers: { users: [cy] }, quorum: { minApprovals: 1 } }
  - { name: ticket, scope: project, conditions: { requireTicket: { prefixes: [CHG-, K8S-] } }, quorum: { minApprovals: 0 } }
  - { name: any-ticket, scope: project, conditions: { requireTicket: { prefixes: [OPS-] } }, quorum: { minApprovals: 0 } }
bindings:
  - { schedule: Weekend freeze, environment: api/production }
  - { schedule: Weekend freeze, environment: api/staging, mode: observe }
  - { schedule: Weekend freeze, project: db }
  - { schedule: Office hours, project: db }
  - { policy: staging-first, project: web }
  - { policy: cool-off, project: db }
  - { policy: month-end, project: api }
  - { policy: team, project: shop }
  - { policy: security, project: shop }
  - { policy: any-ticket, project: shop }
  - { policy: ticket, project: pay }
cases:
  - name: open just before the window
    request: { requester: ana, action: release.deploy, target: { project: api, environment: production }, at: 2027-01-08T15:59:59+01:00 }
    expect: { gate: allowed, waitsFor: [] }
  - name: the start is inside
    request: { requester: ana, action: release.deploy, target: { project: api, environment: production }, at: 2027-01-08T16:00:00+01:00 }
    expect: { gate: blocked, violations: [window-closed], startsAt: 2027-01-11T08:00:00+01:00 }
  - name: the end is outside
    request: { requester: ana, action: release.deploy, target: { project: api, environment: production }, at: 2027-01-11T08:00:00+01:00 }
    expect: { gate: allowed }
  - name: in summer, the window follows the local clock
    request: { requester: ana, action: release.deploy, target: { project: api, environment: production }, at: 2027-07-02T14:00:00Z }
    expect: { gate: blocked, startsAt: 2027-07-05T06:00:00Z }
  - name: an exception leaves a weekend open
    request: { requester: ana, action: release.deploy, target: { project: api, environment: production }, at: 2027-01-23T12:00:00Z }
    expect: { gate: allowed }
  - name: an observed schedule blocks nothing
    request: { requester: ana, action: release.deploy, target: { project: api, environment: staging }, at: 2027-01-09T12:00:00Z }
    expect: { gate: allowed, waitsFor: [] }
  - name: a request for the next window can be opened in the freeze
    request: { requester: ana, action: release.deploy, target: { project: api, environment: production }, at: 2027-01-09T12:00:00Z, notBefore: next-window }
    expect: { gate: allowed, waitsFor: [too-early], startsAt: 2027-01-11T08:00:00+01:00 }
  - name: a start in closed time is refused
    request: { requester: ana, action: release.deploy, target: { project: api, environment: production }, at: 2027-01-07T12:00:00Z, notBefore: 2027-01-09T12:00 }
    expect: { gate: blocked, violations: [window-closed] }
  - name: a window that allows doesn't weaken another schedule
    request: { requester: ana, action: release.deploy, target: { project: db, environment: production }, at: 2027-01-09T12:00:00Z }
    expect: { gate: blocked, startsAt: 2027-01-11T10:00:00+01:00 }
  - name: a cool-off counts from the approval
    request: { requester: ana, action: release.deploy, target: { project: db, environment: production }, at: 2027-01-07T11:00:00+01:00 }
    reviews: [{ by: bo, verdict: approve }]
    expect: { state: approved, waitsFor: [too-early], startsAt: 2027-01-07T12:30:00+01:00 }
  - name: an unbound schedule asks for more approvals
    request: { requester: ana, action: release.deploy, target: { project: api, environment: staging }, at: 2027-03-31T12:00:00Z }
    expect: { gate: pending, policies: [month-end] }
  - name: a planned request gets the policies of its start
    request: { requester: ana, action: release.deploy, target: { project: api, environment: staging }, at: 2027-03-29T12:00:00Z, notBefore: 2027-03-30T22:00, notAfter: 2027-03-31T02:00 }
    expect: { gate: pending, policies: [month-end] }
  - name: an artifact that hasn't run in staging waits
    request: { requester: ana, action: release.deploy, target: { project: web, environment: production }, at: 2027-01-07T12:00:00Z }
    expect: { state: approved, waitsFor: [not-promoted] }
  - name: the soak runs from the result
    request: { requester: ana, action: release.deploy, target: { project: web, environment: production }, at: 2027-01-07T12:00:00Z, succeededIn: { staging: 2027-01-07T11:30:00Z } }
    expect: { waitsFor: [not-promoted], startsAt: 2027-01-07T12:30:00Z }
  - name: what ran on the target before passes
    request: { requester: ana, action: rollback.execute, target: { project: web, environment: production }, at: 2027-01-07T12:00:00Z, succeededIn: { production: 2026-12-01T12:00:00Z } }
    expect: { waitsFor: [] }
  - name: staging doesn't wait for itself
    request: { requester: ana, action: release.deploy, target: { project: web, environment: staging }, at: 2027-01-07T12:00:00Z }
    expect: { waitsFor: [] }
  - name: security approves after the team
    request: { requester: ana, action: release.deploy, target: { project: shop, environment: production }, ticket: OPS-1, at: 2027-01-07T12:00:00Z }
    reviews:
      - { by: cy, verdict: approve, expect: not-your-turn }
      - { by: bo, verdict: approve, expect: recorded }
      - { by: cy, verdict: approve, expect: recorded }
    expect: { state: approved }
  - name: a later stage can reject at once
    request: { requester: ana, action: release.deploy, target: { project: shop, environment: production }, ticket: OPS-1, at: 2027-01-07T12:00:00Z }
    reviews: [{ by: cy, verdict: reject, expect: recorded }]
    expect: { state: rejected }
  - name: a ticket in the reason counts, in any case
    request: { requester: ana, action: release.deploy, target: { project: pay, environment: production }, reason: "Fix checkout (k8s-7).", at: 2027-01-07T12:00:00Z }
    expect: { violations: [] }
  - name: a part of a word isn't a ticket
    request: { requester: ana, action: release.deploy, target: { project: pay, environment: production }, reason: XCHG-12 CHG-12x CHG-, at: 2027-01-07T12:00:00Z }
    expect: { gate: blocked, violations: [ticket-required] }
  - name: the field counts before the reason
    request: { requester: ana, action: release.deploy, target: { project: pay, environment: production }, reason: CHG-12, ticket: OPS-1, at: 2027-01-07T12:00:00Z }
    expect: { gate: blocked, violations: [ticket-required] }
