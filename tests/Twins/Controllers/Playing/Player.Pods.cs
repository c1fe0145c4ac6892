using MiniKube.Twins.Tests.Controllers.Stories;
using static MiniKube.Twins.Tests.Controllers.Playing.StoryClusters;

namespace MiniKube.Twins.Tests.Controllers.Playing;

internal sealed partial class Player
{
    private const int MaxPodsInStep = 6;

    private int _addresses;

    private async Task ProgressAllAsync(int dice)
    {
        // Pods that appear in the meantime are left for a later step.
        var waiting = _observer.View().Pods.Select(pod => pod.Uid).ToHashSet();
        for (var i = 0; i < MaxPodsInStep; i++)
        {
            var view = _observer.View();
            if (view.Pods.FirstOrDefault(pod => waiting.Contains(pod.Uid) && Suits(Act.Progress, pod, view)) is not { } next) return;
            waiting.Remove(next.Uid);
            await ActOnPodAsync(Act.Progress, next, view, dice + i);
            await PauseAsync();
        }
    }

    private async Task<bool> TryPodActAsync(Act act, int dice)
    {
        var view = _observer.View();
        PodView[] pods = [.. view.Pods.Where(pod => Suits(act, pod, view))];
        if (pods.Length == 0) return false;
        await ActOnPodAsync(act, pods[dice % pods.Length], view, dice / pods.Length);
        return true;
    }

    private static bool Suits(Act act, PodView pod, StoryView view)
    {
        var hasKubelet = pod.Node is "" or Story.SharedNode || view.Nodes.Any(node => node.Name == pod.Node && !node.IsSilent);
        var isActive = !pod.HasEnded && !pod.IsTerminating;
        var canBeBound = pod.Node.Length > 0 || view.Nodes.Count == 0 || view.Nodes.Any(IsSchedulable);
        var canStart = hasKubelet && isActive && canBeBound && !pod.IsReady;
        var isRunning = hasKubelet && isActive && pod.Phase == "Running";
        var isStopping = hasKubelet && pod.IsBound && pod.IsTerminating;
        return act switch
        {
            Act.Progress => canStart || (isStopping && !(pod.HasEnded && pod.IsRemoved)),
            Act.Start => canStart,
            Act.StartUnready => canStart && pod.Phase == "Pending",
            Act.BecomeUnready => isRunning && pod.IsReady,
            Act.Restart => isRunning,
            Act.Succeed or Act.Fail or Act.FailWith42 => hasKubelet && isActive && pod.IsBound,
            Act.Reject => hasKubelet && isActive && pod.Node.Length > 0,
            Act.Stop => isStopping && !pod.HasEnded,
            Act.Delete or Act.Evict => !pod.IsTerminating,
            Act.ForceDelete => !pod.IsRemoved,
            Act.Relabel => pod.Json["metadata"]!["labels"]?["app"] is not null,
            _ => false,
        };
    }

    private static bool IsSchedulable(NodeView node) => node is { Taints.Count: 0, IsSilent: false, IsSelected: true };

    private Task ActOnPodAsync(Act act, PodView pod, StoryView view, int dice)
    {
        var path = $"pods/{pod.Name}";
        var which = $"[{pod.State} {_names.Normalize(pod.Node)}".TrimEnd() + "]";
        var stopCode = dice % 3 == 0 ? 0 : 137;
        // An old failure leaves no back-off to wait for.
        var isOld = dice % 2 == 0;
        return act switch
        {
            Act.Progress when pod.IsTerminating => RemoveAsync(pod, stopCode, which),
            Act.Progress or Act.Start => RunAsync(pod, view, dice, isReady: true, pod.Restarts, $"make ready {which}"),
            Act.StartUnready or Act.BecomeUnready => RunAsync(pod, view, dice, isReady: false, pod.Restarts, $"run unready {which}"),
            Act.Restart => RunAsync(pod, view, dice, pod.IsReady, pod.Restarts + 1, $"restart the container of {which}"),
            Act.Succeed => EndAsync(pod, 0, isOld: false, which),
            Act.Fail => EndAsync(pod, 1, isOld, which),
            Act.FailWith42 => EndAsync(pod, 42, isOld, which),
            Act.Reject => EndAsync(pod, 137, isOld, which, isEvicted: true),
            Act.Stop => EndAsync(pod, stopCode, isOld: false, which),
            Act.Delete => SendAsync(Request.Delete(path), $"delete {which}"),
            Act.ForceDelete => SendAsync(Request.ForceDelete(path), $"delete by force {which}"),
            Act.Evict => SendAsync(
                Request.Create($"{path}/eviction", new { apiVersion = "policy/v1", kind = "Eviction", metadata = new { name = pod.Name } }),
                $"evict {which}"),
            _ => SendAsync(Request.Patch(path, new { metadata = new { labels = Manifests.Map("app", null) } }), $"unlabel {which}"),
        };
    }

    private async Task RunAsync(PodView pod, StoryView view, int dice, bool isReady, int restartCount, string description)
    {
        string[] nodes = pod.Node.Length > 0 ? [pod.Node] : [.. view.Nodes.Where(IsSchedulable).Select(node => node.Name)];
        await BindAsync(pod, nodes.Length == 0 ? Story.SharedNode : nodes[dice % nodes.Length]);
        var now = Stamp(_cluster.Now);
        var isNew = pod.Phase == "Pending";
        var ip = isNew ? $"10.1.0.{++_addresses}" : null;
        var status = new
        {
            phase = "Running",
            startTime = isNew ? now : null,
            podIP = ip,
            podIPs = isNew ? new[] { new { ip } } : null,
            conditions = isNew || isReady != pod.IsReady ? new[] { Condition("Ready", isReady, now) } : null,
            containerStatuses = new[] { ContainerStatus(isReady, restartCount, new { running = new { startedAt = now } }) },
        };
        await SendAsync(Request.Patch($"pods/{pod.Name}/status", new { status }), description);
    }

    private Task BindAsync(PodView pod, string node) => pod.IsBound ? Task.CompletedTask : SendAsync(
        Request.Create($"pods/{pod.Name}/binding", new { metadata = new { name = pod.Name }, target = new { name = node } }), null);

    private async Task EndAsync(PodView pod, int exitCode, bool isOld, string which, bool isEvicted = false)
    {
        await BindAsync(pod, pod.Node);
        var now = Stamp(_cluster.Now);
        var terminated = new { exitCode, finishedAt = isOld ? Story.LongAgo : now };
        var unready = Condition("Ready", false, now);
        var status = new
        {
            phase = exitCode == 0 ? "Succeeded" : "Failed",
            reason = isEvicted ? "Evicted" : null,
            conditions = isEvicted ? [unready, Condition("DisruptionTarget", true, now)] : new[] { unready },
            containerStatuses = new[] { ContainerStatus(false, pod.Restarts, new { terminated }) },
        };
        var description = $"{(isEvicted ? "the kubelet evicts" : "end")} {which} with exit code {exitCode}{(isOld ? ", long ago" : "")}";
        await SendAsync(Request.Patch($"pods/{pod.Name}/status", new { status }), description);
    }

    /// <summary>As a kubelet does, this reports the end of the pod first. A controller may then remove it before the kubelet.</summary>
    private async Task RemoveAsync(PodView pod, int exitCode, string which)
    {
        if (!pod.HasEnded)
        {
            await EndAsync(pod, exitCode, isOld: false, which);
            await PauseAsync();
        }

        _actions.Add($"remove {which}");
        var options = $$$"""{"gracePeriodSeconds":0,"preconditions":{"uid":"{{{pod.Uid}}}"}}""";
        await _cluster.SendAsync(Request.ForceDelete($"pods/{pod.Name}") with { Body = options }, _ns);
    }

    private static object Condition(string type, bool holds, string lastTransitionTime) =>
        new { type, status = holds ? "True" : "False", lastTransitionTime };

    private static object ContainerStatus(bool ready, int restartCount, object state) =>
        new { name = "c", image = "i", imageID = "", ready, restartCount, state };
}
