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
        ("retries-within-a-minute", AvailabilityWaitsForRetry),
        ("statefulset-waits-less", PodWaitsForFreedName),
        ("statefulset-waits-less", ClaimIsNotReplacedYet),
        ("last-state-of-a-pod", CollectedPodIsDeletedTwice),
        ("last-state-of-a-pod", UnboundPodKeepsItsRevision),
        ("job-status-during-backoff", JobMiscountsPods),
        ("job-status-during-backoff", SuspendedJobNeverFails),
        ("job-stopped-pods-skip-policy", StoppedPodFailsJob),
        ("toleration-clock", SecondTaintKeepsDeadline),
        ("silent-node-pods", PodOfSilentNodeStaysReady),
        ("current-statuses", BudgetMissesScaling),
        ("current-statuses", BudgetMissesRelabelledPod),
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
        // A failure that the original's Job has counted late gets another back-off.
        var wasCountedLate = earlier.Any(previous =>
            previous is { ListedAs: "job-status-during-backoff", Cause: "pods: finalizers" } && previous.Step == difference.Step - 1);
        if (wasCountedLate && Is(difference.Fact, @"^state of pod: \S+ v1 Pending(?!.*terminating)"))
            return "job-status-during-backoff";
        // An event stays a fact in all later steps.
        if (earlier.Any(previous => previous.ListedAs == "last-state-of-a-pod" && previous.Fact == difference.Fact))
            return "last-state-of-a-pod";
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

    /// <summary>While its status is refused, the original also keeps the finalizers of the pods that it could not count.</summary>
    private static bool JobMiscountsPods(Difference difference, Facts ours, Facts original)
    {
        const string Tracked = "^pods .*: finalizers = .*job-tracking";
        var keepsRemovedPod = difference.Cause == "state of pod" && original.Count(" removed") > ours.Count(" removed");
        var isAffected = keepsRemovedPod || Is(difference.Cause, "^(jobs: status.*|pods: finalizers)$");
        var isBehind = original.Sum("^jobs a: status.failed =") < ours.Sum("^jobs a: status.failed =")
            || original.Sum("^jobs a: status.terminating") > original.Count("^state of pod: .* (Pending|Running) .*terminating");
        var missesFailure = isBehind && ours.Sum("^jobs a: status.ready") > 0 && original.Count(Tracked) > ours.Count(Tracked);
        return isAffected && ours.Has("^jobs a: status.active") && CountsRightly(ours) && (!CountsRightly(original) || missesFailure);

        static bool CountsRightly(Facts facts) =>
            facts.Sum("^jobs a: status.active") == facts.Count(@"^state of pod: \S+ v1 (Pending|Running)(?!.*(terminating|orphan))");
    }

    /// <summary>The API server refuses the original's final status, because it has no start time.</summary>
    private static bool SuspendedJobNeverFails(Difference difference, Facts ours, Facts original) =>
        difference.IsOurs && Is(difference.Cause, "^(jobs: (condition Failed|status.startTime)|events: Job .*)$")
        && ours.Has("^jobs a: condition Failed = True")
        && original.Has("^jobs a: condition FailureTarget = True") && !original.Has("^jobs a: status.startTime");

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
        const string Expected = "^poddisruptionbudgets a: status.expectedPods";
        return difference.Cause.StartsWith("poddisruptionbudgets: ", StringComparison.Ordinal) && ours.Has("^state of step: unlabel")
            && ours.Sum(Expected) == ours.Count("^state of pod: (?!.*unlabelled)") && original.Sum(Expected) > ours.Sum(Expected);
    }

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
