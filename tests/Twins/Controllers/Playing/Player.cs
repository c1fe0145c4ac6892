using System.Net;
using MiniKube.Twins.Tests.Controllers.Stories;

namespace MiniKube.Twins.Tests.Controllers.Playing;

/// <summary>What was done in a step, and how the facts at rest have changed since the previous one.</summary>
internal sealed record Answer(IReadOnlyList<string> Actions, IReadOnlyList<string> Added, IReadOnlyList<string> Removed);

/// <summary>Plays the users and the kubelets of a story. Each step begins at a fixed time after the start.</summary>
internal sealed partial class Player
{
    /// <summary>The time between two actions of a step, in which the controllers react to the first.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>A step that ends later than this could race with a timer of the controllers.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMilliseconds(700);

    private readonly IStoryCluster _cluster;
    private readonly string _ns;
    private readonly DateTimeOffset _start;
    private readonly Names _names;
    private readonly Observer _observer;
    private List<string> _actions = [];
    private int _ticks;

    public Player(IStoryCluster cluster, string ns, DateTimeOffset start)
    {
        (_cluster, _ns, _start) = (cluster, ns, start);
        _names = new Names(ns, start);
        _observer = new Observer(cluster, ns, _names);
    }

    private DateTimeOffset TickStart => _start + (_ticks * Story.Tick);

    /// <returns>An answer for each step, up to the first after which the cluster was not proven to be at rest.</returns>
    public async Task<List<Answer>> PlayAsync(Story story)
    {
        var answers = new List<Answer>();
        HashSet<string> before = [];
        await _cluster.WaitUntilAsync(_start);
        foreach (var step in story.Steps)
        {
            var began = TickStart;
            _actions = [];
            foreach (var request in step.Requests) await SendAsync(request, request.ToString());
            await ActAsync(step);
            for (var i = 0; i < step.Ticks; i++) await PassTickAsync();
            if (_cluster.Now - TickStart > MaxDelay || !_cluster.IsAtRest(_ns, began)) break;
            var facts = _observer.Observe();
            answers.Add(new Answer(_actions, Sorted(facts.Except(before)), Sorted(before.Except(facts))));
            before = facts;
        }

        return answers;

        static string[] Sorted(IEnumerable<string> facts) => [.. facts.Order(StringComparer.Ordinal)];
    }

    /// <summary>Waits for the next tick. In every other one, the kubelets renew their Leases.</summary>
    public async Task PassTickAsync()
    {
        if (_ticks % 2 == 0)
        {
            foreach (var node in _cluster.Objects("nodes", _ns).Select(node => new NodeView(node)).Where(node => !node.IsSilent))
                await _cluster.RenewLeaseAsync(node.Name);
        }

        _ticks++;
        await _cluster.WaitUntilAsync(TickStart);
    }

    private async Task ActAsync(Step step)
    {
        if (step.Act == Act.Nothing) return;
        if (step.Requests.Count > 0) await PauseAsync();
        if (step.Act == Act.Nudge) await NudgeAsync();
        else if (step.Act == Act.ProgressAll) await ProgressAllAsync(step.Dice);
        else if (!await TryNodeActAsync(step.Act, step.Dice) && !await TryPodActAsync(step.Act, step.Dice))
            await TryPodActAsync(Act.Progress, step.Dice);
    }

    private async Task NudgeAsync()
    {
        var patch = new { metadata = new { annotations = new { nudged = $"{_ticks}" } } };
        foreach (var plural in (string[])["replicasets", "replicationcontrollers", "statefulsets", "daemonsets", "jobs"])
        {
            foreach (var owner in _cluster.Objects(plural, _ns))
                await SendAsync(Request.Patch($"{plural}/{owner["metadata"]!["name"]}", patch), $"annotate one of the {plural}");
        }
    }

    private Task PauseAsync() => _cluster.WaitUntilAsync(_cluster.Now + Pause);

    /// <param name="description">Null for a request that is only a part of an action.</param>
    private async Task SendAsync(Request request, string? description)
    {
        var (code, _) = await _cluster.SendAsync(request, _ns);
        if (code >= HttpStatusCode.BadRequest) _actions.Add($"{description ?? request.Method} -> {(int)code}");
        else if (description is not null) _actions.Add(description);
    }
}
