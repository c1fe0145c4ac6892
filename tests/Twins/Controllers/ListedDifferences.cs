using System.Globalization;
using System.Text.RegularExpressions;

namespace MiniKube.Twins.Tests.Controllers;

/// <summary>
/// Recognizes the differences that remain on purpose. Where it can, a rule requires that the original's facts contradict each other, and
/// that ours do not.
/// </summary>
internal static class ListedDifferences
{
    private static readonly (string Name, Func<Difference, Facts, Facts, bool> Matches)[] Rules =
    [
        ("scaling-always-ends", PausedDeploymentLosesItsOnlySet),
        ("retries-within-a-minute", AvailabilityWaitsForRetry),
        ("statefulset-waits-less", PodWaitsForFreedName),
        ("statefulset-waits-less", PodWaitsForPodOfPredecessor),
        ("statefulset-waits-less", ClaimIsNotReplacedYet),
        ("last-state-of-a-pod", CollectedPodIsDeletedTwice),
        ("last-state-of-a-pod", UnboundPodKeepsItsRevision),
        ("refused-job-status", SuspendedJobNeverFails),
        ("job-stopped-pods-skip-policy", StoppedPodFailsJob),
        ("toleration-clock", SecondTaintKeepsDeadline),
        ("toleration-clock", SecondTaintSparesTerminatingPod),
        ("silent-node-pods", PodOfSilentNodeStaysReady),
        ("current-statuses", BudgetMissesScaling),
        ("current-statuses", BudgetMissesRelabelledPod),
        ("current-statuses", BudgetMissesDeletedSet),
        ("current-statuses", EndedPodStaysEndpoint),
        ("claims-and-volumes", DeletedClaimIsBound),
        ("careful-deletions", DeletedOwnerCreatesRevision),
        ("careful-deletions", ClaimKeepsOutdatedOwner),
    ];

    /// <param name="ours">All our facts after the step.</param>
    /// <param name="original">All facts of a run of the original after the step.</param>
    /// <param name="earlier">The differences of the previous steps.</param>
    /// <returns>The name of the entry in the list of differences, or null.</returns>
    public static string? NameOf(Difference difference, IReadOnlySet<string> ours, IReadOnlySet<string> original,
        IEnumerable<Difference> earlier)
    {
        // An event stays a fact in all later steps, and so does the reason for a pod's end.
        if (Is(difference.Cause, "^(events: .*|pods: condition DisruptionTarget)$")
            && earlier.FirstOrDefault(previous => previous.Fact == difference.Fact && previous.ListedAs is not null) is { } first)
            return first.ListedAs;
        if (OutlivesItsTimeToLive(difference, new Facts(ours), earlier)) return "refused-job-status";
        if (IsLostWithOutdatedOwner(difference, new Facts(original), earlier)) return "careful-deletions";
        return Array.Find(Rules, rule => rule.Matches(difference, new Facts(ours), new Facts(original))).Name;
    }

    /// <summary>While pods are refused, the original does not notice the end of <c>minReadySeconds</c> before its next attempt.</summary>
    private static bool AvailabilityWaitsForRetry(Difference difference, Facts ours, Facts original) =>
        Is(difference.Cause, "^(deployments|replica.*): (status.(un)?availableReplicas|condition (Available|Progressing))$")
        && original.Has("^replica.*: condition ReplicaFailure = True")
        && ours.Sum("^replica.*: status.availableReplicas") > original.Sum("^replica.*: status.availableReplicas")
        && ours.Sum("^replica.*: status.readyReplicas") == original.Sum("^replica.*: status.readyReplicas");

    /// <summary>The original's StatefulSet does not notice that an orphan with its pod's name, or a stale claim, has gone.</summary>
    private static bool PodWaitsForFreedName(Difference difference, Facts ours, Facts original)
    {
        if (!difference.IsOurs || Regex.Match(difference.Fact, @"^state of pod: (a-\d+) v\d Pending") is not { Success: true } pod)
            return false;
        var claim = $"^persistentvolumeclaims data-{pod.Groups[1]}:";
        var hasLostClaim = original.Has($@"^state of step: .*\[{pod.Groups[1]} ") && ours.Has(claim) && !original.Has(claim);
        return hasLostClaim || original.Has(@"^state of step: (remove|delete by force) \[a-\d+ .* orphan");
    }

    /// <summary>Nor does it notice that the last pod of a deleted StatefulSet with its own name has gone.</summary>
    private static bool PodWaitsForPodOfPredecessor(Difference difference, Facts ours, Facts original) =>
        difference is { IsOurs: true, Cause: "state of pod" } && original.Has(@"^state of step: .*remove \[a-\d+ .* terminating")
        && original.Sum("^statefulsets a: spec.replicas") > 0 && !original.Has("^state of pod:");

    /// <summary>The original's StatefulSet creates the missing claim of a pod only when something else has changed.</summary>
    private static bool ClaimIsNotReplacedYet(Difference difference, Facts ours, Facts original) =>
        difference.IsOurs && Regex.Match(difference.Fact, @"^persistentvolumeclaims data-(a-\d+):") is { Success: true } claim
        && !original.Has($"^{claim.Value}")
        && ours.Has($@"^state of pod: {claim.Groups[1]} v\d Pending");

    /// <summary>The original's StatefulSet sees that the pod of a deleted node has failed, just before the collector removes it.</summary>
    private static bool CollectedPodIsDeletedTwice(Difference difference, Facts ours, Facts original) =>
        difference is { IsOurs: false, Cause: "events: StatefulSet SuccessfulDelete" } && original.Has("^state of step: DeleteNode ");

    /// <summary>The original's StatefulSet sees a pod without a node terminate, and so no longer counts it as current.</summary>
    private static bool UnboundPodKeepsItsRevision(Difference difference, Facts ours, Facts original) =>
        Regex.Match(difference.Fact, @"^state of pod: (a-\d+) v\d Pending unbound$") is { Success: true } pod
        && original.Has($@"^state of step: delete \[{pod.Groups[1]} v\d Pending unbound\]")
        && (difference.IsOurs ? original : ours).Has($@"^state of pod: {pod.Groups[1]} v\d Pending unbound$");

    /// <summary>The API server refuses the original's final status, because it has no start time.</summary>
    private static bool SuspendedJobNeverFails(Difference difference, Facts ours, Facts original) =>
        difference.IsOurs && Is(difference.Cause, "^(jobs: (condition Failed|status.startTime)|events: Job .*)$")
        && ours.Has("^jobs a: condition Failed = True")
        && original.Has("^jobs a: condition FailureTarget = True") && !original.Has("^jobs a: status.startTime");

    /// <summary>Ours has deleted the failed Job after <c>ttlSecondsAfterFinished</c>, while the original's never finishes.</summary>
    private static bool OutlivesItsTimeToLive(Difference difference, Facts ours, IEnumerable<Difference> earlier) =>
        !difference.IsOurs && difference.Cause.StartsWith("jobs: ", StringComparison.Ordinal) && !ours.Has("^jobs a:")
        && earlier.Any(previous => previous.ListedAs == "refused-job-status");

    private static bool StoppedPodFailsJob(Difference difference, Facts ours, Facts original) =>
        original.Has("^jobs a: condition FailureTarget = True PodFailurePolicy") && !ours.Has("^jobs a: condition FailureTarget")
        && ours.Has("^events a: Job SuccessfulDelete") && ours.Has(@"^state of step: end \[.* terminating.* 137")
        && (difference.Cause is "jobs: condition FailureTarget" or "state of pod");

    /// <summary>The original keeps the deadline of a pod's first taint, even if a second one is tolerated for a shorter time.</summary>
    private static bool SecondTaintKeepsDeadline(Difference difference, Facts ours, Facts original)
    {
        return difference.Cause == "state of pod" && Enumerable.Range(0, 3).Any(node =>
            ours.Has($"^state of node: node{node} .* maintenance:NoExecute .*:NoExecute") && Evicted(ours, node) > Evicted(original, node));

        static int Evicted(Facts facts, int node) => facts.Count($"^state of pod: .* terminating.* node{node}");
    }

    /// <summary>The same for a pod that terminates already, so that only its condition and an event show the eviction.</summary>
    private static bool SecondTaintSparesTerminatingPod(Difference difference, Facts ours, Facts original) =>
        difference.Cause is "pods: condition DisruptionTarget" or "events: Pod TaintManagerEviction"
        && Regex.Match(difference.Fact, @"^\w+ (a-\d+):") is { Success: true } pod
        && Enumerable.Range(0, 3).Any(node => original.Has($"^state of pod: {pod.Groups[1]} .* terminating.* node{node}")
            && ours.Has($"^state of node: node{node} .* maintenance:NoExecute .*:NoExecute"))
        && ours.Has($"^pods {pod.Groups[1]}: condition DisruptionTarget = True DeletionByTaintManager");

    private static bool PodOfSilentNodeStaysReady(Difference difference, Facts ours, Facts original)
    {
        return difference.Cause == "state of pod" && HasSuchPod(original) && !HasSuchPod(ours)
            && ours.Count("^state of pod:") == original.Count("^state of pod:");

        static bool HasSuchPod(Facts facts) => Enumerable.Range(0, 3).Any(node =>
            facts.Has($"^state of node: node{node} Ready=Unknown") && facts.Has($"^state of pod: .* ready .*node{node}"));
    }

    /// <summary>The original's budget keeps the previous number of replicas until a pod changes.</summary>
    private static bool BudgetMissesScaling(Difference difference, Facts ours, Facts original)
    {
        const string Expected = "^poddisruptionbudgets a: status.expectedPods";
        var isScaled = ours.Has($"^state of step: PATCH .*replicationcontrollers/a .*\"replicas\":{ours.Sum(Expected)}}}");
        var replicas = isScaled ? ours.Sum(Expected) : ours.Sum("^(deployments|statefulsets|replicasets) a: spec.replicas");
        return Is(difference.Cause, "^poddisruptionbudgets: (status.(expectedPods|desiredHealthy|disruptionsAllowed)|condition .*)$")
            && ours.Sum(Expected) == replicas && original.Sum(Expected) != replicas;
    }

    private static bool BudgetMissesRelabelledPod(Difference difference, Facts ours, Facts original)
    {
        return difference.Cause.StartsWith("poddisruptionbudgets: ", StringComparison.Ordinal) && ours.Has("^state of pod: .*unlabelled")
            && (CountsTooMany("expectedPods", "") || CountsTooMany("currentHealthy", ".* ready(?! terminating)"));

        bool CountsTooMany(string field, string state)
        {
            var counted = $"^poddisruptionbudgets a: status.{field}";
            return ours.Sum(counted) == ours.Count($"^state of pod: (?!.*unlabelled){state}") && original.Sum(counted) > ours.Sum(counted);
        }
    }

    /// <summary>The original's budget notices that a pod's ReplicaSet is gone only when a pod changes.</summary>
    private static bool BudgetMissesDeletedSet(Difference difference, Facts ours, Facts original) =>
        Is(difference.Cause, "^(poddisruptionbudgets: condition DisruptionAllowed|events: PodDisruptionBudget CalculateExpected.*)$")
        && Enumerable.Range(1, 3).Any(version => ours.Has($"^poddisruptionbudgets a: .* found no controllers for pod .a-<v{version}>")
            && original.Has($"^state of pod: a-<v{version}>") && !original.Has($"^replicasets a-<v{version}>"));

    /// <summary>The original does not notice the end of a pod that was not ready before.</summary>
    private static bool EndedPodStaysEndpoint(Difference difference, Facts ours, Facts original)
    {
        const string Endpoints = "^endpoint(s|slices) .*: (subsets|endpoints) = ";
        return Is(difference.Cause, "^endpoint(s|slices): (subsets|endpoints|ports)$")
            && ours.Has(@"^state of pod: \S+ v\d (Failed|Succeeded)")
            && original.Occurrences(Endpoints, "targetRef") > ours.Occurrences(Endpoints, "targetRef");
    }

    /// <summary>Ours may give the volume to another claim instead.</summary>
    private static bool DeletedClaimIsBound(Difference difference, Facts ours, Facts original) =>
        difference.Cause == "persistentvolumeclaims: spec.volumeName" && Enumerable.Range(0, 3).Any(ordinal =>
        {
            var claim = $"^persistentvolumeclaims data-a-{ordinal}: ";
            var binding = $"{claim}spec.volumeName = {difference.Fact.Split(" = ")[1]}$";
            return ours.Has($"{claim}deleted = true") && original.Has(binding) && !ours.Has(binding);
        });

    /// <summary>If our revision has gone within the step that created it, the twin cannot mask its hash in the status either.</summary>
    private static bool DeletedOwnerCreatesRevision(Difference difference, Facts ours, Facts original) =>
        Is(difference.Cause, "^(controllerrevisions: .*|statefulsets: status.(current|update)Revision)$")
        && original.Has("^(statefulsets|daemonsets) a: finalizers = .*foregroundDeletion") && original.Has("^controllerrevisions ")
        && !ours.Has("^controllerrevisions ");

    /// <summary>The original corrects the owner of a claim only when its StatefulSet no longer waits for a pod.</summary>
    private static bool ClaimKeepsOutdatedOwner(Difference difference, Facts ours, Facts original)
    {
        var pod = Regex.Match(difference.Fact,
            @"^(?:persistentvolumeclaims data-|events a: StatefulSet SuccessfulUpdate .* Pod )a-(\d+)(?:: ownerReferences| in) ");
        if (!pod.Success) return false;
        var ordinal = int.Parse(pod.Groups[1].Value, CultureInfo.InvariantCulture);
        var isWaiting = Enumerable.Range(0, ordinal).Any(lower => !IsServing(lower))
            || (original.Has($@"^state of pod: a-{ordinal} v\d (?!Pending)") && !IsServing(ordinal));
        return isWaiting && (OnlyOriginalHas("Pod") || OnlyOriginalHas("StatefulSet"));

        bool IsServing(int number) => original.Has($@"^state of pod: a-{number} v\d Running ready(?! terminating)");

        bool OnlyOriginalHas(string kind)
        {
            var owner = $"^persistentvolumeclaims data-a-{ordinal}: ownerReferences = .*kind: {kind},";
            return original.Has(owner) && !ours.Has(owner);
        }
    }

    /// <summary>Without a history, the original deletes the ReplicaSet that it has just scaled up, by its old size.</summary>
    private static bool PausedDeploymentLosesItsOnlySet(Difference difference, Facts ours, Facts original) =>
        difference.IsOurs && original.Has(@"^state of step: PATCH .*deployments/a .*""paused"":true")
        && original.Sum("^deployments a: spec.replicas") > 0 && !original.Has("^replicasets ");

    /// <summary>The original has deleted a claim together with the owner that ours had removed.</summary>
    private static bool IsLostWithOutdatedOwner(Difference difference, Facts original, IEnumerable<Difference> earlier)
    {
        var claim = difference.Fact.Split(": ")[0] + ": ";
        var hadOutdatedOwner = earlier.Any(previous => previous is { ListedAs: "careful-deletions", IsOurs: false }
            && previous.Fact.StartsWith(claim + "ownerReferences", StringComparison.Ordinal));
        return difference.IsOurs && hadOutdatedOwner && !original.Has($"^{claim}");
    }

    private static bool Is(string text, string pattern) => Regex.IsMatch(text, pattern);

    private sealed class Facts(IReadOnlySet<string> facts)
    {
        public bool Has(string pattern) => facts.Any(fact => Is(fact, pattern));

        /// <summary>The number of objects that have a matching fact.</summary>
        public int Count(string pattern) => Matching(pattern)
            .Sum(fact => Regex.Match(fact, @"\(x(\d+)\)$") is { Success: true } times ? Number(times.Groups[1].Value) : 1);

        public int Sum(string pattern) => Matching(pattern).Sum(fact => Number(fact.Split(" = ")[1]));

        public int Occurrences(string pattern, string word) => Matching(pattern).Sum(fact => fact.AsSpan().Count(word));

        private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

        private IEnumerable<string> Matching(string pattern) => facts.Where(fact => Is(fact, pattern));
    }
}
