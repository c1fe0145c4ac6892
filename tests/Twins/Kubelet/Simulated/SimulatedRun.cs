using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Node.Simulator.Pods;
using MiniKube.Twins.Tests.Kubelet.Cases;

namespace MiniKube.Twins.Tests.Kubelet.Simulated;

/// <summary>One case on a simulated node, on a clock of its own. The recorded writes stand in for the API server.</summary>
internal sealed class SimulatedRun(IReadOnlyList<JsonObject> writes)
    : CaseRun(writes[0]["metadata"]!["namespace"]!.ToString()), IPodObjects
{
    private const int MaxSteps = 1000;

    private static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly Queue<JsonObject> _writes = new(writes);
    private readonly Dictionary<string, string[]> _keysByPath = [];
    private PodRules _rules = new();
    private DateTimeOffset _now = Start;
    private Pod? _pod;
    private PodStep? _last;

    protected override TimeSpan Elapsed => _now - Start;

    public async Task<Observation> RunAsync(KubeletCase kubeletCase)
    {
        await TakeStepsAsync(kubeletCase);
        return Seen;
    }

    public IReadOnlyCollection<string>? ConfigMapKeys(string ns, string name) => _keysByPath.GetValueOrDefault($"configmaps/{name}");

    public IReadOnlyCollection<string>? SecretKeys(string ns, string name) => _keysByPath.GetValueOrDefault($"secrets/{name}");

    public PersistentVolumeClaim? Claim(string ns, string name) => _keysByPath.ContainsKey($"persistentvolumeclaims/{name}") ? new() : null;

    protected override Task<bool> PassUntilAsync(Func<bool> isDone, TimeSpan limit)
    {
        var end = _now + limit;
        for (var steps = 0; !isDone(); steps++)
        {
            Assert.True(steps < MaxSteps, "The pod does not come to rest.");
            if (TryWrite()) continue;
            if (_now == end) return Task.FromResult(false);
            _now = _last?.WakeAt < end ? _last.WakeAt.Value : end;
        }

        return Task.FromResult(true);
    }

    protected override Task SendAsync(string method, string path, JsonNode? body)
    {
        if (path.StartsWith("pods", StringComparison.Ordinal)) Replay(Parse(_writes.Dequeue()), path, body);
        else WriteObject(method == "POST" ? $"{path}/{body!["metadata"]!["name"]}" : path, body!);
        return Task.CompletedTask;
    }

    /// <summary>The other steps concern real containers.</summary>
    protected override Task TakeOwnStepAsync(CaseStep step)
    {
        if (step.Verb != "simulate") return Task.CompletedTask;
        var annotations = step.Body!.AsObject().ToDictionary(a => SimulatorKeys.Prefix + a.Key, a => a.Value!.ToString());
        _rules = new();
        if (annotations.Count > 0) _rules.Add(new PodRuleSpec(annotations));
        return Task.CompletedTask;
    }

    private static Pod Parse(JsonNode pod) => ApiJson.Deserialize<Pod>(Encoding.UTF8.GetBytes(pod.ToJsonString()));

    private void WriteObject(string path, JsonNode body)
    {
        var added = body["data"]?.AsObject().Select(entry => entry.Key) ?? [];
        _keysByPath[path] = [.. _keysByPath.GetValueOrDefault(path, []), .. added];
    }

    /// <summary>Takes the recorded metadata and spec. Of the status, it takes only what the case or the API server has written.</summary>
    private void Replay(Pod recorded, string path, JsonNode? body)
    {
        var status = _pod?.Status ?? recorded.Status!;
        var patch = path.EndsWith("/status", StringComparison.Ordinal) ? Parse(body!).Status : null;
        var written = (patch?.Conditions ?? []).Select(c => c.Type).Append("DisruptionTarget").ToHashSet();
        PodCondition[] conditions =
        [
            .. (status.Conditions ?? []).Where(c => !written.Contains(c.Type)),
            .. (recorded.Status!.Conditions ?? []).Where(c => written.Contains(c.Type)),
        ];
        Store(recorded with { Status = status with { Phase = patch?.Phase ?? status.Phase, Conditions = conditions } });
    }

    /// <returns>Whether the node has changed the pod.</returns>
    private bool TryWrite()
    {
        if (_pod is null) return false;
        var facts = new PodFacts(_pod, PodBehavior.Of(_pod, _rules.All), this, "10.89.0.12", _now) { Addresses = ["10.244.1.2"] };
        _last = PodPlan.Next(_last is null ? facts : facts with { Timers = _last.Timers });
        foreach (var e in _last.Notices.Concat(_last.Status is null ? [] : _last.Events)) NoteEvent(e.Type, e.Reason, e.Part, e.Message);
        if (_last.Status is not null) Store(_pod with { Status = _last.Status });
        else if (_last.Deletes) Store(_pod with { Metadata = _pod.Metadata! with { DeletionGracePeriodSeconds = 0 } });
        return _last.Status is not null || _last.Deletes;
    }

    private void Store(Pod pod)
    {
        var json = JsonNode.Parse(ApiJson.Serialize(pod))!;
        _pod = Parse(json);
        See(json);
    }
}
