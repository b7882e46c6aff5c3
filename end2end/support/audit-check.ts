// Checks the approvals in an audit export, following only docs/reference/audit-format.md. Doesn't verify hashes,
// signatures, the start of a break-glass session, or that a change has a claim. Ignores changes by older processes.
type Basis = "break_glass" | "self_approved" | "approved" | "no_policy";
export type RequestCheck = { id: string; check: "passed" | "failed" | "not_checkable"; basis: Basis | null };

type Ref = { id: string };
type PolicyRef = Ref & { version: number };
type Approval = { by: string; onBehalfOf?: string; teams?: string[]; roles?: string[] };
type Delegation = { delegator: Ref; delegate: Ref; firstDay: string; lastDay: string };
type Quorum = { minApprovals?: number; minDistinctTeams?: number; requiredUserIds?: string[]; requiredTeamIds?: string[]; requiredOrgRoles?: string[] };
type Flags = { allowDelegates?: boolean; requesterCanApprove?: boolean; requireStepUp?: boolean; allowChatApproval?: boolean };
type Definition = Flags & { quorum?: Quorum; approvers?: { users?: string[]; teams?: string[]; orgRoles?: string[] } };
type Change =
  | { type: "baseline" }
  | { type: "member"; id: string; active?: boolean }
  | { type: "duplicate"; member: string; of?: string | null }
  | { type: "role"; id: string; permissions?: string[] }
  | { type: "teamDeleted" | "roleDeleted"; id: string }
  | { type: "teamJoined" | "teamLeft"; member: string; team: string }
  | { type: "roleGranted" | "roleRevoked"; member: string; role: string }
  | { type: "policy"; id: string; version: number; definition: Definition };
type CountedQuorum = { policy: string; version: number; counted?: Approval[] };
type Evidence = { request?: { action: string; requester: string }; digest?: string; quorums?: CountedQuorum[]; changes?: Change[] };
type RequestDetail = { policies?: PolicyRef[]; dropped?: Ref[]; unconfirmed?: Ref[]; triggeredBy?: Ref };
type ReviewDetail = { verdict?: string; onBehalfOf?: Ref; confirmed?: unknown; via?: string };
type Detail = RequestDetail & ReviewDetail & { evidence?: Evidence; delegation?: Delegation; actions?: string[]; until?: string };
type AuditEvent = { sequence: number; kind: string; at: string; detail: Detail } & Record<"actor" | "request" | "session" | "token", string | null>;
type Member = { active?: boolean; duplicateOf?: string | null; teams: Set<string>; roles: Set<string> };

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const countsFor = (approval: Approval) => approval.onBehalfOf ?? approval.by;
const includesId = (refs: Ref[], id: string) => refs.some((ref) => ref.id === id);
const hasExactly = (set: Set<string>, ids: string[] = []) => set.size === new Set(ids).size && ids.every((id) => set.has(id));
const delegationKey = ({ delegator, delegate, firstDay }: Delegation) => `${delegator.id} ${delegate.id} ${firstDay}`;

/** Returns the requests that a report lists, in order of opening. The export must be complete. */
export function checkApprovals(jsonl: string): RequestCheck[] {
  const organization = new Organization();
  const requests = new Map<string, RequestHistory>();
  for (const line of jsonl.trimEnd().split("\n")) {
    const event: AuditEvent = JSON.parse(line);
    if (!event.kind) continue; // The header or a checkpoint.
    event.detail ??= {};
    organization.apply(event);
    if (!event.request) continue;
    if (!requests.has(event.request)) requests.set(event.request, new RequestHistory(organization));
    requests.get(event.request)!.apply(event);
  }
  return [...requests].map(([id, { check, basis }]) => ({ id, check, basis })).filter(({ check, basis }) => check === "failed" || basis);
}

class Organization {
  baseline?: AuditEvent;
  members = new Map<string, Member>();
  permissions = new Map<string, string[] | undefined>();
  currentVersions = new Map<string, number>();
  definitions = new Map<string, Definition>();
  delegations = new Map<string, Delegation>();
  sessions = new Map<string | null, AuditEvent>();

  member(id: string): Member {
    if (!this.members.has(id)) this.members.set(id, { teams: new Set(), roles: new Set() });
    return this.members.get(id)!;
  }

  apply(event: AuditEvent) {
    const { kind, session, detail } = event;
    for (const change of detail.evidence?.changes ?? []) {
      if (change.type === "baseline") [this.baseline, this.members] = [this.baseline ?? event, new Map()];
      if (change.type === "member") this.member(change.id).active = change.active;
      if (change.type === "duplicate") this.member(change.member).duplicateOf = change.of;
      if (change.type === "role") this.permissions.set(change.id, change.permissions);
      if (change.type === "teamDeleted") this.members.forEach(({ teams }) => teams.delete(change.id));
      if (change.type === "roleDeleted") this.members.forEach(({ roles }) => roles.delete(change.id));
      if (change.type === "teamJoined") this.member(change.member).teams.add(change.team);
      if (change.type === "teamLeft") this.member(change.member).teams.delete(change.team);
      if (change.type === "roleGranted") this.member(change.member).roles.add(change.role);
      if (change.type === "roleRevoked") this.member(change.member).roles.delete(change.role);
      if (change.type === "policy") {
        this.currentVersions.set(change.id, change.version);
        this.definitions.set(`${change.id} ${change.version}`, change.definition);
      }
    }
    if (kind === "delegation.created" && detail.delegation) this.delegations.set(delegationKey(detail.delegation), detail.delegation);
    if (kind === "delegation.ended" && detail.delegation) this.delegations.delete(delegationKey(detail.delegation));
    if (kind === "break_glass.started") this.sessions.set(session, event);
    if (kind === "break_glass.revoked" || kind === "break_glass.expired") this.sessions.delete(session);
  }

  hasDelegationFor({ actor, at, detail }: AuditEvent): boolean {
    const day = Date.parse(at.slice(0, 10));
    return [...this.delegations.values()]
      .filter(({ delegator, delegate }) => delegator.id === detail.onBehalfOf?.id && delegate.id === actor)
      .some(({ firstDay, lastDay }) => day >= Date.parse(firstDay) - DAY_MS && day <= Date.parse(lastDay) + DAY_MS);
  }

  isUpgrading(at: string): boolean {
    return !!this.baseline && this.baseline.sequence > 1 && Date.parse(at) < Date.parse(this.baseline.at) + HOUR_MS;
  }
}

class RequestHistory {
  basis: Basis | null = null;
  private state: "unopened" | "pending" | "approved" | "claimed" | "ended" = "unopened";
  private inOrder = true;
  private checkable = true;
  private valid = true;
  private opening?: Evidence;
  private requesters: string[] = [];
  private policies = new Map<string, number>();
  private reviews = new Map<string | null, ReviewDetail>();

  constructor(private readonly organization: Organization) {}

  get check(): RequestCheck["check"] {
    if (this.inOrder && !this.checkable) return "not_checkable";
    return this.inOrder && this.valid ? "passed" : "failed";
  }

  apply(event: AuditEvent) {
    const { kind, actor, detail } = event;
    if (/^request\.(opened|approved|claimed)$/.test(kind) && !detail.evidence && this.organization.isUpgrading(event.at)) this.checkable = false;
    switch (kind) {
      case "request.opened":
        this.transition(["unopened"], "pending");
        return this.open(event);
      case "request.reviewed":
        if (detail.verdict === "reject") this.end();
        if (detail.verdict !== "approve") return;
        this.valid &&= !event.token && (!detail.onBehalfOf || this.organization.hasDelegationFor(event));
        this.reviews.set(actor, detail);
        return;
      case "request.review_retracted":
        this.reviews.delete(actor);
        return;
      case "request.reevaluated":
        return this.reevaluate(detail);
      case "request.reopened":
        this.basis = null;
        return this.transition(["pending", "approved"], "pending");
      case "request.approved":
        this.transition(["pending", "approved"], "approved");
        return this.checkDecision(event);
      case "request.claimed":
        this.transition(["approved"], "claimed");
        return this.checkDecision(event);
      case "request.succeeded":
      case "request.failed":
        return this.transition(["claimed"], "ended");
      case "request.rejected":
      case "request.cancelled":
      case "request.expired":
        return this.end();
    }
  }

  private transition(from: (typeof this.state)[], to: typeof this.state) {
    this.inOrder &&= from.includes(this.state);
    this.state = to;
  }

  private end() {
    if (this.state !== "claimed") this.transition(["pending", "approved", "ended"], "ended");
  }

  private isCurrent = ({ id, version }: PolicyRef) => this.organization.currentVersions.get(id) === version;
  private isRequester = (id: string) => this.requesters.some((requester) => (this.organization.member(requester).duplicateOf ?? requester) === id);
  private isSelfApproval = (approval: Approval) => [approval.by, countsFor(approval)].some(this.isRequester);

  private open({ actor, detail: { evidence, policies = [], triggeredBy } }: AuditEvent) {
    this.opening = evidence;
    this.requesters = [actor, triggeredBy?.id].filter((id) => id != null);
    this.policies = new Map(policies.map(({ id, version }) => [id, version]));
    this.checkable &&= !!this.organization.baseline;
    this.valid &&= !!evidence?.digest && evidence.request?.requester === (triggeredBy?.id ?? actor) && policies.every(this.isCurrent);
  }

  private reevaluate({ evidence, policies = [], dropped = [], unconfirmed = [] }: Detail) {
    this.valid &&= policies.every(this.isCurrent);
    for (const { id } of unconfirmed) this.reviews.delete(id);
    for (const [id, version] of this.policies) if (!this.isCurrent({ id, version }) && includesId([...policies, ...dropped], id)) this.policies.delete(id);
    for (const { id, version } of policies) if (evidence?.quorums?.some(({ policy }) => policy === id)) this.policies.set(id, version);
  }

  private checkDecision({ at, session, detail }: AuditEvent) {
    const { digest, quorums = [] } = detail.evidence ?? {};
    this.valid &&= digest === this.opening?.digest && quorums.length === this.policies.size;
    this.valid &&= [...this.policies].every(([id, version]) => quorums.some((quorum) => quorum.policy === id && quorum.version === version));
    this.valid &&= session ? this.isCoveredBy(session, at) : quorums.every((quorum) => this.isSatisfied(quorum));
    const counted = quorums.flatMap((quorum) => quorum.counted ?? []);
    if (session) this.basis = "break_glass";
    else if (counted.some(this.isSelfApproval)) this.basis = "self_approved";
    else this.basis = counted.length > 0 ? "approved" : "no_policy";
  }

  private isCoveredBy(session: string, at: string): boolean {
    const start = this.organization.sessions.get(session);
    if (!start?.actor || !this.requesters.includes(start.actor)) return false;
    const { actions = [], until = "" } = start.detail;
    return actions.some((action) => action === this.opening?.request?.action) && Date.parse(at) < Date.parse(until);
  }

  private isSatisfied({ policy, version, counted = [] }: CountedQuorum): boolean {
    const definition = this.organization.definitions.get(`${policy} ${version}`);
    if (!definition) return false;
    return counted.every((approval) => this.stands(approval) && this.isEligible(approval, definition)) && isMet(definition.quorum ?? {}, counted);
  }

  private stands(approval: Approval): boolean {
    const review = this.reviews.get(approval.by);
    const { teams, roles } = this.organization.member(countsFor(approval));
    return !!review && review.onBehalfOf?.id === approval.onBehalfOf && hasExactly(teams, approval.teams) && hasExactly(roles, approval.roles);
  }

  private isEligible(approval: Approval, { quorum, approvers, ...flags }: Definition): boolean {
    const { by, teams = [], roles = [] } = approval;
    const member = countsFor(approval);
    const review = this.reviews.get(by);
    if ([by, member].map((id) => this.organization.member(id)).some(({ active, duplicateOf }) => !active || duplicateOf)) return false;
    if (by !== member && !flags.allowDelegates) return false;
    if (this.isSelfApproval(approval) && !flags.requesterCanApprove) return false;
    if ((flags.requireStepUp && !review?.confirmed) || (review?.via && !flags.allowChatApproval)) return false;
    const named = [requiredIds(quorum ?? {}), approvers?.users, approvers?.teams, approvers?.orgRoles].flat();
    if ([member, ...teams, ...roles].some((id) => named.includes(id))) return true;
    return !approvers && roles.some((role) => this.organization.permissions.get(role)?.includes("requests.review"));
  }
}

/** Returns members, teams and roles in one list, because their UUIDs can't collide. */
function requiredIds({ requiredUserIds = [], requiredTeamIds = [], requiredOrgRoles = [] }: Quorum): string[] {
  return [...requiredUserIds, ...requiredTeamIds, ...requiredOrgRoles];
}

function isMet(quorum: Quorum, counted: Approval[]): boolean {
  const { minApprovals = 0, minDistinctTeams = 0 } = quorum;
  const approvals = [...new Map(counted.map((approval) => [countsFor(approval), approval])).values()];
  const present = approvals.flatMap((approval) => [countsFor(approval), approval.teams, approval.roles].flat());
  return approvals.length >= minApprovals && requiredIds(quorum).every((id) => present.includes(id)) && countDistinctTeams(approvals) >= minDistinctTeams;
}

/** Returns the size of a maximum matching between approvers and their teams. */
function countDistinctTeams(approvals: Approval[]): number {
  const matches = new Map<string, Approval>();
  function match(approval: Approval, visited: Set<string>): boolean {
    for (const team of approval.teams ?? []) {
      if (visited.has(team)) continue;
      visited.add(team);
      const previous = matches.get(team);
      if (previous && !match(previous, visited)) continue;
      matches.set(team, approval);
      return true;
    }
    return false;
  }
  return approvals.filter((approval) => match(approval, new Set())).length;
}
