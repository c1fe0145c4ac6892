using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MiniKube.Twins.Tests.Kubelet.Cases;

/// <summary>Takes the steps of one case on one node, which is real or simulated, and notes what the node shows.</summary>
internal abstract class CaseRun(string ns)
{
    private readonly Lock _gate = new();
    private readonly List<(TimeSpan Time, string Brief, JsonNode Pod)> _trail = [];
    private JsonNode _pod = new JsonObject();
    private TimeSpan _limit = TimeSpan.FromSeconds(40);

    protected string Namespace => ns;

    protected Observation Seen { get; } = new();

    /// <summary>The time since the case began.</summary>
    protected abstract TimeSpan Elapsed { get; }

    /// <summary>Lets time pass until the condition holds.</summary>
    /// <returns>False if the limit was reached first.</returns>
    protected abstract Task<bool> PassUntilAsync(Func<bool> isDone, TimeSpan limit);

    /// <param name="path">Absolute, or relative to the namespace in the core group.</param>
    protected abstract Task SendAsync(string method, string path, JsonNode? body);

    /// <summary>Takes a step that only one kind of node has.</summary>
    protected abstract Task TakeOwnStepAsync(CaseStep step);

    protected virtual IReadOnlyList<string> ReadJournal() => [];

    protected async Task TakeStepsAsync(KubeletCase kubeletCase)
    {
        foreach (var step in kubeletCase.Steps) await TakeAsync(step);
        var journal = ReadJournal().Select(line => StatusText.Normalize(line, ns));
        if (kubeletCase.HasRacingContainers) journal = journal.OrderBy(line => line.Split(' ')[0], StringComparer.Ordinal);
        Seen.Journal.AddRange(journal);
        lock (_gate) Seen.Trail.AddRange(_trail.Select(e => FormattableString.Invariant($"{e.Time.TotalSeconds:0}s {e.Brief}")));
    }

    /// <summary>Is called with each version of the pod. Safe for concurrent use.</summary>
    protected void See(JsonNode pod, bool isGone = false)
    {
        var brief = isGone ? "Gone" : StatusText.Brief(pod);
        lock (_gate)
        {
            _pod = pod;
            if (_trail.Count == 0 || _trail[^1].Brief != brief) _trail.Add((Elapsed, brief, pod));
        }
    }

    protected void Note(string field, string value) => Seen.Fields[StatusText.Normalize(field, ns)] = StatusText.Normalize(value, ns);

    protected void NoteEvent(string type, string reason, string? part, string message) =>
        Note($"event {type} {reason} {part ?? "pod"}: {message}", Observation.Recorded);

    private async Task TakeAsync(CaseStep step)
    {
        switch (step.Verb)
        {
            case "start":
                // The finalizer keeps the pod, so that its last status can be seen.
                var pod = PodShorthand.Pod(step.Body!);
                pod["metadata"]!["finalizers"] = new JsonArray("example.com/hold");
                await SendAsync("POST", "pods", pod);
                break;
            case "debug":
                await SendAsync("PATCH", "pods/p/ephemeralcontainers", PodShorthand.Ephemeral(step.Body!));
                break;
            case "delete":
                var options = step.Argument.Length == 0 ? null : new JsonObject { ["gracePeriodSeconds"] = JsonNode.Parse(step.Argument) };
                await SendAsync("DELETE", "pods/p", options);
                break;
            case "POST" or "PATCH" or "DELETE":
                await SendAsync(step.Verb, step.Argument, step.Body);
                break;
            case "limit":
                _limit = Seconds(step);
                break;
            case "sleep":
                await SleepAsync(Seconds(step));
                break;
            case "look":
                await SleepAsync(Seconds(step));
                Look();
                break;
            case "to":
                await WaitAsync(step.Argument);
                break;
            case "wait":
                await WaitAsync(step.Argument);
                await SleepAsync(TimeSpan.FromSeconds(1));
                Look();
                break;
            case "catch":
                Look(await WaitAsync(step.Argument));
                break;
            case "settle":
                await SettleAsync(Seconds(step));
                Look();
                break;
            default:
                await TakeOwnStepAsync(step);
                break;
        }
    }

    private static TimeSpan Seconds(CaseStep step) => TimeSpan.FromSeconds(int.Parse(step.Argument, CultureInfo.InvariantCulture));

    private Task<bool> SleepAsync(TimeSpan time) => PassUntilAsync(() => false, time);

    /// <summary>Waits until the pod's state has not changed for a while.</summary>
    private Task<bool> SettleAsync(TimeSpan quiet)
    {
        var began = Elapsed;
        return PassUntilAsync(IsQuiet, _limit);

        bool IsQuiet()
        {
            lock (_gate) return Elapsed - began >= quiet && _trail.TrueForAll(entry => Elapsed - entry.Time >= quiet);
        }
    }

    /// <summary>Waits for a state from the current one on, or for a line of the journal.</summary>
    /// <returns>The pod as it entered the state, if it did.</returns>
    private async Task<JsonNode?> WaitAsync(string pattern)
    {
        var began = Elapsed;
        var wanted = new Regex(pattern);
        JsonNode? found = null;
        int current;
        lock (_gate) current = Math.Max(_trail.Count - 1, 0);
        var hasCome = await PassUntilAsync(HasCome, _limit);
        var name = string.Create(CultureInfo.InvariantCulture, $"wait{Seen.Waits.Count + 1} {pattern}");
        Seen.Waits[name] = hasCome ? Math.Round((Elapsed - began).TotalSeconds, 1) : null;
        return found;

        bool HasCome()
        {
            lock (_gate) found = _trail.Skip(current).FirstOrDefault(entry => wanted.IsMatch(entry.Brief)).Pod;
            return found is not null || ReadJournal().Any(wanted.IsMatch);
        }
    }

    private void Look(JsonNode? pod = null)
    {
        lock (_gate)
        {
            pod ??= _pod;
            Seen.Outcomes.Add(StatusText.Outcome(pod));
            var look = string.Create(CultureInfo.InvariantCulture, $"look{Seen.Outcomes.Count}");
            foreach (var (path, value) in StatusText.Fields(look, pod["status"])) Note(path, value);
        }
    }
}
