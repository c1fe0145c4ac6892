using System.Text.Json.Nodes;
using System.Threading.Channels;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Twins.Tests.Scheduler.Answers;
using MiniKube.Twins.Tests.Scheduler.Inputs;

namespace MiniKube.Twins.Tests.Scheduler.Original;

/// <summary>Asks the original the questions of one scenario. It starts after all objects exist, and later only pods change. These come
/// through one watch, so each decision is made on a known state.</summary>
internal sealed class Recorder(ApiProcesses api, PodWatch pods, KubeScheduler scheduler, Scenario scenario)
{
    private static readonly ParallelOptions Several = new() { MaxDegreeOfParallelism = 12 };

    private readonly Dictionary<string, JsonObject> _running = scenario.Objects.Where(o => (string?)o["kind"] == "Pod")
        .ToDictionary(pod => (string)pod["metadata"]!["name"]!, pod => pod.DeepClone().AsObject());

    private readonly List<JsonObject> _nominated = [];
    private readonly HashSet<string> _allocated =
        [.. scenario.Objects.Where(o => o["status"]?["allocation"] is not null).Select(ApiProcesses.PathOf)];

    public static async Task<RecordedSeed> RecordAsync(string peer, ApiProcesses api, PodWatch pods, int seed)
    {
        var scenario = ClusterInputs.Of(seed);
        await Parallel.ForEachAsync(scenario.Objects, Several, async (item, _) => await api.CreateAsync(item));
        List<Answer> answers = [];
        await using (var scheduler = new KubeScheduler(peer, api, scenario.Configuration))
        {
            await scheduler.WaitUntilReadyAsync();
            var recorder = new Recorder(api, pods, scheduler, scenario);
            foreach (var question in scenario.Questions) answers.Add(await recorder.AskAsync(question));
            if (scenario.Questions.Find(q => q.IsHeld && scheduler.AttemptFor(q.Name) is not null) is { } tried)
                throw new InvalidOperationException($"kube-scheduler has tried {tried.Name}, which should be held");
        }

        await ClearAsync(api, scenario);
        await pods.UntilAsync(() => pods.IsEmpty);
        return new RecordedSeed(seed, scenario.Digest(), answers);
    }

    private static async Task ClearAsync(ApiProcesses api, Scenario scenario)
    {
        foreach (var claim in (await api.GetAsync(ApiProcesses.CollectionOf("ResourceClaim", null)))["items"]!.AsArray())
        {
            claim!["kind"] = "ResourceClaim";
            await api.PatchAsync(ApiProcesses.PathOf(claim), new { metadata = new { finalizers = Array.Empty<string>() } });
            await api.DeleteAtOnceAsync(ApiProcesses.PathOf(claim));
        }

        var collections = scenario.Objects.Concat(scenario.Questions.Select(q => q.Pod)).Select(ApiProcesses.CollectionOf).Distinct();
        await Task.WhenAll(collections.Select(api.DeleteAtOnceAsync));
    }

    private async Task<Answer> AskAsync(Question question)
    {
        await CreateAsync(question.Pod);
        if (question.IsHeld) return new Answer { IsHeld = true };
        await pods.UntilAsync(() => pods.Get(question.Pod) is { } pod && (ChoiceFor(pod, question) is not null || IsRejected(pod)));
        var decided = pods.Get(question.Pod)!;
        var node = ChoiceFor(decided, question);
        var attempt = scheduler.AttemptFor(question.Name)!;
        if (node is null) return await RejectedAsync(question, decided, attempt);

        var scores = attempt.Scores.Count > 0 ? attempt.Scores : new() { [node] = 0 };
        var answer = new Answer { Node = node, Scores = scores, Allocations = await NewAllocationsAsync(decided) };
        if (!question.Stays)
        {
            await api.DeleteAtOnceAsync(ApiProcesses.PathOf(question.Pod));
            return answer;
        }

        var running = _running[question.Name] = question.RunningOn(node);
        await api.PatchAsync($"{ApiProcesses.PathOf(running)}/status", new { status = running["status"] });
        return answer;
    }

    /// <summary>A new pod cannot have a status, so a gate holds it until it has its nomination.</summary>
    private async Task CreateAsync(JsonObject pod)
    {
        var gated = pod.DeepClone().AsObject();
        if (pod["status"] is not null) gated["spec"]!["schedulingGates"] = new JsonArray(Draw.Json(new { name = "example.com/wait" }));
        await api.CreateAsync(gated);
        if (pod["status"] is not null)
            await api.PatchAsync(ApiProcesses.PathOf(pod), new { spec = new { schedulingGates = Array.Empty<object>() } });
    }

    private static bool IsRejected(Pod pod) => pod.Condition("PodScheduled") is { Status: "False", Reason: not "SchedulingGated" };

    /// <summary>A pod that waits for a volume shows its node as a nomination.</summary>
    private static string? ChoiceFor(Pod pod, Question question) =>
        question.WaitsForVolume && !IsRejected(pod) ? pod.Status?.NominatedNodeName : pod.Spec!.NodeName;

    private async Task<Answer> RejectedAsync(Question question, Pod pod, KubeScheduler.Attempt attempt)
    {
        var nominated = pod.Status!.NominatedNodeName ?? "";
        var victims = attempt.Victims.Where(v => v.Node == nominated).Select(v => v.Pod).Order(StringComparer.Ordinal).ToList();
        await pods.UntilAsync(() => victims.TrueForAll(victim => pods.Get(_running[victim])!.IsBeingDeleted));

        // The original withdraws nominations before it evicts.
        var displaced = _nominated.FindAll(other => string.IsNullOrEmpty(pods.Get(other)!.Status!.NominatedNodeName));
        _nominated.RemoveAll(displaced.Contains);
        var stays = question.Stays && nominated.Length > 0;
        if (stays) _nominated.Add(question.Pod);
        else await api.DeleteAtOnceAsync(ApiProcesses.PathOf(question.Pod));
        foreach (var victim in victims.Select(name => _running[name]).Where(v => v["metadata"]!["deletionTimestamp"] is null))
        {
            if (stays) ClusterInputs.Terminate(victim, isPreempted: true);
            else await RestoreAsync(victim);
        }

        return new Answer
        {
            Message = pod.Condition("PodScheduled")!.Message!,
            Nominated = nominated,
            Victims = victims,
            Displaced = [.. displaced.Select(other => (string)other["metadata"]!["name"]!).Order(StringComparer.Ordinal)],
        };
    }

    private async Task RestoreAsync(JsonObject victim)
    {
        await api.DeleteAtOnceAsync(ApiProcesses.PathOf(victim));
        await api.CreateAsync(victim);
        await pods.UntilAsync(() => pods.Get(victim) is { IsBeingDeleted: false });
    }

    private async Task<Dictionary<string, JsonObject>> NewAllocationsAsync(Pod pod)
    {
        var claims = (pod.Spec!.ResourceClaims ?? []).ToDictionary(claim => claim.Name, claim => claim.ResourceClaimName!);
        if (pod.Status?.ExtendedResourceClaimStatus is { } extended) claims[pod.Name] = extended.ResourceClaimName;
        Dictionary<string, JsonObject> allocations = [];
        foreach (var (key, name) in claims)
        {
            var path = $"{ApiProcesses.CollectionOf("ResourceClaim", pod.Namespace)}/{name}";
            if (_allocated.Add(path)) allocations[key] = (await api.GetAsync(path))["status"]!["allocation"]!.DeepClone().AsObject();
        }

        return allocations;
    }
}

/// <summary>The pods of the cluster, and a way to wait for their changes.</summary>
internal sealed class PodWatch
{
    private readonly ILister<Pod> _pods;
    private readonly Channel<bool> _changes = Channel.CreateBounded<bool>(1);

    public PodWatch(SharedInformer<Pod> informer)
    {
        _pods = informer.Lister;
        informer.AddHandler(_ => Signal(), (_, _) => Signal(), _ => Signal());

        void Signal() => _changes.Writer.TryWrite(true);
    }

    public bool IsEmpty => _pods.List().Count == 0;

    public Pod? Get(JsonObject pod) => _pods.Get((string?)pod["metadata"]!["namespace"], (string)pod["metadata"]!["name"]!);

    public async Task UntilAsync(Func<bool> condition)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while (!condition()) await _changes.Reader.ReadAsync(limit.Token);
    }
}
