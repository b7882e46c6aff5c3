# One policy for everything that is critical, whatever it is called and wherever it runs.
members: { ana: , bo: }
clusters:
  eu-1: { labels: { tier: critical, region: eu } }
projects:
  api:
    environments:
      production: { cluster: eu-1, labels: { team: payments } }
      preview: { cluster: eu-1, labels: { Tier: standard } }
      staging:
  shop: { environments: { live: { labels: { tier: high, version: 1.10 } } } }
policies:
  - name: critical
    scope: organization
    actions: [release.deploy, cluster.restart]
    quorum: { minApprovals: 1 }
    conditions: { labels: { tier: [critical, high] } }
  - name: payments
    scope: organization
    quorum: { minApprovals: 1 }
    conditions: { labels: { tier: critical, team: payments } }
  - name: version
    scope: organization
    quorum: { minApprovals: 1 }
    conditions: { labels: { version: 1.10 } }
bindings:
  - { policy: critical, organization: true }
  - { policy: payments, organization: true }
  - { policy: version, organization: true }
cases:
  - name: an environment has the labels of its cluster besides its own
    request: { requester: ana, action: release.deploy, target: { project: api, environment: production }, at: 2026-01-05T12:00:00Z }
    expect: { gate: pending, policies: [critical, payments] }
  - name: its own value counts, not that of the cluster
    request: { requester: ana, action: release.deploy, target: { project: api, environment: preview }, at: 2026-01-05T12:00:00Z }
    expect: { gate: allowed, policies: [] }
  - name: without the label nothing applies
    request: { requester: ana, action: release.deploy, target: { project: api, environment: staging }, at: 2026-01-05T12:00:00Z }
    expect: { gate: allowed, policies: [] }
  - name: one of several values is enough, and a value is taken as it is written
    request: { requester: ana, action: release.deploy, target: { project: shop, environment: live }, at: 2026-01-05T12:00:00Z }
    expect: { gate: pending, policies: [critical, version] }
  - name: a cluster has its own labels, and the policies of its environments
    request: { requester: ana, action: cluster.restart, target: { cluster: eu-1 }, at: 2026-01-05T12:00:00Z }
    expect: { policies: [critical, payments] }
